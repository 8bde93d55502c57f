#ifndef IMPORT_EXPORT_IPV6_H
#define IMPORT_EXPORT_IPV6_H

#include "server/import/export/parts.h"
#include "server/import/plan/option_names.h"

/* Export IPv6 - what the writers for kea-dhcp6 and dhcpd -6 have in common */

/* Is in seconds, of the usual lease. */
struct export_times6 {
    uint32_t valid, preferred, renew, rebind;
};

struct export_times6 export_times6(const struct times6 *times);

/* Writes the ranges that are left of a pool. Returns how many there are. */
unsigned export_ranges6(const struct pool6 *pool, struct ip6_range ranges[EXCLUDES_MAX + 1]);

const char *export_address6(struct plan *p, struct ip6 address);
const char *export_prefix6(struct plan *p, struct prefix6 prefix);

/*
 * Returns the next reservation of @n that gives a client of IPv6 something, and that names it by
 * its DUID or its card; NULL behind the last one. @cursor begins with 0. Tells of the others once,
 * unless @notes is NULL.
 */
const struct reservation *export_next_host6(
    struct plan *notes, const struct network *n, uint64_t *cursor);

/* An option as another server is told it. */
struct export_option6 {
    const char *name;  /* theirs; NULL: it goes by its code and octets */
    const char *items; /* with ", " between, each in @quote if it is a text */
    struct bytes octets;
};

/* False after a note: the other server cannot send it so. */
bool export_option6(
    struct plan *p,
    const struct option_value *o,
    enum option_names_of server,
    struct export_option6 *ret_option);

/* A term of a class that compares an option of DHCPv6, from an octet on. */
struct export_term6 {
    uint16_t code; /* 0: the term is another one */
    bool is_of_relay;
    unsigned from;
    enum comparison comparison; /* not COMPARISON_CONTAINS */
    struct bytes value;
};

struct export_term6 export_term6(struct plan *p, const struct class_term *t);

/*
 * Returns the condition of class @number for clients of IPv6, export_always or export_never. What
 * cannot be said is the last, after a note. A class that asks for the network has its condition
 * in each network @n, and every other class with NULL.
 */
const char *export_condition6(
    struct plan *p,
    const struct export_words *words,
    const struct settings *s,
    unsigned number,
    const struct network *n);

/* True when class @number is to be written once for all networks. */
bool export_is_of_use6(const struct settings *s, unsigned number);

/* Tells of what the settings have for IPv6, and neither server has. */
void export_tell_of_ipv6(struct plan *p, const struct settings *s);

#endif
