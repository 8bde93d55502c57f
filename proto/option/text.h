#ifndef PROTO_OPTION_TEXT_H
#define PROTO_OPTION_TEXT_H

#include "base/bytes.h"
#include "base/instant.h"
#include "base/writer.h"

/* Text - names, hex and durations, from clients and from settings */
enum {
    TEXT_HOST_NAME_MAX = 254, /* 253 characters and a NUL */
    TEXT_LABEL_MAX = 63,
};

/* Lends the text in @octets, which may have NULs behind it. */
struct bytes text_of_octets(struct bytes octets);

/*
 * Writes what is safe of a client's host name @raw into @out, TEXT_HOST_NAME_MAX bytes: letters,
 * digits, '-', '_' and '.' up to the first NUL, labels cut at 63 and neither empty nor with a
 * '-' in front. Letters with marks lose these (latin.h). Empty when nothing is left. Returns @out.
 */
char *text_host_name(struct bytes raw, char *out);

/* True when @name is a domain name: 253 octets of labels as text_host_name() makes them. */
bool text_is_domain(const char *name);

/*
 * Reads a host or domain name as people write it, perhaps with blanks around it and a final dot.
 * Writes it without them into @out, TEXT_HOST_NAME_MAX bytes, in the case that it has.
 */
bool text_parse_domain(const char *text, char *out);

/* As hex_parse(). What a client or a relay is known by has its parser in identifier.h. */
bool text_parse_hex(const char *text, struct writer *out);

/*
 * Reads "600", "10m", "1h30m" or "1w2d3h4m5s" (units once each, in this order), or "infinite".
 * False when @text is none of these or more than 2^32 - 2 seconds.
 */
bool text_parse_seconds(const char *text, struct seconds *ret_seconds);

#endif
