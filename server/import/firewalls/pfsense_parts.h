#ifndef IMPORT_FIREWALLS_PFSENSE_PARTS_H
#define IMPORT_FIREWALLS_PFSENSE_PARTS_H

#include "server/import/inner.h"
#include "server/import/plan/name_index.h"
#include "server/import/text/xml.h"

/*
 * Import of pfSense and OPNsense - what its files share, and nobody else
 *
 *   pfsense.c         the file, its interfaces, which servers run
 *   pfsense_dhcpd.c   <dhcpd>: what both write for ISC dhcpd, and pfSense for Kea too
 *   pfsense_pool.c    its pools, and who may have their addresses
 *   pfsense_values.c  the options and boot files of <dhcpd>
 *   pfsense_dns.c     names in DNS
 *   pfsense6.c        DHCPv6: <dhcpdv6> of both, and Kea of OPNsense
 *   opnsense.c        what OPNsense writes for Kea, and for dnsmasq
 */
struct pfsense_import {
    struct plan *plan;
    const struct import_options *options;
    struct tree *root;
    bool is_opnsense;
    struct name_index by_uuid; /* elements that others name, see opnsense_know() */
};

/* An interface with its own address; false when the file has none. */
struct pfsense_interface {
    const char *name; /* as people call it */
    struct ip4 address;
    struct ip4_prefix prefix;
};

bool pfsense_interface(
    const struct pfsense_import *in, const char *key, struct pfsense_interface *ret_interface);

/* The key of the interface with an address in @prefix; NULL when there is none. */
const char *pfsense_interface_in(const struct pfsense_import *in, struct ip4_prefix prefix);

/* A switch is on when its element is there, whatever is in it but a 0. */
bool pfsense_is_on(struct tree *n, const char *name);

/* True when the router answers DNS itself. */
bool pfsense_has_dns(const struct pfsense_import *in);

/* Each returns 0 or ERR_NOMEM. */
int pfsense_import_dhcpd(struct pfsense_import *in, struct tree *dhcpd);
int opnsense_import_kea(struct pfsense_import *in, struct tree *kea);
int opnsense_import_dnsmasq(struct pfsense_import *in, struct tree *dnsmasq);

/* Reads the fixed IPv6 address of interface @key, and its subnet. False: it has none. */
bool pfsense_address6(
    const struct pfsense_import *in,
    const char *key,
    struct ip6 *ret_own,
    struct prefix6 *ret_subnet);

/* Takes over DHCPv6 but that of dnsmasq. Returns false if no such server is switched on. */
bool pfsense_take_ipv6(struct pfsense_import *in);

/* Write a range of <dnsmasq> that is of IPv6, and an option that has option6. */
void opnsense_put_range6(struct pfsense_import *in, struct inner_lines *lines, struct tree *n);
void opnsense_put_option6(struct pfsense_import *in, struct inner_lines *lines, struct tree *n);

/* Take over the names of a section of <dhcpd>, or of a subnet of Kea, once it is imported. */
void pfsense_take_dns(struct pfsense_import *in, struct tree *section);
void opnsense_take_dns(struct pfsense_import *in, struct tree *n);

/* Returns "A - B" as "A-B", for a space stands between pools too. */
const char *opnsense_without_gaps(struct plan *p, const char *text);

/* Lets the elements of @list be found by their uuids; nothing when it is NULL. */
void opnsense_know(struct pfsense_import *in, const struct tree *list);

/* --- statements of dhcpd --- */

struct pfsense_list {
    struct dhcpd_statement *first, *last;
};

/* Adds statements that come of @line to the end of the list. Returns the first of them, or NULL. */
__attribute__((format(printf, 4, 5))) struct dhcpd_statement *pfsense_put(
    struct pfsense_import *in, struct pfsense_list *list, unsigned line, const char *format, ...);

/* @text as a word of dhcpd.conf, in quotes. */
const char *pfsense_quoted(struct pfsense_import *in, const char *text);

/* @text as it is, for what is no text there: what would end a statement is no part of it. */
const char *pfsense_bare(struct pfsense_import *in, const char *text);

/* Writes what @n gives and @outer does not; @id makes the names of private options unique. */
void pfsense_put_values(
    struct pfsense_import *in,
    struct pfsense_list *list,
    struct tree *n,
    struct tree *outer,
    const char *id);

/* A section of <dhcpd> with all that is known of it. */
struct pfsense_section {
    struct tree *node;
    const char *key; /* of the interface: "lan" */
    struct pfsense_interface interface;
    struct pfsense_list *top;
};

/* Pool @number of the section, which @n says, in the statements of its subnet. */
void pfsense_put_pool(
    struct pfsense_import *in,
    const struct pfsense_section *s,
    struct pfsense_list *subnet,
    struct tree *n,
    unsigned number);

/* The definitions of the private options of @n. */
void pfsense_put_definitions(
    struct pfsense_import *in, struct pfsense_list *list, struct tree *n, const char *id);

#endif
