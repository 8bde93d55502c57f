#ifndef SERVER_ADMIN_RESERVATIONS_BLOCK_SELECT_H
#define SERVER_ADMIN_RESERVATIONS_BLOCK_SELECT_H

#include "server/manage/admin/leases/where.h"

/* Writes the query for these @columns of the view `blocks`. It needs where_test(). */
void blocks_write_query(const char *columns, const struct where *where, struct strbuf *sql);

#endif
