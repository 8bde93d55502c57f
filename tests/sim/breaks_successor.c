#include "replication/fence.h"
#include "server/policy/v4/doubt.h"
#include "sim/breaks.h"
#include "storage/state/longest_hold.h"

/* The planted bugs in the rules of `leasehold recover`: wrappers around functions of the server
 * (ld --wrap). */

struct seconds __real_longest_hold_of(const struct network_map *m, struct ip4 address);
struct seconds __wrap_longest_hold_of(const struct network_map *m, struct ip4 address);

struct seconds __wrap_longest_hold_of(const struct network_map *m, struct ip4 address)
{
    return is_broken(BREAK_HOLD_AS_LAST) ? (struct seconds){ 0 }
                                         : __real_longest_hold_of(m, address);
}

bool __real_doubt_needs_probe(const struct decide_facts *f, const struct address_status *s);
bool __wrap_doubt_needs_probe(const struct decide_facts *f, const struct address_status *s);

bool __wrap_doubt_needs_probe(const struct decide_facts *f, const struct address_status *s)
{
    return !is_broken(BREAK_DOUBT_UNPROBED) && __real_doubt_needs_probe(f, s);
}

bool __real_doubt_is_usurped(const struct decide_facts *f, struct ip4 address);
bool __wrap_doubt_is_usurped(const struct decide_facts *f, struct ip4 address);

bool __wrap_doubt_is_usurped(const struct decide_facts *f, struct ip4 address)
{
    return !is_broken(BREAK_USURPER_UNSEEN) && __real_doubt_is_usurped(f, address);
}

enum fence_verdict __real_fence_judge(const struct fence *self, const struct peer_hello *hello);
enum fence_verdict __wrap_fence_judge(const struct fence *self, const struct peer_hello *hello);

enum fence_verdict __wrap_fence_judge(const struct fence *self, const struct peer_hello *hello)
{
    return is_broken(BREAK_FENCE_IGNORED) ? FENCE_NEITHER : __real_fence_judge(self, hello);
}
