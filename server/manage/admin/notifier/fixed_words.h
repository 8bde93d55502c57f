#ifndef SERVER_ADMIN_NOTIFIER_FIXED_WORDS_H
#define SERVER_ADMIN_NOTIFIER_FIXED_WORDS_H

#include "server/manage/admin/common/phrase.h"
#include "server/services/notify/schedule/schedule.h"

/*
 * Scripts that were written for version 0.7.0 may tell notifications apart by their words. So
 * programs and webhooks keep those headlines and sentences of events, in which nodes go by their
 * numbers. Whoever rewords a released title or event adds the former words to fixed_words.c. Pure.
 */

/* Returns the title of @a, which may be in @out. */
const char *fixed_words_title(const struct notify_alert *a, char out[PHRASE_MAX]);

/* These return the template of the end of an alert, and that of an event. */
const char *fixed_words_resolved(const char *kind);
const char *fixed_words_event(const char *kind);

#endif
