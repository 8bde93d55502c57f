#include <string.h>
#include <strings.h>

#include "proto/command.h"
#include "proto/dhcp6/duid.h"
#include "proto/option/text.h"
#include "server/import/kea/parts.h"
#include "server/import/rsc/value.h"

/* Imports Kea's host reservations, both global and per subnet; global.c places the former. */

/* Returns "comment", directly or from "user-context", where Kea puts it when it writes the file. */
static const char *comment_of(struct tree *o)
{
    const char *comment = tree_text(o, "comment");

    return comment != nullptr ? comment : tree_text(tree_child(o, "user-context"), "comment");
}

/* Returns the value of @key in canonical spelling, so that duplicates are detected. */
static const char *identifier(
    struct kea_import *in, struct tree *o, const char *key, enum identifier_kind kind)
{
    const char *text = tree_text(o, key);
    const char *printed = plan_identifier(in->plan, kind, text);

    return printed != nullptr ? printed : text;
}

const char *kea_suffix(struct kea_import *in, struct tree *o, const char *outer)
{
    const char *own = tree_text(o, "ddns-qualifying-suffix");
    const char *suffix = tree_child(o, "ddns-qualifying-suffix") != nullptr ? own : outer;

    if (suffix != nullptr && strcmp(suffix, ".") == 0) {
        return nullptr; /* the DNS root: no suffix */
    }
    if (own != nullptr && in->updates == nullptr) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            o->line,
            "ddns-qualifying-suffix %s: clients without a reservation were sent their own name "
            "with this suffix, and are sent no name here",
            own);
    }
    return suffix;
}

/* Returns true if @name is in @domain, as "a.example" is in "example.". */
static bool is_in_domain(const char *name, const char *domain)
{
    size_t n = strlen(name);
    size_t n_domain = strlen(domain);

    n_domain -= n_domain > 0 && domain[n_domain - 1] == '.';
    return n >= n_domain && strncmp(name + n - n_domain, domain, n_domain) == 0 &&
           (n == n_domain || name[n - n_domain - 1] == '.');
}

/* Returns the host name as Kea sends it: in lower case, with the qualifying suffix unless it ends
 * with a dot, and without that dot. Trailing spaces, a common typo, are removed. */
static const char *host_name(struct kea_import *in, struct tree *o)
{
    const char *text = tree_text(o, "hostname");
    size_t n = text == nullptr ? 0 : strlen(text);
    bool is_whole = false;
    char *name = nullptr;

    while (n > 0 && (text[n - 1] == ' ' || text[n - 1] == '.')) {
        is_whole = is_whole || text[n - 1] == '.';
        n--;
    }
    name = n == 0 ? nullptr : arena_alloc(&in->plan->arena, n + 1);
    if (name == nullptr) {
        return nullptr;
    }
    for (size_t i = 0; i < n; i++) {
        name[i] = (char)(text[i] >= 'A' && text[i] <= 'Z' ? text[i] - 'A' + 'a' : text[i]);
    }
    name[n] = '\0';
    return in->suffix == nullptr || is_whole || is_in_domain(name, in->suffix)
               ? name
               : plan_text(
                     in->plan,
                     "%s.%.*s",
                     name,
                     (int)(strlen(in->suffix) - (in->suffix[strlen(in->suffix) - 1] == '.')),
                     in->suffix);
}

/* Returns the circuit id as the settings take it: as text, or in hex with the prefix 0x. */
static const char *circuit_id(struct kea_import *in, struct tree *o)
{
    const char *text = tree_text(o, "circuit-id");
    char printed[IDENTIFIER_TEXT_MAX];
    struct identifier id;

    /* Kea writes it like a client identifier: in hex, or as text in single quotes. */
    if (text == nullptr || !identifier_parse(IDENTIFIER_CLIENT_ID, text, &id)) {
        return text;
    }
    if (text[0] == '\'') {
        (void)identifier_format(IDENTIFIER_AGENT_ID, identifier_bytes(&id), printed);
        return plan_text(in->plan, "%s", printed);
    }
    return plan_text(
        in->plan, "0x%s", bytes_format_hex(identifier_bytes(&id), 0, printed, sizeof printed));
}

/*
 * Reads the MAC address in canonical spelling, so that duplicates are detected. Returns false,
 * after a note in the import report, if it is invalid: such a host must not be merged with another.
 */
static bool read_mac(struct kea_import *in, struct tree *o, struct plan_reservation *r)
{
    const char *text = tree_text(o, "hw-address");

    if (text == nullptr) {
        return true;
    }
    r->hw_address = plan_identifier(in->plan, IDENTIFIER_MAC, text);
    if (r->hw_address == nullptr) {
        plan_note(
            in->plan,
            PLAN_PROBLEM,
            r->line,
            "a host: \"%s\" is no MAC address like 02:00:00:00:00:01",
            plan_printable(in->plan, bytes_of_text(text)));
    }
    return r->hw_address != nullptr;
}

static void take_classes(struct kea_import *in, struct tree *o, struct plan_name **list)
{
    for (const struct tree *i = tree_list(o, "client-classes"); i != nullptr; i = i->next) {
        plan_add_name(in->plan, list, plan_class_name(in->plan, i->text));
        plan_add_name(in->plan, &in->named, i->text);
    }
}

/* --- reservation lookup: global and per subnet --- */

static bool flag_of(struct tree *o, const char *key, bool otherwise)
{
    return tree_text(o, key) == nullptr ? otherwise : tree_text_is(o, key, "true");
}

struct kea_lookup kea_lookup(struct tree *o, struct kea_lookup outer)
{
    const char *mode = tree_text(o, "reservation-mode"); /* older versions */

    if (mode != nullptr) {
        outer.is_global = strcmp(mode, "global") == 0;
        outer.is_in_subnet = strcmp(mode, "all") == 0 || strcmp(mode, "out-of-pool") == 0;
    }
    return (struct kea_lookup){
        .is_global = flag_of(o, "reservations-global", outer.is_global),
        .is_in_subnet = flag_of(o, "reservations-in-subnet", outer.is_in_subnet),
    };
}

/* Returns true if "host-reservation-identifiers" lists none of the reservation's identifiers. */
static bool is_passed_over(const struct kea_import *in, struct tree *o)
{
    const struct tree *i = in->identifiers;

    while (i != nullptr && tree_child(o, i->text) == nullptr) {
        i = i->next;
    }
    return in->identifiers != nullptr && i == nullptr;
}

/* --- a single reservation --- */

static void take_ipv6(struct kea_import *in, struct tree *o, struct plan_reservation *r)
{
    r->client_id = r->circuit_id = nullptr;
    kea_take_reserved6(in, o, r);
}

/* Returns false, after a note in the import report, if the reservation has no supported identifier,
 * or none that Kea used. */
static bool is_found(
    struct kea_import *in, struct tree *o, const struct plan_reservation *r, const char *outer)
{
    if (r->hw_address == nullptr && r->client_id == nullptr && r->duid == nullptr &&
        r->circuit_id == nullptr) {
        plan_note(
            in->plan,
            PLAN_LEFT_OUT,
            o->line,
            "%s among %s: it has no kind of identifier that Leasehold supports; its client gets "
            "another address",
            o->subject,
            outer);
        return false;
    }
    if (is_passed_over(in, o)) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            o->line,
            "%s among %s: \"host-reservation-identifiers\" does not list its kind of identifier, "
            "so Kea gave it to no client, and no client gets it here",
            o->subject,
            outer);
        plan_set_minor(in->plan);
        return false;
    }
    return true;
}

static void take_reservation(struct kea_import *in, struct tree *o, struct plan_reservation **list)
{
    const char *address = plan_is_ipv6(in->plan) ? nullptr : tree_text(o, "ip-address");
    struct plan_reservation made = {
        .line = o->line,
        .client_id = identifier(in, o, "client-id", IDENTIFIER_CLIENT_ID),
        .duid = identifier(in, o, "duid", IDENTIFIER_DUID),
        .circuit_id = circuit_id(in, o),
        .hostname = host_name(in, o),
        .comment = comment_of(o),
    };
    const char *outer = tree_subject(o);
    struct plan_reservation *r = nullptr;

    o->subject =
        plan_text(in->plan, "the host %s", address == nullptr ? "without an address" : address);
    if (plan_is_ipv6(in->plan)) {
        take_ipv6(in, o, &made);
    }
    if (!read_mac(in, o, &made) || !is_found(in, o, &made, outer)) {
        o->is_reported = true;
        return;
    }
    made.boot = kea_boot(in, o);
    if (address != nullptr && !ip4_parse(address, &made.address)) {
        plan_note(in->plan, PLAN_PROBLEM, o->line, "%s is no address", address);
    }
    kea_take_options(in, o, &made.options);
    take_classes(in, o, &made.classes);
    r = plan_add_reservation(in->plan, list, o->line);
    if (r != nullptr) {
        made.next = r->next;
        *r = made;
    }
    plan_note(in->plan, PLAN_TAKEN, o->line, "a reservation");
}

/* Kea does not see the frames of DHCPv6, and takes the MAC address from the DUID. We do not,
 * because a cloned DUID would then get the address of another host. */
static void note_macs(struct kea_import *in, struct tree *o)
{
    struct tree *r = tree_list(o, "reservations");

    while (r != nullptr && tree_text(r, "hw-address") == nullptr) {
        r = r->next;
    }
    if (r != nullptr && plan_is_ipv6(in->plan) && !in->options->is_for_hosts) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            o->line,
            "IPv6 reservations by hw-address: Kea took the MAC address from the DUID or the "
            "link-local address, and the nodes take that of the sender; write the duid of a host "
            "if that comes from another adapter, or if its relay sends no option 79");
    }
}

void kea_take_reservations(struct kea_import *in, struct tree *o, struct plan_reservation **list)
{
    for (struct tree *r = tree_list(o, "reservations"); r != nullptr; r = r->next) {
        take_reservation(in, r, list);
    }
    note_macs(in, o);
}
