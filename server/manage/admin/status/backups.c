#include "server/manage/admin/status/backups.h"

#include <string.h>

#include "server/manage/admin/common/missing_secrets.h"
#include "storage/store_backup.h"

constexpr int NAMED_MAX = 10;
constexpr int NAMES_TEXT_MAX = 1024;

static void collect_missing(
    const struct admin_sources *sources, struct arena *arena, struct status *status)
{
    struct missing_item item;
    unsigned n = 0;

    for (struct bytes list = store_missing(sources->store); missing_next(&list, &item);) {
        n++;
    }

    struct status_missing *all = arena_array(arena, n + 1, sizeof *all);
    struct bytes list = store_missing(sources->store);

    status->missing_secrets.at = all;
    while (all != nullptr && missing_secrets_next(sources, &list, &item)) {
        all[status->missing_secrets.n++] = (struct status_missing){
            .kind = status_text(arena, item.kind),
            .name = item.name.n == 0 ? nullptr : status_text(arena, item.name),
        };
    }
}

void backups_collect(
    const struct admin_sources *sources, struct arena *arena, struct status *status)
{
    const char *account = store_backup_account(sources->store);
    const char *former = store_backup_former_account(sources->store);

    if (sources->backup_error != nullptr && *sources->backup_error != nullptr) {
        status->backup_error = status_print(arena, "%s", *sources->backup_error);
    }
    status->backups_sealed = account != nullptr;
    if (account != nullptr && account[0] != '\0') {
        status->backups_account = status_text(arena, bytes_of_text(account));
    }
    status->backups_declined = former != nullptr && former[0] == '\0';
    if (former != nullptr && former[0] != '\0') {
        status->backups_former_account = status_text(arena, bytes_of_text(former));
    }
    collect_missing(sources, arena, status);
}

/* Appends the missing items of @kind as @words, with their first names. Returns their number. */
static unsigned put_missing(
    struct strbuf *text, const struct status *status, const char *kind, const char *words)
{
    unsigned n = 0, n_named = 0;

    for (unsigned i = 0; i < status->missing_secrets.n; i++) {
        const struct status_missing *item = &status->missing_secrets.at[i];

        if (strcmp(item->kind, kind) != 0) {
            continue;
        }
        if (n++ == 0) {
            strbuf_separate(text, ", ");
            strbuf_printf(text, "%s", words);
        }
        if (item->name != nullptr && n_named++ < NAMED_MAX) {
            strbuf_printf(text, "%s%s", n_named == 1 ? " (" : ", ", item->name);
        }
    }
    if (n_named > 0) {
        strbuf_printf(text, "%s)", n_named > NAMED_MAX ? " and others" : "");
    }
    return n;
}

static void check_missing(struct alerts *a, const struct status *status)
{
    char buffer[NAMES_TEXT_MAX];
    struct strbuf text = strbuf_of(buffer, sizeof buffer);
    const unsigned n_receivers = put_missing(&text, status, "receiver", "receivers");

    (void)put_missing(&text, status, "account", "accounts");
    (void)put_missing(&text, status, "token", "tokens");
    (void)put_missing(&text, status, "tsig-key", "TSIG keys");
    (void)put_missing(&text, status, "sign-in", "single sign-on");
    if (text.n > 0) {
        alerts_about(a, 0, nullptr, nullptr);
        alerts_set_text(a, "missing", status_print(a->arena, "%s", buffer));
        alerts_set_flag(a, "unnotified", n_receivers > 0);
        alerts_raise(a, ALERT_IS_SECRETS_MISSING);
    }
}

/* The members tell each other only that a backup failed. The reason is known where it happened. */
void backups_alerts(struct alerts *a, const struct status *status)
{
    for (unsigned i = 0; i < status->members.n; i++) {
        const struct status_member *m = &status->members.at[i];

        if (m->backup_failed) {
            alerts_about(a, m->node, nullptr, nullptr);
            alerts_set_text(a, "reason", m->self ? status->backup_error : nullptr);
            alerts_raise(a, ALERT_IS_BACKUP_FAILED);
        }
    }
    if (status->backups_former_account != nullptr) {
        alerts_about(a, 0, nullptr, nullptr);
        alerts_set_text(a, "account", status->backups_former_account);
        alerts_raise(a, ALERT_IS_PASSPHRASE_LOST);
    }
    check_missing(a, status);
}

const char *backups_advice(const struct status *status)
{
    for (unsigned i = 0; i < status->members.n; i++) {
        const struct status_member *m = &status->members.at[i];

        if (m->backup_failed || m->backup_saved_ms > 0) {
            return nullptr;
        }
    }
    return "Daily backups are on. The first one has yet to be made.";
}
