#ifndef SERVER_DNS_UPDATE_HANDSHAKE_H
#define SERVER_DNS_UPDATE_HANDSHAKE_H

#include "server/services/dns/update/gss_tsig.h"

/*
 * Gets a GSS-TSIG key for an account from a domain controller, on a thread of its own, because
 * Kerberos blocks. It asks for the controller's name, gets the tickets, and negotiates the key.
 */
struct handshake;

/* The pause after a wrong password. A domain locks an account after a few of them, and by default
 * counts anew only after half an hour without any. */
constexpr int HANDSHAKE_WRONG_PASSWORD_MS = 60 * 60 * 1000;

/* Copies its arguments. Writes to the eventfd @wake_fd when it is over, unless that is -1. Returns
 * nullptr if there is no memory or thread. */
struct handshake *handshake_start(
    const struct tsig_key *account, const struct ddns_server *server, int wake_fd);

bool handshake_is_over(const struct handshake *h);

/* Waits for the end of @h, and frees it. Returns DDNS_NOERROR with a key that the caller owns, or
 * the cause with nullptr. @h may be nullptr. */
[[nodiscard]] enum ddns_result handshake_end(struct handshake *h, struct gss_tsig **ret_key);

#endif
