#ifndef SERVER_DNS_UPDATE_GSS_TSIG_H
#define SERVER_DNS_UPDATE_GSS_TSIG_H

#include "server/services/dns/update/ddns_target.h"
#include "server/services/dns/update/kerberos.h"

/*
 * GSS-TSIG (RFC 3645): a key that is negotiated with one DNS server by TKEY (RFC 2930), and the
 * TSIG records (RFC 8945) that it makes and verifies. ldns knows only HMAC, so this works on the
 * wire format. One thread at a time may use a key.
 */
struct gss_tsig;

constexpr int GSS_TSIG_RECORD_MAX = 512;

/* Negotiates a key with @server, and takes @kerberos in any case. Blocks. Returns DDNS_NOERROR, or
 * the cause, of which @detail may say more. */
[[nodiscard]] enum ddns_result gss_tsig_new(
    struct gss_tsig **ret_key,
    struct kerberos *kerberos,
    const struct ddns_server *server,
    char detail[DDNS_TEXT_MAX]);

/* Add and drop a reference. @g may be nullptr. */
struct gss_tsig *gss_tsig_ref(struct gss_tsig *g);
struct gss_tsig *gss_tsig_unref(struct gss_tsig *g);

/* Returns for how long the key was valid when it was negotiated. */
uint32_t gss_tsig_lifetime_s(const struct gss_tsig *g);

/* Writes @message with a TSIG record, which adds at most GSS_TSIG_RECORD_MAX octets. */
[[nodiscard]] bool gss_tsig_sign(struct gss_tsig *g, struct bytes message, struct writer *out);

/* Returns true if the server has signed @response as its answer to @request. */
[[nodiscard]] bool gss_tsig_verify(struct gss_tsig *g, struct bytes request, struct bytes response);

#endif
