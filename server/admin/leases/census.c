#include "server/admin/leases/census.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "base/hash.h"
#include "proto/dhcp/client_id.h"
#include "proto/option/text.h"
#include "server/admin/leases/copy.h"
#include "server/admin/rows.h"

enum {
    PAST_FIRST = 1024,
    SLACK = 100000, /* marks and tenancies that may be stale in a small census */
};

void census_deinit(struct census *c)
{
    groups_deinit(&c->groups);
    free(c->rows);
    free(c->past);
    *c = (struct census){ .n_rows = 0 };
}

void census_forget(struct census *c, uint32_t place)
{
    if (place < c->n_rows) {
        c->rows[place] = (struct census_row){ .card = 0 };
    }
}

uint32_t census_mark(struct census *c, struct bytes card, struct bytes client_key)
{
    return card.n > 0 ? groups_number(&c->groups, GROUP_CARD, card)
                      : groups_number(&c->groups, GROUP_CLIENT, client_key);
}

uint32_t census_hash(struct bytes client_key)
{
    return (uint32_t)hash64(client_key, 0);
}

static void look_up(struct census *c, const struct lease_copy *copy, uint32_t place)
{
    struct lease l;

    if (lease_copy_at(copy, place, &l) && l.hw_address.n + l.client_key.n > 0) {
        struct bytes duid = client_id_duid(l.client_key);
        struct census_row *row = &c->rows[place];

        row->card = 1 + census_mark(c, l.hw_address, l.client_key);
        row->duid = duid.n == 0 ? 0 : 1 + groups_number(&c->groups, GROUP_DUID, duid);
        row->client_hash = census_hash(l.client_key);
    }
}

static int take_rows(struct census *c, const struct lease_copy *copy)
{
    uint32_t n = lease_copy_places(copy);

    if (n > c->n_rows) {
        struct census_row *rows = realloc(c->rows, n * sizeof *rows);

        if (rows == NULL) {
            return ERR_NOMEM;
        }
        memset(rows + c->n_rows, 0, (n - c->n_rows) * sizeof *rows);
        c->rows = rows;
        c->n_rows = n;
    }
    groups_part(&c->groups);
    for (uint32_t i = 0; i < c->n_rows; i++) {
        if (c->rows[i].card == 0) {
            look_up(c, copy, i);
        }
        if (c->rows[i].duid != 0) {
            (void)groups_join(&c->groups, c->rows[i].card - 1, c->rows[i].duid - 1);
        }
    }
    return 0;
}

static bool keep_tenancy(void *data, unsigned n, const struct query_cell *cells)
{
    struct census *c = data;
    uint8_t octets[CLIENT_ID_MAX];
    struct writer out = writer_of(octets, sizeof octets);
    bool has_card = cells[2].text[0] != '\0';

    (void)n;
    if (c->n_past == c->past_room) {
        size_t room = c->past_room == 0 ? PAST_FIRST : 2 * c->past_room;
        struct census_tenancy *past = realloc(c->past, room * sizeof *past);

        if (past == NULL) {
            return false;
        }
        c->past = past;
        c->past_room = room;
    }
    (void)text_parse_hex(cells[has_card ? 2 : 3].text, &out);
    c->past[c->n_past++] = (struct census_tenancy){
        .id = strtoll(cells[0].text, NULL, 10),
        .started_at = { strtoll(cells[1].text, NULL, 10) },
        .mark = census_mark(c, bytes_of(octets, has_card ? out.n : 0), bytes_of(octets, out.n)),
    };
    return true;
}

static int take_past(struct census *c, const char *database, char error[QUERY_ERROR_MAX])
{
    static const struct query_limits limits = { .rows = UINT32_MAX, .ms = ROWS_LEASES_MS };
    const struct query_sink sink = { c, rows_pass_columns, keep_tenancy };
    char sql[160];

    (void)snprintf(
        sql,
        sizeof sql,
        "SELECT id, started_at_ms, hex(hw_address), hex(client_key) FROM lease_history "
        "WHERE id > %lld ORDER BY id",
        c->n_past == 0 ? 0 : (long long)c->past[c->n_past - 1].id);
    return query_run(database, sql, &limits, &sink, error);
}

int census_take(
    struct census *c,
    const struct lease_copy *copy,
    const char *database,
    char error[QUERY_ERROR_MAX])
{
    /* Begins anew now and then, for nothing else drops the marks of machines that are gone. */
    if (c->groups.has_failed || c->groups.n + c->n_past > 2 * c->first_size + SLACK) {
        census_deinit(c);
    }

    int r = take_rows(c, copy);

    r = r == 0 ? take_past(c, database, error) : r;
    if (c->first_size == 0) {
        c->first_size = c->groups.n + c->n_past;
    }
    return c->groups.has_failed ? ERR_NOMEM : r;
}
