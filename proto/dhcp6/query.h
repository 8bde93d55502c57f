#ifndef PROTO_DHCP6_QUERY_H
#define PROTO_DHCP6_QUERY_H

#include "base/instant.h"
#include "proto/dhcp6/message.h"

/*
 * Query6 - what a requestor asks about leases (RFC 5007, RFC 5460, RFC 7653)
 *
 * All bytes are lent from the message.
 */
enum query6_type {
    QUERY6_BY_ADDRESS = 1,
    QUERY6_BY_CLIENT = 2,
    QUERY6_BY_RELAY_ID = 3, /* this one and the next two need TCP */
    QUERY6_BY_LINK = 4,
    QUERY6_BY_REMOTE_ID = 5,
};

struct query6 {
    uint32_t xid;
    bool is_active;
    struct bytes requestor; /* its DUID */
    struct bytes server;    /* empty: any */
    enum status6 flaw;      /* Success: none, and the members below are set */
    enum query6_type type;  /* an active one without a query is by link */
    struct ip6 link;        /* IP6_ANY: all links */
    struct ip6 address;
    struct bytes id;           /* of the client, the relay or the remote end */
    struct bytes requested[2]; /* the Option Request options inside the query, and beside it */
    bool has_start;
    struct instant start, end; /* wall time; 0 and never, if it names none */
};

/* Reads a LEASEQUERY or ACTIVELEASEQUERY. False: it is to be dropped (RFC 5007, 4.2.1). */
bool query6_read(const struct message6 *m, struct query6 *ret_query);

bool query6_asks_for(const struct query6 *q, uint16_t code);

/* Writes the header of the first answer to @q, with both DUIDs. */
void query6_put_reply(struct writer *out, const struct query6 *q, struct bytes server);

void query6_put_base_time(struct writer *out, struct instant at);

#endif
