#ifndef SERVER_DNS_UPDATE_KERBEROS_H
#define SERVER_DNS_UPDATE_KERBEROS_H

#include "base/writer.h"
#include "server/services/dns/update/ddns_message.h"

/*
 * A GSS-API security context (RFC 2743) between an account and the DNS server of a domain
 * controller. One thread at a time may use it.
 *
 * kerberos.c implements it with MIT Kerberos, and kerberos_absent.c stands in for that in the
 * static program. The functions that can fail return DDNS_NOERROR, or the cause.
 */
struct kerberos;

bool kerberos_is_built_in(void);

/* Gets the tickets of @account for the service DNS/@host from port 88 of @controller. Blocks.
 * After a failure, @detail may have the words of the library. */
[[nodiscard]] enum ddns_result kerberos_new(
    struct kerberos **ret_kerberos,
    const struct tsig_key *account,
    struct ip controller,
    const char *host,
    char detail[DDNS_TEXT_MAX]);
struct kerberos *kerberos_free(struct kerberos *k);

/* Takes the server's token @in, which is empty at first, and writes the next one for it, if there
 * is one. The server has proved its identity once kerberos_lifetime_s() is not 0. */
[[nodiscard]] enum ddns_result kerberos_step(
    struct kerberos *k, struct bytes in, struct writer *out, char detail[DDNS_TEXT_MAX]);

/* Returns for how long the context was valid when it was established, or 0 before that. */
uint32_t kerberos_lifetime_s(const struct kerberos *k);

/* Write and verify the message integrity code of @data. */
[[nodiscard]] bool kerberos_sign(struct kerberos *k, struct bytes data, struct writer *mic);
[[nodiscard]] bool kerberos_verify(struct kerberos *k, struct bytes data, struct bytes mic);

#endif
