#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/memory.h"
#include "base/own.h"
#include "base/pasted.h"
#include "server/config/values.h"
#include "server/manage/admin/common/loop_read.h"
#include "server/manage/admin/leases/dns_names.h"
#include "server/manage/admin/leases/lease_filter.h"
#include "server/manage/admin/leases/selector.h"
#include "server/manage/admin/machines/machines.h"
#include "server/manage/admin/networks/address_map.h"
#include "server/manage/admin/reservations/unmet.h"
#include "server/manage/admin/status/status.h"
#include "server/services/json/member.h"
#include "server/services/json/object.h"

/* The handlers of /v1/machines, /v1/waiting and /v1/search. */

constexpr int PAGE_DEFAULT = 100;
constexpr int PAGE_MAX = 1000;
constexpr int FOUND_MAX = 8;
constexpr int EXPORT_BYTES_MAX = 128 << 20;

static void refuse(struct http_answer *answer, const char *detail)
{
    http_problem(answer, MHD_HTTP_BAD_REQUEST, detail, nullptr);
}

static void answer_found(struct http_answer *answer, json_t *found_take)
{
    if (found_take != nullptr) {
        http_answer_json(answer, MHD_HTTP_OK, found_take);
    }
}

const char *machines_read_search(
    const struct http_request *request, struct http_answer *answer, const char *name)
{
    const char *text = http_argument(request, name);
    char detail[64];

    if (text == nullptr || text[0] == '\0' || strlen(text) >= LEASE_FILTER_SEARCH_MAX) {
        (void)snprintf(
            detail,
            sizeof detail,
            "%s: expected 1 to %d characters",
            name,
            LEASE_FILTER_SEARCH_MAX - 1);
        refuse(answer, detail);
        return nullptr;
    }
    return text;
}

static bool read_page(
    const struct http_request *request, struct http_answer *answer, struct machine_query *q)
{
    const char *offset = http_argument(request, "offset");
    const char *limit = http_argument(request, "limit");

    q->search = http_argument(request, "search");
    if ((offset != nullptr && !values_parse_number(offset, UINT32_MAX, &q->offset)) ||
        (limit != nullptr && (!values_parse_number(limit, PAGE_MAX, &q->limit) || q->limit == 0)) ||
        (q->search != nullptr && strlen(q->search) >= LEASE_FILTER_SEARCH_MAX)) {
        refuse(
            answer,
            "expected a number as offset, 1 to 1000 as limit, and a search of at most 400 "
            "characters");
        return false;
    }
    return where_read(request, answer, WHERE_CLIENTS, &q->where);
}

static bool read_flags(
    const struct http_request *request, struct http_answer *answer, struct machine_query *q)
{
    static const struct {
        const char *name;
        enum machine_is is;
    } flags[] = {
        { "online",  MACHINE_ONLINE  },
        { "new",     MACHINE_NEW     },
        { "static",  MACHINE_STATIC  },
        { "blocked", MACHINE_BLOCKED },
        { "refused", MACHINE_REFUSED },
        { "unseen",  MACHINE_UNSEEN  },
        { "router",  MACHINE_ROUTER  },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(flags); i++) {
        bool is_set = false;

        if (!handler_read_flag(request, answer, flags[i].name, &is_set)) {
            return false;
        }
        if (http_argument(request, flags[i].name) != nullptr) {
            *(is_set ? &q->is : &q->is_not) |= flags[i].is;
        }
    }
    return true;
}

static bool read_families(
    const struct http_request *request, struct http_answer *answer, struct machine_query *q)
{
    static const unsigned both = MACHINE_LEASED | MACHINE_LEASED6;

    static const struct {
        const char *name;
        unsigned is;
    } choices[] = {
        { "ipv4", MACHINE_LEASED                   },
        { "ipv6", MACHINE_LEASED6                  },
        { "both", MACHINE_LEASED | MACHINE_LEASED6 },
    };

    const char *families = http_argument(request, "families");

    for (unsigned i = 0; families != nullptr && i < ARRAY_LENGTH(choices); i++) {
        if (strcmp(families, choices[i].name) == 0) {
            q->is |= choices[i].is;
            q->is_not |= both & ~choices[i].is;
            return true;
        }
    }
    if (families != nullptr) {
        refuse(answer, "families: expected ipv4, ipv6 or both");
    }
    return families == nullptr;
}

static bool read_order(
    const struct http_request *request, struct http_answer *answer, struct machine_query *q)
{
    static const char *const names[] = {
        [MACHINES_BY_SEEN] = "seen",       [MACHINES_BY_NAME] = "name",
        [MACHINES_BY_ADDRESS] = "address", [MACHINES_BY_NETWORK] = "network",
        [MACHINES_BY_PORT] = "port",       [MACHINES_BY_TITLE] = "title",
    };
    const char *sort = http_argument(request, "sort");

    sort = sort == nullptr ? "-seen" : sort;
    q->is_backward = sort[0] == '-';
    for (unsigned i = 0; i < ARRAY_LENGTH(names); i++) {
        if (strcmp(sort + q->is_backward, names[i]) == 0) {
            q->order = (enum machine_order)i;
            return true;
        }
    }
    refuse(answer, "sort: expected name, title, address, network, port or seen, perhaps after -");
    return false;
}

void api_list_machines(const struct http_request *request, struct http_answer *answer)
{
    struct machine_query q = { .limit = PAGE_DEFAULT };

    if (read_page(request, answer, &q) && read_flags(request, answer, &q) &&
        read_families(request, answer, &q) && read_order(request, answer, &q)) {
        answer_found(answer, machines_find(request, answer, &q));
    }
}

bool machines_visit(
    const struct http_request *request,
    struct http_answer *answer,
    const struct machine_visitor *visitor,
    bool *ret_is_narrowed)
{
    struct machine_query q = { .limit = 1, .visitor = visitor };

    if (!read_page(request, answer, &q) || !read_flags(request, answer, &q) ||
        !read_families(request, answer, &q)) {
        return false;
    }

    json_t *found = machines_find(request, answer, &q);
    const bool is_found = found != nullptr;

    *ret_is_narrowed = q.where.n > 0 || (q.is | q.is_not) != 0 ||
                       (q.search != nullptr && pasted_trim(bytes_of_text(q.search)).n > 0);
    json_decref(found);
    return is_found;
}

struct export_text {
    char *at;
    size_t n, capacity, max;
    bool is_too_long;
};

/* A stream of open_memstream() grows by copying into zeroed memory, and so takes up to three times
 * the size of its text. */
static ssize_t append(void *data, const char *piece, size_t n)
{
    struct export_text *text = data;

    text->is_too_long = text->is_too_long || n >= text->max - text->n;
    if (text->is_too_long) {
        return (ssize_t)n;
    }
    if (!ARRAY_RESERVE(text->at, text->capacity, text->n + n + 1)) {
        return 0;
    }
    memcpy(text->at + text->n, piece, n);
    text->n += n;
    text->at[text->n] = '\0';
    return (ssize_t)n;
}

void api_export_machines(const struct http_request *request, struct http_answer *answer)
{
    struct machine_query q = { .limit = UINT32_MAX };
    struct export_text text = { .max =
                                    memory_limit(EXPORT_BYTES_MAX, MEMORY_FOR_UNSENT_RESPONSES) };

    if (!read_page(request, answer, &q) || !read_flags(request, answer, &q) ||
        !read_families(request, answer, &q) || !read_order(request, answer, &q)) {
        return;
    }
    q.briefs = fopencookie(&text, "w", (cookie_io_functions_t){ .write = append });
    if (q.briefs == nullptr) {
        return;
    }
    (void)fputs("{\"machines\":[", q.briefs);

    json_t *found = machines_find(request, answer, &q);
    const bool is_whole = found != nullptr && fputs("]}\n", q.briefs) >= 0;

    json_decref(found);
    if (fclose(q.briefs) != 0 || !is_whole) {
        free(text.at);
    } else if (text.is_too_long) {
        free(text.at);
        http_problem(
            answer,
            MHD_HTTP_CONTENT_TOO_LARGE,
            "these are too many clients for one answer; select fewer, such as one network",
            nullptr);
    } else {
        http_answer_text(answer, text.at);
    }
}

void api_list_waiting(const struct http_request *request, struct http_answer *answer)
{
    struct machine_query q = { .is = MACHINE_WAITING, .limit = PAGE_MAX };

    if (read_page(request, answer, &q) && read_order(request, answer, &q)) {
        answer_found(answer, machines_find(request, answer, &q));
    }
}

/* Adds why @machine lacks what is reserved for it. Returns false with @answer filled in. */
static bool add_waits(
    const struct http_request *request, struct http_answer *answer, json_t *machine)
{
    json_t *waits = unmet_fetch(
        request, answer, json_object_get(machine, "leases"), json_object_get(machine, "leases6"));

    for (size_t i = json_array_size(waits); i > 0; i--) {
        if (!waits_is_of(json_array_get(waits, i - 1), machine)) {
            (void)json_array_remove(waits, i - 1);
        }
    }
    return json_object_set_new(machine, "waits", waits) == 0;
}

json_t *machines_find_by_id(
    const struct http_request *request, struct http_answer *answer, const char *id, json_t *past)
{
    const struct machine_query q = { .id = id, .limit = 1, .past = past };
    struct selector selector;

    if (!selector_parse(q.id, &selector) ||
        (ip4_is_any(selector.address) && selector.v6.length == 0 &&
         selector.client_id[0] == '\0')) {
        refuse(answer, "expected an address, a prefix, a MAC address or an identifier in hex");
        return nullptr;
    }

    json_t *found = machines_find(request, answer, &q);
    json_t *one = json_incref(json_array_get(json_object_get(found, "machines"), 0));

    if (found != nullptr && one == nullptr) {
        http_problem(answer, MHD_HTTP_NOT_FOUND, "no such client is known", nullptr);
    }
    json_decref(found);
    return one;
}

json_t *machines_find_one(
    const struct http_request *request, struct http_answer *answer, json_t *past)
{
    json_t *one = machines_find_by_id(request, answer, request->captures[0], past);

    if (one != nullptr && (!dns_names_add(request, answer, json_object_get(one, "leases")) ||
                           !dns_names_add(request, answer, json_object_get(one, "leases6")) ||
                           !dns_names_add(request, answer, json_object_get(one, "registrations")) ||
                           !add_waits(request, answer, one))) {
        json_decref(one);
        return nullptr;
    }
    return one;
}

void api_get_machine(const struct http_request *request, struct http_answer *answer)
{
    answer_found(answer, machines_find_one(request, answer, nullptr));
}

/* --- search --- */

/* On the loop thread. */
static bool read_address_state(struct call *call, const struct admin_sources *sources)
{
    const struct ip4 *address = call->input;
    const struct network *network = nullptr;
    const struct subnet *subnet =
        network_map_subnet_of(store_map(sources->store), *address, &network);
    struct address_map map;
    char cell[2] = "";

    if (subnet != nullptr) {
        address_map_init(&map, sources, &call->arena, network, subnet);
        cell[0] = (char)address_map_state(&map, *address);
    }
    call->json = JSON_OBJ(
        J_VALUE("address", rows_address(*address)),
        J_TEXT_OR_NULL(
            "network", subnet == nullptr ? nullptr : status_text(&call->arena, network->name)),
        J_TEXT_OR_NULL("cell", subnet == nullptr ? nullptr : cell),
        J_BOOL("free", cell[0] == ADDRESS_FREE));
    return false;
}

/* Returns the network and state of @text if it is an IPv4 address, else JSON null. Returns nullptr,
 * with @answer filled in, on failure. */
static json_t *find_address(
    const struct http_request *request, struct http_answer *answer, const char *text)
{
    static const struct call_task task = { read_address_state, nullptr };
    struct ip4 address = IP4_ANY;

    if (!ip4_parse(text, &address) || ip4_is_any(address)) {
        return json_null();
    }

    struct call *call = handler_read(request, &task, &address, sizeof address, answer);
    json_t *found = call == nullptr ? nullptr : json_incref(call->json);

    (void)call_free(call);
    return found;
}

void api_search(const struct http_request *request, struct http_answer *answer)
{
    const struct machine_query q = {
        .search = machines_read_search(request, answer, "text"),
        .order = MACHINES_BY_FIT,
        .limit = FOUND_MAX,
        .networks = json_array(),
    };
    json_t *address = q.search == nullptr ? nullptr : find_address(request, answer, q.search);
    json_t *found = address == nullptr ? nullptr : machines_find(request, answer, &q);

    (void)json_object_del(found, "next"); /* it has no pages */
    (void)json_object_set(found, "address", address);
    (void)json_object_set(found, "networks", q.networks);
    answer_found(answer, found);
    json_decref(address);
    json_decref(q.networks);
}
