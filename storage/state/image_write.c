#include <byteswap.h>
#include <stdlib.h>
#include <string.h>
#include <zstd.h>

#include "base/array.h"
#include "base/check.h"
#include "base/err.h"
#include "base/own.h"
#include "base/writer.h"
#include "proto/level.h"
#include "storage/db/cipher.h"
#include "storage/state/image_form.h"

/* Streaming writer of the snapshot format (image.h). */

constexpr int LEVEL = 1;
constexpr int OUT_FIRST = 1 << 20;

struct image_writer {
    ZSTD_CStream *stream;
    uint8_t *out; /* the image so far */
    size_t n_out, size_out;
    uint8_t *row;
    size_t size_row;
    uint64_t first_integer;       /* of the previous row */
    const struct backup_key *key; /* seals the output from `n_open` on; or nullptr */
    size_t n_open;
    bool has_ended_rows; /* their frame is complete */
};

struct image_writer *image_writer_free(struct image_writer *w)
{
    if (w != nullptr) {
        (void)ZSTD_freeCStream(w->stream);
        free(w->out);
        free(w->row);
        free(w);
    }
    return nullptr;
}

/* Ensures space for @n more bytes of output. */
static int reserve_out(struct image_writer *w, size_t n)
{
    size_t size = w->size_out == 0 ? OUT_FIRST : w->size_out;

    while (size - w->n_out < n) {
        size += size / 2;
    }
    if (size > w->size_out) {
        uint8_t *out = realloc(w->out, size);

        if (out == nullptr) {
            return ERR_NOMEM;
        }
        w->out = out;
        w->size_out = size;
    }
    return 0;
}

static int write_header(struct image_writer *w, const struct image_header *h)
{
    int r = reserve_out(w, IMAGE_HEADER_MAX);

    if (r != 0) {
        return r;
    }

    struct writer to = writer_of(w->out + w->n_out, IMAGE_HEADER_MAX);

    writer_bytes(&to, bytes_of_text(IMAGE_MAGIC));
    writer_u16(&to, IMAGE_FORMAT);
    writer_u16(&to, (uint16_t)h->level);
    writer_u16(&to, (uint16_t)h->cluster.n);
    writer_bytes(&to, h->cluster);
    writer_u64(&to, h->cluster_id);
    writer_u64(&to, h->applied_index);
    writer_u64(&to, h->term);
    writer_u64(&to, (uint64_t)h->cluster_time.ms);
    writer_u64(&to, h->digest.high);
    writer_u64(&to, h->digest.low);
    if (h->level >= LEVEL_OF_STEADY_TIME) {
        writer_u64(&to, (uint64_t)h->wall_offset_ms);
    }
    if (h->level >= LEVEL_OF_LAST_USE) {
        writer_u64(&to, (uint64_t)h->used_at.ms);
    }
    ensure(!to.overrun);
    w->n_out += to.n;
    return 0;
}

int image_writer_new(struct image_writer **ret_writer, const struct image_header *header)
{
    struct image_writer *w = calloc(1, sizeof *w);

    if (w == nullptr) {
        return ERR_NOMEM;
    }
    w->stream = ZSTD_createCStream();
    if (w->stream == nullptr || write_header(w, header) != 0 ||
        ZSTD_isError(ZSTD_CCtx_setParameter(w->stream, ZSTD_c_compressionLevel, LEVEL)) ||
        ZSTD_isError(
            ZSTD_CCtx_setParameter(w->stream, ZSTD_c_checksumFlag, header->has_lent_spares))) {
        (void)image_writer_free(w);
        return ERR_NOMEM;
    }
    *ret_writer = w;
    return 0;
}

/* Appends @input to the zstd frame. ZSTD_e_end also completes the frame. */
static int compress(struct image_writer *w, struct bytes input, ZSTD_EndDirective end)
{
    ZSTD_inBuffer in = { input.at, input.n, 0 };
    size_t left = 0;

    do {
        int r = reserve_out(w, ZSTD_CStreamOutSize());

        if (r != 0) {
            return r;
        }

        ZSTD_outBuffer out = { w->out, w->size_out, w->n_out };

        left = ZSTD_compressStream2(w->stream, &out, &in, end);
        if (ZSTD_isError(left)) {
            return ERR_NOMEM; /* its only possible failure */
        }
        w->n_out = out.pos;
    } while (end == ZSTD_e_continue ? in.pos < in.size : left > 0);
    return 0;
}

/* Writes @difference in zigzag encoding, so that small ones of either sign are short: 0, -1, 1, -2
 * become 0, 1, 2, 3. */
static void write_integer(struct writer *to, uint64_t difference)
{
    uint64_t value = difference << 1 ^ (difference >> 63 != 0 ? UINT64_MAX : 0);
    unsigned n = 0;

    while (n < 8 && value >> (8 * n) != 0) {
        n++;
    }
    writer_u8(to, (uint8_t)(IMAGE_INTEGER << IMAGE_KIND_SHIFT | n));
    for (unsigned i = n; i > 0; i--) {
        writer_u8(to, (uint8_t)(value >> (8 * (i - 1))));
    }
}

static void write_bytes(struct writer *to, enum image_kind kind, struct bytes b)
{
    if (b.n < IMAGE_LONG) {
        writer_u8(to, (uint8_t)((unsigned)kind << IMAGE_KIND_SHIFT | b.n));
    } else {
        writer_u8(to, (uint8_t)((unsigned)kind << IMAGE_KIND_SHIFT | IMAGE_LONG));
        writer_u32(to, (uint32_t)b.n);
    }
    writer_bytes(to, b);
}

/* Fetches the current row of @s, without the trailing NULLs among its last @n_later columns. */
static void fetch_row(struct db *db, enum db_statement s, unsigned n_later, struct image_row *ret)
{
    const int n = db_column_count(db, s);

    require(n <= IMAGE_VALUES_MAX);
    for (int i = 0; i < n; i++) {
        struct image_value *v = &ret->at[i];

        *v = (struct image_value){ .type = db_column_type(db, s, i) };
        if (v->type == DB_INTEGER) {
            v->integer = db_column_integer(db, s, i);
        } else if (v->type != DB_NULL) {
            v->bytes = db_column_bytes(db, s, i);
        }
    }
    for (ret->n = (unsigned)n; n_later > 0 && ret->at[ret->n - 1].type == DB_NULL; n_later--) {
        ret->n--;
    }
}

static size_t row_size_bound(const struct image_row *row)
{
    size_t n = IMAGE_ROW_HEADER;

    FOREACH(v, row->at, row->n) {
        n += IMAGE_VALUE_HEADER + v->bytes.n;
    }
    return n;
}

static void write_columns(struct image_writer *w, struct writer *to, const struct image_row *row)
{
    struct image_integers integers = { .row_before = w->first_integer };

    FOREACH(v, row->at, row->n) {
        switch (v->type) {
        case DB_NULL:
            writer_u8(to, IMAGE_NULL << IMAGE_KIND_SHIFT);
            break;
        case DB_INTEGER:
            write_integer(to, image_difference(&integers, (uint64_t)v->integer));
            break;
        case DB_TEXT:
            write_bytes(to, IMAGE_TEXT, v->bytes);
            break;
        case DB_BLOB:
            write_bytes(to, IMAGE_BLOB, v->bytes);
            break;
        }
    }
    w->first_integer = integers.first;
}

int image_writer_row(
    struct image_writer *w, uint8_t table, struct db *db, enum db_statement s, unsigned n_later)
{
    struct image_row values;

    fetch_row(db, s, n_later, &values);

    const size_t bound = row_size_bound(&values);

    require(bound <= IMAGE_ROW_MAX);
    if (bound > w->size_row) {
        uint8_t *row = realloc(w->row, bound);

        if (row == nullptr) {
            return ERR_NOMEM;
        }
        w->row = row;
        w->size_row = bound;
    }

    struct writer columns = writer_of(w->row + IMAGE_ROW_HEADER, bound - IMAGE_ROW_HEADER);
    struct writer header = writer_of(w->row, IMAGE_ROW_HEADER);

    write_columns(w, &columns, &values);
    ensure(!columns.overrun);
    writer_u8(&header, table);
    writer_u32(&header, (uint32_t)columns.n);
    return compress(w, bytes_of(w->row, IMAGE_ROW_HEADER + columns.n), ZSTD_e_continue);
}

/* Completes the zstd frame of the rows, unless that has been done. */
static int end_rows(struct image_writer *w)
{
    const int r = w->has_ended_rows ? 0 : compress(w, (struct bytes){ .n = 0 }, ZSTD_e_end);

    w->has_ended_rows = true;
    return r;
}

int image_writer_part(
    struct image_writer *w, enum image_part part, struct bytes head, struct bytes body)
{
    const size_t n = head.n + body.n;

    if (end_rows(w) != 0 || reserve_out(w, IMAGE_SEALED_HEADER + n) != 0) {
        return ERR_NOMEM;
    }

    struct writer to = writer_of(w->out + w->n_out, IMAGE_SEALED_HEADER + n);

    writer_u32(&to, image_magic_of(part));
    writer_u32(&to, bswap_32((uint32_t)n));
    writer_bytes(&to, head);
    writer_bytes(&to, body);
    w->n_out += to.n;
    return 0;
}

int image_writer_begin_sealed(
    struct image_writer *w, const struct image_header *whole, const struct backup_key *key)
{
    const int r = end_rows(w);

    w->has_ended_rows = false;
    w->key = key;
    w->n_open = w->n_out;
    return r == 0 ? write_header(w, whole) : r;
}

/* Encrypts the output from `n_open` on, and replaces it by the skippable frame of the sealed
 * part. */
static int seal(struct image_writer *w)
{
    static_assert(sizeof w->key->key == CIPHER_KEY_SIZE, "it is the key of the cipher");

    const struct cipher cipher = { w->key->key, bytes_of(w->out, w->n_open) };
    AUTO_FREE uint8_t *sealed = nullptr;
    size_t n = 0;
    int r = cipher_seal(cipher, bytes_of(w->out + w->n_open, w->n_out - w->n_open), &sealed, &n);
    const size_t n_frame = IMAGE_SEALED_HEADER + BACKUP_SALT_SIZE + n;

    w->n_out = w->n_open;
    if (r != 0) {
        return r;
    }
    r = reserve_out(w, n_frame);
    if (r != 0) {
        return r;
    }

    struct writer to = writer_of(w->out + w->n_out, n_frame);

    writer_u32(&to, IMAGE_SEALED_MAGIC);
    writer_u32(&to, bswap_32((uint32_t)(BACKUP_SALT_SIZE + n)));
    writer_bytes(&to, bytes_of(w->key->salt, BACKUP_SALT_SIZE));
    writer_bytes(&to, bytes_of(sealed, n));
    w->n_out += to.n;
    return 0;
}

int image_writer_done(struct image_writer *w, uint8_t **ret_image, size_t *ret_n)
{
    int r = end_rows(w);

    if (r == 0 && w->key != nullptr) {
        r = seal(w);
    }
    if (r == 0) {
        r = reserve_out(w, IMAGE_CHECKSUM);
    }
    if (r != 0) {
        return r;
    }

    struct writer checksum = writer_of(w->out + w->n_out, IMAGE_CHECKSUM);

    writer_u64(&checksum, hash64(bytes_of(w->out, w->n_out), 0));

    size_t n = w->n_out + IMAGE_CHECKSUM;
    uint8_t *exact = realloc(w->out, n);

    *ret_image = exact == nullptr ? w->out : exact;
    *ret_n = n;
    w->out = nullptr;
    return 0;
}
