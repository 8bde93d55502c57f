#include "server/manage/admin/networks/network_history.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "server/manage/admin/networks/yaml_update.h"
#include "server/services/json/member.h"

constexpr int SQL_MAX = 200;

static json_t *find_row(const struct http_request *request, const char *sql)
{
    struct http_answer none = {};
    json_t *row = handler_find_row(request, &none, sql, "no settings");

    http_answer_deinit(&none);
    return row;
}

/* Sets *@ret_value as network_text_find() does. Returns false if @version is not stored. */
static bool find_at(
    const struct http_request *request, const char *name, uint64_t version, json_t **ret_value)
{
    char sql[SQL_MAX];

    (void)snprintf(
        sql, sizeof sql, "SELECT source FROM settings WHERE version = %" PRIu64, version);

    json_auto_t *row = find_row(request, sql);

    return row != nullptr &&
           network_text_find(bytes_of_text(member_text(row, "source")), name, ret_value, nullptr) ==
               0;
}

bool network_history_is_same(
    const struct http_request *request, const char *name, uint64_t one, uint64_t other)
{
    json_auto_t *a = nullptr;
    json_auto_t *b = nullptr;

    return find_at(request, name, one, &a) && find_at(request, name, other, &b) &&
           (a == b || json_equal(a, b));
}

/* Returns the versions up to @last with their authors, the newest first. */
static json_t *list_versions(const struct http_request *request, uint64_t last)
{
    static const struct query_limits limits = { .rows = ROWS_MAX, .ms = ROWS_SQL_MS };
    char sql[SQL_MAX];
    struct rows rows;

    (void)snprintf(
        sql,
        sizeof sql,
        "SELECT version, author FROM settings WHERE version <= %" PRIu64 " ORDER BY version DESC",
        last);
    if (rows_run(request->database, sql, &limits, ROWS_AS_OBJECTS, &rows) != 0) {
        return nullptr;
    }

    json_t *list = json_loads(rows.list, 0, nullptr);

    rows_deinit(&rows);
    return list;
}

/* Returns a version that has the network @name as the caller last left it, or 0. Sets *@ret_oldest
 * to the oldest version that it has looked at. It reads texts only where the author changes. */
static uint64_t find_base(
    const struct http_request *request, const char *name, uint64_t current, uint64_t *ret_oldest)
{
    json_auto_t *versions = list_versions(request, current);
    char caller[HTTP_AUTHOR_MAX];
    uint64_t own = 0; /* the newest of the caller's versions in a row */

    (void)http_author(request, caller);
    for (size_t i = 0; i < json_array_size(versions); i++) {
        const json_t *row = json_array_get(versions, i);

        *ret_oldest = (uint64_t)member_number(row, "version");
        if (strcmp(member_text(row, "author"), caller) == 0) {
            own = own != 0 ? own : *ret_oldest;
        } else if (own != 0 && !network_history_is_same(request, name, own, *ret_oldest)) {
            return own;
        } else {
            own = 0;
        }
    }
    return own;
}

/* Returns the newest version from @oldest to before @current that has exactly @d, or 0. */
static uint64_t find_copied(
    const struct http_request *request,
    const struct network_draft *d,
    uint64_t oldest,
    uint64_t current)
{
    for (uint64_t version = current; version-- > oldest;) {
        json_auto_t *then = nullptr;

        if (find_at(request, d->name, version, &then) && json_equal(then, d->value)) {
            return version;
        }
    }
    return 0;
}

uint64_t network_history_outdated_since(
    const struct http_request *request, const struct network_draft *d, uint64_t current)
{
    uint64_t oldest = current;
    const uint64_t own = find_base(request, d->name, current, &oldest);
    const uint64_t base = own != 0 ? own : oldest;
    json_auto_t *then = nullptr;
    json_auto_t *now = nullptr;

    if (base == current || !find_at(request, d->name, current, &now) || json_equal(now, d->value)) {
        return 0;
    }
    if (own != 0 && find_at(request, d->name, own, &then) &&
        yaml_update_takes_back(then, now, d->value)) {
        return own + 1;
    }

    const uint64_t copied = find_copied(request, d, base, current);

    return copied == 0 ? 0 : copied + 1;
}
