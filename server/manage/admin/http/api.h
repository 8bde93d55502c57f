#ifndef SERVER_ADMIN_HTTP_API_H
#define SERVER_ADMIN_HTTP_API_H

#include <stddef.h>

#include "proto/command.h"

/* Size limits and accepted parameters of API requests, shared by the server and the command line.
 * The routes are in api.def. */
constexpr int API_SQL_MAX = 64 * 1024;
constexpr int API_CHANGE_MAX = 16 * 1024;       /* body of one reservation or block */
constexpr int API_SETUP_MAX = 32 * 1024 * 1024; /* the uploads of the set-up page, in base64 */
constexpr int API_BACKUP_MAX = 256 * 1024 * 1024;
constexpr int API_IMPORT_MAX = 512 * 1024;
constexpr int API_RESERVATIONS_MAX = 4 * 1024 * 1024; /* body of a reservation import */
constexpr int API_UNDO_MAX = 16 * 1000 * 1000;
constexpr int API_KEA_MAX = 256 * 1024; /* a command of Kea's API, which may list all subnets */
constexpr int API_ARGUMENTS_MAX = 14;
constexpr int API_MEMBERS_MAX = 4;

/* The lists whose rows can be selected by the keys of where.def. */
enum where_list {
    WHERE_LEASES = 1 << 0,
    WHERE_RESERVATIONS = 1 << 1,
    WHERE_BLOCKS = 1 << 2,
    WHERE_CLIENTS = 1 << 3,
    WHERE_NAMES = 1 << 4,
    WHERE_EVENTS = 1 << 5,
    WHERE_EVERY_LIST = (1 << 6) - 1,
};

/* The parameters that a route accepts. A request with any other query argument or body member is
 * rejected. */
struct api_takes {
    const char *arguments[API_ARGUMENTS_MAX]; /* query arguments */
    const char *flags[API_MEMBERS_MAX];       /* boolean members of the optional JSON body */
    const char *texts[API_MEMBERS_MAX];
    size_t body_max;       /* limit of a body that the handler parses itself, or 0 */
    enum where_list where; /* it also takes the keys of this list; or 0 */
    bool is_page; /* for a browser, which brings any arguments that another site has added */
    bool is_kea;  /* speaks Kea's control API (kea_http.h) */
};

#define TAKES_NOTHING { .body_max = 0 }
#define TAKES(...)    { __VA_ARGS__ }

/* The header of PUT /v1/settings with the path of the uploaded file. */
#define API_FILE_HEADER "Leasehold-File"

#endif
