#include "server/services/dns/update/ddns.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/err.h"
#include "base/log.h"
#include "base/monotonic.h"
#include "server/services/dns/update/confirmer.h"
#include "server/services/dns/update/kerberos.h"
#include "server/services/dns/update/known_targets.h"
#include "server/services/dns/update/stored_keys.h"
#include "storage/settings/names.h"
#include "storage/store_names.h"

constexpr int STEP_MS = 50;
constexpr int SOON_MS = 2; /* batches the rows of log entries that arrive close together */
/* a leader without contact to a quorum for this long stops sending */
constexpr int ALONE_MS = 1000;
constexpr int SCAN_ROWS = 500;         /* rows per step of a table scan: about a millisecond */
constexpr int SEND_BATCH_ROWS = 20000; /* the scan pauses while this many wait for the thread */

/* The lease time assumed for a reservation without a lease. It gives the shortest usual TTL. */
#define NO_LEASE ((struct seconds){ 1800 })

struct ddns {
    struct ddns_config config;
    uv_timer_t timer;
    bool is_soon;
    struct tsig_keys keys; /* of the file and of the cluster */
    struct secret_watch watch;
    uint64_t keys_revision; /* of the cluster's keys */
    bool are_keys_stale;
    struct notices notices;
    struct ddns_counters counters;

    uint64_t map_revision;
    struct known_targets known;
    struct abandoned abandoned;         /* not reported yet */
    const struct ddns_target **targets; /* of the active settings */
    size_t targets_capacity;
    unsigned n_targets;

    struct ddns_thread *thread;
    struct ddns_input *input; /* not handed to the thread yet */
    uint64_t epoch, n_epochs; /* `epoch` is 0 unless this node sends updates */
    uint64_t term, n_compares;
    bool is_broken; /* out of memory: start a new epoch */
    bool is_scanning, has_started;
    uint64_t cursor;
    struct confirmer confirmer;
    int64_t confirmed_ms;
};

static void on_step(uv_timer_t *timer);

/* --- input for the thread --- */

/* Returns the input that goes to the thread next, and schedules that; nullptr when out of
 * memory. */
static struct ddns_input *input_of(struct ddns *u)
{
    if (u->input == nullptr) {
        u->input = calloc(1, sizeof *u->input);
    }
    if (u->input == nullptr) {
        u->is_broken = true;
        return nullptr;
    }
    u->input->epoch = u->epoch;
    if (!u->is_soon) {
        u->is_soon = true;
        (void)uv_timer_start(&u->timer, on_step, SOON_MS, 0);
    }
    return u->input;
}

static void queue_keys(struct ddns *u)
{
    struct ddns_input *o = input_of(u);

    if (o != nullptr) {
        o->keys = o->keys == nullptr ? malloc(sizeof *o->keys) : o->keys;
        o->retries = true;
        if (o->keys != nullptr) {
            *o->keys = u->keys;
        }
        u->is_broken |= o->keys == nullptr;
    }
}

/* Queues the targets, and starts a scan of all rows, whose targets may have changed. */
static void queue_targets(struct ddns *u)
{
    struct ddns_input *o = input_of(u);

    if (o == nullptr) {
        return;
    }
    free((void *)o->targets);
    o->targets = (const struct ddns_target **)calloc(u->n_targets + 1, sizeof *o->targets);
    o->n_targets = u->n_targets;
    for (unsigned i = 0; i < u->n_targets && o->targets != nullptr; i++) {
        o->targets[i] = u->targets[i];
    }
    (void)dynamic_ranges_free(o->ranges);
    o->ranges = dynamic_ranges_new(network_map_settings(store_map(u->config.store)));
    u->is_broken |= o->targets == nullptr || o->ranges == nullptr;
    u->is_scanning = true;
    u->cursor = 0;
}

/* --- targets --- */

/* Returns the permanent target of @names; nullptr if they have no server, or when out of memory. */
static const struct ddns_target *target_of(struct ddns *u, const struct names_settings *names)
{
    const struct ddns_target *target = nullptr;

    u->is_broken |= known_targets_add(&u->known, names, &target) != 0;
    return target;
}

/*
 * Finds the target by the network of the row's address, else by the last settings that had a server
 * for its zone. Returns false while former settings are being parsed; all rows are scanned after
 * that.
 */
static bool find_target(
    struct ddns *u, const struct name_row *row, const struct ddns_target **ret_target)
{
    const struct names_settings *names =
        network_map_names_of(store_map(u->config.store), ip_of_bytes(row->address));

    if (names != nullptr && names->n_servers > 0 && bytes_equal(names->zone, row->zone)) {
        *ret_target = target_of(u, names);
        return *ret_target != nullptr;
    }
    return known_targets_find(&u->known, row->zone, ret_target);
}

static void on_targets_known(void *data)
{
    struct ddns *u = data;

    if (u->epoch != 0) {
        queue_targets(u);
    }
}

static void read_key_file(struct ddns *u)
{
    const char *path = u->config.keys;

    if (path == nullptr) {
        explicit_bzero(u->keys.at, u->keys.n * sizeof *u->keys.at);
        u->keys.n = 0;
        return;
    }
    tsig_keys_read(path, &u->keys);
    if (u->keys.problem[0] != '\0') {
        log_error("dns-keys", "path=%s reason=\"%s\"", path, u->keys.problem);
    } else if (u->keys.is_exposed) {
        log_warning(
            "dns-keys", "path=%s reason=\"the file is world-readable\" next=\"chmod o= it\"", path);
    } else {
        log_info("dns-keys", "path=%s keys=%u", path, u->keys.n);
    }
}

static void on_secrets(void *data, const struct store *s)
{
    struct ddns *u = data;
    const uint64_t revision = stored_keys_revision(s);

    u->are_keys_stale |= revision != u->keys_revision;
    u->keys_revision = revision;
}

static void follow_settings(struct ddns *u)
{
    const struct network_map *map = store_map(u->config.store);
    const struct names_settings *names = nullptr;

    u->map_revision = network_map_revision(map);
    u->n_targets = 0;
    known_targets_follow(&u->known, network_map_version(map));
    for (unsigned at = 0;
         network_map_has_names(map) &&
         (names = settings_next_names(network_map_settings(map), &at)) != nullptr;) {
        const struct ddns_target *target = target_of(u, names);

        if (target != nullptr && ARRAY_RESERVE(u->targets, u->targets_capacity, u->n_targets + 1)) {
            u->targets[u->n_targets++] = target;
        } else if (names->n_servers > 0) {
            u->map_revision = 0; /* retry at the next tick */
        }
    }
    notices_keep(&u->notices, network_map_settings(map));
    ddns_reload(u); /* new settings may come with a new key */
    if (u->epoch != 0) {
        queue_targets(u);
    }
}

/* --- rows --- */

static void fill_row(const struct name_row *row, struct ddns_row *copy)
{
    const struct names_settings ttl = { .n_servers = 1, .ttl = { copy->target->ttl } };

    copy->ttl = names_ttl(&ttl, row->lease.value == 0 ? NO_LEASE : row->lease).value;
    copy->is_wanted = row->state == NAME_LIVE;
    copy->dns = row->dns;
    copy->address = ip_of_bytes(row->address);
    copy->n_label = (uint8_t)bytes_slice(row->label, 0, sizeof copy->label).n;
    memcpy(copy->label, row->label.at, copy->n_label);
    dhcid_of(row, copy->dhcids[0]);
    memcpy(copy->dhcids[1], copy->dhcids[0], DHCID_SIZE);
    copy->has_twin = dhcid_twin(row, copy->dhcids[1]);
}

/* Gives up the removal of @row, because no stored settings name a server for its zone. */
static void abandon_row(struct ddns *u, const struct name_row *row)
{
    const struct ddns_outcome done = { row->version, NAME_DNS_DONE };
    struct abandoned_zone one = { .n_rows = 1 };

    if (row->state == NAME_LEAVING) {
        (void)dns_name_make(row->zone, (struct bytes){}, &one.zone);
        abandoned_add(&u->abandoned, &one);
        u->is_broken |= confirmer_add(&u->confirmer, done) != 0;
    }
}

static void queue_row(struct ddns *u, const struct name_row *row, bool is_gone)
{
    struct ddns_row copy = { .version = row->version, .is_gone = is_gone };

    if (!is_gone) {
        if (!find_target(u, row, &copy.target)) {
            return;
        }
        if (copy.target == nullptr) {
            abandon_row(u, row);
            return;
        }
        fill_row(row, &copy);
    }

    struct ddns_input *o = input_of(u);

    if (o != nullptr && ARRAY_RESERVE(o->rows, o->rows_capacity, o->n_rows + 1)) {
        o->rows[o->n_rows++] = copy;
    } else {
        u->is_broken = true;
    }
}

/* Ignores state changes that the updater itself has reported. */
static void on_row(void *data, const struct name_row *row, bool is_gone)
{
    if (is_gone || row->dns == NAME_DNS_WAITS) {
        queue_row(data, row, is_gone);
    }
}

static void scan_rows(struct ddns *u)
{
    struct ddns_input *o = input_of(u);
    struct name_row row;

    for (unsigned i = 0; i < SCAN_ROWS && o != nullptr && o->n_rows < SEND_BATCH_ROWS; i++) {
        if (!name_table_next(store_names(u->config.store), &u->cursor, &row)) {
            bool is_whole = !u->known.is_reading;

            o->starts |= is_whole && !u->has_started;
            u->has_started |= is_whole;
            u->is_scanning = false;
            return;
        }
        if (row.dns != NAME_DNS_NONE) {
            queue_row(u, &row, false);
        }
    }
}

/* --- epochs: periods in which this node sends the updates --- */

/* Returns how much longer this node may send: until ALONE_MS after its last contact with a
 * quorum. */
static int64_t allowed_ms(const struct replica *r)
{
    struct replica_peer peers[MEMBERS_MAX];
    unsigned n = replica_peers(r, peers);
    int64_t best_ms = 0;

    for (unsigned i = 0; i < n; i++) {
        int64_t age_ms = peers[i].is_self ? 0 : peers[i].age_ms;
        int lead = 0;

        for (unsigned k = 0; k < n; k++) {
            bool is_reachable =
                peers[k].is_self || (peers[k].is_fresh && peers[k].age_ms <= age_ms);

            lead += peers[k].role != MEMBER_VOTER ? 0 : is_reachable ? 1 : -1;
        }
        if (lead > 0 && age_ms >= 0 && ALONE_MS - age_ms > best_ms) {
            best_ms = ALONE_MS - age_ms;
        }
    }
    return best_ms;
}

static void set_epoch(struct ddns *u, bool is_active)
{
    const struct name_watcher watcher = { .changed = is_active ? on_row : nullptr, .data = u };

    ddns_thread_allow(u->thread, 0);
    store_names_watch(u->config.store, watcher);
    confirmer_clear(&u->confirmer, u->config.replica);
    u->input = ddns_input_free(u->input);
    u->epoch = is_active ? ++u->n_epochs : 0;
    u->term = replica_term(u->config.replica);
    u->is_broken = false;
    u->is_scanning = false;
    u->has_started = false;
    (void)input_of(u);
    if (is_active) {
        queue_keys(u);
        queue_targets(u);
    }
}

static void follow(struct ddns *u)
{
    const struct replica *r = u->config.replica;
    const struct store *s = u->config.store;

    if (network_map_revision(store_map(s)) != u->map_revision) {
        follow_settings(u);
    }
    if (u->are_keys_stale) {
        ddns_reload(u);
    }

    bool has_work = u->n_targets > 0 || name_table_counts(store_names(s)).waiting > 0;
    bool is_active =
        has_work && !u->config.is_witness && replica_is_leader(r) && replica_is_caught_up(r);

    if (is_active && u->thread == nullptr && ddns_thread_new(&u->thread) != 0) {
        return;
    }
    if (is_active != (u->epoch != 0) ||
        (is_active && (u->is_broken || u->term != replica_term(r)))) {
        set_epoch(u, is_active);
    }
    if (u->epoch != 0 && u->n_compares != store_names_compares(s) && input_of(u) != nullptr) {
        u->n_compares = store_names_compares(s);
        u->input->retries = true;
        u->input->compares = true;
    }
}

static void take_report(struct ddns *u)
{
    struct ddns_report *n = ddns_thread_take(u->thread);

    if (n == nullptr) {
        return;
    }
    u->counters = n->counters;
    for (unsigned i = 0; i < n->abandoned.n; i++) {
        abandoned_add(&u->abandoned, &n->abandoned.at[i]);
    }
    if (u->epoch != 0 && n->epoch == u->epoch) {
        u->is_broken |= n->is_broken;
        for (size_t i = 0; i < n->n_outcomes; i++) {
            u->is_broken |= confirmer_add(&u->confirmer, n->outcomes[i]) != 0;
        }
        notices_of_servers(
            &u->notices,
            n,
            network_map_settings(store_map(u->config.store)),
            (struct instant){ monotonic_ms() });
    }
    (void)ddns_report_free(n);
}

static void on_step(uv_timer_t *timer)
{
    struct ddns *u = timer->data;

    follow(u);
    take_report(u);
    if (u->is_scanning) {
        scan_rows(u);
    }
    if (u->epoch != 0) {
        ddns_thread_allow(u->thread, allowed_ms(u->config.replica));
    }
    if (u->input != nullptr && ddns_thread_give(u->thread, u->input)) {
        u->input = nullptr;
    }
    if (monotonic_ms() - u->confirmed_ms >= STEP_MS - SOON_MS) { /* each costs a log entry */
        u->confirmed_ms = monotonic_ms();
        confirmer_tick(&u->confirmer, u->config.replica);
    }
    u->is_soon = u->is_scanning || u->input != nullptr;
    if (u->is_soon || u->epoch != 0) {
        (void)uv_timer_start(timer, on_step, u->is_soon ? SOON_MS : STEP_MS, 0);
    }
}

/* --- public functions --- */

int ddns_new(struct ddns **ret_ddns, const struct ddns_config *config)
{
    struct ddns *u = calloc(1, sizeof *u);

    if (u == nullptr || uv_timer_init(config->loop, &u->timer) != 0) {
        free(u);
        return ERR_NOMEM;
    }
    u->config = *config;
    u->timer.data = u;
    u->known = (struct known_targets){
        .loop = config->loop,
        .store = config->store,
        .on_read = on_targets_known,
        .data = u,
    };
    u->watch = (struct secret_watch){ .changed = on_secrets, .data = u };
    store_watch_secrets(config->store, &u->watch);
    follow_settings(u);
    *ret_ddns = u;
    return 0;
}

void ddns_tick(struct ddns *u)
{
    follow(u);
    abandoned_report(&u->abandoned);
}

void ddns_reload(struct ddns *u)
{
    read_key_file(u);
    stored_keys_merge(u->config.store, &u->keys);
    u->are_keys_stale = false;
    notices_of_keys(&u->notices, &u->keys, u->targets, u->config.is_witness ? 0 : u->n_targets);
    if (u->epoch != 0) {
        queue_keys(u);
    }
}

void ddns_gossip_fill(struct ddns *u, struct gossip *ret_gossip)
{
    notices_gossip_fill(&u->notices, replica_is_leader(u->config.replica), ret_gossip);
    for (unsigned i = 0; i < u->n_targets && !kerberos_is_built_in(); i++) {
        ret_gossip->lacks_kerberos |= u->targets[i]->forward.has_account;
    }
}

void ddns_gossip_received(struct ddns *u, uint32_t node, const struct gossip *gossip)
{
    notices_gossip_received(&u->notices, node, node == replica_leader(u->config.replica), gossip);
}

const struct notices *ddns_notices(const struct ddns *u)
{
    return &u->notices;
}

const struct ddns_counters *ddns_counters(const struct ddns *u)
{
    return &u->counters;
}
