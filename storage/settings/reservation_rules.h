#ifndef STORAGE_SETTINGS_RESERVATION_RULES_H
#define STORAGE_SETTINGS_RESERVATION_RULES_H

#include "storage/lease/table.h"
#include "storage/lease6/judge.h"

/*
 * Reservation rules - decides whether a reservation can be put beside the settings. Pure.
 *
 * Apply asks them, and has the last word; so does the code that explains a refusal to people.
 */
enum reservation_fault {
    RESERVATION_FITS = 0,
    RESERVATION_NO_SUBNET, /* its address is in no subnet of the settings, or it names none */
    RESERVATION_UNSOUND,   /* by itself; `text` says how */
    RESERVATION_TOO_MANY,  /* there are RESERVATIONS_MAX */
    RESERVATION_ADDRESS_RESERVED, /* by `other` */
    RESERVATION_CLIENT_RESERVED,  /* the client has `other` in the subnet */
    RESERVATION_ADDRESS_LEASED,   /* `lease`, of another client, holds the address */
};

enum { RESERVATION_TEXT_MAX = 200 };

struct reservation_verdict {
    enum reservation_fault fault;
    const struct reservation *other;
    uint64_t other_id;  /* 0: it is of the settings */
    struct lease lease; /* of IPv6: only its hardware address, its DUID as the key, and its hold */
    bool is_of_ipv6;    /* the fault is */
    struct prefix6 what6; /* that is reserved or leased then */
    char text[RESERVATION_TEXT_MAX];
};

/*
 * Judges @row before it is put; a former row with its id is not in its way. @level: the feature
 * level in force (struct lease_client).
 */
struct reservation_verdict reservation_judge(
    const struct ground6 *ground,
    const struct lease_table *leases,
    const struct operator_reservation *row,
    unsigned level);

/* True when @row goes with @map, new settings with nothing beside them yet. Ignores leases. */
bool reservation_goes_with(
    const struct network_map *map,
    const struct operator_reservation *row,
    struct reservation_verdict *ret_verdict);

/* Returns the first of @kept, from *@cursor on, that does not go with @map, as above; or NULL. */
const struct operator_reservation *reservation_misfit(
    const struct network_map *map,
    const struct reservation_table *kept,
    unsigned *cursor,
    struct reservation_verdict *ret_verdict);

/*
 * Finds the network of @r, which is for IPv6 alone and names none: that of an address or a prefix,
 * else the only one with IPv6. NULL: nothing tells.
 */
const struct network *reservation6_network(
    const struct network_map *map, const struct reservation *r);

/* Checks @r by itself. False with a sentence in @text, which has RESERVATION_TEXT_MAX bytes. */
bool reservation_check(
    const struct settings *settings,
    const struct subnet *s,
    const struct reservation *r,
    char *text);

#endif
