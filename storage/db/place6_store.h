#ifndef STORAGE_DB_PLACE6_STORE_H
#define STORAGE_DB_PLACE6_STORE_H

#include "storage/db/db.h"
#include "storage/settings/network6.h"

/* Place6 store - writes the subnets and pools of IPv6 for the views; for settings_store.c */

/* Adds those of @n, which is row @network_id of the table `network`. Returns 0 or ERR_*. */
int place6_store_put(struct db *db, const struct network6 *n, int64_t network_id);

#endif
