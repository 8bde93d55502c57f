#include "base/duration.h"

#include "base/own.h"
#include "base/strbuf.h"

static const struct unit {
    long long seconds;
    const char *one, *many;
} units[] = {
    { 365 * 86400LL, "year", "years" },
    { 86400,         "day",  "days"  },
    { 3600,          "h",    "h"     },
    { 60,            "min",  "min"   },
    { 1,             "s",    "s"     },
};

const char *duration_format(
    long long seconds, enum duration_detail detail, char out[DURATION_TEXT_MAX])
{
    const struct unit *const last = &units[ARRAY_LENGTH(units) - 1], *first = units;
    struct strbuf text = strbuf_of(out, DURATION_TEXT_MAX);

    while (first < last && seconds < (detail == DURATION_ROUGH ? 2 : 1) * first->seconds) {
        first++;
    }
    if (detail == DURATION_ROUGH) {
        seconds = (seconds + first->seconds / 2) / first->seconds * first->seconds;
    }
    for (const struct unit *u = first; u <= last && (detail != DURATION_NEAR || u < first + 2);
         u++) {
        const long long n = seconds / u->seconds;

        if (n != 0 || u == first) {
            strbuf_printf(&text, "%s%lld %s", u == first ? "" : " ", n, n == 1 ? u->one : u->many);
        }
        seconds %= u->seconds;
    }
    return out;
}
