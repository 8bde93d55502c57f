#ifndef SERVER_DNS_UPDATE_GSS_KEYS_H
#define SERVER_DNS_UPDATE_GSS_KEYS_H

#include "base/instant.h"
#include "server/services/dns/update/ddns_target.h"

/* The GSS-TSIG keys of the DDNS thread, one for each account and server. It decides when to
 * negotiate a new one, and never blocks. Times are monotonic. */
struct gss_keys {
    int wake_fd; /* an eventfd, for the end of a handshake */
    struct gss_key *first;
};

/*
 * Replaces the account *@key by what signs for it at @server, until the next gss_keys_tick().
 * Returns false while a handshake runs, which this may have started: ask again later. Otherwise
 * *@ret_result is DDNS_NOERROR, or the reason why nothing signs.
 */
[[nodiscard]] bool gss_keys_get(
    struct gss_keys *all,
    const struct tsig_key **key,
    const struct ddns_server *server,
    struct instant now,
    enum ddns_result *ret_result);

/* Notes that @server has rejected an UPDATE, which may mean that it no longer knows the key. */
void gss_keys_doubt(struct gss_keys *all, const struct ddns_server *server, struct instant now);

/* Ends the pause after each failed handshake. */
void gss_keys_retry(struct gss_keys *all);

/* Collects the handshakes that are over, and forgets what has expired. */
void gss_keys_tick(struct gss_keys *all, struct instant now);

#endif
