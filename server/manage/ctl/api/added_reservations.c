#include "server/manage/ctl/api/added_reservations.h"

#include <stdio.h>
#include <stdlib.h>

#include "proto/option/text.h"
#include "proto/settings_codec.h"
#include "server/manage/ctl/api/node_client.h"
#include "server/services/json/member.h"

/* A row of a response. The text form is not used, because its parser refuses some values that
 * clients or earlier versions have stored. */
struct encoded_row {
    uint64_t id;
    struct ip4 subnet; /* for a reservation without an address */
    const char *hex;
};

typedef struct encoded_row row_reader(const json_t *row);

static bool decode(const struct encoded_row *row, struct arena *arena, struct added *ret)
{
    uint8_t octets[RESERVATION_ENCODED_MAX];
    struct writer out = writer_of(octets, sizeof octets);

    if (row->hex == NULL || !text_parse_hex(row->hex, &out) ||
        reservation_decode(arena_copy(arena, writer_done(&out)), arena, &ret->value) != 0) {
        return false;
    }
    ret->address = ip4_is_any(ret->value.address) ? row->subnet : ret->value.address;
    return !arena->is_exhausted;
}

static int take_page(
    const json_t *rows, row_reader *read_row, struct arena *arena, struct added_list *list)
{
    struct added *more = realloc(list->at, (list->n + json_array_size(rows) + 1) * sizeof *more);

    if (more == NULL) {
        return ctl_fail(CTL_REFUSED, "out of memory");
    }
    list->at = more;
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const struct encoded_row row = read_row(json_array_get(rows, i));

        if (!decode(&row, arena, &more[list->n++])) {
            return ctl_fail(
                CTL_REFUSED,
                "reservation %016llx cannot be read; use the program of the node's version",
                (unsigned long long)row.id);
        }
    }
    return CTL_DONE;
}

/* --- nodes up to 0.4.0 lack the route, and all have this table --- */

static struct encoded_row read_table_row(const json_t *row)
{
    return (struct encoded_row){
        .id = (uint64_t)json_integer_value(json_array_get(row, 0)),
        .subnet = ip4_of((uint32_t)json_integer_value(json_array_get(row, 1))),
        .hex = json_string_value(json_array_get(row, 2)),
    };
}

static int read_table(const struct ctl_line *line, struct arena *arena, struct added_list *list)
{
    long long last_id = 0;
    bool has_more = true;
    int exit = CTL_DONE;

    while (has_more && exit == CTL_DONE) {
        struct node_response answer;
        char body[200];

        (void)snprintf(
            body,
            sizeof body,
            "{\"sql\":\"SELECT id, subnet_id, hex(reservation) "
            "FROM kept_reservation WHERE id > %lld ORDER BY id\"}",
            last_id);
        exit = node_query_sql(ctl_socket(line), bytes_of_text(body), &answer);
        if (exit == CTL_DONE) {
            const json_t *rows = json_object_get(answer.body, "rows");
            const json_t *last = json_array_get(rows, json_array_size(rows) - 1);

            has_more = member_is_true(answer.body, "truncated");
            last_id = json_integer_value(json_array_get(last, 0));
            exit = take_page(rows, read_table_row, arena, list);
            node_response_deinit(&answer);
        }
    }
    return exit;
}

/* --- the route --- */

static struct encoded_row read_exported(const json_t *row)
{
    struct ip4_prefix subnet = { .length = 0 };

    (void)ip4_prefix_parse(member_text(json_object_get(row, "reservation"), "subnet"), &subnet);
    return (struct encoded_row){
        .id = strtoull(member_text(row, "id"), NULL, 16),
        .subnet = subnet.network,
        .hex = member_text(row, "encoded"),
    };
}

int added_reservations_read(
    const struct ctl_line *line, struct arena *arena, struct added_list *list)
{
    char query[96] = "added=yes";
    struct node_request request = { .route = REQUEST(export_reservations),
                                    .query = query,
                                    .may_be_missing = true };
    bool has_more = true;
    int exit = CTL_DONE;

    while (has_more && exit == CTL_DONE) {
        struct node_response answer;

        exit = ctl_send(line, &request, NULL, &answer);
        if (exit != CTL_DONE) {
            break;
        }

        const char *next = member_text(answer.body, "next");
        const json_t *rows = json_object_get(answer.body, "reservations");

        exit = answer.is_missing ? read_table(line, arena, list)
                                 : take_page(rows, read_exported, arena, list);
        has_more = next[0] != '\0';
        (void)snprintf(query, sizeof query, "added=yes&after=%s", next);
        request.may_be_missing = false;
        node_response_deinit(&answer);
    }
    return exit;
}
