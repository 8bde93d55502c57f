#ifndef STORAGE_DB_LEASE_STORE_H
#define STORAGE_DB_LEASE_STORE_H

#include "storage/db/db.h"
#include "storage/lease/transition.h"
#include "storage/lease6/lease.h"

/* Lease store - lease rows and ended tenancies in SQL; for storage/ alone */

/*
 * A row is found by its slot: its number in the lease table in memory. Slots are given in the order
 * in which addresses are first used, and are this node's own.
 */

/* Writes a row that is not there yet into the next slot. Returns 0 or ERR_*. */
int lease_store_add(struct db *db, const struct lease *l);

/* Replaces the row of @l->address, which is in @slot. Returns 0 or ERR_*. */
int lease_store_replace(struct db *db, uint32_t slot, const struct lease *l);

/*
 * Reads the row that STATEMENT_LEASE_SELECT or STATEMENT_LEASE_LOAD stands on; the bytes are lent
 * until its next step. False when it is no row that this program could have written.
 */
bool lease_store_read(struct db *db, enum db_statement s, struct lease *ret_lease);
int64_t lease_store_slot(struct db *db); /* of the row that STATEMENT_LEASE_LOAD stands on */

/* Return what the relay said of the port, and of the subscriber; empty when it said nothing. */
struct bytes lease_store_circuit_id(const struct lease *l);
struct bytes lease_store_remote_id(const struct lease *l);

/* What a tenancy and an event tell of the client, in either family. */
struct tenant {
    struct bytes client_key;
    uint8_t hw_type;
    struct bytes hw_address, hostname, circuit_id, remote_id, client_hostname;
    const struct tenure *tenure;
};

/* Lends that of @l, or else of @l6. */
struct tenant lease_store_tenant(const struct lease *l, const struct lease6 *l6);

/* Binds it to the six parameters from @at on, up to the remote id. */
void lease_store_bind_tenant(struct db *db, enum db_statement s, int at, const struct tenant *t);

/*
 * Binds the last parameters of @s, which are for IPv6 alone, and runs it. @l6 may be NULL. Returns
 * 0 or ERR_*.
 */
enum { LEASE6_COLUMNS = 4 };

int lease_store_run_with(struct db *db, enum db_statement s, const struct lease6 *l6);

/*
 * Writes a tenancy that has ended to the history. The history is the same on every node and travels
 * in snapshots, but is not under the digest: nothing is decided by it.
 */
struct ended_tenancy {
    uint64_t number;           /* one more than that before */
    const struct lease *lease; /* one of the two */
    const struct lease6 *lease6;
    enum tenancy_end end;
    struct instant at;
};

int lease_store_put_history(struct db *db, const struct ended_tenancy *t);

#endif
