#ifndef ROUTES_KEEPER_H
#define ROUTES_KEEPER_H

#include "proto/peer.h"
#include "server/routes/ledger.h"

/*
 * Keeper - the thread that keeps the kernel's routes as they are wanted
 *
 * It has the ledger and the sockets. It also puts back what an interface that went down, or
 * somebody else, has removed. The calls are for the loop's thread, and none waits for the kernel.
 */
struct keeper;

enum {
    KEEPER_ORDERS_MAX = 1 << 18, /* that wait for the thread */
    KEEPER_FAILURES_MAX = 8,
};

enum keeper_verb { KEEPER_WANT, KEEPER_DROP, KEEPER_BEGIN, KEEPER_BEGIN_CURRENT, KEEPER_END };

struct keeper_order {
    enum keeper_verb verb; /* as the functions of the ledger */
    struct kernel_route route;
};

struct keeper_failure {
    struct kernel_route route;
    int error;
};

struct keeper_report {
    struct ledger_counts counts;
    bool is_idle;        /* it has carried out all orders */
    bool needs_round;    /* it has lost an order */
    unsigned n_failures; /* since the last report; the first ones are kept */
    struct keeper_failure failures[KEEPER_FAILURES_MAX];
};

/* Starts the thread. Returns 0 or the errno. */
int keeper_new(struct keeper **ret_keeper);

/* Lets the thread end and free all; the routes stay. Takes NULL. */
struct keeper *keeper_free(struct keeper *k);

/* Names the interfaces on which it removes the routes of a former run. */
void keeper_own(struct keeper *k, const unsigned indexes[NETWORKS_MAX]);

void keeper_order(struct keeper *k, const struct keeper_order *orders, size_t n);
size_t keeper_backlog(struct keeper *k);
void keeper_take_report(struct keeper *k, struct keeper_report *ret_report);

#endif
