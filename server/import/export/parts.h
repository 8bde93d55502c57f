#ifndef IMPORT_EXPORT_PARTS_H
#define IMPORT_EXPORT_PARTS_H

#include "server/import/export/export.h"

/* Private to the exporters: translation of class conditions, and helpers for options and pools. */

/* --- conditions --- */

/* One server's syntax for class conditions. */
struct export_syntax {
    /* Formats one term. Returns nullptr if the server cannot express it. */
    const char *(*term)(struct plan *p, const struct class_term *t);

    /* Formats membership in class @number. If this is nullptr, the class's condition is inlined. */
    const char *(*class)(struct plan *p, const struct settings *s, unsigned number);

    /* Formats a test for the clients whose reservation names the class. Returns nullptr if there
     * are none. */
    const char *(*given)(struct plan *p, const struct settings *s, unsigned number);
    bool is_ipv6; /* for DHCPv6 clients */
};

extern const char export_always[], export_never[]; /* constant conditions, compared by pointer */

/* Returns the condition of class @number for clients of @network: an expression, export_always or
 * export_never. Returns nullptr if it cannot be expressed. */
const char *export_condition(
    struct plan *p,
    const struct export_syntax *syntax,
    const struct settings *settings,
    unsigned number,
    const struct network *network);

/* Returns true if the condition of class @number depends on the client's network. */
bool export_depends_on_network(const struct settings *settings, unsigned number);

/* A position among the IPv4 reservations of the settings: the global ones, then each subnet's. */
struct export_cursor {
    unsigned global, network, subnet, index;
};

/* Returns the next reservation, or nullptr at the end. @cursor starts zeroed. */
const struct reservation *export_next_host(const struct settings *s, struct export_cursor *cursor);

bool export_names_class(const struct reservation *r, struct bytes class);

/* export_given() returns a test for the clients whose reservation names class @number, each
 * formatted by @host, or nullptr if there are none. */
typedef const char *export_host(struct plan *p, const struct reservation *r);
const char *export_given(
    struct plan *p, const struct settings *s, unsigned number, export_host *host);

/* Returns the texts of @newest_first joined by "or", or nullptr if there are none. */
const char *export_any_of(struct plan *p, const struct plan_name *newest_first);
void export_prepend(struct plan *p, struct plan_name **list, const char *text);

/* If a reservation in one network names @c, reports that it will do so in all networks. */
void export_note_reserved_class(
    struct plan *p, const struct settings *s, const struct client_class *c);

/* Return true if both set the same boot field or, for classes, the same option. Times are
 * ignored. */
bool export_boot_alike(const struct boot_settings *a, const struct boot_settings *b);
bool export_give_the_same(const struct client_class *a, const struct client_class *b);

/* Returns @text in @quote, or nullptr if it has an unprintable character, the quote or a
 * backslash. */
const char *export_quoted(struct plan *p, struct bytes text, char quote);

const char *export_hex(struct plan *p, struct bytes value, const char *before, char separator);

/* Returns the address of @r for a note, or without one an identifier. */
const char *export_host_name(struct plan *p, const struct reservation *r);

/* Return true if the identifiers of a global reservation are of a kind that the family has. */
bool export_matches_ipv4(const struct reservation *r);
bool export_matches_ipv6(const struct reservation *r);

/* Returns true if a global reservation names a class. */
bool export_has_global_classes(const struct settings *s);

/* Returns true if the other server identifies the reservation's client by its MAC address. */
typedef bool export_is_by_mac(const struct reservation *r);

/*
 * Returns a copy of the settings for export, or @settings itself when out of memory. A reservation
 * with several MAC addresses is split, because other servers take one per host (unless @is_by_mac
 * is nullptr). Global ones for IPv6 clients are left out. The domain name implied by `names`
 * becomes an option. Reports that DNS names are not exported.
 */
const struct settings *export_prepare(
    struct plan *p, const struct settings *settings, export_is_by_mac *is_by_mac);

/* --- options --- */

/* Replaces @list by a copy that has @option, in place of any other with its code. */
void export_put_option(struct plan *p, struct option_list *list, struct option_value option);

/* Returns true if the other servers know the option by name, as a list of plain values. Such
 * options are exported in readable form, and all others as octets. */
bool export_is_plain(const struct option_spec *spec);

/* Returns true if @text can be an item of such a list: Kea splits at commas, and trims each
 * item. */
bool export_is_plain_text(const char *text);

/* --- networks --- */

/* Returns whether @n has a fixed server identifier for the other server. A virtual IP is none,
 * because nobody will answer there. */
bool export_has_server_id(const struct settings *s, const struct network *n);

/* Reports that the other server cannot express @what of the network. */
void export_note_unsupported(struct plan *p, const struct network *n, const char *what);

/* --- pools --- */

/* Writes the ranges of @pool without its exclusions. Returns their number. */
unsigned export_ranges(const struct pool *pool, struct ip4_range ranges[EXCLUDES_MAX + 1]);

/* Adds the default route to the classless static routes of @s, a copy of a subnet of @n. Returns
 * whether the subnet's own lacked one. */
bool export_complete_routes(
    struct plan *p, const struct settings *settings, const struct network *n, struct subnet *s);

/* Reports the scopes outside subnets whose default route cannot be written. @has_completed is true
 * if export_complete_routes() has returned so. */
void export_note_routes(struct plan *p, const struct settings *settings, bool has_completed);

#endif
