#ifndef SERVER_ADMIN_COMMON_PARTS_H
#define SERVER_ADMIN_COMMON_PARTS_H

#include "server/manage/admin/common/handler.h"

/*
 * Changes many rows in consecutive parts, so that the node needs little memory, and no client waits
 * for the event loop. For HTTP threads.
 *
 * All parts are tried before the first is made, so only a failure or a rival change stops them
 * halfway. The parts of a request have one number and one undo (struct http_change), which so also
 * covers a part that is committed after the request has given up.
 */
struct part {
    size_t first;
    unsigned n;
    bool is_trial; /* only check it */
    bool is_last;
    unsigned n_changed; /* result: `n`, less the rows that are gone meanwhile */
};

struct parts {
    struct http_answer *answer;
    /* Makes one. Returns the response to that change, or nullptr with the answer filled in. */
    json_t *(*run)(const void *data, struct part *part);
    const void *data;
    size_t n;          /* rows; without any, there is one empty part */
    size_t size;       /* of a part */
    size_t n_together; /* so many of the first rows must be in one part */
};

size_t parts_count(const struct parts *p);

/* Tries all parts. Returns false with the answer filled in, which has the `harms` of all. */
[[nodiscard]] bool parts_try(const struct parts *p);

/* Tries the parts and makes them. Returns the response to the last, with the `undo` and `note` of
 * all and the number of rows `changed`. Returns nullptr with the answer filled in; if it has
 * stopped halfway, that has `changed` and `undo` too. */
json_t *parts_run(const struct parts *p);

#endif
