#ifndef SERVER_CTL_IMPORT_IMPORT_NOTES_H
#define SERVER_CTL_IMPORT_IMPORT_NOTES_H

#include <jansson.h>

#include "server/import/plan/plan.h"

/*
 * Prints the report of an import from another DHCP server on standard error, worst entries
 * ("notes") first: unreadable lines, features that were left out, changes. Then prints the totals;
 * lines without effect on clients are only counted. A note that applies to several lines is printed
 * once. Without @has_advice, no note names a flag.
 */
void import_notes_print(const struct plan *p, const char *path, bool has_advice);

/* Like import_notes_print(), without the totals. */
void import_notes_print_all(const struct plan *p, const char *path, bool has_advice);

/* Prints only the notes on unreadable lines and on features that were left out. */
void import_notes_print_losses(const struct plan *p, const char *path, bool has_advice);

/* Returns the notes as a new JSON array. */
json_t *import_note_list(const struct plan *p);

#endif
