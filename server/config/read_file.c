#include "server/config/read_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/array.h"
#include "base/err.h"
#include "base/own.h"
#include "base/recode.h"

constexpr int PIPE_SIZE_GUESS = 4096;

/* Reads @fd to its end. The buffer follows the file and not @max, which may exceed the host's
 * memory. The caller frees *@text, also after an error. */
static int read_all(int fd, size_t max, uint8_t **text, size_t *n)
{
    struct stat about;
    const bool has_size = fstat(fd, &about) == 0 && S_ISREG(about.st_mode);
    size_t capacity = 0;

    if (has_size && (uint64_t)about.st_size > max) {
        return EFBIG;
    }

    const size_t expected = has_size ? (size_t)about.st_size : PIPE_SIZE_GUESS;

    while (*n <= max) {
        if (!ARRAY_RESERVE(*text, capacity, (*n > expected ? *n : expected) + 1)) {
            return ERR_NOMEM;
        }

        const ssize_t got = read(fd, *text + *n, (capacity > max ? max + 1 : capacity) - *n);

        if (got == 0) {
            return 0;
        }
        if (got < 0 && errno != EINTR) {
            return errno;
        }
        *n += got > 0 ? (size_t)got : 0;
    }
    return EFBIG;
}

/* Reads all of @fd, and closes it. */
static int read_whole(int fd, size_t max, uint8_t **ret_text, size_t *ret_n)
{
    uint8_t *text = nullptr;
    size_t n = 0;

    if (fd < 0) {
        return errno != 0 ? errno : EIO;
    }

    const int r = read_all(fd, max, &text, &n);

    (void)close(fd);
    if (r != 0) {
        free(text);
        return r;
    }
    *ret_text = text;
    *ret_n = n;
    return 0;
}

int config_read_file(const char *path, size_t max, uint8_t **ret_text, size_t *ret_n)
{
    return read_whole(open(path, O_RDONLY | O_CLOEXEC), max, ret_text, ret_n);
}

const char *config_read_error(int r, size_t max)
{
    static thread_local char text[64];

    if (r != EFBIG) {
        return r < 0 ? "out of memory" : strerror(r);
    }
    (void)snprintf(
        text, sizeof text, "the file has more than %zu bytes, the most that is read", max);
    return text;
}

struct bytes config_without_bom(struct bytes text)
{
    static const uint8_t mark[] = { 0xef, 0xbb, 0xbf };

    return text.n >= sizeof mark && memcmp(text.at, mark, sizeof mark) == 0
               ? (struct bytes){ text.at + sizeof mark, text.n - sizeof mark }
               : text;
}

static bool has_utf16_mark(const uint8_t *text, size_t n)
{
    return n >= 2 && (memcmp(text, "\xff\xfe", 2) == 0 || memcmp(text, "\xfe\xff", 2) == 0);
}

/* Converts CR line ends, as old editors write them, if the text has no LF. With a NUL it may be
 * UTF-16, in which that byte can be half of a letter. */
static void end_lines(uint8_t *text, size_t n)
{
    if (memchr(text, '\n', n) != nullptr || memchr(text, '\0', n) != nullptr) {
        return;
    }
    for (size_t i = 0; i < n; i++) {
        text[i] = text[i] == '\r' ? '\n' : text[i];
    }
}

int config_decode_text(uint8_t **text, size_t *n)
{
    uint8_t *wide = *text;
    const int r =
        has_utf16_mark(wide, *n) ? recode_to_utf8("UTF-16", bytes_of(wide, *n), text, n) : 0;

    if (*text != wide) {
        free(wide);
    }
    if (r == 0) {
        struct bytes rest = config_without_bom(bytes_of(*text, *n));

        memmove(*text, rest.at, rest.n);
        end_lines(*text, rest.n);
        *n = rest.n;
    }
    return r;
}

int config_read_input(const char *path, size_t max, uint8_t **ret_text, size_t *ret_n)
{
    /* Use dup for standard input: opening /dev/stdin fails if it is a socket or another user's. */
    bool is_input = strcmp(path, "-") == 0;
    int fd = is_input ? fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 0) : open(path, O_RDONLY | O_CLOEXEC);

    return read_whole(fd, max, ret_text, ret_n);
}

int config_read_text(const char *path, size_t max, uint8_t **ret_text, size_t *ret_n)
{
    AUTO_FREE uint8_t *text = nullptr;
    size_t n = 0;
    int r = config_read_input(path, max, &text, &n);

    if (r != 0) {
        return r;
    }
    r = config_decode_text(&text, &n);
    if (r != 0) {
        return r;
    }
    *ret_text = TAKE(text);
    *ret_n = n;
    return 0;
}
