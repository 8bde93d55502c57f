#include "server/manage/admin/reservations/reservation_compare.h"

#include <stdlib.h>

#include "base/err.h"
#include "proto/settings_codec.h"
#include "server/manage/admin/reservations/reservation_merge.h"
#include "server/manage/admin/reservations/reservation_walk.h"

/* --- the stored reservations --- */

/* Decoded, it would take several times the memory. */
struct stored {
    uint64_t id, version;
    struct bytes encoded;
    bool is_ipv6_alone;
};

struct comparer {
    struct reservation_reading *in;
    struct reservation_csv csv;
    struct arena arena; /* of `stored` */
    struct stored *stored;
    struct match_list entries; /* of `stored`, at the same index */
    size_t capacity;
    bool is_exhausted;
};

static bool grow(struct comparer *c)
{
    const size_t capacity = 2 * c->capacity + 256;
    struct stored *stored = reallocarray(c->stored, capacity, sizeof *stored);
    struct match_entry *entries = reallocarray(c->entries.at, capacity, sizeof *entries);

    c->stored = stored == NULL ? c->stored : stored;
    c->entries.at = entries == NULL ? c->entries.at : entries;
    c->capacity = stored == NULL || entries == NULL ? c->capacity : capacity;
    return c->capacity == capacity;
}

static void keep(void *data, const struct reservation_copy *r)
{
    struct comparer *c = data;

    if (c->entries.n == c->capacity && !grow(c)) {
        c->is_exhausted = true;
        return;
    }
    c->stored[c->entries.n] = (struct stored){
        r->view_id, r->version, arena_copy(&c->arena, r->encoded), r->single.is_ipv6_alone
    };
    c->entries.at[c->entries.n++] = match_entry_of_stored(&c->csv, &r->single);
}

/* --- a row with a partner --- */

/* Returns true if the row @w has all of its partner, as most rows of an export do. */
static bool is_copy(
    const struct reservation_import_row *w, const struct match_entry *e, struct bytes encoded)
{
    return bytes_equal(w->row.encoded, encoded) &&
           (!ip4_is_any(w->row.value.address) || (ip4_equal(w->subnet.network, e->subnet.network) &&
                                                  w->subnet.length == e->subnet.length));
}

/* Sets change->after, and whether it differs. Returns like reservation_from_json(). */
static int merge(
    struct comparer *c, unsigned i, json_t *fields, struct reservation_import_change *change)
{
    struct reservation_import_row *w = &c->in->import->rows[i];
    json_t *keys =
        reservation_merge(&c->csv, &change->before, fields) ? reservation_csv_keys(fields) : NULL;
    const int r =
        keys == NULL ? ERR_NOMEM : reservation_import_parse(c->in, i, keys, &change->after);
    json_t *differences = r != 0 ? NULL : reservation_differences(&change->before, &change->after);
    const bool is_compared = differences != NULL;

    w->is_same = is_compared && json_array_size(differences) == 0;
    json_decref(keys);
    json_decref(differences);
    return r != 0 || is_compared ? r : ERR_NOMEM;
}

/* Returns false when out of memory. */
static bool compare_row(struct comparer *c, unsigned i, const struct match_entry *e, json_t *fields)
{
    struct reservation_reading *in = c->in;
    struct reservation_import_row *w = &in->import->rows[i];
    const struct stored *s = &c->stored[e - c->entries.at];
    struct arena *arena = &in->call->arena;

    if (is_copy(w, e, s->encoded)) {
        w->is_same = true;
        return true;
    }

    struct reservation_import_change change = {
        .id = s->id,
        .version = s->version,
        .stored = arena_copy(arena, s->encoded),
        .before = { .subnet = e->subnet, .is_ipv6_alone = s->is_ipv6_alone },
    };
    const int r = reservation_decode(change.stored, arena, &change.before.value) != 0
                      ? ERR_NOMEM
                      : merge(c, i, fields, &change);
    struct bytes encoded;

    if (r != 0) {
        return r > 0 && reservation_import_refuse(in, i, reservation_import_error(in));
    }
    if ((w->is_same || in->import->may_update) && !reservation_import_set(in, i, &change.after)) {
        return false;
    }
    if (w->is_same) {
        return true;
    }
    if (reservation_encode(&change.after.value, arena, &encoded) != 0 ||
        reservation_decode(encoded, arena, &change.after.value) != 0) {
        return false;
    }
    w->change = (const void *)arena_copy(arena, bytes_of(&change, sizeof change)).at;
    return w->change != NULL;
}

/* --- a row without one --- */

/* Returns why the row cannot be taken for a new reservation, or NULL. */
static const char *doubt_of(const struct comparer *c, unsigned i, const struct match_entry *row)
{
    const bool is_global = c->in->import->rows[i].row.value.is_global;

    if (row->is_ambiguous && (c->in->import->may_update || is_global)) {
        return "several reservations are of this client; give the address, the subnet or all "
               "identifiers of the one that you mean";
    }
    if (row->scope == MATCH_ANY && reservation_csv_has_column(&c->csv, "address") &&
        !reservation_csv_has_column(&c->csv, "subnet")) {
        return "a reservation without an address needs a column \"subnet\", with its subnet or "
               "\"" RESERVATION_CSV_EVERYWHERE "\"";
    }
    return NULL;
}

/* --- the whole file --- */

static bool compare_rows(struct comparer *c, struct match_list rows)
{
    struct reservation_csv_row row;
    bool is_good = true;

    for (unsigned i = 0; is_good && i < rows.n && reservation_csv_next(&c->csv, &row); i++) {
        if (rows.at[i].partner != NULL) {
            is_good = compare_row(c, i, rows.at[i].partner, row.fields);
        } else if (!c->in->import->rows[i].is_unreadable) {
            const char *doubt = doubt_of(c, i, &rows.at[i]);

            is_good = doubt == NULL || reservation_import_refuse(c->in, i, doubt);
        }
        json_decref(row.fields);
        json_decref(row.fault);
    }
    return is_good;
}

/* Who has deleted rows from an export may expect their reservations to go. */
static void note_absent(const struct comparer *c)
{
    size_t n = 0;

    for (size_t i = 0; i < c->entries.n; i++) {
        n += c->entries.at[i].partner == NULL;
    }
    for (unsigned i = 0; i < c->in->call->n_items; i++) {
        n = c->in->import->rows[i].is_unreadable ? 0 : n; /* it may be the row of one of them */
    }
    if (n > 0 && reservation_csv_is_export(&c->csv)) {
        (void)json_array_append_new(
            c->in->notes,
            json_sprintf(
                "the file has no row for %zu reservation%s; an import removes none",
                n,
                n == 1 ? "" : "s"));
    }
}

/* AddReservations also works in a cluster with older nodes. But it only adds, and no reservation
 * with several MAC addresses. */
static bool needs_change_set(const struct reservation_reading *in)
{
    unsigned n_new = 0;

    for (unsigned i = 0; i < in->call->n_items; i++) {
        const struct reservation_import_row *w = &in->import->rows[i];

        if (in->import->may_update && !w->is_same &&
            (w->change != NULL || w->row.value.n_other_macs > 0)) {
            return true;
        }
        n_new += !w->is_same && !w->is_unreadable;
    }
    return n_new > ADD_RESERVATIONS_MAX;
}

bool reservation_compare(
    struct reservation_reading *in, const struct reservation_csv *csv, struct match_list rows)
{
    struct comparer c = { .in = in, .csv = *csv };
    struct reservation_scan scan = { .visit = keep, .data = &c };

    arena_init(&c.arena);

    const bool is_good = grow(&c) && reservations_scan(in->request, in->answer, &scan, SIZE_MAX) &&
                         !c.is_exhausted && !c.arena.is_exhausted &&
                         match_pair(csv, rows, c.entries) && compare_rows(&c, rows);

    if (is_good) {
        note_absent(&c);
        in->import->settings_version = scan.version;
        in->import->is_change_set = needs_change_set(in);
    }
    arena_deinit(&c.arena);
    free(c.stored);
    free(c.entries.at);
    return is_good;
}
