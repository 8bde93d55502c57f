#ifndef IMPORT_RSC_PARTS_H
#define IMPORT_RSC_PARTS_H

#include "server/import/import.h"
#include "server/import/plan/match.h"
#include "server/import/plan/options.h"
#include "server/import/rsc/text.h"
#include "server/import/rsc/value.h"

/*
 * Private to the importer for RouterOS exports (.rsc).
 *
 * rsc.c      reads the file into records
 * server.c   DHCP servers, which become networks
 * network.c  RouterOS networks, which become subnets
 * link.c     which server each subnet belongs to
 * pool.c     pools
 * options.c  DHCP options and option sets
 * matcher.c  matchers, which become classes
 * lease.c    static leases, which become reservations
 * router.c   the rest of the router: its interfaces, and other users of its pools
 * duties.c   its scripts, and the queues of static leases
 * lists.c    the address lists of leases and servers
 * rules.c    the firewall rules that name those
 * others.c   the static leases of further exports
 * server6.c  DHCPv6 servers with their pools and options
 * pool6.c    the prefix of an IPv6 pool, which may come from the provider
 * binding.c  static DHCPv6 bindings
 *
 * The whole file is read into records first, because servers, pools and networks refer to each
 * other by name and by address, in any order.
 */
struct rsc_record {
    struct rsc_record *next;
    struct rsc_command command;
    struct ip4_prefix prefix; /* the subnet of its `address` */
    bool has_prefix;
    const char *interface;          /* address: where it is; or nullptr */
    struct plan_network *network;   /* server: what it becomes; nullptr: it does not run */
    struct plan_scope *gives;       /* network: cache of its values */
    const char *class_without_pool; /* matcher: its class, if it is static-only */
    const char *class_of_leases;    /* pool: of the static leases that name it; or nullptr */
    bool is_reported;               /* option: a note asks to check its value */
    unsigned walk;                  /* pool: the last walk that has passed it */
};

struct rsc_import {
    struct plan *plan;
    const struct import_options *options;
    bool is_version_6;     /* version 6 or older, with other defaults */
    bool has_short_leases; /* before 7.9 the default lease time was 10m */
    unsigned walk;         /* counts the walks along next-pool */
    struct rsc_record *pools, *servers, *networks, *leases, *dhcp_options, *option_sets;
    struct rsc_record *matchers, *addresses, *dns;
    struct rsc_record *pools6, *servers6, *bindings, *options6, *option_sets6, *addresses6;
    struct rsc_record *clients6; /* /ipv6 dhcp-client */
    struct rsc_record *ntp_client, *ntp_servers;
    struct bytes identity;         /* the router's name; may be empty */
    struct rsc_record *pool_users; /* other services that assign addresses */
    struct rsc_record *rules;      /* of the firewalls of all exports */
    struct rsc_twin *twins;        /* see lists.c */
    struct rsc_record *bridges;
    struct name_index known_leases;                                /* see others.c */
    struct name_index bridge_ports, children, disabled_interfaces; /* to records */
    struct name_index reply_only;                                  /* interfaces with that `arp` */
    bool has_interfaces;                                           /* the file is no mere part */
    struct name_index addressed, disabled_addresses;               /* by interface */
    struct prefix_index links;              /* subnets, to the records of their servers */
    struct name_index shared_ports;         /* relay agent ids that several leases have */
    struct name_index shared_macs;          /* MAC addresses with several client identifiers */
    struct name_index networks6;            /* networks of the IPv6 plan, by server name */
    struct name_index servers_by_name;      /* to records */
    struct name_index servers_by_interface; /* those that run, and serve no relay */
    struct prefix_index networks_by_prefix; /* to records */
};

/* Returns the value of @key as UTF-8, or nullptr if it is missing or empty. */
const char *rsc_text(struct rsc_import *in, const struct rsc_command *c, const char *key);
bool rsc_is_ipv6(const struct rsc_command *c);
bool rsc_is_yes(const struct rsc_command *c, const char *key);
struct rsc_record *rsc_by_name(struct rsc_record *list, const char *name);

/* Returns the server that a lease or binding names, or nullptr if it is not in the file. */
const struct rsc_record *rsc_server_of(struct rsc_import *in, const struct rsc_command *lease);

/* Marks all properties of @c as read, because a note in the import report covers the whole
 * command. */
void rsc_mark_read(const struct rsc_command *c);

/* --- the router --- */

/* Remembers what a command outside the DHCP menus means for DHCP. */
void rsc_observe(struct rsc_import *in, const struct rsc_command *c);

/* Drops the addresses of interfaces that are disabled or deleted. */
void rsc_drop_invalid_addresses(struct rsc_import *in, struct rsc_record **list);

/* Gets the router's own address from the /ip address @a. Returns false if it has none. */
[[nodiscard]] bool rsc_own_address(
    struct rsc_import *in, const struct rsc_record *a, struct ip4 *ret_address);

/* Returns why the router cannot run the enabled @server, or nullptr. */
const char *rsc_why_invalid(struct rsc_import *in, const struct rsc_command *server);

/* Returns true for a disabled server. In version 6 that is the default for IPv4. */
bool rsc_is_disabled(const struct rsc_import *in, const struct rsc_command *server);

/* Returns true if @server is neither disabled nor invalid. */
bool rsc_runs(struct rsc_import *in, const struct rsc_command *server);

/* Returns true for a deleted item, which an export names by its internal id, like *1A. */
bool rsc_is_dangling(const char *name);

/* Returns true if a lease, binding or matcher is enabled, and its server is not known to be out of
 * service. */
bool rsc_is_in_force(struct rsc_import *in, const struct rsc_command *c);

/* Reports a network or static lease that is left out, because the router gives it to no client. */
void rsc_note_idle(struct rsc_import *in, const struct rsc_command *c, const char *what);
void rsc_note_idle_lease(struct rsc_import *in, const struct rsc_command *c);

/* Returns the interface of the /ip address @a, or its bridge if that is a port; or nullptr. */
const char *rsc_link_of(struct rsc_import *in, const struct rsc_record *a);

/* Returns true if the /ip address @a is on @interface, which may be nullptr, or on a port of it. */
bool rsc_is_on(struct rsc_import *in, const struct rsc_record *a, const char *interface);

/* Returns the menu of the interface of @server, if that has arp=reply-only and depends on the ARP
 * entries of this server. Otherwise nullptr. */
const char *rsc_arp_menu(struct rsc_import *in, const struct rsc_command *server);

/* Records the addresses and the servers of the router in the plan, and reports bridges that
 * may keep DHCP from the nodes. */
void rsc_survey_router(struct rsc_import *in);

/* Takes the addresses of the routers, and of the first one's other services, out of the pools. */
void rsc_cede_to_router(struct rsc_import *in);

/* Reports the scripts in @c that work with a DHCP server. Returns whether it has any. */
bool rsc_note_scripts(struct rsc_import *in, const struct rsc_command *c);

/* Gives @r, which has an address, the queue and the tag for the `rate-limit` of its @lease. */
void rsc_take_queue(
    struct rsc_import *in, const struct rsc_command *lease, struct plan_reservation *r);

/* --- address lists --- */

/* Takes the next item of a list from *@rest. */
struct bytes rsc_next_item(struct bytes *rest, char separator);

/* Returns the `address-lists` of a lease or server, which may be empty. */
struct bytes rsc_lists_of(const struct rsc_command *c);

/* Gives @r a tag for each address list of its @lease, or of its binding of an address. */
void rsc_take_lease_lists(
    struct rsc_import *in, const struct rsc_command *lease, struct plan_reservation *r);

/* Reports the address lists of a @binding that delegates @prefix. */
void rsc_take_prefix_lists(
    struct rsc_import *in, const struct rsc_command *binding, const char *prefix);

/* Lets the network of the server @ours, which may be nullptr, have the lists of @theirs too. */
void rsc_add_twin(
    struct rsc_import *in, const struct rsc_record *theirs, const struct rsc_record *ours);

/* Imports the lists of the servers, and completes all lists. Leases and bindings come first. */
void rsc_take_lists(struct rsc_import *in);

/* Remember @c if it is a rule of a firewall; and tell the lists of the plan about those. */
void rsc_observe_rule(struct rsc_import *in, const struct rsc_command *c);
void rsc_take_rules(struct rsc_import *in);

/* --- servers --- */

/* Returns the relay of @server; IP4_ANY: it serves its own link. */
struct ip4 rsc_relay_of(struct rsc_import *in, const struct rsc_command *server);

/* Reports once that conflict detection behind relays needs pings. */
void rsc_note_probes(struct rsc_import *in);

/* Returns true, after a note in the import report, if a server of either family does not run. */
bool rsc_skip_server(struct rsc_import *in, const struct rsc_command *c);

/* Lets the options of the server @c override @inner, the values of a smaller network in @s. */
void rsc_overrule(
    struct rsc_import *in,
    const struct rsc_command *c,
    const struct plan_subnet *s,
    struct plan_scope *inner);

/* Reports what ends with the `use-radius` of a server of either family. */
void rsc_note_radius(struct rsc_import *in, const struct rsc_command *c);

void rsc_take_servers(struct rsc_import *in);
void rsc_take_server_options(struct rsc_import *in, const struct rsc_command *c);

/* Returns the network that was created for the server of this name, or nullptr. */
struct plan_network *rsc_network_of(const struct rsc_import *in, const char *server);

/* --- subnets --- */

/* Prepares rsc_network_at(), and marks the servers whose interface has no address as invalid. */
void rsc_find_links(struct rsc_import *in);

/* Returns the server whose interface or relay is in the subnet of @address, or nullptr. */
const struct rsc_record *rsc_server_at(struct rsc_import *in, struct ip4 address);

/* Returns the network of the server whose interface or relay is in the subnet of @address, or
 * nullptr if the file does not tell. */
struct plan_network *rsc_network_at(struct rsc_import *in, struct ip4 address);

/* Returns the smallest `/ip dhcp-server network` that contains @range, or nullptr. */
struct rsc_record *rsc_network_around(
    struct rsc_import *in, struct ip4_range range, struct ip4_prefix *ret_prefix);

/* Gets the subnet of @r, a network or an interface address. Returns false if it has none. */
[[nodiscard]] bool rsc_prefix_of(const struct rsc_record *r, struct ip4_prefix *ret_prefix);

/* Returns the subnet that contains @range, and creates it on first use: in @network, unless it
 * belongs to another server. Returns nullptr if no network of the file contains it. */
struct plan_subnet *rsc_server_subnet(
    struct rsc_import *in, struct plan_network *network, struct ip4_range range);

/* Gets the first address of the pool @name, which may be nullptr. Returns false if it has none. */
[[nodiscard]] bool rsc_pool_begin(struct rsc_import *in, const char *name, struct ip4 *ret_first);

/* Returns the network in which the lease or matcher @c can use the pool @name, or nullptr. */
struct plan_network *rsc_pool_network(
    struct rsc_import *in, const struct rsc_command *c, const char *name);

/* Returns the name of the class for the clients of @network that have no pool of their own. */
const char *rsc_others_of(struct rsc_import *in, const struct plan_network *network);

/* Adds the ranges of the pool @name and of its next-pool chain to @network. */
void rsc_take_pool(
    struct rsc_import *in,
    struct plan_network *network,
    const char *name,
    unsigned line,
    const char *class_name);

/* Calls plan_cede() for the pool @name and its next-pool chain. @name may also be an address. */
void rsc_cede_pool(struct rsc_import *in, const char *name, unsigned line, const char *user);

/* Returns true if @pool is that of the server of the lease @c. */
bool rsc_is_usual_pool(struct rsc_import *in, const struct rsc_command *c, const char *pool);

/* Adds the pools that static leases have as their address. */
void rsc_take_lease_pools(struct rsc_import *in);

/* Returns the values by which a smaller RouterOS network around @range overrides @subnet. */
struct plan_scope rsc_inner_network(
    struct rsc_import *in, const struct plan_subnet *subnet, struct ip4_range range);

/* Creates the subnets of a static-only server. */
void rsc_take_static_subnets(
    struct rsc_import *in, struct plan_network *network, const struct rsc_command *server);

/* Creates the subnets that contain only static leases, in the networks of their servers. */
void rsc_take_leased_subnets(struct rsc_import *in);

/* Reports the networks of the file that no server uses. */
void rsc_note_unused_networks(struct rsc_import *in);

/* --- options, matchers and static leases --- */

/* Returns the `code` of an option or a matcher as a number in text, or nullptr. */
const char *rsc_code(struct rsc_import *in, const struct rsc_command *c);

/* Returns the value of @option, which may be nullptr, as "0x...". Returns nullptr and *@ret_why if
 * it has none. */
const char *rsc_evaluate(
    struct rsc_import *in, struct rsc_record *option, struct rsc_names names, const char **ret_why);

/* Returns the first router that @scope itself sets, or nullptr. */
const char *rsc_gateway_of(const struct plan_scope *scope);

/* Imports the options that `dhcp-option` and `dhcp-option-set` of @c name. @gateway is the value
 * for $(NETWORK_GATEWAY), the clients' first router; nullptr if it is unknown or varies. */
void rsc_take_options(
    struct rsc_import *in,
    const struct rsc_command *c,
    const char *gateway,
    struct plan_option **list);

/* Imports the option set that @key of @c names. */
void rsc_take_option_set(
    struct rsc_import *in,
    const struct rsc_command *c,
    const char *key,
    const char *gateway,
    struct plan_option **list);

void rsc_take_matchers(struct rsc_import *in);
void rsc_take_leases(struct rsc_import *in);

/* --- further exports --- */

/* Returns the key of a static lease in plan.static_leases. A binding has no @mac. */
const char *rsc_lease_key(struct plan *p, struct bytes address, struct bytes mac);

/* Puts the leases and bindings of one export into plan.static_leases. */
void rsc_index_leases(struct rsc_import *in);

/* Moves the static leases of @other that @in lacks to @in. */
void rsc_add_other(struct rsc_import *in, struct rsc_import *other);

/* --- IPv6 --- */

/* Returns the time @key as a duration. Returns nullptr if it is missing, or after a note in the
 * import report. */
const char *rsc_duration(struct rsc_import *in, const struct rsc_command *c, const char *key);

/* Reads the pool @name, which the server in @line uses, into `line` and `delegation` of *@ret_pool.
 * Returns false after a note in the import report. */
[[nodiscard]] bool rsc_read_pool6(
    struct rsc_import *in, unsigned line, const char *name, struct plan_pool *ret_pool);

/* Imports the DHCPv6 options and option sets that `dhcp-option` of @c names. */
void rsc_take_options6(
    struct rsc_import *in, const struct rsc_command *c, struct plan_option **list);

void rsc_take_servers6(struct rsc_import *in);
void rsc_take_bindings(struct rsc_import *in);

#endif
