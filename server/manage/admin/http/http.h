#ifndef SERVER_ADMIN_HTTP_HTTP_H
#define SERVER_ADMIN_HTTP_HTTP_H

#include <jansson.h>
#include <microhttpd.h>

#include "server/manage/admin/http/api.h"
#include "server/manage/admin/http/sessions.h"
#include "server/manage/admin/sql/query_gate.h"
#include "server/manage/admin/sql/sql_process.h"

/*
 * The API's HTTP server, on libmicrohttpd: authentication, routing, requests and responses.
 *
 * A route has a method, a path and a handler. The server reads the body up to the route's limit,
 * calls the handler on the connection's thread, and sends the http_answer that it fills in.
 */
constexpr int HTTP_IDLE_S = 15; /* idle timeout of a connection */
constexpr int HTTP_CAPTURES_MAX = 2;
constexpr int HTTP_CAPTURE_MAX = 600; /* fits a client ID in hex, with its NUL */
constexpr int HTTP_AUTHOR_MAX = SESSION_AUTHOR_MAX;
constexpr int HTTP_COOKIE_MAX = 192; /* with its attributes */
constexpr int HTTP_ALLOW_MAX = 64;   /* "GET, HEAD, PUT, DELETE", with a NUL */

#define HTTP_TOO_MANY_GUESSES \
    "too many wrong tokens, links or passwords from this address; try again in a minute"
#define HTTP_TOKEN_EXPIRED "the token has expired; an admin can remove it, and add a new one"

struct calls;
struct lease_cache;
struct node_https;
struct oidc;
struct pool_rows;

/* All that one request does to reservations, blocks, labels and settings is one change. */
struct http_change {
    uint64_t number; /* 0 until the cluster keeps the undo of a first command */
    uint64_t undoes; /* the number of the change that the next command finishes taking back, or 0 */
};

struct http_request {
    struct MHD_Connection *connection;
    struct calls *calls;
    const char *database;
    struct query_gate *gate; /* serializes expensive queries */
    struct pool_rows *pools; /* pool usage for /v1/status and /metrics, outside the gate */
    struct lease_cache *leases;
    const struct sql_process_config *sql_process;
    struct tokens *tokens; /* nullptr on the unix socket, where the user decides */
    struct sessions *sessions;
    struct oidc *oidc;
    const struct node_https *https; /* of node.yaml */
    const char *cookie;             /* name of the session cookie */
    uint32_t node;                  /* this node's ID */
    int64_t started_ms;             /* when the server started; monotonic */
    struct ip4 from;                /* over HTTPS: the source, or whom a proxy names */
    struct credentials credentials; /* as presented; a session in it may be unknown */
    enum role role;                 /* of the caller */
    enum role needed;               /* role that the route requires */
    const char *author;             /* name of the token or session; nullptr on the unix socket */
    struct bytes body;              /* NUL-terminated */
    struct http_change *change;     /* which handler_call() keeps up to date */
    json_t *object; /* the parsed body, for a route that takes flags or texts; or nullptr */
    char captures[HTTP_CAPTURES_MAX][HTTP_CAPTURE_MAX]; /* values of the path's {placeholders} */
};

/* A handler's response. `body` is malloc()ed, and freed by the server. If it stays nullptr, the
 * server sends 500 "out of memory". */
struct http_answer {
    unsigned status;
    const char *type; /* Content-Type */
    json_t *json;  /* the body as a tree, which can still be changed; it becomes text when sent */
    char *body;    /* or the body as bytes */
    size_t n;      /* length of a binary body; 0: use strlen() */
    uint64_t etag; /* 0: none */
    char allow[HTTP_ALLOW_MAX];   /* Allow header of a 405 response */
    char cookie[HTTP_COOKIE_MAX]; /* Set-Cookie header; empty: none */
    bool is_of_change;            /* a route for reading has changed something */
    struct MHD_Response *stream;  /* replaces `body`; the server destroys it */
};

/* A route, generated from a line of api.def. */
struct http_route {
    const char *method;
    const char *path;
    void (*handle)(const struct http_request *request, struct http_answer *answer);
    enum role role; /* required role; ROLE_NONE: no authentication */
    struct api_takes takes;
};

extern const struct http_route http_routes[];
extern const unsigned http_n_routes;

/* Returns true if @path matches a route's @pattern, and then fills in @captures. */
bool http_match(
    const char *pattern, const char *path, char captures[HTTP_CAPTURES_MAX][HTTP_CAPTURE_MAX]);

/* Returns the route for @method and @path, or nullptr. HEAD uses the route of GET (RFC 9110
 * 9.3.2). */
const struct http_route *http_route_find(const char *method, const char *path);

/* Writes the methods of @path for an Allow header, or "" if the path does not exist. */
void http_route_methods(const char *path, char ret_methods[HTTP_ALLOW_MAX]);

/* Writes the caller's name into @out, HTTP_AUTHOR_MAX bytes: the token or session over HTTPS, or
 * the peer's user name on the unix socket, unless that is a deputy (deputy.h). Returns @out. */
const char *http_author(const struct http_request *request, char *out);

/* Returns the descriptor of the request's connection, or -1. */
[[nodiscard]] int http_socket(const struct http_request *request);

/* CSRF check for HTTPS. Returns nullptr, or the refusal if a page of another site may have caused
 * the request. */
const char *http_check_origin(struct MHD_Connection *connection, bool is_change);

/* Return a query argument or a header of the request (borrowed), or nullptr if it is absent. An
 * argument without a value is "". */
const char *http_argument(const struct http_request *request, const char *name);
const char *http_header(const struct http_request *request, const char *name);

/* Frees the body of @answer. The functions that fill in an answer do so too. */
void http_answer_deinit(struct http_answer *answer);

/* Turns the tree of @answer into text now. A tree is many times larger, so call this before you
 * leave a lock that limits the use of memory. */
void http_answer_seal(struct http_answer *answer);

/* Fills in an answer of type application/json from @json_take. */
void http_answer_json(struct http_answer *answer, unsigned status, json_t *json_take);

/* Fills in a 200 answer with the JSON text @text_take, which may be nullptr. */
void http_answer_text(struct http_answer *answer, char *text_take);

/* Fills in an error of type application/problem+json (RFC 9457), with the message @detail and the
 * members of @more_take, which may be nullptr. */
void http_problem(
    struct http_answer *answer, unsigned status, const char *detail, json_t *more_take);

/* Like http_problem(), with a formatted message and no further members. */
[[gnu::format(printf, 3, 4)]] void http_problemf(
    struct http_answer *answer, unsigned status, const char *format, ...);

/* Parses the body as JSON. Returns a new value, or nullptr with 400 and the error's position in
 * @answer; 413 if it has too many values. */
json_t *http_json_body(const struct http_request *request, struct http_answer *answer);

/* The same, with @budget bytes for the keys and values. */
json_t *http_json_body_within(
    const struct http_request *request, struct http_answer *answer, uint64_t budget);

/* Stands between a server and the handlers of its routes. */
typedef void http_dispatch(
    const struct http_route *route, const struct http_request *request, struct http_answer *answer);

/* Configuration of a server. All pointers are borrowed. */
struct http_options {
    int listen_fd_take;
    struct calls *calls;
    const char *database;
    struct query_gate *gate; /* serializes expensive queries */
    struct pool_rows *pools; /* pool usage for /v1/status and /metrics, outside the gate */
    struct lease_cache *leases;
    struct sql_process_config sql_process;
    struct tokens *tokens; /* nullptr: the role follows from the user of the peer */
    struct sessions *sessions;
    struct oidc *oidc;
    const struct node_https *https;
    uint32_t node;
    bool has_tls;            /* uses the certificate of certificate.h */
    http_dispatch *dispatch; /* nullptr: every handler is called */
};

struct http;

/* Starts a server with one thread per connection. Returns 0, ERR_NOMEM or ERR_IO. */
[[nodiscard]] int http_new(struct http **ret_http, const struct http_options *options);

/* Joins all threads, and returns nullptr. Call calls_stop() first, or this waits for pending
 * calls. */
struct http *http_free(struct http *h);

#endif
