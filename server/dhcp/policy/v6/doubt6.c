#include "server/dhcp/policy/v6/doubt6.h"

#include "base/hash.h"

bool doubt6_is_renewed(const struct decide6_facts *f, struct prefix6 p)
{
    const struct request6 *q = f->requester->request;

    if (!f->is_in_doubt || (q->kind != REQUEST6_RENEW && q->kind != REQUEST6_REBIND)) {
        return false;
    }
    for (const struct request6_ia *ia = q->ias; ia < q->ias + q->n_ias; ia++) {
        for (unsigned i = 0; i < ia->n_items; i++) {
            if (prefix6_equal(request6_items(q, ia)[i], p)) {
                return true;
            }
        }
    }
    return false;
}

bool doubt6_is_confirmed(const struct decide6_facts *f, struct prefix6 p)
{
    struct lease6 row;

    return lease6_table_find(f->context.leases, p, &row) && row.state == LEASE_BOUND &&
           lease6_is_held(&row, f->context.now) && instant_before(f->recovered_at, row.renewed_at);
}

static bool applies(const struct decide6_facts *f, struct prefix6 p)
{
    return f->is_in_doubt && !doubt6_is_renewed(f, p) && !doubt6_is_confirmed(f, p);
}

/* Returns an address beside @target that no host has. If it answers too, a proxy or a firewall
 * answers for all, and probes tell nothing. */
static struct ip6 control_of(const struct decide6_facts *f, struct ip6 target)
{
    return ip6_of(ip6_high(target), hash64(f->address_key, ip6_high(target)));
}

struct holder_probe6 doubt6_next_probe(const struct decide6_facts *f, struct prefix6 p)
{
    const struct requester6 *a = f->requester;
    const struct lease6 as_granted = {
        .prefix = p, .client = a->client, .next_hop = a->next_hop, .relay_address = a->relay_address
    };
    struct holder_probe6 probe = { .kind = PROBE_NONE, .target = p.address };

    if (!applies(f, p)) {
        return probe;
    }
    if (f->user_state(f->data, p.address) == HOLDER6_ANSWERS) {
        probe.target = control_of(f, p.address);
    }
    if (f->user_state(f->data, probe.target) == HOLDER6_UNKNOWN) {
        probe.kind = lease6_kind_of(p) == LEASE6_PREFIX
                         ? PROBE_ICMP6
                         : handover6_probe_of_address(&as_granted).kind;
    }
    return probe;
}

bool doubt6_is_usurped(const struct decide6_facts *f, struct prefix6 p)
{
    if (!applies(f, p) || f->user_state(f->data, p.address) != HOLDER6_ANSWERS) {
        return false;
    }

    const enum holder_state6 control = f->user_state(f->data, control_of(f, p.address));

    return control != HOLDER6_UNKNOWN && control != HOLDER6_ANSWERS;
}
