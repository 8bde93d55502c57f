#ifndef SIM_ONE_RULE_H
#define SIM_ONE_RULE_H

#include "sim/lan.h"
#include "sim/node.h"

/*
 * One rule - an address is given to a client only after a majority of the nodes has stored it
 *
 * Notes which Binds the log has accepted, and what a majority has stored of each address. An ACK is
 * covered by such a Bind on the disks of a majority, or by what is left of its client's hold.
 */
struct one_rule;

struct one_rule *one_rule_new(struct world *w);
struct one_rule *one_rule_free(struct one_rule *r);

/* @n, node @number, has done something, and perhaps applied entries; or it is down. */
void one_rule_look(struct one_rule *r, unsigned number, const struct node *n, bool has_applied);
void one_rule_forget_node(struct one_rule *r, unsigned number);

/*
 * True when @reply to what the node got at @asked_at promises nothing that a majority has not
 * stored.
 */
bool one_rule_covers(const struct one_rule *r, struct bytes reply, int64_t asked_at);

/* A majority has stored for @client that it has @address, and had when it asked at @asked_at. */
bool one_rule_gives(
    const struct one_rule *r, unsigned client, struct ip4 address, int64_t asked_at);

/* The entry @index lies on the disks of a majority. */
bool one_rule_is_stored(const struct one_rule *r, uint64_t index);

/*
 * The latest that the next entry can say: whoever leads goes on from the last entry that it has
 * applied, by a clock that counts no time in which it was down.
 */
struct instant one_rule_cluster_time(const struct one_rule *r);

#endif
