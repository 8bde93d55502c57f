#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "server/manage/admin/kea/commands.h"
#include "server/manage/admin/kea/lease_rows.h"
#include "server/manage/admin/leases/cache.h"
#include "server/manage/admin/leases/one_lease.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

/* The commands of Kea's hook lease_cmds that read and delete leases. */

/* --- lists --- */

static void add_to_list(const struct kea_lease *l, void *list)
{
    kea_list_add(list, kea_lease_json(l));
}

static void answer_list(struct kea_call *c, struct kea_list *list, bool is_good, bool has_count)
{
    if (is_good && list->n > KEA_LIST_MAX) {
        is_good = kea_say(
            c,
            KEA_ERROR,
            "more than %d leases; use lease%u-get-page, with a limit up to that",
            KEA_LIST_MAX,
            kea_version(c));
    }
    if (!is_good) {
        kea_list_drop(list);
    } else if (
        kea_list_close(c, list, has_count ? JSON_OBJ(J_INT("count", list->n)) : nullptr, "}")) {
        (void)kea_say(
            c,
            list->n > 0 ? KEA_DONE : KEA_EMPTY,
            "%zu IPv%u lease(s) found.",
            list->n,
            kea_version(c));
    }
}

/* One lease more than an answer may have shows that there are too many. A shortened page would look
 * like the last one. */
static void answer_walk(struct kea_call *c, struct kea_lease_walk walk, bool has_count)
{
    struct kea_list list;

    walk.limit = walk.limit > KEA_LIST_MAX ? KEA_LIST_MAX + 1 : walk.limit;
    if (kea_enter(c, walk.limit)) {
        kea_list_open(&list, "{\"leases\":[");
        answer_list(c, &list, kea_leases_walk(c, &walk, add_to_list, &list), has_count);
        kea_leave(c, walk.limit);
    }
}

void kea_lease_get_all(struct kea_call *c)
{
    const json_t *subnets = json_object_get(c->arguments, "subnets");

    answer_walk(c, (struct kea_lease_walk){ .subnets = subnets, .limit = SIZE_MAX }, false);
}

/* Reads a state by Kea's number or name. No lease is listed in those beyond KEA_STATE_EXPIRED. */
static bool read_state(struct kea_call *c, enum kea_state *ret_state)
{
    static const char *const names[] = {
        "assigned", "declined", "expired-reclaimed", "released", "registered"
    };
    const json_t *given = json_object_get(c->arguments, "state");

    for (int i = 0; i < (int)ARRAY_LENGTH(names); i++) {
        if (json_is_integer(given) ? json_integer_value(given) == i
                                   : strcmp(member_text(c->arguments, "state"), names[i]) == 0) {
            *ret_state = i <= KEA_STATE_EXPIRED ? (enum kea_state)i : KEA_STATE_NONE;
            return true;
        }
    }
    return kea_say(
        c, KEA_ERROR, "'state': expected 0 to 4, or a name such as assigned or declined");
}

void kea_lease_get_by_state(struct kea_call *c)
{
    json_t *id = json_object_get(c->arguments, "subnet-id");
    json_auto_t *subnets = json_integer_value(id) == 0 ? nullptr : json_array();
    enum kea_state state = KEA_STATE_NONE;

    (void)json_array_append(subnets, id);
    if (read_state(c, &state)) {
        answer_walk(
            c,
            (struct kea_lease_walk){ .subnets = subnets, .state = &state, .limit = SIZE_MAX },
            false);
    }
}

void kea_lease_get_page(struct kea_call *c)
{
    bool is_first = strcmp(member_text(c->arguments, "from"), "start") == 0;
    struct lease_address from;
    struct kea_lease_walk walk = { .after = is_first ? nullptr : &from };

    if (kea_read_limit(c, &walk.limit) && (is_first || kea_read_address(c, "from", &from))) {
        answer_walk(c, walk, true);
    }
}

/* --- searches --- */

struct wanted {
    enum lease_column column; /* HW_ADDRESS, HOSTNAME, or CLIENT_ID, which also is the DUID */
    struct bytes value;
};

struct matches {
    struct lease_address *at;
    size_t n, capacity;
};

static bool is_match(const struct wanted *w, const struct lease *l)
{
    if (w->column == LEASE_COLUMN_HOSTNAME) {
        return bytes_equal_nocase(l->hostname, w->value);
    }
    return bytes_equal(
        w->column == LEASE_COLUMN_HW_ADDRESS ? l->hw_address : l->client_key, w->value);
}

static int compare_addresses(const void *a, const void *b)
{
    return lease_address_compare(a, b);
}

/* Finds the addresses in the lease cache, because the loop's tables have no index for most keys.
 * The caller frees m->at. */
static bool search(struct kea_call *c, const struct wanted *w, struct matches *m)
{
    const struct lease_cache *cache = c->request->leases;
    bool is_good = true;
    uint32_t cursor = 0;
    uint32_t slot = 0;
    struct lease l;

    if (!kea_enter_cache(c)) {
        return false;
    }
    while (is_good && m->n <= KEA_LIST_MAX && lease_cache_next(cache, c->family, &cursor, &slot)) {
        if (!lease_cache_at(cache, slot, &l) || l.state != LEASE_BOUND || !is_match(w, &l)) {
            continue;
        }
        is_good = ARRAY_RESERVE(m->at, m->capacity, m->n + 1);
        if (is_good) {
            m->at[m->n++] =
                kea_is_ipv6(c) ? (struct lease_address){ .v6 = lease_cache_v6(cache, slot)->prefix }
                               : (struct lease_address){ .v4 = l.address };
        }
    }
    lease_cache_leave(c->request->leases);
    if (m->n > 0) {
        qsort(m->at, m->n, sizeof *m->at, compare_addresses);
    }
    return is_good && (m->n <= KEA_LIST_MAX ||
                       kea_say(c, KEA_ERROR, "more than %d leases match", KEA_LIST_MAX));
}

static void answer_search(struct kea_call *c, struct wanted w)
{
    struct matches m = {};
    struct kea_list list;

    if (search(c, &w, &m) && kea_enter(c, m.n)) {
        kea_list_open(&list, "{\"leases\":[");
        answer_list(c, &list, kea_leases_fetch(c, m.at, m.n, add_to_list, &list), false);
        kea_leave(c, m.n);
    }
    free(m.at);
}

static void answer_by_identifier(struct kea_call *c, const char *name, enum identifier_kind kind)
{
    enum lease_column column =
        kind == IDENTIFIER_MAC ? LEASE_COLUMN_HW_ADDRESS : LEASE_COLUMN_CLIENT_ID;
    struct identifier id;

    if (kea_read_identifier(c, name, kind, &id)) {
        answer_search(c, (struct wanted){ column, identifier_bytes(&id) });
    }
}

void kea_lease_get_by_hw_address(struct kea_call *c)
{
    answer_by_identifier(c, "hw-address", IDENTIFIER_MAC);
}

void kea_lease_get_by_client_id(struct kea_call *c)
{
    answer_by_identifier(c, "client-id", IDENTIFIER_CLIENT_ID);
}

void kea_lease_get_by_duid(struct kea_call *c)
{
    answer_by_identifier(c, "duid", IDENTIFIER_DUID);
}

void kea_lease_get_by_hostname(struct kea_call *c)
{
    struct bytes name = bytes_of_text(member_text(c->arguments, "hostname"));

    if (name.n == 0) {
        (void)kea_say(c, KEA_ERROR, "'hostname' is empty");
    } else {
        answer_search(c, (struct wanted){ LEASE_COLUMN_HOSTNAME, name });
    }
}

/* --- one lease --- */

enum lease_type { TYPE_ANY = -1, TYPE_NA, TYPE_TA, TYPE_PD }; /* with Kea's numbers */

/* The lease that the arguments of leaseN-get and leaseN-del name. */
struct choice {
    const struct kea_call *call;
    enum lease_type type;
    bool is_by_address;
    json_t *json; /* nullptr: there is none */
    struct lease_address address;
    enum kea_state state;
};

static bool read_type(struct kea_call *c, enum lease_type *ret)
{
    static const char *const names[] = { "IA_NA", "IA_TA", "IA_PD" };
    const json_t *type = json_object_get(c->arguments, "type");

    *ret = TYPE_ANY;
    for (int i = TYPE_NA; i <= TYPE_PD; i++) {
        if ((json_is_integer(type) && json_integer_value(type) == i) ||
            strcmp(member_text(c->arguments, "type"), names[i]) == 0) {
            *ret = (enum lease_type)i;
        }
    }
    return type == nullptr || *ret != TYPE_ANY ||
           kea_say(c, KEA_ERROR, "'type': expected IA_NA or IA_PD");
}

static void choose(const struct kea_lease *l, void *data)
{
    struct choice *choice = data;
    const json_t *arguments = choice->call->arguments;
    enum lease_type type = l->address.v6.length == IP6_BITS ? TYPE_NA : TYPE_PD;

    if (choice->json == nullptr && (choice->type == TYPE_ANY || choice->type == type) &&
        (choice->is_by_address || (l->subnet_id == member_number(arguments, "subnet-id") &&
                                   l->iaid == member_number(arguments, "iaid")))) {
        choice->json = kea_lease_json(l);
        choice->address = l->address;
        choice->state = l->state;
    }
}

static bool choose_by_identifier(struct kea_call *c, struct choice *choice)
{
    const char *type = member_text(c->arguments, "identifier-type");
    bool is_mac = !kea_is_ipv6(c) && strcmp(type, "hw-address") == 0;
    enum identifier_kind of_client = kea_is_ipv6(c) ? IDENTIFIER_DUID : IDENTIFIER_CLIENT_ID;
    struct matches m = {};
    struct identifier id;

    if (!kea_has(c, "subnet-id") || !kea_has(c, "identifier") ||
        (!is_mac && strcmp(type, kea_is_ipv6(c) ? "duid" : "client-id") != 0)) {
        return kea_say(
            c,
            KEA_ERROR,
            "expected 'ip-address', or 'subnet-id', 'identifier' and the 'identifier-type' %s",
            kea_is_ipv6(c) ? "duid" : "hw-address or client-id");
    }
    if (!kea_read_identifier(c, "identifier", is_mac ? IDENTIFIER_MAC : of_client, &id)) {
        return false;
    }

    const struct wanted w = { is_mac ? LEASE_COLUMN_HW_ADDRESS : LEASE_COLUMN_CLIENT_ID,
                              identifier_bytes(&id) };
    bool is_good = search(c, &w, &m) && kea_leases_fetch(c, m.at, m.n, choose, choice);

    free(m.at);
    return is_good;
}

/* The caller frees ret->json, also on failure. */
static bool find(struct kea_call *c, struct choice *ret)
{
    struct lease_address address;

    *ret = (struct choice){ .call = c, .is_by_address = kea_has(c, "ip-address") };
    if (!read_type(c, &ret->type)) {
        return false;
    }
    if (ret->is_by_address) {
        return kea_read_address(c, "ip-address", &address) &&
               kea_leases_fetch(c, &address, 1, choose, ret);
    }
    ret->type = kea_is_ipv6(c) && ret->type == TYPE_ANY ? TYPE_NA : ret->type;
    return choose_by_identifier(c, ret);
}

void kea_lease_get(struct kea_call *c)
{
    struct choice found;
    bool is_good = find(c, &found);

    if (is_good && found.json == nullptr) {
        (void)kea_say(c, KEA_EMPTY, "Lease not found.");
    } else if (is_good && kea_output(c, json_incref(found.json))) {
        (void)kea_say(c, KEA_DONE, "IPv%u lease found.", kea_version(c));
    }
    json_decref(found.json);
}

/* Kea frees the address at once, while its client may still use it. Here the lease is revoked, so
 * the address is held as long as the client was promised. */
static void revoke_lease(struct kea_call *c, const struct lease_address *address)
{
    json_t *done =
        kea_change(c, one_lease_end_call(address, (struct lease_ending){ .is_release = false }));

    if (done != nullptr) {
        (void)kea_say(
            c,
            KEA_DONE,
            "IPv%u lease deleted. Its client may still use the address, so it is free at %s.",
            kea_version(c),
            member_text(done, "free_at"));
    }
    json_decref(done);
}

void kea_lease_del(struct kea_call *c)
{
    struct choice found;
    bool is_good = find(c, &found);

    if (is_good && found.json == nullptr) {
        (void)kea_say(c, KEA_EMPTY, "IPv%u lease not found.", kea_version(c));
    } else if (is_good && found.state == KEA_STATE_DECLINED) {
        (void)kea_say(
            c,
            KEA_ERROR,
            "the address is in quarantine, because a host uses it; once that host is gone, "
            "`leasehold lease release` frees it");
    } else if (is_good) {
        revoke_lease(c, &found.address);
    }
    json_decref(found.json);
}
