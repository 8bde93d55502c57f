#ifndef SERVER_CTL_OUTPUT_POOLS6_H
#define SERVER_CTL_OUTPUT_POOLS6_H

#include <jansson.h>

/* Prints an empty line and a table of IPv6 address and prefix pools; @pools is like `pools6` in the
 * status. A terminal gets only the fullest pools if there are many. */
void pools6_print(const json_t *pools);

#endif
