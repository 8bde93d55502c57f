#ifndef SERVER_ADMIN_RESERVATIONS_CHANGE_CALLS_H
#define SERVER_ADMIN_RESERVATIONS_CHANGE_CALLS_H

#include "proto/reservation_changes.h"
#include "server/manage/admin/common/handler.h"
#include "storage/settings/reservation_batch.h"

/*
 * What a change set needs of the loop thread: to look up its rows, to try it, and to propose it.
 * Private to change_set.c.
 *
 * Each function copies its input, and returns the finished call, or NULL with @answer filled in.
 */

/* One change, in each of these steps. */
struct draft {
    /* The lookup sets `expected_version` to that of the row `id`, if there is one. */
    struct changed_reservation change;
    struct added_reservation tried; /* for the settings: the value as they will have it */
    bool needs_network; /* the value is for IPv6 only, and names none; the lookup adds it */
    bool is_skipped;    /* it is refused, or changes nothing; the lookup may find that */

    enum outcome outcome;
    const char *detail;
    enum reservation_fault fault;
    uint64_t obstacle;
};

struct drafts {
    struct draft *at;
    unsigned n;
    /* from the lookup */
    unsigned level;
    uint64_t settings_version;
    struct prefix_table prefixes;
};

/* The results of these two are the struct drafts in call->input. */
struct call *change_call_look_up(
    const struct http_request *request, struct http_answer *answer, const struct drafts *drafts);

/* Tries each change as one of a row, under @settings_take unless that is NULL. */
struct call *change_call_try(
    const struct http_request *request,
    struct http_answer *answer,
    const struct drafts *drafts,
    struct network_map *settings_take);

/* Proposes the PutSettings or PutReservations @command, if the settings still have
 * @settings_version or that is 0. */
struct call *change_call_propose(
    const struct http_request *request,
    struct http_answer *answer,
    const struct command *command,
    uint64_t settings_version);

#endif
