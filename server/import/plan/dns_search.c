#include <string.h>

#include "server/import/plan/dns.h"
#include "server/import/plan/options.h"

/*
 * Keeps short names working if the import has moved the clients' names to another zone.
 *
 * A resolver that gets `domain-search` no longer searches `domain-name`. So where the file has no
 * search list, every scope with a domain gets one, also if no name has moved from that domain:
 * otherwise it would inherit the list of another.
 */
struct search {
    struct name_index moved;  /* the new section, by the old domain */
    bool has_global, has_any; /* search lists of the file */
};

static struct plan_option *option_in(struct plan_option *list, uint16_t code)
{
    while (list != nullptr && list->code != code) {
        list = list->next;
    }
    return list;
}

static void find_list(struct plan *, struct plan_option **list, const void *data)
{
    bool *const *has_any = data;

    **has_any = **has_any || option_in(*list, OPTION_DOMAIN_SEARCH) != nullptr;
}

static bool has_item(struct plan *p, const struct plan_option *o, const char *name)
{
    unsigned i = 0;

    while (i < o->n_items && strcmp(plan_dns_name(p, o->items[i]), name) != 0) {
        i++;
    }
    return i < o->n_items;
}

static void extend_list(struct plan *p, struct plan_option **list, const void *data)
{
    const struct search *search = data;
    const struct plan_option *own = option_in(*list, OPTION_DOMAIN_SEARCH);
    const struct plan_option *from = own != nullptr ? own : option_in(*list, OPTION_DOMAIN_NAME);
    const char *items[PLAN_ITEMS_MAX];
    unsigned n = 0;

    if (from == nullptr || from->n_items == 0 || (own == nullptr && search->has_global)) {
        return;
    }
    for (; n < from->n_items && n < PLAN_ITEMS_MAX; n++) {
        items[n] = from->items[n];
    }
    for (unsigned i = 0; i < from->n_items && n < PLAN_ITEMS_MAX; i++) {
        const struct plan_dns *dns =
            name_index_find(&search->moved, plan_dns_name(p, from->items[i]));

        if (dns != nullptr && !has_item(p, from, dns->zone)) {
            items[n++] = dns->zone;
        }
    }
    if (n > from->n_items || !search->has_any) {
        plan_give(
            p,
            list,
            &(struct plan_given){ .line = from->line,
                                  .subject = "the clients of this domain",
                                  .name = "domain-search",
                                  .spec = option_spec(OPTION_DOMAIN_SEARCH),
                                  .items = items,
                                  .n_items = n });
    }
}

void plan_add_dns_search(struct plan *p)
{
    struct search search = { .has_global =
                                 plan_option_of(&p->global, OPTION_DOMAIN_SEARCH) != nullptr };
    bool *has_any = &search.has_any;

    for (struct plan_network *n = p->networks; n != nullptr; n = n->next) {
        if (n->dns != nullptr && n->dns->config->moved_from != nullptr) {
            name_index_put(&search.moved, &p->arena, n->dns->config->moved_from, n->dns);
        }
    }
    if (search.moved.n > 0) {
        plan_each_options(p, find_list, &has_any);
        plan_each_options(p, extend_list, &search);
    }
}
