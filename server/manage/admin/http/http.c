#include "server/manage/admin/http/http.h"

#include <netinet/in.h>
#include <pwd.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/err.h"
#include "base/log.h"
#include "base/memory.h"
#include "base/monotonic.h"
#include "base/printable.h"
#include "base/priority.h"
#include "base/strbuf.h"
#include "server/manage/admin/http/arguments.h"
#include "server/manage/admin/http/browser.h"
#include "server/manage/admin/http/certificate.h"
#include "server/manage/admin/http/connections.h"
#include "server/manage/admin/http/deputy.h"
#include "server/manage/admin/http/kea_http.h"
#include "server/manage/admin/http/plain_http.h"
#include "server/manage/admin/http/provider_session.h"
#include "server/manage/admin/http/source.h"
#include "server/services/json/bounded.h"
#include "server/services/json/object.h"
#include "server/services/json/real.h"
#include "storage/db/present.h"

struct http {
    struct MHD_Daemon *daemon;
    struct calls *calls;
    const char *database;
    struct query_gate *gate;
    struct pool_rows *pools;
    struct lease_cache *leases;
    struct sql_process_config sql_process;
    struct tokens *tokens;
    struct sessions *sessions;
    struct oidc *oidc;
    const struct node_https *https;
    uint32_t node;
    int64_t started_ms;
    char cookie[32];
    http_dispatch *dispatch;
    struct connections connections; /* enforces the connection limit */
};

/* The state of a request while its body is being received. */
struct incoming {
    const struct http_route *route; /* nullptr: answered with 404 or 405 */
    char *body;
    size_t n;
    bool is_too_long;
    bool is_large, is_crowded_out; /* it counts in n_large_bodies; there were too many */
    const char *foreign;           /* the refusal of a cross-site request; else nullptr */
    struct ip4 from;
    int access;         /* 0, or a tokens_outcome */
    struct grant grant; /* its author is empty on the unix socket */
    struct credentials credentials;
};

/* The bodies above API_CHANGE_MAX that all listeners hold for routes of the role `read`. */
static atomic_uint n_large_bodies;

static const char *header_of(struct MHD_Connection *connection, const char *name)
{
    return MHD_lookup_connection_value(connection, MHD_HEADER_KIND, name);
}

const char *http_header(const struct http_request *request, const char *name)
{
    return header_of(request->connection, name);
}

/* Returns the descriptor, or -1. Keep no MHD_ConnectionInfo: the next query may overwrite it. */
static int socket_of(struct MHD_Connection *connection)
{
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);

    return info == nullptr ? -1 : info->connect_fd;
}

int http_socket(const struct http_request *request)
{
    return socket_of(request->connection);
}

static bool find_peer(struct MHD_Connection *connection, struct ucred *ret_peer)
{
    socklen_t n = sizeof *ret_peer;

    return getsockopt(socket_of(connection), SOL_SOCKET, SO_PEERCRED, ret_peer, &n) == 0;
}

/* Returns whether the peer on the unix socket is root or the node's own user. Others have come in
 * by the group that may read the database, and must not gain more than that by the socket. */
static bool is_peer_admin(struct MHD_Connection *connection)
{
    struct ucred peer;

    return find_peer(connection, &peer) && (peer.uid == 0 || peer.uid == geteuid());
}

const char *http_author(const struct http_request *request, char *out)
{
    struct ucred peer = {};
    struct passwd record;
    struct passwd *found = nullptr;
    char buffer[4096];

    out[0] = '\0';
    if (request->author != nullptr) {
        (void)snprintf(out, HTTP_AUTHOR_MAX, "%s", request->author);
        return out;
    }
    if (!find_peer(request->connection, &peer) || deputy_author(peer.pid, out, HTTP_AUTHOR_MAX)) {
        return out;
    }
    if (getpwuid_r(peer.uid, &record, buffer, sizeof buffer, &found) == 0 && found != nullptr) {
        (void)snprintf(out, HTTP_AUTHOR_MAX, "%s", found->pw_name);
    } else {
        (void)snprintf(out, HTTP_AUTHOR_MAX, "user %u", (unsigned)peer.uid);
    }
    return out;
}

void http_answer_deinit(struct http_answer *answer)
{
    json_decref(TAKE(answer->json));
    free(TAKE(answer->body));
    answer->n = 0;
}

/* Non-ASCII characters are escaped as \uNNNN, so that control and bidirectional characters in
 * client data cannot affect a terminal. */
void http_answer_seal(struct http_answer *answer)
{
    json_auto_t *json = TAKE(answer->json);

    if (json != nullptr && answer->body == nullptr) {
        answer->body = json_dumps(json, JSON_COMPACT | JSON_ENSURE_ASCII | JSON_SHORT_REALS);
    }
}

static void answer_with(
    struct http_answer *answer, unsigned status, const char *type, json_t *json_take)
{
    http_answer_deinit(answer);
    answer->status = status;
    answer->type = type;
    answer->json = json_take;
}

void http_answer_json(struct http_answer *answer, unsigned status, json_t *json_take)
{
    answer_with(answer, status, "application/json", json_take);
}

void http_answer_text(struct http_answer *answer, char *text_take)
{
    answer_with(answer, MHD_HTTP_OK, "application/json", nullptr);
    answer->body = text_take;
}

static const char *title_of(unsigned status)
{
    const char *title = MHD_get_reason_phrase_for(status);

    return title == nullptr ? "Error" : title;
}

void http_problem(
    struct http_answer *answer, unsigned status, const char *detail, json_t *more_take)
{
    json_t *problem = JSON_OBJ(
        J_TEXT("type", "about:blank"),
        J_TEXT("title", title_of(status)),
        J_INT("status", status),
        J_TEXT("detail", detail));

    if (problem != nullptr && more_take != nullptr) {
        (void)json_object_update(problem, more_take);
    }
    json_decref(more_take);
    answer_with(answer, status, "application/problem+json", problem);
}

void http_problemf(struct http_answer *answer, unsigned status, const char *format, ...)
{
    char detail[512];
    va_list args;

    va_start(args, format);
    (void)vsnprintf(detail, sizeof detail, format, args);
    va_end(args);
    http_problem(answer, status, detail, nullptr);
}

static void refuse_route(struct http_answer *answer, const char *path)
{
    http_route_methods(path, answer->allow);
    if (answer->allow[0] != '\0') {
        http_problem(
            answer,
            MHD_HTTP_METHOD_NOT_ALLOWED,
            "this method is not allowed for this path",
            nullptr);
    } else {
        http_problem(answer, MHD_HTTP_NOT_FOUND, "the API has no such path", nullptr);
    }
}

/* --- JSON bodies --- */

json_t *http_json_body(const struct http_request *request, struct http_answer *answer)
{
    const unsigned most = request->needed == ROLE_READ ? 4 * BOUNDED_MESSAGE : BOUNDED_BODY;

    return http_json_body_within(request, answer, memory_limit(most, MEMORY_FOR_REQUEST_BODY));
}

json_t *http_json_body_within(
    const struct http_request *request, struct http_answer *answer, uint64_t budget)
{
    json_error_t error;
    json_t *body = bounded_load(request->body, 0, budget, &error);
    char cause[JSON_ERROR_TEXT_LENGTH];
    char detail[2 * JSON_ERROR_TEXT_LENGTH];

    if (body == nullptr && error.line == 0) {
        http_problemf(
            answer, MHD_HTTP_CONTENT_TOO_LARGE, "the body has %s; send less at a time", error.text);
    } else if (body == nullptr) {
        (void)snprintf(
            detail,
            sizeof detail,
            "the body is not valid JSON: line %d, column %d: %s",
            error.line,
            error.column,
            printable(bytes_of_text(error.text), cause, sizeof cause));
        http_problem(answer, MHD_HTTP_BAD_REQUEST, detail, nullptr);
    }
    return body;
}

/* --- validation of modifying requests --- */

static bool is_in(const char *const names[API_MEMBERS_MAX], const char *name)
{
    for (unsigned i = 0; i < API_MEMBERS_MAX && names[i] != nullptr; i++) {
        if (strcmp(names[i], name) == 0) {
            return true;
        }
    }
    return false;
}

/* Answers with 400. @member is the invalid one, or nullptr if the body is not an object. */
static void refuse_body(
    struct http_answer *answer, const struct http_route *route, const char *member)
{
    char detail[320];
    char shown[48];
    struct strbuf text = strbuf_of(detail, sizeof detail);

    for (unsigned i = 0; i < 2 * API_MEMBERS_MAX; i++) {
        bool is_flag = i >= API_MEMBERS_MAX;
        const char *name = (is_flag ? route->takes.flags : route->takes.texts)[i % API_MEMBERS_MAX];

        if (name != nullptr) {
            strbuf_printf(
                &text,
                "%s \"%s\" (%s)",
                text.n == 0 ? "expected nothing, or a JSON object with" : " and",
                name,
                is_flag ? "true or false" : "a text");
        }
    }
    if (text.n == 0) {
        strbuf_printf(&text, "expected no body");
    }
    if (member != nullptr) {
        (void)printable(bytes_of_text(member), shown, sizeof shown);
        strbuf_printf(&text, "; the member \"%s\" does not fit", shown);
    }
    strbuf_printf(&text, "; nothing is changed");
    http_problem(answer, MHD_HTTP_BAD_REQUEST, detail, nullptr);
}

/* Parses the body into request->object. An empty object is always accepted: many HTTP clients send
 * one for "no parameters". */
static bool read_object(
    struct http_request *request, const struct http_route *route, struct http_answer *answer)
{
    const char *name = nullptr;
    json_t *value = nullptr;

    if (request->body.n == 0) {
        return true;
    }
    request->object = http_json_body(request, answer);
    if (request->object != nullptr && !json_is_object(request->object)) {
        refuse_body(answer, route, nullptr);
    }
    json_object_foreach(request->object, name, value) {
        if (!(json_is_boolean(value) && is_in(route->takes.flags, name)) &&
            !(json_is_string(value) && is_in(route->takes.texts, name))) {
            refuse_body(answer, route, name);
            return false;
        }
    }
    return json_is_object(request->object);
}

/* Checks that a request has only the arguments and body members that @route accepts. Returns false
 * with @answer filled in. The caller frees request->object. */
static bool check_request(
    struct http_request *request, const struct http_route *route, struct http_answer *answer)
{
    return http_check_arguments(request, route, answer) &&
           (strcmp(route->method, "GET") == 0 || route->takes.body_max > 0 ||
            read_object(request, route, answer));
}

/* --- responses --- */

constexpr int BLOCK_SIZE = 64 * 1024;

/* A response body until the caller has read it. The query gate counts its memory meanwhile. A long
 * download, such as a snapshot, is aborted when the token or session of its request ends. */
struct sent_body {
    struct query_gate *gate;
    struct credentials credentials;
    enum role needed;
    char *body;
    size_t n;
};

static void free_body(void *data)
{
    struct sent_body *s = data;

    query_gate_release(s->gate, s->n);
    free(s->body);
    free(s);
}

static ssize_t read_block(void *data, uint64_t at, char *out, size_t max)
{
    const struct sent_body *s = data;
    size_t n = s->n - at < max ? (size_t)(s->n - at) : max;

    if (!role_permits(credentials_role(&s->credentials), s->needed)) {
        return MHD_CONTENT_READER_END_WITH_ERROR;
    }
    memcpy(out, s->body + at, n);
    return (ssize_t)n;
}

/* Takes the body of @answer. Returns nullptr when out of memory. */
static struct MHD_Response *make_response(
    const struct http_request *request, const struct http_answer *answer)
{
    struct sent_body *s = malloc(sizeof *s);
    struct MHD_Response *response = nullptr;

    if (s == nullptr) {
        free(answer->body);
        return nullptr;
    }
    *s = (struct sent_body){
        .gate = request->gate,
        .credentials = request->credentials,
        .needed = request->needed,
        .body = answer->body,
        .n = answer->n > 0 ? answer->n : strlen(answer->body),
    };
    query_gate_hold(s->gate, s->n);
    response =
        request->tokens != nullptr && s->n > BLOCK_SIZE
            ? MHD_create_response_from_callback(s->n, BLOCK_SIZE, read_block, s, free_body)
            : MHD_create_response_from_buffer_with_free_callback_cls(s->n, s->body, free_body, s);
    if (response == nullptr) {
        free_body(s);
    }
    return response;
}

static enum MHD_Result send_stream(struct MHD_Connection *connection, struct http_answer *answer)
{
    browser_add_headers(answer->stream);

    enum MHD_Result r = MHD_queue_response(connection, answer->status, answer->stream);

    MHD_destroy_response(answer->stream);
    return r;
}

static enum MHD_Result send_answer(const struct http_request *request, struct http_answer *answer)
{
    static char no_memory[] = "{\"type\":\"about:blank\",\"title\":\"Internal Server Error\","
                              "\"status\":500,\"detail\":\"out of memory\"}\n";
    bool has_body = answer->body != nullptr;
    struct MHD_Response *response =
        has_body
            ? make_response(request, answer)
            : MHD_create_response_from_buffer(strlen(no_memory), no_memory, MHD_RESPMEM_PERSISTENT);
    char etag[32];

    if (response == nullptr) {
        return MHD_NO;
    }
    (void)MHD_add_response_header(
        response,
        MHD_HTTP_HEADER_CONTENT_TYPE,
        has_body ? answer->type : "application/problem+json");
    browser_add_headers(response);
    if (answer->etag != 0) {
        (void)snprintf(etag, sizeof etag, "\"%llu\"", (unsigned long long)answer->etag);
        (void)MHD_add_response_header(response, MHD_HTTP_HEADER_ETAG, etag);
    }
    if (answer->allow[0] != '\0') {
        (void)MHD_add_response_header(response, MHD_HTTP_HEADER_ALLOW, answer->allow);
    }
    if (answer->cookie[0] != '\0') {
        (void)MHD_add_response_header(response, MHD_HTTP_HEADER_SET_COOKIE, answer->cookie);
    }
    if (has_body && answer->status == MHD_HTTP_UNAUTHORIZED) {
        (void)MHD_add_response_header(
            response, MHD_HTTP_HEADER_WWW_AUTHENTICATE, "Bearer realm=\"leasehold\"");
    }
    if (has_body && answer->status == MHD_HTTP_TOO_MANY_REQUESTS) {
        (void)MHD_add_response_header(response, MHD_HTTP_HEADER_RETRY_AFTER, "60");
    }

    enum MHD_Result r = MHD_queue_response(
        request->connection, has_body ? answer->status : MHD_HTTP_INTERNAL_SERVER_ERROR, response);

    MHD_destroy_response(response);
    return r;
}

/* --- authentication --- */

static void protect_connection(struct http *h, struct MHD_Connection *connection, bool is_known)
{
    const union MHD_ConnectionInfo *info =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT);

    if (info != nullptr && info->socket_context != nullptr) {
        connections_protect(&h->connections, info->socket_context, is_known);
    }
}

const char *http_check_origin(struct MHD_Connection *connection, bool is_change)
{
    if (!browser_is_same_origin(
            header_of(connection, "Host"),
            header_of(connection, "Origin"),
            header_of(connection, "Sec-Fetch-Site"))) {
        return "a session is for this node's own page, and this request has another Origin; a "
               "reverse proxy must serve HTTPS, and pass on the browser's Host header";
    }
    if (is_change &&
        !browser_is_guarded_type(header_of(connection, MHD_HTTP_HEADER_CONTENT_TYPE))) {
        return "a session is for this node's own page, whose changes have Content-Type: "
               "application/json";
    }
    return nullptr;
}

static bool is_kea(const struct incoming *in)
{
    return in->route != nullptr && in->route->takes.is_kea;
}

static void check_token(struct http *h, struct MHD_Connection *connection, struct incoming *in)
{
    const char *shown = header_of(connection, MHD_HTTP_HEADER_AUTHORIZATION);
    char bearer[KEA_HTTP_BEARER_MAX];
    struct token_identity identity;

    shown = is_kea(in) ? kea_http_as_bearer(shown, bearer) : shown;
    in->access = tokens_check(h->tokens, shown, in->from, monotonic_ms(), &identity);
    if (in->access == 0) {
        in->credentials.token = tokens_ref(h->tokens, shown);
        in->grant.role = identity.role;
        (void)snprintf(in->grant.author, sizeof in->grant.author, "token %s", identity.name);
    }
}

/* Authenticates the request by its headers, before any of the body is stored. */
static void authenticate(
    struct http *h, struct MHD_Connection *connection, const char *method, struct incoming *in)
{
    const char *secret = MHD_lookup_connection_value(connection, MHD_COOKIE_KIND, h->cookie);
    bool is_change = strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0;
    /* Another scheme is meant for a proxy that asks for a password of its own. */
    bool has_token = tokens_bearer(header_of(connection, MHD_HTTP_HEADER_AUTHORIZATION)) != nullptr;

    in->from = source_address(connection, h->https);
    if (h->tokens == nullptr) {
        in->credentials.is_local_reader = !is_peer_admin(connection);
        in->grant.role = credentials_role(&in->credentials);
        if (!browser_is_ours(header_of(connection, "Host"), header_of(connection, "Origin"))) {
            in->foreign = "a page of another site may not send requests to this node";
        }
    } else if (secret == nullptr || is_kea(in) || has_token) {
        check_token(h, connection, in);
    } else {
        /* A bad cookie is no failed attempt: open tabs send a stale one after each restart. */
        in->credentials =
            sessions_credentials(h->sessions, secret, header_of(connection, SESSION_KEY_HEADER));
        /* A sign-in by password must not wait for a provider that hangs. */
        if (in->route != nullptr && in->route->role != ROLE_NONE) {
            provider_session_confirm(&in->credentials, h->oidc, in->from);
        }
        in->access = sessions_find(&in->credentials, moment_now(), &in->grant) ? 0 : TOKENS_UNKNOWN;
        in->foreign = http_check_origin(connection, is_change);
    }
    if (in->access == 0) {
        protect_connection(h, connection, true);
    }
}

static bool is_authorized(const struct incoming *in)
{
    bool is_for_all = in->route != nullptr && in->route->role == ROLE_NONE;

    return in->foreign == nullptr &&
           (is_for_all || (in->access == 0 && (in->route == nullptr ||
                                               role_permits(in->grant.role, in->route->role))));
}

static void refuse_access(struct http_answer *answer, const struct incoming *in)
{
    bool is_session = in->credentials.sessions != nullptr;

    if (in->foreign != nullptr) {
        http_problem(answer, MHD_HTTP_FORBIDDEN, in->foreign, nullptr);
    } else if (in->access == TOKENS_TOO_MANY) {
        http_problem(answer, MHD_HTTP_TOO_MANY_REQUESTS, HTTP_TOO_MANY_GUESSES, nullptr);
    } else if (in->access == TOKENS_EXPIRED) {
        http_problem(answer, MHD_HTTP_UNAUTHORIZED, HTTP_TOKEN_EXPIRED, nullptr);
    } else if (in->access != 0 && is_session) {
        http_problem(
            answer, MHD_HTTP_UNAUTHORIZED, "the session has ended; sign in again", nullptr);
    } else if (in->access != 0 && is_kea(in)) {
        http_problem(answer, MHD_HTTP_UNAUTHORIZED, KEA_HTTP_NO_TOKEN, nullptr);
    } else if (in->access != 0) {
        http_problem(
            answer,
            MHD_HTTP_UNAUTHORIZED,
            "expected a header \"Authorization: Bearer TOKEN\" with a token that is known here",
            nullptr);
    } else if (in->credentials.is_local_reader) {
        http_problem(
            answer,
            MHD_HTTP_FORBIDDEN,
            "on the socket your user has the role read; run this as root, such as with sudo",
            nullptr);
    } else {
        http_problemf(
            answer,
            MHD_HTTP_FORBIDDEN,
            "this needs the role %s; the %s has the role %s",
            in->route->role == ROLE_PREFIX    ? "admin or prefix"
            : in->route->role == ROLE_METRICS ? "read or metrics"
                                              : role_name(in->route->role),
            is_session ? "session" : "token",
            role_name(in->grant.role));
    }
}

/* Checks the token or session again: it may have expired, or lost its role, since the headers
 * arrived. */
static void check_again(struct incoming *in)
{
    if (in->access == 0) {
        in->grant.role = credentials_role(&in->credentials);
        in->access = in->grant.role == ROLE_NONE ? TOKENS_UNKNOWN : 0;
    }
}

/* Replaces the result of a read with an error if the credentials expired while the query ran, which
 * can take seconds. The result of a change is always sent. */
static void withhold_if_ended(struct incoming *in, struct http_answer *answer)
{
    if (answer->stream != nullptr || answer->is_of_change ||
        (in->route->role != ROLE_READ && strcmp(in->route->method, "GET") != 0)) {
        return;
    }
    check_again(in);
    if (!is_authorized(in)) {
        http_answer_deinit(answer);
        *answer = (struct http_answer){};
        refuse_access(answer, in);
    }
}

static size_t body_max(const struct http_route *route)
{
    bool is_change = strcmp(route->method, "GET") != 0;
    size_t max = route->takes.body_max > 0 || !is_change ? route->takes.body_max : API_CHANGE_MAX;

    return memory_limit((unsigned)max, MEMORY_FOR_REQUEST_BODY);
}

static enum MHD_Result answer_request(
    struct http *h, struct MHD_Connection *connection, struct incoming *in, const char *path)
{
    check_again(in);
    present_mark();

    struct http_request request = {
        .connection = connection,
        .calls = h->calls,
        .database = h->database,
        .gate = h->gate,
        .pools = h->pools,
        .leases = h->leases,
        .sql_process = &h->sql_process,
        .tokens = h->tokens,
        .sessions = h->sessions,
        .oidc = h->oidc,
        .https = h->https,
        .cookie = h->cookie,
        .node = h->node,
        .started_ms = h->started_ms,
        .from = in->from,
        .credentials = in->credentials,
        .role = in->grant.role,
        .needed = in->route == nullptr ? ROLE_NONE : in->route->role,
        .author = in->grant.author[0] == '\0' ? nullptr : in->grant.author,
        .body = bytes_of(in->body == nullptr ? "" : in->body, in->n),
        .change = &(struct http_change){},
    };
    struct http_answer answer = { .status = MHD_HTTP_INTERNAL_SERVER_ERROR };

    if (!is_authorized(in)) {
        refuse_access(&answer, in);
    } else if (in->route == nullptr) {
        refuse_route(&answer, path);
    } else if (in->is_too_long) {
        http_problemf(
            &answer,
            MHD_HTTP_CONTENT_TOO_LARGE,
            "the body is longer than this path takes: at most %zu bytes",
            body_max(in->route));
    } else if (in->is_crowded_out) {
        http_problem(
            &answer,
            MHD_HTTP_SERVICE_UNAVAILABLE,
            "other large requests take the memory of this node; try again, or use another node",
            nullptr);
    } else {
        (void)http_match(in->route->path, path, request.captures);
        if (check_request(&request, in->route, &answer)) {
            h->dispatch(in->route, &request, &answer);
        }
        json_decref(request.object);
        withhold_if_ended(in, &answer);
    }
    if (is_kea(in)) {
        kea_http_translate_problem(&answer);
    }
    http_answer_seal(&answer);
    return answer.stream != nullptr ? send_stream(connection, &answer)
                                    : send_answer(&request, &answer);
}

/* --- libmicrohttpd's callbacks --- */

/* Lets the role `read` fill an eighth of the memory with the longest bodies that it may send, and
 * not one for each connection. Small bodies and the routes of other roles never wait for it. */
static void admit_large_body(struct incoming *in)
{
    const unsigned most =
        memory_limit(QUERY_GATE_WAITING_MAX * SETTINGS_MAX, MEMORY_FOR_LARGE_BODIES) / SETTINGS_MAX;

    in->is_large = atomic_fetch_add(&n_large_bodies, 1) < most;
    in->is_crowded_out = !in->is_large;
    if (in->is_crowded_out) {
        atomic_fetch_sub(&n_large_bodies, 1);
    }
}

/* Appends a chunk of the body. Returns false when out of memory. */
static bool add_body(struct incoming *in, const char *piece, size_t n)
{
    if (in->route == nullptr || !is_authorized(in) || in->is_too_long ||
        n > body_max(in->route) - in->n) {
        in->is_too_long = true; /* discard the rest, then send the error */
        return true;
    }
    if (in->route->role == ROLE_READ && in->n + n > API_CHANGE_MAX && !in->is_large &&
        !in->is_crowded_out) {
        admit_large_body(in);
    }
    if (in->is_crowded_out) {
        return true;
    }

    char *body = realloc(in->body, in->n + n + 1);

    if (body == nullptr) {
        return false;
    }
    memcpy(body + in->n, piece, n);
    in->n += n;
    body[in->n] = '\0';
    in->body = body;
    return true;
}

/* NOLINTNEXTLINE(readability-function-size): the signature is the library's */
static enum MHD_Result on_request(
    void *data,
    struct MHD_Connection *connection,
    const char *path,
    const char *method,
    const char *,
    const char *piece,
    size_t *piece_n,
    void **request_data)
{
    struct incoming *in = *request_data;

    if (in == nullptr) {
        priority_set_background();
        in = calloc(1, sizeof *in);
        if (in == nullptr) {
            return MHD_NO;
        }
        in->route = http_route_find(method, path);
        authenticate(data, connection, method, in);
        *request_data = in;
        return MHD_YES;
    }
    if (*piece_n > 0) {
        bool is_sound = add_body(in, piece, *piece_n);

        *piece_n = 0;
        return is_sound ? MHD_YES : MHD_NO;
    }
    return answer_request(data, connection, in, path);
}

static void on_completed(
    void *data,
    struct MHD_Connection *connection,
    void **request_data,
    enum MHD_RequestTerminationCode)
{
    struct incoming *in = *request_data;
    struct http *h = data;

    if (h->tokens == nullptr) {
        protect_connection(h, connection, false);
    }
    if (in != nullptr) {
        free(in->body);
        atomic_fetch_sub(&n_large_bodies, in->is_large);
        free(in);
        *request_data = nullptr;
    }
}

static void on_connection(
    void *data,
    struct MHD_Connection *connection,
    void **socket_context,
    enum MHD_ConnectionNotificationCode what)
{
    const int fd = socket_of(connection);
    struct http *h = data;

    if (what == MHD_CONNECTION_NOTIFY_STARTED) {
        if (h->tokens != nullptr) { /* the connection's thread inherits it, for the TLS handshake */
            priority_set_background();
        }
        plain_http_watch(connection);
        *socket_context = fd < 0 ? nullptr : connections_add(&h->connections, fd);
    } else if (*socket_context != nullptr) {
        connections_remove(&h->connections, *socket_context);
    }
}

static struct MHD_Daemon *start(struct http *h, const struct http_options *o)
{
    const struct MHD_OptionItem tls[] = {
        { MHD_OPTION_HTTPS_CERT_CALLBACK2, 0, (void *)(uintptr_t)certificate_retrieve                         },
        { MHD_OPTION_HTTPS_PRIORITIES,
         0,                                   (void *)(uintptr_t)"NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2" },
        { MHD_OPTION_END,                  0, nullptr                                                         },
    };
    const struct MHD_OptionItem none[] = {
        { MHD_OPTION_END, 0, nullptr }
    };
    unsigned flags = MHD_USE_INTERNAL_POLLING_THREAD | MHD_USE_THREAD_PER_CONNECTION | MHD_USE_POLL;

    return MHD_start_daemon(
        flags | (o->has_tls ? MHD_USE_TLS : 0),
        0,
        nullptr,
        nullptr,
        on_request,
        h,
        MHD_OPTION_LISTEN_SOCKET,
        o->listen_fd_take,
        MHD_OPTION_NOTIFY_COMPLETED,
        on_completed,
        h,
        MHD_OPTION_NOTIFY_CONNECTION,
        on_connection,
        h,
        MHD_OPTION_CONNECTION_LIMIT,
        (unsigned)CONNECTIONS_MAX,
        MHD_OPTION_CONNECTION_TIMEOUT,
        (unsigned)HTTP_IDLE_S,
        MHD_OPTION_ARRAY,
        o->has_tls ? tls : none,
        MHD_OPTION_END);
}

static void call_handler(
    const struct http_route *route, const struct http_request *request, struct http_answer *answer)
{
    route->handle(request, answer);
}

int http_new(struct http **ret_http, const struct http_options *options)
{
    struct http *h = calloc(1, sizeof *h);

    if (h == nullptr) {
        (void)close(options->listen_fd_take);
        return ERR_NOMEM;
    }
    h->calls = options->calls;
    h->database = options->database;
    h->gate = options->gate;
    h->pools = options->pools;
    h->leases = options->leases;
    h->sql_process = options->sql_process;
    h->tokens = options->tokens;
    h->sessions = options->sessions;
    h->oidc = options->oidc;
    h->https = options->https;
    h->node = options->node;
    h->dispatch = options->dispatch == nullptr ? call_handler : options->dispatch;
    h->started_ms = monotonic_ms();
    /* Include the node ID, because browsers share cookies between all ports of a host. */
    (void)snprintf(h->cookie, sizeof h->cookie, "__Host-leasehold-%u", options->node);
    if (connections_init(&h->connections) != 0) {
        (void)close(options->listen_fd_take);
        free(h);
        return ERR_NOMEM;
    }
    h->daemon = start(h, options);
    if (h->daemon == nullptr) {
        (void)close(options->listen_fd_take);
        connections_deinit(&h->connections);
        free(h);
        return ERR_IO;
    }
    *ret_http = h;
    return 0;
}

struct http *http_free(struct http *h)
{
    if (h != nullptr) {
        MHD_stop_daemon(h->daemon);
        connections_deinit(&h->connections);
        free(h);
    }
    return nullptr;
}
