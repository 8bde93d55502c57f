#ifndef STORAGE_SETTINGS_NAMED_ADDRESSES6_H
#define STORAGE_SETTINGS_NAMED_ADDRESSES6_H

#include "base/arena.h"
#include "base/ip6.h"

struct network_map;

/* Named addresses6 - as named_addresses.h, for IPv6. All zero is an empty one. */
struct named_addresses6 {
    unsigned n;
    struct ip6 *at; /* sorted; one may stand there twice */
};

/*
 * Collects the addresses in the subnets of @map that the settings name: in an option, also in a URL
 * there, or as a service address. Returns 0 or ERR_NOMEM.
 */
int named_addresses6_init(
    struct named_addresses6 *ret_named, struct arena *arena, const struct network_map *map);

bool named_addresses6_has(const struct named_addresses6 *named, struct ip6 address);

#endif
