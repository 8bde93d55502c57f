#ifndef SIM_MEMBERS_H
#define SIM_MEMBERS_H

#include "base/ip4.h"
#include "sim/world.h"

/*
 * Membership changes: in half of the seeds, nodes come and go while faults happen.
 *
 * Nodes join as voters or stand-bys, are removed, fail for good and are replaced under a new
 * number, are drained and resumed, and get the leadership transferred. The module has its own
 * random generator, so it does not disturb the other seeds.
 */
void members_begin(struct world *w);
void members_end(struct world *w); /* no further changes, and no node stays drained */

/* For a scenario without members_begin(): forget the last run; and, once in a run, add a node,
 * or remove node @number and add a new one. */
void members_reset(void);
void members_grow(struct world *w);
void members_exchange(struct world *w, unsigned number);

/* Starts a new node, and requests that it joins. */
void members_add(struct world *w, bool is_standby);

/* Requests the promotion (@votes) or demotion of a node that has joined. Returns false if there is
 * none left to change. */
bool members_let_vote(struct world *w, bool votes);

/* Checks, some time after members_end(), that every node has the requested membership. */
void members_check(const struct world *w);

/* Returns true if the leader has the requested membership, and every member has a complete log. */
bool members_are_settled(const struct world *w);

/* Notes that a client requests the offer of @server_id. A node that was removed meanwhile is no
 * member, so one that has restarted since may report it as a rogue server. */
void members_note_selection(struct world *w, struct ip4 server_id);

unsigned members_count(void);             /* returns the number of changes begun */
bool members_is_removed(unsigned number); /* its removal was requested */

#endif
