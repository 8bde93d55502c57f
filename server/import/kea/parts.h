#ifndef IMPORT_KEA_PARTS_H
#define IMPORT_KEA_PARTS_H

#include "server/import/import.h"
#include "server/import/kea/text.h"
#include "server/import/plan/match.h"
#include "server/import/plan/options.h"

/*
 * Private to the importer for Kea.
 *
 * files.c    sorts the input files by daemon
 * kea.c      shared networks, subnets and pools
 * link.c     how Kea selects a subnet: by interface, relay and class
 * scope.c    values of any scope: lifetimes and boot fields
 * options.c  option-data and option-def
 * vendor.c   vendor options, in option 125
 * class.c    client classes, and the pools restricted to them
 * host.c     reservations; host_json.c reads a single one, for the control API
 * global.c   where the global reservations apply
 * dns.c      DDNS
 * ipv6.c     what only kea-dhcp6 has
 * order.c    the priority of classes
 * flags.c    always-send and never-send
 */
struct kea_import {
    struct plan *plan;
    const struct import_options *options;
    struct name_index subnet_ids; /* those that subnets have taken */
    struct name_index consulted;  /* the classes on which a pool, subnet or class depends */
    struct name_index said;       /* notes that stand only at the first line that they concern */
    struct kea_place *places, *last_place;
    struct plan_name *named;         /* classes that reservations name; they need no definition */
    struct plan_name *inexpressible; /* classes whose test cannot be expressed */
    struct kea_required *required;
    struct plan_name *only_if_required; /* classes evaluated only where required */
    struct kea_encapsulation *encapsulations;
    struct kea_vendor *vendors; /* vendor options of the current scope */
    struct kea_both *both, *last_both;
    struct kea_partial *partial;
    struct kea_global_subnet *global_subnets;
    struct tree *identifiers; /* host-reservation-identifiers; nullptr: all */
    struct tree *classes;     /* client-classes */
    const char *suffix;       /* ddns-qualifying-suffix of the current scope; or nullptr */
    struct tree *updates;     /* "dhcp-ddns", if DDNS is imported; or nullptr */
    unsigned line_of_modems;  /* of an option for cable modems in the current scope; or 0 */
    bool is_known_used;
    bool is_spawning; /* a template class is being resolved */
    /* Receives the current network's server identifier, or its DHCPv6 preference; or nullptr. */
    const char **network_param;
    const struct plan_network *network; /* the current network; nullptr: global scope */
    bool is_whole; /* the current scope covers all of @network, so a class can match it */
};

/* An option with "client-classes": it applies only to these classes within @network, or everywhere
 * if that is nullptr. */
struct kea_partial {
    struct kea_partial *next;
    struct tree *classes;
    const char *what;
    unsigned line;
    const struct plan_network *network;
    struct plan_option *options;
};

/* From "encapsulate" in an option-def: the option that carries a space. */
struct kea_encapsulation {
    struct kea_encapsulation *next;
    const char *space;
    uint16_t code;
};

/* The sub-options of the space "vendor-N": the block of enterprise N in option 125. */
struct kea_vendor {
    struct kea_vendor *next;
    uint32_t enterprise;
    unsigned line;
    bool is_forced;
    size_t n;
    uint8_t data[UINT8_MAX];
};

/* A network that requires a class ("require-client-classes", "evaluate-additional-classes"). */
struct kea_required {
    struct kea_required *next;
    const char *class_name;
    const struct plan_network *network;
    bool is_for_untested; /* a class without a test then has all clients of the network */
};

/* The intersection of two class lists, for a restricted pool in a restricted subnet. Its class is
 * created after the others. */
struct kea_both {
    struct kea_both *next;
    const char *name;
    /* A client must be in one class of each. Without @first, it must be in none of @second. */
    struct plan_name *first, *second;
};

/* A subnet outside the shared networks. */
struct kea_lone {
    struct kea_lone *next; /* which Kea tries for the clients that this one does not admit */
    struct tree *o;
    const char *link; /* see kea_link_name(); nullptr also if other subnets take all its clients */
    uint64_t id;
    unsigned number; /* for the name of its network */
    bool is_joined;  /* it is the @next of another */
};

/* What lets a client into a network of Kea, before its reservations are looked up. */
enum kea_entry {
    KEA_ENTRY_CLASS,   /* the classes of this scope, or of another that has some */
    KEA_ENTRY_ADDRESS, /* those of the subnet in which the relay or the server has its address */
    KEA_ENTRY_OPEN,    /* a subnet for all clients */
};

/* A subnet or shared network that was imported. */
struct kea_place {
    struct kea_place *next;
    struct tree *o;
    struct plan_network *network;
    struct plan_subnet *subnet; /* nullptr for a shared network */
    struct plan_name *classes;  /* to which @o itself is restricted */
    enum kea_entry entry;
    bool is_shared; /* a subnet of a shared network */
    bool is_hidden; /* other subnets take all clients of the link that it names */
};

/* Which reservations Kea consults for the clients of a subnet. */
struct kea_lookup {
    bool is_global;    /* reservations-global */
    bool is_in_subnet; /* reservations-in-subnet */
};

/* A subnet in which the global reservations apply. */
struct kea_global_subnet {
    struct kea_global_subnet *next;
    struct plan_network *network;
    struct plan_subnet *subnet;
};

/* Returns the first subnet of @o in the address family of @p, or nullptr. */
struct tree *kea_subnets(const struct plan *p, struct tree *o);

/* Reports that the pool @o is invalid. */
void kea_note_pool(struct kea_import *in, struct tree *o);

/* Returns true if a hook library with @part in its name is loaded. */
bool kea_has_hook(struct tree *dhcp4, const char *part);

/* Reports the hooks and parameters that were not imported. */
void kea_note_rest(struct kea_import *in, struct tree *dhcp4);

/* Imports the lifetimes, boot fields and options of a scope. */
void kea_take_scope(struct kea_import *in, struct tree *o, struct plan_scope *scope);
struct plan_boot kea_boot(struct kea_import *in, struct tree *o);

void kea_take_definitions(struct kea_import *in, struct tree *o);
void kea_take_options(struct kea_import *in, struct tree *o, struct plan_option **list);

/* --- vendor options --- */

extern const char kea_ntp_space[]; /* the space of DHCPv6 option 56 */

/* Returns a built-in option of the DOCSIS space (vendor-4491) or of kea_ntp_space, or nullptr. */
const struct option_spec *kea_vendor_option(
    const struct plan *p, const char *space, const char *name);

/* Adds a sub-option of a space "vendor-N". Returns false for other spaces, or if it does not
 * fit. */
bool kea_give_vendor(
    struct kea_import *in,
    struct plan_option **list,
    const struct plan_given *given,
    const char *space,
    struct bytes value);

/* Handles "vivso-suboptions" whose value is only an enterprise number. Returns false for other
 * options. */
bool kea_names_vendor(
    struct kea_import *in, const struct plan_given *given, const char *space, const char *data);

/* Encodes the vendor options of the current scope as option 125. */
void kea_resolve_vendors(struct kea_import *in, struct plan_option **list, const char *subject);

/* Reports options for cable modems in @list, that of the current scope, unless they are forced. A
 * modem may ask for them only inside the vendor option, where the nodes do not look. */
void kea_note_modems(struct kea_import *in, struct plan_option *list);

/* Returns the ddns-qualifying-suffix of @o, or else @outer; nullptr for none. */
const char *kea_suffix(struct kea_import *in, struct tree *o, const char *outer);

void kea_take_reservations(struct kea_import *in, struct tree *o, struct plan_reservation **list);

/* Completes the default, minimum and maximum lifetime, by inheritance, in each scope that sets one
 * of them. */
void kea_resolve_times(struct plan *p, struct tree *dhcp4);

/* Returns the reservation flags of @o, with @outer for those that it does not set. */
struct kea_lookup kea_lookup(struct tree *o, struct kea_lookup outer);

/* Makes global reservations of @list, and puts those with an address into their subnets too. */
void kea_distribute_global(struct kea_import *in, struct plan_reservation *list);

/* Sorts the classes by their priority in Kea, and reports the hosts for which they work otherwise.
 * @global are the global reservations. */
void kea_order_classes(struct kea_import *in, const struct plan_reservation *global);

/* Propagates "always-send" and "never-send": they also apply to the same option in all inner
 * scopes, whatever these set. */
void kea_spread_flags(struct plan *p);

/* Creates all classes. The networks and pools must exist already. */
void kea_take_classes(struct kea_import *in);

/* Records that @network requires the classes that @o lists. If @o is a subnet or pool, @subnets
 * lists those of the network, and a class that not all of them require is reported. */
void kea_take_required(
    struct kea_import *in,
    struct tree *o,
    const struct plan_network *network,
    struct tree *subnets);

/* Returns true if a pool, subnet or network @o is restricted to classes. */
bool kea_is_restricted(struct tree *o);

/* Returns these classes, or nullptr if there is no restriction. */
struct plan_name *kea_access(struct kea_import *in, struct tree *o);

/* Returns the classes for the clients that are in one of @outer and in one of @own. Either may be
 * nullptr, for all clients. */
struct plan_name *kea_within(struct kea_import *in, struct plan_name *outer, struct plan_name *own);

/* Returns a class for the clients that are in none of @classes. */
struct plan_name *kea_outside(struct kea_import *in, struct plan_name *classes);

/* Parses the seconds @key, also when written as 600.0 or "600". Returns nullptr if unset, 0 or
 * invalid. */
const char *kea_duration(struct kea_import *in, struct tree *o, const char *key);

/* --- links --- */

/* Returns the Interface-Id, relays or interface that a subnet or shared network names, as words for
 * a note; or nullptr. */
const char *kea_link_name(struct plan *p, struct tree *o);

/* Returns the subnets of @list as an array, in which those of one link are chained. */
struct kea_lone *kea_lone_subnets(struct kea_import *in, struct tree *list, unsigned *ret_n);

/* Returns what lets clients into the subnets of a shared network. */
enum kea_entry kea_entry_of(struct plan *p, struct tree *network);

/* Imports the relays of all places. */
void kea_take_relays(struct kea_import *in);

/* Reports the places to which Kea admitted other clients than the nodes do. @by_reservation are the
 * classes whose members depend on reservations. */
void kea_note_entries(struct kea_import *in, const struct plan_name *by_reservation);

/* --- IPv6 --- */

/* Add the address pool or prefix delegation pool @o to @subnet. Return nullptr if it cannot be
 * imported, which is reported to the user, or when out of memory. */
struct plan_pool *kea_add_pool6(struct kea_import *in, struct tree *o, struct plan_subnet *subnet);
struct plan_pool *kea_add_delegation(
    struct kea_import *in, struct tree *o, struct plan_subnet *subnet);

/* Imports the relay addresses and the interface-id of a subnet or shared network. */
void kea_take_link(struct kea_import *in, struct tree *o, struct plan_network *network);

/* Reports what differs in networks of several subnets, whose prefix pools and reservations belong
 * to the whole network here. */
void kea_note_subnets6(struct plan *p);

/* Creates a network per interface, for a stateless DHCPv6 server: options but no subnets. */
void kea_take_stateless(struct kea_import *in, struct tree *dhcp6);

/* Imports the addresses and prefixes of a reservation. */
void kea_take_reserved6(struct kea_import *in, struct tree *o, struct plan_reservation *r);

/* Records the server's DUID in the main plan, if "server-id" specifies it completely. */
void kea_take_server_id(struct plan *p, struct tree *dhcp6);

/* --- DDNS --- */

/* Records the zones and TSIG keys of the object "DhcpDdns", which may be nullptr. */
void kea_take_ddns(struct plan *p, struct tree *ddns);

/* Import whether DDNS is enabled, and then the DDNS parameters of the subnet @o. */
void kea_take_updates(struct kea_import *in, struct tree *dhcp4);
void kea_take_subnet_dns(struct kea_import *in, struct tree *o, struct plan_subnet *subnet);

#endif
