#ifndef IMPORT_EXPORT_EXPORT_H
#define IMPORT_EXPORT_EXPORT_H

#include <stdio.h>

#include "proto/settings.h"
#include "server/import/plan/plan.h"

/*
 * Export - settings as the configuration of another DHCP server, for the way back
 *
 * Notes of the plan say who misses what that server has no words for. Texts live in its arena.
 */
struct export_format {
    const char *name; /* "kea" */
    /* Returns a malloc()ed text, or NULL when out of memory. */
    char *(*write)(struct plan *notes, const struct settings *settings);
    char *(*write6)(
        struct plan *notes, const struct settings *settings); /* for its server of IPv6 */
};

const struct export_format *export_format_by_name(const char *name); /* or NULL */

char *export_kea(struct plan *notes, const struct settings *settings);
char *export_dhcpd(struct plan *notes, const struct settings *settings);
char *export_dnsmasq(struct plan *notes, const struct settings *settings);
char *export_kea6(struct plan *notes, const struct settings *settings);
char *export_dhcpd6(struct plan *notes, const struct settings *settings);
char *export_dnsmasq6(struct plan *notes, const struct settings *settings);

/* Writes @value as a string of dhcpd's files: in quotes, with octal escapes. */
void export_dhcpd_string(FILE *to, struct bytes value);

/* Returns what dhcpd calls the hardware @type, or NULL. */
const char *export_dhcpd_hardware(uint8_t type);

/*
 * Writes the subnets in the order of their addresses, at most @max. Kea knows them by their place
 * in it, from 1. Returns how many there are.
 */
unsigned export_subnets(
    const struct settings *settings, const struct subnet **ret_subnets, unsigned max);

bool export_has_ipv6(const struct settings *settings);

/*
 * Finds subnet @number of IPv6, from 0, as another server needs it. A network that has none gets
 * its first link, or else its first pool of prefixes. False behind the last one.
 */
bool export_subnet6(const struct network *n, unsigned number, struct prefix6 *ret_prefix);

#endif
