#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "replication/birth_file.h"
#include "support/dir.h"
#include "support/files.h"
#include "support/test.h"

/* The birth times are those that the test makes up; system.old_data has real ones. */
constexpr int UNKNOWN = 0;
constexpr int NO_STATX = -1;
constexpr int BORN = 1800000000;

static char dir[DIR_PATH_MAX];
static int64_t born;

struct other_file {
    const char *name; /* nullptr: all files have the times `born` */
    int64_t born, modified, changed;
};

static struct other_file other;

int __wrap_statx(int fd, const char *path, int flags, unsigned mask, struct statx *ret);

int __wrap_statx(int, const char *path, int, unsigned mask, struct statx *ret)
{
    errno = EPERM;
    *ret = (struct statx){ .stx_mask = born == UNKNOWN ? 0 : mask,
                           .stx_btime.tv_sec = born == UNKNOWN ? 7 : born };
    ret->stx_mtime = ret->stx_ctime = ret->stx_btime;
    if (other.name != nullptr && strcmp(path, file_in(dir, other.name)) == 0) {
        ret->stx_btime.tv_sec = other.born;
        ret->stx_mtime.tv_sec = other.modified;
        ret->stx_ctime.tv_sec = other.changed;
    }
    return born == NO_STATX ? -1 : 0;
}

static enum suspicion reread(int64_t first, enum suspicion saved, int64_t then)
{
    born = first;
    birth_file_write(dir, saved);
    born = then;
    return birth_file_read(dir);
}

TEST(the_file_keeps_its_suspicion_and_a_copy_of_it_is_suspected_whatever_that_was)
{
    for (enum suspicion s = SUSPICION_NONE; s < SUSPICIONS; s++) {
        assert_int_equal(reread(BORN, s, BORN), s);
        assert_int_equal(reread(BORN + 1, s, BORN), s);
        assert_int_equal(reread(BORN, s, BORN + 3), SUSPICION_COPY);
        assert_int_equal(reread(BORN, s, 60), SUSPICION_COPY); /* on a host without a battery */
    }
}

TEST(without_both_times_it_is_no_copy)
{
    for (int64_t none = NO_STATX; none <= UNKNOWN; none++) {
        assert_int_equal(reread(none, SUSPICION_NONE, none), SUSPICION_NONE);
        assert_int_equal(reread(none, SUSPICION_NONE, BORN), SUSPICION_NONE);
        assert_int_equal(reread(BORN, SUSPICION_NONE, none), SUSPICION_NONE);
        assert_int_equal(reread(none, SUSPICION_FOREIGN, none), SUSPICION_FOREIGN);
    }
}

/* Returns what a start finds, if @file has got its times since the last one. */
static enum suspicion reread_beside(struct other_file file)
{
    born = BORN;
    birth_file_write(dir, SUSPICION_NONE);
    other = file;

    const enum suspicion found = birth_file_read(dir);

    assert_int_equal(reread(BORN, SUSPICION_NONE, BORN), SUSPICION_NONE); /* once it is accepted */
    other = (struct other_file){};
    return found;
}

TEST(a_file_that_was_put_back_beside_it_is_a_copy)
{
    assert_int_equal(
        reread_beside((struct other_file){ "reached", BORN + 90, BORN + 9, BORN + 90 }),
        SUSPICION_COPY);
    assert_int_equal(
        reread_beside((struct other_file){ "loans", BORN + 90, BORN + 9, BORN + 90 }),
        SUSPICION_COPY);
}

TEST(a_file_that_the_node_has_written_is_no_copy_whatever_the_clock_did)
{
    static const struct other_file files[] = {
        { "loans",   BORN + 90, BORN + 90, BORN + 90 }, /* replaced */
        { "loans",   60,        60,        BORN + 90 }, /* that without a battery, and then chown */
        { "reached", BORN + 90, BORN + 9,  BORN + 9  }, /* created, and then the clock was set back */
        { "reached", BORN,      60,        BORN + 90 }, /* overwritten without a battery, and then chown */
    };

    for (unsigned i = 0; i < sizeof files / sizeof *files; i++) {
        assert_int_equal(reread_beside(files[i]), SUSPICION_NONE);
    }
}

TEST(a_missing_or_torn_file_is_no_copy)
{
    (void)unlink(file_in(dir, BIRTH_FILE_NAME));
    assert_int_equal(birth_file_read(dir), SUSPICION_NONE);
    assert_int_equal(reread(BORN, SUSPICION_NONE, BORN + 3), SUSPICION_COPY);
    for (off_t n = sizeof "1800000000 0" - 1; n >= 0; n--) {
        assert_int_equal(truncate(file_in(dir, BIRTH_FILE_NAME), n), 0);
        assert_int_equal(birth_file_read(dir), SUSPICION_NONE);
    }
}

int main(void)
{
    dir_make(dir);

    const int n_failed = test_run();

    dir_remove(dir);
    return n_failed;
}
