#ifndef IMPORT_RSC_SCRIPT_H
#define IMPORT_RSC_SCRIPT_H

#include <jansson.h>
#include <stdio.h>

#include "proto/settings.h"
#include "server/import/rsc_charset.h"

/* Writes reservations as a script of static leases for RouterOS. */
struct rsc_script {
    FILE *to;
    FILE *notes;            /* gets what RouterOS cannot express, such as DUIDs and host names */
    const char *const *map; /* the values of --map, each "SERVER=NETWORK" */
    unsigned n_map;
    const struct address_lists *lists; /* of the settings */
    struct rsc_charset *charset;
    /* private */
    json_t *options; /* the name of each option's entry */
    unsigned n_lines;
    bool is_at_options;
};

struct rsc_host {
    const struct reservation *value;
    struct bytes network; /* empty for a global reservation */
    bool is_ipv6_alone;
};

/* Sorts the @n @hosts by address, and writes them. */
void rsc_script_write(struct rsc_script *s, struct rsc_host *hosts, size_t n);

/* Returns the command that puts an IPv4 @address on the list @name for good. Here and below, @name
 * is in the router's encoding, and the result is nullptr when out of memory. */
json_t *rsc_script_fixed_entry(struct bytes name, const char *address, const char *comment);

/* Returns an array with a command for each family, by which the list @name follows @dns_name. */
json_t *rsc_script_follow_list(struct bytes name, const char *dns_name);

#endif
