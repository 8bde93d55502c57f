#ifndef STORAGE_LEASE_HOLD_H
#define STORAGE_LEASE_HOLD_H

#include "base/ip.h"
#include "proto/command.h"
#include "storage/lease/period.h"
#include "storage/lease/run.h"

/*
 * The rules for marked holds, from which a node without quorum serves clients of both families
 * (docs/internals/PROTOCOL.md, Serving without quorum). Pure.
 *
 * A marked hold is open or closed. A node without quorum may give the address of an open hold to
 * its client at any time, so the majority cannot simply end it. It closes the hold instead, and
 * frees the address once every node has vouched that it does not use the hold (run.h).
 *
 *           Bind, or the leader        release, decline, move,          every node
 *           under `serve`              revocation, or need              has vouched
 *   plain ----------------------> open ------------------------> closed -------------> free
 *                                   ^------ Bind by its client ----'
 *
 * A standing hold is an open one that the leader extends: a reserved address for its last client,
 * a spare address for one run of a node, or a vacant hold.
 *
 * A vacant hold keeps a reserved address or prefix for a host that has not had it yet. Like a spare
 * address it has no client, and so has HOLD_SPARE too. Any node gives it, to that host alone.
 *
 * While a lasting run is signed on (run.h), each marked hold becomes lasting: time does not end it.
 * It stays so while it is marked, until the leader finds no such run any more.
 */

/* Returns whether @t is held for a client whose reservation now names another host. That host may
 * get the address by a handover. */
static inline bool hold_is_replaced(const struct lease_period *t, struct instant now)
{
    return (t->hold & HOLD_REPLACED) != 0 && lease_period_is_for_client(t, now);
}

/* Returns whether @t is a marked hold in which the log has no running lease and no quarantine. */
static inline bool hold_is_unleased(const struct lease_period *t, struct instant now)
{
    return lease_period_is_marked(t) && t->state != LEASE_DECLINED &&
           (lease_period_has_ended(t) || !instant_before(now, t->expires_at));
}

static inline bool hold_is_vacant(const struct lease_period *t)
{
    return (t->hold & HOLD_VACANT) != 0;
}

/* Returns the only node that may have lent the spare address @t, or 0 if @t is no spare address. */
static inline uint32_t hold_lender(const struct lease_period *t)
{
    return lease_period_is_spare(t) ? t->node : 0;
}

/* Returns whether @t was a spare address until a probe or an operator found it unfit. */
static inline bool hold_was_returned(const struct lease_period *t)
{
    return lease_period_is_spare(t) && t->state == LEASE_RELEASED;
}

/* Returns whether an operator can end the hold @t at the feature level @level. */
bool hold_is_revocable(const struct lease_period *t, unsigned level);

/*
 * Returns whether the revocation @how only closes the hold @t, and does not end it. An operator can
 * know that the client of a lease is gone, but not to whom a node without quorum gives an address
 * that has no lease.
 */
bool hold_outlasts(
    const struct lease_period *t, enum revocation how, unsigned level, struct instant now);

/* Returns the longest lease that a node without quorum gives within a marked hold. */
struct seconds hold_lease_max(void);

/* Returns the length of a standing hold. */
struct seconds hold_standing_time(struct seconds headroom);

/* Returns for how long a lasting hold stays open after its lease has ended. */
struct seconds hold_kept_time(void);

/* Returns the most spare addresses of a lasting run in one pool, unless `spare` is more. */
uint32_t hold_spares_max(void);

/* Keeps a marked hold of @old in @next, as a closed one. @next is the period that ends the lease
 * @old early. */
void hold_close(const struct lease_period *old, struct lease_period *next, struct instant now);

/* Lets the new lease @next inherit the hold of @old, if that is marked or revoked and has not
 * ended. The hold lasts at least as long as before, and a marked one becomes open. */
void hold_carry(const struct lease_period *old, struct lease_period *next, struct instant now);

/* Leaves the lasting hold of a regular client open after a RELEASE, because many hosts release
 * their lease each evening. @next is @old as the RELEASE has closed it. */
void hold_keep_open(const struct lease_period *old, struct lease_period *next, struct instant now);

/* Sets HOLD_REGULAR in @next if its client has come back after an absence. @next is a new lease or
 * a renewal of the client that @old names. */
void hold_note_return(
    const struct lease_period *old, struct lease_period *next, struct instant now);

/* Returns whether a loan that the client got at @lent_at may replace its lease @t of another
 * address. */
bool hold_yields_to_loan(const struct lease_period *t, struct instant lent_at);

/* Returns whether @t was closed before @vouched, the time up to which every node has vouched. */
bool hold_is_vouched(const struct lease_period *t, struct instant vouched);

/* Returns whether the lease that the log has promised is over, by any client's clock too. */
bool hold_promise_is_over(const struct lease_period *t, struct instant now);

/* Returns when the promise of the bound row @t has ended by any client's clock. */
struct instant hold_promise_end(const struct lease_period *t);

static inline bool hold_is_of_regular(const struct lease_period *t)
{
    return (t->hold & HOLD_REGULAR) != 0;
}

/* Returns until when the client of the ended lease @t is likely to return. The longer it had kept
 * renewing, the later that is. A regular client is awaited for at least hold_kept_time(), and a
 * guest that took one lease not at all. */
struct instant hold_awaited_until(const struct lease_period *t);

/* Returns whether @t is an open spare address of the run of @node that signed on at @since. */
bool hold_is_lent_by(const struct lease_period *t, uint32_t node, struct instant since);

/* Returns whether @t is a spare address of the cluster that this one has replaced by a restore or a
 * recovery, and is not free yet. */
bool hold_is_orphan(const struct lease_period *t);

/* Returns whether @t was a spare address of a replaced cluster, and is free now. */
static inline bool hold_was_orphan(const struct lease_period *t)
{
    return t->hold == HOLD_SPARE && t->node == 0 && !hold_was_returned(t);
}

/* An old claim: to whom a node of the cluster before a recovery may still give an address that is
 * free here. A higher value makes a conflict more likely. */
enum old_claim {
    OLD_CLAIM_NONE,
    OLD_CLAIM_UNKNOWN,    /* it was leased since the recovery, so its row no longer tells */
    OLD_CLAIM_OF_CLIENT,  /* to the client for which it was held at the recovery */
    OLD_CLAIM_OF_ANYBODY, /* to any new client: it was a spare address */
    OLD_CLAIMS,
};

/*
 * Returns to whom a node of the old cluster may still give the address of @t, after the recovery at
 * @since (0: no old node counts). Such a node keeps the spare addresses that it had, and the leases
 * that were held then. @is_own says that the row names this very client.
 *
 * Whatever chooses an address for a client asks this, and prefers the address with the lowest
 * result.
 */
enum old_claim hold_old_claim(const struct lease_period *t, struct instant since, bool is_own);

/* Returns whether @t is a spare address that a Bind of @origin may give to a client. */
bool hold_spare_admits(
    const struct lease_period *t,
    enum bind_source source,
    uint32_t origin,
    struct instant received_at);

/* Returns the client key or DUID of a spare address of @node that remembers no client, in the pool
 * that begins at @pool. It points into @buffer. */
constexpr int HOLD_SPARE_KEY_MAX = 2 + 4 + IP6_SIZE;

struct bytes hold_spare_key(uint32_t node, struct ip pool, uint8_t buffer[HOLD_SPARE_KEY_MAX]);

/* Returns whether @key names a client, and is no result of hold_spare_key() or
 * hold_vacant_key(). */
bool hold_key_is_of_client(struct bytes key);

/* The identifiers of the host of a vacant hold. Either may be empty, and in IPv4 the DUID is. */
struct hold_host {
    struct bytes mac, duid;
};

/* Returns the client key or DUID of a vacant hold for @host. It points into @buffer. */
struct bytes hold_vacant_key(struct hold_host host, uint8_t buffer[HOLD_SPARE_KEY_MAX]);

/* Returns whether @t, with the client key or DUID @key, is a vacant hold for @host. */
bool hold_awaits(const struct lease_period *t, struct bytes key, struct hold_host host);

/* The inputs of hold_tend(), besides the hold itself. */
struct hold_facts {
    struct instant now, vouched; /* cluster time; the time up to which every node has vouched */
    /* the end of its former holds, in which leases may run that nobody vouches for */
    struct instant former_end;
    /* the later of `former_end` and the end of the loans of ended runs; 0 below feature level 7 */
    struct instant quiet_at;
    /* the hold is unmarked only once all nodes have vouched for a time after this change of the
     * settings */
    struct instant settings_since;
    int64_t passed_ms; /* the length of the outages of all nodes since the last renewal */
    struct seconds headroom, probation; /* `probation` is the length of a quarantine */
    enum runs_kind runs;
    bool serves; /* its network has `without-quorum: serve` */
    /* it is to be a standing hold: the address is reserved for the row's client, or is a spare
     * address or vacant hold that is still wanted */
    bool is_standing;
    bool is_needed; /* for another client's reservation, or by its pool */
};

/* Takes the step that is due for the hold @t: marks, extends, closes, frees or unmarks it. Returns
 * false, with @t unchanged, if none is due. */
bool hold_tend(struct lease_period *t, const struct hold_facts *f);

#endif
