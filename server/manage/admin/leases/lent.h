#ifndef SERVER_ADMIN_LEASES_LENT_H
#define SERVER_ADMIN_LEASES_LENT_H

#include "server/dhcp/policy/loans.h"
#include "server/manage/admin/common/sources.h"
#include "storage/lease/lease.h"
#include "storage/lease/use.h"
#include "storage/lease6/lease.h"

/*
 * Shows this node's loans (server/dhcp/policy/loans.h) as the leases that the log will make of
 * them. Whatever displays a stored lease row passes it through here. Loop thread only.
 */

/* Replace the stored @row by its loan, and return whether it has one. It then borrows until the
 * next call. */
bool lent_show(const struct admin_sources *sources, struct lease *row);
bool lent_show6(const struct admin_sources *sources, struct lease6 *row);

/* An iterator over those loans; start with zeroes. */
struct lent_walk {
    const struct loan *loan;
    bool is_ipv6;
    struct lease row; /* this or the next is the stored row */
    struct lease6 row6;
    enum lease_use use; /* of that */
};

bool lent_next(const struct admin_sources *sources, struct lent_walk *w);

/* The same, for the addresses that their pools still count as free. */
bool lent_next_free(const struct admin_sources *sources, struct lent_walk *w);

/* Returns whether one of them has a spare address, which the log does not show as given. */
bool lent_has_spare(const struct exchanges *x);

/* Returns the cluster time that is displayed as now. After a start without quorum, the node's
 * estimate lacks all time since its last log entry, so the host's clock counts if it is ahead. */
struct instant lent_now(const struct admin_sources *sources);

#endif
