#include "server/manage/admin/leases/search.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/err.h"

/* The state of one search. */
struct search {
    const struct lease_filter *filter;
    const struct block_table *noted; /* NULL if it is empty */
    const struct lease_beside *beside;
    struct search_term term;
    struct instant now;

    lease_visitor *visit; /* instead of a page; or NULL */
    void *data;

    unsigned limit;
    struct found_lease *found; /* sorted and halved when it has 2 * (limit + 1) elements */
    size_t capacity;
    unsigned n_found;
    bool has_failed;
    bool is_cut; /* then only leases before `worst` can be on the page */
    struct lease_rank worst;
};

/* --- filtering --- */

/* A lease of the cache that is being examined. */
struct candidate {
    const struct lease *lease;
    const struct lease_v6 *v6;
    const struct subnet_label *subnet;
};

static struct lease_address address_of(const struct candidate *c)
{
    return c->v6 == NULL ? (struct lease_address){ .v4 = c->lease->address }
                         : (struct lease_address){ .v6 = c->v6->prefix };
}

static struct lease_cell cell_of(
    const struct search *s, enum lease_column column, const struct candidate *c)
{
    if (column != LEASE_COLUMN_DNS_NAME) {
        return lease_cell_of(column, c->lease, c->v6, c->subnet);
    }

    struct lease_address address = address_of(c);
    struct bytes name = lease_names_find(&s->beside->names, &address);

    return (struct lease_cell){ .kind = name.n == 0 ? LEASE_CELL_NONE : LEASE_CELL_TEXT,
                                .bytes = name };
}

bool lease_meets(
    const struct where_condition *c,
    const struct lease *l,
    const struct lease_v6 *v6,
    const struct subnet_label *subnet)
{
    char sent[LEASE_CELL_TEXT_MAX];

    if (c->key == WHERE_ADDRESS && lease_address_is_v6(&c->address)) { /* the cell has no length */
        return v6 != NULL && prefix6_overlaps(c->address.v6, v6->prefix);
    }
    if (where_meets_cell(c, lease_cell_of(c->column, l, v6, subnet))) {
        return true;
    }
    if (c->key != WHERE_HOSTNAME || l->client_hostname.n == 0) {
        return false;
    }
    (void)snprintf(
        sent, sizeof sent, "%.*s", (int)l->client_hostname.n, (const char *)l->client_hostname.at);
    return where_meets(c, sent);
}

static bool is_noted(const struct block_table *noted, const struct candidate *c)
{
    const struct lease *l = c->lease;

    return c->v6 != NULL ? block_table_of_client6(noted, l->client_key, l->hw_address) != NULL
                         : block_table_of_client(noted, l->client_key, l->hw_address) != NULL ||
                               block_table_of_address(noted, l->address) != NULL;
}

static bool meets(
    const struct search *s, const struct where_condition *c, const struct candidate *of)
{
    if (c->key == WHERE_TAG) {
        return is_noted(s->beside->tagged, of);
    }
    return lease_meets(c, of->lease, of->v6, of->subnet) ||
           ((c->key == WHERE_DNS_NAME || lease_condition_may_be_dns_name(c)) &&
            where_meets_cell(c, cell_of(s, LEASE_COLUMN_DNS_NAME, of)));
}

static bool is_wanted(const struct search *s, const struct candidate *c)
{
    const struct lease *l = c->lease;

    if (s->filter->is_for_held && !lease_period_is_held(&l->period, s->now)) {
        return false;
    }
    for (unsigned i = 0; i < s->filter->where.n; i++) {
        if (!meets(s, &s->filter->where.conditions[i], c)) {
            return false;
        }
    }
    return s->term.n == 0 ||
           (c->v6 == NULL ? search_term_matches_lease(&s->term, l, c->subnet)
                          : search_term_matches_lease6(&s->term, l, c->v6, c->subnet)) ||
           search_term_is_in(&s->term, bytes_of_text(lease_state_name(l->state))) ||
           (s->noted != NULL && is_noted(s->noted, c));
}

/* --- sorting --- */

static int compare_ranks(const struct lease_rank *a, const struct lease_rank *b)
{
    uint16_t n = a->n_key < b->n_key ? a->n_key : b->n_key;
    int order = n == 0 ? 0 : memcmp(a->key, b->key, n);

    if (order == 0) {
        order = a->n_key - b->n_key;
    }
    return order != 0 ? order : lease_address_compare(&a->address, &b->address);
}

static int compare_forward(const void *a, const void *b)
{
    return compare_ranks(
        &((const struct found_lease *)a)->rank, &((const struct found_lease *)b)->rank);
}

static int compare_backward(const void *a, const void *b)
{
    return compare_forward(b, a);
}

static bool is_before(
    const struct search *s, const struct lease_rank *a, const struct lease_rank *b)
{
    int order = compare_ranks(a, b);

    return s->filter->is_backward ? order > 0 : order < 0;
}

/* Leases with NULL in the sort column come last, in both directions. */
static void rank_of(const struct search *s, const struct candidate *c, struct lease_rank *ret)
{
    ret->address = address_of(c);
    ret->n_key = 0;
    if (s->filter->sort != LEASE_COLUMN_ADDRESS) {
        struct lease_cell cell = cell_of(s, s->filter->sort, c);
        size_t n = lease_cell_key(&cell, ret->key + 1);

        ret->key[0] = (n == 0) != s->filter->is_backward;
        ret->n_key = (uint16_t)(1 + n);
    }
}

static void sort_and_cut(struct search *s, unsigned n)
{
    qsort(
        s->found,
        s->n_found,
        sizeof *s->found,
        s->filter->is_backward ? compare_backward : compare_forward);
    if (s->n_found >= n) {
        s->n_found = n;
        s->is_cut = true;
        s->worst = s->found[n - 1].rank;
    }
}

/* Keeps the lease if it can still be on the page. */
static void keep(struct search *s, const struct candidate *c)
{
    if (!ARRAY_RESERVE(s->found, s->capacity, s->n_found + 1)) {
        s->has_failed = true;
        return;
    }

    struct found_lease *f = &s->found[s->n_found];

    rank_of(s, c, &f->rank);
    if ((s->filter->has_after && !is_before(s, &s->filter->after, &f->rank)) ||
        (s->is_cut && !is_before(s, &f->rank, &s->worst))) {
        return;
    }
    f->lease = *c->lease;
    f->v6 = c->v6;
    f->subnet = c->subnet;
    s->n_found++;
    if (s->n_found == 2 * (s->limit + 1)) {
        sort_and_cut(s, s->limit + 1);
    }
}

static void visit(struct search *s, const struct candidate *c)
{
    const struct found_lease found = {
        .rank.address = address_of(c), .lease = *c->lease, .v6 = c->v6, .subnet = c->subnet
    };

    s->visit(s->data, &found, s->now);
}

/* Scans the leases of @family, and returns the number of matches. */
static uint32_t scan_family(
    struct search *s, const struct lease_cache *cache, enum lease_family family)
{
    uint32_t cursor = 0, slot = 0, n = 0;
    struct lease l;
    struct candidate c = { .lease = &l };

    while (lease_cache_next(cache, family, &cursor, &slot)) {
        (void)lease_cache_at(cache, slot, &l);
        c.v6 = family == LEASE_IPV4 ? NULL : lease_cache_v6(cache, slot);
        c.subnet = c.v6 == NULL ? lease_cache_subnet(cache, &l) : lease_cache_subnet6(cache, c.v6);
        if (is_wanted(s, &c)) {
            n++;
            (s->visit == NULL ? keep : visit)(s, &c);
        }
    }
    return n;
}

/* Returns the number of matches. */
static uint32_t scan(struct search *s, const struct lease_cache *cache)
{
    const struct lease_beside *beside = s->beside;
    uint32_t n = 0;

    s->noted = beside->noted != NULL && block_table_count(beside->noted) > 0 ? beside->noted : NULL;
    s->now = lease_cache_time(cache);
    search_term_init(s->filter->search, &s->term);
    s->term.lease_names = s->term.may_be_dns_name && beside->names.n > 0 ? &beside->names : NULL;
    for (enum lease_family family = LEASE_IPV4; family <= LEASE_IPV6; family++) {
        n += (lease_filter_families(s->filter) & family) == 0 ? 0 : scan_family(s, cache, family);
    }
    search_term_deinit(&s->term);
    return n;
}

void lease_search_visit(
    const struct lease_cache *cache,
    const struct lease_filter *f,
    const struct lease_beside *beside,
    lease_visitor *visitor,
    void *data)
{
    struct search s = { .filter = f, .beside = beside, .visit = visitor, .data = data };

    (void)scan(&s, cache);
}

int lease_search(
    const struct lease_cache *cache,
    const struct lease_filter *f,
    const struct lease_beside *beside,
    struct lease_page *ret_page)
{
    struct search s = { .filter = f,
                        .beside = beside,
                        .limit = f->limit == 0 ? LEASE_FILTER_LIMIT_DEFAULT : f->limit };

    *ret_page = (struct lease_page){ .n = 0 };
    if (!ARRAY_RESERVE(s.found, s.capacity, 1)) { /* qsort() takes no NULL */
        return ERR_NOMEM;
    }
    ret_page->n_all = scan(&s, cache);
    if (s.has_failed) {
        free(s.found);
        return ERR_NOMEM;
    }
    sort_and_cut(&s, s.limit + 1);
    ret_page->is_truncated = s.n_found > s.limit;
    ret_page->n = ret_page->is_truncated ? s.limit : s.n_found;
    ret_page->at = s.found;
    return 0;
}

void lease_page_deinit(struct lease_page *p)
{
    free(p->at);
    p->at = NULL;
}
