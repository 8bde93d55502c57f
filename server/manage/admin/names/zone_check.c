#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/hash.h"
#include "base/monotonic.h"
#include "base/own.h"
#include "proto/dhcp6/option.h"
#include "proto/dns/question.h"
#include "proto/option/text.h"
#include "server/dhcp/policy/scopes.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/names/dns_nodes.h"
#include "server/manage/admin/status/status.h"
#include "server/services/dns/update/dns_request.h"
#include "server/services/dns/update/handshake.h"
#include "server/services/dns/update/stored_keys.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"
#include "storage/names/row.h"
#include "storage/settings/names.h"
#include "storage/store_names.h"

/*
 * GET /v1/names/check: queries DNS for one name of a zone, at its authoritative servers and at the
 * resolvers that its clients are given. It also tries the zone's account at each server.
 *
 * The servers come from the settings and the cluster, never from the request, so that a caller
 * cannot make the node send packets to hosts of its choice.
 */
constexpr int RESOLVERS_MAX = 8;
constexpr int SERVERS_MAX = MEMBERS_MAX + NAMES_SERVERS_MAX + RESOLVERS_MAX;
constexpr int POLL_MS = 100; /* between two calls of dns_request_process() */

enum server_kind { SERVER_NODE, SERVER_DDNS, SERVER_RESOLVER };

struct asked {
    enum server_kind kind;
    long long node; /* SERVER_NODE */
    struct ddns_server server;
};

/* What the loop thread finds out about the zone. */
struct plan {
    char zone[TEXT_HOST_NAME_MAX];
    bool is_known, is_answered; /* the settings have it; the nodes are authoritative */
    bool has_account, has_secret;
    struct tsig_key account;
    uint64_t n_syncs; /* changes with each `leasehold names sync` */
    unsigned n, n_resolvers;
    struct asked at[SERVERS_MAX];
};

/* --- whom to ask; on the loop thread --- */

static void add_resolver(struct plan *p, struct ip address)
{
    bool is_new = p->n_resolvers < RESOLVERS_MAX;

    for (unsigned i = p->n - p->n_resolvers; i < p->n && is_new; i++) {
        is_new = !ip_equal(p->at[i].server.address, address);
    }
    if (is_new) {
        p->at[p->n++] = (struct asked){
            .kind = SERVER_RESOLVER, .server = { .address = address, .port = DNS_PORT }
        };
        p->n_resolvers++;
    }
}

/* Adds the DNS servers in the effective options of a subnet. */
static void add_resolvers(
    struct plan *p,
    const struct option_list *subnet,
    const struct option_list *network,
    const struct option_list *global,
    bool is_ipv6)
{
    const unsigned code = is_ipv6 ? OPTION6_DNS_SERVERS : OPTION_DOMAIN_NAME_SERVERS;
    const size_t size = is_ipv6 ? IP6_SIZE : sizeof(uint32_t);
    struct chosen chosen = {};

    chosen_add_all(&chosen, *subnet);
    chosen_add_all(&chosen, *network);
    chosen_add_all(&chosen, *global);
    FOREACH(o, chosen.at, chosen.n) {
        for (size_t at = 0; o->code == code && at + size <= o->value.n; at += size) {
            add_resolver(p, ip_of_bytes(bytes_slice(o->value, at, size)));
        }
    }
}

static void add_authorities(
    struct call *call, const struct admin_sources *sources, const struct names_settings *names)
{
    struct plan *p = call->input;

    p->is_answered = names->n_servers == 0;
    p->has_account = names->account.n > 0;
    p->has_secret = p->has_account && stored_key_find(sources->store, names->account, &p->account);
    p->n_syncs = store_names_compares(sources->store);
    for (unsigned i = 0; i < names->n_servers; i++) {
        p->at[p->n++] =
            (struct asked){ .kind = SERVER_DDNS, .server = ddns_server_of(&names->servers[i]) };
    }

    const struct status *status = p->is_answered ? status_collect(sources, &call->arena) : nullptr;
    json_t *facts = status == nullptr ? nullptr : status_json(&status_shape, status);
    const struct dns_nodes nodes =
        dns_nodes_of_status(facts, network_map_settings(store_map(sources->store)));

    FOREACH(n, nodes.at, nodes.n) {
        p->at[p->n++] = (struct asked){
            .kind = SERVER_NODE,
            .node = n->node,
            .server = { .address = ip_of4(n->address), .port = n->port },
        };
    }
    json_decref(facts);
}

static bool make_plan(struct call *call, const struct admin_sources *sources)
{
    const struct settings *s = network_map_settings(store_map(sources->store));
    struct plan *p = call->input;

    for (unsigned k = 0; k < s->n_networks && p->n_resolvers < RESOLVERS_MAX; k++) {
        const struct network *n = &s->networks[k];
        const struct names_settings *names = settings_names(s, n);

        if (names == nullptr || !bytes_equal(names->zone, bytes_of_text(p->zone))) {
            continue;
        }
        if (!p->is_known) {
            add_authorities(call, sources, names);
        }
        p->is_known = true;
        for (unsigned i = 0; i < n->n_subnets; i++) {
            add_resolvers(p, &n->subnets[i].options, &n->options, &s->options, false);
        }
        for (unsigned i = 0; i < n->ipv6.n_subnets; i++) {
            add_resolvers(p, &n->ipv6.subnets[i].options, &n->ipv6.options, &s->options6, true);
        }
    }
    return false;
}

/* --- what to ask --- */

/* The name that is looked up, and the addresses of which an answer must have one. */
struct sample {
    char name[DDNS_TEXT_MAX + 8]; /* empty: the zone has none */
    unsigned n;
    struct ip addresses[SERVERS_MAX];
};

static bool keep_sample(void *data, unsigned n, const struct query_cell *cells)
{
    struct sample *sample = data;
    uint8_t octets[IP6_SIZE];
    struct writer out = writer_of(octets, sizeof octets);

    if (n == 2 && text_parse_hex(cells[1].text, &out)) {
        (void)snprintf(sample->name, sizeof sample->name, "%s", cells[0].text);
        sample->addresses[0] = ip_of_bytes(writer_done(&out));
        sample->n = 1;
    }
    return true;
}

/* Takes the zone's oldest name, which no cache has missed. A zone of the nodes that has no client
 * yet still has the name server ns1. The query scans all names if the zone has none in DNS, so it
 * waits for the query gate. Returns like query_run(), or ROWS_BUSY. */
static int choose_sample(
    const struct http_request *request,
    const struct plan *p,
    struct sample *ret_sample,
    char error[QUERY_ERROR_MAX])
{
    static const struct query_limits limits = { .rows = ROWS_MAX, .ms = ROWS_SQL_MS };
    const struct query_sink sink = { ret_sample, rows_pass_columns, keep_sample };
    char sql[256 + sizeof p->zone];

    *ret_sample = (struct sample){ .n = 0 };
    (void)snprintf(/* the zone is one of the settings, so it needs no escaping */
                   sql,
                   sizeof sql,
                   "SELECT printf('%%s.%%s', label, zone), hex(address) FROM dns_record WHERE "
                   "state = %d "
                   "AND dns IN (%d, %d) AND zone = CAST('%s' AS BLOB) ORDER BY version LIMIT 1",
                   NAME_LIVE,
                   NAME_DNS_NONE,
                   NAME_DNS_DONE,
                   p->zone);
    if (query_gate_enter(request->gate) != 0) {
        return ROWS_BUSY;
    }

    int r = query_run(request->database, sql, &limits, &sink, error);

    query_gate_leave(request->gate);
    if (ret_sample->n == 0 && p->is_answered) {
        (void)snprintf(ret_sample->name, sizeof ret_sample->name, "ns1.%s", p->zone);
        for (unsigned i = 0; i < p->n - p->n_resolvers; i++) {
            ret_sample->addresses[ret_sample->n++] = p->at[i].server.address;
        }
    }
    return r;
}

/* --- the queries --- */

struct query {
    struct ddns_message message;
    struct dns_request request;
};

static struct instant now(void)
{
    return (struct instant){ monotonic_ms() };
}

/* Sends all queries at once, so the check takes at most DNS_REQUEST_MS. */
static void run_queries(const struct plan *p, const struct sample *sample, struct query *queries)
{
    struct pollfd fds[SERVERS_MAX];
    bool is_waiting = true;

    for (unsigned i = 0; i < p->n; i++) {
        struct ddns_message *m = &queries[i].message;

        m->form = DDNS_QUERY_ADDRESS;
        m->wants_recursion = p->at[i].kind == SERVER_RESOLVER;
        m->addresses[m->n_addresses++] = sample->addresses[0];
        (void)dns_name_make(bytes_of_text(sample->name), bytes_of(nullptr, 0), &m->name);
        dns_request_begin(&queries[i].request, &p->at[i].server, m, nullptr, now());
    }
    while (is_waiting) {
        for (unsigned i = 0; i < p->n; i++) {
            const struct dns_request *r = &queries[i].request;

            fds[i] = r->is_over ? (struct pollfd){ .fd = -1 } : dns_request_pollfd(r);
        }
        (void)poll(fds, p->n, POLL_MS);
        is_waiting = false;
        for (unsigned i = 0; i < p->n; i++) {
            if (!queries[i].request.is_over) {
                dns_request_process(&queries[i].request, fds[i].revents, true, now());
            }
            is_waiting = is_waiting || !queries[i].request.is_over;
        }
    }
}

static bool is_right(const struct ddns_answer *a, const struct sample *sample)
{
    struct ip other = IP_NONE;

    (void)ip_parse(a->other, &other);
    for (unsigned i = 1; i < sample->n; i++) {
        if (ip_equal(other, sample->addresses[i])) {
            return true;
        }
    }
    return a->has_record;
}

static json_t *result_json(
    const struct asked *asked, const struct ddns_answer *a, const struct sample *sample)
{
    static const char *const kinds[] = { [SERVER_NODE] = "node",
                                         [SERVER_DDNS] = "server",
                                         [SERVER_RESOLVER] = "resolver" };
    char server[DDNS_SERVER_TEXT_MAX];
    const char *other = a->other[0] == '\0' ? nullptr : a->other;

    return JSON_OBJ(
        J_TEXT("kind", kinds[asked->kind]),
        J_VALUE("node", asked->kind == SERVER_NODE ? json_integer(asked->node) : json_null()),
        J_TEXT("server", ddns_server_format(&asked->server, server)),
        J_BOOL("ok", is_right(a, sample)),
        J_TEXT("answer", ddns_result_text(a->result)),
        J_TEXT_OR_NULL("found", a->has_record ? IP_TEXT(sample->addresses[0]) : other),
        J_NULL("next"));
}

/* --- the account --- */

/* The latest attempts with a wrong password. Any reader can ask for a check, and the dashboard does
 * so unasked, so repeating them would lock the account. */
static struct {
    pthread_mutex_t lock;
    unsigned n;

    struct {
        uint64_t attempt;
        int64_t until_ms;
    } at[4 * NAMES_SERVERS_MAX];
} rejected = { .lock = PTHREAD_MUTEX_INITIALIZER };

static uint64_t attempt_of(const struct plan *p, unsigned i)
{
    uint64_t digest = hash64(bytes_of_text(p->account.name), p->n_syncs);

    digest = hash64(bytes_of_text(p->account.secret), digest);
    return hash64(bytes_of(&p->at[i].server, sizeof p->at[i].server), digest);
}

static bool was_rejected(uint64_t attempt)
{
    bool is_found = false;

    (void)pthread_mutex_lock(&rejected.lock);
    for (unsigned i = 0; i < ARRAY_LENGTH(rejected.at); i++) {
        is_found |= rejected.at[i].attempt == attempt && monotonic_ms() < rejected.at[i].until_ms;
    }
    (void)pthread_mutex_unlock(&rejected.lock);
    return is_found;
}

static void note_rejection(uint64_t attempt)
{
    (void)pthread_mutex_lock(&rejected.lock);

    const size_t i = rejected.n++ % ARRAY_LENGTH(rejected.at);

    rejected.at[i].attempt = attempt;
    rejected.at[i].until_ms = monotonic_ms() + HANDSHAKE_WRONG_PASSWORD_MS;
    (void)pthread_mutex_unlock(&rejected.lock);
}

/* Signs in at all servers at once, which come first in the plan. */
static void check_account(const struct plan *p, json_t *results)
{
    struct handshake *handshakes[NAMES_SERVERS_MAX] = {};
    bool tries[NAMES_SERVERS_MAX] = {};
    const unsigned n = p->n - p->n_resolvers;
    const enum ddns_result untried = p->has_secret ? DDNS_BADPASSWORD : DDNS_NOKEY;
    char server[DDNS_SERVER_TEXT_MAX];

    for (unsigned i = 0; i < n; i++) {
        tries[i] = p->has_secret && !was_rejected(attempt_of(p, i));
        handshakes[i] = tries[i] ? handshake_start(&p->account, &p->at[i].server, -1) : nullptr;
    }
    for (unsigned i = 0; i < n; i++) {
        struct gss_tsig *key = nullptr;
        const enum ddns_result r = tries[i] ? handshake_end(handshakes[i], &key) : untried;

        if (tries[i] && r == DDNS_BADPASSWORD) {
            note_rejection(attempt_of(p, i));
        }
        (void)gss_tsig_unref(key);
        (void)json_array_append_new(
            results,
            JSON_OBJ(
                J_TEXT("kind", "account"),
                J_NULL("node"),
                J_TEXT("server", ddns_server_format(&p->at[i].server, server)),
                J_BOOL("ok", r == DDNS_NOERROR),
                J_TEXT("answer", ddns_result_text(r)),
                J_NULL("found"),
                J_TEXT_OR_NULL("next", r == DDNS_NOERROR ? nullptr : ddns_result_advice(r))));
    }
}

/* --- the route --- */

static void answer_check(
    const struct http_request *request, struct http_answer *answer, const struct plan *p)
{
    char error[QUERY_ERROR_MAX] = "";
    struct sample sample;
    int r = choose_sample(request, p, &sample, error);

    if (r != 0) {
        handler_query_error(answer, r, error);
        return;
    }

    struct query *queries = calloc(SERVERS_MAX, sizeof *queries);

    if (queries == nullptr) {
        return;
    }

    json_t *results = json_array();

    if (p->has_account) {
        check_account(p, results);
    }
    if (sample.n > 0) {
        run_queries(p, &sample, queries);
    }
    for (unsigned i = 0; i < p->n && sample.n > 0; i++) {
        (void)json_array_append_new(
            results, result_json(&p->at[i], &queries[i].request.answer, &sample));
    }
    free(queries);
    http_answer_json(
        answer,
        MHD_HTTP_OK,
        JSON_OBJ(
            J_TEXT_OR_NULL("name", sample.n > 0 ? sample.name : nullptr),
            J_VALUE("results", results)));
}

void api_check_zone(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { make_plan, nullptr };
    const char *zone = http_argument(request, "zone");
    struct plan wanted = {};

    if (zone == nullptr || !text_parse_domain(zone, wanted.zone)) {
        http_problem(
            answer,
            MHD_HTTP_BAD_REQUEST,
            "zone: expected a domain name like office.example",
            nullptr);
        return;
    }
    for (char *at = wanted.zone; *at != '\0'; at++) {
        *at = ascii_lower(*at);
    }

    struct call *call = handler_read(request, &task, &wanted, sizeof wanted, answer);
    struct plan *plan = call == nullptr ? nullptr : call->input;

    if (plan != nullptr && !plan->is_known) {
        http_problem(answer, MHD_HTTP_NOT_FOUND, "no network has this zone", nullptr);
    } else if (plan != nullptr) {
        answer_check(request, answer, plan);
        explicit_bzero(&plan->account, sizeof plan->account);
    }
    (void)call_free(call);
}
