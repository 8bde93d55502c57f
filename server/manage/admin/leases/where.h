#ifndef SERVER_ADMIN_LEASES_WHERE_H
#define SERVER_ADMIN_LEASES_WHERE_H

#include "base/strbuf.h"
#include "proto/identifier.h"
#include "server/manage/admin/http/api.h"
#include "server/manage/admin/leases/address.h"
#include "server/manage/admin/leases/columns.h"
#include "storage/db/query.h"

/*
 * A selection of rows: conditions KEY=VALUE that must all hold. http/where.def has the keys.
 *
 * Every list and every act on many rows uses this one parser and this one comparison, also in SQL.
 * So a command that removes rows hits those that the list has shown. `*` is the only wildcard, and
 * a value without one is validated strictly.
 */
constexpr int WHERE_VALUE_MAX = 520; /* fits a client ID in hex */
constexpr int WHERE_CONDITIONS_MAX = 8;
constexpr int WHERE_ERROR_MAX = 480;
constexpr int WHERE_SQL_MAX = 4096;

enum where_key {

#define KEY(id, ...) WHERE_##id,
#include "server/manage/admin/http/where.def"
#undef KEY
    WHERE_KEY_COUNT,
};

struct where_condition {
    enum where_key key;
    enum lease_column column; /* of the same name, or LEASE_COLUMN_COUNT */
    bool is_pattern;
    char value[WHERE_VALUE_MAX];  /* as the rows write it; in lower case if that does not count */
    struct lease_address address; /* the value as an address, if it is one */
    struct identifier agent_id;   /* as a relay agent's ID: 0x... also matches one shown as text */
};

struct where {
    unsigned n;
    struct where_condition conditions[WHERE_CONDITIONS_MAX];
};

/* Adds a condition for the rows of @list. Returns false, with a message in @error, if that has no
 * such @key, or @value is invalid. */
bool where_add(
    struct where *w,
    enum where_list list,
    const char *key,
    const char *value,
    char error[WHERE_ERROR_MAX]);

struct http_request;
struct http_answer;

/* Adds the keys of @list that are among the query arguments to @w, which begins as all zero.
 * Returns false with 400 in @answer. */
bool where_read(
    const struct http_request *request,
    struct http_answer *answer,
    enum where_list list,
    struct where *w);

/* Returns the condition on @key, or nullptr. */
const struct where_condition *where_find(const struct where *w, enum where_key key);

/* Returns whether a cell with @text meets @c. Of a cell with several addresses or tags, which have
 * spaces between them, one is enough. An IPv6 address or prefix meets those that it overlaps. */
bool where_meets(const struct where_condition *c, const char *text);
bool where_meets_cell(const struct where_condition *c, struct lease_cell cell);

/*
 * Appends " AND (test)" for each condition. A test is the SQL in @tests for its key, in which #
 * stands for the condition, as in "meets(#, address, reserved6)". Without one it compares the
 * column of the key's name. The statement has no text of the user, and needs where_test().
 */
void where_write_sql(
    const struct where *w, const char *const tests[WHERE_KEY_COUNT], struct strbuf *sql);

/* Returns the `test` of struct query_limits. It borrows @w. */
struct query_test where_test(const struct where *w);

/* SQL for where the row `r` of the view `reservations` counts: in its network, in '*' if it is
 * global, or in NULL if it has lost its subnet. */
#define WHERE_PLACE "coalesce(r.network, iif(r.families = 'both' AND r.address IS NULL, '*', NULL))"

/* What identifies the clients whose reservations have the tag, each alone and with that place. The
 * address stands for the client of a reservation by switch port. */
#define WHERE_TAG_BEARERS                                                                        \
    "(SELECT i.value || p.value FROM reservations AS r CROSS JOIN json_each(json_array("         \
    "r.hw_address, r.client_id, r.duid, iif(coalesce(r.hw_address, r.client_id, r.duid) IS NULL" \
    ", r.address, NULL))) AS i CROSS JOIN json_each(json_array('', ' ' || " WHERE_PLACE          \
    ")) AS p WHERE meets(#, r.tags))"

/* The test of WHERE_TAG for a row whose client is @id, and that has the column `network`. A row
 * without one, such as a block, concerns all networks. */
#define WHERE_TAGGED(id)                                                      \
    "(" id " || coalesce(' ' || network, '') IN " WHERE_TAG_BEARERS " OR " id \
    " || ' *' IN " WHERE_TAG_BEARERS ")"

/* In @pattern, `*` stands for anything, and every other character for itself. */
bool where_pattern_matches(const char *pattern, const char *text);

#endif
