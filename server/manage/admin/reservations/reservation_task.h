#ifndef SERVER_ADMIN_RESERVATIONS_RESERVATION_TASK_H
#define SERVER_ADMIN_RESERVATIONS_RESERVATION_TASK_H

#include "server/manage/admin/common/call.h"
#include "server/manage/admin/http/http.h"
#include "storage/settings/reservation_rules.h"

/* Adds, changes and deletes a reservation for the API: the tasks that its HTTP threads run on the
 * loop thread, and helpers of the handlers. */

/* A reservation's ID or address, from a URL path. */
struct reservation_name {
    uint64_t id; /* 0: named by address */
    struct ip4 address;
    struct prefix6 v6; /* replaces `address` unless its length is 0 */
};

/* Parses an ID of 16 hex digits, an address, or a prefix like 2001:db8::_48. Returns false if @text
 * is invalid. */
bool reservation_name_parse(const char *text, struct reservation_name *ret_name);

struct reservation_input {
    struct reservation_name name;
    uint64_t expected_version; /* UINT64_MAX: any; 0: it must not exist */
    struct reservation value;  /* the new value */
    uint32_t subnet_id;        /* for a reservation without an address */
    bool is_ipv6_alone;
    struct bytes author;
    /* The task has not found a row, but this reservation of the settings; else 0. */
    uint64_t settings_id;
};

extern const struct call_task reservation_put_task;
extern const struct call_task reservation_delete_task;

/* For the prepare() of a task: ends @call with this error. Returns false. */
bool reservation_refuse(struct call *call, enum outcome outcome, const char *detail);

/* Creates a call of one of these tasks, whose reservation_input has the caller as its author.
 * Returns NULL when out of memory. */
struct call *reservation_call_new(const struct http_request *request, const struct call_task *task);

/* Sets the network of the IPv6-only reservation @r, unless it has one. The name is copied into
 * @arena. Returns NULL, or an error message. */
const char *reservation_find_network(
    struct reservation *r, const struct network_map *map, struct arena *arena);

/* Validates @row as the state machine would now. The time in the verdict is wall-clock time. */
struct reservation_verdict reservation_verdict_now(
    const struct admin_sources *sources, const struct operator_reservation *row);

/* Returns a random reservation ID, never 0. */
uint64_t reservation_new_id(void);

/* Returns the exact stored reservation for @row of the view `reservations`, as by
 * reservation_to_json(). Returns NULL with @answer filled in, or when out of memory. */
json_t *reservation_stored_json(
    const struct http_request *request, struct http_answer *answer, const json_t *row);

/* Adds the time each client was last seen (`seen_at`) and its vendor (`maker`) to @rows of the view
 * `reservations`. The caller has entered @cache. */
void reservations_add_seen(const struct lease_cache *cache, json_t *rows);

#endif
