#ifndef SERVER_CTL_API_NODE_CLIENT_H
#define SERVER_CTL_API_NODE_CLIENT_H

#include <jansson.h>

#include "base/bytes.h"
#include "server/manage/ctl/common/command.h"

/* HTTP client for the API of a node, over its Unix socket or HTTPS. Requests block. */

constexpr int NODE_VALUES_MAX = 2;

struct node_request {
    const char *socket;                  /* a path, or an https:// URL */
    const struct ctl_request *route;     /* REQUEST(name) */
    const char *values[NODE_VALUES_MAX]; /* for the {placeholders} of its path; not encoded */
    const char *query;                   /* encoded, without the "?"; may be nullptr */
    const char *accept;                  /* the kinds of harm that it waives, or nullptr */
    struct bytes body;                   /* empty: no body */
    const char *type;                    /* Content-Type of the body */
    const char *if_match;                /* an ETag, or nullptr */
    const char *file;    /* the path of the file that the body comes from, or nullptr */
    bool wants_bytes;    /* the response is not JSON */
    bool is_quiet;       /* print no error on failure */
    bool may_be_missing; /* a 404 is no failure */
    bool may_be_invalid; /* the caller has another way to ask: a 400 is no failure */
    bool prints_part;    /* an error that has an `undo` is also printed as JSON */
    bool may_be_busy;    /* the caller asks again: a 503 is no failure */
    bool may_conflict;   /* the caller asks for the reasons: a 409 is no failure */

    /* If set, it gets the body of a 200 response piece by piece, and the response has none. It
     * returns false to end the transfer. The caller must itself notice a body that broke off. */
    bool (*take)(void *data, struct bytes piece);
    void *data;
};

/* Sets the credentials for HTTPS: the file with the bearer token (or nullptr), and the file with
 * the trusted certificates (nullptr for the system's). Both strings are borrowed. */
void node_set_credentials(const char *token_file, const char *ca);

bool node_is_url(const char *socket);

struct node_response {
    long status;
    json_t *body; /* nullptr if it was not JSON */
    char *bytes;  /* the raw body, with wants_bytes */
    size_t n_bytes;
    bool is_missing;  /* with may_be_missing: the node has answered 404 */
    bool is_invalid;  /* with may_be_invalid: the node does not understand the request */
    bool is_busy;     /* with may_be_busy: other queries were ahead */
    bool is_conflict; /* with may_conflict */
};

/* Runs a SQL query; @body is the JSON text {"sql": ...}. Returns as node_call() does. */
[[nodiscard]] int node_query_sql(
    const char *socket, struct bytes body, struct node_response *ret_answer);

/* Whether a failed request prints an error. */
enum node_errors { NODE_PRINT_ERRORS, NODE_QUIET };

/* Fetches the status of the node at @socket. Returns as node_call() does. */
[[nodiscard]] int node_get_status(
    const char *socket, enum node_errors errors, struct node_response *ret_answer);

/*
 * Sends @request. On a 2xx response it returns CTL_DONE, and the caller must call
 * node_response_deinit(). Otherwise it prints the error, unless is_quiet, and returns the exit
 * code. Errors that the node found in an uploaded file are printed under the name @file.
 */
[[nodiscard]] int node_call(
    const struct node_request *request, const char *file, struct node_response *ret_answer);
void node_response_deinit(struct node_response *answer);

/* Prints the `problems` or `notes` of a response to standard error, each with its place in @file,
 * and after the words @kind. */
void node_print_places(const json_t *list, const char *file, const char *kind);

/* Prints the `harms` and `warnings` of a response to standard error. node_call() does so for a
 * refusal. */
void node_print_warnings(const json_t *body);

/* Returns whether the review in a response calls the change harmful. */
bool node_finds_harm(const json_t *body);

/* Like node_call(), to the node that @line selects, and with @body (may be nullptr) as JSON. */
[[nodiscard]] int ctl_send(
    const struct ctl_line *line,
    const struct node_request *request,
    const json_t *body,
    struct node_response *ret_answer);

/* Like ctl_send(), for a request without query or headers. @value is for the placeholder of @route,
 * or nullptr if it has none. */
[[nodiscard]] int ctl_call(
    const struct ctl_line *line,
    const struct ctl_request *route,
    const char *value,
    const json_t *body,
    struct node_response *ret_answer);

/* Appends "key=value", URL-encoded, to @query. Returns false if it does not fit. */
bool url_add_parameter(char *query, size_t size, const char *key, const char *value);

#endif
