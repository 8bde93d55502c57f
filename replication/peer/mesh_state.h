#ifndef REPLICATION_PEER_MESH_STATE_H
#define REPLICATION_PEER_MESH_STATE_H

#include "base/log.h"
#include "proto/peer_codec.h"
#include "replication/peer/connection.h"
#include "replication/peer/mesh.h"
#include "replication/peer/snapshot_receiver.h"
#include "replication/peer/snapshot_sender.h"

/* State shared by the files mesh*.c, which manage the TCP connections between the nodes, and
 * private to them. */

/* A failed send, which the loop reports later. */
struct failed_send {
    struct failed_send *next;
    struct raft_io_send *request;
    raft_io_send_cb sent;
};

/* Why the last connection attempt to a peer failed, or a second node with its id was refused. */
struct diagnosis {
    char text[PEER_REFUSAL_MAX + 2 * MEMBER_ADDRESS_MAX];
    bool is_refusal;
    bool lacks_settings; /* the peer of that refusal */
    uint64_t at;         /* uv_now() */
    uint64_t since;      /* uv_now() when the peer was lost or added */
    bool is_logged;      /* logged since then */
};

constexpr int MERGED_MAX = 32; /* entries, and libraft messages, merged into one message */

/* A delayed Raft message to a peer, and the state that decides what is delayed (mesh_batch.c). */
struct delayed {
    unsigned n_senders; /* libraft's messages in `message`; 0: none is delayed */

    struct send_callback {
        struct raft_io_send *request;
        raft_io_send_cb sent;
    } senders[MERGED_MAX];
    struct raft_message message;
    struct raft_entry entries[MERGED_MAX]; /* libraft keeps their data until the callback */
    uint64_t came_at[MERGED_MAX];          /* uv_now() of each entry */
    uint64_t due;                          /* uv_now() */
    uint64_t busy_until;           /* uv_now(); each entry advances it, so it shows the load */
    raft_index commit_sent;        /* the commit index of the last message to the peer */
    uint64_t commit_delayed_until; /* uv_now(); under load, no newer one is sent before */
    raft_index known;              /* the peer has committed this, or has our ack for it */
};

/* The state of one peer: a member, or a former one. This link is not an interface. */
struct link {
    uint32_t node;
    bool is_member;
    bool is_former;                      /* dialled as a member of a replaced cluster */
    char address[MEMBER_ADDRESS_MAX];    /* from the Raft configuration */
    char advertised[MEMBER_ADDRESS_MAX]; /* from a Hello; empty: unknown */
    struct sockaddr_storage socket_address;
    struct connection *current;  /* UP, or nullptr */
    struct connection *dialling; /* DIALLING or GREETING, or nullptr */
    uint64_t dial_at;            /* uv_now(); earliest time to dial */
    unsigned n_dials;
    char dialled[MEMBER_ADDRESS_MAX]; /* the address that was tried last */
    struct diagnosis diagnosis;
    bool is_refused;          /* it refused us last time: new connections are not logged */
    uint64_t reverse_dial_at; /* uv_now(); from then on we dial even a lower id */
    uint64_t stuck_at;        /* uv_now() when a connection last ended stuck; 0: never */
    struct delayed delayed;
    struct snapshot_sender sender;
    struct raft_io_send *snapshot_request; /* nullptr: no snapshot is being sent */
    raft_io_send_cb snapshot_sent;
    struct snapshot_receiver receiver;
    struct log_limit log_limit;
    struct log_limit admission; /* rate limit of connections from its address */
};

constexpr int MESH_LINKS_MAX = 2 * MEMBERS_MAX; /* for members and former members */
constexpr int MESH_LOG_INTERVAL_MS = 60000;

/* The single DNS lookup in flight. */
struct naming {
    uv_getaddrinfo_t request;
    bool is_busy;
    uint32_t node;
    struct log_limit limit;
};

struct mesh {
    struct mesh_config config;
    struct mesh_ops ops;
    struct connection_owner owner;
    struct connection_config connecting; /* for every connection */
    struct mesh_counters counters;
    struct peer_decoder *decoder;
    unsigned n_links;
    struct link links[MESH_LINKS_MAX];
    struct connection_list connections;
    unsigned n_unauthenticated;
    uv_tcp_t listener;
    uv_timer_t later, release;
    uv_prepare_t flush;
    unsigned n_handles; /* how many of the four libuv handles above are open */
    struct failed_send *failed;
    struct naming naming;
    struct log_limit log_limit;          /* for refusals of unauthenticated peers */
    struct log_limit admission;          /* rate limit for addresses of non-members */
    uint64_t certificates_at, remake_at; /* uv_now(); next check, next reconnect */
    uint64_t address_at;                 /* uv_now(); next check of the listen address */
    uint64_t small_segments_until;       /* uv_now() */
    struct log_limit stuck_limit;
    bool lacks_address;     /* the host lacks the listen address */
    uint32_t interface;     /* index that the listener is bound to; 0: none */
    bool is_listening_anew; /* the listener is closing, to be bound again */
    uv_connection_cb on_connection;
    bool is_open, is_closing;
    void (*closed)(void *data);
    void *closed_data;
};

void mesh_set_unauthenticated(struct mesh *m, struct connection *c, bool is_unauthenticated);

uint64_t mesh_applied_index(const struct mesh *m);

/* Returns whether the peer of @c may still use its node id: false if the log now records another
 * data directory for it. */
bool mesh_is_known_dir(const struct mesh *m, const struct connection *c);

/* mesh_links.c: the table of peers */
struct link *mesh_link(struct mesh *m, uint32_t node); /* nullptr: unknown node */
/* Adds a link for each member in node.yaml. Returns false if an address is invalid. */
bool mesh_add_links(struct mesh *m);
/* Adds a link for a node that may be a member by a log entry that we lack. nullptr: table full. */
struct link *mesh_add_nonmember(struct mesh *m, uint32_t node);
/* Returns a fresh rate limit for connections from one member's address, or from all others. */
struct log_limit mesh_admission_limit(const struct mesh *m);

constexpr int MESH_ADDRESS_SOURCES = 3; /* addresses that mesh_dial_address() rotates through */

/*
 * Returns the address to dial next for @l. It rotates through the one advertised in a Hello, the
 * one in node.yaml, and the one in the Raft configuration, since all nodes may have been renumbered
 * while they were down. The certificate and data directory identify whoever answers.
 */
const char *mesh_dial_address(const struct mesh *m, const struct link *l);
/* The first lists the listen addresses of this node and its peers for a Hello, and returns their
 * number. The second records those of a received Hello. */
unsigned mesh_list_addresses(const struct mesh *m, struct peer_address addresses[MEMBERS_MAX]);
void mesh_learn_addresses(struct mesh *m, const struct peer_hello *hello);
/* Parses "a.b.c.d:port" or "[a::b]:port". Logs an error and returns false if @text is neither. */
[[nodiscard]] bool mesh_parse_address(const char *text, struct sockaddr_storage *ret_address);
/* Like mesh_parse_address(), but also accepts "name:port", for which it gives AF_UNSPEC. */
[[nodiscard]] bool mesh_parse_endpoint(const char *text, struct sockaddr_storage *ret_address);

/* mesh_names.c: resolves "name:port", and dials it */
void mesh_dial_name(struct mesh *m, struct link *l, const char *endpoint);

/* mesh.c */
void mesh_dial(struct mesh *m, struct link *l, const struct sockaddr *address);
void mesh_maybe_closed(struct mesh *m); /* call when a handle or request has ended */

/* mesh_listen.c: the listening socket. Returns 0 or ERR_IO (logged). */
[[nodiscard]] int mesh_listen(
    struct mesh *m, const struct sockaddr_storage *address, uv_connection_cb on_connection);
/* Logs when this host loses or regains the address that the mesh listens on. */
void mesh_check_address(struct mesh *m, uint64_t now);

/* mesh_greet.c: the exchange of Hello messages */
void mesh_greet(void *data, struct connection *c); /* sends Hello to a dialled peer */
bool mesh_lacks_settings(const struct mesh *m);    /* this node does */
/* Tells the owner that a node of another cluster has answered at the address of @l. */
void mesh_report_foreign(const struct mesh *m, const struct link *l, const struct connection *c);
/* Handles a Refusal from the peer of @l. */
void mesh_refused(
    struct mesh *m, struct link *l, struct connection *c, const struct peer_refusal *refusal);

void mesh_greeting(struct mesh *m, struct connection *c, const struct peer_message *message);
/* Returns whether this node has joined a cluster since the Hello of @c, and the peer may be of
 * another one. After a recovery, a joining node can meet nodes of several. */
bool mesh_must_greet_again(const struct mesh *m, const struct connection *c);
/* Forgets the connection of @l, fails what waits to be sent on it, and tells the owner. */
void mesh_link_down(struct mesh *m, struct link *l);
void mesh_log_connected(struct link *l); /* logs the connection, and clears the diagnosis */
/* Logs a refusal in either direction, rate limited per link, or for all unknown peers (@l
 * nullptr). */
void mesh_log_refusal(
    struct mesh *m, struct link *l, const struct connection *c, struct bytes why, bool refuses_us);

/* mesh_diagnosis.c: why a member is not connected */
enum mesh_failure {
    MESH_NOBODY_LISTENS,
    MESH_NO_ANSWER,
    MESH_NO_ROUTE,
    MESH_NO_NAME,
    MESH_NO_HELLO, /* it accepts the connection, but sends nothing */
};

void mesh_record_failure(struct mesh *m, struct link *l, enum mesh_failure failure);
void mesh_record_closed(
    struct mesh *m, struct link *l, const struct connection *c); /* an outgoing connection */
void mesh_record_refusal(
    struct mesh *m, struct link *l, const struct connection *c, const char *why, bool refuses_us);

/* mesh_segments.c: smaller TCP segments after a connection got stuck */

/* Switches to small segments if the closing connection @c was stuck. */
void mesh_check_stuck(void *data, const struct connection *c);
/* Returns to normal segments when no connection has got stuck for a while. */
void mesh_segments_tick(struct mesh *m, uint64_t now);

/* mesh_trust.c: checks of the peers' certificates */

/* Counts and logs the tls_outcome that ends @c, and delays the next attempt to connect. */
void mesh_tls_failed(void *data, struct connection *c, int outcome);
void mesh_trust_tick(struct mesh *m);

/* mesh_batch.c: coalescing of Raft messages */

/* Sends @message on the connection of @l, at once or after at most MESH_BATCH_MS. */
void mesh_send_batched(
    struct mesh *m,
    struct link *l,
    const struct raft_message *message,
    struct send_callback sender);
/* Notes the entries and the commit index of an AppendEntries from the peer of @l. */
void mesh_batch_received(struct mesh *m, struct link *l, const struct raft_message *received);
void mesh_release(struct mesh *m, struct link *l); /* sends the delayed message now */
/* Sends the delayed messages that are due, and sets the timer for the others. */
void mesh_release_due(struct mesh *m);
/* Returns whether @message may be sent before a delayed Raft message. */
bool mesh_overtakes(const struct peer_message *message);

/* mesh_raft.c: Raft's RPCs */
void mesh_send_now(
    struct mesh *m,
    struct link *l,
    const struct raft_message *message,
    struct send_callback sender);
/* Converts an RPC from the peer of @l, and passes it to the owner. Returns 0, or nonzero if the
 * connection must be closed. */
[[nodiscard]] int mesh_receive_raft(
    struct mesh *m, struct link *l, const struct peer_message *message);
/* Sends further chunks of the snapshot, until the queue of the connection is full enough. */
void mesh_continue_snapshot(struct mesh *m, struct link *l);
void mesh_fail_snapshot(struct mesh *m, struct link *l);
/* Calls libraft back for all sends that have failed. */
void mesh_run_failed(struct mesh *m);

#endif
