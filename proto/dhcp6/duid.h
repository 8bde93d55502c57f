#ifndef PROTO_DHCP6_DUID_H
#define PROTO_DHCP6_DUID_H

#include "base/bytes.h"
#include "base/writer.h"
#include "proto/dhcp/message.h"
#include "proto/dhcp6/duid_size.h"

/*
 * Duid - what a client or a server of DHCPv6 is known by (RFC 9915 11)
 *
 * It is compared as a whole, with bytes_equal(), whatever its type says.
 */
enum {
    DUID_TEXT_MAX = DUID_MAX * 3, /* "00:03:aa" and a NUL */
    DUID_UUID_SIZE = 16,
};

enum duid_type {
    DUID_LINK_LAYER_TIME = 1,
    DUID_ENTERPRISE = 2,
    DUID_LINK_LAYER = 3,
    DUID_UUID = 4,
};

/* Holds a DUID for who must keep one; who only looks at one takes struct bytes. */
struct duid {
    uint8_t n; /* 0: none */
    uint8_t octets[DUID_MAX];
};

bool duid_is_valid(struct bytes duid);

/* Copies @duid; what is not valid becomes none. */
struct duid duid_of(struct bytes duid);
struct bytes duid_bytes(const struct duid *duid);

/* Makes a DUID of type 4 from random octets, which become a UUID of version 4 (RFC 6355). */
struct duid duid_of_random(const uint8_t random[DUID_UUID_SIZE]);

/* True if @duid has one of the four types, and a length that fits it. Clients send others, too. */
bool duid_is_well_formed(struct bytes duid);

/*
 * Reads hex or a string (option/hex.h), or hex after the name of the type as networkctl prints it:
 * "DUID-EN/Vendor:0000ab11...". Does not check the length. identifier.h adds causes and doubts.
 */
bool duid_read(struct bytes text, struct writer *out);

/* Lends what follows the name of a type in @text; all of it if there is none. */
struct bytes duid_without_name(struct bytes text);

/* As duid_read(), for a valid DUID. */
bool duid_parse(const char *text, struct duid *ret_duid);

/* Writes @duid as "00:03:00:01:..." into @out, DUID_TEXT_MAX bytes. Returns @out. */
char *duid_format(struct bytes duid, char *out);

/* Finds the hardware address in a DUID of type 1 or 3. False when it holds none. */
bool duid_hardware(struct bytes duid, struct hardware *ret_hardware);

/*
 * Makes the hardware of a link-layer address with a @type of 16 bits, as DUIDs and option 79 tell
 * it. False for what IPv4 could not tell: a type above 255, no address or one above 16 octets.
 */
bool hardware_of_link_layer(uint16_t type, struct bytes address, struct hardware *ret_hardware);

#endif
