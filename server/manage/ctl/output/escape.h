#ifndef SERVER_CTL_OUTPUT_ESCAPE_H
#define SERVER_CTL_OUTPUT_ESCAPE_H

#include <stddef.h>

/* Escapes text for the output, so that a client's data cannot send control sequences to a terminal.
 * Printable Unicode stays as it is. */

/* Returns a malloc()ed copy of @text with unprintable characters escaped; nullptr: out of
 * memory. */
char *escape_text(const char *text);

/* Returns the length of the longest beginning of @text that is ASCII and needs no escape. */
size_t escape_plain_length(const char *text);

/* Like escape_text(), for a message in which printable() or log_text() has already escaped UTF-8:
 * printable characters are restored. escape_print_error() prints that on standard error. */
char *escape_sentence(const char *text);
void escape_print_error(const char *prefix, const char *sentence);

#endif
