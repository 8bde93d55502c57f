#ifndef STORAGE_LEASE6_CHOOSE_H
#define STORAGE_LEASE6_CHOOSE_H

#include "storage/lease6/judge.h"

/*
 * Choice6 - chooses the address of an IA in a subnet, or its prefix in a network
 *
 * The first of these that the log would bind (judge.h):
 * 1. what is reserved for the client;
 * 2. what the IA has in a pool that admits it, the newest first;
 * 3. what the client names;
 * 4. what the IA had last, unless the client asks for another length and a pool comes nearer;
 * 5. something free. Pools go by the length that the client asks for: that one, then the shorter
 *    ones, then the longer ones, the nearest first (RFC 8168 3.2). Among equals, those for the
 *    client's classes go first. What another client had is taken when nothing else is left there;
 * 6. at a limit, the last lease of its MAC address or its circuit.
 *
 * What another IA holds is chosen only if `may_take_over` agrees.
 *
 * In a pool, the candidates are hashes of the client with the address key (RFC 7943). After
 * CHOICE6_HASHES in vain, the free slots follow from the first hash on. Pure: all nodes with the
 * same rows choose the same.
 */
enum {
    CHOICE6_HASHES = 4,
    CHOICE6_PASSED_MAX = 65536, /* free slots of one pool that may be reserved, blocked or kept */
};

struct choice6_request {
    struct ia_place ia;
    const struct class_set *classes; /* the client's */
    struct bytes address_key;
    struct prefix6 wanted;  /* what it names; with the address ::, a length alone; zero: nothing */
    uint8_t hint;           /* the length that it asks for beside that; 0: that of `wanted` */
    uint8_t length_to_beat; /* only a length nearer to the one it asks for will do; 0: any */
    /* True for what is to be passed over, in each of the steps; may be NULL. */
    bool (*is_kept)(void *data, struct prefix6 p);
    /* Is asked about a lease that the log would hand over (`is_passed`), and is also told of a
     * reserved one that it would not. NULL: nothing is taken over. */
    bool (*may_take_over)(void *data, const struct verdict6 *v);
    void *data;
};

enum choice6_source {
    CHOICE6_RESERVATION,
    CHOICE6_CURRENT,
    CHOICE6_WANTED,
    CHOICE6_REMEMBERED,
    CHOICE6_NEW,
    CHOICE6_AT_LIMIT,
};

struct choice6 {
    struct prefix6 prefix;
    enum choice6_source source;
    struct verdict6 verdict; /* with `has_other`, the item of Bind6 must say what becomes of that */
};

/*
 * Returns DONE; UNAVAILABLE when nothing is free; BLOCKED for a blocked client; or LIMITED, and the
 * verdict tells the limit.
 */
enum outcome lease6_choose(
    const struct ground6 *g, const struct choice6_request *request, struct choice6 *ret_choice);

#endif
