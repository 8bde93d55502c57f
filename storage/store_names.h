#ifndef STORAGE_STORE_NAMES_H
#define STORAGE_STORE_NAMES_H

#include "storage/names/table.h"
#include "storage/store.h"

/* Store names - what the replicated state says of names in DNS; for the loop's thread */

const struct name_table *store_names(const struct store *s); /* never NULL */

/* Returns the index of the last entry that changed a name, or settings with names; 0: none has. */
uint64_t store_names_serial(const struct store *s);

/*
 * True when @row is LIVE, and its promise not over at @now, in cluster time. The entry that ends
 * the name comes later than that, and not at all without a majority.
 */
bool store_name_lasts(const struct store *s, const struct name_row *row, struct instant now);

/* True when not all names are in line with the settings: the leader has to propose NameLeases. */
bool store_names_are_due(const struct store *s);

/* Returns how many NamesDone have asked to compare all names since this process began. */
uint64_t store_names_compares(const struct store *s);

/*
 * Copies the text of the settings of @version, for a DNS server that they name. The caller frees
 * *@ret_text, which is NULL if they are not kept. Returns 0 or ERR_*.
 */
int store_former_settings(struct store *s, uint64_t version, uint8_t **ret_text, size_t *ret_n);

/*
 * Tells @changed of every row with a DNS server that an entry adds, changes or removes, in the
 * middle of that entry. A snapshot tells nothing. NULL: nobody is told.
 */
struct name_watcher {
    void (*changed)(void *data, const struct name_row *row, bool is_gone);
    void *data;
};

void store_names_watch(struct store *s, struct name_watcher watcher);

/*
 * Look - a lease has come or was renewed whose name other addresses have: is anybody still there?
 *
 * Every node notes the last NAME_LOOKS_KEPT, so that a new leader can take up the recent ones.
 */
enum { NAME_LOOKS_KEPT = 256 };

struct name_look {
    struct instant at; /* of the entry that brought the lease */
    struct ip address; /* of the lease */
    uint64_t version;  /* this and the label are for TakeName */
    struct packed_label label;
    /* The holders are the machine's own: each that is silent loses the name. Else all must be. */
    bool is_own;
    bool is_renewal; /* the client had the lease, and asked for this name, before */
    unsigned n_holders;
    struct ip holders[NAME_ADDRESSES_MAX];
    /* The holder of IPv4 on the same interface, which speaks for one of IPv6 too; else itself. */
    uint8_t stand_ins[NAME_ADDRESSES_MAX];
};

/* Room for what a TakeName lends. */
struct name_look_room {
    struct ip address, silent[NAME_ADDRESSES_MAX];
    struct bytes texts[NAME_ADDRESSES_MAX];
    uint8_t label[NAME_LABEL_MAX];
};

/* Says that the holders of @look have been silent since its `at`. */
struct take_name_command name_look_command(
    const struct name_look *look, struct name_look_room *room);

/* Finds the next one that still has a point, from *@cursor = 0 on. False: none is left for now. */
bool store_next_name_look(const struct store *s, uint64_t *cursor, struct name_look *ret_look);

#endif
