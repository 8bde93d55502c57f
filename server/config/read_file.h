#ifndef CONFIG_READ_FILE_H
#define CONFIG_READ_FILE_H

#include "base/bytes.h"
#include "proto/command.h"

/* The longest configuration text that is read: settings that compress well can have it. */
enum { CONFIG_TEXT_MAX = SETTINGS_MAX };

/* Reads the file at @path into a buffer that the caller frees; at most @max bytes. Returns 0,
 * ERR_NOMEM, or a positive errno: EFBIG when it is larger, EISDIR for a folder. */
int config_read_file(const char *path, size_t max, uint8_t **ret_text, size_t *ret_n);

/* Does the same for a text that people edit: without a byte-order mark, in UTF-8, and with our
 * line ends. Returns EILSEQ also if the text breaks its encoding. "-" is standard input. */
int config_read_text(const char *path, size_t max, uint8_t **ret_text, size_t *ret_n);

/* Does that to *@text, which is malloc()ed and may be replaced. Returns as above. */
int config_decode_text(uint8_t **text, size_t *n);

/* Replaces *@text likewise, from @encoding to UTF-8. EINVAL: iconv has no such encoding. */
int config_recode(const char *encoding, uint8_t **text, size_t *n);

/* Says why one of these did not read a file; @max as there. Lent until the thread's next call. */
const char *config_read_why(int r, size_t max);

/* Returns @text without a byte-order mark of UTF-8. */
struct bytes config_without_mark(struct bytes text);

#endif
