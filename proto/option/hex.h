#ifndef PROTO_OPTION_HEX_H
#define PROTO_OPTION_HEX_H

#include "base/writer.h"

/* Hex - octets as other programs print them; pure */

/* Returns the value of a hex digit in either case, or -1. */
int hex_digit_value(int c);

/* True if @text begins with "0x" or "0X", perhaps after blanks. */
bool hex_has_prefix(struct bytes text);

/*
 * Reads octets in hex, perhaps after "0x" and with blanks around them:
 *
 *   020000000a03    02:00:00:00:0a:03    02-00-00-00-0A-03    0200.0000.0a03    020000-000a03
 *   2:0:0:0:a:3     02 00 00 00 0a 03    02.00.00.00.0A.03
 *
 * An octet may lack its leading zero only if all octets are separated. False, with the writer in
 * no useful state, if @text is not that or does not fit.
 */
bool hex_parse(struct bytes text, struct writer *out);

/*
 * Reads only the spelling "2:0:a", perhaps with a colon at its end. That is how dhcpd, dnsmasq and
 * RouterOS tell octets from a text.
 */
bool hex_parse_colons(struct bytes text, struct writer *out);

/* As a beginning, "00:5" is ambiguous: 00:05 without its zero, or all from 00:50 to 00:5f. */
bool hex_ends_in_one_digit(struct bytes text);

/*
 * Tells and reads a string: Kea's 'text', or dhcpd's "text\001" with its escapes. One that begins
 * with an escape may have lost its quotes to a shell. Reading fails as in hex_parse().
 */
bool hex_is_string(struct bytes text);
bool hex_parse_string(struct bytes text, struct writer *out);

#endif
