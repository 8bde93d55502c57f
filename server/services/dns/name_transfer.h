#ifndef SERVER_DNS_NAME_TRANSFER_H
#define SERVER_DNS_NAME_TRANSFER_H

#include "base/ip.h"
#include "replication/replica.h"
#include "server/dhcp/policy/probe_ops.h"

/*
 * Moves a DNS name to a client's new lease, for example from its wired to its wireless interface,
 * or from the identifier of an earlier start to the present one.
 *
 * When a new or renewed lease wants a name that is taken, the leader probes the addresses that hold
 * the name. If they do not answer, it proposes a TakeName command. Many hosts drop pings, so
 * between unrelated clients only the silence to ARP or Neighbor Discovery counts.
 *
 * Renewals recur, so two rules limit the transfers that they trigger. First, a name's holder is
 * probed at a limited rate. Second, a client that renews after it has lost a name may be one that
 * never answers probes. Until it answers one or gets a new lease, an unanswered probe costs it no
 * name, and it takes none from others. Its own name goes back to it without a probe
 * (storage/state/naming.c).
 *
 * This is best effort, and no reply waits for it: a name that is not moved stays until its lease
 * ends. Main loop only.
 */
struct name_transfer;

struct name_transfer_ops {
    void *data;
    bool (*is_leader)(void *data);
    struct instant (*cluster_time)(void *data);
    /* Completes @p and starts probing @address. Returns false if this node cannot probe it. */
    bool (*probe)(void *data, struct ip address, struct probe *p);
    int (*propose)(void *data, struct proposal *p, const struct command *c, unsigned timeout_ms);
};

constexpr int NAME_TRANSFER_WAIT_MS = 2000;
constexpr int NAME_TRANSFER_ATTEMPTS = 3;
constexpr int NAME_TRANSFER_RENEWAL_BURST = 5;  /* renewals in a row that may probe one holder */
constexpr int NAME_TRANSFER_RENEWAL_MS = 30000; /* after the burst, one per this interval */
constexpr int NAME_TRANSFER_PROBES_MAX = 16;    /* at a time */

/* Borrows @store, and copies @ops. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int name_transfer_new(
    struct name_transfer **ret_transfer,
    const struct store *store,
    const struct name_transfer_ops *ops);

/* No probe or proposal may be pending. Returns nullptr. */
struct name_transfer *name_transfer_free(struct name_transfer *f);

/* Starts the probes for new name conflicts. Call several times a second. */
void name_transfer_tick(struct name_transfer *f);

#endif
