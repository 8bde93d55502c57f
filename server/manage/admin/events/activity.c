#include "server/manage/admin/events/activity.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/own.h"
#include "server/config/values.h"
#include "server/manage/admin/common/event_text.h"
#include "server/manage/admin/common/handler.h"
#include "server/manage/admin/common/phrase.h"
#include "server/manage/admin/common/recent_events.h"
#include "server/manage/admin/common/shown_name.h"
#include "server/manage/admin/events/change_entries.h"
#include "server/manage/admin/events/removed_reservation.h"
#include "server/manage/admin/leases/oui.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

/*
 * GET /v1/activity: cluster events and operator actions, newest first. A change is one entry,
 * however many events it has.
 *
 * Below the feature level of the audit log, blocks (deny list entries), reservations and labels
 * (operators' names for clients) raised no event. Rows of that time record author and time, so they
 * are listed for as long as they exist.
 */

constexpr int ACTIVITY_ROWS = 100;
constexpr int ACTIVITY_ROWS_MAX = 1000;
constexpr int SEARCHED_EVENTS = 10000; /* from the first of a change on */
constexpr int NAMED_ROWS = 100000;     /* leases and reservations that are scanned for names */

static const struct query_limits limits = { .rows = ROWS_MAX, .ms = ROWS_SQL_MS };

/* Selects the newest rows without an event in the base table, so that the view is evaluated only
 * for these. */
#define NEWEST(table, condition)                                                   \
    " WHERE version BETWEEN (SELECT min(version) FROM (SELECT version FROM " table \
    " WHERE version <= (SELECT unaudited FROM wanted) AND " condition              \
    " ORDER BY version DESC LIMIT (SELECT n FROM wanted))) AND (SELECT unaudited FROM wanted)"

/* An event from before the last restore gets this column. A backup has no names of hosts. */
#define FORMER_NODES                                                                            \
    "iif(sequence < (SELECT sequence FROM " CLUSTER_EVENTS_SQL " AND kind = 'cluster-restored'" \
    " ORDER BY at_ms DESC, sequence DESC LIMIT 1), 1, NULL) AS \"" PHRASE_FORMER_NODES "\""

/* One change can have thousands of these. They always have an author, by which they are found. */
#define KINDS_OF_ROWS                                                                     \
    "'reserved', 'reservation-changed', 'reservation-removed', 'reservations-imported', " \
    "'blocked', 'unblocked', 'labelled', 'label-removed'"

/* `wanted` has the number of rows, whether events without an author count, and the last log index
 * without an audit log. */
/* clang-format off */
static const char statement[] =
    "SELECT at, kind, node, fields, NULL AS author, NULL AS comment, NULL AS label, NULL AS address,"
    " NULL AS network, NULL AS hw_address, NULL AS hostname, NULL AS value, sequence,"
    " (SELECT change FROM event WHERE sequence = events.sequence) AS change,"
    " " FORMER_NODES " FROM events"
    " WHERE sequence IN (SELECT sequence FROM " RECENT_EVENTS_SQL(
    "   (SELECT everything FROM wanted) AND k NOT IN (" KINDS_OF_ROWS ")"
    "   OR k IN ('settings-changed', 'level-raised', 'address-key-changed')", "(SELECT n FROM wanted)")
    "  AS recent WHERE (SELECT is_further FROM event WHERE sequence = recent.sequence) IS NULL"
    "  UNION SELECT sequence FROM (SELECT sequence FROM event INDEXED BY event_of_activity"
    "   WHERE author IS NOT NULL AND is_further IS NULL"
    "   ORDER BY sequence DESC LIMIT (SELECT n FROM wanted))"
    "  ORDER BY sequence DESC LIMIT (SELECT n FROM wanted))"
    " UNION ALL SELECT put_at, 'blocked', NULL, NULL, author, comment, NULL,"
    " iif(kind = 'address', value, NULL), NULL, iif(kind = 'hw-address', value, NULL), NULL, value,"
    " NULL, NULL, NULL FROM block_rows" NEWEST("block", "1") " AND origin = 'command'"
    " UNION ALL SELECT put_at, 'labelled', NULL, NULL, author, NULL, label, NULL, NULL,"
    " iif(kind = 'hw-address', value, NULL), NULL, value, NULL, NULL, NULL FROM label_rows"
    NEWEST("label", "1")
    " UNION ALL SELECT put_at, 'reserved', NULL, NULL, author, comment, NULL, address, network,"
    " hw_address, hostname, client_id, NULL, NULL, NULL FROM reservations"
    NEWEST("reservation", "origin = 'command'") " AND origin = 'command'"
    " ORDER BY at DESC, sequence DESC LIMIT (SELECT n FROM wanted)";
/* clang-format on */

char *activity_sql(unsigned n, bool is_by_people)
{
    char *sql = nullptr;

    if (asprintf(
            &sql,
            "WITH wanted (n, everything, unaudited) AS (SELECT %u, %d, "
            "coalesce(min(applied_index), 1 << 62) FROM feature_level WHERE level = %d) %s",
            n,
            !is_by_people,
            LEVEL_OF_AUDIT,
            statement) < 0) {
        return nullptr;
    }
    return sql;
}

/* Returns the query for the first @n events of the change @number, or nullptr. Only few events of
 * others can lie between its parts, so the search ends soon. */
static char *events_of_change_sql(unsigned n, uint64_t number)
{
    char *sql = nullptr;

    if (asprintf(
            &sql,
            "SELECT at, kind, node, fields FROM events WHERE sequence IN (SELECT sequence FROM"
            " (SELECT sequence, change FROM event INDEXED BY event_of_change"
            "  WHERE author IS NOT NULL AND sequence >= %" PRIu64 " ORDER BY sequence LIMIT %d)"
            " WHERE change = %" PRIu64 " LIMIT %u) ORDER BY sequence",
            number,
            SEARCHED_EVENTS,
            number,
            n) < 0) {
        return nullptr;
    }
    return sql;
}

/* Runs @sql_take and returns its rows. Returns NULL if @sql_take is NULL, or with @answer filled in
 * if the query fails. */
static json_t *rows_of(
    const struct http_request *request, struct http_answer *answer, char *sql_take)
{
    struct rows rows;
    json_t *list = nullptr;

    if (sql_take == nullptr) {
        return nullptr;
    }

    int r = rows_run(request->database, sql_take, &limits, ROWS_AS_OBJECTS, &rows);

    free(sql_take);
    if (r != 0) {
        handler_query_error(answer, r, rows.error);
        return nullptr;
    }
    list = json_loads(rows.list, 0, nullptr);
    rows_deinit(&rows);
    return list;
}

/* Writes the MAC addresses of @entries as rows of SQL blobs. Returns false if there are none. */
static bool print_macs(FILE *out, const json_t *entries)
{
    bool has_any = false;

    for (size_t i = 0; i < json_array_size(entries); i++) {
        const char *at =
            json_string_value(json_object_get(json_array_get(entries, i), "hw_address"));

        if (at == nullptr || strlen(at) % 3 != 2 || at[strspn(at, "0123456789abcdef:")] != '\0') {
            continue;
        }
        (void)fputs(", (x'", out);
        for (size_t k = 0; k < strlen(at); k += 3) {
            (void)fprintf(out, "%.2s", at + k);
        }
        (void)fputs("')", out);
        has_any = true;
    }
    return has_any;
}

/* Builds the query for what the clients in @entries are called: a `host` name, the `comment` of a
 * reservation, or a `label`. Each is in the columns of a lease's names. */
static char *names_sql(const json_t *entries)
{
    char *sql = nullptr;
    size_t size = 0;
    FILE *out = open_memstream(&sql, &size);

    if (out == nullptr) {
        return nullptr;
    }
    (void)fputs("WITH macs (mac) AS (VALUES (NULL)", out);

    const int n_rows = print_macs(out, entries) ? NAMED_ROWS : 0;

    (void)fprintf(
        out,
        "), leased AS (SELECT address FROM (SELECT address, hw_address FROM lease LIMIT %d)"
        " WHERE hw_address IN macs)"
        " SELECT * FROM (SELECT 'host' AS kind, replace(hw_address, ':', '') AS mac,"
        " hostname, client_hostname FROM leases WHERE address_n IN leased"
        " LIMIT (SELECT count(*) FROM leased))" /* stops the scan at the last match */
        " UNION ALL SELECT 'comment', lower(hex(hw_address)), CAST(comment AS TEXT), NULL"
        " FROM (SELECT hw_address, comment FROM reservation LIMIT %d) WHERE hw_address IN macs"
        " UNION ALL SELECT 'label', lower(hex(value)), CAST(comment AS TEXT), NULL FROM label"
        " WHERE kind = 'hw-address' AND value IN macs",
        n_rows,
        n_rows);
    if (fclose(out) != 0) {
        free(sql);
        return nullptr;
    }
    return sql;
}

/* Returns the name of this @kind among the rows @names for the client of an event, or nullptr. */
static json_t *name_of(const json_t *values, const json_t *names, const char *kind)
{
    char hex[2 * UINT8_MAX + 1] = "";
    size_t n = 0;

    for (const char *at = member_text(values, "hw_address"); *at != '\0' && n + 1 < sizeof hex;
         at++) {
        if (*at != ':') {
            hex[n++] = *at;
        }
    }
    for (size_t i = 0; n > 0 && i < json_array_size(names); i++) {
        const json_t *row = json_array_get(names, i);

        if (strcmp(member_text(row, "mac"), hex) == 0 &&
            strcmp(member_text(row, "kind"), kind) == 0 && shown_name_of_row(row) != nullptr) {
            return shown_name_of_row(row);
        }
    }
    return nullptr;
}

/* Calls the client of an event as the page Clients does, and does not say its comment twice. */
static void add_name(json_t *values, const json_t *names)
{
    const char *kind = member_text(values, "kind");
    const bool quotes_comment =
        strcmp(kind, "reserved") == 0 || strcmp(kind, "reservation-removed") == 0;
    json_t *comment =
        strncmp(kind, "reserv", strlen("reserv")) == 0 && member_text(values, "comment")[0] != '\0'
            ? json_object_get(values, "comment")
            : name_of(values, names, "comment");
    json_t *name = name_of(values, names, "label");

    name = name != nullptr ? name : comment;
    name = name != nullptr ? name : name_of(values, names, "host");
    if (name != nullptr) {
        (void)json_object_set(values, "name", name);
    }
    if (comment != nullptr && strncmp(kind, "label", strlen("label")) == 0) {
        (void)json_object_set(values, "value", comment);
    }
    if (quotes_comment && json_equal(name, json_object_get(values, "comment"))) {
        (void)json_object_del(values, "comment");
    }
}

/* A backup that answers an impatient client while the main server works is no failure. */
static bool is_warning(const json_t *values)
{
    static const char *const levels[][2] = {
#define EVENT(id, name, level, text) { name, #level },
#include "base/events.def"
#undef EVENT
    };
    const char *kind = member_text(values, "kind");

    if (strcmp(kind, "backup-answering") == 0 && json_object_get(values, "peer") == nullptr) {
        return false;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(levels); i++) {
        if (strcmp(levels[i][0], kind) == 0) {
            return strcmp(levels[i][1], "INFO") != 0;
        }
    }
    return false;
}

/* Returns what people or clients have named in an event, which a translation must keep. */
static json_t *names_in(const json_t *values)
{
    static const char *const keys[] = { "author",          "name",           "hostname",
                                        "label",           "comment",        "vendor",
                                        "network",         "account",        "token",
                                        "interface",       "former-name",    "former-label",
                                        "former-hostname", "former-comment", "value",
                                        "networks",        "former-networks" };
    json_t *names = json_array();

    for (unsigned i = 0; i < ARRAY_LENGTH(keys); i++) {
        json_t *value = json_object_get(values, keys[i]);

        if (json_string_length(value) > 0) {
            (void)json_array_append(names, value);
        }
    }
    return names;
}

/* Returns the API entry for @values, after adding the client's name and vendor to them. */
static json_t *entry_of(
    const struct http_request *request,
    json_t *values,
    const json_t *names,
    const struct node_hosts *nodes)
{
    static const char *const keys[] = {
        "at", "kind", "author", "network", "address", "hw_address"
    };
    json_t *entry = json_object();

    if (strcmp(member_text(values, "kind"), "reservation-removed") == 0) {
        (void)json_object_set_new(entry, "reservation", removed_reservation_json(request, values));
    }
    add_name(values, names);
    oui_add(values);
    for (unsigned i = 0; i < ARRAY_LENGTH(keys); i++) {
        json_t *value = json_object_get(values, keys[i]);

        (void)json_object_set(entry, keys[i], json_string_length(value) > 0 ? value : json_null());
    }
    (void)json_object_set_new(entry, "text", event_sentence(values, nodes));
    (void)json_object_set_new(entry, "names", names_in(values));
    (void)json_object_set_new(entry, "warning", json_boolean(is_warning(values)));
    return entry;
}

/* Lists the events that wait for quorum, oldest first. Their times are those of the host's clock,
 * because cluster time is behind on a node that has started without quorum. */
static bool read_waiting(struct call *call, const struct admin_sources *sources)
{
    struct event_log_waiting e;
    char at[INSTANT_TEXT_MAX];
    struct timespec now;

    if (replica_has_majority(sources->replica) || clock_gettime(CLOCK_REALTIME, &now) != 0) {
        return false;
    }
    call->json = json_array();
    for (unsigned i = 0; event_log_waiting(sources->event_log, i, &e); i++) {
        const int64_t ms = (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000 - e.age_ms;
        json_t *row = JSON_OBJ(J_TEXT("kind", e.kind), J_BYTES("fields", e.fields));

        (void)instant_format(
            (struct instant){ ms - ms % 1000 }, at); /* so that it does not jitter */
        (void)json_object_set_new(row, "at", json_string(at));
        (void)json_object_set_new(row, "node", json_integer(sources->config->node));
        (void)json_array_append_new(call->json, row);
    }
    return false;
}

/* Puts those before the rows of @list, or it would show nothing of an outage while that lasts. */
static void add_waiting(const struct http_request *request, json_t *list)
{
    static const struct call_task task = { read_waiting, nullptr };
    struct call *call = call_new(CALL_READ);

    if (call == nullptr) {
        return;
    }
    call->task = &task;
    if (call_make(request->calls, call, CALL_PING_WAIT_MS) == 0) {
        for (size_t i = 0; i < json_array_size(call->json); i++) {
            (void)json_array_insert_new(list, 0, json_deep_copy(json_array_get(call->json, i)));
        }
    }
    (void)call_free(call);
}

/* The set-up keeps the nodes from answering until it is finished. */
static bool is_pause_of_setup(const json_t *values)
{
    return (event_is_kind(values, "node-drained") || event_is_kind(values, "node-resumed")) &&
           strncmp(member_text(values, "author"), "set-up by ", strlen("set-up by ")) == 0;
}

static bool is_unheard(const json_t *values)
{
    return event_is_kind(values, "peer-down") && json_object_get(values, "heard") != nullptr;
}

/* A crash before a recovery loses the events that have waited for quorum, and the recovery records
 * only when the quorum was lost. In a pair, that row then tells of the other node, which the
 * following request names. @list has event values, newest first. */
static void name_lost_partners(json_t *list)
{
    for (size_t i = 1; i < json_array_size(list); i++) {
        json_t *lost = json_array_get(list, i), *request = json_array_get(list, i - 1);

        if (event_is_kind(request, "recovery-requested") && event_is_kind(lost, "quorum-lost")) {
            (void)json_object_set(lost, "peer", json_object_get(request, "peer"));
        }
    }
}

/* Removes from the event values in @list, newest first, what another row tells in people's words.
 * A new series of numbers comes with a restore or a recovery, and the recovery of nodes that are
 * off for now follows the row of the person who has confirmed that. So does their silence. */
static void drop_machinery(json_t *list)
{
    bool is_confirmed = false;

    for (size_t i = json_array_size(list); i-- > 0;) {
        const json_t *values = json_array_get(list, i);

        if (event_is_kind(values, "recovery-requested") || event_is_kind(values, "peer-up") ||
            event_is_kind(values, "numbers-skipped")) {
            is_confirmed = json_object_get(values, "for-now") != nullptr;
        }
        if (event_is_kind(values, "numbers-skipped") || is_pause_of_setup(values) ||
            (is_confirmed && (event_is_kind(values, "cluster-recovered") || is_unheard(values)))) {
            (void)json_array_remove(list, i);
        }
    }
}

/* Answers with the first @limit rows of @list, which it converts in place. */
static void answer_activity(
    const struct http_request *request, struct http_answer *answer, json_t *list, size_t limit)
{
    const bool has_more = json_array_size(list) > limit;
    json_t *names = nullptr;
    struct node_hosts nodes;

    while (json_array_size(list) > limit) {
        (void)json_array_remove(list, limit);
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        (void)json_array_set_new(list, i, event_values(json_array_get(list, i)));
    }
    drop_machinery(list);
    name_lost_partners(list);
    names = rows_of(request, answer, names_sql(list));

    json_t *changes =
        names == nullptr ? nullptr : rows_of(request, answer, change_entries_sql(list));

    if (changes == nullptr) {
        json_decref(names);
        return;
    }
    oui_refresh();
    node_hosts_fetch(request->calls, &nodes);
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *values = json_array_get(list, i), *entry = entry_of(request, values, names, &nodes);

        change_entries_add(entry, values, changes);
        (void)json_array_set_new(list, i, entry);
    }
    json_decref(changes);
    json_decref(names);
    http_answer_json(
        answer,
        MHD_HTTP_OK,
        JSON_OBJ(J_VALUE("activity", json_incref(list)), J_BOOL("truncated", has_more)));
}

void api_list_activity(const struct http_request *request, struct http_answer *answer)
{
    const char *by = http_argument(request, "by"), *limit_text = http_argument(request, "limit");
    const char *change_text = http_argument(request, "change");
    uint64_t limit = ACTIVITY_ROWS, change = 0;

    if ((by != nullptr && strcmp(by, "people") != 0) ||
        (change_text != nullptr && !values_parse_number(change_text, INT64_MAX, &change)) ||
        (limit_text != nullptr &&
         (!values_parse_number(limit_text, ACTIVITY_ROWS_MAX, &limit) || limit == 0))) {
        http_problem(
            answer,
            MHD_HTTP_BAD_REQUEST,
            "expected by=people, the number of a change, and limit from 1 to 1000",
            nullptr);
        return;
    }

    const unsigned n = (unsigned)limit + 1;
    json_t *list = rows_of(
        request,
        answer,
        change_text != nullptr ? events_of_change_sql(n, change) : activity_sql(n, by != nullptr));

    if (list != nullptr && by == nullptr && change_text == nullptr) {
        add_waiting(request, list);
    }
    if (list != nullptr) {
        answer_activity(request, answer, list, (size_t)limit);
    }
    json_decref(list);
}
