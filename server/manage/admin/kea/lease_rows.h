#ifndef SERVER_ADMIN_KEA_LEASE_ROWS_H
#define SERVER_ADMIN_KEA_LEASE_ROWS_H

#include "server/manage/admin/kea/call.h"

/*
 * Reads leases from the loop thread in small batches, and writes them in Kea's form.
 *
 * Kea's clients page in address order. The loop's tables have that order, so a page costs only its
 * own rows, whereas the lease cache would be scanned whole for each page.
 */
enum kea_state {
    KEA_STATE_NONE = -1, /* not listed: released, revoked, or free again */
    KEA_STATE_ASSIGNED = 0,
    KEA_STATE_DECLINED = 1,
    KEA_STATE_EXPIRED = 2, /* its promise has ended, but not its hold */
};

enum kea_state kea_state_of(const struct lease_period *t, struct instant now);

struct kea_lease {
    struct lease_address address;
    enum kea_state state;
    uint32_t subnet_id; /* 0: its subnet is no longer in the settings */
    uint32_t iaid, valid, preferred;
    int64_t renewed_s; /* wall-clock time */
    struct bytes client, hw_address, hostname;
    bool has_name, has_reverse_name;
};

json_t *kea_lease_json(const struct kea_lease *l);

/* Is called on the HTTP thread for each lease, which it may not keep. */
typedef void kea_lease_visitor(const struct kea_lease *l, void *data);

struct kea_lease_walk {
    const struct lease_address *after; /* nullptr: from the start */
    const json_t *subnets;             /* a list of subnet ids; nullptr: all */
    const enum kea_state *state;       /* nullptr: any */
    size_t limit;
};

/* Visits leases in address order. */
bool kea_leases_walk(
    struct kea_call *c, const struct kea_lease_walk *walk, kea_lease_visitor *visit, void *data);

/* Visits the leases of @n addresses. An IPv6 address also finds a prefix that begins there. */
bool kea_leases_fetch(
    struct kea_call *c,
    const struct lease_address *addresses,
    size_t n,
    kea_lease_visitor *visit,
    void *data);

#endif
