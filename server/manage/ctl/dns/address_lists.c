#include <stdlib.h>

#include "base/duration.h"
#include "base/own.h"
#include "server/manage/ctl/api/node_client.h"
#include "server/manage/ctl/dns/names.h"
#include "server/manage/ctl/output/escape.h"
#include "server/manage/ctl/output/json_out.h"
#include "server/services/json/member.h"

/* `leasehold lists`: the address lists, with their members and the lines for a router. */

static void print_text(const char *before, const char *text)
{
    AUTO_FREE char *escaped = escape_text(text);

    (void)printf("%s%s", before, escaped == nullptr ? "" : escaped);
}

static void print_rule(const json_t *list)
{
    const json_t *networks = json_object_get(list, "networks");
    const char *tag = member_text(list, "tag");

    if (tag[0] != '\0') {
        print_text("\n  tag       ", tag);
    }
    for (size_t i = 0; i < json_array_size(networks); i++) {
        print_text(
            i == 0 ? "\n  networks  " : ", ", json_string_value(json_array_get(networks, i)));
    }
}

static void print_router(const json_t *router)
{
    const json_t *age = json_object_get(router, "fetched_ms_ago");
    char span[DURATION_TEXT_MAX];

    print_text("\n  router    ", member_text(router, "address"));
    if (json_is_integer(age)) {
        (void)printf(
            " fetched it %s ago",
            duration_format(json_integer_value(age) / 1000, DURATION_NEAR, span));
    } else {
        (void)fputs(" has not been seen to fetch it", stdout);
    }
    (void)fputs(member_is_true(router, "is_overdue") ? ", and is overdue" : "", stdout);
}

static void print_members(const json_t *list)
{
    const json_t *members = json_object_get(list, "members");

    if (!json_is_array(members)) {
        (void)fputs("\n  members   not known to this node yet", stdout);
    } else if (member_is_true(list, "is_too_long")) {
        (void)fputs("\n  members   too many for a DNS answer, so routers do not get them", stdout);
    } else {
        (void)printf("\n  members   %lld", member_number(list, "n_members"));
    }
    for (size_t i = 0; i < json_array_size(members); i++) {
        const json_t *member = json_array_get(members, i);
        const char *name = member_text(member, "name");

        print_text("\n    ", member_text(member, "address"));
        print_text(name[0] == '\0' ? "" : "  ", name);
    }
}

static void print_list(const json_t *list)
{
    const json_t *routers = json_object_get(list, "routers");
    const json_t *commands = json_object_get(list, "routeros");

    print_text("", member_text(list, "name"));
    print_rule(list);
    print_text("\n  DNS name  ", member_text(list, "dns_name"));
    if (json_is_null(commands)) {
        (void)fputs(
            "\n  RouterOS  name the router's encoding for its lines, as in --charset windows-1251",
            stdout);
    }
    for (size_t i = 0; i < json_array_size(commands); i++) {
        /* escape_text() would double the backslashes of RouterOS's own escapes. */
        AUTO_FREE char *command = escape_sentence(json_string_value(json_array_get(commands, i)));

        (void)printf("\n  RouterOS  %s", command == nullptr ? "" : command);
    }
    for (size_t i = 0; i < json_array_size(routers); i++) {
        print_router(json_array_get(routers, i));
    }
    print_members(list);
    (void)putchar('\n');
}

int ctl_address_lists(const struct ctl_line *line)
{
    const char *charset = line->values[CTL_OPTION_CHARSET];
    char query[64] = "";

    if (charset != nullptr && !url_add_parameter(query, sizeof query, "charset", charset)) {
        return ctl_fail(CTL_USAGE, "--charset: expected an encoding like utf-8 or windows-1251");
    }

    const struct node_request request = { .route = REQUEST(list_address_lists), .query = query };
    CLEANUP(node_response_deinit) struct node_response answer = {};
    const int exit = ctl_send(line, &request, nullptr, &answer);

    if (exit != CTL_DONE) {
        return exit;
    }

    const json_t *lists = json_object_get(answer.body, "lists");

    if (ctl_wants_json(line)) {
        return ctl_print_json(json_incref(answer.body));
    }
    if (json_array_size(lists) == 0) {
        (void)puts("the settings have no address-lists");
    }
    for (size_t i = 0; i < json_array_size(lists); i++) {
        (void)fputs(i == 0 ? "" : "\n", stdout);
        print_list(json_array_get(lists, i));
    }
    return CTL_DONE;
}
