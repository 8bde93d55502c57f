#include "storage/settings/address_lists.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/own.h"
#include "server/config/values.h"
#include "server/import/rsc_script.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/common/shown_name.h"
#include "server/manage/admin/reservations/router_charset.h"
#include "server/manage/admin/status/status.h"
#include "server/services/dns/answer/nameserver.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"
#include "storage/lease6/rules.h"
#include "storage/settings/network6.h"
#include "storage/store6.h"

/*
 * GET /v1/lists: the address lists as this node answers them.
 *
 * The loop only copies the members, and the API's thread makes their JSON. Their names come from
 * memory, so a page that stays open causes no write of the database.
 */

constexpr int WANTED_MAX = 64;

struct member {
    struct ip address;
    const char *name; /* or nullptr */
};

struct reading {
    uint64_t limit;
    unsigned n_wanted; /* 0: all */
    struct ip wanted[WANTED_MAX];

    struct copy {
        struct member *at; /* nullptr: the members are not known */
        size_t n, n_all;
    } of[ADDRESS_LISTS_MAX];
};

/* --- on the loop thread --- */

/* Returns what people call a client: its label, or else the name in its reservation @r or lease. */
static struct bytes name_among(struct bytes label, const struct reservation *r, struct bytes leased)
{
    if (label.n > 0) {
        return label;
    }
    if (r != nullptr && r->hostname.n > 0) {
        return r->hostname;
    }
    return r != nullptr && r->comment.n > 0 ? r->comment : leased;
}

static struct bytes name_of_reserved(const struct store *s, const struct reservation *r)
{
    const struct bytes none = {};

    return r == nullptr ? none : name_among(store_label(s, r->client_id, r->hw_address), r, none);
}

static struct bytes name_at4(const struct store *s, struct ip4 address)
{
    const struct network_map *map = store_map(s);
    const struct subnet *subnet = network_map_subnet_of(map, address, nullptr);
    struct lease l;

    if (subnet == nullptr || !lease_table_find(store_leases(s), address, &l) ||
        l.state != LEASE_BOUND || l.hw_address.n == 0) {
        return name_of_reserved(s, network_map_reservation_of_address(map, address));
    }

    const struct client_identity client =
        client_identity_of(l.client_key, l.hw_type, l.hw_address, l.agent_info, store_level(s));

    return name_among(
        store_label(s, l.client_key, l.hw_address),
        network_map_reservation_of_client(map, subnet, &client),
        shown_name(l.hostname, l.client_hostname));
}

static struct bytes name_at6(const struct store *s, struct prefix6 address)
{
    const struct network_map *map = store_map(s);
    struct lease6 l;

    if (!lease6_table_find(store6_leases(s), address, &l) || l.state != LEASE_BOUND) {
        return name_of_reserved(s, network6_reservation_of(map, address));
    }
    return name_among(
        store_label(s, (struct bytes){}, l.client.hw_address),
        rules6_reservation_of(map, network6_locate(map, address).network, &l.client),
        shown_name(l.hostname, l.client_hostname));
}

static struct member member_at(const struct store *s, struct ip address, struct arena *arena)
{
    const struct bytes name = ip_is6(address) ? name_at6(s, prefix6_of(ip_as6(address), IP6_BITS))
                                              : name_at4(s, ip_as4(address));

    return (struct member){ address, name.n == 0 ? nullptr : status_text(arena, name) };
}

static bool is_wanted(const struct reading *q, struct ip address)
{
    FOREACH(one, q->wanted, q->n_wanted) {
        if (ip_equal(*one, address)) {
            return true;
        }
    }
    return q->n_wanted == 0;
}

static struct copy copy_members(struct call *call, const struct admin_sources *sources, unsigned i)
{
    const struct reading *q = call->input;
    const struct lists *l = nameserver_lists(sources->nameserver);
    const struct list_members *both[] = { lists_members(l, i, false), lists_members(l, i, true) };

    if (both[0] == nullptr) {
        return (struct copy){};
    }

    struct copy c = { .n_all = both[0]->n + both[1]->n };
    const size_t n_asked = q->n_wanted > 0 ? q->n_wanted : c.n_all;
    const size_t most = n_asked < q->limit ? n_asked : (size_t)q->limit;

    c.at = arena_array(&call->arena, most + 1, sizeof *c.at);
    FOREACH(family, both, ARRAY_LENGTH(both)) {
        for (size_t k = 0; c.at != nullptr && c.n < most && k < (*family)->n; k++) {
            if (is_wanted(q, (*family)->at[k])) {
                c.at[c.n++] = member_at(sources->store, (*family)->at[k], &call->arena);
            }
        }
    }
    return c;
}

static json_t *fetches_json(const struct lists *l, const struct address_lists *all, unsigned list)
{
    json_t *routers = json_array();

    for (unsigned i = 0; i < all->n_routers; i++) {
        const int64_t age = lists_age_ms(l, i, list);

        (void)json_array_append_new(
            routers,
            JSON_OBJ(
                J_TEXT("address", IP_TEXT(ip_of_bytes(all->routers[i]))),
                J_VALUE("fetched_ms_ago", age < 0 ? json_null() : json_integer(age)),
                J_BOOL("is_overdue", lists_is_overdue(l, i, list))));
    }
    return routers;
}

static json_t *list_json(const struct lists *l, const struct address_lists *all, unsigned i)
{
    const struct address_list *list = &all->lists[i];
    char dns_name[ADDRESS_LIST_DNS_NAME_MAX];
    json_t *networks = json_array();

    (void)address_list_dns_name(all, list, dns_name);
    FOREACH(name, list->networks, list->n_networks) {
        (void)json_array_append_new(networks, json_stringn((const char *)name->at, name->n));
    }
    return JSON_OBJ(
        J_BYTES("name", list->name),
        list->tag.n == 0 ? J_NULL("tag") : J_BYTES("tag", list->tag),
        J_VALUE("networks", networks),
        J_TEXT("dns_name", dns_name),
        J_VALUE("routers", fetches_json(l, all, i)),
        J_BOOL("is_too_long", lists_is_too_long(l, i)));
}

static bool read_lists(struct call *call, const struct admin_sources *sources)
{
    const struct address_lists *all =
        &network_map_settings(store_map(sources->store))->address_lists;
    struct reading *q = call->input;

    call->json = json_array();
    for (unsigned i = 0; i < all->n_lists; i++) {
        q->of[i] = copy_members(call, sources, i);
        if (json_array_append_new(
                call->json, list_json(nameserver_lists(sources->nameserver), all, i)) != 0) {
            json_decref(TAKE(call->json));
            break;
        }
    }
    return false;
}

/* --- on the API's thread --- */

static bool parse_addresses(const char *text, struct reading *q)
{
    while (q->n_wanted < WANTED_MAX) {
        const size_t n = strcspn(text, ",");
        char word[IP_TEXT_MAX] = {};

        if (n >= sizeof word || !ip_parse(memcpy(word, text, n), &q->wanted[q->n_wanted])) {
            return false;
        }
        q->n_wanted++;
        if (text[n] == '\0') {
            return true;
        }
        text += n + 1;
    }
    return false;
}

/* Returns false with @answer filled in. */
static bool read_arguments(
    const struct http_request *request, struct http_answer *answer, struct reading *q)
{
    const char *limit = http_argument(request, "limit");
    const char *addresses = http_argument(request, "addresses");

    if (limit != nullptr && !values_parse_number(limit, INT32_MAX, &q->limit)) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "limit: expected a number", nullptr);
        return false;
    }
    if (addresses != nullptr && !parse_addresses(addresses, q)) {
        http_problem(
            answer,
            MHD_HTTP_BAD_REQUEST,
            "addresses: expected up to 64 addresses, with commas between them",
            nullptr);
        return false;
    }
    return true;
}

static void add_members(json_t *list, const struct copy *c)
{
    json_t *members = c->at == nullptr ? json_null() : json_array();

    for (size_t i = 0; c->at != nullptr && i < c->n; i++) {
        const struct member *m = &c->at[i];

        (void)json_array_append_new(
            members,
            JSON_OBJ(
                J_TEXT("address", IP_TEXT(m->address)),
                J_VALUE("name", m->name == nullptr ? json_null() : rows_text(m->name))));
    }
    (void)json_object_set_new(
        list, "n_members", c->at == nullptr ? json_null() : json_integer((json_int_t)c->n_all));
    (void)json_object_set_new(list, "members", members);
}

static bool is_ascii(struct bytes text)
{
    FOREACH(c, text.at, text.n) {
        if (*c >= 0x80) {
            return false;
        }
    }
    return true;
}

/* A name beyond ASCII gets no commands without an encoding: the router would fill another list than
 * the one that its rules use. */
static void add_commands(json_t *list, struct rsc_charset *charset)
{
    const struct bytes name = bytes_of_text(member_text(list, "name"));
    AUTO_FREE uint8_t *buffer = nullptr;
    const struct bytes theirs = rsc_charset_encode(charset, name, &buffer);

    (void)json_object_set_new(
        list,
        "routeros",
        charset->name == nullptr && !is_ascii(name)
            ? json_null()
            : rsc_script_follow_list(theirs, member_text(list, "dns_name")));
}

void api_list_address_lists(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { read_lists, nullptr };
    struct reading q = { .limit = INT32_MAX };
    struct rsc_charset charset;

    if (!read_arguments(request, answer, &q) || !router_charset_read(request, answer, &charset)) {
        return;
    }

    struct call *call = handler_read(request, &task, &q, sizeof q, answer);

    if (call != nullptr && call->json != nullptr) {
        const struct reading *found = call->input;

        for (size_t i = 0; i < json_array_size(call->json); i++) {
            add_members(json_array_get(call->json, i), &found->of[i]);
            add_commands(json_array_get(call->json, i), &charset);
        }
        http_answer_json(
            answer,
            MHD_HTTP_OK,
            JSON_OBJ(
                J_VALUE("lists", TAKE(call->json)),
                J_VALUE("charsets", router_charset_choices(&charset))));
    }
    (void)call_free(call);
}
