#ifndef STORAGE_DB_VALUE_H
#define STORAGE_DB_VALUE_H

#include <sqlite3.h>

#include "storage/db/db.h"

/* Value - what a parameter of a statement is given; for db.c and gather.c alone */
struct db_value {
    enum db_type type;
    int64_t integer;
    struct bytes bytes; /* of a text or a blob */
};

/* Lends @v to parameter @at. Returns a code of SQLite. */
static inline int db_value_bind(const struct db_value *v, sqlite3_stmt *statement, int at)
{
    const void *from = v->bytes.n == 0 ? "" : (const void *)v->bytes.at; /* NULL is SQL NULL */

    switch (v->type) {
    case DB_INTEGER:
        return sqlite3_bind_int64(statement, at, v->integer);
    case DB_TEXT:
        return sqlite3_bind_text64(statement, at, from, v->bytes.n, SQLITE_STATIC, SQLITE_UTF8);
    case DB_BLOB:
        return sqlite3_bind_blob64(statement, at, from, v->bytes.n, SQLITE_STATIC);
    case DB_NULL:
        break;
    }
    return sqlite3_bind_null(statement, at);
}

#endif
