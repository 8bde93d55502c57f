#ifndef SERVER_OUTBOUND_HTTP_H
#define SERVER_OUTBOUND_HTTP_H

#include <jansson.h>
#include <time.h>

#include "base/strbuf.h"
#include "server/services/outbound/result.h"

/*
 * The HTTP client of hooks, notifications and sign-in. It blocks, so it is not for the loop thread.
 *
 * It verifies certificates, and follows no redirect. It uses the proxy that the environment names
 * (https_proxy, http_proxy, all_proxy, no_proxy), except for this host. A server in the node's own
 * networks is tried directly first.
 */
constexpr int HTTP_REPLY_MAX = 256 * 1024;
constexpr int HTTP_CALL_SECRETS = 4;

/* Keeps a connection open between the calls of one thread. Start with all members zero. */
struct http_client {
    void *curl;
    bool needs_proxy; /* its last call has succeeded only that way */
};

void http_client_deinit(struct http_client *client);

/* Texts are "" or nullptr if unused. */
struct http_call {
    struct http_client *client; /* nullptr: a connection for this call alone */
    const char *url;
    const char *ca;              /* a PEM file, in place of the system's CAs */
    const char *user, *password; /* for Basic authentication */
    const char *token;           /* a bearer token */
    const char *header;          /* a further one: "Name: value" */
    const char *body;            /* JSON to POST; without it, the call is a GET */
    bool is_form;                /* the body is application/x-www-form-urlencoded instead */
    /* An error quotes the server. It masks these, the password, the token and the URL's path. */
    const char *secrets[HTTP_CALL_SECRETS];
    unsigned timeout_ms;
    int stop_fd; /* ends the call within a second once it is readable; -1: none */
};

struct http_reply {
    long status; /* 0: there was no response */
    char *body;  /* NUL-terminated; nullptr: none */
    size_t n;
    bool is_too_long; /* the body is cut off before HTTP_REPLY_MAX */
    json_t *json;     /* the body, if that is JSON */
    time_t date;      /* of the header Date; 0: none */
    char *location;   /* the URL to which it redirects; nullptr: none */
};

/* Makes the call. Any 2xx status is OUTBOUND_OK, even if the rest of the response does not arrive.
 * *@ret_reply always needs http_reply_deinit(). */
struct outbound_result http_call(const struct http_call *call, struct http_reply *ret_reply);
void http_reply_deinit(struct http_reply *reply);

/* Returns a failure with the status and the explanation of @reply: for a service that reports
 * failures with a 2xx status. */
struct outbound_result http_call_failure(
    const struct http_call *call, const struct http_reply *reply, enum outbound_outcome outcome);

/* Appends @value with percent-encoding, for a URL or a form. */
void http_add_encoded(struct strbuf *out, const char *value);

#endif
