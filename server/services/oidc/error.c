#include "server/services/oidc/error.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/printable.h"

/*
 * The causes of those messages of a failed sign-in that do not name their remedy:
 *
 * "Did not send its configuration": the provider is down, its name does not resolve, or `ca` is
 * missing.
 *
 * "Does not accept this node's client-id and secret": one of them is wrong, has expired, or has
 * characters that the provider misreads.
 *
 * "Sent no groups": the claim is missing at the provider, or `groups-claim` or `scopes` is wrong.
 *
 * "Has the signature algorithm HS256": the client has no signing key at the provider.
 *
 * "invalid_scope": the provider offers a scope, but not to this client. Allow it, or set `scopes`.
 *
 * "Begin again": five minutes have passed, another tab began a sign-in, or the node has restarted.
 */

bool oidc_fail(struct oidc_error *error, enum oidc_fault fault, const char *format, ...)
{
    va_list args;

    error->fault = fault;
    va_start(args, format);
    (void)vsnprintf(error->text, sizeof error->text, format, args);
    va_end(args);
    return false;
}

char *oidc_quote(const char *text, char out[OIDC_QUOTE_MAX])
{
    return printable(bytes_of_text(text), out, OIDC_QUOTE_MAX);
}
