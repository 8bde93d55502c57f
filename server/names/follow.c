#include "server/names/follow.h"

#include <stdlib.h>

#include "base/err.h"
#include "storage/store_names.h"

enum {
    LOOK_AGE_MAX_MS = 30000, /* a new leader takes up the looks of so long ago */
    PROPOSE_MS = 5000,
};

_Static_assert((int)FOLLOW_PROBES_MAX >= NAME_ADDRESSES_MAX, "every look can begin");

struct search {
    struct follow *all; /* NULL: free */
    struct name_look look;
    struct instant began; /* cluster time */
    unsigned n_asking, n_silent;
    struct ip4 silent[NAME_ADDRESSES_MAX];
    struct probe probes[NAME_ADDRESSES_MAX];
    struct proposal proposal;
};

struct follow {
    const struct store *store;
    struct follow_port port;
    uint64_t cursor;
    unsigned n_asking;
    struct search searches[FOLLOW_PROBES_MAX];
};

int follow_new(
    struct follow **ret_follow, const struct store *store, const struct follow_port *port)
{
    struct follow *f = calloc(1, sizeof *f);

    if (f == NULL) {
        return ERR_NOMEM;
    }
    f->store = store;
    f->port = *port;
    *ret_follow = f;
    return 0;
}

struct follow *follow_free(struct follow *f)
{
    free(f);
    return NULL;
}

/* Takes any outcome: a refusal means that one of the two has spoken since. */
static void on_result(struct proposal *p, const struct result *result)
{
    (void)result;
    ((struct search *)p->data)->all = NULL;
}

static bool propose(struct search *s)
{
    const struct follow_port *port = &s->all->port;
    struct name_look silent = s->look;
    struct name_look_room room;
    struct command c = { .kind = COMMAND_TAKE_NAME };

    silent.at = s->began;
    silent.n_holders = s->n_silent;
    memcpy(silent.holders, s->silent, sizeof s->silent);
    c.take_name = name_look_command(&silent, &room);
    s->proposal = (struct proposal){ .done = on_result, .data = s };
    return port->propose(port->data, &s->proposal, &c, PROPOSE_MS) == 0;
}

static void on_probed(struct probe *p, const struct probe_result *found)
{
    struct search *s = p->data;

    s->all->n_asking--;
    if (!found->is_in_use && !found->was_cut) {
        s->silent[s->n_silent++] = p->address;
    }
    if (--s->n_asking > 0) {
        return;
    }
    if (s->n_silent < (s->look.is_own ? 1 : s->look.n_holders) || !propose(s)) {
        s->all = NULL;
    }
}

static void begin(struct follow *f, struct search *s, const struct name_look *look)
{
    *s = (struct search){ .look = *look, .began = f->port.cluster_time(f->port.data) };
    for (unsigned i = 0; i < look->n_holders; i++) {
        s->probes[i] = (struct probe){
            .address = look->holders[i],
            .wait_ms = FOLLOW_WAIT_MS,
            .every_ms = FOLLOW_WAIT_MS / FOLLOW_QUESTIONS,
            .done = on_probed,
            .data = s,
        };
        s->n_asking += f->port.probe(f->port.data, &s->probes[i]);
    }
    f->n_asking += s->n_asking;
    s->all = s->n_asking > 0 ? f : NULL;
}

/* Returns whether the holder is being looked for already: of many newcomers the first one wins. */
static bool is_under_way(const struct follow *f, const struct name_look *look)
{
    for (const struct search *s = f->searches; s < f->searches + FOLLOW_PROBES_MAX; s++) {
        if (s->all != NULL && !s->look.is_own && !look->is_own &&
            ip4_equal(s->look.holders[0], look->holders[0])) {
            return true;
        }
    }
    return false;
}

static struct search *free_search(struct follow *f)
{
    for (struct search *s = f->searches; s < f->searches + FOLLOW_PROBES_MAX; s++) {
        if (s->all == NULL) {
            return s;
        }
    }
    return NULL;
}

void follow_tick(struct follow *f)
{
    struct name_look look;

    if (!f->port.is_leader(f->port.data)) {
        f->cursor = 0;
        return;
    }

    struct instant oldest = instant_add_ms(f->port.cluster_time(f->port.data), -LOOK_AGE_MAX_MS);

    for (uint64_t next = f->cursor; store_next_name_look(f->store, &next, &look);
         f->cursor = next) {
        struct search *s = free_search(f);

        if (instant_before(look.at, oldest) || is_under_way(f, &look)) {
            continue;
        }
        if (s == NULL || f->n_asking + look.n_holders > FOLLOW_PROBES_MAX) {
            return; /* it comes again with the next tick */
        }
        begin(f, s, &look);
    }
}
