#ifndef STORAGE_SETTINGS_NAMES_H
#define STORAGE_SETTINGS_NAMES_H

#include "base/ip.h"
#include "storage/settings/network.h"

/* Names - what the settings say about names in DNS for a network */

/* Return the `names` of the network, else those of the top level. NULL: its clients get none. */
const struct names_settings *settings_names(const struct settings *s, const struct network *n);
const struct names_settings *network_map_names(
    const struct network_map *m, const struct network *n);

/* Return the network that has @a in a subnet, and its `names`; or NULL. */
const struct network *names_network_of(const struct network_map *m, struct ip a);
const struct names_settings *network_map_names_of(const struct network_map *m, struct ip a);

/* Returns the reservation that gives @a to its client, or NULL. */
const struct reservation *names_reservation_of(const struct network_map *m, struct ip a);

/* Count and return the subnets of @n, in which addresses have names; those of IPv4 come first. */
unsigned names_n_subnets(const struct network *n);
struct ip_prefix names_subnet(const struct network *n, unsigned i);

/* True when some network has names. Costs the same however many there are. */
bool network_map_has_names(const struct network_map *m);

/*
 * Returns the next `names` that count for some network, each once; NULL at the end. *@at begins as
 * 0. Several may have one zone, and then they have the same servers and key.
 */
const struct names_settings *settings_next_names(const struct settings *s, unsigned *at);

/* Returns the one of `records` with @name, which is in small letters and without the zone. */
const struct name_record *names_record(const struct names_settings *n, struct bytes name);

/* True when `never` has @label, which is in small letters. */
bool names_is_never(const struct names_settings *n, struct bytes label);

/* Returns how long others may keep the records of a lease that lasts for @lease. */
struct seconds names_ttl(const struct names_settings *n, struct seconds lease);

/* True for a domain name in small letters, without a dot at its end. */
bool names_is_domain(struct bytes name);

#endif
