#include <stdio.h>

#include "base/own.h"
#include "proto/settings_codec.h"
#include "support/named_store.h"
#include "support/test.h"

/* Which DNS name a client gets, and when it loses it. */

#define LAN  NAMED_LAN
#define WIFI NAMED_WIFI

static const char *events(void)
{
    return named_query("SELECT kind, fields FROM events WHERE kind LIKE 'name-%'");
}

static enum outcome expire(uint32_t address)
{
    const struct ip4 at = { address };

    return named_apply((struct command){
                           .kind = COMMAND_EXPIRE, .expire = { 1, &at }
    })
        .outcome;
}

/* Binds one of the MAC addresses of a host that is identified by its DUID. */
static const char *get_by_duid(unsigned mac, uint32_t address, const char *label)
{
    uint8_t key[] = { 255, 0, 0, 0, (uint8_t)mac, 0, 4, 7, 7, 7 };
    struct command c = named_bind(mac, address, label);

    c.bind.client_key = bytes_of(key, sizeof key);
    return named_ack(c);
}

/* Applies a TakeName that reports all owners of @l as silent since @probed_at. */
static enum outcome take(const struct name_probe *l, struct instant probed_at)
{
    struct name_probe_buffer buffer;
    struct command c = { .kind = COMMAND_TAKE_NAME, .take_name = name_probe_command(l, &buffer) };

    c.take_name.probed_at = probed_at;
    return named_apply(c).outcome;
}

static enum outcome give(const char *label, uint32_t address)
{
    const struct ip at = ip_of4(ip4_of(address));
    struct command c = { .kind = COMMAND_TAKE_NAME };

    c.take_name.address = ip_bytes(&at);
    c.take_name.label = bytes_of_text(label);
    return named_apply(c).outcome;
}

static struct reservation reservation_of(const char *mac, uint32_t address, const char *name)
{
    return (struct reservation){ .hw_type = 1,
                                 .hw_address = bytes_of(mac, 6),
                                 .address = { address },
                                 .hostname = bytes_of_text(name) };
}

AROUND_EACH(named_set_up, named_tear_down);

TEST(a_name_comes_and_goes_with_its_lease)
{
    uint64_t serial = 0;

    named_settings();
    assert_string_equal(named_get(1, LAN + 200, "anna"), "anna");
    serial = store_names_serial(named.store);
    assert_int_equal(serial, store_applied_index(named.store));
    assert_string_equal(named_query("SELECT dns_name FROM leases"), "anna.office.example");
    assert_string_equal(
        named_query(
            "SELECT name, zone, address, machine, network, in_dns, source, since FROM names"),
        "anna|office.example|10.1.0.200|02:00:00:00:00:01|lan|1|lease|2023-11-14 22:13:20.000");
    assert_string_equal(named_get(1, LAN + 200, nullptr), "anna");
    assert_string_equal(named_get(2, LAN + 11, nullptr), "");
    assert_int_equal(store_names_serial(named.store), serial);
    assert_string_equal(named_get(1, LAN + 200, "berta"), "berta");
    assert_string_equal(named_get(1, LAN + 12, "berta"), "berta");
    assert_string_equal(named_all(), "berta 10.1.0.12");
    named_release(1, LAN + 12);
    assert_string_equal(named_query("SELECT count(*) FROM dns_record"), "0");
    assert_int_equal(store_names_serial(named.store), store_applied_index(named.store));
}

TEST(a_name_ends_with_the_promise_and_not_with_the_hold)
{
    struct ip4 due[EXPIRE_MAX];

    named_settings();
    (void)named_get(1, LAN + 10, "anna");
    (void)named_get(2, LAN + 11, "berta");
    named.s = 59;
    assert_int_equal(store_expired(named.store, named_now(), due), 0);
    assert_int_equal(expire(LAN + 10), OUTCOME_STALE);
    named.s = 60;
    assert_int_equal(store_expired(named.store, named_now(), due), 2);
    assert_int_equal(expire(LAN + 10), OUTCOME_DONE);
    assert_string_equal(named_get(3, LAN + 12, "berta"), "berta"); /* before any Expire */
    assert_string_equal(named_all(), "berta 10.1.0.12");
    assert_int_equal(store_expired(named.store, named_now(), due), 0);
    assert_string_equal(named_query("SELECT DISTINCT state FROM leases"), "bound");
    assert_string_equal(named_get(1, LAN + 10, nullptr), "anna");
}

TEST(who_wants_no_name_gets_none_from_new_settings_either)
{
    struct command c = named_bind(1, LAN + 10, "anna");

    named_settings();
    assert_string_equal(named_ack(c), "anna");
    c.bind.name_wish = NAME_WISH_NONE;
    assert_string_equal(named_ack(c), "");
    named_settings();
    assert_string_equal(named_get(1, LAN + 10, nullptr), "");
    assert_string_equal(named_all(), "");
    assert_string_equal(named_get(1, LAN + 10, "anna"), "anna");
    assert_string_equal(named_get(2, LAN + 11, "*.x"), ""); /* no node proposes that */
}

TEST(a_newcomer_gets_a_number_until_the_name_is_free)
{
    named_settings();
    (void)named_get(1, LAN + 10, "anna");
    assert_string_equal(named_get(2, LAN + 11, "anna"), "anna-2");
    assert_string_equal(named_get(2, LAN + 11, "anna"), "anna-2");
    assert_string_equal(
        events(),
        "name-taken|name=anna.office.example address=10.1.0.11 holder=10.1.0.10 got=anna-2");
    assert_string_equal(named_get(3, LAN + 12, "anna-2"), "anna-2-2");
    named_release(1, LAN + 10);
    assert_string_equal(named_get(2, LAN + 11, nullptr), "anna");
}

TEST(thousands_of_one_name_get_the_next_number_each)
{
    char label[NAME_LABEL_MAX];

    named_settings();
    (void)named_get(1, LAN + 11, "iphone");
    for (unsigned i = 2; i <= 2000; i++) {
        (void)snprintf(label, sizeof label, "iphone-%u", i);
        assert_string_equal(named_get(i, LAN + 10 + i, "iphone"), label);
    }
}

TEST(some_names_are_for_no_client)
{
    const struct bytes never = bytes_of_text("boss");
    const struct bytes address = bytes_of("\x0a\1\0\5", 4);
    const struct name_record records[] = {
        { .name = bytes_of_text("files"), .n_addresses = 1, .addresses = &address },
        { .name = bytes_of_text("share"), .target = bytes_of_text("files.office.example") },
    };

    named_settings();
    assert_string_equal(named_get(1, LAN + 10, "wpad"), "wpad-2");
    assert_string_equal(named_get(2, LAN + 11, "alpha"), "alpha-2"); /* the node */
    (void)named_get(3, LAN + 12, "boss");
    (void)named_get(4, LAN + 13, "share");
    named.names.n_never = 1;
    named.names.never = &never;
    named.names.n_records = ARRAY_LENGTH(records);
    named.names.records = records;
    named_settings();
    assert_string_equal(
        named_query(
            "SELECT name, address, target, source FROM names ORDER BY name LIMIT 4 OFFSET 1"),
        "boss-2|10.1.0.12|NULL|lease;files|10.1.0.5|NULL|record;"
        "share|NULL|files.office.example|record;share-2|10.1.0.13|NULL|lease");
}

TEST(a_reservation_takes_its_name_in_the_same_entry)
{
    const struct reservation r = reservation_of("\2\0\0\0\0\7", LAN + 7, "Printer");

    named_settings();
    (void)named_get(1, LAN + 10, "printer");
    named.n_reservations = 1;
    named.reservations = &r;
    named_settings();
    assert_string_equal(named_all(), "printer 10.1.0.7;printer-2 10.1.0.10");
    assert_string_equal(named_get(7, LAN + 7, "npi1234"), "printer");
    assert_string_equal(named_get(7, WIFI + 10, "printer"), "printer"); /* it is the same machine */
    named_release(7, WIFI + 10);
    named_release(7, LAN + 7);
    assert_string_equal(named_all(), "printer 10.1.0.7;printer-2 10.1.0.10");
    assert_string_equal(named_query("SELECT count(dns_name) FROM leases"), "1");
    named.names.without_reservations = true;
    named_settings();
    named_open_again();
    assert_string_equal(named_get(1, LAN + 10, "printer"), "printer-2");
    assert_string_equal(named_all(), "printer-2 10.1.0.10");
    assert_string_equal(named_get(7, LAN + 7, nullptr), "printer");
}

TEST(a_reservation_of_a_command_does_the_same)
{
    const struct reservation r = reservation_of("\2\0\0\0\0\7", LAN + 7, "www");
    const struct reservation renamed = reservation_of("\2\0\0\0\0\7", LAN + 8, "anna");
    struct command c = { .kind = COMMAND_PUT_RESERVATION, .put_reservation.id = 5 };
    struct arena arena;

    arena_init(&arena);
    named_settings();
    (void)named_get(1, LAN + 10, "anna");
    assert_int_equal(reservation_encode(&r, &arena, &c.put_reservation.reservation), 0);
    c.put_reservation.expected_version = named_apply(c).index;
    assert_string_equal(named_all(), "www 10.1.0.7;anna 10.1.0.10");
    assert_int_equal(reservation_encode(&renamed, &arena, &c.put_reservation.reservation), 0);
    assert_int_equal(named_apply(c).outcome, OUTCOME_DONE);
    assert_string_equal(named_all(), "anna 10.1.0.8;anna-2 10.1.0.10");
    assert_int_equal(give("anna", LAN + 10), OUTCOME_RESERVED);
    c = (struct command){ .kind = COMMAND_DELETE_RESERVATION, .delete_reservation.id = 5 };
    assert_int_equal(named_apply(c).outcome, OUTCOME_DONE);
    assert_string_equal(named_get(1, LAN + 10, nullptr), "anna");
    assert_string_equal(named_all(), "anna 10.1.0.10");
    arena_deinit(&arena);
}

TEST(all_addresses_of_a_machine_are_under_one_name)
{
    named_settings();
    (void)named_get(1, LAN + 10, "anna");
    assert_string_equal(get_by_duid(2, LAN + 11, "anna"), "anna-2");
    assert_string_equal(get_by_duid(3, WIFI + 11, "anna"), "anna-2");
    named_release(1, LAN + 10);
    assert_string_equal(get_by_duid(3, WIFI + 11, nullptr), "anna");
    assert_string_equal(named_all(), "anna 10.1.0.11;anna 10.2.0.11");
    assert_string_equal(named_query("SELECT DISTINCT machine FROM names"), "0004070707");
}

TEST(copies_of_a_machine_do_not_crowd_one_name)
{
    named_settings();
    for (unsigned i = 0; i < 40; i++) {
        (void)get_by_duid(i, LAN + 10 + i, "clone");
    }
    assert_string_equal(
        named_query("SELECT sum(n), max(n) FROM (SELECT count(*) AS n FROM names GROUP BY name)"),
        "40|16");
}

TEST(a_name_follows_when_its_holder_is_silent)
{
    struct name_probe look;
    struct instant before = named_now();
    uint64_t cursor = 0;

    named_settings();
    (void)named_get(1, LAN + 10, "anna");
    assert_false(store_next_name_probe(named.store, &cursor, &look));
    (void)named_get(2, LAN + 11, "anna");
    assert_true(store_next_name_probe(named.store, &cursor, &look));
    assert_true(!look.is_own && look.n_owners == 1 && ip_as4(look.owners[0]).value == LAN + 10);
    named.s++;
    (void)named_get(1, LAN + 10, nullptr);
    assert_int_equal(take(&look, before), OUTCOME_STALE);
    assert_int_equal(take(&look, named_now()), OUTCOME_DONE);
    assert_int_equal(take(&look, named_now()), OUTCOME_STALE);
    named_settings();
    assert_string_equal(named_all(), "anna 10.1.0.11");
    assert_string_equal(
        named_query("SELECT fields FROM events WHERE kind = 'name-moved'"),
        "name=anna.office.example address=10.1.0.11 from=10.1.0.10");
    assert_string_equal(named_get(1, LAN + 10, nullptr), "anna");
    assert_string_equal(named_all(), "anna 10.1.0.10;anna-2 10.1.0.11");
    assert_true(store_next_name_probe(named.store, &cursor, &look) && look.is_return);
    assert_int_equal(take(&look, named_now()), OUTCOME_STALE);
}

TEST(a_machine_leaves_its_address_in_another_network_also_without_follow)
{
    struct name_probe look;
    uint64_t cursor = 0;

    named.names.taken = NAME_TAKEN_NUMBER;
    named_settings();
    (void)named_get(1, LAN + 10, "anna");
    (void)named_get(2, LAN + 11, "anna");
    assert_false(store_next_name_probe(named.store, &cursor, &look));
    assert_string_equal(named_get(1, WIFI + 10, "anna"), "anna");
    assert_true(store_next_name_probe(named.store, &cursor, &look) && look.is_own);
    assert_int_equal(take(&look, named_now()), OUTCOME_DONE);
    assert_string_equal(named_all(), "anna-2 10.1.0.11;anna 10.2.0.10");
}

TEST(an_address_that_is_reserved_during_its_probe_keeps_the_name)
{
    const struct reservation r = reservation_of("\2\0\0\0\0\7", LAN + 11, "printer");
    struct name_probe look;
    uint64_t cursor = 0;

    named_settings();
    (void)named_get(7, LAN + 11, "printer");
    (void)named_get(7, WIFI + 10, "printer");
    assert_true(store_next_name_probe(named.store, &cursor, &look) && look.is_own);
    named.n_reservations = 1;
    named.reservations = &r;
    named_settings();
    assert_int_equal(take(&look, named_now()), OUTCOME_STALE);
    assert_string_equal(named_all(), "printer 10.1.0.11;printer 10.2.0.10");
}

TEST(an_operator_gives_a_name)
{
    named_settings();
    (void)named_get(1, LAN + 10, "anna");
    (void)named_get(2, LAN + 11, "anna");
    (void)named_get(3, LAN + 12, nullptr);
    assert_int_equal(give("anna", LAN + 11), OUTCOME_DONE);
    assert_int_equal(give("camera", LAN + 12), OUTCOME_DONE);
    assert_int_equal(give("camera", LAN + 13), OUTCOME_UNKNOWN);
    assert_int_equal(give("wpad", LAN + 12), OUTCOME_RESERVED);
    assert_int_equal(give("a.b", LAN + 12), OUTCOME_INVALID);
    assert_string_equal(named_get(3, LAN + 12, nullptr), "camera");
    assert_string_equal(named_all(), "anna-2 10.1.0.10;anna 10.1.0.11;camera 10.1.0.12");
}

TEST(an_imported_lease_has_a_name)
{
    struct command c = { .kind = COMMAND_IMPORT_LEASE };

    named_settings();
    c.import_lease = (struct import_lease_command){
        .address = { LAN + 10 },
        .client_key = bytes_of_text("old"),
        .expires_at = instant_add_ms(named_now(), 5000),
        .hostname = bytes_of_text("Old_PC.office.example"),
    };
    assert_int_equal(named_apply(c).outcome, OUTCOME_DONE);
    assert_string_equal(named_all(), "old-pc 10.1.0.10");
}

/* Returns the entries that it took, and starts the store anew after the first. */
static unsigned follow_settings(void)
{
    struct command c = { .kind = COMMAND_NAME_LEASES };
    unsigned n = 1;

    named_settings();
    named_open_again();
    c.name_leases.settings_version = network_map_version(store_map(named.store)) + 1;
    assert_int_equal(named_apply(c).outcome, OUTCOME_STALE);
    for (c.name_leases.settings_version--; store_names_are_due(named.store); n++) {
        assert_int_equal(named_apply(c).outcome, OUTCOME_DONE);
    }
    return n;
}

TEST(many_leases_follow_the_settings_in_steps)
{
    static const char *const zones = "SELECT zone, count(DISTINCT name) FROM names GROUP BY zone";
    char label[NAME_LABEL_MAX];

    named.names.zone.n = 0;
    named_settings();
    for (unsigned i = 0; i < 3000; i++) {
        (void)snprintf(label, sizeof label, "pc%u", i);
        assert_string_equal(named_get(i, LAN + 10 + i, label), "");
    }
    assert_string_equal(named_query("SELECT count(*) FROM dns_head"), "0");
    named.names.zone = bytes_of_text("office.example");
    assert_true(follow_settings() > 1);
    assert_string_equal(named_query(zones), "office.example|3000");
    named.names.zone = bytes_of_text("lan.example");
    assert_true(follow_settings() > 1);
    assert_string_equal(named_query(zones), "lan.example|3000");
    named.names.zone.n = 0;
    assert_true(follow_settings() > 1);
    assert_string_equal(named_query("SELECT count(*) FROM dns_record"), "0");
}
