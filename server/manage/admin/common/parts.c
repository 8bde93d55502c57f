#include "server/manage/admin/common/parts.h"

#include <string.h>

#include "server/manage/admin/common/undo.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

static struct part part_at(const struct parts *p, size_t first)
{
    const size_t size = first == 0 && p->n_together > p->size ? p->n_together : p->size;
    const unsigned n = (unsigned)(p->n - first < size ? p->n - first : size);

    return (struct part){ .first = first, .n = n, .is_last = first + n == p->n, .n_changed = n };
}

size_t parts_count(const struct parts *p)
{
    const size_t rest = p->n - part_at(p, 0).n;

    return rest == 0 ? 1 : 1 + (rest + p->size - 1) / p->size;
}

bool parts_try(const struct parts *p)
{
    struct http_answer harmful = {}; /* the first refusal that has harms */

    for (struct part part = {}; !part.is_last;) {
        part = part_at(p, part.first + part.n);
        part.is_trial = true;

        json_t *done = p->run(p->data, &part);
        json_t *harms = json_object_get(p->answer->json, "harms");

        if (done != nullptr) {
            json_decref(done);
            continue;
        }
        if (json_array_size(harms) == 0) {
            http_answer_deinit(&harmful);
            return false;
        }
        if (harmful.json == nullptr) {
            harmful = *p->answer;
        } else {
            (void)json_array_extend(json_object_get(harmful.json, "harms"), harms);
            http_answer_deinit(p->answer);
        }
        *p->answer = (struct http_answer){ .status = MHD_HTTP_INTERNAL_SERVER_ERROR };
    }
    if (harmful.json != nullptr) {
        *p->answer = harmful;
    }
    return harmful.json == nullptr;
}

/* Adds the response @done of a part, which has changed @n rows, to @result. */
static void add_part(json_t *result, json_t *done, unsigned n)
{
    const char *earlier = member_text(result, "note"), *note = member_text(done, "note");

    if (earlier[0] != '\0') {
        (void)json_object_set_new(
            done,
            "note",
            strstr(earlier, note) != nullptr ? json_string(earlier)
                                             : json_sprintf("%s; also, %s", earlier, note));
    }
    undo_add(result, done);
    (void)json_object_del(done, "undo");
    if (n > 0 || json_object_get(result, "changed") == nullptr) {
        (void)json_object_del(result, "unchanged");
        (void)json_object_update(result, done);
    }
    (void)json_object_set_new(
        result, "changed", json_integer(member_number(result, "changed") + n));
}

/* Adds to the error in the answer how far the parts have come, and how to take that back. */
static void explain_stop(const struct parts *p, json_t *result)
{
    if (p->answer->json == nullptr) {
        http_problem(p->answer, MHD_HTTP_INTERNAL_SERVER_ERROR, "out of memory", nullptr);
    }

    json_t *problem = p->answer->json;

    undo_add(result, problem);
    (void)json_object_set_new(
        problem,
        "detail",
        json_sprintf(
            "%lld of %zu are done, and the same request does the rest; %s",
            member_number(result, "changed"),
            p->n,
            member_text(problem, "detail")));
    (void)json_object_set(problem, "changed", json_object_get(result, "changed"));
    (void)json_object_set(problem, "undo", json_object_get(result, "undo"));
}

json_t *parts_run(const struct parts *p)
{
    json_t *result = parts_count(p) == 1 || parts_try(p) ? json_object() : nullptr;

    for (struct part part = {}; result != nullptr && !part.is_last;) {
        part = part_at(p, part.first + part.n);

        json_t *done = p->run(p->data, &part);

        if (done == nullptr) {
            if (member_number(result, "changed") > 0) {
                explain_stop(p, result);
            }
            json_decref(result);
            return nullptr;
        }
        add_part(result, done, json_object_get(done, "unchanged") == nullptr ? part.n_changed : 0);
        json_decref(done);
    }
    return result;
}
