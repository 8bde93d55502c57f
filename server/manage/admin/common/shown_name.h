#ifndef SERVER_ADMIN_COMMON_SHOWN_NAME_H
#define SERVER_ADMIN_COMMON_SHOWN_NAME_H

#include <jansson.h>

#include "base/bytes.h"

/* The host name of a lease as people know it: in the client's own letters, and not in the spelling
 * that DNS gets. A name that a reservation has given goes first, as in the list of clients. */
struct bytes shown_name(struct bytes hostname, struct bytes client_hostname);

/* The same for a @row with these two columns. Returns one of its members, or nullptr. */
json_t *shown_name_of_row(const json_t *row);

#endif
