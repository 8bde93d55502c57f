#ifndef OIDC_H
#define OIDC_H

#include "base/ip4.h"
#include "server/oidc/attempt.h"
#include "server/oidc/person.h"

/*
 * A relying party of OpenID Connect: the authorization code flow with PKCE. Thread-safe.
 *
 * The provider is contacted only while somebody signs in, on the caller's thread, so the node
 * starts and serves without it. The callers are not authenticated. Only a few may wait for the
 * provider at a time, so that one that hangs leaves the API's connections to links and tokens.
 */
enum {
    OIDC_WAITING_MAX = 16,
    OIDC_WAITING_OF_ADDRESS = 4,
    OIDC_USED_MAX = 256, /* finished attempts that are remembered, to refuse a replay */
};

struct oidc;

/* @config is borrowed. Requests end once @stop_fd is readable. Returns 0, ERR_NOMEM or ERR_IO. */
int oidc_new(struct oidc **ret_oidc, const struct node_sign_in *config, int stop_fd);
struct oidc *oidc_free(struct oidc *o);

const struct node_sign_in *oidc_config(const struct oidc *o);

/* Begins an attempt. Returns the URL at the provider for the browser, which the caller frees, and
 * the value of the cookie that the browser must bring back; or NULL with @error. */
char *oidc_start(
    struct oidc *o, struct ip4 from, char ret_cookie[ATTEMPT_COOKIE_MAX], struct oidc_error *error);

/* A browser that comes back from the provider. */
struct oidc_return {
    struct ip4 from;
    const char *cookie;     /* "" if it has none */
    const json_t *response; /* the parameters of the redirect (RFC 6749, 4.1.2) */
};

/* Finishes an attempt. Returns false with @error. */
bool oidc_finish(
    struct oidc *o,
    const struct oidc_return *back,
    struct person *ret_person,
    struct oidc_error *error);

#endif
