#include <string.h>

#include "proto/wire.h"

/*
 * Wire, unpack - a short way from octets to the library's message
 *
 * Every node reads every Bind, and the library takes two passes and a copy of each text for that.
 * This takes one pass, but only over what the library itself packs: fields in their order, numbers
 * in their shortest form. It knows no lists. All else is left to the library, and so is each
 * verdict on what is malformed.
 */

uint64_t wire_take_varint(struct reader *r)
{
    uint64_t value = 0;
    uint8_t octet = 0x80;

    for (unsigned i = 0; i < 10 && (octet & 0x80) != 0; i++) {
        octet = reader_u8(r);
        value |= (uint64_t)(octet & 0x7f) << (7 * i);
    }
    return value;
}

/* Takes a number that is at most @max, and in its shortest form. Any other ends @r. */
static uint64_t take_number(struct reader *r, uint64_t max)
{
    const struct bytes from = r->rest;
    const uint64_t value = wire_take_varint(r);
    const size_t n = from.n - r->rest.n;

    r->overrun |= value > max || n > 9 || (n > 1 && from.at[n - 1] == 0);
    return value;
}

static void *unpack(const ProtobufCMessageDescriptor *m, struct bytes encoded, struct arena *a);

static bool take_counted(
    struct reader *r, const ProtobufCFieldDescriptor *d, void *field, struct arena *a)
{
    const struct bytes inside = reader_take(r, take_number(r, INT32_MAX));
    void *part = NULL;

    if (d->type == PROTOBUF_C_TYPE_BYTES) {
        ProtobufCBinaryData *b = field;

        b->len = inside.n;
        memcpy(&b->data, &inside.at, sizeof b->data);
        return inside.n > 0;
    }
    part = unpack(d->descriptor, inside, a);
    memcpy(field, &part, sizeof part);
    return part != NULL;
}

/* Takes a value of wire type @type for @field. False: it is one for the library. */
static bool take_value(
    struct reader *r,
    unsigned type,
    const ProtobufCFieldDescriptor *d,
    void *field,
    struct arena *a)
{
    const ProtobufCType is = d->type;

    if (is == PROTOBUF_C_TYPE_BYTES || is == PROTOBUF_C_TYPE_MESSAGE) {
        return type == PROTOBUF_C_WIRE_TYPE_LENGTH_PREFIXED && take_counted(r, d, field, a);
    }
    if (is == PROTOBUF_C_TYPE_FIXED32) {
        *(uint32_t *)field = __builtin_bswap32(reader_u32(r));
        return type == PROTOBUF_C_WIRE_TYPE_32BIT;
    }
    if (is == PROTOBUF_C_TYPE_FIXED64) {
        *(uint64_t *)field = __builtin_bswap64(reader_u64(r));
        return type == PROTOBUF_C_WIRE_TYPE_64BIT;
    }
    if (is == PROTOBUF_C_TYPE_UINT64) {
        *(uint64_t *)field = take_number(r, UINT64_MAX);
    } else if (is == PROTOBUF_C_TYPE_UINT32 || is == PROTOBUF_C_TYPE_ENUM) {
        *(uint32_t *)field = (uint32_t)take_number(r, UINT32_MAX);
    } else if (is == PROTOBUF_C_TYPE_BOOL) {
        *(protobuf_c_boolean *)field = (protobuf_c_boolean)take_number(r, 1);
    } else {
        return false;
    }
    return type == PROTOBUF_C_WIRE_TYPE_VARINT;
}

/* Notes which field of a `oneof` there is. False: @d is a list, or the second of its `oneof`. */
static bool make_place(const ProtobufCFieldDescriptor *d, uint8_t *message)
{
    uint32_t *which = (void *)(message + d->quantifier_offset);

    if ((d->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) == 0) {
        return d->label == PROTOBUF_C_LABEL_NONE;
    }
    if (*which != 0) {
        return false;
    }
    *which = d->id;
    return true;
}

static void *unpack(const ProtobufCMessageDescriptor *m, struct bytes encoded, struct arena *a)
{
    const ProtobufCFieldDescriptor *d = m->fields, *end = d + m->n_fields; /* by their numbers */
    struct reader r = reader_of(encoded);
    void *message = arena_alloc(a, m->sizeof_message);

    if (a->is_exhausted) {
        return NULL;
    }
    m->message_init(message);
    for (; r.rest.n > 0 && !r.overrun; d++) {
        const uint64_t tag = take_number(&r, UINT32_MAX);

        while (d < end && d->id != tag >> 3) {
            d++;
        }
        if (d == end || !make_place(d, message) ||
            !take_value(&r, tag & 7, d, (uint8_t *)message + d->offset, a)) {
            return NULL;
        }
    }
    return r.overrun ? NULL : message;
}

ProtobufCMessage *wire_unpack_plain(
    const ProtobufCMessageDescriptor *m, struct bytes encoded, struct arena *a)
{
    return unpack(m, arena_copy(a, encoded), a);
}
