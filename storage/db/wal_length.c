#include <stdatomic.h>

#include "storage/db/db_private.h"

/*
 * WAL length - shortens the file of the WAL by parts
 *
 * A reader that stays, or many changes at once, let it grow. When SQLite begins it anew, it cuts
 * it to a limit, within a commit of the loop: with 400 MB to cut, clients waited 100 ms. So the
 * limit follows the length, a part behind it.
 */
enum {
    KEPT = 64 << 20,
    PART = 8 << 20, /* 3 ms */
};

static int length_of_wal(const struct db *db, sqlite3_int64 *ret_length)
{
    sqlite3_file *file = NULL;
    int code = sqlite3_file_control(db->sqlite, NULL, SQLITE_FCNTL_JOURNAL_POINTER, (void *)&file);

    return code == SQLITE_OK ? file->pMethods->xFileSize(file, ret_length) : code;
}

int db_note_wal(struct db *db, int pages)
{
    sqlite3_int64 length = 0;
    sqlite3_int64 limit = 0;
    char pragma[64];
    int code = length_of_wal(db, &length);

    atomic_store_explicit(&db->wal_pages, (unsigned)pages, memory_order_relaxed);
    limit = length > KEPT + PART ? length - PART : KEPT;
    if (code != SQLITE_OK || limit == db->wal_limit) {
        return code;
    }
    db->wal_limit = limit;
    (void)sqlite3_snprintf(sizeof pragma, pragma, "PRAGMA journal_size_limit = %lld", limit);
    return sqlite3_exec(db->sqlite, pragma, NULL, NULL, NULL);
}
