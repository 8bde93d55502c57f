#include "server/app/app.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/err.h"
#include "base/event.h"
#include "base/log.h"
#include "base/own.h"
#include "base/platform.h"
#include "base/priority.h"
#include "replication/data_dir.h"
#include "replication/wall.h"
#include "server/app/first_start.h"
#include "server/app/installation.h"
#include "server/app/journal.h"
#include "server/app/notify.h"
#include "server/app/privileges.h"
#include "server/app/process.h"
#include "server/app/state.h"
#include "server/config/node_home.h"
#include "server/config/node_https.h"
#include "server/config/read_file.h"
#include "server/dhcp/exchange/report.h"
#include "server/dhcp/io/host.h"
#include "storage/db/query.h"
#include "storage/db/set_aside.h"

constexpr int TICK_MS = LINK_REFRESH_MS;
constexpr int STOP_MIN_MS = 300; /* time for the peers to learn that this node is draining */
constexpr int STOP_MAX_MS = 1500;

/* ---- Callbacks between the components */

struct instant app_monotonic(void *data)
{
    return turn_clock_monotonic(&((struct app *)data)->clock);
}

int app_propose(void *data, struct proposal *p, const struct command *c, unsigned timeout_ms)
{
    return replica_propose(host_replica(((struct app *)data)->host), p, c, timeout_ms);
}

struct instant app_cluster_time(void *data)
{
    return replica_cluster_time(host_replica(((struct app *)data)->host));
}

struct instant app_wall(void *data)
{
    return turn_clock_wall(&((struct app *)data)->clock);
}

void app_read_clocks(void *data)
{
    turn_clock_read(&((struct app *)data)->clock);
}

[[gnu::noreturn]] static void restart(void *data)
{
    app_service_stop(data); /* the next start may have no links to remove the address from */
    app_collisions_save(data);
    app_events_save(data);
    process_restart(nullptr);
}

static void receive(void *data, const struct arrival *arrival, struct bytes datagram)
{
    exchanges_receive(((struct app *)data)->exchanges, arrival, datagram);
}

static void flush(void *data)
{
    struct app *a = data;

    udp_flush(a->udp);
    if (a->udp6 != nullptr) {
        udp6_flush(a->udp6);
    }
    app_load_turn(a);
}

/* Passes a captured server reply to rogue server detection,
 * if this node serves clients on the link. */
static void on_server_reply(
    void *data,
    unsigned index,
    const struct hardware *from,
    const struct frame_ends *ends,
    struct bytes datagram)
{
    const struct app *a = data;
    const struct node_config *c = &a->file->value;

    for (unsigned i = 0; i < c->n_links; i++) {
        struct udp_link_status link = udp_link_status(a->udp, i);
        const struct arrival arrival = {
            .link = i,
            .network = c->links[i].network,
            .local = link.local,
            .source = ends->source,
            .source_port = ends->source_port,
            .destination = ends->destination,
        };

        if (udp_link_state(a->udp, i)->index == index && !link.relays_only) {
            exchanges_check_reply(a->exchanges, &arrival, from, datagram);
        }
    }
}

static bool is_of_network(void *data, struct bytes network, struct ip4 address)
{
    const struct network *n = network_map_by_name(store_map(((struct app *)data)->store), network);

    for (unsigned i = 0; n != nullptr && i < n->n_subnets; i++) {
        if (ip4_prefix_contains(n->subnets[i].prefix, address)) {
            return true;
        }
    }
    return false;
}

static bool is_service_address(void *data, struct ip4 address)
{
    return app_is_service_address(data, address);
}

static unsigned own_networks(void *data, struct network_status networks[NETWORKS_MAX])
{
    struct app *a = data;
    const struct node_config *c = &a->file->value;
    struct network_status *next = networks;

    for (unsigned i = 0; i < c->n_links; i++) {
        struct udp_link_status link = udp_link_status(a->udp, i);

        if (node_link_is_vacant(&c->links[i])) {
            continue;
        }
        *next = (struct network_status){
            .network = c->links[i].network,
            .link_up = link.is_up,
            .socket_open = link.is_open && !link.relays_only,
            .relays_only = link.is_open && link.relays_only,
            .draining = a->is_stopping,
            .server_id = link.local,
            .n_other_ids = link.n_others,
        };
        memcpy(next->other_ids, link.others, link.n_others * sizeof *link.others);
        app_ipv6_describe(a, i, next);
        app_service_describe(a, i, next);
        if (a->exchanges != nullptr) { /* the host is opened first */
            exchanges_describe(a->exchanges, next);
        }
        next++;
    }
    return (unsigned)(next - networks);
}

static void gossip_fill(void *data, struct gossip *ret_gossip)
{
    struct app *a = data;

    if (a->exchanges != nullptr) {
        exchanges_gossip_fill(a->exchanges, ret_gossip);
        app_addresses_gossip_fill(a, ret_gossip);
        ddns_gossip_fill(a->ddns, ret_gossip);
    }
    if (a->nameserver != nullptr) {
        nameserver_gossip_fill(a->nameserver, ret_gossip);
    }
    app_collisions_gossip_fill(a, ret_gossip);
    ret_gossip->receivers = a->receivers_digest;
    ret_gossip->backup_saved_ms = a->backup.saved_ms;
    ret_gossip->backup_failed = a->backup.error != nullptr;
    ret_gossip->has_backup_timer = a->profile.has_backup_timer;
    ret_gossip->host_name = bytes_of_text(a->profile.name);
    ret_gossip->installation = a->profile.installation;
    ret_gossip->notify_marks = board_own_marks(&a->board, app_monotonic(a).ms);
    ret_gossip->is_stopping = a->is_stopping;
}

static void gossip_received(void *data, uint32_t node, const struct gossip *gossip)
{
    struct app *a = data;

    if (a->exchanges != nullptr) {
        exchanges_gossip_received(a->exchanges, node, gossip);
        app_addresses_gossip_received(a, node, gossip);
        ddns_gossip_received(a->ddns, node, gossip);
    }
    if (a->nameserver != nullptr) {
        nameserver_gossip_received(a->nameserver, gossip);
    }
    board_put_peer(&a->board, node, gossip->notify_marks, app_monotonic(a).ms);
}

static bool denies_claim(void *data, const struct peer_claim *q)
{
    const struct app *a = data;

    return a->exchanges != nullptr && exchanges_denies_claim(a->exchanges, q);
}

/* ---- Shutdown and signals */

/* Commits the open transaction and exits. Nothing else needs flushing: the Raft log has it all. */
[[noreturn]] static void finish(struct app *a)
{
    int r = 0;

    udp_drain(a->udp);
    if (a->udp6 != nullptr) {
        udp6_drain(a->udp6);
    }
    app_events_save(a);
    host_end_run(a->host);
    r = store_commit(a->store); /* first, because the other threads may be waiting for it */
    a->admin = admin_free(a->admin);
    a->hooks = hooks_free(a->hooks);
    log_info(
        "stopped",
        "node=%u index=%llu",
        a->file->value.node,
        (unsigned long long)store_applied_index(a->store));
    data_dir_restore_owner(node_text(a->file->value.data));
    if (a->restarts && r == 0) {
        process_restart(nullptr);
    }
    _exit(r == 0 ? APP_STOPPED : APP_INTERNAL);
}

static void stop_tick(struct app *a)
{
    int64_t passed = app_monotonic(a).ms - a->stop_began.ms;
    bool can_step_down = replica_step_down(host_replica(a->host));
    bool is_done = passed >= STOP_MIN_MS && exchanges_is_quiet(a->exchanges) && !can_step_down &&
                   !replica_is_signing_off(host_replica(a->host));

    if (is_done || passed >= STOP_MAX_MS) {
        finish(a);
    }
}

static void begin_stop(struct app *a)
{
    a->is_stopping = true;
    a->stop_began = app_monotonic(a);
    app_service_stop(a);
    app_routers_stop(a);
    replica_send_status(host_replica(a->host)); /* so that the peers fail over at once */
    udp_stop(a->udp);
    if (a->udp6 != nullptr) {
        udp6_stop(a->udp6);
    }
    (void)replica_step_down(host_replica(a->host));
}

void app_restart(struct app *a)
{
    a->restarts = true;
    begin_stop(a);
}

static void on_signal(uv_signal_t *handle, int number)
{
    struct app *a = handle->data;

    a->restarts = false;
    if (a->is_stopping) {
        finish(a); /* a second signal stops at once */
    }
    log_info("stopping", "signal=%d", number);
    begin_stop(a);
}

/* SIGHUP reloads what may change without a restart: the certificates and the TSIG keys. */
static void on_hangup(uv_signal_t *handle, int)
{
    struct app *a = handle->data;

    host_reload(a->host);
    ddns_reload(a->ddns);
}

static void tick_components(struct app *a)
{
    udp_refresh(a->udp);
    app_load_tick(a);
    app_links_tick(a);
    app_ipv6_tick(a);
    app_routers_tick(a);
    app_addresses_tick(a);
    app_conflicts_tick(a);
    app_networks_tick(a);
    app_evidence_tick(a);
    app_settings_tick(a);
    app_backup_tick(a);
    app_auto_tls_tick(a);
    event_log_tick(a->event_log);
    hooks_tick(a->hooks);
    nameserver_tick(a->nameserver);
    ddns_tick(a->ddns);
    admin_tick(a->admin);
    app_side_services_tick(a);
    exchanges_tick(a->exchanges);
    name_transfer_tick(a->name_transfer);
    app_spare_probe_tick(a);
    app_recover_tick(a);
    app_collisions_tick(a);
    app_own_address_tick(a);
}

/* Serves as host_ops.tick. The components get the first tick in each period of TICK_MS. */
static bool tick(void *data)
{
    struct app *a = data;
    const uint64_t now = uv_now(&a->loop);

    if (a->is_stopping) {
        exchanges_record(a->exchanges);
        stop_tick(a);
        return true;
    }

    const bool has_service_address = app_service_tick(a);

    if (now >= a->tick_at) {
        a->tick_at = (now - a->tick_at < TICK_MS ? a->tick_at : now) + TICK_MS;
        tick_components(a);
    }
    return has_service_address || a->is_stopping || !exchanges_is_quiet(a->exchanges);
}

/* ---- Startup */

int app_read_config(const struct app *a, struct node_file **ret_file)
{
    struct config_problems *problems = calloc(1, sizeof *problems);
    uint8_t *text = nullptr;
    size_t n = 0;
    int r = problems == nullptr ? ERR_NOMEM
                                : config_read_text(a->config_path, CONFIG_TEXT_MAX, &text, &n);

    if (r > 0) {
        (void)fprintf(
            stderr, "leasehold: %s: %s\n", a->config_path, config_read_error(r, CONFIG_TEXT_MAX));
    } else if (r == 0) {
        r = node_file_parse(bytes_of(text, n), problems, ret_file);
    }
    for (unsigned i = 0; problems != nullptr && i < problems_kept(problems); i++) {
        char line[PROBLEM_LINE_MAX];

        (void)fprintf(stderr, "%s\n", problem_format(&problems->list[i], a->config_path, line));
    }
    if (r > 0 && node_home_hidden_by(a->config_path) != nullptr) {
        (void)fprintf(stderr, "leasehold: %s\n", node_home_hidden_by(a->config_path));
    }
    free(text);
    free(problems);
    return r == 0 ? 0 : r < 0 ? APP_INTERNAL : APP_REFUSED;
}

bool app_is_witness(const struct app *a)
{
    return node_is_witness(&a->file->value);
}

static int check_kernel(void)
{
    const char *problem = platform_kernel_problem();

    if (problem != nullptr) {
        log_error("kernel", "reason=\"%s\"", problem);
    }
    return problem == nullptr ? 0 : APP_REFUSED;
}

static int refuse_store(const char *path, int outcome)
{
    log_error("database", "path=%s reason=\"%s\"", path, store_open_reason(outcome));
    return outcome > 0 ? APP_REFUSED : APP_INTERNAL;
}

/* If the identity agrees with node.yaml, the database is wrong, and the log rebuilds it. */
static bool is_database_damaged(const struct node_config *c, int outcome)
{
    struct identity id;

    return (outcome == STORE_OTHER_CLUSTER || outcome == STORE_NOT_A_DATABASE ||
            outcome == ERR_CORRUPT) &&
           identity_read(node_text(c->data), &id) == 0 && id.is_formed && id.node == c->node &&
           strcmp(id.cluster, node_text(c->cluster)) == 0;
}

static int open_store(struct app *a)
{
    const struct node_config *c = &a->file->value;
    const struct store_options options = {
        .path = a->database,
        .cluster = node_text(c->cluster),
        .node = c->node,
    };

    if (mkdir(node_text(c->data), 0750) != 0 && errno != EEXIST) {
        log_error("data-folder", "path=%s reason=\"%s\"", node_text(c->data), strerror(errno));
        return APP_REFUSED;
    }
    (void)snprintf(a->database, sizeof a->database, "%s/leases.db", node_text(c->data));

    int r = store_open(&a->store, &options, &a->is_rebuilt);

    if (is_database_damaged(c, r) && set_aside_mark(a->database, store_open_reason(r)) == 0) {
        r = store_open(&a->store, &options, &a->is_rebuilt);
    }
    if (r != 0) {
        a->trouble = r == STORE_OTHER_CLUSTER ? TROUBLE_NODE_FILE : TROUBLE_NONE;
        return refuse_store(a->database, r);
    }
    a->settings_version = network_map_version(store_map(a->store));
    a->began_empty = store_applied_index(a->store) == 0;
    return 0;
}

static int open_udp(struct app *a)
{
    const struct node_config *c = &a->file->value;
    struct udp_link links[NETWORKS_MAX] = {};
    const struct udp_ops ops = {
        .data = a,
        .receive = receive,
        .monotonic = app_monotonic,
        .wall = app_wall,
        .read_clocks = app_read_clocks,
        .is_of_network = is_of_network,
        .is_service_address = is_service_address,
        .is_for_all = app_link_is_for_all,
        .is_ipv6_only = app_link_is_ipv6_only,
        .has_route = app_link_has_route,
        .blocked = app_evidence_blocked,
    };

    for (unsigned i = 0; i < c->n_links; i++) {
        memcpy(links[i].interface, c->links[i].interface.at, c->links[i].interface.n);
        links[i].network = c->links[i].network;
    }

    int r = udp_new(&a->udp, &a->loop, app_is_witness(a) ? nullptr : links, c->n_links, &ops);

    return r == 0 ? 0 : r == ERR_IO ? APP_REFUSED : APP_INTERNAL;
}

void app_list_members(const struct app *a, struct replica_member members[MEMBERS_MAX])
{
    const struct node_config *c = &a->file->value;

    for (unsigned i = 0; i < c->n_members; i++) {
        struct replica_member *m = &members[i];

        *m = (struct replica_member){ .id = c->members[i].id };
        (void)snprintf(m->address, sizeof m->address, "%s", node_text(c->members[i].address));
    }
}

static int open_host(struct app *a)
{
    const struct node_config *c = &a->file->value;
    struct host_config config = {
        .loop = &a->loop,
        .clock = &a->clock,
        .dir = node_text(c->data),
        .listen = node_text(c->listen),
        .replica = { .node = c->node,
                    .n_members = c->n_members,
                    .joins = c->joins,
                    .is_witness = node_is_witness(c) },
    };
    const struct tls_config tls = {
        .ca = node_text(c->tls.ca),
        .certificate = node_text(c->tls.certificate),
        .key = node_text(c->tls.key),
        .crl = c->tls.crl.n == 0 ? nullptr : node_text(c->tls.crl),
    };
    const struct host_ops ops = {
        .data = a,
        .own_networks = own_networks,
        .gossip_fill = gossip_fill,
        .gossip_received = gossip_received,
        .denies_claim = denies_claim,
        .wake = app_wake_for_peer,
        .fatal = app_fatal,
        .tick = tick,
        .flush = flush,
        .restart = restart,
    };

    config.tls = c->is_plain ? nullptr : &tls;
    a->https = node_https_advertised(c, host_main_address());
    config.replica.https = a->https;

    (void)snprintf(
        config.replica.cluster, sizeof config.replica.cluster, "%s", node_text(c->cluster));
    app_list_members(a, config.replica.members);
    config.replica.asks_members = true;
    config.replica.partner_wait_ms = c->partner_wait_ms;
    app_auto_tls_configure(a, &config);
    a->profile.installation = installation_detect();
    exchanges_log_renewals_at(installation_has_short_log() ? LOG_DEBUG : LOG_INFO);
    (void)gethostname(a->profile.name, sizeof a->profile.name - 1);

    int r = host_open(&a->host, &config, &ops, a->store);

    a->may_wait = a->may_wait && r != ERR_CORRUPT; /* the log is aside, and the next start works */
    a->trouble = r == HOST_BAD_IDENTITY ? TROUBLE_IDENTITY
                 : r == HOST_BAD_LOG    ? TROUBLE_LOG
                                        : TROUBLE_NONE;
    return r == 0 ? 0 : r > 0 || r == ERR_CONFIG ? APP_REFUSED : APP_INTERNAL;
}

static bool is_ready(void *data)
{
    const struct replica *r = host_replica(((struct app *)data)->host);

    return replica_has_majority(r) && replica_is_caught_up(r);
}

static const struct wall *wall_periods(void *data)
{
    return store_wall(((struct app *)data)->store);
}

static bool is_step_due(void *data)
{
    return wall_is_step_due(host_replica(((struct app *)data)->host));
}

/* Events raised before this step reach only this node's journal, not the cluster's event list. */
static int open_event_log(struct app *a)
{
    const struct event_log_ops ops = { .data = a,
                                       .is_ready = is_ready,
                                       .propose = app_propose,
                                       .cluster_time = app_cluster_time,
                                       .monotonic = app_monotonic,
                                       .wall = wall_periods,
                                       .is_step_due = is_step_due,
                                       .earliest = store_cluster_time(a->store) };

    if (event_log_new(&a->event_log, &ops) != 0) {
        return APP_INTERNAL;
    }
    app_events_resume(a);
    if (a->is_rebuilt) {
        event_raise(EVENT_DATABASE_REBUILT, "node=%u", a->file->value.node);
    }
    app_recover_report(a);
    app_collisions_report(a);
    return 0;
}

static int open_hooks(struct app *a)
{
    const struct hooks_config config = {
        .hook = &a->file->value.hook,
        .database = a->database,
        .cluster = node_text(a->file->value.cluster),
        .replica = host_replica(a->host),
        .store = a->store,
        .data = a,
        .monotonic = app_monotonic,
    };

    return hooks_new(&a->hooks, &config) == 0 ? 0 : APP_INTERNAL;
}

const char *app_watch_servers(struct app *a)
{
    const struct watch_ops ops = { .data = a,
                                   .received = on_server_reply,
                                   .dropped = app_count_invalid_packet };

    return app_is_witness(a) || watch_new(&a->watch, &a->loop, &ops) == 0 ? nullptr
                                                                          : strerror(errno);
}

static int open_admin(struct app *a)
{
    const struct admin_sources sources = {
        .config = &a->file->value,
        .config_path = a->config_path,
        .https = a->https,
        .database = a->database,
        .store = a->store,
        .replica = host_replica(a->host),
        .host = a->host,
        .mesh = host_mesh(a->host),
        .udp = a->udp,
        .udp6 = &a->udp6,
        .exchanges = a->exchanges,
        .reach = app_reach(a),
        .event_log = a->event_log,
        .hooks = a->hooks,
        .board = &a->board,
        .nameserver = a->nameserver,
        .ddns = a->ddns,
        .routes = a->routes,
        .advertisements = a->advertisements,
        .named_prefixes = a->named_prefixes,
        .leasequery = a->leasequery,
        .forecast = &a->forecast,
        .peer_addresses = &a->peer_addresses,
        .backup_error = &a->backup.error,
        .settings_are_coming = &a->first.is_coming,
        .recovery = &a->recovery,
        .joining = a->joining,
    };

    query_keep_connection(a->database); /* before open_host(), it would prevent store_compact() */
    if (admin_new(&a->admin, &a->loop, &sources) != 0) {
        log_error("no-api", "reason=\"%s\"", err_str(ERR_NOMEM));
        return APP_INTERNAL;
    }
    return 0;
}

/* Until this step a signal simply ends the process, which loses nothing. */
static int start_loop(struct app *a)
{
    a->terminate.data = a;
    a->interrupt.data = a;
    a->hangup.data = a;
    if (uv_signal_init(&a->loop, &a->terminate) != 0 ||
        uv_signal_init(&a->loop, &a->interrupt) != 0 || uv_signal_init(&a->loop, &a->hangup) != 0 ||
        app_load_open(a) != 0 || uv_signal_start(&a->terminate, on_signal, SIGTERM) != 0 ||
        uv_signal_start(&a->interrupt, on_signal, SIGINT) != 0 ||
        uv_signal_start(&a->hangup, on_hangup, SIGHUP) != 0) {
        log_error("no-loop", "reason=\"%s\"", strerror(errno));
        return APP_INTERNAL;
    }
    return 0;
}

/* Runs the startup steps in order. The first that fails logs why. Returns 0 or an app_exit. */
static int build(struct app *a)
{
    int (*const steps[])(struct app *) = {
        app_own_address_open,
        app_recover_open,
        app_started_check,
        open_store,
        app_settings_open,
        app_links_open,
        open_udp,
        app_conflicts_open,
        app_auto_tls_open,
        open_host,
        app_started_record,
        app_auto_tls_start,
        open_event_log,
        open_hooks,
        app_ddns_open,
        app_exchanges_open,
        app_nameserver_open,
        app_routers_open,
        app_service_open,
        app_name_transfer_open,
        app_backup_open,
        open_admin,
        app_side_services_open,
        start_loop,
        app_reset_link_open,
    };

    privileges_limit(&a->file->value);

    int exit = uv_loop_init(&a->loop) == 0 ? 0 : APP_INTERNAL;

    turn_clock_init(&a->clock, &a->loop);
    a->receivers_digest = node_notify_digest(&a->file->value.notify) | 1;
    for (unsigned i = 0; i < ARRAY_LENGTH(steps) && exit == 0; i++) {
        exit = steps[i](a);
    }
    return exit;
}

/* Reads node.yaml, checks the kernel, and builds the components. Returns 0 or the exit code. */
static int configure_and_build(struct app *a)
{
    int exit = app_read_config(a, &a->file);

    a->trouble = exit == APP_REFUSED ? TROUBLE_NODE_FILE : TROUBLE_NONE;
    app_note_start(a);
    if (exit != 0) {
        return exit;
    }
    exit = check_kernel();
    if (exit != 0) {
        return exit;
    }
    return build(a);
}

int app_serve(const char *config_path)
{
    static struct app a; /* lives as long as the process, and is never freed */

    process_prepare();
    if (journal_is_stderr() && !journal_begin(JOURNAL_PATH)) {
        log_warning("no-journal", "path=%s next=\"the log is on standard error\"", JOURNAL_PATH);
    }
    a.config_path = first_start_find_config(config_path);
    if (a.config_path == nullptr) {
        return APP_REFUSED;
    }
    a.is_of_setup = config_path == nullptr && strcmp(a.config_path, NODE_HOME_FILE) == 0;

    const int exit = configure_and_build(&a);

    if (exit != 0) {
        app_cannot_serve(&a);
        return exit;
    }
    log_info(
        "started",
        "node=%u cluster=%s index=%llu settings=%llu socket=%s",
        a.file->value.node,
        node_text(a.file->value.cluster),
        (unsigned long long)store_applied_index(a.store),
        (unsigned long long)a.settings_version,
        node_text(a.file->value.socket));
    app_trim_worker_stacks(&a);
    notify_ready();
    priority_set_loop();
    (void)uv_run(&a.loop, UV_RUN_DEFAULT);
    return APP_INTERNAL; /* not reached normally: finish() exits */
}
