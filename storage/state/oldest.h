#ifndef STORAGE_STATE_OLDEST_H
#define STORAGE_STATE_OLDEST_H

#include "storage/db/event_store.h"
#include "storage/state/thin.h"

/*
 * Oldest - the oldest THIN_MAX events or ended tenancies, as far as thin() needs them
 *
 * To read them all takes a millisecond of the loop, and a busy leader looks at them in every tick.
 * Rows never change, so it reads only those that have moved up. All zero has none.
 */
struct oldest {
    struct thin_row *rows; /* in their order */
    unsigned n;
};

void oldest_deinit(struct oldest *o);

/* Makes @o what the database has. Returns 0 or ERR_*. */
int oldest_update(struct oldest *o, struct db *db, enum record_kind kind);

/* Notes for the next update that the rows from @first to @last are gone. */
void oldest_forget(struct oldest *o, uint64_t first, uint64_t last);

#endif
