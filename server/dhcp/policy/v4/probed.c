#include "server/dhcp/policy/v4/probed.h"

#include <stdlib.h>

#include "base/err.h"
#include "base/own.h"

struct slot {
    struct ip4 address;
    enum probed_state state;
    struct instant until;
    struct instant probed_stamp;
};

struct probed {
    uint64_t seed;
    struct slot slots[PROBED_SLOTS];
};

DEFINE_SEEDED_BLOCK(probed);

static unsigned slot_of(const struct probed *p, struct ip4 address)
{
    uint64_t mixed = (address.value ^ p->seed) * 0x9e3779b97f4a7c15u;

    return (unsigned)((mixed >> 32) & (PROBED_SLOTS - 1));
}

void probed_note(
    struct probed *p,
    struct ip4 address,
    enum probed_state state,
    struct instant probed_stamp,
    struct instant now)
{
    p->slots[slot_of(p, address)] = (struct slot){
        .address = address,
        .state = state,
        .until = instant_add_ms(now, PROBED_LIFE_MS),
        .probed_stamp = probed_stamp,
    };
}

enum probed_state probed_of(
    const struct probed *p,
    struct ip4 address,
    struct instant now,
    struct instant *ret_probed_stamp)
{
    const struct slot *s = &p->slots[slot_of(p, address)];

    if (!ip4_equal(s->address, address) || !instant_before(now, s->until)) {
        return PROBED_UNKNOWN;
    }
    *ret_probed_stamp = s->probed_stamp;
    return s->state;
}
