#include <stdlib.h>
#include <string.h>

#include "proto/dhcp6/option.h"
#include "proto/option/hex.h"
#include "proto/option/text.h"
#include "server/config/values.h"
#include "server/import/kea/parts.h"
#include "server/import/plan/option_names.h"

/* Imports Kea's option-def and option-data. */

/* --- definitions --- */

/* Parses "record-types", like "uint16, ipv4-address". */
static bool read_record(struct kea_import *in, const char *types, struct option_spec *spec)
{
    struct option_record *record = arena_array(&in->plan->arena, 1, sizeof *record);
    const char *items[PLAN_ITEMS_MAX];
    unsigned n = types == nullptr ? 0 : plan_split(in->plan, types, ",", items);

    if (record == nullptr || n == 0 || n > OPTION_FIELDS_MAX) {
        return false;
    }
    for (; record->n < n; record->n++) {
        if (!values_parse_option_type(items[record->n], &record->fields[record->n])) {
            return false;
        }
    }
    spec->record = record;
    return true;
}

/* Returns true for the top-level option space, dhcp4 or dhcp6. */
static bool is_top(const char *space)
{
    return space == nullptr || strcmp(space, "dhcp4") == 0 || strcmp(space, "dhcp6") == 0;
}

/* Qualifies the name with its option space, because each space has its own codes. */
static const char *defined_name(struct kea_import *in, const char *space, const char *name)
{
    return is_top(space) ? name : plan_text(in->plan, "%s.%s", space, name);
}

/* Arrays of signed numbers are imported as unsigned; see plan/options.c. */
static enum option_type without_sign(enum option_type type)
{
    return type == OPTION_TYPE_S8    ? OPTION_TYPE_U8
           : type == OPTION_TYPE_S16 ? OPTION_TYPE_U16
           : type == OPTION_TYPE_S32 ? OPTION_TYPE_U32
                                     : type;
}

/* Returns the code of an option, or 0 if it has none. */
static uint64_t code_of(struct tree *o)
{
    const char *text = tree_text(o, "code");
    uint64_t code = 0;

    return text != nullptr && values_parse_number(text, UINT16_MAX, &code) ? code : 0;
}

static void take_encapsulation(struct kea_import *in, struct tree *o, uint16_t code)
{
    const char *space = tree_text(o, "encapsulate");
    struct kea_encapsulation *c =
        space == nullptr ? nullptr : arena_array(&in->plan->arena, 1, sizeof *c);

    if (c != nullptr) {
        *c = (struct kea_encapsulation){ .next = in->encapsulations, .space = space, .code = code };
        in->encapsulations = c;
    }
}

/* Returns the code of the option that encapsulates @space, or 0. */
static uint16_t container_of(const struct kea_import *in, const char *space)
{
    const struct kea_encapsulation *c = in->encapsulations;

    while (c != nullptr && strcmp(c->space, space) != 0) {
        c = c->next;
    }
    if (c == nullptr && plan_is_ipv6(in->plan)) {
        return strcmp(space, kea_ntp_space) == 0 ? OPTION6_NTP_SERVERS : 0;
    }
    return c != nullptr ? c->code
           : strcmp(space, "vendor-encapsulated-options-space") == 0
               ? OPTION_VENDOR_ENCAPSULATED_OPTIONS
               : 0;
}

static void take_definition(struct kea_import *in, struct tree *o)
{
    const char *name = tree_text(o, "name");
    const char *type = tree_text(o, "type");
    const char *space = tree_text(o, "space");
    uint64_t code = code_of(o);
    struct option_spec spec = { .type = OPTION_TYPE_BYTES };
    bool is_read = type != nullptr && values_parse_option_type(type, &spec.type);

    o->subject = plan_text(in->plan, "the definition of %s", name == nullptr ? "an option" : name);
    if (name == nullptr || code < is_top(space) ||
        code > plan_code_max(in->plan)) { /* sub-options may have the code 0 */
        return;
    }
    if (spec.type == OPTION_TYPE_RECORD) {
        is_read = read_record(in, tree_text(o, "record-types"), &spec);
    }
    if (tree_text_is(o, "array", "true") && is_read) {
        is_read = option_type_list_of(without_sign(spec.type), &spec.type);
    }
    if (is_top(space)) {
        take_encapsulation(in, o, (uint16_t)code);
    }
    if (!is_read) {
        spec.type = OPTION_TYPE_BYTES; /* hex values can still be imported */
        spec.record = nullptr;
    }
    spec.name = defined_name(in, space, name);
    spec.code = (uint16_t)code;
    plan_define(in->plan, o->line, &spec);
}

void kea_take_definitions(struct kea_import *in, struct tree *o)
{
    for (struct tree *i = tree_list(o, "option-def"); i != nullptr; i = i->next) {
        take_definition(in, i);
    }
}

/* --- values --- */

/* Splits @data at the commas if @is_list. A backslash escapes a comma or a backslash. Returns the
 * number of items. */
static unsigned split_data(
    struct kea_import *in, const char *data, bool is_list, const char *items[PLAN_ITEMS_MAX])
{
    char *copy = arena_alloc(&in->plan->arena, strlen(data) + 1);
    size_t n = 0;

    if (copy == nullptr) {
        return 0;
    }
    for (; *data != '\0'; data++) {
        bool is_escaped = data[0] == '\\' && (data[1] == ',' || data[1] == '\\');

        data += is_escaped;
        copy[n++] = (char)(is_list && *data == ',' && !is_escaped ? '\n' : *data);
    }
    copy[n] = '\0';
    return plan_split(in->plan, copy, "\n", items);
}

/* Converts the DNR instance "2, dns.example., 10.0.5.6 10.0.5.7, alpn=dot" to "2 dns.example
 * 10.0.5.6,10.0.5.7 alpn=dot". */
static const char *resolver(struct kea_import *in, const char *data)
{
    const char *fields[PLAN_ITEMS_MAX] = { "", "" };
    const char *addresses[PLAN_ITEMS_MAX];
    unsigned n = split_data(in, data, true, fields);
    size_t n_name = strlen(fields[1]);
    const char *text = plan_text(
        in->plan,
        "%s %.*s",
        fields[0],
        (int)(n_name - (n_name > 0 && fields[1][n_name - 1] == '.')),
        fields[1]);

    for (unsigned i = 0, n_all = n < 3 ? 0 : plan_split(in->plan, fields[2], " ", addresses);
         i < n_all;
         i++) {
        text = plan_text(in->plan, "%s%s%s", text, i == 0 ? " " : ",", addresses[i]);
    }
    return n < 4 ? text : plan_text(in->plan, "%s %s", text, fields[3]);
}

/* The instances of v4-dnr are separated by "|", unless that is escaped with a backslash. */
static unsigned split_resolvers(
    struct kea_import *in, const char *data, const char *items[PLAN_ITEMS_MAX])
{
    unsigned n = 0;

    while (plan_has_room(in->plan, n, 0, data)) {
        size_t end = strcspn(data, "|");

        while (end > 0 && data[end] == '|' && data[end - 1] == '\\') {
            end += 1 + strcspn(data + end + 1, "|");
        }
        items[n++] = resolver(in, plan_text(in->plan, "%.*s", (int)end, data));
        if (data[end] == '\0') {
            break;
        }
        data += end + 1;
    }
    return n;
}

static bool is_text(enum option_type type)
{
    return type == OPTION_TYPE_TEXT || type == OPTION_TYPE_DOMAIN;
}

/* Parses hex with spaces, colons or "0x", or a string in single quotes. Returns false on a syntax
 * error. */
static bool read_hex(struct kea_import *in, const char *data, struct bytes *ret_value)
{
    struct bytes text = bytes_of_text(plan_even_hex(in->plan, data));
    uint8_t *octets = arena_alloc(&in->plan->arena, text.n + 1);
    struct writer out = writer_of(octets, text.n + 1);

    if (octets == nullptr || !(strcmp(data, "''") == 0 ||
                               (data[0] == '\'' ? hex_parse_string : hex_parse)(text, &out))) {
        return false;
    }
    *ret_value = writer_done(&out);
    return true;
}

/* Kea accepts hex numbers, but in the settings 0x starts raw octets, so convert them to decimal. */
static void make_decimal(
    struct kea_import *in,
    const struct option_spec *spec,
    const char *items[PLAN_ITEMS_MAX],
    unsigned n)
{
    for (unsigned i = 0; i < n; i++) {
        if (plan_is_number(spec, i) && hex_has_prefix(bytes_of_text(items[i]))) {
            items[i] = plan_text(in->plan, "%llu", strtoull(items[i], nullptr, 16));
        }
    }
}

/* Returns true if Kea has no CSV format for the type, and @data is hex. */
static bool is_hex_there(struct kea_import *in, enum option_type type, const char *data)
{
    struct bytes value = bytes_of_text("");
    bool is_ours_alone = option_type_is_binary(type) && type != OPTION_TYPE_RECORD &&
                         type != OPTION_TYPE_ENTERPRISE_DATA && type != OPTION_TYPE_TEXT_LIST &&
                         type != OPTION_TYPE_ENTERPRISE_OPTIONS;

    return is_ours_alone && data != nullptr && read_hex(in, data, &value);
}

/* An entry of "option-data", resolved by name and space, or by code. */
struct found {
    struct plan_definition *definition; /* nullptr: not custom-defined */
    const struct option_spec *spec;
    const char *space; /* nullptr: the top-level space */
    const char *data;  /* its value; or nullptr */
    bool is_hex;       /* @data is hex */
};

/* Returns the definition of @code in @space, which is nullptr for the top level; or nullptr. */
static struct plan_definition *definition_of(
    const struct kea_import *in, const char *space, uint64_t code)
{
    for (struct plan_definition *d = in->plan->definitions; d != nullptr; d = d->next) {
        const char *dot = strrchr(d->spec.name, '.'); /* see defined_name() */
        const struct bytes own =
            bytes_of(d->spec.name, dot == nullptr ? 0 : (size_t)(dot - d->spec.name));

        if (d->spec.code == code &&
            bytes_equal(own, bytes_of_text(space == nullptr ? "" : space))) {
            return d;
        }
    }
    return nullptr;
}

static struct found find(struct kea_import *in, struct tree *o)
{
    const char *space = tree_text(o, "space");
    const char *name = tree_text(o, "name");
    uint64_t code = code_of(o);
    struct found f = { .space = is_top(space) ? nullptr : space };

    if (name != nullptr) {
        f.definition = plan_definition(in->plan, defined_name(in, space, name));
        f.spec = f.space == nullptr ? option_names_in(in->plan, OPTION_NAMES_KEA, name)
                                    : kea_vendor_option(in->plan, f.space, name);
    } else if (code > 0 && code <= plan_code_max(in->plan)) {
        f.definition = definition_of(in, f.space, code);
        f.spec = f.space == nullptr ? plan_option_spec(in->plan, (uint16_t)code) : nullptr;
    }
    f.spec = f.definition != nullptr ? &f.definition->spec : f.spec;
    return f;
}

/* Puts a sub-option into the option that encapsulates its space. Kea sends no other sub-options. */
static void give_inside(
    struct kea_import *in,
    struct plan_option **list,
    const struct plan_given *given,
    const char *space,
    struct bytes value)
{
    uint16_t container = container_of(in, space);

    if (container != 0 && value.n <= (plan_is_ipv6(in->plan) ? OPTION_VALUE_MAX : UINT8_MAX)) {
        plan_give_inside(in->plan, list, container, given, value);
    } else if (!kea_give_vendor(in, list, given, space, value)) {
        plan_note(
            in->plan,
            strncmp(space, "vendor-", 7) == 0 ? PLAN_LEFT_OUT : PLAN_UNRELATED,
            given->line,
            "%s of %s, which is for clients of one vendor: write %s",
            given->name,
            given->subject,
            plan_is_ipv6(in->plan) ? "vendor-options" : option_spec(OPTION_VIVSO)->name);
    }
}

/* Converts a value in Kea's CSV format. Returns the number of items. */
static unsigned read_csv(
    struct kea_import *in,
    const struct plan_given *given,
    const char *data,
    const char *items[PLAN_ITEMS_MAX])
{
    unsigned n = split_data(in, data, true, items);

    if (n == 0 || !is_text(given->spec->type)) {
        make_decimal(in, given->spec, items, n);
        return n;
    }
    if (n > 1 && !in->options->is_for_hosts) { /* the control API fails on any note */
        plan_note(
            in->plan,
            PLAN_CHANGED,
            given->line,
            "%s of %s: Kea ends a text at a comma without a backslash, so clients got only \"%s\"; "
            "here they get all of it",
            given->name,
            given->subject,
            items[0]);
    }
    (void)split_data(in, data, false, items);
    items[0] = plan_literal(in->plan, items[0]);
    return 1;
}

static void give(
    struct kea_import *in,
    struct plan_option **list,
    const struct plan_given *about,
    const struct found *f)
{
    const char *items[PLAN_ITEMS_MAX] = { f->data };
    struct plan_given given = *about;
    uint8_t buffer[OPTION_VALUE_MAX];
    struct writer out = writer_of(buffer, sizeof buffer);
    struct bytes value = bytes_of_text("");

    given.items = items;
    given.n_items = f->data != nullptr;
    if (f->is_hex && (f->data == nullptr || !read_hex(in, f->data, &value))) {
        plan_give(in->plan, list, &given); /* reports the invalid value */
        return;
    }
    if (!f->is_hex && f->data != nullptr &&
        (f->spec->type == OPTION_TYPE_RESOLVERS || f->spec->type == OPTION_TYPE_RESOLVERS6)) {
        given.n_items = split_resolvers(in, f->data, items);
    } else if (!f->is_hex && f->data != nullptr) {
        given.n_items = read_csv(in, &given, f->data, items);
    }
    if (f->space != nullptr && strcmp(f->space, kea_ntp_space) == 0 && !f->is_hex &&
        given.n_items == 1) {
        plan_give_item6(in->plan, list, OPTION6_NTP_SERVERS, &given, items[0]); /* RFC 5908, 4 */
    } else if (f->space != nullptr) {
        if (f->is_hex || plan_build(in->plan, &given, &out)) {
            give_inside(in, list, &given, f->space, f->is_hex ? value : writer_done(&out));
        }
    } else if (f->is_hex) {
        plan_give_octets(in->plan, list, &given, value);
    } else if (f->definition != nullptr) {
        plan_give_defined(in->plan, list, &given, f->definition);
    } else {
        plan_give(in->plan, list, &given);
    }
}

/* Returns the list for an option that has "client-classes", or nullptr after a note in the import
 * report. */
static struct plan_option **partial_list(
    struct kea_import *in, struct tree *o, const struct plan_given *given)
{
    struct kea_partial *partial =
        in->is_whole ? arena_array(&in->plan->arena, 1, sizeof *partial) : nullptr;

    if (partial == nullptr) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            given->line,
            "%s for some classes of %s: write it under these classes",
            given->name,
            given->subject);
        return nullptr;
    }
    *partial = (struct kea_partial){
        .next = in->partial,
        .classes = tree_list(o, "client-classes"),
        .what = given->name,
        .line = given->line,
        .network = in->network,
    };
    in->partial = partial;
    return &partial->options;
}

/* Handles the options that are parameters in the settings, or are not imported. Returns false for
 * an ordinary option. */
static bool take_special(
    struct kea_import *in, struct tree *o, const struct found *f, const struct plan_given *given)
{
    bool is_ipv6 = plan_is_ipv6(in->plan);
    uint16_t code = f->spec == nullptr || f->space != nullptr ? 0 : f->spec->code;
    bool is_param = code == (is_ipv6 ? OPTION6_PREFERENCE : OPTION_SERVER_IDENTIFIER) &&
                    in->network_param != nullptr;

    if (is_param && tree_list(o, "client-classes") != nullptr) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            given->line,
            "%s for some classes: all clients of a network get the same value here",
            given->name);
    } else if (is_param) {
        const char *items[PLAN_ITEMS_MAX] = { f->data };

        make_decimal(in, f->spec, items, f->data != nullptr);
        *in->network_param = items[0];
    } else if (code == OPTION_SUBNET_MASK && !is_ipv6) {
        plan_note(
            in->plan, PLAN_UNRELATED, given->line, "subnet-mask: Kea sends that of the subnet");
    } else if (code != 0 && f->spec->type == OPTION_TYPE_S46 && f->data == nullptr) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            given->line,
            "%s of %s, with its rules: write %s",
            given->name,
            given->subject,
            f->spec->name);
    } else if (f->space == nullptr || strncmp(f->space, "s46-", 4) != 0) {
        return false;
    }
    o->is_reported = true;
    return true;
}

static void take_option(struct kea_import *in, struct tree *o, struct plan_option **list)
{
    const char *name = tree_text(o, "name");
    struct found f = find(in, o);
    const struct plan_given given = {
        .line = o->line,
        .subject = tree_subject(o),
        .name = name != nullptr ? plan_text(in->plan, "option %s", name)
                                : plan_text(in->plan, "option %u", (unsigned)code_of(o)),
        .spec = f.spec,
        .is_forced = tree_text_is(o, "always-send", "true"),
    };

    f.data = tree_text(o, "data");
    if (take_special(in, o, &f, &given)) {
        return;
    }
    if (tree_list(o, "client-classes") != nullptr) {
        list = partial_list(in, o, &given);
        if (list == nullptr) {
            return;
        }
    }
    if (f.spec == nullptr) {
        plan_give(in->plan, list, &given);
        return;
    }
    if (tree_text_is(o, "never-send", "true")) {
        plan_withhold(in->plan, list, &given);
        return;
    }
    f.is_hex = tree_text_is(o, "csv-format", "false") || f.spec->type == OPTION_TYPE_BYTES ||
               is_hex_there(in, f.spec->type, f.data);
    if (!kea_names_vendor(in, &given, f.space, f.data)) {
        give(in, list, &given, &f);
    }
}

/* Returns the code of an entry that only enables an encapsulating option and has no value of its
 * own; else 0. */
static uint16_t container_code(struct kea_import *in, struct tree *o)
{
    const struct found f = find(in, o);
    const struct kea_encapsulation *c = in->encapsulations;
    uint64_t enterprise = 0;

    if (f.space != nullptr || f.spec == nullptr) {
        return 0;
    }
    if (tree_text(o, "data") != nullptr) {
        return f.spec->type == OPTION_TYPE_ENTERPRISE_OPTIONS6 &&
                       !tree_text_is(o, "csv-format", "false") &&
                       values_parse_number(tree_text(o, "data"), UINT32_MAX, &enterprise)
                   ? f.spec->code
                   : 0;
    }
    while (c != nullptr && c->code != f.spec->code) {
        c = c->next;
    }
    return c != nullptr ||
                   f.spec->code == (plan_is_ipv6(in->plan) ? OPTION6_NTP_SERVERS
                                                           : OPTION_VENDOR_ENCAPSULATED_OPTIONS)
               ? f.spec->code
               : 0;
}

static void force(struct plan_option *list, uint16_t code)
{
    for (; list != nullptr; list = list->next) {
        list->is_forced = list->is_forced || list->code == code;
    }
}

void kea_take_options(struct kea_import *in, struct tree *o, struct plan_option **list)
{
    struct tree *data = tree_list(o, "option-data");

    for (struct tree *option = data; option != nullptr; option = option->next) {
        if (container_code(in, option) == 0) {
            take_option(in, option, list);
        }
    }
    kea_resolve_vendors(in, list, tree_subject(o));
    for (struct tree *option = data; option != nullptr; option = option->next) {
        if (tree_text_is(option, "always-send", "true") && container_code(in, option) != 0) {
            force(*list, container_code(in, option));
        }
    }
    kea_note_modems(in, *list);
}
