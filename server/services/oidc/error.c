#include "server/services/oidc/error.h"

#include <stdarg.h>
#include <stdio.h>

#include "base/printable.h"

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
