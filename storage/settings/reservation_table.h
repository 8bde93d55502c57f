#ifndef STORAGE_SETTINGS_RESERVATION_TABLE_H
#define STORAGE_SETTINGS_RESERVATION_TABLE_H

#include "base/arena.h"
#include "base/instant.h"
#include "storage/settings/reservation6_index.h"

/*
 * Reservation table - the reservations that commands have made, beside those of the settings
 *
 * Found by id, by address and by client; one put or removed costs the same whether there are ten
 * or 200 000. Pure. Owned by a network map, which answers for both kinds of reservations.
 */
struct reservation_table;

/* One row. Its bytes are lent by the table until the row is put anew or removed. */
struct operator_reservation {
    uint64_t id;
    uint64_t version; /* index of the entry that put it last */
    struct instant put_at;
    struct bytes author;
    uint32_t subnet_id;       /* the subnet's, for one without an address; else 0 */
    struct bytes encoded;     /* reservation_encode() */
    struct reservation value; /* what `encoded` says */
};

int reservation_table_new(struct reservation_table **ret_table);
struct reservation_table *reservation_table_free(struct reservation_table *t);
unsigned reservation_table_count(const struct reservation_table *t);

/* Returns a number that grows with every row that is put or removed. */
uint64_t reservation_table_changes(const struct reservation_table *t);

const struct operator_reservation *reservation_table_find(
    const struct reservation_table *t, uint64_t id);
const struct operator_reservation *reservation_table_of_address(
    const struct reservation_table *t, struct ip4 address);

/*
 * Returns the one of the subnet @prefix that asks for exactly @set of @client's marks, or NULL.
 * New settings can make one subnet of two, and then there may be several: the one that was put
 * first.
 */
const struct operator_reservation *reservation_table_of_client(
    const struct reservation_table *t,
    struct ip4_prefix prefix,
    const struct client_identity *client,
    unsigned set);

/* True when a row of some subnet asks for exactly @set of @client's marks. */
bool reservation_table_has_client(
    const struct reservation_table *t, const struct client_identity *client, unsigned set);

/* Lends the index of the rows that are for IPv6; NULL as long as there has been none. */
const struct reservation6_index *reservation_table_index6(const struct reservation_table *t);

/* Returns the row of @value, a reservation for IPv6; NULL when it is not one of the table. */
const struct operator_reservation *reservation_table_row6(
    const struct reservation_table *t, const struct reservation *value);

/* Returns the row whose `value` is @value, which must be that of a row. */
const struct operator_reservation *reservation_row_of(const struct reservation *value);

/* True when @a was put before @b. */
bool reservation_row_is_before(
    const struct operator_reservation *a, const struct operator_reservation *b);

/* Visits all rows in no order. Start with *@cursor = 0; NULL at the end. */
const struct operator_reservation *reservation_table_next(
    const struct reservation_table *t, unsigned *cursor);

/*
 * Inserts or replaces the row of @row->id; `value` is made from `encoded`, which must be sound.
 * Returns 0 or ERR_NOMEM, and then the table is as before.
 */
int reservation_table_put(struct reservation_table *t, const struct operator_reservation *row);
void reservation_table_remove(struct reservation_table *t, uint64_t id);

#endif
