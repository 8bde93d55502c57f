#include "server/manage/admin/http/sessions.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/err.h"
#include "base/monotonic.h"
#include "base/own.h"

/*
 * A session cannot issue sign-in links, or it could renew itself for ever. There are no spare codes
 * for failing over to another node: they would sit for hours where scripts can read them, and could
 * not be revoked across a partition.
 */

/* A link or a session. */
struct entry {
    uint64_t number; /* in order of creation; 0: the slot was never used */
    bool is_open;
    uint8_t hash[TOKEN_HASH_SIZE];
    struct grant grant;
    bool is_used; /* a link that `browser` has redeemed */
    struct session_browser browser;
    /* of a session from the identity provider */
    struct moment confirmed;
    struct moment due;   /* of the next confirmation */
    char *refresh_token; /* nullptr if there is none, or while `is_confirming` */
    bool is_confirming;
};

struct sessions {
    pthread_mutex_t lock; /* guards all members; taken before the lock of the tokens */
    pthread_cond_t confirmation_ended;
    uint64_t n_links, n_sessions;
    struct entry links[SESSION_LINKS_MAX]; /* a ring, indexed by number */
    struct entry sessions[SESSIONS_MAX];
};

struct moment moment_now(void)
{
    return (struct moment){ monotonic_ms(), (int64_t)time(nullptr) * 1000 };
}

int sessions_new(struct sessions **ret_sessions)
{
    struct sessions *s = calloc(1, sizeof *s);

    if (s == nullptr || pthread_mutex_init(&s->lock, nullptr) != 0) {
        free(s);
        return ERR_NOMEM;
    }
    s->confirmation_ended = (pthread_cond_t)PTHREAD_COND_INITIALIZER;
    *ret_sessions = s;
    return 0;
}

static void forget(char **secret)
{
    if (*secret != nullptr) {
        explicit_bzero(*secret, strlen(*secret));
        free(*secret);
        *secret = nullptr;
    }
}

static void close_entry(struct entry *e)
{
    e->is_open = false;
    forget(&e->refresh_token);
}

struct sessions *sessions_free(struct sessions *s)
{
    if (s != nullptr) {
        for (unsigned i = 0; i < SESSIONS_MAX; i++) {
            close_entry(&s->sessions[i]);
        }
        (void)pthread_cond_destroy(&s->confirmation_ended);
        (void)pthread_mutex_destroy(&s->lock);
        free(s);
    }
    return nullptr;
}

/* --- common to links and sessions --- */

static struct moment after(struct moment now, int64_t ms)
{
    return (struct moment){ now.monotonic_ms + ms, now.wall_ms + ms };
}

static bool is_before(struct moment now, struct moment end)
{
    return now.monotonic_ms < end.monotonic_ms && now.wall_ms < end.wall_ms;
}

/* Hashes @secret together with the browser's @key, which may be nullptr. */
static bool hash_with_key(const char *secret, const char *key, uint8_t ret_hash[TOKEN_HASH_SIZE])
{
    char both[4 * TOKEN_CODE_MAX];

    if (key == nullptr) {
        return token_hash(secret, ret_hash);
    }
    /* No header can contain the line break, so a cookie cannot stand in for both. */
    (void)snprintf(both, sizeof both, "%s\n%s", secret, key);
    return token_hash(both, ret_hash);
}

/* Generates the secret of a new entry. */
static bool draw(struct entry *e, const char *key, char ret_secret[TOKEN_CODE_MAX])
{
    e->is_open = true;
    return token_new_code(ret_secret) && hash_with_key(ret_secret, key, e->hash);
}

/* Closes @e permanently if it has expired, or its token no longer has the role. Returns whether it
 * is still open. */
static bool stays_open(struct entry *e, struct moment now)
{
    if (e->is_open && !(is_before(now, e->grant.ends) &&
                        role_permits(tokens_role(&e->grant.token), e->grant.role))) {
        close_entry(e);
    }
    return e->is_open;
}

/* Compares all entries, so that the timing does not reveal which one matched. */
static struct entry *find(
    struct entry *entries, unsigned n, const uint8_t hash[TOKEN_HASH_SIZE], struct moment now)
{
    struct entry *found = nullptr;

    for (unsigned i = 0; i < n; i++) {
        if (token_hash_equal(entries[i].hash, hash)) {
            found = &entries[i];
        }
    }
    return found != nullptr && stays_open(found, now) ? found : nullptr;
}

/* --- links --- */

uint64_t sessions_invite(
    struct sessions *s, const struct grant *grant, struct moment now, char ret_code[TOKEN_CODE_MAX])
{
    struct grant brief = *grant;

    brief.ends = after(now, SESSION_LINK_MS);
    return sessions_add_link(s, &brief, ret_code);
}

uint64_t sessions_add_link(
    struct sessions *s, const struct grant *grant, char ret_code[TOKEN_CODE_MAX])
{
    struct entry link = { .grant = *grant };

    if (!draw(&link, nullptr, ret_code)) {
        return 0;
    }
    (void)pthread_mutex_lock(&s->lock);
    link.number = ++s->n_links;
    s->links[link.number % SESSION_LINKS_MAX] = link;
    (void)pthread_mutex_unlock(&s->lock);
    return link.number;
}

bool sessions_redeem(
    struct sessions *s,
    const char *code,
    const struct session_browser *browser,
    struct moment now,
    struct grant *ret_grant)
{
    uint8_t hash[TOKEN_HASH_SIZE];

    if (!token_hash(code, hash)) {
        return false;
    }
    (void)pthread_mutex_lock(&s->lock);

    struct entry *link = find(s->links, SESSION_LINKS_MAX, hash, now);

    if (link != nullptr) {
        link->is_open = false;
        link->is_used = true;
        link->browser = *browser;
        *ret_grant = link->grant;
    }
    (void)pthread_mutex_unlock(&s->lock);
    return link != nullptr;
}

enum session_link_state sessions_link_state(
    struct sessions *s, uint64_t number, struct moment now, struct session_browser *ret_browser)
{
    struct entry *link = &s->links[number % SESSION_LINKS_MAX];
    enum session_link_state state = SESSION_LINK_UNKNOWN;

    (void)pthread_mutex_lock(&s->lock);
    if (number != 0 && link->number == number) {
        *ret_browser = link->browser;
        state = link->is_used           ? SESSION_LINK_USED
                : stays_open(link, now) ? SESSION_LINK_WAITING
                                        : SESSION_LINK_ENDED;
    }
    (void)pthread_mutex_unlock(&s->lock);
    return state;
}

/* --- sessions --- */

static struct entry *older(struct entry *a, struct entry *b)
{
    return a == nullptr || b->number < a->number ? b : a;
}

/* Returns true if both come from the same token, or from the same person at the provider. */
static bool have_same_owner(const struct grant *a, const struct grant *b)
{
    if (a->is_from_provider) {
        return token_hash_equal(a->subject, b->subject);
    }
    return a->token.tokens != nullptr && token_hash_equal(a->token.hash, b->token.hash);
}

/* Returns the slot for a new session with @grant, evicting the oldest if necessary. */
static struct entry *find_slot(struct sessions *s, const struct grant *grant, struct moment now)
{
    struct entry *vacant = nullptr;
    struct entry *oldest = nullptr;
    struct entry *oldest_own = nullptr;
    unsigned n_own = 0;

    for (unsigned i = 0; i < SESSIONS_MAX; i++) {
        struct entry *e = &s->sessions[i];

        if (!stays_open(e, now)) {
            vacant = e;
            continue;
        }
        oldest = older(oldest, e);
        if (have_same_owner(grant, &e->grant)) {
            oldest_own = older(oldest_own, e);
            n_own++;
        }
    }
    if (n_own >= SESSIONS_OF_TOKEN) {
        return oldest_own;
    }
    return vacant != nullptr ? vacant : oldest;
}

bool sessions_begin(
    struct sessions *s,
    struct grant *grant,
    struct session_ties ties,
    struct moment now,
    char ret_secret[TOKEN_CODE_MAX])
{
    const bool is_brief = grant->is_from_provider && ties.refresh_token == nullptr;
    struct entry session = { .grant = *grant,
                             .confirmed = now,
                             .due = after(now, SESSION_CONFIRM_AFTER_MS) };

    session.grant.ends = after(now, is_brief ? SESSION_CONFIRMED_MS : SESSION_MS);
    if (!draw(&session, ties.key, ret_secret)) {
        return false;
    }
    if (ties.refresh_token != nullptr) {
        session.refresh_token = strdup(ties.refresh_token);
        if (session.refresh_token == nullptr) {
            return false;
        }
    }
    (void)pthread_mutex_lock(&s->lock);

    struct entry *slot = find_slot(s, grant, now);

    close_entry(slot);
    session.number = ++s->n_sessions;
    *slot = session;
    (void)pthread_mutex_unlock(&s->lock);
    *grant = session.grant;
    return true;
}

struct credentials sessions_credentials(struct sessions *s, const char *secret, const char *key)
{
    struct credentials credentials = { .sessions = s };

    /* On failure, all zeros match no open session. */
    (void)hash_with_key(secret, key, credentials.session);
    return credentials;
}

/* Returns the open session of @credentials, or nullptr. The caller has the lock. */
static struct entry *session_of(const struct credentials *credentials, struct moment now)
{
    return find(credentials->sessions->sessions, SESSIONS_MAX, credentials->session, now);
}

bool sessions_find(
    const struct credentials *credentials, struct moment now, struct grant *ret_grant)
{
    struct sessions *s = credentials->sessions;

    if (s == nullptr) {
        return false;
    }
    (void)pthread_mutex_lock(&s->lock);

    const struct entry *e = session_of(credentials, now);
    const bool counts = e != nullptr && (!e->grant.is_from_provider ||
                                         is_before(now, after(e->confirmed, SESSION_CONFIRMED_MS)));

    if (counts) {
        *ret_grant = e->grant;
    }
    (void)pthread_mutex_unlock(&s->lock);
    return counts;
}

/* Returns the refresh token of a session that is due, which the caller must then confirm; or
 * nullptr. */
static char *begin_confirming(
    const struct credentials *credentials, struct moment now, struct grant *ret_grant)
{
    struct sessions *s = credentials->sessions;
    struct entry *e = nullptr;
    char *token = nullptr;

    (void)pthread_mutex_lock(&s->lock);
    while ((e = session_of(credentials, now)) != nullptr && e->is_confirming) {
        (void)pthread_cond_wait(&s->confirmation_ended, &s->lock);
    }
    if (e != nullptr && e->refresh_token != nullptr && !is_before(now, e->due)) {
        token = e->refresh_token;
        e->refresh_token = nullptr;
        e->is_confirming = true;
        *ret_grant = e->grant;
    }
    (void)pthread_mutex_unlock(&s->lock);
    return token;
}

void sessions_confirm(
    const struct credentials *credentials,
    struct moment now,
    session_confirmer *confirm,
    void *data)
{
    struct sessions *s = credentials->sessions;
    struct grant grant;
    char *token = begin_confirming(credentials, now, &grant);

    if (token == nullptr) {
        return;
    }

    const bool has_answer = confirm(data, &grant, &token);

    (void)pthread_mutex_lock(&s->lock);

    struct entry *e = session_of(credentials, now); /* it may have ended meanwhile */

    if (e != nullptr && has_answer && grant.role == ROLE_NONE) {
        close_entry(e);
    } else if (e != nullptr) {
        e->grant = has_answer ? grant : e->grant;
        e->confirmed = has_answer ? now : e->confirmed;
        e->due = after(now, has_answer ? SESSION_CONFIRM_AFTER_MS : SESSION_CONFIRM_AGAIN_MS);
        e->refresh_token = TAKE(token);
        e->is_confirming = false;
    }
    (void)pthread_cond_broadcast(&s->confirmation_ended);
    (void)pthread_mutex_unlock(&s->lock);
    forget(&token);
}

bool sessions_end(const struct credentials *credentials, struct moment now)
{
    struct sessions *s = credentials->sessions;

    if (s == nullptr) {
        return false;
    }
    (void)pthread_mutex_lock(&s->lock);

    struct entry *e = session_of(credentials, now);

    if (e != nullptr) {
        close_entry(e);
    }
    (void)pthread_mutex_unlock(&s->lock);
    return e != nullptr;
}

unsigned sessions_end_all(struct sessions *s, struct moment now)
{
    unsigned n = 0;

    (void)pthread_mutex_lock(&s->lock);
    for (unsigned i = 0; i < SESSIONS_MAX; i++) {
        n += stays_open(&s->sessions[i], now);
        close_entry(&s->sessions[i]);
    }
    for (unsigned i = 0; i < SESSION_LINKS_MAX; i++) {
        s->links[i].is_open = false;
    }
    (void)pthread_mutex_unlock(&s->lock);
    return n;
}

void sessions_end_of_provider(struct sessions *s)
{
    (void)pthread_mutex_lock(&s->lock);
    for (unsigned i = 0; i < SESSIONS_MAX; i++) {
        if (s->sessions[i].grant.is_from_provider) {
            close_entry(&s->sessions[i]);
        }
    }
    (void)pthread_mutex_unlock(&s->lock);
}

struct token_ref credentials_token(const struct credentials *credentials)
{
    struct grant grant;

    return sessions_find(credentials, moment_now(), &grant) ? grant.token : credentials->token;
}

enum role credentials_rights(
    const struct credentials *credentials, struct role_networks *ret_networks)
{
    struct grant grant = { .role = ROLE_NONE };

    if (credentials->is_local_reader) {
        grant.role = ROLE_READ;
    } else if (credentials->sessions == nullptr) {
        grant.role = tokens_rights(&credentials->token, &grant.networks);
    } else {
        (void)sessions_find(credentials, moment_now(), &grant);
    }
    *ret_networks = grant.networks;
    return grant.role;
}

enum role credentials_role(const struct credentials *credentials)
{
    struct role_networks networks;

    return credentials_rights(credentials, &networks);
}
