#include "toy_requestor.h"

AROUND_EACH(fresh, done);

/* --- by UDP --- */

TEST(rule_180_an_address_finds_its_prefix_with_what_is_left_of_it)
{
    bind_few();
    query_case_wait(&c, 100000);
    assert_string_equal(by_udp(by_address(ip6_add(query_case_prefix(2).address, 9))), "m15 c2 +2");
    assert_int_equal(seen.valid, 3500);
    assert_int_equal(seen.preferred, 2600);
    assert_int_equal(seen.last_transaction, 100);
    assert_string_equal(by_udp(by_address(query_case_prefix(3).address)), "m15 c1 +3 +1");
    assert_string_equal(by_udp(by_address(query_case_address(4).address)), "m15 c1 @4");
    query_case_wait(&c, 3500000);
    assert_string_equal(by_udp(by_address(query_case_address(4).address)), "m15");
}

TEST(rule_178_relay_data_is_told_to_who_asks_for_it)
{
    struct question q = by_client(1, CASE_EAST);

    bind_few();
    assert_string_equal(by_udp(q), "m15 c1 +1 +3");
    assert_int_equal(seen.n_relay_data, 0);
    q.inside = OPTION6_RELAY_DATA;
    assert_string_equal(by_udp(q), "m15 c1 +1 +3");
    assert_true(seen.n_relay_data > IP6_SIZE + RELAY_MESSAGE_HEADER_SIZE);
    q.link = CASE_WEST;
    assert_string_equal(by_udp(q), "m15 c1 @4");
    assert_int_equal(seen.n_relay_data, 0);
}

TEST(rule_180_a_client_on_two_links_is_told_as_its_links)
{
    bind_few();
    assert_string_equal(by_udp(by_client(1, IP6_ANY)), "m15 links2");
    assert_string_equal(by_udp(by_client(1, CASE_EAST)), "m15 c1 +1 +3");
    assert_string_equal(by_udp(by_client(2, IP6_ANY)), "m15 c2 +2");
    assert_string_equal(by_udp(by_client(2, CASE_WEST)), "m15");
    assert_string_equal(by_tcp(by_client(1, IP6_ANY)), "m15 c1 @4 m17 c1 +1 +3 m16");
}

TEST(rule_177_what_cannot_be_answered_gets_its_status)
{
    assert_string_equal(by_udp(by_address(query_case_prefix(9).address)), "m15");
    assert_string_equal(by_udp(by_address(CASE_REQUESTOR)), "m15 s9");
    assert_string_equal(by_udp(by_client(1, CASE_REQUESTOR)), "m15 s9");
    assert_string_equal(by_udp((struct question){ .type = 77 }), "m15 s7");
    assert_string_equal(by_udp((struct question){ .type = 1 }), "m15 s8");
    assert_string_equal(by_udp(BY_RELAY), "m15 s10");
    assert_string_equal(by_udp((struct question){ .type = 0 }), "");
    assert_string_equal(by_udp(ACTIVE(0)), "");
    assert_string_equal(by_tcp((struct question){ .type = 3 }), "m15 s8");
    assert_string_equal(by_tcp((struct question){ .message = MESSAGE6_STARTTLS }), "m7 s15");
    assert_false(is_over());
}

TEST(rule_183_a_node_that_is_not_sure_sends_the_requestor_on)
{
    bind_few();
    c.view.is_current = false;
    assert_string_equal(by_udp(by_client(2, IP6_ANY)), "");
    assert_string_equal(by_tcp(BY_RELAY), "");
    query_case_wait(&c, SESSION_UNCONFIRMED_MS);
    assert_string_equal(read_all(), "m15 s11");
    assert_true(is_over());
}

TEST(rule_181_others_get_not_allowed_and_nothing_more)
{
    bind_few();
    assert_string_equal(by_udp_from(by_client(2, IP6_ANY), CASE_WEST), "m15 s10");
    connect_again(CASE_WEST);
    send_query(BY_RELAY);
    assert_string_equal(by_tcp(ACTIVE(0)), "m15 s10");
    assert_true(is_over());
    connect_again(CASE_WEST);
    query_case_wait(&c, SESSION_UNAUTHORIZED_MS);
    assert_true(is_over());
}

/* --- bulk --- */

TEST(rule_179_bulk_queries_follow_each_other_on_one_connection)
{
    const struct question remote = { .type = 5, .code = 37, .subject = CASE_REMOTE_ID };
    const struct question other = { .type = 5, .code = 37, .subject = bytes_of("\0\0\0\1x", 5) };

    bind_few();
    assert_string_equal(by_tcp(BY_RELAY), "m15 c1 +1 +3 m17 c2 +2 m16");
    assert_string_equal(by_tcp(remote), "m15 c1 +1 +3 m17 c2 +2 m16");
    send_query(other);
    send_query(BY_LINK(CASE_WEST));
    unread.is_closed = true;
    assert_false(is_over());
    assert_string_equal(read_all(), "m15 m15 c1 @4 m16");
    assert_true(is_over());
}

TEST(rule_179_a_long_answer_misses_no_client_whose_leases_change_meanwhile)
{
    for (unsigned i = 0; i < MANY; i++) {
        query_case_bind(&c, i, query_case_prefix(i));
    }
    query_case_release(&c, query_case_prefix(0));
    query_case_bind(&c, MANY - 1, query_case_prefix(MANY)); /* lies before its older lease */
    begin_reading(BY_LINK(CASE_EAST));
    assert_int_equal(seen.told[1], 1);
    assert_int_equal(seen.told[MANY - 1], 0);
    query_case_release(&c, query_case_prefix(MANY - 1));
    query_case_bind(&c, 1, query_case_prefix(MANY + 1));
    (void)read_all();
    for (unsigned i = 1; i < MANY; i++) {
        assert_int_equal(seen.told[i], 1);
    }
}

TEST(rule_179_no_query_is_read_while_another_is_in_hand)
{
    send_query(BY_RELAY);
    send_query(BY_RELAY);
    read_step();
    assert_false(session_interest(session, &c.view).reads);
    assert_true(unread.n > 0);
    assert_string_equal(read_all(), "m15 m15");
}

TEST(rule_178_options_of_relays_are_told_to_who_asks_for_them)
{
    struct question q = by_client(2, IP6_ANY);

    bind_few();
    (void)by_udp(q);
    assert_int_equal(seen.n_remote_id, 0);
    q.inside = OPTION6_REMOTE_ID;
    (void)by_udp(q);
    assert_int_equal(seen.n_remote_id, CASE_REMOTE_ID.n);
}

/* --- links --- */

TEST(rule_185_a_link_is_found_whatever_its_network_is_called)
{
    bind_few();
    query_case_apply(&c, CASE_SETTINGS("", "west", "office"));
    assert_string_equal(by_tcp(BY_LINK(CASE_EAST)), "m15 c1 +1 +3 m17 c2 +2 m16");
    assert_string_equal(by_tcp(BY_LINK(CASE_WEST)), "m15 c1 @4 m16");
    assert_string_equal(by_udp(by_client(1, IP6_ANY)), "m15 links2");
    assert_string_equal(by_udp(by_client(1, seen.links[0])), "m15 c1 @4");
    assert_string_equal(by_udp(by_client(1, seen.links[1])), "m15 c1 +1 +3");
}

TEST(rule_185_leases_from_before_and_after_a_rename_are_on_one_link)
{
    struct lease6 l;

    bind_few();
    assert_true(lease6_table_find(c.leases, query_case_prefix(3), &l));
    l.network = bytes_of_text("former");
    assert_int_equal(lease6_table_put(c.leases, &l), 0);
    assert_string_equal(by_tcp(BY_LINK(CASE_EAST)), "m15 c1 +1 +3 m17 c2 +2 m16");
}

#define WITH_EAST(ipv6)                                                                          \
    "leasequery: {from: ['2001:db8:ffff::/48']}\nnetworks:\n"                                    \
    "- {name: west, ipv6: {subnets: [{subnet: '2001:db8:f::/64'}]}}\n- {name: new, ipv6: {" ipv6 \
    "}}\n"

TEST(rule_185_a_lease_whose_pool_is_gone_stays_on_the_link_of_its_relay)
{
    bind_few();
    query_case_apply(
        &c,
        WITH_EAST("links: ['2001:db8:e::/64'], delegation: [{prefix: 'fd00::/48', length: 56}]"));
    assert_string_equal(by_tcp(BY_LINK(CASE_EAST)), "m15 c1 +1 +3 m17 c2 +2 m16");
}

TEST(rule_185_a_lease_whose_pool_is_gone_stays_on_the_link_of_its_interface_id)
{
    struct lease6 l;

    bind_few();
    assert_true(lease6_table_find(c.leases, query_case_prefix(2), &l));
    l.client.interface_id = bytes_of_text("olt3");
    assert_int_equal(lease6_table_put(c.leases, &l), 0);
    query_case_apply(&c, WITH_EAST("interface-ids: olt3, subnets: [{subnet: '2001:db8:7::/64'}]"));
    assert_string_equal(by_udp(by_client(2, ip6_of(0x20010db800070000, 0))), "m15 c2 +2");
}

TEST(rule_185_the_link_of_a_link_local_relay_is_told_by_a_global_address)
{
    query_case_apply(
        &c,
        WITH_EAST("links: ['fe80::1'], delegation: [{prefix: '2001:db8:8000::/36', length: 56}]"));
    c.relay_link = ip6_of(0xfe80000000000000, 1);
    bind_few();
    assert_string_equal(by_udp(by_client(1, IP6_ANY)), "m15 links2");
    assert_false(ip6_is_link_local(seen.links[1]));
    assert_string_equal(by_udp(by_client(1, seen.links[1])), "m15 c1 +1 +3");
}

/* --- confirmed rows --- */

TEST(rule_183_a_bulk_query_waits_for_a_confirmation_that_began_after_it)
{
    bind_few();
    query_case_confirm(&c);
    c.view.confirmed.begun++;
    is_cut_off = true;
    assert_string_equal(by_tcp(by_client(2, IP6_ANY)), "");
    c.view.confirmed.done++;
    assert_string_equal(read_all(), "");
    query_case_release(&c, query_case_prefix(2));
    is_cut_off = false;
    assert_string_equal(read_all(), "m15");
}

TEST(rule_183_a_long_answer_is_not_completed_by_a_node_that_is_cut_off)
{
    for (unsigned i = 0; i < MANY; i++) {
        query_case_bind(&c, i, query_case_prefix(i));
    }
    begin_reading(BY_LINK(CASE_EAST));
    is_cut_off = true;
    query_case_wait(&c, SESSION_FRESH_MS + 1);
    assert_string_equal(read_all(), "");
    query_case_wait(&c, SESSION_UNCONFIRMED_MS);
    assert_string_equal(read_all(), "m16 s11");
    assert_true(is_over());
}

/* --- times --- */

TEST(rule_186_a_lease_lasts_as_long_as_a_node_without_a_quorum_may_have_promised)
{
    const struct question q = by_client(2, IP6_ANY);

    c.view.isolated_until = instant_add_ms(c.view.now, -1);
    bind_few();
    query_case_wait(&c, 1000000);
    (void)by_udp(q);
    assert_int_equal(seen.valid, 2600);
    c.view.isolated_until = c.view.now;
    query_case_wait(&c, 3000000);
    assert_string_equal(by_udp(q), "m15 c2 +2");
    assert_int_equal(seen.valid, 600);
    assert_int_equal(seen.preferred, 0);
    assert_string_equal(by_tcp(BY_LINK(CASE_WEST)), "m15 c1 @4 m16");
    query_case_wait(&c, 600000);
    assert_string_equal(by_udp(q), "m15");
    c.view.isolated_until = c.view.now;
    (void)by_udp(q);
    assert_int_equal(seen.valid, 2600); /* the rest of the hold */
}

TEST(rule_187_times_are_wall_time_and_count_an_outage)
{
    struct question q = BY_LINK(CASE_EAST);

    query_case_bind(&c, 1, query_case_prefix(1));
    outage(999000);
    query_case_bind(&c, 2, query_case_prefix(2));
    q.end = wire_time(-1000);
    assert_string_equal(by_tcp(q), "m15 c1 +1 m16");
    assert_int_equal(seen.last_transaction, 1000);
    assert_int_equal(seen.valid, 2600);
    assert_int_equal(seen.n_base_times, 0);
    q = (struct question){ .type = 4, .start = wire_time(0), .inside = OPTION6_RELAY_DATA };
    q.beside = OPTION6_BASE_TIME;
    assert_string_equal(by_tcp(q), "m15 c2 +2 m16");
    assert_int_equal(seen.n_base_times, 2);
    assert_int_equal(seen.base_time, wire_time(0));
}

/* --- bounds --- */

TEST(rule_184_who_does_not_read_is_cut_off)
{
    bind_few();
    send_query(BY_RELAY);
    read_step();
    assert_true(wants_step());

    size_t n = session_step(session, &c.view).n;

    query_case_wait(&c, SESSION_BULK_TIMEOUT_MS - 1);
    session_sent(session, &c.view, 1);
    query_case_wait(&c, SESSION_BULK_TIMEOUT_MS - 1);
    assert_int_equal(session_step(session, &c.view).n, n - 1);
    assert_false(is_over());
    query_case_wait(&c, 1);
    assert_true(is_over());
    assert_int_equal(c.counters.of[QUERY_CUT_OFF], 1);
}

TEST(a_bad_frame_ends_the_connection)
{
    const struct bytes frames[] = { bytes_of("\0\0", 2),
                                    bytes_of("\xff\xff", 2),
                                    bytes_of("\0\4\1abc", 6),
                                    bytes_of("\0\10\16abc\0\1\0\11", 10) };

    for (unsigned i = 0; i < 4; i++) {
        connect_again(CASE_REQUESTOR);
        send_octets(frames[i]);
        assert_string_equal(read_all(), "");
        assert_true(is_over());
        assert_int_equal(c.counters.of[QUERY_DROPPED], i + 1);
    }
}

TEST(rule_184_a_bulk_query_that_cannot_go_on_ends_its_connection)
{
    for (unsigned i = 0; i < MANY; i++) {
        query_case_bind(&c, i, query_case_prefix(i));
    }
    begin_reading(BY_LINK(CASE_EAST));
    lease6_table_clear(c.leases);
    assert_string_equal(read_all(), "m16 s11");
    assert_true(is_over());
}
