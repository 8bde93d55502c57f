#include "server/services/oidc/provider.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/array.h"
#include "base/monotonic.h"
#include "base/printable.h"
#include "base/strbuf.h"
#include "server/config/node_file.h"
#include "server/config/url.h"
#include "server/services/json/member.h"
#include "server/services/outbound/http.h"
#include "server/services/outbound/secret.h"

constexpr int FORM_MAX = 16 * 1024;
constexpr int SCOPE_MAX = 2048;

char *provider_host(const struct node_sign_in *config, char out[PROVIDER_HOST_MAX])
{
    struct url u = { .host = bytes_of_text("") };

    (void)url_parse(node_text(config->issuer), &u);
    (void)snprintf(out, PROVIDER_HOST_MAX, "%.*s", BYTES_ARG(u.host));
    return out;
}

char *provider_return_url(const struct node_sign_in *config, char out[PROVIDER_RETURN_MAX])
{
    (void)snprintf(out, PROVIDER_RETURN_MAX, "%s/v1/sign-in/return", node_text(config->url));
    return out;
}

/* --- HTTP --- */

/* Keeps the code of an OAuth error. */
static void keep_refusal(struct provider *p, const json_t *body)
{
    const char *code = member_text(body, "error");

    if (strlen(code) < sizeof p->refusal &&
        code[strspn(code, "abcdefghijklmnopqrstuvwxyz_")] == '\0') {
        (void)snprintf(p->refusal, sizeof p->refusal, "%s", code);
    }
}

/* Checks a response with a 2xx status. Some providers send their errors with that too. */
static struct outbound_result check_reply(
    const struct http_call *call, const struct http_reply *reply)
{
    if (reply->is_too_long) {
        return outbound_failure(
            OUTBOUND_REFUSED, "the response is longer than %d KB", HTTP_REPLY_MAX / 1024);
    }
    if (!json_is_object(reply->json)) {
        return outbound_failure(OUTBOUND_REFUSED, "the response is not a JSON object");
    }
    if (member_text(reply->json, "error")[0] != '\0') {
        return http_call_failure(call, reply, OUTBOUND_REFUSED);
    }
    return reply->status == 200
               ? (struct outbound_result){ .outcome = OUTBOUND_OK }
               : outbound_failure(OUTBOUND_REFUSED, "HTTP status %ld", reply->status);
}

static struct http_call completed(const struct provider *p, struct http_call call)
{
    const int64_t left_s = (p->deadline_ms - monotonic_ms() + 999) / 1000;

    call.ca = node_text(p->config->ca);
    call.header = "Accept: application/json";
    call.timeout_ms = left_s < 1 ? 1 : (unsigned)left_s * 1000;
    call.stop_fd = p->stop_fd;
    return call;
}

/* Returns true if the last response objects to the client ID or the secret. */
static bool has_refused_client(const struct provider *p)
{
    return p->status == 401 || strcmp(p->refusal, "invalid_client") == 0 ||
           strcmp(p->refusal, "unauthorized_client") == 0;
}

/* Returns the JSON object that @call gets, or nullptr. @what names it in errors. */
static json_t *fetch(
    struct provider *p, const char *what, struct http_call call, struct oidc_error *error)
{
    CLEANUP(http_reply_deinit) struct http_reply reply;

    call = completed(p, call);

    struct outbound_result result = http_call(&call, &reply);

    result = result.outcome == OUTBOUND_OK ? check_reply(&call, &reply) : result;
    p->status = reply.status;
    p->skew_s = reply.date == 0 ? p->skew_s : (int64_t)reply.date - (int64_t)time(nullptr);
    p->refusal[0] = '\0';
    if (result.outcome == OUTBOUND_OK) {
        return json_incref(reply.json);
    }
    keep_refusal(p, reply.json);
    if (call.is_form && has_refused_client(p)) {
        (void)oidc_fail(
            error,
            OIDC_PROVIDER,
            "the provider %s does not accept this node's client-id and secret: %s",
            p->host,
            result.error);
    } else {
        (void)oidc_fail(
            error,
            OIDC_PROVIDER,
            "the provider %s did not send %s: %s",
            p->host,
            what,
            result.error);
    }
    return nullptr;
}

static void add_parameter(struct strbuf *form, const char *name, const char *value)
{
    strbuf_printf(form, "&%s=", name);
    http_add_encoded(form, value);
}

/* --- metadata --- */

static bool check_endpoint(const struct provider *p, const char *name, struct oidc_error *error)
{
    struct url u;

    return (url_parse(member_text(p->metadata, name), &u) &&
            bytes_equal(u.scheme, bytes_of_text("https"))) ||
           oidc_fail(error, OIDC_PROVIDER, "the provider %s has no https URL as %s", p->host, name);
}

static bool check_metadata(const struct provider *p, struct oidc_error *error)
{
    const char *issuer = member_text(p->metadata, "issuer");
    char shown[OIDC_QUOTE_MAX];

    if (strcmp(issuer, node_text(p->config->issuer)) != 0) {
        return oidc_fail(
            error,
            OIDC_PROVIDER,
            "the provider calls itself \"%s\"; the configured issuer must be exactly the same",
            oidc_quote(issuer, shown));
    }
    return check_endpoint(p, "authorization_endpoint", error) &&
           check_endpoint(p, "token_endpoint", error) && check_endpoint(p, "jwks_uri", error) &&
           (json_object_get(p->metadata, "userinfo_endpoint") == nullptr ||
            check_endpoint(p, "userinfo_endpoint", error));
}

bool provider_open(
    struct provider *p, const struct node_sign_in *config, int stop_fd, struct oidc_error *error)
{
    const struct bytes issuer = config->issuer;
    char url[SIGN_IN_TEXT_MAX + 64];

    *p = (struct provider){
        .config = config,
        .stop_fd = stop_fd,
        .deadline_ms = monotonic_ms() + PROVIDER_MS,
    };
    (void)provider_host(config, p->host);
    (void)snprintf(
        url,
        sizeof url,
        "%.*s/.well-known/openid-configuration",
        (int)issuer.n - (issuer.at[issuer.n - 1] == '/'), /* OpenID Connect Discovery, 4.1 */
        node_text(issuer));
    p->metadata = fetch(p, "its configuration", (struct http_call){ .url = url }, error);
    return p->metadata != nullptr && check_metadata(p, error);
}

void provider_close(struct provider *p)
{
    json_decref(p->metadata);
    p->metadata = nullptr;
}

bool provider_lists(const struct provider *p, const char *name, const char *value, bool otherwise)
{
    const json_t *list = json_object_get(p->metadata, name);

    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *item = json_string_value(json_array_get(list, i));

        if (item != nullptr && strcmp(item, value) == 0) {
            return true;
        }
    }
    return !json_is_array(list) && otherwise;
}

/* --- the request of the browser --- */

#define OFFLINE_ACCESS "offline_access"

static bool is_endpoint_with(const struct provider *p, const char *text)
{
    return strstr(member_text(p->metadata, "authorization_endpoint"), text) != nullptr;
}

/* Keycloak gives a refresh token anyway, and refuses the scope to people without a special role. */
static bool needs_offline_access(const struct provider *p)
{
    return provider_lists(p, "scopes_supported", OFFLINE_ACCESS, false) &&
           !is_endpoint_with(p, "/protocol/openid-connect/");
}

static bool is_given(const struct provider *p, const char *scope)
{
    FOREACH(given, p->config->scopes.at, p->config->scopes.n) {
        if (strcmp(*given, scope) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns whether the configured scopes replace the usual ones, unlike `offline_access` alone. */
static bool has_own_scopes(const struct provider *p)
{
    return p->config->scopes.n > (is_given(p, OFFLINE_ACCESS) ? 1u + is_given(p, "openid") : 0u);
}

static bool asks_offline_access(const struct provider *p)
{
    return is_given(p, OFFLINE_ACCESS) || (!has_own_scopes(p) && needs_offline_access(p));
}

bool provider_lacks_offline_access(const struct provider *p)
{
    return needs_offline_access(p) && !asks_offline_access(p);
}

/* Some providers send groups only for the scope `groups`, and others refuse it as unknown. */
static void write_scope(const struct provider *p, struct strbuf *scope)
{
    static const char *const usual[] = { "profile", "email", "groups" };

    strbuf_printf(scope, "openid");
    FOREACH(given, p->config->scopes.at, p->config->scopes.n) {
        if (strcmp(*given, "openid") != 0 && strcmp(*given, OFFLINE_ACCESS) != 0) {
            strbuf_printf(scope, " %s", *given);
        }
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(usual) && !has_own_scopes(p); i++) {
        if (provider_lists(p, "scopes_supported", usual[i], i == 0)) {
            strbuf_printf(scope, " %s", usual[i]);
        }
    }
    if (asks_offline_access(p)) {
        strbuf_printf(scope, " " OFFLINE_ACCESS);
    }
}

/*
 * Asks for the consent without which `offline_access` is ignored (OpenID Connect Core, 11). Entra
 * ID needs none, and would refuse everybody who may not consent for the company. Google has a
 * parameter in place of that scope.
 */
static void add_consent(const struct provider *p, struct strbuf *url)
{
    const bool is_entra = json_object_get(p->metadata, "msgraph_host") != nullptr;
    const bool is_google = is_endpoint_with(p, "https://accounts.google.com/");

    if (is_google) {
        add_parameter(url, "access_type", "offline");
    }
    if (is_google || (asks_offline_access(p) && !is_entra)) {
        add_parameter(url, "prompt", "consent");
    }
}

char *provider_authorization_url(
    const struct provider *p, const struct attempt *a, struct oidc_error *error)
{
    const char *endpoint = member_text(p->metadata, "authorization_endpoint");
    char text[FORM_MAX];
    char scope_text[SCOPE_MAX];
    char return_url[PROVIDER_RETURN_MAX];
    struct strbuf url = strbuf_of(text, sizeof text);
    struct strbuf scope = strbuf_of(scope_text, sizeof scope_text);

    write_scope(p, &scope);
    strbuf_printf(&url, "%s%cresponse_type=code", endpoint, strchr(endpoint, '?') ? '&' : '?');
    add_parameter(&url, "client_id", node_text(p->config->client_id));
    add_parameter(&url, "redirect_uri", provider_return_url(p->config, return_url));
    add_parameter(&url, "scope", scope_text);
    add_parameter(&url, "state", a->state);
    add_parameter(&url, "nonce", a->nonce);
    add_parameter(&url, "code_challenge", a->challenge);
    add_parameter(&url, "code_challenge_method", "S256");
    add_consent(p, &url);

    char *copy = url.overrun || scope.overrun ? nullptr : strdup(text);

    if (copy == nullptr) {
        (void)oidc_fail(error, OIDC_UNABLE, "the URL for the provider is too long");
    }
    return copy;
}

bool provider_refuses_scopes(const struct provider *p, const char *url)
{
    const struct http_call call = completed(p, (struct http_call){ .url = url });
    CLEANUP(http_reply_deinit) struct http_reply reply;

    (void)http_call(&call, &reply);
    return reply.location != nullptr && strstr(reply.location, "error=invalid_scope") != nullptr;
}

/* --- the endpoints for the node --- */

json_t *provider_keys(struct provider *p, struct oidc_error *error)
{
    const struct http_call call = { .url = member_text(p->metadata, "jwks_uri") };

    return fetch(p, "its keys", call, error);
}

/* The secrets of a request for tokens. */
struct grant {
    const char *code; /* or the refresh token */
    const char *verifier, *client_secret;
};

/* Posts @form to the token endpoint, with the client's credentials (RFC 6749, 2.3.1). */
static json_t *post_as_client(
    struct provider *p, struct strbuf *form, const struct grant *grant, struct oidc_error *error)
{
    static const char methods[] = "token_endpoint_auth_methods_supported";
    char user_text[3 * SIGN_IN_TEXT_MAX + 1];
    char password_text[3 * SECRET_TEXT_MAX + 1];
    struct strbuf user = strbuf_of(user_text, sizeof user_text);
    struct strbuf password = strbuf_of(password_text, sizeof password_text);
    struct http_call call = {
        .url = member_text(p->metadata, "token_endpoint"),
        .body = form->at,
        .is_form = true,
        .secrets = { grant->code, grant->verifier, grant->client_secret, password_text },
    };
    json_t *body = nullptr;

    http_add_encoded(&password, grant->client_secret);
    if (provider_lists(p, methods, "client_secret_basic", true)) {
        http_add_encoded(&user, node_text(p->config->client_id));
        call.user = user_text;
        call.password = password_text;
    } else {
        add_parameter(form, "client_id", node_text(p->config->client_id));
        add_parameter(form, "client_secret", grant->client_secret);
    }
    if (form->overrun) {
        (void)oidc_fail(error, OIDC_BAD_ATTEMPT, "the provider's code is too long");
    } else {
        body = fetch(p, "an ID token", call, error);
    }
    explicit_bzero(password_text, sizeof password_text);
    return body;
}

/* Only an OAuth error judges the code or the refresh token. A proxy's error page or a rate limit
 * must not end a session, nor count as a guess, which would lock the browser's address out of the
 * sign-in by link or token too. */
static bool has_refused_code(const struct provider *p)
{
    return p->status / 100 == 4 && p->status != 429 && p->refusal[0] != '\0';
}

/* Adds the client's secret to @grant, posts @form, and wipes it. */
static json_t *request_tokens(
    struct provider *p, struct strbuf *form, struct grant grant, struct oidc_error *error)
{
    struct secret secret;
    const char *unreadable = secret_get(p->config->secret, p->config->secret_file, &secret);
    json_t *body = nullptr;

    p->status = 0;
    if (unreadable != nullptr) {
        (void)oidc_fail(error, OIDC_UNABLE, "this node cannot use its secret-file: %s", unreadable);
    } else {
        grant.client_secret = secret.text;
        body = post_as_client(p, form, &grant, error);
        secret_wipe(&secret);
    }
    explicit_bzero(form->at, form->n);
    return body;
}

json_t *provider_redeem(
    struct provider *p, const char *code, const char *verifier, struct oidc_error *error)
{
    char text[FORM_MAX];
    char return_url[PROVIDER_RETURN_MAX];
    struct strbuf form = strbuf_of(text, sizeof text);

    strbuf_printf(&form, "grant_type=authorization_code");
    add_parameter(&form, "code", code);
    add_parameter(&form, "redirect_uri", provider_return_url(p->config, return_url));
    add_parameter(&form, "code_verifier", verifier);

    json_t *body = request_tokens(p, &form, (struct grant){ code, verifier, nullptr }, error);

    if (body == nullptr && !has_refused_client(p) && has_refused_code(p)) {
        error->fault = OIDC_BAD_ATTEMPT;
    }
    return body;
}

json_t *provider_refresh(struct provider *p, const char *refresh_token, struct oidc_error *error)
{
    char text[FORM_MAX];
    struct strbuf form = strbuf_of(text, sizeof text);

    strbuf_printf(&form, "grant_type=refresh_token");
    add_parameter(&form, "refresh_token", refresh_token);

    json_t *body = request_tokens(p, &form, (struct grant){ .code = refresh_token }, error);

    if (body == nullptr && has_refused_code(p)) {
        error->fault = OIDC_DENIED;
    }
    return body;
}

bool provider_refused_refreshing(const struct provider *p)
{
    return strcmp(p->refusal, "unauthorized_client") == 0 ||
           strcmp(p->refusal, "unsupported_grant_type") == 0;
}

json_t *provider_user_info(struct provider *p, const char *access_token, struct oidc_error *error)
{
    const struct http_call call = {
        .url = member_text(p->metadata, "userinfo_endpoint"),
        .token = access_token,
    };

    /* The token goes into a header, where a line break would begin another one. */
    p->status = 0;
    if (access_token[0] == '\0' || !is_printable(bytes_of_text(access_token))) {
        (void)oidc_fail(error, OIDC_PROVIDER, "the provider %s sent no access token", p->host);
        return nullptr;
    }
    return fetch(p, "the name and the groups", call, error);
}

bool provider_refused_access(const struct provider *p)
{
    return p->status == 400 || p->status == 401 || p->status == 403;
}

bool provider_was_unavailable(const struct provider *p)
{
    return p->status == 0 || p->status == 429 || p->status >= 500;
}
