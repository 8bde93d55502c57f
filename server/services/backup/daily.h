#ifndef BACKUP_DAILY_H
#define BACKUP_DAILY_H

#include "server/services/backup/record.h"
#include "server/services/backup/rotation.h"
#include "storage/store_backup.h"

/*
 * The backups that a node makes by itself: a rotation in DAILY_DIR of its data directory.
 *
 * No setting names that place, so nobody can have the node write elsewhere. It has a record of its
 * own, so that a success here does not hide a failure of `leasehold snapshot rotate`.
 */
#define DAILY_DIR "backups"

constexpr int DAILY_KEEP = 7;
/* the part of the node's disk space that the backups may take */
constexpr int DAILY_SPACE_DIVISOR = 16;
constexpr int DAILY_PERIOD_MS = 24 * 60 * 60 * 1000;
constexpr int DAILY_FIRST_MS = 60 * 60 * 1000;
/* below BACKUP_RUN_MS: one interruption raises no alert */
constexpr int DAILY_RETRY_MS = 20 * 60 * 1000;

/* What a node knows of the time. Its wall clock may start from the same date at each boot. */
struct daily_clock {
    uint64_t now_ms;     /* wall time */
    int64_t up_ms;       /* since the node's start */
    int64_t saved_up_ms; /* `up_ms` of the last backup; 0: it has made none since its start */
};

/*
 * Returns whether a backup is due. Without an earlier one, or with a clock that dates the start
 * before it, the node waits DAILY_FIRST_MS: by then it has leases, and most routers have set their
 * clock. Pure.
 */
bool daily_is_due(const struct backup_record *record, struct daily_clock clock);

/* Returns @now, or the second after the newest backup if that is later. The names decide which
 * backups stay, so a clock that was reset must not put new ones first. */
struct instant daily_after_newest(const struct rotation *r, struct instant now);

/* Returns whether the newest backup is sealed with the key that has @salt. */
bool daily_newest_has_salt(const struct rotation *r, const uint8_t salt[BACKUP_SALT_SIZE]);

/* In bytes. */
struct daily_room {
    uint64_t space;   /* for all files of the node */
    uint64_t free;    /* on its disk */
    uint64_t reserve; /* what must stay free for the node to serve */
};

/* The times in the names of backups. */
struct daily_times {
    struct instant now;      /* of the new one */
    struct instant replaced; /* of one that it replaces; 0: none */
};

/* Saves @image if there is room, and only then deletes the backups that are damaged or beyond the
 * limits, or replaced. Writes why it has failed, or "". Returns the number of damaged ones. */
unsigned daily_save(
    const struct rotation *r,
    struct bytes image,
    struct daily_times times,
    const struct daily_room *room,
    char ret_error[BACKUP_ERROR_MAX]);

#endif
