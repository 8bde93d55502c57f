#ifndef SERVER_CTL_OUTPUT_REFUSED_H
#define SERVER_CTL_OUTPUT_REFUSED_H

#include <jansson.h>
#include <stdbool.h>

/* Prints the clients that recently got no address, and once per reason its cause and fix. */

/* Prints @list as a table, after an empty line if @is_after_more. Prints nothing if it is empty. */
void refused_print(const json_t *list, bool is_after_more);

/* Prints @list as notes on standard error, for when standard output is JSON or CSV. */
void refused_print_notes(const json_t *list);

#endif
