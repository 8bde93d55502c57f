#include "server/manage/admin/notifier/fixed_words.h"

#include <string.h>

#include "server/manage/admin/common/event_text.h"
#include "server/manage/admin/status/alert_spec.h"
#include "server/manage/admin/status/outage.h"
#include "server/services/json/rows.h"

/* Only the templates that differ from those of alerts.def and event_text.def. */
struct words {
    const char *kind, *phrase;
};

/* clang-format off */
static const struct words titles[] = {
    { "database-held", "A program holds the database of node {node}" },
    { "loans-lost", "Node {node} has lost its file of loans" },
    { "loans-stuck", "Node {node} can neither write nor remove its file of loans" },
    { "loans-unwritable", "Node {node} cannot write its file of loans" },
    { "no-leader", "The nodes are electing a leader" },
    { "no-majority", "[{news}][{!news}No quorum][{?serves}: node {node} keeps serving clients]" },
    { "spares-used-up", "Node {node} has no spare address left in {network}" },
    { NULL, NULL },
};

static const struct words ends[] = {
    { "no-majority", "Quorum is back" },
    { NULL, NULL },
};

static const struct words events[] = {
    { "backup-answering", "Node {node} began to answer in {network} in place of the first node." },
    { "backup-quiet", "The first node of {network} answers again, and node {node} stepped back." },
    { "cluster-restored", "The backup of {saved} was restored. Changes after that time are missing." },
    { "database-held", "A program[ ({program})] holds the database of node {node}." },
    { "diverged", "The databases of nodes {node} and {peer} differ." },
    { "handover-refused", "{machine} does not get {other-address}, which another client holds: {reason}." },
    { "leader-changed", "Node {leader} became the leader." },
    { "leader-chosen", "{person} made node {leader} the leader." },
    { "node-declared-off", "{person} declared that node {peer} is off." },
    { "quorum-lost", "Node {node} lost quorum." },
    { "quorum-regained", "Node {node} regained quorum." },
    { "recovery-requested", "{person} requested the recovery from node {node}, at {requested}." },
    { NULL, NULL },
};

/* clang-format on */

static const char *find(const struct words *w, const char *kind, const char *otherwise)
{
    while (w->kind != NULL && strcmp(w->kind, kind) != 0) {
        w++;
    }
    return w->kind == NULL ? otherwise : w->phrase;
}

/* An alert outlives its status, so what its title says of an outage is read from there: who is
 * down, and after a colon that this node serves. */
static void set_outage(json_t *values, const char *title)
{
    const struct bytes news = bytes_of(title, strcspn(title, ":"));

    if (!bytes_equal(news, bytes_of_text(OUTAGE_NOBODY_DOWN))) {
        (void)json_object_set_new(values, "news", json_stringn(title, news.n));
    }
    (void)json_object_set_new(values, "serves", json_boolean(title[news.n] == ':'));
}

const char *fixed_words_title(const struct notify_alert *a, char out[PHRASE_MAX])
{
    const enum alert_kind kind = alert_kind_named(a->kind);
    const char *own = alert_spec(kind)->title;
    const char *phrase = find(titles, a->kind, strstr(own, "node}") == NULL ? NULL : own);

    if (phrase == NULL) {
        return a->title;
    }

    json_t *values = json_object();

    (void)json_object_set_new(values, "node", json_integer(a->node));
    (void)json_object_set_new(values, "network", rows_text(a->network));
    (void)json_object_set_new(values, "subject", rows_text(a->subject));
    if (kind == ALERT_IS_NO_MAJORITY) {
        set_outage(values, a->title);
    }
    (void)phrase_write(phrase, values, out);
    json_decref(values);
    return out;
}

const char *fixed_words_resolved(const char *kind)
{
    return find(ends, kind, alert_spec(alert_kind_named(kind))->resolved);
}

const char *fixed_words_event(const char *kind)
{
    return find(events, kind, event_phrase(kind));
}
