#include "proto/command_codec.h"

#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/err.h"
#include "base/reader.h"
#include "base/writer.h"
#include "proto/command.pb-c.h"
#include "proto/command_table.h"
#include "proto/level.h"

/* The framing of a log entry. */
enum {
    ENTRY_FORMAT = 1,
    ENTRY_HEADER = 8,
    ENTRY_ALIGN = 8,
};

/* Returns true for the kinds that may exceed COMMAND_ENCODED_MAX. */
static bool is_long(enum command_kind kind)
{
    return kind == COMMAND_PUT_SETTINGS || kind == COMMAND_PUT_RESERVATIONS ||
           kind == COMMAND_ADD_RESERVATIONS || kind == COMMAND_CHANGE_SECRETS ||
           kind == COMMAND_PUT_BLOCKS;
}

static bool has_valid_author(const struct command *c)
{
    return c->author.n <= AUTHOR_MAX && c->import_file.n <= IMPORT_FILE_NAME_MAX &&
           (c->token.n == 0 || c->token.n == CLUSTER_TOKEN_HASH_SIZE) && c->part_of <= INT64_MAX &&
           c->undoes <= INT64_MAX &&
           (c->author.n > 0 || (c->n_imported == 0 && c->import_file.n == 0));
}

/* --- encoding --- */

constexpr int LONGEST_LIST =
    TEND_HOLDS_MAX * (sizeof(Leasehold__V1__TendedHold) + sizeof(max_align_t));

static_assert(BATCH_COMMANDS_MAX * sizeof(ProtobufCBinaryData) <= LONGEST_LIST, "a batch fits");

/* Stack memory for the protobuf-c message of one encode call, which borrows the caller's bytes. */
struct encoding {
    Leasehold__V1__Command command;
    struct wire_buffer buffer;
    max_align_t memory[(LONGEST_LIST + 1024) / sizeof(max_align_t)];
};

static struct wire_work work_in(struct encoding *m)
{
    m->buffer = (struct wire_buffer){ (uint8_t *)m->memory, sizeof m->memory };
    return (struct wire_work){ .memory = wire_buffer(&m->buffer) };
}

/* Builds the protobuf-c message of @c. Returns false if @c is outside its limits. */
static bool make_command(const struct command *c, struct encoding *m)
{
    const struct wire_body *body = &command_bodies[(unsigned)c->kind % COMMAND_BODIES];
    struct wire_work w = work_in(m);

    m->command = (Leasehold__V1__Command)LEASEHOLD__V1__COMMAND__INIT;
    m->command.origin = c->origin;
    m->command.boot_id = c->boot_id;
    m->command.sequence = c->sequence;
    m->command.author = (ProtobufCBinaryData){ c->author.n, (uint8_t *)(uintptr_t)c->author.at };
    m->command.imported = c->n_imported;
    m->command.import_file =
        (ProtobufCBinaryData){ c->import_file.n, (uint8_t *)(uintptr_t)c->import_file.at };
    m->command.token = (ProtobufCBinaryData){ c->token.n, (uint8_t *)(uintptr_t)c->token.at };
    m->command.part_of = c->part_of;
    m->command.undoes = c->undoes;
    m->command.body_case = (Leasehold__V1__Command__BodyCase)body->number;
    if (body->number != 0) { /* all members of the union share one address */
        m->command.bind = (void *)wire_new(&w, &body->message, &c->bind);
    }
    return c->origin != 0 && c->boot_id != 0 && c->sequence != 0 && body->number != 0 &&
           !w.is_bad && has_valid_author(c);
}

bool command_is_within_limits(const struct command *c)
{
    struct encoding m;

    return make_command(c, &m);
}

size_t command_encoded_size(const struct command *c)
{
    struct encoding m;

    return make_command(c, &m) ? leasehold__v1__command__get_packed_size(&m.command) : 0;
}

size_t command_encode(const struct command *c, uint8_t *out)
{
    struct encoding m;

    return make_command(c, &m) ? leasehold__v1__command__pack(&m.command, out) : 0;
}

/* Packs short commands on the stack, because computing the size first would double the time. */
int command_encode_new(const struct command *c, uint8_t **ret_encoded, size_t *ret_n)
{
    uint8_t small[COMMAND_ENCODED_MAX];
    bool is_small = !is_long(c->kind);
    size_t n = is_small ? command_encode(c, small) : command_encoded_size(c);
    uint8_t *encoded = n == 0 ? nullptr : malloc(n);

    if (encoded == nullptr) {
        return n == 0 ? COMMAND_MALFORMED : ERR_NOMEM;
    }
    if (is_small) {
        memcpy(encoded, small, n);
    } else {
        (void)command_encode(c, encoded);
    }
    *ret_encoded = encoded;
    *ret_n = n;
    return 0;
}

static ProtobufCMessage *make_batch(const struct batch *b, struct encoding *m)
{
    struct wire_work w = work_in(m);
    ProtobufCMessage *made = wire_new(&w, &batch_message, b);

    require(!w.is_bad);
    return made;
}

static size_t padded(size_t n)
{
    return (ENTRY_HEADER + n + ENTRY_ALIGN - 1) / ENTRY_ALIGN * ENTRY_ALIGN;
}

size_t batch_encoded_size(const struct batch *b)
{
    struct encoding m;

    return padded(protobuf_c_message_get_packed_size(make_batch(b, &m)));
}

size_t batch_encode(const struct batch *b, uint8_t *out)
{
    struct encoding m;
    size_t n = protobuf_c_message_pack(make_batch(b, &m), out + ENTRY_HEADER);
    struct writer header = writer_of(out, ENTRY_HEADER);

    ensure(n <= SETTINGS_ENCODED_MAX);
    writer_u16(&header, ENTRY_FORMAT);
    writer_u16(&header, 0);
    writer_u32(&header, (uint32_t)n);
    memset(out + ENTRY_HEADER + n, 0, padded(n) - ENTRY_HEADER - n);
    return padded(n);
}

/* --- decoding --- */

struct command_decoder {
    struct arena batch, command; /* memory of the last decoded batch and command */
};

/* Returns 0, ERR_NOMEM or the command_decode_outcome for the message that @w has read. */
static int outcome_of(const struct wire_work *w, const struct arena *a)
{
    return a->is_exhausted ? ERR_NOMEM
           : w->is_foreign ? COMMAND_FOREIGN
           : w->is_bad     ? COMMAND_MALFORMED
                           : 0;
}

int command_decode(struct command_decoder *d, struct bytes encoded, struct command *ret_command)
{
    struct wire_work w = { .memory = wire_arena(&d->command) };
    const Leasehold__V1__Command *m = nullptr;
    struct command c;
    int r = 0;

    arena_reset(&d->command);
    if (encoded.n > SETTINGS_ENCODED_MAX) {
        return COMMAND_MALFORMED;
    }
    m = leasehold__v1__command__unpack(&w.memory, encoded.n, encoded.at);
    if (m == nullptr) {
        return d->command.is_exhausted ? ERR_NOMEM : COMMAND_MALFORMED;
    }
    c.origin = m->origin;
    c.boot_id = m->boot_id;
    c.sequence = m->sequence;
    c.author = bytes_of(m->author.data, m->author.len);
    c.n_imported = m->imported;
    c.import_file = bytes_of(m->import_file.data, m->import_file.len);
    c.token = bytes_of(m->token.data, m->token.len);
    c.part_of = m->part_of;
    c.undoes = m->undoes;
    c.kind = (enum command_kind)wire_which(command_bodies, COMMAND_BODIES, m->body_case);
    w.is_foreign = m->base.n_unknown_fields > 0;
    w.is_bad = c.kind == 0 || c.origin == 0 || c.boot_id == 0 || c.sequence == 0 ||
               !has_valid_author(&c) || (encoded.n > COMMAND_ENCODED_MAX && !is_long(c.kind));
    if (c.kind != 0) { /* all members of the union share one address */
        wire_read(&w, &command_bodies[c.kind].message, &m->bind->base, &c.bind);
    }
    if (c.kind == COMMAND_PUT_NODE && c.put_node.level == 0) {
        c.put_node.level = LEVEL_FIRST; /* from a version without feature levels */
    }
    r = outcome_of(&w, &d->command);
    if (r == 0 && command_carried_level(&c) == LEVEL_UNKNOWN) {
        r = COMMAND_FOREIGN;
    }
    if (r == 0) {
        *ret_command = c;
    }
    return r;
}

/* Strips the header and padding of a log entry. Returns 0 or a command_decode_outcome. */
static int unframe(struct bytes entry, struct bytes *ret_message)
{
    struct reader r = reader_of(entry);
    unsigned format = reader_u16(&r);
    unsigned zero = reader_u16(&r);
    uint32_t n = reader_u32(&r);
    struct bytes message = reader_take(&r, n);

    if (entry.n >= ENTRY_HEADER && format > ENTRY_FORMAT) {
        return COMMAND_FOREIGN;
    }
    if (r.overrun || format != ENTRY_FORMAT || zero != 0 || r.rest.n >= ENTRY_ALIGN ||
        n > SETTINGS_ENCODED_MAX) {
        return COMMAND_MALFORMED;
    }
    *ret_message = message;
    return 0;
}

int batch_decode(struct command_decoder *d, struct bytes encoded, struct batch *ret_batch)
{
    struct wire_work w = { .memory = wire_arena(&d->batch) };
    const ProtobufCMessage *m = nullptr;
    struct batch b = {};
    struct bytes message;
    int r = unframe(encoded, &message);

    arena_reset(&d->batch);
    if (r != 0) {
        return r;
    }
    m = protobuf_c_message_unpack(batch_message.descriptor, &w.memory, message.n, message.at);
    if (m == nullptr) {
        return d->batch.is_exhausted ? ERR_NOMEM : COMMAND_MALFORMED;
    }
    wire_read(&w, &batch_message, m, &b);
    w.is_bad |= message.n > BATCH_ENCODED_MAX && b.n_commands != 1;
    r = outcome_of(&w, &d->batch);
    if (r == 0) {
        *ret_batch = b;
    }
    return r;
}

int command_decoder_new(struct command_decoder **ret_decoder)
{
    struct command_decoder *d = malloc(sizeof *d);

    if (d == nullptr) {
        return ERR_NOMEM;
    }
    arena_init(&d->batch);
    arena_init(&d->command);
    *ret_decoder = d;
    return 0;
}

struct command_decoder *command_decoder_free(struct command_decoder *d)
{
    if (d != nullptr) {
        arena_deinit(&d->command);
        arena_deinit(&d->batch);
        free(d);
    }
    return nullptr;
}
