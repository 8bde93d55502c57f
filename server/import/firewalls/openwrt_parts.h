#ifndef IMPORT_FIREWALLS_OPENWRT_PARTS_H
#define IMPORT_FIREWALLS_OPENWRT_PARTS_H

#include "server/import/firewalls/uci.h"
#include "server/import/inner.h"

/*
 * Import of OpenWrt - what its files share, and nobody else
 *
 *   openwrt.c        the sections, hosts, tags, what dnsmasq itself is told
 *   openwrt_range.c  ranges
 *   openwrt6.c       DHCPv6, which odhcpd serves
 */
struct openwrt_import {
    struct plan *plan;
    struct tree *sections, *network;
    struct tree *server; /* the first section dnsmasq that runs; or NULL */
    bool is_odhcpd;      /* it serves IPv4 instead of dnsmasq */
    bool has_servers;    /* several dnsmasq, each with interfaces of its own */
    struct inner_lines lines;
};

/* The option values of @s, for clients with @tag; NULL: for all. */
void openwrt_put_options(
    struct openwrt_import *in, struct tree *s, const char *tag, bool is_forced);

/* Returns what people know a host by, beside its host name: its comment, or its section's name. */
const char *openwrt_comment_of(struct tree *host);

void openwrt_take_dhcp(struct openwrt_import *in, struct tree *s);

/* The name of the interface of a section dhcp, and that interface's section or NULL. */
const char *openwrt_name_of(struct tree *s);
struct tree *openwrt_interface(const struct openwrt_import *in, const char *name);

/* The IPv4 subnet of an interface. False: it has none. */
bool openwrt_subnet_of(struct tree *interface, struct ip4 *ret_address, struct ip4 *ret_mask);

/* The domain of the router itself, which odhcpd gives where a section names none; or NULL. */
const char *openwrt_own_domain(const struct openwrt_import *in);

void openwrt_take_ipv6(struct openwrt_import *in, const struct import_options *options);

#endif
