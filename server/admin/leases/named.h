#ifndef ADMIN_LEASES_NAMED_H
#define ADMIN_LEASES_NAMED_H

#include "base/arena.h"
#include "proto/option/text.h"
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

/*
 * True if @search may be a whole name in DNS, or one up to a part of its zone. Then @name has it in
 * small letters and without a final dot.
 */
bool named_is_wanted_by(const char *search, char name[TEXT_HOST_NAME_MAX]);

/*
 * Reads the names of all leases; or, of leases and reservations, those with the @beginning that
 * named_is_wanted_by() has written. Returns 0, ERR_* or a query_outcome with @error.
 * named_deinit() follows in any case.
 */
int named_read(
    struct named *ret, const char *database, const char *beginning, char error[QUERY_ERROR_MAX]);
void named_deinit(struct named *n);

/* Lends the whole name of a lease; empty: it has none. */
struct bytes named_find(const struct named *n, const struct lease_address *address);

#endif
