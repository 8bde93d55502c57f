#include <string.h>

#include "replication/peer/frame.h"
#include "support/test.h"

static struct frame_reader reader;

static int fresh(void **)
{
    frame_reader_init(&reader, 1000000);
    return 0;
}

static int done(void **)
{
    frame_reader_deinit(&reader);
    return 0;
}

AROUND_EACH(fresh, done);

static void feed(const void *bytes, size_t n)
{
    const uint8_t *from = bytes;

    while (n > 0) {
        uint8_t *at;
        size_t capacity;

        assert_int_equal(frame_reader_buffer(&reader, &at, &capacity), 0);
        capacity = capacity < n ? capacity : n;
        memcpy(at, from, capacity);
        frame_reader_filled(&reader, capacity);
        from += capacity;
        n -= capacity;
    }
}

static size_t build(uint8_t *out, const void *message, size_t n)
{
    frame_write_header(out, n);
    memcpy(out + FRAME_HEADER, message, n);
    return FRAME_HEADER + n;
}

TEST(a_frame_that_was_written_is_read)
{
    uint8_t bytes[64];
    struct bytes message;

    feed(bytes, build(bytes, "hello", 5));
    assert_int_equal(frame_reader_next(&reader, &message), 0);
    assert_true(bytes_equal(message, bytes_of_text("hello")));
    assert_int_equal(frame_reader_next(&reader, &message), FRAME_MORE);
}

TEST(a_frame_may_come_byte_by_byte)
{
    uint8_t bytes[64];
    size_t n = build(bytes, "hello", 5);
    struct bytes message;

    for (size_t i = 0; i + 1 < n; i++) {
        feed(bytes + i, 1);
        assert_int_equal(frame_reader_next(&reader, &message), FRAME_MORE);
    }
    feed(bytes + n - 1, 1);
    assert_int_equal(frame_reader_next(&reader, &message), 0);
    assert_true(bytes_equal(message, bytes_of_text("hello")));
}

TEST(many_frames_may_come_at_once_and_half_of_one_more)
{
    uint8_t bytes[256];
    struct bytes message;
    size_t n = 0;

    for (char c = 'a'; c < 'f'; c++) {
        n += build(bytes + n, &c, 1);
    }
    feed(bytes, n - 1);
    for (char c = 'a'; c < 'e'; c++) {
        assert_int_equal(frame_reader_next(&reader, &message), 0);
        assert_int_equal(message.at[0], c);
    }
    assert_int_equal(frame_reader_next(&reader, &message), FRAME_MORE);
    feed(bytes + n - 1, 1);
    assert_int_equal(frame_reader_next(&reader, &message), 0);
    assert_int_equal(message.at[0], 'e');
}

TEST(garbage_is_known_by_its_first_byte)
{
    struct bytes message;

    feed("G", 1);
    assert_int_equal(frame_reader_next(&reader, &message), FRAME_GARBAGE);
}

TEST(another_version_or_type_is_garbage)
{
    static const uint8_t others[][8] = {
        { 'L', 'H', 2, 1 },
        { 'L', 'H', 1, 3 },
        { 'L', 'X', 1, 1 }
    };

    for (unsigned i = 0; i < 3; i++) {
        struct bytes message;

        frame_reader_deinit(&reader);
        frame_reader_init(&reader, 1000000);
        feed(others[i], 8);
        assert_int_equal(frame_reader_next(&reader, &message), FRAME_GARBAGE);
    }
}

/* Sends @message as a periodic one, a byte at a time. Returns the length of its frame. */
static size_t pass(struct patch_bases *sent, const uint8_t *message, size_t n)
{
    static uint8_t frame[FRAME_HEADER + 1000];
    const size_t length = frame_shorten(sent, frame, build(frame, message, n));
    struct bytes got;

    for (size_t i = 0; i < length; i++) {
        assert_int_equal(frame_reader_next(&reader, &got), FRAME_MORE);
        feed(&frame[i], 1);
    }
    assert_int_equal(frame_reader_next(&reader, &got), 0);
    assert_true(bytes_equal(got, bytes_of(message, n)));
    return length;
}

TEST(a_repeated_message_takes_little_more_than_its_changed_bytes)
{
    const uint8_t heartbeat[20] = { 1 };
    uint8_t status[400] = { 2 };
    struct patch_bases sent = {};

    assert_int_equal(pass(&sent, status, sizeof status), FRAME_HEADER + sizeof status);
    assert_int_equal(pass(&sent, heartbeat, sizeof heartbeat), FRAME_HEADER + sizeof heartbeat);
    for (size_t i = 1; i < 10; i++) {
        status[0] = status[1] = status[200] = status[399] = (uint8_t)(10 + i);
        assert_int_equal(pass(&sent, status, sizeof status), 2 + 4 + 3 + 3);
        assert_int_equal(pass(&sent, heartbeat, sizeof heartbeat), 2);
        assert_int_equal(pass(&sent, status, 100 + i), FRAME_HEADER + 100 + i); /* evicts neither */
    }
    patch_bases_deinit(&sent);
}

TEST(every_change_of_a_message_arrives)
{
    static const size_t lengths[] = { 1, 2, 255, 256, 511, 1000 };
    uint8_t message[1000] = {};
    struct patch_bases sent = {};

    for (size_t i = 0; i < 1000; i++) {
        const size_t n = lengths[i / 3 % 6], from = i * 37 % n, changed = i % 2 == 0 ? i % 5 : i;

        for (size_t k = from; k < n && k < from + changed; k += 1 + i % 3) {
            message[k]++;
        }
        assert_true(pass(&sent, message, n) <= FRAME_HEADER + n);
    }
    patch_bases_deinit(&sent);
}

/* Returns what a new reader says of @frame, after the base "abc". */
static int outcome_after_base(size_t message_max, const char *frame, size_t n)
{
    struct bytes message;

    frame_reader_deinit(&reader);
    frame_reader_init(&reader, 1000);
    feed("LH\1\2\0\0\0\3abc", FRAME_HEADER + 3);
    assert_int_equal(frame_reader_next(&reader, &message), 0);
    frame_reader_set_max(&reader, message_max);
    feed(frame, n);
    return frame_reader_next(&reader, &message);
}

TEST(a_patch_that_does_not_fit_is_garbage)
{
    assert_int_equal(outcome_after_base(1000, "\x80\3\2\1x", 5), 0);
    assert_int_equal(outcome_after_base(1000, "\x80\3\3\1x", 5), FRAME_GARBAGE); /* too far */
    assert_int_equal(outcome_after_base(1000, "\x80\3\0\2x", 5), FRAME_GARBAGE); /* cut short */
    assert_int_equal(outcome_after_base(1000, "\x81\0", 2), FRAME_GARBAGE);      /* unused base */
    assert_int_equal(outcome_after_base(1000, "\x84\0", 2), FRAME_GARBAGE);
    assert_int_equal(outcome_after_base(1000, "LH\1\2\0\0\0\0", 8), FRAME_GARBAGE);
}

TEST(patches_and_bases_are_garbage_before_the_hello)
{
    assert_int_equal(outcome_after_base(FRAME_HANDSHAKE_MAX, "\x80\0", 2), FRAME_GARBAGE);
    assert_int_equal(outcome_after_base(FRAME_HANDSHAKE_MAX, "LH\1\2", 4), FRAME_GARBAGE);
}

TEST(a_length_of_two_gigabytes_is_garbage_and_allocates_nothing)
{
    static const uint8_t header[] = { 'L', 'H', 1, 1, 0x7f, 0xff, 0xff, 0xff };
    struct bytes message;

    feed(header, sizeof header);
    assert_int_equal(frame_reader_next(&reader, &message), FRAME_GARBAGE);
    assert_true(reader.size <= FRAME_READ_MAX);
}

TEST(memory_follows_what_arrived_not_what_was_announced)
{
    static const uint8_t header[] = { 'L', 'H', 1, 1, 0, 0x0f, 0, 0 };
    struct bytes message;

    feed(header, sizeof header);
    assert_int_equal(frame_reader_next(&reader, &message), FRAME_MORE);
    assert_true(reader.size <= FRAME_READ_MAX);
}

TEST(an_unauthenticated_peer_gets_a_small_buffer_and_a_short_message)
{
    uint8_t bytes[FRAME_HEADER];
    struct bytes message;

    frame_reader_deinit(&reader);
    frame_reader_init(&reader, FRAME_HANDSHAKE_MAX);
    frame_write_header(bytes, FRAME_HANDSHAKE_MAX + 1);
    feed(bytes, sizeof bytes);
    assert_int_equal(reader.size, FRAME_READ_MIN);
    assert_int_equal(frame_reader_next(&reader, &message), FRAME_GARBAGE);
}

TEST(large_frames_pass_and_their_memory_is_given_back)
{
    static uint8_t big[900000], bytes[900000 + FRAME_HEADER];
    struct bytes message;
    uint8_t *at;
    size_t capacity;

    memset(big, 7, sizeof big);
    feed(bytes, build(bytes, big, sizeof big));
    assert_int_equal(frame_reader_next(&reader, &message), 0);
    assert_true(bytes_equal(message, bytes_of(big, sizeof big)));
    assert_int_equal(frame_reader_buffer(&reader, &at, &capacity), 0);
    assert_int_equal(reader.size, FRAME_READ_MAX);
}

TEST(an_empty_message_is_a_frame)
{
    uint8_t bytes[FRAME_HEADER];
    struct bytes message;

    frame_write_header(bytes, 0);
    feed(bytes, sizeof bytes);
    assert_int_equal(frame_reader_next(&reader, &message), 0);
    assert_int_equal(message.n, 0);
}
