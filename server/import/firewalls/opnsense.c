#include <string.h>

#include "base/err.h"
#include "proto/option/text.h"
#include "server/config/values.h"
#include "server/import/firewalls/pfsense_parts.h"

static const char lifetime_of_opnsense[] = "4000"; /* OPNsense's default */

/* Imports <OPNsense><Kea> by building the Kea configuration that OPNsense would, as a tree. */

void opnsense_index_uuids(struct pfsense_import *in, const struct tree *list)
{
    for (struct tree *i = list == nullptr ? nullptr : list->inside; i != nullptr; i = i->next) {
        if (i->id != nullptr) {
            name_index_put(&in->by_uuid, &in->plan->arena, i->id, i);
        }
    }
}

static void set(struct pfsense_import *in, struct tree *o, const char *key, const char *value)
{
    if (o != nullptr && value != nullptr) {
        (void)tree_add(in->plan, o, key, value, o->line);
    }
}

/* Appends an element to a list, with the line number @line. */
static struct tree *add(struct pfsense_import *in, struct tree *list, unsigned line)
{
    return list == nullptr ? nullptr : tree_add(in->plan, list, "", "", line);
}

/* How to report elements that are not imported; see struct plan_unread. */
static const struct plan_unread unread_keys[] = {
    /* these affect no client, or match our behavior */
    { "allocator", nullptr },
    { "dhcp_socket_type", nullptr },
    { "fwrules", nullptr },
    { "interfaces", nullptr },
    { "service_sockets_*", nullptr },
    { "ddns_*", nullptr },
    { "description", nullptr },
    { "ha*", nullptr },
    { "lexpire", nullptr },
    { "option_data_autocollect", nullptr },
    { "subnet_id", nullptr },
    { .word = nullptr },
};

/* Returns Kea's name for an option: "domain-name-servers" for "domain_name_servers". */
static const char *kea_name(struct pfsense_import *in, const char *name)
{
    char *ours = arena_alloc(&in->plan->arena, strlen(name) + 1);

    for (size_t i = 0; ours != nullptr && i <= strlen(name); i++) {
        ours[i] = (char)(name[i] == '_' ? '-' : name[i]);
    }
    return ours == nullptr ? "" : ours;
}

/* --- options --- */

static void add_option(
    struct pfsense_import *in, struct tree *list, const char *name, const char *data, unsigned line)
{
    struct tree *o = add(in, list, line);

    set(in, o, "name", name);
    set(in, o, "data", data);
}

/* Returns the value of a custom option in hex, or nullptr if it is invalid for @encoding. */
static const char *octets_of(struct pfsense_import *in, const char *data, const char *encoding)
{
    static const struct {
        const char *encoding;
        enum option_type type;
    } types[] = {
        { "ipv4-address", OPTION_TYPE_IP4_LIST    },
        { "uint8",        OPTION_TYPE_U8          },
        { "uint16",       OPTION_TYPE_U16         },
        { "uint32",       OPTION_TYPE_U32         },
        { "int32",        OPTION_TYPE_S32         },
        { "boolean",      OPTION_TYPE_BOOL        },
        { "string",       OPTION_TYPE_TEXT        },
        { "fqdn",         OPTION_TYPE_DOMAIN_LIST },
    };

    const char *items[PLAN_ITEMS_MAX] = { data };
    uint8_t buffer[OPTION_VALUE_MAX];
    char hex[2 * OPTION_VALUE_MAX + 1];
    struct writer out = writer_of(buffer, sizeof buffer);

    if (encoding == nullptr || strcmp(encoding, "hex") == 0) {
        return data;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(types); i++) {
        const struct option_spec spec = { .type = types[i].type, .max = UINT32_MAX };
        struct option_text text = { .items = items, .n_items = 1 };

        if (strcmp(encoding, types[i].encoding) != 0) {
            continue;
        }
        if (option_type_is_list(spec.type)) {
            text.n_items = plan_split(in->plan, data, ",", items);
        }
        return option_value_build(&spec, &text, &out) != 0
                   ? nullptr
                   : plan_text(
                         in->plan, "%s", bytes_format_hex(writer_done(&out), 0, hex, sizeof hex));
    }
    return nullptr;
}

/* Returns the name of the class that a conditional option applies to. */
static const char *class_of(struct tree *option)
{
    const char *description = tree_text(option, "description");

    return description != nullptr ? description : option->id;
}

/* Adds a class for each custom option that applies only if the client sends a certain option
 * value. */
static void add_classes(struct pfsense_import *in, struct tree *kea, struct tree *dhcp4)
{
    struct tree *list = tree_add(in->plan, dhcp4, "client-classes", "", kea->line);

    for (struct tree *o = tree_child(tree_child(kea, "options"), "option"); o != nullptr;
         o = tree_next_sibling(o)) {
        const char *code = tree_text(o, "match_code");
        const char *data = tree_text(o, "match_data");
        const char *hex =
            data == nullptr ? nullptr : octets_of(in, data, tree_text(o, "match_encoding"));

        if (code != nullptr && hex != nullptr && class_of(o) != nullptr) {
            struct tree *made = add(in, list, o->line);

            set(in, made, "name", class_of(o));
            set(in, made, "test", plan_text(in->plan, "option[%s].hex == 0x%s", code, hex));
        }
    }
}

/* Adds the custom options that @n refers to by uuid. They are defined in a separate list. */
static void add_raw_options(struct pfsense_import *in, struct tree *n, struct tree *list)
{
    const char *uuids = tree_text(n, "option");
    const char *items[PLAN_ITEMS_MAX];
    unsigned n_items = uuids == nullptr ? 0 : plan_split(in->plan, uuids, ",", items);

    for (unsigned i = 0; i < n_items; i++) {
        struct tree *o = name_index_find(&in->by_uuid, items[i]);
        const char *code = tree_text(o, "code");
        const char *data = tree_text(o, "data");
        const char *hex = data == nullptr ? nullptr : octets_of(in, data, tree_text(o, "encoding"));
        struct tree *made = nullptr;
        uint64_t number = 0;

        if (hex == nullptr || code == nullptr ||
            !values_parse_number(code, OPTION_END - 1, &number)) {
            plan_note(
                in->plan,
                PLAN_PROBLEM,
                o == nullptr ? n->line : o->line,
                "an option that cannot be read: its clients do not get it");
            continue;
        }
        made = add(in, list, o->line);
        set(in, made, "code", code);
        set(in, made, "csv-format", "false");
        set(in, made, "always-send", pfsense_is_on(o, "force") ? "true" : "false");
        set(in, made, "data", hex);
        if (made != nullptr && tree_text(o, "match_code") != nullptr) {
            set(in, tree_add(in->plan, made, "client-classes", "", o->line), "", class_of(o));
        }
    }
}

static void add_options(struct pfsense_import *in, struct tree *n, struct tree *made)
{
    struct tree *data = tree_child(n, "option_data");
    const char *domain = tree_text(tree_child(in->root, "system"), "domain");
    struct tree *list = tree_add(in->plan, made, "option-data", "", n->line);

    for (struct tree *i = tree_list(n, "option_data"); i != nullptr; i = i->next) {
        if (i->text[0] != '\0') {
            add_option(in, list, kea_name(in, i->name), i->text, i->line);
        }
    }
    if (tree_is(n, "subnet4") && tree_text(data, "domain_name") == nullptr && domain != nullptr) {
        add_option(in, list, "domain-name", domain, n->line);
    }
    add_raw_options(in, n, list);
}

/* --- subnets --- */

/* @by_subnet maps the uuid of a subnet to its list of reservations. */
static void add_reservation(
    struct pfsense_import *in, const struct name_index *by_subnet, struct tree *n)
{
    const char *uuid = tree_text(n, "subnet");
    struct tree *list = uuid == nullptr ? nullptr : name_index_find(by_subnet, uuid);
    struct tree *r = add(in, list, n->line);
    const char *address = tree_text(n, "ip_address");
    const char *mac = tree_text(n, "hw_address");
    char *colons = mac == nullptr ? nullptr : arena_alloc(&in->plan->arena, strlen(mac) + 1);

    for (size_t i = 0; colons != nullptr && i <= strlen(mac); i++) {
        colons[i] = (char)(mac[i] == '-' ? ':' : mac[i]);
    }
    set(in, r, "hw-address", colons);
    set(in, r, "client-id", colons == nullptr ? tree_text(n, "client_id") : nullptr);
    n->subject = plan_text(in->plan, "the reservation %s", address == nullptr ? "(none)" : address);
    if (list == nullptr) {
        plan_note(
            in->plan, PLAN_LEFT_OUT, n->line, "%s: its subnet is not in the file", n->subject);
        n->is_reported = true;
        return;
    }
    set(in, r, "ip-address", address);
    set(in, r, "hostname", tree_text(n, "hostname"));
    set(in, r, "next-server", tree_text(n, "next_server"));
    set(in, r, "comment", tree_text(n, "description"));
    add_options(in, n, r);
}

static void add_reservations(
    struct pfsense_import *in, const struct name_index *by_subnet, struct tree *list)
{
    for (struct tree *r = tree_child(list, "reservation"); r != nullptr; r = tree_next_sibling(r)) {
        add_reservation(in, by_subnet, r);
    }
}

const char *opnsense_without_gaps(struct plan *p, const char *text)
{
    char *out = arena_alloc(&p->arena, strlen(text) + 1);
    size_t n = 0;

    for (; out != nullptr && *text != '\0'; text++) {
        bool is_gap =
            *text == ' ' && ((n > 0 && out[n - 1] == '-') || text[strspn(text, " ")] == '-');

        if (!is_gap) {
            out[n++] = *text;
        }
    }
    if (out != nullptr) {
        out[n] = '\0';
    }
    return out == nullptr ? "" : out;
}

/* Pools are separated by line breaks, spaces or commas. */
static void add_pools(struct pfsense_import *in, struct tree *n, struct tree *subnet)
{
    const char *text = tree_text(n, "pools") == nullptr
                           ? nullptr
                           : opnsense_without_gaps(in->plan, tree_text(n, "pools"));
    const char *items[PLAN_ITEMS_MAX];
    unsigned n_items = text == nullptr ? 0 : plan_split(in->plan, text, " ,", items);
    struct tree *list = tree_add(in->plan, subnet, "pools", "", n->line);

    for (unsigned i = 0; i < n_items; i++) {
        set(in, add(in, list, tree_child(n, "pools")->line), "pool", items[i]);
    }
}

static void add_subnet(struct pfsense_import *in, struct tree *n, struct tree *subnet)
{
    const char *text = tree_text(n, "subnet");
    struct ip4_prefix prefix;
    const char *key = text != nullptr && plan_prefix_parse(text, &prefix)
                          ? pfsense_interface_in(in, prefix)
                          : nullptr;
    struct pfsense_interface interface;

    n->subject = plan_text(in->plan, "clients of %s", text == nullptr ? "a subnet" : text);
    set(in, subnet, "subnet", text);
    if (key != nullptr && pfsense_interface(in, key, &interface)) {
        set(in, subnet, "interface", interface.name);
    }
    set(in, subnet, "next-server", tree_text(n, "next_server"));
    set(in, subnet, "valid-lifetime", tree_text(n, "valid_lifetime"));
    if (tree_child(n, "match-client-id") != nullptr && !pfsense_is_on(n, "match-client-id")) {
        set(in, subnet, "match-client-id", "false");
    }
    add_options(in, n, subnet);
    add_pools(in, n, subnet);
}

int opnsense_import_kea(struct pfsense_import *in, struct tree *kea)
{
    struct tree *general = tree_child(kea, "general");
    const char *lifetime = tree_text(general, "valid_lifetime");
    struct name_index by_subnet = {};
    struct tree *dhcp4 = tree_add(in->plan, nullptr, "Dhcp4", "", kea->line);
    struct tree *subnets =
        dhcp4 == nullptr ? nullptr : tree_add(in->plan, dhcp4, "subnet4", "", kea->line);

    if (subnets == nullptr) {
        return ERR_NOMEM;
    }
    opnsense_index_uuids(in, tree_child(kea, "options"));
    set(in, dhcp4, "valid-lifetime", lifetime == nullptr ? lifetime_of_opnsense : lifetime);
    set(in, dhcp4, "decline-probation-period", tree_text(general, "decline_probation_period"));
    for (struct tree *n = tree_child(tree_child(kea, "subnets"), "subnet4"); n != nullptr;
         n = tree_next_sibling(n)) {
        struct tree *subnet = add(in, subnets, n->line);

        if (subnet == nullptr) {
            return ERR_NOMEM;
        }
        add_subnet(in, n, subnet);
        name_index_put(
            &by_subnet,
            &in->plan->arena,
            n->id == nullptr ? "" : n->id,
            tree_add(in->plan, subnet, "reservations", "", n->line));
    }
    add_reservations(in, &by_subnet, tree_child(kea, "reservations"));
    add_classes(in, kea, dhcp4);
    if (pfsense_is_on(general, "manual_config")) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            kea->line,
            "Kea is configured by hand: import /usr/local/etc/kea/kea-dhcp4.conf with leasehold "
            "import kea");
    }
    tree_note_rest(in->plan, kea, unread_keys);

    int r = import_kea_object(in->plan, dhcp4, in->options);

    for (struct tree *n = tree_child(tree_child(kea, "subnets"), "subnet4"); n != nullptr;
         n = tree_next_sibling(n)) {
        opnsense_take_dns(in, n);
    }
    return r;
}
