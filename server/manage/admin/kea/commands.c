#include "server/manage/admin/kea/commands.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "base/own.h"
#include "base/printable.h"
#include "server/manage/admin/http/browser.h"
#include "server/services/json/member.h"

/* POST /kea/4 and /kea/6: reads the request, checks the role and the arguments of its command, runs
 * it for each service, and answers with a list of the results. */

constexpr int COMMAND_NAME_MAX = 32;
constexpr int SERVICES_MAX = 3;

#define BOTH (LEASE_IPV4 | LEASE_IPV6)

/* clang-format off */
#define END { .name = nullptr }
#define OPTIONAL(key, kind) { .name = (key), .type = (kind) }
#define REQUIRED(key, kind) { .name = (key), .type = (kind), .is_required = true }

#define WHICH_LEASE                                                     \
    OPTIONAL("ip-address", KEA_TEXT), OPTIONAL("subnet-id", KEA_NUMBER), \
    OPTIONAL("identifier-type", KEA_TEXT), OPTIONAL("identifier", KEA_TEXT), \
    { .name = "type", .type = KEA_ANY, .only = LEASE_IPV6 },           \
    { .name = "iaid", .type = KEA_NUMBER, .only = LEASE_IPV6 }

/* It chooses between Kea's configuration and its database. Here both are always read. */
#define TARGET OPTIONAL("operation-target", KEA_TEXT)

static const struct kea_member of_request[] = {
    REQUIRED("command", KEA_TEXT), OPTIONAL("service", KEA_TEXTS), OPTIONAL("arguments", KEA_OBJECT),
    END,
};
static const struct kea_member no_arguments[] = { END };
static const struct kea_member of_lease_get[] = { WHICH_LEASE, END };
static const struct kea_member of_lease_del[] = { WHICH_LEASE, OPTIONAL("update-ddns", KEA_FLAG), END };
static const struct kea_member of_lease_get_all[] = { OPTIONAL("subnets", KEA_NUMBERS), END };
static const struct kea_member of_client_id[] = { REQUIRED("client-id", KEA_TEXT), END };
static const struct kea_member of_duid[] = { REQUIRED("duid", KEA_TEXT), END };
static const struct kea_member of_hostname[] = { REQUIRED("hostname", KEA_TEXT), END };
static const struct kea_member of_state[] = { REQUIRED("state", KEA_ANY), OPTIONAL("subnet-id", KEA_NUMBER), END };
static const struct kea_member of_hw_address[] = { REQUIRED("hw-address", KEA_TEXT), END };
static const struct kea_member of_lease_page[] = {
    REQUIRED("from", KEA_TEXT), REQUIRED("limit", KEA_NUMBER), END,
};
static const struct kea_member of_one_host[] = {
    REQUIRED("subnet-id", KEA_NUMBER), OPTIONAL("ip-address", KEA_TEXT),
    OPTIONAL("identifier-type", KEA_TEXT), OPTIONAL("identifier", KEA_TEXT), TARGET, END,
};
static const struct kea_member of_all_hosts[] = { REQUIRED("subnet-id", KEA_NUMBER), TARGET, END };
static const struct kea_member of_host_address[] = {
    REQUIRED("ip-address", KEA_TEXT), OPTIONAL("subnet-id", KEA_NUMBER), TARGET, END,
};
static const struct kea_member of_host_name[] = {
    REQUIRED("hostname", KEA_TEXT), OPTIONAL("subnet-id", KEA_NUMBER), TARGET, END,
};
static const struct kea_member of_host_id[] = {
    REQUIRED("identifier-type", KEA_TEXT), REQUIRED("identifier", KEA_TEXT), TARGET, END,
};
static const struct kea_member of_host_page[] = {
    OPTIONAL("subnet-id", KEA_NUMBER), REQUIRED("limit", KEA_NUMBER),
    OPTIONAL("source-index", KEA_NUMBER), OPTIONAL("from", KEA_NUMBER), END,
};
static const struct kea_member of_statistics[] = {
    OPTIONAL("subnet-id", KEA_NUMBER), OPTIONAL("subnet-range", KEA_OBJECT), END,
};
static const struct kea_member of_subnet_get[] = {
    OPTIONAL("id", KEA_NUMBER), OPTIONAL("subnet", KEA_TEXT), END,
};
/* clang-format on */

struct kea_command {
    const char *name;
    void (*run)(struct kea_call *c);
    enum role role;
    unsigned families;
    const struct kea_member *arguments; /* nullptr: the handler checks them */
};

static const struct kea_command commands[] = {
#define COMMAND(name, handler, role, families, arguments) \
    { name, kea_##handler, ROLE_##role, families, arguments },
#include "server/manage/admin/kea/commands.def"
#undef COMMAND
};

#define USE_SETTINGS "change network.yaml, with `leasehold settings edit` or PUT /v1/settings"

/* What to do instead of a command that is not supported. The first matching pattern counts. */
static const struct {
    const char *pattern, *instead;
} unsupported[] = {
    { "config-test",           "check a network.yaml with `leasehold settings check`"                      },
    { "config-*",              USE_SETTINGS                                                                },
    { "network[46]-[lg]*",     "GET /v1/networks lists the networks with their subnets"                    },
    { "subnet[46]-*",          USE_SETTINGS                                                                },
    { "network[46]-*",         USE_SETTINGS                                                                },
    { "class-*",               USE_SETTINGS                                                                },
    { "remote-*",              USE_SETTINGS                                                                },
    { "lease[46]-wipe",        "end leases one by one, with lease4-del or lease6-del"                      },
    { "lease[46]-resend-ddns", "use `leasehold names sync`"                                                },
    { "lease[46]-write",       "use `leasehold lease export`"                                              },
    { "lease[46]-get*",        "use GET /v1/leases, which filters by any column"                           },
    { "lease[46]-*",           "add a reservation, or take leases over with `leasehold lease import`"      },
    { "leases-reclaim",        "leases expire by themselves"                                               },
    { "reservation-*",         "use reservation-get-page, or GET /v1/reservations"                         },
    { "dhcp-*able",            "use `leasehold node drain` and `leasehold node resume`"                    },
    { "ha-*",                  "all nodes are active, and fail over by themselves; see `leasehold status`" },
    { "statistic-*",           "use stat-lease4-get, stat-lease6-get or GET /metrics"                      },
    { "shutdown",              "use `systemctl stop leasehold`"                                            },
    { "*",                     "list-commands names those that are, and /v1 has the whole API"             },
};

static const char *name_of(const struct kea_command *command, enum lease_family family, char *out)
{
    (void)snprintf(out, COMMAND_NAME_MAX, "%s", command->name);

    char *mark = strchr(out, '#');

    if (mark != nullptr) {
        *mark = family == LEASE_IPV6 ? '6' : '4';
    }
    return out;
}

static const struct kea_command *find(const char *name, enum lease_family family)
{
    char own[COMMAND_NAME_MAX];

    for (unsigned i = 0; i < ARRAY_LENGTH(commands); i++) {
        if ((commands[i].families & family) != 0 &&
            strcmp(name_of(&commands[i], family, own), name) == 0) {
            return &commands[i];
        }
    }
    return nullptr;
}

void kea_list_commands(struct kea_call *c)
{
    json_t *names = json_array();
    char name[COMMAND_NAME_MAX];

    for (unsigned i = 0; i < ARRAY_LENGTH(commands); i++) {
        if ((commands[i].families & c->family) != 0) {
            (void)json_array_append_new(names, json_string(name_of(&commands[i], c->family, name)));
        }
    }
    if (kea_output(c, names)) {
        (void)kea_say(c, KEA_DONE, "%s", "");
    }
}

static void refuse_command(struct kea_call *c, const char *name)
{
    unsigned other = kea_is_ipv6(c) ? 4 : 6;
    char shown[KEA_SHOWN_MAX];
    unsigned i = 0;

    (void)printable(bytes_of_text(name), shown, sizeof shown);
    if (find(name, kea_is_ipv6(c) ? LEASE_IPV4 : LEASE_IPV6) != nullptr) {
        (void)kea_say(
            c,
            KEA_UNSUPPORTED,
            "'%s' command not supported: send it to /kea/%u, or to the service dhcp%u.",
            shown,
            other,
            other);
        return;
    }
    while (i + 1 < ARRAY_LENGTH(unsupported) && fnmatch(unsupported[i].pattern, shown, 0) != 0) {
        i++;
    }
    (void)kea_say(
        c, KEA_UNSUPPORTED, "'%s' command not supported: %s.", shown, unsupported[i].instead);
}

/* Runs the command of @body. Sets the HTTP status if the role is too low. */
static void run(struct kea_call *c, const json_t *body, struct http_answer *answer)
{
    const char *name = member_text(body, "command");
    const struct kea_command *command = find(name, c->family);
    const struct http_request *outer = c->request;
    struct http_request request = *outer;

    c->arguments = json_object_get(body, "arguments");
    if (command == nullptr) {
        refuse_command(c, name);
    } else if (!role_permits(request.role, command->role)) {
        answer->status = MHD_HTTP_FORBIDDEN;
        (void)kea_say(
            c,
            KEA_ERROR,
            "%s needs the role %s; the token has the role %s",
            name,
            role_name(command->role),
            role_name(request.role));
    } else if (
        command->arguments == nullptr ||
        kea_check(c, c->arguments, command->arguments, "the arguments")) {
        answer->is_of_change = answer->is_of_change || command->role > ROLE_READ;
        request.needed = command->role;
        c->request = &request;
        command->run(c);
        c->request = outer;
    }
}

/* Writes the result of @c, and frees its output. Returns false when out of memory. */
static bool put_result(FILE *out, struct kea_call *c)
{
    char *text = kea_dump(rows_text(c->text));
    bool is_whole = text != nullptr && fprintf(out, "{\"result\":%d", (int)c->result) > 0 &&
                    (c->text[0] == '\0' || fprintf(out, ",\"text\":%s", text) > 0) &&
                    (c->output == nullptr || fprintf(out, ",\"arguments\":%s", c->output) > 0) &&
                    fputc('}', out) != EOF;

    free(text);
    free(c->output);
    c->output = nullptr;
    return is_whole;
}

/* Returns the checked request, or nullptr. */
static json_t *read_request(struct kea_call *c)
{
    struct http_answer answer = {};

    /* A form of another site cannot send this type. */
    if (!browser_is_type(
            http_header(c->request, MHD_HTTP_HEADER_CONTENT_TYPE), "application/json")) {
        (void)kea_say(c, KEA_ERROR, "expected the header Content-Type: application/json");
        return nullptr;
    }

    json_t *body = http_json_body(c->request, &answer);

    if (json_is_null(json_object_get(body, "arguments"))) { /* as Go writes an empty map */
        (void)json_object_del(body, "arguments");
    }
    if (body == nullptr) {
        (void)kea_fail_like(c, &answer);
    } else if (!json_is_object(body)) {
        (void)kea_say(c, KEA_ERROR, "expected a JSON object with 'command'");
    } else if (json_array_size(json_object_get(body, "service")) > SERVICES_MAX) {
        (void)kea_say(c, KEA_ERROR, "'service': expected at most %d", SERVICES_MAX);
    } else if (kea_check(c, body, of_request, "the request")) {
        return body;
    }
    json_decref(body);
    return nullptr;
}

/* The service, which clients of Kea's Control Agent send, overrides the path. It may be nullptr. */
static bool choose_family(struct kea_call *c, const char *service)
{
    char shown[KEA_SHOWN_MAX];

    if (service != nullptr && strcmp(service, "dhcp4") != 0 && strcmp(service, "dhcp6") != 0) {
        return kea_say(
            c,
            KEA_ERROR,
            "'service': expected dhcp4 or dhcp6, not \"%s\"",
            printable(bytes_of_text(service), shown, sizeof shown));
    }
    if (service != nullptr) {
        c->family = strcmp(service, "dhcp6") == 0 ? LEASE_IPV6 : LEASE_IPV4;
    }
    return true;
}

static void answer_request(
    const struct http_request *request, struct http_answer *answer, enum lease_family family)
{
    const struct kea_call fresh = {
        .request = request, .family = family, .result = KEA_ERROR, .text = "out of memory"
    };
    struct kea_call c = fresh;
    json_t *body = read_request(&c);
    const json_t *services = json_object_get(body, "service");
    char *text = nullptr;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    bool is_whole = out != nullptr;

    answer->status = MHD_HTTP_OK;
    for (size_t i = 0; is_whole && (i == 0 || i < json_array_size(services)); i++) {
        if (body != nullptr && choose_family(&c, json_string_value(json_array_get(services, i)))) {
            run(&c, body, answer);
        }
        is_whole = fputc(i == 0 ? '[' : ',', out) != EOF;
        is_whole = put_result(out, &c) && is_whole;
        c = fresh;
    }
    json_decref(body);
    is_whole = is_whole && fputs("]\n", out) >= 0;
    if (out == nullptr || fclose(out) != 0 || !is_whole) {
        free(text);
        return;
    }
    answer->type = "application/json";
    answer->body = text;
}

void api_kea4(const struct http_request *request, struct http_answer *answer)
{
    answer_request(request, answer, LEASE_IPV4);
}

void api_kea6(const struct http_request *request, struct http_answer *answer)
{
    answer_request(request, answer, LEASE_IPV6);
}
