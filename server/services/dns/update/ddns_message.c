#include "server/services/dns/update/ddns_message.h"

#include <stdbool.h> /* without it, ldns redefines bool */

#include <ldns/ldns.h>

#include "base/err.h"
#include "base/own.h"
#include "base/printable.h"
#include "base/reader.h"
#include "proto/option/text.h"
#include "server/services/dns/update/gss_tsig.h"

constexpr int FUDGE_S = 300; /* RFC 8945 10 */
constexpr int TSIG_ALGORITHM = 0;
constexpr int TSIG_MAC = 3;
constexpr int TSIG_ERROR = 5;
constexpr int TSIG_BADSIG = 16;
constexpr int TSIG_BADTIME = 18;
constexpr int SOA_PRIMARY = 0;
constexpr int SOA_MAILBOX = 1;
constexpr int SOA_SERIAL = 2;
constexpr int ID_AND_FLAGS_SIZE = 4;

/* The TXT record in place of a DHCID has this text, and then the DHCID in hex. */
#define DHCID_TXT "dhcid="
constexpr size_t DHCID_TXT_HEX_AT = 1 + sizeof DHCID_TXT - 1; /* after the length octet */
constexpr size_t DHCID_TXT_SIZE = DHCID_TXT_HEX_AT + 2 * DHCID_SIZE;

struct ddns_packet {
    const struct ddns_message *message;
    ldns_pkt *sent;
    uint8_t *wire;
    size_t n_wire;
    bool lacks_memory; /* an allocation failed while it was built */
    bool is_signed;
    struct tsig_key key;
};

static const struct {
    const char *text, *advice;
} results[] = {

#define RESULT(id, result, advice) { result, advice },
#include "server/services/dns/update/results.def"
#undef RESULT
};

const char *ddns_result_text(enum ddns_result result)
{
    return results[result].text;
}

const char *ddns_result_advice(enum ddns_result result)
{
    return results[result].advice;
}

bool ddns_result_is_definite(enum ddns_result result)
{
    return result == DDNS_NOERROR || result == DDNS_NXDOMAIN ||
           (result >= DDNS_YXDOMAIN && result <= DDNS_NXRRSET);
}

/* --- building --- */

/* Section and class, which make a record a prerequisite or an update (RFC 2136 2.4, 2.5). */
struct role {
    ldns_pkt_section section;
    ldns_rr_class class;
};

#define QUESTION   ((struct role){ LDNS_SECTION_QUESTION, LDNS_RR_CLASS_IN })
#define IF_EXACTLY ((struct role){ LDNS_SECTION_ANSWER, LDNS_RR_CLASS_IN })
#define IF_SOME    ((struct role){ LDNS_SECTION_ANSWER, LDNS_RR_CLASS_ANY })
#define IF_NONE    ((struct role){ LDNS_SECTION_ANSWER, LDNS_RR_CLASS_NONE })
#define ADD        ((struct role){ LDNS_SECTION_AUTHORITY, LDNS_RR_CLASS_IN })
#define DELETE_ALL ((struct role){ LDNS_SECTION_AUTHORITY, LDNS_RR_CLASS_ANY })
#define DELETE_ONE ((struct role){ LDNS_SECTION_AUTHORITY, LDNS_RR_CLASS_NONE })
#define NO_DATA    ((struct bytes){})

static void put(struct ddns_packet *p, struct role role, ldns_rr_type type, struct bytes data)
{
    const struct ddns_message *m = p->message;
    bool is_query = role.section == LDNS_SECTION_QUESTION;
    bool is_added = role.section == LDNS_SECTION_AUTHORITY && role.class == LDNS_RR_CLASS_IN;
    const struct dns_name *name = is_query && !ddns_is_query(m->form) ? &m->zone : &m->name;
    ldns_rr *rr = ldns_rr_new();
    ldns_rdf *value = nullptr;

    if (rr == nullptr) {
        p->lacks_memory = true;
        return;
    }
    ldns_rr_set_owner(rr, ldns_dname_new_frm_data(name->n, name->at));
    ldns_rr_set_type(rr, type);
    ldns_rr_set_class(rr, role.class);
    ldns_rr_set_ttl(rr, is_added ? m->ttl : 0);
    ldns_rr_set_question(rr, is_query);
    if (data.n > 0) {
        value = ldns_rdf_new_frm_data(LDNS_RDF_TYPE_UNKNOWN, data.n, data.at);
        if (value == nullptr || !ldns_rr_push_rdf(rr, value)) {
            ldns_rdf_deep_free(value);
            p->lacks_memory = true;
        }
    }
    if (p->lacks_memory || ldns_rr_owner(rr) == nullptr ||
        !ldns_pkt_push_rr(p->sent, role.section, rr)) {
        ldns_rr_free(rr);
        p->lacks_memory = true;
    }
}

static ldns_rr_type type_of(struct ip address)
{
    return ip_is6(address) ? LDNS_RR_TYPE_AAAA : LDNS_RR_TYPE_A;
}

static ldns_rr_type dhcid_type(const struct ddns_message *m)
{
    return m->is_dhcid_in_txt ? LDNS_RR_TYPE_TXT : LDNS_RR_TYPE_DHCID;
}

static void put_dhcid(struct ddns_packet *p, struct role role)
{
    const struct ddns_message *m = p->message;
    const struct bytes dhcid = bytes_of(m->dhcid, sizeof m->dhcid);
    char text[DHCID_TXT_SIZE + 1] = " " DHCID_TXT;

    text[0] = DHCID_TXT_SIZE - 1;
    (void)bytes_format_hex(dhcid, '\0', text + DHCID_TXT_HEX_AT, sizeof text - DHCID_TXT_HEX_AT);
    put(p, role, dhcid_type(m), m->is_dhcid_in_txt ? bytes_of(text, DHCID_TXT_SIZE) : dhcid);
}

static ldns_rr_type query_type(const struct ddns_message *m)
{
    static const ldns_rr_type types[] = {
        [DDNS_QUERY_SOA] = LDNS_RR_TYPE_SOA,
        [DDNS_QUERY_TXT] = LDNS_RR_TYPE_TXT,
        [DDNS_QUERY_PTR] = LDNS_RR_TYPE_PTR,
    };

    if (!ddns_is_query(m->form)) {
        return LDNS_RR_TYPE_SOA;
    }
    if (m->form == DDNS_QUERY_DHCID) {
        return dhcid_type(m);
    }
    return m->form == DDNS_QUERY_ADDRESS ? type_of(m->addresses[0]) : types[m->form];
}

static void put_addresses(
    struct ddns_packet *p, struct role role, const struct ip *addresses, unsigned n)
{
    for (unsigned i = 0; i < n; i++) {
        put(p, role, type_of(addresses[i]), ip_bytes(&addresses[i]));
    }
}

static void put_adoption(struct ddns_packet *p)
{
    const struct ddns_message *m = p->message;
    uint8_t text[DDNS_TXT_SIZE] = { DDNS_TXT_SIZE - 1 };
    unsigned n_ipv6 = 0;

    for (unsigned i = 0; i < m->n_addresses; i++) {
        n_ipv6 += ip_is6(m->addresses[i]);
    }
    put_addresses(p, IF_EXACTLY, m->addresses, m->n_addresses);
    if (n_ipv6 == 0 || n_ipv6 == m->n_addresses) {
        put(p, IF_NONE, n_ipv6 == 0 ? LDNS_RR_TYPE_AAAA : LDNS_RR_TYPE_A, NO_DATA);
    }
    put(p, IF_NONE, dhcid_type(m), NO_DATA);
    put_dhcid(p, ADD);
    if (m->interim_txt[0] != '\0') {
        memcpy(text + 1, m->interim_txt, sizeof text - 1);
        put(p, DELETE_ONE, LDNS_RR_TYPE_TXT, bytes_of(text, sizeof text));
    }
}

static void put_all(struct ddns_packet *p)
{
    const struct ddns_message *m = p->message;

    put(p, QUESTION, query_type(m), NO_DATA);
    if (m->form == DDNS_NEW) {
        put(p, IF_NONE, LDNS_RR_TYPE_ANY, NO_DATA);
        put_addresses(p, ADD, m->addresses, m->n_addresses);
        put_dhcid(p, ADD);
    } else if (m->form == DDNS_EXCHANGE) {
        put(p, IF_SOME, LDNS_RR_TYPE_ANY, NO_DATA);
        put_dhcid(p, IF_EXACTLY);
        put_addresses(p, DELETE_ONE, m->stale, m->n_stale);
        put_addresses(p, DELETE_ONE, m->addresses, m->n_addresses); /* so that the TTL changes */
        put_addresses(p, ADD, m->addresses, m->n_addresses);
    } else if (m->form == DDNS_ADOPT) {
        put_adoption(p);
    } else if (m->form == DDNS_REMOVE_ADDRESS) {
        put_dhcid(p, IF_EXACTLY);
        put_addresses(p, DELETE_ONE, m->addresses, 1);
    } else if (m->form == DDNS_REMOVE_DHCID) {
        put_dhcid(p, IF_EXACTLY);
        put(p, IF_NONE, LDNS_RR_TYPE_A, NO_DATA);
        put(p, IF_NONE, LDNS_RR_TYPE_AAAA, NO_DATA);
        if (m->is_dhcid_in_txt) {
            put_dhcid(p, DELETE_ONE);
        } else {
            put(p, DELETE_ALL, LDNS_RR_TYPE_DHCID, NO_DATA);
        }
    } else if (m->form == DDNS_NEW_PTR) {
        put(p, IF_NONE, LDNS_RR_TYPE_PTR, NO_DATA);
        put(p, ADD, LDNS_RR_TYPE_PTR, dns_name_bytes(&m->target));
    } else if (m->form == DDNS_PUT_PTR) {
        if (m->stale_target.n > 0) {
            put(p, DELETE_ONE, LDNS_RR_TYPE_PTR, dns_name_bytes(&m->stale_target));
        }
        put(p, DELETE_ONE, LDNS_RR_TYPE_PTR, dns_name_bytes(&m->target));
        put(p, ADD, LDNS_RR_TYPE_PTR, dns_name_bytes(&m->target));
    } else if (m->form == DDNS_REMOVE_PTR) {
        put(p, DELETE_ONE, LDNS_RR_TYPE_PTR, dns_name_bytes(&m->target));
    }
}

static bool add_gss_tsig(struct ddns_packet *p)
{
    const size_t size = p->n_wire + GSS_TSIG_RECORD_MAX;
    AUTO_FREE uint8_t *wire = malloc(size);
    struct writer w = writer_of(wire, size);

    if (wire == nullptr || !gss_tsig_sign(p->key.negotiated, ddns_packet_bytes(p), &w)) {
        return false;
    }
    free(p->wire);
    p->wire = TAKE(wire);
    p->n_wire = w.n;
    return true;
}

int ddns_packet_new(
    struct ddns_packet **ret_packet,
    const struct ddns_message *m,
    const struct tsig_key *key,
    uint16_t id)
{
    struct ddns_packet *p = calloc(1, sizeof *p);

    if (p == nullptr) {
        return ERR_NOMEM;
    }
    p->message = m;
    p->sent = ldns_pkt_new();
    if (p->sent == nullptr) {
        goto fail;
    }
    ldns_pkt_set_id(p->sent, id);
    ldns_pkt_set_opcode(p->sent, ddns_is_query(m->form) ? LDNS_PACKET_QUERY : LDNS_PACKET_UPDATE);
    ldns_pkt_set_rd(p->sent, m->wants_recursion);
    put_all(p);
    if (key != nullptr) {
        p->is_signed = true;
        p->key = *key;
        p->key.negotiated = gss_tsig_ref(key->negotiated);
    }
    if (key != nullptr && key->negotiated == nullptr) {
        p->lacks_memory |=
            ldns_pkt_tsig_sign(p->sent, key->name, key->secret, FUDGE_S, key->algorithm, nullptr) !=
                LDNS_STATUS_OK ||
            ldns_pkt_tsig(p->sent) == nullptr;
    }
    if (p->lacks_memory || ldns_pkt2wire(&p->wire, p->sent, &p->n_wire) != LDNS_STATUS_OK ||
        (p->key.negotiated != nullptr && !add_gss_tsig(p))) {
        goto fail;
    }
    *ret_packet = p;
    return 0;

fail:
    (void)ddns_packet_free(p);
    return ERR_NOMEM;
}

struct ddns_packet *ddns_packet_free(struct ddns_packet *p)
{
    if (p != nullptr) {
        ldns_pkt_free(p->sent);
        free(p->wire);
        (void)gss_tsig_unref(p->key.negotiated);
        explicit_bzero(&p->key, sizeof p->key);
    }
    free(p);
    return nullptr;
}

struct bytes ddns_packet_bytes(const struct ddns_packet *p)
{
    return bytes_of(p->wire, p->n_wire);
}

/* --- reading --- */

/* Returns RDATA field @i of @rr (borrowed), or nothing if the record is shorter. */
static struct bytes field_of(const ldns_rr *rr, size_t i)
{
    const ldns_rdf *rdf = rr == nullptr ? nullptr : ldns_rr_rdf(rr, i);

    return rdf == nullptr ? NO_DATA : bytes_of(ldns_rdf_data(rdf), ldns_rdf_size(rdf));
}

/* Returns a wire-format name in lower case, or an empty one if it is too long. Length octets are
 * below 'A', and so stay unchanged. */
static struct dns_name name_of(struct bytes wire)
{
    struct dns_name name = { .n = wire.n > DNS_NAME_MAX ? 0 : (uint8_t)wire.n };

    for (unsigned i = 0; i < name.n; i++) {
        name.at[i] = (uint8_t)ascii_lower((char)wire.at[i]);
    }
    return name;
}

static struct dns_name owner_of(const ldns_rr *rr)
{
    return name_of(bytes_of(ldns_rdf_data(ldns_rr_owner(rr)), ldns_rdf_size(ldns_rr_owner(rr))));
}

static bool is_name(struct dns_name a, struct dns_name b)
{
    return dns_name_equal(&a, &b);
}

static uint32_t number_of(const ldns_rr *rr, size_t i)
{
    struct reader r = reader_of(field_of(rr, i));

    return r.rest.n == sizeof(uint16_t) ? reader_u16(&r) : reader_u32(&r);
}

static bool is_signed(const struct ddns_packet *p, ldns_pkt *got, struct bytes wire)
{
    if (p->key.negotiated != nullptr) {
        return gss_tsig_verify(p->key.negotiated, ddns_packet_bytes(p), wire);
    }

    const ldns_rr *own = ldns_pkt_tsig(p->sent);
    ldns_rr *tsig = ldns_pkt_tsig(got);
    bool is_right =
        tsig != nullptr &&
        is_name(name_of(field_of(tsig, TSIG_ALGORITHM)), name_of(field_of(own, TSIG_ALGORITHM))) &&
        ldns_pkt_tsig_verify(
            got, wire.at, wire.n, p->key.name, p->key.secret, ldns_rr_rdf(own, TSIG_MAC));

    ldns_pkt_set_tsig(got, tsig); /* ldns detaches it, and does not restore it on error */
    return is_right;
}

/* Returns true if a domain controller has rejected @p by returning it with another RCODE. */
static bool is_returned(const struct ddns_packet *p, const ldns_pkt *got, struct bytes wire)
{
    return p->key.negotiated != nullptr && ldns_pkt_get_rcode(got) != LDNS_RCODE_NOERROR &&
           bytes_equal(
               bytes_slice(wire, ID_AND_FLAGS_SIZE, SIZE_MAX),
               bytes_slice(ddns_packet_bytes(p), ID_AND_FLAGS_SIZE, SIZE_MAX));
}

static enum ddns_result result_of(const ldns_pkt *got)
{
    unsigned error = number_of(ldns_pkt_tsig(got), TSIG_ERROR);
    unsigned code = ldns_pkt_get_rcode(got);

    if (error >= TSIG_BADSIG && error <= TSIG_BADTIME) {
        return (enum ddns_result)(DDNS_BADSIG + error - TSIG_BADSIG);
    }
    return error == 0 && code <= DDNS_NOTZONE ? (enum ddns_result)code : DDNS_OTHER;
}

/* Matches the question section, which responses to an UPDATE, and errors, may omit (RFC 2136
 * 3.8). */
static bool has_question(const struct ddns_packet *p, const ldns_pkt *got)
{
    const ldns_rr *own = ldns_rr_list_rr(ldns_pkt_question(p->sent), 0);
    const ldns_rr *rr = ldns_rr_list_rr(ldns_pkt_question(got), 0);

    if (rr == nullptr) {
        return !ddns_is_query(p->message->form) || !ddns_result_is_definite(result_of(got));
    }
    return is_name(owner_of(rr), owner_of(own)) && ldns_rr_get_type(rr) == ldns_rr_get_type(own);
}

/* Recognises the SOA of a resolver's built-in empty zones: as in RFC 6303 3, or BIND's. */
static bool is_placeholder(const ldns_rr *soa)
{
    static const char nobody[] = "\6nobody\7invalid";
    struct bytes mailbox = field_of(soa, SOA_MAILBOX);

    return bytes_equal(mailbox, bytes_of(nobody, sizeof nobody)) ||
           (mailbox.n == 1 && number_of(soa, SOA_SERIAL) == 0);
}

static void find_zone(const struct ddns_message *m, const ldns_rr_list *l, struct ddns_answer *a)
{
    for (size_t i = 0; i < ldns_rr_list_rr_count(l) && !a->has_zone; i++) {
        const ldns_rr *rr = ldns_rr_list_rr(l, i);
        struct dns_name zone = owner_of(rr);

        if (ldns_rr_get_type(rr) == LDNS_RR_TYPE_SOA && field_of(rr, SOA_SERIAL).n == 4 &&
            zone.n > 1 && dns_name_is_in(dns_name_bytes(&m->name), dns_name_bytes(&zone)) &&
            !is_placeholder(rr)) {
            a->has_zone = true;
            a->zone = zone;
            a->primary = name_of(field_of(rr, SOA_PRIMARY));
            a->serial = number_of(rr, SOA_SERIAL);
        }
    }
}

/* Recognises dhcpd's `interim` TXT record: the identifier type and an MD5 hash, in hex. */
static void find_interim_txt(const ldns_rr *rr, struct ddns_answer *a)
{
    struct bytes text = field_of(rr, 0);
    char interim_txt[DDNS_TXT_SIZE] = "";

    if (ldns_rr_rd_count(rr) == 1 && text.at != nullptr && text.n == sizeof interim_txt) {
        memcpy(interim_txt, text.at + 1, sizeof interim_txt - 1);
    }
    if (strspn(interim_txt, "0123456789abcdef") == sizeof interim_txt - 1) {
        memcpy(a->interim_txt, interim_txt, sizeof interim_txt);
    }
}

static void find_dhcid_txt(struct bytes text, struct ddns_answer *a)
{
    char hex[2 * DHCID_SIZE + 1] = "";
    uint8_t dhcid[DHCID_SIZE];
    struct writer w = writer_of(dhcid, sizeof dhcid);

    if (text.at == nullptr || text.n != DHCID_TXT_SIZE ||
        !bytes_equal(bytes_slice(text, 1, strlen(DHCID_TXT)), bytes_of_text(DHCID_TXT))) {
        return;
    }
    memcpy(hex, text.at + DHCID_TXT_HEX_AT, sizeof hex - 1);
    if (text_parse_hex(hex, &w) && w.n == sizeof dhcid) {
        a->has_dhcid = true;
        memcpy(a->dhcid, dhcid, sizeof dhcid);
    }
}

static void find_other(const ldns_rr *rr, bool has_query_type, struct ddns_answer *a)
{
    bool is_first = a->other[0] == '\0' && ldns_rr_rd_count(rr) > 0;
    char *text = is_first ? ldns_rdf2str(ldns_rr_rdf(rr, 0)) : nullptr;
    size_t n = text == nullptr ? 0 : strlen(text);

    if (n > 0) {
        (void)printable(bytes_of(text, n - (text[n - 1] == '.')), a->other, sizeof a->other);
    }
    free(text);
    if (has_query_type && ldns_rr_get_type(rr) == LDNS_RR_TYPE_PTR) {
        a->other_target = is_first ? name_of(field_of(rr, 0)) : a->other_target;
    } else if (has_query_type && a->n_other_addresses < DDNS_FOUND_MAX) {
        a->other_addresses[a->n_other_addresses++] = ip_of_bytes(field_of(rr, 0));
    }
}

static void find_record(const struct ddns_message *m, const ldns_rr *rr, struct ddns_answer *a)
{
    struct bytes data = field_of(rr, 0);
    bool has_query_type = ldns_rr_get_type(rr) == query_type(m);

    if (m->form == DDNS_QUERY_TXT) {
        find_interim_txt(rr, a);
    } else if (m->form == DDNS_QUERY_DHCID && m->is_dhcid_in_txt) {
        find_dhcid_txt(has_query_type ? data : NO_DATA, a);
    } else if (m->form == DDNS_QUERY_DHCID) {
        a->has_dhcid = has_query_type && data.at != nullptr && data.n == DHCID_SIZE;
        if (a->has_dhcid) {
            memcpy(a->dhcid, data.at, DHCID_SIZE);
        }
    } else if (
        has_query_type &&
        (m->form == DDNS_QUERY_PTR ? is_name(name_of(data), m->target)
                                   : bytes_equal(data, ip_bytes(&m->addresses[0])))) {
        a->has_record = true;
        a->ttl = ldns_rr_ttl(rr);
    } else {
        find_other(rr, has_query_type, a);
    }
}

static void find_all(const struct ddns_message *m, const ldns_pkt *got, struct ddns_answer *a)
{
    const ldns_rr_list *answers = ldns_pkt_answer(got);

    if (m->form == DDNS_QUERY_SOA) {
        if (ldns_pkt_aa(got)) {
            find_zone(m, answers, a);
            find_zone(m, ldns_pkt_authority(got), a);
        }
        return;
    }
    for (size_t i = 0; i < ldns_rr_list_rr_count(answers); i++) {
        const ldns_rr *rr = ldns_rr_list_rr(answers, i);

        if (is_name(owner_of(rr), m->name)) {
            find_record(m, rr, a);
        }
    }
}

static enum ddns_verdict check_response(
    const struct ddns_packet *p, ldns_pkt *got, struct bytes wire, struct ddns_answer *a)
{
    bool is_query = ddns_is_query(p->message->form);
    enum ddns_result result = result_of(got);

    if (!has_question(p, got)) {
        return DDNS_IS_INVALID;
    }
    /* A query's response may be unsigned: not all servers sign it, and it changes no record. */
    if (p->is_signed && (!is_query || ldns_pkt_tsig(got) != nullptr) &&
        !is_returned(p, got, wire) && !is_signed(p, got, wire)) {
        if (ddns_result_is_definite(result)) {
            a->result = DDNS_UNSIGNED;
            return DDNS_IS_INVALID;
        }
        a->may_come_late = ldns_pkt_tsig(got) == nullptr;
    }
    a->result = result;
    if (is_query && ddns_result_is_definite(result)) {
        find_all(p->message, got, a);
    }
    return DDNS_IS_ANSWER;
}

enum ddns_verdict ddns_read_response(
    const struct ddns_packet *p, struct bytes wire, struct ddns_answer *ret_answer)
{
    enum ddns_verdict reading = DDNS_IS_INVALID;
    ldns_pkt *got = nullptr;

    *ret_answer = (struct ddns_answer){ .result = DDNS_NONSENSE };
    if (wire.n < LDNS_HEADER_SIZE || wire.n > DDNS_ANSWER_MAX || !LDNS_QR_WIRE(wire.at) ||
        LDNS_ID_WIRE(wire.at) != ldns_pkt_id(p->sent)) {
        return DDNS_IS_INVALID;
    }
    if (LDNS_TC_WIRE(wire.at)) {
        return DDNS_IS_TRUNCATED;
    }
    if (ldns_wire2pkt(&got, wire.at, wire.n) == LDNS_STATUS_OK) {
        if (ldns_pkt_get_opcode(got) == ldns_pkt_get_opcode(p->sent) ||
            !ddns_result_is_definite(result_of(got))) {
            reading = check_response(p, got, wire, ret_answer);
        }
        ldns_pkt_free(got);
    }
    return reading;
}
