#ifndef TEST_PACKET6_H
#define TEST_PACKET6_H

#include "proto/dhcp6/option.h"
#include "proto/dhcp6/request.h"

/* Packet6 - DHCPv6 datagrams as clients and relays send them, and answers as they read them */
struct packet6 {
    size_t n;
    uint8_t octets[MESSAGE6_SIZE_MAX];
};

void packet6_begin(struct packet6 *p, uint8_t type, uint32_t xid);
void packet6_add(struct packet6 *p, uint16_t code, struct bytes value);

/* Adds an IA that names @n @items. */
void packet6_add_ia(
    struct packet6 *p, enum ia_kind kind, uint32_t iaid, const struct prefix6 *items, unsigned n);

/* Adds octets in hex, with spaces anywhere between them. */
void packet6_add_hex(struct packet6 *p, const char *hex);

/* Puts an envelope around all that is there. What is added afterwards is the relay's. */
void packet6_relay(struct packet6 *p, struct ip6 link, struct ip6 peer);

struct bytes packet6_bytes(const struct packet6 *p);

enum { TOLD6_LEASES_MAX = 8 };

struct told6_lease {
    struct prefix6 prefix;
    struct seconds preferred, valid;
};

/* An IA of an answer. */
struct told6 {
    struct seconds t1, t2;
    enum status6 status;
    unsigned n;
    struct told6_lease leases[TOLD6_LEASES_MAX];
};

/* Reads the IA of @kind and @iaid. False if @m has none. */
bool packet6_told(const struct message6 *m, enum ia_kind kind, uint32_t iaid, struct told6 *ret_ia);

/* Reads option 13 of @run; Success without one. */
enum status6 packet6_status(struct bytes run);

/* Read a text that must be right. */
struct ip6 ip6_from(const char *text);
struct prefix6 prefix6_from(const char *text); /* or an address */

/* Tells whether @b is what @hex says, which is written as for packet6_add_hex(). */
bool bytes_are_hex(struct bytes b, const char *hex);

#endif
