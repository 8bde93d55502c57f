#include "storage/lease/run.h"

#include "storage/lease/hold.h"

bool run_is_on(const struct node_run *run, uint64_t boot_id)
{
    return run->id == boot_id && run->gone_at.ms == 0;
}

struct seconds run_wait(bool is_own_word, struct seconds lent)
{
    return is_own_word ? lent : lease_hold_time(hold_lease_max(), (struct seconds){ 0 });
}

bool run_may_vouch(struct instant lent_until, struct instant now)
{
    return !instant_before(now, lent_until);
}

struct instant run_quiet_at(const struct node_run *run, struct instant started_at)
{
    const bool is_later = run->ended_at.ms != 0 && instant_before(run->ended_at, started_at);

    return is_later ? (struct instant){ 0 } : run->quiet_at;
}

struct instant run_vouched(const struct node_run *run, struct instant reported, struct instant now)
{
    const bool is_gone = run->gone_at.ms != 0 && !instant_before(now, run->gone_at);

    return run->id == 0 || is_gone ? INSTANT_NEVER : reported;
}
