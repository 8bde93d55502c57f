#include "server/services/oidc/check.h"

#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "server/services/json/object.h"
#include "server/services/json/rows.h"
#include "server/services/oidc/id_token.h"
#include "server/services/oidc/provider.h"
#include "server/services/outbound/secret.h"

static const char invented[] = "leasehold-sign-in-check-with-an-invented-code";

static void add(json_t *checks, const char *name, bool is_ok, const char *text)
{
    (void)json_array_append_new(
        checks,
        JSON_OBJ(J_TEXT("name", name), J_BOOL("ok", is_ok), J_VALUE("text", rows_text(text))));
}

static bool check_secret(const struct node_sign_in *config, json_t *checks)
{
    struct secret secret;
    const char *unreadable = secret_read(config->secret_file, &secret);

    if (unreadable != nullptr) {
        add(checks, "secret-file", false, unreadable);
    } else if (secret.is_exposed) {
        add(checks, "secret-file", false, "every user of this host may read it; set the mode 0640");
    } else {
        add(checks, "secret-file", true, "the node can read it");
    }
    explicit_bzero(&secret, sizeof secret);
    return unreadable == nullptr;
}

static bool offers_algorithm(const struct provider *p)
{
    const json_t *list = json_object_get(p->metadata, "id_token_signing_alg_values_supported");

    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *name = json_string_value(json_array_get(list, i));

        if (name != nullptr && id_token_accepts(name)) {
            return true;
        }
    }
    return list == nullptr;
}

static void check_offers(const struct provider *p, json_t *checks)
{
    const char *lack = nullptr;

    if (!provider_lists(p, "response_types_supported", "code", true)) {
        lack = "the provider does not offer the authorization code flow";
    } else if (!provider_lists(p, "code_challenge_methods_supported", "S256", true)) {
        lack = "the provider does not offer PKCE with S256";
    } else if (!offers_algorithm(p)) {
        lack = "the provider signs ID tokens neither with RSA nor with ECDSA";
    }
    add(checks,
        "provider",
        lack == nullptr,
        lack == nullptr ? "it answers under this issuer" : lack);
}

static void check_keys(struct provider *p, json_t *checks)
{
    struct oidc_error error;
    json_t *keys = provider_keys(p, &error);

    if (keys == nullptr) {
        add(checks, "keys", false, error.text);
    } else if (id_token_count_keys(keys) == 0) {
        add(checks, "keys", false, "the provider has no ECDSA key, and no RSA key of 2048 bits");
    } else {
        add(checks, "keys", true, "the provider publishes a key for signatures");
    }
    json_decref(keys);
}

/* Redeems an invented code. The provider's error tells whether it objects to the client or only to
 * the code (RFC 6749, 5.2). */
static bool check_client(struct provider *p, json_t *checks)
{
    struct oidc_error error;
    json_t *tokens = provider_redeem(p, invented, invented, &error);
    const bool is_accepted =
        tokens == nullptr && error.fault == OIDC_BAD_ATTEMPT && p->refusal[0] != '\0';

    if (tokens != nullptr) {
        add(checks, "client", false, "the provider accepts an invented code");
    } else if (is_accepted) {
        add(checks, "client", true, "the provider does not object to client-id and secret");
    } else {
        add(checks, "client", false, error.text);
    }
    json_decref(tokens);
    return is_accepted;
}

static void check_scopes(const struct provider *p, json_t *checks)
{
    struct oidc_error error;
    struct attempt a;

    if (!attempt_begin(&(struct attempt_key){}, 0, &a)) {
        add(checks, "scopes", false, "this node has no random numbers");
        return;
    }

    AUTO_FREE char *url = provider_authorization_url(p, &a, &error);

    if (url == nullptr) {
        add(checks, "scopes", false, error.text);
    } else if (provider_refuses_scopes(p, url)) {
        add(checks, "scopes", false, "the provider refuses a scope; " OIDC_SCOPE_REMEDY);
    } else {
        add(checks, "scopes", true, "the provider does not object to them");
    }
}

/* Presents an invented refresh token, as check_client() does with a code. */
static void check_refreshing(struct provider *p, json_t *checks)
{
    struct oidc_error error;
    const char *lack = nullptr;

    json_decref(provider_refresh(p, invented, &error));
    if (provider_refused_refreshing(p)) {
        lack = "sessions will end after 15 minutes; allow refresh tokens for this client";
    } else if (provider_lacks_offline_access(p)) {
        lack = "sessions may end after 15 minutes; add offline_access to scopes";
    }
    add(checks,
        "sessions",
        lack == nullptr,
        lack == nullptr ? "the provider does not object to refresh tokens" : lack);
}

static void check_clock(const struct provider *p, json_t *checks)
{
    bool is_close = llabs(p->skew_s) <= ID_TOKEN_SKEW_S;

    add(checks,
        "clock",
        is_close,
        is_close ? "this node and the provider agree"
                 : "the clocks of this node and the provider differ by more than a minute");
}

json_t *oidc_check(const struct node_sign_in *config, int stop_fd)
{
    json_t *checks = json_array();
    bool has_secret = config->secret.n > 0 || check_secret(config, checks);
    struct oidc_error error;
    struct provider p;

    if (provider_open(&p, config, stop_fd, &error)) {
        check_offers(&p, checks);
        check_keys(&p, checks);
        check_scopes(&p, checks);
        if (has_secret && check_client(&p, checks)) {
            check_refreshing(&p, checks);
        }
        check_clock(&p, checks); /* last: a cache may have kept the Date of the other responses */
    } else {
        add(checks, "provider", false, error.text);
    }
    provider_close(&p);
    return checks;
}
