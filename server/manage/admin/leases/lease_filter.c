#include "server/manage/admin/leases/lease_filter.h"

#include <stdio.h>
#include <string.h>

#include "base/pasted.h"
#include "base/printable.h"
#include "proto/option/hex.h"
#include "server/config/values.h"

unsigned lease_families_parse(const char *text)
{
    return strcmp(text, "4") == 0     ? LEASE_IPV4
           : strcmp(text, "6") == 0   ? LEASE_IPV6
           : strcmp(text, "all") == 0 ? LEASE_IPV4 | LEASE_IPV6
                                      : 0;
}

/* --- the paging cursor --- */

static bool parse_rank(const char *value, struct lease_rank *ret)
{
    const char *at = strchr(value, '@');
    size_t n = at == nullptr ? 0 : (size_t)(at - value);
    struct writer key = writer_of(ret->key, sizeof ret->key);

    *ret = (struct lease_rank){ .n_key = 0 };
    if (n > 0 && !hex_parse(bytes_of(value, n), &key)) {
        return false;
    }
    ret->n_key = (uint16_t)key.n;
    return lease_address_parse(at == nullptr ? value : at + 1, &ret->address);
}

const char *lease_rank_text(
    struct bytes key, const struct lease_address *address, char out[LEASE_RANK_TEXT_MAX])
{
    size_t n = 2 * key.n;

    (void)bytes_format_hex(key, 0, out, LEASE_RANK_TEXT_MAX);
    if (n > 0) {
        out[n++] = '@';
    }

    char *slash = strchr(lease_address_format(address, out + n), '/');

    if (slash != nullptr) {
        *slash = '_';
    }
    return out;
}

/* --- the keys --- */

static bool set_family(struct lease_filter *f, const char *value)
{
    f->families = lease_families_parse(value);
    return f->families != 0;
}

static bool set_search(struct lease_filter *f, const char *value)
{
    return value[0] != '\0' &&
           (is_printable(bytes_of_text(value)) || values_is_note(value) ||
            identifier_parse_any(value, &(struct identifier){ .n = 0 }) ||
            lease_address_parse(value, &(struct lease_address){ .v4 = IP4_ANY })) &&
           (size_t)snprintf(f->search, sizeof f->search, "%s", value) < sizeof f->search;
}

static bool set_sort(struct lease_filter *f, const char *value)
{
    f->is_backward = value[0] == '-';
    f->sort = lease_column_of(value + f->is_backward);
    return f->sort != LEASE_COLUMN_COUNT;
}

static bool set_columns(struct lease_filter *f, const char *value)
{
    static_assert(LEASE_COLUMN_COUNT <= 64, "a bit for each");
    char name[32];

    for (const char *at = value;; at++) {
        const size_t n = strcspn(at, ",");

        (void)snprintf(name, sizeof name, "%.*s", (int)n, at);

        const enum lease_column column = lease_column_of(name);

        if (column == LEASE_COLUMN_COUNT) {
            return false;
        }
        f->columns |= UINT64_C(1) << column;
        at += n;
        if (*at == '\0') {
            return true;
        }
    }
}

static bool set_limit(struct lease_filter *f, const char *value)
{
    uint64_t limit = 0;

    f->limit = values_parse_number(value, LEASE_FILTER_LIMIT_MAX, &limit) ? (unsigned)limit : 0;
    return f->limit > 0;
}

static bool set_after(struct lease_filter *f, const char *value)
{
    f->has_after = parse_rank(value, &f->after);
    return f->has_after;
}

const struct lease_filter_key lease_filter_keys[] = {
    { "family",  set_family,  "4, 6 or all"                                                      },
    { "search",  set_search,  "part of an address, MAC address, name, comment, network or state" },
    { "sort",    set_sort,    "the name of a column, with - before it to begin with the last"    },
    { "columns", set_columns, "names of columns, with commas between"                            },
    { "limit",   set_limit,   "a number from 1 to 100000"                                        },
    { "after",   set_after,   "what \"next\" of an answer says"                                  },
    { nullptr,   nullptr,     nullptr                                                            },
};

bool lease_filter_set(
    struct lease_filter *f, const char *key, const char *value, char error[WHERE_ERROR_MAX])
{
    for (const struct lease_filter_key *k = lease_filter_keys; k->name != nullptr; k++) {
        if (strcmp(k->name, key) == 0) {
            char plain[2 * WHERE_VALUE_MAX];

            (void)snprintf(error, WHERE_ERROR_MAX, "%s: expected %s", key, k->expected);
            return pasted_copy(bytes_of_text(value), plain, sizeof plain) && k->set(f, plain);
        }
    }
    return where_add(&f->where, WHERE_LEASES, key, value, error);
}

/* Each page scans all leases. With pages of a fixed size, a whole list would take the square of
 * their number; with pages of any size, a small host would lack the memory. */
unsigned lease_filter_limit(const struct lease_filter *f, uint32_t n_leases)
{
    constexpr int ROWS_ALWAYS = 10000;
    constexpr int PAGES = 16;

    const unsigned max = n_leases / PAGES > ROWS_ALWAYS ? n_leases / PAGES : ROWS_ALWAYS;

    return f->limit == 0 ? LEASE_FILTER_LIMIT_DEFAULT : f->limit < max ? f->limit : max;
}

bool lease_condition_may_be_dns_name(const struct where_condition *c)
{
    return c->key == WHERE_HOSTNAME && strchr(c->value, '.') != nullptr;
}

bool lease_filter_reads(const struct lease_filter *f, enum lease_column column)
{
    bool reads = f->sort == column;

    for (unsigned i = 0; i < f->where.n; i++) {
        const struct where_condition *c = &f->where.conditions[i];

        reads = reads || c->column == column ||
                (column == LEASE_COLUMN_DNS_NAME && lease_condition_may_be_dns_name(c));
    }
    return reads;
}
