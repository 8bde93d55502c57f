#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/err.h"
#include "base/log.h"
#include "base/own.h"
#include "base/priority.h"
#include "base/reader.h"
#include "base/writer.h"
#include "storage/db/binding_index.h"
#include "storage/db/set_aside.h"
#include "storage/state/backup_secrets.h"
#include "storage/state/image_tables.h"
#include "storage/state/pin.h"
#include "storage/state/space.h"
#include "storage/store_space.h"

/* Raft snapshots: builds an image of the whole replicated state, and restores the state from
 * one. */

/* The most history rows that a snapshot skips as unreadable. A page that cannot be read exceeds any
 * such limit. */
constexpr int UNREADABLE_MAX = 16;

/* A snapshot for Raft has all rows. A backup has tokens and secrets only in its sealed part. */
enum purpose { FOR_RAFT, FOR_BACKUP };

struct writing {
    struct store_pin *pin;
    enum purpose purpose;
    struct image_writer *to;
    struct digest_events events;
};

/* Steps to the row after the first *@n_read, and past rows of history that SQLite cannot decode. */
static int next_row(struct store_pin *p, const struct image_table *t, int64_t *n_read)
{
    struct db *db = p->state->db;
    int r = db_step(db, t->of.select);

    for (++*n_read; r == ERR_CORRUPT && image_table_is_history(t) && p->n_damaged < UNREADABLE_MAX;
         ++*n_read) {
        p->n_damaged++;
        db_bind_integer(db, t->of.select, 1, *n_read);
        r = db_step(db, t->of.select);
    }
    return r;
}

static int write_table(struct writing *w, const struct image_table *t)
{
    const enum db_statement q = t->of.select;
    const bool chooses = w->purpose == FOR_BACKUP && q == STATEMENT_SECRET_SELECT;
    struct store *state = w->pin->state;
    int64_t n_read = 0;
    int r = 0;

    while ((r = next_row(w->pin, t, &n_read)) == DB_ROW) {
        priority_yield();
        if (chooses && !backup_secrets_include(db_column_bytes(state->db, q, 0))) {
            continue;
        }
        r = image_writer_row(w->to, t->of.number, state->db, q, t->n_later);
        if (r != 0) {
            return r;
        }
        r = image_table_count(t, state, &w->events);
        if (r != 0) {
            return r;
        }
    }
    return r;
}

/* Returns whether the table @t belongs into the encrypted part of a backup. */
static bool is_sealed(const struct writing *w, const struct image_table *t)
{
    return w->purpose == FOR_BACKUP &&
           (t->of.select == STATEMENT_TOKEN_SELECT || t->of.select == STATEMENT_SECRET_SELECT);
}

/* Writes the tables of the sealed part, or those of the readable part. */
static int write_tables(struct writing *w, bool of_sealed_part)
{
    struct image_table t;
    int r = 0;

    for (unsigned number = 1; r == 0 && image_table_find(number, &t); number++) {
        r = is_sealed(w, &t) == of_sealed_part ? write_table(w, &t) : 0;
    }
    return r;
}

/* Writes what a restore needs beside the rows: the names of the secrets, and the node's loans. The
 * names are left out below FEATURE_SAFE_DEFAULTS, because an older version may then have to open
 * the backup, and would not find the sealed part behind them. */
static int write_notes(struct writing *w)
{
    const struct store *s = w->pin->state;
    char text[SECRET_PART_MAX];
    struct strbuf names = strbuf_of(text, sizeof text);
    uint8_t node[sizeof s->meta.node];
    struct writer head = writer_of(node, sizeof node);
    int r = 0;

    if (store_has(s, FEATURE_SAFE_DEFAULTS)) {
        backup_secrets_list(s, &names);
        r = image_writer_part(
            w->to, IMAGE_PART_SECRET_NAMES, bytes_of_text(""), bytes_of(text, names.n));
    }
    if (r != 0 || w->pin->loans.n == 0) {
        return r;
    }
    writer_u32(&head, s->meta.node);
    return image_writer_part(w->to, IMAGE_PART_LOANS, writer_done(&head), w->pin->loans);
}

/* Writes what only a backup has: the notes and, if the cluster has a backup key, the sealed part.
 * @header is that of the readable part. */
static int write_backup_parts(struct writing *w, struct image_header header)
{
    const struct store *s = w->pin->state;
    const struct backup_key *key = store_backup_key(s);
    int r = write_notes(w);

    if (r != 0 || key == nullptr) {
        return r;
    }
    header.digest = state_digest_without_secrets(s, w->pin->stored, backup_secrets_include);
    r = image_writer_begin_sealed(w->to, &header, key);
    if (r != 0) {
        return r;
    }
    return write_tables(w, true);
}

/* Writes every table, and checks the rows against the digest. */
static int write_parts(struct writing *w)
{
    const struct store *s = w->pin->state;
    const struct digest stored = w->pin->stored;
    struct image_header header = {
        .level = levels_in_force(&s->levels),
        .cluster = bytes_of_text(s->meta.cluster),
        .cluster_id = s->meta.cluster_id,
        .applied_index = s->meta.applied_index,
        .term = s->meta.term,
        .cluster_time = s->meta.cluster_time,
        .wall_offset_ms = wall_offset(&s->wall),
        .used_at = s->meta.used_at,
        .digest = stored,
        .has_lent_spares = w->pin->has_lent_spares,
    };

    if (w->purpose == FOR_BACKUP) {
        header.digest =
            state_digest_without_secrets(s, state_digest_without_tokens(s, stored), nullptr);
    }

    int r = image_writer_new(&w->to, &header);

    if (r != 0) {
        return r;
    }
    r = write_tables(w, false);
    if (r != 0) {
        return r;
    }
    r = w->purpose == FOR_BACKUP ? write_backup_parts(w, header) : 0;
    if (r != 0) {
        return r;
    }
    return digest_equal(image_tables_digest(s, &w->events), stored) ? 0 : STATE_DAMAGED;
}

/* Writes and finishes the image. The caller frees `w->to`, also after a failure. */
static int write_and_finish(struct writing *w, uint8_t **ret_image, size_t *ret_n)
{
    int r = pin_read_head(w->pin);

    if (r != 0) {
        return r;
    }
    r = write_parts(w);
    if (r != 0) {
        return r;
    }
    return image_writer_done(w->to, ret_image, ret_n);
}

static int write_image(
    struct store_pin *p, enum purpose purpose, uint8_t **ret_image, size_t *ret_n)
{
    struct writing w = { .pin = p, .purpose = purpose };
    const int r = write_and_finish(&w, ret_image, ret_n);

    (void)image_writer_free(w.to);
    return r;
}

/* Ends the read transaction of @p, and empties its state in memory. */
static int release_pinned_state(struct store_pin *p)
{
    const int r = db_rollback(p->state->db);

    return r == 0 ? state_clear(p->state) : r;
}

/* Checks a new backup, without the memory and the read transaction of its pin. */
static int check_backup(struct store_pin *p, struct bytes image)
{
    unsigned n_damaged = 0;
    int r = release_pinned_state(p);

    if (r == 0) {
        r = store_backup_check(image, &n_damaged);
        p->n_damaged += n_damaged;
    }
    return r == ERR_CORRUPT ? STATE_DAMAGED : r;
}

static void log_damaged(unsigned n)
{
    log_warning(
        "snapshot-repaired", "rows=%u reason=\"they are damaged; at most history is lost\"", n);
}

/* Builds a snapshot or a backup from @p. If rows are damaged, has the next start rebuild the
 * database. */
static int build(struct store_pin *p, enum purpose purpose, uint8_t **ret_image, size_t *ret_n)
{
    int r = write_image(p, purpose, ret_image, ret_n);

    if (r == 0 && purpose == FOR_BACKUP) {
        r = check_backup(p, bytes_of(*ret_image, *ret_n));
        if (r != 0) {
            free(*ret_image);
            *ret_image = nullptr;
        }
    }
    if (r == 0 && p->n_damaged > 0) {
        log_damaged(p->n_damaged);
        (void)set_aside_mark(p->state->path, "some rows are damaged");
    }
    if (r > 0) { /* manual edits and corruption must not spread to other nodes */
        log_error("snapshot-refused", "why=rows-differ-from-digest");
        (void)set_aside_mark(p->state->path, "the rows differ from their digest");
        return ERR_CORRUPT; /* the next start rebuilds it */
    }
    return state_note_damage(p->state, r);
}

int store_pin_build(struct store_pin *p, uint8_t **ret_image, size_t *ret_n)
{
    return build(p, FOR_RAFT, ret_image, ret_n);
}

void store_pin_note_lent_spares(struct store_pin *p, bool has_lent)
{
    p->has_lent_spares = has_lent;
}

void store_pin_add_loans(struct store_pin *p, struct bytes binds)
{
    p->loans = binds;
}

int store_pin_build_backup(struct store_pin *p, uint8_t **ret_image, size_t *ret_n)
{
    return build(p, FOR_BACKUP, ret_image, ret_n);
}

unsigned store_pin_count_damaged(const struct store_pin *p)
{
    return p->n_damaged;
}

/* Writes the rows, in several transactions if the disk has no room for a WAL with all of them.
 * Returns 0, ERR_*, or a positive outcome of image.h for a bad image. */
static int read_rows(struct store *s, struct image_reader *from)
{
    uint64_t piece_max = space_piece_bytes(s);
    uint64_t piece = 0;
    struct image_table t;
    struct image_row row;
    unsigned n_damaged = 0;
    int r = 0;

    while ((r = image_table_next(from, &t, &row)) == 0) {
        r = image_table_put(&t, s->db, &row, &n_damaged);
        piece += image_reader_row_size(from);
        if (r == 0 && piece >= piece_max) {
            r = space_next_piece(s);
            piece_max = space_piece_bytes(s);
            piece = 0;
        }
        if (r != 0) {
            return r;
        }
    }
    if (n_damaged > 0) {
        log_damaged(n_damaged);
    }
    return r == IMAGE_END ? 0 : r;
}

/* Deletes all rows, and that of `meta` too. So a database whose restore was interrupted between two
 * transactions has no applied index, and the next start rebuilds it. */
static int clear_rows(struct store *s)
{
    struct image_table t;
    int r = db_run(s->db, STATEMENT_BINDING_CLEAR); /* frees whole pages, unlike a range of ids */

    for (unsigned number = 1; r == 0 && image_table_find(number, &t); number++) {
        r = db_run(s->db, t.of.clear);
    }
    return r == 0 ? db_run(s->db, STATEMENT_META_CLEAR) : r;
}

/* Replaces all rows in the open transaction, then loads them, which validates each, and commits. */
static int replace(struct store *s, struct image_reader *from, const struct image_header *header)
{
    int r = clear_rows(s);

    if (r == 0) {
        r = read_rows(s, from);
    }
    if (r == 0) {
        r = state_insert_meta(s, s->meta.cluster, s->meta.node);
    }
    if (r == 0) {
        r = state_clear(s);
    }
    if (r == 0) {
        s->meta.cluster_id = header->cluster_id;
        s->meta.applied_index = header->applied_index;
        s->meta.term = header->term;
        s->meta.cluster_time = header->cluster_time;
        s->meta.used_at = header->used_at;
        s->meta.digest = header->digest;
        r = state_put_meta(s);
        s->meta.digest = (struct digest){ 0, 0 }; /* state_load() recomputes it */
    }
    if (r == 0) {
        r = state_load(s);
    }
    if (r == 0) {
        r = derivation_begin(&s->derivation, s->db, s->map, &s->setting, true);
    }
    if (r == 0) {
        r = state_derive(s);
    }
    return r == 0 ? db_run(s->db, STATEMENT_COMMIT) : r;
}

/* Rolls back and reloads the state after a restore failed with @r. Returns an ERR_*. */
static int undo(struct store *s, int r)
{
    int back = db_rollback(s->db);

    if (back == 0) {
        back = state_clear(s);
    }
    if (back == 0) {
        back = state_load(s);
    }
    if (r > 0) {
        log_error("snapshot-refused", "why=malformed");
        r = ERR_CORRUPT;
    }
    return back < 0 ? back : r;
}

bool store_image_is_whole(struct bytes image)
{
    struct image_reader *from = nullptr;
    struct image_header header;
    int r = image_reader_new(&from, image, &header);

    (void)image_reader_free(from);
    return r != IMAGE_MALFORMED;
}

/* Estimates how much of the database a row of @row_size bytes in the table @number takes. The
 * estimate errs on the large side, except for the lease history, which a restore can drop. */
static uint64_t size_in_database(uint8_t number, size_t row_size)
{
    /* whole integers, the cell's header, and an entry of an index */
    constexpr int ROW_OVERHEAD = 32;
    struct image_table t;

    if (image_table_find(number, &t) && t.of.select == STATEMENT_HISTORY_SELECT) {
        return row_size;
    }
    return row_size + row_size / 8 + ROW_OVERHEAD;
}

int store_image_size(struct bytes image, uint64_t *ret_bytes)
{
    struct image_reader *from = nullptr;
    struct image_header header;
    uint64_t n = 0;
    uint8_t number = 0;
    int r = image_reader_new(&from, image, &header);

    while (r == 0 && (r = image_reader_next(from, &number)) == 0) {
        n += size_in_database(number, image_reader_row_size(from));
    }
    (void)image_reader_free(from);
    if (r != IMAGE_END) {
        return r < 0 ? r : ERR_CORRUPT;
    }
    *ret_bytes = n;
    return 0;
}

/* Returns whether @header has the name of this cluster, and its id if that is known yet. */
static bool is_for_us(const struct store *s, const struct image_header *header)
{
    return bytes_equal(header->cluster, bytes_of_text(s->meta.cluster)) &&
           (s->meta.cluster_id == 0 || header->cluster_id == s->meta.cluster_id);
}

/* Commits, drops the indexes, and replaces the state by the snapshot @from. Rolls back if the
 * replacing fails. */
static int restore(struct store *s, struct image_reader *from, const struct image_header *header)
{
    int r = store_commit(s);

    if (r != 0) {
        return r;
    }
    r = db_erase_freed_pages(s->db, false);
    if (r != 0) {
        return r;
    }
    r = binding_index_drop(s->db);
    if (r != 0) {
        return r;
    }
    r = state_begin(s);
    if (r != 0) {
        return r;
    }
    r = replace(s, from, header);
    s->in_transaction = false;
    deferral_end(&s->deferral);
    return r == 0 ? db_erase_freed_pages(s->db, true) : undo(s, r);
}

int store_restore(struct store *s, struct bytes image)
{
    struct image_reader *from = nullptr;
    struct image_header header;
    int r = image_reader_new(&from, image, &header);

    if (r == 0 && !is_for_us(s, &header)) {
        r = IMAGE_MALFORMED;
    }
    if (r == 0 && header.applied_index > s->meta.applied_index) {
        r = state_note_damage(s, restore(s, from, &header));
    }
    (void)image_reader_free(from);
    if (r > 0) {
        log_error("snapshot-refused", "why=damaged-or-of-another-cluster");
        return ERR_CORRUPT;
    }
    return r;
}
