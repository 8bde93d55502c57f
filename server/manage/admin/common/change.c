#include "server/manage/admin/common/change.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/own.h"
#include "base/printable.h"
#include "base/strbuf.h"
#include "server/config/values.h"
#include "server/manage/admin/common/handler.h"
#include "server/manage/admin/common/undo.h"
#include "server/services/json/object.h"

/* Besides the messages, this file maps the result of a change to its HTTP response. */

const char *change_describe_client(const struct reservation *r, char out[CHANGE_CLIENT_MAX])
{
    static const struct {
        enum id_kind mark;
        const char *name;
        char separator;
    } marks[] = {
        { ID_KIND_HARDWARE,      "",                 ':' },
        { ID_KIND_CLIENT_KEY,    "client id ",       0   },
        { ID_KIND_DUID,          "DUID ",            0   },
        { ID_KIND_CIRCUIT_ID,    "circuit id 0x",    0   },
        { ID_KIND_REMOTE_ID,     "remote id 0x",     0   },
        { ID_KIND_SUBSCRIBER_ID, "subscriber id 0x", 0   },
        { ID_KIND_RELAY_ID,      "relay id 0x",      0   },
    };

    bool is_ipv6_alone = ip4_is_any(r->address) && reservation_has_ipv6(r);
    struct client_identity client =
        is_ipv6_alone ? client_identity6_of_reservation(r, 0) : client_identity_of_reservation(r);
    struct strbuf list = strbuf_of(out, CHANGE_CLIENT_MAX);

    for (unsigned i = 0; i < ARRAY_LENGTH(marks); i++) {
        struct bytes value = client.ids[marks[i].mark];
        char hex[64];

        if (value.n > 0) {
            strbuf_separate(&list, " and ");
            strbuf_printf(
                &list,
                "%s%s",
                is_ipv6_alone && marks[i].mark == ID_KIND_CIRCUIT_ID ? "interface id 0x"
                                                                     : marks[i].name,
                bytes_format_hex(value, marks[i].separator, hex, sizeof hex));
        }
    }
    return out;
}

/* Names a reservation by its ID if it has no IPv4 address by which to change it. */
static const char *id_of(const struct reservation *r, uint64_t id, char out[64])
{
    (void)snprintf(out, 64, " (reservation %016" PRIx64 ")", id);
    return ip4_is_any(r->address) ? out : "";
}

static const char *where_is(const struct reservation_verdict *v, char out[64])
{
    return v->other_id == 0 ? " by the settings" : id_of(v->other, v->other_id, out);
}

/* Writes the message for an address or a client that already has a reservation. */
static void explain_reserved(
    const struct operator_reservation *row, const struct reservation_verdict *v, char *detail)
{
    bool is_address = v->fault == RESERVATION_ADDRESS_RESERVED;
    bool has_address = !ip4_is_any(v->other->address);
    char client_text[CHANGE_CLIENT_MAX];
    char where[64];
    struct reservation own = row->value;

    own.hw_address = client_identity_of_mac(&row->value, v->mac).ids[ID_KIND_HARDWARE];
    (void)snprintf(
        detail,
        CALL_DETAIL_MAX,
        "%s%s %s %sreserved for %s%s",
        is_address            ? ""
        : v->other->is_global ? "a client can have only one global reservation, and "
                              : "a client can have only one reservation in a subnet, and ",
        has_address ? IP4_TEXT(v->other->address) : "a name or options",
        has_address ? "is" : "are",
        is_address ? "" : "already ",
        change_describe_client(is_address ? v->other : &own, client_text),
        where_is(v, where));
}

static void explain_reserved6(const struct reservation_verdict *v, char *detail)
{
    char what[PREFIX6_TEXT_MAX];
    char client_text[CHANGE_CLIENT_MAX];
    char where[64];

    (void)change_describe_client(v->other, client_text);
    if (v->fault == RESERVATION_CLIENT_RESERVED) {
        (void)snprintf(
            detail,
            CALL_DETAIL_MAX,
            "%s has a reservation for IPv6 in %s network%s",
            client_text,
            v->other->is_global ? "every" : "this",
            where_is(v, where));
        return;
    }
    (void)snprintf(
        detail,
        CALL_DETAIL_MAX,
        "%s %s reserved for %s%s",
        prefix6_format_short(v->what6, what),
        v->what6.length == IP6_BITS ? "is" : "overlaps what is",
        client_text,
        where_is(v, where));
}

static void explain_leased(const struct reservation_verdict *v, char *detail)
{
    const struct lease *l = &v->lease;
    char address[PREFIX6_TEXT_MAX];
    char until[INSTANT_TEXT_MAX];
    char key[64];

    (void)snprintf(
        detail,
        CALL_DETAIL_MAX,
        "%s is held by client %s until %s; choose another address, or end that lease first",
        v->is_of_ipv6 ? prefix6_format_short(v->what6, address) : ip4_format(l->address, address),
        bytes_format_hex(l->hw_address.n > 0 ? l->hw_address : l->client_key, ':', key, sizeof key),
        instant_format(l->held_until, until));
}

uint64_t change_explain_verdict(
    const struct operator_reservation *row,
    const struct reservation_verdict *v,
    char detail[CALL_DETAIL_MAX])
{
    bool has_address = !ip4_is_any(row->value.address);

    switch (v->fault) {
    case RESERVATION_FITS:
        (void)snprintf(detail, CALL_DETAIL_MAX, "the state has changed meanwhile; try again");
        break;
    case RESERVATION_NO_SUBNET:
        (void)snprintf(
            detail,
            CALL_DETAIL_MAX,
            has_address
                ? "%s is in no subnet of the settings; add the subnet there first"
                : "no subnet of the settings begins at %s, and a reservation without an address "
                  "is of that subnet; name the subnet as it is now",
            IP4_TEXT(has_address ? row->value.address : ip4_of(row->subnet_id)));
        break;
    case RESERVATION_UNSOUND:
        (void)snprintf(detail, CALL_DETAIL_MAX, "%s", v->text);
        break;
    case RESERVATION_TOO_MANY:
        (void)snprintf(
            detail,
            CALL_DETAIL_MAX,
            "there are %d reservations outside the settings; remove some, or move them there",
            RESERVATIONS_MAX);
        break;
    case RESERVATION_ADDRESS_RESERVED:
    case RESERVATION_CLIENT_RESERVED:
        if (v->is_of_ipv6) {
            explain_reserved6(v, detail);
        } else {
            explain_reserved(row, v, detail);
        }
        return v->other_id;
    case RESERVATION_ADDRESS_LEASED:
        explain_leased(v, detail);
        break;
    }
    return 0;
}

uint64_t change_explain_conflict(
    const struct network_map *fresh,
    const struct reservation_table *kept,
    char detail[CALL_DETAIL_MAX])
{
    struct reservation_verdict verdict;
    unsigned cursor = 0;
    const struct operator_reservation *row =
        reservation_first_conflict(fresh, kept, &cursor, &verdict);
    char why[CALL_DETAIL_MAX] = "";

    if (row != nullptr) {
        const struct bytes name = row->value.hostname;
        char client[CHANGE_CLIENT_MAX];
        char host[40], id[64];

        (void)change_explain_verdict(row, &verdict, why);
        (void)snprintf(
            detail,
            CALL_DETAIL_MAX,
            "the reservation for %s%s%.40s%.31s conflicts with these settings: %.190s. Change "
            "the settings, or change or remove that reservation",
            printable(name, host, sizeof host),
            name.n > 0 ? ", " : "",
            change_describe_client(&row->value, client),
            id_of(&row->value, row->id, id),
            why);
    }
    return row == nullptr ? 0 : row->id;
}

bool change_refuse(struct call *call, enum outcome outcome, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    (void)vsnprintf(call->detail, sizeof call->detail, format, args);
    va_end(args);
    call->result.outcome = outcome;
    return false;
}

json_t *change_obstacle_json(uint64_t id)
{
    return id == 0 ? nullptr : JSON_OBJ(J_VALUE("reservation", json_sprintf("%016" PRIx64, id)));
}

/* --- HTTP responses --- */

json_t *handler_problems_json(const struct config_problems *problems)
{
    json_t *list = json_array();

    for (unsigned i = 0; i < problems_kept(problems); i++) {
        const struct config_problem *p = &problems->list[i];

        (void)json_array_append_new(
            list,
            JSON_OBJ(
                J_INT("line", p->at.line),
                J_INT("column", p->at.column),
                J_VALUE("text", rows_text(p->text))));
    }
    return JSON_OBJ(J_VALUE("problems", list), J_INT("count", problems->n));
}

static unsigned status_of(enum outcome outcome)
{
    switch (outcome) {
    case OUTCOME_DONE:
        return MHD_HTTP_OK;
    case OUTCOME_STALE:
        return MHD_HTTP_PRECONDITION_FAILED;
    case OUTCOME_CONFLICT:
    case OUTCOME_UNSUPPORTED:
        return MHD_HTTP_CONFLICT;
    case OUTCOME_UNAUTHORIZED:
        return MHD_HTTP_UNAUTHORIZED;
    case OUTCOME_UNKNOWN:
        return MHD_HTTP_NOT_FOUND;
    case OUTCOME_OVERLOADED:
    case OUTCOME_TIMEOUT:
    case OUTCOME_REPEATED:
        return MHD_HTTP_SERVICE_UNAVAILABLE;
    case OUTCOME_UNAVAILABLE:
    case OUTCOME_RESERVED:
    case OUTCOME_TAKEN:
    case OUTCOME_DECLINED:
    case OUTCOME_BLOCKED:
    case OUTCOME_INVALID:
    case OUTCOME_LIMITED:
        break;
    }
    return MHD_HTTP_UNPROCESSABLE_CONTENT;
}

static const char *detail_of(const struct call *call)
{
    if (call->detail[0] != '\0') {
        return call->detail;
    }
    if (!call->has_majority) {
        return "no quorum: a majority of the nodes cannot be reached; next step: `leasehold "
               "status` shows which ones";
    }
    switch (call->result.outcome) {
    case OUTCOME_STALE:
        return "somebody else has changed it; look at it and try again";
    case OUTCOME_OVERLOADED:
    case OUTCOME_TIMEOUT:
    case OUTCOME_REPEATED:
        return "no result in time; the change may still take effect: check before you try again";
    case OUTCOME_DONE:
    case OUTCOME_UNAVAILABLE:
    case OUTCOME_RESERVED:
    case OUTCOME_TAKEN:
    case OUTCOME_DECLINED:
    case OUTCOME_BLOCKED:
    case OUTCOME_UNKNOWN:
    case OUTCOME_INVALID:
    case OUTCOME_CONFLICT:
    case OUTCOME_LIMITED:
    case OUTCOME_UNSUPPORTED:
    case OUTCOME_UNAUTHORIZED:
        break;
    }
    return outcome_text(call->result.outcome);
}

json_t *change_done_json(const struct call *call, uint64_t version)
{
    char instant[INSTANT_TEXT_MAX];
    json_t *lagging = json_array();

    for (unsigned i = 0; i < call->n_lagging; i++) {
        (void)json_array_append_new(lagging, json_integer(call->lagging[i]));
    }

    json_t *body = JSON_OBJ(
        J_INT("version", version),
        J_INT("index", call->result.index),
        J_TEXT("applied_at", instant_format(call->result.at, instant)),
        J_VALUE("lagging", lagging));

    if (call->command.kind == COMMAND_REVOKE_LEASE || call->command.kind == COMMAND_REVOKE_LEASE6) {
        (void)json_object_set_new(
            body, "free_at", json_string(instant_format(call->result.held_until, instant)));
    }
    if (call->is_unchanged) {
        (void)json_object_set_new(body, "unchanged", json_true());
    }
    if (call->note != nullptr) {
        (void)json_object_set_new(body, "note", json_string(call->note));
    }
    if (call->id != 0) {
        (void)json_object_set_new(
            body, "id", json_sprintf("%016llx", (unsigned long long)call->id));
    }
    (void)json_object_update(body, call->json);
    if (call->result.change != 0) {
        (void)json_object_set_new(body, "undo", undo_of_change(call->result.change));
    }
    return body;
}

void handler_answer_refusal(struct http_answer *answer, const struct call *call)
{
    json_t *more = JSON_OBJ(
        J_TEXT("outcome", outcome_name(call->result.outcome)),
        J_BOOL("majority", call->has_majority));

    (void)json_object_update_new(more, change_obstacle_json(call->obstacle));
    http_problem(answer, status_of(call->result.outcome), detail_of(call), more);
}

void handler_answer_change(
    const struct http_request *request, struct http_answer *answer, struct call *call_take)
{
    handler_answer_result(answer, handler_call(request, call_take, CALL_WAIT_MS, answer));
}

void handler_answer_result(struct http_answer *answer, struct call *call_take)
{
    struct call *call = call_take;

    if (call != nullptr && call->result.outcome == OUTCOME_DONE) {
        answer->etag = call->version != 0 ? call->version : call->result.index;
        http_answer_json(answer, MHD_HTTP_OK, change_done_json(call, answer->etag));
    } else if (call != nullptr) {
        handler_answer_refusal(answer, call);
    }
    (void)call_free(call);
}

bool handler_read_if_match(
    const struct http_request *request, struct http_answer *answer, uint64_t *ret_version)
{
    const char *etag = http_header(request, MHD_HTTP_HEADER_IF_MATCH);
    char digits[24] = "";
    size_t n = etag == nullptr ? 0 : strlen(etag);
    bool is_good = n >= 3 && n <= sizeof digits && etag[0] == '"' && etag[n - 1] == '"';

    if (etag == nullptr || strcmp(etag, "*") == 0) {
        *ret_version = UINT64_MAX;
        return true;
    }
    if (is_good) {
        memcpy(digits, etag + 1, n - 2);
        is_good = values_parse_number(digits, UINT64_MAX - 1, ret_version);
    }
    if (!is_good) {
        http_problem(
            answer,
            MHD_HTTP_BAD_REQUEST,
            "If-Match must be the ETag of an earlier answer",
            nullptr);
    }
    return is_good;
}
