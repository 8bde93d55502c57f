#include "server/manage/admin/notifier/event_rows.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/manage/admin/common/event_text.h"
#include "server/manage/admin/common/shown_name.h"
#include "server/manage/admin/leases/oui.h"
#include "server/services/json/member.h"
#include "server/services/json/rows.h"
#include "storage/db/present.h"

constexpr int NAME_EVENTS = 1000; /* searched for the name of an IPv6 client */

/* The kinds need no escaping: the configuration accepts only the names of events. */
#define MATCHING "FROM event WHERE sequence > %llu AND instr('%s', ',' || kind || ',')"

/* Returns the rows of the query as an array of objects, or nullptr on error. */
[[gnu::format(printf, 2, 3)]] static json_t *query(const char *database, const char *format, ...)
{
    static const struct query_limits limits = { .rows = ROWS_MAX,
                                                .ms = ROWS_SQL_MS,
                                                .is_polled = true };
    json_t *list = nullptr;
    char *sql = nullptr;
    struct rows rows;
    va_list args;

    va_start(args, format);

    int n = vasprintf(&sql, format, args);

    va_end(args);
    if (n < 0) {
        return nullptr;
    }
    if (rows_run(database, sql, &limits, ROWS_AS_OBJECTS, &rows) == 0) {
        list = json_loads(rows.list, 0, nullptr);
        rows_deinit(&rows);
    }
    free(sql);
    return list;
}

static bool is_hex(const char *text)
{
    return text[strspn(text, "0123456789abcdef:")] == '\0';
}

#define LABEL_OF_MAC                                                \
    "SELECT label AS hostname, NULL AS client_hostname FROM labels" \
    " WHERE kind = 'hw-address' AND value = '%s'"

/* Gives @event the first name in @rows_take, which have the columns of a lease's names. */
static void set_name(json_t *event, json_t *rows_take)
{
    json_t *name = nullptr;

    for (size_t i = 0; name == nullptr && i < json_array_size(rows_take); i++) {
        name = shown_name_of_row(json_array_get(rows_take, i));
    }
    (void)json_object_set(event, "name", name);
    json_decref(rows_take);
}

/* Adds the name of a new client, which its event lacks: its label, or its lease's host name. IPv6
 * leases have no index, so their name comes from the lease event shortly before. */
static void add_name(const char *database, json_t *event)
{
    const char *mac = member_text(event, "hw_address"), *duid = member_text(event, "duid");
    const long long sequence = member_number(event, "sequence");
    struct ip4 address = IP4_ANY;

    if (strcmp(member_text(event, "kind"), "new-client") != 0 || !is_hex(mac) || !is_hex(duid)) {
        return;
    }

    bool is_ipv4 = ip4_parse(member_text(event, "address"), &address);
    json_t *rows = query(
        database,
        LABEL_OF_MAC " UNION ALL SELECT hostname, client_hostname FROM leases"
                     "  WHERE address_n = %u AND hw_address = '%s'"
                     " UNION ALL SELECT * FROM (SELECT hostname, client_hostname FROM events"
                     "  WHERE sequence BETWEEN %lld AND %lld AND duid = replace('%s', ':', '')"
                     "  ORDER BY sequence DESC LIMIT 1)",
        mac,
        address.value,
        mac,
        is_ipv4 ? sequence : sequence - NAME_EVENTS,
        sequence,
        duid);

    set_name(event, rows);
}

/* Names the client that a backup server has answered as Activity does. Only its MAC is known. */
static void add_name_by_mac(const char *database, json_t *event)
{
    const char *mac = member_text(event, "hw_address");

    if (!event_is_kind(event, "backup-answering") || mac[0] == '\0' || !is_hex(mac)) {
        return;
    }

    json_t *rows = query(
        database,
        LABEL_OF_MAC
        " UNION ALL SELECT comment, NULL FROM reservations WHERE hw_address = '%s'"
        " UNION ALL SELECT hostname, client_hostname FROM leases WHERE hw_address = '%s'",
        mac,
        mac,
        mac);

    set_name(event, rows);
}

bool event_rows_read(
    const char *database, const char *kinds, uint64_t after, struct event_rows *ret_rows)
{
    if (strstr(kinds, ",renewed,") != nullptr) { /* the only kind whose commit is deferred */
        present_await(database);
    }

    json_t *sums = query(
        database,
        "SELECT (SELECT max(sequence) FROM event) AS last, min(kind = 'new-client') AS clients,"
        " sum(1 + iif(kind = 'new-client' AND instr(fields, ' suppressed='),"
        " CAST(substr(fields, instr(fields, ' suppressed=') + 12) AS INTEGER), 0)) AS n " MATCHING,
        (unsigned long long)after,
        kinds);
    const json_t *row = json_array_get(sums, 0);
    bool is_read = row != nullptr;

    *ret_rows = (struct event_rows){
        .last = (uint64_t)member_number(row, "last"),
        .n_total = (uint64_t)member_number(row, "n"),
        .are_clients = member_number(row, "clients") != 0,
    };
    json_decref(sums);
    if (ret_rows->n_total == 0) {
        return is_read;
    }

    json_t *list = query(
        database,
        "SELECT * FROM events WHERE sequence IN (SELECT sequence " MATCHING
        " AND sequence <= %llu ORDER BY sequence LIMIT %d) ORDER BY sequence",
        (unsigned long long)after,
        kinds,
        (unsigned long long)ret_rows->last,
        EVENT_ROWS_LISTED);

    if (json_array_size(list) == 0) { /* an error, or they have just been pruned */
        json_decref(list);
        return false;
    }
    oui_refresh();
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *event = event_values(json_array_get(list, i));

        add_name(database, event);
        add_name_by_mac(database, event);
        oui_add(event);
        (void)json_array_set_new(list, i, event);
    }
    ret_rows->list = list;
    return true;
}

bool event_rows_exist(const char *database, const char *kinds, uint64_t after)
{
    json_auto_t *rows =
        query(database, "SELECT sequence " MATCHING " LIMIT 1", (unsigned long long)after, kinds);

    return json_array_size(rows) > 0;
}
