#include <stdio.h>
#include <string.h>

#include "base/pasted.h"
#include "base/strbuf.h"
#include "server/config/values.h"
#include "server/manage/admin/common/handler.h"
#include "server/manage/admin/leases/where.h"

/* GET /v1/names: a page of the view `names`. Each page sorts the whole view, so a program that
 * wants all names asks for few columns and a high limit. */

constexpr int SEARCH_MAX = 400;
constexpr int COLUMN_LIST_SIZE = 200;
constexpr int WHERE_MAX = 512 + WHERE_SQL_MAX + 4 * SEARCH_MAX; /* has the term twice, in hex */

struct page {
    uint64_t offset, limit;
    const char *columns;
    struct where selection;
    char where[WHERE_MAX];
};

static const char *const tests[WHERE_KEY_COUNT] = {
    [WHERE_TAG] = WHERE_TAGGED("machine") " OR " WHERE_TAGGED("address"),
    [WHERE_HW_ADDRESS] = "instr(machine, ':') AND meets(#, machine)",
    [WHERE_CLIENT_ID] = "NOT instr(machine, ':') AND meets(#, machine)",
    [WHERE_DUID] = "NOT instr(machine, ':') AND meets(#, machine)",
    [WHERE_HOSTNAME] = "meets(#, name, name || '.' || zone)",
};

/* Writes @term as an SQL expression in lower case. In hex it needs no escaping. */
static void write_term(struct strbuf *sql, struct bytes term)
{
    char hex[2 * SEARCH_MAX + 1] = "";

    strbuf_printf(sql, "lower(CAST(x'%s' AS TEXT))", bytes_format_hex(term, 0, hex, sizeof hex));
}

/* Whether they exist is left to SQLite. */
static bool are_columns(const char *text)
{
    return strlen(text) < COLUMN_LIST_SIZE &&
           text[strspn(text, "abcdefghijklmnopqrstuvwxyz_,")] == '\0';
}

/* Returns false, with 400 in @answer, if a query argument is invalid. */
static bool read_page(
    const struct http_request *request, struct http_answer *answer, struct page *ret_page)
{
    const char *offset = http_argument(request, "offset");
    const char *limit = http_argument(request, "limit");
    const char *search = http_argument(request, "search");
    const char *columns = http_argument(request, "columns");
    struct bytes term = pasted_trim(bytes_of_text(search == nullptr ? "" : search));
    struct strbuf where = strbuf_of(ret_page->where, sizeof ret_page->where);
    const char *error = nullptr;
    bool only_records = false;

    ret_page->offset = 0;
    ret_page->limit = ROWS_MAX;
    ret_page->columns = columns == nullptr ? "*" : columns;
    if (offset != nullptr && !values_parse_number(offset, INT32_MAX, &ret_page->offset)) {
        error = "offset: expected a number";
    } else if (
        limit != nullptr && (!values_parse_number(limit, ROWS_OF_EXPORT_MAX, &ret_page->limit) ||
                             ret_page->limit == 0)) {
        error = "limit: expected 1 to 500000";
    } else if (columns != nullptr && !are_columns(columns)) {
        error = "columns: expected names of columns, with commas between";
    } else if (term.n > SEARCH_MAX) {
        error = "search: expected at most 400 characters";
    }
    if (error != nullptr) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, error, nullptr);
        return false;
    }
    if (!handler_read_flag(request, answer, "records", &only_records) ||
        !where_read(request, answer, WHERE_NAMES, &ret_page->selection)) {
        return false;
    }
    strbuf_printf(&where, "WHERE %s", only_records ? "source = 'record'" : "1");
    where_write_sql(&ret_page->selection, tests, &where);
    if (term.n > 0) { /* the second test finds a MAC address that is written with hyphens */
        strbuf_printf(
            &where,
            " AND (instr(printf('%%s.%%s. %%s %%s %%s', name, zone, address, target, network), ");
        write_term(&where, term);
        strbuf_printf(&where, ") OR instr(machine, replace(");
        write_term(&where, term);
        strbuf_printf(&where, ", '-', ':')))");
    }
    return true;
}

void api_list_names(const struct http_request *request, struct http_answer *answer)
{
    struct page page = {};
    struct rows rows;
    char sql[WHERE_MAX + COLUMN_LIST_SIZE + 256];
    char next[32];

    if (!read_page(request, answer, &page)) {
        return;
    }
    /* One more row shows whether there is a next page. */
    (void)snprintf(
        sql,
        sizeof sql,
        "SELECT %s FROM names %s ORDER BY zone, name, address_n NULLS LAST, address "
        "LIMIT %llu OFFSET %llu",
        page.columns,
        page.where,
        (unsigned long long)page.limit + 1,
        (unsigned long long)page.offset);

    const struct query_limits limits = { .rows = (uint32_t)page.limit,
                                         .ms = ROWS_LEASES_MS,
                                         .test = where_test(&page.selection) };
    int r = handler_run_gated(request, sql, &limits, ROWS_AS_OBJECTS, &rows);

    if (r != 0) {
        handler_query_error(answer, r, rows.error);
        return;
    }
    (void)snprintf(next, sizeof next, "%llu", (unsigned long long)page.offset + rows.n);
    handler_answer_rows(answer, &rows, "names", rows.is_truncated ? next : nullptr);
    rows_deinit(&rows);
}
