#ifndef ADMIN_LEASES_SEARCH_H
#define ADMIN_LEASES_SEARCH_H

#include "server/manage/admin/leases/cache.h"
#include "server/manage/admin/leases/lease_names.h"
#include "server/manage/admin/leases/search_term.h"
#include "storage/settings/block_table.h"

/*
 * Finds one sorted page of the leases that match a filter, in the lease cache.
 *
 * A single scan keeps the top n. So all sort orders, and all pages, cost the same.
 */
struct lease_page {
    unsigned n;
    struct found_lease *at; /* sorted */
    uint32_t n_all;         /* matches on all pages */
    bool is_truncated;      /* more pages follow */
};

struct found_lease {
    struct lease_rank rank;
    struct lease lease;        /* borrowed until lease_cache_leave() */
    const struct lease_v6 *v6; /* NULL for IPv4 */
    const struct subnet_label *subnet;
};

/* Searches @cache, which the caller has entered. @lease_names is required if @f uses `dns_name`.
 * The leases of @noted (noted_clients.h), which may be NULL, match the search term too. Returns 0
 * or ERR_NOMEM. */
int lease_search(
    const struct lease_cache *cache,
    const struct lease_filter *f,
    const struct lease_names *lease_names,
    const struct block_table *noted,
    struct lease_page *ret_page);
void lease_page_deinit(struct lease_page *p);

#endif
