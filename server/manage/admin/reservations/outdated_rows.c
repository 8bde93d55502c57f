#include "server/manage/admin/reservations/outdated_rows.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/err.h"
#include "base/hash.h"
#include "base/own.h"
#include "server/manage/admin/common/change.h"
#include "server/manage/admin/common/consent.h"
#include "server/manage/admin/common/event_text.h"
#include "server/manage/review/harms.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"
#include "storage/state/audit_fields.h"

/*
 * A spreadsheet has no version, but the audit log has what each change has replaced. So each row
 * that would change something is written as the event that it would undo, and that is looked for.
 * Events are compared by their traces, so that other values may differ:
 * - the former value of a field of a reservation;
 * - a client that had certain addresses, and no longer has them;
 * - a reservation that was added.
 *
 * A file may undo its own changes, and they supersede earlier ones. It is known by its name and by
 * who imports it.
 */

constexpr int64_t RECENT_MS = INT64_C(30) * 24 * 3600 * 1000;

static const char former[] = "former-";
static const char kind_of_harm[] = "file-outdated";

struct trace {
    uint64_t subject, value; /* hashes */
};

/* A trace that a row of the file would undo. */
struct wanted {
    struct trace trace;
    unsigned row;
    uint64_t found, superseded; /* the last event by others that has it; the file's last one */
    const char *author;         /* of `found` */
};

struct search {
    const struct reservation_reading *in;
    struct wanted *wanted; /* sorted by subject; nullptr before the first event */
    size_t n, capacity;
    struct arena arena; /* is_exhausted after any failure */
    char author[HTTP_AUTHOR_MAX];

    /* what is being traced: a row, or else an event */
    unsigned row;
    uint64_t sequence;
    const char *by; /* its author; nullptr if it came from this file */
};

/* --- the traces of an event --- */

typedef void trace_taker(struct search *s, struct trace trace);

static uint64_t hash_of(const char *text, uint64_t seed)
{
    return hash64(bytes_of_text(text), seed + 1);
}

/* Returns a hash of the client and its addresses, @before or after the event with @values. */
static uint64_t assignment_of(const json_t *values, bool before)
{
    static const char *const keys[] = {
        "address",    "address6",  "prefixes",     "hardware",      "client-id", "duid",
        "circuit-id", "remote-id", "interface-id", "subscriber-id", "relay-id",  "subnet",
    };
    char name[32];
    uint64_t hash = 0;

    FOREACH(key, keys, ARRAY_LENGTH(keys)) {
        (void)snprintf(name, sizeof name, "%s%s", former, *key);

        const char *present = strcmp(*key, "hardware") == 0 ? "hw_address" : *key;
        const bool has_former = before && json_object_get(values, name) != nullptr;

        hash = hash_of(member_text(values, has_former ? name : present), hash);
    }
    return hash;
}

static uint64_t field_of(const json_t *values, const char *key)
{
    return hash_of(key, hash_of(member_text(values, "id"), 0));
}

static void trace_event(struct search *s, json_t *values, trace_taker *take)
{
    const uint64_t before = assignment_of(values, true);
    const char *key = nullptr;
    json_t *value = nullptr;

    if (event_is_kind(values, "reserved")) {
        take(s, (struct trace){ .subject = field_of(values, "") });
    }
    if (event_is_kind(values, "reservation-removed") || before != assignment_of(values, false)) {
        take(s, (struct trace){ .subject = before });
    }
    json_object_foreach(values, key, value) {
        if (strncmp(key, former, sizeof former - 1) == 0) {
            take(s, (struct trace){ field_of(values, key), hash_of(member_text(values, key), 0) });
        }
    }
}

static json_t *values_of(const char *kind, const char *fields)
{
    json_auto_t *row = JSON_OBJ(J_TEXT("kind", kind), J_VALUE("fields", rows_text(fields)));

    return event_values(row);
}

/* --- the rows --- */

static bool is_applied(const struct reservation_reading *in, unsigned i)
{
    return in->call->items[i].result.outcome == OUTCOME_DONE;
}

static void want(struct search *s, struct trace trace)
{
    if (ARRAY_RESERVE(s->wanted, s->capacity, s->n + 1)) {
        s->wanted[s->n++] = (struct wanted){ .trace = trace, .row = s->row };
    } else {
        s->arena.is_exhausted = true;
    }
}

static struct operator_reservation as_row(const struct single_reservation *r)
{
    return (struct operator_reservation){
        .subnet_id = ip4_is_any(r->value.address) ? r->subnet.network.value : 0, .value = r->value
    };
}

/* Writes the event that the row @w would undo, and returns its kind. */
static const char *write_opposite(
    const struct reservation_import_row *w, bool may_update, struct strbuf *fields)
{
    const struct operator_reservation wanted = as_row(&w->value);

    if (w->change == nullptr || !may_update) {
        audit_add_reservation(fields, &wanted, nullptr);
        return "reservation-removed";
    }

    const struct operator_reservation stored = as_row(&w->change->before);

    strbuf_printf(fields, "id=%016" PRIx64, w->change->id);
    if (w->is_removal) {
        return "reserved";
    }
    audit_add_reservation(fields, &stored, &wanted);
    return "reservation-changed";
}

static int compare(const void *a, const void *b)
{
    const struct wanted *one = a, *other = b;

    return (one->trace.subject > other->trace.subject) -
           (one->trace.subject < other->trace.subject);
}

static bool trace_rows(struct search *s)
{
    const struct reservation_import *import = s->in->import;
    char *buffer = arena_alloc(&s->arena, AUDIT_FIELDS_MAX);

    if (buffer == nullptr || !ARRAY_RESERVE(s->wanted, s->capacity, 1)) {
        return false;
    }
    for (s->row = 0; s->row < s->in->call->n_items; s->row++) {
        if (!is_applied(s->in, s->row)) {
            continue;
        }

        struct strbuf fields = strbuf_of(buffer, AUDIT_FIELDS_MAX);
        const char *kind = write_opposite(&import->rows[s->row], import->may_update, &fields);
        json_auto_t *values = values_of(kind, buffer);

        if (values == nullptr) {
            return false;
        }
        trace_event(s, values, want);
    }
    qsort(s->wanted, s->n, sizeof *s->wanted, compare);
    return true;
}

/* --- the audit log --- */

static void compare_trace(struct search *s, struct trace trace)
{
    struct wanted *w =
        bsearch(&(struct wanted){ .trace = trace }, s->wanted, s->n, sizeof *w, compare);

    if (w != nullptr && s->by == nullptr && s->sequence > w->superseded) {
        w->superseded = s->sequence;
    }
    if (w != nullptr && s->by != nullptr && s->sequence > w->found &&
        w->trace.value == trace.value) {
        w->found = s->sequence;
        w->author = bulk_sentence(&s->arena, "%s", s->by);
    }
}

static bool take_event(void *data, unsigned, const struct query_cell *cells)
{
    struct search *s = data;
    json_auto_t *values = values_of(cells[0].text, cells[1].text);

    if (values == nullptr || (s->wanted == nullptr && !trace_rows(s))) {
        return false;
    }

    const char *author = member_text(values, "author");
    const struct bytes file = bytes_of_text(member_text(values, "file"));
    /* An import that only adds is how one brings back one's own removals. */
    const bool is_own = strcmp(author, s->author) == 0 &&
                        (!s->in->import->may_update || bytes_equal(file, s->in->call->import_file));

    s->sequence = strtoull(cells[2].text, nullptr, 10);
    s->by = is_own ? nullptr : author;
    trace_event(s, values, compare_trace);
    if (is_own) { /* so the file has had this reservation */
        compare_trace(s, (struct trace){ .subject = field_of(values, "") });
    }
    return !s->arena.is_exhausted;
}

/* The reservations that an import adds have no events of their own, but they have its time. */
static int search_log(struct search *s, bool has_removals, char error[QUERY_ERROR_MAX])
{
    static const struct query_limits limits = { .rows = UINT32_MAX, .ms = ROWS_LEASES_MS };
    const struct query_sink sink = { s, rows_pass_columns, take_event };
    const struct http_request *request = s->in->request;
    char sql[1024];

    (void)snprintf(
        sql,
        sizeof sql,
        "WITH recent AS NOT MATERIALIZED (SELECT kind, fields, sequence, at_ms FROM event "
        "INDEXED BY event_of_change WHERE author IS NOT NULL "
        "AND at_ms > (SELECT cluster_time_ms FROM meta) - %" PRId64 "), "
        "imports AS MATERIALIZED (SELECT * FROM recent WHERE kind = 'reservations-imported') "
        "SELECT kind, fields, sequence FROM recent "
        "WHERE kind IN ('reserved', 'reservation-changed', 'reservation-removed') UNION ALL "
        "SELECT 'reserved', printf('id=%%016x %%s', r.id, e.fields), e.sequence "
        "FROM reservation AS r CROSS JOIN imports AS e ON e.at_ms = r.put_at_ms WHERE %d",
        RECENT_MS,
        has_removals);
    if (query_gate_enter(request->gate) != 0) {
        return ROWS_BUSY;
    }

    const int r = query_run(request->database, sql, &limits, &sink, error);

    query_gate_leave(request->gate);
    return r == QUERY_TRUNCATED ? ERR_NOMEM : r;
}

/* --- the harms --- */

static json_t *text_of(const struct reservation_import_row *w, const char *author)
{
    char client[CHANGE_CLIENT_MAX];

    if (w->is_removal) {
        return json_sprintf(
            "the file lacks the reservation for %s, which %s has recently added",
            change_describe_client(&w->change->before.value, client),
            author);
    }
    return json_sprintf(
        "line %u of the file puts back what %s has recently changed or removed", w->line, author);
}

static bool add_harms(struct search *s, json_t *harms)
{
    const unsigned n_rows = s->in->call->n_items;
    const char **authors = arena_array(&s->arena, n_rows, sizeof *authors);
    bool is_good = authors != nullptr;

    for (size_t i = 0; is_good && i < s->n; i++) {
        if (s->wanted[i].found > s->wanted[i].superseded) {
            authors[s->wanted[i].row] = s->wanted[i].author;
        }
    }
    for (unsigned i = 0; is_good && i < n_rows; i++) {
        is_good = authors[i] == nullptr ||
                  harms_add(harms, kind_of_harm, text_of(&s->in->import->rows[i], authors[i]));
    }
    return is_good;
}

bool outdated_rows_add_harms(const struct reservation_reading *in, json_t *harms)
{
    struct search s = { .in = in };
    char error[QUERY_ERROR_MAX] = "";
    bool has_changes = false, has_removals = false, is_forced = false;

    if (!handler_read_flag(in->request, in->answer, "force", &is_forced)) {
        return false;
    }
    for (unsigned i = 0; i < in->call->n_items; i++) {
        has_changes |= is_applied(in, i);
        has_removals |= in->import->rows[i].is_removal;
    }
    if (!has_changes || is_forced || consent_accepts(in->request, kind_of_harm)) {
        return true;
    }
    arena_init(&s.arena);
    (void)http_author(in->request, s.author);

    const int r = search_log(&s, has_removals, error);
    const bool is_done = r == 0 && add_harms(&s, harms);

    if (r != 0) {
        handler_query_error(in->answer, r, error);
    }
    free(s.wanted);
    arena_deinit(&s.arena);
    return is_done;
}
