#ifndef SERVER_ADMIN_STATUS_CAUSE_H
#define SERVER_ADMIN_STATUS_CAUSE_H

#include "base/arena.h"
#include "server/dhcp/policy/decision.h"
#include "server/dhcp/policy/monitor/findings.h"
#include "server/manage/admin/common/sources.h"

/*
 * Tells whether the cause for which a client was refused is gone, so that nobody is advised to do
 * what is done. The request itself is not kept and cannot be decided again. So each reason has a
 * test of its own, and one without a test holds until the client asks again. Loop thread only.
 */
struct causes {
    const struct admin_sources *sources;
    struct arena *arena;
    /* Worked out when first needed; zero until then. */
    uint8_t *pools;             /* what is known of each network's free addresses */
    struct block_table *listed; /* the clients that classes block */
    bool has_read_classes;
};

bool cause_is_gone(struct causes *c, const struct found *refusal, const struct reason_spec *reason);
void causes_deinit(struct causes *c);

#endif
