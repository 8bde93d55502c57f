#include "base/err.h"
#include "base/priority.h"
#include "storage/db/migrate.h"
#include "storage/state/image_tables.h"
#include "storage/state/registrations.h"

/*
 * The trial restore of a backup, into a database in memory. The first pass loads the small tables.
 * The second inserts the large ones piece by piece, adds each piece to the digest, and deletes it.
 *
 * A trial restore into a file would write the whole database to flash each day, and need its space
 * twice.
 *
 * Most rows are lease history. No digest covers that, so the only question is whether the schema
 * takes a row, and the answer depends only on the row's shape (shape_of()). Each row is decoded,
 * but SQLite is not asked again about a shape that it has taken.
 */
constexpr int PIECE_BYTES = 256 * 1024;
constexpr int SHAPES_KEPT = 1024;

struct trial {
    struct store *s;
    struct digest_events events;
    unsigned n_damaged;
    size_t piece;                       /* bytes since the last end_pieces() */
    uint64_t sound_shapes[SHAPES_KEPT]; /* each in the place that its remainder names */
};

static bool is_large(const struct image_table *t)
{
    const enum db_statement q = t->of.select;

    return image_table_is_history(t) || q == STATEMENT_LEASE_SELECT ||
           q == STATEMENT_LEASE6_SELECT || q == STATEMENT_REGISTRATION_SELECT ||
           q == STATEMENT_DNS_RECORD_SELECT || q == STATEMENT_VERSION_SELECT;
}

/* Adds the current row of the SELECT of the large table @t to the digest. */
static int count_row(struct trial *trial, const struct image_table *t)
{
    const enum db_statement q = t->of.select;
    struct store *s = trial->s;

    if (q == STATEMENT_VERSION_SELECT) {
        const struct setting_row row = settings_store_read_version(s->db);

        state_remember_version(s, &row);
        return 0;
    }
    if (q == STATEMENT_LEASE6_SELECT) {
        return state_count_lease6(s, ROWS_LEASE6);
    }
    if (q == STATEMENT_REGISTRATION_SELECT) {
        return registrations_count(s, ROWS_REGISTRATION);
    }
    return q == STATEMENT_DNS_RECORD_SELECT ? names_count_row(s)
                                            : image_table_count(t, s, &trial->events);
}

/* Adds the rows that are in @t to the digest, and deletes them. */
static int end_piece(struct trial *trial, const struct image_table *t)
{
    struct db *db = trial->s->db;
    int r = 0;

    while ((r = db_step(db, t->of.select)) == DB_ROW) {
        if (count_row(trial, t) != 0) {
            return ERR_CORRUPT;
        }
    }
    return r == 0 ? db_run(db, t->of.clear) : r;
}

static int end_pieces(struct trial *trial)
{
    struct image_table t;
    int r = 0;

    trial->piece = 0;
    for (unsigned number = 1; r == 0 && image_table_find(number, &t); number++) {
        r = is_large(&t) ? end_piece(trial, &t) : 0;
    }
    return r;
}

/* Returns a hash of all in a @row of the lease history for which the schema could refuse it: the
 * types of its values, and its texts but for the address. No constraint looks at another value;
 * test_damaged_rows.c fails if the table gets a new one. */
static uint64_t shape_of(const struct image_row *row)
{
    constexpr int ADDRESS_COLUMN = 13;

    uint8_t types[IMAGE_VALUES_MAX];

    for (unsigned i = 0; i < row->n; i++) {
        types[i] = (uint8_t)row->at[i].type;
    }

    uint64_t shape = hash64(bytes_of(types, row->n), 0);

    for (unsigned i = 0; i < row->n; i++) {
        if (row->at[i].type == DB_TEXT && i != ADDRESS_COLUMN) {
            shape = hash64(row->at[i].bytes, shape);
        }
    }
    return shape | UINT64_C(1) << 63; /* 0 is an empty place */
}

static int insert(
    struct trial *trial, const struct image_table *t, struct image_row *row, size_t size)
{
    const int r = image_table_put(t, trial->s->db, row, &trial->n_damaged);

    trial->piece += size;
    return r == 0 && trial->piece >= PIECE_BYTES ? end_pieces(trial) : r;
}

/* Tries whether @row, of @size bytes, can be restored into @t. */
static int try_row(
    struct trial *trial, const struct image_table *t, struct image_row *row, size_t size)
{
    if (t->of.select != STATEMENT_HISTORY_SELECT) {
        return insert(trial, t, row, size);
    }

    const uint64_t shape = shape_of(row);
    uint64_t *sound = &trial->sound_shapes[shape % SHAPES_KEPT];
    const unsigned n_damaged = trial->n_damaged;
    const int r = *sound == shape ? 0 : insert(trial, t, row, size);

    if (r == 0 && trial->n_damaged == n_damaged) {
        *sound = shape;
    }
    return r;
}

/* Inserts the rows of the small tables of @image or, with @of_large, those of the large ones. Sets
 * *@ret to the image's header. */
static int load_tables(
    struct trial *trial, struct bytes image, bool of_large, struct image_header *ret)
{
    struct image_reader *from = nullptr;
    struct image_table t;
    struct image_row row;
    int r = image_reader_new(&from, image, ret);

    while (r == 0 && (r = image_table_next(from, &t, &row)) == 0) {
        priority_yield();
        if (t.of.select == STATEMENT_SECRET_SELECT) {
            r = IMAGE_MALFORMED; /* no backup shows one, and inserting it would create a key file */
        } else if (is_large(&t) == of_large) {
            r = try_row(trial, &t, &row, image_reader_row_size(from));
        }
    }
    (void)image_reader_free(from);
    return r == IMAGE_END ? end_pieces(trial) : r;
}

/* Gives @s an empty database in memory, with an open transaction. */
static int open_in_memory(struct store *s)
{
    int r = db_open(&s->db, s->path, DB_MEMORY);

    if (r != 0) {
        return r;
    }
    r = migrate(s->db);
    if (r != 0) {
        return r;
    }
    r = db_hide_virtual_columns(s->db);
    if (r != 0) {
        return r;
    }
    r = db_prepare(s->db);
    if (r != 0) {
        return r;
    }
    r = db_run(s->db, STATEMENT_BEGIN);
    if (r != 0) {
        return r;
    }
    return state_insert_meta(s, "trial", 1);
}

/* Restores @image, and compares the digest with that in its header. Returns 0, ERR_*, or a positive
 * value if the image is malformed. */
static int restore_and_compare(struct trial *trial, struct bytes image)
{
    struct store *s = trial->s;
    struct image_header header = {};
    struct digest unused;
    int r = open_in_memory(s);

    if (r != 0) {
        return r;
    }
    r = load_tables(trial, image, false, &header);
    if (r != 0) {
        return r;
    }
    s->meta.cluster_id = header.cluster_id;
    r = state_put_meta(s);
    if (r != 0) {
        return r;
    }
    r = state_load_head(s, &unused);
    if (r != 0) {
        return r;
    }
    r = load_tables(trial, image, true, &header);
    if (r != 0) {
        return r;
    }
    return digest_equal(image_tables_digest(s, &trial->events), header.digest) ? 0 : ERR_CORRUPT;
}

int store_backup_check(struct bytes image, unsigned *ret_n_damaged)
{
    struct trial trial = {};
    int r = state_new(&trial.s, "", true);

    if (r == 0) {
        r = restore_and_compare(&trial, image);
    }
    (void)store_free(trial.s);
    *ret_n_damaged = trial.n_damaged;
    return r > 0 ? ERR_CORRUPT : r;
}
