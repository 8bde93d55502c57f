#ifndef SERVER_CTL_OUTPUT_HOLDS_H
#define SERVER_CTL_OUTPUT_HOLDS_H

#include <jansson.h>

/* The lines of `leasehold status` on `without-quorum`: what a node would do alone, and for which
 * nodes released addresses wait. */
void holds_print(const json_t *status);

#endif
