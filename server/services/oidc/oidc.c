#include "server/services/oidc/oidc.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/check.h"
#include "base/err.h"
#include "base/log.h"
#include "base/monotonic.h"
#include "base/own.h"
#include "base/printable.h"
#include "server/config/node_file.h"
#include "server/config/shared_keys.h"
#include "server/services/json/member.h"
#include "server/services/oidc/id_token.h"
#include "server/services/oidc/provider.h"

/*
 * The threats to a sign-in, and the defence against each:
 * - A forged ID token: It is accepted only from the token endpoint, over verified TLS, and signed
 *   with an RSA or ECDSA key that the provider publishes at that moment. `none` and HMAC are
 *   refused.
 * - A token for another client or sign-in: `iss`, `aud`, `azp`, `nonce` and the times are checked,
 *   with a minute of tolerance. The user info must have the same `sub`.
 * - A stolen code, or a forged or replayed return: PKCE and `state` bind it to a cookie of the
 *   browser that began, for one use within five minutes. A wrong `state` or code counts towards the
 *   lockout of the address.
 * - Leaked tokens or secrets: Of the provider's tokens, only the refresh token is kept, in memory.
 *   They, the code and the client secret appear in no log, response or table.
 * - A person who was removed, or has lost a group: A session lasts only while the provider confirms
 *   it (server/manage/admin/http/sessions.h). Some providers repeat the groups of the sign-in in
 *   each later ID token, so the user info counts if it had the groups at the sign-in.
 * - A person who takes another's name: The log has the provider's permanent ID beside the name
 *   (`event=signed-in`, `subject`).
 * - A provider that hangs or sends garbage: A step gets 10 seconds. Responses and waiting sign-ins
 *   are limited (LIMITS.md). DHCP, links and tokens are not affected.
 *
 * The provider's keys are fetched for each sign-in, which costs a few requests per person and day.
 * In return, a withdrawn key stops counting at once, and their rotation needs no code.
 */

constexpr int LOG_BURST = 100;
constexpr int LOG_INTERVAL_MS = 1000;

struct oidc {
    const struct node_config *node;
    struct peer_https https;
    int stop_fd;
    struct attempt_key key;

    pthread_mutex_t lock; /* guards the members below */
    unsigned n_waiting;
    struct ip4 waiting[OIDC_WAITING_MAX]; /* the browsers that wait for the provider */
    unsigned n_used;
    char used[OIDC_USED_MAX][ATTEMPT_SECRET_MAX]; /* a ring of the latest states */
    struct log_limit log_limit;
    uint64_t n_changes;
    size_t n_shared;
    uint8_t shared[SECRET_PART_MAX]; /* the document of the cluster's provider */
};

int oidc_new(
    struct oidc **ret_oidc, const struct node_config *node, struct peer_https https, int stop_fd)
{
    struct oidc *o = calloc(1, sizeof *o);

    if (o == nullptr || pthread_mutex_init(&o->lock, nullptr) != 0) {
        free(o);
        return ERR_NOMEM;
    }
    if (!attempt_key_draw(monotonic_ms(), &o->key)) {
        (void)oidc_free(o);
        return ERR_IO;
    }
    o->node = node;
    o->https = https;
    o->stop_fd = stop_fd;
    o->log_limit = (struct log_limit){ .burst = LOG_BURST, .interval_ms = LOG_INTERVAL_MS };
    *ret_oidc = o;
    return 0;
}

struct oidc *oidc_free(struct oidc *o)
{
    if (o != nullptr) {
        (void)pthread_mutex_destroy(&o->lock);
        explicit_bzero(o->key.at, sizeof o->key.at);
        free(o);
    }
    return nullptr;
}

const struct node_config *oidc_node(const struct oidc *o)
{
    return o->node;
}

/* --- which provider --- */

bool oidc_read_shared(const struct oidc *o, struct shared_text *text, struct node_sign_in *ret)
{
    return node_sign_in_read_shared(text, o->node, o->https, ret);
}

bool oidc_share(struct oidc *o, struct bytes document)
{
    require(document.n <= sizeof o->shared);
    (void)pthread_mutex_lock(&o->lock);

    const bool changes =
        o->node->sign_in.issuer.n == 0 && !bytes_equal(document, bytes_of(o->shared, o->n_shared));

    if (changes) {
        memcpy(o->shared, document.at, document.n);
        o->n_shared = document.n;
        o->n_changes++;
    }
    (void)pthread_mutex_unlock(&o->lock);
    return changes;
}

bool oidc_use_init(struct oidc_use *ret_use, struct oidc *o)
{
    struct shared_text text = { .arena = &ret_use->arena };

    *ret_use = (struct oidc_use){ .oidc = o, .config = o->node->sign_in };
    arena_init(&ret_use->arena);
    (void)pthread_mutex_lock(&o->lock);
    text.document = arena_copy(text.arena, bytes_of(o->shared, o->n_shared));
    ret_use->n_changes = o->n_changes;
    (void)pthread_mutex_unlock(&o->lock);
    return text.document.n > 0 ? oidc_read_shared(o, &text, &ret_use->config)
                               : ret_use->config.issuer.n > 0;
}

void oidc_use_deinit(struct oidc_use *use)
{
    arena_deinit(&use->arena);
}

bool oidc_use_is_current(const struct oidc_use *use)
{
    (void)pthread_mutex_lock(&use->oidc->lock);

    const bool is_current = use->n_changes == use->oidc->n_changes;

    (void)pthread_mutex_unlock(&use->oidc->lock);
    return is_current;
}

/* --- limits --- */

static bool begin_waiting(struct oidc *o, struct ip4 from, struct oidc_error *error)
{
    unsigned n_own = 0;

    (void)pthread_mutex_lock(&o->lock);
    for (unsigned i = 0; i < o->n_waiting; i++) {
        n_own += ip4_equal(o->waiting[i], from);
    }

    bool has_room = o->n_waiting < OIDC_WAITING_MAX && n_own < OIDC_WAITING_OF_ADDRESS;

    if (has_room) {
        o->waiting[o->n_waiting++] = from;
    }
    (void)pthread_mutex_unlock(&o->lock);
    return has_room ||
           oidc_fail(
               error,
               OIDC_UNABLE,
               "too many sign-ins wait for the provider (%d may, %d per address); try again",
               OIDC_WAITING_MAX,
               OIDC_WAITING_OF_ADDRESS);
}

static void end_waiting(struct oidc *o, struct ip4 from)
{
    (void)pthread_mutex_lock(&o->lock);
    for (unsigned i = 0; i < o->n_waiting; i++) {
        if (ip4_equal(o->waiting[i], from)) {
            o->waiting[i] = o->waiting[--o->n_waiting];
            break;
        }
    }
    (void)pthread_mutex_unlock(&o->lock);
}

/* Marks @state as used. Returns false if it was. One that the ring has forgotten is still of no use
 * for a replay, because the provider accepts each code once. */
static bool use_state(struct oidc *o, const char state[ATTEMPT_SECRET_MAX])
{
    bool is_new = true;

    (void)pthread_mutex_lock(&o->lock);
    for (unsigned i = 0; i < OIDC_USED_MAX; i++) {
        is_new = is_new && strcmp(o->used[i], state) != 0;
    }
    if (is_new) {
        memcpy(o->used[o->n_used++ % OIDC_USED_MAX], state, ATTEMPT_SECRET_MAX);
    }
    (void)pthread_mutex_unlock(&o->lock);
    return is_new;
}

static void log_refusal(struct oidc *o, struct ip4 from, const struct oidc_error *error)
{
    char reason[OIDC_ERROR_MAX];
    unsigned n_suppressed = 0;

    (void)pthread_mutex_lock(&o->lock);

    bool passes = log_limit_pass(&o->log_limit, monotonic_ms(), &n_suppressed);

    (void)pthread_mutex_unlock(&o->lock);
    if (passes) {
        log_warning(
            "sign-in-refused",
            "from=%s reason=\"%s\" suppressed=%u",
            IP4_TEXT(from),
            log_reason(bytes_of_text(error->text), reason, sizeof reason),
            n_suppressed);
    }
}

/* --- the way to the provider --- */

char *oidc_start(
    const struct oidc_use *use,
    struct ip4 from,
    char ret_cookie[ATTEMPT_COOKIE_MAX],
    struct oidc_error *error)
{
    struct oidc *o = use->oidc;
    struct provider p;
    struct attempt a;
    char *url = nullptr;

    if (!attempt_begin(&o->key, monotonic_ms(), &a)) {
        (void)oidc_fail(error, OIDC_UNABLE, "this node has no random numbers");
    } else if (begin_waiting(o, from, error)) {
        if (provider_open(&p, &use->config, o->stop_fd, error)) {
            url = provider_authorization_url(&p, &a, error);
        }
        provider_close(&p);
        end_waiting(o, from);
        memcpy(ret_cookie, a.cookie, sizeof a.cookie);
    }
    if (url == nullptr) {
        log_refusal(o, from, error);
    }
    return url;
}

/* --- the way back --- */

/* Checks what the browser has brought, before the provider is asked. */
static bool check_return(
    const struct oidc_use *use,
    const struct oidc_return *back,
    struct attempt *ret_attempt,
    struct oidc_error *error)
{
    struct oidc *o = use->oidc;
    const char *state = member_text(back->response, "state");
    const char *issuer = json_string_value(json_object_get(back->response, "iss"));
    const char *refusal = member_text(back->response, "error");
    const char *description = member_text(back->response, "error_description");
    char shown[OIDC_QUOTE_MAX];
    char explanation[OIDC_EXPLANATION_MAX];

    if (!attempt_resume(&o->key, back->cookie, state, monotonic_ms(), ret_attempt) ||
        !use_state(o, ret_attempt->state)) {
        return oidc_fail(
            error,
            OIDC_BAD_ATTEMPT,
            "this sign-in was used already, is older than five minutes, or did not begin in this "
            "browser (wrong state); begin again");
    }
    if (issuer != nullptr && strcmp(issuer, node_text(use->config.issuer)) != 0) { /* RFC 9207 */
        return oidc_fail(
            error,
            OIDC_BAD_ATTEMPT,
            "the browser came back from another issuer, \"%s\"",
            oidc_quote(issuer, shown));
    }
    if (refusal[0] != '\0') {
        return oidc_fail(
            error,
            OIDC_DENIED,
            "the provider refused the sign-in: %s%s%s%s",
            oidc_quote(refusal, shown),
            description[0] == '\0' ? "" : ": ",
            printable(bytes_of_text(description), explanation, sizeof explanation),
            strcmp(refusal, "invalid_scope") == 0 ? "; " OIDC_SCOPE_REMEDY : "");
    }
    return member_text(back->response, "code")[0] != '\0' ||
           oidc_fail(error, OIDC_BAD_ATTEMPT, "the provider sent no code; begin again");
}

/* Returns the claims of the ID token in @tokens, the token endpoint's response; or nullptr. */
static json_t *verified_claims(
    struct provider *p, const json_t *tokens, const char *nonce, struct oidc_error *error)
{
    const char *token = member_text(tokens, "id_token");

    if (token[0] == '\0') {
        (void)oidc_fail(error, OIDC_PROVIDER, "the provider %s sent no ID token", p->host);
        return nullptr;
    }

    json_t *keys = provider_keys(p, error);
    const struct id_token_expected expected = {
        .keys = keys,
        .issuer = node_text(p->config->issuer),
        .client_id = node_text(p->config->client_id),
        .nonce = nonce,
        .now_s = (int64_t)time(nullptr),
    };
    json_t *claims = keys == nullptr ? nullptr : id_token_verify(token, &expected, error);

    json_decref(keys);
    return claims;
}

/* Returns whether the user info @info alone gives the rights that @person has. */
static bool gives_same_rights(const struct provider *p, json_t *info, const struct person *person)
{
    struct oidc_error unused;
    struct person other;

    return person_from_claims(p->config, p->host, info, &other, &unused) &&
           other.role == person->role && strcmp(other.networks.text, person->networks.text) == 0;
}

/* Finds the person in the ID token of @tokens, and takes what that lacks from the user info. */
static bool read_person(
    struct provider *p,
    const json_t *tokens,
    const char *nonce,
    struct oidc_identity *identity,
    struct oidc_error *error)
{
    json_auto_t *claims = verified_claims(p, tokens, nonce, error);

    if (claims == nullptr) {
        return false;
    }
    if (json_object_get(p->metadata, "userinfo_endpoint") == nullptr) {
        return person_from_claims(p->config, p->host, claims, &identity->person, error);
    }

    json_auto_t *info = provider_user_info(p, member_text(tokens, "access_token"), error);
    /* OpenID Connect Core, 5.3.2 */
    const bool is_same =
        info != nullptr &&
        (strcmp(member_text(info, "sub"), member_text(claims, "sub")) == 0 ||
         oidc_fail(error, OIDC_PROVIDER, "the user info is of another subject than the ID token"));

    if (!is_same) { /* AD FS refuses it to an access token for another resource */
        identity->follows_user_info = info == nullptr && provider_was_unavailable(p);
        return person_has_groups(p->config, claims) &&
               person_from_claims(p->config, p->host, claims, &identity->person, error);
    }
    (void)json_object_update_missing(claims, info);
    if (!person_from_claims(p->config, p->host, claims, &identity->person, error)) {
        return false;
    }
    identity->follows_user_info = gives_same_rights(p, info, &identity->person);
    return true;
}

/* Finds the person after a refresh, which may lack an ID token (OpenID Connect Core, 12.2). */
static bool reread_person(
    struct provider *p,
    const json_t *tokens,
    struct oidc_identity *identity,
    struct oidc_error *error)
{
    if (json_object_get(p->metadata, "userinfo_endpoint") == nullptr ||
        (!identity->follows_user_info && member_text(tokens, "id_token")[0] != '\0')) {
        json_auto_t *claims = verified_claims(p, tokens, nullptr, error);

        return claims != nullptr &&
               person_from_claims(p->config, p->host, claims, &identity->person, error);
    }

    json_auto_t *info = provider_user_info(p, member_text(tokens, "access_token"), error);

    if (info == nullptr && provider_refused_access(p)) {
        error->fault = OIDC_DENIED;
    }
    return info != nullptr &&
           person_from_claims(p->config, p->host, info, &identity->person, error);
}

/* Asks who the person is: with the @code of the attempt @a, or without @a by the refresh token. */
static bool identify(
    const struct oidc_use *use,
    const struct attempt *a,
    const char *code,
    struct oidc_identity *identity,
    struct oidc_error *error)
{
    CLEANUP(provider_close) struct provider p = {};

    if (!provider_open(&p, &use->config, use->oidc->stop_fd, error)) {
        return false;
    }

    json_auto_t *tokens = a != nullptr ? provider_redeem(&p, code, a->verifier, error)
                                       : provider_refresh(&p, identity->refresh_token, error);

    if (tokens == nullptr) {
        return false;
    }
    /* The old one may be used up now, whatever follows. */
    if (member_text(tokens, "refresh_token")[0] != '\0') {
        oidc_identity_deinit(identity);
        identity->refresh_token = strdup(member_text(tokens, "refresh_token"));
    }
    return a != nullptr ? read_person(&p, tokens, a->nonce, identity, error)
                        : reread_person(&p, tokens, identity, error);
}

void oidc_identity_deinit(struct oidc_identity *identity)
{
    if (identity->refresh_token != nullptr) {
        explicit_bzero(identity->refresh_token, strlen(identity->refresh_token));
        free(identity->refresh_token);
        identity->refresh_token = nullptr;
    }
}

bool oidc_finish(
    const struct oidc_use *use,
    const struct oidc_return *back,
    struct oidc_identity *ret_identity,
    struct oidc_error *error)
{
    struct oidc *o = use->oidc;
    struct attempt a;
    bool is_known = check_return(use, back, &a, error) && begin_waiting(o, back->from, error);

    *ret_identity = (struct oidc_identity){};
    if (is_known) {
        is_known = identify(use, &a, member_text(back->response, "code"), ret_identity, error);
        end_waiting(o, back->from);
    }
    if (!is_known) {
        log_refusal(o, back->from, error);
    }
    return is_known;
}

bool oidc_refresh(const struct oidc_use *use, struct ip4 from, struct oidc_identity *identity)
{
    struct oidc_error error;
    bool is_known = begin_waiting(use->oidc, from, &error);

    if (is_known) {
        is_known = identify(use, nullptr, nullptr, identity, &error);
        end_waiting(use->oidc, from);
    }
    if (!is_known) {
        log_refusal(use->oidc, from, &error);
        identity->person = (struct person){ .role = ROLE_NONE };
    }
    return is_known || error.fault == OIDC_DENIED;
}
