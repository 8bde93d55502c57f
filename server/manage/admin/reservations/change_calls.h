#ifndef SERVER_ADMIN_RESERVATIONS_CHANGE_CALLS_H
#define SERVER_ADMIN_RESERVATIONS_CHANGE_CALLS_H

#include "server/manage/admin/reservations/change_set.h"

/* What a change set needs of the loop thread: to look up its rows, to try it, and to propose it.
 * Private to change_set.c. */

/* One change, in each of these steps. */
struct draft {
    struct reservation_change asked; /* a copy, with the results; `value` is for the HTTP thread */
    unsigned origin;                 /* its index in the set */
    /* `id` and `expected_version` are those of the row that it replaces, if there is one. */
    struct changed_reservation change;
    struct added_reservation tried; /* for the settings: the value as they will have it */

    /* The row that it replaces, for the undo; `encoded` is empty if there is none. */
    struct replaced_row {
        struct bytes encoded;
        struct ip4_prefix subnet;
        bool is_ipv6_alone;
    } replaced;

    bool has_several_macs, had_several_macs; /* the value, and the row that it replaces */
    bool needs_network; /* the value is for IPv6 only, and names none; the lookup adds it */
    const char *fault;  /* a value that cannot work, and that it brings; from the trial */
    bool needs_clients; /* only the present clients show whether it is harmful; likewise */
    bool is_new;
    bool is_skipped; /* it is refused, or changes nothing */
};

struct drafts {
    struct draft *at;
    unsigned n;
    /* from the lookup */
    uint64_t settings_version;
    struct prefix_table prefixes;
    struct result last_put; /* of a row that has its new value already */
};

static inline void draft_refuse(struct draft *d, enum outcome outcome, const char *why)
{
    d->asked.outcome = outcome;
    d->asked.detail = why;
    d->is_skipped = true;
}

/* Both complete the struct drafts in call->input. The trial is under the settings call->map, unless
 * that is nullptr. */
extern const struct call_task change_look_up_task;
extern const struct call_task change_trial_task;

/* Returns whether the tried @drafts pass the review (rows_review.h); if not, @answer is filled in.
 * @document has the settings that they edit, or is empty. Each draft that leaves a router's queue
 * behind gets a note with the router's command. */
[[nodiscard]] bool change_review_allows(
    const struct http_request *request,
    struct http_answer *answer,
    const struct change_set *set,
    struct drafts *drafts,
    struct bytes document);

/*
 * Makes @call propose @drafts, with the new @settings unless that is nullptr. It may refuse some
 * drafts, and give others new ids. Returns 0, ERR_NOMEM or PACKED_TOO_LARGE.
 */
[[nodiscard]] int change_command_make(
    struct call *call,
    const struct change_set *set,
    struct drafts *drafts,
    const struct put_settings_command *settings,
    struct bytes author);

#endif
