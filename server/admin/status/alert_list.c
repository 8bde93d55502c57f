#include "server/admin/status/alert_list.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "server/admin/common/phrase.h"

enum { STEPS_MAX = 3 };

static const struct alert_spec {
    const char *kind, *id, *title;
    const char *steps[STEPS_MAX];
} alert_specs[ALERT_KINDS] = {

#define ALERT(kind, name, id, title, ...) { name, id, title, { __VA_ARGS__ } },
#include "server/admin/status/alerts.def"
#undef ALERT
};

const char *alert_kind_name(enum alert_kind kind)
{
    return alert_specs[kind].kind;
}

enum alert_kind alert_kind_named(const char *name)
{
    for (unsigned i = 0; i < ALERT_KINDS; i++) {
        if (strcmp(alert_specs[i].kind, name) == 0) {
            return (enum alert_kind)i;
        }
    }
    return ALERT_IS_MORE;
}

void alerts_about(struct alerts *a, long long node, const char *network, const char *subject)
{
    a->node = node;
    a->network = network;
    a->subject = subject;
    a->since = NULL;
}

static void append(
    struct alerts *a, enum alert_severity severity, enum alert_kind kind, const char *text)
{
    static const char *const names[ALERT_SEVERITIES] = { "critical", "warning" };
    const struct alert_spec *alert_spec = &alert_specs[kind];
    struct status_alert *alert = &a->lists[severity][a->n[severity]++];
    char buffer[PHRASE_MAX];

    *alert = (struct status_alert){
        .severity = names[severity],
        .id = alert_spec->id,
        .network = a->network,
        .node = a->node == 0 ? -1 : a->node,
        .text = status_print(a->arena, "%s", text),
        .kind = alert_spec->kind,
        .subject = a->subject,
        .since = a->since,
        .details = a->details,
    };

    json_t *values = status_json(&status_alert_shape, alert);

    alert->title = status_print(a->arena, "%s", phrase_write(alert_spec->title, values, buffer));
    for (unsigned i = 0; i < STEPS_MAX && alert_spec->steps[i] != NULL; i++) {
        status_add(
            a->arena,
            &alert->steps,
            bytes_of_text(phrase_write(alert_spec->steps[i], values, buffer)));
    }
    json_decref(values);
}

void alerts_add(
    struct alerts *a, enum alert_severity severity, enum alert_kind kind, const char *format, ...)
{
    char text[ALERT_TEXT_MAX];
    int n = a->network == NULL ? 0 : snprintf(text, sizeof text / 2, "%s: ", a->network);
    va_list args;

    va_start(args, format);
    (void)vsnprintf(text + n, sizeof text - (size_t)n, format, args);
    va_end(args);
    if (a->n[severity] < ALERTS_MAX) {
        append(a, severity, kind, text);
    } else {
        a->n_more[severity]++;
    }
    a->details = (struct status_texts){ .n = 0 };
}

static void add_rest(struct alerts *a, enum alert_severity severity)
{
    unsigned n = a->n_more[severity];
    char text[80];

    (void)snprintf(text, sizeof text, "%u more like the last ones are not listed", n);
    alerts_about(a, 0, NULL, NULL);
    if (n > 0) {
        append(a, severity, ALERT_IS_MORE, text);
    }
}

void alerts_finish(struct alerts *a, struct status *status)
{
    struct status_alert *all = NULL;

    add_rest(a, ALERT_CRITICAL);
    add_rest(a, ALERT_WARNING);
    all = arena_array(a->arena, a->n[ALERT_CRITICAL] + a->n[ALERT_WARNING] + 1, sizeof *all);
    status->alerts.at = all;
    status->alerts.n = 0;
    for (unsigned i = 0; i < ALERT_SEVERITIES && all != NULL; i++) {
        memcpy(all + status->alerts.n, a->lists[i], a->n[i] * sizeof *all);
        status->alerts.n += a->n[i];
    }
}
