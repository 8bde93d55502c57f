#include "server/manage/admin/events/history_sql.h"

#include <stdlib.h>

#include "server/manage/admin/machines/machines.h"

bool history_may_have(const struct history_wanted *w, enum lease_family family)
{
    const struct selector *selector = &w->selector;
    bool is_id_or_name = selector->client_id[0] != '\0' || selector->name[0] != '\0';
    bool may = w->filter.families == 0 || (w->filter.families & family) != 0;

    for (unsigned i = 0; i < w->filter.n; i++) {
        const struct lease_condition *c = &w->filter.conditions[i];

        if (c->column == LEASE_COLUMN_ADDRESS) {
            may = may && lease_address_is_v6(&c->address) == (family == LEASE_IPV6);
        }
        may = may && (family == LEASE_IPV6 || c->column != LEASE_COLUMN_DUID);
    }
    return may && (!w->has_selector || is_id_or_name ||
                   (family == LEASE_IPV6) == (selector->v6.length != 0));
}

/* Matches @p and every prefix that contains it, by enumeration: the view has addresses only as
 * text. */
static void write_around(FILE *sql, struct prefix6 p)
{
    char text[PREFIX6_TEXT_MAX];

    (void)fputs("address || '/' || prefix_length IN (''", sql);
    for (unsigned length = 1; length <= p.length; length++) {
        (void)fprintf(sql, ",'%s'", prefix6_format(prefix6_of(p.address, length), text));
    }
    (void)fputc(')', sql);
}

/*
 * Opens a condition on the tables of the view. It excludes most rows before the view formats their
 * MAC addresses and names, which is ten times slower. The caller writes that condition, NARROWED,
 * the exact condition on the view, and ")". With AND for iif(), SQLite would test the latter first.
 */
static void begin_narrowing(FILE *sql, enum lease_family family)
{
    (void)fputs(
        family == LEASE_IPV4
            ? "iif(address_n NOT IN (SELECT address FROM ("
              "SELECT address, hw_address, client_key, hostname FROM lease "
              "UNION ALL SELECT address, hw_address, client_key, hostname FROM lease_history) "
              "WHERE "
            : "iif(address NOT IN (SELECT address FROM ("
              "SELECT address, hw_address, duid AS client_key, hostname FROM lease6 "
              "UNION ALL SELECT address, hw_address, duid, hostname FROM registration "
              "UNION ALL SELECT address6, hw_address, client_key, hostname FROM lease_history "
              "WHERE address6 IS NOT NULL) WHERE ",
        sql);
}

#define NARROWED "), 0, "

static void narrow_to_selector(FILE *sql, const struct history_wanted *w, enum lease_family family)
{
    static const char *const columns[] = { "hw_address", "client_key", "substr(client_key, 6)" };
    const unsigned n = family == LEASE_IPV4 && json_object_size(w->related) > 0 ? 3 : 2;
    const char *identifier = NULL;
    json_t *value = NULL;

    begin_narrowing(sql, family);
    for (unsigned i = 0; i < n; i++) {
        (void)fprintf(sql, "%s%s IN (NULL", i == 0 ? "" : " OR ", columns[i]);
        machines_write_value(sql, w->selector.client_id, true);
        json_object_foreach(w->related, identifier, value)
        {
            machines_write_value(sql, identifier, true);
        }
        (void)fputc(')', sql);
    }
    if (w->selector.name[0] != '\0') {
        (void)fprintf(
            sql,
            " OR CAST(hostname AS TEXT) LIKE '%.*s%%'",
            (int)strcspn(w->selector.name, "."),
            w->selector.name);
    }
    (void)fputs(NARROWED, sql);
}

static void write_conditions(FILE *sql, const struct lease_filter *f, enum lease_family family)
{
    for (const struct lease_condition *c = f->conditions; c < f->conditions + f->n; c++) {
        bool is_duid = family == LEASE_IPV6 && c->column == LEASE_COLUMN_CLIENT_ID;

        (void)fputs(" AND ", sql);
        if (c->column == LEASE_COLUMN_HW_ADDRESS && strlen(c->value) % 3 == 2) {
            begin_narrowing(sql, family);
            (void)fputs("hw_address IN (NULL", sql);
            machines_write_value(sql, c->value, true);
            (void)fprintf(sql, ")" NARROWED "hw_address = '%s')", c->value);
        } else if (c->column != LEASE_COLUMN_ADDRESS) {
            (void)fprintf(
                sql, "%s = '%s'", is_duid ? "duid" : lease_column_name(c->column), c->value);
        } else if (family == LEASE_IPV4) {
            (void)fprintf(sql, "address_n = %u", c->address.v4.value);
        } else {
            write_around(sql, c->address.v6);
        }
    }
}

/* Matches the identifiers in @related. An RFC 4361 client ID is type ff, the IAID, and then the
 * DUID. */
static void write_related(FILE *sql, json_t *related, enum lease_family family)
{
    const char *const columns[] = {
        "hw_address",
        family == LEASE_IPV6 ? "duid" : "iif(client_id LIKE 'ff%', substr(client_id, 11), NULL)"
    };
    const char *identifier = NULL;
    json_t *value = NULL;

    for (unsigned i = 0; i < 2 && json_object_size(related) > 0; i++) {
        (void)fprintf(sql, " OR %s IN (NULL", columns[i]);
        json_object_foreach(related, identifier, value)
        {
            (void)fprintf(sql, ",'%s'", identifier);
        }
        (void)fputc(')', sql);
    }
}

static void write_selector(FILE *sql, const struct history_wanted *w, enum lease_family family)
{
    const char *address = family == LEASE_IPV4 ? "address_n" : "address";
    char selector[SELECTOR_SQL_MAX];

    (void)selector_sql(&w->selector, family == LEASE_IPV4 ? "client_id" : "duid", selector);
    if (w->selector.client_id[0] == '\0' && w->selector.name[0] == '\0') {
        (void)fputs(family == LEASE_IPV4 ? selector : "0", sql);
    } else {
        narrow_to_selector(sql, w, family);
        (void)fputs(selector, sql);
        write_related(sql, w->related, family);
        (void)fputc(')', sql);
    }
    if (family == LEASE_IPV6 && w->selector.v6.length != 0) {
        (void)fputs(" OR ", sql);
        write_around(sql, w->selector.v6);
    }
    if (w->selector.name[0] != '\0') {
        (void)fprintf(
            sql,
            " OR %s IN (SELECT %s FROM names WHERE "
            "lower('%s') IN (name, name || '.' || zone)) AND ended_at_ms IS NULL",
            address,
            address,
            w->selector.name);
    }
}

char *history_sql(const struct history_wanted *w, enum lease_family family)
{
    char *text = NULL;
    size_t size = 0;
    FILE *sql = open_memstream(&text, &size);

    if (sql == NULL) {
        return NULL;
    }
    (void)fputs(
        family == LEASE_IPV6
            ? "SELECT *, 6 AS family, NULL AS dns_name FROM address_history6 WHERE ("
            : "SELECT *, NULL AS dns_name FROM history WHERE (",
        sql);
    if (w->has_selector) {
        write_selector(sql, w, family);
    }
    (void)fputs(w->has_selector ? ")" : "1)", sql);
    write_conditions(sql, &w->filter, family);
    if (w->found != NULL) {
        (void)fputs(" AND ", sql);
        begin_narrowing(sql, family);
        machines_write_condition(sql, json_object_get(w->found, "machines"), MACHINES_IN_TABLE);
        (void)fputs(NARROWED, sql);
        machines_write_condition(
            sql,
            json_object_get(w->found, "machines"),
            family == LEASE_IPV4 ? MACHINES_IN_VIEW : MACHINES_IN_VIEW6);
        (void)fputc(')', sql);
    }
    if (w->is_past) {
        (void)fprintf(
            sql,
            " AND started_at_ms <= %lld AND coalesce(ended_at_ms, expires_at_ms, 9e15) > %lld",
            (long long)w->at.ms,
            (long long)w->at.ms);
    }
    (void)fprintf(
        sql,
        " ORDER BY started_at_ms DESC, %s",
        family == LEASE_IPV4 ? "address_n" : "prefix_length DESC, address");
    if (fclose(sql) != 0) {
        free(text);
        return NULL;
    }
    return text;
}
