#include "server/manage/ctl/api/pages.h"

#include <stdio.h>
#include <string.h>

#include "server/manage/ctl/api/node_client.h"
#include "server/manage/ctl/api/where_query.h"
#include "server/services/json/items.h"

/* A page is parsed row by row, because its tree would take up to 100 MB. */

constexpr int NEXT_MAX = 1024; /* enough for the cursor of any sort order */

struct reading {
    const struct pages *pages;
    uint64_t n;           /* rows so far */
    const char *next_key; /* the parameter that asks for the next page; nullptr: there is none */
    char next[NEXT_MAX];
    struct row_reader row;
};

/* Returns the @members of an object from the value of @key on, or nothing. */
static struct bytes from_value_of(struct bytes members, const char *key)
{
    char start[32];
    const size_t n = (size_t)snprintf(start, sizeof start, "\"%s\":", key);

    do {
        if (bytes_equal(bytes_slice(members, 0, n), bytes_of_text(start))) {
            return bytes_slice(members, n, SIZE_MAX);
        }
        (void)items_take(&members);
    } while (items_skip(&members, ','));
    return bytes_of_text("");
}

/* `next` is an offset, a cursor, or null. */
static void read_next(struct reading *r, struct bytes text)
{
    const struct bytes value = items_take(&text);
    json_t *next = json_loadb((const char *)value.at, value.n, JSON_DECODE_ANY, nullptr);

    r->next_key = json_is_integer(next) ? "offset" : json_is_string(next) ? "after" : nullptr;
    if (json_is_string(next)) {
        (void)snprintf(r->next, sizeof r->next, "%s", json_string_value(next));
    } else {
        (void)snprintf(r->next, sizeof r->next, "%lld", (long long)json_integer_value(next));
    }
    json_decref(next);
}

static bool refuse_row(void)
{
    return ctl_fail(0, "a row of the node's answer cannot be read");
}

/* Moves @rows behind their first one. */
static bool take_row(struct reading *r, struct bytes *rows)
{
    const struct pages *p = r->pages;

    if (p->take_cells != nullptr) {
        return row_read(&r->row, rows) ? p->take_cells(p->data, &r->row) : refuse_row();
    }

    const struct bytes text = items_take(rows);

    if (p->take == nullptr) {
        return p->take_text(p->data, text);
    }

    json_auto_t *row = json_loadb((const char *)text.at, text.n, 0, nullptr);

    return row != nullptr ? p->take(p->data, row) : refuse_row();
}

static bool is_at_limit(const struct reading *r)
{
    return r->pages->limit > 0 && r->n >= r->pages->limit;
}

/* The rows are most of the page, so they are passed only once: `next` is before or behind them. */
static int take_page(struct reading *r, struct bytes body)
{
    struct bytes members = {};
    struct bytes rest = items_open(body, '{', &members) ? from_value_of(members, r->pages->member)
                                                        : bytes_of_text("");
    const struct bytes next = from_value_of(bytes_slice(members, 0, members.n - rest.n), "next");

    r->next_key = nullptr;
    if (!items_skip(&rest, '[')) {
        return ctl_fail(CTL_REFUSED, "the node's answer has no list of %s", r->pages->member);
    }
    if (items_skip(&rest, ']')) {
        return CTL_DONE;
    }
    do {
        if (is_at_limit(r)) {
            return CTL_DONE;
        }
        if (!take_row(r, &rest)) {
            return CTL_REFUSED;
        }
        r->n++;
    } while (items_skip(&rest, ','));
    if (!items_skip(&rest, ']')) {
        (void)refuse_row();
        return CTL_REFUSED;
    }
    read_next(r, next.n > 0 ? next : from_value_of(rest, "next"));
    return CTL_DONE;
}

int pages_read(const struct ctl_line *line, const struct pages *p)
{
    char query[CTL_QUERY_MAX];
    const struct node_request request = {
        .socket = ctl_socket(line), .route = p->route, .query = query, .wants_bytes = true
    };
    struct reading r = { .pages = p };
    int exit = CTL_DONE;

    do {
        struct node_response answer;

        (void)snprintf(query, sizeof query, "%s", p->query == nullptr ? "" : p->query);
        if ((p->columns != nullptr &&
             !url_add_parameter(query, sizeof query, "columns", p->columns)) ||
            (r.next_key != nullptr &&
             !url_add_parameter(query, sizeof query, r.next_key, r.next)) ||
            !ctl_add_where(line, query, sizeof query)) {
            exit = CTL_USAGE;
            break;
        }
        exit = node_call(&request, nullptr, &answer);
        if (exit == CTL_DONE) {
            exit = take_page(&r, bytes_of(answer.bytes, answer.n_bytes));
            node_response_deinit(&answer);
        }
    } while (exit == CTL_DONE && r.next_key != nullptr && !is_at_limit(&r));
    row_reader_deinit(&r.row);
    return exit;
}

struct printing {
    FILE *to;
    bool has_rows;
};

static bool print_row(void *data, struct bytes row)
{
    struct printing *p = data;

    (void)fputs(p->has_rows ? ",\n" : "[\n", p->to);
    p->has_rows = true;
    return fwrite(row.at, 1, row.n, p->to) == row.n || ctl_fail(0, "the output cannot be written");
}

int pages_print_json(const struct ctl_line *line, struct pages p, FILE *to)
{
    struct printing printing = { .to = to };

    p.columns = nullptr;
    p.take = nullptr;
    p.take_cells = nullptr;
    p.take_text = print_row;
    p.data = &printing;

    const int exit = pages_read(line, &p);

    if (exit == CTL_DONE) {
        (void)fputs(printing.has_rows ? "\n]\n" : "[]\n", to);
    }
    return exit;
}
