#ifndef SERVER_ADMIN_NOTIFIER_SAVED_H
#define SERVER_ADMIN_NOTIFIER_SAVED_H

#include "server/services/notify/schedule/schedule.h"

/*
 * The file `notified` in the data directory: the alerts that were sent and have not ended, and how
 * far each receiver has got with the events.
 *
 * With it, a restart neither repeats an alert that only this node has, nor loses its end, nor drops
 * events that wait for their message. Nothing else depends on the file, so a missing or corrupt one
 * counts as empty.
 *
 * To spare flash memory, the file has a cursor of the events only after a stop, and while events
 * have waited for SCHEDULE_EVENT_SAVE_MS. Without one, a start takes the stored events as sent.
 */

/* Restores the open alerts and the events of the @n @schedules. */
void saved_read(const char *dir, struct schedule *schedules, unsigned n);

/* Replaces the file if one of the @n @schedules has changed. Logs an error. */
void saved_write(const char *dir, struct schedule *schedules, unsigned n);

/* The same when the node stops. The file then gets every cursor. */
void saved_write_last(const char *dir, struct schedule *schedules, unsigned n);

#endif
