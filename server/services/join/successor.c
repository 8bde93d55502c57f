#include <stdio.h>
#include <stdlib.h>

#include "base/log.h"
#include "server/config/settings_file.h"
#include "server/config/yaml_splice.h"
#include "server/services/join/joining.h"
#include "storage/store_settings.h"

/*
 * Gives a new node the `delay-threshold` of the node that it replaces, in a new version of the
 * settings. Only the node's number changes in their text, so comments and layout stay.
 */
enum {
    TRIES_MAX = 3, /* settings that cannot be changed must not keep the join from ending */
    PROPOSE_MS = 5000,
};

/* Returns the index of the threshold that the new node takes over in @n, or their number. An
 * entry of its own goes first. */
static unsigned find_threshold(const struct network *n, const struct join_record *r)
{
    unsigned found = n->n_thresholds;

    for (unsigned i = 0; i < n->n_thresholds; i++) {
        if (n->thresholds[i].node == r->key.node) {
            return n->n_thresholds;
        }
        found = n->thresholds[i].node == r->replaces ? i : found;
    }
    return found;
}

static bool has_threshold(const struct settings *s, const struct join_record *r)
{
    for (unsigned i = 0; i < s->n_networks; i++) {
        if (find_threshold(&s->networks[i], r) < s->networks[i].n_thresholds) {
            return true;
        }
    }
    return false;
}

/* Returns the malloc()ed text of the next settings, or NULL. */
static char *edit(struct store *store, const struct join_record *r)
{
    const struct settings *s = network_map_settings(store_map(store));
    char *source = store_settings_source(store);
    struct yaml_splice *y = source == NULL ? NULL : yaml_splice_new(bytes_of_text(source));
    char node[sizeof "4294967295"];

    free(source);
    if (y == NULL) {
        return NULL;
    }
    (void)snprintf(node, sizeof node, "%u", r->key.node);
    for (unsigned i = 0; i < s->n_networks; i++) {
        const int network =
            yaml_splice_item(y, yaml_splice_find(y, YAML_SPLICE_ROOT, "networks"), i);
        const int list = yaml_splice_find(y, network, "delay-threshold");
        const unsigned at = find_threshold(&s->networks[i], r);

        if (at < s->networks[i].n_thresholds) {
            yaml_splice_set(y, yaml_splice_item(y, list, at), "node", node);
        }
    }
    return yaml_splice_end(y);
}

static void propose(struct joining *j, const struct join_record *r, struct bytes text)
{
    CLEANUP(settings_file_freep) struct settings_file *file = NULL;
    struct config_problems *problems = calloc(1, sizeof *problems);
    char comment[SETTINGS_COMMENT_MAX];

    (void)snprintf(
        comment,
        sizeof comment,
        "node %u has the delay-threshold of node %u",
        r->key.node,
        r->replaces);

    struct command c = {
        .kind = COMMAND_PUT_SETTINGS,
        .put_settings = { .version = network_map_version(store_map(j->store)) + 1,
                         .comment = bytes_of_text(comment),
                         .author = bytes_of_text(r->author) },
    };

    if (problems != NULL && settings_file_parse(text, problems, &file) == 0) {
        settings_file_put(file, text, &c.put_settings);
        (void)replica_propose(j->replica, &j->proposal, &c, PROPOSE_MS);
    }
    free(problems);
}

bool joining_hand_over(struct joining *j, const struct join_record *r)
{
    if (proposal_is_pending(&j->proposal)) {
        return false;
    }
    if (!has_threshold(network_map_settings(store_map(j->store)), r)) {
        j->n_hand_overs = 0;
        return true;
    }
    if (j->n_hand_overs++ == TRIES_MAX) {
        log_warning(
            "threshold-kept",
            "node=%u next=\"in the settings, give its delay-threshold to node %u\"",
            r->replaces,
            r->key.node);
        j->n_hand_overs = 0;
        return true;
    }

    char *text = edit(j->store, r);

    if (text != NULL) {
        propose(j, r, bytes_of_text(text));
    }
    free(text);
    return false;
}
