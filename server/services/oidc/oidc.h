#ifndef OIDC_H
#define OIDC_H

#include "base/ip4.h"
#include "server/services/oidc/attempt.h"
#include "server/services/oidc/person.h"

/*
 * A relying party of OpenID Connect: the authorization code flow with PKCE. Thread-safe.
 *
 * The provider is contacted only while somebody signs in or has a session confirmed, on the
 * caller's thread, so the node starts and serves without it. The callers are not authenticated.
 * Only a few may wait for the provider at a time, so that one that hangs leaves the API's
 * connections to links and tokens.
 */
constexpr int OIDC_WAITING_MAX = 16;
constexpr int OIDC_WAITING_OF_ADDRESS = 4;
constexpr int OIDC_USED_MAX = 256; /* finished attempts that are remembered, to refuse a replay */

struct oidc;

/* @node is borrowed. Requests end once @stop_fd is readable. Returns 0, ERR_NOMEM or ERR_IO. */
[[nodiscard]] int oidc_new(
    struct oidc **ret_oidc, const struct node_config *node, struct peer_https https, int stop_fd);
struct oidc *oidc_free(struct oidc *o);

const struct node_config *oidc_node(const struct oidc *o);

/* node_sign_in_read_shared() for this node. */
[[nodiscard]] bool oidc_read_shared(
    const struct oidc *o, struct shared_text *text, struct node_sign_in *ret);

/* Sets the provider that the cluster keeps; @document is empty if there is none. One in node.yaml
 * overrides it. Returns true if this changes the node's provider. */
bool oidc_share(struct oidc *o, struct bytes document);

/* The provider for one request, which a change meanwhile leaves alone. */
struct oidc_use {
    struct oidc *oidc;
    struct node_sign_in config;
    uint64_t n_changes;
    struct arena arena;
};

/* Returns false if the node has no provider. @ret_use needs oidc_use_deinit() in either case. */
[[nodiscard]] bool oidc_use_init(struct oidc_use *ret_use, struct oidc *o);
void oidc_use_deinit(struct oidc_use *use);
bool oidc_use_is_current(const struct oidc_use *use);

/* Begins an attempt. Returns the URL at the provider for the browser, which the caller frees, and
 * the value of the cookie that the browser must bring back; or nullptr with @error. */
char *oidc_start(
    const struct oidc_use *use,
    struct ip4 from,
    char ret_cookie[ATTEMPT_COOKIE_MAX],
    struct oidc_error *error);

/* A browser that comes back from the provider. */
struct oidc_return {
    struct ip4 from;
    const char *cookie;     /* "" if it has none */
    const json_t *response; /* the parameters of the redirect (RFC 6749, 4.1.2) */
};

/* What the provider has said of a person. */
struct oidc_identity {
    struct person person;
    char *refresh_token;    /* malloc()ed; nullptr if the provider has sent none */
    bool follows_user_info; /* a refresh takes the groups from there, not from the ID token */
};

void oidc_identity_deinit(struct oidc_identity *identity);

/* Finishes an attempt. Returns false with @error. */
[[nodiscard]] bool oidc_finish(
    const struct oidc_use *use,
    const struct oidc_return *back,
    struct oidc_identity *ret_identity,
    struct oidc_error *error);

/* Asks the provider again by the refresh token of @identity, and updates that. If the provider
 * refuses the person, the role is ROLE_NONE. Returns false if it has said neither yes nor no. Logs
 * each failure. The caller compares the subject. */
bool oidc_refresh(const struct oidc_use *use, struct ip4 from, struct oidc_identity *identity);

#endif
