#include "server/manage/admin/machines/scan.h"

#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/own.h"
#include "proto/dhcp/agent_info.h"
#include "proto/dhcp/client_id.h"
#include "proto/option/latin.h"
#include "server/manage/admin/leases/oui.h"
#include "server/manage/admin/leases/selector.h"
#include "server/manage/admin/networks/address_map.h"
#include "server/services/json/object.h"
#include "storage/db/present.h"

/*
 * Machines are computed for each query, so that the list, the search and `leasehold who` cannot
 * disagree; a cached result would go stale with time alone. "Online" means renewing on time,
 * because neighbour tables differ between nodes and end at relays. Single messages are shown only
 * from the queried node, since replicating them would tax every client for a page that nobody may
 * open.
 */

constexpr int SUBNETS_FOUND = 8;

struct extra *scan_extra(struct scan *s, struct machine *m)
{
    m->extra = m->extra == nullptr ? arena_array(&s->arena, 1, sizeof *m->extra) : m->extra;
    return m->extra;
}

struct bytes scan_mac_of(const struct refused *r)
{
    return r->hardware.n > 1 ? bytes_of(r->hardware.at + 1, r->hardware.n - 1)
                             : bytes_of(nullptr, 0);
}

static struct bytes either(struct bytes one, struct bytes other)
{
    return one.n > 0 ? one : other;
}

static void add_extra(struct machine_summary *f, const struct machine *m)
{
    const struct refused *refused = m->extra->refused;
    const struct annotation *reserved = m->extra->reserved;

    if (refused != nullptr) {
        f->name = either(f->name, refused->hostname);
        f->mac = either(scan_mac_of(refused), f->mac);
        f->client = either(refused->client_key, f->client);
        f->network = either(refused->network, f->network);
        f->port = either(refused->circuit_id, f->port);
    }
    if (reserved != nullptr) {
        f->mac = either(f->mac, reserved->mac);
        f->client = either(f->client, either(reserved->client, reserved->duid));
        f->network = either(f->network, reserved->network);
        f->port = either(f->port, reserved->port);
        f->address = ip4_is_any(f->address) ? reserved->address : f->address;
    }
    f->name = either(m->extra->label, either(m->extra->given, f->name));
}

static struct bytes network_of(
    const struct scan *s, const struct lease *l, const struct lease_v6 *v6)
{
    const struct subnet_label *subnet =
        v6 == nullptr ? lease_cache_subnet(s->cache, l) : lease_cache_subnet6(s->cache, v6);

    return lease_network(v6, subnet);
}

/* Network and port (circuit ID) are looked up only when needed: they cost more than all the
 * rest. */
void scan_lease_summary(
    const struct scan *s,
    const struct machine *m,
    const struct lease *l,
    struct machine_summary *ret)
{
    enum machine_order order = s->query->order;
    const struct lease_v6 *v6 = m->lease == 0 ? lease_cache_v6(s->cache, m->lease6 - 1) : nullptr;

    ret->name = latin_is_original(l->client_hostname) ? l->client_hostname : l->hostname;
    ret->mac = l->hw_address;
    ret->client = l->client_key;
    ret->address = (m->is & MACHINE_LEASED) != 0 ? l->address : IP4_ANY;
    ret->address6 = (m->is & MACHINE_LEASED6) != 0 && v6 != nullptr ? &v6->prefix : nullptr;
    ret->network = order == MACHINES_BY_NETWORK || s->network != nullptr || m->extra != nullptr
                       ? network_of(s, l, v6)
                       : bytes_of(nullptr, 0);
    ret->port = bytes_of(nullptr, 0);
    if (order == MACHINES_BY_PORT || m->extra != nullptr) {
        (void)agent_info_find(l->agent_info, AGENT_INFO_CIRCUIT_ID, &ret->port);
    }
}

/* Adds the IPv6 lease to the summary. IPv4 takes precedence, unless only the IPv6 lease is
 * active. */
[[gnu::noinline]] static void add_v6(
    const struct scan *s, const struct machine *m, struct machine_summary *f)
{
    struct machine alone = *m;
    struct machine_summary of6;
    struct lease l;

    if (!lease_cache_at(s->cache, m->lease6 - 1, &l)) {
        return;
    }
    alone.lease = 0;
    scan_lease_summary(s, &alone, &l, &of6);
    if (m->lease == 0 || (m->is & (MACHINE_LEASED | MACHINE_LEASED6)) == MACHINE_LEASED6) {
        f->network = of6.network;
        f->port = of6.port;
    }
    f->name = either(f->name, of6.name);
    f->mac = either(f->mac, of6.mac);
    f->client = either(f->client, of6.client);
    f->address6 = of6.address6;
}

struct machine_summary scan_summary(const struct scan *s, const struct machine *m)
{
    struct machine_summary f = { .address = IP4_ANY };
    struct lease l;

    if (m->lease != 0 && lease_cache_at(s->cache, m->lease - 1, &l)) {
        scan_lease_summary(s, m, &l, &f);
    }
    if (m->lease6 != 0) {
        add_v6(s, m, &f);
    }
    if (m->extra != nullptr) {
        add_extra(&f, m);
    }
    return f;
}

/* --- collecting the data of each machine --- */

static void merge_first_seen(struct machine *m, int64_t ms)
{
    if (m->first_ms == 0 || ms < m->first_ms) {
        m->first_ms = ms;
    }
}

static bool is_blocked_by_prefix(const struct scan *s, struct bytes mac)
{
    return s->has_prefixes &&
           block_table_of_client(s->prefixes, bytes_of(nullptr, 0), mac) != nullptr;
}

/* Lists the @subnets that match the search by address or network name. Returns true if a network
 * name matched. */
static bool find_subnets(const struct scan *s, const struct subnet_label *subnets, unsigned n)
{
    json_t *list = s->query->networks;
    bool is_in_name = false;

    for (unsigned i = 0; i < n && s->term.n > 0; i++) {
        const struct subnet_label *one = &subnets[i];
        const struct lease_cell cell = subnet_label_cell(one);
        bool is_named = search_term_is_in(&s->term, bytes_of(one->network, one->n_network));
        char text[LEASE_CELL_TEXT_MAX];

        is_in_name = is_in_name || is_named;
        if (list != nullptr && json_array_size(list) < SUBNETS_FOUND &&
            (search_term_is_in(&s->term, bytes_of(text, lease_cell_text(&cell, text))) ||
             is_named || (one->v6.length != 0 && search_term_is_in_v6(&s->term, one->v6)))) {
            (void)json_array_append_new(
                list,
                JSON_OBJ(J_TEXT_N("name", one->network, one->n_network), J_TEXT("subnet", text)));
        }
    }
    return is_in_name;
}

static bool find_networks(const struct scan *s)
{
    unsigned n = 0, n6 = 0;
    const struct subnet_label *subnets = lease_cache_subnets(s->cache, &n);
    const struct subnet_label *subnets6 = lease_cache_subnets6(s->cache, &n6);
    bool is_in_name = find_subnets(s, subnets, n);

    return find_subnets(s, subnets6, n6) || is_in_name;
}

/* The primary lease is an active one, and among equals the one renewed last. */
static void merge_lease4(const struct scan *s, struct machine *m, const struct lease *l, uint32_t i)
{
    bool runs = scan_is_active(s, l);
    bool has_running = (m->is & MACHINE_LEASED) != 0;

    if (runs != has_running ? runs : l->renewed_at.ms >= m->seen_ms) {
        m->lease = i + 1;
    }
    m->is |= runs ? MACHINE_LEASED : 0;
    m->seen_ms = l->renewed_at.ms > m->seen_ms ? l->renewed_at.ms : m->seen_ms;
    if (s->term.n > 0 &&
        search_term_matches_lease(
            &s->term, l, s->is_in_network ? lease_cache_subnet(s->cache, l) : nullptr)) {
        m->is |= MACHINE_FOUND;
    }
}

/* Of two active leases, an address beats a prefix; then the lower one wins, so a GUA beats a
 * ULA. */
static bool counts_before(const struct lease_v6 *one, const struct lease_v6 *other)
{
    return one->prefix.length != other->prefix.length
               ? one->prefix.length > other->prefix.length
               : prefix6_compare(one->prefix, other->prefix) < 0;
}

static void merge_sighting6(
    const struct scan *s, struct machine *m, const struct lease *l, const struct lease_v6 *v6)
{
    m->seen6_ms = l->renewed_at.ms > m->seen6_ms ? l->renewed_at.ms : m->seen6_ms;
    if (s->term.n > 0 &&
        search_term_matches_lease6(
            &s->term, l, v6, s->is_in_network ? lease_cache_subnet6(s->cache, v6) : nullptr)) {
        m->is |= MACHINE_FOUND;
    }
}

/* Not inlined, to keep the scan loop small for IPv4. */
[[gnu::noinline]] static void merge_lease6(
    const struct scan *s, struct machine *m, const struct lease *l, uint32_t i)
{
    const struct lease_v6 *v6 = lease_cache_v6(s->cache, i);
    bool runs = scan_is_active(s, l);
    bool has_running = (m->is & MACHINE_LEASED6) != 0;

    if (runs != has_running ? runs
        : runs              ? counts_before(v6, lease_cache_v6(s->cache, m->lease6 - 1))
                            : l->renewed_at.ms >= m->seen6_ms) {
        m->lease6 = i + 1;
    }
    m->is |= runs ? MACHINE_LEASED6 : 0;
    m->is |= runs && v6->prefix.length < IP6_BITS ? MACHINE_ROUTER : 0;
    merge_sighting6(s, m, l, v6);
}

/* A registered address is no lease. It only identifies a machine that has none. */
[[gnu::noinline]] static void merge_registration(
    const struct scan *s, struct machine *m, const struct lease *l, uint32_t i)
{
    m->lease6 = m->lease6 == 0 ? i + 1 : m->lease6;
    merge_sighting6(s, m, l, lease_cache_v6(s->cache, i));
}

static void merge_lease(const struct scan *s, struct machine *m, const struct lease *l, uint32_t i)
{
    const bool is_lease = i < s->n_slots4 || !lease_cache_v6(s->cache, i)->is_registration;

    if (i < s->n_slots4) {
        merge_lease4(s, m, l, i);
    } else if (is_lease) {
        merge_lease6(s, m, l, i);
    } else {
        merge_registration(s, m, l, i);
    }
    m->is |=
        is_lease && scan_is_active(s, l) && address_map_is_online(l, (struct instant){ s->now_ms })
            ? MACHINE_ONLINE
            : 0;
    m->is |= is_blocked_by_prefix(s, l->hw_address) ? MACHINE_BLOCKED : 0;
    merge_first_seen(m, l->started_at.ms);
}

/* The time first seen comes from the history, because a lease's start is reset after it has
 * ended. */
void scan_compute_machine(
    const struct scan *s, uint32_t group, struct machine *ret_machine, struct lease *ret_lease)
{
    const struct client_index *c = s->client_index;
    uint32_t slot = s->group_refs[group] & ~REF_IS_SINGLE;

    *ret_machine = (struct machine){ .first_ms = group < c->n_firsts ? c->firsts[group] : 0 };
    if (s->group_refs[group] != 0 && lease_cache_at(s->cache, slot, ret_lease)) {
        merge_lease(s, ret_machine, ret_lease, slot);
    }
}

struct machine *scan_machine(struct scan *s, uint32_t identifier)
{
    uint32_t group = scan_group(s, identifier);
    uint32_t number = s->group_refs[group];
    struct lease l;

    if (number == 0 || (number & REF_IS_SINGLE) != 0) {
        if (slots_reserve(&s->machines) != 0) {
            s->arena.is_exhausted = true;
            return &s->spare;
        }
        number = slots_take(&s->machines);
        scan_compute_machine(s, group, slots_at(&s->machines, number, sizeof(struct machine)), &l);
        s->group_refs[group] = number;
    }
    return slots_at(&s->machines, number, sizeof(struct machine));
}

/* Reads only the leases of machines that have more than one. */
static void merge_leases(struct scan *s)
{
    const struct client_index *c = s->client_index;
    struct lease l;

    for (uint32_t i = 0; i < c->n_rows; i++) {
        if (c->rows[i].mac == 0) {
            continue;
        }

        uint32_t group = scan_group(s, c->rows[i].mac - 1);

        if (s->group_refs[group] == 0) {
            s->group_refs[group] = REF_IS_SINGLE | i;
        } else if (lease_cache_at(s->cache, i, &l)) {
            merge_lease(s, scan_machine(s, group), &l, i);
        }
    }
}

/* Merges the first-seen times of identifiers that were joined to another group. */
static void merge_history(struct scan *s)
{
    const struct client_index *c = s->client_index;

    for (uint32_t identifier = 0; identifier < c->n_firsts; identifier++) {
        if (c->groups.parents[identifier] != identifier && c->firsts[identifier] != 0) {
            merge_first_seen(scan_machine(s, identifier), c->firsts[identifier]);
        }
    }
}

static void merge_reservation(struct machine *m, struct annotation *annotation)
{
    struct extra *k = m->extra;

    annotation->sibling = k->reservations;
    k->reservations = annotation;
    if (k->reserved == nullptr ||
        (ip4_is_any(k->reserved->address) && !ip4_is_any(annotation->address))) {
        k->reserved = annotation;
    }
    k->comment = either(k->comment, annotation->comment);
    k->given = either(k->given, annotation->name);
    m->is |= MACHINE_RESERVED |
             (ip4_is_any(annotation->address) && !annotation->has_v6 ? 0 : MACHINE_STATIC);
    m->is |= annotation->has_prefix ? MACHINE_ROUTER : 0;
    m->is |= annotation->is_noted ? MACHINE_NOTED : 0;
}

/* Adds the annotations to their machines. Returns the machine that has the query's address
 * reserved, or nullptr. */
static struct machine *merge_annotations(struct scan *s)
{
    struct machine *owner = nullptr;

    for (struct annotation *annotation = s->annotations; annotation != nullptr;
         annotation = annotation->next) {
        if (annotation->is_elsewhere) {
            continue;
        }

        struct machine *m = scan_machine(s, annotation->identifier);
        struct extra *k = scan_extra(s, m);

        if (k == nullptr) {
            break;
        }
        if (annotation->kind == ANNOTATION_RESERVATION) {
            merge_reservation(m, annotation);
        }
        if (annotation->kind == ANNOTATION_BLOCK) {
            k->block_comment = either(k->block_comment, annotation->block->comment);
        }
        /* remember the first one, for its MAC address */
        k->reserved = k->reserved == nullptr ? annotation : k->reserved;
        k->label =
            annotation->kind == ANNOTATION_LABEL ? either(k->label, annotation->name) : k->label;
        m->is |= annotation->is_found ? MACHINE_FOUND : 0;
        m->is |= annotation->kind == ANNOTATION_BLOCK || is_blocked_by_prefix(s, annotation->mac)
                     ? MACHINE_BLOCKED
                     : 0;
        owner = annotation->is_named ? m : owner;
    }
    return owner;
}

/* Makes the active lease of a machine's reserved address its primary one. Its other leases may be
 * those of hosts behind a repeater. */
static void prefer_reserved(struct scan *s)
{
    const struct client_index *c = s->client_index;
    struct lease l;

    for (uint32_t i = 0; s->annotations != nullptr && i < c->n_rows4; i++) {
        uint32_t ref = c->rows[i].mac == 0 ? 0 : s->group_refs[scan_group(s, c->rows[i].mac - 1)];
        struct machine *m =
            ref == 0 || (ref & REF_IS_SINGLE) != 0 ? nullptr : scan_machine(s, c->rows[i].mac - 1);

        if (m != nullptr && m->lease != i + 1 && m->extra != nullptr &&
            m->extra->reserved != nullptr && lease_cache_at(s->cache, i, &l) &&
            scan_is_active(s, &l) && ip4_equal(l.address, m->extra->reserved->address)) {
            m->lease = i + 1;
        }
    }
}

static bool matches_term(const struct search_term *p, const struct refused *r)
{
    char key[2 * CLIENT_KEY_MAX + 1];

    return p->n > 0 &&
           (search_term_is_in_name(p, r->hostname) || search_term_is_in(p, r->network) ||
            search_term_is_in(p, r->circuit_id) || search_term_is_in_mac(p, scan_mac_of(r)) ||
            search_term_is(p, r->client_key) || search_term_is(p, r->circuit_id) ||
            search_term_is_in(
                p, bytes_of_text(bytes_format_hex(r->client_key, '\0', key, sizeof key))));
}

/* A refused request also counts as a sighting of the machine. */
static void merge_refused(struct scan *s)
{
    for (unsigned i = 0; i < s->refused->n; i++) {
        const struct refused *r = &s->refused->at[i];
        struct machine *m = scan_machine(
            s, client_index_identifier(s->client_index, scan_mac_of(r), r->client_key));
        int64_t *seen_ms = r->is_ipv6 ? &m->seen6_ms : &m->seen_ms;

        if (r->at.ms > *seen_ms && scan_extra(s, m) != nullptr &&
            (m->extra->refused == nullptr || !r->is_ipv6)) {
            m->extra->refused = r;
            m->is |= MACHINE_REFUSED | (refused_is_waiting(r, s->now_ms) ? MACHINE_WAITING : 0);
            m->is |= matches_term(&s->term, r) ? MACHINE_FOUND : 0;
            m->is |= is_blocked_by_prefix(s, scan_mac_of(r)) ? MACHINE_BLOCKED : 0;
            *seen_ms = r->at.ms;
            merge_first_seen(m, r->first_at.ms);
        }
    }
}

/* Fills in group_refs, and resolves the query's `id`. An address names its current holder, else the
 * owner of its reservation, else its last holder. */
static void merge_all(struct scan *s, const struct selector *selector)
{
    s->has_prefixes = block_table_count(s->prefixes) > 0;
    s->is_in_network = find_networks(s);
    merge_leases(s);

    struct machine *holder = scan_find_holder(s);
    struct machine *owner = merge_annotations(s);
    struct machine *one = nullptr;

    prefer_reserved(s);
    merge_history(s);
    merge_refused(s);
    if (ip4_is_any(s->address)) {
        one = scan_find_holder6(s, owner);
        one = one != nullptr ? one : scan_find_by_identifier(s, selector->client_id);
    } else if (holder != nullptr) {
        one = owner == nullptr || ip4_equal(scan_summary(s, holder).address, s->address) ? holder
                                                                                         : owner;
    } else {
        one = owner;
    }
    if (one != nullptr) {
        one->is |= MACHINE_FOUND;
    }
}

/* Loads the DNS names that start with the search term, so that it matches their addresses. */
static int find_dns_name(struct scan *s, const char *database, char error[QUERY_ERROR_MAX])
{
    int r = s->term.may_be_dns_name
                ? lease_names_read(&s->lease_names, database, s->term.text, error)
                : 0;

    s->term.lease_names = s->lease_names.n > 0 ? &s->lease_names : nullptr;
    return r;
}

static int scan_all(
    struct scan *s, const char *database, json_t **ret_found, char error[QUERY_ERROR_MAX])
{
    struct selector selector = { .address = IP4_ANY };

    if (s->query->id != nullptr) {
        (void)selector_parse(s->query->id, &selector);
    }
    s->address = selector.address;
    s->v6 = selector.v6;

    const char *history = s->query->skips_history ? nullptr : database;
    int r = block_table_new(&s->prefixes);

    if (r != 0) {
        return r;
    }
    r = client_index_take(s->client_index, s->cache, history, error);
    if (r != 0) {
        return r;
    }
    r = find_dns_name(s, database, error);
    if (r != 0) {
        return r;
    }
    r = scan_read_annotations(s, database, error);
    if (r != 0) {
        return r;
    }
    s->group_refs = client_index_group_refs(s->client_index);
    s->on_page = arena_array(&s->arena, s->client_index->groups.n / 8 + 1, 1);
    if (s->group_refs == nullptr || s->on_page == nullptr) {
        return ERR_NOMEM;
    }
    merge_all(s, &selector);
    r = scan_select(s, database, error);
    if (r != 0) {
        return r;
    }
    *ret_found = scan_choose(s);
    scan_visit(s);
    r = *ret_found == nullptr || s->arena.is_exhausted ? ERR_NOMEM
                                                       : scan_fill_in(s, database, error);
    return s->arena.is_exhausted ? ERR_NOMEM : r;
}

int scan_run(
    struct scan *s,
    struct lease_cache *cache,
    const char *database,
    json_t **ret_found,
    char error[QUERY_ERROR_MAX])
{
    s->cache = cache;
    s->network = where_find(&s->query->where, WHERE_NETWORK);
    s->n_slots4 = lease_cache_slots4(cache);
    s->client_index = lease_cache_client_index(cache);
    s->now_ms = s->refused->now.ms;
    s->machines.size = sizeof(struct machine);
    arena_init(&s->arena);
    search_term_init(s->query->search == nullptr ? "" : s->query->search, &s->term);

    int r = scan_all(s, database, ret_found, error);

    slots_deinit(&s->machines);
    (void)block_table_free(s->prefixes);
    search_term_deinit(&s->term);
    lease_names_deinit(&s->lease_names);
    arena_deinit(&s->arena);
    return r;
}

json_t *machines_find(
    const struct http_request *request, struct http_answer *answer, const struct machine_query *q)
{
    struct scan s = { .query = q };
    struct call *call = refused_fetch(request, answer, &s.refused);
    char error[QUERY_ERROR_MAX] = "";
    json_t *found = nullptr;
    int r = ROWS_BUSY;

    if (call == nullptr) {
        return nullptr;
    }
    oui_refresh();
    if (!q->skips_history) {
        lease_cache_expect(request->leases); /* which reads the history in the background */
    }
    present_await(request->database); /* the client index reads as a poller */
    if (query_gate_wait_for_memory(request->gate) == 0 && lease_cache_enter(request->leases) == 0) {
        r = scan_run(&s, request->leases, request->database, &found, error);
        lease_cache_leave(request->leases);
    }
    if (r != 0) {
        handler_query_error(answer, r, error);
        json_decref(found);
        found = nullptr;
    }
    (void)call_free(call);
    return found;
}
