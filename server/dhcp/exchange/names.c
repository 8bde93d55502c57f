#include "server/dhcp/exchange/names.h"

#include <string.h>

#include "base/check.h"
#include "storage/lease/name.h"

/* Returns the host name in the client's reservation, which may be empty. */
static struct bytes given_name(const struct client_name *client)
{
    return client->reservation == nullptr ? bytes_of(nullptr, 0) : client->reservation->hostname;
}

void client_name_decode(struct client_name *client, struct name_decoder *d, const struct store *s)
{
    struct fqdn *f = &client->fqdn;
    struct bytes name = name_decode(d, s, client->host_name, client->decoded);

    client->host_name = name.n > 0 ? name : client->host_name;
    if (!client->has_fqdn) {
        return;
    }
    name = name_decode(d, s, bytes_of(f->raw, f->n_raw), f->raw);
    if (name.n > 0) {
        f->n_raw = name.n;
        (void)text_host_name(name, f->name);
    }
}

char *client_name_sanitised(const struct client_name *client, char out[TEXT_HOST_NAME_MAX])
{
    return client->has_fqdn && client->fqdn.name[0] != '\0'
               ? memcpy(out, client->fqdn.name, TEXT_HOST_NAME_MAX)
               : text_host_name(client->host_name, out);
}

static struct bytes sent_name(const struct client_name *client)
{
    return client->has_fqdn && client->fqdn.n_raw > 0
               ? bytes_of(client->fqdn.raw, client->fqdn.n_raw)
               : text_of_octets(client->host_name);
}

struct bytes client_name_original(const struct client_name *client, uint8_t buffer[LATIN_NAME_MAX])
{
    return latin_original(sent_name(client), buffer);
}

/* Returns true if the client keeps its address record to itself (RFC 4702 3.2), as members of a
 * domain do. It could not change a name that another account has made, in Samba not even a deleted
 * one. So this also goes for Windows that has not joined the domain yet. */
static bool registers_itself(const struct client_name *client)
{
    return client->is_in_directory && client->has_fqdn &&
           (client->fqdn.flags & (FQDN_SERVER_UPDATES | FQDN_NO_UPDATES)) == 0;
}

enum name_wish client_name_wish(
    const struct client_name *client, uint8_t buffer[NAME_LABEL_MAX], struct bytes *ret_label)
{
    const struct bytes name = sent_name(client);
    uint8_t spelled[LATIN_NAME_MAX];

    *ret_label = bytes_of(nullptr, 0);
    if ((client->has_fqdn && client->fqdn.wants_no_records) || registers_itself(client)) {
        return NAME_WISH_NONE;
    }
    if (name.n == 0) {
        return NAME_WISH_UNSET;
    }
    *ret_label = name_label(latin_spell(name, spelled), client->zone, buffer);
    return NAME_WISH_NAME;
}

struct bytes client_name_for_offer(const struct client_name *client, struct name_buffer *buffer)
{
    struct bytes label = {};

    if (given_name(client).n > 0) {
        return name_label(given_name(client), client->zone, buffer->label);
    }
    (void)client_name_wish(client, buffer->label, &label);
    return name_is_trusted(label) ? bytes_of(nullptr, 0) : label;
}

struct bytes client_name_of_lease(
    const struct store *s,
    const struct result *result,
    struct ip address,
    struct name_buffer *buffer)
{
    struct name_row row;

    if (result != nullptr) {
        return label_unpack(&result->name, buffer->label);
    }
    return name_table_of_address(store_names(s), ip_bytes(&address), &row) && row.state == NAME_LIVE
               ? row.label
               : bytes_of(nullptr, 0);
}

struct bytes client_name_fqdn_option(
    const struct client_name *client, struct bytes label, struct name_buffer *buffer)
{
    struct writer w = writer_of(buffer->fqdn, sizeof buffer->fqdn);

    /* Windows leaves its PTR record to a server that handles the option, and else writes it too.
     * Microsoft does not document that the N flag has the same effect. */
    if (!client->has_fqdn || registers_itself(client)) {
        return bytes_of(nullptr, 0);
    }
    if (label.n > 0) {
        fqdn_answer_with_records(&client->fqdn, label, client->zone, &w);
    } else {
        fqdn_answer(&client->fqdn, given_name(client), &w);
    }
    ensure(!w.overrun);
    return writer_done(&w);
}
