#include "replication/peer/frame.h"

#include <endian.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/err.h"
#include "base/reader.h"

/* The bytes of a header before the length. */
static const uint8_t fixed[] = { 'L', 'H', FRAME_VERSION, FRAME_MESSAGE };

constexpr size_t TYPE_AT = 3;
constexpr size_t PATCH_HEADER = 2;

static_assert(sizeof fixed + sizeof(uint32_t) == FRAME_HEADER, "the length ends the header");

void frame_reader_init(struct frame_reader *r, size_t message_max)
{
    *r = (struct frame_reader){ .message_max = message_max };
}

void frame_reader_deinit(struct frame_reader *r)
{
    free(r->buffer);
    patch_bases_deinit(&r->bases);
    *r = (struct frame_reader){};
}

void frame_reader_set_max(struct frame_reader *r, size_t message_max)
{
    r->message_max = message_max;
}

static int resize(struct frame_reader *r, size_t size)
{
    uint8_t *buffer = realloc(r->buffer, size);

    if (buffer == nullptr) {
        return ERR_NOMEM;
    }
    r->buffer = buffer;
    r->size = size;
    return 0;
}

static bool is_authenticated(const struct frame_reader *r)
{
    return r->message_max > FRAME_HANDSHAKE_MAX;
}

int frame_reader_buffer(struct frame_reader *r, uint8_t **ret_at, size_t *ret_n)
{
    size_t least = is_authenticated(r) ? FRAME_READ_MAX : FRAME_READ_MIN;

    r->n -= r->used;
    if (r->used > 0 && r->n > 0) {
        memmove(r->buffer, r->buffer + r->used, r->n);
    }
    r->used = 0;
    if (r->size - r->n < least / 2 || (r->n == 0 && r->size > 4 * least)) {
        int rv = resize(r, r->n + (r->n > least ? r->n : least));

        if (rv != 0) {
            return rv;
        }
    }
    *ret_at = r->buffer + r->n;
    *ret_n = r->size - r->n;
    return 0;
}

void frame_reader_filled(struct frame_reader *r, size_t n)
{
    require(n <= r->size - r->n);
    r->n += n;
}

/* Checks the fixed bytes of a header, as many as have arrived. */
static bool is_garbage(const struct frame_reader *r, struct bytes header)
{
    if (header.n <= TYPE_AT) {
        return memcmp(header.at, fixed, header.n) != 0;
    }

    const uint8_t type = header.at[TYPE_AT];

    return memcmp(header.at, fixed, TYPE_AT) != 0 ||
           !(type == FRAME_MESSAGE || (type == FRAME_BASE && is_authenticated(r)));
}

/* Does what frame_reader_next() does, for the patch at the beginning of @rest. */
static int next_patch(struct frame_reader *r, struct bytes rest, struct bytes *ret_message)
{
    if (rest.n < PATCH_HEADER || rest.n - PATCH_HEADER < rest.at[1]) {
        return FRAME_MORE;
    }

    struct patch p = { .base = (uint8_t)(rest.at[0] - FRAME_PATCH), .n = rest.at[1] };

    memcpy(p.runs, rest.at + PATCH_HEADER, p.n);
    r->used += PATCH_HEADER + p.n;
    *ret_message = patch_apply(&r->bases, &p);
    return ret_message->n > 0 ? 0 : FRAME_GARBAGE;
}

int frame_reader_next(struct frame_reader *r, struct bytes *ret_message)
{
    struct bytes rest = bytes_of(r->buffer + r->used, r->n - r->used);
    struct reader header = reader_of(bytes_slice(rest, 4, 4));
    size_t length = reader_u32(&header);

    if (rest.n == 0) {
        return FRAME_MORE;
    }
    if (rest.at[0] >= FRAME_PATCH && is_authenticated(r)) {
        return next_patch(r, rest, ret_message);
    }
    if (is_garbage(r, rest)) {
        return FRAME_GARBAGE;
    }
    if (header.overrun) {
        return FRAME_MORE;
    }
    if (length > r->message_max) {
        return FRAME_GARBAGE;
    }
    if (rest.n - FRAME_HEADER < length) {
        return FRAME_MORE;
    }
    *ret_message = bytes_slice(rest, FRAME_HEADER, length);
    r->used += FRAME_HEADER + length;
    if (rest.at[TYPE_AT] != FRAME_BASE) {
        return 0;
    }
    return length > 0 ? patch_bases_add(&r->bases, *ret_message) : FRAME_GARBAGE;
}

void frame_write_header(uint8_t out[FRAME_HEADER], size_t message_size)
{
    const uint32_t length = htobe32((uint32_t)message_size);

    require(message_size <= UINT32_MAX);
    memcpy(out, fixed, sizeof fixed);
    memcpy(out + sizeof fixed, &length, sizeof length);
}

size_t frame_shorten(struct patch_bases *bases, uint8_t *frame, size_t n)
{
    const struct bytes message = bytes_of(frame + FRAME_HEADER, n - FRAME_HEADER);
    struct patch p;

    if (!patch_make(bases, message, &p)) {
        frame[TYPE_AT] = patch_bases_add(bases, message) == 0 ? FRAME_BASE : FRAME_MESSAGE;
        return n;
    }
    (void)patch_apply(bases, &p);
    frame[0] = (uint8_t)(FRAME_PATCH + p.base);
    frame[1] = p.n;
    memcpy(frame + PATCH_HEADER, p.runs, p.n);
    return PATCH_HEADER + p.n;
}
