#ifndef BASE_IP6_H
#define BASE_IP6_H

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "base/bytes.h"

enum {
    IP6_SIZE = 16,
    IP6_BITS = 128,
    IP6_TEXT_MAX = 46, /* INET6_ADDRSTRLEN */
    PREFIX6_TEXT_MAX = IP6_TEXT_MAX + 4,
    IP6_RANGE_TEXT_MAX = 2 * IP6_TEXT_MAX,
};

/* Ip6 - an IPv6 address, in the order of the wire. It needs no alignment, so tables pack it. */
struct ip6 {
    uint8_t octets[IP6_SIZE];
};

struct ip6_range {
    struct ip6 first, last; /* both inclusive */
};

/* Prefix6 - a prefix, or with a length of 128 an address. The bits behind the length are zero. */
struct prefix6 {
    struct ip6 address;
    uint8_t length; /* 0..128 */
};

#define IP6_ANY ((struct ip6){ { 0 } })

/* Makes an address of its upper and its lower 64 bits, and takes them out again. */
struct ip6 ip6_of(uint64_t high, uint64_t low);
uint64_t ip6_high(struct ip6 a);
uint64_t ip6_low(struct ip6 a); /* the interface id */

/* Takes exactly 16 octets; false for any other length. */
bool ip6_from_bytes(struct bytes b, struct ip6 *ret_address);
struct bytes ip6_bytes(const struct ip6 *a);

static inline bool ip6_equal(struct ip6 a, struct ip6 b)
{
    return memcmp(a.octets, b.octets, IP6_SIZE) == 0;
}

/* Orders as numbers. Returns < 0, 0, > 0. */
static inline int ip6_compare(struct ip6 a, struct ip6 b)
{
    return memcmp(a.octets, b.octets, IP6_SIZE);
}

bool ip6_is_any(struct ip6 a);          /* :: */
bool ip6_is_link_local(struct ip6 a);   /* fe80::/10 */
bool ip6_is_unique_local(struct ip6 a); /* fc00::/7 */
bool ip6_is_multicast(struct ip6 a);    /* ff00::/8 */
bool ip6_is_mapped(struct ip6 a);       /* ::ffff:0:0/96 */

/* Tells whether no host may have the interface id of @a (RFC 5453, and IANA's list). */
bool ip6_has_reserved_id(struct ip6 a);

/* Writes the text of RFC 5952 into @out, at least IP6_TEXT_MAX bytes. Returns @out. */
char *ip6_format(struct ip6 a, char *out);

/* Reads any text of RFC 4291, 2.2: no brackets, no zone, nothing after. */
bool ip6_parse_exact(const char *text, struct ip6 *ret_address);

/* Reads an address as people paste it (pasted.h), also with "/128". */
bool ip6_parse(const char *text, struct ip6 *ret_address);

/* Clears all but the first @length bits. */
struct ip6 ip6_cut(struct ip6 a, unsigned length);

/* Counts on from @a, and around at the end. */
struct ip6 ip6_add(struct ip6 a, uint64_t n);

/* Makes the prefix of @length that holds @a. A length above 128 counts as 128. */
struct prefix6 prefix6_of(struct ip6 a, unsigned length);

/* Tells whether a prefix that came from outside has a length up to 128 and no bit behind it. */
bool prefix6_is_valid(struct prefix6 p);

/* Reads "2001:db8::/48" as people paste it; the bits behind the length must be zero. */
bool prefix6_parse(const char *text, struct prefix6 *ret_prefix);

/* Does the same for an address with the length of its subnet: "2001:db8::10/64". */
bool prefix6_parse_host(const char *text, struct ip6 *ret_address, uint8_t *ret_length);
char *prefix6_format(struct prefix6 p, char *out); /* PREFIX6_TEXT_MAX bytes */

/* Do the same for what is leased: an address stands without its "/128". */
bool prefix6_parse_short(const char *text, struct prefix6 *ret_prefix);
char *prefix6_format_short(struct prefix6 p, char *out);

bool prefix6_equal(struct prefix6 a, struct prefix6 b);
int prefix6_compare(struct prefix6 a, struct prefix6 b); /* by address, then the shorter first */
bool prefix6_contains(struct prefix6 p, struct ip6 a);
bool prefix6_covers(struct prefix6 outer, struct prefix6 inner); /* also when they are equal */
bool prefix6_overlaps(struct prefix6 a, struct prefix6 b);
struct ip6 prefix6_last(struct prefix6 p);
struct ip6_range prefix6_range(struct prefix6 p);

/* Joins the bits of @p and those of @host behind them: "::10" in a subnet. */
struct ip6 prefix6_host(struct prefix6 p, struct ip6 host);

/*
 * Slots are the prefixes of one @length inside @pool, counted from 0. The count stops at
 * UINT64_MAX, and is 0 where @length is shorter than the pool's. prefix6_slot() takes @number
 * modulo the count, so a hash will do; prefix6_slot_number() tells the slot that holds @a.
 */
uint64_t prefix6_slot_count(struct prefix6 pool, unsigned length);
struct prefix6 prefix6_slot(struct prefix6 pool, unsigned length, uint64_t number);
uint64_t prefix6_slot_number(struct prefix6 pool, unsigned length, struct ip6 a);

/* Reads "2001:db8::1000-2001:db8::1fff", with or without spaces; the first is not the greater. */
bool ip6_range_parse(const char *text, struct ip6_range *ret_range);
char *ip6_range_format(struct ip6_range r, char *out); /* IP6_RANGE_TEXT_MAX bytes */
bool ip6_range_contains(struct ip6_range r, struct ip6 a);
bool ip6_range_overlaps(struct ip6_range a, struct ip6_range b);
uint64_t ip6_range_size(struct ip6_range r); /* stops at UINT64_MAX */

/* Tells how far @a is from the first of @r, which holds it. Stops at UINT64_MAX. */
uint64_t ip6_range_offset(struct ip6_range r, struct ip6 a);

/* Picks first + @number mod size; of a range above 2^64, one of the first 2^64. */
struct ip6 ip6_range_pick(struct ip6_range r, uint64_t number);

#endif
