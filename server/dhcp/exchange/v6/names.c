#include "storage/settings/names.h"

#include "base/array.h"
#include "server/dhcp/exchange/v6/parts.h"

/* The client's DNS name in DHCPv6: Client FQDN (option 39, RFC 4704). */

static void read_name(
    const struct exchanges *x, const struct exchange6 *e, struct client_name *client)
{
    const struct names_settings *names = network_map_names(store_map(x->store), e->head.network);

    client->has_fqdn = fqdn6_parse(e->request.fqdn, &client->fqdn) == 0;
    client->host_name = bytes_of(nullptr, 0);
    client_name_decode(client, x->decoder, x->store);
    client->reservation = requester6_as_host(&e->requester);
    client->zone = names == nullptr ? bytes_of(nullptr, 0) : names->zone;
    client->is_in_directory = names != nullptr && names->account.n > 0;
}

/* Stores the reservation's host name as the lease's name, and the client's own name beside it. */
void exchange6_name_to_bind(
    const struct exchanges *x,
    const struct exchange6 *e,
    struct client_name6 *buffer,
    struct bind6_command *bind)
{
    const struct reservation *r = requester6_as_host(&e->requester);

    read_name(x, e, &buffer->client);
    if (buffer->client.has_fqdn) {
        bind->hostname = bytes_of_text(buffer->client.fqdn.name);
    }
    if (store_has(x->store, FEATURE_ORIGINAL_NAMES)) {
        bind->client_hostname = client_name_original(&buffer->client, buffer->original);
    }
    if (r != nullptr && r->hostname.n > 0 && !bytes_equal(r->hostname, bind->hostname)) {
        bind->client_hostname =
            bind->client_hostname.n > 0 ? bind->client_hostname : bind->hostname;
        bind->hostname = r->hostname;
    }
    if (buffer->client.zone.n > 0) {
        bind->name_wish = client_name_wish(&buffer->client, buffer->label, &bind->name_label);
        bind->is_arriving = e->request.kind != REQUEST6_RENEW && e->request.kind != REQUEST6_REBIND;
    }
}

/* Returns the first address that the reply grants, or IP_NONE. Delegated prefixes have no names. */
static struct ip address_of(const struct plan6 *plan)
{
    FOREACH(l, plan->at, plan->n) {
        if (planned6_is_given(l) && lease6_kind_of(l->prefix) == LEASE6_ADDRESS) {
            return ip_of6(l->prefix.address);
        }
    }
    return IP_NONE;
}

struct bytes exchange6_name_to_reply(
    const struct exchanges *x, const struct exchange6 *e, struct name_buffer *buffer)
{
    const struct ip address = address_of(&e->plan);
    struct bytes label = {};
    struct client_name client;

    read_name(x, e, &client);
    if (client.zone.n > 0 && address.n > 0) {
        label = e->head.decision.verdict == VERDICT_OFFER
                    ? client_name_for_offer(&client, buffer)
                    : client_name_of_lease(x->store, e->result, address, buffer);
    }
    return client_name_fqdn_option(&client, label, buffer);
}
