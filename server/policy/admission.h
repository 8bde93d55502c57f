#ifndef SERVER_POLICY_ADMISSION_H
#define SERVER_POLICY_ADMISSION_H

#include "base/instant.h"
#include "base/own.h"
#include "proto/dhcp/message.h"
#include "proto/peer.h"
#include "storage/lease/table.h"
#include "storage/settings/network.h"

/*
 * Admission - how many strangers are let into a network, so that a flood of them leaves room for
 * clients that are known, and for other strangers
 *
 * Counted by the second of cluster time. Every node counts the strangers that it hears, whoever
 * answers them, by the same rule: so the nodes agree as far as they hear the same, and a rate holds
 * for the cluster. Pure, of bounded memory.
 *
 * Strangers of one origin (their relay circuit; without one, the first octets of their hardware
 * addresses behind one relay or on the link) get at most three times what is left for all others,
 * and a quarter of a rate is kept for strangers that ask again: who invents clients goes on to the
 * next, and who wants an address waits for it.
 */
struct admission;

enum {
    ADMISSION_ORIGINS = 4096,    /* counted at a time: the smallest give way */
    ADMISSION_PREFIX_OCTETS = 3, /* of a hardware address: who made it */
    ADMISSION_PATIENT_MS = 1000, /* unanswered for as long: the client asks again */
    ADMISSION_OWN_SHARE = 3,     /* of an origin, times what is left */
    ADMISSION_PATIENT_SHARE = 4, /* one part in so many */
};

/* Strangers a second; 0 is no limit. */
struct admission_rates {
    uint32_t network, circuit, prefix;
};

/* The rates of @limits. @is_low: the pools are. */
struct admission_rates admission_rates_of(const struct network_limits *limits, bool is_low);

bool admission_is_limited(const struct admission_rates *rates);

struct stranger {
    unsigned network;     /* by its index in the settings */
    uint32_t relay;       /* a number for each; 0: none */
    struct bytes circuit; /* by the word of the relay; `at` NULL: it says none */
    const struct hardware *hardware;
    bool asks_again; /* unanswered for ADMISSION_PATIENT_MS */
};

/* @seed keeps strangers from choosing whom they are counted with. Returns 0 or ERR_NOMEM. */
int admission_new(struct admission **ret_admission, uint64_t seed);
struct admission *admission_free(struct admission *a);

/* Counts @s and lets it in, at @now in cluster time; false when it has to wait. */
bool admission_take(
    struct admission *a,
    const struct stranger *s,
    const struct admission_rates *rates,
    struct instant now);

DEFINE_FREEP(admission);

/*
 * Addresses in the pools of a subnet that anyone may get, and how many are held or in quarantine.
 */
struct pool_use {
    uint64_t size, used;
};

struct pool_use pool_use_of(
    const struct network_map *map, const struct lease_table *leases, const struct subnet *subnet);
void pool_use_add(
    struct pool_use *use, const struct pool_map *pool, const struct lease_table *leases);

enum {
    POOL_LOW_SLACK_PERCENT = 5
}; /* more free than the limit, before pools that were low are not */

/* True when the pools are low. @were: at the last look. Without pools, or limit, they never are. */
bool pool_use_is_low(struct pool_use use, uint32_t low_percent, bool were);

#endif
