#ifndef SERVER_CTL_IMPORT_IMPORT_ASK_H
#define SERVER_CTL_IMPORT_IMPORT_ASK_H

#include "server/config/charset_choice.h"
#include "server/import/rsc_charset.h"
#include "server/manage/ctl/common/command.h"

/*
 * Asks what an imported file leaves open. On a terminal, a person answers. Otherwise the functions
 * print the option for each answer, and fail. They return the exit code.
 */
constexpr int IMPORT_COLUMNS_MAX = 1024;

/* Asks in which encoding @sample reads right. *@charset is the one that has failed, or nullptr, and
 * gets the answer. @name is that of the file, or nullptr for several. */
[[nodiscard]] int import_ask_charset(
    const struct ctl_line *line,
    const char *name,
    const struct charset_sample *sample,
    const char **charset);

/* Converts the malloc()ed *@text of the file @name if it is UTF-16 without a byte order mark. It
 * asks unless *@charset fits, and clears one that does, because no byte of other text is meant by
 * it. Returns the exit code. */
[[nodiscard]] int import_ask_wide(
    const struct ctl_line *line, const char *name, const char **charset, uint8_t **text, size_t *n);

/* For the way back: asks for the router's encoding if a script has left samples in @charset, which
 * is then ready for writing the script again. */
[[nodiscard]] int import_ask_router_charset(
    const struct ctl_line *line, struct rsc_charset *charset);

/* Asks until no column of @table, which is UTF-8, is open. @columns has the choices so far, as
 * --columns takes them, and gets the answers. Other errors of the table are left to its import. */
[[nodiscard]] int import_ask_columns(
    const struct ctl_line *line,
    const char *name,
    struct bytes table,
    char columns[IMPORT_COLUMNS_MAX]);

#endif
