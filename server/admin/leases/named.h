#ifndef ADMIN_LEASES_NAMED_H
#define ADMIN_LEASES_NAMED_H

#include "base/arena.h"
#include "server/admin/leases/address.h"
#include "storage/db/query.h"

/*
 * Named - the names in DNS of all leases, for one question that filters or sorts by them
 *
 * A name can change while its lease does not, so the copy of the leases has none.
 */
struct named {
    struct arena arena;
    struct named_lease *at; /* in the order of their addresses */
    size_t n, room;
};

/* Returns 0, ERR_* or a query_outcome with @error. named_deinit() follows in any case. */
int named_read(struct named *ret, const char *database, char error[QUERY_ERROR_MAX]);
void named_deinit(struct named *n);

/* Lends the whole name of a lease; empty: it has none. */
struct bytes named_find(const struct named *n, const struct lease_address *address);

#endif
