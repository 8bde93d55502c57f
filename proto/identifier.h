#ifndef PROTO_IDENTIFIER_H
#define PROTO_IDENTIFIER_H

#include "base/bytes.h"

/*
 * Identifier - the one parser and the one printer of what clients and relays are known by; pure
 *
 * Settings, commands, the API, searches and importers all use this pair. For each kind and any
 * octets of a possible length, identifier_parse() reads back what identifier_format() wrote.
 */
enum identifier_kind {
    IDENTIFIER_MAC,        /* a hardware address of any type */
    IDENTIFIER_MAC_PREFIX, /* its first octets */
    IDENTIFIER_CLIENT_ID,  /* option 61 */
    IDENTIFIER_DUID,       /* of a client, also inside option 61 (RFC 4361) */
    IDENTIFIER_AGENT_ID, /* a circuit, remote, interface or subscriber id: a text, or 0x and hex */
    IDENTIFIER_RELAY_ID, /* option 53 of DHCPv6: the DUID of a relay (RFC 5460, 5.4.1) */
};

enum {
    IDENTIFIER_MAX = 255,
    IDENTIFIER_TEXT_MAX = 3 * IDENTIFIER_MAX,
    IDENTIFIER_REMARK_MAX = 224,
};

struct identifier {
    uint8_t n;
    uint8_t octets[IDENTIFIER_MAX];
    /*
     * Goes on after the value in a sentence. After a failure, the cause: "is not a DUID: ...".
     * After success, why the value is probably not what was meant, or "".
     */
    char remark[IDENTIFIER_REMARK_MAX];
};

/* Returns "a MAC address", for a message. */
const char *identifier_name(enum identifier_kind kind);

struct bytes identifier_bytes(const struct identifier *id);

/* Reads @text in any spelling. Fills in @ret_id also if it returns false: no octets, a remark. */
bool identifier_parse(enum identifier_kind kind, const char *text, struct identifier *ret_id);

/*
 * Does the same for a settings file. There, an id of a relay has always been a text unless it
 * begins with "0x" or, in option 53, has a colon. It stays one, with a remark if it looks like hex.
 */
bool identifier_parse_setting(
    enum identifier_kind kind, const char *text, struct identifier *ret_id);

/* Reads a MAC address, a client id or a DUID, for a search that may find either. */
bool identifier_parse_any(const char *text, struct identifier *ret_id);

/*
 * Writes @value into @out, IDENTIFIER_TEXT_MAX bytes, as hex with colons. An agent id is written as
 * a text if nobody could take this for anything else, otherwise as 0x and hex. Returns @out.
 */
char *identifier_format(enum identifier_kind kind, struct bytes value, char *out);

#endif
