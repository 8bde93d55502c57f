#ifndef STORAGE_SETTINGS_NAMES_H
#define STORAGE_SETTINGS_NAMES_H

#include "base/ip.h"
#include "storage/settings/network.h"

/* Lookups in the `names` settings, which configure the DNS names of clients and DDNS. */

/* Return the `names` of the network, else the global ones; nullptr if its clients get no DNS
 * names. */
const struct names_settings *settings_names(const struct settings *s, const struct network *n);
const struct names_settings *network_map_names(
    const struct network_map *m, const struct network *n);

/* Return the network with a subnet that contains @a, or that network's `names`; nullptr if none. */
const struct network *names_network_of(const struct network_map *m, struct ip a);
const struct names_settings *network_map_names_of(const struct network_map *m, struct ip a);

/* Returns the reservation that assigns @a, or nullptr. */
const struct reservation *names_reservation_of(const struct network_map *m, struct ip a);

/* Return the number of subnets of @n in both families, and subnet @i. IPv4 subnets come first,
 * and deprecated ones last. */
unsigned names_n_subnets(const struct network *n);
struct ip_prefix names_subnet(const struct network *n, unsigned i);

/* Returns true if any network has DNS names. Takes constant time. */
bool network_map_has_names(const struct network_map *m);

/*
 * Iterates over the `names` that are in effect for some network, each once. Start with *@at = 0.
 * Returns nullptr at the end. Several may have the same zone; they then have the same servers and
 * key.
 */
const struct names_settings *settings_next_names(const struct settings *s, unsigned *at);

/* Returns the static record with @name (lowercase, relative to the zone), or nullptr. */
const struct name_record *names_record(const struct names_settings *n, struct bytes name);

/* Returns true if the lowercase @label is in the setting `never`, which lists names that no client
 * gets. */
bool names_is_never(const struct names_settings *n, struct bytes label);

/* Returns the TTL of the DNS records for a lease time of @lease. */
struct seconds names_ttl(const struct names_settings *n, struct seconds lease);

/* Returns true for a valid lowercase domain name without a trailing dot. */
bool names_is_domain(struct bytes name);

constexpr int NAMES_ACCOUNT_MAX = 254; /* with its NUL */

/* Writes the Kerberos account @text, "user@domain", with the domain in lower case. Returns false if
 * @text is no such account. */
[[nodiscard]] bool names_parse_account(struct bytes text, char out[NAMES_ACCOUNT_MAX]);

#endif
