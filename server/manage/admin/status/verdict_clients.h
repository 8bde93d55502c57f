#ifndef SERVER_ADMIN_STATUS_VERDICT_CLIENTS_H
#define SERVER_ADMIN_STATUS_VERDICT_CLIENTS_H

#include "base/strbuf.h"
#include "server/manage/admin/status/advice.h"

/* Words what the judged networks mean for clients. Pure. */

struct clients_verdict {
    const char *sentence;
    bool are_served;   /* nothing is known to keep a client from its address */
    bool are_seen;     /* requests have arrived from every network */
    bool may_have_gap; /* the only relay of some network may have failed with a node */
    bool has_gap;      /* those of some network get no address, as far as this node knows */
};

struct clients_verdict verdict_clients(
    const struct status *status, struct arena *arena, struct instant now);

/* Writes "lan and guests", or "7 networks". */
void verdict_put_networks(struct strbuf *t, const struct status_texts *networks);

/* Returns the nodes that answer first in some network because another one is away. */
struct advice_nodes verdict_stand_ins(const struct status *status);

#endif
