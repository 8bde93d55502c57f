#include "server/manage/admin/acts/shown.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

constexpr int REMEMBERED = 8;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* guards the next two */
static struct shown runs[REMEMBERED];
static unsigned oldest;

static int compare(const void *a, const void *b)
{
    const uint64_t *one = a, *other = b;

    return (*one > *other) - (*one < *other);
}

void shown_remember(uint64_t etag, uint64_t *hashes_take, size_t n)
{
    if (hashes_take == nullptr) {
        return;
    }
    qsort(hashes_take, n, sizeof *hashes_take, compare);
    (void)pthread_mutex_lock(&lock);
    free(runs[oldest].hashes);
    runs[oldest] = (struct shown){ etag, hashes_take, n };
    oldest = (oldest + 1) % REMEMBERED;
    (void)pthread_mutex_unlock(&lock);
}

bool shown_recall(uint64_t etag, struct shown *ret_copy)
{
    *ret_copy = (struct shown){ .etag = etag };
    (void)pthread_mutex_lock(&lock);
    for (unsigned i = 0; i < REMEMBERED && ret_copy->hashes == nullptr; i++) {
        if (runs[i].hashes == nullptr || runs[i].etag != etag) {
            continue;
        }
        ret_copy->n = runs[i].n;
        ret_copy->hashes = calloc(runs[i].n + 1, sizeof *ret_copy->hashes);
        if (ret_copy->hashes != nullptr) {
            memcpy(ret_copy->hashes, runs[i].hashes, runs[i].n * sizeof *ret_copy->hashes);
        }
    }
    (void)pthread_mutex_unlock(&lock);
    return ret_copy->hashes != nullptr;
}

bool shown_has(const struct shown *s, uint64_t hash)
{
    return bsearch(&hash, s->hashes, s->n, sizeof *s->hashes, compare) != nullptr;
}
