#include "server/manage/admin/status/advice.h"

#include <string.h>
#include <time.h>

#include "base/own.h"
#include "server/services/json/rows.h"

enum { CONTAINER_ID_DIGITS = 12 }; /* the host name that Docker and Podman make up */

/* clang-format off */
static const struct wording {
    const char *name, *log, *restart, *reload;
} wordings[] = {
    [INSTALLATION_OTHER] = {
        "other", "the server's log", "restart the server", "send the server a SIGHUP" },
    [INSTALLATION_SYSTEMD] = {
        "systemd", "`journalctl -u leasehold`", "run `systemctl restart leasehold`",
        "run `systemctl reload leasehold`" },
    [INSTALLATION_CONTAINER] = {
        "container", "the container's log", "restart the container", "restart the container" },
};

/* clang-format on */

const char *advice_installation_name(uint32_t installation)
{
    return wordings[installation < ARRAY_LENGTH(wordings) ? installation : 0].name;
}

static const struct wording *wording_of(const struct status_member *m)
{
    for (unsigned i = 0; i < ARRAY_LENGTH(wordings) && m != NULL && m->installation != NULL; i++) {
        if (strcmp(m->installation, wordings[i].name) == 0) {
            return &wordings[i];
        }
    }
    return &wordings[INSTALLATION_OTHER];
}

const char *advice_host_name(struct arena *arena, const char *name)
{
    static const char allowed[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
    const struct bytes label = bytes_of(name, strcspn(name, "."));

    if (label.n == 0 || strspn(name, allowed) < label.n ||
        bytes_equal(label, bytes_of_text("localhost")) ||
        strspn(name, "0123456789abcdef") >= CONTAINER_ID_DIGITS) {
        return NULL;
    }
    return status_text(arena, label);
}

const char *advice_address(struct arena *arena, const char *endpoint)
{
    if (endpoint == NULL || endpoint[0] == '\0') {
        return NULL;
    }
    return status_text(
        arena,
        endpoint[0] == '[' ? bytes_of(endpoint + 1, strcspn(endpoint + 1, "]"))
                           : bytes_of(endpoint, strcspn(endpoint, ":")));
}

bool advice_has_unique_name(const struct status *status, const struct status_member *m)
{
    unsigned n = 0;

    for (unsigned i = 0; i < status->members.n && m->host != NULL; i++) {
        const char *other = status->members.at[i].host;

        n += other != NULL && strcmp(other, m->host) == 0;
    }
    return n == 1;
}

static const char *host_of(const struct status *status, struct arena *arena, long long node)
{
    const struct status_member *m = status_member_of(status, node);

    if (m != NULL) {
        return advice_has_unique_name(status, m) ? m->host : advice_address(arena, m->address);
    }
    for (unsigned i = 0; i < status->former_members.n; i++) {
        if (status->former_members.at[i].node == node) {
            return advice_address(arena, status->former_members.at[i].address);
        }
    }
    return NULL;
}

const char *advice_host(const struct status *status, struct arena *arena, long long node)
{
    const char *host = host_of(status, arena, node);

    return host == NULL ? status_print(arena, "node %lld", node)
                        : status_print(arena, "node %lld (%s)", node, host);
}

/* Only this node's path is known. */
static const char *config_of(const struct status *status, long long node)
{
    const bool is_own = node == 0 || node == status->node;

    return is_own && status->config_file != NULL ? status->config_file : "node.yaml";
}

void advice_set_values(
    const struct status *status, struct arena *arena, long long node, json_t *values)
{
    const struct wording *w = wording_of(status_member_of(status, node));
    const bool is_single = status->members.n == 1 && status->former_members.n == 0;

    (void)json_object_set_new(values, "host", rows_text(advice_host(status, arena, node)));
    (void)json_object_set_new(values, "single", json_boolean(is_single));
    (void)json_object_set_new(values, "config", rows_text(config_of(status, node)));
    (void)json_object_set_new(values, "log", json_string(w->log));
    (void)json_object_set_new(values, "restart", json_string(w->restart));
    (void)json_object_set_new(values, "reload", json_string(w->reload));
    (void)json_object_set_new(
        values, "systemd", json_boolean(w == &wordings[INSTALLATION_SYSTEMD]));
    (void)json_object_set_new(
        values, "container", json_boolean(w == &wordings[INSTALLATION_CONTAINER]));
    (void)json_object_set_new(values, "quorum", json_boolean(status->majority));
    (void)json_object_set_new(values, "invites", json_boolean(status->invites));
}

void advice_put_list(struct strbuf *t, const struct status_texts *list)
{
    for (unsigned i = 0; i < list->n && list->at[i] != NULL; i++) {
        strbuf_printf(t, "%s%s", i == 0 ? "" : i + 1 == list->n ? " and " : ", ", list->at[i]);
    }
}

void advice_put_time(
    struct strbuf *t, const struct status *status, long long at_ms, long long now_ms)
{
    const time_t at = (time_t)(at_ms / 1000), now = (time_t)(now_ms / 1000);
    struct tm then, today;
    char text[64] = "";

    if (status->iso_times) {
        (void)instant_format((struct instant){ at_ms }, text);
    } else if (localtime_r(&at, &then) != NULL && localtime_r(&now, &today) != NULL) {
        const bool is_today = then.tm_year == today.tm_year && then.tm_yday == today.tm_yday;

        (void)strftime(text, sizeof text, is_today ? "%H:%M %Z" : "%Y-%m-%d %H:%M %Z", &then);
    }
    strbuf_printf(t, "%s", text);
}
