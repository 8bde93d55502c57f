#ifndef STORAGE_NAMES_TABLE_H
#define STORAGE_NAMES_TABLE_H

#include "storage/names/row.h"

/*
 * Name table - every row of `dns_record`, in memory
 *
 * For the loop's thread alone. No lookup takes longer with more rows, and none needs memory.
 * Changed only by storage/state while an entry is applied or the database is loaded. Pure.
 */
struct name_table;

/* @seed spreads the hashes, as that of the lease table. Returns 0 or ERR_NOMEM. */
int name_table_new(struct name_table **ret_table, uint64_t seed);
struct name_table *name_table_free(struct name_table *t);
void name_table_clear(struct name_table *t);

/* Lends the LIVE rows of a name, both parts in small letters, as ip_compare() orders them. */
unsigned name_table_of_name(
    const struct name_table *t,
    struct bytes zone,
    struct bytes label,
    struct name_row ret_rows[NAME_ADDRESSES_MAX]);

/* Lends the row of @address that is not LEAVING. The address has a name only if that is LIVE. */
bool name_table_of_address(
    const struct name_table *t, struct bytes address, struct name_row *ret_row);

bool name_table_of_version(const struct name_table *t, uint64_t version, struct name_row *ret_row);

/* Lends the LEAVING row with the name, the address and the identity of @like. */
bool name_table_leaving(
    const struct name_table *t, const struct name_row *like, struct name_row *ret_row);

/* Lends the oldest LIVE row with a number that has the machine, zone and wish of @like. */
bool name_table_numbered(
    const struct name_table *t, const struct name_row *like, struct name_row *ret_row);

/*
 * Visits all rows in no order. Start with *@cursor = 0. A row keeps its place, so the cursor stays
 * good whatever happens to the table in between. False at the end.
 */
bool name_table_next(const struct name_table *t, uint64_t *cursor, struct name_row *ret_row);

struct name_counts {
    uint64_t rows, live, leaving;
    uint64_t waiting; /* NAME_DNS_WAITS */
};

struct name_counts name_table_counts(const struct name_table *t);

/* Lends the row that was the first to wait, of those that do. */
bool name_table_first_waiting(const struct name_table *t, struct name_row *ret_row);

/*
 * Adds a row with a higher version than all, and copies its bytes. It must be the only one of its
 * address, unless it is LEAVING. Returns 0 or ERR_NOMEM.
 */
int name_table_add(struct name_table *t, const struct name_row *row);

/* The row of this version must be there. Its state and its number must stay. */
void name_table_change(struct name_table *t, const struct name_numbers *numbers);
void name_table_remove(struct name_table *t, uint64_t version);

#endif
