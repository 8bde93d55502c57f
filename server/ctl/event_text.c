#include "server/ctl/event_text.h"

#include <stdlib.h>
#include <string.h>

#include "server/ctl/table.h"

json_t *row_time(const json_t *row, const char *key)
{
    const char *text = json_string_value(json_object_get(row, key));
    char shorter[] = "YYYY-MM-DD HH:MM:SS";

    if (text == NULL || strlen(text) < sizeof shorter) {
        return json_string(text == NULL ? "" : text);
    }
    memcpy(shorter, text, sizeof shorter - 1);
    shorter[10] = ' ';
    return json_string(shorter);
}

json_t *event_time(const json_t *row)
{
    return row_time(row, "at");
}

static const char *text_of(const json_t *row, const char *key)
{
    const char *text = json_string_value(json_object_get(row, key));

    return text == NULL ? "" : text;
}

json_t *row_name(const json_t *row)
{
    const char *given = text_of(row, "hostname");
    const char *own = text_of(row, "client_hostname");

    return own[0] == '\0' ? json_string(given) : json_sprintf("%s (%s)", given, own);
}

json_t *event_fields(const json_t *row)
{
    char *text = table_sentence(text_of(row, "fields"));
    json_t *fields = json_string(text == NULL ? "" : text);

    free(text);
    return fields;
}

json_t *event_about(const json_t *row)
{
    json_t *name = row_name(row);
    const char *hostname = json_string_value(name);
    const char *hardware = text_of(row, "hw_address");

    json_t *about = NULL;

    if (json_is_null(json_object_get(row, "address"))) {
        json_decref(name);
        return event_fields(row);
    }
    about = json_sprintf(
        "%s %s%s%s",
        text_of(row, "address"),
        hardware[0] == '\0' ? text_of(row, "client_id") : hardware,
        hostname == NULL || hostname[0] == '\0' ? "" : " ",
        hostname == NULL ? "" : hostname);
    json_decref(name);
    return about;
}

bool event_has_words(const json_t *row)
{
    return table_terminal_width(stdout) > 0 && text_of(row, "text")[0] != '\0';
}

void event_print_words(const json_t *row)
{
    char time[TABLE_TIME_MAX];
    json_t *words = json_sprintf("%s (%s)", text_of(row, "text"), text_of(row, "kind"));
    int column = printf(
        "%5lld  %s  ",
        (long long)json_integer_value(json_object_get(row, "sequence")),
        table_time(text_of(row, "at"), true, time));

    table_print_paragraph(words == NULL ? "" : json_string_value(words), column);
    json_decref(words);
}
