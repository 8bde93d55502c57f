#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/err.h"
#include "server/manage/admin/machines/scan.h"
#include "server/manage/admin/reservations/reservation_select.h"

/*
 * Applies a selection to the machines. A machine meets a condition if any of its leases,
 * reservations, blocks, labels or refused requests does, so each of its MAC addresses finds it. It
 * is in each network where it has a reservation or a running lease, and in the one that the list
 * shows, which choose.c compares. A reservation counts only in its own network, unless it is
 * global.
 */

static_assert(WHERE_CONDITIONS_MAX <= 8, "a bit of an octet for each");

/* One condition, and its bit in `unmet`. */
struct test {
    struct scan *scan;
    const struct where_condition *condition;
    uint8_t bit;
};

static void pass(const struct test *t, uint32_t identifier)
{
    t->scan->unmet[scan_group(t->scan, identifier)] &= (uint8_t)~t->bit;
}

static void test_leases(const struct test *t)
{
    const struct scan *s = t->scan;
    const struct where_condition *c = t->condition;
    struct lease l;

    for (uint32_t i = 0; i < s->client_index->n_rows; i++) {
        const uint32_t mac = s->client_index->rows[i].mac;

        /* The address of an ended lease is no longer the client's. */
        if (mac == 0 || !lease_cache_at(s->cache, i, &l) ||
            (c->key == WHERE_ADDRESS && !scan_is_active(s, &l))) {
            continue;
        }

        if (lease_meets(c, &l, lease_cache_v6(s->cache, i), nullptr)) {
            pass(t, mac - 1);
        }
    }
}

/* What a block, a label or a refused request tells of its client. */
struct marks {
    struct bytes mac, client, duid, hostname, port;
};

static bool marks_meet(const struct where_condition *c, struct marks m)
{
    const struct lease_cell cells[WHERE_KEY_COUNT] = {
        [WHERE_HW_ADDRESS] = { .kind = LEASE_CELL_COLONS, .bytes = m.mac      },
        [WHERE_CLIENT_ID] = { .kind = LEASE_CELL_HEX,    .bytes = m.client   },
        [WHERE_DUID] = { .kind = LEASE_CELL_HEX,    .bytes = m.duid     },
        [WHERE_HOSTNAME] = { .kind = LEASE_CELL_TEXT,   .bytes = m.hostname },
        [WHERE_CIRCUIT_ID] = { .kind = LEASE_CELL_TEXT,   .bytes = m.port     },
    };

    return cells[c->key].bytes.n > 0 && where_meets_cell(c, cells[c->key]);
}

static void test_refused(const struct test *t)
{
    const struct scan *s = t->scan;

    FOREACH(r, s->refused->at, s->refused->n) {
        struct marks m = { .mac = scan_mac_of(r), .hostname = r->hostname, .port = r->circuit_id };

        *(r->is_ipv6 ? &m.duid : &m.client) = r->client_key;
        if (marks_meet(t->condition, m)) {
            pass(t, client_index_identifier(s->client_index, m.mac, r->client_key));
        }
    }
}

static int test_annotations(const struct test *t, const char *database, char error[QUERY_ERROR_MAX])
{
    const struct where alone = { .n = 1, .conditions = { *t->condition } };
    struct selected_reservations reserved;
    const int r = reservations_select_in(database, &alone, &reserved, error);

    if (r != 0) {
        return r;
    }
    for (struct annotation *a = t->scan->annotations; a != nullptr; a = a->next) {
        const struct marks m = { .mac = a->mac, .client = a->client, .duid = a->duid };

        if (a->kind == ANNOTATION_RESERVATION
                ? !a->is_elsewhere && reservations_selected(&reserved, a->id) != nullptr
                : marks_meet(t->condition, m)) {
            pass(t, a->identifier);
            a->is_tagged |= t->condition->key == WHERE_TAG;
        }
    }
    free(reserved.at);
    return 0;
}

/* A machine with a single lease and nothing else is left to choose.c. */
static void mark_present(struct scan *s)
{
    struct found_lease f;

    for (uint32_t i = 0; i < s->client_index->n_rows; i++) {
        const uint32_t mac = s->client_index->rows[i].mac;
        const uint32_t group = mac == 0 ? 0 : scan_group(s, mac - 1);

        if (mac != 0 && (s->group_refs[group] & REF_IS_SINGLE) == 0 && !s->is_present[group] &&
            lease_find(s->cache, i, &f) && scan_is_active(s, &f.lease)) {
            s->is_present[group] = lease_meets(s->network, &f.lease, f.v6, f.subnet);
        }
    }
    for (const struct annotation *a = s->annotations; a != nullptr; a = a->next) {
        s->is_present[scan_group(s, a->identifier)] |= a->network.n > 0 && !a->is_elsewhere;
    }
}

int scan_select(struct scan *s, const char *database, char error[QUERY_ERROR_MAX])
{
    const struct where *w = &s->query->where;
    const uint32_t n = s->client_index->groups.n;

    if (s->query->visitor != nullptr) {
        s->is_chosen = arena_array(&s->arena, (size_t)n + 1, sizeof *s->is_chosen);
    }
    if (s->network != nullptr) {
        s->is_present = arena_array(&s->arena, (size_t)n + 1, sizeof *s->is_present);
        if (s->is_present == nullptr) {
            return ERR_NOMEM;
        }
        mark_present(s);
    }
    if (w->n == (s->network != nullptr)) {
        return 0;
    }
    s->unmet = arena_alloc(&s->arena, (size_t)n + 1);
    if (s->unmet == nullptr) {
        return ERR_NOMEM;
    }
    memset(s->unmet, (1 << (w->n - (s->network != nullptr))) - 1, n);

    struct test t = { .scan = s, .bit = 1 };

    for (t.condition = w->conditions; t.condition < w->conditions + w->n; t.condition++) {
        if (t.condition == s->network) {
            continue;
        }

        const int r = test_annotations(&t, database, error);

        if (r != 0) {
            return r;
        }
        if (t.condition->key != WHERE_TAG) {
            test_leases(&t);
            test_refused(&t);
        }
        t.bit = (uint8_t)(t.bit << 1);
    }
    return 0;
}

/* --- what the chosen machines have --- */

/* Returns whether the chosen machine of @group is selected in @network, which is empty for a global
 * reservation. */
static bool is_chosen_in(const struct scan *s, uint32_t group, struct bytes network)
{
    const uint32_t ref = s->group_refs[group];

    if (s->network != nullptr && !scan_selects_network(s, network)) {
        return false;
    }
    if ((ref & REF_IS_SINGLE) != 0) {
        return true;
    }

    const struct machine *m = slots_at(&s->machines, ref, sizeof *m);
    bool lacks_tag = where_find(&s->query->where, WHERE_TAG) != nullptr;
    bool lacks_term = s->term.n > 0 && (m->is & MACHINE_FOUND) == 0;

    for (const struct annotation *a = m->extra == nullptr ? nullptr : m->extra->reservations;
         a != nullptr && (lacks_tag || lacks_term);
         a = a->sibling) {
        if (a->network.n == 0 || bytes_equal(a->network, network)) {
            lacks_tag = lacks_tag && !a->is_tagged;
            lacks_term = lacks_term && !a->is_noted;
        }
    }
    return !lacks_tag && !lacks_term;
}

static void visit_lease(const struct scan *s, uint32_t group, uint32_t slot)
{
    struct found_lease f;

    if (!lease_find(s->cache, slot, &f) || (f.v6 != nullptr && f.v6->is_registration)) {
        return;
    }
    if (is_chosen_in(s, group, lease_network(f.v6, f.subnet))) {
        s->query->visitor->lease(s->query->visitor->data, &f, lease_cache_time(s->cache));
    }
}

void scan_visit(const struct scan *s)
{
    const struct machine_visitor *v = s->query->visitor;

    if (s->is_chosen == nullptr) {
        return;
    }
    for (uint32_t i = 0; v->lease != nullptr && i < s->client_index->n_rows; i++) {
        const uint32_t mac = s->client_index->rows[i].mac;

        if (mac != 0 && s->is_chosen[scan_group(s, mac - 1)]) {
            visit_lease(s, scan_group(s, mac - 1), i);
        }
    }
    for (const struct annotation *a = s->annotations; a != nullptr; a = a->next) {
        const uint32_t group = scan_group(s, a->identifier);

        if (!s->is_chosen[group]) {
            continue;
        }
        if (a->kind == ANNOTATION_RESERVATION && v->reservation != nullptr &&
            is_chosen_in(s, group, a->network)) {
            v->reservation(v->data, a->id);
        } else if (a->kind == ANNOTATION_BLOCK && v->block != nullptr) {
            v->block(v->data, a->block->subject);
        }
    }
}
