#ifndef IMPORT_PLAN_OPTIONS_H
#define IMPORT_PLAN_OPTIONS_H

#include "server/import/plan/plan.h"

/*
 * Sets the DHCP options of a scope in an imported configuration (struct plan), from the value
 * syntax of other servers.
 *
 * A value that cannot be sent as written is skipped, and the import report names the affected
 * clients.
 */
/* Returns the specification of option @code in the address family of @p, like option_spec(). */
const struct option_spec *plan_option_spec(struct plan *p, uint16_t code);

/* Returns the highest option code in the address family of @p. */
uint16_t plan_code_max(const struct plan *p);

/* Returns the option @code that @scope itself sets, or nullptr. */
const struct plan_option *plan_option_of(const struct plan_scope *scope, uint16_t code);

/* Returns the first value of @o, or nullptr if @o is nullptr or withheld. */
const char *plan_option_text(const struct plan_option *o);

/* An option value as written in the imported file. */
struct plan_given {
    unsigned line;
    const char *subject; /* the affected clients, for notes: "clients of 10.0.0.0/24" */
    const char *name;    /* the option's name in the file */
    const struct option_spec *spec;
    const char *const *items;
    unsigned n_items;
    bool is_forced;
};

/* Sets an option in @list. The syntax of other servers (on and off, pairs as a flat list, ...) is
 * converted to ours. An invalid value is skipped with a note in the import report. */
void plan_give(struct plan *p, struct plan_option **list, const struct plan_given *given);

/* Withholds the option: the scope's clients do not get it, even if an outer scope sets it. */
void plan_withhold(struct plan *p, struct plan_option **list, const struct plan_given *given);

/* Records a custom option definition: name, code and type. A later definition of the same name
 * replaces an earlier one. */
void plan_define(struct plan *p, unsigned line, const struct option_spec *spec);

/* Returns the definition of @name, ignoring case, or nullptr. */
struct plan_definition *plan_definition(const struct plan *p, const char *name);

/* Sets a custom-defined option: under our name for its code if the types agree, else under the
 * file's name, or as raw octets. */
void plan_give_defined(
    struct plan *p,
    struct plan_option **list,
    const struct plan_given *given,
    struct plan_definition *definition);

/* Sets an option to raw octets, under the name option-N. */
void plan_give_octets(
    struct plan *p, struct plan_option **list, const struct plan_given *given, struct bytes value);

/* Appends the octets @hex to option @code in @list. A previous value that is not hex is
 * replaced. */
void plan_append(
    struct plan *p,
    struct plan_option **list,
    uint16_t code,
    const struct plan_given *given,
    const char *hex);

/* Appends the sub-option given->spec, of at most 255 octets in IPv4, to option @container. */
void plan_give_inside(
    struct plan *p,
    struct plan_option **list,
    uint16_t container,
    const struct plan_given *given,
    struct bytes value);

/* Appends @item to the values of the DHCPv6 option @code. */
void plan_give_item6(
    struct plan *p,
    struct plan_option **list,
    uint16_t code,
    const struct plan_given *given,
    const char *item);

/* Appends the sub-option given->spec of the vendor @enterprise to DHCPv6 option 17. */
void plan_give_vendor6(
    struct plan *p,
    struct plan_option **list,
    uint32_t enterprise,
    const struct plan_given *given,
    struct bytes value);

/* Encodes the value in wire format into @out. Returns false after a note in the import report. */
bool plan_build(struct plan *p, const struct plan_given *given, struct writer *out);

/* Sets option @name in @list to @items without validation, replacing an earlier value. Returns the
 * option, or nullptr when out of memory. */
struct plan_option *plan_set_option(
    struct plan *p,
    struct plan_option **list,
    const char *name,
    const char *const *items,
    unsigned n_items);

/* plan_each_options() calls @act for every option list of the plan. */
typedef void plan_options_act(struct plan *p, struct plan_option **list, const void *data);
void plan_each_options(struct plan *p, plan_options_act *act, const void *data);

/* Rewrites raw-octet values in readable form, under the names of their options. */
void plan_finalize_octets(struct plan *p);

/* Drops withheld options that no outer scope sets anyway. */
void plan_finalize_withheld(struct plan *p);

/* Forces the options flagged in @codes, indexed by code: clients get them without requesting
 * them. */
void plan_force(struct plan *p, const bool codes[OPTION_END + 1]);

/* Copy the options, or the boot fields, that @to does not set itself. */
void plan_inherit_options(struct plan *p, struct plan_option **to, const struct plan_option *from);
void plan_inherit_boot(struct plan_boot *to, const struct plan_boot *from);

/* Returns a copy of a scope, with its own option list. */
struct plan_scope plan_copy_scope(struct plan *p, const struct plan_scope *from);

/* Returns @text as an option value: in hex if it begins with 0x or has control characters. */
const char *plan_literal(struct plan *p, const char *text);

/* Returns true if item @i of a value of the option @spec, which may be nullptr, is a number. */
bool plan_is_number(const struct option_spec *spec, unsigned i);

/* Returns @text, with a zero in front as Kea adds it if it is an odd number of hex digits. */
const char *plan_even_hex(struct plan *p, const char *text);

#endif
