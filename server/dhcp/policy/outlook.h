#ifndef SERVER_POLICY_OUTLOOK_H
#define SERVER_POLICY_OUTLOOK_H

#include "storage/state/forecast.h"

/*
 * What the client of a lease would get under some settings, once it has renewed and started anew.
 *
 * Pure. v4/impact.h and v6/impact6.h work it out for one client alone. Whether a pool has room
 * depends on all of them, and is left to the review (server/manage/review/affected.h).
 */
enum outlook_way {
    OUTLOOK_UNANSWERED,
    OUTLOOK_IN_POOL,    /* it keeps its address, which takes room in a pool */
    OUTLOOK_KEEPS,      /* it keeps an address that no pool would give to another client */
    OUTLOOK_MOVES,      /* to what is reserved for it */
    OUTLOOK_NEEDS_POOL, /* it has to leave its address, and has no place yet */
    OUTLOOK_UNKNOWN,    /* its network awaits the value of a named prefix */
};

/* Where an address or prefix lies. Members that do not apply are nullptr. */
struct outlook_place {
    const struct class_set *pool; /* the classes of its pool; the pointer identifies the pool */
    const struct option_list *of_pool, *of_subnet;
    const struct subnet *subnet; /* of IPv4 */
};

enum outlook_kind { OUTLOOK_ADDRESS4, OUTLOOK_ADDRESS6, OUTLOOK_PREFIX };

struct outlook {
    enum outlook_way way;
    enum outlook_kind kind;
    const struct network *network; /* nullptr if it is unanswered */
    struct outlook_place place;
    /* In IPv4, the reservation holds only in the subnet `home`, and elsewhere the `global` one. */
    const struct reservation *reservation, *global;
    const struct subnet *home;
    const struct option_list *of_link; /* IPv6: the options of its link's subnet, or nullptr */
    struct class_set classes;
};

/* What a client gets of an option. */
enum outlook_value {
    OUTLOOK_NONE,
    OUTLOOK_WITHHELD, /* by `send: no` */
    OUTLOOK_OFF_LINK, /* a gateway that it cannot reach */
    OUTLOOK_GIVEN,
};

/* Return what the client of @o gets at its place under the settings @s. DHCPv6 has no gateway. */
enum outlook_value outlook_gateway(const struct settings *s, const struct outlook *o);
enum outlook_value outlook_dns(const struct settings *s, const struct outlook *o);

/*
 * Returns the classes in which a client is taken to be under context->map. They are those that it
 * would be in if it sent only what its lease stores: @likely. But if its address is from a pool for
 * the classes @pool of the current settings, it is in one of these, as far as that is @possible.
 */
struct class_set outlook_classes(
    const struct forecast_context *context,
    const struct class_set *pool,
    struct class_set likely,
    const struct class_set *possible);

#endif
