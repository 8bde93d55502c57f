#ifndef IMPORT_TEXT_LEASE_H
#define IMPORT_TEXT_LEASE_H

#include "server/import/plan/plan.h"

/* Lease text - what the readers of lease files have in common; pure */

enum { LEASE_TEXT_LINE_MAX = 4096 };

struct lease_lines {
    struct bytes text;
    size_t at;
    unsigned line; /* of what lease_line() has lent last, from 1 */
};

/* Lends the next line without its end. False at the end of the text. */
bool lease_line(struct lease_lines *lines, struct bytes *ret_line);

/* Lends what stands before the next @separator of *@rest, or all of it, and passes both. */
struct bytes lease_field(struct bytes *rest, char separator);

/* @b without spaces around it. */
struct bytes lease_trimmed(struct bytes b);

/* True when @b is @text. */
bool lease_is(struct bytes b, const char *text);

/* Reads a decimal number up to @max. */
bool lease_number(struct bytes b, uint64_t max, uint64_t *ret_number);

bool lease_address(struct bytes b, struct ip4 *ret_address);

/* Reads an IPv6 address, which gets the length 128, or ADDRESS/LENGTH. */
bool lease_prefix(struct bytes b, struct prefix6 *ret_prefix);

/* Octets in hex, 1 to @max, copied into the plan; empty when @b is not that. */
struct bytes lease_octets(struct plan *p, struct bytes b, size_t max);

/* Seconds since 1970, no later than the year 9999. */
bool lease_instant(struct bytes b, struct instant *ret_instant);

/* Tells of @n temporary or registered IPv6 addresses, if there are any. */
void lease_note_not_leased(struct plan *p, unsigned n);

#endif
