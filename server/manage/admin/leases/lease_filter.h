#ifndef SERVER_ADMIN_LEASES_LEASE_FILTER_H
#define SERVER_ADMIN_LEASES_LEASE_FILTER_H

#include "server/manage/admin/leases/where.h"

/* Parses the selection, sort and paging arguments of GET /v1/leases. Pure. */
constexpr int LEASE_FILTER_SEARCH_MAX = 401; /* fits any domain name, and any DUID with colons */
constexpr int LEASE_FILTER_LIMIT_DEFAULT = 1000;
constexpr int LEASE_FILTER_LIMIT_MAX = 100000;

/* The position of a lease in the requested order: its sort key, then its address. Also the paging
 * cursor. */
struct lease_rank {
    struct lease_address address;
    uint16_t n_key;
    /* The first octet sorts NULL last; the column's key follows. Empty when sorting by address. */
    uint8_t key[LEASE_KEY_MAX + 1];
};

struct lease_filter {
    struct where where;
    char search
        /* substring of an address, MAC address, host name, network or state */
        [LEASE_FILTER_SEARCH_MAX];
    enum lease_column sort;
    bool is_backward, has_after;
    unsigned families;       /* mask of enum lease_family from `family`; 0: both */
    bool is_for_held;        /* excludes leases that have ended */
    uint64_t columns;        /* bit i: the rows have the column i; 0: all, and the vendor */
    unsigned limit;          /* 0: the default */
    struct lease_rank after; /* cursor: `next` of the previous page */
};

struct lease_filter_key {
    const char *name;
    bool (*set)(struct lease_filter *f, const char *value);
    const char *expected;
};

/* The keys beside those of the selection, terminated by a nullptr name. */
extern const struct lease_filter_key lease_filter_keys[];

/* Returns how many rows a page of @f has at most, on a node with @n_leases. */
unsigned lease_filter_limit(const struct lease_filter *f, uint32_t n_leases);

/* Returns true if @f filters or sorts by @column. */
bool lease_filter_reads(const struct lease_filter *f, enum lease_column column);

/* Parses "4", "6" or "all" into a mask of enum lease_family. Returns 0 for anything else. */
unsigned lease_families_parse(const char *text);

/* Applies one query argument to @f. Returns false, with a message in @error, for an unknown key or
 * an invalid value. */
bool lease_filter_set(
    struct lease_filter *f, const char *key, const char *value, char error[WHERE_ERROR_MAX]);

/* Returns true for a `hostname` condition with a dot, which also matches the lease's DNS name. */
bool lease_condition_may_be_dns_name(const struct where_condition *c);

/* Formats a cursor for `after`: "192.168.1.5", preceded by the sort key in hex and "@" if there is
 * one. Returns @out. */
constexpr int LEASE_RANK_TEXT_MAX = 2 * (LEASE_KEY_MAX + 1) + 1 + PREFIX6_TEXT_MAX;

const char *lease_rank_text(
    struct bytes key, const struct lease_address *address, char out[LEASE_RANK_TEXT_MAX]);

#endif
