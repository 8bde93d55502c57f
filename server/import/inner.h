#ifndef IMPORT_INNER_H
#define IMPORT_INNER_H

#include "server/import/dhcpd/text.h"
#include "server/import/dnsmasq/text.h"
#include "server/import/import.h"
#include "server/import/text/tree.h"

/*
 * Import inner - routers that have dnsmasq, ISC dhcpd or Kea inside
 *
 * They write its configuration themselves, from their own. So the importer of a router makes the
 * same lines, each with its place in the router's file, and these are imported like those of a
 * file. Return 0 or ERR_NOMEM.
 */
struct inner_lines {
    struct plan *plan;
    struct dnsmasq_line *first, *last;
};

/* Adds a line of dnsmasq.conf that comes of @line. NULL: it says nothing, or is too long. */
__attribute__((format(printf, 3, 4))) struct dnsmasq_line *inner_put(
    struct inner_lines *lines, unsigned line, const char *format, ...);

int import_dnsmasq_lines(
    struct plan *p, struct dnsmasq_line *lines, const struct import_options *options);
int import_dhcpd_statements(
    struct plan *p, struct dhcpd_statement *file, const struct import_options *options);

/* @top is the object "Dhcp4", or for a second plan "Dhcp6". */
int import_kea_object(struct plan *p, struct tree *top, const struct import_options *options);

#endif
