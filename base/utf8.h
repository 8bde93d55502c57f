#ifndef BASE_UTF8_H
#define BASE_UTF8_H

#include "base/bytes.h"

/* UTF-8 validation (RFC 3629, 4). */

/* Returns the length of the character at @at, where @n > 0 bytes are available; 0 if it is
 * invalid. */
size_t utf8_length(const uint8_t *at, size_t n);

/* Returns the code point of the valid character at @at, which has @length bytes. */
uint32_t utf8_code(const uint8_t *at, size_t length);

/* Returns true for controls, bidirectional marks, line separators and invisible characters. */
bool utf8_is_hidden(uint32_t code);

bool utf8_is_valid(struct bytes b);

/* Returns the column of byte @offset within its line, in characters and from 1, as editors
 * count. */
size_t utf8_column(struct bytes text, size_t offset);

#endif
