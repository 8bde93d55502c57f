#ifndef SERVER_ADMIN_MACHINES_SCAN_H
#define SERVER_ADMIN_MACHINES_SCAN_H

#include "server/manage/admin/leases/search.h"
#include "server/manage/admin/machines/machines.h"
#include "server/manage/admin/status/refused.h"
#include "storage/lease/slots.h"

/*
 * The state of one machines_find() request while it scans all leases. Internal to this directory.
 *
 * A machine is a group of identifiers (leases/groups.h). Most have a single lease and nothing else.
 * These get no record: they are computed on the fly when they are filtered, so a request reads each
 * lease once and writes almost nothing. All other machines, and those on the page, get a struct
 * machine.
 */
#define REF_IS_SINGLE UINT32_C(0x80000000)

enum annotation_kind { ANNOTATION_RESERVATION, ANNOTATION_BLOCK, ANNOTATION_LABEL };

/* What an operator has stored about a machine: a reservation, a block (deny list entry) or a label
 * (a name for it). */
struct annotation {
    struct annotation *next;
    const struct annotation *sibling; /* the next in `reservations` of struct extra */
    enum annotation_kind kind;
    uint32_t identifier;
    bool is_found;
    bool is_noted, is_tagged; /* a reservation has the query's term in its comment; its tag */
    bool is_elsewhere; /* a reservation in another network than the query's, which does not count */
    bool is_named;     /* it reserves the address in the query's `id` */
    bool has_v6;       /* it reserves an IPv6 address or prefix */
    bool has_prefix;   /* it reserves a prefix */
    struct bytes mac, client, duid; /* each may be empty */
    struct bytes name;              /* a host name, or the label */
    uint64_t id;                    /* this and the next three: reservations only */
    struct ip4 address;
    struct bytes network, port, comment;
    const struct block *block; /* blocks and labels only; one of the settings has version 0 */
};

/* Data that few machines have, kept out of struct machine to save memory. */
struct extra {
    const struct refused *refused; /* its last request, if that was refused */
    const struct annotation
        *reserved; /* its main annotation: preferably a reservation with an address */
    const struct annotation *reservations; /* a list of those that count */
    struct bytes label, comment, given, block_comment;
    json_t *shown; /* its JSON, if it is on the page */
};

struct machine {
    int64_t first_ms, seen_ms; /* 0: never */
    struct extra *extra;       /* or nullptr */
    uint32_t lease;            /* cache slot of the primary lease, plus one; 0: none */
    uint32_t is;               /* enum machine_is */
    int64_t seen6_ms;          /* this and the next: the same for IPv6 */
    uint32_t lease6;
};

static inline int64_t machine_seen_ms(const struct machine *m)
{
    return m->seen_ms > m->seen6_ms ? m->seen_ms : m->seen6_ms;
}

struct scan {
    const struct machine_query *query;
    const struct lease_cache *cache;
    struct client_index *client_index;
    const struct refused_list *refused;
    struct search_term term;        /* the search term */
    struct lease_names lease_names; /* the DNS names that start with it */
    struct ip4 address;             /* the query's `id` as an IPv4 address, or IP4_ANY */
    struct prefix6 v6;              /* the same for IPv6, or length 0 */
    struct bytes id;                /* the same as a MAC address or identifier, or empty */
    uint32_t n_slots4;              /* IPv4 slots of the cache */
    int64_t now_ms;
    struct arena arena;
    struct annotation *annotations;
    struct block_table *prefixes; /* blocks by MAC address prefix */
    bool has_prefixes;
    bool is_in_network; /* the term occurs in the name of a network */
    /* By group: the number of its record; or REF_IS_SINGLE and the slot of its only lease; or 0. */
    uint32_t *group_refs;
    struct slots machines;                 /* the records */
    struct machine spare;                  /* returned instead of a record when out of memory */
    const struct where_condition *network; /* of the query, or nullptr */
    uint8_t
        *unmet; /* by group: a bit for each other condition that it fails; nullptr: there is none */
    bool *is_present; /* by group: it has a reservation or a running lease in `network` */
    bool *is_chosen;  /* by group, if the query has a visitor */
    uint8_t *on_page; /* a bit for each group: faster to scan than `group_refs` */
};

/* The fields that a list shows and sorts by. All are borrowed, and empty if unknown. */
struct machine_summary {
    struct bytes name, mac, client, network, port;
    struct ip4 address;             /* currently leased, or else reserved */
    const struct prefix6 *address6; /* current address, or else delegated prefix, or nullptr */
};

/* annotations.c: reads the annotations, and joins their identifiers. Returns 0, ERR_* or a
 * query_outcome. */
[[nodiscard]] int scan_read_annotations(
    struct scan *s, const char *database, char error[QUERY_ERROR_MAX]);

/* scan.c */
struct extra *scan_extra(struct scan *s, struct machine *m); /* nullptr: out of memory */
struct machine_summary scan_summary(const struct scan *s, const struct machine *m);
struct bytes scan_mac_of(const struct refused *r);

/* Returns the record of the machine with the number @identifier, creating it if necessary. */
struct machine *scan_machine(struct scan *s, uint32_t identifier);

/* Computes a machine that has no record. If it has a single lease, returns that in *@ret_lease
 * (borrowed). */
void scan_compute_machine(
    const struct scan *s, uint32_t group, struct machine *ret_machine, struct lease *ret_lease);

/* Fills in the summary of a machine from its lease @l alone. */
void scan_lease_summary(
    const struct scan *s,
    const struct machine *m,
    const struct lease *l,
    struct machine_summary *ret);

/* Runs s->query like machines_find(), on @cache, which the caller has entered. s->query and
 * s->refused must be set, and the rest of @s zero. Returns 0, ERR_* or a query_outcome. */
[[nodiscard]] int scan_run(
    struct scan *s,
    struct lease_cache *cache,
    const char *database,
    json_t **ret_found,
    char error[QUERY_ERROR_MAX]);

static inline uint32_t scan_group(const struct scan *s, uint32_t identifier)
{
    const struct groups *g = &s->client_index->groups;

    return g->parents[identifier] == identifier ? identifier : groups_root(g, identifier);
}

/* Returns what an operator has called a machine: its label, or the comment of its reservation. That
 * of a block may be only a reason, so a host name comes before it. May be empty. */
static inline struct bytes scan_called(const struct machine *m, const struct machine_summary *f)
{
    const struct extra *k = m->extra;

    if (k == nullptr || k->label.n + k->comment.n == 0) {
        return k == nullptr || f->name.n > 0 ? bytes_of(nullptr, 0) : k->block_comment;
    }
    return k->label.n > 0 ? k->label : k->comment;
}

/* Returns the `block_id` of @b, which may be nullptr. */
static inline json_t *scan_block_id_json(const struct block *b)
{
    return b == nullptr || b->block_id == 0 ? json_null() : json_integer((json_int_t)b->block_id);
}

/* Returns whether the query, which must have a condition on the network, selects @network. */
static inline bool scan_selects_network(const struct scan *s, struct bytes network)
{
    return where_meets_cell(
        s->network, (struct lease_cell){ .kind = LEASE_CELL_TEXT, .bytes = network });
}

static inline bool scan_is_active(const struct scan *s, const struct lease *l)
{
    return (l->state == LEASE_BOUND || l->state == LEASE_REVOKED) && l->expires_at.ms > s->now_ms;
}

/*
 * find.c. Each returns a machine, or nullptr:
 * - scan_find_holder(): the current or last holder of s->address.
 * - scan_find_holder6(): the current holder of s->v6, else @owner, else the last holder.
 * - scan_find_by_identifier(): the one with the MAC address, client ID or DUID @hex.
 */
struct machine *scan_find_holder(struct scan *s);
struct machine *scan_find_holder6(struct scan *s, struct machine *owner);
struct machine *scan_find_by_identifier(struct scan *s, const char *hex);

/* select.c: scan_select() sets s->unmet and s->is_present, and returns 0, ERR_* or a query_outcome.
 * scan_visit() calls the query's visitor, if it has one, for the machines that scan_choose() has
 * counted. */
void scan_visit(const struct scan *s);
[[nodiscard]] int scan_select(struct scan *s, const char *database, char error[QUERY_ERROR_MAX]);

/* choose.c: returns the result of machines_find(), still without the machines' details, or nullptr
 * when out of memory. */
json_t *scan_choose(struct scan *s);

/* brief.c: writes the @n machines of @groups to the query's `briefs`. Returns false when out of
 * memory. */
bool scan_write_briefs(struct scan *s, const uint32_t *groups, size_t n);

/*
 * show.c: scan_show() creates the JSON of a machine on the page. scan_fill_in() then adds the
 * leases, reservations, blocks and labels of all of them, and returns 0, ERR_* or a query_outcome.
 */
json_t *scan_show(struct scan *s, uint32_t group);
[[nodiscard]] int scan_fill_in(struct scan *s, const char *database, char error[QUERY_ERROR_MAX]);

/* identifiers.c: adds the `identifiers` of the host that the query's `id` names to the machine on
 * the page. Returns 0 or ERR_NOMEM. */
[[nodiscard]] int scan_show_identifiers(struct scan *s, uint32_t group);

#endif
