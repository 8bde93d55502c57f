#ifndef SERVER_ADMIN_HTTP_SESSIONS_H
#define SERVER_ADMIN_HTTP_SESSIONS_H

#include "server/manage/admin/http/tokens.h"
#include "server/services/pki/token.h"

/*
 * Browser sessions over HTTPS, and the one-time links that sign a browser in. Thread-safe.
 *
 * A link contains a code that works once. A session has a secret, which the browser keeps in a
 * cookie. Only their hashes are stored, and only in memory, so a restart signs everybody out. A
 * link or session that was created with a token ends when the token is removed, and the session of
 * an account when that changes.
 *
 * Browsers send a cookie to every port of a host. So the dashboard also sends a random key, which
 * it keeps where only its own origin can read it. A session works only with the key, or the lack of
 * one, with which it began.
 *
 * A session from the identity provider counts only for a while after the provider has last
 * confirmed the person. Without a refresh token, it ends then.
 */
constexpr int SESSION_MS = 12 * 60 * 60 * 1000;
constexpr int SESSION_CONFIRMED_MS = 15 * 60 * 1000;
/* earlier, so that no long response is cut off */
constexpr int SESSION_CONFIRM_AFTER_MS = 10 * 60 * 1000;
constexpr int SESSION_CONFIRM_AGAIN_MS = 30 * 1000; /* after the provider gave no answer */
constexpr int SESSION_LINK_MS = 2 * 60 * 1000;
constexpr int SESSIONS_MAX = 256;     /* beyond this, the oldest is evicted */
constexpr int SESSIONS_OF_TOKEN = 16; /* per token or person, so that one cannot evict all others */
constexpr int SESSION_LINKS_MAX = 32; /* beyond this, the oldest is evicted */
constexpr int SESSION_AUTHOR_MAX = 65; /* with its NUL */

#define SESSION_KEY_HEADER "Leasehold-Key"

/* A time on both clocks. A session expires as soon as either clock says so, because the wall clock
 * can be set back, and the monotonic clock stops while the host is suspended. */
struct moment {
    int64_t monotonic_ms, wall_ms;
};

struct moment moment_now(void);

/* The role and identity that a link or a session confers. */
struct grant {
    enum role role;
    struct role_networks networks; /* to which it is limited */
    char author[SESSION_AUTHOR_MAX];
    char account[TOKEN_NAME_MAX + 1]; /* empty unless a password created it */
    struct token_ref token;           /* the token or account that created it; all zero if none */
    struct moment ends;               /* expiry, set by the functions below */
    bool is_from_provider;
    uint8_t subject[TOKEN_HASH_SIZE]; /* then the hash of the person's ID at the provider */
    bool follows_user_info;           /* see struct oidc_identity */
};

/* The browser that redeemed a link. */
struct session_browser {
    struct ip4 from;
    const char *browser, *system; /* static strings; nullptr if unknown */
};

enum session_link_state {
    SESSION_LINK_UNKNOWN,
    SESSION_LINK_WAITING,
    SESSION_LINK_USED,
    SESSION_LINK_ENDED, /* expired or revoked before use */
};

struct sessions;

/* The token or session of a request, kept so that it can be checked again during a long response.
 * All zero for an admin on the unix socket. */
struct credentials {
    struct token_ref token;
    struct sessions *sessions; /* nullptr if no session cookie was presented */
    uint8_t session[TOKEN_HASH_SIZE];
    bool is_local_reader; /* on the unix socket, and neither root nor the node's user */
};

[[nodiscard]] int sessions_new(struct sessions **ret_sessions); /* 0 or ERR_NOMEM */
struct sessions *sessions_free(struct sessions *s);

/* Creates a sign-in link for @grant. Returns its number, or 0 if no random bytes are available. */
uint64_t sessions_invite(
    struct sessions *s,
    const struct grant *grant,
    struct moment now,
    char ret_code[TOKEN_CODE_MAX]);

/* The same, for a link that lasts until grant->ends. */
uint64_t sessions_add_link(
    struct sessions *s, const struct grant *grant, char ret_code[TOKEN_CODE_MAX]);

/* Consumes the link with @code. Returns false if it is unknown, used or expired. */
[[nodiscard]] bool sessions_redeem(
    struct sessions *s,
    const char *code,
    const struct session_browser *browser,
    struct moment now,
    struct grant *ret_grant);

/* Returns the state of the link @number. If it was used, *@ret_browser is filled in. */
enum session_link_state sessions_link_state(
    struct sessions *s, uint64_t number, struct moment now, struct session_browser *ret_browser);

/* What a session is bound to. Each may be nullptr. */
struct session_ties {
    const char *key;           /* of the browser */
    const char *refresh_token; /* of the identity provider */
};

/* Creates a session, and sets grant->ends. Returns false when out of memory or of randomness. */
[[nodiscard]] bool sessions_begin(
    struct sessions *s,
    struct grant *grant,
    struct session_ties ties,
    struct moment now,
    char ret_secret[TOKEN_CODE_MAX]);

/* Returns the credentials for the cookie value @secret and the browser's @key, which may be
 * nullptr, without checking them. */
struct credentials sessions_credentials(struct sessions *s, const char *secret, const char *key);

/* Looks up the session of @credentials. Returns false if there is none, or it has expired, or its
 * confirmation is overdue. */
[[nodiscard]] bool sessions_find(
    const struct credentials *credentials, struct moment now, struct grant *ret_grant);

/* Asks the provider about the person of @grant, and updates its role and networks; ROLE_NONE is a
 * refusal. Returns false if there was no answer. It may replace the malloc()ed *@refresh_token. */
typedef bool session_confirmer(void *data, struct grant *grant, char **refresh_token);

/* If the session of @credentials is due for a confirmation, gives it the role that @confirm finds,
 * or ends it. Without an answer, it stays as it is. Other callers for that session wait meanwhile,
 * as a refresh token may work only once. */
void sessions_confirm(
    const struct credentials *credentials,
    struct moment now,
    session_confirmer *confirm,
    void *data);

/* Ends the session of @credentials. Returns false if there was none. */
bool sessions_end(const struct credentials *credentials, struct moment now);

/* Ends all sessions and unused links. Returns the number of sessions ended. */
unsigned sessions_end_all(struct sessions *s, struct moment now);

/* Ends the sessions of those who came from the identity provider. */
void sessions_end_of_provider(struct sessions *s);

/* Returns the token of the request, or the one that created its session; all zero if none. */
struct token_ref credentials_token(const struct credentials *credentials);

/* Returns the current role of the token or session, or ROLE_NONE once it has ended. */
enum role credentials_role(const struct credentials *credentials);

/* The same, with the networks to which that role is limited. */
enum role credentials_rights(
    const struct credentials *credentials, struct role_networks *ret_networks);

#endif
