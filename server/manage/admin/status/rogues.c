#include "server/manage/admin/status/rogues.h"

#include <string.h>

#include "proto/dhcp/client_id.h"
#include "server/manage/admin/leases/oui.h"
#include "server/manage/admin/leases/where.h"
#include "server/services/json/object.h"
#include "server/services/json/rows.h"

/* Returns true if two findings are about the same server. An unknown MAC address matches any. */
static bool is_same(const struct finding *a, const struct finding *b)
{
    return ip4_equal(a->server, b->server) && bytes_equal(a->network, b->network) &&
           (a->hardware.n == 0 || b->hardware.n == 0 || bytes_equal(a->hardware, b->hardware));
}

static void merge(struct found *known, const struct found *other)
{
    struct instant since = instant_before(other->since, known->since) ? other->since : known->since;

    if (known->finding.hardware.n == 0) {
        *known = *other;
    }
    known->since = since;
}

static unsigned collect(
    const struct findings *findings, struct instant now, struct found list[ROGUES_SHOWN])
{
    unsigned cursor = 0, n = 0;
    struct found f;

    while (findings_next(findings, &cursor, FINDING_ROGUE_SERVER, now, &f)) {
        unsigned i = 0;

        while (i < n && !is_same(&list[i].finding, &f.finding)) {
            i++;
        }
        if (i < n) {
            merge(&list[i], &f);
        } else if (n < ROGUES_SHOWN) {
            list[n++] = f;
        }
    }
    return n;
}

/* Lists the clients that accepted the server's OFFER, and have not got a lease from the cluster
 * since. */
static void add_clients(
    const struct finding *f,
    const struct refused_list *refused,
    struct arena *arena,
    struct status_rogue *ret)
{
    const struct reason_spec *chosen = reason_spec(REASON_STRANGER_CHOSEN);

    ret->clients.at = arena_array(arena, ROGUE_CLIENTS_SHOWN, sizeof *ret->clients.at);
    for (unsigned i = 0; i < refused->n && ret->clients.at != nullptr; i++) {
        const struct refused *r = &refused->at[i];

        if (r->reason == chosen && ip4_equal(r->server, f->server) &&
            bytes_equal(r->network, f->network) && ret->n_clients++ < ROGUE_CLIENTS_SHOWN) {
            ret->clients.at[ret->clients.n++] = refused_status(r, arena);
        }
    }
}

static struct status_rogue rogue_of(const struct finding *f, const char *since, struct arena *arena)
{
    char server[IP4_TEXT_MAX], source[IP4_TEXT_MAX], mac[CLIENT_MAC_TEXT_MAX];

    return (struct status_rogue){
        .server = status_print(arena, "%s", ip4_format(f->server, server)),
        .address = status_print(arena, "%s", ip4_format(f->address, source)),
        .hw_address = status_print(arena, "%s", client_id_format_mac(f->hardware, mac)),
        .network = status_text(arena, f->network),
        .relay = status_address(arena, f->relay),
        .since = since,
    };
}

void rogues_collect(
    const struct admin_sources *sources,
    const struct refused_list *refused,
    struct arena *arena,
    struct status *status)
{
    struct instant now = exchanges_now(sources->exchanges);
    struct found list[ROGUES_SHOWN];
    unsigned n = collect(exchanges_findings(sources->exchanges), now, list);

    status->rogue_servers.at = arena_array(arena, ROGUES_SHOWN, sizeof(struct status_rogue));
    for (unsigned i = 0; i < n && status->rogue_servers.at != nullptr; i++) {
        struct status_rogue *rogue = &status->rogue_servers.at[status->rogue_servers.n++];

        *rogue = rogue_of(&list[i].finding, status_found_at(sources, arena, list[i].since), arena);
        add_clients(&list[i].finding, refused, arena, rogue);
    }
}

static bool has_value(const json_t *row, const char *key, const char *text)
{
    const char *value = json_string_value(json_object_get(row, key));

    return value != nullptr && text != nullptr && strcmp(value, text) == 0;
}

static const char *copy_of(const json_t *row, const char *key, struct arena *arena)
{
    const char *value = json_string_value(json_object_get(row, key));

    return value == nullptr ? nullptr : status_print(arena, "%s", value);
}

static void recognise(struct status_rogue *rogue, const json_t *accepted, struct arena *arena)
{
    json_t *mac = JSON_OBJ(J_TEXT("hw_address", rogue->hw_address));

    oui_add(mac);
    rogue->maker = copy_of(mac, "maker", arena);
    json_decref(mac);
    for (size_t i = 0; i < json_array_size(accepted); i++) {
        const json_t *row = json_array_get(accepted, i);

        if ((has_value(row, "place", rogue->network) || has_value(row, "place", "*")) &&
            (has_value(row, "hw_address", rogue->hw_address) ||
             has_value(row, "address", rogue->server))) {
            rogue->accepted_by = copy_of(row, "id", arena);
        }
    }
}

void rogues_recognise(const char *database, struct arena *arena, struct status *status)
{
    static const struct query_limits limits = { .rows = ROWS_MAX,
                                                .ms = ROWS_SQL_MS,
                                                .is_polled = true };
    /* Behind a relay, only the address of a server is seen, which may be of another network. */
    static const char sql[] =
        "SELECT r.id, coalesce(same.address, r.address) AS address, r.hw_address, " WHERE_PLACE
        " AS place FROM reservations AS r LEFT JOIN reservations AS same USING (hw_address)"
        " WHERE instr(' ' || r.tags || ' ', ' dhcp-server ')";
    json_t *accepted = nullptr;
    struct rows rows;

    if (status->rogue_servers.n == 0) {
        return;
    }
    if (rows_run(database, sql, &limits, ROWS_AS_OBJECTS, &rows) == 0) {
        accepted = json_loads(rows.list, 0, nullptr);
        rows_deinit(&rows);
    }
    oui_refresh();
    for (unsigned i = 0; i < status->rogue_servers.n; i++) {
        recognise(&status->rogue_servers.at[i], accepted, arena);
    }
    json_decref(accepted);
}
