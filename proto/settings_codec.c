#include "proto/settings_codec.h"

#include <stdlib.h>

#include "base/err.h"
#include "base/own.h"
#include "proto/settings_table.h"

int settings_encode(const struct settings *s, uint8_t **ret_encoded, size_t *ret_n)
{
    struct arena arena;
    struct wire_work w = { .memory = wire_arena(&arena) };
    const ProtobufCMessage *m = nullptr;
    uint8_t *encoded = nullptr;
    size_t n = 0;

    arena_init(&arena);
    m = wire_new(&w, &settings_message, s);
    if (!arena.is_exhausted) {
        n = protobuf_c_message_get_packed_size(m);
        encoded = n > SETTINGS_MAX ? nullptr : malloc(n + 1); /* n may be 0 */
    }
    if (encoded != nullptr) {
        *ret_n = protobuf_c_message_pack(m, encoded);
        *ret_encoded = encoded;
    }
    arena_deinit(&arena);
    return encoded != nullptr ? 0 : n > SETTINGS_MAX ? SETTINGS_TOO_LARGE : ERR_NOMEM;
}

/* Decodes into the zeroed @record. All data is copied into @a, as the protobuf-c message is freed
 * here. */
static int read_message(
    const struct wire_message *m, struct bytes encoded, struct arena *a, void *record)
{
    struct arena scratch;
    ProtobufCAllocator allocator = wire_arena(&scratch);
    struct wire_work w = { .memory = wire_arena(a), .copies = true };
    const ProtobufCMessage *from = nullptr;
    int r = SETTINGS_MALFORMED;

    arena_init(&scratch);
    from = protobuf_c_message_unpack(m->descriptor, &allocator, encoded.n, encoded.at);
    if (from != nullptr) {
        wire_read(&w, m, from, record);
        r = w.is_foreign ? SETTINGS_FOREIGN : w.is_bad ? SETTINGS_MALFORMED : 0;
    }
    if (scratch.is_exhausted || a->is_exhausted) {
        r = ERR_NOMEM;
    }
    arena_deinit(&scratch);
    return r;
}

struct document {
    struct settings_document public; /* must be first: the free function casts it back */
    struct arena arena;
};

int settings_decode(struct bytes encoded, struct settings_document **ret_document)
{
    struct document *doc = nullptr;
    int r = 0;

    if (encoded.n > SETTINGS_MAX) {
        return SETTINGS_MALFORMED;
    }
    doc = calloc(1, sizeof *doc);
    if (doc == nullptr) {
        return ERR_NOMEM;
    }
    arena_init(&doc->arena);
    r = read_message(&settings_message, encoded, &doc->arena, &doc->public.value);
    if (r != 0) {
        (void)settings_document_free(&doc->public);
        return r;
    }
    *ret_document = &doc->public;
    return 0;
}

struct settings_document *settings_document_free(struct settings_document *d)
{
    struct document *doc = (struct document *)d;

    if (doc != nullptr) {
        arena_deinit(&doc->arena);
        free(doc);
    }
    return nullptr;
}

int reservation_encode(const struct reservation *r, struct arena *arena, struct bytes *ret_encoded)
{
    CLEANUP(arena_deinit) struct arena scratch; /* the message is ten times the size of its bytes */

    arena_init(&scratch);

    struct wire_work w = { .memory = wire_arena(&scratch) };
    const ProtobufCMessage *m = wire_new(&w, &reservation_message, r);

    arena->is_exhausted |= scratch.is_exhausted;

    uint8_t *encoded =
        arena->is_exhausted ? nullptr : arena_alloc(arena, protobuf_c_message_get_packed_size(m));

    if (encoded == nullptr) {
        return ERR_NOMEM;
    }
    *ret_encoded = bytes_of(encoded, protobuf_c_message_pack(m, encoded));
    return 0;
}

int reservation_decode(struct bytes encoded, struct arena *arena, struct reservation *ret_value)
{
    struct reservation value = {};
    int r = read_message(&reservation_message, encoded, arena, &value);

    if (r == 0) {
        *ret_value = value;
    }
    return r;
}

bool reservation_next_class(struct bytes *rest, struct bytes *ret_name)
{
    size_t n = 0;

    while (n < rest->n && rest->at[n] != ' ') {
        n++;
    }
    *ret_name = bytes_slice(*rest, 0, n);
    *rest = bytes_slice(*rest, n + 1, rest->n);
    return n > 0;
}
