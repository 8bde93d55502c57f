#include "storage/state/forecast6.h"

#include "base/err.h"
#include "storage/state/state6.h"

static const struct class_set *classes_of(const struct location6 *p)
{
    return p->pool != nullptr         ? &p->pool->classes
           : p->delegation != nullptr ? &p->delegation->classes
                                      : nullptr;
}

static bool has_class(const struct settings *s, const struct class_set *classes, struct bytes name)
{
    for (unsigned i = class_set_next(classes, 0); i < CLASSES_MAX;
         i = class_set_next(classes, i + 1)) {
        if (bytes_equal(s->classes[i].name, name)) {
            return true;
        }
    }
    return false;
}

/* Returns true if the new pool at @after admits every class that the old pool of @p admitted. */
static bool admits_as_before(
    const struct forecast *f, struct prefix6 p, const struct location6 *after)
{
    const struct location6 before = network6_locate(f->kept, p);
    const struct class_set *was = classes_of(&before);
    const struct class_set *is = classes_of(after);

    if (is == nullptr || class_set_is_empty(is)) {
        return true;
    }
    if (was == nullptr || class_set_is_empty(was)) {
        return false;
    }
    for (unsigned i = class_set_next(was, 0); i < CLASSES_MAX; i = class_set_next(was, i + 1)) {
        if (!has_class(
                network_map_settings(f->map), is, network_map_settings(f->kept)->classes[i].name)) {
            return false;
        }
    }
    return true;
}

/* Finds the client's reserved prefix, or its reserved address in the subnet of @l. */
static bool find_reserved(
    const struct network_map *map,
    const struct lease6 *l,
    const struct verdict6 *v,
    struct prefix6 *ret_to)
{
    const struct network *n = lease6_network(map, l);
    const struct reservation *r =
        n == nullptr ? nullptr : rules6_reservation_of(map, n, &l->client);

    if (r != nullptr && lease6_kind_of(l->prefix) == LEASE6_PREFIX && r->n_prefixes > 0) {
        *ret_to = r->prefixes[0];
        return true;
    }
    ret_to->length = IP6_BITS;
    return r != nullptr && v->location.subnet != nullptr &&
           reservation_address6(r, v->location.subnet, &ret_to->address);
}

/* Returns what the settings in @g do to the client of @l, which is the only lease in the table of
 * @g. A blocked client counts as unaffected, because blocks are not part of the settings. */
static enum forecast_fate fate_of(
    const struct forecast *f,
    const struct lease6_context *g,
    const struct lease6 *l,
    struct prefix6 *ret_to)
{
    const struct bind6_command c = { .client = l->client,
                                     .settings_version = network_map_version(g->map) };
    const struct network *named = network_map_by_name(g->map, l->network);
    struct verdict6 v;

    (void)rules6_check_bind(
        g, &c, &(struct bind6_item){ .prefix = l->prefix, .iaid = l->iaid }, &v);
    if (v.is_reserved || v.outcome == OUTCOME_BLOCKED) {
        return FORECAST_STAYS;
    }
    if (v.location.is_ending) {
        return network6_locate(f->kept, l->prefix).is_ending ? FORECAST_STAYS : FORECAST_UNTIL_BOOT;
    }
    if (v.location.network == nullptr && (named == nullptr || !named->ipv6.is_on)) {
        return FORECAST_DROPPED;
    }

    const bool has_reserved = find_reserved(g->map, l, &v, ret_to);

    if (v.outcome != OUTCOME_DONE) {
        return has_reserved ? FORECAST_MOVES : FORECAST_REFUSED;
    }
    if (v.location.network != nullptr && v.location.network->ipv6.on_move == ON_MOVE_KEEP) {
        return has_reserved || !v.in_pool ? FORECAST_UNTIL_BOOT : FORECAST_STAYS;
    }
    return has_reserved                                                       ? FORECAST_MOVES
           : g->map == f->kept || admits_as_before(f, l->prefix, &v.location) ? FORECAST_STAYS
                                                                              : FORECAST_BY_CLASS;
}

static struct forecast_prospect prospect_of(
    const struct forecast *f, const struct lease6_context *g, const struct lease6 *l)
{
    struct forecast_prospect p = { .hit.prefix = l->prefix, .hit.hostname = l->hostname };
    struct prefix6 to = {};

    p.fate = fate_of(f, g, l, &to);
    if (p.fate == FORECAST_MOVES) {
        p.hit.to_prefix = to;
    }
    return p;
}

/* Counts the client of @l. @alone is an empty table, which has @l while that is evaluated. */
static int count_lease(
    struct forecast *f,
    struct lease6_table *alone,
    const struct lease6 *l,
    struct instant now,
    bool is_dropped)
{
    const struct lease6_context after = { .map = f->map, .leases = alone, .now = now };
    const struct lease6_context before = { .map = f->kept, .leases = alone, .now = now };

    if (lease6_table_put(alone, l) != 0) {
        return ERR_NOMEM;
    }

    struct forecast_prospect next = prospect_of(f, &after, l);

    if (is_dropped) {
        next.fate = FORECAST_DROPPED;
        next.hit.to_prefix = (struct prefix6){};
    }

    const struct forecast_prospect current =
        next.fate == FORECAST_STAYS ? next : prospect_of(f, &before, l);

    lease6_table_remove(alone, l->prefix);
    return forecast_add(f, &next, &current);
}

/* Returns true if the new settings drop the server DUID that clients currently use. */
static bool loses_duid(const struct forecast *f, struct bytes generated)
{
    const struct settings *before = network_map_settings(f->kept);
    const struct settings *after = network_map_settings(f->map);
    const struct bytes known = before->server_duid.n > 0 ? before->server_duid : generated;

    for (unsigned i = 0; i < after->n_former_duids; i++) {
        if (bytes_equal(after->former_duids[i], known)) {
            return false;
        }
    }
    return !bytes_equal(after->server_duid.n > 0 ? after->server_duid : generated, known);
}

/* Sets `lost_duid` in @f if the new settings drop the server DUID. */
static int read_identity(struct forecast *f, struct db *db)
{
    struct stored_identity row;
    int r = db_step(db, STATEMENT_IDENTITY_SELECT);

    if (r != DB_ROW) {
        return r;
    }
    r = rows_read(db, ROWS_IDENTITY, &row) ? 0 : ERR_CORRUPT;
    if (r == 0 && loses_duid(f, row.server_duid)) {
        const struct bytes configured = network_map_settings(f->kept)->server_duid;

        f->lost_duid = duid_of(configured.n > 0 ? configured : row.server_duid);
    }
    db_reset(db, STATEMENT_IDENTITY_SELECT);
    return r;
}

int forecast6_count(
    struct forecast *f,
    struct db *db,
    const struct forecast_context *context,
    struct forecast_observer observer)
{
    const struct instant now = context->now;
    struct lease6_table *alone = nullptr;
    struct lease6 l;
    int r = read_identity(f, db);

    if (r != 0) {
        return r;
    }
    r = lease6_table_new(&alone, 0);
    while (r == 0 && (r = db_step(db, STATEMENT_LEASE6_SELECT)) == DB_ROW) {
        r = rows_read(db, ROWS_LEASE6, &l) && lease6_is_sound(&l) ? 0 : ERR_CORRUPT;
        if (r == 0 && l.state == LEASE_BOUND && lease6_is_held(&l, now)) {
            const bool is_dropped =
                observer.see6 != nullptr && observer.see6(observer.data, context, &l);

            f->n_rebinding += f->lost_duid.n > 0;
            r = count_lease(f, alone, &l, now, is_dropped);
        }
        if (r != 0) {
            db_reset(db, STATEMENT_LEASE6_SELECT);
        }
    }
    (void)lease6_table_free(alone);
    return r;
}
