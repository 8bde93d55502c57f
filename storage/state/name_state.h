#ifndef STORAGE_STATE_NAME_STATE_H
#define STORAGE_STATE_NAME_STATE_H

#include "storage/names/owners.h"
#include "storage/store_names.h"

/*
 * The DNS names in the replicated state, and the only functions that change them. Private to
 * storage/.
 *
 * Each change updates memory, database and digest together, and a failure is fatal. Functions that
 * return an int return 0 or ERR_*.
 */

/* After a settings change, names are updated incrementally: these rounds run in order, each
 * resuming at `cursor`. */
enum name_round {
    NAME_ROUND_NONE,
    NAME_ROUND_RESERVATIONS,  /* by address */
    NAME_ROUND_RESERVATIONS6, /* by address, after `cursor6` */
    NAME_ROUND_ROWS,          /* by version */
    NAME_ROUND_LEASES,        /* by address */
    NAME_ROUND_LEASES6,       /* by address, after `cursor6` */
};

/* The single row of `dns_head`. A cluster that never had names has none. */
struct name_head {
    uint32_t id; /* 0: there is no row */
    enum name_round round;
    uint64_t cursor;
    struct ip6 cursor6;
    uint64_t last_version, serial; /* of the newest name row; see store_names_serial() */
};

/* A Bind after which other addresses with the same name are to be probed. It becomes a struct
 * name_probe, whose members have the same meaning. */
struct pending_probe {
    uint64_t version;
    struct instant at;
    bool is_own, is_renewal, is_return;
};

struct store_names {
    struct name_table *table;
    struct name_owners *owners;    /* the names of reservations and static records */
    struct name_head head;         /* current value; enters the digest at the end of the entry */
    struct name_head head_counted; /* the value that is in the digest */
    bool is_head_dirty;
    /* The members below are local to this process, and not replicated. */
    uint64_t written; /* rows with higher versions are not in the database yet */
    uint64_t seed;    /* of the hash tables */
    /* Counts of row changes, of store_names_compares(), and of queued probes. */
    uint64_t n_writes, n_compares, n_probes;
    struct name_watcher watcher;
    struct pending_probe probes[NAME_PROBES_KEPT]; /* ring, indexed by number % NAME_PROBES_KEPT */
};

/* A deep copy of a row, which stays valid when the table changes. */
struct name_copy {
    struct name_row row;
    uint8_t buffer[NAME_ADDRESS_MAX + 2 * NAME_LABEL_MAX + NAMES_ZONE_MAX + 2 * NAME_ID_MAX];
};

/* Copies @row into @copy, and returns the copy. @row must not point into @copy. */
struct name_row *name_copy_of(struct name_copy *copy, const struct name_row *row);

/* Adds @row with the next version. A LIVE row cancels a pending deletion of the same record. */
[[nodiscard]] int names_add(struct store *s, const struct name_row *row);

/* Updates the fixed-size fields of the row with the version of @row. */
[[nodiscard]] int names_change(struct store *s, const struct name_row *row);

/* Removes a row, without queueing a DDNS deletion. */
[[nodiscard]] int names_drop(struct store *s, uint64_t version);

/* Records that entry @index changes a name, which sets the serial. */
void names_touch(struct store *s, uint64_t index);

/* Queues @probe for store_next_name_probe(), in place of the oldest if the ring is full. */
void names_queue_probe(struct store *s, const struct pending_probe *probe);

/* Rebuilds the set of reserved names from the current network map. */
[[nodiscard]] int names_follow_map(struct store *s);

/* Finds the lowest version of a name row above @after. Sets *@ret_version to 0 if there is none. */
[[nodiscard]] int names_next_version(struct store *s, uint64_t after, uint64_t *ret_version);

/* Updates the digest with the head, at the end of a log entry. */
void names_close_entry(struct store *s);

/* Writes struct name_head and the changed rows to the database. Call before the transaction
 * ends. */
[[nodiscard]] int names_write(struct store *s);

/* Load the current row of the SELECT; names_count_row() only adds it to the digest. Return 0,
 * ERR_*, or a positive value if the row is invalid. */
[[nodiscard]] int names_load_head(struct store *s);
[[nodiscard]] int names_load_row(struct store *s);
[[nodiscard]] int names_count_row(struct store *s);

void names_clear(struct store *s);

#endif
