#ifndef SERVER_ADMIN_HTTP_SOURCE_H
#define SERVER_ADMIN_HTTP_SOURCE_H

#include <microhttpd.h>

#include "server/config/node_file.h"

/* The address that a request comes from, for the lockout, the log and the author of a link. */

/* Returns the peer's address, or the one that it has added to X-Forwarded-For if it is among the
 * proxies of @https. Returns IP4_ANY on the unix socket. */
struct ip4 source_address(struct MHD_Connection *connection, const struct node_https *https);

#endif
