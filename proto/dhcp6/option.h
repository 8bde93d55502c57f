#ifndef PROTO_DHCP6_OPTION_H
#define PROTO_DHCP6_OPTION_H

#include "proto/dhcp/option.h"

/*
 * Option6 - the table of DHCPv6 options
 *
 * Settings name options by the `name` column of options.def; every code from 1 to 65535 also
 * answers to "option-N". The flags are those of IPv4, and the two below.
 */
enum option6_code {

#define OPTION(code, id, name, type, min, max, flags) OPTION6_##id = (code),
#include "proto/dhcp6/options.def"
#undef OPTION
};

enum option6_flag {
    OPTION6_RELAYS = 32,   /* it stands in an envelope, not in the client's message */
    OPTION6_SUPPLIED = 64, /* a relay may supply it for the client (RFC 6422) */
};

/* Returns the row of @code; NULL when there is none. */
const struct option_spec *option6_spec(uint16_t code);

/* Returns the flags of @code; OPTION_SET for one without a row. */
unsigned option6_flags(uint16_t code);

/*
 * Copies the row with exactly this name, or of "option-N". For a code without a row it makes one of
 * bytes, which borrows @name. False when there is none.
 */
bool option6_by_name(const char *name, struct option_spec *ret_spec);

/* Iterates the rows by code: @previous NULL for the first; NULL after the last. */
const struct option_spec *option6_next(const struct option_spec *previous);

#endif
