#include "server/manage/admin/reservations/reservation_csv_write.h"

#include <stdlib.h>
#include <string.h>

#include "proto/identifier.h"
#include "server/manage/admin/reservations/csv_write.h"
#include "server/manage/admin/reservations/reservation_csv.h"
#include "server/manage/admin/reservations/reservation_json.h"

/* Formats an identifier with separators: a spreadsheet would take plain hex for a number. */
static void set_identifier(
    json_t *words, const char *key, enum identifier_kind kind, struct bytes id)
{
    char text[IDENTIFIER_TEXT_MAX];

    if (id.n > 0) {
        (void)json_object_set_new(words, key, json_string(identifier_format(kind, id, text)));
    }
}

json_t *reservation_csv_cells(const struct single_reservation *s)
{
    const struct bytes network = s->value.network;
    json_t *words = reservation_to_json(s);

    set_identifier(words, "client-id", IDENTIFIER_CLIENT_ID, s->value.client_id);
    set_identifier(words, "duid", IDENTIFIER_DUID, s->value.duid);
    (void)json_object_set_new(words, "network", json_stringn((const char *)network.at, network.n));
    if (s->is_ipv6_alone && s->value.n_addresses6 + s->value.n_prefixes == 0) {
        (void)json_object_set_new(words, "subnet", json_string(RESERVATION_CSV_IPV6));
    }
    if (s->value.is_global) {
        (void)json_object_set_new(words, "subnet", json_string(RESERVATION_CSV_EVERYWHERE));
    }
    if (s->is_ipv6_alone && json_object_get(words, "options") != nullptr) {
        (void)json_object_set(words, "options6", json_object_get(words, "options"));
        (void)json_object_del(words, "options");
    }
    return words;
}

char *reservation_csv_text(const json_t *value)
{
    if (json_is_string(value)) {
        return strdup(json_string_value(value));
    }

    char *text = nullptr;
    size_t n = 0;
    FILE *to = open_memstream(&text, &n);

    if (to == nullptr) {
        return nullptr;
    }
    for (size_t i = 0; i < json_array_size(value); i++) {
        (void)fprintf(to, "%s%s", i == 0 ? "" : ", ", json_string_value(json_array_get(value, i)));
    }
    if (value != nullptr && !json_is_array(value)) {
        (void)json_dumpf(value, to, JSON_COMPACT | JSON_ENCODE_ANY);
    }
    if (fclose(to) != 0) {
        free(text);
        return nullptr;
    }
    return text;
}

static bool write_row(FILE *to, const json_t *cells, bool is_for_spreadsheet)
{
    for (unsigned i = 0; reservation_csv_heading(i) != nullptr; i++) {
        const json_t *value = json_object_get(cells, reservation_csv_heading(i));
        char *text = value == nullptr ? nullptr : reservation_csv_text(value);

        (void)fputs(i == 0 ? "" : ",", to);
        if (value != nullptr && text == nullptr) {
            return false;
        }
        if (text != nullptr) {
            csv_put_exact(to, text, is_for_spreadsheet);
        }
        free(text);
    }
    (void)fputc('\n', to);
    return true;
}

void reservation_csv_write_header(FILE *to)
{
    for (unsigned i = 0; reservation_csv_heading(i) != nullptr; i++) {
        (void)fprintf(to, "%s%s", i == 0 ? "" : ",", reservation_csv_heading(i));
    }
    (void)fputc('\n', to);
}

bool reservation_csv_write(FILE *to, const struct single_reservation *r, bool is_for_spreadsheet)
{
    json_t *cells = reservation_csv_cells(r);
    const bool is_written = cells != nullptr && write_row(to, cells, is_for_spreadsheet);

    json_decref(cells);
    return is_written;
}
