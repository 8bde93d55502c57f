#include "proto/reservation_changes.h"

#include "base/reader.h"

void changed_reservation_write(struct writer *changes, const struct changed_reservation *change)
{
    writer_u8(changes, change->is_in_settings);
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
    const uint8_t owner = reader_u8(&r);
    struct changed_reservation c = { .id = reader_u64(&r), .is_in_settings = owner == 1 };

    if (c.is_in_settings) {
        c.former = read_value(&r);
    } else {
        c.expected_version = reader_u64(&r);
    }
    c.value = read_value(&r);
    if (r.overrun || owner > 1 || c.id == 0 || c.id > INT64_MAX ||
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
