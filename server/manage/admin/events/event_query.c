#include "server/manage/admin/events/event_query.h"

#include <stdio.h>
#include <string.h>

#include "server/config/values.h"
#include "server/services/json/rows.h"
#include "storage/db/event_store.h"

static bool is_kinds(const char *text)
{
    return text[0] != '\0' && strlen(text) < EVENT_QUERY_KINDS_MAX / 2 &&
           text[strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789-,")] == '\0';
}

static bool set_count(uint32_t *count, const char *text)
{
    uint64_t n = 0;

    if (!values_parse_number(text, ROWS_MAX, &n) || n == 0) {
        return false;
    }
    *count = (uint32_t)n;
    return true;
}

bool event_query_set(
    struct event_query *q, const char *key, const char *value, char error[EVENT_QUERY_ERROR_MAX])
{
    const char *expected = "a number from 1 to 10000";
    bool is_set = false;

    if (strcmp(key, "since") == 0) {
        expected = "the number of an event, 0, or a time like 2026-01-02T03:04:05Z";
        is_set =
            values_parse_number(value, INT64_MAX, &q->since) || values_parse_time(value, &q->after);
    } else if (strcmp(key, "kind") == 0) {
        expected = "kinds of events with commas between, like bound,expired";
        is_set = is_kinds(value);
        if (is_set) {
            (void)snprintf(q->kinds, sizeof q->kinds, "%s", value);
        }
    } else if (strcmp(key, "by") == 0) {
        expected = "people";
        is_set = strcmp(value, expected) == 0;
        q->is_audit = is_set;
    } else if (strcmp(key, "last") == 0) {
        is_set = set_count(&q->last, value);
    } else {
        is_set = set_count(&q->limit, value);
    }
    if (!is_set) {
        (void)snprintf(error, EVENT_QUERY_ERROR_MAX, "%s: expected %s", key, expected);
    }
    return is_set;
}

/* Turns "bound,expired" into 'bound','expired'. Validated kinds need no escaping. */
static void quote_kinds(const char *kinds, char *out)
{
    *out++ = '\'';
    for (; *kinds != '\0'; kinds++) {
        if (*kinds == ',') {
            memcpy(out, "','", 3);
            out += 3;
        } else {
            *out++ = *kinds;
        }
    }
    memcpy(out, "'", 2);
}

constexpr int SINCE_MAX = 160;

/* Writes the number after which the events begin. A cursor in a later series than the newest event
 * is from a cluster that a recovery or a restore has given up, and so has missed this one's. */
static void print_since(uint64_t since, char out[SINCE_MAX])
{
    const unsigned long long series = EVENT_SERIES;

    if (since < series) { /* no series is earlier than the first */
        (void)snprintf(out, SINCE_MAX, "%llu", (unsigned long long)since);
        return;
    }
    (void)snprintf(
        out,
        SINCE_MAX,
        "(SELECT iif(n BETWEEN 1 AND %llu - 1, n * %llu, %llu) FROM (SELECT max(sequence) / %llu "
        "AS n FROM event))",
        since / series,
        series,
        (unsigned long long)since,
        series);
}

/* Walks the index of the table, which skips the many other events, and only as far as the limit. */
static const char audit_log[] =
    "(SELECT sequence FROM event WHERE author IS NOT NULL) CROSS JOIN events USING (sequence)";

static const char *const tests[WHERE_KEY_COUNT] = {
    [WHERE_TAG] = WHERE_TAGGED("hw_address") " OR " WHERE_TAGGED(
        "coalesce(duid, client_id)") " OR " WHERE_TAGGED("address"),
    [WHERE_ADDRESS] =
        "meets(#, address, iif(prefix_length < 128, address || '/' || prefix_length, NULL))",
};

const char *event_query_sql(const struct event_query *q, char *out)
{
    char quoted[2 * EVENT_QUERY_KINDS_MAX] = "";
    char after[40] = "";
    char since[SINCE_MAX];
    char where[EVENT_QUERY_SQL_MAX - 128];
    struct strbuf text = strbuf_of(where, sizeof where);

    print_since(q->since, since);
    if (q->after.ms != 0) {
        (void)snprintf(after, sizeof after, " AND at_ms >= %lld", (long long)q->after.ms);
    }
    if (q->kinds[0] != '\0') {
        quote_kinds(q->kinds, quoted);
    }
    strbuf_printf(
        &text,
        "SELECT * FROM %s WHERE sequence > %s%s%s%s%s",
        q->is_audit ? audit_log : "events",
        since,
        after,
        quoted[0] == '\0' ? "" : " AND kind IN (",
        quoted,
        quoted[0] == '\0' ? "" : ")");
    where_write_sql(&q->where, tests, &text);
    if (q->last > 0) {
        (void)snprintf(
            out,
            EVENT_QUERY_SQL_MAX,
            "SELECT * FROM (%s ORDER BY sequence DESC LIMIT %u) ORDER BY sequence",
            where,
            q->last);
    } else {
        (void)snprintf(
            out, EVENT_QUERY_SQL_MAX, "%s ORDER BY sequence LIMIT %u", where, q->limit + 1);
    }
    return out;
}
