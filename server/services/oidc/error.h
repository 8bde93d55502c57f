#ifndef OIDC_ERROR_H
#define OIDC_ERROR_H

/* Why a sign-in through the provider has failed. */

enum oidc_fault {
    OIDC_BAD_ATTEMPT, /* the browser's state or code is not valid: it may be guessing */
    OIDC_DENIED,      /* the provider refuses the person or a refresh, or no group has a role */
    OIDC_PROVIDER,    /* the provider is unreachable, misconfigured, or has answered wrongly */
    OIDC_UNABLE,      /* this node is busy, out of memory, or cannot read its secret */
};

constexpr int OIDC_ERROR_MAX = 1024;
/* Authelia's begin with a general sentence, and end with the cause */
constexpr int OIDC_EXPLANATION_MAX = 600;
constexpr int OIDC_QUOTE_MAX = 160; /* a text of the provider, escaped for an error */

#define OIDC_SCOPE_REMEDY "allow the scopes groups and offline_access there, or set scopes here"

struct oidc_error {
    enum oidc_fault fault;
    char text[OIDC_ERROR_MAX]; /* a sentence for the person and the log; it has no secret */
};

/* Fills in @error. Returns false, for `return oidc_fail(...)`. */
[[gnu::format(printf, 3, 4)]] bool oidc_fail(
    struct oidc_error *error, enum oidc_fault fault, const char *format, ...);

/* Escapes and shortens the untrusted @text for an error. Returns @out. */
char *oidc_quote(const char *text, char out[OIDC_QUOTE_MAX]);

#endif
