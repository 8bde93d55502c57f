#ifndef LEASEQUERY_CHANGES_H
#define LEASEQUERY_CHANGES_H

#include "proto/dhcp6/query.h"
#include "server/leasequery/view.h"

/*
 * Changes - the last changes of leases, numbered, for active requestors (RFC 7653)
 *
 * Each requestor reads at its own pace, so a slow one costs no memory. Pure.
 */
enum {
    CHANGES_KEPT = 65536,
    CHANGES_SKEW_MS = 1000,   /* by which the nodes' estimates of cluster time may differ */
    CHANGES_REVIEW_MS = 5000, /* between two searches for leases that outlast their rows */
    CHANGE_MARKS_MAX = 4,
};

struct change {
    struct prefix6 prefix;
    bool has_ended;
    struct duid duid;
    struct instant at;       /* cluster time of its entry */
    struct instant noted_at; /* wall time; at least any base time that was told before */

    /* What an ended lease had: it leaves no row, or one that is another client's by now. */
    struct ip6 link;
    struct instant contact_at;        /* the client's last message */
    unsigned n_marks;                 /* may be more than there is room for */
    uint64_t marks[CHANGE_MARKS_MAX]; /* hashes of its Relay-IDs and Remote-IDs */
};

struct changes {
    uint64_t first, next;  /* the numbers of those that are kept */
    struct instant since;  /* wall time; all that was noted after this is kept */
    struct instant latest; /* wall time, which stays when that is set back */

    struct {
        uint64_t slot;
        struct instant begun_at, from, until; /* cluster time */
    } review;

    struct change kept[CHANGES_KEPT];
};

/* Forgets all up to the cluster time @since: each reader then finds its number before `first`. */
void changes_begin(struct changes *c, const struct query_view *v, struct instant since);

/* Notes that an entry of the cluster time @at takes a row from @old to @new; either may be NULL. */
void changes_note(
    struct changes *c,
    const struct query_view *v,
    const struct lease6 *old,
    const struct lease6 *new,
    struct instant at);

/* Notes leases that a node without a quorum may have renewed, before the lifetimes that requestors
 * know run out. Call four times a second. */
void changes_tick(struct changes *c, const struct query_view *v);

const struct change *changes_at(const struct changes *c, uint64_t number);

/* Finds the first change from the wall time @start on. False: some of them are not kept. */
bool changes_find(const struct changes *c, struct instant start, uint64_t *ret_number);

/* Makes a row of a change that has ended a lease. It borrows from @c. */
struct lease6 change_ended_lease(const struct change *c);

/* Returns whether @q asks for the lease that @c has ended. */
bool change_ends_subject(
    const struct change *c, const struct query_view *v, const struct query6 *q);

#endif
