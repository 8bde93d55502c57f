#ifndef STORAGE_STATE_IMAGE_H
#define STORAGE_STATE_IMAGE_H

#include "base/bytes.h"
#include "base/hash.h"
#include "base/instant.h"
#include "storage/db/db.h"
#include "storage/store_backup.h"

/*
 * The file format of a snapshot ("image"): a header, the rows in one zstd frame, and a checksum.
 * Private to storage/.
 *
 * A row consists of a table number, a length, and the column values, each tagged with its SQL type.
 * An integer is stored as the difference to the previous integer in the row; the first one as the
 * difference to the first of the previous row. That makes most of them small and repetitive. Reader
 * and writer both stream, and need memory only for the compressed image and one row.
 *
 * After the rows, a backup may have readable parts, each in a skippable frame (RFC 8878 3.1.2).
 *
 * The sealed part of a backup is such a frame too, and the last one: it has the salt, and then,
 * encrypted, the header for all rows and a second zstd frame. Its authentication tag also covers
 * everything before it. Unsealing puts that header and all frames together.
 *
 * `has_lent_spares` is stored as the Content_Checksum_flag of the first frame (RFC 8878 3.1.1.1.1).
 * The header has no room for it, and this bit keeps the backup readable for older versions.
 */
struct image_header {
    unsigned level;       /* feature level */
    struct bytes cluster; /* its name */
    uint64_t cluster_id;
    uint64_t applied_index, term;
    struct instant cluster_time;
    int64_t wall_offset_ms; /* wall time minus cluster time; from FEATURE_STEADY_TIME on */
    struct instant used_at; /* see store_used_at(); from FEATURE_LAST_USE on */
    struct digest digest;
    bool has_lent_spares; /* see store_pin_note_lent_spares() */
};

/* The number of a kind of skippable frame. */
enum image_part {
    IMAGE_PART_SECRET_NAMES = 1, /* storage/store_missing.h */
    IMAGE_PART_LOANS = 2,        /* see store_pin_add_loans() */
};

/* Finds a readable @part of @image. Returns false if there is none. */
[[nodiscard]] bool image_part(struct bytes image, enum image_part part, struct bytes *ret_content);

struct image_writer;

/* Starts an image with @header. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int image_writer_new(
    struct image_writer **ret_writer, const struct image_header *header);
struct image_writer *image_writer_free(struct image_writer *w);

/* Writes the current row of @s. Trailing NULLs among its last @n_later columns are omitted. Returns
 * 0 or ERR_NOMEM. */
[[nodiscard]] int image_writer_row(
    struct image_writer *w, uint8_t table, struct db *db, enum db_statement s, unsigned n_later);

/* Ends the readable rows, and appends @part, whose content is @head and @body. Returns 0 or
 * ERR_NOMEM. */
[[nodiscard]] int image_writer_part(
    struct image_writer *w, enum image_part part, struct bytes head, struct bytes body);

/* Starts the sealed part: all further rows are encrypted with @key, which must outlive @w. @whole
 * is the header that covers these rows too. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int image_writer_begin_sealed(
    struct image_writer *w, const struct image_header *whole, const struct backup_key *key);

/* Finishes the image. The caller frees *@ret_image. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int image_writer_done(struct image_writer *w, uint8_t **ret_image, size_t *ret_n);

struct image_reader;

enum image_outcome {
    IMAGE_MALFORMED = 1,
    IMAGE_END = 2,
};

/* Verifies the checksum and reads the header, which borrows from @image. Returns 0, ERR_NOMEM,
 * IMAGE_MALFORMED, or ERR_NEWER (logged) if this program does not support its feature level. */
[[nodiscard]] int image_reader_new(
    struct image_reader **ret_reader, struct bytes image, struct image_header *ret_header);
struct image_reader *image_reader_free(struct image_reader *r);

/* Moves to the next row. Returns 0, ERR_NOMEM, IMAGE_END or IMAGE_MALFORMED. */
[[nodiscard]] int image_reader_next(struct image_reader *r, uint8_t *ret_table);

size_t image_reader_row_size(const struct image_reader *r); /* in bytes, uncompressed */

constexpr int IMAGE_VALUES_MAX = 48;

struct image_row {
    unsigned n;

    struct image_value {
        enum db_type type;
        int64_t integer;    /* 0 for another type */
        struct bytes bytes; /* empty for another type; valid until the next row */
    } at[IMAGE_VALUES_MAX];
};

/* Decodes the current row. Its integers are right only if all earlier rows were decoded too.
 * Returns 0 or IMAGE_MALFORMED. */
[[nodiscard]] int image_reader_decode(struct image_reader *r, struct image_row *ret_row);

/* Binds @row to the parameters of @s, whose number must match. The last @n_later may be missing,
 * and are then NULL. Returns 0 or IMAGE_MALFORMED. */
[[nodiscard]] int image_row_bind(
    const struct image_row *row, struct db *db, enum db_statement s, unsigned n_later);

#endif
