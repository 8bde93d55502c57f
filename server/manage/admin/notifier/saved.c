#include "server/manage/admin/notifier/saved.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/log.h"
#include "replication/dir_file.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"
#include "server/services/json/rows.h"

static const char file_name[] = "notified";

static void restore(struct schedule *s, const json_t *row)
{
    struct notify_alert a = {
        .key = (uint32_t)member_number(row, "key"),
        .node = (uint32_t)member_number(row, "node"),
    };

    /* A file of version 0.5 has no variant. */
    a.variant = json_object_get(row, "variant") == nullptr
                    ? a.node
                    : (uint32_t)member_number(row, "variant");
    (void)snprintf(a.kind, sizeof a.kind, "%s", member_text(row, "kind"));
    (void)snprintf(a.network, sizeof a.network, "%s", member_text(row, "network"));
    (void)snprintf(a.subject, sizeof a.subject, "%s", member_text(row, "subject"));
    (void)snprintf(a.title, sizeof a.title, "%s", member_text(row, "title"));
    schedule_restore(s, &a, (uint64_t)member_number(row, "counter"));
}

static void resume(struct schedule *s, const json_t *row)
{
    schedule_resume(
        s,
        (struct schedule_progress){
            .cluster = (uint32_t)member_number(row, "cluster"),
            .has_cursor = json_object_get(row, "cursor") != nullptr,
            .cursor = (uint64_t)member_number(row, "cursor"),
            .paid_ms = member_number(row, "paid_ms"),
        });
}

void saved_read(const char *dir, struct schedule *schedules, unsigned n)
{
    char path[PATH_MAX];
    json_t *list = dir_path(dir, file_name, path) ? json_load_file(path, 0, nullptr) : nullptr;

    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *row = json_array_get(list, i);

        FOREACH(s, schedules, n) {
            if (s->receiver == member_number(row, "receiver")) {
                restore(s, row);
            } else if (s->takes_events && s->name == member_number(row, "events_of")) {
                resume(s, row);
            }
        }
    }
    json_decref(list);
}

static json_t *row_of(const struct schedule *s, const struct schedule_entry *e)
{
    /* clang-format off */
    return JSON_OBJ(J_INT("receiver", s->receiver), J_INT("key", e->alert.key), J_INT("variant", e->told_variant), J_INT("counter", e->counter), J_INT("node", e->alert.node), J_VALUE("kind", rows_text(e->alert.kind)), J_VALUE("network", rows_text(e->alert.network)), J_VALUE("subject", rows_text(e->alert.subject)), J_VALUE("title", rows_text(e->alert.title)));
    /* clang-format on */
}

static json_t *row_of_events(const struct schedule *s)
{
    const struct schedule_progress *p = &s->events.progress;

    return JSON_OBJ(
        J_INT("events_of", s->name),
        J_INT("cluster", p->cluster),
        J_VALUE_IF("cursor", s->events.is_saved ? json_integer((json_int_t)p->cursor) : nullptr),
        J_INT("paid_ms", p->paid_ms));
}

void saved_write(const char *dir, struct schedule *schedules, unsigned n)
{
    bool has_changed = false;

    FOREACH(s, schedules, n) {
        has_changed = has_changed || s->has_changed;
        s->has_changed = false;
    }
    if (!has_changed) {
        return;
    }

    json_t *list = json_array();

    FOREACH(s, schedules, n) {
        for (unsigned i = 0; i < s->n; i++) {
            if (schedule_is_open(&s->entries[i])) {
                (void)json_array_append_new(list, row_of(s, &s->entries[i]));
            }
        }
        if (s->takes_events) {
            (void)json_array_append_new(list, row_of_events(s));
        }
    }

    char *text = json_dumps(list, JSON_COMPACT);

    if (text == nullptr || !dir_replace(dir, file_name, text, strlen(text))) {
        log_warning("notified-not-saved", "reason=\"%s\"", strerror(errno));
    }
    free(text);
    json_decref(list);
}

void saved_write_last(const char *dir, struct schedule *schedules, unsigned n)
{
    FOREACH(s, schedules, n) {
        if (s->events.progress.has_cursor && !s->events.is_saved) {
            schedule_events_found(s, true); /* more may be stored before the next start reads */
        }
    }
    saved_write(dir, schedules, n);
}
