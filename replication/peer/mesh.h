#ifndef REPLICATION_PEER_MESH_H
#define REPLICATION_PEER_MESH_H

#include <raft.h>
#include <uv.h>

#include "replication/fence.h"
#include "replication/replica.h"

/*
 * The peer mesh: one TCP connection from this node to every other node. Single-threaded.
 *
 * The node with the lower id dials. If it does not for a while, or has refused the other, the other
 * dials and learns why. A connection carries Raft's RPCs, forwarded commands with their results,
 * and status messages, over TLS unless mesh_config has none.
 *
 * Unauthenticated peers are limited. At most MESH_UNAUTHENTICATED_MAX connections, of a few KB
 * each, may wait for their Hello, each for MESH_HELLO_MS; one more evicts the oldest. New
 * connections are rate limited, because a TLS handshake blocks the loop for a millisecond. Each
 * member's address has its own rate limit, so a flood from elsewhere locks no member out.
 */
constexpr int MESH_UNAUTHENTICATED_MAX = 64;
/* new connections per second from each member's address, and from all other addresses
 * together */
constexpr int MESH_ADMITTED_PER_S = 20;
constexpr int MESH_ADMITTED_BURST = 40;
constexpr int MESH_HELLO_MS = 2000;   /* deadline for the Hello of a new connection */
constexpr int MESH_SILENCE_MS = 5000; /* a peer that sends nothing for so long is disconnected */
constexpr int MESH_RETRY_MS = 150;    /* between two attempts to connect */
constexpr int MESH_REFUSED_RETRY_MS = 1000; /* after the peer has refused us */
/* until a node dials a peer that should have dialled it */
constexpr int MESH_REVERSE_DIAL_MS = 3000;
constexpr int MESH_DIAL_MISSING_MS = 500; /* the same, after another peer has connected */
constexpr int MESH_BATCH_MS = 20;  /* longest delay of a non-urgent Raft message under load */
constexpr int MESH_SEGMENT = 1220; /* TCP payload at an MTU of 1280, IPv6's minimum (RFC 8200) */
/* fallback MSS after a stuck connection; the default of RFC 9293, 3.7.1 */
constexpr int MESH_SEGMENT_SMALL = 536;
/* between checks of this node's certificate files, and of the peers' certificates */
constexpr int MESH_CERTIFICATES_MS = 60000;
constexpr int MESH_REMAKE_MS = 1000;  /* between reconnects after our certificate has changed */
constexpr int MESH_NAME_MS = 1000;    /* between DNS lookups of a peer's name */
constexpr int MESH_ADDRESS_MS = 1000; /* between checks that the listen address exists */

struct mesh;

/* The listen addresses that the peers advertise in their Hellos. */
struct mesh_addresses {
    unsigned n;
    struct replica_member at[MEMBERS_MAX];
};

struct x509_st;

/* Callbacks for nodes that join by a token. Required if the TLS has a roster. */
struct mesh_joining {
    void *data;
    /* Returns the malloc()ed answer to the one request of a guest, which is a host that asks to
     * join (tls.h), or nullptr. */
    char *(*answer)(
        void *data, const struct x509_st *guest, const char *from, struct bytes request);
    /* @node has a trusted key and an empty data directory, and was refused. It tries again. */
    void (*waits)(void *data, uint32_t node);
};

struct mesh_config {
    uv_loop_t *loop;
    struct tls *tls; /* borrowed; nullptr: plain TCP */
    uint32_t node;
    char cluster[CLUSTER_NAME_MAX];
    uint64_t incarnation, boot_id, former; /* of the data directory (replication/identity.h) */
    char listen[MEMBER_ADDRESS_MAX];       /* "10.0.0.1:6767"; empty: this node's member address */
    unsigned n_members;
    struct replica_member members[MEMBERS_MAX];
    struct mesh_addresses addresses; /* saved from mesh_peer_addresses() before this start */
    unsigned admitted_per_s;         /* 0: MESH_ADMITTED_PER_S */
    struct mesh_joining joining;
};

/* Callbacks through which the mesh queries and notifies its owner. */
struct mesh_ops {
    void *data;
    uint64_t (*cluster_id)(void *data);                 /* 0: not known yet */
    uint64_t (*incarnation)(void *data, uint32_t node); /* as recorded in the log; 0: none */
    uint64_t (*members_index)(void *data);              /* for the Hello; nullptr: 0 */
    uint64_t (*applied_index)(void *data);              /* nullptr: everything is applied */
    bool (*is_removed)(void *data, uint32_t node);      /* removed for good; may be nullptr */
    unsigned (*level)(void *data);                      /* the feature level; nullptr: the first */
    void (*receive)(void *data, uint32_t node, const struct peer_message *m);
    void (*receive_raft)(void *data, struct raft_message *m); /* takes ownership of @m's content */
    /* Returns whether commits wait for the disk of @node, as one of the fastest followers. nullptr:
     * they always do. */
    bool (*awaits)(void *data, uint32_t node);
    uint64_t (*commit_index)(void *data); /* may be nullptr if `awaits` is nullptr */
    void (*peer_changed)(void *data, uint32_t node, bool is_up);
    /* A member was refused because the log records another data directory for it. May be
     * nullptr. */
    void (*other_dir)(void *data, const struct peer_hello *hello);
    /* Returns whether a snapshot, to be sent or just received, is intact. nullptr: always. */
    bool (*is_snapshot_sound)(void *data, struct bytes snapshot, bool is_own);
    struct fence (*fence)(void *data); /* nullptr: this node knows of no recovery */
    /* A recovery separates this node from @peer, which has been told. @verdict says what each must
     * do (replication/fence.h). May be nullptr. */
    void (*fenced)(void *data, struct rival peer, struct fence_verdict verdict);
    /* Member @node has refused this node, with the reason in @refusal. */
    void (*refused)(void *data, uint32_t node, const struct peer_refusal *refusal);
    /* A node of another cluster, which has settings, has answered at the address of member @node.
     * May be nullptr. */
    void (*foreign)(void *data, uint32_t node);
    void (*fatal)(void *data, const char *reason); /* ends the process; may be nullptr */
};

/* Returns 0, ERR_NOMEM or ERR_CONFIG (an invalid address, or one without a port; logged). */
[[nodiscard]] int mesh_new(
    struct mesh **ret_mesh, const struct mesh_config *config, const struct mesh_ops *ops);
/* Frees @m. Call it only if @m was never opened, or after mesh_close() has finished. */
struct mesh *mesh_free(struct mesh *m);

/* Starts listening, even on an address that this host does not have yet. Returns 0 or ERR_IO
 * (logged with the fix). */
[[nodiscard]] int mesh_open(struct mesh *m);

/* Closes silent connections, runs the periodic checks, and dials the peers that are due. Call it
 * every 50 ms while a peer is missing, and otherwise a few times a second. */
void mesh_tick(struct mesh *m);

/* Closes all connections and runs all pending callbacks. @closed is called from the loop. */
void mesh_close(struct mesh *m, void (*closed)(void *data), void *data);

/* Replaces the member list, which may include this node. Former members are sent a Refusal and
 * disconnected. */
void mesh_set_members(struct mesh *m, const struct replica_member *members, unsigned n);

/* Replaces the list of non-members to dial, so that they learn at once that a recovery has replaced
 * their cluster. */
void mesh_set_formers(struct mesh *m, const struct replica_member *formers, unsigned n);

/* Sends @message to @node, or drops it when there is no connection or its queue is full. */
void mesh_send(struct mesh *m, uint32_t node, const struct peer_message *message);

/* Writes the queued messages now. The mesh also does so by itself before the loop blocks. */
void mesh_flush(struct mesh *m);

/*
 * Implements raft_io->send. Always returns 0, and calls @sent exactly once, later from the loop:
 * libraft 0.15 keeps using its request after an error or a synchronous callback. A snapshot is sent
 * in chunks as the queue drains.
 */
[[nodiscard]] int mesh_send_raft(
    struct mesh *m,
    struct raft_io_send *request,
    const struct raft_message *message,
    raft_io_send_cb sent);

/* Reloads the certificates, and disconnects peers that are no longer trusted. */
void mesh_reload(struct mesh *m);

/* Returns the wall time at which this node's certificate expires; 0: it has none. */
struct instant mesh_certificate_until(const struct mesh *m);

/* Returns whether the certificate of @node has expired, and it is accepted only for its known
 * key. */
bool mesh_peer_has_expired(const struct mesh *m, uint32_t node);

bool mesh_is_up(const struct mesh *m, uint32_t node);

/*
 * Returns a message for the operator, with the fix: why @node is not connected, why its last
 * connection got stuck, or why a second node with its id is refused. Empty if nothing is wrong.
 * Sets *@ret_is_refusal if one node refuses the other.
 */
const char *mesh_diagnosis(const struct mesh *m, uint32_t node, bool *ret_is_refusal);

/* Returns whether the last refusal for @node concerned a node without settings: one that is new,
 * wiped or fenced, and so serves nobody. */
bool mesh_peer_lacks_settings(const struct mesh *m, uint32_t node);

/* Gets the addresses that the other members have advertised, to be saved for the next start. */
void mesh_peer_addresses(const struct mesh *m, struct mesh_addresses *ret_addresses);

/* Returns the address at which @node, which may be this one, was last said to listen; nullptr if
 * there is none that others can dial. */
const char *mesh_known_address(const struct mesh *m, uint32_t node);

/* Dials the disconnected peer @node at @endpoint now, and keeps that as its known address. Returns
 * false if there is no such peer. */
bool mesh_locate(struct mesh *m, uint32_t node, const char *endpoint);

#define MESH_COUNTERS(X)                                     \
    X(accepted)                                              \
    X(connected)                                             \
    X(refused_strangers) /* too many unauthenticated */      \
    X(refused_hurried)   /* over the rate limit */           \
    X(refused_hellos)                                        \
    X(refused_garbage)                                       \
    X(refused_certificates)                                  \
    X(refused_by_peers) /* by a TLS alert */                 \
    X(refused_silent)   /* no Hello in time, or timed out */ \
    X(dropped_messages)

struct mesh_counters {
#define X(name) uint64_t name;
    MESH_COUNTERS(X)
#undef X
};

const struct mesh_counters *mesh_counters(const struct mesh *m);

#endif
