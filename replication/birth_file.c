#include "replication/birth_file.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/array.h"
#include "base/file.h"
#include "base/log.h"
#include "base/own.h"
#include "base/strbuf.h"
#include "replication/dir_file.h"
#include "replication/loans_file.h"

constexpr int ROUNDING_S = 2; /* a file system may store less precise times than it first reports */
constexpr int TEXT_MAX = 96;

/* New leases change the first while the partner runs, and the second while it does not. */
static const char *const watched[] = { "reached", LOANS_FILE_NAME };

/* A file's times in seconds; all 0 if the file is missing, or the kernel or the file system tells
 * no birth time. */
struct times {
    int64_t born, modified, changed;
};

/* Returns the times of the file @path, or of @fd if @path is empty. */
static struct times times_of(int fd, const char *path)
{
    struct statx s;

    if (statx(fd, path, AT_EMPTY_PATH, STATX_BTIME | STATX_MTIME | STATX_CTIME, &s) != 0 ||
        (s.stx_mask & STATX_BTIME) == 0) {
        return (struct times){};
    }
    return (struct times){ s.stx_btime.tv_sec, s.stx_mtime.tv_sec, s.stx_ctime.tv_sec };
}

static struct times times_in(const char *dir, const char *name)
{
    char path[PATH_MAX];

    return dir_path(dir, name, path) ? times_of(AT_FDCWD, path) : (struct times){};
}

static bool is_other_birth(struct times t, uint64_t noted)
{
    const uint64_t born = (uint64_t)t.born;

    return born != 0 && (born > noted ? born - noted : noted - born) > ROUNDING_S;
}

/* Returns whether a program has created the file and then dated it back. A write under a clock that
 * was set back differs: it dates the last change back too. */
static bool is_dated_back(struct times t)
{
    return t.modified + ROUNDING_S < t.born && t.modified + ROUNDING_S < t.changed;
}

/* Returns whether a watched file was put back since the lines @births were written. */
static bool has_file_put_back(const char *dir, const char *births)
{
    FOREACH(name, watched, ARRAY_LENGTH(watched)) {
        const struct times t = times_in(dir, *name);
        uint64_t noted = 0;

        if (dir_take_number(&births, 10, '\n', &noted) && is_other_birth(t, noted) &&
            is_dated_back(t)) {
            return true;
        }
    }
    return false;
}

enum suspicion birth_file_read(const char *dir)
{
    char path[PATH_MAX], lines[TEXT_MAX] = "";
    FILE *f = dir_path(dir, BIRTH_FILE_NAME, path) ? fopen(path, "re") : nullptr;

    if (f == nullptr) {
        return SUSPICION_NONE;
    }

    const struct times own = times_of(fileno(f), "");
    const char *text = lines;
    uint64_t noted = 0, suspicion = 0;

    (void)fread(lines, 1, sizeof lines - 1, f);
    (void)fclose(f);
    if (!dir_take_number(&text, 10, ' ', &noted) || !dir_take_number(&text, 10, '\n', &suspicion) ||
        suspicion >= SUSPICIONS) {
        return SUSPICION_NONE;
    }
    if ((noted != 0 && is_other_birth(own, noted)) || has_file_put_back(dir, text)) {
        return SUSPICION_COPY;
    }
    return (enum suspicion)suspicion;
}

/* Writes the birth time of the new file @fd into it. Returns 0 or an errno. */
static int note_birth(int fd)
{
    return dprintf(fd, "%" PRIu64 " ", (uint64_t)times_of(fd, "").born) > 0 ? 0 : errno;
}

void birth_file_write(const char *dir, enum suspicion suspicion)
{
    const struct file_options options = { .mode = 0640, .prepare = note_birth };
    char path[PATH_MAX], text[TEXT_MAX];
    struct strbuf rest = strbuf_of(text, sizeof text);

    strbuf_printf(&rest, "%u\n", (unsigned)suspicion);
    FOREACH(name, watched, ARRAY_LENGTH(watched)) {
        strbuf_printf(&rest, "%" PRIu64 "\n", (uint64_t)times_in(dir, *name).born);
    }

    const int error = dir_path(dir, BIRTH_FILE_NAME, path)
                          ? file_replace(path, bytes_of_text(text), options)
                          : ENAMETOOLONG;

    if (error != 0) {
        log_warning(
            "data-folder", "path=%s/" BIRTH_FILE_NAME " reason=\"%s\"", dir, strerror(error));
    }
}
