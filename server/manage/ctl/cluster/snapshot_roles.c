#include "server/manage/ctl/cluster/snapshot_roles.h"

#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/log.h"
#include "server/config/settings_file.h"
#include "server/config/thresholds.h"
#include "storage/store_settings.h"

/*
 * Keeps the main and the backup server through a restore. The restored node is number 1, whichever
 * it was, and those that join it get the next numbers. So the thresholds are renumbered, in a new
 * version of the settings. Which node this was follows from its address.
 *
 * At a new address it may stand for any of the old members. Their thresholds then go to nobody, and
 * the alert `no-main-server` asks the operator.
 */

static struct renumbering renumbering_of(const struct offline_node *node, const struct store *s)
{
    uint32_t numbers[MEMBERS_MAX] = {}, self = 0;
    struct lineage old;

    recluster_plan(s, node->node, node->wall, &old);
    for (unsigned i = 0; i < old.n_nodes; i++) {
        numbers[i] = old.nodes[i].node;
        if (old.n_nodes == 1 || strcmp(old.nodes[i].address, node->members[0].address) == 0) {
            self = numbers[i];
        }
    }
    return thresholds_renumbering_of_restore(numbers, old.n_nodes, self);
}

static int put(
    const struct offline_node *node, struct store *s, const char *text, const char *comment)
{
    CLEANUP(settings_file_freep) struct settings_file *file = nullptr;
    struct config_problems *problems = calloc(1, sizeof *problems);
    struct command c = {
        .kind = COMMAND_PUT_SETTINGS,
        .put_settings = { .version = network_map_version(store_map(s)) + 1,
                         .comment = bytes_of_text(comment) },
    };
    int r = problems == nullptr
                ? ERR_NOMEM
                : settings_file_parse_at(bytes_of_text(text), store_level(s), problems, &file);

    free(problems);
    if (r == 0) {
        settings_file_put(file, bytes_of_text(text), &c.put_settings);
        r = offline_apply(node, s, c);
    }
    return r;
}

int snapshot_roles_keep(const struct offline_node *node, struct store *s)
{
    const struct settings *settings = network_map_settings(store_map(s));
    const struct renumbering renumbering = renumbering_of(node, s);

    if (!thresholds_are_renumbered(settings, &renumbering)) {
        return 0;
    }

    const bool is_known = renumbering.at[0].to == node->node;
    const char *comment = is_known
                              ? "delay-threshold has the nodes' new numbers"
                              : "delay-threshold names no node since the restore at a new address";
    char *source = store_settings_source(s);
    char *text = source == nullptr
                     ? nullptr
                     : thresholds_renumber(settings, bytes_of_text(source), &renumbering);
    const int r = text == nullptr ? 1 : put(node, s, text, comment);

    free(source);
    free(text);
    if (r > 0 || !is_known) {
        log_warning("threshold-kept", "next=\"in the settings, correct delay-threshold\"");
    }
    return r < 0 ? r : 0;
}
