#include "server/manage/admin/status/alert_spec.h"

#include <string.h>

static const struct alert_spec specs[ALERT_KINDS] = {
#define STEP(...)                          { .text = __VA_ARGS__ }
#define ALERT(name, its_kind, its_id, ...) { .kind = (its_kind), .id = (its_id), __VA_ARGS__ },
#include "server/manage/admin/status/alerts.def"
#undef ALERT
#undef STEP
};

static const struct alert_job_spec jobs[ALERT_JOBS] = {
#define JOB(name, ...) [JOB_##name] = { __VA_ARGS__ },
#include "server/manage/admin/status/jobs.def"
#undef JOB
};

const struct alert_job_spec *alert_job_spec(enum alert_job job)
{
    return &jobs[job];
}

const struct alert_spec *alert_spec(enum alert_kind kind)
{
    return &specs[kind];
}

enum alert_kind alert_kind_named(const char *name)
{
    for (unsigned i = 0; i < ALERT_KINDS; i++) {
        if (strcmp(specs[i].kind, name) == 0) {
            return (enum alert_kind)i;
        }
    }
    return ALERT_IS_MORE;
}
