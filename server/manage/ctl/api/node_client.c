#include "server/manage/ctl/api/node_client.h"

#include <curl/curl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/monotonic.h"
#include "base/own.h"
#include "base/strbuf.h"
#include "server/manage/admin/common/undo.h"
#include "server/manage/ctl/output/escape.h"
#include "server/manage/ctl/output/json_out.h"
#include "server/services/json/member.h"
#include "server/services/outbound/secret.h"

constexpr int ACCEPT_MAX = 512;
constexpr int ANSWER_MAX = 256 * 1024 * 1024;
constexpr int URL_SIZE = 8192;
constexpr int CONNECT_TIMEOUT_S = 5;
constexpr int ANSWER_TIMEOUT_S = 30;
/* Some take far longer, and are awaited as long as the node answers other requests. */
constexpr int LONG_TIMEOUT_S = 15 * 60;
constexpr int PROBE_AFTER_MS = 15000;
constexpr int PROBE_TIMEOUT_S = 15;
constexpr int TOKEN_HEADER_MAX = sizeof "Bearer " + SECRET_TEXT_MAX;

/* Global, because the process runs only one command. */
static struct {
    const char *token_file, *ca;
} credentials;

void node_set_credentials(const char *token_file, const char *ca)
{
    credentials.token_file = token_file;
    credentials.ca = ca;
}

bool node_is_url(const char *socket)
{
    return strncmp(socket, "https://", 8) == 0 && socket[8] != '\0' && socket[8] != '/';
}

struct text {
    char *at;
    size_t n;
};

static struct curl_slist *add_header(
    struct curl_slist *headers, const char *name, const char *value)
{
    char line[400];

    if (value == nullptr) {
        return headers;
    }
    (void)snprintf(line, sizeof line, "%s: %s", name, value);
    line[strcspn(line, "\r\n")] = '\0'; /* a file's name can have these, and a header cannot */
    return curl_slist_append(headers, line);
}

/* Writes the Authorization value from the first line of the token file to @out, or "" without a
 * file. Returns false after printing an error. */
static bool read_token(char *out, size_t size)
{
    CLEANUP(secret_wipe) struct secret token;

    out[0] = '\0';
    if (credentials.token_file == nullptr) {
        return true;
    }

    const char *error = secret_read_any(credentials.token_file, &token);

    if (error != nullptr) {
        (void)ctl_fail(0, "%s: %s", credentials.token_file, error);
        return false;
    }
    (void)snprintf(out, size, "Bearer %s", token.text);
    return true;
}

static struct curl_slist *headers_of(const struct node_request *request, const char *token)
{
    struct curl_slist *headers = add_header(nullptr, "Content-Type", request->type);

    headers = add_header(headers, "Authorization", token[0] == '\0' ? nullptr : token);
    headers = add_header(headers, API_FILE_HEADER, request->file);
    return add_header(headers, "If-Match", request->if_match);
}

/* Writes the URL of @request. Returns false when out of memory, or if it does not fit. */
static bool make_url(const struct node_request *request, char out[URL_SIZE])
{
    struct strbuf url = strbuf_of(out, URL_SIZE);
    const char *rest = request->route->path;
    const char *base = node_is_url(request->socket) ? request->socket : "http://localhost";
    const int n_base = (int)strlen(base);

    strbuf_printf(&url, "%.*s", base[n_base - 1] == '/' ? n_base - 1 : n_base, base);
    for (unsigned i = 0; strchr(rest, '{') != nullptr; i++) {
        require(i < NODE_VALUES_MAX && request->values[i] != nullptr);

        char *value = curl_easy_escape(nullptr, request->values[i], 0);

        if (value == nullptr) {
            return false;
        }
        strbuf_printf(&url, "%.*s%s", (int)strcspn(rest, "{"), rest, value);
        curl_free(value);
        rest += strcspn(rest, "}") + 1;
    }
    strbuf_printf(&url, "%s", rest);

    const bool has_query = request->query != nullptr && request->query[0] != '\0';
    char accept[ACCEPT_MAX] = "";

    if (has_query) {
        strbuf_printf(&url, "?%s", request->query);
    }
    if (request->accept != nullptr) {
        url.overrun |= !url_add_parameter(accept, sizeof accept, "accept", request->accept);
        strbuf_printf(&url, "%c%s", has_query ? '&' : '?', accept);
    }
    return !url.overrun;
}

/* Sets the URL, and either the Unix socket or the TLS options. */
static void set_destination(CURL *curl, const struct node_request *request, const char *url)
{
    (void)curl_easy_setopt(curl, CURLOPT_URL, url);
    if (!node_is_url(request->socket)) {
        (void)curl_easy_setopt(curl, CURLOPT_UNIX_SOCKET_PATH, request->socket);
        return;
    }
    (void)curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "https");
    (void)curl_easy_setopt(curl, CURLOPT_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_2);
    if (credentials.ca != nullptr) {
        (void)curl_easy_setopt(curl, CURLOPT_CAINFO, credentials.ca);
    }
}

/* One request and what came of it. */
struct transfer {
    const struct node_request *request;
    const char *token;
    long timeout_s;
    int64_t probe_at_ms;
    bool is_sent, is_slow;
    bool is_taken; /* the request's take() has got a piece */
    CURL *curl;
    long status;
    struct text text;
};

/* Returning less than was given makes curl abort the transfer. */
static size_t on_data(char *data, size_t size, size_t n, void *user)
{
    struct transfer *t = user;
    struct text *text = &t->text;
    const size_t more = size * n;

    (void)curl_easy_getinfo(t->curl, CURLINFO_RESPONSE_CODE, &t->status);
    if (t->request->take != nullptr && t->status == 200) {
        t->is_taken = true;
        return t->request->take(t->request->data, bytes_of(data, more)) ? more : 0;
    }

    char *grown = more > ANSWER_MAX - text->n ? nullptr : realloc(text->at, text->n + more + 1);

    if (grown == nullptr) {
        return 0;
    }
    memcpy(grown + text->n, data, more);
    text->at = grown;
    text->n += more;
    return more;
}

static bool is_change(const struct node_request *request)
{
    return strcmp(request->route->method, "GET") != 0 && request->route != REQUEST(sql) &&
           request->route != REQUEST(check_settings);
}

/* A node restores a backup on trial before it sends it, and an SQL export may take a minute. */
static bool may_take_long(const struct node_request *request)
{
    return is_change(request) || request->wants_bytes || request->take != nullptr;
}

static CURLcode perform(struct transfer *t);

/* Tells a busy node from one that hangs or is gone, by a second request. Nonzero gives up. */
static int on_progress(void *user, curl_off_t, curl_off_t got, curl_off_t, curl_off_t)
{
    struct transfer *t = user;
    const struct node_request health = { .socket = t->request->socket, .route = REQUEST(healthz) };
    struct transfer probe = { .request = &health, .token = t->token, .timeout_s = PROBE_TIMEOUT_S };

    if (got > 0 || monotonic_ms() < t->probe_at_ms) {
        return 0;
    }

    const bool is_alive = perform(&probe) == CURLE_OK;

    free(probe.text.at);
    if (is_alive && !t->is_slow && !t->request->is_quiet) {
        (void)ctl_fail(0, "the node is still working on it");
    }
    t->is_slow = true;
    t->probe_at_ms = monotonic_ms() + PROBE_AFTER_MS;
    return !is_alive;
}

static CURLcode perform(struct transfer *t)
{
    const struct node_request *request = t->request;
    long n_sent = 0;
    char url[URL_SIZE];

    if (!make_url(request, url)) {
        return CURLE_URL_MALFORMAT;
    }

    CURL *curl = curl_easy_init();
    struct curl_slist *headers = headers_of(request, t->token);

    if (curl == nullptr) {
        curl_slist_free_all(headers);
        return CURLE_OUT_OF_MEMORY;
    }
    t->curl = curl;
    set_destination(curl, request, url);
    (void)curl_easy_setopt(curl, CURLOPT_PROXY, "");
    (void)curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request->route->method);
    (void)curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, (long)CONNECT_TIMEOUT_S);
    (void)curl_easy_setopt(curl, CURLOPT_TIMEOUT, t->timeout_s);
    (void)curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    (void)curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_data);
    (void)curl_easy_setopt(curl, CURLOPT_WRITEDATA, t);
    (void)curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
    if (may_take_long(request)) {
        t->probe_at_ms = monotonic_ms() + PROBE_AFTER_MS;
        (void)curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, on_progress);
        (void)curl_easy_setopt(curl, CURLOPT_XFERINFODATA, t);
        (void)curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
    }
    if (request->body.n > 0) {
        (void)curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE, (long)request->body.n);
        (void)curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request->body.at);
    }

    CURLcode r = curl_easy_perform(curl);

    (void)curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &t->status);
    (void)curl_easy_getinfo(curl, CURLINFO_REQUEST_SIZE, &n_sent);
    t->is_sent = n_sent > 0;
    curl_easy_cleanup(curl);
    curl_slist_free_all(headers);
    return r;
}

void node_print_places(const json_t *list, const char *file, const char *kind)
{
    size_t i = 0;
    json_t *p = nullptr;

    json_array_foreach(list, i, p) {
        const char *text = json_string_value(json_object_get(p, "text"));
        long long line = json_integer_value(json_object_get(p, "line"));
        long long column = json_integer_value(json_object_get(p, "column"));
        char prefix[600];

        if (file[0] == '\0' || line == 0) { /* a generated body, or no place in the file */
            (void)snprintf(prefix, sizeof prefix, "leasehold: %s", kind);
        } else {
            (void)snprintf(prefix, sizeof prefix, "%.500s:%lld:%lld: %s", file, line, column, kind);
        }
        escape_print_error(prefix, text == nullptr ? "" : text);
    }
}

static bool is_harm(const json_t *body, const json_t *warning)
{
    const json_t *harms = json_object_get(body, "harms");

    for (size_t i = 0; i < json_array_size(harms); i++) {
        if (json_equal(json_array_get(harms, i), warning)) {
            return true;
        }
    }
    return false;
}

/* Leaves out the first @n_told harms. */
static void print_judgement(const json_t *body, size_t n_told)
{
    const json_t *harms = json_object_get(body, "harms");
    const json_t *warnings = json_object_get(body, "warnings");

    for (size_t i = n_told; i < json_array_size(harms); i++) {
        escape_print_error("leasehold: harmful: ", member_text(json_array_get(harms, i), "text"));
    }
    for (size_t i = 0; i < json_array_size(warnings); i++) {
        const json_t *warning = json_array_get(warnings, i);

        if (!is_harm(body, warning)) {
            escape_print_error("leasehold: warning: ", member_text(warning, "text"));
        }
    }
}

void node_print_warnings(const json_t *body)
{
    print_judgement(body, 0);
}

bool node_finds_harm(const json_t *body)
{
    return json_array_size(json_object_get(body, "harms")) > 0;
}

static void print_way_out(const json_t *harms)
{
    char text[ACCEPT_MAX];
    struct strbuf kinds = strbuf_of(text, sizeof text);

    for (size_t i = 0; i < json_array_size(harms); i++) {
        const char *kind = member_text(json_array_get(harms, i), "kind");

        if (strstr(text, kind) == nullptr) {
            strbuf_separate(&kinds, ",");
            strbuf_printf(&kinds, "%s", kind);
        }
    }
    escape_print_error("leasehold: if that is what you want, add --force, or --accept ", text);
}

/* Prints the node's error response, and returns the matching exit code. */
static int refuse(const struct node_response *answer, const char *file)
{
    const char *detail = json_string_value(json_object_get(answer->body, "detail"));
    bool is_minority = json_is_false(json_object_get(answer->body, "majority"));
    char status[64];

    if (file != nullptr) {
        node_print_places(json_object_get(answer->body, "problems"), file, "");
    }
    (void)snprintf(status, sizeof status, "the node answered with status %ld", answer->status);
    escape_print_error("leasehold: ", detail == nullptr ? status : detail);
    print_judgement(answer->body, 1); /* the detail has the first harm */
    if (node_finds_harm(answer->body)) {
        print_way_out(json_object_get(answer->body, "harms"));
    }
    if (undo_number(answer->body) != 0) {
        (void)ctl_fail(
            0, "to take back what is done: leasehold undo %" PRIu64, undo_number(answer->body));
    }
    return is_minority ? CTL_NO_MAJORITY : CTL_REFUSED;
}

static int fail_unanswered(const struct transfer *t, CURLcode r)
{
    const struct node_request *request = t->request;

    if (t->is_sent && is_change(request)) {
        return ctl_fail(
            CTL_UNREACHABLE,
            "the request was sent to %s, but no result came: %s; a change may have taken effect, "
            "so check before you try again",
            request->socket,
            r == CURLE_ABORTED_BY_CALLBACK ? "the node has stopped answering"
                                           : curl_easy_strerror(r));
    }
    return node_is_url(request->socket)
               ? ctl_fail(
                     CTL_UNREACHABLE,
                     "no node answers on %s: %s; is api: https of its node.yaml set, and does "
                     "--ca have the certificate of who signed its own?",
                     request->socket,
                     curl_easy_strerror(r))
               : ctl_fail(
                     CTL_UNREACHABLE,
                     "no node answers on %s: %s; is it running, and are you in the group "
                     "leasehold?",
                     request->socket,
                     curl_easy_strerror(r));
}

static bool is_success(const struct node_response *answer)
{
    return answer->status >= 200 && answer->status <= 299 &&
           (answer->body != nullptr || answer->bytes != nullptr);
}

static void print_part(const struct node_request *request, json_t *problem)
{
    if (request->prints_part && json_object_get(problem, "undo") != nullptr) {
        (void)ctl_print_json(json_incref(problem));
    }
}

int node_call(
    const struct node_request *request, const char *file, struct node_response *ret_answer)
{
    char token[TOKEN_HEADER_MAX] = "";
    struct transfer t = { .request = request,
                          .token = token,
                          .timeout_s = may_take_long(request) ? LONG_TIMEOUT_S : ANSWER_TIMEOUT_S };

    if (node_is_url(request->socket) && !read_token(token, sizeof token)) {
        return CTL_USAGE;
    }

    const CURLcode r = perform(&t);
    const struct text text = t.text;
    struct node_response answer = { .status = t.status };
    bool is_raw = request->wants_bytes && answer.status == 200;

    if (t.is_taken) {
        *ret_answer = answer;
        return CTL_DONE;
    }
    if (r == CURLE_OK && text.n > 0 && !is_raw) {
        answer.body = json_loadb(text.at, text.n, 0, nullptr);
    }
    if (is_raw) {
        answer.bytes = text.at;
        answer.n_bytes = text.n;
    } else {
        free(text.at);
    }
    if (r != CURLE_OK) {
        node_response_deinit(&answer);
        return request->is_quiet ? CTL_UNREACHABLE : fail_unanswered(&t, r);
    }
    answer.is_missing = request->may_be_missing && answer.status == 404;
    answer.is_busy = request->may_be_busy && answer.status == 503;
    answer.is_invalid = request->may_be_invalid && answer.status == 400;
    answer.is_conflict = request->may_conflict && answer.status == 409;
    if (!answer.is_missing && !answer.is_busy && !answer.is_invalid && !answer.is_conflict &&
        !is_success(&answer)) {
        int exit = request->is_quiet ? CTL_REFUSED : refuse(&answer, file);

        print_part(request, answer.body);
        node_response_deinit(&answer);
        return exit;
    }
    *ret_answer = answer;
    return CTL_DONE;
}

void node_response_deinit(struct node_response *answer)
{
    json_decref(answer->body);
    answer->body = nullptr;
    free(answer->bytes);
    answer->bytes = nullptr;
}

int ctl_send(
    const struct ctl_line *line,
    const struct node_request *request,
    const json_t *body,
    struct node_response *ret_answer)
{
    char *text = body == nullptr ? nullptr : json_dumps(body, JSON_COMPACT);
    struct node_request whole = *request;
    char query[sizeof "force=yes&old-device-gone=yes&edit-settings=yes"];
    int exit = 0;

    if (body != nullptr && text == nullptr) {
        (void)ctl_fail(0, "out of memory");
        return CTL_REFUSED;
    }
    whole.socket = ctl_socket(line);
    if (strcmp(request->route->method, "GET") != 0) {
        whole.accept = line->values[CTL_OPTION_ACCEPT];
    }
    if (line->values[CTL_OPTION_EDIT_SETTINGS] != nullptr && request->query == nullptr &&
        strcmp(request->route->method, "GET") != 0) {
        whole.query = "edit-settings=yes";
    }
    if (line->values[CTL_OPTION_FORCE] != nullptr &&
        (request->route == REQUEST(put_reservation) ||
         request->route == REQUEST(delete_reservation) ||
         request->route == REQUEST(add_reservation) || request->route == REQUEST(put_block))) {
        (void)snprintf(
            query,
            sizeof query,
            "force=yes%s%s",
            whole.query == nullptr ? "" : "&",
            whole.query == nullptr ? "" : whole.query);
        whole.query = query;
    }
    if (text != nullptr) {
        whole.body = bytes_of_text(text);
        whole.type = "application/json";
    }
    exit = node_call(&whole, "", ret_answer);
    free(text);
    return exit;
}

int ctl_call(
    const struct ctl_line *line,
    const struct ctl_request *route,
    const char *value,
    const json_t *body,
    struct node_response *ret_answer)
{
    const struct node_request request = { .route = route, .values = { value } };

    return ctl_send(line, &request, body, ret_answer);
}

bool url_add_parameter(char *query, size_t size, const char *key, const char *value)
{
    char *escaped_key = curl_easy_escape(nullptr, key, 0);
    char *escaped = curl_easy_escape(nullptr, value, 0);
    size_t n = strlen(query);
    int added =
        escaped == nullptr || escaped_key == nullptr
            ? -1
            : snprintf(query + n, size - n, "%s%s=%s", n == 0 ? "" : "&", escaped_key, escaped);

    curl_free(escaped);
    curl_free(escaped_key);
    return added >= 0 && (size_t)added < size - n;
}

int node_query_sql(const char *socket, struct bytes body, struct node_response *ret_answer)
{
    const struct node_request request = {
        .socket = socket, .route = REQUEST(sql), .body = body, .type = "application/json"
    };

    return node_call(&request, nullptr, ret_answer);
}

int node_get_status(const char *socket, enum node_errors errors, struct node_response *ret_answer)
{
    const struct node_request request = { .socket = socket,
                                          .route = REQUEST(get_status),
                                          .is_quiet = errors == NODE_QUIET };

    return node_call(&request, nullptr, ret_answer);
}
