#ifndef STORAGE_STATE_APPLY_H
#define STORAGE_STATE_APPLY_H

#include "storage/state/state.h"

/* The functions that apply each kind of log command to the replicated state. Private to
 * apply*.c. */

/* One command being applied. */
struct apply_context {
    struct store *s;
    const struct command *c;
    uint64_t index;
    struct instant now;
    unsigned level;           /* feature level at this index */
    struct undo_record *undo; /* nullptr unless the cluster keeps the undo of this command */
};

/* One function per kind of command: apply_bind() and so on, in apply*.c. Each sets the outcome in
 * @result, and returns 0 or ERR_*. */
#define X(id, name, ...) int apply_##name(const struct apply_context *a, struct result *result);
COMMAND_MAP(X)
#undef X

/* Fill in @result for a duplicate Bind or Bind6, if the client still has the lease. */
void apply_bind_again(const struct apply_context *a, struct result *result);
void apply_bind6_again(const struct apply_context *a, struct result *result);

/* Writes the change @step of an IPv6 lease, and records its events. The row of an ended lease is
 * kept only if it is useful to remember its client. Returns 0 or ERR_*. */
[[nodiscard]] int apply6_settle(const struct apply_context *a, struct step6 step);

/* Makes the hold @next lasting, so that time does not end it, if it is marked and a lasting run is
 * signed on (storage/lease/run.h). @old is the row's former period, or nullptr. */
void apply_lasting(
    const struct apply_context *a, const struct lease_period *old, struct lease_period *next);

/* Lets the new lease @next inherit the hold of @old, as hold_carry() does. If that hold waits for
 * nodes that are away, the new one does too. */
void apply_carry(
    const struct apply_context *a, const struct lease_period *old, struct lease_period *next);

/* Returns whether a Bind replaces @t, its client's lease of another address. The Bind's message
 * arrived at the cluster time @received_at. @lent_at is the wall time of the loan that the Bind
 * records, or 0 if it records none. The caller ends @t, and calls apply_yielded(). */
bool apply_yields_to_loan(
    const struct apply_context *a,
    const struct lease_period *t,
    struct instant received_at,
    struct instant lent_at);

/* Withholds @at from other clients, after a loan has replaced its lease. @until is the end of that
 * lease's promise. Returns 0 or ERR_*. */
[[nodiscard]] int apply_yielded(
    const struct apply_context *a, struct ip_prefix at, struct instant until);

/* Returns whether a Bind records a loan that may be older than the last renewal of the lease @t. It
 * then only extends the lease: what the client has said since, such as its name, stays. */
bool apply_record_is_late(
    const struct apply_context *a,
    const struct lease_period *t,
    enum bind_source source,
    struct instant received_at);

/* Handles a refused Bind of a lease that was given without quorum. If @at is a spare address of the
 * command's origin, closes its hold: a client uses it, but will never get a lease in the log.
 * Returns 0 or ERR_*. */
[[nodiscard]] int apply_refused_loan(const struct apply_context *a, struct ip_prefix at);

struct hold_row;

/* Like apply_refused_loan(), if the only reason is that the client has another lease. A spare
 * address then stays held for the client of @lease, which is the row that the Bind would have
 * written. The Bind has the timestamp @received_at. */
[[nodiscard]] int apply_overtaken_loan(
    const struct apply_context *a, const struct hold_row *lease, struct instant received_at);

/* Refuses an import as TAKEN if @at is a held spare address, and closes that hold. The import can
 * be repeated once the nodes have vouched. Returns 0 or ERR_*. */
[[nodiscard]] int apply_import_over(
    const struct apply_context *a, struct ip_prefix at, struct result *result);

/* Ends the leases that conflict with the import command of @a, if all of them were only imported,
 * and began no later than @started_by. If that is 0, it ends none. Returns 0 or ERR_*. */
[[nodiscard]] int apply_outdated(const struct apply_context *a, struct instant started_by);

/* Records until when the removed @node may go on serving, unaware of its removal. Returns 0 or
 * ERR_*. */
[[nodiscard]] int apply_removed_run(const struct apply_context *a, uint32_t node);

/* Sets the outcome that the PutReservations of @a will have, and leaves the state as it was.
 * Returns 0 or ERR_NOMEM. */
[[nodiscard]] int apply_try_reservations(const struct apply_context *a, struct result *result);

/* Returns the outcome that the PutBlocks of @a will have. */
enum outcome apply_try_blocks(const struct apply_context *a);

/* Returns true if a reservation that an operator added conflicts with the new settings @fresh. */
bool apply_has_conflict(const struct apply_context *a, const struct network_map *fresh);

/* For a duplicate of an operator's command: return true if the state still reflects the command. */
bool apply_is_in_force(const struct apply_context *a);
bool apply6_is_in_force(const struct apply_context *a);
bool apply_token_is_in_force(const struct apply_context *a);

#endif
