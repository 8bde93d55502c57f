#ifndef BACKUP_DAILY_H
#define BACKUP_DAILY_H

#include "server/backup/record.h"
#include "server/backup/rotation.h"

/*
 * The backups that a node makes by itself: a rotation in DAILY_DIR of its data directory.
 *
 * No setting names that place, so nobody can have the node write elsewhere. It has a record of its
 * own, so that a success here does not hide a failure of `leasehold snapshot rotate`.
 */
#define DAILY_DIR "backups"

enum {
    DAILY_KEEP = 7,
    DAILY_SPACE_DIVISOR = 16, /* the part of the node's disk space that the backups may take */
    DAILY_PERIOD_MS = 24 * 60 * 60 * 1000,
    DAILY_FIRST_MS = 60 * 60 * 1000,
    DAILY_RETRY_MS = 20 * 60 * 1000, /* below BACKUP_RUN_MS: one interruption raises no alert */
};

/*
 * Returns whether a backup is due at the wall time @now_ms, on a node that has run for @up_ms.
 * Without an earlier one, or with a clock that is behind it, the node waits DAILY_FIRST_MS:
 * by then it has leases, and a router has set its clock. Pure.
 */
bool daily_is_due(const struct backup_record *record, uint64_t now_ms, int64_t up_ms);

/* In bytes. */
struct daily_room {
    uint64_t space;   /* for all files of the node */
    uint64_t free;    /* on its disk */
    uint64_t reserve; /* what must stay free for the node to serve */
};

/* Saves @image if there is room, and only then deletes the backups beyond the limits; the newest
 * always stays. Writes why it has failed, or "". */
void daily_save(
    const struct rotation *r,
    struct bytes image,
    struct instant now,
    const struct daily_room *room,
    char ret_error[BACKUP_ERROR_MAX]);

#endif
