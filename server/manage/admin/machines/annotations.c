#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/err.h"
#include "proto/dhcp/client_id.h"
#include "proto/option/text.h"
#include "server/manage/admin/machines/scan.h"

/* Reads all reservations, blocks (deny list entries) and labels (operators' names for clients) from
 * the database, and assigns each to its machine. */

enum {
    IS_KIND,
    IS_ID, /* for a block or a label: its time */
    IS_ADDRESS,
    IS_MAC,
    IS_CLIENT,
    IS_DUID,
    IS_PREFIX,
    IS_NAME,
    IS_COMMENT,
    IS_NETWORK, /* for a block or a label: its author */
    IS_PORT,
    IS_VERSION, /* of a block; 0 for one of the settings */
    IS_V6,      /* reserved addresses and prefixes, separated by spaces; or a block_id */
    PARTS,
    CLIENT_BITS = 1 << 20,
};

#define OF_SUBJECT(kind, block_id, table)                                                  \
    "SELECT " kind ", put_at_ms, NULL, iif(kind = 'hw-address', value, NULL), "            \
    "iif(kind = 'client-id', value, NULL), iif(kind = 'duid', value, NULL), "              \
    "iif(kind = 'hw-prefix', value, NULL), NULL, "                                         \
    "CAST(comment AS TEXT), CAST(author AS TEXT), NULL, version, " block_id " FROM " table \
    " WHERE kind NOT LIKE 'address%'"
#define OF_BLOCKS OF_SUBJECT("1", "block_id", "block")
#define OF_CLASSES                                                               \
    OF_SUBJECT(                                                                  \
        "1",                                                                     \
        "NULL",                                                                  \
        "(SELECT c.*, 0 AS version, applied_at_ms AS put_at_ms, NULL AS author " \
        "FROM class_block AS c, setting)")
#define OF_LABELS OF_SUBJECT("2", "NULL", "label")

/*
 * Queries the tables, because the views are too slow for hundreds of thousands of rows.
 * Reservations without an address come first, as their host names link the others. LIMIT forces
 * SQLite to keep that order.
 */
static const char sql[] =
    "SELECT * FROM (SELECT 0, r.id, r.address, r.hw_address, r.client_id, r.duid, NULL, "
    "CAST(r.hostname AS TEXT), CAST(r.comment AS TEXT), coalesce(r.network6, n.name), "
    "coalesce(r.circuit_id, r.interface_id), NULL, r.reserved6 FROM reservation AS r "
    "LEFT JOIN subnet AS s ON s.id = r.subnet_id LEFT JOIN network AS n ON n.id = s.network_id "
    "ORDER BY r.address LIMIT -1) UNION ALL " OF_CLASSES " UNION ALL " OF_BLOCKS
    " UNION ALL " OF_LABELS;

struct reading {
    struct scan *scan;
    struct annotation **end;
    json_t *given;    /* set of host names from reservations without an address */
    uint8_t *clients; /* bitmap of the hashes of client IDs in annotations, or nullptr */
};

static struct bytes keep_text(struct scan *s, const char *text)
{
    return arena_copy(&s->arena, bytes_of_text(text));
}

static struct bytes keep_octets(struct scan *s, const char *hex)
{
    uint8_t octets[CLIENT_ID_MAX];
    struct writer out = writer_of(octets, sizeof octets);

    return hex[0] != '\0' && text_parse_hex(hex, &out) ? arena_copy(&s->arena, writer_done(&out))
                                                       : bytes_of(nullptr, 0);
}

static void join(
    struct groups *g, uint32_t number, enum group_identifier_kind kind, struct bytes identifier)
{
    if (identifier.n > 0) {
        (void)groups_join(g, number, groups_number(g, kind, identifier));
    }
}

/* Records whether the query's search term or ID matches an IPv6 address or prefix in @list. */
static void read_v6(const struct scan *s, struct annotation *annotation, const char *list)
{
    annotation->has_v6 = list[0] != '\0';
    annotation->has_prefix = strchr(list, '/') != nullptr;
    while (list[0] != '\0' && (s->term.n > 0 || s->v6.length != 0)) {
        size_t n = strcspn(list, " ");
        char text[PREFIX6_TEXT_MAX];
        struct prefix6 p;

        (void)snprintf(text, sizeof text, "%.*s", (int)n, list);
        if (prefix6_parse_short(text, &p)) {
            annotation->is_found |= s->term.n > 0 && search_term_is_in_v6(&s->term, p);
            annotation->is_named |= s->v6.length != 0 && prefix6_covers(p, s->v6);
        }
        list += n + (list[n] != '\0');
    }
}

static void read_reservation(
    struct reading *r, struct annotation *annotation, const char *const parts[PARTS])
{
    struct scan *s = r->scan;
    struct groups *g = &s->client_index->groups;
    uint8_t id[sizeof annotation->id];
    struct writer out = writer_of(id, sizeof id);

    annotation->id = strtoull(parts[IS_ID], nullptr, 10);
    annotation->address = ip4_of((uint32_t)strtoul(parts[IS_ADDRESS], nullptr, 10));
    annotation->name = keep_text(s, parts[IS_NAME]);
    annotation->comment = keep_text(s, parts[IS_COMMENT]);
    annotation->network = keep_text(s, parts[IS_NETWORK]);
    annotation->is_elsewhere = s->network != nullptr && annotation->network.n > 0 &&
                               !scan_selects_network(s, annotation->network);
    annotation->is_noted =
        s->term.n > 0 && search_words_are_in(&s->term.words, annotation->comment);
    annotation->port = keep_octets(s, parts[IS_PORT]);
    annotation->duid = keep_octets(s, parts[IS_DUID]);
    annotation->is_named = !ip4_is_any(s->address) && ip4_equal(annotation->address, s->address);
    read_v6(s, annotation, parts[IS_V6]);
    writer_u64(&out, annotation->id);
    annotation->identifier = groups_number(g, GROUP_RESERVATION, writer_done(&out));
    join(g, annotation->identifier, GROUP_MAC, annotation->mac);
    join(g, annotation->identifier, GROUP_CLIENT, annotation->client);
    join(g, annotation->identifier, GROUP_DUID, annotation->duid);
    if (ip4_is_any(annotation->address) && !annotation->has_v6) {
        (void)json_object_set_new(r->given, parts[IS_NAME], json_true());
    }
    if (json_object_get(r->given, parts[IS_NAME]) != nullptr) {
        join(g, annotation->identifier, GROUP_NAME, annotation->name);
    }
}

static struct block block_of(
    struct scan *s, const struct annotation *annotation, const char *const *parts)
{
    struct bytes prefix = keep_octets(s, parts[IS_PREFIX]);
    struct bytes duid = keep_octets(s, parts[IS_DUID]);

    return (struct block){
        .subject = prefix.n > 0 ? (struct block_subject){ BLOCK_HW_PREFIX, prefix }
                   : duid.n > 0 ? (struct block_subject){ BLOCK_DUID, duid }
                   : annotation->mac.n > 0
                       ? (struct block_subject){ BLOCK_HW_ADDRESS, annotation->mac }
                       : (struct block_subject){ BLOCK_CLIENT_ID, annotation->client },
        .version = strtoull(parts[IS_VERSION], nullptr, 10),
        .put_at = { strtoll(parts[IS_ID], nullptr, 10) },
        .comment = keep_text(s, parts[IS_COMMENT]),
        .author = keep_text(s, parts[IS_NETWORK]),
        .block_id = strtoull(parts[IS_V6], nullptr, 10),
    };
}

static bool matches_term(
    const struct search_term *p, const struct annotation *annotation, const char *const *parts)
{
    return p->n > 0 &&
           (search_term_is_in_name(p, annotation->name) ||
            search_term_is_in(p, annotation->network) || search_term_is_in(p, annotation->port) ||
            search_term_is_in_mac(p, annotation->mac) ||
            (annotation->kind != ANNOTATION_RESERVATION &&
             search_words_are_in(&p->words, bytes_of_text(parts[IS_COMMENT]))) ||
            search_term_is_in(p, bytes_of_text(parts[IS_CLIENT])) ||
            search_term_is_in_duid(p, annotation->duid) || search_term_is(p, annotation->client) ||
            search_term_is(p, annotation->port) ||
            (!ip4_is_any(annotation->address) &&
             search_term_is_in_address(p, annotation->address)));
}

static bool remember_client(struct reading *r, struct bytes client)
{
    uint32_t bit = client_index_hash(client) % CLIENT_BITS;

    r->clients = r->clients == nullptr ? calloc(CLIENT_BITS / 8, 1) : r->clients;
    if (r->clients != nullptr) {
        r->clients[bit / 8] |= (uint8_t)(1u << bit % 8);
    }
    return r->clients != nullptr;
}

static bool keep_annotation(void *data, unsigned n, const struct query_cell *cells)
{
    struct reading *r = data;
    struct scan *s = r->scan;
    struct annotation *annotation = arena_array(&s->arena, 1, sizeof *annotation);
    const char *parts[PARTS];

    if (annotation == nullptr) {
        return false;
    }
    for (unsigned i = 0; i < PARTS; i++) {
        parts[i] = i < n && cells[i].text != nullptr ? cells[i].text : "";
    }
    annotation->kind = (enum annotation_kind)(parts[IS_KIND][0] - '0');
    annotation->mac = keep_octets(s, parts[IS_MAC]);
    annotation->client = keep_octets(s, parts[IS_CLIENT]);
    if (annotation->kind == ANNOTATION_RESERVATION) {
        read_reservation(r, annotation, parts);
    } else {
        struct block *block = arena_alloc(&s->arena, sizeof *block);

        if (block == nullptr) {
            return false;
        }
        *block = block_of(s, annotation, parts);
        if (block->subject.kind == BLOCK_HW_PREFIX) {
            return block_table_put(s->prefixes, block) == 0;
        }
        annotation->block = block;
        annotation->duid =
            block->subject.kind == BLOCK_DUID ? block->subject.value : annotation->duid;
        annotation->name = annotation->kind == ANNOTATION_LABEL ? block->comment : annotation->name;
        annotation->identifier =
            block->subject.kind == BLOCK_DUID
                ? groups_number(&s->client_index->groups, GROUP_DUID, block->subject.value)
                : client_index_identifier(s->client_index, annotation->mac, annotation->client);
        if (block->block_id != 0) {
            join(
                &s->client_index->groups,
                annotation->identifier,
                GROUP_BLOCK,
                bytes_of(&block->block_id, sizeof block->block_id));
        }
    }
    annotation->is_found |= matches_term(&s->term, annotation, parts);
    *r->end = annotation;
    r->end = &annotation->next;
    return annotation->client.n == 0 || remember_client(r, annotation->client);
}

/* Joins the MAC addresses of leases with the client IDs in annotations. The bitmap saves most
 * leases a lookup in the large hash table. */
static void join_clients(const struct reading *r)
{
    struct client_index *c = r->scan->client_index;

    for (uint32_t i = 0; i < c->n_rows; i++) {
        uint32_t bit = c->rows[i].client_hash % CLIENT_BITS;
        uint32_t identifier = 0;
        struct lease l;

        if ((r->clients[bit / 8] >> bit % 8 & 1) != 0 && c->rows[i].mac != 0 &&
            lease_cache_at(r->scan->cache, i, &l) &&
            groups_find(&c->groups, GROUP_CLIENT, l.client_key, &identifier)) {
            (void)groups_join(&c->groups, c->rows[i].mac - 1, identifier);
        }
    }
}

int scan_read_annotations(struct scan *s, const char *database, char error[QUERY_ERROR_MAX])
{
    static const struct query_limits limits = { .rows = UINT32_MAX, .ms = ROWS_LEASES_MS };
    struct reading reading = { .scan = s, .end = &s->annotations, .given = json_object() };
    const struct query_sink sink = { &reading, rows_pass_columns, keep_annotation };
    int r = query_run(database, sql, &limits, &sink, error);

    for (unsigned i = 0; i < s->refused->n; i++) {
        const struct refused *one = &s->refused->at[i];
        uint32_t identifier =
            client_index_identifier(s->client_index, scan_mac_of(one), one->client_key);
        uint32_t bit = client_index_hash(one->client_key) % CLIENT_BITS;

        join(
            &s->client_index->groups,
            identifier,
            GROUP_DUID,
            one->is_ipv6 ? one->client_key : client_id_duid(one->client_key));
        if (reading.clients != nullptr && (reading.clients[bit / 8] >> bit % 8 & 1) != 0) {
            join(&s->client_index->groups, identifier, GROUP_CLIENT, one->client_key);
        }
    }
    if (r == 0 && reading.clients != nullptr) {
        join_clients(&reading);
    }
    json_decref(reading.given);
    free(reading.clients);
    return s->arena.is_exhausted || s->client_index->groups.has_failed ? ERR_NOMEM : r;
}
