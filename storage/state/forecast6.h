#ifndef STORAGE_STATE_FORECAST6_H
#define STORAGE_STATE_FORECAST6_H

#include "storage/db/db.h"
#include "storage/state/forecast.h"

/*
 * Forecast6 - what new settings would do to the leases of IPv6; for forecast.c
 *
 * The rules of the log judge each lease by itself (storage/lease6/judge.h).
 */

/* Adds the leases that are held at @now in @db to @f, which has its maps. Returns 0 or ERR_*. */
int forecast6_count(struct forecast *f, struct db *db, struct instant now);

/* forecast.c: counts one client. Copies the host name. Returns 0 or ERR_NOMEM. */
int forecast_note(struct forecast *f, enum forecast_fate fate, struct forecast_hit hit);

#endif
