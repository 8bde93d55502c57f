#include "server/manage/admin/kea/subnets.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/own.h"
#include "server/import/kea_api.h"
#include "server/manage/admin/kea/commands.h"
#include "server/manage/admin/kea/host_scan.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"
#include "storage/settings/kea_id.h"
#include "storage/settings/network6.h"

/* subnetN-list, subnetN-get and config-get. */

/* Subnets in one call, so that it blocks the loop for about 0.1 ms. */
constexpr int LISTED_MAX = 128;
constexpr int WRITTEN_MAX = 8;

/* --- listing --- */

struct listing {
    bool is_ipv6, has_id, is_over;
    uint32_t id;
    unsigned network, index; /* the next subnet */
    uint64_t version;
    unsigned n;
    struct kea_subnet *at; /* in the call's arena */
};

static uint64_t sum_of(uint64_t a, uint64_t b)
{
    return b > INT64_MAX - a ? INT64_MAX : a + b;
}

static void count_pools6(const struct network *n, struct kea_subnet *s)
{
    const struct network6 *v6 = &n->ipv6;

    for (unsigned i = 0; s->index < v6->n_subnets && i < v6->subnets[s->index].n_pools; i++) {
        s->n_addresses = sum_of(s->n_addresses, pool6_size(&v6->subnets[s->index].pools[i]));
    }
    for (unsigned i = 0; s->index == 0 && i < v6->n_delegations; i++) {
        s->n_prefixes = sum_of(s->n_prefixes, delegation_size(&v6->delegations[i]));
    }
}

/* Lists the next subnet of @n if it is wanted. Returns false if @n has no more. */
static bool list_next(struct listing *l, const struct network_map *map, const struct network *n)
{
    struct prefix6 prefix6 = {};

    if (l->is_ipv6 ? !kea_api_prefix6(n, l->index, &prefix6) : l->index >= n->n_subnets) {
        return false;
    }

    uint32_t id =
        l->is_ipv6 ? kea_id_of_subnet6(n, l->index) : kea_id_of_subnet(&n->subnets[l->index]);

    if (l->has_id && id != l->id) {
        return true;
    }

    struct kea_subnet *s = &l->at[l->n++];

    *s = (struct kea_subnet){
        .id = id, .prefix6 = prefix6, .network_index = l->network, .index = l->index
    };
    memcpy(s->network, n->name.at, n->name.n);
    if (l->is_ipv6) {
        s->is_named = prefix_table_around(network_map_prefixes(map), prefix6) != nullptr;
        count_pools6(n, s);
    } else {
        s->prefix = n->subnets[l->index].prefix;
        s->n_addresses = kea_api_pool_size(&n->subnets[l->index]);
    }
    return true;
}

static bool list_on_loop(struct call *call, const struct admin_sources *sources)
{
    const struct network_map *map = store_map(sources->store);
    const struct settings *settings = network_map_settings(map);
    struct listing *l = call->input;

    l->version = network_map_revision(map);
    l->n = 0;
    l->at = arena_alloc(&call->arena, LISTED_MAX * sizeof *l->at);
    while (l->at != nullptr && l->n < LISTED_MAX && l->network < settings->n_networks) {
        if (list_next(l, map, &settings->networks[l->network])) {
            l->index++;
        } else {
            l->network++;
            l->index = 0;
        }
    }
    l->is_over = l->network >= settings->n_networks;
    return false;
}

static int compare_subnets(const void *a, const void *b)
{
    uint32_t x = ((const struct kea_subnet *)a)->id;
    uint32_t y = ((const struct kea_subnet *)b)->id;

    return (x > y) - (x < y);
}

static bool list(struct kea_call *c, struct listing l, struct kea_subnets *ret)
{
    static const struct call_task task = { list_on_loop, nullptr };
    size_t capacity = 0;

    *ret = (struct kea_subnets){ .version = UINT64_MAX };
    l.is_ipv6 = kea_is_ipv6(c);
    while (!l.is_over) {
        struct call *call = kea_read(c, &task, &l, sizeof l);

        if (call == nullptr) {
            return false;
        }
        l = *(const struct listing *)call->input;

        bool is_good = ret->version == UINT64_MAX || ret->version == l.version ||
                       kea_say(c, KEA_ERROR, KEA_SETTINGS_CHANGED);

        if (!is_good || !ARRAY_RESERVE(ret->at, capacity, ret->n + l.n + 1)) {
            (void)call_free(call);
            return false;
        }
        memcpy(ret->at + ret->n, l.at, l.n * sizeof *l.at);
        ret->n += l.n;
        ret->version = l.version;
        (void)call_free(call);
    }
    if (ret->n > 0) {
        qsort(ret->at, ret->n, sizeof *ret->at, compare_subnets);
    }
    return true;
}

bool kea_subnets_list(struct kea_call *c, struct kea_subnets *ret)
{
    return list(c, (struct listing){ .has_id = false }, ret);
}

const char *kea_subnet_format(const struct kea_subnet *s, char *out)
{
    return s->prefix6.length > 0 ? prefix6_format(s->prefix6, out)
                                 : ip4_prefix_format(s->prefix, out);
}

/* Lists the subnet @id, or none. Two derived ids can be equal, and then neither subnet is meant. */
static bool list_by_id(struct kea_call *c, uint32_t id, struct kea_subnets *ret)
{
    char first[PREFIX6_TEXT_MAX];
    char second[PREFIX6_TEXT_MAX];

    return list(c, (struct listing){ .has_id = true, .id = id }, ret) &&
           (ret->n <= 1 ||
            kea_say(
                c,
                KEA_ERROR,
                "both %s and %s have the id %" PRIu32 "; give one a kea-id in network.yaml",
                kea_subnet_format(&ret->at[0], first),
                kea_subnet_format(&ret->at[1], second),
                id));
}

bool kea_subnets_find(struct kea_call *c, uint32_t id, struct kea_subnet *ret)
{
    struct kea_subnets found;
    bool is_good = list_by_id(c, id, &found);

    if (is_good && found.n == 0) {
        (void)kea_say(
            c,
            KEA_ERROR,
            "'subnet-id': no IPv%u subnet has the id %" PRIu32 "; subnet%u-list has the ids",
            kea_version(c),
            id,
            kea_version(c));
        is_good = false;
    } else if (is_good) {
        *ret = found.at[0];
    }
    free(found.at);
    return is_good;
}

void kea_subnet_list(struct kea_call *c)
{
    char prefix[PREFIX6_TEXT_MAX];
    struct kea_subnets all;
    struct kea_list out;

    if (kea_subnets_list(c, &all)) {
        kea_list_open(&out, "{\"subnets\":[");
        for (size_t i = 0; i < all.n; i++) {
            json_t *o = JSON_OBJ(J_INT("id", all.at[i].id));

            (void)json_object_set_new(
                o, "subnet", json_string(kea_subnet_format(&all.at[i], prefix)));
            (void)json_object_set_new(o, "shared-network-name", json_null()); /* as config-get */
            kea_list_add(&out, o);
        }
        if (kea_list_close(c, &out, nullptr, "}")) {
            (void)kea_say(
                c,
                all.n > 0 ? KEA_DONE : KEA_EMPTY,
                "%zu IPv%u subnets found",
                all.n,
                kea_version(c));
        }
    }
    free(all.at);
}

/* --- whole subnets --- */

struct writing {
    bool is_ipv6;
    uint64_t version;
    unsigned n;
    struct kea_subnet subnets[WRITTEN_MAX];
};

/* Sets call->json to a list of the subnets; for none, to the global options. It stays nullptr if
 * the settings have changed. */
static bool write_on_loop(struct call *call, const struct admin_sources *sources)
{
    const struct network_map *map = store_map(sources->store);
    const struct settings *settings = network_map_settings(map);
    const struct writing *w = call->input;

    if (w->version != network_map_revision(map)) {
        return false;
    }
    call->json =
        w->n > 0 ? json_array()
                 : kea_api_options(w->is_ipv6 ? settings->options6 : settings->options, w->is_ipv6);
    for (unsigned i = 0; i < w->n; i++) {
        const struct network *n = &settings->networks[w->subnets[i].network_index];
        unsigned index = w->subnets[i].index;

        (void)json_array_append_new(
            call->json,
            w->is_ipv6 ? kea_api_subnet6(settings, n, index)
                       : kea_api_subnet4(settings, n, &n->subnets[index]));
    }
    return false;
}

/* Returns a list of @n subnets of @all, starting at @from; for none, the global options. */
static json_t *write_some(struct kea_call *c, const struct kea_subnets *all, size_t from, size_t n)
{
    static const struct call_task task = { write_on_loop, nullptr };
    struct writing w = { .is_ipv6 = kea_is_ipv6(c), .version = all->version };

    for (; w.n < n; w.n++) {
        w.subnets[w.n] = all->at[from + w.n];
    }

    struct call *call = kea_read(c, &task, &w, sizeof w);
    json_t *written = call == nullptr ? nullptr : json_incref(call->json);

    if (call != nullptr && written == nullptr) {
        (void)kea_say(c, KEA_ERROR, KEA_SETTINGS_CHANGED);
    }
    (void)call_free(call);
    return written;
}

/* The reservations of an answer, as JSON texts. */
struct host_texts {
    json_t *by_subnet; /* a list for each subnet id */
    size_t n;
    bool is_ipv6, has_failed;
};

static const char *key_of(uint32_t id, char out[16])
{
    (void)snprintf(out, 16, "%" PRIu32, id);
    return out;
}

static void keep_host(const struct kea_host *h, void *data)
{
    struct host_texts *hosts = data;
    json_t *host = kea_host_json(h, hosts->is_ipv6);
    char key[16];

    (void)json_object_del(host, "subnet-id");
    if (json_object_get(hosts->by_subnet, key_of(h->subnet_id, key)) == nullptr) {
        (void)json_object_set_new(hosts->by_subnet, key, json_array());
    }

    char *text = kea_dump(host);

    hosts->n++;
    if (text == nullptr ||
        json_array_append_new(json_object_get(hosts->by_subnet, key), json_string(text)) != 0) {
        hosts->has_failed = true;
    }
    free(text);
}

/* Adds the subnets to @out, with the reservations in @by_subnet unless that is nullptr. */
static bool write_all(
    struct kea_call *c,
    const struct kea_subnets *all,
    const json_t *by_subnet,
    struct kea_list *out)
{
    for (size_t from = 0; from < all->n; from += WRITTEN_MAX) {
        size_t n = all->n - from < WRITTEN_MAX ? all->n - from : WRITTEN_MAX;
        json_t *some = write_some(c, all, from, n);
        char key[16];

        if (some == nullptr) {
            return false;
        }
        for (size_t i = 0; i < n; i++) {
            json_t *subnet = json_incref(json_array_get(some, i));

            if (by_subnet == nullptr) {
                kea_list_add(out, subnet);
            } else {
                const json_t *hosts = json_object_get(by_subnet, key_of(all->at[from + i].id, key));

                kea_list_add_with(out, subnet, "reservations", hosts);
            }
        }
        json_decref(some);
    }
    return true;
}

/* Sets the members of the configuration @top for the global reservations among @by_subnet. */
static bool set_global_hosts(json_t *top, const json_t *by_subnet)
{
    const json_t *texts = json_object_get(by_subnet, "0");
    json_t *hosts = json_array();
    bool is_whole = true;

    for (size_t i = 0; i < json_array_size(texts) && is_whole; i++) {
        json_t *host = json_loads(json_string_value(json_array_get(texts, i)), 0, nullptr);

        is_whole = json_array_append_new(hosts, host) == 0;
    }
    is_whole = is_whole && (texts == nullptr ||
                            (json_object_set(top, "reservations", hosts) == 0 &&
                             json_object_set_new(top, "reservations-global", json_true()) == 0));
    json_decref(hosts);
    return is_whole;
}

/* Answers with @opening, the subnets, the members of the configuration @more_take if that is not
 * nullptr, and @closing. Too many reservations are left out rather than refused, so that a client
 * can still list the subnets. */
static void answer_subnets(
    struct kea_call *c,
    const struct kea_subnets *all,
    const char *opening,
    json_t *more_take,
    const char *closing)
{
    struct host_texts hosts = { .by_subnet = json_object(), .is_ipv6 = kea_is_ipv6(c) };
    struct kea_host_query q = { .subnet_id =
                                    all->n == 1 && more_take == nullptr ? all->at[0].id : 0 };
    struct kea_list out;

    kea_list_open(&out, opening);
    if (!kea_hosts_scan(c, &q, KEA_LIST_MAX + 1, keep_host, &hosts) || hosts.has_failed ||
        (more_take != nullptr && hosts.n <= KEA_LIST_MAX &&
         !set_global_hosts(more_take, hosts.by_subnet)) ||
        !write_all(c, all, hosts.n > KEA_LIST_MAX ? nullptr : hosts.by_subnet, &out)) {
        kea_list_drop(&out);
        json_decref(more_take);
    } else if (kea_list_close(c, &out, more_take, closing)) {
        (void)kea_say(
            c,
            KEA_DONE,
            "%s",
            hosts.n > KEA_LIST_MAX
                ? "The reservations are too many to be listed here; use reservation-get-page."
                : "");
    }
    json_decref(hosts.by_subnet);
}

/* Client libraries send a command only if the hook that has it in Kea is listed. */
static json_t *hook_libraries(void)
{
    static const char *const names[] = { "libdhcp_lease_cmds.so",
                                         "libdhcp_stat_cmds.so",
                                         "libdhcp_host_cmds.so",
                                         "libdhcp_subnet_cmds.so" };
    json_t *hooks = json_array();

    for (unsigned i = 0; i < ARRAY_LENGTH(names); i++) {
        (void)json_array_append_new(hooks, JSON_OBJ(J_TEXT("library", names[i])));
    }
    return hooks;
}

/* The subnets are all listed outside of shared networks, because Foreman looks nowhere else. */
void kea_config_get(struct kea_call *c)
{
    struct kea_subnets all;

    if (!kea_enter(c, KEA_LIST_MAX)) {
        return;
    }

    json_t *options = kea_subnets_list(c, &all) ? write_some(c, &all, 0, 0) : nullptr;

    if (options != nullptr) {
        answer_subnets(
            c,
            &all,
            kea_is_ipv6(c) ? "{\"Dhcp6\":{\"subnet6\":[" : "{\"Dhcp4\":{\"subnet4\":[",
            JSON_OBJ(
                J_VALUE("option-data", options),
                J_VALUE("shared-networks", json_array()),
                J_VALUE("hooks-libraries", hook_libraries())),
            "}}");
    }
    free(all.at);
    kea_leave(c, KEA_LIST_MAX);
}

/* Lists the subnet with the prefix in the argument "subnet", or none. */
static bool list_by_prefix(struct kea_call *c, struct kea_subnets *ret)
{
    const char *text = member_text(c->arguments, "subnet");
    struct kea_subnet wanted = {};
    char name[PREFIX6_TEXT_MAX];
    char other[PREFIX6_TEXT_MAX];
    size_t n = 0;

    if (kea_is_ipv6(c) ? !prefix6_parse(text, &wanted.prefix6)
                       : !ip4_prefix_parse(text, &wanted.prefix)) {
        return kea_say(c, KEA_ERROR, "'subnet': expected an IPv%u prefix", kea_version(c));
    }
    if (!kea_subnets_list(c, ret)) {
        return false;
    }
    (void)kea_subnet_format(&wanted, name);
    for (size_t i = 0; i < ret->n && n == 0; i++) {
        if (strcmp(kea_subnet_format(&ret->at[i], other), name) == 0) {
            ret->at[n++] = ret->at[i];
        }
    }
    ret->n = n;
    return true;
}

void kea_subnet_get(struct kea_call *c)
{
    struct kea_subnets found = {};

    if (kea_has(c, "id") == kea_has(c, "subnet")) {
        (void)kea_say(c, KEA_ERROR, "expected either 'id' or 'subnet'");
        return;
    }

    bool is_good = kea_has(c, "id")
                       ? list_by_id(c, (uint32_t)member_number(c->arguments, "id"), &found)
                       : list_by_prefix(c, &found);

    if (is_good && found.n == 0) {
        (void)kea_say(c, KEA_EMPTY, "No such IPv%u subnet found", kea_version(c));
    } else if (is_good && kea_enter(c, KEA_LIST_MAX)) {
        answer_subnets(
            c, &found, kea_is_ipv6(c) ? "{\"subnet6\":[" : "{\"subnet4\":[", nullptr, "}");
        kea_leave(c, KEA_LIST_MAX);
    }
    free(found.at);
}
