#ifndef CONFIG_READ_FILE_H
#define CONFIG_READ_FILE_H

#include "base/bytes.h"
#include "proto/command.h"

/* Reading of configuration files. The size limit is that of uncompressed settings. */
constexpr int CONFIG_TEXT_MAX = SETTINGS_MAX;

/* Reads the file at @path, at most @max bytes, into a buffer that the caller frees. Returns 0,
 * ERR_NOMEM, or a positive errno: EFBIG if it is larger, EISDIR for a directory. */
[[nodiscard]] int config_read_file(const char *path, size_t max, uint8_t **ret_text, size_t *ret_n);

/* Like config_read_file(), but "-" is standard input. */
[[nodiscard]] int config_read_input(
    const char *path, size_t max, uint8_t **ret_text, size_t *ret_n);

/* Like config_read_input(), for a text file: converts UTF-16 that has a byte order mark to UTF-8,
 * strips the mark, and converts CR line ends. Also returns EILSEQ for invalid UTF-16. */
[[nodiscard]] int config_read_text(const char *path, size_t max, uint8_t **ret_text, size_t *ret_n);

/* Applies the conversions of config_read_text() to *@text, which is malloc()ed and may be replaced.
 * Returns 0, ERR_NOMEM or a positive errno. */
[[nodiscard]] int config_decode_text(uint8_t **text, size_t *n);

/* Returns a message for the error @r of a read with limit @max. It is valid until the thread's next
 * call. */
const char *config_read_error(int r, size_t max);

/* Returns @text without a UTF-8 byte order mark. */
struct bytes config_without_bom(struct bytes text);

#endif
