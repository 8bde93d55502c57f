#ifndef SERVER_CTL_SETUP_ROUTER_LISTS_H
#define SERVER_CTL_SETUP_ROUTER_LISTS_H

#include "server/manage/ctl/setup/question.h"

/*
 * What the old routers need for the address lists and queues of their leases. Each router gets all
 * of it, since either may route a client.
 *
 * A list is empty after a router's restart, until a node answers. If the firewall admits only a
 * list to the router itself, the owner could then not get in to start the node. So he is asked for
 * his own address, which gets a fixed entry, and leaves the pools.
 */

/* The command that names the nodes to a router. Their addresses must follow. */
#define ROUTER_LISTS_FORWARDER "/ip dns forwarders add name=leasehold dns-servers="

/* Adds the question for the owner's address if a rule needs it, and takes the answer. */
void router_lists_ask(struct asking *a);

/* Adds a warning if the answer gets no fixed entry, because a pool of @s has its address. */
void router_lists_warn(
    json_t *warnings, const struct plan *p, const struct settings *s, const json_t *answers);

/* Returns an array with the commands that follow ROUTER_LISTS_FORWARDER, and those of the queues.
 * They go by @s, which a person may have edited. @answers may be nullptr. */
json_t *router_lists_commands(
    const struct import_set *set, const struct settings *s, const json_t *answers);

#endif
