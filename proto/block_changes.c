#include "proto/block_changes.h"

#include "base/reader.h"

enum { IS_LABEL = 1, REMOVES = 2 };

static_assert(CLIENT_KEY_MAX <= UINT8_MAX && BLOCK_COMMENT_MAX == UINT8_MAX, "lengths are octets");

void changed_block_write(struct writer *changes, const struct changed_block *change)
{
    writer_u8(changes, (change->is_label ? IS_LABEL : 0) | (change->removes ? REMOVES : 0));
    writer_u8(changes, (uint8_t)change->subject.kind);
    writer_u8(changes, (uint8_t)change->subject.value.n);
    writer_bytes(changes, change->subject.value);
    writer_u8(changes, (uint8_t)change->comment.n);
    writer_bytes(changes, change->comment);
    writer_u64(changes, change->block_id);
    writer_u64(changes, change->expected_version);
}

static bool is_valid(const struct changed_block *c)
{
    const bool is_of_client =
        c->subject.kind == BLOCK_CLIENT_ID || c->subject.kind == BLOCK_HW_ADDRESS;

    return block_subject_is_within_limits(&c->subject) && c->block_id <= BLOCK_ID_MAX &&
           (!c->is_label || (is_of_client && (c->removes || c->comment.n > 0)));
}

bool changed_block_next(struct bytes *rest, struct changed_block *ret_change)
{
    struct reader r = reader_of(*rest);
    const uint8_t flags = reader_u8(&r);
    struct changed_block c = { .is_label = (flags & IS_LABEL) != 0,
                               .removes = (flags & REMOVES) != 0 };

    c.subject.kind = (enum block_kind)reader_u8(&r);
    c.subject.value = reader_take(&r, reader_u8(&r));
    c.comment = reader_take(&r, reader_u8(&r));
    c.block_id = reader_u64(&r);
    c.expected_version = reader_u64(&r);
    if (r.overrun || flags > (IS_LABEL | REMOVES) || !is_valid(&c)) {
        return false;
    }
    *ret_change = c;
    *rest = r.rest;
    return true;
}

struct command changed_block_command(const struct changed_block *change, struct bytes author)
{
    if (change->is_label) {
        return (struct command){
            .kind = COMMAND_LABEL,
            .label = { .subject = change->subject,
                      .text = change->removes ? bytes_of(nullptr, 0) : change->comment,
                      .author = author,
                      .expected_version = change->expected_version },
        };
    }
    if (change->removes) {
        return (struct command){
            .kind = COMMAND_UNBLOCK,
            .unblock = { .subject = change->subject, .expected_version = change->expected_version },
        };
    }
    return (struct command){
        .kind = COMMAND_BLOCK,
        .block = { .subject = change->subject,
                  .comment = change->comment,
                  .author = author,
                  .block_id = change->block_id,
                  .expected_version = change->expected_version },
    };
}
