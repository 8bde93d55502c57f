#include "replication/replica_state.h"
#include "sim/breaks.h"
#include "storage/state/apply.h"
#include "storage/state/former_holds.h"
#include "storage/state/hold_row.h"
#include "storage/state/replaced.h"

/* The planted bugs around former holds and a late log, as wrappers (ld --wrap). */

void __real_former_holds_inherit4(const struct store *s, struct lease *row);
void __wrap_former_holds_inherit4(const struct store *s, struct lease *row);

void __wrap_former_holds_inherit4(const struct store *s, struct lease *row)
{
    if (!is_broken(BREAK_HOLD_FORGOTTEN)) {
        __real_former_holds_inherit4(s, row);
    }
}

void __real_former_holds_inherit6(const struct store *s, struct lease6 *row);
void __wrap_former_holds_inherit6(const struct store *s, struct lease6 *row);

void __wrap_former_holds_inherit6(const struct store *s, struct lease6 *row)
{
    if (!is_broken(BREAK_HOLD6_FORGOTTEN)) {
        __real_former_holds_inherit6(s, row);
    }
}

WRAP(replaced_follow);

int __wrap_replaced_follow(const struct apply_context *a, const struct replaced *list)
{
    return is_broken(BREAK_HOST_AWAITED) ? 0 : __real_replaced_follow(a, list);
}

WRAP(slow_log_is_on);

bool __wrap_slow_log_is_on(const struct replica *r)
{
    return !is_broken(BREAK_SLOW_UNNOTICED) && __real_slow_log_is_on(r);
}

WRAP(apply_overtaken_loan);

int __wrap_apply_overtaken_loan(
    const struct apply_context *a, const struct hold_row *lease, struct instant received_at)
{
    return is_broken(BREAK_LOAN_DISOWNED) ? apply_refused_loan(a, hold_row_at(lease))
                                          : __real_apply_overtaken_loan(a, lease, received_at);
}

WRAP(store_has);

bool __wrap_store_has(const struct store *s, enum feature feature)
{
    return !(feature == FEATURE_HOST_REPLACED && is_broken(BREAK_HOST_AWAITED)) &&
           __real_store_has(s, feature);
}
