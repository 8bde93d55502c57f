#include <string.h>

#include "base/hash.h"
#include "base/reader.h"
#include "server/services/dns/update/gss_tsig.h"
#include "server/services/dns/update/tcp_call.h"
#include "support/test.h"

/* Which responses count under GSS-TSIG. A hash stands in for Kerberos, and differs by direction. */

enum { CLIENT, SERVER };

enum { NOERROR, YXDOMAIN = 6 };

constexpr int NAME_SIZE = 26; /* of the key */

static uint8_t key_name[NAME_SIZE];
static bool signs_tkey;
static unsigned n_steps;
static struct tsig_key key = { .algorithm = TSIG_GSS "." };

static void write_mic(struct bytes data, uint64_t side, struct writer *w)
{
    writer_u64(w, hash64(data, side));
}

enum ddns_result kerberos_step(
    struct kerberos *, struct bytes in, struct writer *out, char[DDNS_TEXT_MAX])
{
    writer_bytes(out, bytes_of_text(in.n == 0 ? "hello" : ""));
    n_steps++;
    return DDNS_NOERROR;
}

uint32_t kerberos_lifetime_s(const struct kerberos *)
{
    return n_steps < 2 ? 0 : 36000;
}

struct kerberos *kerberos_free(struct kerberos *)
{
    return nullptr;
}

bool kerberos_sign(struct kerberos *, struct bytes data, struct writer *mic)
{
    write_mic(data, CLIENT, mic);
    return true;
}

bool kerberos_verify(struct kerberos *, struct bytes data, struct bytes mic)
{
    struct reader r = reader_of(mic);

    return reader_u64(&r) == hash64(data, SERVER);
}

static void write_owner(struct writer *w, uint16_t type)
{
    writer_bytes(w, bytes_of(key_name, sizeof key_name));
    if (type != 0) {
        writer_u16(w, type);
    }
    writer_u16(w, 255);
    writer_u32(w, 0);
}

/* Appends the server's TSIG record to the message in @w. Its digest begins with @prefix. */
static void sign(struct writer *w, struct bytes prefix)
{
    static const char algorithm_and_timers[] = "\10gss-tsig\0\0\0\1\2\3\4\1\54";
    const struct bytes head = bytes_of(algorithm_and_timers, sizeof algorithm_and_timers - 1);
    uint8_t buffer[512];
    struct writer digest = writer_of(buffer, sizeof buffer);

    writer_bytes(&digest, prefix);
    writer_bytes(&digest, writer_done(w));
    write_owner(&digest, 0);
    writer_bytes(&digest, head);
    writer_u32(&digest, 0);
    w->at[11]++;
    write_owner(w, 250);

    const size_t opened = writer_open_u16(w);

    writer_bytes(w, head);
    writer_u16(w, sizeof(uint64_t));
    write_mic(writer_done(&digest), SERVER, w);
    writer_bytes(w, bytes_of(w->at, 2));
    writer_u32(w, 0);
    writer_close_u16(w, opened);
}

/* The query itself has all that a response needs: a TKEY record with a token. */
bool tcp_call(
    const struct ddns_server *,
    size_t,
    struct bytes request,
    uint8_t response[TCP_CALL_MAX],
    size_t *ret_n)
{
    struct writer w = writer_of(response, TCP_CALL_MAX);

    memcpy(key_name, request.at + 12, sizeof key_name);
    writer_bytes(&w, request);
    if (signs_tkey) {
        sign(&w, (struct bytes){});
    }
    *ret_n = w.n;
    return true;
}

static enum ddns_result negotiate(bool is_signed)
{
    char detail[DDNS_TEXT_MAX];

    signs_tkey = is_signed;
    n_steps = 0;
    return gss_tsig_new(&key.negotiated, nullptr, &(struct ddns_server){}, detail);
}

static struct ddns_packet *update(void)
{
    static const struct ddns_message m = {
        .form = DDNS_NEW, .zone = { .n = 1 }, .name = { .n = 1 }, .is_dhcid_in_txt = true
    };
    struct ddns_packet *p = nullptr;

    assert_int_equal(negotiate(true), DDNS_NOERROR);
    assert_int_equal(gss_tsig_lifetime_s(key.negotiated), 3600);
    assert_int_equal(ddns_packet_new(&p, &m, &key, 0x0102), 0);
    key.negotiated = gss_tsig_unref(key.negotiated); /* the packet outlives its replacement */
    return p;
}

static enum ddns_result result_of(const struct ddns_packet *p, struct bytes response)
{
    struct ddns_answer a;

    (void)ddns_read_response(p, response, &a);
    return a.result;
}

TEST(a_key_needs_the_signature_of_the_server)
{
    assert_int_equal(negotiate(false), DDNS_UNSIGNED);
    assert_null(key.negotiated);
}

TEST(a_success_counts_only_if_it_is_signed_for_this_request)
{
    struct ddns_packet *p = update();
    const struct bytes sent = ddns_packet_bytes(p);

    const struct {
        struct bytes prefix;
        enum ddns_result result;
    } rows[] = {
        { bytes_slice(sent, sent.n - 16, 10), DDNS_NOERROR }, /* the length and the MAC */
        { bytes_slice(sent, sent.n - 14, 8), DDNS_NOERROR }, /* Samba before 4.21 */
        { bytes_of("\0\10elsewise", 10), DDNS_UNSIGNED },
        { bytes_of("", 0), DDNS_UNSIGNED },
    };

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        uint8_t buffer[512];
        struct writer w = writer_of(buffer, sizeof buffer);

        writer_u32(&w, 0x0102a800);
        writer_u64(&w, 0);
        assert_int_equal(result_of(p, writer_done(&w)), DDNS_UNSIGNED);
        sign(&w, rows[i].prefix);
        assert_int_equal(result_of(p, writer_done(&w)), rows[i].result);
        for (size_t n = 0; n < w.n; n++) {
            assert_false(ddns_result_is_definite(result_of(p, bytes_of(buffer, n))));
        }
        buffer[3] = YXDOMAIN;
        assert_int_equal(result_of(p, writer_done(&w)), DDNS_UNSIGNED);
    }
    (void)ddns_packet_free(p);
}

TEST(the_returned_request_counts_as_a_failed_prerequisite_but_never_as_a_success)
{
    struct ddns_packet *p = update();
    const struct bytes sent = ddns_packet_bytes(p);
    uint8_t returned[512];

    memcpy(returned, sent.at, sent.n);
    returned[2] |= 0x80;
    returned[3] = NOERROR;
    assert_int_equal(result_of(p, bytes_of(returned, sent.n)), DDNS_UNSIGNED);
    returned[3] = YXDOMAIN;
    assert_int_equal(result_of(p, bytes_of(returned, sent.n)), DDNS_YXDOMAIN);
    returned[sent.n - 7] ^= 1; /* in the MAC */
    assert_int_equal(result_of(p, bytes_of(returned, sent.n)), DDNS_UNSIGNED);
    (void)ddns_packet_free(p);
}
