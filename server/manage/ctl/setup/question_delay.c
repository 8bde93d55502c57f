#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "server/config/values.h"
#include "server/manage/ctl/setup/question.h"
#include "server/manage/ctl/setup/router_commands.h"

/* Asks which node takes the place of a router that waited for another (`delay-threshold`). Each
 * router may have been the backup in other networks. */

/* Returns how long @router waited in @network, unless the settings have their own delays. */
static const char *delay_in(const struct plan *router, const struct network *network)
{
    for (unsigned i = 0; i < network->n_subnets && network->n_thresholds == 0; i++) {
        const struct plan_subnet *s = plan_subnet_of(router, network->subnets[i].prefix.network);

        if (s != NULL && s->network->delay != NULL) {
            return s->network->delay;
        }
    }
    return NULL;
}

/* Returns how long @router waited, if that is the same in all networks. */
static const char *delay_in_all(const struct plan *router, const struct settings *s)
{
    const char *first = s->n_networks == 0 ? NULL : delay_in(router, s->networks);

    for (unsigned i = 1; i < s->n_networks && first != NULL; i++) {
        const char *delay = delay_in(router, &s->networks[i]);

        if (delay == NULL || strcmp(delay, first) != 0) {
            return NULL;
        }
    }
    return first;
}

static void add_threshold(struct asking *a, const char *path, uint64_t node, const char *delay)
{
    char value[QUESTION_VALUE_MAX];

    (void)snprintf(value, sizeof value, "{node: %" PRIu64 ", value: %s}", node, delay);
    question_append(a, path, value);
}

/* The nodes that the answers so far have named, each with the router whose place it takes. */
struct named {
    unsigned n;
    uint64_t at[IMPORT_FILES_MAX];
    const struct plan *routers[IMPORT_FILES_MAX];
};

/* Writes the thresholds once, for later networks too, unless they differ between the networks. */
static void let_wait(struct asking *a, const struct named *named)
{
    const struct settings *s = a->settings;
    bool are_alike = named->n > 0 && a->files->plan->has_top_keys;

    for (unsigned k = 0; k < named->n; k++) {
        are_alike = are_alike && delay_in_all(named->routers[k], s) != NULL;
    }
    for (unsigned k = 0; k < named->n && are_alike; k++) {
        add_threshold(a, "delay-threshold", named->at[k], delay_in_all(named->routers[k], s));
    }
    for (unsigned k = 0; k < named->n && !are_alike; k++) {
        for (unsigned i = 0; i < s->n_networks; i++) {
            const char *delay = delay_in(named->routers[k], &s->networks[i]);
            char path[QUESTION_PATH_MAX];

            if (delay != NULL) {
                (void)snprintf(path, sizeof path, "networks/%u/delay-threshold", i);
                add_threshold(a, path, named->at[k], delay);
            }
        }
    }
}

static bool add_node(struct named *named, const char *text, const struct plan *router)
{
    uint64_t node = 0;
    bool is_good = values_parse_number(text, UINT32_MAX, &node) && node > 0;

    for (unsigned i = 0; i < named->n; i++) {
        is_good = is_good && named->at[i] != node;
    }
    if (is_good) {
        named->routers[named->n] = router;
        named->at[named->n++] = node;
    }
    return is_good;
}

static void ask(
    struct asking *a, const struct import_file *file, unsigned node, struct named *named)
{
    const struct plan *router = file->role == IMPORT_ROUTER ? file->router : a->files->plan;
    const char *delay = NULL;
    char kind[sizeof "delay-threshold " + PATH_MAX];

    for (unsigned i = 0; i < a->settings->n_networks && delay == NULL; i++) {
        delay = delay_in(router, &a->settings->networks[i]);
    }
    if (delay == NULL) {
        return;
    }
    (void)snprintf(kind, sizeof kind, "delay-threshold %s", file->name);

    const struct question q = {
        .kind = kind,
        .title_take =
            json_sprintf("The router of %s is a backup: delay-threshold=%s", file->name, delay),
        .text =
            "The node in its place can wait too, so that the main one answers first. While that is "
            "down, it answers at once. The first node has the number 1, and the next that you add "
            "has 2. With \"none\", or without an answer, the nodes share the clients.",
        .label = "Node that waits",
        .suggestion_take = json_sprintf("%u", node),
        .is_optional = true,
    };
    const char *answer = question_add(a, &q);

    (void)json_object_set_new(
        json_array_get(a->questions, json_array_size(a->questions) - 1),
        "backup",
        json_pack(
            "{s:s, s:s*, s:s}",
            "file",
            file->name,
            "name",
            router_commands_name(a->files, file),
            "delay",
            delay));
    if (answer == NULL) {
        return;
    }
    if (!add_node(named, answer, router) && strcmp(answer, "none") != 0) {
        question_close(a, answer, "a node's number, another one for each router, or none");
        return;
    }
    question_close(a, answer, NULL);
}

void question_delays(struct asking *a)
{
    struct named named = { .n = 0 };
    unsigned n_routers = 1;

    a->is_main = true;
    for (unsigned i = 0; i < a->files->n; i++) {
        if (a->files->at[i].role == IMPORT_ROUTER) {
            ask(a, &a->files->at[i], ++n_routers, &named);
        }
    }
    if (a->files->main != NULL) { /* if it is the only export and has a delay, it is the backup's */
        ask(a, a->files->main, n_routers > 1 ? 1 : 2, &named);
    }
    let_wait(a, &named);
}
