#include "server/services/dns/update/kerberos.h"

#include <errno.h>
#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>
#include <krb5.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/services/dns/update/account_key.h"
#include "server/services/dns/update/tcp_call.h"

/*
 * The library makes the messages for the KDC, and this file carries them to the controller that is
 * to get the updates. So no krb5.conf and no resolver is needed, the wait is bounded, and Kerberos
 * moves to the next controller together with DNS. Keys and tickets are only in memory.
 */

constexpr int KDC_PORT = 88;
constexpr int KDC_LENGTH_SIZE = 4; /* RFC 4120 7.2.2 */
constexpr int SKEW_MAX_S = 300;    /* Kerberos and TSIG both allow this much */
constexpr int PRINCIPAL_MAX = 2 * TSIG_NAME_MAX + 8;
constexpr int STORE_NAME_MAX = 64;

struct kerberos {
    krb5_context library;
    krb5_ccache tickets;
    gss_cred_id_t credentials;
    gss_name_t service;
    gss_ctx_id_t context;
    uint32_t lifetime_s;
};

/* What getting the tickets needs for a moment. */
struct login {
    krb5_context library;
    struct ddns_server kdc;
    krb5_principal client;
    krb5_get_init_creds_opt *options;
    krb5_init_creds_context first;
    krb5_keytab keytab;
    krb5_creds granting, wanted;
    krb5_tkt_creds_context second;
    struct account_secret secret;
    uint8_t reply[TCP_CALL_MAX];
};

static gss_OID_desc spnego = { 6, (char[]){ "\x2b\x06\x01\x05\x05\x02" } }; /* RFC 4178 */

bool kerberos_is_built_in(void)
{
    return true;
}

/* --- tickets --- */

static enum ddns_result result_of(krb5_error_code code)
{
    switch (code) {
    case KRB5KDC_ERR_PREAUTH_FAILED:
    case KRB5KRB_AP_ERR_BAD_INTEGRITY:
    case KRB5_PREAUTH_FAILED:
    case KRB5_KT_NOTFOUND:
        return DDNS_BADPASSWORD;
    case KRB5KDC_ERR_C_PRINCIPAL_UNKNOWN:
    case KRB5KDC_ERR_CLIENT_REVOKED:
    case KRB5KDC_ERR_KEY_EXP:
    case KRB5KDC_ERR_NAME_EXP:
        return DDNS_BADACCOUNT;
    case KRB5KRB_AP_ERR_SKEW:
    case KRB5KDC_ERR_NEVER_VALID:
    case KRB5_KDCREP_SKEW:
        return DDNS_BADTIME;
    case KRB5_KDC_UNREACH:
        return DDNS_NOKDC;
    default:
        return DDNS_KERBEROS;
    }
}

/* Sends @request to the KDC, and frees it. */
static krb5_error_code ask_kdc(struct login *l, krb5_data *request, krb5_data *ret_reply)
{
    size_t n = 0;
    const bool is_answered =
        tcp_call(&l->kdc, KDC_LENGTH_SIZE, bytes_of(request->data, request->length), l->reply, &n);

    krb5_free_data_contents(l->library, request);
    *ret_reply = (krb5_data){ .data = (char *)l->reply, .length = (unsigned)n };
    return is_answered ? 0 : KRB5_KDC_UNREACH;
}

/* Runs the exchange with the ticket-granting service if that has begun, else that with the
 * authentication service. The library bounds the number of steps. */
static krb5_error_code converse(struct login *l)
{
    static_assert(KRB5_INIT_CREDS_STEP_FLAG_CONTINUE == KRB5_TKT_CREDS_STEP_FLAG_CONTINUE);
    krb5_data reply = {};

    for (;;) {
        krb5_data request = {}, realm = {};
        unsigned flags = 0;
        krb5_error_code code =
            l->second == nullptr
                ? krb5_init_creds_step(l->library, l->first, &reply, &request, &realm, &flags)
                : krb5_tkt_creds_step(l->library, l->second, &reply, &request, &realm, &flags);

        krb5_free_data_contents(l->library, &realm);
        if (code != 0 || (flags & KRB5_INIT_CREDS_STEP_FLAG_CONTINUE) == 0) {
            krb5_free_data_contents(l->library, &request);
            return code;
        }
        code = ask_kdc(l, &request, &reply);
        if (code != 0) {
            return code;
        }
    }
}

static krb5_error_code give_keys(struct login *l)
{
    char name[STORE_NAME_MAX];

    (void)snprintf(name, sizeof name, "MEMORY:%p", (void *)l);

    krb5_error_code code = krb5_kt_resolve(l->library, name, &l->keytab);

    for (unsigned i = 0; i < l->secret.n_keys && code == 0; i++) {
        struct account_secret_key *key = &l->secret.keys[i];
        krb5_keytab_entry entry = {
            .principal = l->client,
            .vno = 1,
            .key = { .enctype = key->type, .length = key->n, .contents = key->at },
        };

        code = krb5_kt_add_entry(l->library, l->keytab, &entry);
    }
    return code != 0 ? code : krb5_init_creds_set_keytab(l->library, l->first, l->keytab);
}

static krb5_error_code get_granting_ticket(struct login *l, const char *client)
{
    krb5_error_code code = krb5_parse_name(l->library, client, &l->client);

    if (code != 0) {
        return code;
    }
    code = krb5_get_init_creds_opt_alloc(l->library, &l->options);
    if (code != 0) {
        return code;
    }
    krb5_get_init_creds_opt_set_canonicalize(l->options, true); /* it may have capitals */
    code = krb5_init_creds_init(l->library, l->client, nullptr, nullptr, 0, l->options, &l->first);
    if (code != 0) {
        return code;
    }
    code = l->secret.n_keys > 0
               ? give_keys(l)
               : krb5_init_creds_set_password(l->library, l->first, l->secret.password);
    if (code != 0) {
        return code;
    }
    code = converse(l);
    return code != 0 ? code : krb5_init_creds_get_creds(l->library, l->first, &l->granting);
}

/* The library makes up for a wrong clock, but the time in a TSIG record is that of the host. */
static bool is_clock_off(krb5_context library)
{
    krb5_timestamp s = 0;
    krb5_int32 us = 0;

    return krb5_get_time_offsets(library, &s, &us) == 0 && (s > SKEW_MAX_S || s < -SKEW_MAX_S);
}

static krb5_error_code get_tickets(
    struct kerberos *k, struct login *l, const char *client, const char *service)
{
    krb5_error_code code = get_granting_ticket(l, client);

    if (code != 0 || is_clock_off(k->library)) {
        return code != 0 ? code : KRB5KRB_AP_ERR_SKEW;
    }
    code = krb5_cc_new_unique(k->library, "MEMORY", nullptr, &k->tickets);
    if (code != 0) {
        return code;
    }
    code = krb5_cc_initialize(k->library, k->tickets, l->granting.client);
    if (code != 0) {
        return code;
    }
    code = krb5_cc_store_cred(k->library, k->tickets, &l->granting);
    if (code != 0) {
        return code;
    }
    code = krb5_parse_name(k->library, service, &l->wanted.server);
    if (code != 0) {
        return code;
    }
    l->wanted.client = l->granting.client;
    code = krb5_tkt_creds_init(k->library, k->tickets, &l->wanted, 0, &l->second);
    return code != 0 ? code : converse(l);
}

static void login_free(struct login *l)
{
    krb5_tkt_creds_free(l->library, l->second);
    krb5_free_principal(l->library, l->wanted.server);
    krb5_free_cred_contents(l->library, &l->granting);
    krb5_init_creds_free(l->library, l->first);
    krb5_get_init_creds_opt_free(l->library, l->options);
    if (l->keytab != nullptr) {
        (void)krb5_kt_close(l->library, l->keytab);
    }
    krb5_free_principal(l->library, l->client);
    explicit_bzero(&l->secret, sizeof l->secret);
    free(l);
}

/* Puts the tickets for @service into the cache of @k. */
static krb5_error_code log_in(
    struct kerberos *k,
    const struct tsig_key *account,
    struct ip controller,
    const char *client,
    const char *service)
{
    krb5_error_code code = krb5_init_context(&k->library);
    struct login *l = code == 0 ? calloc(1, sizeof *l) : nullptr;

    if (l == nullptr) {
        return code != 0 ? code : ENOMEM;
    }
    l->library = k->library;
    l->kdc = (struct ddns_server){ .address = controller, .port = KDC_PORT };
    code = account_key_open(account, &l->secret) ? get_tickets(k, l, client, service) : EINVAL;
    login_free(l);
    return code;
}

/* --- the context --- */

static enum ddns_result fail(OM_uint32 major, OM_uint32 minor, char detail[DDNS_TEXT_MAX])
{
    gss_buffer_desc text = {};
    OM_uint32 ignored = 0, more = 0;

    (void)gss_display_status(
        &ignored,
        minor != 0 ? minor : major,
        minor != 0 ? GSS_C_MECH_CODE : GSS_C_GSS_CODE,
        GSS_C_NO_OID,
        &more,
        &text);
    (void)snprintf(detail, DDNS_TEXT_MAX, "%.*s", (int)text.length, (const char *)text.value);
    (void)gss_release_buffer(&ignored, &text);
    return DDNS_KERBEROS;
}

/* Hands the tickets to GSS-API. Samba and Windows expect Kerberos inside SPNEGO. */
static enum ddns_result prepare(struct kerberos *k, char *service, char detail[DDNS_TEXT_MAX])
{
    char cache[STORE_NAME_MAX];
    gss_key_value_element_desc element = { "ccache", cache };
    const gss_key_value_set_desc store = { 1, &element };
    gss_OID_set_desc outer = { 1, &spnego };
    gss_buffer_desc name = { strlen(service), service };
    OM_uint32 minor = 0;

    (void)snprintf(cache, sizeof cache, "MEMORY:%s", krb5_cc_get_name(k->library, k->tickets));

    OM_uint32 major = gss_acquire_cred_from(
        &minor,
        GSS_C_NO_NAME,
        GSS_C_INDEFINITE,
        &outer,
        GSS_C_INITIATE,
        &store,
        &k->credentials,
        nullptr,
        nullptr);

    if (major != GSS_S_COMPLETE) {
        return fail(major, minor, detail);
    }
    major = gss_set_neg_mechs(&minor, k->credentials, gss_mech_set_krb5);
    if (major != GSS_S_COMPLETE) {
        return fail(major, minor, detail);
    }
    major = gss_import_name(&minor, &name, GSS_KRB5_NT_PRINCIPAL_NAME, &k->service);
    return major == GSS_S_COMPLETE ? DDNS_NOERROR : fail(major, minor, detail);
}

enum ddns_result kerberos_new(
    struct kerberos **ret_kerberos,
    const struct tsig_key *account,
    struct ip controller,
    const char *host,
    char detail[DDNS_TEXT_MAX])
{
    struct kerberos *k = calloc(1, sizeof *k);
    char client[TSIG_NAME_MAX];
    char service[PRINCIPAL_MAX];

    if (k == nullptr) {
        return DDNS_KERBEROS;
    }
    memcpy(client, account->name, sizeof client);

    char *realm = client + (account_key_domain(account) - account->name);

    for (char *at = realm; *at != '\0'; at++) {
        *at = (char)(*at >= 'a' && *at <= 'z' ? *at - 'a' + 'A' : *at);
    }
    (void)snprintf(service, sizeof service, "DNS/%s@%s", host, realm);

    const krb5_error_code code = log_in(k, account, controller, client, service);
    const enum ddns_result result = code == 0 ? prepare(k, service, detail) : result_of(code);

    if (code != 0) {
        const char *text = krb5_get_error_message(k->library, code);

        (void)snprintf(detail, DDNS_TEXT_MAX, "%s", text);
        krb5_free_error_message(k->library, text);
    }
    *ret_kerberos = result == DDNS_NOERROR ? k : kerberos_free(k);
    return result;
}

struct kerberos *kerberos_free(struct kerberos *k)
{
    OM_uint32 minor = 0;

    if (k == nullptr) {
        return nullptr;
    }
    (void)gss_delete_sec_context(&minor, &k->context, GSS_C_NO_BUFFER);
    (void)gss_release_name(&minor, &k->service);
    (void)gss_release_cred(&minor, &k->credentials);
    if (k->tickets != nullptr) {
        (void)krb5_cc_destroy(k->library, k->tickets);
    }
    krb5_free_context(k->library);
    free(k);
    return nullptr;
}

/* GSS-API only reads its input, although the type of a buffer does not say so. */
static gss_buffer_desc buffer_of(struct bytes b)
{
    const union {
        const void *given;
        void *passed;
    } at = { b.at };

    return (gss_buffer_desc){ b.n, at.passed };
}

static void take_buffer(gss_buffer_desc *buffer, struct writer *out)
{
    OM_uint32 minor = 0;

    writer_bytes(out, bytes_of(buffer->value, buffer->length));
    (void)gss_release_buffer(&minor, buffer);
}

enum ddns_result kerberos_step(
    struct kerberos *k, struct bytes in, struct writer *out, char detail[DDNS_TEXT_MAX])
{
    /* Without GSS_C_SEQUENCE_FLAG, because datagrams get lost and overtake each other. */
    constexpr OM_uint32 NEEDED = GSS_C_MUTUAL_FLAG | GSS_C_REPLAY_FLAG | GSS_C_INTEG_FLAG;
    gss_buffer_desc given = buffer_of(in), token = {};
    OM_uint32 minor = 0, flags = 0, lifetime_s = 0;
    const OM_uint32 major = gss_init_sec_context(
        &minor,
        k->credentials,
        &k->context,
        k->service,
        &spnego,
        NEEDED,
        0,
        GSS_C_NO_CHANNEL_BINDINGS,
        &given,
        nullptr,
        &token,
        &flags,
        &lifetime_s);

    take_buffer(&token, out);
    if (GSS_ERROR(major) != 0) {
        return fail(major, minor, detail);
    }
    if (major == GSS_S_COMPLETE && (flags & NEEDED) != NEEDED) { /* RFC 3645 3.1.1 */
        return fail(GSS_S_UNAVAILABLE, 0, detail);
    }
    k->lifetime_s = major == GSS_S_COMPLETE ? lifetime_s : 0;
    return DDNS_NOERROR;
}

uint32_t kerberos_lifetime_s(const struct kerberos *k)
{
    return k->lifetime_s;
}

bool kerberos_sign(struct kerberos *k, struct bytes data, struct writer *mic)
{
    gss_buffer_desc message = buffer_of(data), token = {};
    OM_uint32 minor = 0;
    const OM_uint32 major = gss_get_mic(&minor, k->context, GSS_C_QOP_DEFAULT, &message, &token);

    take_buffer(&token, mic);
    return major == GSS_S_COMPLETE;
}

/* A token that is late is no error: the data includes the MAC of the request that it answers. */
bool kerberos_verify(struct kerberos *k, struct bytes data, struct bytes mic)
{
    gss_buffer_desc message = buffer_of(data), token = buffer_of(mic);
    OM_uint32 minor = 0;

    return GSS_ERROR(gss_verify_mic(&minor, k->context, &message, &token, nullptr)) == 0;
}
