#include "server/manage/admin/leases/lease_filter.h"

#include <fnmatch.h>
#include <stdio.h>
#include <string.h>

#include "base/ip4.h"
#include "base/own.h"
#include "base/pasted.h"
#include "base/printable.h"
#include "base/strbuf.h"
#include "proto/identifier.h"
#include "proto/option/hex.h"
#include "server/config/problems.h"
#include "server/config/values.h"
#include "server/services/json/rows.h"

static bool is_address(const char *value)
{
    struct lease_address a;

    return lease_address_parse(value, &a);
}

unsigned lease_families_parse(const char *text)
{
    return strcmp(text, "4") == 0     ? LEASE_IPV4
           : strcmp(text, "6") == 0   ? LEASE_IPV6
           : strcmp(text, "all") == 0 ? LEASE_IPV4 | LEASE_IPV6
                                      : 0;
}

static bool is_family(const char *value)
{
    return lease_families_parse(value) != 0;
}

static bool is_kind(const char *value)
{
    return strcmp(value, "address") == 0 || strcmp(value, "prefix") == 0;
}

static bool is_state(const char *value)
{
    static const char *const states[] = { "bound", "released", "expired", "declined", "revoked" };

    for (unsigned i = 0; i < ARRAY_LENGTH(states); i++) {
        if (strcmp(value, states[i]) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_hardware(const char *value)
{
    return identifier_parse(IDENTIFIER_MAC, value, &(struct identifier){ .n = 0 });
}

static bool is_identifier(const char *value)
{
    return identifier_parse_any(value, &(struct identifier){ .n = 0 });
}

static bool is_text(const char *value)
{
    return value[0] != '\0' && is_printable(bytes_of_text(value));
}

static bool is_node(const char *value)
{
    uint64_t node = 0;

    return values_parse_number(value, UINT32_MAX, &node);
}

static bool is_limit(const char *value)
{
    uint64_t limit = 0;

    return values_parse_number(value, ROWS_MAX, &limit) && limit >= 1;
}

/* Accepts a column name, optionally preceded by "-". */
static bool is_sort(const char *value);

static bool parse_rank(const char *value, struct lease_rank *ret);

static bool is_rank(const char *value)
{
    struct lease_rank rank;

    return parse_rank(value, &rank);
}

static bool is_search_term(const char *value)
{
    return value[0] != '\0' && strlen(value) < LEASE_FILTER_SEARCH_MAX &&
           (is_text(value) || is_identifier(value) || is_address(value) || values_is_note(value));
}

/* The validator and the column of each key, in the order of lease_filter_keys. */
static const struct {
    bool (*is_good)(const char *value);
    enum lease_column column; /* LEASE_COLUMN_COUNT: not a column condition */
} checks[] = {
    { is_address,     LEASE_COLUMN_ADDRESS       },
    { values_is_name, LEASE_COLUMN_NETWORK       },
    { is_state,       LEASE_COLUMN_STATE         },
    { is_hardware,    LEASE_COLUMN_HW_ADDRESS    },
    { is_identifier,  LEASE_COLUMN_CLIENT_ID     },
    { is_text,        LEASE_COLUMN_HOSTNAME      },
    { is_node,        LEASE_COLUMN_NODE          },
    { is_text,        LEASE_COLUMN_SUBNET        },
    { is_node,        LEASE_COLUMN_HW_TYPE       },
    { is_text,        LEASE_COLUMN_STARTED_AT    },
    { is_text,        LEASE_COLUMN_RENEWED_AT    },
    { is_text,        LEASE_COLUMN_EXPIRES_AT    },
    { is_text,        LEASE_COLUMN_HELD_UNTIL    },
    { is_address,     LEASE_COLUMN_SERVER_ID     },
    { is_address,     LEASE_COLUMN_RELAY         },
    { is_text,        LEASE_COLUMN_CIRCUIT_ID    },
    { is_text,        LEASE_COLUMN_REMOTE_ID     },
    { is_text,        LEASE_COLUMN_VENDOR_CLASS  },
    { is_text,        LEASE_COLUMN_USER_CLASS    },
    { is_text,        LEASE_COLUMN_DNS_NAME      },
    { is_identifier,  LEASE_COLUMN_DUID          },
    { is_node,        LEASE_COLUMN_IAID          },
    { is_kind,        LEASE_COLUMN_KIND          },
    { is_node,        LEASE_COLUMN_PREFIX_LENGTH },
    { is_text,        LEASE_COLUMN_INTERFACE_ID  },
    { is_family,      LEASE_COLUMN_COUNT         },
    { is_search_term, LEASE_COLUMN_COUNT         },
    { is_sort,        LEASE_COLUMN_COUNT         },
    { is_limit,       LEASE_COLUMN_COUNT         },
    { is_rank,        LEASE_COLUMN_COUNT         },
};

#define OR_PART " (* stands for anything)"
const struct lease_filter_key lease_filter_keys[] = {
    { "address",       LEASE_ADDRESS_EXPECTED OR_PART                                     },
    { "network",       "the name of a network" OR_PART                                    },
    { "state",         "bound, released, expired, declined or revoked" OR_PART            },
    { "hw-address",    "a MAC address like 02:00:00:00:00:01" OR_PART                     },
    { "client-id",     "a client identifier in hex" OR_PART                               },
    { "hostname",      "a host name" OR_PART                                              },
    { "node",          "the number of a node" OR_PART                                     },
    { "subnet",        "a subnet like 192.168.1.0/24" OR_PART                             },
    { "hw-type",       "the number of a hardware type" OR_PART                            },
    { "started-at",    "a time as the rows have it, like 2026-01-02*"                     },
    { "renewed-at",    "a time as the rows have it, like 2026-01-02*"                     },
    { "expires-at",    "a time as the rows have it, like 2026-01-02*"                     },
    { "held-until",    "a time as the rows have it, like 2026-01-02*"                     },
    { "server-id",     "an IPv4 address" OR_PART                                          },
    { "relay",         "an address" OR_PART                                               },
    { "circuit-id",    "a text as the rows have it" OR_PART                               },
    { "remote-id",     "a text as the rows have it" OR_PART                               },
    { "vendor-class",  "a text as the rows have it" OR_PART                               },
    { "user-class",    "a text as the rows have it" OR_PART                               },
    { "dns-name",      "a whole DNS name" OR_PART                                         },
    { "duid",          "a DUID in hex" OR_PART                                            },
    { "iaid",          "a number" OR_PART                                                 },
    { "kind",          "address or prefix"                                                },
    { "prefix-length", "a number" OR_PART                                                 },
    { "interface-id",  "a text as the rows have it" OR_PART                               },
    { "family",        "4, 6 or all"                                                      },
    { "search",        "part of an address, MAC address, name, comment, network or state" },
    { "sort",          "the name of a column, with - before it to begin with the last"    },
    { "limit",         "a number from 1 to 10000"                                         },
    { "after",         "what \"next\" of an answer says"                                  },
    { NULL,            NULL                                                               },
};

_Static_assert(ARRAY_LENGTH(checks) + 1 == ARRAY_LENGTH(lease_filter_keys), "a check for each key");

/* Returns the column for a name like "hw-address", or LEASE_COLUMN_COUNT. */
static enum lease_column column_of(const char *name)
{
    unsigned column = 0;

    while (column < LEASE_COLUMN_COUNT) {
        const char *a = lease_column_name((enum lease_column)column);
        const char *b = name;

        while (*a != '\0' && (*a == *b || (*a == '_' && *b == '-'))) {
            a++;
            b++;
        }
        if (*a == '\0' && *b == '\0') {
            break;
        }
        column++;
    }
    return (enum lease_column)column;
}

static bool is_sort(const char *value)
{
    return column_of(value + (value[0] == '-')) != LEASE_COLUMN_COUNT;
}

/* --- the paging cursor --- */

static bool parse_rank(const char *value, struct lease_rank *ret)
{
    const char *at = strchr(value, '@');
    size_t n = at == NULL ? 0 : (size_t)(at - value);
    struct writer key = writer_of(ret->key, sizeof ret->key);

    *ret = (struct lease_rank){ .n_key = 0 };
    if (n > 0 && !hex_parse(bytes_of(value, n), &key)) {
        return false;
    }
    ret->n_key = (uint16_t)key.n;
    return lease_address_parse(at == NULL ? value : at + 1, &ret->address);
}

const char *lease_rank_text(const struct lease_rank *rank, char out[LEASE_RANK_TEXT_MAX])
{
    size_t n = 2 * (size_t)rank->n_key;

    (void)bytes_format_hex(bytes_of(rank->key, rank->n_key), 0, out, LEASE_RANK_TEXT_MAX);
    if (n > 0) {
        out[n++] = '@';
    }

    char *slash = strchr(lease_address_format(&rank->address, out + n), '/');

    if (slash != NULL) {
        *slash = '_';
    }
    return out;
}

/* --- the keys --- */

static bool is_of_identifiers(enum lease_column column)
{
    return column == LEASE_COLUMN_HW_ADDRESS || column == LEASE_COLUMN_CLIENT_ID ||
           column == LEASE_COLUMN_DUID;
}

static bool is_of_addresses(enum lease_column column)
{
    return column == LEASE_COLUMN_ADDRESS || column == LEASE_COLUMN_RELAY ||
           column == LEASE_COLUMN_SERVER_ID;
}

bool lease_filter_ignores_case(enum lease_column column)
{
    return column == LEASE_COLUMN_HOSTNAME || column == LEASE_COLUMN_DNS_NAME ||
           column == LEASE_COLUMN_NETWORK || column == LEASE_COLUMN_SUBNET ||
           is_of_addresses(column) || is_of_identifiers(column);
}

/* Normalizes a complete address, identifier or subnet to the column's format. Returns false if
 * @value is none of these. */
static bool write_whole(struct lease_condition *c, const char *value)
{
    struct identifier id;
    struct ip4_prefix v4;
    struct prefix6 v6;

    if (is_of_addresses(c->column) && lease_address_parse(value, &c->address)) {
        (void)lease_address_format(&c->address, c->value);
    } else if (is_of_identifiers(c->column) && identifier_parse_any(value, &id)) {
        char separator = c->column == LEASE_COLUMN_HW_ADDRESS ? ':' : '\0';

        (void)bytes_format_hex(identifier_bytes(&id), separator, c->value, sizeof c->value);
    } else if (c->column == LEASE_COLUMN_SUBNET && ip4_prefix_parse(value, &v4)) {
        (void)ip4_prefix_format(v4, c->value);
    } else if (c->column == LEASE_COLUMN_SUBNET && prefix6_parse(value, &v6)) {
        (void)prefix6_format(v6, c->value);
    } else {
        return false;
    }
    return true;
}

/* Converts the separators of a hex pattern to the column's format: colons in a MAC address,
 * otherwise none. */
static void adapt_separators(struct lease_condition *c)
{
    char *out = c->value;

    for (const char *at = c->value; *at != '\0'; at++) {
        if (*at != ':' && *at != '-') {
            *out++ = *at;
        } else if (c->column == LEASE_COLUMN_HW_ADDRESS) {
            *out++ = ':';
        }
    }
    *out = '\0';
}

/* Stores a string or a pattern, without the trailing dot of a name. Returns false if it is too
 * long. */
static bool write_text(struct lease_condition *c, const char *value)
{
    bool is_name = c->column == LEASE_COLUMN_HOSTNAME || c->column == LEASE_COLUMN_DNS_NAME;
    size_t n = (size_t)snprintf(c->value, sizeof c->value, "%s", value);

    if (n >= sizeof c->value) {
        return false;
    }
    c->is_pattern = strpbrk(value, "*?[") != NULL;
    if (is_name && n > 1 && c->value[n - 1] == '.') {
        c->value[n - 1] = '\0';
    }
    if (is_of_identifiers(c->column) && strchr(value, '[') == NULL) {
        adapt_separators(c);
    }
    return true;
}

static bool add_condition(struct lease_filter *f, enum lease_column column, const char *value)
{
    struct lease_condition *c = &f->conditions[f->n];

    *c = (struct lease_condition){ .column = column };
    if (!write_whole(c, value) && !write_text(c, value)) {
        return false;
    }
    if (column == LEASE_COLUMN_CIRCUIT_ID || column == LEASE_COLUMN_REMOTE_ID ||
        column == LEASE_COLUMN_INTERFACE_ID) {
        (void)identifier_parse(IDENTIFIER_AGENT_ID, value, &c->agent_id);
    }
    f->n++;
    f->is_about_v6 = f->is_about_v6 || !lease_column_is_of(column, LEASE_IPV4) ||
                     ((is_of_addresses(column) || column == LEASE_COLUMN_SUBNET) &&
                      strchr(c->value, ':') != NULL);
    return true;
}

/* Sets a key that is not a column condition. @value has been validated. */
static void set_page(struct lease_filter *f, const char *key, const char *value)
{
    uint64_t limit = 0;

    if (strcmp(key, "after") == 0) {
        f->has_after = parse_rank(value, &f->after);
    } else if (strcmp(key, "sort") == 0) {
        f->is_backward = value[0] == '-';
        f->sort = column_of(value + f->is_backward);
        f->is_about_v6 = f->is_about_v6 || !lease_column_is_of(f->sort, LEASE_IPV4);
    } else if (strcmp(key, "family") == 0) {
        f->families = lease_families_parse(value);
    } else if (strcmp(key, "search") == 0) {
        (void)snprintf(f->search, sizeof f->search, "%.*s", (int)sizeof f->search - 1, value);
    } else if (values_parse_number(value, ROWS_MAX, &limit)) {
        f->limit = (unsigned)limit;
    }
}

/* Returns the index of @key in lease_filter_keys, or that of the terminator. */
static unsigned index_of(const char *key)
{
    unsigned i = 0;

    while (i < ARRAY_LENGTH(checks) && strcmp(lease_filter_keys[i].name, key) != 0) {
        i++;
    }
    return i;
}

bool lease_filter_has(const char *key)
{
    return index_of(key) < ARRAY_LENGTH(checks);
}

unsigned lease_filter_families(const struct lease_filter *f)
{
    return f->families != 0 ? f->families : f->is_about_v6 ? LEASE_IPV6 : LEASE_IPV4;
}

bool lease_condition_may_be_dns_name(const struct lease_condition *c)
{
    return c->column == LEASE_COLUMN_HOSTNAME && strchr(c->value, '.') != NULL;
}

bool lease_filter_reads(const struct lease_filter *f, enum lease_column column)
{
    bool reads = f->sort == column;

    for (unsigned i = 0; i < f->n; i++) {
        const struct lease_condition *c = &f->conditions[i];

        reads = reads || c->column == column ||
                (column == LEASE_COLUMN_DNS_NAME && lease_condition_may_be_dns_name(c));
    }
    return reads;
}

const char *lease_filter_unknown(const char *key, char error[LEASE_FILTER_ERROR_MAX])
{
    struct nearest nearest = nearest_of(key);
    struct strbuf text = strbuf_of(error, LEASE_FILTER_ERROR_MAX);

    strbuf_printf(&text, "there is no key \"%.40s\"; ", is_text(key) ? key : "?");
    for (unsigned i = 0; i < ARRAY_LENGTH(checks); i++) {
        nearest_try(&nearest, lease_filter_keys[i].name);
    }
    if (nearest.best != NULL) {
        strbuf_printf(&text, "did you mean \"%s\"?", nearest.best);
        return error;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(checks); i++) {
        strbuf_printf(&text, "%s%s", i == 0 ? "there is: " : ", ", lease_filter_keys[i].name);
    }
    return error;
}

/* Copies @value, trimmed and in lower case if the column ignores case. Returns false if it is too
 * long. */
static bool write_plain(enum lease_column column, const char *value, char *out, size_t size)
{
    if (column != LEASE_COLUMN_COUNT && !lease_filter_ignores_case(column)) {
        return (size_t)snprintf(out, size, "%s", value) < size;
    }
    if (!pasted_copy(bytes_of_text(value), out, size)) {
        return false;
    }
    if (column != LEASE_COLUMN_COUNT && !hex_is_string(bytes_of_text(out))) {
        for (char *at = out; *at != '\0'; at++) {
            *at = ascii_lower(*at);
        }
    }
    return true;
}

/* Validates and sets the key with index @i. */
static bool set_plain(struct lease_filter *f, unsigned i, const char *value)
{
    bool is_condition = checks[i].column != LEASE_COLUMN_COUNT;
    bool is_pattern = is_condition && strchr(value, '*') != NULL && is_text(value);

    if (!is_pattern && !checks[i].is_good(value)) {
        return false;
    }
    if (is_condition) {
        return add_condition(f, checks[i].column, value);
    }
    set_page(f, lease_filter_keys[i].name, value);
    return true;
}

bool lease_filter_set(
    struct lease_filter *f, const char *key, const char *value, char error[LEASE_FILTER_ERROR_MAX])
{
    unsigned i = index_of(key);

    if (i == ARRAY_LENGTH(checks)) {
        (void)lease_filter_unknown(key, error);
        return false;
    }

    enum lease_column column = checks[i].column;
    char plain[2 * LEASE_FILTER_VALUE_MAX];
    char cause[VALUE_HINT_MAX];

    if (column != LEASE_COLUMN_COUNT && f->n == LEASE_FILTER_KEYS_MAX) {
        (void)snprintf(
            error,
            LEASE_FILTER_ERROR_MAX,
            "a filter has at most %d conditions",
            LEASE_FILTER_KEYS_MAX);
        return false;
    }
    if (!write_plain(column, value, plain, sizeof plain) || !set_plain(f, i, plain)) {
        (void)snprintf(
            error,
            LEASE_FILTER_ERROR_MAX,
            "%s: expected %s%s",
            key,
            lease_filter_keys[i].expected,
            lease_address_hint(is_of_addresses(column) ? value : "", cause));
        return false;
    }
    return true;
}

bool lease_pattern_matches(const char *pattern, const char *text)
{
    const char *star = NULL; /* the last `*`; `end` is where its match ends */
    const char *end = text;

    if (strchr(pattern, '[') != NULL) {
        return fnmatch(pattern, text, FNM_NOESCAPE) == 0;
    }
    while (*text != '\0') {
        if (*pattern == '*') {
            star = pattern++;
            end = text;
        } else if (*pattern == '?' || *pattern == *text) {
            pattern++;
            text++;
        } else if (star != NULL) {
            pattern = star + 1;
            text = ++end;
        } else {
            return false;
        }
    }
    return pattern[strspn(pattern, "*")] == '\0';
}
