#ifndef SERVER_ADMIN_NETWORKS_RENUMBER_H
#define SERVER_ADMIN_NETWORKS_RENUMBER_H

#include "server/manage/admin/common/handler.h"
#include "storage/state/operator_data.h"

/*
 * Moves the reservations that were added by command along with a subnet that new settings replace.
 *
 * If a network loses some subnets and gains as many, each new one replaces the lost one of the same
 * rank. An address keeps its distance from the start of its subnet. A subnet that overlaps its
 * successor is only resized, and its addresses stay. server/manage/dashboard/renumber.js moves the
 * addresses in the text of the settings by the same rule.
 */
struct subnet_move {
    struct bytes network;
    struct ip4_prefix from, to;
};

struct renumbering {
    struct subnet_move *moves;
    unsigned n_moves;
    struct operator_reservation *rows; /* as they will be, each with the version that it replaces */
    unsigned n_rows;
    struct network_map
        *target; /* the new settings with all rows and blocks; NULL if no row moves */
    struct arena arena;
};

/* Plans the moves for the encoded settings @document. Returns false with @answer filled in, which
 * is 409 if a reservation cannot move, or when out of memory. Call renumbering_deinit() in every
 * case. */
bool renumbering_plan(
    const struct http_request *request,
    struct http_answer *answer,
    struct bytes document,
    struct renumbering *ret_plan);
void renumbering_deinit(struct renumbering *r);

/* Returns whether the rows of @r can be applied together with the settings in the body of @request.
 * If not, @answer says why. */
bool renumbering_try(
    const struct http_request *request, struct http_answer *answer, const struct renumbering *r);

/* Applies them in one change, in place of the settings' @version (UINT64_MAX: any). */
void renumbering_apply(
    const struct http_request *request,
    struct http_answer *answer,
    const struct renumbering *r,
    uint64_t version);

/* Returns the member `renumbered` of a dry run. */
json_t *renumbering_json(const struct renumbering *r);

#endif
