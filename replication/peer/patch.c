#include "replication/peer/patch.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/check.h"
#include "base/err.h"
#include "base/reader.h"

constexpr size_t RUN_HEADER = 2;

void patch_bases_deinit(struct patch_bases *b)
{
    FOREACH(base, b->at, PATCH_BASES) {
        free(base->at);
    }
    *b = (struct patch_bases){};
}

/* Moves base @i to the front, and returns it. */
static struct patch_base *use(struct patch_bases *b, unsigned i)
{
    const struct patch_base used = b->at[i];

    memmove(&b->at[1], &b->at[0], i * sizeof used);
    b->at[0] = used;
    return &b->at[0];
}

int patch_bases_add(struct patch_bases *b, struct bytes message)
{
    require(message.n > 0);

    uint8_t *copy = realloc(b->at[PATCH_BASES - 1].at, message.n);

    if (copy == nullptr) {
        return ERR_NOMEM;
    }
    memcpy(copy, message.at, message.n);
    *use(b, PATCH_BASES - 1) = (struct patch_base){ copy, message.n };
    return 0;
}

/* Adds to @p the runs that turn @old into @message. Returns false if they do not fit. */
static bool add_runs(struct patch *p, const uint8_t *old, struct bytes message)
{
    size_t done = 0;

    for (size_t i = 0; i < message.n; i++) {
        if (old[i] == message.at[i] && i - done < UINT8_MAX) {
            continue;
        }

        size_t n = 0;

        while (i + n < message.n && old[i + n] != message.at[i + n]) {
            n++;
        }
        if (p->n + RUN_HEADER + n > PATCH_MAX) {
            return false;
        }
        p->runs[p->n] = (uint8_t)(i - done);
        p->runs[p->n + 1] = (uint8_t)n;
        memcpy(&p->runs[p->n + RUN_HEADER], &message.at[i], n);
        p->n = (uint8_t)(p->n + RUN_HEADER + n);
        i += n;
        done = i;
    }
    return true;
}

bool patch_make(const struct patch_bases *b, struct bytes message, struct patch *ret_patch)
{
    for (uint8_t i = 0; i < PATCH_BASES; i++) {
        if (b->at[i].n == message.n) {
            *ret_patch = (struct patch){ .base = i };
            return add_runs(ret_patch, b->at[i].at, message) && ret_patch->n < message.n;
        }
    }
    return false;
}

struct bytes patch_apply(struct patch_bases *b, const struct patch *p)
{
    if (p->base >= PATCH_BASES) {
        return (struct bytes){};
    }

    const struct patch_base *base = use(b, p->base);
    struct reader runs = reader_of(bytes_of(p->runs, p->n));

    for (size_t at = 0; runs.rest.n > 0;) {
        at += reader_u8(&runs);

        const struct bytes run = reader_take(&runs, reader_u8(&runs));

        if (runs.overrun || base->n == 0 || at + run.n > base->n) {
            return (struct bytes){};
        }
        memcpy(base->at + at, run.at, run.n);
        at += run.n;
    }
    return bytes_of(base->at, base->n);
}
