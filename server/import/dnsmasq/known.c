#include <stdlib.h>
#include <string.h>

#include "server/import/dnsmasq/parts.h"

/*
 * dnsmasq sets the tag "known" for a client with a dhcp-host, and "known-othernet" if that host's
 * address is in another network. In Leasehold a client is known where it has a reservation. So the
 * latter clients get a reservation without an address, which assigns a class for the tag.
 */

static const char elsewhere[] = "known-othernet";

void dnsmasq_take_known(struct dnsmasq_import *in)
{
    for (const struct dnsmasq_line *l = in->lines; l != NULL; l = l->next) {
        for (unsigned i = 0; i < l->n; i++) {
            const char *item = l->items[i].text;

            if (dnsmasq_begins_with(item, "tag:") &&
                strcmp(item + 4 + (item[4] == '!'), elsewhere) == 0) {
                dnsmasq_add_source(
                    in, (struct dnsmasq_source){ .tag = elsewhere, .is_host = true });
                return;
            }
        }
    }
}

struct plan_node *dnsmasq_known(struct dnsmasq_import *in)
{
    struct plan_node *both[] = { match_is(in->plan, "known"), NULL };

    in->is_known_used = true;
    if (!dnsmasq_is_tag_of_hosts(in, elsewhere)) {
        return both[0];
    }
    plan_add_name(in->plan, &in->bases, elsewhere);
    both[1] =
        match_not(in->plan, match_value(in->plan, "class", plan_class_name(in->plan, elsewhere)));
    return match_join(in->plan, "all", both, ARRAY_LENGTH(both));
}

/* The address of a host, keyed by one identifier of its client. */
struct host_address {
    const char *client;
    bool is_mac; /* @client is a MAC address, not a client identifier */
    struct ip4 address;
};

struct host_addresses {
    struct host_address *at; /* sorted by client */
    size_t n;
};

enum { KNOWN_MAX = 50000 }; /* limit of these address-less reservations */

static int by_client(const void *a, const void *b)
{
    const struct host_address *x = a;
    const struct host_address *y = b;

    return x->is_mac != y->is_mac ? x->is_mac - y->is_mac : strcmp(x->client, y->client);
}

static struct host_addresses index_host_addresses(struct dnsmasq_import *in)
{
    struct host_addresses host_addresses = { .n = 0 };
    size_t n = 0;

    for (const struct plan_reservation *h = in->hosts; h != NULL; h = h->next) {
        n += h->hw_address != NULL;
        n += h->client_id != NULL;
    }
    host_addresses.at = n == 0 ? NULL : arena_array(&in->plan->arena, n, sizeof *host_addresses.at);
    for (const struct plan_reservation *h = host_addresses.at == NULL ? NULL : in->hosts; h != NULL;
         h = h->next) {
        if (h->hw_address != NULL) {
            host_addresses.at[host_addresses.n++] =
                (struct host_address){ h->hw_address, true, h->address };
        }
        if (h->client_id != NULL) {
            host_addresses.at[host_addresses.n++] =
                (struct host_address){ h->client_id, false, h->address };
        }
    }
    if (host_addresses.n > 0) {
        qsort(host_addresses.at, host_addresses.n, sizeof *host_addresses.at, by_client);
    }
    return host_addresses;
}

/* Returns true if the client has a host that applies in @n: with an address there, or without
 * one. */
static bool is_in_network(
    const struct host_addresses *host_addresses,
    const struct plan_network *n,
    struct host_address client)
{
    const struct host_address *end = host_addresses->at + host_addresses->n;
    const struct host_address *h =
        client.client == NULL || host_addresses->n == 0
            ? NULL
            : bsearch(&client, host_addresses->at, host_addresses->n, sizeof client, by_client);

    while (h != NULL && h > host_addresses->at && by_client(h - 1, &client) == 0) {
        h--;
    }
    for (; h != NULL && h < end && by_client(h, &client) == 0; h++) {
        if (ip4_is_any(h->address) || plan_has_address(n, h->address)) {
            return true;
        }
    }
    return false;
}

/* Adds reservations in @n for the hosts of other networks, at most *@budget. Returns false if there
 * are more. */
static bool add_othernet_hosts(
    struct dnsmasq_import *in,
    const struct plan_network *n,
    const struct host_addresses *host_addresses,
    unsigned *budget)
{
    const char *class_name = plan_class_name(in->plan, elsewhere);

    for (const struct plan_reservation *h = in->hosts; h != NULL; h = h->next) {
        struct plan_reservation *r = NULL;

        if (is_in_network(
                host_addresses,
                n,
                (struct host_address){ .client = h->hw_address, .is_mac = true }) ||
            is_in_network(host_addresses, n, (struct host_address){ .client = h->client_id })) {
            continue;
        }
        if (*budget == 0) {
            return false;
        }
        r = plan_add_reservation(in->plan, &n->subnets->reservations, h->line);
        if (r != NULL) {
            r->hw_address = h->hw_address;
            r->client_id = h->client_id;
            plan_add_name(in->plan, &r->classes, class_name);
            (*budget)--;
        }
    }
    return true;
}

void dnsmasq_make_known(struct dnsmasq_import *in)
{
    struct host_addresses host_addresses = { .n = 0 };
    unsigned budget = KNOWN_MAX;

    if (!dnsmasq_is_tag_of_hosts(in, elsewhere)) {
        return;
    }
    host_addresses = index_host_addresses(in);
    for (const struct plan_network *n = in->plan->networks; n != NULL; n = n->next) {
        struct plan_reservation *before = n->subnets == NULL ? NULL : n->subnets->reservations;
        char address[IP4_TEXT_MAX];

        if (n->subnets == NULL || add_othernet_hosts(in, n, &host_addresses, &budget)) {
            continue;
        }
        n->subnets->reservations = before; /* roll back: all or none */
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            n->subnets->line,
            "%s for clients of %s/%u: more than %u reservations would be needed; a client whose "
            "only host entry is in another network counts as unknown here: write a reservation "
            "without an address for each that needs it, with the class %s",
            elsewhere,
            ip4_format(n->subnets->prefix.network, address),
            n->subnets->prefix.length,
            (unsigned)KNOWN_MAX,
            plan_class_name(in->plan, elsewhere));
    }
}
