#include "storage/settings/names.h"

#include "server/dhcp/exchange/v4/parts.h"

/* The client's DNS name in DHCPv4: Client FQDN (option 81, RFC 4702) and Host Name (option 12). */

void exchange4_read_sent_name(
    const struct exchanges *x, const struct exchange4 *e, struct client_name *client)
{
    client->has_fqdn = fqdn_parse(e->request.fqdn, &client->fqdn) == 0;
    client->host_name = e->request.host_name;
    client_name_decode(client, x->decoder, x->store);
}

static void read_name(
    const struct exchanges *x, const struct exchange4 *e, struct client_name *client)
{
    const struct names_settings *names = network_map_names(store_map(x->store), e->head.network);

    exchange4_read_sent_name(x, e, client);
    client->reservation = e->reservation;
    client->zone = names == nullptr ? bytes_of(nullptr, 0) : names->zone;
    client->is_in_directory = names != nullptr && names->account.n > 0;
}

void exchange4_name_to_bind(
    const struct exchanges *x,
    const struct exchange4 *e,
    uint8_t buffer[NAME_LABEL_MAX],
    struct bind_command *bind)
{
    const struct request *q = &e->request;
    struct client_name client;

    read_name(x, e, &client);
    if (client.zone.n == 0) {
        return;
    }
    bind->name_wish = client_name_wish(&client, buffer, &bind->name_label);
    bind->has_no_client_id = e->head.network->ignores_client_id ||
                             message_option(q->message, OPTION_CLIENT_IDENTIFIER).n == 0;
    bind->is_arriving = q->kind != REQUEST_RENEWING && q->kind != REQUEST_REBINDING;
}

void exchange4_name_to_reply(
    const struct exchanges *x, struct exchange4 *e, struct name_buffer *buffer, struct reply *reply)
{
    struct bytes label = {};
    struct client_name client;
    bool has_names = false;

    read_name(x, e, &client);
    has_names = client.zone.n > 0 && !ip4_is_any(reply->yiaddr);
    if (has_names && reply->type == MESSAGE_OFFER) {
        label = client_name_for_offer(&client, buffer);
    } else if (has_names) {
        label = client_name_of_lease(x->store, e->result, ip_of4(e->grant.address), buffer);
        choose_name(&e->choice, &e->request, label);
    }
    reply->fqdn = client_name_fqdn_option(&client, label, buffer);
}
