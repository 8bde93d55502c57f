#ifndef REPLICATION_LEADERSHIP_H
#define REPLICATION_LEADERSHIP_H

#include <stdint.h>

/*
 * Leader preference: ranks the members as targets of a leadership transfer. Pure.
 *
 * The node that answers clients first proposes the most commands, and saves a round trip per lease
 * if it is the leader. So the node with the lowest delay thresholds is preferred, unless it is
 * leaving, serves fewer networks, or has a slow disk, which would delay every client. A wrong
 * choice costs milliseconds, never an entry, because Raft still runs an election.
 *
 * Only the leader sends DDNS updates, so a node that cannot sign them ranks below one that can,
 * unless the disk of that one would delay the clients.
 *
 * A witness ranks below every ready server that stays, unless it hears more voters. If the servers
 * are cut off from each other, only the witness can give both of them quorum, and the clients may
 * be on either side.
 */
constexpr int LEADERSHIP_UNSERVED_MS = 3600 * 1000; /* the cost of a network that is not served */
constexpr int LEADERSHIP_DISK_MS = 25;              /* margin: load alone adds this to a write */

struct leadership_candidate {
    uint32_t node;
    bool can_lead;          /* a voter whose status is fresh */
    bool is_ready;          /* reports that it has quorum and has caught up */
    bool is_leaving;        /* drained or stopping, or its disk is full or hangs */
    bool is_witness;        /* answers no clients, and may be far away */
    bool lacks_kerberos;    /* as leader, it would leave the DDNS updates waiting */
    unsigned n_silent;      /* voters that it does not hear; 0 in a cluster without a witness */
    unsigned write_ms;      /* duration of a write to its log; 0: not known */
    uint64_t cost_ms;       /* sum of its delay thresholds over all networks */
    uint64_t applied_index; /* as last reported */
};

/* Returns whether @a would be a better leader than @b, which may be the current one. Returns false
 * for equals. */
bool leadership_prefers(const struct leadership_candidate *a, const struct leadership_candidate *b);

/* Returns whether the leader @self should hand over to the preferable @successor at once, instead
 * of waiting to see whether that stays preferable. */
bool leadership_is_urgent(
    const struct leadership_candidate *self, const struct leadership_candidate *successor);

/* Returns the best candidate other than @self that can lead, or nullptr. Among equals, the one that
 * has applied the most wins. */
const struct leadership_candidate *leadership_successor(
    const struct leadership_candidate *c, unsigned n, uint32_t self);

#endif
