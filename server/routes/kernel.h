#ifndef ROUTES_KERNEL_H
#define ROUTES_KERNEL_H

#include "base/instant.h"
#include "base/ip6.h"

/*
 * Kernel - the IPv6 routes of the main table: writes ours, and reads all (rtnetlink)
 *
 * Every call may wait for a lock of the kernel, so none is for the loop's thread.
 */
enum {
    ROUTE_PROTOCOL = 76, /* tells our routes from all others; IPV6.md promises it */
    ROUTE_METRIC = 2048, /* behind what `ip route add` makes, so that neither replaces the other */
};

struct kernel_route {
    struct prefix6 prefix;
    struct ip6 next_hop;
    uint8_t protocol;
    unsigned index; /* of the interface */
    uint32_t metric;
    struct instant until; /* by monotonic_ms(); then the kernel stops using it */
};

struct kernel_listener {
    void *data;
    void (*route)(void *data, const struct kernel_route *route, bool is_gone);
    void (*link)(void *data, unsigned index); /* the interface has changed */
};

struct kernel;

/* Returns 0 or the errno. */
int kernel_new(struct kernel **ret_kernel);
struct kernel *kernel_free(struct kernel *k);

/* Adds @route, or replaces the one of its prefix and metric. Returns 0 or the errno. */
int kernel_put(struct kernel *k, const struct kernel_route *route);

/* Removes the route of this prefix, protocol and metric. Returns 0, also without one, or errno. */
int kernel_remove(struct kernel *k, const struct kernel_route *route);

/* Tells @listener of every route; it must not call back. Returns 0 or the errno. */
int kernel_list(struct kernel *k, const struct kernel_listener *listener);

/* Becomes readable when somebody else has changed a route or an interface. */
int kernel_news_fd(const struct kernel *k);

/* Tells @listener of these changes, without waiting for one. False: some were lost. */
bool kernel_take_news(struct kernel *k, const struct kernel_listener *listener);

#endif
