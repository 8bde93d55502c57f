#ifndef STORAGE_STATE_HOLD_ROW_H
#define STORAGE_STATE_HOLD_ROW_H

#include "storage/lease/hold.h"
#include "storage/state/state.h"

/* A lease row of either family, as storage/lease/hold.h sees it. Private to storage/. */
struct hold_row {
    bool is_ipv6;

    union {
        struct lease v4;
        struct lease6 v6;
    };
};

static inline const struct lease_period *hold_row_period(const struct hold_row *row)
{
    return row->is_ipv6 ? &row->v6.period : &row->v4.period;
}

/* Returns @address in the form of hold_row_at(). */
static inline struct ip_prefix hold_at_host(struct ip address)
{
    return ip_prefix_of(address, 8U * address.n);
}

/* Returns the address or prefix of @row. */
struct ip_prefix hold_row_at(const struct hold_row *row);

/* Returns false for a vacant hold, and for a spare address that remembers no client. */
bool hold_row_has_client(const struct hold_row *row);

/* Finds the row of exactly @at. Returns false if there is none. */
[[nodiscard]] bool hold_row_find(
    const struct store *s, struct ip_prefix at, struct hold_row *ret_row);

/* Iterates over the rows of the family that `is_ipv6` of @row selects, like
 * lease_table_next_slot(). */
bool hold_row_next(const struct store *s, uint64_t *cursor, uint64_t end, struct hold_row *row);

/* Returns the inputs of hold_tend() for @row. @vouched is the time up to which the nodes have
 * vouched. */
struct hold_facts hold_row_facts(
    const struct store *s, const struct hold_row *row, struct instant now, struct instant vouched);

/* What the settings say about an address or prefix. */
struct hold_place {
    const struct network *network;         /* nullptr: it is in none */
    const struct subnet *subnet;           /* IPv4 */
    const struct reservation *reservation; /* or nullptr */
    struct ip pool;                        /* the first address of its address pool, or IP_NONE */
    struct seconds headroom;
};

struct hold_place hold_place_of(const struct store *s, struct ip_prefix at);

/* Returns the reservation of the client of @row, or nullptr. Its @place must be in a network. */
const struct reservation *hold_row_reservation(
    const struct store *s, const struct hold_row *row, const struct hold_place *place);

/* Returns whether the settings let @at, which is at @place, be a spare address. */
bool hold_place_suits_spare(
    const struct store *s, const struct hold_place *place, struct ip_prefix at);

/* Returns whether @at can become a spare address: the settings allow it, and nothing holds it. */
bool hold_can_be_spare(const struct store *s, struct ip_prefix at, struct instant now);

/* Returns the key of a vacant hold of @at, which is at @place. It points into @buffer, and is empty
 * if the settings allow no such hold. */
struct bytes hold_place_vacant_key(
    const struct hold_place *place, struct ip_prefix at, uint8_t buffer[HOLD_SPARE_KEY_MAX]);

/* Returns whether @at can get a vacant hold: the settings allow it, nothing holds it, and it has no
 * row that can become a standing hold for the reserved client. */
bool hold_can_be_vacant(const struct store *s, struct ip_prefix at, struct instant now);

#endif
