#ifndef STORAGE_STATE_IMPORT_TIMES_H
#define STORAGE_STATE_IMPORT_TIMES_H

#include "storage/store.h"

/*
 * Import times - converts the times of another server's lease to cluster time
 *
 * The other server goes by the wall clock, so its times already include every outage of this
 * cluster. Expire subtracts an outage from each lease that was renewed before it (wall.h), and must
 * not do that to an imported lease a second time. The node that proposes the import sees to that,
 * so it holds at every feature level.
 */

/* @c is an ImportLease or an ImportLease6 with wall times. @now is cluster time. */
void import_times_convert(const struct store *s, struct instant now, struct command *c);

#endif
