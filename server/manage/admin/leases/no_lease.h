#ifndef SERVER_ADMIN_LEASES_NO_LEASE_H
#define SERVER_ADMIN_LEASES_NO_LEASE_H

#include "server/manage/admin/common/sources.h"
#include "server/manage/admin/leases/address.h"

/*
 * Says what holds an address or prefix that has a row without a client: a
 * spare address or a vacant hold. Loop thread only.
 *
 * Writes the sentence into @out, or @otherwise if @address has no such row.
 */
void no_lease_explain(
    const struct admin_sources *sources,
    const struct lease_address *address,
    const char *otherwise,
    char *out,
    size_t size);

#endif
