#include "proto/settings_codec.h"
#include "storage/state/recluster.h"
#include "storage/store_names.h"
#include "support/pair_case.h"

AROUND_EACH(setup, exchange_case_teardown);

/* What a node serves without quorum, and the holds that this takes. */

/* ---- Known clients */

TEST(a_known_client_gets_its_address_for_an_hour_after_a_reboot)
{
    const struct ip4 address = obtain(1);
    const struct last_reply6 before = obtain6(1);

    lose_quorum();
    node.view.since = node.cluster_time; /* this node has restarted since */
    assert_int_equal(reboot(1, address), 1);
    client_assert_reply(&node, MESSAGE_ACK, address);
    assert_int_equal(message_lease_time(client_last_reply(&node)).value, 3600);
    assert_int_equal(obtain(1).value, address.value);
    assert_int_equal(reboot(2, address), 0);

    const struct last_reply6 after = obtain6(1);

    assert_int_equal(site6_lease(&after.na, before.address).valid.value, 3600);
    assert_int_equal(site6_lease(&after.pd, before.prefix).valid.value, 3600);
    assert_false(vouches());
    regain_quorum();
    assert_true(vouches());
}

TEST(nobody_is_served_before_the_run_is_signed_on_or_after_the_hold)
{
    const struct ip4 address = obtain(1);

    lose_quorum();
    node.view.is_signed_on = false;
    assert_int_equal(discover(2) + client_send(&node, client_renewing(1, address)), 0);
    node.view.is_signed_on = true;
    one_node_wait(&node, 16 * HOUR_MS);
    assert_int_equal(discover(1) + client_send(&node, client_renewing(1, address)), 0);
    assert_int_equal(exchanges_spares(node.exchanges, lan(), false).left, 0);
}

TEST(one_node_of_three_leaves_two_seconds_to_the_others)
{
    node.view.nodes[2].is_voter = true;
    lose_quorum();
    assert_int_equal(discover(1) + site6_wait(&node, 1750), 0);
    assert_int_equal(site6_wait(&node, 500), 1);
    assert_int_equal(site6_send(&node, MSG6(SOLICIT, 1, .na = "")) + site6_wait(&node, 1750), 0);
    assert_int_equal(site6_wait(&node, 500), 1);
}

TEST(a_node_whose_partner_stops_does_not_wait_for_the_log)
{
    const struct ip4 address = obtain(1);

    node.view.is_losing_quorum = true;
    assert_int_equal(reboot(1, address), 1);
    assert_true(lease_period_is_spare(&machine_row(obtain(2))->period));
}

/* Returns the number of replies to a renewal in each family whose Bind times out, as the log turns
 * out to be slow. */
static unsigned renew_on_slow_log(void)
{
    const struct ip4 address = obtain(1);
    const struct last_reply6 had = obtain6(1);
    const unsigned n_sent = node.n_sent;

    one_node_wait(&node, HOUR_MS);
    assert_int_equal(client_send(&node, client_renewing(1, address)), 0);
    assert_int_equal(site6_send(&node, MSG6(RENEW, 1, .na = had.address)), 0);
    one_node_wait(&node, EXCHANGE_TIMEOUT_MS);
    node.view.is_losing_quorum = true;
    one_node_answer(&node, (struct result){ .outcome = OUTCOME_TIMEOUT });
    return node.n_sent - n_sent;
}

TEST(a_renewal_that_a_slow_log_has_failed_is_lent)
{
    assert_int_equal(renew_on_slow_log(), 2);
}

TEST(also_under_renew)
{
    site6_apply(&node, SETTINGS(ONLY_RENEWALS, ""));
    assert_int_equal(renew_on_slow_log(), 2);
}

TEST(a_renewal_without_quorum_is_recorded_under_renew_too)
{
    site6_apply(&node, SETTINGS(ONLY_RENEWALS, ""));

    const struct ip4 address = obtain(1);

    lose_quorum();
    one_node_wait(&node, 3 * HOUR_MS);
    assert_int_equal(client_send(&node, client_renewing(1, address)), 1);

    const int64_t end_ms = node.cluster_time.ms + 2 * HOUR_MS;

    one_node_wait(&node, HOUR_MS);
    regain_quorum();
    assert_in_range(machine_row(address)->expires_at.ms, end_ms, end_ms + 1000);
}

TEST(an_imported_lease_without_a_mac_address_is_only_renewed)
{
    const struct ip4 address = machine_obtain(1, "clone", IP4_ANY);
    struct command c = { .kind = COMMAND_IMPORT_LEASE };

    one_node_wait(&node, 10);
    machine_give_back(MESSAGE_RELEASE, 1, "clone", address);
    assert_int_equal(tend(ALL_VOUCH), 1);
    c.import_lease.address = address;
    c.import_lease.client_key = bytes_of_text("clone");
    c.import_lease.expires_at = instant_add_ms(node.cluster_time, 8 * HOUR_MS);
    assert_int_equal(one_node_apply(&node, c), OUTCOME_DONE);
    (void)tend(ALL_VOUCH);
    lose_quorum();
    assert_int_not_equal(machine_obtain(2, "clone", IP4_ANY).value, address.value);
    assert_int_equal(machine_renew(1, "clone", address), MESSAGE_ACK);
}

TEST(an_imported_prefix_without_a_mac_address_is_only_renewed)
{
    const char *prefix = "fd00:8000::/56";
    struct command c = { .kind = COMMAND_IMPORT_LEASE6 };
    struct lease6 row;

    site6_apply(&node, SERVE "\n" SITE6_LAN(", match-duid: no"));
    (void)site6_exchange(&node, MSG6(REQUEST, 1, .na = ""));

    const struct last_reply6 had = site6_last_reply(&node);

    assert_true(lease6_table_find(store6_leases(node.store), prefix6_from(had.address), &row));
    c.import_lease6 = (struct import_lease6_command){
        .prefix = prefix6_from(prefix),
        .iaid = 1,
        .client.duid = row.client.duid,
        .expires_at = instant_add_ms(node.cluster_time, 8 * HOUR_MS),
    };
    assert_int_equal(one_node_apply(&node, c), OUTCOME_DONE);
    (void)tend(ALL_VOUCH);
    lose_quorum();
    assert_int_equal(site6_send(&node, MSG6(REQUEST, 1, .mac = 2, .pd = prefix)), 0);
    assert_int_equal(site6_send(&node, MSG6(RENEW, 1, .pd = prefix)), 1);
}

static bool has_dns_name(struct ip address, struct bytes label)
{
    struct name_row row;

    return name_table_of_address(store_names(node.store), ip_bytes(&address), &row) &&
           row.state == NAME_LIVE && bytes_equal(row.label, label);
}

TEST(a_record_sets_the_host_name_unless_a_renewal_has_overtaken_it)
{
    const struct ip4 address = obtain(1);
    struct client_message m = client_renewing(1, address);

    site6_apply(&node, SETTINGS(SERVE, ZONE));
    for (unsigned is_late = 0; is_late <= 1; is_late++) {
        lose_quorum();
        m.host_name = bytes_of_text("lent");
        assert_int_equal(client_send(&node, m), 1);
        if (is_late) {
            one_node_wait(&node, HOUR_MS / 2);
            node.view.has_majority = true;
            m.host_name = bytes_of_text("newer");
            (void)client_send(&node, m);
            one_node_commit(&node);
            assert_true(bytes_equal(machine_row(address)->hostname, m.host_name));
        }
        regain_quorum();
        assert_true(vouches());
        assert_true(bytes_equal(machine_row(address)->hostname, m.host_name));
        assert_true(has_dns_name(ip_of4(address), m.host_name));
    }
}

TEST(a_record_sets_the_name_in_ipv6_unless_a_renewal_has_overtaken_it)
{
    const char *fqdn_a = "0027 0003 01 0161", *fqdn_b = "0027 0003 01 0162";
    const struct last_reply6 had = obtain6(1);
    const struct ip address = ip_of6(prefix6_from(had.address).address);

    site6_apply(&node, SETTINGS(SERVE, ZONE));
    for (unsigned is_late = 0; is_late <= 1; is_late++) {
        lose_quorum();
        assert_int_equal(site6_send(&node, MSG6(RENEW, 1, .na = had.address, .more = fqdn_a)), 1);
        if (is_late) {
            one_node_wait(&node, HOUR_MS / 2);
            node.view.has_majority = true;
            (void)site6_exchange(&node, MSG6(RENEW, 1, .na = had.address, .more = fqdn_b));
        }
        regain_quorum();
        assert_true(vouches());
        assert_true(has_dns_name(address, bytes_of_text(is_late ? "b" : "a")));
    }
}

TEST(a_record_sets_the_next_hop_unless_a_renewal_has_overtaken_it)
{
    const struct last_reply6 had = obtain6(1);
    struct lease6 row;

    for (unsigned is_late = 0; is_late <= 1; is_late++) {
        lose_quorum();
        assert_int_equal(site6_send(&node, MSG6(RENEW, 1, .host = 7, .pd = had.prefix)), 1);
        if (is_late) {
            one_node_wait(&node, HOUR_MS / 2);
            node.view.has_majority = true;
            (void)site6_exchange(&node, MSG6(RENEW, 1, .host = 8, .pd = had.prefix));
        }
        regain_quorum();
        assert_true(vouches());
        assert_true(lease6_table_find(store6_leases(node.store), prefix6_from(had.prefix), &row));
        assert_int_equal(ip6_bytes(&row.next_hop).at[15], is_late ? 8 : 7);
    }
}

TEST(a_record_keeps_the_port_although_the_majority_has_let_the_lease_expire)
{
    const struct bytes port = bytes_of_text("\1\4port");
    struct client_message m = client_selecting(DIRECTOR, reserved, id1);

    m.giaddr = lan_address(1, 254);
    m.agent_info = port;
    (void)client_send(&node, m);
    one_node_commit(&node);
    lose_quorum();
    for (unsigned i = 0; i < 40 && machine_row(reserved)->state == LEASE_BOUND; i++) {
        one_node_wait(&node, HOUR_MS / 2);
        assert_int_equal(client_send(&node, client_renewing(DIRECTOR, reserved)), 1);
        (void)tend(FIRST_VOUCHES);
    }
    assert_int_not_equal(machine_row(reserved)->state, LEASE_BOUND);
    regain_quorum();
    assert_int_equal(machine_row(reserved)->state, LEASE_BOUND);
    assert_true(bytes_equal(machine_row(reserved)->agent_info, port));
}

/* ---- Closed holds */

TEST(a_released_address_stays_held_until_all_have_vouched)
{
    const struct ip4 address = obtain(1);
    const struct last_reply6 had = obtain6(1);

    give_back(MESSAGE_RELEASE, 1, address);
    (void)site6_exchange(&node, MSG6(RELEASE, 1, .na = had.address, .pd = had.prefix));
    assert_int_equal(tend(SOME_SILENT), 0);
    assert_int_equal(store_count_closed(node.store), 3);
    assert_int_not_equal(machine_obtain(2, "", address).value, address.value);
    assert_true(is_held6(had.address) && is_held6(had.prefix));
    lose_quorum();
    assert_int_equal(reboot(1, address) + site6_send(&node, MSG6(REBIND, 1, .pd = had.prefix)), 0);
    assert_int_equal(tend(ALL_VOUCH), 3);
    assert_false(is_held(address) || is_held6(had.address) || is_held6(had.prefix));
    assert_int_equal(store_count_closed(node.store), 0);
}

TEST(its_own_client_gets_a_closed_hold_back)
{
    const struct ip4 address = obtain(1);
    const struct last_reply6 had = obtain6(1);

    give_back(MESSAGE_RELEASE, 1, address);
    (void)site6_exchange(&node, MSG6(RELEASE, 1, .na = had.address, .pd = had.prefix));
    assert_int_equal(obtain(1).value, address.value);
    (void)obtain6(1);
    assert_int_equal(tend(ALL_VOUCH), 0);
    assert_true(site6_is_bound(&node, had.address) && site6_is_bound(&node, had.prefix));
}

TEST(a_declined_address_waits_for_the_nodes_and_for_its_quarantine)
{
    const struct ip4 address = obtain(1);
    const struct instant hold = machine_row(address)->held_until;

    give_back(MESSAGE_DECLINE, 1, address);
    assert_false(instant_before(machine_row(address)->held_until, hold));
    assert_int_equal(tend(ALL_VOUCH), 1);
    assert_int_equal(machine_row(address)->state, LEASE_DECLINED);
    assert_int_equal(
        instant_seconds_until(machine_row(address)->held_until, machine_row(address)->expires_at)
            .value,
        lan()->probation.value);
}

TEST(the_end_of_a_quarantine_leaves_the_hold_closed)
{
    const struct ip4 address = obtain(1);
    const struct last_reply6 had = obtain6(1);
    struct command c = { .kind = COMMAND_REVOKE_LEASE };
    struct lease6 row;

    give_back(MESSAGE_DECLINE, 1, address);
    (void)site6_exchange(&node, MSG6(DECLINE, 1, .na = had.address));
    c.revoke_lease = (struct revoke_lease_command){ address,
                                                    machine_row(address)->client_key,
                                                    REVOCATION_END_QUARANTINE };
    assert_int_equal(one_node_apply(&node, c), OUTCOME_DONE);
    assert_true(lease6_table_find(store6_leases(node.store), prefix6_from(had.address), &row));
    c.kind = COMMAND_REVOKE_LEASE6;
    c.revoke_lease6 =
        (struct revoke_lease6_command){ row.prefix, row.client.duid, REVOCATION_END_QUARANTINE };
    assert_int_equal(one_node_apply(&node, c), OUTCOME_DONE);
    assert_true(is_held(address) && is_held6(had.address));
    assert_int_equal(tend(ALL_VOUCH), 2);
    assert_false(is_held(address) || is_held6(had.address));
}

TEST(a_short_pool_gives_up_its_oldest_ended_leases)
{
    struct ip4 addresses[16];
    const struct last_reply6 oldest = obtain6(1);

    for (uint8_t i = 0; i < 16; i++) {
        addresses[i] = obtain((uint8_t)(i + 1));
        (void)obtain6(2u + i % 3);
    }
    assert_int_equal(tend(ALL_VOUCH), 0);
    one_node_wait(&node, 2 * HOUR_MS + 20000);
    (void)tend(SOME_SILENT); /* a silent node may have renewed them */
    assert_int_equal(machine_row(addresses[0])->state, LEASE_BOUND);
    (void)tend(ALL_VOUCH);
    assert_true(is_held(addresses[0]));
    (void)tend(ALL_VOUCH);
    for (unsigned i = 0; i < 16; i++) {
        assert_int_equal(is_held(addresses[i]), i >= 14);
    }
    assert_true(is_held6(oldest.address) && !is_held6(oldest.prefix));
}

TEST(a_lease_from_before_serve_is_marked_and_keeps_its_whole_hold)
{
    site6_apply(&node, SETTINGS(ONLY_RENEWALS, ""));

    const struct ip4 address = obtain(1);

    assert_int_equal(machine_row(address)->hold, 0);
    site6_apply(&node, SETTINGS(SERVE, ""));
    assert_int_equal(tend(SOME_SILENT), 1);
    assert_int_equal(machine_row(address)->hold, HOLD_OPEN);
    give_back(MESSAGE_RELEASE, 1, address);
    assert_int_equal(tend(ALL_VOUCH), 0);
    assert_true(is_held(address));
}

TEST(back_under_renew_the_marks_go_when_all_have_vouched)
{
    const struct ip4 address = obtain(1);

    site6_apply(&node, SETTINGS(ONLY_RENEWALS, ""));
    (void)tend(SOME_SILENT);
    assert_int_equal(machine_row(obtain(1))->hold, HOLD_OPEN);
    (void)tend(ALL_VOUCH);
    assert_false(store_marks_holds(node.store));
    assert_true(is_held(address));
}

/* ---- Reserved addresses */

TEST(a_reserved_client_is_served_a_month_after_its_release)
{
    give_back(MESSAGE_RELEASE, DIRECTOR, obtain(DIRECTOR));
    (void)obtain6(DIRECTOR);
    for (unsigned i = 0; i < 60; i++) {
        one_node_wait(&node, 12 * HOUR_MS);
        assert_true(tend(ALL_VOUCH) > 0);
    }
    assert_int_equal(tend(ALL_VOUCH), 0);
    assert_false(site6_is_bound(&node, RESERVED6));
    lose_quorum();
    one_node_wait(&node, 14 * HOUR_MS);
    assert_int_equal(obtain(DIRECTOR).value, reserved.value);
    (void)obtain6(DIRECTOR);
    regain_quorum();
    assert_int_equal(machine_row(reserved)->state, LEASE_BOUND);
    assert_true(site6_is_bound(&node, RESERVED6));
}

TEST(a_reserved_client_that_never_had_its_address_gets_it)
{
    lose_quorum();
    one_node_wait(&node, 14 * HOUR_MS);
    assert_int_equal(reboot(1, reserved) + site6_send(&node, MSG6(REBIND, 1, .pd = RESERVED6)), 0);
    assert_int_equal(machine_obtain(DIRECTOR, "any", IP4_ANY).value, reserved.value);
    assert_int_not_equal(machine_obtain(DIRECTOR, "guest", IP4_ANY).value, reserved.value);
    (void)obtain6(DIRECTOR);
    assert_int_equal(site6_send(&node, MSG6(REBIND, 7, .mac = DIRECTOR, .pd = RESERVED6)), 0);
    regain_quorum();
    assert_int_equal(machine_row(reserved)->state, LEASE_BOUND);
    assert_true(site6_is_bound(&node, RESERVED6));
}

TEST(a_reservation_that_an_operator_has_just_added_is_served)
{
    static const uint8_t mac[] = { 2, 0, 0, 0, 0, 5 };
    struct prefix6 address6 = prefix6_from("fd00:1::5");
    const struct reservation r = {
        .hw_type = 1,
        .hw_address = bytes_of(mac, sizeof mac),
        .address = lan_address(1, 105),
        .addresses6 = &address6,
        .n_addresses6 = 1,
    };
    struct command c = { .kind = COMMAND_PUT_RESERVATION, .put_reservation.id = 1 };
    struct arena arena;

    arena_init(&arena);
    assert_int_equal(reservation_encode(&r, &arena, &c.put_reservation.reservation), 0);
    assert_int_equal(one_node_apply(&node, c), OUTCOME_DONE);
    arena_deinit(&arena);
    assert_int_equal(tend(SOME_SILENT), 2);
    lose_quorum();
    assert_int_equal(obtain(5).value, r.address.value);
    (void)obtain6(5);
    regain_quorum();
    assert_true(site6_is_bound(&node, "fd00:1::5"));
}

TEST(a_reserved_client_renews_the_lease_of_a_former_server)
{
    lose_quorum();
    assert_int_equal(machine_renew(DIRECTOR, "", reserved), MESSAGE_ACK);
    assert_int_equal(site6_send(&node, MSG6(REBIND, DIRECTOR, .pd = RESERVED6)), 1);
}

TEST(a_lost_loan_of_a_reserved_prefix_stays_with_the_ia_that_renews_it)
{
    const char *second_ia = "0019 0029 00000002 00000000 00000000"
                            " 001a 0019 00000000 00000000 38 fd009000 00000000 00000000 00000000";
    struct lease6 row;

    (void)site6_exchange(&node, MSG6(RENEW, DIRECTOR, .pd = "", .more = second_ia));
    assert_true(lease6_table_find(store6_leases(node.store), prefix6_from(RESERVED6), &row));
    assert_int_equal(row.iaid, 2);
}

TEST(with_quorum_a_vacant_hold_delays_no_import_and_no_rebind)
{
    static const uint8_t key[] = { 1, 2, 0, 0, 0, 0, DIRECTOR };
    struct command c = { .kind = COMMAND_IMPORT_LEASE };

    c.import_lease = (struct import_lease_command){
        .address = reserved,
        .client_key = bytes_of(key, sizeof key),
        .hw_type = 1,
        .hw_address = bytes_of(key + 1, sizeof key - 1),
        .expires_at = instant_add_ms(node.cluster_time, HOUR_MS),
    };
    assert_int_equal(one_node_apply(&node, c), OUTCOME_DONE);
    (void)site6_exchange(&node, MSG6(REBIND, DIRECTOR, .pd = RESERVED6));
    assert_true(site6_is_bound(&node, RESERVED6));
}

TEST(a_vacant_hold_goes_to_another_host_only_when_all_have_vouched)
{
    site6_apply(&node, SETTINGS_FOR("hw-address: '02:00:00:00:00:01'", SERVE, ""));
    set_second_away(true);
    assert_int_not_equal(obtain(1).value, reserved.value);
    assert_int_equal(tend(SOME_SILENT), 2);
    assert_int_equal(tend(SOME_SILENT), 0);
    (void)obtain6(1);
    assert_false(site6_is_bound(&node, RESERVED6));
    assert_int_equal(tend(ALL_VOUCH), 2);
    assert_int_equal(tend(ALL_VOUCH), 2);
    assert_int_equal(obtain(1).value, reserved.value);
    (void)obtain6(1);
    assert_true(site6_is_bound(&node, RESERVED6));
}

TEST(a_reservation_that_several_hosts_match_gets_no_vacant_hold)
{
    static const char *const settings[] = {
        SETTINGS_FOR("circuit-id: p7", SERVE, ""),
        SETTINGS_FOR("hw-address: ['02:00:00:00:00:aa', '02:00:00:00:00:ab']", SERVE, ""),
    };

    for (unsigned i = 0; i < 2; i++) {
        site6_apply(&node, settings[i]);
        (void)tend(ALL_VOUCH);
        (void)tend(ALL_VOUCH);
        assert_int_equal(tend(ALL_VOUCH), 0);
        assert_false(is_held(reserved) || is_held6(RESERVED6));
    }
}

TEST(a_vacant_hold_from_before_a_recovery_is_waited_for_in_full)
{
    assert_int_equal(recluster_survivor(node.store, &(struct recluster_survivor){ .node = 1 }), 0);
    assert_int_equal(one_node_restart(&node), 0);
    regain_quorum();
    assert_int_equal(machine_renew(DIRECTOR, "", reserved), MESSAGE_ACK);
    give_back(MESSAGE_RELEASE, DIRECTOR, reserved);
    assert_int_equal(machine_row(reserved)->state, LEASE_RELEASED);
    site6_apply(&node, SETTINGS_FOR("circuit-id: p7", SERVE, ""));
    (void)tend(ALL_VOUCH);
    (void)tend(ALL_VOUCH);
    assert_true(is_held(reserved) && is_held6(RESERVED6));
}

TEST(a_standing_hold_is_handed_to_the_next_boot_stage)
{
    give_back(MESSAGE_RELEASE, DIRECTOR, obtain(DIRECTOR));
    (void)obtain6(DIRECTOR);
    (void)site6_exchange(&node, MSG6(RELEASE, DIRECTOR, .pd = RESERVED6));
    assert_int_equal(tend(ALL_VOUCH), 2);
    assert_int_equal(machine_obtain(DIRECTOR, "installer", IP4_ANY).value, reserved.value);
    (void)site6_exchange(&node, MSG6(REQUEST, 7, .mac = DIRECTOR, .host = 7, .pd = ""));
    one_node_probed(&node, nullptr);
    one_node_commit(&node);
    assert_true(site6_is_bound(&node, RESERVED6));
}

TEST(a_revoked_reservation_returns_only_to_a_client_that_asks_anew)
{
    struct command c = { .kind = COMMAND_REVOKE_LEASE };
    struct lease6 row;

    c.revoke_lease = (struct revoke_lease_command){ reserved,
                                                    machine_row(obtain(DIRECTOR))->client_key,
                                                    REVOCATION_AFTER_HOLD };
    assert_int_equal(one_node_apply(&node, c), OUTCOME_DONE);
    (void)obtain6(DIRECTOR);
    assert_true(lease6_table_find(store6_leases(node.store), prefix6_from(RESERVED6), &row));
    c.kind = COMMAND_REVOKE_LEASE6;
    c.revoke_lease6 =
        (struct revoke_lease6_command){ row.prefix, row.client.duid, REVOCATION_AFTER_HOLD };
    assert_int_equal(one_node_apply(&node, c), OUTCOME_DONE);
    assert_int_equal(tend(ALL_VOUCH), 0); /* their promises run */
    assert_int_equal(machine_renew(DIRECTOR, "", reserved), MESSAGE_NAK);
    (void)site6_exchange(&node, MSG6(RENEW, DIRECTOR, .pd = RESERVED6));
    assert_false(site6_is_bound(&node, RESERVED6));
    assert_int_equal(obtain(DIRECTOR).value, reserved.value);
    (void)obtain6(DIRECTOR);
    assert_true(site6_is_bound(&node, RESERVED6));
}

/* ---- Spare addresses */

TEST(new_clients_get_the_spare_addresses_and_keep_them)
{
    lose_quorum();

    const struct ip4 first = obtain(1), second = obtain(2);
    const struct last_reply6 first6 = obtain6(1), second6 = obtain6(2);

    assert_int_not_equal(first.value, second.value);
    assert_string_not_equal(first6.address, second6.address);
    assert_string_equal(first6.prefix, "");
    one_node_wait(&node, HOUR_MS / 2);
    assert_int_equal(discover(3) + site6_send(&node, MSG6(SOLICIT, 3, .na = "")), 0);
    assert_int_equal(count_of(REASON_NO_SPARE) + site6_count(&node, REASON_NO_SPARE), 2);
    assert_int_equal(client_send(&node, client_renewing(3, first)), 0);
    assert_int_equal(site6_send(&node, MSG6(RENEW, 3, .na = first6.address)), 0);
    assert_int_equal(site6_send(&node, MSG6(RENEW, 1, .na = first6.address)), 1);
    assert_int_equal(exchanges_spares(node.exchanges, lan(), true).lent, 2);
    regain_quorum();
    assert_int_equal(exchanges_n_unrecorded(node.exchanges), 0);
    assert_int_equal(machine_renew(1, "", first), MESSAGE_ACK);
    assert_true(site6_is_bound(&node, first6.address) && site6_is_bound(&node, second6.address));
    assert_int_equal(tend(ALL_VOUCH), 4);
}

TEST(a_spare_address_is_lent_again_after_its_lease_unless_a_bind_may_be_under_way)
{
    lose_quorum();
    (void)obtain(1);
    node.view.has_majority = true;
    (void)site6_wait(&node, 250);
    one_node_answer(&node, (struct result){ .outcome = OUTCOME_TIMEOUT });
    lose_quorum();

    const struct ip4 second = obtain(2);

    give_back(MESSAGE_RELEASE, 2, second);
    assert_int_equal(discover(3), 0);
    (void)site6_wait(&node, HOUR_MS + 20000);
    assert_int_equal(obtain(3).value, second.value);
    assert_int_equal(discover(4), 0);
}

TEST(a_client_that_declines_a_loan_gets_another)
{
    lose_quorum();

    const struct ip4 first = obtain(1);

    give_back(MESSAGE_DECLINE, 1, first);
    assert_int_not_equal(obtain(1).value, first.value);
}

TEST(a_late_record_ends_no_lease_and_only_its_address_waits)
{
    lose_quorum();

    const struct ip4 lent = obtain(1);

    one_node_wait(&node, EXCHANGE_TIMEOUT_MS); /* until then, a Bind may be for an older request */
    node.view.has_majority = true;

    const struct ip4 bound = obtain(1);

    regain_quorum();
    assert_int_equal(machine_row(bound)->state, LEASE_BOUND);
    assert_int_equal(machine_row(lent)->hold, HOLD_CLOSED);
    regain_quorum();
    assert_true(vouches());
    one_node_wait(&node, HOUR_MS - 10000);
    (void)tend(ALL_VOUCH);
    assert_true(is_held(lent));
    one_node_wait(&node, 30000);
    assert_false(is_held(lent));
}

TEST(the_spare_address_of_a_peer_is_neither_given_nor_refused)
{
    struct spare_walk w = { .network = lan(), .node = 2 };

    assert_true(store_next_spare(node.store, &w));
    assert_int_equal(client_send(&node, client_renewing(1, ip_as4(w.at.network))), 0);
    assert_int_equal(node.n_queued, 1); /* its recall */
    assert_true(store_next_spare(node.store, &w));
    lose_quorum();
    assert_int_equal(client_send(&node, client_renewing(2, ip_as4(w.at.network))), 0);
    assert_int_equal(client_send(&node, client_selecting(1, ip_as4(w.at.network), id1)), 0);
}

TEST(a_node_with_quorum_does_not_refuse_the_request_for_it)
{
    struct spare_walk w = { .network = lan(), .node = 2 };

    assert_true(store_next_spare(node.store, &w));
    assert_int_equal(client_send(&node, client_selecting(1, ip_as4(w.at.network), id1)), 0);
    assert_int_equal(count_of(REASON_LENT_BY_PEER), 1);
}

TEST(a_router_with_only_a_prefix_gets_an_address_from_the_node_that_it_asks)
{
    struct spare_walk w = { .network = lan(), .node = 2, .is_ipv6 = true };
    char of_peer[IP_TEXT_MAX];

    assert_true(store_next_spare(node.store, &w));
    (void)ip_format(w.at.network, of_peer);
    (void)site6_exchange(&node, MSG6(REQUEST, DIRECTOR, .pd = ""));
    lose_quorum();
    assert_int_equal(site6_send(&node, MSG6(REQUEST, DIRECTOR, .na = of_peer, .pd = RESERVED6)), 0);
    assert_int_equal(site6_send(&node, MSG6(RENEW, DIRECTOR, .na = of_peer, .pd = RESERVED6)), 0);
    assert_int_equal(site6_send(&node, MSG6(RENEW, DIRECTOR, .na = "", .pd = RESERVED6)), 1);
    assert_int_equal(site6_last_reply(&node).na.n, 1);
}

TEST(a_relayed_loan_keeps_its_line_and_counts_against_the_limit)
{
    struct client_message m = {
        .type = MESSAGE_DISCOVER,
        .client = 1,
        .giaddr = lan_address(1, 254),
        .agent_info = bytes_of_text("\1\2p7"),
    };

    site6_apply(&node, SETTINGS(SERVE, "  limits: {leases-per-circuit: 1}\n"));
    lose_quorum();
    assert_int_equal(client_send(&node, m), 1);

    struct client_message request = m;

    request.type = MESSAGE_REQUEST;
    request.wanted = client_last_reply(&node)->header.yiaddr;
    request.server_id = id1;
    assert_int_equal(client_send(&node, request), 1);
    assert_int_equal(machine_renew(1, "", request.wanted), MESSAGE_ACK);
    m.client = 2;
    assert_int_equal(client_send(&node, m), 0);
    assert_int_equal(count_of(REASON_LIMITED), 1);
    regain_quorum();
    assert_true(bytes_equal(machine_row(request.wanted)->agent_info, m.agent_info));
}

/* Returns whether @client, behind the relay's port @line, gets an IPv6 address. */
static bool gets6(unsigned client, const char *line)
{
    const struct client_message6 m =
        MSG6(REQUEST, client, .na = "", .waited_ms = 60000, .link = "fd00:1::1", .line = line);

    return site6_exchange(&node, m) == 1 && site6_last_reply(&node).address[0] != '\0';
}

TEST(loans_and_leases_of_ipv6_count_against_the_limit_of_their_line)
{
    site6_apply(&node, SERVE "\n" SITE6_LAN(", limits: {leases-per-circuit: 1}"));
    assert_true(gets6(1, "p1"));
    lose_quorum();
    assert_false(gets6(2, "p1"));
    assert_true(gets6(3, "p2"));
    assert_false(gets6(4, "p2"));
    assert_true(gets6(3, "p2"));
    assert_true(gets6(4, "p3"));
}

TEST(an_import_gets_a_spare_address_only_when_all_have_vouched)
{
    struct spare_walk w = { .network = lan(), .node = 2 };
    struct command c = { .kind = COMMAND_IMPORT_LEASE };

    assert_true(store_next_spare(node.store, &w));
    c.import_lease.address = ip_as4(w.at.network);
    c.import_lease.client_key = bytes_of_text("old");
    c.import_lease.expires_at = instant_add_ms(node.cluster_time, HOUR_MS);
    assert_int_equal(one_node_apply(&node, c), OUTCOME_TAKEN);
    (void)tend(SOME_SILENT);
    assert_int_equal(one_node_apply(&node, c), OUTCOME_TAKEN);
    assert_int_equal(tend(ALL_VOUCH), 1);
    assert_int_equal(tend(ALL_VOUCH), 0);
    assert_int_equal(one_node_apply(&node, c), OUTCOME_DONE);
}

TEST(after_a_recovery_the_client_that_renews_a_spare_address_keeps_it)
{
    lose_quorum();

    const struct ip4 lent = obtain(1);
    const struct last_reply6 lent6 = obtain6(1);

    assert_int_equal(recluster_survivor(node.store, &(struct recluster_survivor){ .node = 1 }), 0);
    assert_int_equal(one_node_restart(&node), 0);
    regain_quorum();
    assert_int_equal(tend(ALL_VOUCH), 8); /* each now ends with the loans that it may have */
    assert_true(is_held(lent) && is_held6(lent6.address));
    assert_int_equal(machine_renew(1, "", lent), MESSAGE_ACK);
    (void)site6_exchange(&node, MSG6(RENEW, 1, .na = lent6.address));
    assert_true(site6_is_bound(&node, lent6.address));
}
