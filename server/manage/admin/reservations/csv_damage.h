#ifndef SERVER_ADMIN_RESERVATIONS_CSV_DAMAGE_H
#define SERVER_ADMIN_RESERVATIONS_CSV_DAMAGE_H

#include "base/bytes.h"
#include "base/ip4.h"

/* What a spreadsheet does to the cells of a CSV file that it opens and saves. Pure. All texts are
 * UTF-8. */

/* Returns true if a spreadsheet may take @text for a number, a date, a time or a truth value, and
 * save it in another spelling: "007", "1/0/12", "1e5". */
bool csv_may_be_converted(const char *text);

/* Returns true if @text is what is left of a formula that has failed, like "#NAME?". */
bool csv_is_error_value(struct bytes text);

/* Returns true if @text is a number that has lost its last digits, like "1,12233E+11". */
bool csv_is_rounded(const char *text);

/* Where a dot parts the thousands, 192.168.100.200 is a number, and is saved without the dots.
 * Returns that address in @out, or else @text. */
const char *csv_restore_address(const char *text, char out[IP4_TEXT_MAX]);

/* Returns true if @saved is @original, but for what a spreadsheet loses without an edit: outer
 * blanks, those dots, letters that its encoding lacks, or UTF-8 that it has read in an encoding of
 * Windows. */
bool csv_is_worn(const char *saved, const char *original);

#endif
