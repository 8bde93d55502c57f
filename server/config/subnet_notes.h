#ifndef CONFIG_SUBNET_NOTES_H
#define CONFIG_SUBNET_NOTES_H

#include "proto/settings.h"
#include "storage/settings/problem_list.h"

/*
 * Warns of each IPv4 subnet with a pool whose clients get no gateway or no DNS server. An option
 * that is withheld (`send: no`), or that a pool or a class sets, shows that the operator has
 * thought of it. IPv6 clients may learn both from router advertisements.
 */
void subnet_notes_collect(struct problem_list *found, const struct settings *s);

/* Warns of gateways that are outside their clients' subnet or are the virtual IP, and of DNS
 * servers on loopback. */
void subnet_notes_collect_faults(struct problem_list *found, const struct settings *s);

/* Warns of options that reach no client, because each subnet has its own. */
void subnet_notes_collect_useless(struct problem_list *found, const struct settings *s);

/* Warns of reservations of a gateway's address. */
void subnet_notes_collect_reserved(struct problem_list *found, const struct network_map *map);

/* Returns the options that give the client of @r a gateway of its own: those of @r, or of a class
 * that it assigns; or nullptr. */
const struct option_list *subnet_notes_own_gateway(
    const struct settings *s, const struct reservation *r);

/* Add the faults of one reservation outside the settings of @map; the second also that warning. */
void subnet_notes_faults_of_reservation(
    struct problem_list *found,
    const struct network_map *map,
    const struct operator_reservation *row);
void subnet_notes_of_reservation(
    struct problem_list *found,
    const struct network_map *map,
    const struct operator_reservation *row);

/* Returns false if the subnet, or a pool or reservation of it, has such a gateway. */
bool subnet_notes_reach_gateway(
    const struct settings *s, const struct network *network, const struct subnet *subnet);

#endif
