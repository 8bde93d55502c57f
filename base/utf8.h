#ifndef BASE_UTF8_H
#define BASE_UTF8_H

#include "base/bytes.h"

/* UTF-8 - tells whether octets are characters (RFC 3629, 4) */

/* Returns the length of the character at @at, of the @n > 0 octets there; 0: there is none. */
size_t utf8_length(const uint8_t *at, size_t n);

bool utf8_is_valid(struct bytes text);

/* Returns the column of the octet at @offset in its line, from 1, as editors count. */
size_t utf8_column(struct bytes text, size_t offset);

#endif
