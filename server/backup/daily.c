#include "server/backup/daily.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/log.h"

bool daily_is_due(const struct backup_record *record, uint64_t now_ms, int64_t up_ms)
{
    /* A backup that has killed the node must not do so again at each start. */
    if (record->began_ms != 0 && now_ms - record->began_ms < DAILY_RETRY_MS) {
        return false;
    }
    if (record->saved_ms == 0 || record->saved_ms > now_ms) {
        return up_ms >= DAILY_FIRST_MS;
    }
    return now_ms - record->saved_ms >= DAILY_PERIOD_MS;
}

void daily_save(
    const struct rotation *r,
    struct bytes image,
    struct instant now,
    const struct daily_room *room,
    char ret_error[BACKUP_ERROR_MAX])
{
    const uint64_t share = room->space / DAILY_SPACE_DIVISOR;
    const struct rotation_limit older = { DAILY_KEEP - 1, share > image.n ? share - image.n : 0 };
    char name[ROTATION_NAME_MAX];
    unsigned n_deleted = 0;

    ret_error[0] = '\0';
    if (room->free < room->reserve + image.n) {
        (void)snprintf(
            ret_error,
            BACKUP_ERROR_MAX,
            "the disk needs %" PRIu64 " MB more free space",
            ((room->reserve + image.n - room->free) >> 20) + 1);
        return;
    }

    int error = rotation_save(r, image, now, name);

    if (error == 0) {
        error = rotation_prune(r, name, older, &n_deleted);
        log_info(
            "backup-saved", "file=%s/%s bytes=%zu deleted=%u", r->dir, name, image.n, n_deleted);
    }
    if (error != 0) {
        (void)snprintf(
            ret_error, BACKUP_ERROR_MAX, "cannot write to %.120s: %s", r->dir, strerror(error));
    }
}
