#ifndef SERVER_ADMIN_COMMON_FEATURE_LEVEL_H
#define SERVER_ADMIN_COMMON_FEATURE_LEVEL_H

#include "server/manage/admin/common/call.h"

/* Feature levels for rolling upgrades. A new command may enter the Raft log only after an operator
 * has raised the cluster to a level that all members support. Loop thread only. */

/* Returns the highest level that all members and joining nodes support, and sets *@ret_node to the
 * node that limits it. Returns 0 if that node has not reported its level. */
unsigned feature_level_possible(const struct admin_sources *sources, uint32_t *ret_node);

/* Writes to call->detail what the operator must do before @level can be activated. */
void feature_level_explain(struct call *call, const struct admin_sources *sources, unsigned level);

/* Like feature_level_explain(), for the level that call->command needs. */
void feature_level_explain_command(struct call *call, const struct admin_sources *sources);

#endif
