#include <stdlib.h>

#include "base/own.h"
#include "server/manage/admin/leases/search_words.h"
#include "server/manage/admin/machines/scan.h"
#include "server/services/json/object.h"

/* Filters, counts and sorts the machines, and keeps those of the requested page, in a single
 * pass. */

constexpr int NEW_MS = 24 * 3600 * 1000;
constexpr int KINDS = 2 * MACHINE_WAITING;
constexpr int RUN = 1024;
constexpr int LEAP = 1000003; /* stride in runs: a prime, so that no sort order is a worst case */

static const struct {
    const char *name;
    unsigned is;
} counted[] = {
    { "all",     0               },
    { "online",  MACHINE_ONLINE  },
    { "new",     MACHINE_NEW     },
    { "static",  MACHINE_STATIC  },
    { "blocked", MACHINE_BLOCKED },
    { "waiting", MACHINE_WAITING },
};

/* The sort key of a machine, compared member by member. An order uses either the number or the
 * text. */
struct ranked {
    unsigned tier;        /* machines without a value come last, in both directions */
    int sign;             /* for number and text; -1: descending */
    uint64_t number, low; /* `low` is the lower half of an IPv6 address */
    struct bytes text;    /* borrowed */
    uint32_t group;
};

struct choice {
    struct ranked *at; /* 2 * n_wanted elements; sorted and halved when full */
    size_t n, n_wanted;
    bool is_cut; /* then only those before at[n_wanted - 1] can be on the page */
    uint64_t total;
    uint32_t n_alike[KINDS]; /* counts by combination of flags */
};

/* Most names are ASCII, and need no decoding. */
static int compare_texts(struct bytes one, struct bytes other)
{
    size_t n = one.n < other.n ? one.n : other.n;

    for (size_t i = 0; i < n && one.at != other.at; i++) {
        if ((one.at[i] | other.at[i]) >= 0x80) {
            return search_words_compare(
                bytes_slice(one, i, SIZE_MAX), bytes_slice(other, i, SIZE_MAX));
        }

        int order = one.at[i] == other.at[i] ? 0
                                             : (uint8_t)ascii_lower((char)one.at[i]) -
                                                   (uint8_t)ascii_lower((char)other.at[i]);

        if (order != 0) {
            return order;
        }
    }
    return (one.n > other.n) - (one.n < other.n);
}

static inline int compare(const void *a, const void *b)
{
    const struct ranked *one = a;
    const struct ranked *other = b;

    if (one->tier != other->tier) {
        return one->tier < other->tier ? -1 : 1;
    }
    if (one->number != other->number) {
        return one->number < other->number ? -one->sign : one->sign;
    }
    if (one->low != other->low) {
        return one->low < other->low ? -one->sign : one->sign;
    }

    int order = compare_texts(one->text, other->text) * one->sign;

    return order != 0 ? order : (one->group > other->group) - (one->group < other->group);
}

/* Ranks a match: 0 if @text equals the search term, 1 if it starts with it, else 2. */
static uint8_t fit_of(const struct search_term *p, struct bytes text)
{
    return text.n < p->n || !search_term_is_in(p, bytes_of(text.at, p->n)) ? 2 : text.n > p->n;
}

static uint8_t best_fit(const struct search_term *p, const struct machine_summary *f)
{
    uint8_t of_name = fit_of(p, f->name);
    uint8_t of_address = ip4_is_any(f->address) || !search_term_begins_address(p, f->address)
                             ? of_name
                             : !ip4_equal(f->address, p->address);

    if (p->v6.length != 0 && f->address6 != nullptr && prefix6_covers(*f->address6, p->v6)) {
        return 0;
    }
    return of_name < of_address ? of_name : of_address;
}

static void rank(
    const struct scan *s,
    const struct machine *m,
    const struct machine_summary *f,
    struct ranked *r)
{
    *r = (struct ranked){ .sign = s->query->is_backward ? -1 : 1 };
    switch (s->query->order) {
    case MACHINES_BY_SEEN:
        r->number = (uint64_t)machine_seen_ms(m);
        break;
    case MACHINES_BY_NAME:
        r->text = f->name;
        break;
    case MACHINES_BY_TITLE:
        r->text = scan_called(m, f);
        r->text = r->text.n > 0 ? r->text : f->name;
        break;
    case MACHINES_BY_ADDRESS:
        r->number = f->address.value;
        if (r->number == 0 && f->address6 != nullptr) {
            r->number = ip6_high(f->address6->address);
            r->low = ip6_low(f->address6->address);
        }
        break;
    case MACHINES_BY_NETWORK:
        r->text = f->network;
        break;
    case MACHINES_BY_PORT:
        r->text = f->port;
        break;
    case MACHINES_BY_FIT:
        r->tier = best_fit(&s->term, f);
        r->sign = -1;
        r->number = (uint64_t)machine_seen_ms(m);
        return;
    }
    r->tier = r->number == 0 && r->text.n == 0;
}

static void sort_and_cut(struct choice *c)
{
    qsort(c->at, c->n, sizeof *c->at, compare);
    if (c->n >= c->n_wanted) {
        c->n = c->n_wanted;
        c->is_cut = true;
    }
}

/* A plain list has the machines that were seen, reserved or blocked. A search also finds one of
 * which only an operator's name for it (its label) is left. */
static bool is_found(const struct scan *s, const struct machine *m)
{
    return s->query->id != nullptr || s->term.n > 0
               ? (m->is & (MACHINE_FOUND | MACHINE_NOTED)) != 0
               : machine_seen_ms(m) > 0 || (m->is & (MACHINE_RESERVED | MACHINE_BLOCKED)) != 0;
}

/* Counts the machine by its flags. Returns true if it matches the query. */
static bool count(const struct scan *s, struct choice *c, const struct machine *m)
{
    unsigned is = m->is;

    if (!is_found(s, m)) {
        return false;
    }
    is |= m->first_ms > s->now_ms - NEW_MS ? MACHINE_NEW : 0;
    is |= machine_seen_ms(m) == 0 && (is & MACHINE_RESERVED) != 0 ? MACHINE_UNSEEN : 0;
    c->n_alike[is % KINDS]++;
    return (is & s->query->is) == s->query->is && (is & s->query->is_not) == 0;
}

/* Returns true if the query names no network, or one in which the machine @m of @group has
 * something or was last seen. @single is its only lease if it has no record, else nullptr. */
static bool is_in_network(
    const struct scan *s, uint32_t group, const struct machine *m, const struct lease *single)
{
    struct machine_summary f;

    if (s->network == nullptr || s->is_present[group]) {
        return true;
    }
    if (single != nullptr) {
        scan_lease_summary(s, m, single, &f);
    } else {
        f = scan_summary(s, m);
    }
    return scan_selects_network(s, f.network);
}

/* Flattened, so that the compiler reads only the fields of a lease that are used. */
[[gnu::flatten]] static void consider(const struct scan *s, struct choice *c, uint32_t group)
{
    uint32_t ref = s->group_refs[group];
    bool is_single = (ref & REF_IS_SINGLE) != 0;
    struct ranked *next = &c->at[c->n];
    struct machine_summary f;
    struct machine m;
    struct lease l;

    if (ref == 0 ||
        (is_single && s->query->id != nullptr)) { /* a match by ID always has a record */
        return;
    }
    if (s->unmet != nullptr && s->unmet[group] != 0) {
        return;
    }
    if (is_single) {
        scan_compute_machine(s, group, &m, &l);
    } else {
        m = *(const struct machine *)slots_at(&s->machines, ref, sizeof m);
    }
    if (!is_in_network(s, group, &m, is_single ? &l : nullptr) || !count(s, c, &m)) {
        return;
    }
    c->total++;
    if (s->is_chosen != nullptr) {
        s->is_chosen[group] = true;
    }
    if (is_single) {
        scan_lease_summary(s, &m, &l, &f);
    } else {
        f = scan_summary(s, &m);
    }
    rank(s, &m, &f, next);
    next->group = group;
    if ((!c->is_cut || compare(next, &c->at[c->n_wanted - 1]) < 0) && ++c->n == 2 * c->n_wanted) {
        sort_and_cut(c);
    }
}

/* Returns the page of @c, or nullptr when out of memory. It is empty if the query wants briefs. */
static json_t *page_of(struct scan *s, const struct choice *c)
{
    if (s->query->briefs != nullptr) {
        uint32_t *groups = arena_array(&s->arena, c->n + 1, sizeof *groups);

        for (size_t i = 0; groups != nullptr && i < c->n; i++) {
            groups[i] = c->at[i].group;
        }
        return groups != nullptr && scan_write_briefs(s, groups, c->n) ? json_array() : nullptr;
    }

    json_t *page = json_array();

    for (uint64_t i = s->query->offset; i < c->n; i++) {
        (void)json_array_append_new(page, scan_show(s, c->at[i].group));
    }
    return page;
}

json_t *scan_choose(struct scan *s)
{
    uint32_t n = s->client_index->groups.n;
    uint32_t n_runs = n / RUN + 1;
    uint64_t end = s->query->offset + s->query->limit;
    struct choice c = { .n_wanted = end <= n ? (size_t)end : n + 1 };

    c.at = malloc(2 * c.n_wanted * sizeof *c.at);
    if (c.at == nullptr) {
        return nullptr;
    }
    for (uint64_t run = 0; run < n_runs; run++) {
        uint32_t from = (uint32_t)(run * LEAP % n_runs) * RUN;

        for (uint32_t i = from; i < from + RUN && i < n; i++) {
            consider(s, &c, i);
        }
    }
    sort_and_cut(&c);

    json_t *page = page_of(s, &c);
    json_t *counts = json_object();

    for (unsigned i = 0; i < ARRAY_LENGTH(counted); i++) {
        json_int_t sum = 0;

        for (unsigned is = 0; is < KINDS; is++) {
            sum += (is & counted[i].is) == counted[i].is ? c.n_alike[is] : 0;
        }
        (void)json_object_set_new(counts, counted[i].name, json_integer(sum));
    }
    free(c.at);
    return JSON_OBJ(
        J_INT("total", c.total),
        J_VALUE("next", end < c.total ? json_integer((json_int_t)end) : json_null()),
        J_VALUE("counts", counts),
        J_VALUE("machines", page));
}
