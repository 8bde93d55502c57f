#include <string.h>

#include "base/strbuf.h"
#include "server/manage/admin/reservations/csv_columns.h"
#include "server/services/json/object.h"

/* Describes the columns of a CSV file to a person, and asks which of them has a key. */

constexpr int LIST_MAX = 1024;

static const char *words_of(const char *key)
{
    return strcmp(key, "hw-address") == 0 ? "MAC address"
           : strcmp(key, "address6") == 0 ? "IPv6 address"
           : strcmp(key, "hostname") == 0 ? "host name"
                                          : key;
}

/* Returns the first cell of each column that is not empty. */
static void find_examples(const struct reservation_csv *csv, struct bytes ret_each[CSV_CELLS_MAX])
{
    struct csv_record row;

    memset(ret_each, 0, CSV_CELLS_MAX * sizeof *ret_each);
    for (struct csv_reader rest = csv->reader; csv_next(&rest, &row);) {
        for (unsigned i = 0; i < row.n; i++) {
            ret_each[i] = ret_each[i].n > 0 ? ret_each[i] : row.cells[i].text;
        }
    }
}

static json_t *column_json(const struct reservation_csv *csv, unsigned i, struct bytes example)
{
    char heading[CSV_QUOTED_MAX];
    char text[CSV_QUOTED_MAX];

    return JSON_OBJ(
        J_INT("number", (int)i + 1),
        J_TEXT("heading", csv_quoted(csv->header.cells[i].text, heading)),
        J_TEXT("example", csv_quoted(example, text)),
        J_TEXT_IF("key", csv->columns[i].is == nullptr ? nullptr : csv->columns[i].is->key));
}

json_t *reservation_csv_columns(const struct reservation_csv *csv)
{
    struct bytes examples[CSV_CELLS_MAX];
    json_t *list = json_array();

    find_examples(csv, examples);
    for (unsigned i = 0; i < csv->header.n; i++) {
        (void)json_array_append_new(list, column_json(csv, i, examples[i]));
    }
    return list;
}

static bool may_be_none(const struct reservation_csv *csv)
{
    return csv_columns_name_client_besides(csv, csv->asked) ||
           !csv_column_named(csv->asked)->names_client;
}

/* Returns the item of `columns` that chooses column @i. A heading still does so after the columns
 * of the file have moved. */
static json_t *choice_of(const struct reservation_csv *csv, unsigned i)
{
    const struct bytes heading = csv->header.cells[i].text;
    char text[CSV_QUOTED_MAX];
    const bool is_plain = bytes_equal(heading, bytes_of_text(csv_quoted(heading, text))) &&
                          strpbrk(text, ",'\"") == nullptr &&
                          text[strspn(text, " +-0123456789")] != '\0';

    return is_plain && csv_column_headed(csv, heading) == (int)i
               ? json_sprintf("%s:%s", csv->asked, text)
               : json_sprintf("%s:%u", csv->asked, i + 1);
}

json_t *reservation_csv_question(const struct reservation_csv *csv)
{
    if (csv->asked == nullptr) {
        return nullptr;
    }

    struct bytes examples[CSV_CELLS_MAX];
    json_t *list = json_array();

    find_examples(csv, examples);
    for (unsigned i = 0; i < csv->header.n; i++) {
        if (csv_column_could_be(csv, i, csv->asked)) {
            json_t *column = column_json(csv, i, examples[i]);

            (void)json_object_set_new(column, "choice", choice_of(csv, i));
            (void)json_array_append_new(list, column);
        }
    }
    return JSON_OBJ(
        J_TEXT("key", csv->asked),
        J_VALUE("title", json_sprintf("Which column has the %s?", words_of(csv->asked))),
        J_VALUE("columns", list),
        J_BOOL("optional", may_be_none(csv)));
}

json_t *csv_question_text(const struct reservation_csv *csv)
{
    char heading[CSV_QUOTED_MAX];
    char text[LIST_MAX];
    struct strbuf list = strbuf_of(text, sizeof text);

    for (unsigned i = 0; i < csv->header.n && list.n + 2 * sizeof heading < sizeof text; i++) {
        if (csv_column_could_be(csv, i, csv->asked)) {
            strbuf_separate(&list, " or ");
            strbuf_printf(
                &list,
                csv_quoted(csv->header.cells[i].text, heading)[0] == '\0' ? "%u%s" : "%u (\"%s\")",
                i + 1,
                heading);
        }
    }
    return json_sprintf(
        "the %s could be in column %s; choose with columns=%s:NUMBER%s",
        words_of(csv->asked),
        text,
        csv->asked,
        may_be_none(csv) ? ", or 0 for none" : "");
}
