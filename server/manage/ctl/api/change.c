#include "server/manage/ctl/api/change.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/ip6.h"
#include "base/own.h"
#include "base/pasted.h"
#include "proto/option/text.h"
#include "server/config/value_hints.h"
#include "server/manage/admin/common/undo.h"
#include "server/manage/admin/leases/address.h"
#include "server/manage/ctl/api/find_node.h"
#include "server/manage/ctl/output/json_out.h"
#include "server/manage/ctl/output/terminal.h"

/* Prints @text with each {name} replaced by that member of the response. */
static void print_filled(const json_t *answer, const char *text)
{
    while (*text != '\0') {
        size_t n = strcspn(text, "{");
        char name[32];

        (void)printf("%.*s", (int)n, text);
        text += n;
        if (*text == '{') {
            n = strcspn(text, "}");
            (void)snprintf(name, sizeof name, "%.*s", (int)n - 1, text + 1);
            (void)printf("%lld", (long long)json_integer_value(json_object_get(answer, name)));
            text += n + 1;
        }
    }
    (void)puts(json_is_true(json_object_get(answer, "unchanged")) ? " already" : "");
}

void ctl_offer_undo(const json_t *answer)
{
    if (undo_number(answer) != 0 && terminal_width(stdout) > 0) {
        (void)printf("to take it back: leasehold undo %" PRIu64 "\n", undo_number(answer));
    }
}

static void print_done(const struct ctl_line *line, json_t *answer, const char *what)
{
    const char *id = json_string_value(json_object_get(answer, "id"));
    const char *free_at = json_string_value(json_object_get(answer, "free_at"));
    const char *unchanged = id == nullptr ? "unchanged" : "unchanged: reservation";
    const bool is_revoked = json_is_true(json_object_get(answer, "revoked")); /* not released */
    const char *done = is_revoked ? "revoked" : what;

    if (ctl_wants_json(line)) {
        (void)ctl_print_json(json_incref(answer));
        return;
    }
    if (strchr(what, '{') != nullptr) {
        print_filled(answer, what);
        return;
    }
    (void)printf(
        "%s%s%s (log index %lld)\n",
        json_is_true(json_object_get(answer, "unchanged")) ? unchanged : done,
        id == nullptr ? "" : " ",
        id == nullptr ? "" : id,
        (long long)json_integer_value(json_object_get(answer, "index")));
    /* Any other note says when the address is free. */
    if (free_at != nullptr && (is_revoked || json_object_get(answer, "note") == nullptr)) {
        char time[TERMINAL_TIME_MAX];
        bool is_terminal = terminal_width(stdout) > 0;

        (void)printf("the address is free at %s\n", terminal_time(free_at, is_terminal, time));
    }
    ctl_offer_undo(answer);
    ctl_warn_of_lagging(line, answer);
}

/* Prints the response to a change that has succeeded, and frees it. */
static void finish_change(
    const struct ctl_line *line, struct node_response *answer, const char *what)
{
    const char *note = json_string_value(json_object_get(answer->body, "note"));

    print_done(line, answer->body, what);
    if (note != nullptr) {
        (void)ctl_fail(0, "warning: %s", note);
    }
    node_response_deinit(answer);
}

int ctl_change(
    const struct ctl_line *line,
    const struct node_request *request,
    const json_t *body,
    const char *what)
{
    struct node_response answer;
    int exit = ctl_send(line, request, body, &answer);

    if (exit == CTL_DONE) {
        finish_change(line, &answer, what);
    }
    return exit;
}

/* --- the API routes of commands --- */

/* Returns the value of the option @name, else of the argument that the usage calls so, or
 * nullptr. */
static const char *value_of(const struct ctl_line *line, const char *name)
{
    const char *usage = line->command->arguments;

    for (unsigned i = 0; i < CTL_OPTION_COUNT; i++) {
        if (ctl_has_option(line->command, i) && strcmp(ctl_options[i].name, name) == 0) {
            return line->values[i];
        }
    }
    for (int i = 0; i < line->n_arguments; i++) {
        size_t n = strcspn(usage, " ");

        if (strlen(name) == n && strncasecmp(usage, name, n) == 0) {
            return line->arguments[i];
        }
        usage += n + (usage[n] != '\0');
    }
    return nullptr;
}

json_t *ctl_route_body(const struct ctl_line *line)
{
    const struct api_takes *takes = &line->command->request->takes;
    json_t *body = json_object();

    for (unsigned i = 0; i < API_MEMBERS_MAX; i++) {
        const char *text = takes->texts[i] == nullptr ? nullptr : value_of(line, takes->texts[i]);

        if (text != nullptr) {
            (void)json_object_set_new(body, takes->texts[i], json_string(text));
        }
        if (takes->flags[i] != nullptr && value_of(line, takes->flags[i]) != nullptr) {
            (void)json_object_set_new(body, takes->flags[i], json_true());
        }
    }
    return body;
}

int ctl_call_route(
    const struct ctl_line *line,
    const char *const values[NODE_VALUES_MAX],
    struct node_response *ret_answer)
{
    struct node_request request = { .route = line->command->request };
    json_t *body = ctl_route_body(line);

    for (unsigned i = 0; values != nullptr && i < NODE_VALUES_MAX; i++) {
        request.values[i] = values[i];
    }

    int exit = ctl_send(line, &request, json_object_size(body) == 0 ? nullptr : body, ret_answer);

    json_decref(body);
    return exit;
}

int ctl_change_at(const struct ctl_line *line, const char *const values[NODE_VALUES_MAX])
{
    struct node_response answer;
    int exit = ctl_call_route(line, values, &answer);

    if (exit == CTL_DONE) {
        finish_change(line, &answer, line->command->done);
    }
    return exit;
}

/* Returns nullptr if @argument fits the placeholder @word of an API path, else what is expected. */
static const char *why_no_part(const char *word, const char *argument)
{
    static const struct {
        const char *word, *octets;
        size_t max;
        const char *expected;
    } parts[] = {
        { "{node}",    "0123456789",                                           10,               "the number of a node" },
        { "{address}",
         "0123456789abcdefABCDEF.:/_",                                         PREFIX6_TEXT_MAX,
         "an IPv4 address, or an IPv6 address or prefix"                                                                },
        { "{name}",
         "0123456789abcdefABCDEF.:/_",                                         64,
         "the address of a reservation, or its id of 16 hex digits"                                                     },
        { "{",
         "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.:_-", 100,
         "a name"                                                                                                       },
    };

    size_t n = strlen(argument);

    unsigned i = 0;

    while (strncmp(word, parts[i].word, strlen(parts[i].word)) != 0) {
        i++;
    }
    return n > 0 && n <= parts[i].max && strspn(argument, parts[i].octets) == n ? nullptr
                                                                                : parts[i].expected;
}

/* Returns @argument trimmed, and an address in canonical form. May use @out. */
static const char *plain_argument(const char *argument, char out[TEXT_HOST_NAME_MAX])
{
    struct lease_address address;

    if (lease_address_parse(argument, &address)) {
        return lease_address_format(&address, out);
    }
    return pasted_copy(bytes_of_text(argument), out, TEXT_HOST_NAME_MAX) ? out : argument;
}

bool ctl_path_value(const struct ctl_line *line, char value[CTL_VALUE_MAX])
{
    const char *word = strchr(line->command->request->path, '{');
    char plain[TEXT_HOST_NAME_MAX];
    const char *argument = word == nullptr ? "" : plain_argument(line->arguments[0], plain);
    const char *why = word == nullptr ? nullptr : why_no_part(word, argument);
    char cause[VALUE_HINT_MAX];

    if (why != nullptr) {
        (void)ctl_fail(0, "expected %s%s", why, value_hint_for_address(argument, cause));
        return false;
    }
    (void)snprintf(value, CTL_VALUE_MAX, "%.*s", CTL_VALUE_MAX - 1, argument);

    char *slash = strchr(value, '/');

    if (slash != nullptr) {
        *slash = '_'; /* API paths write a prefix length after '_' */
    }
    return true;
}

int ctl_request(const struct ctl_line *line)
{
    const char *by = line->values[CTL_OPTION_BY];
    char value[CTL_VALUE_MAX];
    const char *const values[NODE_VALUES_MAX] = { value };

    if (by != nullptr && strcmp(by, "hw-address") != 0 && strcmp(by, "client-id") != 0) {
        return ctl_fail(CTL_USAGE, "--by %s: expected hw-address or client-id", by);
    }
    return ctl_path_value(line, value) ? ctl_change_at(line, values) : CTL_USAGE;
}
