#ifndef IMPORT_PLAN_OPTION_NAMES_H
#define IMPORT_PLAN_OPTION_NAMES_H

#include "server/import/plan/plan.h"

/* Option names - the options that other servers call otherwise than we do */
enum option_names_of { OPTION_NAMES_DHCPD, OPTION_NAMES_KEA, OPTION_NAMES_DNSMASQ };

/* The option that this server knows by @name, in capitals or not, our names included; or NULL. */
const struct option_spec *option_names_find(enum option_names_of server, const char *name);

/* The same in the family of @p. */
const struct option_spec *option_names_in(
    struct plan *p, enum option_names_of server, const char *name);

/* Returns what this server calls option @code. */
const char *option_names_theirs(enum option_names_of server, uint16_t code);

#endif
