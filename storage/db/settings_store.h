#ifndef STORAGE_DB_SETTINGS_STORE_H
#define STORAGE_DB_SETTINGS_STORE_H

#include "storage/db/db.h"
#include "storage/settings/network.h"
#include "storage/state/digest.h"

/* Settings store - the settings in force in SQL, and the tables the views show of them */
struct setting_row {
    uint64_t version, applied_index;
    struct instant applied_at;
    struct bytes document, source;
    struct bytes comment, author, file; /* of a row to be put */
    uint64_t undone_since;
};

/* Settings of the past that are kept, the ones in force included. */
enum { SETTINGS_KEPT = 32 };

/*
 * Replaces the row, and adds it to the settings of the past; forgets the oldest of these beyond
 * SETTINGS_KEPT. Returns 0 or ERR_*.
 */
int settings_store_put(struct db *db, const struct setting_row *row);

/* Reads the row that STATEMENT_SETTING_SELECT stands on; its bytes are lent until it is reset. */
struct setting_row settings_store_read(struct db *db);

/* True when @setting is what @command puts. */
bool settings_store_is(
    const struct digest_setting *setting, const struct put_settings_command *command);

/* Reads the row of the past that STATEMENT_VERSION_SELECT stands on; it has no document. */
struct setting_row settings_store_read_version(struct db *db);

/* Return what the digest keeps of a row. */
struct digest_setting settings_store_member(const struct setting_row *row);
struct digest_version settings_store_version_member(const struct setting_row *row);

enum settings_store_outcome {
    SETTINGS_STORE_INVALID = 1, /* not a document, or settings_check() finds fault with it */
};

/* Makes the map of @document: the same verdict on every node. Returns 0, ERR_* or the outcome. */
int settings_store_map(struct bytes document, uint64_t version, struct network_map **ret_map);

/*
 * Derivation - fills the tables that the views show of settings anew, in steps
 *
 * There may be many reservations, and the loop answers nobody while it writes them. So all steps
 * belong to one transaction: readers see the former tables until the last step is done. Commands
 * themselves write what they change between two steps.
 */
struct derivation {
    bool is_pending;
    struct operator_reservation about;     /* version and time of the settings */
    bool has_moved;                        /* rows of commands go with them */
    int64_t cleared, last;                 /* rows of before: up to which they are gone, and all */
    unsigned network, subnet, reservation; /* the next one of the settings */
    unsigned cursor;                       /* the next row of a command */
};

enum { DERIVATION_STEP = 2000 }; /* rows */

/*
 * Begins it for @map, made of @setting, with everything but the reservations. Those of commands
 * are left as they are, for there may be many, unless one @has_moved to another subnet. Returns 0
 * or ERR_*.
 */
int derivation_begin(
    struct derivation *d,
    struct db *db,
    const struct network_map *map,
    const struct digest_setting *setting,
    bool has_moved);

/* Goes on by about DERIVATION_STEP rows, with the same @map. 0 or ERR_*. */
int derivation_step(struct derivation *d, struct db *db, const struct network_map *map);

#endif
