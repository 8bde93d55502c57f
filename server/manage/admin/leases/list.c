#include "server/manage/admin/leases/list.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/manage/admin/leases/dns_names.h"
#include "server/manage/admin/leases/noted_clients.h"
#include "server/manage/admin/leases/oui.h"
#include "server/manage/admin/leases/vendor_name.h"
#include "server/services/json/row_writer.h"

bool lease_list_read_filter(
    const struct http_request *request, struct http_answer *answer, struct lease_filter *f)
{
    char error[WHERE_ERROR_MAX];

    for (const struct lease_filter_key *k = lease_filter_keys; k->name != nullptr; k++) {
        const char *text = http_argument(request, k->name);

        if (text != nullptr && !lease_filter_set(f, k->name, text, error)) {
            http_problem(answer, MHD_HTTP_BAD_REQUEST, error, nullptr);
            return false;
        }
    }
    return where_read(request, answer, WHERE_LEASES, &f->where);
}

static bool has_column(const struct lease_filter *f, unsigned column, unsigned families)
{
    return (f->columns == 0 || (f->columns >> column & 1) != 0) &&
           lease_column_is_of((enum lease_column)column, families);
}

/* Without `family`, the columns are those of the rows on all pages. */
static json_t *names(const struct lease_filter *f, const struct lease_page *page)
{
    const unsigned found = page->families != 0 ? page->families : LEASE_IPV4;
    json_t *list = json_array();

    for (unsigned i = 0; i < LEASE_COLUMN_COUNT; i++) {
        if (has_column(f, i, f->families != 0 ? f->families : found)) {
            (void)json_array_append_new(list, json_string(lease_column_name((enum lease_column)i)));
        }
    }
    return list;
}

/* Returns the DNS names of the leases in @page. Fails like dns_names_fetch(). */
static json_t *dns_names_of(
    const struct http_request *request, struct http_answer *answer, const struct lease_page *page)
{
    struct ip *addresses = calloc((size_t)page->n + 1, sizeof *addresses);

    if (addresses == nullptr) {
        return nullptr;
    }
    for (unsigned i = 0; i < page->n; i++) {
        addresses[i] = lease_address_ip(&page->at[i].address);
    }

    json_t *found = dns_names_fetch(request, answer, addresses, page->n);

    free(addresses);
    return found;
}

static void put_cell(struct row_writer *w, const char *name, const struct lease_cell *cell)
{
    char text[LEASE_CELL_TEXT_MAX];

    (void)lease_cell_text(cell, text);
    if (cell->kind == LEASE_CELL_NUMBER) {
        row_put_literal(w, name, text);
    } else {
        row_put_text(w, name, cell->kind == LEASE_CELL_NONE ? nullptr : text);
    }
}

static bool put_row(
    FILE *out, const struct found_lease *found, const struct lease_filter *f, json_t *dns_name)
{
    struct row_writer w = row_begin(out);
    char registered[OUI_VENDOR_MAX];

    for (enum lease_column c = 0; c < LEASE_COLUMN_COUNT; c++) {
        if (!has_column(f, c, found->v6 == nullptr ? LEASE_IPV4 : LEASE_IPV6)) {
            continue;
        }
        if (c == LEASE_COLUMN_DNS_NAME) {
            row_put_text(&w, DNS_NAME_COLUMN, json_string_value(dns_name));
        } else {
            const struct lease_cell cell =
                lease_cell_of(c, &found->lease, found->v6, found->subnet);

            put_cell(&w, lease_column_name(c), &cell);
        }
    }
    if (f->columns == 0) {
        row_put_literal(&w, "family", found->v6 == nullptr ? "4" : "6");
    }
    if (f->columns == 0 && oui_find(found->lease.hw_address, registered)) {
        const struct bytes vendor = vendor_name_short(registered);
        char text[OUI_VENDOR_MAX];

        (void)snprintf(text, sizeof text, "%.*s", BYTES_ARG(vendor));
        row_put_text(&w, "maker", registered);
        row_put_text(&w, "vendor", text);
    }
    return row_end(&w);
}

/* Serializes the page row by row: a JSON tree would take twenty times the memory, for each
 * concurrent request. Returns nullptr when out of memory. */
static char *page_text(
    const struct lease_list *l,
    const struct lease_cache *cache,
    const struct lease_page *page,
    const json_t *dns_names)
{
    static const size_t flags = JSON_COMPACT | JSON_ENSURE_ASCII;
    const char *quote = page->is_truncated ? "\"" : "";
    char next[LEASE_RANK_TEXT_MAX] = "null";
    char *text = nullptr;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    json_t *columns = names(&l->filter, page);

    if (page->is_truncated) {
        (void)lease_rank_text(page->at[page->n - 1].key, &page->at[page->n - 1].address, next);
    }

    bool is_whole = out != nullptr && fputs("{\"columns\":", out) >= 0 &&
                    json_dumpf(columns, out, flags) == 0 &&
                    fprintf(
                        out,
                        ",\"truncated\":%s,\"next\":%s%s%s,\"total\":%u,\"%s\":[",
                        page->is_truncated ? "true" : "false",
                        quote,
                        next,
                        quote,
                        page->n_all,
                        l->member) > 0;

    json_decref(columns);
    for (unsigned i = 0; i < page->n && is_whole; i++) {
        struct found_lease found;

        is_whole = lease_find(cache, page->at[i].slot, &found) &&
                   fputs(i == 0 ? "" : ",", out) >= 0 &&
                   put_row(out, &found, &l->filter, json_array_get(dns_names, i));
    }
    is_whole = is_whole && fputs(l->more == nullptr ? "]" : "],", out) >= 0 &&
               (l->more == nullptr || json_dumpf(l->more, out, flags | JSON_EMBED) == 0) &&
               fputs("}", out) >= 0;
    is_whole = out != nullptr && fclose(out) == 0 && is_whole;
    if (!is_whole) {
        free(text);
        return nullptr;
    }
    return text;
}

/* Searches and serializes the page under the cache's lock. Returns nullptr with @answer filled in,
 * or when out of memory. */
static char *search_page(
    const struct http_request *request,
    struct http_answer *answer,
    const struct lease_list *l,
    const struct lease_beside *beside)
{
    struct lease_page page;
    char *text = nullptr;

    oui_refresh();
    if (query_gate_wait_for_memory(request->gate) != 0 || lease_cache_enter(request->leases) != 0) {
        handler_query_error(answer, ROWS_BUSY, nullptr);
        return nullptr;
    }
    if (lease_search(request->leases, &l->filter, beside, &page) == 0) {
        json_t *dns_names = has_column(&l->filter, LEASE_COLUMN_DNS_NAME, LEASE_IPV4)
                                ? dns_names_of(request, answer, &page)
                                : json_array();

        text = dns_names == nullptr ? nullptr : page_text(l, request->leases, &page, dns_names);
        json_decref(dns_names);
        lease_page_deinit(&page);
    }
    lease_cache_leave(request->leases);
    return text;
}

/* Reads what @f needs besides the leases. */
static int read_beside(
    const struct http_request *request,
    const struct lease_filter *f,
    struct lease_beside *ret_beside,
    char error[QUERY_ERROR_MAX])
{
    const bool has_all_names = lease_filter_reads(f, LEASE_COLUMN_DNS_NAME);
    const struct where_condition *tag = where_find(&f->where, WHERE_TAG);
    char name[TEXT_HOST_NAME_MAX];
    int r = 0;

    if (!has_all_names && f->search[0] == '\0' && tag == nullptr) {
        return 0;
    }
    if (query_gate_enter(request->gate) != 0) {
        return ROWS_BUSY;
    }
    if (has_all_names || lease_names_is_wanted_by(f->search, name)) {
        r = lease_names_read(
            &ret_beside->names, request->database, has_all_names ? nullptr : name, error);
    }
    if (r == 0 && f->search[0] != '\0') {
        r = noted_clients_read(&ret_beside->noted, request->database, f->search, error);
    }
    if (r == 0 && tag != nullptr) {
        r = tagged_clients_read(&ret_beside->tagged, request->database, tag, error);
    }
    query_gate_leave(request->gate);
    return r;
}

static void beside_deinit(struct lease_beside *beside)
{
    lease_names_deinit(&beside->names);
    noted_clients_deinit(&beside->noted);
    noted_clients_deinit(&beside->tagged);
}

void lease_list_answer(
    const struct http_request *request, struct http_answer *answer, const struct lease_list *l)
{
    struct lease_beside beside = {};
    char error[QUERY_ERROR_MAX] = "";
    int r = read_beside(request, &l->filter, &beside, error);
    char *text = r == 0 ? search_page(request, answer, l, &beside) : nullptr;

    if (r != 0) {
        handler_query_error(answer, r, error);
    } else if (text != nullptr) {
        http_answer_text(answer, text);
    }
    beside_deinit(&beside);
}

bool lease_list_visit(
    const struct http_request *request,
    struct http_answer *answer,
    const struct lease_filter *f,
    lease_visitor *visitor,
    void *data)
{
    struct lease_beside beside = {};
    char error[QUERY_ERROR_MAX] = "";
    int r = read_beside(request, f, &beside, error);

    oui_refresh(); /* a search term may be a vendor */
    if (r == 0 && lease_cache_enter(request->leases) != 0) {
        r = ROWS_BUSY;
    }
    if (r == 0) {
        lease_search_visit(request->leases, f, &beside, visitor, data);
        lease_cache_leave(request->leases);
    } else {
        handler_query_error(answer, r, error);
    }
    beside_deinit(&beside);
    return r == 0;
}

void api_list_leases(const struct http_request *request, struct http_answer *answer)
{
    struct lease_list l = { .member = "leases" };

    if (lease_list_read_filter(request, answer, &l.filter)) {
        lease_list_answer(request, answer, &l);
    }
}
