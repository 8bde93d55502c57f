#include <stdio.h>
#include <string.h>

#include "base/writer.h"
#include "server/config/values.h"
#include "server/manage/admin/leases/no_lease.h"
#include "server/manage/admin/leases/one_lease.h"
#include "server/manage/admin/reservations/block_value.h"
#include "server/manage/admin/reservations/change_set.h"
#include "server/manage/admin/reservations/class_unblock.h"
#include "server/services/json/member.h"

/* The handlers for blocks (deny list entries) of clients and addresses, and for labels (operators'
 * names for clients), which identify a client in the same way. */

static bool prepare(struct call *call, const struct admin_sources *sources)
{
    (void)call; /* the handler has already built the command */
    (void)sources;
    return true;
}

static void explain(struct call *call, const struct admin_sources *sources)
{
    (void)sources;
    const char *what = call->command.kind == COMMAND_LABEL ? "label" : "block";

    if (call->result.outcome == OUTCOME_UNKNOWN) {
        (void)snprintf(call->detail, sizeof call->detail, "there is no such %s", what);
    } else if (call->result.outcome == OUTCOME_INVALID) {
        (void)snprintf(
            call->detail, sizeof call->detail, "there are %d %ss; remove some", BLOCKS_MAX, what);
    }
}

static const struct call_task block_task = { prepare, explain };

static struct block_subject *subject_of(struct command *c)
{
    return c->kind == COMMAND_LABEL   ? &c->label.subject
           : c->kind == COMMAND_BLOCK ? &c->block.subject
                                      : &c->unblock.subject;
}

/* Creates a call with a command of @kind for the subject in the path. Returns NULL, with @answer
 * filled in, if that is invalid. */
static struct call *new_call(
    const struct http_request *request, struct http_answer *answer, enum command_kind kind)
{
    struct call *call = call_new(CALL_PROPOSE);
    struct block_value *v = call == NULL ? NULL : arena_array(&call->arena, 1, sizeof *v);

    if (v == NULL) {
        return call_free(call);
    }
    if (!block_value_parse(request->captures[0], request->captures[1], v)) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, v->remark, NULL);
        return call_free(call);
    }
    call->command.kind = kind;
    *subject_of(&call->command) = (struct block_subject){ v->kind, identifier_bytes(&v->id) };
    call->task = &block_task;
    call->note = v->remark[0] == '\0' ? NULL : v->remark;
    return call;
}

/* Identifies the holder of the address by its MAC address if possible, since a client ID may
 * change. */
static bool prepare_holder(struct call *call, const struct admin_sources *sources)
{
    const struct lease_address *address = call->input;
    bool is_label = call->command.kind == COMMAND_LABEL;
    struct one_lease one;
    const struct lease *l = &one.lease;

    if (!one_lease_find(sources->store, address, &one) ||
        (!is_label &&
         (l->state != LEASE_BOUND || !lease_is_held(l, replica_cluster_time(sources->replica))))) {
        call->result.outcome = OUTCOME_UNKNOWN;
        no_lease_explain(
            sources,
            address,
            is_label ? "no client ever had this address" : "no client holds this address",
            call->detail,
            sizeof call->detail);
        return false;
    }

    bool has_mac = l->hw_address.n > 0;

    *subject_of(&call->command) = (struct block_subject){
        .kind = has_mac ? BLOCK_HW_ADDRESS : BLOCK_CLIENT_ID,
        .value = arena_copy(&call->arena, has_mac ? l->hw_address : l->client_key),
    };
    return true;
}

static const struct call_task holder_task = { prepare_holder, explain };

/* Like new_call(), for the holder of the address in the path. */
static struct call *new_holder_call(
    const struct http_request *request, struct http_answer *answer, enum command_kind kind)
{
    struct call *call = call_new(CALL_PROPOSE);
    struct lease_address *address =
        call == NULL ? NULL : arena_array(&call->arena, 1, sizeof *address);

    if (address == NULL || !one_lease_read(request, answer, address)) {
        return call_free(call);
    }
    call->command.kind = kind;
    subject_of(&call->command)->kind = BLOCK_HW_ADDRESS;
    call->input = address;
    call->task = &holder_task;
    return call;
}

/* Takes ownership of @call, which is NULL if the request has already failed. */
static void put_block(
    const struct http_request *request, struct http_answer *answer, struct call *call)
{
    const char *comment = json_string_value(json_object_get(request->object, "comment"));
    char author[HTTP_AUTHOR_MAX];

    if (call == NULL) {
        return;
    }
    if (comment != NULL && !values_is_note(comment)) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "comment: expected " VALUES_NOTE_EXPECTED, NULL);
        (void)call_free(call);
        return;
    }
    if (comment != NULL) {
        call->command.block.comment = arena_copy(&call->arena, bytes_of_text(comment));
    }
    call->command.block.author =
        arena_copy(&call->arena, bytes_of_text(http_author(request, author)));
    handler_answer_change(request, answer, call);
}

void api_put_block(const struct http_request *request, struct http_answer *answer)
{
    put_block(request, answer, new_call(request, answer, COMMAND_BLOCK));
}

void api_block_holder(const struct http_request *request, struct http_answer *answer)
{
    put_block(request, answer, new_holder_call(request, answer, COMMAND_BLOCK));
}

/* Takes ownership of @call, which is NULL if the request has already failed. */
static void put_label(
    const struct http_request *request, struct http_answer *answer, struct call *call)
{
    const char *text = json_string_value(json_object_get(request->object, "label"));
    char author[HTTP_AUTHOR_MAX];

    if (call == NULL) {
        return;
    }
    if (text == NULL || (text[0] != '\0' && !values_is_note(text))) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "label: expected " VALUES_NOTE_EXPECTED, NULL);
        (void)call_free(call);
        return;
    }
    call->command.label.text = arena_copy(&call->arena, bytes_of_text(text));
    call->command.label.author =
        arena_copy(&call->arena, bytes_of_text(http_author(request, author)));
    handler_answer_change(request, answer, call);
}

void api_label_holder(const struct http_request *request, struct http_answer *answer)
{
    put_label(request, answer, new_holder_call(request, answer, COMMAND_LABEL));
}

void api_put_label(const struct http_request *request, struct http_answer *answer)
{
    if (strcmp(request->captures[0], block_kind_name(BLOCK_HW_ADDRESS)) != 0 &&
        strcmp(request->captures[0], block_kind_name(BLOCK_CLIENT_ID)) != 0) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "expected hw-address or client-id", NULL);
        return;
    }
    put_label(request, answer, new_call(request, answer, COMMAND_LABEL));
}

/* Returns how many blocks of @subject are `rows` and `classes`, or NULL with @answer filled in. */
static json_t *count_blocks(
    const struct http_request *request, struct http_answer *answer, struct block_subject subject)
{
    char hex[2 * UINT8_MAX + 1], sql[sizeof hex + 256];

    (void)snprintf(
        sql,
        sizeof sql,
        "SELECT (SELECT count(*) FROM block WHERE kind = k AND value = v) AS rows, "
        "(SELECT count(DISTINCT class) FROM class_block WHERE kind = k AND value = v) AS classes "
        "FROM (SELECT '%s' AS k, x'%s' AS v)",
        block_kind_name(subject.kind),
        bytes_format_hex(subject.value, '\0', hex, sizeof hex));
    return handler_find_row(request, answer, sql, "");
}

/* Lifts one block. That of a command goes first, because the role operate may lift it. */
void api_delete_block(const struct http_request *request, struct http_answer *answer)
{
    static const char remains[] = "the settings still block this client; repeat this to lift that";
    struct call *call = new_call(request, answer, COMMAND_UNBLOCK);
    json_t *counts =
        call == NULL ? NULL : count_blocks(request, answer, call->command.unblock.subject);
    const long long n_classes = member_number(counts, "classes");

    if (counts != NULL && (n_classes == 0 || member_number(counts, "rows") > 0)) {
        call->note = n_classes > 0 ? remains : NULL;
        handler_answer_change(request, answer, call);
    } else {
        json_t *result =
            counts == NULL ? NULL : class_unblock(request, answer, call->command.unblock.subject);

        if (result != NULL && n_classes > 1) {
            (void)json_object_set_new(result, "note", json_string(remains));
        }
        change_set_answer(answer, result);
        (void)call_free(call);
    }
    json_decref(counts);
}
