#ifndef IMPORT_FIREWALLS_OPENWRT_PARTS_H
#define IMPORT_FIREWALLS_OPENWRT_PARTS_H

#include "server/import/firewalls/uci.h"
#include "server/import/inner.h"

/*
 * Import of OpenWrt - what its files share, and nobody else
 *
 *   openwrt.c        the sections, hosts, tags, what dnsmasq itself is told
 *   openwrt_range.c  ranges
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

#endif
