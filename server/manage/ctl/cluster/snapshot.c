#include "server/manage/ctl/cluster/snapshot.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/duration.h"
#include "base/err.h"
#include "base/file.h"
#include "base/own.h"
#include "replication/offline.h"
#include "server/config/node_file.h"
#include "server/config/node_home.h"
#include "server/config/read_file.h"
#include "server/dhcp/policy/loans.h"
#include "server/manage/ctl/api/node_client.h"
#include "server/manage/ctl/cluster/as_owner.h"
#include "server/manage/ctl/cluster/snapshot_roles.h"
#include "server/manage/ctl/cluster/snapshot_secrets.h"
#include "server/manage/ctl/output/escape.h"
#include "server/manage/ctl/output/json_out.h"
#include "server/services/json/object.h"
#include "storage/state/recluster.h"
#include "storage/store_backup.h"

/* `leasehold snapshot`: backup and restore of the whole cluster state as one file. */

constexpr int SNAPSHOT_FILE_MAX = 1024 * 1024 * 1024;

/* --- node.yaml, for working on a stopped node --- */

struct node_file *ctl_read_node_file(const char *path)
{
    struct config_problems *problems = calloc(1, sizeof *problems);
    struct node_file *file = nullptr;
    uint8_t *text = nullptr;
    size_t n = 0;
    int r = problems == nullptr ? ENOMEM : config_read_text(path, CONFIG_TEXT_MAX, &text, &n);

    if (r != 0) {
        (void)ctl_fail(0, "%s: %s", path, config_read_error(r, CONFIG_TEXT_MAX));
    } else if (node_file_parse(bytes_of(text, n), problems, &file) != 0) {
        for (unsigned i = 0; i < problems_kept(problems); i++) {
            char line[PROBLEM_LINE_MAX];

            escape_print_error("", problem_format(&problems->list[i], path, line));
        }
    }
    if (file == nullptr && node_home_hidden_by(path) != nullptr) {
        (void)ctl_fail(0, "%s", node_home_hidden_by(path));
    }
    free(text);
    free(problems);
    return file;
}

struct offline_node ctl_offline_node(
    const struct node_file *file, struct replica_member members[MEMBERS_MAX])
{
    const struct node_config *c = &file->value;
    struct timespec now = {};

    (void)clock_gettime(CLOCK_REALTIME, &now);
    for (unsigned i = 0; i < c->n_members; i++) {
        members[i] = (struct replica_member){ .id = c->members[i].id };
        (void)snprintf(
            members[i].address, sizeof members[i].address, "%s", node_text(c->members[i].address));
    }
    return (struct offline_node){
        .dir = node_text(c->data),
        .cluster = node_text(c->cluster),
        .node = c->node,
        .n_members = c->n_members,
        .members = members,
        .wall = { (int64_t)now.tv_sec * 1000 },
        .list_binds = loans_list_saved_binds,
    };
}

/* --- files --- */

static int write_file(const char *path, bool is_forced, const char *at, size_t n)
{
    if (!is_forced && access(path, F_OK) == 0) {
        return ctl_fail(CTL_REFUSED, "%s exists already; --force replaces it", path);
    }

    int error = file_replace(path, bytes_of(at, n), (struct file_options){ .mode = 0600 });

    return error == 0 ? CTL_DONE : ctl_fail(CTL_REFUSED, "%s: %s", path, strerror(error));
}

static json_t *json_hex64(uint64_t value)
{
    return json_sprintf("%016llx", (unsigned long long)value);
}

static int print_head(const struct ctl_line *line, const struct ctl_snapshot *s, size_t n)
{
    const struct store_image *head = &s->head;
    char at[INSTANT_TEXT_MAX];
    char digest[DIGEST_TEXT_MAX];

    if (ctl_wants_json(line)) {
        json_t *o = JSON_OBJ(
            J_TEXT("cluster", head->cluster),
            J_VALUE("cluster_id", json_hex64(head->cluster_id)),
            J_INT("feature_level", head->level),
            J_INT("index", head->applied_index),
            J_INT("term", head->term),
            J_TEXT("cluster_time", instant_format(head->shown_time, at)),
            J_TEXT("digest", digest_format(head->digest, digest)),
            J_INT("bytes", n));

        return ctl_print_json(snapshot_secrets_describe(s, o));
    }
    (void)printf(
        "cluster %s, id %016llx, feature level %u\nindex %llu, term %llu, cluster time %s\ndigest "
        "%s, %zu bytes\n",
        head->cluster,
        (unsigned long long)head->cluster_id,
        head->level,
        (unsigned long long)head->applied_index,
        (unsigned long long)head->term,
        instant_format(head->shown_time, at),
        digest_format(head->digest, digest),
        n);
    snapshot_secrets_print(s, false);
    return CTL_DONE;
}

/* Reads and validates the snapshot at @path. The caller frees the image. Returns the exit code. */
static int read_image(
    const char *path, uint8_t **ret_image, size_t *ret_n, struct store_image *ret_head)
{
    uint8_t *image = nullptr;
    size_t n = 0;
    int r = config_read_file(path, SNAPSHOT_FILE_MAX, &image, &n);

    if (r != 0) {
        return ctl_fail(CTL_REFUSED, "%s: %s", path, config_read_error(r, SNAPSHOT_FILE_MAX));
    }
    r = store_image_read(bytes_of(image, n), ret_head);
    if (r != 0) {
        free(image);
        return ctl_fail(
            CTL_REFUSED,
            "%s: %s",
            path,
            r == ERR_NEWER ? "it is of a cluster at a feature level that this version cannot "
                             "apply: use the version that made it"
            : r > 0 ? "this is not a snapshot, or it is truncated or damaged: take another one"
                    : err_str(r));
    }
    *ret_image = image;
    *ret_n = n;
    return CTL_DONE;
}

/* --- the commands --- */

static int save_bytes(const struct ctl_line *line, char *at, size_t n)
{
    struct ctl_snapshot s = { .image = (uint8_t *)at, .n = n };

    if (store_image_read(bytes_of(at, n), &s.head) != 0) {
        return ctl_fail(CTL_REFUSED, "what the node sent is not a complete snapshot: try again");
    }
    int exit = write_file(line->arguments[0], line->values[CTL_OPTION_FORCE] != nullptr, at, n);

    return exit == CTL_DONE ? print_head(line, &s, n) : exit;
}

static int save_from_node(const struct ctl_line *line)
{
    const struct node_request request = {
        .socket = ctl_socket(line),
        .route = REQUEST(get_snapshot),
        .wants_bytes = true,
    };
    struct node_response answer = {};
    int exit = node_call(&request, nullptr, &answer);

    if (exit == CTL_DONE) {
        exit = save_bytes(line, answer.bytes, answer.n_bytes);
        node_response_deinit(&answer);
    }
    return exit;
}

/* Makes a snapshot from the data directory of a stopped node. The caller frees the image. */
static int image_of(const struct offline_node *node, uint8_t **ret_image, size_t *ret_n)
{
    struct as_owner before;
    int r = 0;

    if (as_owner_begin(&before, node->dir) != 0) {
        return ctl_fail(CTL_REFUSED, "%s: its owner: %s", node->dir, strerror(errno));
    }
    r = offline_save(node, ret_image, ret_n);
    as_owner_end(&before);
    return r == 0 ? CTL_DONE : ctl_fail(CTL_REFUSED, "no snapshot was made of %s", node->dir);
}

static int save_from_dir(const struct ctl_line *line)
{
    CLEANUP(node_file_freep)
    struct node_file *file = ctl_read_node_file(line->values[CTL_OPTION_CONFIG]);
    struct replica_member members[MEMBERS_MAX];
    uint8_t *image = nullptr;
    size_t n = 0;

    if (file == nullptr) {
        return CTL_REFUSED;
    }
    const struct offline_node node = ctl_offline_node(file, members);
    int exit = image_of(&node, &image, &n);

    if (exit == CTL_DONE) {
        exit = save_bytes(line, (char *)image, n);
    }
    free(image);
    return exit;
}

int ctl_snapshot_save(const struct ctl_line *line)
{
    return line->values[CTL_OPTION_CONFIG] == nullptr ? save_from_node(line) : save_from_dir(line);
}

/* Checks the rows of @s, which was read from @path, and prints what it contains. */
static int inspect(const struct ctl_line *line, const char *path, struct ctl_snapshot *s)
{
    const size_t n = s->n;
    const int r = store_backup_check(bytes_of(s->image, n), &s->n_damaged);

    if (r != 0) {
        const char *why = r == ERR_CORRUPT ? "its rows are damaged: take another one" : err_str(r);

        return ctl_fail(CTL_REFUSED, "%s: %s", path, why);
    }

    const int exit = snapshot_secrets_open(s, line, false);

    if (exit != CTL_DONE) {
        return exit;
    }
    return print_head(line, s, n);
}

int ctl_snapshot_inspect(const struct ctl_line *line)
{
    const char *path = line->arguments[0];
    struct ctl_snapshot s = {};
    int exit = read_image(path, &s.image, &s.n, &s.head);

    if (exit != CTL_DONE) {
        return exit;
    }
    exit = inspect(line, path, &s);
    free(s.image);
    return exit;
}

/* Prints the age of the backup, and which changes the restored cluster may therefore lack. */
static void print_age(const char *saved_at, long long age_s)
{
    char age[DURATION_TEXT_MAX];

    (void)printf(
        "the backup is of %s, %s old\n", saved_at, duration_format(age_s, DURATION_NEAR, age));
    (void)printf(
        "its running leases are held for at least one lease time from the new cluster's start\n"
        "missing may be: leases, reservations, blocks and settings from after the backup\n"
        "a client keeps such a lease when it renews; until then, a second client can get the "
        "address if the first one answers no probe\n");
}

static int print_restored(
    const struct ctl_line *line,
    const struct offline_node *node,
    const struct ctl_snapshot *s,
    uint64_t cluster_id)
{
    const struct store_image *head = &s->head;
    const struct seconds age = instant_seconds_until(node->wall, head->shown_time);
    char saved_at[INSTANT_TEXT_MAX];

    (void)instant_format(head->shown_time, saved_at);
    if (ctl_wants_json(line)) {
        json_t *o = JSON_OBJ(
            J_TEXT("folder", node->dir),
            J_INT("node", node->node),
            J_VALUE("cluster_id", json_hex64(cluster_id)),
            J_INT("members", node->n_members),
            J_TEXT("saved_at", saved_at),
            J_INT("age_s", age.value));

        return ctl_print_json(snapshot_secrets_describe(s, o));
    }
    (void)printf(
        "%s is that of node %u of a new cluster, id %016llx, with %u members\n",
        node->dir,
        node->node,
        (unsigned long long)cluster_id,
        node->n_members);
    print_age(saved_at, age.value);
    snapshot_secrets_print(s, true);
    (void)puts(
        line->values[CTL_OPTION_CONFIG] == nullptr
            ? "next: add the other nodes with leasehold node invite"
            : "next: the same with this file on every other member, then start all of them");
    return CTL_DONE;
}

static int restore_image(
    const struct ctl_line *line, const struct offline_node *node, const struct ctl_snapshot *s)
{
    const struct bytes image = bytes_of(s->image, s->n);
    struct as_owner before;
    int r = 0;

    if (as_owner_begin(&before, node->dir) != 0) {
        return ctl_fail(CTL_REFUSED, "%s: its owner: %s", node->dir, strerror(errno));
    }
    r = offline_restore(node, image);
    as_owner_end(&before);
    if (r != 0) {
        return ctl_fail(
            CTL_REFUSED,
            "%s was not made; next step: check the disk, or take another backup",
            node->dir);
    }
    return line == nullptr ? CTL_DONE
                           : print_restored(line, node, s, recluster_id(image, node->identity));
}

int ctl_read_snapshot(const char *path, struct ctl_snapshot *ret_snapshot)
{
    struct ctl_snapshot s = {};
    const int exit = read_image(path, &s.image, &s.n, &s.head);

    if (exit != CTL_DONE) {
        return exit;
    }
    if (s.head.applied_index == 0) {
        free(s.image);
        return ctl_fail(CTL_REFUSED, "%s is of a cluster that was not formed yet", path);
    }
    (void)store_backup_check(
        bytes_of(s.image, s.n), &s.n_damaged); /* the restore has the last word */
    *ret_snapshot = s;
    return CTL_DONE;
}

int ctl_restore_snapshot(
    const struct ctl_snapshot *s, const char *config, const struct ctl_line *line)
{
    CLEANUP(node_file_freep) struct node_file *file = ctl_read_node_file(config);
    struct replica_member members[MEMBERS_MAX];

    if (file == nullptr) {
        return CTL_REFUSED;
    }

    struct offline_node node = ctl_offline_node(file, members);

    if (line != nullptr && line->values[CTL_OPTION_NEW_IDENTITY] != nullptr) {
        node.identity = RECLUSTER_NEW_IDENTITY;
    }
    if (file->value.tls.is_auto && node.node == 1 && node.n_members == 1) {
        node.amend = snapshot_roles_keep;
    }
    if (strcmp(s->head.cluster, node.cluster) != 0) {
        return ctl_fail(
            CTL_REFUSED,
            "the snapshot is of the cluster %s, and node.yaml names %s",
            s->head.cluster,
            node.cluster);
    }
    return restore_image(line, &node, s);
}
