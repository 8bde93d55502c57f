#ifndef IMPORT_PLAN_PLAN_H
#define IMPORT_PLAN_PLAN_H

#include <stdarg.h>

#include "base/arena.h"
#include "base/instant.h"
#include "base/ip4.h"
#include "base/ip6.h"
#include "base/own.h"
#include "proto/dhcp/option.h"
#include "proto/identifier.h"
#include "server/config/charset_choice.h"
#include "server/import/plan/name_index.h"

/*
 * The plan: the intermediate form of another DHCP server's configuration or leases.
 *
 * The importers fill it in. yaml.c writes it as a network.yaml, which is then parsed and validated
 * like a hand-written one. Every input line that was not imported, or only in part, gets a note: an
 * entry of the import report that states which clients are affected, and how. All strings are
 * NUL-terminated UTF-8 and live as long as the plan.
 */
constexpr int PLAN_TEXT_MAX = 16 * 1024 * 1024;         /* size limit of a configuration file */
constexpr int PLAN_LEASES_TEXT_MAX = 512 * 1024 * 1024; /* size limit of a lease file */
constexpr int PLAN_LEASES_MAX = 4 * 1024 * 1024;
constexpr int PLAN_NOTES_MAX = 10000; /* stored; further ones are only counted */
constexpr int PLAN_ITEMS_MAX = 255;   /* values of one option, or names of one list */
constexpr int PLAN_MISSING_MAX = 2;
constexpr int PLAN_MISSING_NEXT_SERVER = OPTION_END; /* pseudo option code for siaddr */

enum plan_note_kind {
    PLAN_TAKEN,     /* imported; only counted */
    PLAN_LEFT_OUT,  /* not imported: who is affected, and what to write instead */
    PLAN_CHANGED,   /* imported in another form; the user should review it */
    PLAN_PROBLEM,   /* cannot be parsed; the rest is still imported */
    PLAN_UNRELATED, /* affects no client; only counted */
    PLAN_NOTE_KINDS,
};

/* An entry of the import report. */
struct plan_note {
    struct plan_note *next;
    enum plan_note_kind kind;
    unsigned line;    /* from 1; 0: the file as a whole */
    const char *file; /* file name; nullptr: the first file */
    const char *text;
    const char *advice;       /* for the command line, where flags can be named; or nullptr */
    const char *static_lease; /* the one that it is about, as in plan.static_leases; or nullptr */
    const struct plan_lease *bound;     /* the lease of that one's client; or nullptr */
    bool is_idle;                       /* see plan_set_idle() */
    bool is_minor;                      /* see plan_set_minor() */
    bool is_grave;                      /* see plan_set_grave() */
    bool is_of_router;                  /* about the router's own work, which no client notices */
    uint16_t missing[PLAN_MISSING_MAX]; /* codes of the options not imported; 0: none */
};

/* A reader can get several files as one text, with continuous line numbers. A piece says where the
 * lines come from, up to the next piece. */
struct plan_piece {
    struct plan_piece *next; /* the pieces of one text are in descending order */
    const char *of;          /* the text, as in plan.file */
    unsigned first;          /* its line in that text */
    const char *file;
    unsigned line; /* the same line in @file */
};

/* An address of the old server's own host. */
struct plan_own_address {
    struct plan_own_address *next;
    struct ip4 address;
    bool is_vrrp;
    const char *file;       /* nullptr only if the first file has no name */
    unsigned line;          /* for plan_note() */
    struct bytes interface; /* RouterOS only, like the rest: its name, as the router has it */
    const char *router;     /* the router's identity; or nullptr */
    struct ip4_prefix subnet;
};

/* A DHCPv4 server of a RouterOS router. Its names are not decoded. */
struct plan_old_server {
    struct plan_old_server *next;
    const char *file; /* like that of plan_own_address */
    struct bytes name;
    struct bytes interface; /* empty if it serves a relay */
    struct ip4 address;     /* the first of its pool, or else that of its relay; or IP4_ANY */
    bool runs;
    /* If the router reaches the clients only by the ARP entries of this server: the menu of its
     * interface, and that one's name in UTF-8. Otherwise nullptr. */
    const char *arp_menu, *arp_interface;
};

struct plan_option {
    struct plan_option *next;
    unsigned line;
    uint16_t code;
    const char *name; /* name in network.yaml, or "option-N" */
    unsigned n_items;
    const char *const *items;
    bool is_forced;
    bool is_withheld; /* not sent, even if an outer scope sets it; has no items */
    bool is_refused; /* failed plan_validate() and will be removed; likewise in the other structs */
};

/* The BOOTP header fields siaddr, file and sname; nullptr: not set. */
struct plan_boot {
    const char *next_server, *boot_file, *server_name;
};

struct plan_name {
    struct plan_name *next;
    const char *name;
};

/* The networks in which the old server knew the client of a global reservation. */
enum plan_reach {
    PLAN_REACH_ALL,
    PLAN_REACH_OPEN,      /* those that are not closed; its classes too apply only there */
    PLAN_REACH_ELSEWHERE, /* the same networks; it stands for a host with an address */
    PLAN_REACH_NOWHERE,   /* it only puts the client into classes */
};

struct plan_reservation {
    struct plan_reservation *next;
    unsigned line;
    /* Client identifiers, in the syntax of network.yaml; nullptr: not set. */
    const char *hw_address, *client_id, *duid, *circuit_id, *remote_id;
    struct plan_name *other_macs;             /* further MAC addresses of the client */
    struct ip4 address;                       /* IP4_ANY: none */
    const char *interface_id, *subscriber_id; /* DHCPv6 relay options */
    struct plan_name *addresses6, *prefixes;
    const struct plan_network *written_in; /* whose block declares it; or nullptr */
    const char *hostname, *comment;
    const char *network; /* --map name of its old server; nullptr: not mapped */
    struct plan_boot boot;
    struct plan_option *options;
    struct plan_name *classes; /* the classes that it assigns */
    struct plan_name *tags;
    const struct plan_queue *queue; /* see lists.h; or nullptr */
    enum plan_reach reach;          /* of a global one */
    struct plan_reservation *ipv6;  /* of a global one: the same client's in the IPv6 plan */
    bool is_refused;
};

/* The values that a network, a subnet, a pool and a class can each set. */
struct plan_scope {
    const char *lease_time, *min_lease_time, *max_lease_time; /* durations, or "infinite" */
    const char *renew_time, *rebind_time;
    const char *preferred; /* IPv6 preferred lifetime: a duration or a percentage */
    struct plan_boot boot;
    struct plan_option *options;
};

/* A pool for prefix delegation. */
struct plan_delegation {
    struct prefix6 prefix;
    uint8_t length;      /* of a delegated prefix; 0: this is an address pool */
    const char *exclude; /* index of the /64 excluded from each prefix; or nullptr */
    const char *by_name; /* `prefix` within a named prefix (named.h); or nullptr */
};

struct plan_pool {
    struct plan_pool *next;
    unsigned line;
    struct ip4_range range;
    struct ip6_range range6; /* IPv6 plan only, like the next member */
    struct plan_delegation delegation;
    struct plan_name *classes; /* restricts the pool to these classes; nullptr: open to all */
    struct plan_scope scope;
    bool is_without_bootp; /* denied BOOTP clients, although its network serves them */
    bool is_refused;
};

struct plan_subnet {
    struct plan_subnet *next;
    unsigned line;
    struct ip4_prefix prefix;
    struct prefix6 prefix6; /* IPv6 plan only */
    const char *by_name;    /* `prefix6` within a named prefix (named.h); or nullptr */
    const char *kea_id;     /* its subnet id in Kea; or nullptr */
    struct plan_scope scope;
    struct plan_pool *pools, *last_pool;
    struct plan_reservation *reservations;
    const struct plan_network *network;
    struct dnsmasq_pool *ranges;              /* dnsmasq: its first range; or nullptr */
    struct plan_subnet *same;                 /* same prefix in another network; or nullptr */
    unsigned n_excluded;                      /* reserved or ceded parts cut out of its pools */
    const struct plan_dns_config *dns_config; /* nullptr: its clients had no DNS names */
    bool is_placeholder;                      /* see plan_any_subnet6() */
    bool is_refused;
};

/* A YAML node of network.yaml: a scalar, a list or a mapping. The match conditions of classes are
 * trees of these, see match.h. */
struct plan_node {
    struct plan_node *next;             /* next sibling */
    const char *key;                    /* if the parent is a mapping */
    const char *text;                   /* the scalar; nullptr: see @nodes */
    const struct plan_network *network; /* if set, its final name is the scalar */
    struct plan_node *nodes;
    bool is_list;
    bool is_everybody; /* the condition is always true */
};

/* An element of a list of networks. */
struct plan_member {
    struct plan_member *next;
    const struct plan_network *network;
};

/* A client class. Its members are the clients that match its condition, and those whose reservation
 * names it. */
struct plan_class {
    struct plan_class *next;
    const char *name;
    unsigned line;
    const struct plan_node *match; /* nullptr: membership by reservation only */
    bool is_blocked;               /* its clients get no reply */
    const char *comment;
    /* the scope that overrides it: "pool", "subnet" or "network"; nullptr: none */
    const char *behind;
    bool is_named;      /* named by a reservation or pool */
    bool is_referenced; /* needed by a pool or class: kept even if empty */
    bool is_refused;
    struct plan_scope scope;
};

/* A custom option definition of the file. */
struct plan_definition {
    struct plan_definition *next;
    unsigned line;
    struct option_spec spec;
    bool is_used; /* a scope sets it by name, so the settings need the definition */
    bool is_refused;
};

struct plan_network {
    struct plan_network *next;
    unsigned line;
    const char *name;      /* provisional until plan_finalize_names(), unless from --map */
    const char *instead;   /* fallback if no name can be made of @name; or nullptr */
    const char *theirs;    /* its name in references within the file; or nullptr */
    const char *map_by;    /* the key for --map */
    const char *interface; /* interface of the old server; or nullptr */
    const char *delay;     /* its delay-threshold there, for the set-up to offer; or nullptr */
    bool is_mapped;
    bool tests_known; /* a pool depends on whether the client is known (has a reservation) */
    bool is_reported; /* a note already explains why it serves no client */
    bool knows_other_networks; /* a host with an address in another network counts as known here */
    bool is_closed;            /* see enum plan_reach */
    /* Network-wide parameters, in the syntax of network.yaml; nullptr: not set. */
    const char *authoritative, *server_identifier, *always_broadcast, *bootp, *bootp_lease_time;
    const char *match_client_id, *echo_client_id, *rapid_commit, *probation;
    const char *conflict_detection; /* applies to each of its subnets */
    struct plan_scope scope;
    struct plan_subnet *subnets, *last_subnet;
    struct plan_dns *dns;      /* set by plan_finalize_dns(); nullptr: no DNS names */
    struct plan_network *ipv6; /* the IPv6 plan's network on the same link; see ipv6.h */
    /* IPv6 networks only. Delegations and reservations are kept in the subnets until
     * plan_finalize_ipv6() moves them here. */
    const char *preference;
    struct plan_name *links, *interface_ids;
    struct plan_pool *delegations;
    struct plan_reservation *reservations;
    bool is_stateless;     /* stateless DHCPv6: no subnet, options only */
    bool gave_each_subnet; /* the old server also leased one address per subnet */
    bool follows_prefix;   /* a pool of RouterOS is within a named prefix */
    bool is_joined;
    bool is_refused;
};

/* The IPv6 part of a lease, whose client_id is then the DUID. */
struct plan_lease6 {
    struct prefix6 prefix; /* an address has the length 128 */
    bool is_delegated;
    uint32_t iaid;
    const char *hw_source; /* origin of the MAC address, if any: "link", "relay" or "duid" */
};

/* A lease of the other server. The identifiers are raw bytes as on the wire. */
struct plan_lease {
    struct plan_lease *next;
    unsigned line; /* 0: the format has no lines (JSON) */
    struct ip4 address;
    const struct plan_lease6 *ipv6; /* replaces @address; nullptr: an IPv4 lease */
    struct bytes client_id;         /* empty: identified by MAC address */
    uint8_t hw_type;
    struct bytes hw_address;
    const char *hostname;      /* nullptr: none */
    const char *network;       /* --map name of its old server; nullptr: not mapped */
    struct instant started_at; /* 0: unknown */
    struct instant expires_at; /* may be INSTANT_NEVER */
    bool is_released;
};

/* The DNS configuration found in the files; see dns.h. */
struct plan_dns_found {
    struct name_index zones, keys_by_name, records_by_name;
    struct plan_dns_key *keys;
    struct plan_dns_record *records, *last_record;
    struct plan_name *never;
    struct plan_dns *top; /* the top-level `names` section; or nullptr */
};

struct plan {
    struct arena arena;
    struct plan *ipv6;        /* the IPv6 plan; or nullptr */
    struct plan *first;       /* in the IPv6 plan: the main plan, of IPv4; else nullptr */
    struct plan_named *named; /* see named.h; or nullptr */
    struct name_index subnets6;
    bool has_length6[IP6_BITS + 1]; /* prefix lengths in @subnets6 */
    struct plan_scope global;
    struct plan_network *networks, *last_network;
    struct plan_class *classes, *last_class;
    struct name_index classes_by_name;                /* see plan_reindex() */
    struct prefix_index subnets_by_prefix;            /* see plan_reindex() */
    struct name_index class_names, taken_class_names; /* old name to new name; new names in use */
    struct plan_definition *definitions;
    struct plan_dns_found dns;
    struct plan_reservation *global_hosts; /* see global_hosts.h */
    struct name_index global_hosts_by_client;
    struct plan_name *member_classes; /* those that global hosts name in place of a list of MACs */
    bool tests_elsewhere;             /* a condition has plan_match_elsewhere() */
    struct plan_reservation *loose;   /* outside the file's subnets: for existing networks */
    bool has_top_keys;                /* what holds for all networks stands at the top */
    /* has_silent: a server in the file is disabled or only relays. has_serving: a server assigns
     * addresses. */
    bool has_silent, has_serving;
    bool last_host_wins;    /* of two hosts for one client, the old server uses the last */
    bool pair_serves_alone; /* the settings get that key */
    bool may_be_pair;       /* see settings_write_pair_keys() */
    struct plan_lease *leases, *last_lease;
    unsigned n_leases;
    struct plan_name *server_duids; /* colon-separated hex: the old server's, then its partners' */
    struct plan_name *mappable;     /* the names in the file that --map can rename */
    const struct plan_name *found_duids; /* of lease files; they come after @server_duids */
    struct plan_name *requestors;        /* of DHCPv4 leasequery */
    unsigned n_requestors;               /* including those that did not fit */
    struct plan_own_address *own_addresses;
    struct plan_old_server *old_servers; /* the last one first */
    struct plan_lists *lists;            /* see lists.h; or nullptr */
    bool gave_own_router, gave_own_dns;  /* the old server named itself as these by default */
    struct plan_name *without_dns;      /* the subnets that the old server gave no DNS on purpose */
    struct name_index static_leases;    /* all that the exports have, by rsc_lease_key() */
    struct charset_sample sample;       /* of the texts that are not UTF-8 */
    bool lacks_charset;                 /* one of them could not be decoded */
    struct name_index exported_members; /* of an export: see export_condition() */
    struct plan_piece *pieces;
    const char *name;              /* of the first file; may be nullptr */
    struct plan_note *latest_note; /* of the last plan_note(); nullptr: it was only counted */
    struct plan_note *notes, *last_note;
    const char *file; /* the file being read, for notes; nullptr: the first file */
    unsigned n_notes[PLAN_NOTE_KINDS];
    unsigned n_idle; /* of those that are left out; see plan_set_idle() */
};

[[nodiscard]] int plan_new(struct plan **ret_plan); /* 0 or ERR_NOMEM */
struct plan *plan_free(struct plan *p);

DEFINE_FREEP(plan);

static inline bool plan_is_ipv6(const struct plan *p)
{
    return p->first != nullptr;
}

/* Returns true if an allocation has failed, so that the plan is incomplete. */
bool plan_is_exhausted(const struct plan *p);

/* Formats a string in the plan's arena. Never returns nullptr: when out of memory it returns "" and
 * marks the plan as exhausted. */
[[gnu::format(printf, 2, 3)]] const char *plan_text(struct plan *p, const char *format, ...);
[[gnu::format(printf, 2, 0)]] const char *plan_text_of(
    struct plan *p, const char *format, va_list args);

/* Returns @b as a string, with every byte outside printable ASCII escaped as \xNN. */
const char *plan_printable(struct plan *p, struct bytes b);

/* Returns @b as UTF-8 without control characters. Invalid UTF-8 is converted from @charset, an
 * iconv name. If that is nullptr or fails, it sets p->lacks_charset, and escapes @b as
 * plan_printable() does. */
const char *plan_decode(struct plan *p, struct bytes b, const char *charset);

/* Adds a note to the import report, for @line of the current file. Notes of the IPv6 plan go to the
 * main plan. PLAN_TAKEN notes, and those beyond PLAN_NOTES_MAX of a kind, are only counted. */
[[gnu::format(printf, 4, 5)]] void plan_note(
    struct plan *p, enum plan_note_kind kind, unsigned line, const char *format, ...);

/* Adds to the last note what a user of the command line can do about it. */
[[gnu::format(printf, 2, 3)]] void plan_advise(struct plan *p, const char *format, ...);

/* Marks the last note as one for the report alone: clients get what they got, or the set-up asks
 * about it. The set-up warns of all others. */
void plan_set_minor(struct plan *p);

/* Marks the last note as one about a file or database that the import lacks, and that may have any
 * number of hosts. As with a PLAN_PROBLEM, the set-up serves only after a yes. */
void plan_set_grave(struct plan *p);

/* Marks the last note as one about something that the old server gave to no client either. It is a
 * loss for the owner, but no difference for clients. */
void plan_set_idle(struct plan *p);

/* Says that @file begins at the line @first of the current text, behind all earlier pieces. */
void plan_add_piece(struct plan *p, unsigned first, const char *file);

/* Returns "line 12", or "line 3 of hosts.conf" if the current text consists of several files. */
const char *plan_line_name(struct plan *p, unsigned line);

/* Records an address of the old server's host, which @line of the current text has. Returns it, or
 * nullptr when out of memory. */
struct plan_own_address *plan_add_own_address(
    struct plan *p, struct ip4 address, bool is_vrrp, unsigned line);

/* Records the server in @line, and returns it for the caller to fill in; or nullptr without
 * memory. */
struct plan_old_server *plan_add_old_server(struct plan *p, unsigned line);

/*
 * A table row that tells plan_note_unread() how to report a keyword that the importer has not
 * handled. @text explains the consequence; "": the keyword explains itself; nullptr: it affects no
 * client.
 */
struct plan_unread {
    const char *word; /* a trailing '*' makes it a prefix; a leading '!' is plan_set_grave() */
    const char *text;
};

/* Note texts for common features that are not imported: DDNS, lease scripts and leasequery. */
extern const char plan_lost_names[], plan_lost_script[];
extern const char plan_lost_leasequery[];

/* Allows DHCPv4 leasequery from @prefix. plan_note_requestors() reports if there were too many. */
void plan_add_requestor(struct plan *p, struct ip4_prefix prefix);
void plan_note_requestors(struct plan *p, unsigned line);

/* Returns true for a value that means off or default, like "", "0", "no" or "none". */
bool plan_is_off_value(const char *value);

/*
 * Reports @statement ("WORD", "WORD=VALUE" or "WORD VALUE") as not handled. @subject describes the
 * clients that it applied to; NULL: the server itself. The first matching row of @unread_keys,
 * which ends with a NULL word, decides how. Without a match the note is PLAN_LEFT_OUT.
 */
void plan_note_unread(
    struct plan *p,
    const struct plan_unread *unread_keys,
    unsigned line,
    const char *statement,
    const char *subject);

/* Records that the last note is about the missing option @code. compare_settings() considers the
 * note resolved once the settings have that option. */
void plan_set_missing_option(struct plan *p, uint16_t code);

/* Rebuilds the indexes of subnets and classes after their lists were edited directly. */
void plan_reindex(struct plan *p);

/* --- networks, subnets and pools; constructors return nullptr when out of memory --- */

/* Adds a network. @name need not be unique: plan_finalize_names() sees to that. */
struct plan_network *plan_add_network(struct plan *p, const char *name, unsigned line);

/* Gives every network a unique name that is valid in network.yaml, and reports renamed ones. Drops
 * networks without a subnet. */
void plan_finalize_names(struct plan *p);

/* Parses "10.0.0.1/24" as the subnet 10.0.0.0/24. Returns false on a syntax error. */
[[nodiscard]] bool plan_prefix_parse(const char *text, struct ip4_prefix *ret_prefix);

/* Returns the subnet @prefix of @network, and creates it if needed. */
struct plan_subnet *plan_subnet(
    struct plan *p, struct plan_network *network, struct ip4_prefix prefix);

/* Returns the smallest subnet with pools that contains @address, else the smallest without pools,
 * or nullptr. */
struct plan_subnet *plan_subnet_of(const struct plan *p, struct ip4 address);

/* True when a subnet of @network contains @address. */
bool plan_has_address(const struct plan_network *network, struct ip4 address);

/* Appends a pool. The subnet's network and broadcast addresses are trimmed off, with a note in the
 * import report. */
struct plan_pool *plan_add_pool(
    struct plan *p, struct plan_subnet *subnet, struct ip4_range range, unsigned line);

void plan_drop_pool(struct plan_subnet *subnet, const struct plan_pool *pool);

/* Returns the pool that contains @address, or nullptr. */
struct plan_pool *plan_pool_at(const struct plan_subnet *subnet, struct ip4 address);

/* Removes @address, which a non-client such as the router uses, from the pools of @subnet. */
void plan_exclude(struct plan *p, struct plan_subnet *subnet, struct ip4 address);

/* Moves @address, which is in @pool but not its first, and all after it to a new pool->next. */
void plan_split_before(struct plan *p, struct plan_pool *pool, struct ip4 address);

/*
 * Takes @range out of the pools, because @user, a service of the old router, goes on using it.
 * A pool that would lose most of its addresses stays whole, which is a PLAN_PROBLEM.
 */
void plan_cede(struct plan *p, struct ip4_range range, unsigned line, const char *user);

/*
 * Removes a reserved address from its pool if the pool sets values, which the old server did not
 * send to the reserved client. Each removal can split a pool, so their number per subnet is
 * limited, and the import report mentions the rest.
 */
void plan_exclude_reserved(struct plan *p, struct plan_subnet *s, struct ip4 address);
void plan_exclude_all_reserved(struct plan *p);

/* --- reservations and leases --- */

/* Prepends an empty reservation to @list. Returns it, or nullptr when out of memory. */
struct plan_reservation *plan_add_reservation(
    struct plan *p, struct plan_reservation **list, unsigned line);

/* The same for a copy of @host. */
struct plan_reservation *plan_add_copy(
    struct plan *p, struct plan_reservation **list, const struct plan_reservation *host);

/* Reverses a list in place and returns its new head. Reservation lists are newest first. */
struct plan_reservation *plan_reversed(struct plan_reservation *list);

/* Returns true if the reservation sets nothing except, perhaps, an address. */
bool plan_gives_nothing(const struct plan_reservation *r);

/* Appends a copy of @lease to the plan's leases. */
void plan_add_lease(struct plan *p, const struct plan_lease *lease);

/* Writes the address or prefix into @out, of PREFIX6_TEXT_MAX octets. Returns @out. */
char *plan_lease_address(const struct plan_lease *l, char *out);

/* Records the DUID of an old server; the cluster adopts the first one. Returns false if @duid is
 * invalid. */
bool plan_add_server_duid(struct plan *p, struct bytes duid);

/*
 * Keeps the last lease of each address, as lease files are append-only, and sorts the leases by
 * address, IPv4 first. Leases without a client or with an invalid address are dropped, and counted
 * in the import report.
 */
void plan_finalize_leases(struct plan *p);

/* Returns true if the leases and the reservations in p->loose include both IPv4 and IPv6. */
bool plan_has_both_families(const struct plan *p);

/* Drops the IPv6 ones among them, with a note in the import report that the settings have no IPv6
 * network. */
void plan_drop_ipv6(struct plan *p);

/*
 * Moves each host of @list into the subnet of its address, and makes one without an address global.
 * Hosts that fit nowhere are reported. A host that sets nothing is kept only if known clients are
 * treated differently: with @is_known_used, or in a network that tests for them. If another network
 * knows the hosts of other networks, a host with an address also gets a global reservation.
 */
void plan_distribute_hosts(struct plan *p, struct plan_reservation *list, bool is_known_used);

/* Ensures one reservation per address and per client in each subnet; reports the duplicates. */
void plan_finalize_reservations(struct plan *p);

/* Drops the client identifier of a host that also has a MAC address: a reservation requires all its
 * identifiers to match, whereas the old server accepted any of them. */
void plan_prefer_mac(struct plan *p, struct plan_reservation *r);

/* In networks with match-client-id: no, replaces reservations by client identifier with classes. */
void plan_finalize_identifiers(struct plan *p);

/* --- classes --- */

/* Adds a single-address pool for the class @c, with the values of @scope unless that is nullptr. */
void plan_reserve_for_class(
    struct plan *p,
    struct plan_subnet *s,
    struct ip4 address,
    const struct plan_class *c,
    const struct plan_scope *scope);

/* Returns the unique name in the settings for the old server's class @theirs. */
const char *plan_class_name(struct plan *p, const char *theirs);

/* Returns a name for an anonymous class, made of "range 12" for line 12. Further classes of the
 * same line get a suffix. */
const char *plan_line_class_name(struct plan *p, const char *what, unsigned line);

/* Return the class @name. A new one is appended, or prepended; an earlier class overrides later
 * ones. Return nullptr when out of memory. */
struct plan_class *plan_class(struct plan *p, const char *name, unsigned line);
struct plan_class *plan_class_in_front(struct plan *p, const char *name, unsigned line);

/* Like plan_class(), but inserts a new class right after @before; nullptr: at the front. */
struct plan_class *plan_class_behind(
    struct plan *p, struct plan_class *before, const char *name, unsigned line);

/* Returns the last class, or nullptr if there is none. */
struct plan_class *plan_last_class(struct plan *p);

/* Returns true if the scope sets no lease time, boot field or option. */
bool plan_is_empty(const struct plan_scope *s);

/* Returns the name of a class that only sets the lease time @duration. It serves reservations,
 * which have no lease time of their own. */
const char *plan_time_class(struct plan *p, const char *duration, unsigned line);

/* Appends @name to @list unless it is already there. */
void plan_add_name(struct plan *p, struct plan_name **list, const char *name);

struct plan_name *plan_copy_names(struct plan *p, const struct plan_name *list);

bool plan_has_name(const struct plan_name *list, const char *name);

/* Keeps the classes that affect some client or that a pool or another class refers to. Drops the
 * others with a note in the import report. */
void plan_finalize_classes(struct plan *p);

/* Clears `behind` of each class that sets no option that a pool, subnet or network sets too. */
void plan_finalize_precedence(struct plan *p);

/* Reports clients that got one boot file in the header, and another as option 67. */
void plan_note_boot_files(struct plan *p);

/* Removes references to classes that no longer exist, and the pools left without any class. */
void plan_prune_classes(struct plan *p);

/* Sets `authoritative` in every network that does not set it itself. */
void plan_set_authoritative(struct plan *p, const char *authoritative);

/* --- strings --- */

/* Returns true if a list of @n items has room for @item. Otherwise it reports that the list in
 * @line, which may be 0, is cut off there. */
bool plan_has_room(struct plan *p, unsigned n, unsigned line, const char *item);

/* Splits @text at any of @separators, trims the items and skips empty ones. Returns their number.
 * More than PLAN_ITEMS_MAX are reported. */
unsigned plan_split(
    struct plan *p, const char *text, const char *separators, const char *items[PLAN_ITEMS_MAX]);

/* Returns the identifier @text in its canonical spelling, or nullptr if it is nullptr or
 * invalid. */
const char *plan_identifier(struct plan *p, enum identifier_kind kind, const char *text);

/* Returns "1:2:aa" as "0x0102aa", or nullptr if @value is not colon-separated hex. */
const char *plan_packed_hex(struct plan *p, const char *value);

/* Returns "0:1:a" as "00:01:0a", or nullptr if @text is not @n_octets octets of colon-separated
 * hex. */
const char *plan_octets(struct plan *p, const char *text, unsigned n_octets);

/* Returns @text as a valid name for network.yaml: lower case, with '-' for invalid characters. */
const char *plan_name(struct plan *p, const char *text);

/* Returns a duration in the syntax of network.yaml; "infinite" for 0xffffffff. */
const char *plan_duration(struct plan *p, uint64_t seconds);

/*
 * Validates the plan as `settings check` does. Whatever would be rejected is removed, with a note
 * in the import report that has its line in the imported file, so that the rest is usable. Returns
 * 0 or ERR_NOMEM.
 */
[[nodiscard]] int plan_validate(struct plan *p);

/* Removes everything marked is_refused, and the networks that have no subnet left. */
void plan_sweep(struct plan *p);

/* Writes @key with the list @names, unless that is empty. */
struct yaml_out;
void plan_write_names(struct yaml_out *y, const char *key, const struct plan_name *names);

/* Writes the plan as a network.yaml. Returns a malloc()ed text, or nullptr when out of memory. */
char *plan_to_yaml(const struct plan *p);

#endif
