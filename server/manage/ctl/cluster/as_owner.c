#include "server/manage/ctl/cluster/as_owner.h"

#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"

int as_owner_begin(struct as_owner *before, const char *dir)
{
    struct stat s;

    *before = (struct as_owner){ geteuid(), getegid() };
    if (before->user != 0 || stat(dir, &s) != 0) {
        return 0;
    }
    if (setegid(s.st_gid) != 0) {
        return -1;
    }
    if (seteuid(s.st_uid) != 0) {
        as_owner_end(before);
        return -1;
    }
    return 0;
}

void as_owner_end(const struct as_owner *before)
{
    if (before->user == 0) {
        ensure(seteuid(before->user) == 0);
        ensure(setegid(before->group) == 0);
    }
}
