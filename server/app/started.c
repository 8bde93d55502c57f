#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/log.h"
#include "replication/data_dir.h"
#include "server/app/app.h"
#include "server/app/state.h"
#include "server/config/node_home.h"

/*
 * The empty file node.yaml.started, which says that the node of a node.yaml has run before.
 *
 * Without its disk, a node looks like a new one: it would found an empty cluster, and give out
 * addresses that clients still use. Only a file outside the data directory tells the two apart.
 * The systemd unit creates it for a server that may not write there.
 *
 * A node with `join: yes` does not need the file node.yaml.started.
 */

/* Returns false if the node needs no such file, because it never founds a cluster or loses its
 * node.yaml together with its data. */
static bool find_path(const struct app *a, char ret_path[PATH_MAX])
{
    return !a->file->value.joins && strcmp(a->config_path, NODE_HOME_FILE) != 0 &&
           snprintf(ret_path, PATH_MAX, "%s.started", a->config_path) < PATH_MAX;
}

int app_started_check(struct app *a)
{
    const struct node_config *c = &a->file->value;
    char path[PATH_MAX];

    if (a->is_of_setup && !data_dir_is_new(NODE_HOME_DATA) && data_dir_is_new(node_text(c->data))) {
        log_error(
            "data-missing",
            "path=%s reason=\"node.yaml names this directory, which is missing or empty\" "
            "next=\"mount its disk, or correct node.yaml. " NODE_HOME_DATA
            " has data too, which may be an old copy\"",
            node_text(c->data));
        a->trouble = TROUBLE_NODE_FILE;
        return APP_REFUSED;
    }
    if (!find_path(a, path) || access(path, F_OK) != 0 || !data_dir_is_new(node_text(c->data))) {
        return 0;
    }
    log_error(
        "data-missing",
        "path=%s reason=\"node %u has run before, but its data directory is missing or empty\" "
        "next=\"mount its disk. If the data is lost, %s. To begin a new cluster without leases, "
        "remove %s\"",
        node_text(c->data),
        c->node,
        c->n_members > 1 ? "set join: yes in node.yaml" : "restore a backup",
        path);
    return APP_REFUSED;
}

int app_started_record(struct app *a)
{
    char path[PATH_MAX];

    if (!find_path(a, path) || access(path, F_OK) == 0) {
        return 0;
    }

    const int error = file_replace(path, bytes_of_text(""), (struct file_options){ .mode = 0644 });

    if (error != 0 && a->profile.installation != INSTALLATION_SYSTEMD) {
        log_warning(
            "start-unrecorded",
            "file=%s reason=\"%s\" next=\"create this empty file, or else a start without the data "
            "directory begins a new cluster\"",
            path,
            strerror(error));
    }
    return 0;
}
