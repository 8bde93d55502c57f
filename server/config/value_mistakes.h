#ifndef CONFIG_VALUE_MISTAKES_H
#define CONFIG_VALUE_MISTAKES_H

#include <stdbool.h>

/* Value mistakes - names the cause of usual mistakes in addresses and prefixes; pure */

enum { VALUE_MISTAKE_MAX = 160 };

/*
 * Writes why @text, which a parser has refused, is no address or prefix, after "; " so that it can
 * end a message. Writes "" if there is nothing more to say. Returns @out.
 */
const char *value_mistake_in_address(const char *text, char out[VALUE_MISTAKE_MAX]);

/* True if @text, which can be a name, is rather an IPv4 address with a typo: "192.168.1.o6". */
bool value_is_mistyped_address(const char *text);

#endif
