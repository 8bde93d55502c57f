#include <stdio.h>
#include <stdlib.h>

#include "base/monotonic.h"
#include "server/manage/admin/cluster/provider.h"
#include "server/manage/admin/cluster/sign_in.h"
#include "server/manage/admin/common/handler.h"
#include "server/services/json/object.h"
#include "server/services/oidc/oidc.h"
#include "server/services/oidc/provider.h"

/*
 * The routes below /v1/sign-in: sign-in through a provider of OpenID Connect.
 *
 * The dashboard's script drives the flow. The provider sends the browser back to the dashboard's
 * own page, which posts the response here. So both steps are same-origin requests with the usual
 * CSRF check, their cookie can be SameSite=Strict, and errors are JSON like all others.
 */
constexpr int COOKIE_NAME_MAX = 48;

static bool has_provider(
    const struct http_request *request, struct http_answer *answer, struct oidc_use *ret_use)
{
    if (oidc_use_init(ret_use, request->oidc)) {
        return true;
    }
    http_problem(
        answer,
        MHD_HTTP_CONFLICT,
        "this node has no identity provider; next step: `leasehold sign-in set`",
        nullptr);
    return false;
}

static const char *attempt_cookie(const struct http_request *request, char out[COOKIE_NAME_MAX])
{
    (void)snprintf(out, COOKIE_NAME_MAX, "%s-attempt", request->cookie);
    return out;
}

static void refuse(
    const struct http_request *request, struct http_answer *answer, const struct oidc_error *error)
{
    static const unsigned statuses[] = {
        [OIDC_BAD_ATTEMPT] = MHD_HTTP_UNAUTHORIZED,
        [OIDC_DENIED] = MHD_HTTP_FORBIDDEN,
        [OIDC_PROVIDER] = MHD_HTTP_BAD_GATEWAY,
        [OIDC_UNABLE] = MHD_HTTP_SERVICE_UNAVAILABLE,
    };

    /* A fault of the provider must not lock the address out of the sign-in by link or token. */
    if (error->fault == OIDC_BAD_ATTEMPT) {
        tokens_count_guess(request->tokens, request->from, monotonic_ms());
    }
    http_problem(answer, statuses[error->fault], error->text, nullptr);
}

static bool may_try(
    const struct http_request *request, struct http_answer *answer, struct oidc_use *ret_use)
{
    if (!has_provider(request, answer, ret_use) || !sign_in_is_allowed(request, answer)) {
        return false;
    }
    if (tokens_is_locked_out(request->tokens, request->from, monotonic_ms())) {
        http_problem(answer, MHD_HTTP_TOO_MANY_REQUESTS, HTTP_TOO_MANY_GUESSES, nullptr);
        return false;
    }
    return true;
}

void api_get_provider(const struct http_request *request, struct http_answer *answer)
{
    CLEANUP(oidc_use_deinit) struct oidc_use use = {};
    const struct node_sign_in *config = oidc_use_init(&use, request->oidc) ? &use.config : nullptr;
    char host[PROVIDER_HOST_MAX];

    http_answer_json(
        answer,
        MHD_HTTP_OK,
        JSON_OBJ(
            J_BOOL("accounts", tokens_has_accounts(request->tokens)),
            J_TEXT_OR_NULL("provider", config == nullptr ? nullptr : provider_host(config, host)),
            J_TEXT_OR_NULL("url", config == nullptr ? nullptr : node_text(config->url))));
}

void api_start_sign_in(const struct http_request *request, struct http_answer *answer)
{
    char name[COOKIE_NAME_MAX];
    char cookie[ATTEMPT_COOKIE_MAX];
    struct oidc_error error;
    CLEANUP(oidc_use_deinit) struct oidc_use use = {};

    if (!may_try(request, answer, &use)) {
        return;
    }

    char *url = oidc_start(&use, request->from, cookie, &error);

    if (url == nullptr) {
        refuse(request, answer, &error);
        return;
    }
    sign_in_set_cookie(answer, attempt_cookie(request, name), cookie, ATTEMPT_MS / 1000);
    http_answer_json(answer, MHD_HTTP_OK, JSON_OBJ(J_TEXT("url", url)));
    free(url);
}

static void finish(
    const struct http_request *request, struct http_answer *answer, const json_t *response)
{
    char name[COOKIE_NAME_MAX];
    const char *cookie = MHD_lookup_connection_value(
        request->connection, MHD_COOKIE_KIND, attempt_cookie(request, name));
    const struct oidc_return back = { request->from, cookie == nullptr ? "" : cookie, response };
    struct oidc_error error;
    CLEANUP(oidc_identity_deinit) struct oidc_identity identity = {};
    CLEANUP(oidc_use_deinit) struct oidc_use use = {};

    if (!may_try(request, answer, &use)) {
        return;
    }
    if (!oidc_finish(&use, &back, &identity, &error)) {
        refuse(request, answer, &error);
        return;
    }

    struct grant grant = { .role = identity.person.role,
                           .networks = identity.person.networks,
                           .is_from_provider = true,
                           .follows_user_info = identity.follows_user_info };

    (void)snprintf(grant.author, sizeof grant.author, "%s", identity.person.name);
    if (token_hash(identity.person.subject, grant.subject)) {
        sign_in_begin(request, answer, &grant, &identity);
    }
    if (!oidc_use_is_current(&use)) { /* the change came too early to end this session */
        sessions_end_of_provider(request->sessions);
    }
}

void api_finish_sign_in(const struct http_request *request, struct http_answer *answer)
{
    json_t *response = http_json_body(request, answer);

    if (response == nullptr) {
        return;
    }
    if (json_object_get(response, "state") == nullptr) {
        http_problem(
            answer, MHD_HTTP_BAD_REQUEST, "the provider sent no state; begin again", nullptr);
    } else {
        finish(request, answer, response);
    }
    json_decref(response);
}

void api_check_sign_in(const struct http_request *request, struct http_answer *answer)
{
    CLEANUP(oidc_use_deinit) struct oidc_use use = {};

    if (has_provider(request, answer, &use)) {
        provider_answer_check(request, answer, &use.config);
    }
}
