#include "server/manage/admin/cluster/sign_in.h"

#include <stdio.h>
#include <string.h>

#include "base/event.h"
#include "base/instant.h"
#include "base/log.h"
#include "server/config/values.h"
#include "server/manage/admin/cluster/backup_heirs.h"
#include "server/manage/admin/cluster/sign_in_password.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/http/browser.h"
#include "server/manage/admin/http/certificate.h"
#include "server/manage/admin/leases/cache.h"
#include "server/manage/admin/status/routes.h"
#include "server/services/json/object.h"
#include "server/services/oidc/oidc.h"

/* Authentication endpoints: the caller's role (/v1/access), one-time sign-in links
 * (/v1/invitations), and browser sessions (/v1/session). */

constexpr int SITE_MAX = 300; /* "https://", a host name, and a port */
constexpr int RESET_LINK_MS = 60 * 60 * 1000;

static const char *text_of(const struct http_request *request, const char *member)
{
    return json_string_value(json_object_get(request->object, member));
}

static json_t *time_of(struct moment moment)
{
    char text[INSTANT_TEXT_MAX];

    return json_string(instant_format((struct instant){ moment.wall_ms }, text));
}

/* Answers with the caller's role and name. */
static void answer_access(struct http_answer *answer, const struct grant *grant, const char *by)
{
    const struct grant *session = strcmp(by, "session") == 0 ? grant : nullptr;
    const char *networks = grant->networks.text[0] == '\0' ? nullptr : grant->networks.text;
    json_t *access = JSON_OBJ(
        J_TEXT("role", role_name(grant->role)),
        J_TEXT_OR_NULL("networks", networks),
        J_TEXT("name", grant->author),
        J_TEXT("by", by));

    (void)json_object_set_new(
        access, "ends_at", session == nullptr ? json_null() : time_of(session->ends));
    (void)json_object_set_new(
        access, "from_provider", json_boolean(session != nullptr && session->is_from_provider));
    (void)json_object_set_new(
        access,
        "account",
        session != nullptr && session->account[0] != '\0' ? json_string(session->account)
                                                          : json_null());
    http_answer_json(answer, MHD_HTTP_OK, access);
}

void api_get_access(const struct http_request *request, struct http_answer *answer)
{
    struct grant grant = { .role = request->role };

    lease_cache_expect(request->leases); /* the dashboard's first request: warm the cache */
    if (sessions_find(&request->credentials, moment_now(), &grant)) {
        answer_access(answer, &grant, "session");
    } else {
        static_assert(sizeof grant.author == HTTP_AUTHOR_MAX, "an author fits");
        (void)http_author(request, grant.author);
        (void)credentials_rights(&request->credentials, &grant.networks);
        answer_access(answer, &grant, request->tokens == nullptr ? "socket" : "token");
    }
}

/* --- sessions --- */

bool sign_in_is_allowed(const struct http_request *request, struct http_answer *answer)
{
    if (request->tokens == nullptr) {
        http_problem(answer, MHD_HTTP_CONFLICT, "on the socket nobody signs in or out", nullptr);
        return false;
    }

    const char *foreign = http_check_origin(request->connection, true);

    if (foreign != nullptr) {
        http_problem(answer, MHD_HTTP_FORBIDDEN, foreign, nullptr);
    }
    return foreign == nullptr;
}

/* The __Host- prefix of our cookies requires Secure and Path=/ (RFC 6265bis 4.1.3.2). */
void sign_in_set_cookie(
    struct http_answer *answer, const char *name, const char *value, int seconds)
{
    (void)snprintf(
        answer->cookie,
        sizeof answer->cookie,
        "%s=%s; Path=/; Max-Age=%d; Secure; HttpOnly; SameSite=Strict",
        name,
        value,
        seconds);
}

/* Redeems the code of a sign-in link. Returns 0 with *@ret_grant, or a tokens_outcome. */
static int check_code(const struct http_request *request, const char *code, struct grant *ret_grant)
{
    const char *agent = http_header(request, MHD_HTTP_HEADER_USER_AGENT);
    const struct session_browser browser = { request->from,
                                             browser_name(agent),
                                             browser_system(agent) };
    struct moment now = moment_now();
    char from[IP4_TEXT_MAX];

    if (tokens_is_locked_out(request->tokens, request->from, now.monotonic_ms)) {
        return TOKENS_TOO_MANY;
    }
    if (!sessions_redeem(request->sessions, code, &browser, now, ret_grant)) {
        tokens_count_guess(request->tokens, request->from, now.monotonic_ms);
        return TOKENS_UNKNOWN;
    }

    /* Add the browser's address to the author: the link may have been passed on. */
    size_t n = strnlen(ret_grant->author, sizeof ret_grant->author - sizeof " at " - sizeof from);

    (void)snprintf(
        ret_grant->author + n,
        sizeof ret_grant->author - n,
        " at %s",
        ip4_format(browser.from, from));
    return 0;
}

constexpr int OTHER_NAME = -1; /* extends enum tokens_outcome */

/* Checks a token from the sign-in form, and its name if that is given. Returns 0 with *@ret_grant,
 * a tokens_outcome or OTHER_NAME. */
static int check_token(
    const struct http_request *request, const char *token, struct grant *ret_grant)
{
    char authorization[sizeof "Bearer " + TOKEN_TEXT_MAX];
    const char *name = text_of(request, "name");
    struct token_identity identity;

    (void)snprintf(authorization, sizeof authorization, "Bearer %s", token);

    int r = tokens_check(
        request->tokens, authorization, request->from, moment_now().monotonic_ms, &identity);

    if (r == 0 && name != nullptr && name[0] != '\0' && strcasecmp(name, identity.name) != 0) {
        return OTHER_NAME;
    }
    if (r == 0) {
        ret_grant->role = identity.role;
        ret_grant->networks = identity.networks;
        ret_grant->token = tokens_ref(request->tokens, authorization);
        (void)snprintf(ret_grant->author, sizeof ret_grant->author, "token %s", identity.name);
    }
    return r;
}

void sign_in_begin(
    const struct http_request *request,
    struct http_answer *answer,
    struct grant *grant,
    const struct oidc_identity *identity)
{
    const char *subject = identity == nullptr ? nullptr : identity->person.subject;
    const struct session_ties ties = { http_header(request, SESSION_KEY_HEADER),
                                       identity == nullptr ? nullptr : identity->refresh_token };
    char author[LOG_TEXT_MAX];
    char id[LOG_TEXT_MAX];
    char secret[TOKEN_CODE_MAX];

    if (!role_permits(grant->role, ROLE_READ)) {
        http_problemf(
            answer,
            MHD_HTTP_FORBIDDEN,
            "this token may only %s",
            grant->role == ROLE_PREFIX ? "set prefixes" : "read the metrics");
        return;
    }
    (void)sessions_end(
        &request->credentials, moment_now()); /* its cookie is about to be replaced */
    if (!sessions_begin(request->sessions, grant, ties, moment_now(), secret)) {
        return;
    }
    log_info(
        "signed-in",
        "author=\"%s\" role=%s from=%s%s%s",
        log_reason(bytes_of_text(grant->author), author, sizeof author),
        role_name(grant->role),
        IP4_TEXT(request->from),
        subject == nullptr ? "" : " subject=",
        subject == nullptr ? "" : log_text(bytes_of_text(subject), id, sizeof id));
    sign_in_set_cookie(answer, request->cookie, secret, SESSION_MS / 1000);
    answer_access(answer, grant, "session");
}

static bool read_lack_of_accounts(struct call *call, const struct admin_sources *sources)
{
    const char **why = call->input;

    if (replica_is_fenced(sources->replica)) {
        *why = "this node was replaced in a recovery, and has no accounts any more. Sign in at the "
               "node that was recovered, and rejoin this one there; or wipe it";
    } else if (store_cluster_id(sources->store) == 0) {
        *why = "this node does not have its cluster's accounts and tokens yet. Wait until it has "
               "joined, or sign in at another node";
    }
    return true;
}

/* Answers 401 with @why, unless this node lacks the data to know a right password or token. */
static void refuse_secret(
    const struct http_request *request, struct http_answer *answer, const char *why)
{
    static const struct call_task task = { read_lack_of_accounts, nullptr };
    struct call *call = handler_read(request, &task, (const void *)&why, sizeof why, answer);

    if (call != nullptr) {
        http_problem(answer, MHD_HTTP_UNAUTHORIZED, *(const char **)call->input, nullptr);
    }
    (void)call_free(call);
}

static void sign_in_by_password(
    const struct http_request *request, struct http_answer *answer, const char *password)
{
    const char *name = text_of(request, "name");
    struct grant grant;

    if (name == nullptr || name[0] == '\0') {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "a password needs a name", nullptr);
        return;
    }

    int r = sign_in_check_password(request, answer, name, password, &grant);

    if (r == 0) {
        backup_heirs_note_sign_in(request, &grant, password);
        sign_in_begin(request, answer, &grant, nullptr);
    } else if (r == SIGN_IN_WRONG) {
        refuse_secret(request, answer, "the name or the password is wrong");
    }
}

void api_sign_in(const struct http_request *request, struct http_answer *answer)
{
    const char *code = text_of(request, "code");
    const char *token = text_of(request, "token");
    const char *password = text_of(request, "password");
    struct grant grant = { .role = ROLE_NONE };

    if ((code != nullptr) + (token != nullptr) + (password != nullptr) != 1) {
        http_problem(
            answer,
            MHD_HTTP_BAD_REQUEST,
            "expected one of \"password\", \"code\" and \"token\"",
            nullptr);
        return;
    }
    if (!sign_in_is_allowed(request, answer)) {
        return;
    }
    if (password != nullptr) {
        sign_in_by_password(request, answer, password);
        return;
    }

    int r =
        code != nullptr ? check_code(request, code, &grant) : check_token(request, token, &grant);

    if (r == 0) {
        sign_in_begin(request, answer, &grant, nullptr);
    } else if (r == TOKENS_TOO_MANY) {
        http_problem(answer, MHD_HTTP_TOO_MANY_REQUESTS, HTTP_TOO_MANY_GUESSES, nullptr);
    } else if (r == TOKENS_EXPIRED) {
        http_problem(answer, MHD_HTTP_UNAUTHORIZED, HTTP_TOKEN_EXPIRED, nullptr);
    } else if (r == OTHER_NAME) {
        http_problem(answer, MHD_HTTP_UNAUTHORIZED, "this token has another name", nullptr);
    } else if (code == nullptr) {
        refuse_secret(request, answer, "this node does not know the token");
    } else {
        http_problem(
            answer,
            MHD_HTTP_UNAUTHORIZED,
            "this link was used already, has expired, or is incomplete",
            nullptr);
    }
}

static void answer_ended(struct http_answer *answer, unsigned n)
{
    http_answer_json(answer, MHD_HTTP_OK, JSON_OBJ(J_INT("ended", n)));
}

void api_sign_out(const struct http_request *request, struct http_answer *answer)
{
    if (request->credentials.sessions != nullptr) {
        sign_in_set_cookie(answer, request->cookie, "", 0);
    }
    answer_ended(answer, sessions_end(&request->credentials, moment_now()));
}

void api_sign_out_all(const struct http_request *request, struct http_answer *answer)
{
    char author[HTTP_AUTHOR_MAX];
    char shown[LOG_TEXT_MAX];
    unsigned n = sessions_end_all(request->sessions, moment_now());

    log_info(
        "signed-out",
        "author=\"%s\" sessions=%u",
        log_reason(bytes_of_text(http_author(request, author)), shown, sizeof shown),
        n);
    answer_ended(answer, n);
}

/* --- sign-in links --- */

/* Writes the base URL of this node's dashboard. Returns false if HTTPS is not configured. */
static bool find_site(const struct status *status, char ret_site[SITE_MAX])
{
    for (unsigned i = 0; i < status->members.n; i++) {
        const struct status_member *m = &status->members.at[i];

        if (m->self && m->https != nullptr) {
            (void)snprintf(ret_site, SITE_MAX, "%s", m->https);
            return true;
        }
    }
    return false;
}

static void invite(
    const struct http_request *request,
    struct http_answer *answer,
    enum role role,
    const char *site)
{
    struct grant grant = { .role = role, .token = request->credentials.token };
    char code[TOKEN_CODE_MAX];
    char fingerprint[CERTIFICATE_FINGERPRINT_MAX];
    char shown[LOG_TEXT_MAX];
    char author[HTTP_AUTHOR_MAX];

    (void)snprintf(grant.author, sizeof grant.author, "%s", http_author(request, author));
    log_info(
        "link-created",
        "author=\"%s\" role=%s",
        log_reason(bytes_of_text(author), shown, sizeof shown),
        role_name(role));

    uint64_t number = sessions_invite(request->sessions, &grant, moment_now(), code);
    json_t *link = JSON_OBJ(
        J_INT("id", number),
        J_VALUE("url", number == 0 ? nullptr : json_sprintf("%s/#enter?code=%s", site, code)),
        J_TEXT("role", role_name(role)),
        J_INT("seconds", SESSION_LINK_MS / 1000),
        J_TEXT("fingerprint", certificate_fingerprint(fingerprint)));

    http_answer_json(answer, MHD_HTTP_OK, link);
}

/* By the monotonic clock alone, because a router often sets its wall clock after its start. */
bool sign_in_log_reset_link(struct sessions *sessions, const char *site)
{
    const struct grant grant = {
        .role = ROLE_ADMIN,
        .author = "owner of the reset link",
        .ends = { moment_now().monotonic_ms + RESET_LINK_MS, INT64_MAX },
    };
    char code[TOKEN_CODE_MAX];
    char fingerprint[CERTIFICATE_FINGERPRINT_MAX];

    if (sessions_add_link(sessions, &grant, code) == 0) {
        return false;
    }
    event_raise(EVENT_RESET_LINK_CREATED, "sha256=%s", certificate_fingerprint(fingerprint));
    log_event(
        log_is_on(LOG_WARNING) ? LOG_WARNING : LOG_ERROR,
        "reset-link",
        "open=%s/#enter?code=%s&to=accounts",
        site,
        code);
    return true;
}

void api_add_invitation(const struct http_request *request, struct http_answer *answer)
{
    const char *wanted = text_of(request, "role");
    enum role role = wanted == nullptr ? ROLE_ADMIN : role_by_name(wanted);
    char site[SITE_MAX];

    if (role == ROLE_NONE) {
        http_problem(
            answer, MHD_HTTP_BAD_REQUEST, "role: expected read, operate or admin", nullptr);
        return;
    }
    /* Otherwise a session could use a link to extend its own lifetime. */
    if (request->credentials.sessions != nullptr) {
        http_problem(answer, MHD_HTTP_FORBIDDEN, "a session cannot make links", nullptr);
        return;
    }

    struct call *call = status_fetch(request, CALL_WAIT_MS, answer);

    if (call != nullptr && find_site(call->status, site)) {
        invite(request, answer, role, site);
    } else if (call != nullptr) {
        http_problem(
            answer, MHD_HTTP_CONFLICT, "node.yaml of this node has no api: https", nullptr);
    }
    (void)call_free(call);
}

void api_get_invitation(const struct http_request *request, struct http_answer *answer)
{
    static const char *const names[] = {
        [SESSION_LINK_WAITING] = "waiting",
        [SESSION_LINK_USED] = "used",
        [SESSION_LINK_ENDED] = "ended",
    };
    struct session_browser browser = {};
    enum session_link_state state = SESSION_LINK_UNKNOWN;
    uint64_t number = 0;

    if (values_parse_number(request->captures[0], INT64_MAX, &number)) {
        state = sessions_link_state(request->sessions, number, moment_now(), &browser);
    }
    if (state == SESSION_LINK_UNKNOWN) {
        http_problem(answer, MHD_HTTP_NOT_FOUND, "this node does not know such a link", nullptr);
        return;
    }

    json_t *link = JSON_OBJ(
        J_TEXT("state", names[state]),
        J_TEXT_OR_NULL("from", state == SESSION_LINK_USED ? IP4_TEXT(browser.from) : nullptr),
        J_TEXT_OR_NULL("browser", browser.browser),
        J_TEXT_OR_NULL("system", browser.system));

    http_answer_json(answer, MHD_HTTP_OK, link);
}
