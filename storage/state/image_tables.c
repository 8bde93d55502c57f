#include "storage/state/image_tables.h"

#include "base/err.h"
#include "base/own.h"
#include "storage/db/lease_store.h"

constexpr int DAMAGED_MAX = 1000; /* each is logged */

/* The tables that are not in db/rows.def. */
static const struct image_table large[] = {
#define TABLE(number, name, put, n_later) \
    {                                     \
        { (number),                       \
         STATEMENT_##name##_SELECT,      \
         STATEMENT_##name##_##put,       \
         STATEMENT_##name##_CLEAR },     \
        (n_later)                         \
}
    TABLE(1, SETTING, PUT, 0),
    TABLE(4, LEASE, INSERT, LEASE_LATER),
    TABLE(5, HISTORY, PUT, LEASE6_COLUMNS + 3),
    TABLE(8, VERSION, PUT, 2),
    TABLE(9, EVENT, PUT, 1 + LEASE6_COLUMNS + 3),
    TABLE(10, HOOK, PUT, 0),
    TABLE(17, EVENT_DIGEST, PUT, 0),
    TABLE(31, SINCE, PUT, 0),
    TABLE(32, GAP, PUT, 0),
    TABLE(35, UNDO, PUT, 0),
#undef TABLE
};

bool image_table_find(unsigned number, struct image_table *ret_table)
{
    for (unsigned i = 0; i < ARRAY_LENGTH(large); i++) {
        if (large[i].of.number == number) {
            *ret_table = large[i];
            return true;
        }
    }
    for (unsigned i = 0; i < ROW_TABLES; i++) {
        *ret_table = (struct image_table){ .of = rows_statements((enum row_table)i) };
        if (ret_table->of.number == number) {
            ret_table->n_later = rows_count_later((enum row_table)i);
            return true;
        }
    }
    return false;
}

int image_table_next(
    struct image_reader *from, struct image_table *ret_table, struct image_row *ret_row)
{
    uint8_t number = 0;
    const int r = image_reader_next(from, &number);

    if (r != 0) {
        return r;
    }
    return image_table_find(number, ret_table) ? image_reader_decode(from, ret_row)
                                               : IMAGE_MALFORMED;
}

bool image_table_is_history(const struct image_table *t)
{
    const enum db_statement q = t->of.select;

    return q == STATEMENT_HISTORY_SELECT || q == STATEMENT_SINCE_SELECT ||
           q == STATEMENT_GAP_SELECT || q == STATEMENT_EVENT_SELECT || q == STATEMENT_UNDO_SELECT;
}

static bool has_one_row(const struct image_table *t)
{
    const enum db_statement q = t->of.select;

    return q == STATEMENT_SETTING_SELECT || q == STATEMENT_EVENT_DIGEST_SELECT ||
           q == STATEMENT_DNS_HEAD_SELECT || q == STATEMENT_IDENTITY_SELECT ||
           q == STATEMENT_IDLE_SELECT;
}

static bool has_bytes(enum db_type type)
{
    return type == DB_TEXT || type == DB_BLOB;
}

/* Repairs the kinds of damage in @row that no digest notices. In SQLite's file, one bit tells a
 * text from a blob, and 0 from NULL; and nothing reads the key of a table with one row. */
static void repair(const struct image_table *t, struct db *db, struct image_row *row)
{
    for (unsigned i = 0; i < row->n; i++) {
        const struct db_declaration column = db_column_declaration(db, t->of.select, (int)i);
        struct image_value *v = &row->at[i];

        if (column.type != DB_NULL && column.type != v->type) {
            const bool stays = column.is_required || (has_bytes(column.type) && has_bytes(v->type));

            v->type = stays ? column.type : DB_NULL;
        }
    }
    if (has_one_row(t)) {
        row->at[0].integer = 1;
    }
}

static int put(const struct image_table *t, struct db *db, const struct image_row *row)
{
    const int r = image_row_bind(row, db, t->of.put, t->n_later);

    return r == 0 ? db_run(db, t->of.put) : r;
}

int image_table_put(
    const struct image_table *t, struct db *db, struct image_row *row, unsigned *n_damaged)
{
    int r = put(t, db, row);

    if (r != ERR_CORRUPT || db_is_damaged(db) || ++*n_damaged > DAMAGED_MAX) {
        return r;
    }
    repair(t, db, row);
    r = put(t, db, row);
    return r == ERR_CORRUPT && !db_is_damaged(db) && image_table_is_history(t) ? 0 : r;
}

static int count_event(struct db *db, struct digest_events *events)
{
    constexpr int AUTHOR_COLUMN = 20;

    const uint64_t number = (uint64_t)db_column_integer(db, STATEMENT_EVENT_SELECT, 0);

    if (number <= events->last) {
        return STATE_DAMAGED;
    }
    events->last = number;
    if (has_bytes(db_column_type(db, STATEMENT_EVENT_SELECT, AUTHOR_COLUMN))) {
        events->n_changes++;
    } else if (events->first == 0) {
        events->first = number;
    }
    return 0;
}

int image_table_count(const struct image_table *t, struct store *s, struct digest_events *events)
{
    struct lease l;

    if (t->of.select != STATEMENT_LEASE_SELECT) {
        return t->of.select == STATEMENT_EVENT_SELECT ? count_event(s->db, events) : 0;
    }
    if (!lease_store_read(s->db, t->of.select, &l)) {
        return STATE_DAMAGED;
    }
    digest_lease(&s->meta.digest, DIGEST_ADD, &l);
    return 0;
}

struct digest image_tables_digest(const struct store *s, const struct digest_events *events)
{
    struct digest digest = s->meta.digest;
    struct digest_events counted = s->events;

    counted.first = events->first;
    counted.last = events->last;
    counted.n_changes = events->n_changes;
    digest_events(&digest, DIGEST_SUBTRACT, &s->events);
    digest_events(&digest, DIGEST_ADD, &counted);
    return digest;
}
