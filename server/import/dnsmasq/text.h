#ifndef IMPORT_DNSMASQ_TEXT_H
#define IMPORT_DNSMASQ_TEXT_H

#include "server/import/plan/plan.h"

/*
 * Dnsmasq text - reads dnsmasq.conf into keys with their items
 *
 * As dnsmasq reads it: quotes and escapes are undone, a comma in quotes divides nothing, and a
 * remark begins at a '#' behind a space. Lines of a dhcp-hostsfile, which have no key, are
 * dhcp-host lines.
 */
struct dnsmasq_item {
    const char *text; /* without what cannot be printed */
    struct bytes raw;
};

struct dnsmasq_line {
    struct dnsmasq_line *next;
    struct dnsmasq_line *same; /* the next one with this key */
    unsigned line;
    const char *key;
    unsigned n; /* an item may be empty */
    const struct dnsmasq_item *items;
    const char *network; /* of a dhcp-range, where a router names it; or NULL */
    const char *comment; /* of a dhcp-host: its remark, or what a router says; or NULL */
};

bool dnsmasq_begins_with(const char *text, const char *prefix);

/* Returns the first line; NULL when there is none, or out of memory. */
struct dnsmasq_line *dnsmasq_parse(struct plan *p, struct bytes text, const char *charset);

/* Reads a line that stands in @line of a file; NULL when it says nothing, or cannot be read. */
struct dnsmasq_line *dnsmasq_parse_line(
    struct plan *p, struct bytes text, unsigned line, const char *charset);

#endif
