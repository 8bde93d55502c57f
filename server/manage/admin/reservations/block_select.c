#include "server/manage/admin/reservations/block_select.h"

#include "server/manage/admin/common/handler.h"

/* The blocks of a selection. */

static const char *const tests[WHERE_KEY_COUNT] = {
    [WHERE_NETWORK] = "meets(#, network) OR meets(#, address_network)",
    [WHERE_TAG] = ("kind <> 'hw-prefix' AND " WHERE_TAGGED("value")),
    [WHERE_ADDRESS] = "kind = 'address' AND meets(#, value)",
    [WHERE_HW_ADDRESS] = "kind IN ('hw-address', 'hw-prefix') AND meets(#, value)",
    [WHERE_CLIENT_ID] = "kind = 'client-id' AND meets(#, value)",
    [WHERE_DUID] = "kind = 'duid' AND meets(#, value)",
};

void blocks_write_query(const char *columns, const struct where *where, struct strbuf *sql)
{
    strbuf_printf(sql, "WITH met AS (SELECT * FROM blocks WHERE 1");
    where_write_sql(where, tests, sql);
    strbuf_printf(/* a block is selected whole */
                  sql,
                  "), whole AS (SELECT * FROM met WHERE block_id IS NULL UNION ALL "
                  "SELECT * FROM blocks WHERE block_id IN (SELECT block_id FROM met)) SELECT %s "
                  "FROM whole",
                  columns);
    strbuf_printf(sql, " ORDER BY kind, value");
}

void api_list_blocks(const struct http_request *request, struct http_answer *answer)
{
    struct where where = {};
    char sql[WHERE_SQL_MAX];
    struct strbuf text = strbuf_of(sql, sizeof sql);

    if (where_read(request, answer, WHERE_BLOCKS, &where)) {
        blocks_write_query("*", &where, &text);
        handler_answer_tested(request, answer, sql, where_test(&where), "blocks");
    }
}
