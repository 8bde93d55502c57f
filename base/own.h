#ifndef BASE_OWN_H
#define BASE_OWN_H

/*
 * Own - scoped release of owned objects
 *
 * `CLEANUP(x_freep) struct x *x = NULL;` frees x when the scope ends, unless it was
 * handed over: `*ret = x; x = NULL;`. Constructors use one `fail:` label instead.
 */
#define CLEANUP(fn) __attribute__((cleanup(fn)))

/* Defines x_freep(), the CLEANUP function that goes with `struct x *x_free(struct x *)`. */
#define DEFINE_FREEP(x)                                                    \
    static inline __attribute__((unused)) void x##_freep(struct x **owned) \
    {                                                                      \
        *owned = x##_free(*owned);                                         \
    }                                                                      \
    struct x

/*
 * Defines x_new() and x_free() of a struct x that is one block of memory. It begins as zeros, and
 * its pages are taken as they are used.
 */
#define DEFINE_BLOCK(x)                      \
    int x##_new(struct x **ret)              \
    {                                        \
        *ret = calloc(1, sizeof **ret);      \
        return *ret == NULL ? ERR_NOMEM : 0; \
    }                                        \
    DEFINE_BLOCK_FREE(x)

/* The same with a `seed`, which keeps strangers from choosing keys that fall into one place. */
#define DEFINE_SEEDED_BLOCK(x)                 \
    int x##_new(struct x **ret, uint64_t seed) \
    {                                          \
        *ret = calloc(1, sizeof **ret);        \
        if (*ret == NULL) {                    \
            return ERR_NOMEM;                  \
        }                                      \
        (*ret)->seed = seed;                   \
        return 0;                              \
    }                                          \
    DEFINE_BLOCK_FREE(x)

#define DEFINE_BLOCK_FREE(x)        \
    struct x *x##_free(struct x *x) \
    {                               \
        free(x);                    \
        return NULL;                \
    }                               \
    struct x

#define ARRAY_LENGTH(a) (sizeof(a) / sizeof((a)[0]))

#endif
