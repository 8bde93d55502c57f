#ifndef STORAGE_STORE6_H
#define STORAGE_STORE6_H

#include "proto/dhcp6/duid.h"
#include "storage/lease6/choose.h"
#include "storage/store.h"

/*
 * Store6 - what a store has of IPv6: the leases, and the identity of the cluster
 *
 * Both are equal on all nodes at the same index, and under the digest. All of it is for the
 * thread of the store.
 */
const struct lease6_table *store6_leases(const struct store *s);

/* Returns the state to judge and to choose by, at @now. */
struct ground6 store6_ground(const struct store *s, struct instant now);

struct identity6 {
    uint64_t version; /* index of the entry that put it; 0: none, and nobody answers IPv6 */
    struct duid server_duid;
    uint8_t address_key[ADDRESS_KEY_SIZE];
};

const struct identity6 *store6_identity(const struct store *s); /* never NULL */

/* Lends the DUID to answer under: that of the settings, else the cluster's. Empty: none yet. */
struct bytes store6_server_duid(const struct store *s);

/* True when the settings have IPv6 and the leader has yet to draw an identity. */
bool store6_lacks_identity(const struct store *s);

/*
 * Tells one watcher of each change of a row, in the order of the log; NULL: nobody. @old is NULL
 * for a new row, and @new for one that goes. It is called while an entry of the cluster time @at
 * is applied, before the table changes: it only takes notes. A snapshot tells nothing, and begins a
 * new lease6_table_era().
 */
typedef void store6_watcher(
    void *data, const struct lease6 *old, const struct lease6 *new, struct instant at);

void store6_watch(struct store *s, store6_watcher *watcher, void *data);

/* Finds what Expire6 is to name, at most EXPIRE6_MAX, as store_expired(). Returns how many. */
unsigned store6_expired(struct store *s, struct instant now, struct prefix6 *out);

#endif
