#ifndef SERVER_ADMIN_REVERT_UNDO_PLAN_H
#define SERVER_ADMIN_REVERT_UNDO_PLAN_H

#include "server/manage/admin/reservations/block_set.h"
#include "server/manage/admin/revert/undo.h"

/* Reads the steps of an undo (common/undo.h), and for the number of a change what the cluster has
 * kept of it (storage/state/undo_record.h). For HTTP threads. */

/* What takes back the change of one reservation. */
struct undo_row {
    uint64_t id;
    uint64_t version;                        /* that it must have, or CHANGE_NO_VERSION */
    struct added_reservation stored;         /* its former value; empty if it had none */
    const struct single_reservation *parsed; /* or that value from the request */
};

struct undo_plan {
    struct undo_row *rows;
    size_t n_rows, rows_capacity;
    struct block_change *blocks;
    size_t n_blocks, blocks_capacity;
    struct version_range versions; /* of the settings to take back; or 0 */
    bool has_gap;                  /* another change of the settings lies between those */
    bool has_parts;                /* its reservations and settings took several log entries */
    uint64_t change;               /* the number of the last change that it names, or 0 */
    struct arena arena;            /* is_exhausted also if an array could not grow */
};

/* Returns false with @answer filled in, or when out of memory. @ret_plan needs undo_plan_deinit()
 * in every case, and borrows from @steps. */
[[nodiscard]] bool undo_plan_read(
    const struct http_request *request,
    struct http_answer *answer,
    const json_t *steps,
    struct undo_plan *ret_plan);
void undo_plan_deinit(struct undo_plan *p);

#endif
