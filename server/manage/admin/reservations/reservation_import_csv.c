#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/err.h"
#include "base/printable.h"
#include "base/recode.h"
#include "base/utf8.h"
#include "server/config/read_file.h"
#include "server/manage/admin/reservations/charset_json.h"
#include "server/manage/admin/reservations/reservation_import.h"
#include "server/manage/admin/reservations/reservation_match.h"
#include "server/manage/admin/reservations/reservation_merge.h"
#include "server/services/json/object.h"

/* Reads the CSV file of an import into its rows, and compares them with the stored reservations. */

constexpr int CHARSET_MAX = 64;
/* What an import takes at most, by the VmHWM after files of 20 000 rows. */
constexpr int MEMORY_PER_BYTE = 40; /* of a list with short items */
constexpr int MEMORY_PER_ROW = 2304;
constexpr int MEMORY_PER_ADDITION = 2304; /* beside that of its row, like the next two */
constexpr int MEMORY_PER_CHANGE = 4608;
constexpr int MEMORY_PER_EDIT = 7680; /* a change in the settings */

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
    size_t max_stored, max_entries;
};

static void keep(void *data, const struct reservation_copy *r)
{
    struct comparer *c = data;

    if (!ARRAY_RESERVE(c->stored, c->max_stored, c->entries.n + 1) ||
        !ARRAY_RESERVE(c->entries.at, c->max_entries, c->entries.n + 1)) {
        c->arena.is_exhausted = true;
        return;
    }
    c->stored[c->entries.n] = (struct stored){
        r->id, r->version, arena_copy(&c->arena, r->encoded), r->single.is_ipv6_alone
    };
    c->entries.at[c->entries.n++] = match_entry_of_stored(&c->csv, &r->single);
}

/* --- a row with a partner --- */

/* Returns true if the row @w has all of its partner, as most rows of an export do. */
static bool is_copy(
    const struct reservation_import_row *w, const struct match_entry *e, struct bytes encoded)
{
    const struct ip4_prefix subnet = w->value.subnet;

    return bytes_equal(w->encoded, encoded) &&
           (!ip4_is_any(w->value.value.address) ||
            (ip4_equal(subnet.network, e->subnet.network) && subnet.length == e->subnet.length));
}

/* Sets *@ret_after to @before with the row's @fields. Returns like reservation_from_json(). */
static int merge(
    struct comparer *c,
    unsigned i,
    json_t *fields,
    const struct single_reservation *before,
    struct single_reservation *ret_after)
{
    json_auto_t *keys =
        reservation_merge(&c->csv, before, fields) ? reservation_csv_keys(fields) : nullptr;

    return keys == nullptr ? ERR_NOMEM : reservation_import_parse(c->in, i, keys, ret_after);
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
    struct single_reservation after;
    const int r = reservation_decode(change.stored, arena, &change.before.value) != 0
                      ? ERR_NOMEM
                      : merge(c, i, fields, &change.before, &after);

    if (r != 0) {
        return r > 0 && reservation_import_refuse(in, i, reservation_import_error(in));
    }

    json_auto_t *differences = reservation_differences(&change.before, &after);

    w->is_same = json_array_size(differences) == 0;
    if (differences == nullptr ||
        ((w->is_same || in->import->may_update) && !reservation_import_set(in, i, &after))) {
        return false;
    }
    if (w->is_same) {
        return true;
    }
    if (json_array_append(in->differences, differences) != 0) {
        return false;
    }
    change.differences = differences;
    change.is_global = after.value.is_global;
    w->change = (const void *)arena_copy(arena, bytes_of(&change, sizeof change)).at;
    return w->change != nullptr;
}

/* --- a row without one --- */

/* Returns why the row cannot be taken for a new reservation, or nullptr. */
static const char *doubt_of(const struct comparer *c, unsigned i, const struct match_entry *row)
{
    const bool is_global = c->in->import->rows[i].value.value.is_global;

    if (row->is_ambiguous && (c->in->import->may_update || is_global)) {
        return "several reservations are of this client; give the address, the subnet or all "
               "identifiers of the one that you mean";
    }
    if (row->scope == MATCH_ANY && reservation_csv_has_column(&c->csv, "address") &&
        !reservation_csv_has_column(&c->csv, "subnet")) {
        return "a reservation without an address needs a column \"subnet\", with its subnet or "
               "\"" RESERVATION_CSV_EVERYWHERE "\"";
    }
    return nullptr;
}

/* --- all rows --- */

static bool compare_rows(struct comparer *c, struct match_list rows)
{
    struct reservation_csv_row row;
    bool is_good = true;

    for (unsigned i = 0; is_good && i < rows.n && reservation_csv_next(&c->csv, &row); i++) {
        if (rows.at[i].partner != nullptr) {
            is_good = compare_row(c, i, rows.at[i].partner, row.fields);
        } else if (!c->in->import->rows[i].is_unreadable) {
            const char *doubt = doubt_of(c, i, &rows.at[i]);

            is_good = doubt == nullptr || reservation_import_refuse(c->in, i, doubt);
        }
        json_decref(row.fields);
        json_decref(row.fault);
    }
    return is_good;
}

/* --- the reservations that the file lacks --- */

static const struct selected_reservation *as_prunable(const struct comparer *c, size_t i)
{
    return c->entries.at[i].partner != nullptr || c->in->prunable.n == 0
               ? nullptr
               : reservations_selected(&c->in->prunable, c->stored[i].id);
}

static bool add_removal(struct comparer *c, size_t i)
{
    const struct selected_reservation *selected = as_prunable(c, i);
    struct call *call = c->in->call;
    struct reservation_import_change *change = arena_alloc(&call->arena, sizeof *change);

    if (change == nullptr) {
        return false;
    }
    /* A row that has changed since it was selected may no longer belong to the selection. */
    *change = (struct reservation_import_change){
        .id = selected->id,
        .version = selected->is_in_settings ? 0 : selected->version,
        .stored = arena_copy(&call->arena, c->stored[i].encoded),
        .before = { .subnet = c->entries.at[i].subnet,
                   .is_ipv6_alone = c->stored[i].is_ipv6_alone },
    };
    if (reservation_decode(change->stored, &call->arena, &change->before.value) != 0) {
        return false;
    }
    call->items[call->n_items].address = change->before.value.address;
    c->in->import->rows[call->n_items++] =
        (struct reservation_import_row){ .is_removal = true, .change = change };
    return true;
}

/* Adds the removals. Who has deleted rows from an export without asking for that gets a note.
 * Returns false with the answer filled in, or when out of memory. */
static bool handle_absent(struct comparer *c)
{
    struct reservation_reading *in = c->in;
    size_t n_absent = 0, n_removed = 0;

    for (unsigned i = 0; i < in->call->n_items; i++) {
        if (in->import->rows[i].is_unreadable) {
            return true; /* it may be the row of one of them */
        }
    }
    for (size_t i = 0; i < c->entries.n; i++) {
        n_absent += c->entries.at[i].partner == nullptr;
        n_removed += as_prunable(c, i) != nullptr;
    }
    if (n_absent > 0 && in->prunable.at == nullptr && reservation_csv_is_export(&c->csv)) {
        (void)json_array_append_new(
            in->notes,
            json_sprintf(
                "the file has no row for %zu reservation%s; this import removes none",
                n_absent,
                n_absent == 1 ? "" : "s"));
    }
    if (n_removed > CHANGE_SET_MAX) {
        http_problemf(
            in->answer,
            MHD_HTTP_UNPROCESSABLE_CONTENT,
            "one import removes at most %d reservations; nothing is imported",
            CHANGE_SET_MAX);
        return false;
    }

    bool is_good = n_removed == 0 || reservation_import_allocate(in, in->call->n_items + n_removed);

    for (size_t i = 0; is_good && i < c->entries.n; i++) {
        is_good = as_prunable(c, i) == nullptr || add_removal(c, i);
    }
    return is_good;
}

/* --- the whole comparison --- */

/* Each row is new, the same, or a change. @csv is at the first, and @rows has an entry for each. */
static bool compare_all(
    struct reservation_reading *in, const struct reservation_csv *csv, struct match_list rows)
{
    struct comparer c = { .in = in, .csv = *csv };
    struct reservation_scan scan = { .visit = keep, .data = &c };

    arena_init(&c.arena);

    const bool is_good = ARRAY_RESERVE(c.entries.at, c.max_entries, 1) &&
                         reservations_scan(in->request, in->answer, &scan, SIZE_MAX) &&
                         !c.arena.is_exhausted && match_pair(csv, rows, c.entries) &&
                         compare_rows(&c, rows) && handle_absent(&c);

    in->import->settings_version = scan.version;
    arena_deinit(&c.arena);
    free(c.stored);
    free(c.entries.at);
    return is_good;
}

/* --- the file --- */

/* @more_take has further members of the problem, or is nullptr. */
static bool refuse_file(struct reservation_reading *in, json_t *why_take, json_t *more_take)
{
    json_t *detail = why_take == nullptr
                         ? nullptr
                         : json_sprintf("%s; nothing is imported", json_string_value(why_take));

    if (detail != nullptr) {
        http_problem(
            in->answer,
            MHD_HTTP_UNPROCESSABLE_CONTENT,
            json_string_value(detail),
            json_incref(more_take));
    }
    json_decref(detail);
    json_decref(more_take);
    json_decref(why_take);
    return false;
}

static size_t count_rows(struct reservation_csv csv)
{
    struct reservation_csv_row row;
    size_t n = 0;

    while (n <= RESERVATION_IMPORT_ROWS_MAX && reservation_csv_next(&csv, &row)) {
        json_decref(row.fields);
        json_decref(row.fault);
        n++;
    }
    return n;
}

/* An invalid row is kept, so that one response reports all errors. Returns false when out of
 * memory. */
static bool read_row(
    struct reservation_reading *in,
    const struct reservation_csv *csv,
    const struct reservation_csv_row *row,
    struct match_entry *ret_entry)
{
    const unsigned i = in->call->n_items++;
    struct single_reservation value;

    in->import->rows[i].line = row->line;
    if (row->fault != nullptr) {
        return reservation_import_refuse(in, i, json_string_value(row->fault));
    }

    json_t *keys = reservation_csv_keys(row->fields);
    const int r = keys == nullptr ? ERR_NOMEM : reservation_import_parse(in, i, keys, &value);

    json_decref(keys);
    if (r != 0) {
        return r > 0 && reservation_import_refuse(in, i, reservation_import_error(in));
    }
    if (value.note != nullptr) {
        (void)json_array_append_new(in->notes, json_sprintf("line %u: %s", row->line, value.note));
    }
    *ret_entry = match_entry_of_row(csv, row->fields, &value);
    return reservation_import_set(in, i, &value);
}

/* Weighs a file of @n rows, of which some may be compared by now. */
static bool check_memory(const struct reservation_reading *in, struct bytes text, size_t n)
{
    uint64_t needed = (uint64_t)n * MEMORY_PER_ROW + (uint64_t)text.n * MEMORY_PER_BYTE;

    for (unsigned i = 0; i < in->call->n_items; i++) {
        const struct reservation_import_row *w = &in->import->rows[i];

        if (w->change == nullptr) {
            needed += w->is_same ? 0 : MEMORY_PER_ADDITION;
        } else {
            needed += w->change->version == 0 && in->import->may_update ? MEMORY_PER_EDIT
                                                                        : MEMORY_PER_CHANGE;
        }
    }
    if (needed > change_set_memory()) {
        http_problem(
            in->answer,
            MHD_HTTP_CONTENT_TOO_LARGE,
            "this node has too little memory for the file; nothing is imported: split it",
            nullptr);
    }
    return needed <= change_set_memory();
}

/* Reads and compares the rows from @start on. */
static bool read_rows(
    struct reservation_reading *in, struct bytes text, const struct reservation_csv *start)
{
    const size_t n = count_rows(*start);

    if (n > RESERVATION_IMPORT_ROWS_MAX) {
        return refuse_file(
            in,
            json_sprintf(
                "the file has more than %d reservations; split it", RESERVATION_IMPORT_ROWS_MAX),
            nullptr);
    }
    if (!check_memory(in, text, n)) {
        return false;
    }

    struct reservation_csv csv = *start;
    struct reservation_csv_row row;
    const struct match_list entries = { calloc(n + 1, sizeof *entries.at), n };
    bool is_read = entries.at != nullptr && reservation_import_allocate(in, n + 1);

    while (is_read && in->call->n_items < n && reservation_csv_next(&csv, &row)) {
        is_read = read_row(in, &csv, &row, &entries.at[in->call->n_items]);
        json_decref(row.fields);
        json_decref(row.fault);
    }
    is_read =
        is_read && compare_all(in, start, entries) && check_memory(in, text, in->call->n_items);
    free(entries.at);
    return is_read;
}

static bool read_table(struct reservation_reading *in, struct bytes text)
{
    struct reservation_csv csv;
    json_t *fault =
        reservation_csv_begin(&csv, text, http_argument(in->request, "columns"), in->notes);

    if (fault != nullptr && csv.asked == nullptr) {
        return refuse_file(in, fault, nullptr);
    }
    in->columns = reservation_csv_columns(&csv);
    if (fault != nullptr) {
        return refuse_file(
            in,
            fault,
            JSON_OBJ(
                J_VALUE("rivals", reservation_csv_question(&csv)),
                J_VALUE("columns", json_incref(in->columns))));
    }
    return read_rows(in, text, &csv);
}

/* Returns the `charset` parameter of a Content-Type, or nullptr. */
static const char *charset_of(const char *type, char out[CHARSET_MAX])
{
    const char *at = strcasestr(type, "charset=");

    if (at == nullptr) {
        return nullptr;
    }
    at += strlen("charset=");
    at += *at == '"';
    (void)printable(bytes_of(at, strcspn(at, "\"; /")), out, CHARSET_MAX);
    return out;
}

/* Refuses the file with the question for its encoding. @failed is the one that was named, or
 * nullptr. */
static bool ask_for_charset(
    struct reservation_reading *in, const struct charset_sample *sample, const char *failed)
{
    return refuse_file(
        in,
        json_sprintf(
            "the file is not in %s; name its encoding, as in Content-Type: text/csv; "
            "charset=%s",
            failed == nullptr ? "UTF-8" : failed,
            sample->wide != 0 ? "utf-16le" : "windows-1252"),
        JSON_OBJ(J_VALUE("charsets", charset_choices_json(sample, failed))));
}

/* Reads the malloc()ed *@file as UTF-8, or else as @charset, which may be nullptr. */
static bool read_text(
    struct reservation_reading *in, uint8_t **file, size_t size, const char *charset)
{
    struct charset_sample sample = {};

    if (!charset_decode_wide(charset, file, &size, &sample)) {
        return ask_for_charset(in, &sample, charset);
    }

    const struct bytes text = bytes_of(*file, size);

    /* The table's reader refuses a file that is no text. */
    if (utf8_is_valid(text) || memchr(text.at, '\0', text.n) != nullptr) {
        return read_table(in, text);
    }

    uint8_t *recoded = nullptr;
    size_t n = 0;
    const int r = charset == nullptr ? EILSEQ : recode_to_utf8(charset, text, &recoded, &n);
    const bool is_read = r == 0 && read_table(in, bytes_of(recoded, n));

    free(recoded);
    if (r == EINVAL) {
        return refuse_file(in, json_sprintf("there is no charset %s", charset), nullptr);
    }
    if (r != EILSEQ) {
        return is_read;
    }
    charset_sample_add(&sample, text);
    return ask_for_charset(in, &sample, charset);
}

bool reservation_import_read_csv(struct reservation_reading *in, const char *type)
{
    char charset[CHARSET_MAX];
    size_t n = in->request->body.n;
    uint8_t *text = malloc(n + 1);
    int r = text == nullptr ? ERR_NOMEM : 0;

    if (r == 0 && n > 0) {
        memcpy(text, in->request->body.at, n);
        r = config_decode_text(&text, &n);
    }

    const bool is_read = r == 0 && read_text(in, &text, n, charset_of(type, charset));

    if (r > 0) {
        (void)refuse_file(
            in, json_string("the file begins like UTF-16, but is cut off or no text"), nullptr);
    }
    free(text);
    return is_read;
}
