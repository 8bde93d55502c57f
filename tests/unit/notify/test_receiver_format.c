#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "server/services/notify/receiver/format.h"
#include "support/test.h"

#define U_UMLAUT "\xc3\xbc"
#define EMOJI    "\xf0\x9f\x98\x80" /* two UTF-16 code units */

static const struct mail_headers headers = { "f@example.net", "t@example.net", 86400, 0xab };

static void assert_text(char *text_take, const char *expected)
{
    assert_non_null(text_take);
    assert_string_equal(text_take, expected);
    free(text_take);
}

static void assert_quoted(const char *name, const char *expected)
{
    char out[NOTIFICATION_QUOTED_MAX];

    assert_string_equal(notification_quote(bytes_of_text(name), out), expected);
}

/* Fills @out with as many copies of @piece as fit. */
static char *repeat(const char *piece, char *out, size_t size)
{
    size_t n = strlen(piece);
    size_t at = 0;

    for (; at + n < size; at += n) {
        memcpy(out + at, piece, n);
    }
    out[at] = '\0';
    return out;
}

TEST(a_name_makes_no_line_link_or_mention)
{
    char name[400];
    char out[NOTIFICATION_QUOTED_MAX];

    assert_quoted("B" U_UMLAUT "ro-1", "`B" U_UMLAUT "ro-1`");
    assert_quoted("a\r\nBcc: b", "`aBcc[:] b`");
    assert_quoted("` @everyone `", "`' [@]everyone '`");
    assert_quoted("https://evil.example", "`https[:]//evil[.]example`");
    assert_quoted("evil\xe3\x80\x82org", "`evil[.]org`");
    assert_quoted("x\xe2\x80\xa8\xc2\x85\x1by\xff", "`xy\xef\xbf\xbd`");
    assert_quoted("\n", "`?`");
    (void)notification_quote(bytes_of_text(repeat(EMOJI, name, sizeof name)), out);
    assert_int_equal(strlen(out), 64 * 4 + strlen("`...`"));
}

TEST(a_long_text_is_cut_between_characters_or_lines)
{
    char out[12];

    assert_string_equal(
        notification_clean("12345678901", NOTIFICATION_LINES, out, sizeof out), "12345678901");
    assert_string_equal(
        notification_clean("123456" EMOJI "12", NOTIFICATION_LINES, out, sizeof out), "123456...");
    assert_string_equal(
        notification_clean("one\n`a quoted name`", NOTIFICATION_LINES, out, sizeof out),
        "one\n...");
    assert_string_equal(
        notification_clean("a\r\nb", NOTIFICATION_ONE_LINE, out, sizeof out), "a b");
    assert_string_equal(notification_clean(nullptr, NOTIFICATION_LINES, out, sizeof out), "");
}

TEST(ntfy_gets_priority_and_link)
{
    struct notification n = { NOTIFICATION_CRITICAL, .title = "T", .text = "x\n", .link = "L" };

    assert_text(
        format_ntfy(&n, "dhcp"),
        "{\"topic\":\"dhcp\",\"title\":\"T\",\"message\":\"x\",\"priority\":5,\"click\":\"L\"}");
    n = (struct notification){ .title = "T" };
    assert_text(
        format_ntfy(&n, "dhcp"),
        "{\"topic\":\"dhcp\",\"title\":\"T\",\"message\":\"T\",\"priority\":3}");
}

TEST(telegram_gets_code_entities_in_utf16_units)
{
    const struct notification n = { .title = U_UMLAUT, .text = EMOJI " `/a" EMOJI "` `\n`b`" };

    assert_text(
        format_telegram(&n, "-1"),
        "{\"chat_id\":\"-1\",\"text\":\"" U_UMLAUT "\\n" EMOJI " /a" EMOJI " `\\nb\",\"entities\":["
        "{\"type\":\"bold\",\"offset\":0,\"length\":1},"
        "{\"type\":\"code\",\"offset\":5,\"length\":4},"
        "{\"type\":\"code\",\"offset\":12,\"length\":1}],"
        "\"link_preview_options\":{\"is_disabled\":true}}");
}

TEST(slack_gets_no_control_sequence_and_discord_no_more_than_it_takes)
{
    char text[4000];
    struct notification n = { .title = "T", .text = "`<!channel> &`", .link = "https://d/" };

    assert_text(
        format_slack(&n, 0),
        "{\"text\":\"T\\n`&lt;!channel&gt; &amp;`\\n\\nhttps://d/\",\"unfurl_links\":false}");
    n.text = repeat("`<&>`\n", text, sizeof text);

    char *body = format_slack(&n, DISCORD_TEXT_MAX);
    json_t *json = json_loads(body, 0, nullptr);
    const char *sent = json_string_value(json_object_get(json, "text"));

    assert_in_range(strlen(sent), DISCORD_TEXT_MAX - 300, DISCORD_TEXT_MAX);
    assert_non_null(strstr(sent, "&gt;`\n...\n\nhttps://d/"));
    json_decref(json);
    free(body);
}

TEST(a_webhook_gets_valid_json_for_any_name)
{
    const struct notification_item item = {
        "new-client", NOTIFICATION_EVENT, .network = "lan", .name = "\"a.b\xff\n"
    };
    const struct notification n = {
        .cluster = "c", .node = 2, .title = "gw-a", .text = "\xff", .n_items = 1, .items = &item
    };

    assert_text(
        format_webhook(&n),
        "{\"cluster\":\"c\",\"node\":2,\"severity\":\"info\",\"title\":\"gw-a\","
        "\"message\":\"\xef\xbf\xbd\","
        "\"link\":null,\"items\":[{\"kind\":\"new-client\",\"state\":\"event\",\"network\":\"lan\","
        "\"name\":\"\\\"a.b\xef\xbf\xbd \"}]}");
}

TEST(mail_has_its_headers_and_no_others)
{
    const struct notification n = { .title = "T\r\nBcc: x",
                                    .text = "a=" U_UMLAUT " \n.",
                                    .link = "L" };

    assert_text(
        format_mail(&n, &headers),
        "Date: Fri, 02 Jan 1970 00:00:00 +0000\r\n"
        "From: Leasehold <f@example.net>\r\n"
        "To: <t@example.net>\r\n"
        "Message-ID: <86400.00000000000000ab@example.net>\r\n"
        "Subject: T Bcc: x\r\n"
        "Auto-Submitted: auto-generated\r\n"
        "MIME-Version: 1.0\r\n"
        "Content-Type: text/plain; charset=UTF-8\r\n"
        "Content-Transfer-Encoding: quoted-printable\r\n"
        "\r\n"
        "a=3D=C3=BC=20\r\n.\r\n\r\nL\r\n");
}

TEST(mail_is_folded_between_characters)
{
    char title[150];
    char text[900];
    const struct notification n = { .title = repeat("a" EMOJI, title, sizeof title),
                                    .text = repeat("b" U_UMLAUT, text, sizeof text) };
    char *mail = format_mail(&n, &headers);

    for (const char *line = mail; *line != '\0'; line = strstr(line, "\r\n") + 2) {
        assert_in_range(strcspn(line, "\r"), 0, 76);
        assert_true(
            line[0] != ' ' || strncmp(line, " =?UTF-8?Q?a", 12) == 0 ||
            strncmp(line, " =?UTF-8?Q?=F0", 14) == 0);
    }
    assert_non_null(strstr(mail, "Subject: =?UTF-8?Q?a=F0=9F=98=80a"));
    free(mail);
}
