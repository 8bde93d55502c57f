#ifndef SIM_KEPT_H
#define SIM_KEPT_H

#include "sim/world.h"
#include "storage/store.h"

/*
 * With --serve, checks after each log entry that no hold of either family ends while a client uses
 * its address, or while a running node could serve from it. So a run fails as soon as an address
 * could go to a second client, whether or not one asks for it.
 *
 * PROTOCOL.md names the exception: a handover does not wait for a node that is cut off, and its
 * probe does not cross the cut. So a lease is "exposed" if it is from a node without quorum, or if
 * its client has missed a probe. The client drops such a lease when that is handed over. Likewise,
 * a vacant hold cannot tell two hosts behind one MAC address apart: its first Bind counts as a
 * handover from the other one, and until then the guest takes it from no node without quorum.
 */
/* in place of a client's number: held for whoever it is lent to */
constexpr int KEPT_SPARE = 0x10000;

/* Starts afresh, also after a restore or a recovery. */
void kept_begin(struct world *w);

/* Checks @s, the first store to have applied an entry. */
void kept_check_entry(const struct store *s);

/* Returns whom a row with the period @t and the client @client keeps its address for; 0: nobody. */
unsigned kept_for(const struct lease_period *t, unsigned client);

/* Returns when the hold @t ends by time, which a lasting one never does. */
struct instant kept_end(const struct lease_period *t);

/* Returns whether @address is a spare one. The leader may take one that is on offer. */
bool kept_is_spare(struct ip4 address);

/* Returns the true time at which the last hold of @address ended; 0: never. The row of one that
 * was freed shows only when it was closed. */
int64_t kept_until(struct ip4 address);

/* Returns whether another bound lease of @client keeps its next MAC address from getting @address:
 * one that is held longer goes first, and one that is on offer looks like a clone's. */
bool kept_has_rival(unsigned client, struct ip4 address);

/* Returns whether the log has a closed hold of @client, in one family, that it has not released. */
bool kept_has_ended_early(unsigned client, bool is_ipv6);

/* Returns @address in the form in which this module takes it. */
struct prefix6 kept_prefix_of(struct ip4 address);

/* Returns true if @p was handed over from @client in an entry that a node without quorum lacks.
 * @alone_at is its node_alone_at(). The client then ignores its reply. */
bool kept_excuses(struct prefix6 p, unsigned client, uint64_t alone_at);

/* The operator frees the leases of @client by force, and answers for it that the host is gone. */
void kept_note_scrapped(unsigned client);

struct kept_counts {
    unsigned closed, freed, spares_bound, excused;
};

/* Return the counts since the last call of the second. */
struct kept_counts kept_peek_counts(void);
struct kept_counts kept_take_counts(void);

#endif
