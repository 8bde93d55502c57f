#ifndef SERVER_DNS_UPDATE_DDNS_MESSAGE_H
#define SERVER_DNS_UPDATE_DDNS_MESSAGE_H

#include "proto/dns/name.h"
#include "server/services/dns/update/tsig_keys.h"
#include "storage/names/dhcid.h"

/*
 * DDNS messages: builds UPDATEs (RFC 2136) with the conflict resolution of RFC 4703, and the
 * queries that go with them, and parses the responses.
 *
 * Converts between plain structs and the wire format, which is signed with TSIG (RFC 8945) or
 * GSS-TSIG (gss_tsig.h).
 */
enum ddns_form {
    DDNS_QUERY_SOA,
    DDNS_QUERY_ADDRESS,
    DDNS_QUERY_DHCID,
    DDNS_QUERY_TXT,
    DDNS_QUERY_PTR,
    DDNS_NEW,            /* if the name is unused: add the addresses and the DHCID */
    DDNS_EXCHANGE,       /* if it has this DHCID: delete the stale addresses, add these */
    DDNS_ADOPT,          /* if it has exactly these addresses and no DHCID: add the DHCID */
    DDNS_REMOVE_ADDRESS, /* if it has this DHCID: delete the address */
    DDNS_REMOVE_DHCID,   /* if it has this DHCID and no address: delete the DHCID */
    DDNS_NEW_PTR,        /* if the address has no PTR record: add one */
    DDNS_PUT_PTR,        /* delete the stale PTR record, add ours, keep any others */
    DDNS_REMOVE_PTR,     /* delete only the PTR record that points to `target` */
};

enum ddns_result {

#define RESULT(id, result, advice) DDNS_##id,
#include "server/services/dns/update/results.def"
#undef RESULT
    DDNS_RESULTS,
};

constexpr int DDNS_TXT_SIZE = 35; /* the TXT record of dhcpd's update style `interim`, and a NUL */
/* ldns verifies a signature in a 64 KiB buffer, without bounds checks */
constexpr int DDNS_ANSWER_MAX = 16384;
constexpr int DDNS_TEXT_MAX = 256;
constexpr int DDNS_STALE_MAX = 4; /* stale addresses that one UPDATE deletes */
constexpr int DDNS_FOUND_MAX = 2 * NAME_ADDRESSES_MAX;

struct ddns_message {
    enum ddns_form form;
    struct dns_name zone;   /* zone section of an UPDATE */
    struct dns_name name;   /* owner name of the records */
    struct dns_name target; /* of a PTR record */
    unsigned n_addresses;   /* the first is the subject of the message */
    struct ip addresses[NAME_ADDRESSES_MAX];
    unsigned n_stale;
    struct ip stale[DDNS_STALE_MAX];
    struct dns_name stale_target; /* may be empty */
    uint8_t dhcid[DHCID_SIZE];
    bool is_dhcid_in_txt; /* a TXT record stands in for the DHCID record, which Samba lacks */
    char
        interim_txt[DDNS_TXT_SIZE]; /* dhcpd's TXT record, which DDNS_ADOPT deletes; may be empty */
    uint32_t ttl;
    bool wants_recursion; /* RD bit, for a query to a resolver */
};

struct ddns_answer {
    enum ddns_result result;
    bool may_come_late; /* a copy of the message may still reach the server */

    /* The rest is set only for a query. */
    bool has_record;           /* the message's address or PTR target exists */
    uint32_t ttl;              /* of that record */
    char other[DDNS_TEXT_MAX]; /* the first other address or target, printable; may be empty */
    unsigned n_other_addresses;
    struct ip other_addresses[DDNS_FOUND_MAX];
    struct dns_name other_target; /* of the first other PTR record; may be empty */
    bool has_dhcid;
    uint8_t dhcid[DHCID_SIZE];
    char interim_txt[DDNS_TXT_SIZE];
    bool has_zone; /* the server is authoritative for the name; `zone` is the apex */
    struct dns_name zone;
    struct dns_name primary; /* the server that its SOA record names */
    uint32_t serial;
};

const char *ddns_result_text(enum ddns_result result);
const char *ddns_result_advice(enum ddns_result result);

/* Returns true if the result describes the contents of the zone, and so is not a failure. */
bool ddns_result_is_definite(enum ddns_result result);

static inline bool ddns_is_query(enum ddns_form form)
{
    return form <= DDNS_QUERY_PTR;
}

/* A message in wire format, with what is needed to match and verify its response. */
struct ddns_packet;

/* Encodes and signs @m. Borrows @m, and copies @key (may be nullptr). Returns 0 or ERR_NOMEM. */
[[nodiscard]] int ddns_packet_new(
    struct ddns_packet **ret_packet,
    const struct ddns_message *m,
    const struct tsig_key *key,
    uint16_t id);
struct ddns_packet *ddns_packet_free(struct ddns_packet *p);
struct bytes ddns_packet_bytes(const struct ddns_packet *p);

enum ddns_verdict {
    DDNS_IS_ANSWER,
    DDNS_IS_TRUNCATED, /* repeat the request over TCP */
    DDNS_IS_INVALID,   /* keep waiting; the result so far is UNSIGNED or NONSENSE */
};

/*
 * Parses @wire as the response to @p, and returns whether it is one. The success or failed
 * prerequisite of a signed UPDATE counts only with a valid TSIG. Errors count without: a server
 * cannot sign with a key that it does not know, and they are retried anyway. Samba and Windows
 * report a failed prerequisite by returning the request itself, which counts with GSS-TSIG: only
 * who has seen the request knows its MAC, and could as well forge the answers to queries.
 */
enum ddns_verdict ddns_read_response(
    const struct ddns_packet *p, struct bytes wire, struct ddns_answer *ret_answer);

#endif
