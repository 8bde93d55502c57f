#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "server/manage/admin/http/sessions.h"
#include "support/dir.h"
#include "support/test.h"

/* How long links and sessions last, and how many there can be. */

static struct sessions *sessions;
static const struct moment start = { 5000, 1700000000000 };
static const struct session_browser guest = { { 0x0a000001 }, "Firefox", "Linux" };
static const struct grant reader = { .role = ROLE_READ, .author = "root" };
static char code[TOKEN_CODE_MAX];
static struct grant found;

static int set_up(void **)
{
    return sessions_new(&sessions);
}

static int tear_down(void **)
{
    sessions = sessions_free(sessions);
    return 0;
}

AROUND_EACH(set_up, tear_down);

static struct moment after(int64_t monotonic_ms, int64_t wall_ms)
{
    return (struct moment){ start.monotonic_ms + monotonic_ms, start.wall_ms + wall_ms };
}

static bool redeem(const char *text, struct moment now)
{
    return sessions_redeem(sessions, text, &guest, now, &found);
}

static enum session_link_state state_of(uint64_t number, struct moment now)
{
    struct session_browser seen;

    return sessions_link_state(sessions, number, now, &seen);
}

static struct credentials begin(struct grant grant)
{
    char secret[TOKEN_CODE_MAX];

    assert_true(
        sessions_begin(sessions, &grant, (struct session_ties){ nullptr, nullptr }, start, secret));
    return sessions_credentials(sessions, secret, nullptr);
}

static bool is_open(struct credentials credentials, struct moment now)
{
    return sessions_find(&credentials, now, &found);
}

TEST(a_link_works_once_and_tells_who_came)
{
    uint64_t number = sessions_invite(sessions, &reader, start, code);
    struct session_browser seen;

    assert_int_equal(strlen(code), 26);
    assert_false(redeem("", start));
    assert_false(redeem(code + 1, start));
    assert_false(
        is_open(sessions_credentials(sessions, code, nullptr), start)); /* a code is no cookie */
    assert_int_equal(state_of(number, start), SESSION_LINK_WAITING);
    assert_true(redeem(code, after(SESSION_LINK_MS - 1, SESSION_LINK_MS - 1)));
    assert_int_equal(found.role, ROLE_READ);
    assert_false(redeem(code, start));
    assert_int_equal(sessions_link_state(sessions, number, start, &seen), SESSION_LINK_USED);
    assert_true(ip4_equal(seen.from, guest.from));
    assert_int_equal(state_of(0, start), SESSION_LINK_UNKNOWN);
    assert_int_equal(state_of(number + 1, start), SESSION_LINK_UNKNOWN);
}

TEST(either_clock_ends_links_and_sessions_for_good)
{
    for (int64_t is_wall = 0; is_wall < 2; is_wall++) {
        uint64_t number = sessions_invite(sessions, &reader, start, code);
        struct credentials credentials = begin(reader);

        assert_false(redeem(code, after(!is_wall * SESSION_LINK_MS, is_wall * SESSION_LINK_MS)));
        assert_false(redeem(code, start));
        assert_int_equal(state_of(number, start), SESSION_LINK_ENDED);
        assert_true(is_open(credentials, after(SESSION_MS - 1, SESSION_MS - 1)));
        assert_false(is_open(credentials, after(!is_wall * SESSION_MS, is_wall * SESSION_MS)));
        assert_false(is_open(credentials, start));
    }
}

TEST(one_signs_out_or_all)
{
    struct credentials one = begin(reader);
    struct credentials other = begin(reader);

    assert_int_not_equal(sessions_invite(sessions, &reader, start, code), 0);
    assert_true(sessions_end(&one, start));
    assert_false(sessions_end(&one, start));
    assert_true(is_open(other, start));
    assert_int_equal(sessions_end_all(sessions, start), 1);
    assert_false(is_open(other, start));
    assert_false(redeem(code, start));
}

TEST(one_too_many_ends_the_oldest)
{
    struct credentials first = begin(reader);
    struct credentials second = begin(reader);
    uint64_t number = sessions_invite(sessions, &reader, start, code);
    char later[TOKEN_CODE_MAX];

    for (unsigned i = 2; i <= SESSIONS_MAX; i++) {
        assert_true(is_open(first, start));
        (void)begin(reader);
    }
    assert_false(is_open(first, start));
    assert_true(is_open(second, start));
    for (unsigned i = 0; i < SESSION_LINKS_MAX; i++) {
        assert_int_equal(state_of(number, start), SESSION_LINK_WAITING);
        assert_int_not_equal(sessions_invite(sessions, &reader, start, later), 0);
    }
    assert_int_equal(state_of(number, start), SESSION_LINK_UNKNOWN);
    assert_false(redeem(code, start));
}

static void write_token(const char *path, const struct token_entry *entry)
{
    char line[TOKEN_LINE_MAX];
    FILE *out = fopen(path, "w");

    assert_non_null(out);
    (void)fputs(token_line(entry, line), out);
    (void)fclose(out);
    assert_int_equal(chmod(path, 0640), 0);
}

TEST(a_token_ends_no_sessions_but_its_own_and_takes_them_along)
{
    char dir[DIR_PATH_MAX];
    char path[DIR_PATH_MAX + 16];
    struct token_entry entry = { .name = "desk", .role = ROLE_ADMIN };
    struct tokens *tokens = nullptr;

    dir_make(dir);
    (void)snprintf(path, sizeof path, "%s/tokens", dir);
    assert_true(token_hash("lht_desk", entry.hash));
    write_token(path, &entry);
    assert_int_equal(tokens_new(&tokens, path), 0);

    struct grant desk = { .role = ROLE_ADMIN, .token = tokens_ref(tokens, "Bearer lht_desk") };
    struct credentials other = begin(reader);
    struct credentials first = begin(desk);
    struct credentials last = first;

    for (unsigned i = 0; i < SESSIONS_MAX; i++) {
        last = begin(desk);
    }
    assert_false(is_open(first, start));
    assert_true(is_open(last, start));
    assert_int_not_equal(sessions_invite(sessions, &desk, start, code), 0);
    entry.role = ROLE_READ;
    write_token(path, &entry);
    assert_false(is_open(last, start));
    assert_false(redeem(code, start));
    assert_true(is_open(other, start));
    tokens = tokens_free(tokens);
    dir_remove(dir);
}

TEST(a_cookie_works_only_with_the_key_of_its_browser)
{
    struct grant grant = reader;
    char secret[TOKEN_CODE_MAX];

    assert_true(
        sessions_begin(sessions, &grant, (struct session_ties){ .key = "k" }, start, secret));
    assert_false(is_open(sessions_credentials(sessions, secret, nullptr), start));
    assert_false(is_open(sessions_credentials(sessions, secret, ""), start));
    assert_true(is_open(sessions_credentials(sessions, secret, "k"), start));
}

struct provider {
    enum role role;
    struct role_networks networks;
    unsigned n_asked;
    bool is_down;
};

/* Each refresh token is the number of the requests so far, and works once. */
static bool confirm(void *data, struct grant *grant, char **refresh_token)
{
    struct provider *p = data;

    assert_true(grant->is_from_provider);
    assert_int_equal((*refresh_token)[0]++, '0' + p->n_asked++);
    grant->networks = p->networks;
    grant->role = p->role;
    return !p->is_down;
}

TEST(a_session_from_the_provider_counts_only_while_it_is_confirmed)
{
    const int64_t limit = 15 * 60 * 1000;
    struct grant grant = { .role = ROLE_ADMIN, .is_from_provider = true };
    struct provider p = { .role = ROLE_OPERATE, .networks = { "physics" } };
    char secret[TOKEN_CODE_MAX];
    const struct credentials brief = begin(grant);

    assert_true(sessions_begin(
        sessions, &grant, (struct session_ties){ .refresh_token = "0" }, start, secret));

    const struct credentials mine = sessions_credentials(sessions, secret, nullptr);

    sessions_confirm(&mine, after(SESSION_CONFIRM_AFTER_MS - 1, 0), confirm, &p);
    sessions_confirm(&brief, after(limit - 1, 0), confirm, &p);
    assert_int_equal(p.n_asked, 0);
    assert_true(is_open(mine, after(limit - 1, 0)) && is_open(brief, after(limit - 1, 0)));
    assert_false(is_open(mine, after(limit, 0)) || is_open(mine, after(0, limit)));
    assert_false(is_open(brief, after(limit, 0)));

    sessions_confirm(&mine, after(4 * limit, 0), confirm, &p); /* after a pause */
    assert_true(is_open(mine, after(5 * limit - 1, 0)) && found.role == ROLE_OPERATE);
    assert_string_equal(found.networks.text, "physics");
    p.role = ROLE_NONE;
    for (unsigned i = 0; i < 2; i++) {
        sessions_confirm(&mine, after(5 * limit - 1, 0), confirm, &p);
        assert_false(is_open(mine, after(5 * limit - 1, 0)));
    }
    assert_int_equal(p.n_asked, 2);
}

TEST(a_provider_that_gives_no_answer_neither_ends_a_session_nor_extends_it)
{
    struct grant grant = { .role = ROLE_ADMIN, .is_from_provider = true };
    struct provider p = { .role = ROLE_NONE, .is_down = true };
    char secret[TOKEN_CODE_MAX];

    assert_true(sessions_begin(
        sessions, &grant, (struct session_ties){ .refresh_token = "0" }, start, secret));

    const struct credentials mine = sessions_credentials(sessions, secret, nullptr);
    const struct moment soon = after(SESSION_CONFIRM_AFTER_MS + SESSION_CONFIRM_AGAIN_MS - 1, 0);
    const struct moment late = after(SESSION_CONFIRMED_MS, 0);
    const struct moment later = after(SESSION_CONFIRMED_MS + SESSION_CONFIRM_AGAIN_MS, 0);

    sessions_confirm(&mine, after(SESSION_CONFIRM_AFTER_MS, 0), confirm, &p);
    sessions_confirm(&mine, soon, confirm, &p);
    assert_int_equal(p.n_asked, 1);
    assert_true(is_open(mine, soon) && found.role == ROLE_ADMIN);
    sessions_confirm(&mine, late, confirm, &p);
    assert_false(is_open(mine, late));
    p.is_down = false;
    p.role = ROLE_READ;
    sessions_confirm(&mine, later, confirm, &p);
    assert_true(is_open(mine, later) && found.role == ROLE_READ);
}
