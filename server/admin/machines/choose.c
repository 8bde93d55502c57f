#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/admin/machines/survey.h"

/* Choose - counts the machines that a question wants, and keeps those of its page in one walk */

enum {
    NEW_MS = 24 * 3600 * 1000,
    KEY_SIZE = 44,
    KINDS = 2 * MACHINE_WAITING,
    RUN = 1024,
    LEAP = 1000003, /* runs, a prime number: so no order of the machines is the worst */
};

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

struct ranked {
    uint8_t key[KEY_SIZE]; /* for memcmp() */
    uint32_t number;
};

struct choice {
    struct ranked *at; /* twice as many as are wanted; sorted and cut when it is full */
    size_t n, n_wanted;
    bool is_cut; /* then at[n_wanted - 1] is the worst that can be among them */
    uint64_t total;
    uint32_t n_alike[KINDS]; /* by the flags that are counted */
};

static int compare(const void *a, const void *b)
{
    const struct ranked *one = a;
    const struct ranked *other = b;
    int order = memcmp(one->key, other->key, KEY_SIZE);

    return order != 0 ? order : (one->number > other->number) - (one->number < other->number);
}

/* Each returns false when there is nothing to write. */
static bool write_number(uint8_t *out, uint64_t number, uint8_t flip)
{
    for (unsigned i = 0; i < sizeof number; i++) {
        out[i] = (uint8_t)(number >> (56 - 8 * i)) ^ flip;
    }
    return number != 0;
}

static bool write_text(uint8_t *out, struct bytes text, uint8_t flip)
{
    memset(out, flip, KEY_SIZE - 1);
    for (size_t i = 0; i < text.n && i < KEY_SIZE - 1; i++) {
        out[i] = (uint8_t)ascii_lower((char)text.at[i]) ^ flip;
    }
    return text.n > 0;
}

/* Returns 0 for the search itself, 1 for what begins with it, and 2 for all else. */
static uint8_t fit_of(const struct lease_part *p, struct bytes text)
{
    return text.n < p->n || !lease_part_is_in(p, bytes_of(text.at, p->n)) ? 2 : text.n > p->n;
}

static uint8_t best_fit(const struct survey *s, const struct machine *m)
{
    struct machine_face f = survey_face(s, m);
    char address[IP4_TEXT_MAX];
    uint8_t of_name = fit_of(&s->part, f.name);
    uint8_t of_address = s->part.may_be_address && !ip4_is_any(f.address)
                             ? fit_of(&s->part, bytes_of_text(ip4_format(f.address, address)))
                             : of_name;

    return of_name < of_address ? of_name : of_address;
}

/* Those without anything in the column come last, in both directions. */
static void write_key(const struct survey *s, const struct machine *m, uint8_t key[KEY_SIZE])
{
    uint8_t flip = s->query->is_backward ? UINT8_MAX : 0;

    memset(key, 0, KEY_SIZE);
    switch (s->query->order) {
    case MACHINES_BY_SEEN:
        key[0] = !write_number(key + 1, (uint64_t)m->seen_ms, flip);
        break;
    case MACHINES_BY_NAME:
        key[0] = !write_text(key + 1, survey_face(s, m).name, flip);
        break;
    case MACHINES_BY_ADDRESS:
        key[0] = !write_number(key + 1, survey_face(s, m).address.value, flip);
        break;
    case MACHINES_BY_NETWORK:
        key[0] = !write_text(key + 1, survey_face(s, m).network, flip);
        break;
    case MACHINES_BY_PORT:
        key[0] = !write_text(key + 1, survey_face(s, m).port, flip);
        break;
    case MACHINES_BY_FIT:
        key[0] = best_fit(s, m);
        (void)write_number(key + 1, (uint64_t)m->seen_ms, UINT8_MAX);
        break;
    }
}

static void sort_and_cut(struct choice *c)
{
    qsort(c->at, c->n, sizeof *c->at, compare);
    if (c->n >= c->n_wanted) {
        c->n = c->n_wanted;
        c->is_cut = true;
    }
}

/* A list has those that were seen, or are reserved or blocked. A search also finds a machine of
 * which only a label is left. */
static bool is_found(const struct survey *s, const struct machine *m)
{
    return s->query->id != NULL || s->part.n > 0
               ? (m->is & MACHINE_FOUND) != 0
               : m->seen_ms > 0 || (m->is & (MACHINE_RESERVED | MACHINE_BLOCKED)) != 0;
}

static void consider(const struct survey *s, struct choice *c, uint32_t number)
{
    struct machine *m = &s->machines[number];
    struct ranked *next = &c->at[c->n];

    if (!is_found(s, m)) {
        return;
    }
    m->is |= m->first_ms > s->now_ms - NEW_MS ? MACHINE_NEW : 0;
    m->is |= m->seen_ms == 0 && (m->is & MACHINE_RESERVED) != 0 ? MACHINE_UNSEEN : 0;
    c->n_alike[m->is % KINDS]++;
    if ((m->is & s->query->is) != s->query->is) {
        return;
    }
    c->total++;
    next->number = number;
    write_key(s, m, next->key);
    if ((!c->is_cut || compare(next, &c->at[c->n_wanted - 1]) < 0) && ++c->n == 2 * c->n_wanted) {
        sort_and_cut(c);
    }
}

json_t *survey_choose(struct survey *s)
{
    uint32_t n = s->census->groups.n;
    uint32_t n_runs = n / RUN + 1;
    uint64_t end = s->query->offset + s->query->limit;
    struct choice c = { .n_wanted = end <= n ? end : n + 1 };

    c.at = malloc(2 * c.n_wanted * sizeof *c.at);
    if (c.at == NULL) {
        return NULL;
    }
    for (uint64_t run = 0; run < n_runs; run++) {
        uint32_t from = (uint32_t)(run * LEAP % n_runs) * RUN;

        for (uint32_t i = from; i < from + RUN && i < n; i++) {
            consider(s, &c, i);
        }
    }
    sort_and_cut(&c);

    json_t *page = json_array();
    json_t *counts = json_object();

    for (uint64_t i = s->query->offset; i < c.n; i++) {
        (void)json_array_append_new(page, survey_show(s, &s->machines[c.at[i].number]));
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(counted); i++) {
        json_int_t sum = 0;

        for (unsigned is = 0; is < KINDS; is++) {
            sum += (is & counted[i].is) == counted[i].is ? c.n_alike[is] : 0;
        }
        (void)json_object_set_new(counts, counted[i].name, json_integer(sum));
    }
    free(c.at);
    return json_pack(
        "{s:I, s:o, s:o}", "total", (json_int_t)c.total, "counts", counts, "machines", page);
}
