#include "server/manage/admin/status/backups.h"

/* The members tell each other only that a backup failed. The reason is known where it happened. */
void backups_alerts(struct alerts *a, const struct status *status)
{
    for (unsigned i = 0; i < status->members.n; i++) {
        const struct status_member *m = &status->members.at[i];

        if (m->backup_failed) {
            alerts_about(a, m->node, NULL, NULL);
            alerts_set_text(a, "reason", m->self ? status->backup_error : NULL);
            alerts_raise(a, ALERT_IS_BACKUP_FAILED);
        }
    }
}

const char *backups_advice(const struct status *status)
{
    for (unsigned i = 0; i < status->members.n; i++) {
        const struct status_member *m = &status->members.at[i];

        if (m->backup_failed || m->backup_saved_ms > 0) {
            return NULL;
        }
    }
    return "Daily backups are on. The first one has yet to be made.";
}
