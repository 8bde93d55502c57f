#ifndef TESTS_SUPPORT_MESH_PAIR_H
#define TESTS_SUPPORT_MESH_PAIR_H

#include "replication/peer/mesh.h"
#include "replication/peer/tls.h"

/* Fixture for tests of peer connections: two nodes on one loop, where node 1 dials node 2, and
 * unauthenticated peers on plain sockets. */

struct pair_node {
    struct mesh *mesh;
    struct tls *tls; /* nullptr: plain TCP */
    unsigned n_received, n_raft, n_ups, n_downs, n_refusals, n_foreign, n_fatal;
    size_t snapshot_size;
    void (*on_raft)(const struct raft_message *m); /* optional */
    uint64_t commit_index;
    bool is_ahead_of_peer; /* its commits do not wait for the other node */
    uint64_t known;        /* the incarnation that it expects of the other node; 0: any */
    uint64_t cluster_id;   /* 0: not known yet */
    bool lacks_settings;
    bool is_closed;
};

extern uv_loop_t pair_loop;
extern struct pair_node pair_nodes[2]; /* node 1 is the first */
extern struct replica_member pair_members[2];
extern unsigned pair_ports[2];
extern unsigned pair_admitted_per_s; /* rate limit of the next pair_start(); by default none */

/* Makes the loop and picks ports, but starts no node. Stop both before pair_close(). */
void pair_open(void);
int pair_close(void);

/* Starts node @i + 1, with TLS unless @tls is nullptr. */
void pair_start(unsigned i, uint64_t boot_id, const struct tls_config *tls);
void pair_stop(unsigned i);

void pair_run(unsigned ms);
bool pair_run_until(unsigned ms, bool (*is_so)(void));
void pair_run_until_up(void);

struct peer_message pair_some_status(void);
void pair_assert_serving(void); /* messages pass both ways, and node 1 never lost node 2 */

/* An unauthenticated peer on a plain socket. pair_assert_hung_up() also closes the socket. */
int pair_call(unsigned port);
int pair_call_from(const char *address, unsigned port); /* in 127.0.0.0/8 */
void pair_send(int fd, const void *bytes, size_t n);
bool pair_is_hung_up(int fd, uint8_t *said, size_t size, size_t *ret_n); /* and what it received */
void pair_assert_hung_up(int fd);

unsigned pair_count_descriptors(void);

#endif
