#ifndef IMPORT_EXPORT_KEA_PARTS_H
#define IMPORT_EXPORT_KEA_PARTS_H

#include <jansson.h>

#include "server/import/export/parts.h"

/* Private to the export for kea-dhcp4: its state, and the writers of Kea's JSON objects. */

struct kea_export {
    struct plan *plan;
    const struct settings *settings;
    json_t *classes;          /* classes of the settings */
    json_t *joined;           /* unions, for pools with several classes */
    json_t *last;             /* classes that carry the options of scopes */
    struct lease_times usual; /* the times written at the top level */
    struct class_set given;   /* classes that reservations name */
    bool is_echo_off;         /* no network echoes option 61 */
};

/* Each sets a member of @object, unless the value is nullptr, empty or 0.0.0.0. */
void to_kea_set_text(json_t *object, const char *key, const char *value);
void to_kea_set_name(struct plan *p, json_t *object, const char *key, struct bytes value);
void to_kea_set_list(json_t *object, const char *key, json_t *list_take);

void to_kea_set_address(json_t *object, const char *key, struct ip4 address);
void to_kea_set_boot(struct plan *p, json_t *object, const struct boot_settings *boot);

/* Sets the times that differ from @outer; if that is nullptr, all that are set. */
void to_kea_set_times(
    json_t *object, const struct lease_times *times, const struct lease_times *outer);

void to_kea_set_times6(json_t *o, const struct times6 *times);

/* Returns the prefixes and lengths of a prefix delegation pool. */
json_t *to_kea_delegation(struct plan *p, const struct delegation *d);

/* Adds an option to a list of option-data. */
void to_kea_add_option(struct plan *p, json_t *list, const struct option_value *o);

/* Writes all classes, including the per-network ones. @networks is the array of shared networks, in
 * the order of the settings. */
void to_kea_write_classes(struct kea_export *e, json_t *networks);

/* Returns the "client-class" for a pool that is restricted to @classes, or nullptr if it is open to
 * all. */
const char *to_kea_access(
    struct kea_export *e, const struct network *network, const struct class_set *classes);

/* Returns true if, for clients of @n, some class overrides option @code of the scope level @scope.
 * The scope's own value must then be exported as a class too. */
bool to_kea_is_of_class(
    struct kea_export *e, const struct network *n, enum class_precedence scope, uint16_t code);

/* Puts the options into a class that matches all clients and has the lowest priority, and makes
 * @scope require it. */
void to_kea_give_last(struct kea_export *e, json_t *scope, const char *name, json_t *options_take);

export_is_by_mac to_kea_is_by_mac;

/* Returns the reservations of @s, or for nullptr the global ones. */
json_t *to_kea_write_reservations(struct kea_export *e, const struct subnet *s);

/* Sets the global reservations of either family, and makes Kea consult them. */
void to_kea_set_global_hosts(json_t *top, const struct settings *s, json_t *hosts_take);

/* Sets the quarantine time, of which Kea has one for all networks of a family: the longest. */
void to_kea_set_probation(struct plan *p, json_t *top, const struct settings *s, bool is_ipv6);

json_t *to_kea_write_network(struct kea_export *e, const struct network *n);

#endif
