#ifndef OIDC_PROVIDER_H
#define OIDC_PROVIDER_H

#include <jansson.h>

#include "server/config/node_sign_in.h"
#include "server/services/oidc/attempt.h"
#include "server/services/oidc/error.h"

/*
 * Requests to a provider of OpenID Connect, for one step of one sign-in. They block.
 *
 * Nothing is cached between steps. Sign-ins are rare, and so a key counts exactly as long as the
 * provider publishes it, and a browser is never sent to a provider that is down.
 */
constexpr int PROVIDER_MS = 10 * 1000; /* for all requests of a step together */
constexpr int PROVIDER_HOST_MAX = 256;
constexpr int PROVIDER_RETURN_MAX = SIGN_IN_TEXT_MAX + 32;

struct provider {
    const struct node_sign_in *config;
    int stop_fd;         /* aborts a request once it is readable */
    int64_t deadline_ms; /* monotonic */
    char host[PROVIDER_HOST_MAX];
    json_t *metadata; /* of OpenID Connect Discovery, 3; its endpoints are https URLs */
    int64_t skew_s;   /* its clock minus ours, by the last Date header; 0 without one */
    long status;      /* HTTP status of the last response; 0: none */
    char refusal[48]; /* the last response's `error` (RFC 6749, 5.2); empty without one */
};

/* Write the host name of the issuer, and this node's redirect URI. Return @out. */
char *provider_host(const struct node_sign_in *config, char out[PROVIDER_HOST_MAX]);
char *provider_return_url(const struct node_sign_in *config, char out[PROVIDER_RETURN_MAX]);

/* Fetches and checks the provider's metadata. Call provider_close() even if it returns false. */
bool provider_open(
    struct provider *p, const struct node_sign_in *config, int stop_fd, struct oidc_error *error);
void provider_close(struct provider *p);

/* Returns true if the metadata's list @name has @value; @otherwise if there is no such list. */
bool provider_lists(const struct provider *p, const char *name, const char *value, bool otherwise);

/* Returns the URL at which a browser begins attempt @a, which the caller frees; or nullptr. */
char *provider_authorization_url(
    const struct provider *p, const struct attempt *a, struct oidc_error *error);

/* Returns whether the configured scopes lack `offline_access`, without which this provider gives no
 * refresh token. */
bool provider_lacks_offline_access(const struct provider *p);

/* Requests @url of provider_authorization_url(), as a browser would. Returns true if the provider
 * sends it straight back with the error `invalid_scope`. */
bool provider_refuses_scopes(const struct provider *p, const char *url);

/* These return the provider's response as a new object, or nullptr with @error. */
json_t *provider_keys(struct provider *p, struct oidc_error *error);
json_t *provider_redeem(
    struct provider *p, const char *code, const char *verifier, struct oidc_error *error);
json_t *provider_refresh(struct provider *p, const char *refresh_token, struct oidc_error *error);
json_t *provider_user_info(struct provider *p, const char *access_token, struct oidc_error *error);

/* Returns true if the last response has refused the access token (RFC 6750, 3.1). */
bool provider_refused_access(const struct provider *p);

/* Returns true if the last request has failed in a way that may pass. */
bool provider_was_unavailable(const struct provider *p);

/* After a failed provider_refresh(): returns true if this client may use no refresh tokens. */
bool provider_refused_refreshing(const struct provider *p);

#endif
