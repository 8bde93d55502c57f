#include "replication/peer/handshake.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/log.h"

#define BEING_ADDED " is no member yet: the cluster is adding it"

bool handshake_is_routine(const char *refusal)
{
    return strstr(refusal, BEING_ADDED) != nullptr;
}

[[gnu::format(printf, 2, 3)]] static int refuse(
    char refusal[PEER_REFUSAL_MAX], const char *format, ...)
{
    va_list args;

    va_start(args, format);
    (void)vsnprintf(refusal, PEER_REFUSAL_MAX, format, args);
    va_end(args);
    return HANDSHAKE_REFUSED;
}

/* Refuses the peer if a recovery has put it and this node into different clusters
 * (replication/fence.h). The reason says which of the two must do what. */
static int check_fence(
    const struct handshake_self *self, const struct peer_hello *h, char refusal[PEER_REFUSAL_MAX])
{
    const struct fence_verdict v = fence_judge(&self->fence, h);
    const bool is_about_peer = v.peer != FENCE_GO_ON && v.self != FENCE_REPLACED;
    const uint32_t node = is_about_peer ? h->node : self->node;
    const enum fence_order order = is_about_peer ? v.peer : v.self;

    switch (order) {
    case FENCE_GO_ON:
        return 0;
    case FENCE_REPLACED:
        (void)refuse(
            refusal,
            "leasehold recover has replaced the cluster of node %u, which must stop serving; then "
            "run leasehold node rejoin %u",
            node,
            node);
        break;
    case FENCE_STAND_BACK:
        (void)refuse(
            refusal,
            "node %u stands back, because a recovery has left two clusters; leasehold status says "
            "how to choose one",
            node);
        break;
    case FENCE_UNDECIDED:
        (void)refuse(
            refusal,
            "a recovery has left two clusters; node %u stands back if the old one gets quorum",
            node);
        break;
    case FENCE_DISMISSED:
        (void)refuse(refusal, "node %u has stood back, and is now taken in", node);
        break;
    }
    return HANDSHAKE_FENCED;
}

static int check_cluster(
    const struct handshake_self *self, const struct peer_hello *h, char refusal[PEER_REFUSAL_MAX])
{
    char theirs[80], ours[80];

    if (!bytes_equal(self->cluster, h->cluster)) {
        return refuse(
            refusal,
            "this is cluster '%s', not '%s'",
            log_text(self->cluster, ours, sizeof ours),
            log_text(h->cluster, theirs, sizeof theirs));
    }

    int r = check_fence(self, h, refusal);

    if (r == 0 && self->cluster_id != 0 && h->cluster_id != 0 &&
        self->cluster_id != h->cluster_id) {
        return refuse(
            refusal,
            "this is another cluster of the same name: its id is %016" PRIx64 ", not %016" PRIx64,
            self->cluster_id,
            h->cluster_id);
    }
    return r;
}

/* Checks the node ids in @h against this node, the certificate, the members and the node that was
 * dialled. */
static int check_node(
    const struct handshake_self *self,
    const struct handshake_known *known,
    const struct peer_hello *h,
    char refusal[PEER_REFUSAL_MAX])
{
    if (h->to_node != self->node) {
        return refuse(refusal, "this is node %u, not node %u", self->node, h->to_node);
    }
    if (h->node == self->node) {
        return refuse(refusal, "node id %u is used twice: it is mine", h->node);
    }
    if (known->certified != 0 && known->certified != h->node) {
        return refuse(
            refusal,
            "node %u shows the certificate of node %u: give each node its own",
            h->node,
            known->certified);
    }
    /* A removed node is admitted while it is still in the Raft configuration, because its vote may
     * be needed. */
    if (known->is_removed && !known->is_member) {
        (void)refuse(refusal, "node %u was removed from the cluster", h->node);
        return HANDSHAKE_REMOVED;
    }
    if (!known->is_member && h->members_index <= self->members_index) {
        const struct lineage *l = self->fence.lineage;
        const bool is_former = l != nullptr && lineage_node(l, h->node) != nullptr;

        if (self->uses_tokens && !is_former) {
            return refuse(refusal, "node %u" BEING_ADDED, h->node);
        }
        return refuse(
            refusal,
            "node %u is no member: add it with leasehold node %s",
            h->node,
            is_former ? "rejoin" : "add");
    }
    if (known->expected != 0 && known->expected != h->node) {
        return refuse(refusal, "node %u answers where node %u should", h->node, known->expected);
    }
    return 0;
}

/* Refuses a peer whose version is too old for this one, or for the cluster's feature level. */
static int check_level(
    const struct handshake_self *self, const struct peer_hello *h, char refusal[PEER_REFUSAL_MAX])
{
    if (h->level < HANDSHAKE_LEVEL_MIN) {
        return refuse(
            refusal,
            "node %u runs a version before 0.10.0: install the version that node %u runs",
            h->node,
            self->node);
    }
    if (h->level >= self->level) {
        return 0;
    }
    return refuse(
        refusal,
        "this cluster is at feature level %u, and node %u runs a version that can apply %u at "
        "most: install the version that the other nodes run",
        self->level,
        h->node,
        h->level);
}

static int refuse_other_dir(
    const struct handshake_known *known, const struct peer_hello *h, char refusal[PEER_REFUSAL_MAX])
{
    if (peer_hello_replaces(h, known->incarnation)) {
        (void)refuse(
            refusal, "node %u has lost its log, and gets it again from the cluster", h->node);
    } else {
        (void)refuse(refusal, "node %u has joined with another data directory", h->node);
    }
    return HANDSHAKE_OTHER_DIR;
}

bool handshake_knows_dir(
    uint64_t known, uint64_t incarnation, uint64_t members_index, uint64_t applied_index)
{
    uint64_t read = applied_index > 0 ? applied_index : 1;

    return known == 0 || known == incarnation || members_index > read;
}

/* Refuses a peer whose data directory is not the one in the log, or whose node id is in use by a
 * connection from another directory or from a later start. */
static int check_dir(
    const struct handshake_self *self,
    const struct handshake_known *known,
    const struct peer_hello *h,
    char refusal[PEER_REFUSAL_MAX])
{
    if (!handshake_knows_dir(
            known->incarnation, h->incarnation, h->members_index, self->applied_index)) {
        return refuse_other_dir(known, h, refusal);
    }
    if (!known->is_connected) {
        return 0;
    }
    if (known->live_incarnation != h->incarnation || known->live_boot_id > h->boot_id) {
        return refuse(
            refusal,
            "node id %u is used twice: another one is connected; stop one of the two",
            h->node);
    }
    return 0;
}

int handshake_check(
    const struct handshake_self *self,
    const struct handshake_known *known,
    const struct peer_hello *hello,
    char refusal[PEER_REFUSAL_MAX])
{
    int r;

    if (hello->protocol != PEER_PROTOCOL) {
        return refuse(
            refusal, "peer protocol %d is spoken here, not %u", PEER_PROTOCOL, hello->protocol);
    }
    /* The fence comes before the level, so that it also stops a node of an older version. */
    r = check_cluster(self, hello, refusal);
    if (r != 0) {
        return r;
    }
    r = check_node(self, known, hello, refusal);
    if (r != 0) {
        return r;
    }
    r = check_level(self, hello, refusal);
    if (r != 0) {
        return r;
    }
    return check_dir(self, known, hello, refusal);
}
