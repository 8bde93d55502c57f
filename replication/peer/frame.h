#ifndef REPLICATION_PEER_FRAME_H
#define REPLICATION_PEER_FRAME_H

#include "base/bytes.h"
#include "replication/peer/patch.h"

/*
 * Framing of peer messages on the TCP stream: the header {"LH", u8 version, u8 type, u32 length},
 * then the message. Pure: no sockets.
 *
 * An authenticated peer may also send a message as a patch (patch.h). That frame is {u8 FRAME_PATCH
 * + base, u8 length}, and the runs.
 *
 * The reader's buffer grows with the bytes received, never with the length that a header announces.
 */
constexpr int FRAME_HEADER = 8;
constexpr int FRAME_VERSION = 1;
constexpr int FRAME_MESSAGE = 1; /* a type: an encoded PeerMessage */
constexpr int FRAME_BASE = 2;    /* the other type: the same, to be kept as a base of patches */
constexpr int FRAME_PATCH = 0x80;
constexpr int FRAME_HANDSHAKE_MAX = 512;  /* longest message before the peer is authenticated */
constexpr int FRAME_READ_MIN = 4 * 1024;  /* buffer for one read before authentication */
constexpr int FRAME_READ_MAX = 64 * 1024; /* the same after authentication */

struct frame_reader {
    uint8_t *buffer;
    size_t size, n; /* the buffer's size, and the bytes in it */
    size_t used;    /* of those, already returned as frames */
    size_t message_max;
    struct patch_bases bases;
};

enum frame_outcome {
    FRAME_MORE = 1,    /* no complete frame yet */
    FRAME_GARBAGE = 2, /* bad header, or longer than message_max: close the connection */
};

void frame_reader_init(struct frame_reader *r, size_t message_max);
void frame_reader_deinit(struct frame_reader *r);

/* Changes the limit of a message's length, once the peer is authenticated. */
void frame_reader_set_max(struct frame_reader *r, size_t message_max);

/* Returns the buffer for the next read in @ret_at and @ret_n, which invalidates all messages
 * returned before. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int frame_reader_buffer(struct frame_reader *r, uint8_t **ret_at, size_t *ret_n);

/* Records that @n bytes were read into the buffer. */
void frame_reader_filled(struct frame_reader *r, size_t n);

/* Gets the next message, which is valid until the next call. Returns 0, ERR_NOMEM or a
 * frame_outcome. */
[[nodiscard]] int frame_reader_next(struct frame_reader *r, struct bytes *ret_message);

void frame_write_header(uint8_t out[FRAME_HEADER], size_t message_size);

/* Rewrites the @n bytes of @frame as a patch to one of @bases, or else makes its message a base.
 * Returns its new length. The frame must then be sent. */
size_t frame_shorten(struct patch_bases *bases, uint8_t *frame, size_t n);

#endif
