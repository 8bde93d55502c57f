#include <stdio.h>

#include "base/own.h"
#include "server/services/dns/name_transfer.h"
#include "support/named_store.h"
#include "support/test.h"

/* A DNS name follows its client to another address: the leader's probes, with a real store and a
 * mock network. */

#define CABLE     "10.1.0.10"
#define WIFI      "10.1.0.11"
#define ELSEWHERE "10.2.0.11"
#define CABLE6    "2001:db8:1::a"
#define WIFI6     "2001:db8:1::b"

constexpr int ARRIVES = true;
constexpr int RENEWS = false;

static struct {
    struct name_transfer *follow;
    const char *answering[4];
    bool has_no_ipv6, shares_duid, shares_mac, shares_id, is_behind_relay;
    unsigned n_probes, n_waiting;
    struct probe *waiting[2 * NAME_TRANSFER_PROBES_MAX];
    bool answers[2 * NAME_TRANSFER_PROBES_MAX];
    struct proposal *proposal;
    struct result result;
} net;

static struct ip ip(const char *text)
{
    struct ip address = IP_NONE;

    assert_true(ip_parse(text, &address));
    return address;
}

static bool is_leader(void *)
{
    return true;
}

static struct instant cluster_time(void *)
{
    return named_now();
}

static bool probe(void *, struct ip address, struct probe *p)
{
    bool answers = false;

    if (ip_is6(address) && net.has_no_ipv6) {
        return false;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(net.answering) && net.answering[i] != nullptr; i++) {
        answers |= ip_equal(ip(net.answering[i]), address);
    }
    if (net.is_behind_relay) {
        p->kind = ip_is6(address) ? PROBE_ICMP6 : PROBE_ICMP;
    } else {
        p->kind = ip_is6(address) ? PROBE_ND : PROBE_ARP;
    }
    net.n_probes++;
    net.answers[net.n_waiting] = answers;
    net.waiting[net.n_waiting++] = p;
    return true;
}

static int propose(void *, struct proposal *p, const struct command *c, unsigned)
{
    net.result = named_apply(*c);
    net.proposal = p;
    return 0;
}

static void new_leader(void)
{
    const struct name_transfer_ops ops = { nullptr, is_leader, cluster_time, probe, propose };

    (void)name_transfer_free(net.follow);
    assert_int_equal(name_transfer_new(&net.follow, named.store, &ops), 0);
}

static void run_probes(void)
{
    name_transfer_tick(net.follow);
    named.s += 2;
    for (unsigned i = 0; i < net.n_waiting; i++) {
        net.waiting[i]->done(net.waiting[i], &(struct probe_result){ .is_in_use = net.answers[i] });
        if (net.proposal != nullptr) {
            net.proposal->done(net.proposal, &net.result);
            net.proposal = nullptr;
        }
    }
    net.n_waiting = 0;
}

/* Binds @address for the interface @number, which is called "anna". */
static void bind_only(uint8_t number, const char *address, bool is_arriving)
{
    const uint8_t key[] = { 255, 0, 0, 0, number, 0, 4, 7, 7, net.shares_duid ? 0 : number };
    const struct bind6_item item = {
        .prefix = prefix6_of(ip_as6(ip(address)), IP6_BITS),
        .iaid = number,
        .lease = { 3600 },
        .hold = { 7200 },
    };
    struct command c = named_bind(net.shares_mac ? 1 : number, ip_as4(ip(address)).value, "anna");
    const struct bind6_command v6 = {
        .client = { .duid = bytes_of(key + 5, 5),
                   .hw_type = 1,
                   .hw_address = c.bind.hw_address,
                   .hw_source = HW_SOURCE_LINK },
        .n_items = 1,
        .items = &item,
        .received_at = named_now(),
        .name_wish = NAME_WISH_NAME,
        .name_label = c.bind.name_label,
        .is_arriving = is_arriving,
    };

    c.bind.client_key = net.shares_id ? bytes_of_text("anna") : bytes_of(key, sizeof key);
    c.bind.lease = item.lease;
    c.bind.hold = item.hold;
    c.bind.is_arriving = is_arriving;
    (void)named_ack(
        ip_is6(ip(address)) ? (struct command){ .kind = COMMAND_BIND6, .bind6 = v6 } : c);
}

/* The same, and lets the leader probe. */
static void bind_to(uint8_t number, const char *address, bool is_arriving)
{
    bind_only(number, address, is_arriving);
    run_probes();
}

static void answer_at(const char *one, const char *other)
{
    memset((void *)net.answering, 0, sizeof net.answering);
    net.answering[0] = one;
    net.answering[1] = other;
}

static void expect(const char *addresses)
{
    assert_string_equal(
        named_query("SELECT address FROM names WHERE name = 'anna' ORDER BY address"), addresses);
}

static int tear_down(void **state)
{
    net.follow = name_transfer_free(net.follow);
    return named_tear_down(state);
}

AROUND_EACH(nullptr, tear_down);

static void begin(unsigned level, bool shares_duid)
{
    if (net.follow != nullptr) {
        (void)tear_down(nullptr);
    }
    memset(&net, 0, sizeof net);
    assert_int_equal(named_set_up_at(level), 0);
    named.has_ipv6 = true;
    named_settings();
    net.shares_duid = shares_duid;
    new_leader();
}

/* Both interfaces are up, and have a lease. */
static void dock(const char *cable, const char *wifi)
{
    answer_at(cable, wifi);
    bind_to(1, cable, ARRIVES);
    bind_to(2, wifi, ARRIVES);
}

TEST(a_name_leaves_a_dead_address_at_the_next_renewal_of_the_other_interface)
{
    static const char *const pairs[][2] = {
        { CABLE,  WIFI      },
        { CABLE6, WIFI6     },
        { CABLE,  WIFI6     },
        { CABLE6, WIFI      },
        { CABLE,  ELSEWHERE },
    };

    for (unsigned i = 0; i < 2 * ARRAY_LENGTH(pairs); i++) {
        const char *cable = pairs[i / 2][0];
        const char *wifi = pairs[i / 2][1];

        begin(LEVEL_HIGHEST, i % 2 != 0);
        net.shares_id = !net.shares_duid && strcmp(wifi, ELSEWHERE) == 0;
        dock(cable, wifi);
        bind_to(2, wifi, RENEWS);
        assert_non_null(
            strstr(named_query("SELECT address FROM names WHERE name = 'anna'"), cable));
        named.s += 60;
        new_leader();
        answer_at(wifi, nullptr);
        bind_to(2, wifi, RENEWS);
        expect(wifi);
    }
}

TEST(an_interface_keeps_its_addresses_of_both_families_together)
{
    for (unsigned i = 0; i < 4; i++) {
        begin(LEVEL_HIGHEST, i % 2 != 0);
        net.has_no_ipv6 = i >= 2;
        dock(CABLE, WIFI);
        bind_to(1, CABLE6, ARRIVES);
        bind_to(2, WIFI6, ARRIVES);
        bind_to(2, WIFI, RENEWS);
        assert_non_null(strstr(named_all(), "anna " CABLE6));
        answer_at(WIFI, nullptr);
        bind_to(2, WIFI, RENEWS);
        expect(WIFI ";" WIFI6);
    }
}

TEST(a_holder_that_answers_in_ipv6_alone_keeps_its_name)
{
    begin(LEVEL_HIGHEST, false);
    dock(CABLE, WIFI);
    bind_to(1, CABLE6, ARRIVES);
    answer_at(CABLE6, WIFI);
    bind_to(2, WIFI, RENEWS);
    expect(CABLE ";" CABLE6);
}

TEST(at_level_4_ipv6_goes_with_ipv4_so_a_machines_own_network_is_not_probed)
{
    const struct ip wifi = ip(WIFI);
    const struct ip cable = ip(CABLE);
    const struct bytes silent = ip_bytes(&cable);
    struct name_row row;

    begin(4, true);
    dock(CABLE, WIFI);
    bind_to(2, WIFI6, ARRIVES);
    assert_int_equal(net.n_probes, 0);
    assert_true(name_table_of_address(store_names(named.store), ip_bytes(&wifi), &row));

    const struct take_name_command take = {
        .address = ip_bytes(&wifi),
        .label = bytes_of_text("anna"),
        .version = row.version,
        .n_silent = 1,
        .silent = &silent,
        .probed_at = named_now(),
    };

    (void)named_apply((struct command){ .kind = COMMAND_TAKE_NAME, .take_name = take });
    expect(WIFI);
}

TEST(a_name_settles_between_live_machines_that_answer_no_probe)
{
    for (unsigned i = 0; i < 4; i++) {
        begin(LEVEL_HIGHEST, i % 2 != 0);
        answer_at(i < 2 ? nullptr : WIFI, nullptr);
        bind_to(1, CABLE, ARRIVES);
        bind_to(2, WIFI, ARRIVES);
        for (unsigned k = 0; k < 10; k++) {
            named.s += 60;
            bind_to(1, CABLE, RENEWS);
            bind_to(2, WIFI, RENEWS);
        }
        expect(net.shares_duid ? CABLE ";" WIFI : CABLE);
        /* Each silent address has lost the name once, and has got it back for good. */
        assert_string_equal(
            named_query("SELECT count(*) FROM events WHERE kind = 'name-moved'"),
            i == 3 ? "1" : "2");
    }
}

TEST(an_unanswered_ping_moves_no_name_to_an_unrelated_client)
{
    for (unsigned is_ipv6 = 0; is_ipv6 < 2; is_ipv6++) {
        begin(LEVEL_HIGHEST, false);
        net.is_behind_relay = true;
        bind_to(1, is_ipv6 ? CABLE6 : CABLE, ARRIVES);
        bind_to(2, is_ipv6 ? WIFI6 : WIFI, ARRIVES);
        expect(is_ipv6 ? CABLE6 : CABLE);
    }
}

TEST(an_unanswered_ping_moves_a_name_within_one_host)
{
    for (unsigned i = 0; i < 3; i++) {
        begin(LEVEL_HIGHEST, i == 0);
        net.shares_mac = i == 1;
        net.shares_id = i == 2;
        net.is_behind_relay = true;
        bind_to(1, CABLE, ARRIVES);
        bind_to(2, ELSEWHERE, ARRIVES);
        expect(ELSEWHERE);
    }
}

TEST(an_unrelated_client_in_another_network_takes_no_name)
{
    begin(LEVEL_HIGHEST, false);
    bind_to(1, CABLE, ARRIVES);
    bind_to(2, ELSEWHERE, ARRIVES);
    expect(CABLE);
    assert_int_equal(net.n_probes, 0);
}

TEST(a_name_goes_back_to_a_client_that_answers_again)
{
    begin(LEVEL_HIGHEST, false);
    dock(CABLE, WIFI);
    answer_at(WIFI, nullptr);
    bind_to(2, WIFI, RENEWS);
    answer_at(CABLE, nullptr);
    bind_to(1, CABLE, RENEWS);
    expect(CABLE);
}

TEST(a_name_goes_back_from_a_visitor_when_its_first_holder_has_slept)
{
    for (unsigned i = 0; i < 4; i++) {
        const bool has_feature = i < 2;

        begin(has_feature ? LEVEL_OF_NAME_RETURNS : LEVEL_OF_NAME_RETURNS - 1, false);
        bind_to(1, CABLE, ARRIVES);
        bind_to(1, CABLE6, ARRIVES);
        answer_at(WIFI, WIFI6);
        bind_to(2, WIFI, ARRIVES);
        bind_to(2, WIFI6, ARRIVES);
        expect(WIFI ";" WIFI6);
        named_open_again();
        new_leader();
        bind_to(1, i % 2 == 0 ? CABLE : CABLE6, i % 2 == 0 ? RENEWS : ARRIVES);
        bind_to(1, i % 2 == 0 ? CABLE6 : CABLE, RENEWS);
        expect(has_feature ? CABLE ";" CABLE6 : WIFI ";" WIFI6);
        assert_string_equal(
            named_query("SELECT address FROM names WHERE name = 'anna-2' ORDER BY address"),
            has_feature ? WIFI ";" WIFI6 : CABLE ";" CABLE6);
    }
}

TEST(of_two_sleepers_the_first_holder_gets_the_name_in_either_order)
{
    static const char *const at[] = { CABLE, WIFI, "10.1.0.12" };

    for (uint8_t first = 0; first < 2; first++) {
        begin(LEVEL_HIGHEST, false);
        for (uint8_t k = 0; k < 3; k++) {
            bind_to((uint8_t)(k + 1), at[k], ARRIVES);
            expect(at[k]);
        }
        answer_at(CABLE, WIFI);
        bind_to((uint8_t)(first + 1), at[first], RENEWS);
        expect(at[first]);
        bind_to((uint8_t)(2 - first), at[1 - first], RENEWS);
        expect(CABLE);
    }
}

TEST(a_laptop_keeps_its_name_each_time_that_it_leaves_its_dock)
{
    begin(LEVEL_HIGHEST, false);
    dock(CABLE, WIFI);
    for (unsigned i = 0; i < 4; i++) {
        named.s += 60;
        answer_at(WIFI, nullptr);
        bind_to(2, WIFI, RENEWS);
        expect(WIFI);
        answer_at(CABLE, WIFI);
        bind_to(1, CABLE, i % 2 == 0);
        expect(CABLE);
    }
}

TEST(no_name_goes_back_after_the_lease_or_against_an_operator)
{
    for (unsigned i = 0; i < 2; i++) {
        const struct ip wifi = ip(WIFI);
        const struct take_name_command take = { .address = ip_bytes(&wifi),
                                                .label = bytes_of_text("anna") };

        begin(LEVEL_HIGHEST, false);
        answer_at(WIFI, nullptr);
        bind_to(1, CABLE, ARRIVES);
        named.s += 1800;
        bind_to(2, WIFI, ARRIVES);
        if (i == 0) {
            const struct ip4 cable = ip_as4(ip(CABLE));

            named.s += 1900; /* its hold goes on */
            (void)named_apply((struct command){
                .kind = COMMAND_EXPIRE, .expire = { 1, &cable }
            });
        } else {
            (void)named_apply((struct command){ .kind = COMMAND_TAKE_NAME, .take_name = take });
            named_open_again();
            new_leader();
        }
        bind_to(1, CABLE, ARRIVES);
        expect(WIFI);
    }
}

TEST(renewals_probe_a_holder_at_a_limited_rate_and_one_interface_not_at_all)
{
    begin(LEVEL_HIGHEST, false);
    answer_at(CABLE, CABLE6);
    for (unsigned i = 0; i < 4; i++) {
        bind_to(1, i % 2 == 0 ? CABLE : CABLE6, i < 2);
    }
    assert_int_equal(net.n_probes, 0);
    bind_to(2, WIFI, ARRIVES);
    net.n_probes = 0;
    for (unsigned i = 0; i < 150; i++) { /* five minutes */
        bind_to(2, WIFI, RENEWS);
    }
    assert_int_equal(
        net.n_probes, 2 * (NAME_TRANSFER_RENEWAL_BURST - 1 + 300000 / NAME_TRANSFER_RENEWAL_MS));
}

/* One MAC address with several identifiers. With @is_reserved, a reservation gives it the name. */
static void begin_starts(unsigned level, bool shares_duid, bool is_reserved)
{
    static const uint8_t mac[] = { 2, 0, 0, 0, 0, 1 };
    static struct reservation anna;

    anna = (struct reservation){ .hw_type = 1,
                                 .hw_address = bytes_of(mac, sizeof mac),
                                 .hostname = bytes_of_text("anna") };
    begin(level, shares_duid);
    net.shares_mac = true;
    named.n_reservations = is_reserved;
    named.reservations = &anna;
    named_settings();
}

static const char *const starts[][3] = {
    { CABLE,  WIFI,  "10.1.0.12"     },
    { CABLE6, WIFI6, "2001:db8:1::c" },
};

TEST(a_name_leads_only_to_the_last_of_several_quick_starts)
{
    for (unsigned i = 0; i < 8; i++) {
        const char *const *at = starts[i % 2];

        begin_starts(LEVEL_HIGHEST, (i & 2) != 0, (i & 4) != 0);
        answer_at(at[2], nullptr);
        for (uint8_t k = 0; k < 3; k++, named.s++) {
            bind_only((uint8_t)(k + 1), at[k], ARRIVES);
        }
        run_probes();
        expect(at[2]);
        named_settings();
        named_open_again();
        expect(at[2]);
    }
}

TEST(a_new_duid_replaces_the_old_one_beside_the_same_ipv4_address)
{
    begin_starts(LEVEL_HIGHEST, false, false);
    answer_at(CABLE, WIFI6);
    bind_to(1, CABLE, ARRIVES);
    bind_to(1, CABLE6, ARRIVES);
    bind_to(2, WIFI6, ARRIVES);
    expect(CABLE ";" WIFI6);
}

TEST(hosts_behind_a_repeater_keep_their_names_and_are_not_probed_once_both_have_renewed)
{
    for (unsigned i = 0; i < 2; i++) {
        const char *const *at = starts[i];
        char both[2 * IP_TEXT_MAX];

        (void)snprintf(both, sizeof both, "%s;%s", at[0], at[1]);
        begin_starts(LEVEL_HIGHEST, false, true);
        dock(at[0], at[1]);
        expect(both);
        net.n_probes = 0;
        bind_to(1, at[0], RENEWS);
        bind_to(2, at[1], RENEWS);
        assert_int_equal(net.n_probes, 0);
        expect(both);
    }
}

TEST(a_displaced_client_does_not_share_the_reserved_name_even_if_it_asks_for_it)
{
    static const uint8_t mac[] = { 2, 0, 0, 0, 0, 1 };
    const struct reservation anna = { .hw_type = 1,
                                      .hw_address = bytes_of(mac, sizeof mac),
                                      .address = ip_as4(ip(CABLE)),
                                      .hostname = bytes_of_text("anna") };

    for (unsigned level = LEVEL_OF_DISPLACED - 1; level <= LEVEL_OF_DISPLACED; level++) {
        begin(level, false);
        net.shares_mac = true;
        named.n_reservations = 1;
        named.reservations = &anna;
        named_settings();
        bind_only(1, CABLE, ARRIVES);
        bind_only(1, CABLE6, ARRIVES);
        bind_only(2, WIFI, ARRIVES);
        expect(level < LEVEL_OF_DISPLACED ? CABLE ";" WIFI ";" CABLE6 : CABLE ";" CABLE6);
    }
}

TEST(below_level_6_a_reserved_name_leaves_no_address)
{
    struct command c = { .kind = COMMAND_TAKE_NAME };
    const struct ip own = ip(WIFI), other = ip(CABLE);
    const struct bytes silent = ip_bytes(&other);
    struct name_row row;

    begin_starts(LEVEL_OF_EARLIER_STARTS - 1, false, true);
    answer_at(WIFI, nullptr);
    bind_to(1, CABLE, ARRIVES);
    bind_to(2, WIFI, ARRIVES);
    assert_int_equal(net.n_probes, 0);
    assert_true(name_table_of_address(store_names(named.store), ip_bytes(&own), &row));
    c.take_name = (struct take_name_command){
        .address = ip_bytes(&own),
        .label = bytes_of_text("anna"),
        .version = row.version,
        .n_silent = 1,
        .silent = &silent,
        .probed_at = named_now(),
    };
    assert_int_equal(named_apply(c).outcome, OUTCOME_RESERVED);
}
