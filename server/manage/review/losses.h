#ifndef SERVER_REVIEW_LOSSES_H
#define SERVER_REVIEW_LOSSES_H

#include <jansson.h>

#include "server/manage/review/harms.h"
#include "server/manage/review/pool_room.h"

/* Counts what present clients would lose by a change, and words that as harms. For affected.c. */
struct losses {
    const struct settings *before, *after;
    bool withholds_more[HARMS_OPTIONS]; /* the change writes a `send: no` for it */
    uint64_t n_unanswered;

    struct loss *at;
    size_t n, capacity;
    bool has_failed;
};

void losses_init(struct losses *l, const struct settings *before, const struct settings *after);
void losses_deinit(struct losses *l);

/* Counts the options that @n clients lose, which are served @before and @after. Returns whether
 * there are any. */
bool losses_compare(
    struct losses *l,
    const struct outlook *before,
    const struct outlook *after,
    bool are_named,
    uint64_t n);

/* Counts @n clients that get no address. If they @have_pools, those are full. */
void losses_add_homeless(struct losses *l, const struct outlook *o, bool have_pools, uint64_t n);

/* Appends to @harms. @room is that after the change. Returns false when out of memory. */
[[nodiscard]] bool losses_report(
    const struct losses *l, const struct pool_room *room, json_t *harms);

#endif
