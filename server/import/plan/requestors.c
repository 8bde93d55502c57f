#include "proto/settings.h"
#include "server/import/plan/plan.h"

/* The relays that may send DHCPv4 leasequeries. */

void plan_add_requestor(struct plan *p, struct ip4_prefix prefix)
{
    char text[IP4_PREFIX_TEXT_MAX];

    if (p->n_requestors++ < PREFIX_LIST_MAX) {
        plan_add_name(
            p,
            &p->requestors,
            plan_text(
                p,
                "%s",
                prefix.length == 32 ? ip4_format(prefix.network, text)
                                    : ip4_prefix_format(prefix, text)));
    }
}

void plan_note_requestors(struct plan *p, unsigned line)
{
    if (p->n_requestors > PREFIX_LIST_MAX) {
        plan_note(
            p,
            PLAN_LEFT_OUT,
            line,
            "leasequery from all but the first %d of %u places: write shorter prefixes that cover "
            "them",
            PREFIX_LIST_MAX,
            p->n_requestors);
    }
}
