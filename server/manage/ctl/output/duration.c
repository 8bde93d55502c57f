#include "server/manage/ctl/output/duration.h"

#include <stdio.h>

const char *ctl_format_duration(long long seconds, char out[CTL_DURATION_MAX])
{
    enum { MINUTE_S = 60, HOUR_S = 3600, DAY_S = 86400 };

    if (seconds >= DAY_S) {
        (void)snprintf(
            out, CTL_DURATION_MAX, "%lld d %lld h", seconds / DAY_S, seconds % DAY_S / HOUR_S);
    } else if (seconds >= HOUR_S) {
        (void)snprintf(
            out,
            CTL_DURATION_MAX,
            "%lld h %lld min",
            seconds / HOUR_S,
            seconds % HOUR_S / MINUTE_S);
    } else {
        (void)snprintf(
            out, CTL_DURATION_MAX, "%lld min %lld s", seconds / MINUTE_S, seconds % MINUTE_S);
    }
    return out;
}
