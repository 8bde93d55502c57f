#ifndef SERVER_ADMIN_NOTIFIER_SAVED_H
#define SERVER_ADMIN_NOTIFIER_SAVED_H

#include "server/services/notify/schedule/schedule.h"

/*
 * The file `notified` in the data directory: the alerts that were sent and have not ended.
 *
 * With it, a restart neither repeats an alert that only this node has, nor loses its end. Nothing
 * else depends on the file, so a missing or corrupt one counts as empty.
 */

/* Restores the open alerts of the @n @schedules. */
void saved_read(const char *dir, struct schedule *schedules, unsigned n);

/* Replaces the file if one of the @n @schedules has changed. Logs an error. */
void saved_write(const char *dir, struct schedule *schedules, unsigned n);

#endif
