#include "server/dhcp/routes/fit_text.h"

#include <stdio.h>

static const char *const texts[MISFIT_COUNT] = {
    [MISFIT_NO_M] = "does not set the M flag (managed), so no client requests an address",
    [MISFIT_M_IN_VAIN] = "sets the M flag (managed), but the settings have no addresses to give",
    [MISFIT_NO_ADDRESS] = "sets no A flag (autonomous), and the settings have no addresses either",
    [MISFIT_NO_O] = "does not set the O flag (other), so no client requests the options",
    [MISFIT_DELEGATION] = "sets neither the M nor the O flag, so routers need not ask for a prefix",
    [MISFIT_NO_P] = "does not set the P flag, so devices do not ask for a prefix of their own",
    [MISFIT_UNKNOWN_PREFIX] = "announces a prefix that the settings do not have: ",
};

char *fit_text(const struct fit *fit, char out[FIT_TEXT_MAX])
{
    char prefix[PREFIX6_TEXT_MAX];

    out[0] = '\0';
    for (unsigned i = 0; i < MISFIT_COUNT; i++) {
        size_t n = strlen(out);
        const char *more = "";

        if (i == MISFIT_UNKNOWN_PREFIX) {
            more = prefix6_format(fit->unknown, prefix);
        } else if (i == MISFIT_NO_M) {
            more = fit->has_autonomous ? " and each makes its own" : " and none has one";
        }
        if ((fit->misfits & 1U << i) != 0) {
            (void)snprintf(
                out + n, FIT_TEXT_MAX - n, "%s%s%s", n > 0 ? "; it " : "", texts[i], more);
        }
    }
    return out;
}
