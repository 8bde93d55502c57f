#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/*
 * Skew - a wall clock that is wrong by what a file says, for one process (LD_PRELOAD)
 *
 * The file named by SKEW_FILE holds the milliseconds as an int64_t of this machine, and may change
 * at any time: the clock jumps. Other than with libfaketime the kernel's stamps of datagrams go
 * with the clock, as on a machine whose clock is wrong; monotonic clocks stay as they are.
 * With SKEW_SKIPS, CLOCK_BOOTTIME goes with it too, so that the time seems to have passed. A second
 * int64_t may follow, which sets back only the wall clock.
 */
static const volatile int64_t *skew_ms;
static int skips;

static const int64_t no_skew[2];

__attribute__((constructor)) static void map_file(void)
{
    const char *path = getenv("SKEW_FILE");
    int fd = path == NULL ? -1 : open(path, O_RDONLY | O_CLOEXEC);
    void *at = fd < 0 ? MAP_FAILED : mmap(NULL, sizeof no_skew, PROT_READ, MAP_SHARED, fd, 0);

    if (fd >= 0) {
        (void)close(fd);
    }
    skew_ms = at == MAP_FAILED ? no_skew : at;
    skips = getenv("SKEW_SKIPS") != NULL;
}

static void add(time_t *seconds, long *part, long per_second, int is_wall)
{
    int64_t ms = skew_ms == NULL ? 0 : skew_ms[0] - (is_wall ? skew_ms[1] : 0);

    *seconds += ms / 1000;
    *part += ms % 1000 * (per_second / 1000);
    if (*part < 0) {
        *part += per_second;
        *seconds -= 1;
    } else if (*part >= per_second) {
        *part -= per_second;
        *seconds += 1;
    }
}

int clock_gettime(clockid_t id, struct timespec *ts)
{
    static int (*next)(clockid_t, struct timespec *);
    int r = 0;

    if (next == NULL) {
        *(void **)&next = dlsym(RTLD_NEXT, "clock_gettime");
    }
    r = next(id, ts);
    if (r == 0 &&
        (id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE || (skips && id == CLOCK_BOOTTIME))) {
        add(&ts->tv_sec, &ts->tv_nsec, 1000000000, id != CLOCK_BOOTTIME);
    }
    return r;
}

int gettimeofday(struct timeval *restrict tv, void *restrict zone)
{
    struct timespec ts;
    int r = clock_gettime(CLOCK_REALTIME, &ts);

    (void)zone;
    tv->tv_sec = ts.tv_sec;
    tv->tv_usec = ts.tv_nsec / 1000;
    return r;
}

time_t time(time_t *out)
{
    struct timespec ts;

    (void)clock_gettime(CLOCK_REALTIME, &ts);
    if (out != NULL) {
        *out = ts.tv_sec;
    }
    return ts.tv_sec;
}

int recvmmsg(int fd, struct mmsghdr *v, unsigned n, int flags, struct timespec *timeout)
{
    static int (*next)(int, struct mmsghdr *, unsigned, int, struct timespec *);
    int got = 0;

    if (next == NULL) {
        *(void **)&next = dlsym(RTLD_NEXT, "recvmmsg");
    }
    got = next(fd, v, n, flags, timeout);
    for (int i = 0; i < got; i++) {
        struct msghdr *m = &v[i].msg_hdr;

        for (struct cmsghdr *c = CMSG_FIRSTHDR(m); c != NULL; c = CMSG_NXTHDR(m, c)) {
            if (c->cmsg_level == SOL_SOCKET && c->cmsg_type == SCM_TIMESTAMPNS) {
                struct timespec *ts = (struct timespec *)(void *)CMSG_DATA(c);

                add(&ts->tv_sec, &ts->tv_nsec, 1000000000, 1);
            }
        }
    }
    return got;
}
