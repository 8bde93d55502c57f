#include "server/dhcp/policy/loans.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/reader.h"
#include "base/writer.h"
#include "proto/settings.h"
#include "storage/lease/hold.h"

struct loans {
    void *by_address;  /* a tree of tsearch() */
    struct loan *ring; /* the next in turn, or nullptr */
    unsigned n;
    bool is_partial;
};

/* Orders two loans or prefixes for tsearch(). A loan begins with its prefix, which is the key. */
static int compare(const void *left, const void *right)
{
    const struct ip_prefix *a = left, *b = right;

    return a->length != b->length ? a->length - b->length : ip_compare(a->network, b->network);
}

int loans_new(struct loans **ret_loans)
{
    struct loans *t = calloc(1, sizeof *t);

    if (t == nullptr) {
        return ERR_NOMEM;
    }
    *ret_loans = t;
    return 0;
}

static void free_loan(void *loan)
{
    free(((struct loan *)loan)->bind);
    free(((struct loan *)loan)->stay);
    free(loan);
}

struct loans *loans_free(struct loans *t)
{
    if (t != nullptr) {
        tdestroy(t->by_address, free_loan);
        free(t);
    }
    return nullptr;
}

struct loan *loans_find(const struct loans *t, struct ip_prefix at)
{
    struct loan *const *node = tfind(&at, &t->by_address, compare);

    return node == nullptr ? nullptr : *node;
}

struct loan *loans_get(struct loans *t, struct ip_prefix at)
{
    struct loan *l = loans_find(t, at);

    if (l != nullptr) {
        return l;
    }
    l = calloc(1, sizeof *l);
    if (l == nullptr) {
        return nullptr;
    }
    l->at = at;
    if (tsearch(l, &t->by_address, compare) == nullptr) {
        free(l);
        return nullptr;
    }
    l->prev = t->n == 0 ? l : t->ring->prev;
    t->ring = t->n == 0 ? l : t->ring;
    l->next = t->ring;
    l->prev->next = l;
    l->next->prev = l;
    t->n++;
    return l;
}

void loans_remove(struct loans *t, struct loan *l)
{
    (void)tdelete(l, &t->by_address, compare);
    l->prev->next = l->next;
    l->next->prev = l->prev;
    if (t->ring == l) {
        t->ring = t->n == 1 ? nullptr : l->next;
    }
    t->n--;
    free_loan(l);
}

unsigned loans_count(const struct loans *t)
{
    return t->n;
}

const struct loan *loans_next(const struct loans *t, const struct loan *l)
{
    if (l == nullptr) {
        return t->ring;
    }
    return l->next == t->ring ? nullptr : l->next;
}

struct loan *loans_rotate(struct loans *t)
{
    struct loan *l = t->ring;

    t->ring = l->next;
    return l;
}

bool loans_keep_from(const struct loans *t, struct ip_prefix at, uint64_t client)
{
    const struct loan *l = loans_find(t, at);

    return l != nullptr && (l->is_declined || (l->is_spare && l->client != client));
}

/* ---- The stored form: the seed, perhaps MARK_PARTIAL, and for each loan what encode() writes */

constexpr int FLAG_SPARE = 1;
constexpr int FLAG_NOTED = 2;
constexpr int FLAG_ABANDONED = 4;
constexpr int FLAG_DECLINED = 8;
constexpr int MARK_PARTIAL = 128;

constexpr int FIXED_SIZE_MAX = 3 + IP6_SIZE + 3 * sizeof(uint64_t) + sizeof(uint32_t);

/* Returns whether the file must have @l: it is within a marked hold, or of a spare address. A spare
 * address stays its client's until each later start of the node knows what has become of it. */
static bool must_be_saved(const struct loan *l)
{
    return l->is_marked || l->is_spare;
}

static uint8_t flags_of(const struct loan *l)
{
    return (uint8_t)((l->is_spare ? FLAG_SPARE : 0) | (l->is_noted ? FLAG_NOTED : 0) |
                     (l->state == LOAN_ABANDONED ? FLAG_ABANDONED : 0) |
                     (l->is_declined ? FLAG_DECLINED : 0));
}

bool loans_have_saved(const struct loans *t, struct ip_prefix at, uint64_t client, bool is_spare)
{
    const struct loan *l = loans_find(t, at);

    if (l == nullptr || l->saved_in == 0 || !l->is_marked || l->client != client) {
        return false;
    }

    struct loan renewed = *l;

    renewed.state = LOAN_UNRECORDED;
    renewed.is_spare |= is_spare;
    return flags_of(&renewed) == flags_of(l);
}

void loans_set_partial(struct loans *t, bool is_partial)
{
    t->is_partial = is_partial;
}

bool loans_are_partial(const struct loans *t)
{
    return t->is_partial;
}

static void encode(struct writer *w, const struct loan *l)
{
    writer_u8(w, flags_of(l));
    writer_u8(w, l->at.length);
    writer_u8(w, l->at.network.n);
    writer_bytes(w, ip_bytes(&l->at.network));
    writer_u64(w, l->client);
    writer_u64(w, l->tags.mac);
    writer_u64(w, l->tags.circuit);
    writer_u32(w, (uint32_t)l->n_bind);
    writer_bytes(w, bytes_of(l->bind, l->n_bind));
}

int loans_encode(const struct loans *t, uint64_t seed, uint8_t **ret_bytes, size_t *ret_n)
{
    const struct loan *l = t->ring;
    size_t size = t->is_partial;

    for (unsigned i = 0; i < t->n; i++, l = l->next) {
        size += must_be_saved(l) ? FIXED_SIZE_MAX + l->n_bind : 0;
    }
    *ret_bytes = size == 0 ? nullptr : malloc(sizeof seed + size);
    *ret_n = 0;
    if (*ret_bytes == nullptr) {
        return size == 0 ? 0 : ERR_NOMEM;
    }

    struct writer w = writer_of(*ret_bytes, sizeof seed + size);

    writer_u64(&w, seed);
    if (t->is_partial) {
        writer_u8(&w, MARK_PARTIAL);
    }
    for (unsigned i = 0; i < t->n; i++, l = l->next) {
        if (must_be_saved(l)) {
            encode(&w, l);
        }
    }
    *ret_n = w.n;
    return 0;
}

/* Reads one loan from @r, and adds it as running @until. Returns 0, ERR_NOMEM or ERR_CORRUPT. */
static int decode(struct loans *t, struct reader *r, struct instant until)
{
    const unsigned flags = reader_u8(r);
    const uint8_t length = reader_u8(r);
    const struct bytes address = reader_take(r, reader_u8(r));
    const uint64_t client = reader_u64(r);
    const uint64_t mac = reader_u64(r);
    const uint64_t circuit = reader_u64(r);
    const struct bytes bind = reader_take(r, reader_u32(r));

    if (r->overrun || bind.n == 0 || (address.n != sizeof(uint32_t) && address.n != IP6_SIZE)) {
        return ERR_CORRUPT;
    }

    struct loan *l = loans_get(t, (struct ip_prefix){ ip_of_bytes(address), length });

    if (l == nullptr || l->bind != nullptr) {
        return l == nullptr ? ERR_NOMEM : ERR_CORRUPT;
    }
    l->bind = malloc(bind.n);
    if (l->bind == nullptr) {
        return ERR_NOMEM;
    }
    memcpy(l->bind, bind.at, bind.n);
    l->n_bind = bind.n;
    l->client = client;
    l->tags = (struct loan_tags){ mac, circuit };
    l->until = until;
    l->state = (flags & FLAG_ABANDONED) != 0 ? LOAN_ABANDONED : LOAN_UNRECORDED;
    l->is_spare = (flags & FLAG_SPARE) != 0;
    l->is_noted = l->is_uncertain = (flags & FLAG_NOTED) != 0;
    l->is_declined = (flags & FLAG_DECLINED) != 0;
    l->is_inherited = true;
    return 0;
}

int loans_decode(struct loans *t, struct bytes encoded, struct instant until, uint64_t *seed)
{
    struct reader r = reader_of(encoded);
    int rv = 0;

    *seed = encoded.n == 0 ? *seed : reader_u64(&r);
    t->is_partial = r.rest.n > 0 && r.rest.at[0] == MARK_PARTIAL;
    (void)reader_take(&r, t->is_partial);
    while (rv == 0 && r.rest.n > 0) {
        rv = decode(t, &r, until);
    }
    return rv;
}

/* ---- For a backup */

static bool is_missing_from_log(const struct loan *l, struct instant now)
{
    return l->state == LOAN_UNRECORDED && instant_before(now, l->until);
}

int loans_list_binds(const struct loans *t, struct instant now, uint8_t **ret_binds, size_t *ret_n)
{
    size_t size = 0;

    for (const struct loan *l = loans_next(t, nullptr); l != nullptr; l = loans_next(t, l)) {
        size += is_missing_from_log(l, now) ? sizeof(uint32_t) + l->n_bind : 0;
    }
    *ret_binds = size == 0 ? nullptr : malloc(size);
    *ret_n = 0;
    if (*ret_binds == nullptr) {
        return size == 0 ? 0 : ERR_NOMEM;
    }

    struct writer w = writer_of(*ret_binds, size);

    for (const struct loan *l = loans_next(t, nullptr); l != nullptr; l = loans_next(t, l)) {
        if (is_missing_from_log(l, now)) {
            writer_u32(&w, (uint32_t)l->n_bind);
            writer_bytes(&w, bytes_of(l->bind, l->n_bind));
        }
    }
    *ret_n = w.n;
    return 0;
}

int loans_list_saved_binds(struct bytes encoded, uint8_t **ret_binds, size_t *ret_n)
{
    struct loans *t = nullptr;
    uint64_t seed = 0;
    int r = loans_new(&t);

    if (r == 0) {
        r = loans_decode(t, encoded, INSTANT_NEVER, &seed);
    }
    if (r == 0) {
        r = loans_list_binds(t, (struct instant){}, ret_binds, ret_n);
    }
    (void)loans_free(t);
    return r;
}

/* ---- The lender */

bool lender_owns(const struct lender *l, const struct lease_period *t)
{
    return hold_is_lent_by(t, l->node, l->since);
}

bool lender_has_lent(const struct lender *l, struct ip_prefix at)
{
    const struct loan *loan = loans_find(l->loans, at);

    return loan != nullptr && loan->client == l->client;
}

bool lender_is_recording(const struct lender *l, struct ip_prefix at)
{
    const struct loan *loan = loans_find(l->loans, at);

    return loan != nullptr && loan->client == l->client && loan->state != LOAN_ABANDONED;
}

void lender_count(const struct lender *l, struct ip_prefix at, struct loan_counts *counts)
{
    const struct loan *loan = loans_find(l->loans, at);

    if (loan != nullptr && loan->state != LOAN_ABANDONED) {
        counts->of_mac += l->tags.mac != 0 && loan->tags.mac == l->tags.mac;
        counts->of_circuit += l->tags.circuit != 0 && loan->tags.circuit == l->tags.circuit;
    }
}

bool loan_counts_reach(struct loan_counts counts, const struct network_limits *limits)
{
    return (limits->leases_per_hardware > 0 && counts.of_mac >= limits->leases_per_hardware) ||
           (limits->leases_per_circuit > 0 && counts.of_circuit >= limits->leases_per_circuit);
}
