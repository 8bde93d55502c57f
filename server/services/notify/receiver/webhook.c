#include <stdlib.h>

#include "server/services/json/object.h"
#include "server/services/notify/receiver/format.h"
#include "server/services/notify/receiver/sending.h"

/* A notification in our own JSON, for an operator's webhook. */

constexpr int ITEM_TEXT_MAX = 1024;

static void set_text(json_t *object, const char *key, const char *text)
{
    char clean[ITEM_TEXT_MAX];

    if (text != nullptr && text[0] != '\0') {
        (void)notification_clean(text, NOTIFICATION_ONE_LINE, clean, sizeof clean);
        (void)json_object_set_new(object, key, json_string(clean));
    }
}

static json_t *item_json(const struct notification_item *item)
{
    static const char *const states[] = {
        [NOTIFICATION_FIRING] = "firing",
        [NOTIFICATION_RESOLVED] = "resolved",
        [NOTIFICATION_EVENT] = "event",
    };
    json_t *o = json_object();

    set_text(o, "kind", item->kind);
    set_text(o, "state", states[item->state]);
    if (item->node != 0) {
        (void)json_object_set_new(o, "node", json_integer(item->node));
    }
    set_text(o, "network", item->network);
    set_text(o, "subject", item->subject);
    set_text(o, "mac", item->mac);
    set_text(o, "address", item->address);
    set_text(o, "name", item->name);
    set_text(o, "vendor", item->vendor);
    return o;
}

char *format_webhook(const struct notification *n)
{
    struct notification_texts t;
    json_t *items = json_array();

    notification_texts(n, &t);
    for (unsigned i = 0; i < n->n_items; i++) {
        (void)json_array_append_new(items, item_json(&n->items[i]));
    }
    return sending_dump(JSON_OBJ(
        J_TEXT_OR_NULL("cluster", n->cluster),
        J_INT("node", n->node),
        J_TEXT("severity", notification_severity_name(n->severity)),
        J_TEXT("title", t.title),
        J_TEXT("message", t.text),
        J_TEXT_OR_NULL("link", t.link[0] == '\0' ? nullptr : t.link),
        J_VALUE("items", items)));
}

/* Unlike a known service, it may answer with a web page. */
struct outbound_result send_webhook(const struct sending *s)
{
    CLEANUP(http_reply_deinit) struct http_reply reply = {};
    struct http_call call = s->call;
    char *body = format_webhook(s->message);

    if (body == nullptr) {
        return outbound_failure(OUTBOUND_RETRY, "out of memory");
    }
    call.body = body;

    struct outbound_result result = sending_call(&call, &reply);

    free(body);
    return result;
}
