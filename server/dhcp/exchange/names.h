#ifndef EXCHANGE_NAMES_H
#define EXCHANGE_NAMES_H

#include "proto/dhcp/fqdn.h"
#include "proto/option/latin.h"
#include "server/dhcp/exchange/name_decoder.h"
#include "storage/store_names.h"

/* The client's DNS name in both families: what it asks for with Host Name (option 12) or Client
 * FQDN (option 81, RFC 4702; option 39, RFC 4704), and what the reply says. */
struct client_name {
    bool has_fqdn; /* a well-formed option 81 or 39 is present */
    struct fqdn fqdn;
    struct bytes host_name;                /* option 12 */
    const struct reservation *reservation; /* may be nullptr */
    struct bytes zone;                     /* empty if the network has no DNS names */
    bool is_in_directory;                  /* that zone is one of Active Directory */
    uint8_t decoded[FQDN_NAME_MAX];        /* `host_name` may point into it */
};

/* Converts the names in @client to UTF-8, if they are in the code page of the settings. */
void client_name_decode(struct client_name *client, struct name_decoder *d, const struct store *s);

/* Writes the client's sanitised host name into @out: from its FQDN option, else from option 12
 * (RFC 4702 3.1); "" if it sent none. Returns @out. */
char *client_name_sanitised(const struct client_name *client, char out[TEXT_HOST_NAME_MAX]);

/* Returns the same name as latin_original() does: empty if it is ASCII. */
struct bytes client_name_original(const struct client_name *client, uint8_t buffer[LATIN_NAME_MAX]);

/* Storage for the name and the FQDN option of a reply, which points into it. */
struct name_buffer {
    uint8_t label[NAME_LABEL_MAX];
    uint8_t fqdn[FQDN_ANSWER_MAX];
};

/* Returns whether the client wants a name, wants no DNS records, or states no preference. With
 * NAME_WISH_NAME, *@ret_label is the label, stored in @buffer. */
enum name_wish client_name_wish(
    const struct client_name *client, uint8_t buffer[NAME_LABEL_MAX], struct bytes *ret_label);

/* Returns the label for an OFFER or ADVERTISE, possibly empty. It assumes that no other client has
 * the name, because only the log resolves conflicts. */
struct bytes client_name_for_offer(const struct client_name *client, struct name_buffer *buffer);

/* Returns the DNS label of the lease of @address, or an empty one. It comes from @result, which
 * this node may not have applied yet; if that is nullptr, from the table of names. */
struct bytes client_name_of_lease(
    const struct store *s,
    const struct result *result,
    struct ip address,
    struct name_buffer *buffer);

/* Builds the Client FQDN option of the reply; empty if the client sent none, or registers itself in
 * a domain. Without a @label, the reservation's host name takes precedence over the client's. */
struct bytes client_name_fqdn_option(
    const struct client_name *client, struct bytes label, struct name_buffer *buffer);

#endif
