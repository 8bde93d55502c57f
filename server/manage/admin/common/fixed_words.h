#ifndef SERVER_ADMIN_COMMON_FIXED_WORDS_H
#define SERVER_ADMIN_COMMON_FIXED_WORDS_H

/*
 * Scripts may tell notifications apart by their words. So programs and webhooks get each headline
 * and each sentence of an event as it was first released, and nodes go by their numbers there.
 * alerts.def and event_text.def can therefore be reworded freely. Pure.
 */

enum fixed_part { FIXED_TITLE, FIXED_END, FIXED_SENTENCE };

/* Returns the released template of an alert or event of @kind, or @own if there is none yet. */
const char *fixed_words(enum fixed_part part, const char *kind, const char *own);

#endif
