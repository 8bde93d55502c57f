#ifndef SERVER_ADMIN_HTTP_PLAIN_HTTP_H
#define SERVER_ADMIN_HTTP_PLAIN_HTTP_H

#include <microhttpd.h>

/*
 * Answers plain HTTP on the HTTPS port, which a browser sends for "host:8443". libmicrohttpd would
 * close the connection without a word. No such request reaches a handler.
 */

/* Call it for a new @connection, before its handshake. It does nothing without TLS. */
void plain_http_watch(struct MHD_Connection *connection);

/* Returns how many connections to this process have not begun with TLS. Thread-safe. */
unsigned plain_http_n_refused(void);

#endif
