#ifndef IMPORT_H
#define IMPORT_H

#include "server/import/plan/plan.h"

/*
 * Import - files of other DHCP servers, read into a plan
 *
 * Any bytes are read; what is not understood is a note with its line, and what stands around it is
 * taken over. Returns 0 or ERR_NOMEM.
 */
enum { IMPORT_BESIDE_MAX = 8 };

struct import_beside {
    struct bytes text; /* empty: there is none, nor any behind it */
    const char *name;
};

struct import_options {
    const char *charset;    /* of comments that are not UTF-8 */
    const char *const *map; /* "THEIRS=OURS", names of servers and networks */
    unsigned n_map;
    bool *map_used;     /* of n_map: set for each that was of use; NULL: nobody wants to know */
    struct instant now; /* what times like "in 5 minutes" count from */
    bool is_for_hosts;  /* reservations alone are wanted: there are no classes beside them */
    struct import_beside beside[IMPORT_BESIDE_MAX]; /* more files, where the format has them */
    const char *why_no_names; /* the settings get no names in DNS, for this reason; or NULL */
    const char *keys_file;    /* where the secrets of keys will go; NULL: nowhere */
};

struct import_format {
    const char *name; /* "rsc" */
    const char *text; /* what the files are, for people */
    int (*read)(struct plan *p, struct bytes text, const struct import_options *options);
};

/*
 * Reads a configuration and makes of it what the settings take: names that are no other's, each
 * address once, classes that somebody is in.
 */
int import_configuration(
    struct plan *p,
    const struct import_format *format,
    struct bytes text,
    const struct import_options *options);

/* X(name, files on the command line, what they are, reader) */
#define IMPORT_FORMATS(X)                                                                          \
    X(rsc, "FILE", "a RouterOS export (/export)", import_rsc)                                      \
    X(kea, "FILE [FILE...]", "a configuration of kea-dhcp4, kea-dhcp6 or both", import_kea)        \
    X(dhcpd, "FILE [FILE...]", "a dhcpd.conf of ISC dhcpd, for IPv4, IPv6 or both,", import_dhcpd) \
    X(dnsmasq,                                                                                     \
      "FILE [LEASES_FILE]",                                                                        \
      "a configuration of dnsmasq, or its dhcp-hostsfile,",                                        \
      import_dnsmasq)                                                                              \
    X(windows, "FILE", "the output of Export-DhcpServer or netsh (Windows)", import_windows)       \
    X(openwrt,                                                                                     \
      "FILE [NETWORK_FILE]",                                                                       \
      "/etc/config/dhcp and /etc/config/network of OpenWrt",                                       \
      import_openwrt)                                                                              \
    X(pfsense, "FILE", "the config.xml of pfSense", import_pfsense)                                \
    X(opnsense, "FILE", "the config.xml of OPNsense", import_pfsense)

extern const struct import_format import_formats[];
extern const unsigned import_n_formats;

const struct import_format *import_format_by_name(const char *name); /* or NULL */

/* Files of leases; what is read goes to the leases of the plan. */
extern const struct import_format lease_formats[];
extern const unsigned lease_n_formats;

const struct import_format *lease_format_by_name(const char *name); /* or NULL */

/* Our name for @theirs, or NULL when --map says nothing of it. */
const char *import_mapped(struct plan *p, const struct import_options *options, const char *theirs);

/*
 * Makes a network of what their server knows as one: by @name, and when that is no good as a name
 * here, by @instead. Two become one only when --map calls them so. NULL when out of memory.
 */
struct import_named {
    const char *name, *instead;
    unsigned line;
};

struct plan_network *import_network(
    struct plan *p, const struct import_options *options, struct import_named theirs);

int import_rsc(struct plan *p, struct bytes text, const struct import_options *options);
int import_kea(struct plan *p, struct bytes text, const struct import_options *options);
int import_dhcpd(struct plan *p, struct bytes text, const struct import_options *options);
int import_dnsmasq(struct plan *p, struct bytes text, const struct import_options *options);
int import_windows(struct plan *p, struct bytes text, const struct import_options *options);
int import_openwrt(struct plan *p, struct bytes text, const struct import_options *options);
int import_pfsense(struct plan *p, struct bytes text, const struct import_options *options);

int leases_kea(struct plan *p, struct bytes text, const struct import_options *options);
int leases_dhcpd(struct plan *p, struct bytes text, const struct import_options *options);
int leases_dnsmasq(struct plan *p, struct bytes text, const struct import_options *options);
int leases_rest(struct plan *p, struct bytes text, const struct import_options *options);
int leases_json(struct plan *p, struct bytes text, const struct import_options *options);
int leases_odhcpd(struct plan *p, struct bytes text, const struct import_options *options);
int leases_windows(struct plan *p, struct bytes text, const struct import_options *options);

#endif
