#ifndef SERVER_ADMIN_SQL_SQL_PROCESS_IPC_H
#define SERVER_ADMIN_SQL_SQL_PROCESS_IPC_H

#include <limits.h>

#include "server/manage/admin/sql/sql_process.h"

/* The messages between the server and its SQL child process. Both are the same binary, so raw
 * structs are sent. */
struct sql_process_request { /* followed by the statement and the overlay, each NUL-terminated */
    char database[PATH_MAX];
    struct query_limits limits; /* its pointer is not valid in the child */
    size_t n_sql, n_overlay;
};

struct sql_process_response { /* followed by rows.columns and rows.list, each NUL-terminated */
    int outcome;
    struct rows rows; /* its pointers are not valid in the parent */
    size_t n_columns, n_list;
};

#endif
