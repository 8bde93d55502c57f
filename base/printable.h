#ifndef BASE_PRINTABLE_H
#define BASE_PRINTABLE_H

#include "base/bytes.h"

/*
 * Escapes untrusted @b for display into @out, at least 8 bytes. Printable ASCII is kept, a
 * backslash is doubled, and other bytes become \xNN; truncated text ends in "...". Spaces are kept,
 * so use log_text() for log fields. Returns @out.
 */
char *printable(struct bytes b, char *out, size_t size);

/* The same for what an operator has typed: visible characters of UTF-8 are kept too. */
char *printable_utf8(struct bytes b, char *out, size_t size);

/* Returns true if @b is empty or all printable ASCII. */
bool is_printable(struct bytes b);

#endif
