#ifndef REPLICATION_PEER_PATCH_H
#define REPLICATION_PEER_PATCH_H

#include "base/bytes.h"

/*
 * Expresses a message as a patch to a recent one of the same length. A heartbeat repeats the last
 * one, and a status differs from it only in a few clocks. Pure: no sockets.
 *
 * Both ends of a connection keep the same few messages, the most recently used first. A patch is a
 * list of runs {u8 bytes to skip, u8 bytes to replace, the new bytes}. A compressor would need more
 * than that for its own headers, and far more memory.
 */
constexpr int PATCH_BASES = 4;
constexpr int PATCH_MAX = UINT8_MAX;

/* The messages that patches refer to. All zero: there are none. */
struct patch_bases {
    struct patch_base {
        uint8_t *at;
        size_t n; /* 0: unused */
    } at[PATCH_BASES];
};

struct patch {
    uint8_t base; /* its place among the bases */
    uint8_t n;
    uint8_t runs[PATCH_MAX];
};

void patch_bases_deinit(struct patch_bases *b);

/* Keeps a copy of @message, which is not empty, in place of the least recently used one. Returns 0
 * or ERR_NOMEM, which changes nothing. */
[[nodiscard]] int patch_bases_add(struct patch_bases *b, struct bytes message);

/* Gets the patch that turns a base into @message. Returns false if no base is similar enough. */
[[nodiscard]] bool patch_make(
    const struct patch_bases *b, struct bytes message, struct patch *ret_patch);

/* Changes the base of @p, and returns it. It is valid until the next change of @b. Returns no bytes
 * if @p does not fit its base. */
struct bytes patch_apply(struct patch_bases *b, const struct patch *p);

#endif
