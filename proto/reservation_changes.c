#include "proto/reservation_changes.h"

#include "base/reader.h"

enum form { FORM_ROW, FORM_EDIT, FORM_ADDITION };

void changed_reservation_write(struct writer *changes, const struct changed_reservation *change)
{
    if (!change->is_in_settings && change->expected_version == 0 && change->value.subnet_id == 0) {
        writer_u8(changes, FORM_ADDITION);
        writer_u64(changes, change->id);
        writer_u16(changes, (uint16_t)change->value.encoded.n);
        writer_bytes(changes, change->value.encoded);
        return;
    }
    writer_u8(changes, change->is_in_settings ? FORM_EDIT : FORM_ROW);
    writer_u64(changes, change->id);
    if (change->is_in_settings) {
        added_reservation_write(changes, change->former);
    } else {
        writer_u64(changes, change->expected_version);
    }
    added_reservation_write(changes, change->value);
}

static struct added_reservation read_value(struct reader *r)
{
    const uint32_t subnet_id = reader_u32(r);

    return (struct added_reservation){ subnet_id, reader_take(r, reader_u16(r)) };
}

bool changed_reservation_next(struct bytes *rest, struct changed_reservation *ret_change)
{
    struct reader r = reader_of(*rest);
    const uint8_t form = reader_u8(&r);
    struct changed_reservation c = { .id = reader_u64(&r), .is_in_settings = form == FORM_EDIT };

    if (c.is_in_settings) {
        c.former = read_value(&r);
    } else if (form == FORM_ROW) {
        c.expected_version = reader_u64(&r);
    }
    if (form == FORM_ADDITION) {
        c.value.encoded = reader_take(&r, reader_u16(&r));
    } else {
        c.value = read_value(&r);
    }
    if (r.overrun || form > FORM_ADDITION || c.id == 0 || c.id > INT64_MAX ||
        c.value.encoded.n > RESERVATION_ENCODED_MAX ||
        c.former.encoded.n > RESERVATION_ENCODED_MAX ||
        (c.value.encoded.n == 0 && c.former.encoded.n == 0 && c.expected_version == 0)) {
        return false;
    }
    *ret_change = c;
    *rest = r.rest;
    return true;
}

bool changed_reservations_are_valid(struct bytes changes)
{
    struct changed_reservation change;
    unsigned n = 0;

    while (changed_reservation_next(&changes, &change)) {
        n++;
    }
    return changes.n == 0 && n <= CHANGED_RESERVATIONS_MAX;
}
