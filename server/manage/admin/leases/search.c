#include "server/manage/admin/leases/search.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/err.h"

/* The state of one search. */
struct search {
    const struct lease_filter *filter;
    const struct lease_beside *beside;
    struct search_term term;
    struct instant now;
    unsigned families; /* of the matches */

    lease_visitor *visit; /* instead of a page; or nullptr */
    void *data;

    unsigned limit;
    struct ranked_lease *kept; /* sorted and halved when it has 2 * (limit + 1) elements */
    size_t capacity;
    unsigned n_kept;
    struct arena keys;
    bool has_failed;
    bool is_cut; /* then only leases before `worst` can be on the page */
    struct ranked_lease after, worst;
};

bool lease_find(const struct lease_cache *cache, uint32_t slot, struct found_lease *ret_found)
{
    if (!lease_cache_at(cache, slot, &ret_found->lease)) {
        return false;
    }
    ret_found->v6 = lease_cache_v6(cache, slot);
    if (ret_found->v6 == nullptr) {
        ret_found->address = (struct lease_address){ .v4 = ret_found->lease.address };
        ret_found->subnet = lease_cache_subnet(cache, &ret_found->lease);
    } else {
        ret_found->address = (struct lease_address){ .v6 = ret_found->v6->prefix };
        ret_found->subnet = lease_cache_subnet6(cache, ret_found->v6);
    }
    return true;
}

/* --- filtering --- */

static struct lease_cell cell_of(
    const struct search *s, enum lease_column column, const struct found_lease *c)
{
    if (column != LEASE_COLUMN_DNS_NAME) {
        return lease_cell_of(column, &c->lease, c->v6, c->subnet);
    }

    struct bytes name = lease_names_find(&s->beside->names, &c->address);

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
        return v6 != nullptr && prefix6_overlaps(c->address.v6, v6->prefix);
    }
    if (where_meets_cell(c, lease_cell_of(c->column, l, v6, subnet))) {
        return true;
    }
    if (c->key != WHERE_HOSTNAME || l->client_hostname.n == 0) {
        return false;
    }
    (void)snprintf(sent, sizeof sent, "%.*s", BYTES_ARG(l->client_hostname));
    return where_meets(c, sent);
}

static bool is_noted(const struct noted_clients *noted, const struct found_lease *c)
{
    return noted_clients_have(noted, &c->lease, c->v6 != nullptr, lease_network(c->v6, c->subnet));
}

static bool meets(
    const struct search *s, const struct where_condition *c, const struct found_lease *of)
{
    if (c->key == WHERE_TAG) {
        return is_noted(&s->beside->tagged, of);
    }
    return lease_meets(c, &of->lease, of->v6, of->subnet) ||
           ((c->key == WHERE_DNS_NAME || lease_condition_may_be_dns_name(c)) &&
            where_meets_cell(c, cell_of(s, LEASE_COLUMN_DNS_NAME, of)));
}

static bool is_wanted(const struct search *s, const struct found_lease *c)
{
    const struct lease *l = &c->lease;

    if (s->filter->is_for_held && !lease_period_is_held(&l->period, s->now)) {
        return false;
    }
    for (unsigned i = 0; i < s->filter->where.n; i++) {
        if (!meets(s, &s->filter->where.conditions[i], c)) {
            return false;
        }
    }
    return s->term.n == 0 ||
           (c->v6 == nullptr ? search_term_matches_lease(&s->term, l, c->subnet)
                             : search_term_matches_lease6(&s->term, l, c->v6, c->subnet)) ||
           search_term_is_in(&s->term, bytes_of_text(lease_state_name(l->state))) ||
           is_noted(&s->beside->noted, c);
}

/* --- sorting --- */

static int compare_forward(const void *left, const void *right)
{
    const struct ranked_lease *a = left, *b = right;
    const int order = bytes_compare(a->key, b->key);

    return order != 0 ? order : lease_address_compare(&a->address, &b->address);
}

static int compare_backward(const void *a, const void *b)
{
    return compare_forward(b, a);
}

static bool is_before(
    const struct search *s, const struct ranked_lease *a, const struct ranked_lease *b)
{
    int order = compare_forward(a, b);

    return s->filter->is_backward ? order > 0 : order < 0;
}

/* Leases with NULL in the sort column come last, in both directions. */
static struct bytes key_of(
    const struct search *s, const struct found_lease *c, uint8_t out[LEASE_KEY_MAX + 1])
{
    if (s->filter->sort == LEASE_COLUMN_ADDRESS) {
        return bytes_of(nullptr, 0);
    }

    const struct lease_cell cell = cell_of(s, s->filter->sort, c);
    const size_t n = lease_cell_key(&cell, out + 1);

    out[0] = (n == 0) != s->filter->is_backward;
    return bytes_of(out, 1 + n);
}

static void sort_and_cut(struct search *s, unsigned n)
{
    qsort(
        s->kept,
        s->n_kept,
        sizeof *s->kept,
        s->filter->is_backward ? compare_backward : compare_forward);
    if (s->n_kept >= n) {
        s->n_kept = n;
        s->is_cut = true;
        s->worst = s->kept[n - 1];
    }
}

/* Keeps the lease in @slot if it can still be on the page. */
static void keep(struct search *s, const struct found_lease *c, uint32_t slot)
{
    uint8_t key[LEASE_KEY_MAX + 1];
    struct ranked_lease ranked = { key_of(s, c, key), c->address, slot };

    if ((s->filter->has_after && !is_before(s, &s->after, &ranked)) ||
        (s->is_cut && !is_before(s, &ranked, &s->worst))) {
        return;
    }
    if (!ARRAY_RESERVE(s->kept, s->capacity, s->n_kept + 1)) {
        s->has_failed = true;
        return;
    }
    ranked.key = arena_copy(&s->keys, ranked.key);
    s->kept[s->n_kept++] = ranked;
    if (s->n_kept == 2 * (s->limit + 1)) {
        sort_and_cut(s, s->limit + 1);
    }
}

/* Scans the leases of @family, and returns the number of matches. */
static uint32_t scan_family(
    struct search *s, const struct lease_cache *cache, enum lease_family family)
{
    uint32_t cursor = 0, slot = 0, n = 0;
    struct found_lease c;

    while (lease_cache_next(cache, family, &cursor, &slot)) {
        if (!lease_find(cache, slot, &c) || !is_wanted(s, &c)) {
            continue;
        }
        n++;
        if (s->visit == nullptr) {
            keep(s, &c, slot);
        } else {
            s->visit(s->data, &c, s->now);
        }
    }
    s->families |= n > 0 ? family : 0;
    return n;
}

/* Returns the number of matches. */
static uint32_t scan(struct search *s, const struct lease_cache *cache)
{
    const struct lease_beside *beside = s->beside;
    uint32_t n = 0;

    s->now = lease_cache_time(cache);
    search_term_init(s->filter->search, &s->term);
    s->term.lease_names = s->term.may_be_dns_name && beside->names.n > 0 ? &beside->names : nullptr;
    for (enum lease_family family = LEASE_IPV4; family <= LEASE_IPV6; family++) {
        if (s->filter->families == 0 || (s->filter->families & family) != 0) {
            n += scan_family(s, cache, family);
        }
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
    struct search s = {
        .filter = f,
        .beside = beside,
        .limit = lease_filter_limit(f, lease_cache_slots(cache)),
        .after = { .key = bytes_of(f->after.key, f->after.n_key), .address = f->after.address },
    };

    *ret_page = (struct lease_page){ .n = 0 };
    if (!ARRAY_RESERVE(s.kept, s.capacity, 1)) { /* qsort() takes no nullptr */
        return ERR_NOMEM;
    }
    arena_init(&s.keys);
    ret_page->n_all = scan(&s, cache);
    ret_page->families = s.families;
    sort_and_cut(&s, s.limit + 1);
    ret_page->is_truncated = s.n_kept > s.limit;
    ret_page->n = ret_page->is_truncated ? s.limit : s.n_kept;
    ret_page->at = s.kept;
    ret_page->keys = s.keys;
    if (s.has_failed || s.keys.is_exhausted) {
        lease_page_deinit(ret_page);
        return ERR_NOMEM;
    }
    return 0;
}

void lease_page_deinit(struct lease_page *p)
{
    free(p->at);
    p->at = nullptr;
    arena_deinit(&p->keys);
}
