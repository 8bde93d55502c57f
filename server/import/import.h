#ifndef IMPORT_H
#define IMPORT_H

#include "server/import/plan/plan.h"

/*
 * Import of the configuration and lease files of other DHCP servers into a plan (plan/plan.h), the
 * intermediate form from which network.yaml is written.
 *
 * The readers accept arbitrary bytes. What they do not understand becomes a note, an entry of the
 * import report with its line number, and the rest is still imported. All readers return 0 or
 * ERR_NOMEM.
 */
constexpr int IMPORT_EXTRA_FILES_MAX = 32;
constexpr int IMPORT_NODES_MAX = 9;

struct import_extra_file {
    struct bytes text; /* empty: no file, and none after it */
    const char *name;
};

struct import_options {
    const char *charset;    /* of text that is not valid UTF-8; nullptr: not stated */
    const char *const *map; /* --map: "THEIRS=OURS", server and network names */
    unsigned n_map;
    bool *map_used;        /* n_map flags, set for each --map entry that was used; may be nullptr */
    struct instant now;    /* base of relative times like "in 5 minutes" */
    bool is_for_hosts;     /* import reservations only, without classes */
    bool is_second_router; /* RouterOS: its static leases go into the plan of the first export */
    struct import_extra_file
        extra_files[IMPORT_EXTRA_FILES_MAX]; /* further files, if the format takes several */
    const char *why_no_names;                /* why DNS names are not imported; nullptr: they are */
    const char *account;                     /* signs DDNS updates with Kerberos; or nullptr */
    bool pair_serves_alone;                  /* write that key */
    bool may_be_pair;                        /* see settings_write_pair_keys() */
    /* file that will receive the TSIG secrets; or nullptr */
    const char *keys_file;
    const char *name;                     /* of the first file; may be nullptr */
    struct plan_piece *pieces;            /* of the texts that consist of several files */
    const struct plan_name *server_duids; /* from the old server's lease files */
    const struct ip4_prefix *own_subnets; /* of the host that replaces the old server */
    unsigned n_own_subnets;
    struct ip4 nodes[IMPORT_NODES_MAX]; /* the cluster addresses of its servers, if it runs */
    unsigned n_nodes;
};

/* The further files that go with a configuration, besides lease files and tables. */
enum import_takes {
    IMPORT_TAKES_OTHERS = 1 << 0,     /* its reader gets the other files of this format */
    IMPORT_TAKES_NETWORK = 1 << 1,    /* its reader gets one that has no subnets */
    IMPORT_TAKES_HOSTS = 1 << 2,      /* those without subnets continue its text */
    IMPORT_TAKES_ALL = 1 << 3,        /* all continue its text, in the order of their names */
    IMPORT_TAKES_ROUTERS = 1 << 4,    /* the others are of second routers, or have static leases */
    IMPORT_TAKES_DUID = 1 << 5,       /* a lease file has the server's DUID */
    IMPORT_TAKES_OWN_LEASES = 1 << 6, /* it is a lease file too, of the format with its name */
};

/* A directive that includes a file: its octets in a line, and the path that it names. */
struct import_include {
    size_t from, to;
    struct bytes path;
};

/* Return true if @line has such a directive. */
[[nodiscard]] bool include_of_dhcpd(struct bytes line, struct import_include *ret);
[[nodiscard]] bool include_of_dnsmasq(struct bytes line, struct import_include *ret);
[[nodiscard]] bool include_of_kea(struct bytes line, struct import_include *ret);

struct import_format {
    const char *name; /* "rsc" */
    const char *text; /* description of the files, for the user */
    int (*read)(struct plan *p, struct bytes text, const struct import_options *options);
    unsigned takes;                                                      /* enum import_takes */
    bool (*find_include)(struct bytes line, struct import_include *ret); /* or nullptr */
};

/* Reads a configuration into @p and makes it valid as settings: network names are unique, each
 * address is reserved once, and unused classes are dropped. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int import_configuration(
    struct plan *p,
    const struct import_format *format,
    struct bytes text,
    const struct import_options *options);

/*
 * Reads a configuration, or with options->is_for_hosts its reservations or a lease file, into a new
 * plan. If a configuration's plan then `lacks_charset`, its texts are unfit for use; a lease keeps
 * only ASCII names anyway. Returns 0 or ERR_NOMEM; the caller frees the plan in either case.
 */
[[nodiscard]] int import_plan(
    const struct import_format *format,
    struct bytes text,
    const struct import_options *options,
    struct plan **ret_plan);

/* X(name, description, reader, the further files that it takes, its include directive) */
/* clang-format off */
#define IMPORT_FORMATS(X)                                                                          \
    X(rsc, "a RouterOS export (/export)", import_rsc,                                              \
      IMPORT_TAKES_OTHERS | IMPORT_TAKES_ROUTERS, nullptr)                                            \
    X(kea, "a configuration of kea-dhcp4, kea-dhcp6 or both", import_kea,                          \
      IMPORT_TAKES_OTHERS, include_of_kea)                                                         \
    X(dhcpd, "a dhcpd.conf of ISC dhcpd, for IPv4, IPv6 or both,", import_dhcpd,                   \
      IMPORT_TAKES_OTHERS | IMPORT_TAKES_HOSTS | IMPORT_TAKES_DUID, include_of_dhcpd)              \
    X(dnsmasq, "a configuration of dnsmasq, or its dhcp-hostsfile,", import_dnsmasq,               \
      IMPORT_TAKES_ALL | IMPORT_TAKES_DUID, include_of_dnsmasq)                                    \
    X(windows, "the output of Export-DhcpServer or netsh (Windows)", import_windows,               \
      IMPORT_TAKES_OWN_LEASES, nullptr)                                                               \
    X(openwrt, "/etc/config/dhcp and /etc/config/network of OpenWrt", import_openwrt,              \
      IMPORT_TAKES_NETWORK, nullptr)                                                                  \
    X(pfsense, "the config.xml of pfSense", import_pfsense, IMPORT_TAKES_DUID, nullptr)               \
    X(opnsense, "the config.xml of OPNsense", import_pfsense, IMPORT_TAKES_DUID, nullptr)
/* clang-format on */

extern const struct import_format import_formats[];
extern const unsigned import_n_formats;

const struct import_format *import_format_by_name(const char *name); /* or nullptr */

/* The lease file formats. Their readers fill in plan->leases. */
extern const struct import_format lease_formats[];
extern const unsigned lease_n_formats;

const struct import_format *lease_format_by_name(const char *name); /* or nullptr */

/* Returns the name that --map assigns to the old server's name @theirs, or nullptr if there is
 * none. */
const char *import_mapped(struct plan *p, const struct import_options *options, const char *theirs);

/*
 * import_network() adds a network for a network of the old server. It is named after @name, or
 * after @instead if no valid and unique name can be made of that. Two networks are merged only if
 * --map gives them the same name. Returns nullptr when out of memory.
 */
struct import_named {
    const char *name, *instead;
    unsigned line;
};

struct plan_network *import_network(
    struct plan *p, const struct import_options *options, struct import_named theirs);

/* The readers of configurations (import_*) and of lease files (leases_*). */
[[nodiscard]] int import_rsc(
    struct plan *p, struct bytes text, const struct import_options *options);
[[nodiscard]] int import_kea(
    struct plan *p, struct bytes text, const struct import_options *options);
[[nodiscard]] int import_dhcpd(
    struct plan *p, struct bytes text, const struct import_options *options);
[[nodiscard]] int import_dnsmasq(
    struct plan *p, struct bytes text, const struct import_options *options);
[[nodiscard]] int import_windows(
    struct plan *p, struct bytes text, const struct import_options *options);
[[nodiscard]] int import_openwrt(
    struct plan *p, struct bytes text, const struct import_options *options);
[[nodiscard]] int import_pfsense(
    struct plan *p, struct bytes text, const struct import_options *options);

[[nodiscard]] int leases_kea(
    struct plan *p, struct bytes text, const struct import_options *options);
[[nodiscard]] int leases_dhcpd(
    struct plan *p, struct bytes text, const struct import_options *options);
[[nodiscard]] int leases_dnsmasq(
    struct plan *p, struct bytes text, const struct import_options *options);
[[nodiscard]] int leases_rest(
    struct plan *p, struct bytes text, const struct import_options *options);
[[nodiscard]] int leases_json(
    struct plan *p, struct bytes text, const struct import_options *options);
[[nodiscard]] int leases_odhcpd(
    struct plan *p, struct bytes text, const struct import_options *options);
[[nodiscard]] int leases_windows(
    struct plan *p, struct bytes text, const struct import_options *options);

#endif
