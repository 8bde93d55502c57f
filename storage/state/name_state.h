#ifndef STORAGE_STATE_NAME_STATE_H
#define STORAGE_STATE_NAME_STATE_H

#include "storage/names/owners.h"
#include "storage/store_names.h"

/*
 * Name state - the names in the replicated state, and the one way to change them; for storage/
 *
 * As in state.h, each change keeps memory, database and digest in step, and a failure is final.
 * Those that return an int return 0 or ERR_*.
 */

/* New settings are followed in steps: each of these in its order, from `cursor` on. */
enum name_round {
    NAME_ROUND_NONE,
    NAME_ROUND_RESERVATIONS,  /* by address */
    NAME_ROUND_RESERVATIONS6, /* by address, after `cursor6` */
    NAME_ROUND_ROWS,          /* by version */
    NAME_ROUND_LEASES,        /* by address */
    NAME_ROUND_LEASES6,       /* by address, after `cursor6` */
};

/* One row, or none in a cluster that never had names. */
struct name_head {
    uint32_t id; /* 0: there is no row */
    enum name_round round;
    uint64_t cursor;
    struct ip6 cursor6;
    uint64_t last_version, serial;
};

struct noted_look {
    uint64_t version;
    struct instant at;
    bool is_own, is_renewal;
};

struct store_names {
    struct name_table *table;
    struct name_owners *owners;
    struct name_head head;         /* as it is; under the digest when the entry is closed */
    struct name_head head_counted; /* as it is under the digest */
    bool is_head_dirty;
    /* The rest is this process's own. */
    uint64_t written; /* the database lacks the rows with higher versions so far */
    uint64_t seed;
    uint64_t n_writes, n_compares, n_looks;
    struct name_watcher watcher;
    struct noted_look looks[NAME_LOOKS_KEPT]; /* by their number % NAME_LOOKS_KEPT */
};

/* A row with bytes of its own, which outlives changes of the table. */
struct name_copy {
    struct name_row row;
    uint8_t room[NAME_ADDRESS_MAX + 2 * NAME_LABEL_MAX + NAMES_ZONE_MAX + 2 * NAME_MARK_MAX];
};

/* Returns the copy of @row, which must not be lent by @copy. */
struct name_row *name_copy_of(struct name_copy *copy, const struct name_row *row);

/* Adds @row with the next version. A LIVE one takes the place of its own removal. */
int names_add(struct store *s, const struct name_row *row);

/* Changes the numbers of the row that has the version of @row. */
int names_change(struct store *s, const struct name_row *row);

/* Removes a row without a trace. */
int names_drop(struct store *s, uint64_t version);

/* Notes that entry @index changes a name. */
void names_touch(struct store *s, uint64_t index);
void names_note_look(struct store *s, const struct noted_look *look);

/* Makes the owners anew, of the map in force. */
int names_follow_map(struct store *s);

/* Finds the lowest version after @after; 0: there is none. */
int names_next_version(struct store *s, uint64_t after, uint64_t *ret_version);

/* Puts the head under the digest. */
void names_close_entry(struct store *s);

/* Writes the head and the new rows, before the transaction ends. */
int names_write(struct store *s);

/*
 * Remember the row that is being read; names_count_row() in the digest alone. Return 0, ERR_*, or a
 * positive value for a row that cannot be.
 */
int names_load_head(struct store *s);
int names_load_row(struct store *s);
int names_count_row(struct store *s);

void names_clear(struct store *s);

#endif
