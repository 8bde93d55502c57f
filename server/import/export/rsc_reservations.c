#include "base/own.h"
#include "proto/dhcp/message.h"
#include "server/import/export/rsc.h"
#include "server/import/export/rsc_out.h"
#include "storage/settings/client_identity.h"

/*
 * Writes reservations as static leases of RouterOS. Each distinct option value becomes an entry of
 * /ip dhcp-server option.
 *
 * The script prints and skips what the router refuses, such as a static lease that it still has.
 * The export reports the lines that need RouterOS 7.21 because they match relay agent information,
 * and anything that a static lease cannot express, such as a global reservation.
 */

struct reservation_export {
    FILE *to, *notes;
    struct rsc_map map;
    json_t *options; /* maps option_key() to the name of its entry */
    unsigned n_lines;
};

enum { OPTION_KEY_MAX = 16 + 2 * OPTION_VALUE_MAX };

static const char *option_key(const struct option_value *o, char out[OPTION_KEY_MAX])
{
    int n = snprintf(out, OPTION_KEY_MAX, "%u%c", o->code, o->forced ? '!' : '=');

    (void)bytes_format_hex(o->value, 0, out + n, OPTION_KEY_MAX - (size_t)n);
    return out;
}

/* Writes the entry for @o, unless an earlier reservation has the same. */
static void write_option(struct reservation_export *e, const struct option_value *o)
{
    char key[OPTION_KEY_MAX];
    char entry[64];

    if (o->withheld || json_object_get(e->options, option_key(o, key)) != NULL) {
        return;
    }
    if (json_object_size(e->options) == 0) {
        (void)fputs("/ip dhcp-server option\n", e->to);
        e->n_lines++;
    }
    (void)snprintf(entry, sizeof entry, "leasehold-%zu", json_object_size(e->options) + 1);
    (void)json_object_set_new(e->options, key, json_string(entry));
    (void)fprintf(e->to, "add code=%u", o->code);
    rsc_out_pair(e->to, "force", o->forced ? "yes" : NULL);
    rsc_out_pair(e->to, "name", entry);
    rsc_out_hex(e->to, "value", "0x", o->value);
    (void)fputc('\n', e->to);
    e->n_lines++;
}

/* Writes " dhcp-option=a,b" with the names of the option entries. */
static void write_option_names(struct reservation_export *e, struct option_list options)
{
    char key[OPTION_KEY_MAX];
    unsigned n = 0;

    for (unsigned i = 0; i < options.n; i++) {
        if (!options.at[i].withheld) {
            (void)fprintf(
                e->to,
                "%s%s",
                n++ == 0 ? " dhcp-option=" : ",",
                json_string_value(json_object_get(e->options, option_key(&options.at[i], key))));
        }
    }
}

/* Returns why @s cannot become a static lease of RouterOS, or NULL if it can. */
static const char *why_not(const struct stored_reservation *s)
{
    const struct reservation *r = s->value;

    return s->subnet == NULL && !r->is_global                   ? "it is for IPv6"
           : ip4_is_any(r->address)                             ? "it has no address"
           : r->duid.n > 0                                      ? "it matches by DUID"
           : r->hw_type != 0 && r->hw_type != HARDWARE_ETHERNET ? "its hardware is no Ethernet"
                                                                : NULL;
}

static void print_left_out(FILE *notes, const struct stored_reservation *s)
{
    const struct reservation *r = s->value;
    char name[PREFIX6_TEXT_MAX];

    if (!ip4_is_any(r->address)) {
        (void)ip4_format(r->address, name);
    } else if (r->n_addresses6 + r->n_prefixes > 0) {
        (void)prefix6_format_short(r->n_addresses6 > 0 ? r->addresses6[0] : r->prefixes[0], name);
    } else {
        (void)bytes_format_hex(r->hw_address, ':', name, sizeof name);
    }
    (void)fprintf(
        notes,
        "left out: reservation %s%sin %s%.*s: %s\n",
        name,
        name[0] == '\0' ? "" : " ",
        r->is_global ? "every network" : "network ",
        r->is_global ? 0 : (int)s->network->name.n,
        r->is_global ? "" : (const char *)s->network->name.at,
        why_not(s));
}

static bool withholds(struct option_list options)
{
    unsigned i = 0;

    while (i < options.n && !options.at[i].withheld) {
        i++;
    }
    return i < options.n;
}

/* Reports the parts of @r for which a static lease of RouterOS has no property. */
static void print_missing(FILE *notes, const struct reservation *r, const char *address)
{
    const struct {
        bool is_there;
        const char *what;
    } parts[] = {
        { r->hostname.n > 0,                "the host name"                 },
        { r->boot.file.n > 0,               "the boot file"                 },
        { r->boot.server_name.n > 0,        "the server name"               },
        { !ip4_is_any(r->boot.next_server), "the next server"               },
        { r->tags.n > 0,                    "the tags"                      },
        { r->classes.n > 0,                 "the classes"                   },
        { r->n_other_macs > 0,              "all but the first MAC address" },
        { withholds(r->options),            "the withheld options"          },
        { reservation_has_ipv6(r),          "the IPv6 part"                 },
    };

    for (unsigned i = 0; i < ARRAY_LENGTH(parts); i++) {
        if (parts[i].is_there) {
            (void)fprintf(notes, "left out: %s of reservation %s\n", parts[i].what, address);
        }
    }
}

static void write_lease(struct reservation_export *e, const struct stored_reservation *s)
{
    const struct reservation *r = s->value;
    char address[IP4_TEXT_MAX];

    rsc_out_lease_begin(e->to, ip4_format(r->address, address));
    /* Always in hex, because RouterOS would misread text that consists of hex digits. */
    rsc_out_hex(e->to, "agent-circuit-id", "", r->circuit_id);
    rsc_out_hex(e->to, "agent-remote-id", "", r->remote_id);
    rsc_out_client_id(e->to, "client-id", r->client_id);
    rsc_out_bytes(e->to, "comment", r->comment);
    write_option_names(e, r->options);
    rsc_out_hardware(e->to, "mac-address", r->hw_address);
    rsc_out_lease_end(e->to, address, e->map, s->network->name);
    e->n_lines++;
    print_missing(e->notes, r, address);
    if (r->circuit_id.n + r->remote_id.n > 0) {
        (void)fprintf(
            e->notes,
            "line %u needs RouterOS 7.21, or 7.23 to read it in hex: reservation %s is known by "
            "relay agent information\n",
            e->n_lines,
            address);
    }
}

void export_rsc_reservations(
    FILE *to, FILE *notes, struct rsc_map map, const struct stored_reservation *all, size_t n)
{
    struct reservation_export e = {
        .to = to, .notes = notes, .map = map, .options = json_object()
    };

    for (const struct stored_reservation *s = all; s < all + n; s++) {
        for (unsigned i = 0; why_not(s) == NULL && i < s->value->options.n; i++) {
            write_option(&e, &s->value->options.at[i]);
        }
    }
    (void)fputs("/ip dhcp-server lease\n", to);
    e.n_lines++;
    for (const struct stored_reservation *s = all; s < all + n; s++) {
        if (why_not(s) == NULL) {
            write_lease(&e, s);
        } else {
            print_left_out(notes, s);
        }
    }
    json_decref(e.options);
}
