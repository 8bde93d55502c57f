#ifndef STORAGE_STATE_LISTED_H
#define STORAGE_STATE_LISTED_H

#include "storage/settings/address_lists.h"
#include "storage/state/rows.h"

/*
 * Keeps the table of the addresses that a router may still have on an address list
 * (storage/settings/listed_table.h). Private to storage/. Functions return 0 or ERR_*.
 *
 * Only lists by a tag count, because the next client of an address is in the same network. There
 * are two ways onto such a list:
 *
 * - A reserved address gets its row when a change of the reservations or settings takes it off its
 *   lists. The row lasts for `reuse-delay`.
 * - The address of any other lease gets its row at the Bind, or when its client gets the tag. A
 *   reservation has no index of the leases that match it, so such a command goes through them all.
 *   The row lasts for `reuse-delay` beyond the lease, or beyond the first renewal without the tag.
 *
 * A node that is cut off goes on answering its old lists. The hold of such an address waits for
 * that node, and so the delay begins anew when a hold ends that has waited.
 */
struct apply_context;
struct lease;
struct lease6;
struct store;

/* The reserved addresses that were on lists before the present command. */
struct listed_watch {
    struct listed_address *at;
    size_t n, capacity;
    bool may_list_leases; /* the command may have put running leases on a list */
};

/* Call these before a reservation changes from @old to @next, either of which may be nullptr, and
 * before the settings change. */
[[nodiscard]] int listed_watch_row(
    struct store *s,
    const struct operator_reservation *old,
    const struct operator_reservation *next);
[[nodiscard]] int listed_watch_all(struct store *s);

/* Stores the rows of the reserved addresses that have left their lists, and of the leases that have
 * come onto one. Call it after each command. */
[[nodiscard]] int listed_follow_watched(const struct apply_context *a);

/* Follow the change of a lease from @old to @next, either of which may be nullptr. */
[[nodiscard]] int listed_follow_lease4(
    const struct apply_context *a, const struct lease *old, const struct lease *next);
[[nodiscard]] int listed_follow_lease6(
    const struct apply_context *a, const struct lease6 *old, const struct lease6 *next);

/* Deletes the rows that have ended, in the first log entry of each minute. */
[[nodiscard]] int listed_expire(const struct apply_context *a);

/* Loads the current row of @table. May also return STATE_DAMAGED. */
[[nodiscard]] int listed_load(struct store *s, enum row_table table);

#endif
