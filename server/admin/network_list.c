#include <stdlib.h>
#include <string.h>

#include "server/admin/look.h"
#include "server/config/values.h"
#include "server/policy/admission.h"

/* Lists the networks of the settings, with how full each is. */

enum { LIMIT_USUAL = 100 };

struct listed {
    unsigned place; /* in the settings */
    char name[NETWORK_NAME_MAX];
    unsigned n_subnets;
    struct ip4_prefix subnet; /* the first */
    struct pool_use use;
};

struct list {
    unsigned n;
    struct listed *at;
};

/* Runs on the loop thread, and costs as much as its own count of the pools once a second. */
static bool look(struct call *call, const struct admin_sources *sources)
{
    const struct network_map *map = store_map(sources->store);
    const struct settings *settings = network_map_settings(map);
    struct list *list = call->input;

    list->at = arena_array(&call->arena, settings->n_networks + 1, sizeof *list->at);
    for (; list->at != NULL && list->n < settings->n_networks; list->n++) {
        const struct network *network = &settings->networks[list->n];
        struct listed *l = &list->at[list->n];

        l->place = list->n;
        l->n_subnets = network->n_subnets;
        memcpy(l->name, network->name.at, network->name.n);
        for (unsigned i = 0; i < network->n_subnets; i++) {
            struct pool_use use =
                pool_use_of(map, store_leases(sources->store), &network->subnets[i]);

            l->subnet = network->subnets[0].prefix;
            l->use.size += use.size;
            l->use.used += use.used;
        }
    }
    return false;
}

static int fullest_first(const void *a, const void *b)
{
    const struct listed *one = a, *other = b;
    uint64_t ours = one->use.used * (other->use.size + (other->use.size == 0));
    uint64_t theirs = other->use.used * (one->use.size + (one->use.size == 0));

    return ours != theirs ? (ours > theirs ? -1 : 1) : (int)one->place - (int)other->place;
}

static bool matches(const struct listed *l, const char *search)
{
    char subnet[IP4_PREFIX_TEXT_MAX];
    struct ip4 address;

    return search == NULL || strcasestr(l->name, search) != NULL ||
           (l->n_subnets > 0 &&
            (strstr(ip4_prefix_format(l->subnet, subnet), search) != NULL ||
             (ip4_parse(search, &address) && ip4_prefix_contains(l->subnet, address))));
}

static json_t *listed_json(const struct listed *l)
{
    char subnet[IP4_PREFIX_TEXT_MAX];

    return json_pack(
        "{s:s, s:s?, s:i, s:I, s:I, s:I}",
        "network",
        l->name,
        "subnet",
        l->n_subnets == 0 ? NULL : ip4_prefix_format(l->subnet, subnet),
        "n_subnets",
        (int)l->n_subnets,
        "size",
        (json_int_t)l->use.size,
        "used",
        (json_int_t)l->use.used,
        "free",
        (json_int_t)(l->use.size - l->use.used));
}

static json_t *page_json(const struct list *list, const char *search, uint64_t from, uint64_t end)
{
    json_t *networks = json_array();
    uint64_t total = 0;

    for (unsigned i = 0; i < list->n; i++) {
        bool is_wanted = matches(&list->at[i], search);

        if (is_wanted && total >= from && total < end) {
            (void)json_array_append_new(networks, listed_json(&list->at[i]));
        }
        total += is_wanted;
    }
    return json_pack(
        "{s:I, s:o, s:o}",
        "total",
        (json_int_t)total,
        "next",
        total > end ? json_integer((json_int_t)end) : json_null(),
        "networks",
        networks);
}

/* Leaves *@ret as it is when the argument is not given. */
static bool read_count(const struct http_request *request, const char *name, uint64_t *ret)
{
    const char *text = http_argument(request, name);

    return text == NULL || values_parse_number(text, INT32_MAX, ret);
}

void api_list_networks(const struct http_request *request, struct http_answer *answer)
{
    static const struct call_task task = { look, NULL };
    const char *sort = http_argument(request, "sort");
    uint64_t offset = 0, limit = LIMIT_USUAL;

    if (!read_count(request, "offset", &offset) || !read_count(request, "limit", &limit)) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "offset, limit: expected a number", NULL);
        return;
    }
    if (sort != NULL && strcmp(sort, "fullest") != 0) {
        http_problem(answer, MHD_HTTP_BAD_REQUEST, "sort: expected fullest", NULL);
        return;
    }

    struct call *call = ask_look(request, &task, &(struct list){ 0 }, sizeof(struct list), answer);
    struct list *list = call == NULL ? NULL : call->input;

    if (list != NULL) {
        if (sort != NULL) {
            qsort(list->at, list->n, sizeof *list->at, fullest_first);
        }
        http_answer_json(
            answer,
            MHD_HTTP_OK,
            page_json(list, http_argument(request, "search"), offset, offset + limit));
    }
    (void)call_free(call);
}
