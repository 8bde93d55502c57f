#ifndef STORAGE_STATE_UNDO_RECORD_H
#define STORAGE_STATE_UNDO_RECORD_H

#include "storage/state/apply.h"

/*
 * Stores what takes back a change of reservations, blocks, labels or settings, in the table `undo`.
 * Private to storage/. Functions that return an int return 0 or ERR_*.
 *
 * A change is what one request has done: a command with an author, and any later ones that are
 * `part_of` it. Its number is that of the first event that it has caused, so no restore or recovery
 * gives the number to another. The rows go when that event leaves the audit log.
 *
 * They have the opposite of each step, with the former value and the version that the step has
 * made. Apply never reads them. A node that undoes the change proposes them like any other change,
 * with all checks (server/manage/admin/revert/undo_plan.h). So the digest need not cover them.
 */
constexpr int UNDO_ROW_MAX = 16 * 1024; /* octets of the steps in one row */

enum undo_count {
    UNDO_ADDED,
    UNDO_CHANGED,
    UNDO_REMOVED,
    UNDO_BLOCKED,
    UNDO_UNBLOCKED,
    UNDO_LABELLED,
    UNDO_SUBJECTS,
    UNDO_TAKEN_OUT,
    UNDO_COUNTS
};

struct undo_record {
    uint64_t change;
    bool has_event;       /* an event of this change is stored */
    bool has_row;         /* this command has stored one */
    uint64_t last_client; /* what the blocks or labels of the last step's client have in common */

    /* of the next row */
    uint64_t settings_version;
    unsigned counts[UNDO_COUNTS];
    struct writer steps;
    uint8_t buffer[UNDO_ROW_MAX];
};

/* Returns whether the cluster keeps the undo of the command of @a. */
bool undo_is_kept(const struct apply_context *a);

/* Begin and end the record a->undo. The second gives @result the number of the change. */
void undo_begin(const struct apply_context *a);
[[nodiscard]] int undo_end(const struct apply_context *a, struct result *result);

/* The following note a step before it is made, and do nothing without a->undo. Of the row @former
 * and the row @next that replaces it, one may be nullptr. */
[[nodiscard]] int undo_note_reservation(
    const struct apply_context *a,
    const struct operator_reservation *former,
    const struct operator_reservation *next);
[[nodiscard]] int undo_note_block(
    const struct apply_context *a,
    bool is_label,
    const struct block *former,
    const struct block *next);
void undo_note_settings(const struct apply_context *a, uint64_t version);

/* A reservation of the settings comes back with their former text. One that is removed also gets a
 * step with `is_in_settings`, so that it can come back as a row once that text is outdated. */
[[nodiscard]] int undo_note_edit(
    const struct apply_context *a,
    const struct operator_reservation *former,
    const struct operator_reservation *next);

#endif
