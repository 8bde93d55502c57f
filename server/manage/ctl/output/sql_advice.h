#ifndef SERVER_CTL_OUTPUT_SQL_ADVICE_H
#define SERVER_CTL_OUTPUT_SQL_ADVICE_H

#include <stdbool.h>

/*
 * Notices a statement that compares a time column with a time in another format. The views write
 * "2026-03-02T12:24:00.000Z" and SQLite "2026-03-02 12:24:00", and texts are compared letter by
 * letter, so such a statement gives wrong rows and no error. It reads only the tokens, and tells
 * a time column by its name. Pure.
 */
enum { SQL_ADVICE_MAX = 400 };

/* Returns true if @statement has such a comparison, and then writes the warning to @out. */
bool sql_advice_on_times(const char *statement, char out[SQL_ADVICE_MAX]);

#endif
