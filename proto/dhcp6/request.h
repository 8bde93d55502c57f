#ifndef PROTO_DHCP6_REQUEST_H
#define PROTO_DHCP6_REQUEST_H

#include "proto/dhcp6/duid.h"
#include "proto/dhcp6/message.h"

/*
 * Request6 - what a client wants, read from its message (RFC 9915 16 and 18.2)
 *
 * Pure classification: no settings, no leases. All bytes are lent from the datagram, and the
 * message must stay in place as long as the request is used. The request itself may be copied.
 */
#define REQUEST6_KIND_MAP(X) \
    X(SOLICIT, "solicit")    \
    X(REQUEST, "request")    \
    X(CONFIRM, "confirm")    \
    X(RENEW, "renew")        \
    X(REBIND, "rebind")      \
    X(RELEASE, "release")    \
    X(DECLINE, "decline")    \
    X(INFORMATION_REQUEST, "information-request")

enum request6_kind {

#define X(id, name) REQUEST6_##id,
    REQUEST6_KIND_MAP(X)
#undef X
        REQUEST6_KIND_COUNT,
};

/* A reply has no room for more. What a message has beyond them is checked, and left out. */
enum {
    REQUEST6_IAS_MAX = 32,
    REQUEST6_ITEMS_MAX = 64, /* of all IAs together */
};

enum ia_kind {
    IA_ADDRESSES, /* IA_NA */
    IA_PREFIXES,  /* IA_PD */
};

/* The times that a client proposes are not read: a server ignores them (RFC 9915 25). */
struct request6_ia {
    enum ia_kind kind;
    uint32_t iaid;
    uint8_t first_item, n_items; /* in `items` of the request */
    uint8_t wished_length;       /* of the first prefix that is ::, a hint (RFC 8168); 0: none */
};

struct request6 {
    const struct message6 *message;
    enum request6_kind kind;
    struct bytes client;     /* a valid DUID; empty only in an INFORMATION-REQUEST */
    struct bytes server;     /* a valid DUID, or empty */
    uint32_t elapsed_ms;     /* option 8: up to 655 350; 0 without it */
    bool wants_rapid_commit; /* option 14 in a SOLICIT */
    struct bytes parameters; /* option 6 */
    struct bytes fqdn;       /* option 39, raw; {NULL, 0} without it */

    unsigned n_ias; /* in the client's order; of two with one kind and IAID the first */
    struct request6_ia ias[REQUEST6_IAS_MAX];

    /* What the IAs name: addresses with a length of 128, or prefixes, which are cut to their length
     * of 1 to 128. None is ::, and none is twice in an IA. */
    unsigned n_items;
    struct prefix6 items[REQUEST6_ITEMS_MAX];
};

/* The reasons why a message asks for nothing that can be answered. All are dropped and counted. */
enum request6_outcome {
    REQUEST6_UNKNOWN_TYPE = 1, /* the message type is not one that a client sends */
    REQUEST6_MALFORMED,        /* a length in an IA points beyond it, or a DUID is none */
    REQUEST6_NO_CLIENT,        /* there is no client DUID */
    REQUEST6_NO_SERVER,        /* the message must name a server and does not */
    REQUEST6_NAMES_SERVER,     /* the message is for all servers, and yet it names one */
    REQUEST6_HAS_IA,           /* an INFORMATION-REQUEST asks for a lease */
};

/* Reads @m into *@ret_request. Returns 0 or a request6_outcome. Whose the server DUID is, and
 * whether the message may have come as it did, is for the caller to judge. */
int request6_of(const struct message6 *m, struct request6 *ret_request);

/* Finds the kind of a message of @type, also of one that is refused. False: no client sends it. */
bool request6_kind_of(uint8_t type, enum request6_kind *ret_kind);

/* Lends the `n_items` of @ia. */
const struct prefix6 *request6_items(const struct request6 *q, const struct request6_ia *ia);

/* True when @code is in the list of what the client asks for (option 6). */
bool request6_asks_for(const struct request6 *q, uint16_t code);

/* Returns "solicit", "request", ...: for logs and metric labels. */
const char *request6_kind_name(enum request6_kind kind);

#endif
