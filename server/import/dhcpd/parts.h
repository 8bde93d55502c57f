#ifndef IMPORT_DHCPD_PARTS_H
#define IMPORT_DHCPD_PARTS_H

#include "server/import/dhcpd/text.h"
#include "server/import/import.h"
#include "server/import/plan/match.h"
#include "server/import/plan/options.h"

/*
 * Private to the importer for ISC dhcpd.
 *
 * files.c    sorts the input files by address family
 * dhcpd.c    blocks: shared networks, subnets, groups and pools
 * scope.c    a block's parameters: lease times, boot fields, network-wide ones
 * options.c  options, option definitions and option spaces
 * class.c    classes, subclasses and `if`
 * access.c   permit lists and ranges
 * host.c     host declarations
 * ipv6.c     what only dhcpd -6 has
 * dns.c      DDNS
 *
 * In dhcpd a statement applies to its whole block, wherever it is in it. So a block's statements
 * are read first, and its nested blocks afterwards.
 */
enum dhcpd_kind {
    DHCPD_TOP,
    DHCPD_GROUP, /* only passes values to its contents */
    DHCPD_NETWORK,
    DHCPD_SUBNET,
    DHCPD_POOL,
    DHCPD_CLASS, /* or a branch of an `if` */
    DHCPD_HOST,
};

#define DHCPD_UNSET UINT64_MAX

/* An option of a custom option space, sent encapsulated in another option such as 43. */
struct dhcpd_vendor_option {
    struct dhcpd_vendor_option *next;
    const char *space;
    uint16_t code;
    struct bytes value;
};

/* Parameters that Leasehold has per network, in the syntax of network.yaml; nullptr: not set. */
struct dhcpd_params {
    const char *server_identifier, *always_broadcast, *conflict_detection, *match_client_id;
    const char *echo_client_id, *bootp, *bootp_lease_time, *probation;
    const char *preference, *rapid_commit; /* DHCPv6 */
};

/* A block of the file, with the networks that are declared in it. */
struct dhcpd_part {
    struct dhcpd_part *outer;     /* nullptr: the whole file */
    struct plan_member *networks; /* newest first */
    unsigned n_subnets;           /* declared in the block */
};

/* An `if` that applies to some networks, or to some subnets of one. */
struct dhcpd_if {
    struct dhcpd_if *next;
    unsigned line;
    const struct dhcpd_part *part;
};

/* The values in effect in one block of dhcpd.conf. */
struct dhcpd_scope {
    const struct dhcpd_scope *outer; /* nullptr: the top level */
    enum dhcpd_kind kind;
    const char *subject; /* for notes: "clients of 10.0.0.0/24" */
    struct plan_network *network;
    struct plan_subnet *subnet;
    struct plan_node *match; /* selects the clients of a class scope */
    struct dhcpd_part *part; /* what its `if`s apply to; nullptr: the whole file */
    /* The class of a group with an `if`. It matches the group's networks, and its hosts name it. */
    struct plan_class *group;
    const char *if_behind;            /* `behind` for the classes of its `if`s */
    struct plan_class *behind;        /* classes of `if`s are inserted after this; nullptr: first */
    struct plan_scope given;          /* values of the block and of enclosing groups */
    uint64_t default_s, min_s, max_s; /* lease times, or DHCPD_UNSET */
    const char *authoritative;
    struct dhcpd_params params; /* including inherited ones */
    const char *vendor_space;
    struct dhcpd_vendor_option *vendor_options;
    bool names_hosts;    /* use-host-decl-names */
    bool serves_bootp;   /* a pool that also serves BOOTP */
    bool denies_unknown; /* deny unknown-clients */
    bool allows_leasequery;
    bool is_blocked;
};

/* A subnet with limits of the lease time other than the top level's. They also limit the time of a
 * host that has its address there, wherever that is declared. */
struct dhcpd_limits {
    struct dhcpd_limits *next;
    struct ip4_prefix prefix;
    uint64_t min_s, max_s; /* or DHCPD_UNSET */
};

struct dhcpd_class {
    struct dhcpd_class *next;
    const char *name; /* in dhcpd.conf */
    const char *ours; /* in the settings; nullptr: its condition cannot be expressed */
    const char *vendor_space;
    struct dhcpd_vendor_option *vendor_options; /* set by the class itself */
    struct plan_node *match;
};

/* "option NAME code N = encapsulate SPACE": option N carries the options of SPACE. */
struct dhcpd_encapsulation {
    struct dhcpd_encapsulation *next;
    const char *space;
    struct option_spec spec;
    uint32_t enterprise; /* N of "option vsio.NAME code N", for DHCPv6 option 17; or 0 */
};

struct dhcpd_import {
    struct plan *plan;
    const struct import_options *options;
    struct plan_reservation *hosts;  /* not yet assigned to subnets */
    struct plan_reservation *listed; /* a MAC address and a class for each of many subclasses */
    struct dhcpd_class *classes;
    struct name_index range_classes; /* the names of those for permit lists, by their condition */
    struct dhcpd_if *ifs;
    struct dhcpd_limits *limits;
    struct dhcpd_encapsulation *encapsulations;
    const char *site_space;         /* site-option-space: sent as plain DHCP options */
    bool refuses_leasequery;        /* some subnet does not allow it */
    bool is_known_used;             /* a class tests for known clients */
    bool is_forced[OPTION_END + 1]; /* added to every parameter request list */
};

/* Returns a new scope nested in @outer, without values of its own. */
struct dhcpd_scope dhcpd_scope_in(
    const struct dhcpd_scope *outer, enum dhcpd_kind kind, const char *subject);

/* Imports the statements of a block into @scope, but not its nested blocks. */
void dhcpd_take_statements(
    struct dhcpd_import *in, struct dhcpd_statement *list, struct dhcpd_scope *scope);

/* The same for one statement. */
void dhcpd_take_statement(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope);

/* Returns true if the value of the statement means off or default. */
bool dhcpd_is_off(struct dhcpd_statement *s);

/* Reports the statements that were not imported. */
void dhcpd_note_rest(struct dhcpd_import *in, struct dhcpd_statement *s);

/* Reports an unsupported block in @scope. */
void dhcpd_note_block(
    struct dhcpd_import *in, struct dhcpd_statement *s, const struct dhcpd_scope *scope);

/* Copies the lease times that the group @outer sets and @scope does not. */
void dhcpd_inherit_times(struct dhcpd_scope *scope, const struct dhcpd_scope *outer);

/* Computes the effective lease times of @scope, from its own and those of the enclosing scopes. */
void dhcpd_resolve_times(struct dhcpd_import *in, struct dhcpd_scope *scope);

/* Does that for the @scope of a host or class at @line, whose client has @address. If that is
 * IP4_ANY, it reports a time that some subnet would not have cut. */
void dhcpd_resolve_times_at(
    struct dhcpd_import *in, struct dhcpd_scope *scope, struct ip4 address, unsigned line);

/* Takes the limits of the lease time that the statements @list set, without reporting errors. */
void dhcpd_peek_limits(
    struct dhcpd_import *in, struct dhcpd_statement *list, struct dhcpd_limits *limits);

/* --- options --- */

/* Records all option definitions of the file. */
void dhcpd_take_definitions(struct dhcpd_import *in, struct dhcpd_statement *list);

/* Imports an "option" statement into @scope. */
void dhcpd_take_option(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct dhcpd_scope *scope);

/* Encodes the options of custom spaces into option 43, or the option that encapsulates the
 * space. */
void dhcpd_resolve_vendor_options(struct dhcpd_import *in, struct dhcpd_scope *scope);

/* Returns the option with this built-in or custom-defined name, or nullptr. */
const struct option_spec *dhcpd_option(struct plan *p, const char *name);

/* --- classes --- */

/* Imports the classes of the whole file, at any depth. */
void dhcpd_take_classes(
    struct dhcpd_import *in, struct dhcpd_statement *list, const struct dhcpd_scope *top);

/* Gives each client of a long list of subclasses its class, by a global reservation. Call it after
 * the hosts have theirs. */
void dhcpd_add_listed(struct dhcpd_import *in);

const struct dhcpd_class *dhcpd_class(const struct dhcpd_import *in, const char *name);

/* Imports an `if` with its elsif and else branches. Returns the last branch. */
struct dhcpd_statement *dhcpd_take_if(
    struct dhcpd_import *in, struct dhcpd_statement *s, const struct dhcpd_scope *scope);

/* --- pools --- */

enum dhcpd_access {
    DHCPD_FOR_ALL,
    DHCPD_FOR_CLASSES, /* restricted to *ret_classes */
    DHCPD_FOR_NOBODY,  /* or the restriction cannot be expressed; the caller reports it */
};

/* Determines who may use a pool, from its permit statements in @list and the enclosing scopes. */
enum dhcpd_access dhcpd_access(
    struct dhcpd_import *in,
    struct dhcpd_statement *list,
    const struct dhcpd_scope *scope,
    struct plan_name **ret_classes);

/* Imports the ranges in @list, with the permit statements there and the values of @pool. */
void dhcpd_take_ranges(
    struct dhcpd_import *in, struct dhcpd_statement *list, const struct dhcpd_scope *pool);

/* Reports the ranges that were closed to BOOTP clients and are now open to them. */
void dhcpd_note_bootp(struct dhcpd_import *in);

/* Imports the DDNS configuration. Call it after all subnets are imported. */
void dhcpd_take_dns(struct dhcpd_import *in, struct dhcpd_statement *file);

/* --- hosts --- */

void dhcpd_take_host(
    struct dhcpd_import *in, struct dhcpd_statement *s, const struct dhcpd_scope *outer);

/* Decides in which networks a client counts as known if its fixed address is in another one. */
void dhcpd_resolve_known(struct dhcpd_import *in);

/* --- IPv6 --- */

/* Imports a range6 or prefix6 statement. */
void dhcpd_take_range6(
    struct dhcpd_import *in,
    struct dhcpd_statement *s,
    const struct dhcpd_scope *scope,
    struct plan_name *classes);

/* Imports host-identifier, fixed-address6 or fixed-prefix6. Returns false for any other
 * statement. */
bool dhcpd_take_of_host6(
    struct dhcpd_import *in, struct dhcpd_statement *s, struct plan_reservation *host);
void dhcpd_distribute_hosts6(struct dhcpd_import *in);

/* Records the server's DUID, if the configuration specifies it completely. */
void dhcpd_take_server_duid(struct plan *p, struct dhcpd_statement *file);

#endif
