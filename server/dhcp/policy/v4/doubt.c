#include "server/dhcp/policy/v4/doubt.h"

#include "server/dhcp/policy/v4/pick.h"
#include "storage/lease/hand_over.h"

static bool applies(const struct decide_facts *f)
{
    return f->is_in_doubt && f->request->kind != REQUEST_RENEWING &&
           f->request->kind != REQUEST_REBINDING;
}

bool doubt_needs_probe(const struct decide_facts *f, const struct address_status *s)
{
    const bool is_confirmed = s->is_clients && s->is_held && s->row.state == LEASE_BOUND &&
                              instant_before(f->recovered_at, s->row.renewed_at);
    const bool was_probed =
        f->request->kind == REQUEST_SELECTING && ip4_equal(f->offered, s->address);

    return applies(f) && !is_confirmed && !was_probed;
}

bool doubt_is_usurped(const struct decide_facts *f, struct ip4 address)
{
    return applies(f) && pick_is_kept(f, address, KEPT_BY_USE);
}

bool doubt_is_renewal(const struct decide_facts *f)
{
    return f->is_in_doubt && !applies(f);
}

bool doubt_has_pinged_client(const struct decide_facts *f, const struct lease *row)
{
    return doubt_is_renewal(f) && hand_over_is_of_probe(row) && row->hw_address.n == 0 &&
           instant_before(f->recovered_at, row->started_at);
}
