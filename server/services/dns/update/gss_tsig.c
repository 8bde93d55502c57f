#include "server/services/dns/update/gss_tsig.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

#include "base/own.h"
#include "base/reader.h"
#include "server/services/dns/update/tcp_call.h"

constexpr int HEADER_SIZE = 12;
constexpr int ADDITIONAL_COUNT_AT = 10;
constexpr int RCODE_MASK = 0xf;
constexpr int POINTER = 0xc0;
constexpr int TYPE_TKEY = 249;
constexpr int TYPE_TSIG = 250;
constexpr int CLASS_ANY = 255;
constexpr int MODE_GSS = 3;
constexpr int TIMERS_SIZE = 8; /* of a TSIG record: the time in 48 bits, and the fudge */
constexpr int FUDGE_S = 300;
constexpr int DNS_LENGTH_SIZE = 2;
constexpr int LIFETIME_S = 3600;
constexpr int ROUNDS_MAX = 10; /* RFC 3645 3.1.3.2 */
constexpr int MAC_MAX = 256;

struct gss_tsig {
    unsigned n_references;
    struct kerberos *kerberos;
    struct dns_name name;
    uint32_t lifetime_s;
};

static struct bytes algorithm(void)
{
    static const char name[] = "\10" TSIG_GSS;

    return bytes_of(name, sizeof name);
}

/* --- records --- */

static void skip_name(struct reader *r)
{
    uint8_t n = reader_u8(r);

    for (; n > 0 && n < POINTER; n = reader_u8(r)) {
        (void)reader_take(r, n);
    }
    (void)reader_take(r, n == 0 ? 0 : 1);
}

struct record {
    size_t at;          /* its offset in the message; 0: there is none */
    struct reader data; /* what follows the name of the algorithm */
};

/* Finds the first TKEY record of @message, or its TSIG record, which has to be the last. */
static struct record find_record(struct bytes message, uint16_t type)
{
    struct reader r = reader_of(bytes_slice(message, sizeof(uint32_t), SIZE_MAX));
    const unsigned n_questions = reader_u16(&r);
    unsigned n_records = reader_u16(&r);

    n_records += reader_u16(&r);
    n_records += reader_u16(&r);
    for (unsigned i = 0; i < n_questions && !r.overrun; i++) {
        skip_name(&r);
        (void)reader_u32(&r);
    }
    for (unsigned i = 1; i <= n_records && !r.overrun; i++) {
        struct record found = { .at = message.n - r.rest.n };

        skip_name(&r);

        const bool is_wanted = reader_u16(&r) == type && (type != TYPE_TSIG || i == n_records);

        (void)reader_take(&r, sizeof(uint16_t) + sizeof(uint32_t)); /* class and TTL */
        found.data = reader_of(reader_take(&r, reader_u16(&r)));
        if (is_wanted && !r.overrun) {
            skip_name(&found.data);
            return found;
        }
    }
    return (struct record){};
}

/* Writes a record up to its algorithm. Returns what writer_close_u16() needs. */
static size_t open_record(const struct gss_tsig *g, uint16_t type, struct writer *w)
{
    writer_bytes(w, dns_name_bytes(&g->name));
    writer_u16(w, type);
    writer_u16(w, CLASS_ANY);
    writer_u32(w, 0);

    const size_t opened = writer_open_u16(w);

    writer_bytes(w, algorithm());
    return opened;
}

/* --- TSIG --- */

struct signature {
    size_t at; /* 0: the message has none */
    struct bytes timers, mac;
    struct bytes rest; /* the error and the other data */
};

static struct signature signature_of(struct bytes message)
{
    struct record found = find_record(message, TYPE_TSIG);
    struct signature s = { .at = found.at, .timers = reader_take(&found.data, TIMERS_SIZE) };

    s.mac = reader_take(&found.data, reader_u16(&found.data));
    (void)reader_u16(&found.data); /* the original id */
    s.rest = found.data.rest;
    return found.data.overrun ? (struct signature){} : s;
}

/* Writes the first @n octets of @message, with @change added to the count of its last section. */
static void write_message(struct writer *w, struct bytes message, size_t n, int change)
{
    struct reader count = reader_of(bytes_slice(message, ADDITIONAL_COUNT_AT, sizeof(uint16_t)));

    writer_bytes(w, bytes_slice(message, 0, ADDITIONAL_COUNT_AT));
    writer_u16(w, (uint16_t)(reader_u16(&count) + change));
    writer_bytes(w, bytes_slice(message, HEADER_SIZE, n - HEADER_SIZE));
}

/* RFC 8945 4.3.3 */
static void write_variables(const struct gss_tsig *g, const struct signature *s, struct writer *w)
{
    writer_bytes(w, dns_name_bytes(&g->name));
    writer_u16(w, CLASS_ANY);
    writer_u32(w, 0);
    writer_bytes(w, algorithm());
    writer_bytes(w, s->timers);
    writer_bytes(w, s->rest);
}

bool gss_tsig_sign(struct gss_tsig *g, struct bytes message, struct writer *out)
{
    static const uint8_t no_error[2 * sizeof(uint16_t)] = {};
    const size_t size = message.n + GSS_TSIG_RECORD_MAX;
    AUTO_FREE uint8_t *buffer = malloc(size);
    uint8_t timers[TIMERS_SIZE], mac_buffer[MAC_MAX];
    struct writer digest = writer_of(buffer, buffer == nullptr ? 0 : size);
    struct writer w = writer_of(timers, sizeof timers);
    struct writer mac = writer_of(mac_buffer, sizeof mac_buffer);

    writer_u64(&w, (uint64_t)time(nullptr) << 16 | FUDGE_S);

    const struct signature s = { .timers = writer_done(&w),
                                 .rest = bytes_of(no_error, sizeof no_error) };

    writer_bytes(&digest, message);
    write_variables(g, &s, &digest);
    if (digest.overrun || !kerberos_sign(g->kerberos, writer_done(&digest), &mac) || mac.overrun) {
        return false;
    }
    write_message(out, message, message.n, 1);

    const size_t opened = open_record(g, TYPE_TSIG, out);

    writer_bytes(out, s.timers);
    writer_u16(out, (uint16_t)mac.n);
    writer_bytes(out, writer_done(&mac));
    writer_bytes(out, bytes_slice(message, 0, sizeof(uint16_t)));
    writer_bytes(out, s.rest);
    writer_close_u16(out, opened);
    return !out->overrun;
}

/*
 * The digest of a response begins with the MAC of the request, after its length (RFC 8945 4.3.1).
 * Samba before 4.21 leaves the length out (its bug 13019), which binds the response just as well.
 * The response to a TKEY query has neither, because that query is not signed (RFC 3645 2.2).
 */
bool gss_tsig_verify(struct gss_tsig *g, struct bytes request, struct bytes response)
{
    const struct bytes request_mac = signature_of(request).mac;
    const struct signature s = signature_of(response);
    const size_t size = response.n + 2 * GSS_TSIG_RECORD_MAX;
    AUTO_FREE uint8_t *buffer = s.at == 0 ? nullptr : malloc(size);
    struct writer w = writer_of(buffer, size);

    if (buffer == nullptr) {
        return false;
    }
    writer_u16(&w, (uint16_t)request_mac.n);
    writer_bytes(&w, request_mac);
    write_message(&w, response, s.at, -1);
    write_variables(g, &s, &w);

    const struct bytes digest = writer_done(&w);

    return !w.overrun &&
           ((request_mac.n > 0 && kerberos_verify(g->kerberos, digest, s.mac)) ||
            kerberos_verify(g->kerberos, bytes_slice(digest, sizeof(uint16_t), SIZE_MAX), s.mac));
}

/* --- TKEY --- */

struct negotiation {
    uint16_t id;
    struct bytes query, response, token; /* the last ones; `token` is the server's */
    uint8_t own_token[TCP_CALL_MAX], query_buffer[TCP_CALL_MAX], response_buffer[TCP_CALL_MAX];
};

/* RFC 3645 3.1.2 */
static bool write_query(const struct gss_tsig *g, struct negotiation *n, struct bytes token)
{
    struct writer w = writer_of(n->query_buffer, sizeof n->query_buffer);
    const uint32_t now = (uint32_t)time(nullptr);

    writer_u16(&w, n->id++);
    writer_u16(&w, 0);
    writer_u16(&w, 1); /* a question */
    writer_u32(&w, 0);
    writer_u16(&w, 1); /* an additional record */
    writer_bytes(&w, dns_name_bytes(&g->name));
    writer_u16(&w, TYPE_TKEY);
    writer_u16(&w, CLASS_ANY);

    const size_t opened = open_record(g, TYPE_TKEY, &w);

    writer_u32(&w, now);
    writer_u32(&w, now + LIFETIME_S);
    writer_u16(&w, MODE_GSS);
    writer_u16(&w, 0);
    writer_u16(&w, (uint16_t)token.n);
    writer_bytes(&w, token);
    writer_u16(&w, 0);
    writer_close_u16(&w, opened);
    n->query = writer_done(&w);
    return !w.overrun;
}

/* Takes the server's token from the response, and the lifetime that it grants. */
static enum ddns_result read_response(
    struct gss_tsig *g, struct negotiation *n, char detail[DDNS_TEXT_MAX])
{
    struct reader header = reader_of(n->response);
    const unsigned rcode = reader_u32(&header) & RCODE_MASK;
    struct reader r = find_record(n->response, TYPE_TKEY).data;
    const uint32_t inception = reader_u32(&r);
    const uint32_t lifetime_s = reader_u32(&r) - inception;
    const unsigned error = reader_u32(&r) & UINT16_MAX; /* after the mode */

    n->token = reader_take(&r, reader_u16(&r));
    if (rcode != 0 || error != 0 || r.overrun) {
        (void)snprintf(
            detail, DDNS_TEXT_MAX, "it grants no key: RCODE %u, TKEY error %u", rcode, error);
        return DDNS_KERBEROS;
    }
    g->lifetime_s = lifetime_s > 0 && lifetime_s < LIFETIME_S ? lifetime_s : LIFETIME_S;
    return DDNS_NOERROR;
}

static enum ddns_result negotiate(
    struct gss_tsig *g,
    struct negotiation *n,
    const struct ddns_server *server,
    char detail[DDNS_TEXT_MAX])
{
    for (unsigned i = 0; i < ROUNDS_MAX; i++) {
        struct writer token = writer_of(n->own_token, sizeof n->own_token);
        enum ddns_result result = kerberos_step(g->kerberos, n->token, &token, detail);
        size_t size = 0;

        if (result != DDNS_NOERROR) {
            return result;
        }
        if (token.n > 0) {
            if (token.overrun || !write_query(g, n, writer_done(&token))) {
                break;
            }
            if (!tcp_call(server, DNS_LENGTH_SIZE, n->query, n->response_buffer, &size)) {
                (void)snprintf(detail, DDNS_TEXT_MAX, "DNS does not answer over TCP");
                return DDNS_UNREACHABLE;
            }
            n->response = bytes_of(n->response_buffer, size);
            result = read_response(g, n, detail);
        }
        if (result != DDNS_NOERROR) {
            return result;
        }
        if (kerberos_lifetime_s(g->kerberos) > 0) { /* RFC 3645 3.1.3.1 */
            return gss_tsig_verify(g, n->query, n->response) ? DDNS_NOERROR : DDNS_UNSIGNED;
        }
    }
    (void)snprintf(detail, DDNS_TEXT_MAX, "the negotiation of a key does not end");
    return DDNS_KERBEROS;
}

enum ddns_result gss_tsig_new(
    struct gss_tsig **ret_key,
    struct kerberos *kerberos,
    const struct ddns_server *server,
    char detail[DDNS_TEXT_MAX])
{
    struct negotiation *n = calloc(1, sizeof *n);
    struct gss_tsig *g = malloc(sizeof *g);
    uint8_t chance[12];
    char name[2 * sizeof chance + 1];

    if (n == nullptr || g == nullptr ||
        getrandom(chance, sizeof chance, 0) != (ssize_t)sizeof chance) {
        (void)kerberos_free(kerberos);
        free(n);
        free(g);
        return DDNS_KERBEROS;
    }
    *g = (struct gss_tsig){ .n_references = 1, .kerberos = kerberos };
    (void)bytes_format_hex(bytes_of(chance, sizeof chance), '\0', name, sizeof name);
    (void)dns_name_make(bytes_of_text(name), (struct bytes){}, &g->name);
    n->id = chance[0];

    const enum ddns_result result = negotiate(g, n, server, detail);

    free(n);
    *ret_key = result == DDNS_NOERROR ? g : gss_tsig_unref(g);
    return result;
}

struct gss_tsig *gss_tsig_ref(struct gss_tsig *g)
{
    if (g != nullptr) {
        g->n_references++;
    }
    return g;
}

struct gss_tsig *gss_tsig_unref(struct gss_tsig *g)
{
    if (g != nullptr && --g->n_references == 0) {
        (void)kerberos_free(g->kerberos);
        free(g);
    }
    return nullptr;
}

uint32_t gss_tsig_lifetime_s(const struct gss_tsig *g)
{
    const uint32_t ticket_s = kerberos_lifetime_s(g->kerberos);

    return ticket_s < g->lifetime_s ? ticket_s : g->lifetime_s;
}
