#include "server/config/reservation_text.h"

#include "server/config/settings_definitions.h"
#include "server/config/settings_values6.h"

static bool is_ipv6_alone(const struct walk *w, yaml_node_t *root)
{
    yaml_node_t *address = walk_find(w, root, "address");

    if (address != NULL || walk_find(w, root, "subnet") != NULL) {
        return settings_is_address6(w, address);
    }
    return walk_find(w, root, "address6") != NULL || walk_find(w, root, "prefixes") != NULL ||
           walk_find(w, root, "network") != NULL;
}

static int read_single(struct walk *w, yaml_node_t *root, void *data)
{
    struct single_reservation *r = data;
    bool is_alone = is_ipv6_alone(w, root);
    bool is_global =
        !is_alone && walk_find(w, root, "address") == NULL && walk_find(w, root, "subnet") == NULL;
    struct settings_definitions definitions = {
        .has_ipv6 = walk_find(w, root, "address6") != NULL ||
                    walk_find(w, root, "prefixes") != NULL || is_global,
    };

    w->context = &definitions;
    w->is_command = true;
    walk_mapping(w, root, is_alone ? &single_reservation6_schema : &single_reservation_schema, r);
    w->context = NULL;
    r->is_ipv6_alone = is_alone;
    r->note = w->notes == NULL ? NULL : w->notes->list[0].text;
    return 0;
}

int reservation_text_parse(
    struct bytes text,
    struct arena *arena,
    struct config_problems *problems,
    struct single_reservation *ret_reservation)
{
    struct single_reservation r = { .subnet = { .length = 0 } };
    const struct walk_reader reader = { .read = read_single, .data = &r };
    int rv = walk_document(text, arena, problems, &reader);

    if (rv != 0) {
        return rv == WALK_INVALID ? RESERVATION_TEXT_INVALID : rv;
    }
    *ret_reservation = r;
    return 0;
}
