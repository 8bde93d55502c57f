#include <time.h>
#include <unistd.h>

#include "base/monotonic.h"
#include "server/manage/admin/kea/commands.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

/* config-write, version-get and status-get. */

/* Programs send it after each change, and take the change for lost if it fails. */
void kea_config_write(struct kea_call *c)
{
    (void)kea_say(c, KEA_DONE, "Every change is stored at once, so nothing was left to write.");
}

void kea_version_get(struct kea_call *c)
{
    if (kea_output(c, JSON_OBJ(J_TEXT("extended", "Leasehold " LEASEHOLD_VERSION)))) {
        (void)kea_say(c, KEA_DONE, "%s", LEASEHOLD_VERSION);
    }
}

/* `reload` is the age of the settings. As in Kea, it does not exceed the uptime. */
void kea_status_get(struct kea_call *c)
{
    struct http_answer answer = {};
    json_t *row = handler_find_row(
        c->request,
        &answer,
        "SELECT max(applied_at_ms) / 1000 AS at FROM settings WHERE in_force",
        "the cluster has no settings");
    json_int_t uptime = (monotonic_ms() - c->request->started_ms) / 1000;
    json_int_t reload = time(nullptr) - member_number(row, "at");

    if (row == nullptr) {
        (void)kea_fail_like(c, &answer);
        return;
    }
    json_decref(row);
    reload = reload < 0 ? 0 : reload;

    json_t *status = JSON_OBJ(
        J_INT("pid", getpid()),
        J_INT("uptime", uptime),
        J_INT("reload", reload < uptime ? reload : uptime));

    if (kea_output(c, status)) {
        (void)kea_say(c, KEA_DONE, "%s", "");
    }
}
