#ifndef IMPORT_RSC_PARTS_H
#define IMPORT_RSC_PARTS_H

#include "server/import/import.h"
#include "server/import/plan/match.h"
#include "server/import/plan/options.h"
#include "server/import/rsc/text.h"

/*
 * Import of RouterOS - what its files share, and nobody else
 *
 *   rsc.c      the file into records
 *   server.c   servers: networks here
 *   network.c  networks: subnets here
 *   pool.c     pools
 *   options.c  DHCP options and their sets
 *   matcher.c  matchers: classes here
 *   lease.c    static leases
 *   server6.c  DHCPv6 servers with their pools and options
 *   binding.c  static bindings of DHCPv6
 *
 * The file is read whole into records first, because servers, pools and networks refer to each
 * other by name and by address, in any order.
 */
struct rsc_record {
    struct rsc_record *next;
    struct rsc_command command;
    struct ip4_prefix prefix; /* of its address */
    bool has_prefix;
    struct plan_scope *gives;       /* of a network: what it gives its clients, once that is read */
    const char *class_without_pool; /* of a matcher whose clients get reserved addresses alone */
};

struct rsc_import {
    struct plan *plan;
    const struct import_options *options;
    bool is_version_6;     /* of the export, or older: what it does not say has other defaults */
    bool has_short_leases; /* their time was 10m by itself before version 7.9 */
    struct rsc_record *pools, *servers, *networks, *leases, *dhcp_options, *option_sets;
    struct rsc_record *matchers, *vendor_classes, *addresses, *dns;
    struct rsc_record *pools6, *servers6, *bindings, *options6, *option_sets6, *addresses6;
    struct name_index networks6; /* of the second plan, by the names of their servers */
    struct name_index servers_by_name, networks_by_server; /* records, and networks of the plan */
    struct prefix_index networks_by_prefix;                /* records */
};

/* The value of @key as text; NULL when there is none or it is empty. */
const char *rsc_text(struct rsc_import *in, const struct rsc_command *c, const char *key);
bool rsc_is_yes(const struct rsc_command *c, const char *key);
const struct rsc_record *rsc_by_name(const struct rsc_record *list, const char *name);

/* The server that a lease names; NULL: none of the file. */
const struct rsc_record *rsc_server_of(struct rsc_import *in, const struct rsc_command *lease);

/* A note says what becomes of all of @c. */
void rsc_settle(const struct rsc_command *c);

/* True for a server that serves nobody. */
bool rsc_is_disabled(const struct rsc_import *in, const struct rsc_command *server);

void rsc_take_server(struct rsc_import *in, const struct rsc_command *c);
void rsc_take_server_options(struct rsc_import *in, const struct rsc_command *c);

/* Our network of the server of this name; NULL when there is none. */
struct plan_network *rsc_network_of(const struct rsc_import *in, const char *server);

/* --- subnets --- */

/* Reads the network around the address of @r, a network or an interface. False: it has none. */
bool rsc_prefix_of(const struct rsc_record *r, struct ip4_prefix *ret_prefix);

/*
 * The subnet around @range in the network of a server; made from the file at its first use. NULL:
 * the file has none.
 */
struct plan_subnet *rsc_server_subnet(
    struct rsc_import *in, struct plan_network *network, struct ip4_range range);

/* Adds the ranges of the pool named @name, and of those that follow it, to @network. */
void rsc_take_pool(
    struct rsc_import *in,
    struct plan_network *network,
    const char *name,
    unsigned line,
    const char *class_name);

/* Finds what a smaller network around @range gives its clients instead of @subnet. */
struct plan_scope rsc_inner_network(
    struct rsc_import *in, const struct plan_subnet *subnet, struct ip4_range range);

/* Makes the subnets of a server that gives reserved addresses alone. */
void rsc_take_static_subnets(
    struct rsc_import *in, struct plan_network *network, const struct rsc_command *server);

/* Makes the subnets that only leases are in, in the networks of their servers. */
void rsc_take_leased_subnets(struct rsc_import *in);

/* Tells the networks of the file that nobody has use of. */
void rsc_note_unused_networks(struct rsc_import *in);

/* --- the rest --- */

/*
 * Takes over what `dhcp-option` and `dhcp-option-set` of @c name. @gateway is the first one of the
 * clients, which options may name; NULL: it is not known, or differs.
 */
void rsc_take_options(
    struct rsc_import *in,
    const struct rsc_command *c,
    const char *gateway,
    struct plan_option **list);

/* The options of the set that @c names by @key. */
void rsc_take_option_set(
    struct rsc_import *in,
    const struct rsc_command *c,
    const char *key,
    const char *gateway,
    struct plan_option **list);

void rsc_take_matchers(struct rsc_import *in);
void rsc_take_lease(struct rsc_import *in, const struct rsc_command *c);

/* --- IPv6 --- */

/* Reads the time of @key as a duration; NULL if there is none, or after a note. */
const char *rsc_duration(struct rsc_import *in, const struct rsc_command *c, const char *key);

/* Takes over the options and option sets that `dhcp-option` of @c names. */
void rsc_take_options6(
    struct rsc_import *in, const struct rsc_command *c, struct plan_option **list);

void rsc_take_servers6(struct rsc_import *in);
void rsc_take_bindings(struct rsc_import *in);

#endif
