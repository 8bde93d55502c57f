#ifndef SERVER_ADMIN_STATUS_VERDICT_NODES_H
#define SERVER_ADMIN_STATUS_VERDICT_NODES_H

#include "base/strbuf.h"
#include "server/manage/admin/status/status.h"

/* The part of the verdict about nodes. Pure. */

#define HEALTH_OK       "ok"
#define HEALTH_IDLE     "idle" /* it does not answer, and need not */
#define HEALTH_WARNING  "warning"
#define HEALTH_CRITICAL "critical"

/* Fills in `nodes` of the verdict, which must have `may_change`, by the nodes' own states. */
void verdict_judge_nodes(struct status *status, struct arena *arena);

/* Completes them by the judged networks, and fills in `answering`. Returns whether all servers
 * answer in all their networks, and no member is away. */
bool verdict_sum_nodes(struct status *status, struct arena *arena);

/* Returns the judgement of @node; an empty one if there is none. */
const struct status_node *verdict_node_of(const struct status *status, long long node);

/* Both return false for NULL. A joining member becomes a voter when it has caught up. */
bool verdict_is_voter(const struct status_member *m);
bool verdict_is_joining(const struct status_member *m);
unsigned verdict_count_voters(const struct status *status);

/* Returns how many more voters may fail before quorum is lost; negative without it. */
int verdict_spare_voters(const struct status *status);

/* Collect node ids, and write them as "node 2" or "nodes 1, 2 and 3". */
void verdict_add_node(struct arena *arena, struct status_texts *nodes, long long node);
void verdict_put_nodes(struct strbuf *t, const struct status_texts *nodes);

#endif
