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

/* The field of a lease that could not be read. */
struct lease_mistake {
    const char *field;
    struct bytes value;
    const char *expected;
};

#define LEASE_EXPECTED_ADDRESS  "an IPv4 address"
#define LEASE_EXPECTED_ADDRESS6 "an IPv6 address"
#define LEASE_EXPECTED_HEX      "octets in hex"
#define LEASE_EXPECTED_NUMBER   "a whole number"
#define LEASE_EXPECTED_DUID     "a DUID"
#define LEASE_EXPECTED_SECONDS  "whole seconds since 1970"

/* Returns @is_read, and notes the field in @m if that is false. Readers chain it with &&. */
bool lease_expect(
    struct lease_mistake *m,
    bool is_read,
    const char *field,
    struct bytes value,
    const char *expected);

/* Returns `hwaddr is "zz"; expected octets in hex`, for a note. */
const char *lease_mistake_text(struct plan *p, const struct lease_mistake *m);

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

/* Reads an identifier of @kind, copied into the plan; empty when @b is none. */
struct bytes lease_identifier(struct plan *p, enum identifier_kind kind, struct bytes b);

/* Seconds since 1970, no later than the year 9999. */
bool lease_instant(struct bytes b, struct instant *ret_instant);

/* Tells of @n temporary or registered IPv6 addresses, if there are any. */
void lease_note_not_leased(struct plan *p, unsigned n);

#endif
