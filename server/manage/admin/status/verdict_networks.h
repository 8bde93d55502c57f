#ifndef SERVER_ADMIN_STATUS_VERDICT_NETWORKS_H
#define SERVER_ADMIN_STATUS_VERDICT_NETWORKS_H

#include "server/manage/admin/status/status.h"

/* The part of the verdict about networks: whether each node serves there, and whether another one
 * could take over. Everything else that speaks of a network reads these results. Pure. */

#define ANSWER_YES    "yes"
#define ANSWER_NO     "no"
#define ANSWER_UNSEEN "not seen yet"

/* Judges each node in each network. @status must already have `verdict.nodes`. */
void verdict_judge_networks(struct status *status, struct arena *arena);

/* Takes in the alerts of exhausted pools, and then sums up each network. */
void verdict_sum_networks(struct status *status);

bool verdict_is_answered(const struct status_service *s, enum serving_family family);

/* Returns the lowest delay threshold of the nodes that answer, or LLONG_MAX if there is none. */
long long verdict_lowest_threshold(const struct status_service *s);

/* Returns `seen` or `seen6`. */
const char *verdict_seen(const struct status_turn *t, enum serving_family family);

#endif
