#include "server/services/dns/update/abandoned.h"

#include <string.h>

#include "base/event.h"

static bool is_same(const struct abandoned_zone *a, const struct abandoned_zone *b)
{
    return dns_name_equal(&a->zone, &b->zone) &&
           memcmp(&a->server, &b->server, sizeof a->server) == 0;
}

void abandoned_add(struct abandoned *a, const struct abandoned_zone *more)
{
    unsigned i = 0;

    while (i < a->n && i < ABANDONED_ZONES_MAX - 1 && !is_same(&a->at[i], more)) {
        i++;
    }
    if (i == a->n) {
        a->at[a->n++] = *more;
    } else {
        a->at[i].n_rows += more->n_rows;
    }
    a->has_grown = true;
}

void abandoned_report(struct abandoned *a)
{
    for (; a->n > 0 && !a->has_grown; a->n--) {
        const struct abandoned_zone *z = &a->at[a->n - 1];
        bool has_server = z->server.address.n > 0;
        char zone[DDNS_TEXT_MAX];
        char server[DDNS_SERVER_TEXT_MAX];

        event_raise(
            EVENT_DNS_NAMES_LEFT,
            "zone=%s names=%u%s%s",
            ddns_name_format(&z->zone, zone),
            z->n_rows,
            has_server ? " server=" : "",
            has_server ? ddns_server_format(&z->server, server) : "");
    }
    a->has_grown = false;
}
