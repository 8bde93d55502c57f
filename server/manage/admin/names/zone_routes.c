#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "proto/dns/question.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/common/node_hosts.h"
#include "server/manage/admin/names/forward.h"
#include "server/manage/admin/status/status.h"
#include "server/services/dns/update/ddns_target.h"
#include "server/services/json/object.h"
#include "storage/settings/names.h"

/* GET /v1/names/zones and /v1/names/forward: the DNS zones of the settings, and the configuration
 * that makes a resolver forward them to the nodes. */

/* Runs @task on the loop thread, and answers with its JSON, or with its `detail` as a conflict. */
static void answer_with(
    const struct http_request *request,
    struct http_answer *answer,
    const struct call_task *task,
    const struct resolver *resolver)
{
    struct call *call = handler_read(request, task, resolver, sizeof *resolver, answer);

    if (call != nullptr && call->detail[0] != '\0') {
        http_problem(answer, MHD_HTTP_CONFLICT, call->detail, nullptr);
    } else if (call != nullptr) {
        http_answer_json(answer, MHD_HTTP_OK, json_incref(call->json));
    }
    (void)call_free(call);
}

/* --- zones --- */

static json_t *zone_json(const struct names_settings *names)
{
    json_t *servers = json_array();
    char text[DDNS_SERVER_TEXT_MAX];

    for (unsigned i = 0; i < names->n_servers; i++) {
        const struct ddns_server server = ddns_server_of(&names->servers[i]);

        (void)json_array_append_new(servers, json_string(ddns_server_format(&server, text)));
    }
    return JSON_OBJ(
        J_BYTES("zone", names->zone),
        J_VALUE("servers", servers),
        J_VALUE(
            "account",
            names->account.n == 0
                ? json_null()
                : json_stringn((const char *)names->account.at, names->account.n)),
        J_VALUE("networks", json_array()));
}

static json_t *resolvers_json(void)
{
    json_t *list = json_array();

    FOREACH(r, forward_resolvers, forward_n_resolvers) {
        (void)json_array_append_new(
            list, JSON_OBJ(J_TEXT("name", r->name), J_TEXT("title", r->title)));
    }
    return list;
}

/* On the loop thread. */
static bool read_zones(struct call *call, const struct admin_sources *sources)
{
    const struct settings *s = network_map_settings(store_map(sources->store));
    json_t *zones = json_array();
    json_t *by_name = json_object();

    for (unsigned i = 0; i < s->n_networks; i++) {
        const struct network *n = &s->networks[i];
        const struct names_settings *names = settings_names(s, n);

        if (names == nullptr) {
            continue;
        }

        const char *name = (const char *)names->zone.at;

        if (json_object_getn(by_name, name, names->zone.n) == nullptr) {
            (void)json_object_setn_new(by_name, name, names->zone.n, zone_json(names));
            (void)json_array_append(zones, json_object_getn(by_name, name, names->zone.n));
        }
        (void)json_array_append_new(
            json_object_get(json_object_getn(by_name, name, names->zone.n), "networks"),
            json_stringn((const char *)n->name.at, n->name.n));
    }
    json_decref(by_name);
    call->json = JSON_OBJ(J_VALUE("zones", zones), J_VALUE("resolvers", resolvers_json()));
    return false;
}

void api_list_zones(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { read_zones, nullptr };

    answer_with(request, answer, &task, forward_resolvers);
}

/* --- forwarding --- */

static json_t *warnings_of(
    const struct admin_sources *sources, const struct forward *f, const struct resolver *r)
{
    json_t *warnings = forward_alias_warnings(f->zones, r);
    char name[NODE_NAME_MAX];

    for (unsigned i = 0; i < f->nodes->n_left_out; i++) {
        (void)json_array_append_new(
            warnings,
            json_sprintf(
                "%s is left out, because no address is known at which it answers DNS",
                node_name_now(sources, f->nodes->left_out[i], name)));
    }
    if (dns_nodes_have_other_port(f->nodes) && f->nodes->n > 1) {
        (void)json_array_append_new(
            warnings,
            json_sprintf(
                "this node listens at port %u; if the others do not, correct their lines",
                f->nodes->at[0].port));
    }
    return warnings;
}

/* Returns nullptr when out of memory. */
static json_t *forward_json(
    const struct admin_sources *sources,
    const struct zone_list *zones,
    const struct dns_nodes *nodes,
    const struct resolver *r)
{
    char *text = nullptr;
    size_t n = 0;
    const struct forward f = { zones, nodes, open_memstream(&text, &n) };
    json_t *json = nullptr;

    if (f.to == nullptr) {
        return nullptr;
    }
    r->print(&f);
    if (fclose(f.to) == 0) {
        json = JSON_OBJ(J_TEXT("text", text), J_VALUE("warnings", warnings_of(sources, &f, r)));
    }
    free(text);
    return json;
}

/* On the loop thread. */
static bool read_forward(struct call *call, const struct admin_sources *sources)
{
    const struct resolver *r = call->input;
    const struct settings *s = network_map_settings(store_map(sources->store));
    const struct status *status = status_collect(sources, &call->arena);
    json_t *facts = status == nullptr ? nullptr : status_json(&status_shape, status);
    const struct dns_nodes nodes = dns_nodes_of_status(facts, s);
    struct zone_list zones;

    if (!zone_list_init(&zones, s, ZONE_ANSWERED) || facts == nullptr) {
        call->json = nullptr; /* out of memory */
    } else if (zones.n == 0) {
        (void)snprintf(call->detail, sizeof call->detail, "the nodes answer for no zone");
    } else if (nodes.n == 0) {
        (void)snprintf(
            call->detail, sizeof call->detail, "no address is known at which a node answers DNS");
    } else if (dns_nodes_have_other_port(&nodes) && !r->knows_ports) {
        (void)snprintf(
            call->detail,
            sizeof call->detail,
            "%s asks only at port %d, and this node listens at port %u",
            r->title,
            DNS_PORT,
            nodes.at[0].port);
    } else {
        call->json = forward_json(sources, &zones, &nodes, r);
    }
    zone_list_deinit(&zones);
    json_decref(facts);
    return false;
}

void api_get_forwarding(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { read_forward, nullptr };
    const char *name = http_argument(request, "resolver");
    const struct resolver *r = name == nullptr ? nullptr : forward_resolver_named(name);

    if (r == nullptr) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "resolver: " FORWARD_EXPECTED, nullptr);
        return;
    }
    answer_with(request, answer, &task, r);
}
