#ifndef CONFIG_NODE_HOOK_H
#define CONFIG_NODE_HOOK_H

#include "server/config/walk.h"

/* Node hook - the hook section of node.yaml: where this node sends events while it leads */

enum {
    HOOK_TEXT_MAX = 1024, /* longest path or URL */
    HOOK_TIMEOUT_MS = 10000,
};

/* Empty when not given; texts have a NUL after them. */
struct node_hook {
    struct bytes program;
    struct bytes url;
    struct bytes ca, token_file;
    struct bytes kinds; /* ",bound,expired,": the events to send; empty: all */
    uint32_t timeout_ms;
    bool takes_ipv6; /* else it gets no event of a lease of IPv6 */
};

extern const struct schema node_hook_schema;

WALK_READER(node_read_hook_kinds); /* struct bytes: a list of kinds of events */

#endif
