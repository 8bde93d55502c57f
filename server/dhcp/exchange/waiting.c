#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/err.h"
#include "base/hash.h"
#include "base/memory.h"
#include "base/own.h"
#include "server/dhcp/exchange/head.h"
#include "storage/store_holds.h"

/* A hash table of suspended exchanges, keyed by client and verdict, with a fixed pool of slots. */

int waiting_table_new(struct waiting_table **ret_table, unsigned max, uint64_t seed)
{
    struct waiting_table *t = calloc(1, sizeof *t + max * sizeof *t->at);

    if (t == nullptr) {
        return ERR_NOMEM;
    }
    t->max = max;
    t->seed = seed;
    *ret_table = t;
    return 0;
}

DEFINE_BLOCK_FREE(waiting_table);

unsigned exchanges_probes_max(void)
{
    const unsigned size = sizeof(struct waiting);

    return memory_limit(PROBES_MAX * size, MEMORY_FOR_PROBES) / size;
}

static uint64_t hash_of(const struct waiting_table *t, const struct exchange_head *h)
{
    return hash64(h->key.client, t->seed ^ h->key.network) + (uint64_t)h->decision.verdict;
}

static struct waiting **bucket_of(struct waiting_table *t, uint64_t hash)
{
    return &t->buckets[hash & (EXCHANGE_BUCKETS - 1)];
}

static struct waiting *find_from(struct waiting *w, uint64_t hash, const struct exchange_head *h)
{
    for (; w != nullptr; w = w->next) {
        if (w->hash == hash && w->network == h->key.network &&
            w->decision.verdict == h->decision.verdict &&
            bytes_equal(bytes_of(w->client, w->n_client), h->key.client)) {
            return w;
        }
    }
    return nullptr;
}

struct waiting *waiting_find(const struct waiting_table *t, const struct exchange_head *h)
{
    uint64_t hash = hash_of(t, h);

    return find_from(t->buckets[hash & (EXCHANGE_BUCKETS - 1)], hash, h);
}

struct waiting *waiting_next(const struct waiting *w, const struct exchange_head *h)
{
    return find_from(w->next, w->hash, h);
}

/* Returns a free slot, or nullptr. Prefers a slot that was used before to a fresh one, so that few
 * pages are touched. */
static struct waiting *take_slot(struct waiting_table *t)
{
    struct waiting *w = t->free;

    if (w != nullptr) {
        t->free = w->next;
    } else if (t->n < t->max) {
        w = &t->at[t->n]; /* the free list is empty: all slots before this one are taken */
    }
    return w;
}

static void keep_message(struct waiting *w, const struct exchange_head *h, uint8_t *buffer)
{
    w->arrival = h->arrival;
    w->n_datagram = (uint16_t)h->datagram.n;
    memcpy(buffer, h->datagram.at, h->datagram.n);
}

struct waiting *waiting_begin(struct waiting_table *t, const struct exchange_head *h)
{
    bool is_unknown = !h->decision.is_known;
    bool is_long = h->datagram.n > EXCHANGE_DATAGRAM_MAX;
    uint8_t *buffer = is_long ? malloc(h->datagram.n) : nullptr;
    bool is_shut =
        (is_long && buffer == nullptr) || (is_unknown && t->n_unknown >= waiting_unknown_max(t));
    struct waiting *w = is_shut ? nullptr : take_slot(t);

    if (w == nullptr) {
        free(buffer);
        return nullptr;
    }
    w->long_datagram = buffer;
    w->path = h->ingress.path;
    w->copy = nullptr;
    w->is_copy = false;
    w->growth = (struct room_growth){ .bytes = 0 };
    w->is_unknown = is_unknown;
    t->n_unknown += is_unknown;
    require(h->key.client.n <= sizeof w->client);
    w->began = h->now;
    w->decision = h->decision;
    w->elapsed_ms = h->turn.elapsed_ms;
    w->hash = hash_of(t, h);
    w->network = h->key.network;
    w->n_client = (uint16_t)h->key.client.n;
    memcpy(w->client, h->key.client.at, h->key.client.n);
    keep_message(w, h, is_long ? buffer : w->datagram);
    w->next = *bucket_of(t, w->hash);
    *bucket_of(t, w->hash) = w;
    t->n++;
    return w;
}

void waiting_replace(struct waiting *w, const struct exchange_head *h)
{
    require(h->datagram.n <= sizeof w->datagram && w->long_datagram == nullptr);
    keep_message(w, h, w->datagram);
}

void waiting_add_copy(struct waiting_table *t, struct waiting *first, struct waiting *w)
{
    w->is_copy = true;
    w->copy = first->copy;
    first->copy = w;
    t->n_copies++;
}

void waiting_take_copy(struct waiting_table *t, struct waiting *first)
{
    struct waiting *w = first->copy;

    require(w->long_datagram == nullptr && first->long_datagram == nullptr);
    first->arrival = w->arrival;
    first->path = w->path;
    first->elapsed_ms = w->elapsed_ms;
    first->server_id = w->server_id;
    first->joined_at = w->joined_at;
    first->wants_other = w->wants_other;
    first->n_datagram = w->n_datagram;
    memcpy(first->datagram, w->datagram, w->n_datagram);
    first->copy = w->copy;
    waiting_end(t, w);
}

struct bytes waiting_datagram(const struct waiting *w)
{
    return bytes_of(w->long_datagram != nullptr ? w->long_datagram : w->datagram, w->n_datagram);
}

void waiting_end(struct waiting_table *t, struct waiting *w)
{
    struct waiting **at = bucket_of(t, w->hash);

    while (*at != w) {
        at = &(*at)->next;
    }
    *at = w->next;
    free(w->long_datagram);
    w->next = t->free;
    t->free = w;
    t->n--;
    t->n_unknown -= w->is_unknown;
    t->n_copies -= w->is_copy;
    t->growth[w->growth.kind] -= w->growth.bytes;
}

struct waiting *waiting_any(const struct waiting_table *t)
{
    unsigned i = 0;

    if (t == nullptr || t->n == 0) {
        return nullptr;
    }
    while (t->buckets[i] == nullptr) {
        i++;
    }
    return t->buckets[i];
}

static struct waiting *any_bind(const struct waiting_table *t)
{
    for (unsigned i = 0; i < EXCHANGE_BUCKETS; i++) {
        for (struct waiting *w = t->buckets[i]; w != nullptr; w = w->next) {
            if (!w->is_copy && w->decision.verdict == VERDICT_PROPOSE_BIND) {
                return w;
            }
        }
    }
    return nullptr;
}

/* No other node can commit such a Bind, and after the timeout this node can answer its client
 * without the log. */
void exchange_give_up_binds(struct exchanges *x)
{
    const struct result timeout = { .outcome = OUTCOME_TIMEOUT };
    struct serving_view view;
    struct waiting *w = nullptr;

    if (x->waiting->n == 0) {
        return;
    }
    exchange_network_serving(x, false, bytes_of_text(""), &view);
    if (view.has_majority || !view.is_losing_quorum || order_may_have_other_side(&view) ||
        !store_marks_holds(x->store)) {
        return;
    }
    for (unsigned n = x->waiting->n; n > 0 && (w = any_bind(x->waiting)) != nullptr; n--) {
        x->proposer.cancel(x->proposer.data, &w->proposal);
        w->proposal.done(&w->proposal, &timeout);
    }
}

/* The decision may be another Bind. When that has timed out too, the message is too old. */
bool exchange_retries_as_loan(const struct exchange_head *h)
{
    return h->view.has_majority && h->view.is_losing_quorum &&
           h->now.ms - h->arrival.received.ms <= EXCHANGE_TIMEOUT_MS + ORDER_ALONE_MS;
}
