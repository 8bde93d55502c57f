#include "server/config/subnet_notes.h"

#include "proto/dhcp/option.h"
#include "server/config/settings_options.h"

/* A subnet with its outer scopes. */
struct served {
    const struct settings *settings;
    const struct network *network;
    const struct subnet *subnet;
};

/* Returns true if a scope that can apply to new clients of the subnet has option @code. */
static bool mentions(const struct served *s, uint16_t code)
{
    bool found = settings_option_in(s->settings->options, code) != NULL ||
                 settings_option_in(s->network->options, code) != NULL ||
                 settings_option_in(s->subnet->options, code) != NULL;

    for (unsigned i = 0; i < s->subnet->n_pools && !found; i++) {
        found = settings_option_in(s->subnet->pools[i].options, code) != NULL;
    }
    for (unsigned i = 0; i < s->settings->n_classes && !found; i++) {
        found = settings_option_in(s->settings->classes[i].options, code) != NULL;
    }
    return found;
}

static void check_subnet(struct problem_list *found, const struct served *s)
{
    bool has_router = mentions(s, OPTION_ROUTERS) || mentions(s, OPTION_CLASSLESS_ROUTES);
    bool has_dns = mentions(s, OPTION_DOMAIN_NAME_SERVERS);
    const char *missing =
        "router and no DNS server: set the options routers and domain-name-servers";

    if (s->subnet->n_pools == 0 || (has_router && has_dns)) {
        return;
    }
    if (has_router) {
        missing = "DNS server: set the option domain-name-servers";
    } else if (has_dns) {
        missing = "router: set the option routers";
    }
    problem_add(
        found,
        "clients of %s/%u get no %s; the value {send: no} says that they need none",
        address_text_of(s->subnet->prefix.network).text,
        (unsigned)s->subnet->prefix.length,
        missing);
}

void subnet_notes_collect(struct problem_list *found, const struct settings *s)
{
    found->here = problem_nowhere();
    for (unsigned i = 0; i < s->n_networks; i++) {
        const struct network *network = &s->networks[i];

        found->here.network = (int)i;
        for (unsigned k = 0; k < network->n_subnets; k++) {
            found->here.subnet = (int)k;
            check_subnet(found, &(struct served){ s, network, &network->subnets[k] });
        }
    }
    found->here = problem_nowhere();
}
