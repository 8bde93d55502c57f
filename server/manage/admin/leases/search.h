#ifndef ADMIN_LEASES_SEARCH_H
#define ADMIN_LEASES_SEARCH_H

#include "base/arena.h"
#include "server/manage/admin/leases/cache.h"
#include "server/manage/admin/leases/lease_names.h"
#include "server/manage/admin/leases/noted_clients.h"
#include "server/manage/admin/leases/search_term.h"

/*
 * Finds one sorted page of the leases that match a filter, in the lease cache.
 *
 * A single scan keeps the top n. So all sort orders, and all pages, cost the same.
 */

/* A lease of the cache, which is borrowed until lease_cache_leave(). */
struct found_lease {
    struct lease_address address;
    struct lease lease;
    const struct lease_v6 *v6; /* nullptr for IPv4 */
    const struct subnet_label *subnet;
};

/* The place of a lease in the order. It is small, because it gets sorted. */
struct ranked_lease {
    struct bytes key; /* as in a lease_rank */
    struct lease_address address;
    uint32_t slot;
};

struct lease_page {
    unsigned n;
    struct ranked_lease *at; /* sorted */
    uint32_t n_all;          /* matches on all pages */
    unsigned families;       /* of those, as a mask of enum lease_family */
    bool is_truncated;       /* more pages follow */
    struct arena keys;
};

/* Like lease_cache_at(), but with all that the columns of a lease need. */
[[nodiscard]] bool lease_find(
    const struct lease_cache *cache, uint32_t slot, struct found_lease *ret_found);

/* What a filter may need besides the leases. */
struct lease_beside {
    struct lease_names names;    /* if it uses `dns_name` */
    struct noted_clients noted;  /* those that match its search term too */
    struct noted_clients tagged; /* those that have its tag */
};

/* Returns whether a lease meets @c, which is on a column that it has by itself. A host name may
 * also be the one that its client has sent. */
bool lease_meets(
    const struct where_condition *c,
    const struct lease *l,
    const struct lease_v6 *v6,
    const struct subnet_label *subnet);

/* Gets a lease of the cache. @now is the cache's time. */
typedef void lease_visitor(void *data, const struct found_lease *found, struct instant now);

/* Visits all leases of @cache that match, in no order. */
void lease_search_visit(
    const struct lease_cache *cache,
    const struct lease_filter *f,
    const struct lease_beside *beside,
    lease_visitor *visitor,
    void *data);

/* Searches @cache, which the caller has entered. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int lease_search(
    const struct lease_cache *cache,
    const struct lease_filter *f,
    const struct lease_beside *beside,
    struct lease_page *ret_page);
void lease_page_deinit(struct lease_page *p);

#endif
