#ifndef SERVER_ADMIN_CLUSTER_PROVIDER_H
#define SERVER_ADMIN_CLUSTER_PROVIDER_H

#include "server/manage/admin/http/http.h"
#include "server/services/oidc/oidc.h"
#include "storage/store_secrets.h"

/* /v1/sign-in/provider: the identity provider that the cluster keeps for all nodes. */

/* Passes the provider in @s to @oidc. A change ends the sessions that came from the former one,
 * because their roles may no longer hold. Loop thread only. */
void provider_follow(const struct store *s, struct oidc *oidc, struct sessions *sessions);

/* Tests @config, and answers with the results. */
void provider_answer_check(
    const struct http_request *request,
    struct http_answer *answer,
    const struct node_sign_in *config);

#endif
