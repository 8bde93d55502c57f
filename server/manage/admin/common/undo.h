#ifndef SERVER_ADMIN_COMMON_UNDO_H
#define SERVER_ADMIN_COMMON_UNDO_H

#include <jansson.h>
#include <stdint.h>

/*
 * The member `undo` of the response to a change: an array of steps, which POST /v1/undo takes back
 * on any node (revert/undo.c). It names the change, whose former values the cluster keeps:
 *
 *     {"change": NUMBER}
 *
 * With `"as_rows": true`, reservations that it has removed from the settings come back as rows.
 *
 * Below FEATURE_UNDO the cluster keeps none, so there is a step for each thing that was replaced:
 *
 *     {"reservation": ID, "version": N, "before": {as in network.yaml}}
 *     {"block": KIND, "value": TEXT, "version": N, "before": {"comment": TEXT, "block_id": N}}
 *     {"label": KIND, "value": TEXT, "version": N, "before": {"comment": TEXT}}
 *     {"settings": VERSION}
 *
 * `version` is that of the row after the change, and is absent if the change has removed it.
 * `before` is absent if the change has added it. The settings go back to the version before the one
 * that is named.
 */

/* For the rows of a change in the table `undo`: whether `as_rows` can take all of it back. */
#define UNDO_AS_ROWS_SQL "sum(n_taken_out) > 0 AND sum(n_removed) = sum(n_subjects)"

/* Returns the steps for the change with this @number. */
json_t *undo_of_change(uint64_t number);

/* Returns the number of the change, if that is all that the `undo` of @response has; or 0. */
uint64_t undo_number(const json_t *response);

/* Appends the array @steps_take, which may be nullptr or empty, to the `undo` of @response. */
void undo_add_steps(json_t *response, json_t *steps_take);

/* Appends the `undo` of the response @part, for a request that makes several changes. Parts of one
 * change have one step. */
void undo_add(json_t *response, const json_t *part);

/* Returns the steps for a change that has made @version of the settings. */
json_t *undo_of_settings(uint64_t version);

#endif
