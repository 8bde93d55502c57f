#include "proto/settings_codec.h"
#include "server/manage/admin/reservations/reservation_import.h"
#include "server/manage/admin/reservations/reservation_json.h"

/* Fills in the rows of an import, from JSON or CSV. */

bool reservation_import_allocate(struct reservation_reading *in, size_t n)
{
    in->call->items = arena_array(&in->call->arena, n, sizeof *in->call->items);
    in->import->rows = arena_array(&in->call->arena, n, sizeof *in->import->rows);
    return !in->call->arena.is_exhausted;
}

int reservation_import_parse(
    struct reservation_reading *in, unsigned i, json_t *keys, struct single_reservation *ret_value)
{
    struct reservation_import_row *w = &in->import->rows[i];
    const char *network = json_string_value(json_object_get(keys, "network"));

    if (network != NULL) {
        w->network = bulk_sentence(&in->call->arena, "%s", network);
        (void)json_object_del(keys, "network");
    }
    arena_reset(&in->scratch);

    const int r = reservation_from_json(keys, &in->scratch, in->problems, ret_value);

    if (r == 0 && ret_value->is_ipv6_alone && w->network != NULL) {
        ret_value->value.network = bytes_of_text(w->network);
    }
    return r;
}

/* Prefers the error in a value to a follow-up error about the whole reservation, which is reported
 * at column 1. */
const char *reservation_import_error(const struct reservation_reading *in)
{
    for (unsigned i = 0; i < problems_kept(in->problems); i++) {
        if (in->problems->list[i].at.column > 1) {
            return in->problems->list[i].text;
        }
    }
    return in->problems->list[0].text;
}

bool reservation_import_refuse(struct reservation_reading *in, unsigned i, const char *why)
{
    in->import->rows[i].is_unreadable = true;
    in->call->items[i].detail = bulk_sentence(&in->call->arena, "%s", why);
    return in->call->items[i].detail != NULL;
}

/* The copy leaves the parser's garbage behind, in the scratch arena. */
bool reservation_import_set(
    struct reservation_reading *in, unsigned i, const struct single_reservation *r)
{
    struct reservation_import_row *w = &in->import->rows[i];

    w->row.subnet_id = r->subnet.network.value;
    w->subnet = r->subnet;
    w->is_ipv6_alone = r->is_ipv6_alone;
    in->call->items[i].address = r->value.address;
    return reservation_encode(&r->value, &in->call->arena, &w->row.encoded) == 0 &&
           reservation_decode(w->row.encoded, &in->call->arena, &w->row.value) == 0;
}

struct single_reservation reservation_import_value(const struct reservation_import_row *w)
{
    return (struct single_reservation){ .value = w->row.value,
                                        .subnet = w->subnet,
                                        .is_ipv6_alone = w->is_ipv6_alone };
}
