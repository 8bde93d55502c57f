#include <stdio.h>

#include "base/reader.h"
#include "proto/dhcp6/option.h"
#include "proto/dhcp6/query.h"
#include "server/leasequery/datagram.h"
#include "support/query_case.h"
#include "support/test.h"

enum { XID = 0x123456, YEAR_2000_S = 946684800, MANY = 5000, QUERY_MAX = 256 };

static struct query_case c;
static struct session *session;

/* What the requestor has read: the messages in words, and how often each client was told. */
static struct {
    char words[1024];
    uint8_t told[MANY];
    uint32_t base_time, preferred, valid, last_transaction;
    size_t n_relay_data;
} seen;

static int fresh(void **state)
{
    (void)state;
    memset(&seen, 0, sizeof seen);
    query_case_init(&c);
    return session_new(&session, &c.view, CASE_REQUESTOR, c.changes, &c.counters);
}

static int done(void **state)
{
    (void)state;
    session = session_free(session);
    query_case_deinit(&c);
    return 0;
}

/* --- the requestor --- */

static void say(const char *word, unsigned number)
{
    size_t n = strlen(seen.words);

    (void)snprintf(seen.words + n, sizeof seen.words - n, "%s%s%u", n > 0 ? " " : "", word, number);
}

static uint32_t number_of(struct bytes value)
{
    struct reader r = reader_of(value);

    return value.n == sizeof(uint32_t) ? reader_u32(&r) : reader_u16(&r);
}

/* Says "c7" for the client, "+1" for prefix 1, "@1" for address 1, and "-1" for an ended one. */
static void read_client(struct bytes data)
{
    struct run_option o;

    assert_true(run_is_whole(data) && run_find(data, OPTION6_CLIENT_TIME).n == 4);
    seen.last_transaction = number_of(run_find(data, OPTION6_CLIENT_TIME));
    seen.n_relay_data = run_find(data, OPTION6_RELAY_DATA).n;
    while (run_next(&data, &o)) {
        size_t times = o.code == OPTION6_IA_ADDRESS ? IP6_SIZE : 0;

        if (o.code == OPTION6_CLIENT_ID) {
            say("c", number_of(bytes_slice(o.value, 3, 2)));
            seen.told[number_of(bytes_slice(o.value, 3, 2))]++;
        } else if (o.code == OPTION6_IA_ADDRESS || o.code == OPTION6_IA_PREFIX) {
            seen.preferred = number_of(bytes_slice(o.value, times, 4));
            seen.valid = number_of(bytes_slice(o.value, times + 4, 4));
            say(seen.valid == 0 ? "-"
                : times > 0     ? "@"
                                : "+",
                o.value.at[15] - (times > 0 ? 1U : 0U));
        }
    }
}

/* Says "m15" for the type, "s10" for a status, and "links2" for option 48. */
static void read_message(struct bytes octets)
{
    struct message6 m;

    assert_int_equal(message6_parse_reply(&m, octets), 0);
    assert_int_equal(m.xid, XID);
    assert_int_equal(message6_has(&m, OPTION6_SERVER_ID), m.type == MESSAGE6_LEASEQUERY_REPLY);
    say("m", m.type);
    if (message6_has(&m, OPTION6_STATUS)) {
        say("s", number_of(bytes_slice(message6_option(&m, OPTION6_STATUS), 0, 2)));
    }
    if (message6_has(&m, OPTION6_CLIENT_LINK)) {
        say("links", (unsigned)(message6_option(&m, OPTION6_CLIENT_LINK).n / IP6_SIZE));
    }
    if (message6_has(&m, OPTION6_BASE_TIME)) {
        seen.base_time = number_of(message6_option(&m, OPTION6_BASE_TIME));
    }
    if (message6_has(&m, OPTION6_CLIENT_DATA)) {
        read_client(message6_option(&m, OPTION6_CLIENT_DATA));
    }
}

struct question {
    uint8_t message, type; /* message 0: LEASEQUERY; type 0: no query */
    struct ip6 link;
    uint16_t code; /* of the subject */
    struct bytes subject;
    uint32_t start;
    bool wants_relay_data;
};

static struct bytes build(struct question q, uint8_t out[QUERY_MAX])
{
    struct writer w = writer_of(out, QUERY_MAX);

    message6_put_header(&w, q.message == 0 ? MESSAGE6_LEASEQUERY : q.message, XID);
    run_put(&w, OPTION6_CLIENT_ID, CASE_RELAY_ID);
    if (q.type != 0) {
        size_t opened = run_open(&w, OPTION6_QUERY);

        writer_u8(&w, q.type);
        writer_bytes(&w, ip6_bytes(&q.link));
        run_put(&w, q.code, q.subject);
        if (q.wants_relay_data) {
            run_put(&w, OPTION6_REQUESTED, bytes_of((const uint8_t[]){ 0, OPTION6_RELAY_DATA }, 2));
        }
        run_close(&w, opened);
    }
    if (q.start != 0) {
        writer_u32(&w, (uint32_t)OPTION6_START_TIME << 16 | 4);
        writer_u32(&w, q.start);
    }
    return writer_done(&w);
}

static struct question by_address(struct ip6 address)
{
    static uint8_t option[IP6_SIZE + 8];

    memcpy(option, address.octets, IP6_SIZE);
    return (struct question){ .type = 1, .code = 5, .subject = bytes_of(option, sizeof option) };
}

static struct question by_client(unsigned client, struct ip6 link)
{
    static struct duid duid;

    duid = query_case_duid(client);
    return (struct question){ .type = 2, .link = link, .code = 1, .subject = duid_bytes(&duid) };
}

#define BY_RELAY       ((struct question){ .type = 3, .code = 53, .subject = CASE_RELAY_ID })
#define BY_LINK(where) ((struct question){ .type = 4, .link = (where) })
#define ACTIVE(since)  ((struct question){ .message = 22, .start = (since) })

static const char *by_udp_from(struct question q, struct ip6 source)
{
    uint8_t query[QUERY_MAX], buffer[REPLY6_SIZE_MAX];
    struct message6 m;

    assert_int_equal(message6_parse(&m, build(q, query)), 0);

    struct bytes answer = datagram_answer(&c.view, &m, source, buffer, &c.counters);

    seen.words[0] = '\0';
    if (answer.n > 0) {
        read_message(answer);
    }
    return seen.words;
}

static const char *by_udp(struct question q)
{
    return by_udp_from(q, CASE_REQUESTOR);
}

static void send_octets(struct bytes b)
{
    uint8_t *at = NULL;

    assert_true(session_room(session, &at) >= b.n);
    memcpy(at, b.at, b.n);
    session_received(session, b.n);
}

static void send_query(struct question q)
{
    uint8_t query[QUERY_MAX];
    struct bytes b = build(q, query);

    send_octets(bytes_of((const uint8_t[]){ 0, (uint8_t)b.n }, 2));
    send_octets(b);
}

static void read_step(void)
{
    struct bytes out = session_step(session, &c.view);

    for (struct reader r = reader_of(out); r.rest.n > 0;) {
        read_message(reader_take(&r, reader_u16(&r)));
    }
    if (out.n > 0) {
        session_sent(session, &c.view, out.n);
    }
}

static const char *read_all(void)
{
    seen.words[0] = '\0';
    while (session_wish(session, &c.view).steps) {
        read_step();
    }
    return seen.words;
}

static const char *by_tcp(struct question q)
{
    send_query(q);
    return read_all();
}

static bool is_over(void)
{
    return session_wish(session, &c.view).is_over;
}

static void connect_again(struct ip6 from)
{
    session = session_free(session);
    assert_int_equal(session_new(&session, &c.view, from, c.changes, &c.counters), 0);
}

/* Client 1 has two prefixes in east and an address in west, client 2 a prefix. */
static void bind_few(void)
{
    query_case_bind(&c, 1, query_case_prefix(1));
    query_case_bind(&c, 2, query_case_prefix(2));
    query_case_bind(&c, 1, query_case_prefix(3));
    query_case_bind(&c, 1, query_case_address(4));
}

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

TEST(rule_180_relay_data_is_told_to_who_asks_for_it)
{
    struct question q = by_client(1, CASE_EAST);

    bind_few();
    assert_string_equal(by_udp(q), "m15 c1 +1 +3");
    assert_int_equal(seen.n_relay_data, 0);
    q.wants_relay_data = true;
    assert_string_equal(by_udp(q), "m15 c1 +1 +3");
    assert_true(seen.n_relay_data > IP6_SIZE + ENVELOPE_HEADER_SIZE);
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

TEST(rule_180_what_cannot_be_answered_gets_its_status)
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

TEST(rule_180_a_node_that_is_not_sure_sends_the_requestor_on)
{
    bind_few();
    c.view.is_sure = false;
    assert_string_equal(by_udp(by_client(2, IP6_ANY)), "");
    assert_string_equal(by_tcp(BY_RELAY), "");
    query_case_wait(&c, SESSION_UNSURE_MS);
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
    query_case_wait(&c, SESSION_STRANGER_MS);
    assert_true(is_over());
}

/* --- bulk --- */

TEST(rule_180_bulk_queries_follow_each_other_on_one_connection)
{
    const struct question remote = { .type = 5, .code = 37, .subject = CASE_REMOTE_ID };
    const struct question other = { .type = 5, .code = 37, .subject = bytes_of("\0\0\0\1x", 5) };

    bind_few();
    assert_string_equal(by_tcp(BY_RELAY), "m15 c1 +1 +3 m17 c2 +2 m16");
    assert_string_equal(by_tcp(remote), "m15 c1 +1 +3 m17 c2 +2 m16");
    send_query(other);
    send_query(BY_LINK(CASE_WEST));
    session_received(session, 0);
    assert_false(is_over());
    assert_string_equal(read_all(), "m15 m15 c1 @4 m16");
    assert_true(is_over());
}

TEST(rule_180_a_long_answer_misses_no_client_whose_leases_change_meanwhile)
{
    for (unsigned i = 0; i < MANY; i++) {
        query_case_bind(&c, i, query_case_prefix(i));
    }
    query_case_release(&c, query_case_prefix(0));
    query_case_bind(&c, MANY - 1, query_case_prefix(MANY)); /* lies before its older lease */
    send_query(BY_LINK(CASE_EAST));
    read_step();
    assert_int_equal(seen.told[1], 1);
    assert_int_equal(seen.told[MANY - 1], 0);
    query_case_release(&c, query_case_prefix(MANY - 1));
    query_case_bind(&c, 1, query_case_prefix(MANY + 1));
    (void)read_all();
    for (unsigned i = 1; i < MANY; i++) {
        assert_int_equal(seen.told[i], 1);
    }
}

/* --- active --- */

TEST(rule_182_what_is_there_comes_first_and_then_each_change)
{
    query_case_bind(&c, 1, query_case_prefix(1));
    assert_string_equal(by_tcp(ACTIVE(0)), "m15 m17 c1 +1 m17 s13");
    query_case_bind(&c, 2, query_case_address(2));
    assert_string_equal(read_all(), "m17 c2 @2");
    assert_int_equal(seen.base_time, c.view.now.ms / 1000 - YEAR_2000_S);
    query_case_bind(&c, 3, query_case_prefix(1));
    query_case_release(&c, query_case_address(2));
    assert_string_equal(read_all(), "m17 c1 -1 m17 c3 +1 m17 c2 -2");
    query_case_wait(&c, SESSION_SIGN_OF_LIFE_MS);
    assert_string_equal(read_all(), "m17");
    c.view.is_sure = false;
    query_case_wait(&c, SESSION_UNSURE_MS);
    assert_string_equal(read_all(), "m16 s11");
}

TEST(rule_182_a_requestor_goes_on_from_its_last_base_time)
{
    bind_few();
    (void)by_tcp(ACTIVE(0));
    query_case_wait(&c, SESSION_SIGN_OF_LIFE_MS);
    (void)read_all();
    connect_again(CASE_REQUESTOR);
    query_case_release(&c, query_case_prefix(2));
    query_case_bind(&c, 5, query_case_prefix(5));
    query_case_wait(&c, 10000);
    assert_string_equal(by_tcp(ACTIVE(seen.base_time)), "m15 m17 c2 -2 m17 c5 +5 m17 s13");
}

TEST(rule_182_who_has_missed_changes_is_told_so_and_gets_all_again)
{
    query_case_bind(&c, 1, query_case_prefix(1));
    assert_string_equal(by_tcp(ACTIVE(1)), "m15 s12 m17 c1 +1 m17 s13");
    for (unsigned i = 0; i <= CHANGES_KEPT; i++) {
        query_case_bind(&c, 1, query_case_prefix(1));
    }
    assert_string_equal(read_all(), "m17 s12 m17 c1 +1 m17 s13");
    lease6_table_clear(c.leases);
    assert_string_equal(read_all(), "m17 s12 m17 s13");
}

/* --- bounds --- */

TEST(rule_184_who_does_not_read_is_cut_off)
{
    bind_few();
    send_query(BY_RELAY);

    size_t n = session_step(session, &c.view).n;

    query_case_wait(&c, SESSION_PATIENCE_MS - 1);
    session_sent(session, &c.view, 1);
    query_case_wait(&c, SESSION_PATIENCE_MS - 1);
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

#define CASE(name) cmocka_unit_test_setup_teardown(name, fresh, done)

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(rule_180_an_address_finds_its_prefix_with_what_is_left_of_it),
        CASE(rule_180_relay_data_is_told_to_who_asks_for_it),
        CASE(rule_180_a_client_on_two_links_is_told_as_its_links),
        CASE(rule_180_what_cannot_be_answered_gets_its_status),
        CASE(rule_180_a_node_that_is_not_sure_sends_the_requestor_on),
        CASE(rule_181_others_get_not_allowed_and_nothing_more),
        CASE(rule_180_bulk_queries_follow_each_other_on_one_connection),
        CASE(rule_180_a_long_answer_misses_no_client_whose_leases_change_meanwhile),
        CASE(rule_182_what_is_there_comes_first_and_then_each_change),
        CASE(rule_182_a_requestor_goes_on_from_its_last_base_time),
        CASE(rule_182_who_has_missed_changes_is_told_so_and_gets_all_again),
        CASE(rule_184_who_does_not_read_is_cut_off),
        CASE(a_bad_frame_ends_the_connection),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
