#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <poll.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

/*
 * Hurry - lets time pass for a node's notifier, and for nothing else (LD_PRELOAD)
 *
 * The file named by HURRY_FILE holds two int64_t of this machine: the milliseconds that the test
 * wants to have passed, and those that have. Until they are equal, the thread "notifier" hardly
 * sleeps, and each sleep moves its monotonic clock on.
 */
enum {
    WANTED,
    PASSED,
    STEP_MS = 4000, /* the notifier takes five seconds and more for a pause of its node */
    SLEEP_MS = 5,
};

static volatile int64_t *times;
static _Thread_local int is_notifier;

__attribute__((constructor)) static void map_file(void)
{
    const char *path = getenv("HURRY_FILE");
    int fd = path == NULL ? -1 : open(path, O_RDWR | O_CLOEXEC);
    void *at = mmap(NULL, 2 * sizeof *times, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);

    if (fd >= 0) {
        (void)close(fd);
    }
    times = at == MAP_FAILED ? NULL : at;
}

int prctl(int option, ...)
{
    int (*next)(int, ...);
    unsigned long a[4];
    va_list args;

    va_start(args, option);
    for (int i = 0; i < 4; i++) {
        a[i] = va_arg(args, unsigned long);
    }
    va_end(args);
    if (option == PR_SET_NAME) {
        is_notifier = times != NULL && strcmp((const char *)a[0], "notifier") == 0;
    }
    *(void **)&next = dlsym(RTLD_NEXT, "prctl");
    return next(option, a[0], a[1], a[2], a[3]);
}

int poll(struct pollfd *fds, nfds_t n, int ms)
{
    static int (*next)(struct pollfd *, nfds_t, int);

    if (next == NULL) {
        *(void **)&next = dlsym(RTLD_NEXT, "poll");
    }
    if (is_notifier && times[PASSED] < times[WANTED]) {
        times[PASSED] += STEP_MS;
        ms = SLEEP_MS;
    } else if (is_notifier && ms > 100) {
        ms = 100; /* so that it notices the next wish soon */
    }
    return next(fds, n, ms);
}

int clock_gettime(clockid_t id, struct timespec *ts)
{
    static int (*next)(clockid_t, struct timespec *);

    if (next == NULL) {
        *(void **)&next = dlsym(RTLD_NEXT, "clock_gettime");
    }

    const int r = next(id, ts);

    if (r == 0 && is_notifier && id == CLOCK_MONOTONIC) {
        ts->tv_sec += times[PASSED] / 1000;
    }
    return r;
}
