#include "server/services/outbound/http.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/monotonic.h"
#include "server/config/url.h"
#include "server/services/json/bounded.h"
#include "server/services/outbound/explanation.h"
#include "server/services/outbound/own_network.h"
#include "server/services/outbound/secret.h"
#include "server/services/outbound/transfer.h"

constexpr int DIRECT_PART = 3; /* of a call's time, to connect without the proxy */

/* A call in progress. */
struct session {
    const struct http_call *call;
    struct http_reply *reply;
    struct url url;
    CURL *curl;
    int64_t deadline_ms; /* monotonic */
    bool skips_proxy;    /* this attempt connects only within the node's own networks */
    bool is_nearby;      /* the server has an address there */
    bool has_requested;  /* an attempt has begun to send the request */
};

void http_client_deinit(struct http_client *client)
{
    curl_easy_cleanup(client->curl);
    client->curl = nullptr;
}

void http_reply_deinit(struct http_reply *reply)
{
    free(reply->body);
    free(reply->location);
    json_decref(reply->json);
    *reply = (struct http_reply){ .status = 0 };
}

void http_add_encoded(struct strbuf *out, const char *value)
{
    char *encoded = curl_easy_escape(nullptr, value, 0);

    strbuf_printf(out, "%s", encoded == nullptr ? "" : encoded);
    out->overrun = out->overrun || encoded == nullptr;
    curl_free(encoded);
}

/* --- errors --- */

/* Returns a failure with @status, and with @explanation after masking its secrets. */
static struct outbound_result explained(
    const struct http_call *call, enum outbound_outcome outcome, long status, char *explanation)
{
    struct outbound_result result = outbound_failure(outcome, "HTTP status %ld", status);

    secret_mask(explanation, call->password);
    secret_mask(explanation, call->token);
    for (unsigned i = 0; i < HTTP_CALL_SECRETS; i++) {
        secret_mask(explanation, call->secrets[i]);
    }
    secret_mask_url(explanation, call->url);
    outbound_explain(&result, ": ", explanation);
    return result;
}

struct outbound_result http_call_failure(
    const struct http_call *call, const struct http_reply *reply, enum outbound_outcome outcome)
{
    char explanation[EXPLANATION_MAX];

    explanation_find(reply->body == nullptr ? "" : reply->body, reply->json, explanation);
    return explained(call, outcome, reply->status, explanation);
}

/* Returns the value of the response's header @name, or "". */
static const char *header_of(const struct session *s, const char *name)
{
    struct curl_header *header = nullptr;

    return curl_easy_header(s->curl, name, 0, CURLH_HEADER, -1, &header) == CURLHE_OK
               ? header->value
               : "";
}

/* Names only the scheme and the host of the new location, because its path may be a secret. */
static struct outbound_result redirect_failure(const struct session *s)
{
    struct outbound_result result = outbound_failure(
        OUTBOUND_REFUSED, "HTTP status %ld: redirects are not followed", s->reply->status);
    struct url to;

    if (url_split(header_of(s, "Location"), &to)) {
        outbound_explain(&result, "; this one leads to ", url_text(to.scheme));
        outbound_explain(&result, "://", url_text(to.host));
    }
    return result;
}

static enum outbound_outcome outcome_of(long status)
{
    /* A gateway has passed the request on, and has given up waiting (RFC 9110, 15.6.5). */
    if (status == 504) {
        return OUTBOUND_UNCONFIRMED;
    }
    return status == 408 || status == 429 || status >= 500 ? OUTBOUND_RETRY : OUTBOUND_REFUSED;
}

static struct outbound_result status_failure(const struct session *s)
{
    long status = s->reply->status;
    char challenge[EXPLANATION_MAX];
    curl_off_t seconds = 0;

    /* What is wrong with a bearer token may be in this header alone (RFC 6750, 3). */
    (void)snprintf(challenge, sizeof challenge, "%s", header_of(s, "WWW-Authenticate"));

    struct outbound_result result = s->reply->n == 0
                                        ? explained(s->call, outcome_of(status), status, challenge)
                                        : http_call_failure(s->call, s->reply, outcome_of(status));

    (void)curl_easy_getinfo(s->curl, CURLINFO_RETRY_AFTER, &seconds);
    outbound_retry_after(&result, seconds);
    return result;
}

/* Returns the variable in which libcurl finds a proxy for @url, or "". Errors name the variable,
 * because its value may have a password. */
static const char *proxy_variable(const struct url *url)
{
    static const char *const tls[] = { "https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY", "" };
    static const char *const plain[] = { "http_proxy", "all_proxy", "ALL_PROXY", "" };
    const char *const *name = url_is_confidential(url) ? tls : plain;

    while (**name != '\0' && !transfer_is_set(getenv(*name))) {
        name++;
    }
    return url_is_loopback(url) ? "" : *name;
}

static struct outbound_result connection_failure(const struct session *s, CURLcode code)
{
    const struct http_call *call = s->call;
    curl_off_t n_sent = 0;
    long tunnel = 0;

    (void)curl_easy_getinfo(s->curl, CURLINFO_HTTP_CONNECTCODE, &tunnel);
    if (tunnel >= 300) {
        return outbound_failure(
            outcome_of(tunnel) == OUTBOUND_REFUSED ? OUTBOUND_REFUSED : OUTBOUND_RETRY,
            "the proxy answers with HTTP status %ld%s",
            tunnel,
            tunnel == 401 || tunnel == 407 ? ": it needs a valid user and password" : "");
    }
    (void)curl_easy_getinfo(s->curl, CURLINFO_SIZE_UPLOAD_T, &n_sent);

    bool is_sent = transfer_is_set(call->body) && (size_t)n_sent >= strlen(call->body);
    struct outbound_result result = transfer_failure(s->curl, code, call->timeout_ms, is_sent);

    if (result.outcome == OUTBOUND_RETRY && !s->skips_proxy) {
        outbound_explain(&result, "; a proxy is set in ", proxy_variable(&s->url));
    }
    return result;
}

static struct outbound_result result_of(const struct session *s, CURLcode code)
{
    switch (s->reply->status / 100) {
    case 0:
    case 1:
        return connection_failure(s, code);
    case 2:
        return (struct outbound_result){ .outcome = OUTBOUND_OK };
    case 3:
        return redirect_failure(s);
    default:
        return status_failure(s);
    }
}

/* --- the request --- */

static size_t on_body(char *data, size_t size, size_t n, void *user)
{
    struct http_reply *reply = user;

    reply->is_too_long = size * n > HTTP_REPLY_MAX - reply->n;

    char *grown = reply->is_too_long ? nullptr : realloc(reply->body, reply->n + size * n + 1);

    if (grown == nullptr) {
        return 0; /* ends the transfer */
    }
    memcpy(grown + reply->n, data, size * n);
    reply->body = grown;
    reply->n += size * n;
    reply->body[reply->n] = '\0';
    return size * n;
}

static bool must_end(void *data)
{
    const struct session *s = data;

    return transfer_is_stopped(s->call->stop_fd);
}

/* Appends @line, if there is one. Returns false when out of memory. */
static bool add_header(struct curl_slist **headers, const char *line)
{
    struct curl_slist *longer = transfer_is_set(line) ? curl_slist_append(*headers, line) : nullptr;

    *headers = longer == nullptr ? *headers : longer;
    return longer != nullptr || !transfer_is_set(line);
}

/* libcurl calls this for each address of the server, so a name needs no lookup of ours. */
static curl_socket_t open_if_nearby(void *data, curlsocktype, struct curl_sockaddr *to)
{
    struct session *s = data;
    struct ifaddrs *interfaces = nullptr;
    const bool is_listed = getifaddrs(&interfaces) == 0;
    const bool is_nearby = own_network_has(is_listed ? interfaces : nullptr, &to->addr);

    if (is_listed) {
        freeifaddrs(interfaces);
    }
    s->is_nearby = s->is_nearby || is_nearby;
    return is_nearby ? socket(to->family, to->socktype | SOCK_CLOEXEC, to->protocol)
                     : CURL_SOCKET_BAD;
}

static void set_options(struct session *s, const struct curl_slist *headers)
{
    const struct http_call *call = s->call;
    const long left_ms = (long)(s->deadline_ms - monotonic_ms());

    (void)curl_easy_setopt(s->curl, CURLOPT_USERAGENT, "leasehold/" LEASEHOLD_VERSION);
    (void)curl_easy_setopt(s->curl, CURLOPT_HTTPHEADER, headers);
    (void)curl_easy_setopt(s->curl, CURLOPT_TIMEOUT_MS, left_ms > 0 ? left_ms : 1L);
    (void)curl_easy_setopt(s->curl, CURLOPT_WRITEFUNCTION, on_body);
    (void)curl_easy_setopt(s->curl, CURLOPT_WRITEDATA, s->reply);
    /* Secrets go to this host without TLS, so they must not take a way through another one. */
    if (url_is_loopback(&s->url) || s->skips_proxy) {
        (void)curl_easy_setopt(s->curl, CURLOPT_PROXY, "");
    }
    if (s->skips_proxy) {
        (void)curl_easy_setopt(s->curl, CURLOPT_CONNECTTIMEOUT_MS, left_ms / DIRECT_PART);
        (void)curl_easy_setopt(s->curl, CURLOPT_OPENSOCKETFUNCTION, open_if_nearby);
        (void)curl_easy_setopt(s->curl, CURLOPT_OPENSOCKETDATA, s);
    }
    if (transfer_is_set(call->token)) {
        (void)curl_easy_setopt(s->curl, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
        (void)curl_easy_setopt(s->curl, CURLOPT_XOAUTH2_BEARER, call->token);
    }
    if (transfer_is_set(call->body)) {
        (void)curl_easy_setopt(s->curl, CURLOPT_POSTFIELDS, call->body);
    }
}

static struct outbound_result perform(struct session *s, const struct curl_slist *headers)
{
    struct http_reply *reply = s->reply;
    const struct transfer t = {
        .url = s->call->url,
        .protocols = "http,https",
        .ca = s->call->ca,
        .user = s->call->user,
        .password = s->call->password,
        .must_end = must_end,
        .data = s,
    };

    set_options(s, headers);

    CURLcode code = transfer_run(s->curl, &t);
    time_t date = curl_getdate(header_of(s, "Date"), nullptr);
    long n_requested = 0;
    const char *location = nullptr;

    (void)curl_easy_getinfo(s->curl, CURLINFO_REQUEST_SIZE, &n_requested);
    s->has_requested = n_requested > 0;
    (void)curl_easy_getinfo(s->curl, CURLINFO_RESPONSE_CODE, &reply->status);
    (void)curl_easy_getinfo(s->curl, CURLINFO_REDIRECT_URL, &location);
    reply->location = location == nullptr ? nullptr : strdup(location);
    reply->date = date < 0 ? 0 : date;
    reply->json = bounded_load(
        bytes_of(reply->body, reply->n), JSON_REJECT_DUPLICATES, BOUNDED_MESSAGE, nullptr);

    struct outbound_result result = result_of(s, code);

    curl_easy_reset(s->curl); /* forgets the options, and keeps the connection */
    return result;
}

/* Some proxies serve only the Internet, and some firewalls leave no other way than the proxy. So it
 * gets the request if that could not be sent directly. */
static struct outbound_result perform_either_way(
    struct session *s, struct http_client *client, const struct curl_slist *headers)
{
    struct outbound_result direct = { .outcome = OUTBOUND_OK };

    if (transfer_is_set(proxy_variable(&s->url)) && !client->needs_proxy) {
        s->skips_proxy = true;
        direct = perform(s, headers);
        if (s->has_requested || direct.outcome == OUTBOUND_STOPPED) {
            return direct;
        }
        s->skips_proxy = false;
        http_reply_deinit(s->reply);
    }

    struct outbound_result result = perform(s, headers);

    client->needs_proxy = result.outcome == OUTBOUND_OK;
    if (s->is_nearby && (result.outcome == OUTBOUND_RETRY || result.outcome == OUTBOUND_REFUSED)) {
        result.outcome = direct.outcome == OUTBOUND_RETRY ? OUTBOUND_RETRY : result.outcome;
        outbound_explain(&result, "; without the proxy: ", direct.error);
    }
    return result;
}

struct outbound_result http_call(const struct http_call *call, struct http_reply *ret_reply)
{
    struct http_client own = {};
    struct http_client *client = call->client == nullptr ? &own : call->client;
    struct session s = {
        .call = call,
        .reply = ret_reply,
        .deadline_ms = monotonic_ms() + call->timeout_ms,
    };
    struct curl_slist *headers = nullptr;
    struct outbound_result result = outbound_failure(OUTBOUND_RETRY, "out of memory");
    bool is_json = transfer_is_set(call->body) && !call->is_form;

    *ret_reply = (struct http_reply){ .status = 0 };
    if (!url_split(call->url, &s.url) || !url_has_scheme(&s.url, "http")) {
        return outbound_failure(OUTBOUND_REFUSED, "the URL is not valid");
    }
    s.curl = client->curl = client->curl == nullptr ? transfer_new() : client->curl;
    if (s.curl != nullptr && add_header(&headers, call->header) &&
        add_header(&headers, is_json ? "Content-Type: application/json" : nullptr)) {
        result = perform_either_way(&s, client, headers);
    }
    curl_slist_free_all(headers);
    http_client_deinit(&own);
    explicit_bzero(&s.url, sizeof s.url);
    return result;
}
