#include "server/manage/ctl/setup/founding.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "server/manage/admin/setup/step.h"
#include "server/manage/ctl/init/home.h"
#include "server/manage/ctl/init/init_parts.h"
#include "server/manage/ctl/init/join.h"
#include "server/services/pki/first_account.h"

static int write_account(const struct founding *f)
{
    const char *refusal =
        f->user == nullptr ? nullptr : first_account_write(NODE_HOME_DATA, f->user, f->password);

    return refusal == nullptr ? CTL_DONE : ctl_fail(CTL_REFUSED, "%s", refusal);
}

static int write_node(const struct founding *f, const char *cluster, const char *path)
{
    char address[IP4_TEXT_MAX];
    const struct join_place place = { .address = ip4_format(f->address, address),
                                      .web_port = f->web_port };

    return join_found(&place, cluster, IP4_ANY, strrchr(path, '/') + 1);
}

int founding_new(const struct founding *f)
{
    const char *cluster = f->cluster == nullptr ? INIT_CLUSTER : f->cluster;
    int exit = home_clear();

    if (exit != CTL_DONE) {
        return exit;
    }
    exit = write_account(f);
    if (exit != CTL_DONE) {
        return exit;
    }
    if (write_node(f, cluster, NODE_HOME_FILE) != CTL_DONE) {
        first_account_remove(NODE_HOME_DATA);
        return CTL_REFUSED;
    }
    return CTL_DONE;
}

static int publish_draft(void)
{
    const int error =
        rename(NODE_HOME_DRAFT, NODE_HOME_FILE) == 0 ? file_sync_dir(NODE_HOME_DIR) : errno;

    return error == 0 ? CTL_DONE : ctl_fail(CTL_REFUSED, NODE_HOME_FILE ": %s", strerror(error));
}

/* Writes a draft of node.yaml, restores @backup for it, and writes the first account. */
static int restore_into_draft(const struct founding *f, const struct ctl_snapshot *backup)
{
    int exit = write_node(f, backup->head.cluster, NODE_HOME_DRAFT);

    if (exit != CTL_DONE) {
        return exit;
    }
    exit = ctl_restore_snapshot(backup, NODE_HOME_DRAFT, f->line);
    if (exit != CTL_DONE) {
        return exit;
    }
    return write_account(f);
}

int founding_restore_snapshot(const struct founding *f, const struct ctl_snapshot *backup)
{
    int exit = home_clear();

    if (exit != CTL_DONE) {
        return exit;
    }
    exit = restore_into_draft(f, backup);
    if (exit != CTL_DONE) {
        (void)home_clear();
        return exit;
    }
    return publish_draft();
}

static int unseal_and_restore(const struct founding *f, struct ctl_snapshot *snapshot)
{
    struct founding chosen = *f;
    const int r = snapshot_secrets_try(snapshot, f->password);

    if (r == STORE_WRONG_KEY && !f->may_lack_secrets) {
        (void)json_object_set_new(f->result, SETUP_STEP_ASKS, json_string("without_secrets"));
        return snapshot_secrets_refuse(snapshot, r);
    }
    if (r < 0) {
        return snapshot_secrets_refuse(snapshot, r);
    }
    if (snapshot_secrets_have_account(snapshot)) {
        chosen.user = nullptr;
    }

    const int exit = founding_restore_snapshot(&chosen, snapshot);

    if (exit != CTL_DONE) {
        return exit;
    }
    (void)snapshot_secrets_describe(snapshot, f->result);
    return CTL_DONE;
}

int founding_restore(const struct founding *f, const char *backup)
{
    struct ctl_snapshot snapshot = {};
    int exit = ctl_read_snapshot(backup, &snapshot);

    if (exit != CTL_DONE) {
        return exit;
    }
    exit = unseal_and_restore(f, &snapshot);
    free(snapshot.image);
    return exit;
}
