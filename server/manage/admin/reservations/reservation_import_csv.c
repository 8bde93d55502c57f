#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/printable.h"
#include "base/utf8.h"
#include "server/config/charset_choice.h"
#include "server/config/read_file.h"
#include "server/manage/admin/reservations/reservation_compare.h"

/* Reads the CSV file of an import into its rows. */

enum { CHARSET_MAX = 64 };

static bool refuse_file(struct reservation_reading *in, json_t *why_take)
{
    const char *detail =
        why_take == NULL
            ? NULL
            : bulk_sentence(
                  &in->call->arena, "%s; nothing is imported", json_string_value(why_take));

    if (detail != NULL) {
        http_problem(in->answer, MHD_HTTP_UNPROCESSABLE_CONTENT, detail, NULL);
    }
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
    if (row->fault != NULL) {
        return reservation_import_refuse(in, i, json_string_value(row->fault));
    }

    json_t *keys = reservation_csv_keys(row->fields);
    const int r = keys == NULL ? ERR_NOMEM : reservation_import_parse(in, i, keys, &value);

    json_decref(keys);
    if (r != 0) {
        return r > 0 && reservation_import_refuse(in, i, reservation_import_error(in));
    }
    if (value.note != NULL) {
        (void)json_array_append_new(in->notes, json_sprintf("line %u: %s", row->line, value.note));
    }
    *ret_entry = match_entry_of_row(csv, row->fields, &value);
    return reservation_import_set(in, i, &value);
}

static bool read_table(struct reservation_reading *in, struct bytes text)
{
    struct reservation_csv start;
    json_t *fault = reservation_csv_begin(&start, text, in->notes);
    const size_t n = fault != NULL ? 0 : count_rows(start);

    if (n > RESERVATION_IMPORT_ROWS_MAX) {
        fault = json_sprintf(
            "the file has more than %d reservations; split it", RESERVATION_IMPORT_ROWS_MAX);
    }
    if (fault != NULL || n > RESERVATION_IMPORT_ROWS_MAX) {
        return refuse_file(in, fault);
    }

    struct reservation_csv csv = start;
    struct reservation_csv_row row;
    const struct match_list entries = { calloc(n + 1, sizeof *entries.at), n };
    bool is_read = entries.at != NULL && reservation_import_allocate(in, n + 1);

    while (is_read && in->call->n_items < n && reservation_csv_next(&csv, &row)) {
        is_read = read_row(in, &csv, &row, &entries.at[in->call->n_items]);
        json_decref(row.fields);
        json_decref(row.fault);
    }
    is_read = is_read && reservation_compare(in, &start, entries);
    free(entries.at);
    return is_read;
}

/* Returns the `charset` parameter of a Content-Type, or NULL. */
static const char *charset_of(const char *type, char out[CHARSET_MAX])
{
    const char *at = strcasestr(type, "charset=");

    if (at == NULL) {
        return NULL;
    }
    at += strlen("charset=");
    at += *at == '"';
    (void)printable(bytes_of(at, strcspn(at, "\"; /")), out, CHARSET_MAX);
    return out;
}

bool reservation_import_read_csv(struct reservation_reading *in, const char *type)
{
    char buffer[CHARSET_MAX];
    const char *charset = charset_of(type, buffer);
    size_t n = in->request->body.n;
    uint8_t *text = malloc(n + 1);
    int r = text == NULL ? ERR_NOMEM : 0;

    if (r == 0 && n > 0) {
        memcpy(text, in->request->body.at, n);
        r = config_decode_text(&text, &n);
    }
    if (r == 0 && !utf8_is_valid(bytes_of(text, n))) {
        const struct bytes sample = charset_choice_sample(bytes_of(text, n));
        const int64_t votes = charset_choice_votes(bytes_of(text, n));
        struct charset_choice choice;
        char others[CHARSET_OTHERS_MAX];

        charset = charset == NULL ? charset_choice_guess(votes) : charset;
        charset_choice_list(sample, charset, &choice);
        (void)json_array_append_new(
            in->notes,
            json_sprintf(
                "the file is not in UTF-8, and is read as %s; name its charset if that is wrong%s",
                charset,
                charset_choice_others(&choice, others)));
        r = config_recode(charset, &text, &n);
    }

    bool is_read = r == 0 && read_table(in, bytes_of(text, n));

    if (r > 0) {
        (void)refuse_file(
            in,
            r == EINVAL ? json_sprintf("there is no charset %s", charset)
                        : json_sprintf(
                              "the file is not text in UTF-8, UTF-16 or %s; in a spreadsheet, save "
                              "it as CSV, or name its charset",
                              charset == NULL ? CHARSET_USUAL : charset));
    }
    free(text);
    return is_read;
}
