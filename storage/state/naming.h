#ifndef STORAGE_STATE_NAMING_H
#define STORAGE_STATE_NAMING_H

#include "storage/state/apply.h"
#include "storage/state/name_choice.h"

/*
 * Keeps the DNS name of an address consistent with its lease and the settings. For apply*.c.
 *
 * If no names are configured, each call costs only a comparison or two. IP_NONE is accepted and has
 * no name. Functions that return an int return 0 or ERR_*.
 */

/* The name that a client requests, as carried by a Bind or Bind6. */
struct name_request {
    enum name_wish wish;
    struct bytes label;
    /* The client is neither RENEWING nor REBINDING; its client key is not from option 61. */
    bool is_arriving, has_no_client_id;
};

/* Updates the name of @address to match the state. @request is nullptr unless a client's message
 * caused the update. */
[[nodiscard]] int naming_follow(
    const struct apply_context *a, struct ip address, const struct name_request *request);

/* Ends the name of a binding that has ended. */
[[nodiscard]] int naming_end(const struct apply_context *a, struct ip address);

/* Returns the DNS label of the lease of @address; empty if it has none. */
struct packed_label naming_label(const struct store *s, struct ip address);

/* Updates the names after a reservation changed from @old to @new, both under the current
 * settings. */
[[nodiscard]] int naming_follow_reservation(
    const struct apply_context *a, const struct owned_name *old, const struct owned_name *new);

/* The two steps of naming_follow_reservation(): the first updates the set of reserved names, and
 * the second the names of addresses. If several reservations change at once, each step is taken for
 * all. */
[[nodiscard]] int naming_change_owner(
    const struct apply_context *a, const struct owned_name *old, const struct owned_name *new);
[[nodiscard]] int naming_follow_owner(
    const struct apply_context *a, const struct owned_name *old, const struct owned_name *new);

/* Replaces the name row of an address by @row, which must not borrow from the name table. */
[[nodiscard]] int naming_put(const struct apply_context *a, const struct name_row *row);

/* Renames all addresses of the host of @to that have the label @from. They get the label, `number`
 * and `n_refused` of @to. */
[[nodiscard]] int naming_rename(
    const struct apply_context *a, struct bytes from, const struct name_row *to);

/* Removes the name from the address of @row, until naming_revive() or the next Bind. */
[[nodiscard]] int naming_silence(const struct apply_context *a, const struct name_row *row);

/* Gives @address its client's name again, as far as that is still possible. */
[[nodiscard]] int naming_revive(const struct apply_context *a, struct ip address);

/* Records the event that the address of @row could not get @label, because @owner has it. */
[[nodiscard]] int naming_record_taken(
    const struct apply_context *a,
    const struct name_row *row,
    struct bytes label,
    const char *owner);

/* Records the event that the address of @row has got its name from @from, which may be IP_NONE. */
[[nodiscard]] int naming_record_moved(
    const struct apply_context *a, const struct name_row *row, struct ip from);

/* Starts updating all names after a settings change (in apply_names.c). */
[[nodiscard]] int naming_follow_settings(const struct apply_context *a);

#endif
