#include "server/manage/ctl/output/event_text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/manage/ctl/output/escape.h"
#include "server/manage/ctl/output/terminal.h"
#include "server/services/json/member.h"

const char *row_time_text(const char *time, char out[ROW_TIME_MAX])
{
    if (strlen(time) < ROW_TIME_MAX) {
        return time;
    }
    memcpy(out, time, ROW_TIME_MAX - 1);
    out[strlen("YYYY-MM-DD")] = ' ';
    out[ROW_TIME_MAX - 1] = '\0';
    return out;
}

json_t *row_time(const json_t *row, const char *key)
{
    char text[ROW_TIME_MAX];

    return json_string(row_time_text(member_text(row, key), text));
}

json_t *event_time(const json_t *row)
{
    return row_time(row, "at");
}

const char *row_address_text(const char *address, long long length, char out[PREFIX6_TEXT_MAX])
{
    if (length == 0 || length == IP6_BITS) {
        return address;
    }
    (void)snprintf(out, PREFIX6_TEXT_MAX, "%s/%lld", address, length);
    return out;
}

json_t *row_address(const json_t *row)
{
    char text[PREFIX6_TEXT_MAX];

    return json_string(
        row_address_text(member_text(row, "address"), member_number(row, "prefix_length"), text));
}

const char *row_client_key(const char *hw_address, const char *duid)
{
    return hw_address[0] != '\0' ? "hw_address" : duid[0] != '\0' ? "duid" : "client_id";
}

json_t *row_client(const json_t *row)
{
    return json_object_get(
        row, row_client_key(member_text(row, "hw_address"), member_text(row, "duid")));
}

const char *row_name_text(const char *given, const char *own, char out[ROW_NAME_MAX])
{
    if (given[0] == '\0' || own[0] == '\0') {
        return given[0] == '\0' ? own : given;
    }
    (void)snprintf(out, ROW_NAME_MAX, "%s (%s)", given, own);
    return out;
}

json_t *row_name(const json_t *row)
{
    char text[ROW_NAME_MAX];

    return json_string(
        row_name_text(member_text(row, "hostname"), member_text(row, "client_hostname"), text));
}

static json_t *fields_of(const json_t *row)
{
    char *text = escape_sentence(member_text(row, "fields"));
    json_t *fields = json_string(text == nullptr ? "" : text);

    free(text);
    return fields;
}

json_t *event_about(const json_t *row)
{
    json_t *name = row_name(row);
    const char *hostname = json_string_value(name);
    const char *client = json_string_value(row_client(row));
    json_t *about = nullptr;

    if (json_is_null(json_object_get(row, "address"))) {
        json_decref(name);
        return fields_of(row);
    }

    json_t *address = row_address(row);

    about = json_sprintf(
        "%s %s%s%s",
        address == nullptr ? "" : json_string_value(address),
        client == nullptr ? "" : client,
        hostname == nullptr || hostname[0] == '\0' ? "" : " ",
        hostname == nullptr ? "" : hostname);
    json_decref(address);
    json_decref(name);
    return about;
}

bool event_has_words(const json_t *row)
{
    return terminal_width(stdout) > 0 && member_text(row, "text")[0] != '\0';
}

void event_print_words(const json_t *row)
{
    char time[TERMINAL_TIME_MAX];
    json_t *words = json_sprintf("%s (%s)", member_text(row, "text"), member_text(row, "kind"));
    int column = printf(
        "%5lld  %s  ",
        (long long)json_integer_value(json_object_get(row, "sequence")),
        terminal_time(member_text(row, "at"), true, time));

    terminal_print_paragraph(words == nullptr ? "" : json_string_value(words), column);
    json_decref(words);
}
