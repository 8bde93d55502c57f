#include "server/manage/ctl/api/pages.h"

#include <stdio.h>
#include <string.h>

#include "base/array.h"
#include "base/own.h"
#include "server/manage/ctl/api/node_client.h"
#include "server/manage/ctl/api/where_query.h"
#include "server/services/json/items.h"

/* A page is parsed row by row, because its tree would take up to 100 MB. */

constexpr int NEXT_MAX = 1024; /* enough for the cursor of any sort order */

constexpr int PENDING_MAX = 64 << 20;

struct reading {
    const struct pages *pages;
    uint64_t n;           /* rows so far */
    const char *next_key; /* the parameter that asks for the next page; nullptr: there is none */
    char next[NEXT_MAX];
    struct row_reader row;
    bool has_cells;  /* `row` has those of the latest row */
    bool has_failed; /* and the error is printed */

    enum { BEFORE_ROWS, IN_ROWS, BEHIND_ROWS } place;

    char *pending; /* what has arrived of the page and cannot be read yet */
    size_t n_pending, capacity;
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

/* Cuts the first row from @text. For take_cells(), reading it saves a pass to find its end. */
static struct bytes cut_row(struct reading *r, struct bytes *text)
{
    const struct bytes all = *text;

    r->has_cells = r->pages->take_cells != nullptr && row_read(&r->row, text);
    if (r->has_cells) {
        return bytes_of(all.at, all.n - text->n);
    }
    *text = all;
    return items_take(text);
}

static bool take_row(struct reading *r, struct bytes text)
{
    const struct pages *p = r->pages;

    if (p->take_cells != nullptr) {
        return r->has_cells ? p->take_cells(p->data, &r->row) : refuse_row();
    }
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

/* Returns what follows the bracket that opens the rows, or all of @text if that has not come. */
static struct bytes read_head(struct reading *r, struct bytes text)
{
    struct bytes members = text;

    if (!items_skip(&members, '{')) {
        return text;
    }

    struct bytes rows = from_value_of(members, r->pages->member);

    if (!items_skip(&rows, '[')) {
        return text;
    }
    read_next(r, from_value_of(bytes_of(members.at, members.n - rows.n), "next"));
    r->place = IN_ROWS;
    return rows;
}

/* Takes the rows that are whole in @text, and returns the rest. */
static struct bytes read_rows(struct reading *r, struct bytes text)
{
    text = r->place == BEFORE_ROWS ? read_head(r, text) : text;
    while (r->place == IN_ROWS && !r->has_failed) {
        struct bytes rest = text;
        const struct bytes row = cut_row(r, &rest);

        if (items_skip(&rest, ']')) {
            r->place = BEHIND_ROWS;
        } else if (!items_skip(&rest, ',')) {
            break;
        }
        if (row.n > 0 && !is_at_limit(r)) {
            r->has_failed = !take_row(r, row);
            r->n++;
        }
        text = rest;
    }
    return text;
}

static bool take_piece(void *data, struct bytes piece)
{
    struct reading *r = data;

    if (r->n_pending > PENDING_MAX ||
        !ARRAY_RESERVE(r->pending, r->capacity, r->n_pending + piece.n + 1)) {
        r->has_failed = true;
        return ctl_fail(0, "out of memory");
    }
    memcpy(r->pending + r->n_pending, piece.at, piece.n);

    const size_t n = r->n_pending + piece.n;

    r->n_pending = read_rows(r, bytes_of(r->pending, n)).n;
    memmove(r->pending, r->pending + n - r->n_pending, r->n_pending);
    return !r->has_failed;
}

/* Returns true if @members go on to the end of their object. */
static bool is_closed(struct bytes members)
{
    while (items_skip(&members, ',')) {
        (void)items_take(&members);
    }
    return items_skip(&members, '}');
}

/* Reads the @rest of a page, and returns the exit code. */
static int end_page(struct reading *r, struct bytes rest)
{
    rest = read_rows(r, rest);
    if (r->has_failed) {
        return CTL_REFUSED;
    }
    if (r->place == BEFORE_ROWS) {
        return ctl_fail(CTL_REFUSED, "the node's answer has no list of %s", r->pages->member);
    }
    if (r->place == IN_ROWS || !is_closed(rest)) {
        return ctl_fail(CTL_UNREACHABLE, "the node's answer has broken off");
    }
    if (r->next_key == nullptr) {
        read_next(r, from_value_of(rest, "next"));
    }
    return CTL_DONE;
}

static int read_page(struct reading *r, const struct node_request *request)
{
    const uint64_t n_before = r->n;
    struct node_response answer;

    r->place = BEFORE_ROWS;
    r->n_pending = 0;

    int exit = node_call(request, nullptr, &answer);

    if (exit != CTL_DONE) {
        return exit;
    }
    exit = end_page(
        r,
        request->take != nullptr ? bytes_of(r->pending, r->n_pending)
                                 : bytes_of(answer.bytes, answer.n_bytes));
    node_response_deinit(&answer);
    r->next_key = r->n == n_before ? nullptr : r->next_key;
    return exit;
}

static void reading_deinit(struct reading *r)
{
    row_reader_deinit(&r->row);
    free(r->pending);
}

int pages_read(const struct ctl_line *line, const struct pages *p)
{
    char query[CTL_QUERY_MAX];
    CLEANUP(reading_deinit) struct reading r = { .pages = p };
    const struct node_request request = { .socket = ctl_socket(line),
                                          .route = p->route,
                                          .query = query,
                                          .wants_bytes = true,
                                          .take = p->take_cells != nullptr ? take_piece : nullptr,
                                          .data = &r };
    int exit = CTL_DONE;

    do {
        (void)snprintf(query, sizeof query, "%s", p->query == nullptr ? "" : p->query);
        if ((p->columns != nullptr &&
             !url_add_parameter(query, sizeof query, "columns", p->columns)) ||
            (r.next_key != nullptr &&
             !url_add_parameter(query, sizeof query, r.next_key, r.next)) ||
            !ctl_add_where(line, query, sizeof query)) {
            return CTL_USAGE;
        }
        exit = read_page(&r, &request);
    } while (exit == CTL_DONE && r.next_key != nullptr && !is_at_limit(&r));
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
