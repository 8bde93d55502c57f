#include "server/ctl/setup/way_out.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "replication/identity.h"
#include "replication/offline.h"
#include "replication/peer/places_file.h"
#include "server/backup/daily.h"
#include "server/config/node_home.h"
#include "server/config/values.h"
#include "server/ctl/cluster/snapshot.h"
#include "server/pki/own_files.h"

enum { CONNECT_S = 3 };

/* ---- What is left */

/* Takes the cluster's name and the node's id from the one of two files that is not in doubt. */
static bool find_names(enum trouble trouble, struct identity *ret_names)
{
    if (trouble == TROUBLE_NODE_FILE) {
        return identity_read(NODE_HOME_DATA, ret_names) == 0;
    }

    CLEANUP(node_file_freep) struct node_file *file = ctl_read_node_file(NODE_HOME_FILE);

    if (file != NULL) {
        ret_names->node = file->value.node;
        (void)snprintf(
            ret_names->cluster, sizeof ret_names->cluster, "%s", node_text(file->value.cluster));
    }
    return file != NULL;
}

static void list_backup(void *data, const struct rotation_file *file)
{
    (void)json_array_append_new(
        data,
        json_pack("{s:s, s:I}", "name", file->name, "saved_ms", (json_int_t)file->saved_at.ms));
}

json_t *way_out_describe(enum trouble trouble)
{
    json_t *backups = json_array();
    struct identity names;
    struct roster roster;
    const bool has_peers = own_files_read_roster(NODE_HOME_DIR, &roster) != 0 || roster.n > 1;

    if (find_names(trouble, &names)) {
        const struct rotation daily = { .dir = NODE_HOME_DATA "/" DAILY_DIR,
                                        .cluster = names.cluster,
                                        .node = names.node };

        (void)rotation_visit(&daily, list_backup, backups);
    }
    return json_pack(
        "{s:s, s:s, s:b, s:o}",
        "kind",
        trouble_name(trouble),
        "cause",
        trouble_text(trouble),
        "has_peers",
        has_peers || trouble == TROUBLE_REMOVED,
        "backups",
        backups);
}

static bool listens(const char *endpoint)
{
    const struct timeval patience = { .tv_sec = CONNECT_S };
    struct ip4 address = IP4_ANY;
    uint16_t port = 0;
    const int fd = values_parse_endpoint(endpoint, &address, &port)
                       ? socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)
                       : -1;
    const struct sockaddr_in at = {
        .sin_family = AF_INET,
        .sin_port = htons(port),
        .sin_addr = { htonl(address.value) },
    };

    if (fd < 0) {
        return false;
    }
    (void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);

    const bool is_there = connect(fd, (const struct sockaddr *)&at, sizeof at) == 0;

    (void)close(fd);
    return is_there;
}

int way_out_check_peers(void)
{
    struct mesh_addresses peers = { .n = 0 };

    places_file_read(NODE_HOME_DATA, &peers);
    for (unsigned i = 0; i < peers.n; i++) {
        if (listens(peers.at[i].address)) {
            return ctl_fail(
                CTL_REFUSED,
                "node %u still runs, at %s; next step: get a token there, and join with it",
                peers.at[i].id,
                peers.at[i].address);
        }
    }
    return CTL_DONE;
}

/* ---- Going on */

static int refuse_data(void)
{
    return ctl_fail(
        CTL_REFUSED,
        "this node cannot go on with its own data; next step: restore a backup, or join a cluster");
}

int way_out_write_file(const struct join_place *place, bool is_witness)
{
    struct identity names;

    if (!find_names(TROUBLE_NODE_FILE, &names)) {
        return refuse_data();
    }
    own_files_set_aside(NODE_HOME_DIR, "node.yaml");
    return join_write_again(place, names.cluster, names.node, is_witness);
}

/* The only member of a cluster can take a new key. The log's roster then replaces the file. */
static int repair_keys(const struct offline_node *node)
{
    struct roster roster = { .last = node->node };
    const int error = own_files_repair(NODE_HOME_DIR, node->cluster, node->node, true);

    return error != 0 || own_files_read_roster(NODE_HOME_DIR, &roster) == 0
               ? error
               : own_files_write_roster(NODE_HOME_DIR, &roster);
}

int way_out_recover(const char *author)
{
    CLEANUP(node_file_freep) struct node_file *file = ctl_read_node_file(NODE_HOME_FILE);
    struct replica_member members[MEMBERS_MAX];

    if (file == NULL) {
        return refuse_data();
    }

    struct offline_node node = ctl_offline_node(file, members);

    node.author = bytes_of_text(author == NULL ? "" : author);
    node.is_damaged = true;
    if (offline_replace(&node) != 0) {
        return refuse_data();
    }

    const int error = repair_keys(&node);

    return error == 0 ? CTL_DONE : ctl_fail(CTL_REFUSED, NODE_HOME_DIR ": %s", strerror(error));
}
