#include "server/manage/admin/events/change_entries.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/array.h"
#include "base/own.h"
#include "base/strbuf.h"
#include "server/manage/admin/common/event_text.h"
#include "server/manage/admin/common/phrase.h"
#include "server/manage/admin/common/undo.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"
#include "server/services/json/rows.h"

static const struct deed {
    const char *column, *verb, *noun;
} deeds[] = {
    { "n_added",     "made",    "reservation" },
    { "n_changed",   "changed", "reservation" },
    { "n_removed",   "removed", "reservation" },
    { "n_blocked",   "set",     "block"       },
    { "n_unblocked", "lifted",  "block"       },
    { "n_labelled",  "changed", "label"       },
};

char *change_entries_sql(const json_t *events)
{
    char *sql = nullptr;
    size_t size = 0;
    FILE *out = open_memstream(&sql, &size);

    if (out == nullptr) {
        return nullptr;
    }
    (void)fputs("SELECT change", out);
    FOREACH(d, deeds, ARRAY_LENGTH(deeds)) {
        (void)fprintf(out, ", sum(%s) AS %s", d->column, d->column);
    }
    (void)fputs(
        ", sum(n_subjects) AS n_subjects, max(settings_version) AS settings_version,"
        " " UNDO_AS_ROWS_SQL " AS fits_rows,"
        " max(settings_version) < (SELECT max(version) FROM setting_version) AS is_replaced,"
        " EXISTS (SELECT 1 FROM undo AS back WHERE back.undoes = undo.change AND NOT EXISTS"
        "  (SELECT 1 FROM undo AS again WHERE again.undoes = back.change)) AS is_undone"
        " FROM undo INDEXED BY undo_of_change WHERE change IN (0",
        out);
    for (size_t i = 0; i < json_array_size(events); i++) {
        (void)fprintf(out, ", %lld", member_number(json_array_get(events, i), "change"));
    }
    (void)fputs(") GROUP BY change", out);
    if (fclose(out) != 0) {
        free(sql);
        return nullptr;
    }
    return sql;
}

/* Returns a sentence like "ada made 2 reservations, and removed 601 reservations." */
static json_t *summary_of(const json_t *change, const char *author)
{
    char text[PHRASE_MAX];
    struct strbuf out = strbuf_of(text, sizeof text);
    const char *separator = " ";

    strbuf_printf(&out, "%s", author);
    if (member_number(change, "settings_version") != 0) {
        strbuf_printf(
            &out,
            " applied version %lld of the settings",
            member_number(change, "settings_version"));
        separator = ", and ";
    }
    FOREACH(d, deeds, ARRAY_LENGTH(deeds)) {
        const long long n = member_number(change, d->column);

        if (n > 0) {
            strbuf_printf(&out, "%s%s %lld %s%s", separator, d->verb, n, d->noun, n > 1 ? "s" : "");
            separator = ", and ";
        }
    }
    strbuf_printf(&out, ".");
    return rows_text(text);
}

/* The event of an import tells of all the reservations that it has added. */
static bool needs_summary(const json_t *values, const json_t *change)
{
    const long long n = member_number(change, "n_subjects");

    return n > 1 &&
           !(event_is_kind(values, "reservations-imported") && event_number(values, "count") == n);
}

static void add_change(json_t *entry, const json_t *values, const json_t *change)
{
    const bool is_undone = member_number(change, "is_undone") != 0;
    const bool is_replaced = member_number(change, "is_replaced") != 0;
    const bool is_as_rows = is_replaced && member_number(change, "fits_rows") != 0;
    const bool is_open = !is_undone && (!is_replaced || is_as_rows);
    const char *role =
        member_number(change, "settings_version") != 0 && !is_as_rows ? "admin" : "operate";

    (void)json_object_update_new(
        entry,
        JSON_OBJ(
            J_INT("change", member_number(change, "change")),
            J_BOOL("undone", is_undone),
            J_VALUE_IF("as_rows", is_open && is_as_rows ? json_true() : nullptr),
            J_TEXT_IF("undo_role", is_open ? role : nullptr)));
    /* The events that follow this one say how the reservation in the settings has changed. */
    if (event_is_kind(values, "settings-changed") && member_number(change, "n_subjects") > 0) {
        (void)json_object_set_new(entry, "summary", json_true());
    }
    if (needs_summary(values, change)) {
        (void)json_object_del(entry, "reservation");
        (void)json_object_update_new(
            entry,
            JSON_OBJ(
                J_VALUE("text", summary_of(change, member_text(values, "author"))),
                J_BOOL("summary", true),
                J_VALUE("names", JSON_ARRAY(json_incref(json_object_get(values, "author")))),
                J_VALUE("address", json_null()),
                J_VALUE("hw_address", json_null()),
                J_VALUE("network", json_null())));
    }
}

void change_entries_add(json_t *entry, const json_t *values, const json_t *changes)
{
    const long long number = member_number(values, "change");

    for (size_t i = 0; number != 0 && i < json_array_size(changes); i++) {
        if (member_number(json_array_get(changes, i), "change") == number) {
            add_change(entry, values, json_array_get(changes, i));
        }
    }
}
