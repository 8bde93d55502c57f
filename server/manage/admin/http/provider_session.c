#include "server/manage/admin/http/provider_session.h"

#include "base/own.h"
#include "server/services/oidc/oidc.h"

struct inquiry {
    struct oidc *oidc;
    struct ip4 from;
};

static bool ask_provider(void *data, struct grant *grant, char **refresh_token)
{
    const struct inquiry *inquiry = data;
    struct oidc_identity identity = { .person.role = ROLE_NONE,
                                      .refresh_token = *refresh_token,
                                      .follows_user_info = grant->follows_user_info };
    CLEANUP(oidc_use_deinit) struct oidc_use use = {};
    uint8_t subject[TOKEN_HASH_SIZE];
    const bool has_answered =
        !oidc_use_init(&use, inquiry->oidc) || oidc_refresh(&use, inquiry->from, &identity);
    const bool is_same =
        token_hash(identity.person.subject, subject) && token_hash_equal(subject, grant->subject);

    *refresh_token = identity.refresh_token;
    grant->role = is_same ? identity.person.role : ROLE_NONE;
    grant->networks = identity.person.networks;
    return has_answered;
}

void provider_session_confirm(
    const struct credentials *credentials, struct oidc *oidc, struct ip4 from)
{
    sessions_confirm(credentials, moment_now(), ask_provider, &(struct inquiry){ oidc, from });
}
