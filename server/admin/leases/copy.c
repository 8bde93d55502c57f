#include "server/admin/leases/copy.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/monotonic.h"
#include "base/priority.h"
#include "server/admin/leases/changes.h"
#include "server/admin/query_gate.h"
#include "storage/lease/slots.h"

enum {
    PERIOD_MS = 1000,
    KEPT_MS = 600000, /* after the last question */
    WAIT_MS = 10000,  /* for those that look through it before */
    LEAP = 1000003,   /* slabs, a prime number: above any number of them */
};

/* A lease in as little memory as it takes. Its texts stand one after the other. */
struct row {
    struct lease_numbers lease; /* with the times that people read */
    uint8_t *texts;             /* NULL: there is no row */
    uint8_t n[LEASE_TEXTS];
};

struct lease_copy {
    struct calls *calls;
    struct query_gate gate; /* who is in has all that follows */
    struct slots rows;      /* by their places in the loop's table */
    uint64_t era;           /* of the loop's table; 0: there is no copy yet */
    int64_t kept_until;     /* monotonic */
    uint64_t settings_version;
    struct subnet_label *subnets; /* in the order of their ids */
    unsigned n_subnets;
    struct wall wall;
    struct census census;

    pthread_t thread;
    pthread_mutex_t lock; /* guards is_stopped */
    pthread_cond_t is_changed;
    bool is_stopped;
};

static struct row *row_at(const struct lease_copy *c, uint32_t place)
{
    return slots_at(&c->rows, place + 1, sizeof(struct row));
}

static void clear(struct lease_copy *c)
{
    for (uint32_t i = 0; i < c->rows.n_made; i++) {
        free(row_at(c, i)->texts);
    }
    slots_deinit(&c->rows);
    census_deinit(&c->census);
}

/* The row of place @at, made when it is not there. NULL: out of memory. */
static struct row *reserve(struct lease_copy *c, uint32_t at)
{
    while (at >= c->rows.n_made) {
        if (slots_reserve(&c->rows) != 0) {
            return NULL;
        }
        *row_at(c, slots_take(&c->rows) - 1) = (struct row){ .texts = NULL };
    }
    return row_at(c, at);
}

static int put(struct lease_copy *c, uint32_t at, const struct lease *l)
{
    struct row *r = reserve(c, at);
    size_t before = 0;
    size_t n = 0;

    for (unsigned i = 0; i < LEASE_TEXTS; i++) {
        before += r == NULL ? 0 : r->n[i];
        n += l->texts[i].n;
    }
    if (r == NULL) {
        return ERR_NOMEM;
    }

    uint8_t *to = r->texts != NULL && n == before ? r->texts : realloc(r->texts, n);

    if (to == NULL) {
        return ERR_NOMEM;
    }
    census_forget(&c->census, at);
    *r = (struct row){ l->numbers, to, { 0 } };
    r->lease.started_at = wall_of(&c->wall, l->started_at);
    r->lease.renewed_at = wall_of(&c->wall, l->renewed_at);
    r->lease.expires_at = wall_of(&c->wall, l->expires_at);
    r->lease.held_until = wall_of(&c->wall, l->held_until);
    for (unsigned i = 0; i < LEASE_TEXTS; i++) {
        r->n[i] = (uint8_t)l->texts[i].n;
        if (l->texts[i].n > 0) {
            memcpy(to, l->texts[i].at, l->texts[i].n);
            to += l->texts[i].n;
        }
    }
    return 0;
}

static int take_subnets(struct lease_copy *c, const struct lease_changes *changes)
{
    if (changes->settings_version == c->settings_version) {
        return 0;
    }

    struct subnet_label *subnets = malloc((changes->n_subnets + 1) * sizeof *subnets);

    if (subnets == NULL) {
        return ERR_NOMEM;
    }
    if (changes->n_subnets > 0) {
        memcpy(subnets, changes->subnets, changes->n_subnets * sizeof *subnets);
    }
    free(c->subnets);
    c->subnets = subnets;
    c->n_subnets = changes->n_subnets;
    c->settings_version = changes->settings_version;
    return 0;
}

static bool has_other_times(const struct wall *wall, const struct lease_changes *changes)
{
    bool is_other = wall->n != changes->n_periods;

    for (unsigned i = 0; i < wall->n && !is_other; i++) {
        is_other = wall->at[i].since.ms != changes->periods[i].since.ms ||
                   wall->at[i].offset_ms != changes->periods[i].offset_ms;
    }
    return is_other;
}

/* Begins anew when people read other times for the leases, which is seldom. */
static int take(struct lease_copy *c, struct lease_changes *changes)
{
    int r = take_subnets(c, changes);

    if (changes->periods != NULL && changes->era == c->era && has_other_times(&c->wall, changes)) {
        c->era = 0;
        changes->cursor = 0;
        return r;
    }
    if (changes->periods != NULL) {
        memcpy(c->wall.at, changes->periods, changes->n_periods * sizeof *changes->periods);
        c->wall.n = changes->n_periods;
    }
    if (changes->era != c->era) {
        clear(c);
        c->era = changes->era;
    }
    for (unsigned i = 0; i < changes->n && r == 0; i++) {
        r = put(c, changes->places[i], &changes->leases[i]);
    }
    return r;
}

/*
 * Takes over the latest changes. False when the loop does not answer, or out of memory; changes may
 * be lost on their way then, so the copy is begun anew.
 */
static bool refresh(struct lease_copy *c)
{
    uint64_t cursor = 0;
    bool is_good = true;

    while (is_good && cursor != LEASE_CHANGES_OVER) {
        struct call *call = lease_changes_call(c->era, cursor, c->settings_version);

        is_good = call != NULL && call_make(c->calls, call, CALL_PING_WAIT_MS) == 0 &&
                  !call->arena.is_exhausted && take(c, call->input) == 0;
        if (is_good) {
            cursor = ((const struct lease_changes *)call->input)->cursor;
        }
        (void)call_free(call);
    }
    if (!is_good) {
        c->era = 0;
    }
    return is_good;
}

/* --- its thread --- */

static bool sleep_a_while(struct lease_copy *c)
{
    struct timespec end = monotonic_in(PERIOD_MS);
    int error = 0;

    (void)pthread_mutex_lock(&c->lock);
    while (!c->is_stopped && error == 0) {
        error = pthread_cond_timedwait(&c->is_changed, &c->lock, &end);
    }

    bool goes_on = !c->is_stopped;

    (void)pthread_mutex_unlock(&c->lock);
    return goes_on;
}

/* Nobody pays for a copy that nobody asks for. */
static void keep_or_drop(struct lease_copy *c)
{
    if (query_gate_enter(&c->gate) != 0) {
        return;
    }
    if (monotonic_ms() < c->kept_until) {
        (void)refresh(c);
    } else {
        clear(c);
        c->era = 0;
    }
    query_gate_leave(&c->gate);
}

static void *run(void *data)
{
    struct lease_copy *c = data;

    priority_give();
    while (sleep_a_while(c)) {
        keep_or_drop(c);
    }
    return NULL;
}

static int init_sync(struct lease_copy *c)
{
    pthread_condattr_t attributes;

    return pthread_condattr_init(&attributes) == 0 &&
                   pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC) == 0 &&
                   pthread_cond_init(&c->is_changed, &attributes) == 0 &&
                   pthread_mutex_init(&c->lock, NULL) == 0 &&
                   pthread_condattr_destroy(&attributes) == 0
               ? query_gate_init(&c->gate, WAIT_MS)
               : ERR_NOMEM;
}

int lease_copy_new(struct lease_copy **ret_copy, struct calls *calls)
{
    struct lease_copy *c = calloc(1, sizeof *c);

    if (c == NULL || init_sync(c) != 0) {
        free(c);
        return ERR_NOMEM;
    }
    c->calls = calls;
    c->rows.size = sizeof(struct row);
    c->settings_version = UINT64_MAX;
    if (pthread_create(&c->thread, NULL, run, c) != 0) {
        query_gate_deinit(&c->gate);
        free(c);
        return ERR_NOMEM;
    }
    *ret_copy = c;
    return 0;
}

void lease_copy_stop(struct lease_copy *c)
{
    (void)pthread_mutex_lock(&c->lock);
    c->is_stopped = true;
    (void)pthread_cond_broadcast(&c->is_changed);
    (void)pthread_mutex_unlock(&c->lock);
    query_gate_stop(&c->gate);
    (void)pthread_join(c->thread, NULL);
}

struct lease_copy *lease_copy_free(struct lease_copy *c)
{
    if (c != NULL) {
        clear(c);
        free(c->subnets);
        query_gate_deinit(&c->gate);
        (void)pthread_cond_destroy(&c->is_changed);
        (void)pthread_mutex_destroy(&c->lock);
        free(c);
    }
    return NULL;
}

/* --- looking through it --- */

int lease_copy_enter(struct lease_copy *c)
{
    if (query_gate_enter(&c->gate) != 0) {
        return QUERY_GATE_SHUT;
    }
    c->kept_until = monotonic_ms() + KEPT_MS;
    if (refresh(c)) {
        return 0;
    }
    query_gate_leave(&c->gate);
    return QUERY_GATE_SHUT;
}

void lease_copy_leave(struct lease_copy *c)
{
    query_gate_leave(&c->gate);
}

/* Fills @ret, for a returned value would be written twice. */
static void lend(const struct row *r, struct lease *ret)
{
    const uint8_t *at = r->texts;

    ret->numbers = r->lease;
    for (unsigned i = 0; i < LEASE_TEXTS; i++) {
        ret->texts[i] = bytes_of(at, r->n[i]);
        at += r->n[i];
    }
}

bool lease_copy_at(const struct lease_copy *c, uint32_t place, struct lease *ret_lease)
{
    if (place >= c->rows.n_made || row_at(c, place)->texts == NULL) {
        return false;
    }
    lend(row_at(c, place), ret_lease);
    return true;
}

uint32_t lease_copy_places(const struct lease_copy *c)
{
    return c->rows.n_made;
}

struct census *lease_copy_census(struct lease_copy *c)
{
    return &c->census;
}

const struct wall *lease_copy_wall(const struct lease_copy *c)
{
    return &c->wall;
}

const struct subnet_label *lease_copy_subnets(const struct lease_copy *c, unsigned *ret_n)
{
    *ret_n = c->n_subnets;
    return c->subnets;
}

bool lease_copy_next(const struct lease_copy *c, uint32_t *cursor, struct lease *ret_lease)
{
    while (*cursor < c->rows.n_slabs * SLAB_SLOTS) {
        uint32_t slab = (uint32_t)((uint64_t)(*cursor / SLAB_SLOTS) * LEAP % c->rows.n_slabs);
        uint32_t place = slab * SLAB_SLOTS + *cursor % SLAB_SLOTS;

        *cursor += 1;
        if (lease_copy_at(c, place, ret_lease)) {
            return true;
        }
    }
    return false;
}

static bool contains(const struct subnet_label *s, struct ip4 address)
{
    return ip4_prefix_contains((struct ip4_prefix){ ip4_of(s->id), s->length }, address);
}

const struct subnet_label *lease_copy_subnet(
    const struct lease_copy *c, struct ip4 address, const struct subnet_label *last)
{
    unsigned from = 0;
    unsigned to = c->n_subnets;

    if (last != NULL && contains(last, address)) {
        return last;
    }
    while (from < to) {
        unsigned middle = (from + to) / 2;

        if (contains(&c->subnets[middle], address)) {
            return &c->subnets[middle];
        }
        if (c->subnets[middle].id < address.value) {
            from = middle + 1;
        } else {
            to = middle;
        }
    }
    return NULL;
}
