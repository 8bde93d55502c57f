#ifndef SERVER_ADMIN_STATUS_STATUS6_H
#define SERVER_ADMIN_STATUS_STATUS6_H

#include "server/manage/admin/status/alert_list.h"

/* The DHCPv6 part of the status: server DUID, lease counts, and the utilization of address and
 * prefix delegation pools. Loop thread only, except where noted. */

/* Fills in only `lease6_rows` unless the settings have IPv6. */
void status_v6_collect(
    const struct admin_sources *sources, struct arena *arena, struct status *status);
void status_v6_collect_pools(
    const struct admin_sources *sources, struct arena *arena, struct status *status);

/* An address pool or a prefix delegation pool. A slot is one address or prefix. */
struct slots6 {
    struct ip6_range range;
    uint8_t length; /* prefix length of a slot */
    uint64_t size;
    const struct ip6_range *excludes;
    unsigned n_excludes;
    bool is_for_classes;
};

/* Called for a pool, with its utilization. `use->network` is not set. */
typedef void pool6_visitor(void *data, const struct slots6 *pool, const struct status_pool6 *use);

/* Visits the address pools of @n, and then its prefix pools. The texts are put into @arena. */
void status_v6_visit_pools(
    const struct admin_sources *sources,
    struct arena *arena,
    const struct network6 *n,
    pool6_visitor *visit,
    void *data);

/* The IPv6 utilization of a network. */
struct use6 {
    uint64_t used;
    bool is_full; /* a subnet's pools or all prefix pools are exhausted, or max-leases is reached */
};

struct use6 status_v6_use(const struct admin_sources *sources, const struct network *network);

/* Adds alerts for full or nearly full pools. Any thread. */
void status_v6_alerts(struct alerts *a, const struct status *status);

#endif
