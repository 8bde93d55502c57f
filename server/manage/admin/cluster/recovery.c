#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "base/array.h"
#include "base/log.h"
#include "replication/dir_file.h"
#include "replication/dir_switch.h"
#include "replication/peer/mesh.h"
#include "replication/rivals.h"
#include "server/manage/admin/cluster/roll_call.h"
#include "server/manage/admin/cluster/safe_clients.h"
#include "server/manage/admin/common/node_hosts.h"
#include "server/services/json/object.h"
#include "storage/disk_free.h"
#include "storage/settings/network6.h"
#include "storage/state/recluster.h"

/* /v1/recovery: checks whether this node may replace its cluster, and has the process do it. */

constexpr int MEGABYTE = 1000 * 1000;
constexpr int SCRATCH_WAL = 6 * MEGABYTE; /* of the temporary database that the recovery builds */

struct recovery_input {
    bool is_wanted, is_for_now;
    unsigned n_off; /* 0: the request names no nodes */
    uint32_t off[MEMBERS_MAX];
    char author[HTTP_AUTHOR_MAX];
    struct instant called_at; /* the beginning of its roll call */
};

/* ---- Obstacles; each function returns true if it has written one to call->detail */

[[gnu::format(printf, 2, 3)]] static bool object(struct call *call, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    (void)vsnprintf(call->detail, sizeof call->detail, format, args);
    va_end(args);
    return true;
}

/* Gets the directory whose files a fenced node would recover. Returns false if there is none. */
static bool find_kept(const struct admin_sources *sources, char ret_path[PATH_MAX])
{
    return replica_is_fenced(sources->replica) &&
           dir_switch_last_kept(node_text(sources->config->data), ret_path);
}

static bool lacks_cluster(struct call *call, const struct admin_sources *sources)
{
    char kept[PATH_MAX];

    if (replica_is_fenced(sources->replica)) {
        return !find_kept(sources, kept) &&
               object(
                   call,
                   "the data of this node in replaced-* is gone; on the recovered cluster, run "
                   "leasehold node rejoin %u; if that is lost, recover another node, or restore a "
                   "backup",
                   sources->config->node);
    }
    return store_cluster_id(sources->store) == 0 && !replica_has_log(sources->replica) &&
           !replica_stands_back(sources->replica) &&
           object(call, "this node has no data of a cluster; recover another, or restore a backup");
}

/* Objects to @node if it runs but is refused, unless it is known to serve nobody. */
static bool is_refused(struct call *call, const struct admin_sources *sources, uint32_t node)
{
    bool is_refusal = false;
    const char *trouble = mesh_diagnosis(sources->mesh, node, &is_refusal);
    char name[NODE_NAME_MAX];

    if (!is_refusal || mesh_peer_lacks_settings(sources->mesh, node) ||
        replica_knows_standing_back(sources->replica, node)) {
        return false;
    }
    (void)node_name_now(sources, node, name);
    if (replica_is_fenced(sources->replica) || replica_stands_back(sources->replica)) {
        return object(
            call,
            "%s runs, in another cluster; recover that node if it has no quorum, and run there: "
            "leasehold node rejoin %u; or stop all nodes of that cluster, to give up its data",
            name,
            sources->config->node);
    }
    return object(call, "%s runs; stop it, or repair the connection: %s", name, trouble);
}

static bool has_better_peer(struct call *call, const struct admin_sources *sources)
{
    const struct recovery_input *input = call->input;
    struct replica_peer peers[MEMBERS_MAX];
    const unsigned n = replica_peers(sources->replica, peers);
    const uint32_t rival = replica_stands_back_for(sources->replica).node;
    uint64_t own_index = 0;
    char name[NODE_NAME_MAX];

    for (unsigned i = 0; i < n; i++) {
        own_index = peers[i].is_self ? peers[i].stored_index : own_index;
    }
    FOREACH(p, peers, n) {
        if (p->is_self) {
            continue;
        }
        (void)node_name_now(sources, p->node, name);
        if (p->is_fresh && p->has_majority) {
            return object(call, "%s has quorum; repair this node's network instead", name);
        }
        if (p->is_fresh && p->stored_index > own_index) {
            return object(call, "%s runs, and has newer leases; recover that one", name);
        }
        if (!p->is_fresh && (is_refused(call, sources, p->node) ||
                             roll_call_objects(call, sources, p->node, input->called_at))) {
            return true;
        }
    }
    return rival != 0 && is_refused(call, sources, rival);
}

/* Objects unless the unreachable voters are those that the request takes for off. */
static bool has_changed(struct call *call, const struct admin_sources *sources)
{
    const struct recovery_input *input = call->input;
    struct replica_peer peers[MEMBERS_MAX];
    const unsigned n = replica_peers(sources->replica, peers);
    unsigned n_known = 0;
    char name[NODE_NAME_MAX];

    for (const struct replica_peer *p = peers; input->n_off > 0 && p < peers + n; p++) {
        const bool is_lost = p->role == MEMBER_VOTER && !p->is_self && !p->is_fresh;
        bool is_named = false;

        for (unsigned i = 0; i < input->n_off; i++) {
            is_named |= input->off[i] == p->node;
        }
        if (is_named != is_lost) {
            return object(
                call,
                "%s is %s; look at the nodes again",
                node_name_now(sources, p->node, name),
                is_lost ? "unreachable too" : "no unreachable voter now");
        }
        n_known += is_named;
    }
    return n_known != input->n_off && object(call, "`off` has a node that is no member, or twice");
}

static uint64_t database_size(const struct admin_sources *sources)
{
    char kept[PATH_MAX], path[PATH_MAX];
    const bool is_kept = find_kept(sources, kept) && dir_path(kept, "leases.db", path);
    struct stat s;

    return stat(is_kept ? path : sources->database, &s) == 0 ? (uint64_t)s.st_size : 0;
}

static bool lacks_space(struct call *call, const struct admin_sources *sources)
{
    const uint64_t needed = database_size(sources) + SCRATCH_WAL;
    const uint64_t n_free = disk_free_bytes(sources->database);

    if (!replica_has_space(sources->replica)) {
        return object(
            call,
            "the disk of the data directory is nearly full; free some space, or restart the node "
            "to have it delete old lease history");
    }
    return n_free < needed &&
           object(
               call,
               "the disk of the data directory is nearly full; free another %llu MB",
               (unsigned long long)((needed - n_free) / MEGABYTE) + 1);
}

/* Also true just after quorum is lost, until the node notes that its peers are silent. */
static bool is_too_early(const struct admin_sources *sources)
{
    const int64_t alone_ms = replica_alone_ms(sources->replica);

    return alone_ms < 0 ? !replica_has_majority(sources->replica) : alone_ms < REPLICA_ALONE_MS;
}

static bool has_obstacle(struct call *call, const struct admin_sources *sources)
{
    if (sources->recovery == nullptr) {
        return object(call, "this process cannot restart itself");
    }
    if (lacks_cluster(call, sources)) {
        return true;
    }
    if (replica_awaits_operator(sources->replica)) {
        return object(call, "the data of this node may be old; leasehold status says what to do");
    }
    if (replica_alone_ms(sources->replica) < 0) {
        return object(
            call, "this node reaches a majority of its cluster, so there is nothing to recover");
    }
    if (is_too_early(sources)) {
        return object(call, "this node is still looking for the others; try again in 5 seconds");
    }
    return has_changed(call, sources) || has_better_peer(call, sources) ||
           lacks_space(call, sources);
}

/* ---- The description */

static json_t *json_instant(struct instant t)
{
    char text[INSTANT_TEXT_MAX];

    return json_string(instant_format(t, text));
}

/* Describes the last recovery of @l. With @s, lists only the nodes that are still absent there. */
static json_t *describe(const struct lineage *l, const struct store *s, struct instant now)
{
    const struct lineage_recovery *last = lineage_last(l);
    json_t *absent = nullptr;

    if (last == nullptr) {
        return json_null();
    }
    absent = json_array();
    FOREACH(f, l->nodes, l->n_nodes) {
        if (s == nullptr ? f->node != last->survivor : lineage_is_absent(s, f)) {
            (void)json_array_append_new(
                absent, JSON_OBJ(J_INT("node", f->node), J_TEXT("address", f->address)));
        }
    }
    return JSON_OBJ(
        J_INT("number", last->number),
        J_INT("node", last->survivor),
        J_VALUE("window_from", json_instant(last->window_from)),
        J_VALUE("window_until", json_instant(last->window_until)),
        J_INT(
            "window_s",
            (json_int_t)instant_seconds_until(last->window_until, last->window_from).value),
        J_INT("probes_s", (json_int_t)instant_seconds_until(last->probes_until, now).value),
        J_VALUE("absent", absent));
}

/* Returns null if the database is lost or was moved aside: only the recovery reads other files. */
static json_t *describe_next(const struct admin_sources *sources)
{
    const struct store *s = sources->store;
    struct lineage next;

    if (store_cluster_id(s) == 0) {
        return json_null();
    }
    recluster_plan(
        s, sources->config->node, (struct instant){ (int64_t)time(nullptr) * 1000 }, &next);
    return describe(&next, nullptr, store_cluster_time(s));
}

static bool read_state(struct call *call, const struct admin_sources *sources)
{
    const struct store *s = sources->store;
    const struct recovery_input *input = call->input;
    const bool is_blocked = has_obstacle(call, sources);
    json_t *safe = is_blocked ? json_array() : safe_clients_list(sources);
    char kept[PATH_MAX];

    if (input->is_wanted && !is_blocked) {
        sources->recovery->is_requested = true;
        sources->recovery->is_for_now = input->is_for_now;
        memcpy(sources->recovery->author, input->author, sizeof input->author);
    }
    call->json = JSON_OBJ(
        J_TEXT_OR_NULL("obstacle", is_blocked ? call->detail : nullptr),
        J_BOOL("too_early", is_too_early(sources)),
        J_BOOL("under_way", sources->recovery != nullptr && sources->recovery->is_requested),
        J_BOOL("raises_level", store_cluster_id(s) != 0 && !store_has(s, FEATURE_RECOVERY)),
        J_BOOL("ipv6", network_map_has_ipv6(store_map(s))),
        J_TEXT_OR_NULL("kept", find_kept(sources, kept) ? strrchr(kept, '/') + 1 : nullptr),
        J_BOOL("stands_back", replica_stands_back(sources->replica)),
        J_VALUE("safe_clients", safe),
        J_VALUE("risk", safe_clients_describe(safe)),
        J_VALUE("next", describe_next(sources)),
        J_VALUE("last", describe(store_lineage(s), s, replica_cluster_time(sources->replica))));
    return true;
}

/* The audit log gets the request only if the recovery succeeds. */
static void log_author(const char *author)
{
    char text[LOG_TEXT_MAX];

    (void)log_sentence(bytes_of_text(author), text, sizeof text);
    log_warning("recovery-requested", "author=\"%s\"", text);
}

/* Reads a list of nodes like "2,3", if there is one. Returns false if it is malformed. */
static bool read_off(const char *text, struct recovery_input *input)
{
    for (const char *at = text; at != nullptr;) {
        const size_t n = strspn(at, "0123456789");

        if (n == 0 || n > 10 || (at[n] != ',' && at[n] != '\0') || input->n_off == MEMBERS_MAX ||
            strtoull(at, nullptr, 10) > UINT32_MAX) {
            return false;
        }
        input->off[input->n_off++] = (uint32_t)strtoull(at, nullptr, 10);
        at = at[n] == ',' ? at + n + 1 : nullptr;
    }
    return true;
}

static void answer_state(
    const struct http_request *request, struct http_answer *answer, bool is_wanted)
{
    static const struct call_task task = { read_state, nullptr };
    struct recovery_input input = {
        .is_wanted = is_wanted,
        .is_for_now = json_is_true(json_object_get(request->object, "for_now")),
    };

    if (!read_off(json_string_value(json_object_get(request->object, "off")), &input)) {
        http_problem(
            answer, MHD_HTTP_BAD_REQUEST, "off: expected numbers of nodes, like 2,3", nullptr);
        return;
    }
    (void)http_author(request, input.author);
    if (!roll_call_run(request, 0, &input.called_at, answer)) {
        return;
    }

    struct call *call = handler_read(request, &task, &input, sizeof input, answer);

    if (call != nullptr && is_wanted && call->detail[0] != '\0') {
        http_problem(answer, MHD_HTTP_CONFLICT, call->detail, nullptr);
    } else if (call != nullptr) {
        if (is_wanted) {
            log_author(input.author);
        }
        http_answer_json(answer, MHD_HTTP_OK, json_incref(call->json));
    }
    (void)call_free(call);
}

void api_get_recovery(const struct http_request *request, struct http_answer *answer)
{
    answer_state(request, answer, false);
}

void api_recover(const struct http_request *request, struct http_answer *answer)
{
    if (!json_is_true(json_object_get(request->object, "others_are_off"))) {
        http_problem(
            answer,
            MHD_HTTP_BAD_REQUEST,
            "others_are_off: expected true, to confirm that no other node of the cluster runs",
            nullptr);
        return;
    }
    answer_state(request, answer, true);
}
