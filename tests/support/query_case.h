#ifndef TESTS_SUPPORT_QUERY_CASE_H
#define TESTS_SUPPORT_QUERY_CASE_H

#include "server/dhcp/leasequery/session.h"

/*
 * Fixture for the leasequery tests: a lease table and settings.
 *
 * The network `east` is behind a relay at 2001:db8:e::1, and `west` is on the link 2001:db8:f::/64.
 * Leases last for an hour, and are held for two.
 */
struct query_case {
    struct lease6_table *leases;
    struct network_map *map;
    struct changes *changes;
    struct query_view view;
    struct query_counters counters;
    struct wall wall;
    struct ip6 relay_link; /* link-address of the prefixes bound from now on */
    uint64_t n_rows;
};

#define CASE_REQUESTOR ip6_of(0x20010db8ffff0000, 1)
#define CASE_EAST      ip6_of(0x20010db8000e0000, 1)
#define CASE_WEST      ip6_of(0x20010db8000f0000, 1)
#define CASE_RELAY_ID  bytes_of("\0\3relay", 7)
#define CASE_REMOTE_ID bytes_of("\0\0\0\11line", 8)

/* @more are further keys of `leasequery`, each after a comma; the others name the networks. */
#define CASE_SETTINGS(more, east, west)                                               \
    "leasequery: {from: ['2001:db8:ffff::/48']" more "}\nlease-time: 1h\nnetworks:\n" \
    "- name: " east "\n  ipv6: {links: ['2001:db8:e::/64'], "                         \
    "delegation: [{prefix: '2001:db8:8000::/36', length: 56}]}\n"                     \
    "- name: " west "\n  ipv6: {subnets: [{subnet: '2001:db8:f::/64'}]}\n"

void query_case_init(struct query_case *c);
void query_case_deinit(struct query_case *c);
void query_case_wait(struct query_case *c, int64_t ms);
void query_case_apply(struct query_case *c, const char *settings);

/* Lets a quorum confirm the rows, in a round that begins now. */
void query_case_confirm(struct query_case *c);

struct duid query_case_duid(unsigned client);
struct prefix6 query_case_prefix(unsigned number);  /* in east */
struct prefix6 query_case_address(unsigned number); /* in west */

/* Change a row as an entry of the log does. */
void query_case_bind(struct query_case *c, unsigned client, struct prefix6 p);
void query_case_release(struct query_case *c, struct prefix6 p);

#endif
