#ifndef SERVER_ADMIN_NOTIFIER_FIXED_WORDS_H
#define SERVER_ADMIN_NOTIFIER_FIXED_WORDS_H

#include "server/config/node_notify.h"
#include "server/manage/admin/common/phrase.h"
#include "server/services/notify/schedule/schedule.h"

/*
 * Up to version 0.7.0, a program could tell notifications apart only by their words. So programs
 * keep those headlines and sentences of events, in which nodes go by their numbers. Whoever rewords
 * a released title or event adds the former words to fixed_words.c. Pure.
 */

bool fixed_words_are_for(const struct node_receiver *r);

/* Returns the title of @a, which may be in @out. */
const char *fixed_words_title(const struct notify_alert *a, char out[PHRASE_MAX]);

/* These return the template of the end of an alert, and that of an event. */
const char *fixed_words_resolved(const char *kind);
const char *fixed_words_event(const char *kind);

#endif
