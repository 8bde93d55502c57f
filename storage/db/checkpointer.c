#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/write_out.h"
#include "storage/db/lock_holder.h"
#include "storage/state/state.h"

/*
 * Checkpointer - moves the WAL into the database file, with its fsync, off the loop
 *
 * It reads one number of the store, the length of the WAL, and must end before the store does.
 */
enum {
    WAL_PAGES_MIN = 1000,  /* 4 MB; while clients stand in line, it may become long */
    WAL_PAGES_HELD = 4000, /* from there on, a reader that stays is looked for */
    WAL_PAGES_LONG = 8000, /* and from there on, the loop helps to end it */
    END_PAGES = 32,        /* so many it moves, and as many more for each pass that fell short */
    PASSES_MAX = 8,
};

_Static_assert(
    (int)STORE_PROGRAM_MAX == (int)LOCK_HOLDER_NAME_MAX, "a program has one length of name");

struct store_checkpointer {
    struct db *db;
    const char *path;
    const _Atomic unsigned *wal_pages;
    struct store_reader reader;
    unsigned done_pages; /* how many there were when all were moved */
    bool is_near_end;    /* of a long WAL, after the last run */
};

int store_checkpointer_new(struct store *s, struct store_checkpointer **ret_checkpointer)
{
    struct store_checkpointer *c = calloc(1, sizeof *c);
    int r = 0;

    if (c == NULL) {
        return ERR_NOMEM;
    }
    r = db_open(&c->db, s->path, DB_CHECKPOINTER);
    if (r != 0) {
        free(c);
        return r < 0 ? r : ERR_IO;
    }
    c->path = s->path;
    c->wal_pages = db_wal_pages(s->db);
    *ret_checkpointer = c;
    return 0;
}

static void look_for_reader(struct store_checkpointer *c, unsigned pages)
{
    struct lock_holder holder = { .pid = 0 };
    bool is_there = pages >= WAL_PAGES_HELD && lock_holder_find(c->path, LOCK_OF_READER, &holder);

    c->reader = (struct store_reader){ .is_there = is_there,
                                       .pid = holder.pid,
                                       .wal_bytes = (uint64_t)pages * DB_PAGE_SIZE };
    memcpy(c->reader.program, holder.name, sizeof holder.name);
}

const struct store_reader *store_checkpointer_reader(const struct store_checkpointer *c)
{
    return &c->reader;
}

static unsigned pages_of(const struct store_checkpointer *c)
{
    return atomic_load_explicit(c->wal_pages, memory_order_relaxed);
}

/*
 * Once all of the WAL is moved, the next commit may begin it anew. A checkpoint at that moment can
 * take the new one for moved, and lose it (sqlite.org/wal.html, WAL-reset bug, up to 3.51.2). So
 * there is none until a commit has come behind what was moved. Until then, the length is what the
 * last checkpoint found, and not what it was before it.
 */
static int move(struct store_checkpointer *c, unsigned pages)
{
    unsigned moved = 0;
    int r = db_checkpoint_in_pieces(c->db, pages < c->done_pages ? 0 : c->done_pages, &moved);

    c->done_pages = r == 0 ? moved : c->done_pages;
    return r;
}

int store_checkpointer_run(struct store_checkpointer *c)
{
    unsigned pages = pages_of(c);
    unsigned pages_min = write_out_is_in_a_hurry() ? WAL_PAGES_LONG : WAL_PAGES_MIN;
    int r = 0;

    look_for_reader(c, pages);
    c->is_near_end = false;
    if (pages < pages_min || pages == c->done_pages) {
        return 0;
    }
    r = move(c, pages);
    for (unsigned i = 0; i < PASSES_MAX && r == 0 && pages >= WAL_PAGES_LONG; i++) {
        pages = pages_of(c);
        c->is_near_end = pages <= c->done_pages + END_PAGES * (i + 1);
        if (c->is_near_end) {
            break;
        }
        r = move(c, pages);
    }
    return r < 0 ? r : 0;
}

/*
 * SQLite begins the WAL anew in a transaction that has begun after all was moved. Under load, one
 * is always open. So the writer itself moves the last pages, between two transactions.
 */
int store_checkpointer_end(struct store_checkpointer *c, struct store *s)
{
    unsigned moved = 0;
    int r = 0;

    if (!c->is_near_end || !store_is_dirty(s) || store_is_deriving(s)) {
        return 0;
    }
    c->is_near_end = false;
    r = store_commit(s);
    if (r == 0 && pages_of(c) >= c->done_pages) { /* else it has begun anew by itself */
        r = db_checkpoint(c->db, &moved);
        c->done_pages = r == 0 ? moved : c->done_pages;
    }
    return r < 0 ? r : 0;
}

struct store_checkpointer *store_checkpointer_free(struct store_checkpointer *c)
{
    if (c != NULL) {
        c->db = db_free(c->db);
        free(c);
    }
    return NULL;
}
