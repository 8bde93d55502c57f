#include <string.h>

#include "base/writer.h"
#include "server/services/dns/update/account_key.h"
#include "support/test.h"

static struct tsig_key key;
static struct account_secret secret;

/* Reads the key as another node does. */
static void store_and_open(void)
{
    char statement[TSIG_STATEMENT_MAX];

    assert_true(tsig_key_parse(bytes_of_text(tsig_key_format(&key, statement)), &key));
    assert_true(tsig_key_is_account(&key) && account_key_open(&key, &secret));
}

static void write_counted(struct writer *w, const char *text)
{
    writer_u16(w, (uint16_t)strlen(text));
    writer_bytes(w, bytes_of_text(text));
}

static void write_entry(
    struct writer *w, const char *user, uint32_t version, uint16_t type, const char *value)
{
    writer_u16(w, 0);

    const size_t opened = writer_open_u16(w);

    writer_u16(w, 1);
    write_counted(w, "CORP.EXAMPLE");
    write_counted(w, user);
    writer_u64(w, 0);
    writer_u8(w, (uint8_t)version);
    writer_u16(w, type);
    write_counted(w, value);
    writer_u32(w, version);
    writer_close_u16(w, opened);
}

TEST(a_password_is_kept_as_it_is)
{
    char longest[ACCOUNT_PASSWORD_MAX + 2] = "";

    assert_null(account_key_of_password("DHCP@Corp.Example", " \"a\"; \xd1\x8f ", &key));
    store_and_open();
    assert_string_equal(key.name, "dhcp@corp.example");
    assert_string_equal(account_key_domain(&key), "corp.example");
    assert_string_equal(secret.password, " \"a\"; \xd1\x8f ");
    memset(longest, 'x', ACCOUNT_PASSWORD_MAX);
    assert_null(account_key_of_password("pc$@a", longest, &key));
    store_and_open();
    assert_string_equal(secret.password, longest);
    longest[ACCOUNT_PASSWORD_MAX] = 'x';
    assert_non_null(account_key_of_password("u@a", longest, &key));
    assert_non_null(account_key_of_password("u@a", "", &key));
}

TEST(an_account_has_a_user_and_a_domain)
{
    static const char *const wrong[] = { "", "u", "@a", "u@", "A\\u", "u@a@b", "u\"@a", "u v@a" };

    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        assert_non_null(account_key_of_password(wrong[i], "x", &key));
    }
}

TEST(only_the_newest_keys_of_the_account_are_taken_from_a_keytab)
{
    uint8_t file[512];
    struct writer w = writer_of(file, sizeof file);

    writer_u16(&w, 0x0502);
    write_entry(&w, "DHCP", 255, 23, "old");
    write_entry(&w, "other", 300, 18, "foreign");
    writer_u32(&w, (uint32_t)-3); /* a deleted entry */
    writer_fill(&w, 0, 3);
    write_entry(&w, "DHCP", 256, 18, "new");
    write_entry(&w, "dhcp", 256, 17, "new too");
    write_entry(&w, "dhcp", 1, 18, "older");
    assert_null(account_key_of_keytab("dhcp@corp.example", writer_done(&w), &key));
    store_and_open();
    assert_int_equal(secret.n_keys, 2);
    assert_true(secret.keys[0].type == 18 && secret.keys[0].n == 3 && secret.keys[1].type == 17);
    assert_memory_equal(secret.keys[0].at, "new", 3);
    assert_non_null(account_key_of_keytab("dhcp@other.example", writer_done(&w), &key));
    assert_non_null(account_key_of_keytab("dhcp@corp.example", bytes_of(file, w.n - 1), &key));
    assert_non_null(account_key_of_keytab("dhcp@corp.example", bytes_of_text("text"), &key));
}

TEST(an_account_signs_only_where_the_settings_name_it)
{
    static struct tsig_keys keys;
    const struct tsig_key *chosen = nullptr;
    struct tsig_key plain;

    assert_null(account_key_of_password("dhcp@a", "x", &key));
    tsig_keys_put(&keys, &key);
    assert_true(tsig_keys_choose(&keys, "", &chosen) && chosen == nullptr);
    assert_true(tsig_key_parse(bytes_of_text("key k{algorithm hmac-md5;secret YWJj;}"), &plain));
    tsig_keys_put(&keys, &plain);
    assert_true(tsig_keys_choose(&keys, "", &chosen) && chosen == &keys.at[1]);
    assert_true(tsig_keys_choose(&keys, "DHCP@a", &chosen) && chosen == &keys.at[0]);
}
