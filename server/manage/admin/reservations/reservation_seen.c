#include <string.h>

#include "server/manage/admin/common/handler.h"
#include "server/manage/admin/leases/cache.h"
#include "server/manage/admin/leases/oui.h"
#include "server/manage/admin/reservations/reservation_task.h"

/* Adds the time last seen and the vendor to a list of reservations, in one scan of the lease
 * cache. */

/* The lease columns by which a reservation is matched, in order of preference. An IPv4 reservation
 * by DUID alone is matched by its address. */
static const struct mark {
    const char *name;
    enum lease_column column;
} marks[] = {
    { "hw_address",    LEASE_COLUMN_HW_ADDRESS    },
    { "client_id",     LEASE_COLUMN_CLIENT_ID     },
    { "circuit_id",    LEASE_COLUMN_CIRCUIT_ID    },
    { "remote_id",     LEASE_COLUMN_REMOTE_ID     },
    { "address",       LEASE_COLUMN_ADDRESS       },
    { "duid",          LEASE_COLUMN_DUID          },
    { "interface_id",  LEASE_COLUMN_INTERFACE_ID  },
    { "subscriber_id", LEASE_COLUMN_SUBSCRIBER_ID },
};

static const struct mark *mark_of(const json_t *row)
{
    unsigned i = 0;

    while (i + 1 < ARRAY_LENGTH(marks) && !json_is_string(json_object_get(row, marks[i].name))) {
        i++;
    }
    return &marks[i];
}

static const char *value_of(const json_t *row)
{
    return json_string_value(json_object_get(row, mark_of(row)->name));
}

/* For each column, a map from the wanted values to the last renewal of a lease with that value; 0:
 * never. */
struct wanted {
    json_t *seen[ARRAY_LENGTH(marks)];
};

static void record_sighting(struct wanted *w, const struct lease *l, const struct lease_v6 *v6)
{
    char text[LEASE_CELL_TEXT_MAX];

    for (unsigned i = 0; i < ARRAY_LENGTH(marks); i++) {
        if (json_object_size(w->seen[i]) > 0) {
            struct lease_cell cell = lease_cell_of(marks[i].column, l, v6, NULL);

            (void)lease_cell_text(&cell, text);

            json_t *at = json_object_get(w->seen[i], text);

            if (at != NULL && json_integer_value(at) < l->renewed_at.ms) {
                (void)json_integer_set(at, l->renewed_at.ms);
            }
        }
    }
}

void reservations_add_seen(const struct lease_cache *cache, json_t *rows)
{
    struct wanted w = { .seen = { NULL } };
    size_t i = 0;
    json_t *row = NULL;
    struct lease l;

    for (unsigned k = 0; k < ARRAY_LENGTH(marks); k++) {
        w.seen[k] = json_object();
    }
    json_array_foreach(rows, i, row)
    {
        if (value_of(row) != NULL) {
            (void)json_object_set_new(w.seen[mark_of(row) - marks], value_of(row), json_integer(0));
        }
    }
    for (uint32_t slot = 0; slot < lease_cache_slots(cache); slot++) {
        if (lease_cache_at(cache, slot, &l)) {
            record_sighting(&w, &l, lease_cache_v6(cache, slot));
        }
    }
    json_array_foreach(rows, i, row)
    {
        const json_t *at = value_of(row) == NULL
                               ? NULL
                               : json_object_get(w.seen[mark_of(row) - marks], value_of(row));
        char text[INSTANT_TEXT_MAX];
        struct instant t = { json_integer_value(at) };

        (void)json_object_set_new(
            row, "seen_at", t.ms == 0 ? json_null() : json_string(instant_format(t, text)));
        oui_add(row);
    }
    for (unsigned k = 0; k < ARRAY_LENGTH(marks); k++) {
        json_decref(w.seen[k]);
    }
}
