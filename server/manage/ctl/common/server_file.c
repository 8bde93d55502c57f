#include "server/manage/ctl/common/server_file.h"

#include <errno.h>
#include <grp.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"

enum { FILE_MODE = 0640 };

static int give_to_group(int fd)
{
    const struct group *found = getgrnam("leasehold");

    if (found != NULL && fchown(fd, (uid_t)-1, found->gr_gid) != 0) {
        (void)ctl_fail(0, "the group leasehold cannot be given the file: %s", strerror(errno));
    }
    return fchmod(fd, FILE_MODE) == 0 ? 0 : errno; /* whatever the umask */
}

int server_file_write(const char *path, struct bytes text)
{
    const struct file_options options = { .mode = FILE_MODE,
                                          .is_exclusive = true,
                                          .prepare = give_to_group };
    int error = file_replace(path, text, options);

    if (error == EEXIST) {
        return ctl_fail(
            CTL_REFUSED,
            "%s.new cannot be made: %s; if nobody else changes this file now, remove it",
            path,
            strerror(error));
    }
    return error == 0 ? CTL_DONE
                      : ctl_fail(CTL_REFUSED, "%s cannot be written: %s", path, strerror(error));
}
