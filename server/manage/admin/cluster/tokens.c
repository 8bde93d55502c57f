#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/config/node_file.h"
#include "server/config/values.h"
#include "server/manage/admin/common/handler.h"
#include "server/manage/admin/common/limited_roles.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

/* /v1/tokens: lists, adds and removes the cluster tokens, which every node accepts. */

void api_list_tokens(const struct http_request *request, struct http_answer *answer)
{
    handler_answer_list(request, answer, "SELECT * FROM tokens ORDER BY name", "tokens");
}

static void explain(struct call *call, const struct admin_sources *)
{
    const enum outcome outcome = call->result.outcome;

    if (outcome == OUTCOME_CONFLICT) {
        (void)snprintf(
            call->detail, sizeof call->detail, "a cluster token has this name; remove it first");
    } else if (outcome == OUTCOME_LIMITED) {
        (void)snprintf(
            call->detail,
            sizeof call->detail,
            "there are %d cluster tokens; remove some",
            CLUSTER_TOKENS_MAX);
    } else if (outcome == OUTCOME_UNKNOWN) {
        (void)snprintf(call->detail, sizeof call->detail, "no cluster token has this name");
    }
}

/* Proposes @call_take, and warns of a token @name in this node's file: both have the same author,
 * and whoever removes one may believe that the name has lost its access. */
static void answer_change(
    const struct http_request *request,
    struct http_answer *answer,
    const char *name,
    struct call *call_take)
{
    struct token_file *file = malloc(sizeof *file);

    if (call_take != nullptr && file != nullptr &&
        token_file_read(node_text(request->https->tokens), file) &&
        token_file_find(file, name) != nullptr) {
        call_take->note = "this node's token file has another token of this name, which stays "
                          "valid; leasehold token remove --tokens FILE on that node removes it";
    }
    free(file);
    handler_answer_change(request, answer, call_take);
}

/* --- adding --- */

struct add_input {
    int64_t lifetime_ms; /* 0: it never expires */
    uint8_t hash[TOKEN_HASH_SIZE];
};

/* The lifetime counts from the wall time of the cluster, not from this node's clock. */
static bool prepare_add(struct call *call, const struct admin_sources *sources)
{
    const struct add_input *input = call->input;
    struct add_token_command *c = &call->command.add_token;
    char text[INSTANT_TEXT_MAX];

    if (input->lifetime_ms > 0) {
        const struct instant now =
            wall_of(store_wall(sources->store), replica_cluster_time(sources->replica));

        c->expires_at = instant_add_ms(now, input->lifetime_ms);
        (void)json_object_set_new(
            call->json, "expires_at", json_string(instant_format(c->expires_at, text)));
    }
    return true;
}

/* Returns the call that adds a new random token, or nullptr when out of memory or of randomness. */
static struct call *new_add_call(
    const char *name, enum role role, const char *networks, int64_t lifetime_ms)
{
    static const struct call_task task = { prepare_add, explain };
    struct call *call = call_new(CALL_PROPOSE);
    struct add_input *input =
        call == nullptr ? nullptr : arena_array(&call->arena, 1, sizeof *input);
    char token[TOKEN_TEXT_MAX];

    if (input == nullptr || !token_new(token) || !token_hash(token, input->hash)) {
        return call_free(call);
    }
    input->lifetime_ms = lifetime_ms;
    call->input = input;
    call->task = &task;
    call->command = (struct command){
        .kind = COMMAND_ADD_TOKEN,
        .add_token.name = arena_copy(&call->arena, bytes_of_text(name)),
        .add_token.role = (uint8_t)role,
        .add_token.networks = arena_copy(&call->arena, bytes_of_text(networks)),
        .add_token.hash = bytes_of(input->hash, sizeof input->hash),
    };
    call->json = JSON_OBJ(
        J_TEXT("name", name),
        J_TEXT("role", role_name(role)),
        J_TEXT_OR_NULL("networks", networks[0] == '\0' ? nullptr : networks),
        J_NULL("expires_at"),
        J_TEXT("token", token));
    return call->json == nullptr || call->arena.is_exhausted ? call_free(call) : call;
}

void api_add_token(const struct http_request *request, struct http_answer *answer)
{
    const char *name = member_text(request->object, "name");
    const enum role role = token_role_by_name(member_text(request->object, "role"));
    const char *lifetime = json_string_value(json_object_get(request->object, "for"));
    struct role_networks networks;
    uint64_t ms = 0;

    if (!handler_check_name(name, answer)) {
        return;
    }
    if (role == ROLE_NONE) {
        http_problem(
            answer,
            MHD_HTTP_BAD_REQUEST,
            "role: expected read, operate, admin, prefix or metrics",
            nullptr);
        return;
    }
    if (lifetime != nullptr && (!values_parse_duration(lifetime, &ms) || ms < 1000)) {
        http_problem(
            answer,
            MHD_HTTP_BAD_REQUEST,
            "for: expected a duration from 1s on, like 12h, 90d or 1y",
            nullptr);
        return;
    }
    if (limited_role_read(request, answer, role, &networks)) {
        answer_change(request, answer, name, new_add_call(name, role, networks.text, (int64_t)ms));
    }
}

/* --- removing --- */

static bool prepare_remove(struct call *, const struct admin_sources *)
{
    return true;
}

void api_remove_token(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { prepare_remove, explain };

    if (!handler_check_name(request->captures[0], answer)) {
        return;
    }

    struct call *call = call_new(CALL_PROPOSE);

    if (call != nullptr) {
        call->task = &task;
        call->command = (struct command){
            .kind = COMMAND_REMOVE_TOKEN,
            .remove_token.name = arena_copy(&call->arena, bytes_of_text(request->captures[0])),
        };
        answer_change(request, answer, request->captures[0], call);
    }
}
