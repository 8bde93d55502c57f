#ifndef OIDC_PERSON_H
#define OIDC_PERSON_H

#include <jansson.h>

#include "proto/command.h"
#include "server/config/node_sign_in.h"
#include "server/config/token_file.h"
#include "server/services/oidc/error.h"

/* The name and the role of a person, from the claims of the provider. Pure. */

constexpr int PERSON_SUBJECT_MAX = 255; /* OpenID Connect Core, 2 */

struct person {
    char name[AUTHOR_MAX + 1];            /* printable UTF-8; the author of the person's changes */
    char subject[PERSON_SUBJECT_MAX + 1]; /* the provider's permanent ID of the person; untrusted */
    enum role role;
    struct role_networks networks; /* to which it is limited */
};

/* Returns true if @claims have the groups, or say why not, so that a sign-in needs no UserInfo. */
bool person_has_groups(const struct node_sign_in *config, const json_t *claims);

/* Fills in @ret_person. Returns false, with @error, if none of the groups has a role. @host is that
 * of the provider. */
[[nodiscard]] bool person_from_claims(
    const struct node_sign_in *config,
    const char *host,
    json_t *claims,
    struct person *ret_person,
    struct oidc_error *error);

#endif
