#ifndef STORAGE_STATE_IMAGE_FORM_H
#define STORAGE_STATE_IMAGE_FORM_H

#include "proto/command.h"
#include "proto/peer.h"
#include "storage/state/image.h"

/*
 * Constants of the snapshot format, private to its writer and reader. Numbers are big-endian. Every
 * future format must also start with the magic, the format number and the feature level, so that
 * older versions can recognize it. Format 1 had no feature level.
 */
#define IMAGE_MAGIC "leaseimg"

constexpr int IMAGE_FORMAT = 2;
constexpr int IMAGE_HEADER_MAX = 8 + 2 + 2 + 2 + CLUSTER_NAME_MAX + 8 * 8;
constexpr int IMAGE_CHECKSUM = 8;
constexpr int IMAGE_SEALED_MAGIC = 0x502a4d18; /* of zstd's first kind of skippable frame */
constexpr int IMAGE_PART_SHIFT = 24;           /* an enum image_part is added to its first byte */
constexpr int IMAGE_SEALED_HEADER = 8;         /* that, and a little-endian length */
constexpr int IMAGE_ROW_HEADER = 5;            /* table number, length of what follows */
/* the longest header of a value: kind and length, or a whole integer */
constexpr int IMAGE_VALUE_HEADER = 9;
constexpr int IMAGE_ROW_MAX = SETTINGS_MAX + 4096;
/* a value's first octet: two bits of kind, six bits of length */
constexpr int IMAGE_KIND_SHIFT = 6;
constexpr int IMAGE_LONG = 63; /* escape: the length follows in 4 bytes */

enum image_kind {
    IMAGE_NULL = 0,
    IMAGE_INTEGER = 1,
    IMAGE_BLOB = 2,
    IMAGE_TEXT = 3,
};

static inline uint32_t image_magic_of(enum image_part part)
{
    return IMAGE_SEALED_MAGIC + ((uint32_t)part << IMAGE_PART_SHIFT);
}

/* State of the delta encoding of integers. */
struct image_integers {
    uint64_t row_before; /* the first integer of the previous row */
    uint64_t previous, first;
    bool has_any;
};

/* Returns the value to which the next integer of the row is relative. */
static inline uint64_t image_base(const struct image_integers *i)
{
    return i->has_any ? i->previous : i->row_before;
}

static inline void image_remember(struct image_integers *i, uint64_t value)
{
    i->first = i->has_any ? i->first : value;
    i->previous = value;
    i->has_any = true;
}

/* Returns what is stored for the integer @value, and advances @i. */
static inline uint64_t image_difference(struct image_integers *i, uint64_t value)
{
    uint64_t difference = value - image_base(i);

    image_remember(i, value);
    return difference;
}

#endif
