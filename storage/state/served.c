#include "storage/state/served.h"

#include "storage/state/state.h"

/* Keeps the served time in memory, in the database and in the digest. */

struct instant store_used_at(const struct store *s)
{
    return s->meta.used_at;
}

int64_t store_served_ms(const struct store *s)
{
    return s->meta.cluster_time.ms - s->idle.ms;
}

static void remember(struct store *s, struct idle_row row)
{
    if (s->idle.id != 0) {
        rows_digest(&s->meta.digest, DIGEST_SUBTRACT, ROWS_IDLE, &s->idle);
    }
    s->idle = row;
    rows_digest(&s->meta.digest, DIGEST_ADD, ROWS_IDLE, &s->idle);
}

int state_load_idle(struct store *s, enum row_table table)
{
    struct idle_row row = {};

    if (!rows_read(s->db, table, &row) || row.id != 1) {
        return STATE_DAMAGED;
    }
    remember(s, row);
    return 0;
}

int state_put_served(struct store *s, int64_t served_ms)
{
    remember(s, (struct idle_row){ .id = 1, .ms = s->meta.cluster_time.ms - served_ms });
    return rows_put(s->db, ROWS_IDLE, &s->idle);
}
