#ifndef ADMIN_MACHINES_MACHINES_H
#define ADMIN_MACHINES_MACHINES_H

#include <stdio.h>

#include "server/manage/admin/common/handler.h"
#include "server/manage/admin/leases/search.h"

/*
 * /v1/machines: one entry per device, merged from leases, reservations, the deny list and refused
 * requests.
 *
 * A device can have several MAC addresses, and use another client ID in each boot stage. Records
 * belong to the same "machine" if they share a MAC address, a DUID or a reservation, or a host name
 * that a reservation without an address assigns.
 */
enum machine_is {
    MACHINE_FOUND = 1 << 0, /* matches the search term or ID */
    MACHINE_ONLINE = 1 << 1,
    MACHINE_NEW = 1 << 2,
    MACHINE_STATIC = 1 << 3,
    MACHINE_BLOCKED = 1 << 4,
    MACHINE_WAITING = 1 << 5, /* was refused an address within the last hour */
    /* Responses have counts for the flags above. */
    MACHINE_REFUSED = 1 << 6, /* its last request was refused */
    MACHINE_RESERVED = 1 << 7,
    MACHINE_UNSEEN = 1 << 8, /* has a reservation, but was never seen */
    MACHINE_LEASED = 1 << 9, /* has an active IPv4 lease */
    MACHINE_LEASED6 = 1 << 10,
    MACHINE_ROUTER = 1 << 11, /* has a delegated prefix, leased or reserved */
    MACHINE_NOTED = 1 << 12,  /* the comment of a reservation matches the search term */
};

enum machine_order {
    MACHINES_BY_SEEN,
    MACHINES_BY_NAME,
    MACHINES_BY_ADDRESS,
    MACHINES_BY_NETWORK,
    MACHINES_BY_PORT,
    MACHINES_BY_TITLE,
    MACHINES_BY_FIT, /* exact matches of name or address first, then prefix matches */
};

/* Gets what the machines of a selection have. If that goes by a network, a tag or a comment, they
 * get only the leases and reservations where it counts. Each function may be nullptr. */
struct machine_visitor {
    lease_visitor *lease;
    void (*reservation)(void *data, uint64_t id);
    void (*block)(void *data, struct block_subject subject); /* not those of a prefix */
    void *data;
};

struct machine_query {
    const char *search; /* term shorter than LEASE_FILTER_SEARCH_MAX; nullptr: all */
    const char *id;     /* instead: an address, MAC address, client ID or DUID */
    unsigned is;        /* required flags of enum machine_is */
    unsigned is_not;    /* flags that exclude a machine */
    struct where where;
    enum machine_order order;
    bool is_backward;
    /* When a machine was first seen may then be wrong. No search depends on that, and the first
     * reading of a long history takes seconds. */
    bool skips_history;
    uint64_t offset, limit;
    const struct machine_visitor *visitor; /* for the results on all pages; may be nullptr */
    /* receives the results as flat rows, in place of `machines`; may be nullptr */
    FILE *briefs;
    json_t *past;     /* receives the IDs of the results' latest history rows; may be nullptr */
    json_t *networks; /* receives the first subnets that match the search; may be nullptr */
};

/* Runs @q. Returns an object with `total`, `counts` and `machines`; or nullptr with @answer filled
 * in, or when out of memory. */
json_t *machines_find(
    const struct http_request *request, struct http_answer *answer, const struct machine_query *q);

/* Visits the machines that GET /v1/machines lists for the query arguments of @request, and tells
 * whether these have a condition. Returns false with @answer filled in. */
[[nodiscard]] bool machines_visit(
    const struct http_request *request,
    struct http_answer *answer,
    const struct machine_visitor *visitor,
    bool *ret_is_narrowed);

/* Returns the machine named in the URL path, or nullptr like machines_find(). @past is as in struct
 * machine_query. */
json_t *machines_find_one(
    const struct http_request *request, struct http_answer *answer, json_t *past);

/* The same for the machine @id, without DNS names and waits. */
json_t *machines_find_by_id(
    const struct http_request *request, struct http_answer *answer, const char *id, json_t *past);

/* Returns the query argument @name as a search term (borrowed), or nullptr with 400 in @answer if
 * it is empty or too long. */
const char *machines_read_search(
    const struct http_request *request, struct http_answer *answer, const char *name);

/* Writes a comma and a MAC address or identifier as an SQL literal: a blob for a table, a string
 * for a view. @hex must consist of whole octets. */
void machines_write_value(FILE *sql, const char *hex, bool is_table);

/* Tables store MAC addresses and identifiers as blobs; views show them as text. */
enum machines_in { MACHINES_IN_TABLE, MACHINES_IN_VIEW, MACHINES_IN_VIEW6 };

/* Writes a WHERE condition for the rows of @machines. A row matches by a MAC address or a DUID, or
 * by the client ID of a machine that has no MAC address. */
void machines_write_condition(FILE *sql, const json_t *machines, enum machines_in where);

/* Returns whether that condition has more than MAC addresses. */
bool machines_have_identifiers(const json_t *machines);

#endif
