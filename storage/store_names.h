#ifndef STORAGE_STORE_NAMES_H
#define STORAGE_STORE_NAMES_H

#include "storage/names/table.h"
#include "storage/store.h"

/* The part of the store that has the DNS names of clients. Only for the event loop's thread. */

const struct name_table *store_names(const struct store *s); /* never nullptr */

/* Returns the index of the last log entry that changed a name or settings with names; 0 if none. */
uint64_t store_names_serial(const struct store *s);

/* Returns true if @row is LIVE and its lease, if it needs one, has not expired at the cluster time
 * @now. The log entry that ends the name comes later than the expiry, and never without quorum. */
bool store_name_lasts(const struct store *s, const struct name_row *row, struct instant now);

/* Like store_name_lasts(), but returns true until the end of the lease's hold. A node without
 * quorum renews leases within their holds, and cannot record that. */
bool store_name_is_held(const struct store *s, const struct name_row *row, struct instant now);

/* Returns true if no client can get @label under @names: a reservation or a static record has it,
 * or it is forbidden to all clients. */
struct names_settings;
bool store_name_is_withheld(
    const struct store *s, const struct names_settings *names, struct bytes label);

/* Returns true if names still have to be updated for new settings: the leader must propose
 * NameLeases. */
bool store_names_are_due(const struct store *s);

/* Returns how many NamesDone commands have requested a full comparison with the DNS server since
 * this process started. */
uint64_t store_names_compares(const struct store *s);

/* Copies the source text of settings @version, to find a DNS server that they configured. The
 * caller frees *@ret_text, which is nullptr if that version is no longer kept. Returns 0 or
 * ERR_*. */
[[nodiscard]] int store_former_settings(
    struct store *s, uint64_t version, uint8_t **ret_text, size_t *ret_n);

/*
 * The observer for DDNS. `changed` is called for every row with a DNS server that is added, changed
 * or removed, while the log entry is being applied. Restoring a snapshot does not call it. It may
 * be nullptr.
 */
struct name_watcher {
    void (*changed)(void *data, const struct name_row *row, bool is_gone);
    void *data;
};

void store_names_watch(struct store *s, struct name_watcher watcher);

/*
 * A request to probe the addresses that have a DNS name. It arises when a lease is bound or
 * renewed, and other addresses have its name: if they do not answer, they lose the name.
 *
 * Every node keeps the last NAME_PROBES_KEPT, so that a new leader can continue the recent ones.
 */
constexpr int NAME_PROBES_KEPT = 256;

struct name_probe {
    struct instant at;  /* time of the entry that bound the lease */
    struct ip address;  /* of the lease */
    uint64_t interface; /* a hash of its MAC address; 0: it has none */
    uint64_t version;   /* of the name row; this and the label go into TakeName */
    struct packed_label label;
    /* If true, the probed addresses belong to the same host as the lease, and each silent one loses
     * the name. Otherwise the name moves only if all are silent. */
    bool is_own;
    /* Nothing but the name connects the client to the probed addresses, so an unanswered ping is no
     * reason to move it. Such addresses are in the client's network. */
    bool is_unrelated;
    bool is_renewal; /* the client already had the lease and requested this name */
    /* The client has got its name back. Only its own address is probed, to learn whether it answers
     * probes when it is there, and no name moves. */
    bool is_return;
    unsigned n_owners;
    struct ip owners[NAME_ADDRESSES_MAX]; /* the addresses to probe */
    /* For each IPv6 address in `owners`, the index of an IPv4 address on the same interface, whose
     * probe covers it too. Otherwise the address's own index. */
    uint8_t covered_by[NAME_ADDRESSES_MAX];
};

/* Storage for the data that a TakeName command points to. */
struct name_probe_buffer {
    struct ip address, silent[NAME_ADDRESSES_MAX];
    struct bytes texts[NAME_ADDRESSES_MAX];
    uint8_t label[NAME_LABEL_MAX];
};

/* Returns the TakeName command which reports that the addresses of @probe have not answered since
 * its `at`. The command points into @buffer. */
struct take_name_command name_probe_command(
    const struct name_probe *probe, struct name_probe_buffer *buffer);

/* Finds the next probe that is still relevant. Start with *@cursor = 0. Returns false if there is
 * none at present. */
[[nodiscard]] bool store_next_name_probe(
    const struct store *s, uint64_t *cursor, struct name_probe *ret_probe);

#endif
