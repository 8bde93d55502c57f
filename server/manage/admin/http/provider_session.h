#ifndef SERVER_ADMIN_HTTP_PROVIDER_SESSION_H
#define SERVER_ADMIN_HTTP_PROVIDER_SESSION_H

#include "server/manage/admin/http/sessions.h"

/* Asks the identity provider again about a person who has a session. The node does that by a
 * refresh token, and not the browser by a redirect, so that the open page and what was typed into
 * it stay. */

struct oidc;

/* Has the session of @credentials confirmed or ended, if that is due. It blocks meanwhile. */
void provider_session_confirm(
    const struct credentials *credentials, struct oidc *oidc, struct ip4 from);

#endif
