#include "base/own.h"
#include "proto/settings_codec.h"
#include "support/named_store.h"
#include "support/test.h"

/* One command adds and changes several reservations, or none. */

static struct arena arena;

static struct put_reservation_command item(
    uint64_t id, uint64_t version, uint8_t client, uint32_t address)
{
    const uint8_t mac[] = { 2, 0, 0, 0, 0, client };
    const struct reservation r = { .hw_type = 1,
                                   .hw_address = bytes_of(mac, sizeof mac),
                                   .address = ip4_of(address) };
    struct put_reservation_command p = { id, version, .author = bytes_of_text("root") };

    assert_int_equal(reservation_encode(&r, &arena, &p.reservation), 0);
    return p;
}

static struct command put(const struct put_reservation_command *items, unsigned n)
{
    return (struct command){
        .kind = COMMAND_PUT_RESERVATIONS,
        .author = bytes_of_text("root"),
        .put_reservations = { .n_items = n, .items = items }
    };
}

/* Reserves the address 11 for client 1, with the id 1. Returns its version. */
static uint64_t begin(void)
{
    const struct put_reservation_command first = item(1, 0, 1, NAMED_LAN + 11);

    named_settings();
    return named_apply(put(&first, 1)).index;
}

static const char *audited(void)
{
    return named_query("SELECT kind FROM events WHERE kind LIKE 'reserv%' ORDER BY sequence");
}

TEST(each_item_sees_the_earlier_ones_and_is_audited)
{
    const struct put_reservation_command items[] = { item(1, begin(), 1, NAMED_LAN + 12),
                                                     item(2, 0, 2, NAMED_LAN + 11) };

    assert_int_equal(named_apply(put(items, 2)).outcome, OUTCOME_DONE);
    named_open_again();
    assert_string_equal(
        named_query("SELECT address FROM reservations ORDER BY id"), "10.1.0.12;10.1.0.11");
    assert_string_equal(audited(), "reserved;reservation-changed;reserved");
}

TEST(one_that_is_refused_leaves_nothing_of_the_others)
{
    const uint64_t version = begin();

    const struct {
        struct put_reservation_command last;
        enum outcome outcome;
    } rows[] = {
        { item(3, 0, 3, NAMED_LAN + 12), OUTCOME_CONFLICT }, /* the address of the first */
        { item(3, 0, 2, NAMED_LAN + 14), OUTCOME_CONFLICT }, /* the client of the second */
        { item(3, 0, 3, NAMED_LAN + 18), OUTCOME_CONFLICT }, /* leased */
        { item(3, 0, 3, 0x0a090001),     OUTCOME_INVALID  },
        { item(3, 1, 3, NAMED_LAN + 14), OUTCOME_UNKNOWN  },
    };

    (void)named_get(8, NAMED_LAN + 18, NULL);
    for (unsigned i = 0; i < ARRAY_LENGTH(rows); i++) {
        const struct put_reservation_command items[] = { item(1, version, 1, NAMED_LAN + 12),
                                                         item(2, 0, 2, NAMED_LAN + 13),
                                                         rows[i].last };

        assert_int_equal(named_apply(put(items, 3)).outcome, rows[i].outcome);
        assert_string_equal(named_query("SELECT address FROM reservations"), "10.1.0.11");
    }
    assert_string_equal(audited(), "reserved");
    assert_int_equal(named_apply(named_bind(4, NAMED_LAN + 11, NULL)).outcome, OUTCOME_RESERVED);
    assert_int_equal(named_apply(named_bind(5, NAMED_LAN + 12, NULL)).outcome, OUTCOME_DONE);
    assert_int_equal(named_apply(named_bind(6, NAMED_LAN + 13, NULL)).outcome, OUTCOME_DONE);
    named_open_again();
}

TEST(the_command_has_limits_and_a_level)
{
    struct put_reservation_command items[PUT_RESERVATIONS_MAX + 1];

    for (unsigned i = 0; i < ARRAY_LENGTH(items); i++) {
        items[i] = item(i + 1, 0, (uint8_t)i, NAMED_LAN + 10 + i);
    }

    struct command c = put(items, ARRAY_LENGTH(items));

    c.origin = 1;
    c.boot_id = c.sequence = 1;
    assert_false(command_is_within_limits(&c));
    c.put_reservations.n_items--;
    assert_true(command_is_within_limits(&c));
    assert_int_equal(command_level(&c), feature_level(FEATURE_PUT_RESERVATIONS));
    items[5].id = items[2].id;
    assert_false(command_is_within_limits(&c));
    items[3].reservation = bytes_of("\xf8\x07\x01", 3); /* a field of a future version */
    assert_int_equal(command_level(&c), LEVEL_UNKNOWN);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            each_item_sees_the_earlier_ones_and_is_audited, named_set_up, named_tear_down),
        cmocka_unit_test_setup_teardown(
            one_that_is_refused_leaves_nothing_of_the_others, named_set_up, named_tear_down),
        cmocka_unit_test(the_command_has_limits_and_a_level),
    };

    arena_init(&arena);

    int n_failed = cmocka_run_group_tests(tests, NULL, NULL);

    arena_deinit(&arena);
    return n_failed;
}
