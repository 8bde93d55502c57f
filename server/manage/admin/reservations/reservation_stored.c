#include <stdio.h>
#include <stdlib.h>

#include "base/own.h"
#include "proto/option/text.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/reservations/reservation_json.h"
#include "server/manage/admin/reservations/reservation_task.h"
#include "server/manage/admin/reservations/reservation_walk.h"
#include "server/services/json/member.h"
#include "storage/settings/network6.h"

/* Fetches the exact stored reservation for a row of the view `reservations`. The view is lossy: it
 * shows non-ASCII octets as hex, which cannot be told apart from text that looks like hex. */
enum { MARKS = 8, MARK_MAX = UINT8_MAX };

static const char none[] = "there is no such reservation";

/* Reservations in the settings have no ID in memory, so they are found by their client
 * identifiers. */
struct wanted {
    uint64_t id; /* if it was added through the API; else 0 */
    struct ip4 subnet;
    uint8_t hw_type;
    char network6[CLASS_NAME_MAX];
    uint8_t marks[MARKS][MARK_MAX];
    size_t n_marks[MARKS];
};

static struct placed_reservation find_in_settings(
    const struct network_map *map, const struct wanted *w)
{
    struct reservation like = { .hw_type = w->hw_type,
                                .is_global = ip4_is_any(w->subnet) && w->network6[0] == '\0' };
    struct bytes *const marks[MARKS] = {
        &like.hw_address, &like.client_id,    &like.duid,          &like.circuit_id,
        &like.remote_id,  &like.interface_id, &like.subscriber_id, &like.relay_id,
    };
    const struct network *network = network_map_by_name(map, bytes_of_text(w->network6));
    const struct subnet *subnet = network_map_subnet_of(map, w->subnet, NULL);

    for (unsigned i = 0; i < MARKS; i++) {
        *marks[i] = bytes_of(w->marks[i], w->n_marks[i]);
    }

    const struct client_identity client = network != NULL
                                              ? client_identity6_of_reservation(&like, 0)
                                              : client_identity_of_reservation(&like);

    struct placed_reservation p = { .network = network };

    if (like.is_global) {
        const struct client_identity client6 = client_identity6_of_reservation(&like, 0);

        p.value = client_identity_set(&client) != 0
                      ? network_map_reservation_like(map, NULL, &client)
                      : network6_reservation_like(map, NULL, &client6, NULL);
    } else if (network != NULL) {
        p.value = network6_reservation_like(map, network, &client, NULL);
    } else if (subnet != NULL) {
        p.value = network_map_reservation_like(map, subnet, &client);
        p.subnet = subnet;
    }
    return p;
}

static bool find_stored(struct call *call, const struct admin_sources *sources)
{
    const struct wanted *w = call->input;
    const struct network_map *map = store_map(sources->store);
    const struct operator_reservation *row =
        reservation_table_find(operator_reservations(map), w->id);
    const struct placed_reservation p =
        row != NULL ? reservation_place(map, row) : find_in_settings(map, w);

    if (p.value == NULL || (row == NULL && w->id != 0)) {
        call->result.outcome = OUTCOME_UNKNOWN;
        return true;
    }

    const struct single_reservation single = reservation_single(&p);

    call->json = reservation_to_json(&single);
    return true;
}

static const struct call_task find_task = { find_stored, NULL };

/* Reads the lookup key from the database. Returns false, with @answer filled in, if the row is
 * gone. */
static bool read_wanted(
    const struct http_request *request,
    struct http_answer *answer,
    uint64_t id,
    struct wanted *ret_wanted)
{
    char sql[400];

    (void)snprintf(
        sql,
        sizeof sql,
        "SELECT origin = 'command' AS is_added, subnet_id, hw_type, network6, "
        "hex(hw_address) AS m0, hex(client_id) AS m1, hex(duid) AS m2, hex(circuit_id) AS m3, "
        "hex(remote_id) AS m4, hex(interface_id) AS m5, hex(subscriber_id) AS m6, "
        "hex(relay_id) AS m7 FROM reservation WHERE id = %llu LIMIT 1",
        (unsigned long long)id);

    json_t *row = handler_find_row(request, answer, sql, none);

    if (row == NULL) {
        return false;
    }
    *ret_wanted = (struct wanted){
        .id = json_integer_value(json_object_get(row, "is_added")) != 0 ? id : 0,
        .subnet = ip4_of((uint32_t)json_integer_value(json_object_get(row, "subnet_id"))),
        .hw_type = (uint8_t)json_integer_value(json_object_get(row, "hw_type")),
    };
    (void)snprintf(
        ret_wanted->network6, sizeof ret_wanted->network6, "%s", member_text(row, "network6"));
    for (unsigned i = 0; i < MARKS; i++) {
        const char column[] = { 'm', (char)('0' + i), '\0' };
        struct writer out = writer_of(ret_wanted->marks[i], MARK_MAX);

        ret_wanted->n_marks[i] = text_parse_hex(member_text(row, column), &out) ? out.n : 0;
    }
    json_decref(row);
    return true;
}

json_t *reservation_stored_json(
    const struct http_request *request, struct http_answer *answer, const json_t *row)
{
    struct wanted wanted;

    if (!read_wanted(request, answer, strtoull(member_text(row, "id"), NULL, 16), &wanted)) {
        return NULL;
    }

    struct call *call = handler_read(request, &find_task, &wanted, sizeof wanted, answer);
    json_t *fields = call == NULL ? NULL : json_deep_copy(call->json);

    if (call != NULL && call->result.outcome == OUTCOME_UNKNOWN) {
        http_problem(answer, MHD_HTTP_NOT_FOUND, none, NULL);
    }
    (void)call_free(call);
    return fields;
}
