#ifndef SERVER_ADMIN_ACTS_ACT_H
#define SERVER_ADMIN_ACTS_ACT_H

#include "server/manage/admin/common/handler.h"
#include "server/manage/admin/leases/address.h"

/*
 * An act changes all rows of a selection by one request. For HTTP threads.
 *
 * Its handler collects the rows, and act_answer() does the rest: the dry run, If-Match, and the
 * changes, which it makes in batches (common/parts.h).
 */
constexpr int ACT_LEASES_MAX = 100000;
constexpr int ACT_BATCH = 128;

struct act_row {
    struct lease_address address; /* all zero if it has none */
    struct bytes key;             /* of a lease's client, or what a block is of */
    uint64_t id, version; /* of a reservation; a block's kind and version; a lease's start */
    bool is_in_settings;  /* all of these are one batch, and so one new version */

    struct act_texts { /* for people; each may be nullptr */
        const char *address, *client, *name, *network;
    } shown;
};

struct act_batch {
    const struct act_row *rows;
    unsigned n;
    bool is_trial;      /* only check it */
    bool is_prompt;     /* as in struct call */
    unsigned n_changed; /* result: `n`, less the rows that are gone meanwhile */
};

struct act {
    const struct http_request *request;
    struct http_answer *answer;
    /* Makes one batch. Returns the response to that change, or nullptr with the answer filled
     * in. */
    json_t *(*run)(const struct act *act, struct act_batch *batch);
    /* For a dry run: returns sentences on what the act does to clients, or nullptr if the node
     * cannot tell. May be nullptr. */
    json_t *(*foretell)(const struct act *act);
    const void *data;  /* for run() */
    size_t max;        /* of the rows */
    bool is_narrowed;  /* the request has a condition */
    const char *note;  /* on the selection, or nullptr */
    bool spares_newer; /* rows that came or went since the dry run do not make it fail */

    /* If not 0, the act is one batch of at most so many rows, unless the request has ?in-parts. */
    unsigned whole_max;

    struct act_row *rows;
    size_t n, capacity;
    struct arena arena; /* is_exhausted also if `rows` could not grow */
};

/* Adds a copy of @row. Beyond act->max, it only counts. */
void act_add(struct act *act, struct act_row row);

/* Fills in the answer, unless @is_selected is false because it has an error already. Then frees all
 * that @act has. */
void act_answer(struct act *act, bool is_selected);

#endif
