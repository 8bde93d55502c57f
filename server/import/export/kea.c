#include <stdio.h>
#include <string.h>

#include "base/array.h"
#include "server/dhcp/policy/classify.h"
#include "server/import/export/kea_parts.h"
#include "server/import/plan/option_items.h"
#include "server/services/json/object.h"

/* Export of the settings as a kea-dhcp4 configuration. */

/* --- values --- */

void to_kea_set_text(json_t *object, const char *key, const char *value)
{
    if (value != nullptr) {
        (void)json_object_set_new(object, key, json_string(value));
    }
}

void to_kea_set_name(struct plan *p, json_t *object, const char *key, struct bytes value)
{
    if (value.n > 0) {
        to_kea_set_text(object, key, plan_text(p, "%.*s", BYTES_ARG(value)));
    }
}

void to_kea_set_list(json_t *object, const char *key, json_t *list_take)
{
    if (json_array_size(list_take) > 0) {
        (void)json_object_set_new(object, key, list_take);
    } else {
        json_decref(list_take);
    }
}

void to_kea_set_address(json_t *object, const char *key, struct ip4 address)
{
    char text[IP4_TEXT_MAX];

    to_kea_set_text(object, key, ip4_is_any(address) ? nullptr : ip4_format(address, text));
}

static void set_seconds(json_t *object, const char *key, struct seconds time, struct seconds outer)
{
    if (time.value != TIMES_UNSET_S && time.value != outer.value) {
        (void)json_object_set_new(object, key, json_integer(time.value));
    }
}

void to_kea_set_boot(struct plan *p, json_t *object, const struct boot_settings *boot)
{
    to_kea_set_address(object, "next-server", boot->next_server);
    to_kea_set_name(p, object, "server-hostname", boot->server_name);
    to_kea_set_name(p, object, "boot-file-name", boot->file);
}

static void set_timer(
    json_t *object,
    const char *time_key,
    const char *part_key,
    struct lease_moment timer,
    struct lease_moment outer)
{
    if (timer.time.value == outer.time.value && timer.permille == outer.permille) {
        return;
    }
    if (timer.time.value > 0) {
        (void)json_object_set_new(object, time_key, json_integer(timer.time.value));
    } else if (timer.permille > 0) {
        (void)json_object_set_new(object, "calculate-tee-times", json_true());
        (void)json_object_set_new(object, part_key, json_real(timer.permille / 1000.0));
    }
}

void to_kea_set_times(
    json_t *object, const struct lease_times *times, const struct lease_times *outer)
{
    static const struct lease_times none = { .min = { TIMES_UNSET_S } };
    const struct lease_times *o = outer == nullptr ? &none : outer;

    /* Kea needs the three lifetimes together. */
    if (outer == nullptr || times->default_.value != o->default_.value ||
        times->min.value != o->min.value || times->max.value != o->max.value) {
        static const struct seconds nothing = { TIMES_UNSET_S };

        set_seconds(object, "valid-lifetime", times->default_, nothing);
        set_seconds(object, "min-valid-lifetime", times->min, nothing);
        set_seconds(object, "max-valid-lifetime", times->max, nothing);
    }
    set_timer(object, "renew-timer", "t1-percent", times->renew, o->renew);
    set_timer(object, "rebind-timer", "t2-percent", times->rebind, o->rebind);
}

/* --- options --- */

void to_kea_add_option(struct plan *p, json_t *list, const struct option_value *o)
{
    const struct option_spec *spec = option_spec(o->code);
    const char *text = export_is_plain(spec) ? option_items_joined(p, spec, o->value) : nullptr;
    json_t *option = nullptr;

    if (o->withheld) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            0,
            "%s is withheld from some clients: write \"never-send\" there, which Kea knows from "
            "2.3.2 on",
            spec->name);
        return;
    }
    if (!option_items_fit(p, spec, o->value)) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            0,
            "%s with the octets 0x%s: Kea refuses such a value",
            spec->name,
            export_hex(p, o->value, "", 0));
        return;
    }
    option = json_object();
    if (text == nullptr || strncmp(text, "0x", 2) == 0 ||
        (spec->type == OPTION_TYPE_TEXT && !export_is_plain_text(text))) {
        (void)json_object_set_new(option, "code", json_integer(o->code));
        (void)json_object_set_new(option, "csv-format", json_false());
        to_kea_set_text(option, "data", export_hex(p, o->value, "", 0));
    } else {
        to_kea_set_text(option, "name", spec->name);
        to_kea_set_text(option, "data", text);
    }
    if (o->forced) {
        (void)json_object_set_new(option, "always-send", json_true());
    }
    (void)json_array_append_new(list, option);
}

/* --- the file --- */

void to_kea_set_global_hosts(json_t *top, const struct settings *s, json_t *hosts_take)
{
    if (json_array_size(hosts_take) > 0) {
        (void)json_object_set_new(top, "reservations-global", json_true());
        (void)json_object_set_new(top, "reservations-in-subnet", json_true());
    }
    if (json_array_size(hosts_take) > 0 && export_has_global_classes(s)) {
        /* Their classes then count in the tests of others, and beside a subnet's reservation. */
        (void)json_object_set_new(top, "early-global-reservations-lookup", json_true());
    }
    to_kea_set_list(top, "reservations", hosts_take);
}

static bool has_family(const struct network *n, bool is_ipv6)
{
    return is_ipv6 ? n->ipv6.is_on : n->n_subnets > 0;
}

void to_kea_set_probation(struct plan *p, json_t *top, const struct settings *s, bool is_ipv6)
{
    uint32_t longest = 0;

    FOREACH(n, s->networks, s->n_networks) {
        if (has_family(n, is_ipv6) && n->probation.value > longest) {
            longest = n->probation.value;
        }
    }
    FOREACH(n, s->networks, s->n_networks) {
        if (has_family(n, is_ipv6) && n->probation.value < longest) {
            plan_note(
                p,
                PLAN_CHANGED,
                0,
                "the probation of the network %.*s: Kea has one for all networks, which is %s",
                BYTES_ARG(n->name),
                plan_duration(p, longest));
        }
    }
    (void)json_object_set_new(top, "decline-probation-period", json_integer(longest));
}

/* Collects the classes that reservations name. Returns true if two reservations share an
 * address. */
static bool read_reservations(struct kea_export *e)
{
    struct export_cursor at = {};
    struct ip4 before = IP4_ANY;
    bool is_shared = false;

    for (const struct reservation *r = nullptr;
         (r = export_next_host(e->settings, &at)) != nullptr;) {
        classify_add_given(e->settings, r, &e->given);
        is_shared = is_shared || (!ip4_is_any(before) && ip4_equal(r->address, before));
        before = r->address;
    }
    return is_shared;
}

/* Kea echoes the client identifier (option 61) in all networks, or in none. */
static bool is_echo_off(const struct settings *s)
{
    unsigned i = 0;

    while (i < s->n_networks && !s->networks[i].echo_client_id) {
        i++;
    }
    return i == s->n_networks;
}

static json_t *write_all(struct kea_export *e)
{
    const struct settings *s = e->settings;
    json_t *dhcp4 = JSON_OBJ(
        J_VALUE("interfaces-config", JSON_OBJ(J_VALUE("interfaces", JSON_ARRAY(json_string("*"))))),
        J_VALUE("lease-database", JSON_OBJ(J_TEXT("type", "memfile"))));
    json_t *options = json_array();
    json_t *networks = json_array();

    if (s->n_networks > 0 && s->networks[0].n_subnets > 0) {
        e->usual = s->networks[0].subnets[0].times;
    }
    if (read_reservations(e)) { /* a client with several MAC addresses */
        (void)json_object_set_new(dhcp4, "ip-reservations-unique", json_false());
    }
    e->is_echo_off = is_echo_off(s);
    if (e->is_echo_off) {
        (void)json_object_set_new(dhcp4, "echo-client-id", json_false());
    }
    to_kea_set_times(dhcp4, &e->usual, nullptr);
    to_kea_set_probation(e->plan, dhcp4, s, false);
    to_kea_set_boot(e->plan, dhcp4, &s->boot);
    for (unsigned i = 0; i < s->options.n; i++) {
        to_kea_add_option(e->plan, options, &s->options.at[i]);
    }
    to_kea_set_list(dhcp4, "option-data", options);
    for (unsigned i = 0; i < s->n_networks; i++) {
        (void)json_array_append_new(networks, to_kea_write_network(e, &s->networks[i]));
    }
    to_kea_write_classes(e, networks);
    to_kea_set_list(dhcp4, "client-classes", e->classes);
    (void)json_object_set_new(dhcp4, "shared-networks", networks);
    to_kea_set_global_hosts(dhcp4, s, to_kea_write_reservations(e, nullptr));
    return JSON_OBJ(J_VALUE("Dhcp4", dhcp4));
}

char *export_kea(struct plan *notes, const struct settings *settings)
{
    struct kea_export e = { .plan = notes,
                            .settings = export_prepare(notes, settings, to_kea_is_by_mac),
                            .classes = json_array(),
                            .joined = json_array(),
                            .last = json_array() };
    json_t *all = write_all(&e);
    char *text =
        all == nullptr ? nullptr : json_dumps(all, JSON_INDENT(2) | JSON_REAL_PRECISION(4));

    json_decref(all);
    json_decref(e.joined);
    json_decref(e.last);
    return text;
}
