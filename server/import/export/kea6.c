#include "base/array.h"
#include "base/reader.h"
#include "proto/dhcp6/duid.h"
#include "proto/dhcp6/option.h"
#include "proto/settings_codec.h"
#include "server/config/settings_options.h"
#include "server/import/export/ipv6.h"
#include "server/import/export/kea_parts.h"
#include "server/services/json/object.h"
#include "storage/settings/kea_id.h"
#include "storage/settings/network6.h"

/* Export of the settings as a kea-dhcp6 configuration. */

struct kea6_export {
    struct plan *plan;
    const struct settings *settings;
    json_t *classes;
};

static void set_number(json_t *o, const char *key, json_int_t number)
{
    (void)json_object_set_new(o, key, json_integer(number));
}

void to_kea_set_times6(json_t *o, const struct times6 *times)
{
    const struct export_times6 t = export_times6(times);

    set_number(o, "valid-lifetime", t.valid);
    set_number(o, "preferred-lifetime", t.preferred);
    set_number(o, "renew-timer", t.renew);
    set_number(o, "rebind-timer", t.rebind);
}

static json_t *write_options(struct plan *p, struct option_list list)
{
    json_t *options = json_array();
    struct export_option6 made;

    for (unsigned i = 0; i < list.n; i++) {
        json_t *o = nullptr;

        if (!export_option6(p, &list.at[i], OPTION_NAMES_KEA, &made)) {
            continue;
        }
        o = made.name != nullptr ? JSON_OBJ(J_TEXT("name", made.name), J_TEXT("data", made.items))
                                 : JSON_OBJ(
                                       J_INT("code", list.at[i].code),
                                       J_BOOL("csv-format", false),
                                       J_TEXT("data", export_hex(p, made.octets, "", 0)));
        if (list.at[i].forced) {
            (void)json_object_set_new(o, "always-send", json_true());
        }
        (void)json_array_append_new(options, o);
    }
    return options;
}

/* --- classes --- */

static const char *write_term(struct plan *p, const struct class_term *t)
{
    const struct export_term6 term = export_term6(p, t);
    const char *what =
        plan_text(p, "%soption[%u]", term.is_of_relay ? "relay6[-1]." : "", term.code);
    const char *value = export_quoted(p, term.value, '\'');

    if (t->kind == TERM_KNOWN) {
        return "member('KNOWN')";
    }
    if (term.code == 0) {
        return nullptr;
    }
    value = value == nullptr ? export_hex(p, term.value, "0x", 0) : value;
    return term.comparison == COMPARISON_PRESENT
               ? plan_text(p, "%s.exists", what)
               : plan_text(
                     p,
                     "substring(%s.hex, %u, %s) == %s",
                     what,
                     term.from,
                     term.comparison == COMPARISON_EQUALS ? "all"
                                                          : plan_text(p, "%zu", term.value.n),
                     value);
}

static const struct export_syntax syntax = { .term = write_term, .is_ipv6 = true };

static bool gives(struct option_list list, const struct client_class *c)
{
    unsigned i = 0;

    while (i < list.n && settings_option_in(c->options6, list.at[i].code) == nullptr) {
        i++;
    }
    return i < list.n;
}

static void note_overridden(const struct kea6_export *e, const struct client_class *c)
{
    bool is_overridden = false;

    for (unsigned i = 0; i < e->settings->n_networks; i++) {
        const struct network6 *n = &e->settings->networks[i].ipv6;

        is_overridden = is_overridden || gives(n->options, c);
        for (unsigned k = 0; k < n->n_subnets; k++) {
            is_overridden = is_overridden || gives(n->subnets[k].options, c);
        }
    }
    if (is_overridden && c->precedence != CLASS_BEHIND_NETWORK) {
        plan_note(
            e->plan,
            PLAN_CHANGED,
            0,
            "class %.*s gives an option that a network or subnet gives too: in Kea the value of "
            "the network or subnet wins",
            BYTES_ARG(c->name));
    }
}

static void write_classes(struct kea6_export *e)
{
    const char *blocked = nullptr;

    for (unsigned i = 0; i < e->settings->n_classes; i++) {
        const struct client_class *c = &e->settings->classes[i];
        const char *test = nullptr;
        json_t *o = nullptr;

        if (!export_is_of_use6(e->settings, i)) {
            continue;
        }
        o = json_object();
        test = export_condition6(e->plan, &syntax, e->settings, i, nullptr);
        test = test == export_always ? "member('ALL')" : test == export_never ? nullptr : test;
        to_kea_set_name(e->plan, o, "name", c->name);
        to_kea_set_text(o, "test", test);
        if (c->times.default_.value != TIMES_UNSET_S) {
            const struct export_times6 t = export_times6(&(struct times6){ .valid = c->times });

            set_number(o, "valid-lifetime", t.valid);
            set_number(o, "preferred-lifetime", t.preferred);
        }
        to_kea_set_list(o, "option-data", write_options(e->plan, c->options6));
        (void)json_array_append_new(e->classes, o);
        note_overridden(e, c);
        if (c->is_blocked && test != nullptr) {
            blocked = blocked == nullptr ? test : plan_text(e->plan, "%s or %s", blocked, test);
        }
    }
    if (blocked != nullptr) {
        (void)json_array_append_new(
            e->classes, JSON_OBJ(J_TEXT("name", "DROP"), J_TEXT("test", blocked)));
    }
}

/* Adds a copy for @n of each class that depends on the network. Kea evaluates it only where it is
 * required. Returns the names, for "require-client-classes". */
static json_t *write_classes_of(struct kea6_export *e, const struct network *n)
{
    json_t *names = json_array();

    for (unsigned i = 0; i < e->settings->n_classes; i++) {
        const struct client_class *c = &e->settings->classes[i];
        const char *test = export_condition6(e->plan, &syntax, e->settings, i, n);
        const char *name = nullptr;

        if (test == export_never) {
            continue;
        }
        name = plan_text(
            e->plan,
            "%s in %s",
            plan_printable(e->plan, c->name),
            plan_printable(e->plan, n->name));
        (void)json_array_append_new(names, json_string(name));
        (void)json_array_append_new(
            e->classes,
            JSON_OBJ(
                J_TEXT("name", name),
                J_TEXT("test", test == export_always ? "member('ALL')" : test),
                J_BOOL("only-if-required", true),
                J_VALUE("option-data", write_options(e->plan, c->options6))));
        note_overridden(e, c);
    }
    return names;
}

/* Restricts a pool to its class. Several classes are combined into a new one. */
static void set_access(struct kea6_export *e, json_t *pool, const struct class_set *classes)
{
    const char *name = nullptr;
    const char *test = nullptr;
    unsigned n = 0;

    for (unsigned i = class_set_next(classes, 0); i < CLASSES_MAX;
         i = class_set_next(classes, i + 1)) {
        name = plan_printable(e->plan, e->settings->classes[i].name);
        test =
            plan_text(e->plan, "%s%smember('%s')", n == 0 ? "" : test, n == 0 ? "" : " or ", name);
        n++;
    }
    if (n > 1) {
        name = plan_text(e->plan, "one of several, %zu", json_array_size(e->classes));
        (void)json_array_append_new(
            e->classes, JSON_OBJ(J_TEXT("name", name), J_TEXT("test", test)));
    }
    to_kea_set_text(pool, "client-class", name);
}

/* --- subnets --- */

static void note_times(
    struct kea6_export *e,
    const struct network *n,
    const struct times6 *own,
    const struct times6 *of_subnet)
{
    if (own->valid.default_.value != of_subnet->valid.default_.value) {
        export_note_unsupported(e->plan, n, "the lease time of an IPv6 pool");
    }
}

static json_t *write_pools(struct kea6_export *e, const struct network *n, const struct subnet6 *s)
{
    json_t *list = json_array();
    struct ip6_range ranges[EXCLUDES_MAX + 1];
    char text[IP6_RANGE_TEXT_MAX];

    FOREACH(pool, s->pools, s->n_pools) {
        note_times(e, n, &pool->times, &s->times);
        for (unsigned i = 0, n_ranges = export_ranges6(pool, ranges); i < n_ranges; i++) {
            json_t *o = JSON_OBJ(J_TEXT("pool", ip6_range_format(ranges[i], text)));

            set_access(e, o, &pool->classes);
            to_kea_set_list(o, "option-data", write_options(e->plan, pool->options));
            (void)json_array_append_new(list, o);
        }
    }
    return list;
}

json_t *to_kea_delegation(struct plan *p, const struct delegation *d)
{
    json_t *o = json_object();
    struct prefix6 excluded;

    to_kea_set_text(o, "prefix", export_address6(p, d->prefix.address));
    set_number(o, "prefix-len", d->prefix.length);
    set_number(o, "delegated-len", d->length);
    if (delegation_excluded(d, prefix6_of(d->prefix.address, d->length), &excluded)) {
        to_kea_set_text(o, "excluded-prefix", export_address6(p, excluded.address));
        set_number(o, "excluded-prefix-len", excluded.length);
    }
    return o;
}

static json_t *write_delegations(
    struct kea6_export *e, const struct network *n, const struct times6 *times)
{
    json_t *list = json_array();

    for (unsigned i = 0; i < n->ipv6.n_delegations; i++) {
        const struct delegation *d = &n->ipv6.delegations[i];
        json_t *o = to_kea_delegation(e->plan, d);

        note_times(e, n, &d->times, times);
        set_access(e, o, &d->classes);
        to_kea_set_list(o, "option-data", write_options(e->plan, d->options));
        (void)json_array_append_new(list, o);
    }
    return list;
}

/* Returns nullptr if @r has nothing in @s. Reserved prefixes go into the network's first subnet. @s
 * is nullptr for a global one. */
static json_t *write_host(
    struct plan *p, const struct reservation *r, const struct subnet6 *s, bool is_first)
{
    json_t *o = json_object();
    json_t *list = json_array();
    struct bytes rest = r->classes;
    struct bytes name;
    struct ip6 address;

    to_kea_set_text(
        o,
        r->duid.n > 0 ? "duid" : "hw-address",
        export_hex(p, r->duid.n > 0 ? r->duid : r->hw_address, "", ':'));
    if (s != nullptr && reservation_address6(r, s, &address)) {
        (void)json_object_set_new(
            o, "ip-addresses", JSON_ARRAY(json_string(export_address6(p, address))));
    } else if (!is_first) {
        json_decref(o);
        json_decref(list);
        return nullptr;
    }
    for (unsigned i = 0; is_first && i < r->n_prefixes; i++) {
        (void)json_array_append_new(list, json_string(export_prefix6(p, r->prefixes[i])));
    }
    to_kea_set_list(o, "prefixes", list);
    to_kea_set_name(p, o, "hostname", r->hostname);
    to_kea_set_list(o, "option-data", write_options(p, r->options6));
    list = json_array();
    while (reservation_next_class(&rest, &name)) {
        (void)json_array_append_new(list, json_stringn((const char *)name.at, name.n));
    }
    to_kea_set_list(o, "client-classes", list);
    return o;
}

static json_t *write_hosts(
    struct plan *p, const struct network *n, const struct subnet6 *s, bool is_first)
{
    json_t *hosts = json_array();
    const struct reservation *r = nullptr;

    for (uint64_t at = 0; (r = export_next_host6(is_first ? p : nullptr, n, &at)) != nullptr;) {
        json_t *host = write_host(p, r, s, is_first);

        if (host != nullptr) {
            (void)json_array_append_new(hosts, host);
        }
    }
    return hosts;
}

static json_t *write_subnet(
    struct kea6_export *e, const struct network *n, const struct subnet6 *s, unsigned index)
{
    json_int_t id = kea_id_of_subnet6(n, index);
    json_t *o = JSON_OBJ(J_INT("id", id), J_TEXT("subnet", export_prefix6(e->plan, s->prefix)));
    bool is_first = index == 0;

    to_kea_set_times6(o, &s->times);
    to_kea_set_list(o, "option-data", write_options(e->plan, s->options));
    to_kea_set_list(o, "pools", write_pools(e, n, s));
    if (is_first) {
        to_kea_set_list(o, "pd-pools", write_delegations(e, n, &s->times));
    }
    to_kea_set_list(o, "reservations", write_hosts(e->plan, n, s, is_first));
    return o;
}

/* --- networks --- */

static void set_relays(struct kea6_export *e, json_t *o, const struct network *n)
{
    json_t *addresses = json_array();

    for (unsigned i = 0; i < n->ipv6.n_links; i++) {
        if (n->ipv6.links[i].length == IP6_BITS) {
            (void)json_array_append_new(
                addresses, json_string(export_address6(e->plan, n->ipv6.links[i].address)));
        } else if (i > 0 || n->ipv6.n_subnets > 0) {
            export_note_unsupported(e->plan, n, "the links that are more than one address");
        }
    }
    if (json_array_size(addresses) > 0) {
        (void)json_object_set_new(
            o, "relay", JSON_OBJ(J_VALUE("ip-addresses", json_incref(addresses))));
    }
    json_decref(addresses);
    if (n->ipv6.n_interface_ids > 0) {
        to_kea_set_name(e->plan, o, "interface-id", n->ipv6.interface_ids[0]);
    }
    if (n->ipv6.n_interface_ids > 1) {
        export_note_unsupported(e->plan, n, "all but the first of the interface-ids");
    }
}

static json_t *write_network(struct kea6_export *e, const struct network *n)
{
    json_t *o = json_object();
    json_t *options = write_options(e->plan, n->ipv6.options);
    json_t *subnets = json_array();
    struct subnet6 made = { .times = n->ipv6.times };

    to_kea_set_name(e->plan, o, "name", n->name);
    (void)json_object_set_new(o, "rapid-commit", json_boolean(n->ipv6.rapid_commit));
    set_relays(e, o, n);
    to_kea_set_list(o, "require-client-classes", write_classes_of(e, n));
    if (n->ipv6.preference > 0) {
        (void)json_array_append_new(
            options,
            JSON_OBJ(
                J_TEXT("name", "preference"),
                J_TEXT("data", plan_text(e->plan, "%u", n->ipv6.preference)),
                J_BOOL("always-send", true)));
    }
    to_kea_set_list(o, "option-data", options);
    for (unsigned i = 0; export_subnet6(n, i, &made.prefix); i++) {
        (void)json_array_append_new(
            subnets, write_subnet(e, n, i < n->ipv6.n_subnets ? &n->ipv6.subnets[i] : &made, i));
    }
    if (json_array_size(subnets) == 0) {
        export_note_unsupported(e->plan, n, "IPv6 without a subnet");
    }
    (void)json_object_set_new(o, "subnet6", subnets);
    return o;
}

/* --- the file --- */

/* Kea's server-id can describe a DUID-LLT, DUID-EN or DUID-LL. Other types must go into its DUID
 * file. */
static void set_server_id(struct plan *p, json_t *dhcp6, struct bytes duid)
{
    struct reader parts = reader_of(duid);
    uint16_t type = reader_u16(&parts);
    json_t *id = nullptr;

    if (type < DUID_LINK_LAYER_TIME || type > DUID_LINK_LAYER) {
        plan_note(
            p,
            PLAN_CHANGED,
            0,
            "the DUID with which clients renew is for another file: write %s into "
            "/var/lib/kea/kea-dhcp6-serverid",
            export_hex(p, duid, "", ':'));
        return;
    }
    id = JSON_OBJ(J_TEXT(
        "type",
        type == DUID_ENTERPRISE   ? "EN"
        : type == DUID_LINK_LAYER ? "LL"
                                  : "LLT"));
    if (type == DUID_ENTERPRISE) {
        set_number(id, "enterprise-id", reader_u32(&parts));
    } else {
        set_number(id, "htype", reader_u16(&parts));
    }
    if (type == DUID_LINK_LAYER_TIME) {
        set_number(id, "time", reader_u32(&parts));
    }
    to_kea_set_text(id, "identifier", export_hex(p, parts.rest, "", 0));
    (void)json_object_set_new(dhcp6, "server-id", id);
}

char *export_kea6(struct plan *notes, const struct settings *settings)
{
    struct kea6_export e = { .plan = notes, .settings = settings, .classes = json_array() };
    json_t *dhcp6 = JSON_OBJ(
        J_VALUE("interfaces-config", JSON_OBJ(J_VALUE("interfaces", JSON_ARRAY(json_string("*"))))),
        J_VALUE("lease-database", JSON_OBJ(J_TEXT("type", "memfile"))));
    json_t *networks = json_array();
    const struct network global = export_global_hosts6(notes, settings);
    json_t *all = nullptr;
    char *text = nullptr;

    export_note_ipv6(notes, settings);
    plan_note(
        notes,
        PLAN_CHANGED,
        0,
        "Kea finds the network of clients without a relay by its interface: write \"interface\" "
        "into each such network");
    if (settings->server_duid.n > 0) {
        set_server_id(notes, dhcp6, settings->server_duid);
    }
    to_kea_set_probation(notes, dhcp6, settings, true);
    to_kea_set_list(dhcp6, "option-data", write_options(notes, settings->options6));
    write_classes(&e);
    for (unsigned i = 0; i < settings->n_networks; i++) {
        if (settings->networks[i].ipv6.is_on) {
            (void)json_array_append_new(networks, write_network(&e, &settings->networks[i]));
        }
    }
    to_kea_set_list(dhcp6, "client-classes", e.classes);
    (void)json_object_set_new(dhcp6, "shared-networks", networks);
    to_kea_set_global_hosts(dhcp6, settings, write_hosts(notes, &global, nullptr, true));
    all = JSON_OBJ(J_VALUE("Dhcp6", dhcp6));
    text = all == nullptr ? nullptr : json_dumps(all, JSON_INDENT(2));
    json_decref(all);
    return text;
}
