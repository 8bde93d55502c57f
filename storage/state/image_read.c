#include <stdlib.h>
#include <string.h>
#include <zstd.h>
#include <zstd_errors.h>

#include "base/err.h"
#include "base/own.h"
#include "base/reader.h"
#include "base/writer.h"
#include "storage/db/cipher.h"
#include "storage/state/image_form.h"
#include "storage/state/levels.h"

/*
 * Streaming reader of the snapshot format (image.h). Treats its input as untrusted.
 *
 * Rows that the schema refuses are repaired when a snapshot is read. That costs a sound snapshot
 * nothing, and also opens those that older versions have made from a damaged database.
 */

constexpr int WINDOW_LOG_MAX = 23; /* a hostile frame may not ask for more than 8 MB */
constexpr int BUFFER_FIRST = 256 * 1024;
constexpr int FRAME_DESCRIPTOR_AT = 4;
constexpr int FRAME_CHECKSUM_FLAG = 1 << 2;

struct image_reader {
    ZSTD_DStream *stream;
    ZSTD_inBuffer in;
    uint8_t *buffer; /* decompressed and not read yet: [at, end) */
    size_t at, end, size;
    bool has_ended; /* the last zstd frame */
    struct bytes row;
    uint64_t first_integer; /* of the previous row */
};

struct image_reader *image_reader_free(struct image_reader *r)
{
    if (r != nullptr) {
        (void)ZSTD_freeDStream(r->stream);
        free(r->buffer);
        free(r);
    }
    return nullptr;
}

/* Reads the header, and sets *@ret_rows to the zstd frame after it. Returns 0, IMAGE_MALFORMED or
 * ERR_NEWER. */
static int read_header(struct bytes image, struct image_header *ret_header, struct bytes *ret_rows)
{
    struct reader r = reader_of(image);
    bool is_ours = bytes_equal(reader_take(&r, sizeof IMAGE_MAGIC - 1), bytes_of_text(IMAGE_MAGIC));
    uint16_t format = reader_u16(&r);
    struct image_header h = { .level = format > 1 ? reader_u16(&r) : LEVEL_FIRST };

    if (is_ours && !r.overrun && (format > IMAGE_FORMAT || h.level > level_highest())) {
        return levels_refuse(h.level);
    }
    h.cluster = reader_take(&r, reader_u16(&r));

    h.cluster_id = reader_u64(&r);
    h.applied_index = reader_u64(&r);
    h.term = reader_u64(&r);
    h.cluster_time.ms = (int64_t)reader_u64(&r);
    h.digest.high = reader_u64(&r);
    h.digest.low = reader_u64(&r);
    h.wall_offset_ms = h.level >= LEVEL_OF_STEADY_TIME ? (int64_t)reader_u64(&r) : 0;
    h.used_at.ms = h.level >= LEVEL_OF_LAST_USE ? (int64_t)reader_u64(&r) : 0;
    if (!is_ours || r.overrun || format == 0 || h.cluster_time.ms < 0 || h.used_at.ms < 0) {
        return IMAGE_MALFORMED;
    }
    h.has_lent_spares = r.rest.n > FRAME_DESCRIPTOR_AT &&
                        (r.rest.at[FRAME_DESCRIPTOR_AT] & FRAME_CHECKSUM_FLAG) != 0;
    *ret_header = h;
    *ret_rows = r.rest;
    return 0;
}

static bool checksum_is_right(struct bytes image)
{
    if (image.n < IMAGE_CHECKSUM) {
        return false;
    }

    size_t n = image.n - IMAGE_CHECKSUM;
    struct reader r = reader_of(bytes_slice(image, n, IMAGE_CHECKSUM));

    return reader_u64(&r) == hash64(bytes_of(image.at, n), 0);
}

int image_reader_new(
    struct image_reader **ret_reader, struct bytes image, struct image_header *ret_header)
{
    struct image_header header;
    struct bytes rows = {};
    int rv = checksum_is_right(image)
                 ? read_header(bytes_slice(image, 0, image.n - IMAGE_CHECKSUM), &header, &rows)
                 : IMAGE_MALFORMED;

    if (rv != 0) {
        return rv;
    }

    struct image_reader *r = calloc(1, sizeof *r);

    if (r == nullptr) {
        return ERR_NOMEM;
    }
    r->stream = ZSTD_createDStream();
    r->buffer = malloc(BUFFER_FIRST);
    r->size = BUFFER_FIRST;
    r->in = (ZSTD_inBuffer){ rows.at, rows.n, 0 };
    if (r->stream == nullptr || r->buffer == nullptr ||
        ZSTD_isError(ZSTD_DCtx_setParameter(r->stream, ZSTD_d_windowLogMax, WINDOW_LOG_MAX))) {
        (void)image_reader_free(r);
        return ERR_NOMEM;
    }
    *ret_reader = r;
    *ret_header = header;
    return 0;
}

/* Moves the unread data to the front of the buffer, and grows that to at least @n bytes. */
static int reserve(struct image_reader *r, size_t n)
{
    memmove(r->buffer, r->buffer + r->at, r->end - r->at);
    r->end -= r->at;
    r->at = 0;
    if (n > r->size) {
        uint8_t *buffer = realloc(r->buffer, n);

        if (buffer == nullptr) {
            return ERR_NOMEM;
        }
        r->buffer = buffer;
        r->size = n;
    }
    return 0;
}

/* Decompresses until @n bytes can be read, or the frame ends. */
static int fill(struct image_reader *r, size_t n)
{
    int err = r->end - r->at < n ? reserve(r, n) : 0;

    while (err == 0 && r->end - r->at < n && !r->has_ended) {
        ZSTD_outBuffer out = { r->buffer, r->size, r->end };
        size_t before = r->in.pos;
        size_t left = ZSTD_decompressStream(r->stream, &out, &r->in);

        if (ZSTD_getErrorCode(left) == ZSTD_error_memory_allocation) {
            return ERR_NOMEM;
        }
        if (ZSTD_isError(left) || (left > 0 && r->in.pos == before && out.pos == r->end)) {
            return IMAGE_MALFORMED; /* not zstd, or cut off */
        }
        r->end = out.pos;
        r->has_ended = left == 0 && r->in.pos == r->in.size;
    }
    return err;
}

int image_reader_next(struct image_reader *r, uint8_t *ret_table)
{
    int err = fill(r, IMAGE_ROW_HEADER);

    if (err != 0) {
        return err;
    }
    if (r->at == r->end && r->has_ended) {
        return IMAGE_END;
    }

    struct reader header = reader_of(bytes_of(r->buffer + r->at, r->end - r->at));
    uint8_t table = reader_u8(&header);
    uint32_t n = reader_u32(&header);

    if (header.overrun || n > IMAGE_ROW_MAX) {
        return IMAGE_MALFORMED;
    }
    r->at += IMAGE_ROW_HEADER;
    err = fill(r, n);
    if (err != 0) {
        return err;
    }
    if (r->end - r->at < n) {
        return IMAGE_MALFORMED;
    }
    r->row = bytes_of(r->buffer + r->at, n);
    r->at += n;
    *ret_table = table;
    return 0;
}

size_t image_reader_row_size(const struct image_reader *r)
{
    return r->row.n;
}

/* Reads a zigzag-encoded difference of @n bytes. */
static uint64_t read_integer(struct reader *from, unsigned n)
{
    uint64_t value = 0;

    for (unsigned i = 0; i < n; i++) {
        value = value << 8 | reader_u8(from);
    }
    return value >> 1 ^ ((value & 1) != 0 ? UINT64_MAX : 0);
}

/* Reads the next value of a row. Returns false if it is malformed. */
static bool read_value(
    struct reader *from, struct image_integers *integers, struct image_value *ret)
{
    uint8_t first = reader_u8(from);
    uint32_t n = first & IMAGE_LONG;
    enum image_kind kind = (enum image_kind)(first >> IMAGE_KIND_SHIFT);

    *ret = (struct image_value){ .type = DB_NULL };
    switch (kind) {
    case IMAGE_NULL:
        return n == 0;
    case IMAGE_INTEGER:
        ret->type = DB_INTEGER;
        ret->integer = (int64_t)(image_base(integers) + read_integer(from, n));
        image_remember(integers, (uint64_t)ret->integer);
        return n <= 8;
    case IMAGE_BLOB:
    case IMAGE_TEXT:
        ret->type = kind == IMAGE_BLOB ? DB_BLOB : DB_TEXT;
        ret->bytes = reader_take(from, n == IMAGE_LONG ? reader_u32(from) : n);
        return true;
    }
    return false;
}

int image_reader_decode(struct image_reader *r, struct image_row *ret_row)
{
    struct reader from = reader_of(r->row);
    struct image_integers integers = { .row_before = r->first_integer };

    for (ret_row->n = 0; from.rest.n > 0; ret_row->n++) {
        if (ret_row->n == IMAGE_VALUES_MAX ||
            !read_value(&from, &integers, &ret_row->at[ret_row->n]) || from.overrun) {
            return IMAGE_MALFORMED;
        }
    }
    r->first_integer = integers.first;
    return 0;
}

int image_row_bind(
    const struct image_row *row, struct db *db, enum db_statement s, unsigned n_later)
{
    const unsigned n = (unsigned)db_parameter_count(db, s);

    if (row->n > n || row->n + n_later < n) {
        return IMAGE_MALFORMED;
    }
    for (unsigned i = 0; i < n; i++) {
        const int at = (int)i + 1;
        const enum db_type type = i < row->n ? row->at[i].type : DB_NULL;

        switch (type) {
        case DB_NULL:
            db_bind_null(db, s, at);
            break;
        case DB_INTEGER:
            db_bind_integer(db, s, at, row->at[i].integer);
            break;
        case DB_BLOB:
            db_bind_blob(db, s, at, row->at[i].bytes);
            break;
        case DB_TEXT:
            db_bind_text(db, s, at, row->at[i].bytes);
            break;
        }
    }
    return 0;
}

/* ---- The parts of a backup */

struct parts {
    size_t n_header;
    struct bytes rows; /* all frames before the one that was found */
    struct bytes salt, sealed;
};

/* Finds the skippable frame with @magic. Returns false if @image has none. */
static bool find_frame(
    struct bytes image, uint32_t magic, struct parts *ret, struct bytes *ret_content)
{
    struct image_header header;
    struct bytes frames = {};

    if (image.n < IMAGE_CHECKSUM ||
        read_header(bytes_slice(image, 0, image.n - IMAGE_CHECKSUM), &header, &frames) != 0) {
        return false;
    }
    ret->n_header = image.n - IMAGE_CHECKSUM - frames.n;
    for (struct reader from = reader_of(frames); from.rest.n > 0;) {
        const size_t n = ZSTD_findFrameCompressedSize(from.rest.at, from.rest.n);

        if (ZSTD_isError(n) || n > from.rest.n) {
            return false;
        }
        ret->rows = bytes_slice(frames, 0, frames.n - from.rest.n);

        struct reader frame = reader_of(reader_take(&from, n));

        if (reader_u32(&frame) == magic) {
            (void)reader_u32(&frame); /* its length */
            *ret_content = frame.rest;
            return true;
        }
    }
    return false;
}

bool image_part(struct bytes image, enum image_part part, struct bytes *ret_content)
{
    struct parts unused;

    return find_frame(image, image_magic_of(part), &unused, ret_content);
}

struct backup_loans store_backup_loans(struct bytes image)
{
    struct bytes content = {};

    (void)image_part(image, IMAGE_PART_LOANS, &content);

    struct reader from = reader_of(content);
    const uint32_t node = reader_u32(&from);

    return (struct backup_loans){ node, from.overrun ? bytes_of_text("") : from.rest };
}

/* Finds the salt and the encrypted content of the sealed part. Returns false if @image has none. */
static bool split(struct bytes image, struct parts *ret)
{
    struct bytes content;

    if (!find_frame(image, IMAGE_SEALED_MAGIC, ret, &content)) {
        return false;
    }

    struct reader from = reader_of(content);

    ret->salt = reader_take(&from, BACKUP_SALT_SIZE);
    ret->sealed = from.rest;
    return !from.overrun;
}

bool store_backup_is_sealed(struct bytes image, struct backup_key *ret_key)
{
    struct parts parts;

    if (!split(image, &parts)) {
        return false;
    }
    memcpy(ret_key->salt, parts.salt.at, sizeof ret_key->salt);
    return true;
}

/* Builds an unsealed image from the readable frames in @parts and the decrypted @text, which is a
 * header and a frame. Returns 0, ERR_NOMEM or ERR_CORRUPT. */
static int join(const struct parts *parts, struct bytes text, uint8_t **ret_image, size_t *ret_n)
{
    if (text.n < parts->n_header) {
        return ERR_CORRUPT;
    }

    const size_t n = text.n + parts->rows.n + IMAGE_CHECKSUM;
    uint8_t *image = malloc(n);

    if (image == nullptr) {
        return ERR_NOMEM;
    }

    struct writer to = writer_of(image, n);

    writer_bytes(&to, bytes_of(text.at, parts->n_header));
    writer_bytes(&to, parts->rows);
    writer_bytes(&to, bytes_slice(text, parts->n_header, text.n - parts->n_header));
    writer_u64(&to, hash64(bytes_of(image, to.n), 0));
    *ret_image = image;
    *ret_n = n;
    return 0;
}

int store_backup_unseal(
    struct bytes image, const struct backup_key *key, uint8_t **ret_image, size_t *ret_n)
{
    struct parts parts;
    AUTO_FREE uint8_t *text = nullptr;
    size_t n = 0;

    if (!split(image, &parts)) {
        return ERR_CORRUPT;
    }

    const struct cipher cipher = { key->key, bytes_of(image.at, parts.n_header + parts.rows.n) };
    const int r = cipher_unseal(cipher, parts.sealed, &text, &n);

    if (r != 0) {
        return r == CIPHER_REFUSED ? STORE_WRONG_KEY : r;
    }
    return join(&parts, bytes_of(text, n), ret_image, ret_n);
}
