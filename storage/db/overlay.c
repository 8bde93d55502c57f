#include "storage/db/overlay.h"

#include <sqlite3.h>

#include "storage/db/lease_store.h"

#define PERIOD_COLUMNS ", started_at_ms, renewed_at_ms, expires_at_ms, held_until_ms, node, hold"

static void put_number(FILE *out, int64_t value)
{
    (void)fprintf(out, ",%lld", (long long)value);
}

static void put_bytes(FILE *out, struct bytes value)
{
    (void)fputs(value.n == 0 ? ",NULL" : ",x'", out);
    for (size_t i = 0; i < value.n; i++) {
        (void)fprintf(out, "%02x%s", value.at[i], i + 1 == value.n ? "'" : "");
    }
}

static void put_address6(FILE *out, struct ip6 address)
{
    char text[IP6_TEXT_MAX];

    (void)fprintf(out, ",nullif('%s','::')", ip6_format(address, text));
}

static void end_with_period(FILE *out, const struct lease_period *t)
{
    put_number(out, t->started_at.ms);
    put_number(out, t->renewed_at.ms);
    put_number(out, t->expires_at.ms);
    put_number(out, t->held_until.ms);
    put_number(out, t->node);
    put_number(out, t->hold);
    (void)fputs(");", out);
}

#define NAME(member, ...) ", " #member

/* The tables of loans are declared like those of leases, to have their virtual columns. */
static const char make_tables_sql[] =
    "SELECT group_concat('CREATE TEMP TABLE ' || replace(name, 'lease', 'loan') || "
    "replace(replace(substr(sql, instr(sql, '(')), 'NOT NULL', ''), 'PRIMARY KEY', ''), ';') "
    "FROM main.sqlite_schema WHERE name IN ('lease', 'lease6')";

/* A view of the file reads only the file's tables, so each gets a temporary twin. */
static const char make_views_sql[] =
    "SELECT group_concat('CREATE TEMP' || substr(sql, length('CREATE ')), char(10) || ';') "
    "FROM main.sqlite_schema WHERE type = 'view'";

static const char unions_sql[] =
    "CREATE TEMP VIEW lease AS SELECT * FROM main.lease "
    "WHERE address NOT IN (SELECT address FROM loan) UNION ALL SELECT * FROM loan;"
    "CREATE TEMP VIEW lease6 AS SELECT * FROM main.lease6 "
    "WHERE id NOT IN (SELECT id FROM loan6) UNION ALL SELECT * FROM loan6;";

void overlay_add_lease(FILE *out, const struct lease *l, uint32_t slot)
{
    char address[IP4_TEXT_MAX];
    char mac[3 * HW_ADDRESS_MAX];

    (void)fputs(
        "INSERT INTO loan (state, slot, address, subnet_id, server_id, relay, hw_type, hw_address, "
        "client_key, circuit_id, remote_id, address_text, hw_address_text",
        out);
    (void)fputs(LEASE_ATTRIBUTE_MAP(NAME, NAME, NAME), out);
    (void)fprintf(out, PERIOD_COLUMNS ") VALUES ('%s'", lease_state_name(l->state));
    put_number(out, slot);
    put_number(out, l->address.value);
    put_number(out, l->subnet_id);
    put_number(out, l->server_id.value);
    put_number(out, l->relay.value);
    put_number(out, l->hw_type);
    put_bytes(out, l->hw_address);
    put_bytes(out, l->client_key);
    put_bytes(out, lease_store_circuit_id(l));
    put_bytes(out, lease_store_remote_id(l));
    (void)fprintf(
        out,
        ",'%s',nullif('%s','')",
        ip4_format(l->address, address),
        bytes_format_hex(l->hw_address, ':', mac, sizeof mac));
#define PUT_BYTES(member, ...)  put_bytes(out, l->member);
#define PUT_NUMBER(member, ...) put_number(out, l->member);
    LEASE_ATTRIBUTE_MAP(PUT_BYTES, PUT_BYTES, PUT_NUMBER)
    end_with_period(out, &l->period);
}

void overlay_add_lease6(FILE *out, const struct lease6 *l)
{
    (void)fprintf(
        out,
        "INSERT INTO loan6 (state, id, length, iaid, hw_type, hw_source, address, next_hop, "
        "link_address, relay_address, address_n, duid, hw_address, interface_id, remote_id, "
        "subscriber_id, relay_id, network, relay, hostname, client_hostname, vendor_class, "
        "user_class" PERIOD_COLUMNS ") VALUES (%d",
        (int)l->state);
    put_number(out, (int64_t)l->id);
    put_number(out, l->prefix.length);
    put_number(out, l->iaid);
    put_number(out, l->client.hw_type);
    put_number(out, l->client.hw_source);
    put_address6(out, l->prefix.address);
    put_address6(out, l->next_hop);
    put_address6(out, l->client.link_address);
    put_address6(out, l->relay_address);
    put_bytes(out, ip6_bytes(&l->prefix.address));
    LEASE6_TEXT_MAP(PUT_BYTES)
    end_with_period(out, &l->period);
}

/* Runs the statements that the query @sql returns as its only value. */
static int run_result(sqlite3 *sqlite, const char *sql)
{
    char **cells = NULL; /* the column's name, and its value */
    int code = sqlite3_get_table(sqlite, sql, &cells, NULL, NULL, NULL);

    code = code == SQLITE_OK ? sqlite3_exec(sqlite, cells[1], NULL, NULL, NULL) : code;
    sqlite3_free_table(cells);
    return code;
}

int overlay_apply(sqlite3 *sqlite, const char *overlay)
{
    /* The table of IPv4 has NULL for INSTANT_NEVER. */
    static const char never_sql[] =
        "UPDATE loan SET expires_at_ms = nullif(expires_at_ms, 0x7fffffffffffffff), "
        "held_until_ms = nullif(held_until_ms, 0x7fffffffffffffff)";
    int code = run_result(sqlite, make_tables_sql);

    code = code == SQLITE_OK ? sqlite3_exec(sqlite, unions_sql, NULL, NULL, NULL) : code;
    code = code == SQLITE_OK ? sqlite3_exec(sqlite, overlay, NULL, NULL, NULL) : code;
    code = code == SQLITE_OK ? sqlite3_exec(sqlite, never_sql, NULL, NULL, NULL) : code;
    return code == SQLITE_OK ? run_result(sqlite, make_views_sql) : code;
}
