#include "server/services/dns/name_transfer.h"

#include <stdlib.h>

#include "base/array.h"
#include "base/err.h"
#include "base/hash.h"
#include "storage/store_names.h"

/* The addresses of a name are probed for two seconds, by ARP, Neighbor Solicitation or ping. */

constexpr int CONFLICT_AGE_MAX_MS = 30000; /* a new leader handles conflicts up to this age */
constexpr int PROPOSE_MS = 5000;
constexpr int RECORDS = 4096;

static_assert(NAME_TRANSFER_PROBES_MAX >= NAME_ADDRESSES_MAX, "every look can begin");

enum presence { PRESENCE_UNKNOWN, PRESENCE_SILENT, PRESENCE_ANSWERS };

/* The probes for one name conflict. The arrays have the owners, then possibly the claimant. */
struct inquiry {
    struct name_transfer *all; /* nullptr: this slot is free */
    struct name_probe conflict;
    struct instant began; /* cluster time */
    bool probes_client;
    unsigned n_probing;
    enum presence found[NAME_ADDRESSES_MAX + 1];
    struct probe probes[NAME_ADDRESSES_MAX + 1];
    struct proposal proposal;
};

/* What the leader remembers about an address, until another one with the same hash evicts it. */
struct record {
    struct ip address;
    bool has_lost_name;        /* by not answering a probe, and has not answered since */
    struct instant paid_until; /* each probe for a renewal adds NAME_TRANSFER_RENEWAL_MS */
};

struct name_transfer {
    const struct store *store;
    struct name_transfer_ops ops;
    uint64_t cursor;
    unsigned n_probing;
    struct inquiry inquiries[NAME_TRANSFER_PROBES_MAX];
    struct record records[RECORDS];
};

int name_transfer_new(
    struct name_transfer **ret_transfer,
    const struct store *store,
    const struct name_transfer_ops *ops)
{
    struct name_transfer *f = calloc(1, sizeof *f);

    if (f == nullptr) {
        return ERR_NOMEM;
    }
    f->store = store;
    f->ops = *ops;
    *ret_transfer = f;
    return 0;
}

struct name_transfer *name_transfer_free(struct name_transfer *f)
{
    free(f);
    return nullptr;
}

static struct record *slot_of(struct name_transfer *f, struct ip address)
{
    return &f->records[hash64(ip_bytes(&address), 0) % RECORDS];
}

static struct record *record_of(struct name_transfer *f, struct ip address)
{
    struct record *r = slot_of(f, address);

    if (!ip_equal(r->address, address)) {
        *r = (struct record){ .address = address };
    }
    return r;
}

static bool has_lost_name(struct name_transfer *f, struct ip address)
{
    return ip_equal(slot_of(f, address)->address, address) && slot_of(f, address)->has_lost_name;
}

static void trust(struct name_transfer *f, struct ip address)
{
    slot_of(f, address)->has_lost_name &= !ip_equal(slot_of(f, address)->address, address);
}

/* The log refuses the command if the holder or the claimant has been active since the probe. */
static void on_result(struct proposal *p, const struct result *result)
{
    struct inquiry *s = p->data;

    for (unsigned i = 0; result->outcome == OUTCOME_DONE && i < s->conflict.n_owners; i++) {
        record_of(s->all, s->conflict.owners[i])->has_lost_name = true;
    }
    s->all = nullptr;
}

static bool is_gone(const struct inquiry *s, unsigned i)
{
    enum presence of_ipv4 = s->found[s->conflict.covered_by[i]];
    enum presence found = s->found[i] == PRESENCE_UNKNOWN ? of_ipv4 : s->found[i];

    return found == PRESENCE_SILENT && of_ipv4 != PRESENCE_ANSWERS &&
           !(s->conflict.is_renewal && has_lost_name(s->all, s->conflict.owners[i]));
}

/* Reduces the owners to those that lose the name. Returns true if the name is to move. */
static bool conclude(struct inquiry *s)
{
    struct name_probe *conflict = &s->conflict;
    unsigned n_all = conflict->n_owners;
    unsigned n_gone = 0;

    for (unsigned i = 0; i < n_all; i++) {
        if (is_gone(s, i)) {
            conflict->owners[n_gone++] = conflict->owners[i];
        }
    }
    conflict->n_owners = n_gone;
    conflict->at = s->began;
    return !conflict->is_return && n_gone >= (conflict->is_own ? 1 : n_all) &&
           (!s->probes_client || s->found[n_all] == PRESENCE_ANSWERS);
}

static bool propose(struct inquiry *s)
{
    const struct name_transfer_ops *ops = &s->all->ops;
    struct name_probe_buffer buffer;
    struct command c = { .kind = COMMAND_TAKE_NAME };

    c.take_name = name_probe_command(&s->conflict, &buffer);
    s->proposal = (struct proposal){ .done = on_result, .data = s };
    return ops->propose(ops->data, &s->proposal, &c, PROPOSE_MS) == 0;
}

static struct ip probed_address(const struct inquiry *s, size_t i)
{
    return i < s->conflict.n_owners ? s->conflict.owners[i] : s->conflict.address;
}

static void on_probed(struct probe *p, const struct probe_result *found)
{
    struct inquiry *s = p->data;
    size_t i = (size_t)(p - s->probes);
    const bool is_ping = p->kind == PROBE_ICMP || p->kind == PROBE_ICMP6;

    s->all->n_probing--;
    if (found->is_in_use) {
        s->found[i] = PRESENCE_ANSWERS;
        trust(s->all, probed_address(s, i));
    } else if (
        !found->was_cut && !found->is_inconclusive && !(is_ping && s->conflict.is_unrelated)) {
        s->found[i] = PRESENCE_SILENT;
    }
    if (--s->n_probing == 0 && !(conclude(s) && propose(s))) {
        s->all = nullptr;
    }
}

static void begin(struct name_transfer *f, struct inquiry *s, const struct name_probe *conflict)
{
    *s = (struct inquiry){
        .conflict = *conflict,
        .began = f->ops.cluster_time(f->ops.data),
        .probes_client = !conflict->is_own && has_lost_name(f, conflict->address),
    };
    for (unsigned i = 0; i < conflict->n_owners + s->probes_client; i++) {
        s->probes[i] = (struct probe){
            .wait_ms = NAME_TRANSFER_WAIT_MS,
            .every_ms = NAME_TRANSFER_WAIT_MS / NAME_TRANSFER_ATTEMPTS,
            .done = on_probed,
            .data = s,
        };
        s->n_probing += f->ops.probe(f->ops.data, probed_address(s, i), &s->probes[i]);
    }
    f->n_probing += s->n_probing;
    s->all = s->n_probing > 0 ? f : nullptr;
}

/* Returns true, and charges the rate limit, if a renewal may probe. Half of the concurrent probes
 * are reserved for new leases. */
static bool admit_renewal(
    struct name_transfer *f, const struct name_probe *conflict, struct instant now)
{
    if (f->n_probing > 0 && f->n_probing + conflict->n_owners >= NAME_TRANSFER_PROBES_MAX / 2) {
        return false;
    }

    struct record *r = record_of(f, conflict->owners[0]);
    struct instant from = instant_before(now, r->paid_until) ? r->paid_until : now;

    if (from.ms - now.ms > (int64_t)(NAME_TRANSFER_RENEWAL_BURST - 1) * NAME_TRANSFER_RENEWAL_MS) {
        return false;
    }
    r->paid_until = instant_add_ms(from, NAME_TRANSFER_RENEWAL_MS);
    return true;
}

/* Returns the inquiry of another claimant of the same name, or nullptr. */
static struct inquiry *find_competitor(struct name_transfer *f, const struct name_probe *conflict)
{
    FOREACH(s, f->inquiries, NAME_TRANSFER_PROBES_MAX) {
        if (s->all != nullptr && !s->conflict.is_own && !conflict->is_own &&
            ip_equal(s->conflict.owners[0], conflict->owners[0])) {
            return s;
        }
    }
    return nullptr;
}

/* Of several claimants the first one wins, unless its interface has started again with a new lease.
 * Returns false if it is too late to change @s, so that @conflict has to wait for its end. */
static bool compete(struct inquiry *s, const struct name_probe *conflict)
{
    if (conflict->is_renewal || conflict->interface == 0 ||
        conflict->interface != s->conflict.interface) {
        return true;
    }
    if (s->n_probing == 0 || s->probes_client) {
        return false;
    }
    s->conflict.address = conflict->address;
    s->conflict.version = conflict->version;
    s->conflict.is_renewal = false;
    return true;
}

static struct inquiry *free_inquiry(struct name_transfer *f)
{
    FOREACH(s, f->inquiries, NAME_TRANSFER_PROBES_MAX) {
        if (s->all == nullptr) {
            return s;
        }
    }
    return nullptr;
}

void name_transfer_tick(struct name_transfer *f)
{
    struct name_probe conflict;

    if (!f->ops.is_leader(f->ops.data)) {
        f->cursor = 0;
        return;
    }

    struct instant now = f->ops.cluster_time(f->ops.data);

    for (uint64_t next = f->cursor; store_next_name_probe(f->store, &next, &conflict);
         f->cursor = next) {
        struct inquiry *competitor = find_competitor(f, &conflict);
        struct inquiry *s = free_inquiry(f);

        if (!conflict.is_renewal) {
            trust(f, conflict.address);
        }
        if (now.ms - conflict.at.ms > CONFLICT_AGE_MAX_MS) {
            continue;
        }
        if (competitor != nullptr && !compete(competitor, &conflict)) {
            return;
        }
        if (competitor != nullptr ||
            (conflict.is_renewal && (s == nullptr || !admit_renewal(f, &conflict, now)))) {
            continue;
        }
        if (s == nullptr || f->n_probing + conflict.n_owners > NAME_TRANSFER_PROBES_MAX) {
            return; /* retried at the next tick */
        }
        begin(f, s, &conflict);
    }
}
