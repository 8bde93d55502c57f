#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/event.h"
#include "base/own.h"
#include "server/dhcp/exchange/head.h"

/*
 * Failover events: reports when this node answers as a backup, that is, although another node has a
 * lower `delay-threshold`.
 *
 * For each network, event=backup-answering is raised with the first such answer, and backup-quiet
 * after QUIET_MS without one. A network that was removed from the settings is then forgotten.
 */
enum { QUIET_MS = 30000 };

struct failover {
    char network[NETWORK_NAME_MAX];
    uint32_t node;
    struct event_latch latch;
    struct instant answered_at; /* monotonic */
};

struct failovers {
    unsigned n;
    /* For each network of the settings, the index in `at` where it was last found. */
    unsigned last_index[SETTINGS_NETWORKS_MAX];
    struct failover at[SETTINGS_NETWORKS_MAX];
};

DEFINE_BLOCK(failovers);

/* Finds or creates the entry of @network, now at @index in the settings. Returns NULL if full. */
static struct failover *find(struct failovers *t, unsigned index, struct bytes network)
{
    for (unsigned i = 0; i < t->n; i++) {
        unsigned slot = (t->last_index[index] + i) % t->n;

        if (bytes_equal(bytes_of_text(t->at[slot].network), network)) {
            t->last_index[index] = slot;
            return &t->at[slot];
        }
    }
    if (t->n == SETTINGS_NETWORKS_MAX || network.n >= NETWORK_NAME_MAX) {
        return NULL;
    }

    t->last_index[index] = t->n;

    struct failover *s = &t->at[t->n++];

    *s = (struct failover){ .latch = { .off_ms = 1000 } };
    memcpy(s->network, network.at, network.n);
    return s;
}

static void update_event(struct failover *s, struct instant now)
{
    if (event_latch_update(&s->latch, now.ms - s->answered_at.ms < QUIET_MS, now)) {
        event_raise(
            s->latch.is_on ? EVENT_BACKUP_ANSWERING : EVENT_BACKUP_QUIET,
            "network=%s node=%u",
            s->network,
            s->node);
    }
}

/* Returns whether another server has a lower `delay-threshold` than this one. */
static bool has_faster(const struct network *network, const struct serving_view *view)
{
    uint32_t own = order_threshold(network, view->self);

    for (unsigned i = 0; i < view->n; i++) {
        if (serving_is_server(&view->nodes[i]) &&
            order_threshold(network, view->nodes[i].node) < own) {
            return true;
        }
    }
    return false;
}

void exchange_note_failover(struct exchanges *x, const struct exchange_head *h)
{
    struct serving_view view;
    struct failover *s = NULL;

    if (h->network == NULL || h->network->n_thresholds == 0) {
        return;
    }
    exchange_network_serving(x, h->arrival.is_ipv6, h->network->name, &view);
    if (has_faster(h->network, &view)) {
        s = find(x->failovers, exchange_network_index(x, h), h->network->name);
    }
    if (s != NULL) {
        s->node = view.self;
        s->answered_at = h->now;
        update_event(s, h->now);
    }
}

void exchange_failovers_tick(struct exchanges *x, struct instant now)
{
    struct failovers *t = x->failovers;

    for (unsigned i = 0; i < t->n;) {
        struct failover *s = &t->at[i];

        update_event(s, now);
        if (!s->latch.is_on &&
            network_map_by_name(store_map(x->store), bytes_of_text(s->network)) == NULL) {
            *s = t->at[--t->n];
        } else {
            i++;
        }
    }
}

bool exchange_awaits_partner(struct exchanges *x, struct exchange_head *h)
{
    if (x->first_heard_at.ms == 0) {
        x->first_heard_at = h->now;
    }
    if (!h->view.has_started_alone || h->turn.reason != REASON_NONE ||
        h->now.ms - x->first_heard_at.ms >= REPLICA_ALONE_MS) {
        return false;
    }
    exchange_retry_soon(x, h);
    return true;
}
