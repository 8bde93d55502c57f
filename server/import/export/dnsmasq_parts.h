#ifndef IMPORT_EXPORT_DNSMASQ_PARTS_H
#define IMPORT_EXPORT_DNSMASQ_PARTS_H

#include <stdio.h>

#include "server/import/export/parts.h"

/* Export dnsmasq parts - the lines that both families have, and the quoting of their values */

struct dnsmasq_export {
    struct plan *plan;
    const struct settings *settings;
    FILE *to;
    bool is_ipv6;
    unsigned n_tags; /* that were made up */
};

/* Returns @text in quotes; NULL if it has a control character for which dnsmasq has no escape. */
const char *to_dnsmasq_text(struct plan *p, struct bytes text);

/*
 * Writes the options of @n scopes for the clients with @tag. dnsmasq has no scopes, so of each code
 * it writes the value of the first scope that has it.
 */
void to_dnsmasq_write_options(
    struct dnsmasq_export *e, const char *tag, const struct option_list *scopes, unsigned n);

#endif
