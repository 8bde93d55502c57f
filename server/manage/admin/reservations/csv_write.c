#include "server/manage/admin/reservations/csv_write.h"

#include <string.h>

#include "base/pasted.h"
#include "server/manage/admin/reservations/csv_read.h"

static void put(FILE *to, bool is_guarded, const char *text, bool is_quoted)
{
    if (!is_quoted && strpbrk(text, ",\"\r\n") == nullptr) {
        if (is_guarded) {
            (void)putc_unlocked('\'', to);
        }
        (void)fputs_unlocked(text, to);
        return;
    }
    (void)fputs_unlocked(is_guarded ? "\"'" : "\"", to);
    for (; *text != '\0'; text++) {
        if (*text == '"') { /* a quote is doubled */
            (void)putc_unlocked('"', to);
        }
        (void)putc_unlocked(*text, to);
    }
    (void)putc_unlocked('"', to);
}

void csv_put(FILE *to, const char *text, bool is_quoted)
{
    put(to, false, text, is_quoted);
}

void csv_put_text(FILE *to, const char *text, bool is_quoted)
{
    put(to, csv_needs_guard(text), text, is_quoted);
}

void csv_put_exact(FILE *to, const char *text, bool is_for_spreadsheet)
{
    /* Spreadsheets also split at ; and tab, and drop padding. */
    const bool is_quoted =
        strpbrk(text, ";\t") != nullptr || pasted_trim(bytes_of_text(text)).n != strlen(text);
    const bool is_guarded =
        is_for_spreadsheet || text[0] == '\'' ? csv_is_fragile(text) : csv_needs_guard(text);

    put(to, is_guarded, text, is_quoted);
}
