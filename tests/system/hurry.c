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
 * sleeps, and each sleep moves its monotonic clock on. Otherwise that clock stands still, so the
 * moments in which a node recovers from a skip do not add up to an alert.
 */
enum {
    WANTED,
    PASSED,
    STEP_MS = 4000, /* the notifier takes five seconds and more for a pause of its node */
    SLEEP_MS = 5,
    AHEAD_S = 1000000, /* of the real clock, by which its deadlines expire */
};

static volatile int64_t *times;
static _Thread_local int is_notifier;
static _Thread_local int n_cpu_times; /* readings, since it has last dated a count of the pools */
static _Thread_local time_t start_s;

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
    } else if (is_notifier && ms > 250) {
        ms = 250; /* so that it notices the next wish soon */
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

    if (r != 0 || !is_notifier) {
        return r;
    }
    /* It measures each count of the pools, and then dates it for the other threads. */
    if (id == CLOCK_THREAD_CPUTIME_ID) {
        n_cpu_times++;
    } else if (id == CLOCK_MONOTONIC && n_cpu_times >= 2) {
        n_cpu_times = 0;
    } else if (id == CLOCK_MONOTONIC) {
        start_s = start_s == 0 ? ts->tv_sec + AHEAD_S : start_s;
        *ts = (struct timespec){ .tv_sec = start_s + times[PASSED] / 1000 };
    }
    return r;
}
