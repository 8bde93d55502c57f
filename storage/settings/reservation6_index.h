#ifndef STORAGE_SETTINGS_RESERVATION6_INDEX_H
#define STORAGE_SETTINGS_RESERVATION6_INDEX_H

#include "storage/settings/client_identity.h"
#include "storage/settings/scoped_index.h"

/*
 * Reservation6 index - finds reservations for IPv6 by client, by address and by prefix
 *
 * The settings have one, and the reservations of commands another. It borrows the reservations,
 * and does not mind two that are in each other's way. NULL is an empty one.
 */
struct reservation6_index;

struct reserved6 {
    const struct reservation *value;
    const struct network *network; /* NULL: of a command, whose network the settings decide */
    uint32_t
        scope; /* reservation6_scope() of the network's name, or an IPv4 address in the network */
};

uint32_t reservation6_scope(struct bytes network_name);

/* A walk through those that have one key. Begin it with `network` and zeroes. */
struct reserved6_walk {
    const struct network *network; /* most of other networks are passed over; NULL: none is */
    unsigned n_scopes;             /* that were begun */
    struct scoped_rows all, rest;
};

struct reservation6_index *reservation6_index_free(struct reservation6_index *x);

/*
 * Adds @r, and makes *@x if it is NULL. Call reservation6_index_settle() before the next question
 * or removal. Returns the number of the entry, or 0 when memory is short: then nothing has
 * changed for a row of a command, and an index of settings is to be freed.
 */
uint32_t reservation6_index_add(struct reservation6_index **x, struct reserved6 r);
void reservation6_index_settle(struct reservation6_index *x);

/* Tells that the reservation of an entry stands at @value now. */
void reservation6_index_move(
    struct reservation6_index *x, uint32_t number, const struct reservation *value);
void reservation6_index_remove(struct reservation6_index *x, uint32_t number);

/* Adds the reservations for IPv6 that @s has, and settles. Returns 0 or ERR_NOMEM. */
int reservation6_index_of_settings(struct reservation6_index **x, const struct settings *s);

/*
 * Return one after the other, then NULL: those that ask for exactly @set of
 * the marks of @client, and those that have @a as it is written, which may be like ::10.
 */
const struct reserved6 *reservation6_index_of_client(
    const struct reservation6_index *x,
    const struct client_identity *client,
    unsigned set,
    struct reserved6_walk *walk);
const struct reserved6 *reservation6_index_of_address(
    const struct reservation6_index *x, struct ip6 a, struct reserved6_walk *walk);

/*
 * Returns one with a prefix that overlaps @p, and is not @but; or NULL. While prefixes in the index
 * overlap each other it may miss some, but it finds one such pair at least.
 */
const struct reserved6 *reservation6_index_of_prefix(
    const struct reservation6_index *x, struct prefix6 p, const struct reservation *but);

#endif
