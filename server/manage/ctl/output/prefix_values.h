#ifndef SERVER_CTL_OUTPUT_PREFIX_VALUES_H
#define SERVER_CTL_OUTPUT_PREFIX_VALUES_H

#include <jansson.h>

/* Prints an empty line and a table of @prefixes, the status's `named_prefixes`, if it has any. */
void prefix_values_print(const json_t *prefixes);

#endif
