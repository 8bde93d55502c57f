#ifndef LEASEQUERY_CHANGES_H
#define LEASEQUERY_CHANGES_H

#include "server/leasequery/view.h"

/*
 * Changes - the last changes of leases, numbered, for active requestors (RFC 7653)
 *
 * Each requestor reads at its own pace, so a slow one costs no memory. Pure.
 */
enum { CHANGES_KEPT = 65536 };

struct change {
    struct prefix6 prefix;
    bool has_ended;
    struct duid duid;
    struct instant noted_at;  /* cluster time, not before that of its entry */
    struct instant base_time; /* not after it: no later change is noted before this on any node */
};

struct changes {
    uint64_t first, next; /* the numbers of those that are kept */
    struct instant since; /* all that was noted after this is kept */
    struct change kept[CHANGES_KEPT];
};

/* Forgets all: each reader then finds its number before `first`. */
void changes_begin(struct changes *c, struct instant since);

/* Notes that a row goes from @old to @new; either may be NULL. */
void changes_note(
    struct changes *c,
    const struct query_view *v,
    const struct lease6 *old,
    const struct lease6 *new);

const struct change *changes_at(const struct changes *c, uint64_t number);

/* Finds the first change from @start on. False: some of them are not kept. */
bool changes_find(const struct changes *c, struct instant start, uint64_t *ret_number);

/* Returns a time before which all entries are applied here. */
struct instant changes_base_time(const struct query_view *v);

#endif
