#include "proto/command.h"
#include "server/import/windows/parts.h"

/* Imports the IPv4 reservations of a Windows scope. */

static const char *colons(struct windows_import *in, struct bytes octets)
{
    char hex[3 * CLIENT_KEY_MAX + 1];

    return octets.n == 0
               ? nullptr
               : plan_text(in->plan, "%s", bytes_format_hex(octets, ':', hex, sizeof hex));
}

static bool read_client(struct windows_import *in, const char *text, struct plan_reservation *r)
{
    struct bytes mac = { nullptr, 0 };
    struct bytes id = { nullptr, 0 };

    if (!windows_client(in->plan, text, &mac, &id)) {
        return false;
    }
    r->hw_address = colons(in, mac);
    r->client_id = colons(in, id);
    return true;
}

const char *windows_comment_of(struct windows_import *in, struct tree *n)
{
    const char *name = tree_text(n, "Name");
    const char *description = tree_text(n, "Description");

    return name == nullptr || description == nullptr
               ? (name == nullptr ? description : name)
               : plan_text(in->plan, "%s: %s", name, description);
}

/* Moves option 12 to the reservation's hostname. */
static void take_hostname(struct plan_scope *given, struct plan_reservation *r)
{
    struct plan_option **at = &given->options;

    while (*at != nullptr && (*at)->code != OPTION_HOST_NAME) {
        at = &(*at)->next;
    }
    if (*at != nullptr) {
        r->hostname = plan_option_text(*at);
        *at = (*at)->next;
    }
}

void windows_take_reservation(
    struct windows_import *in, const struct windows_scope *scope, struct tree *n)
{
    const char *address = tree_text(n, "IPAddress");
    struct plan_reservation made = { .line = n->line, .comment = windows_comment_of(in, n) };
    struct plan_scope given = {};
    const struct windows_target target = {
        .scope = &given,
        .network = scope->network,
        .subject =
            plan_text(in->plan, "the reservation %s", address == nullptr ? "(none)" : address),
        .name = address,
        .is_inexpressible = true,
    };
    struct plan_reservation *r = nullptr;

    if (address == nullptr || !ip4_parse(address, &made.address) ||
        !read_client(in, tree_text(n, "ClientId"), &made)) {
        plan_note(
            in->plan,
            PLAN_PROBLEM,
            n->line,
            "%s: expected an address and a client id in hex; its client gets another address",
            target.subject);
        return;
    }
    if (tree_text_is(n, "Type", "Bootp")) {
        plan_note(
            in->plan,
            PLAN_CHANGED,
            n->line,
            "%s was only for BOOTP, and is for DHCP too here",
            target.subject);
    }
    windows_take_options(in, n, &target);
    windows_take_class_options(in, n, &target);
    take_hostname(&given, &made);
    made.options = given.options;
    made.boot = given.boot;
    if (given.lease_time != nullptr) {
        plan_add_name(
            in->plan, &made.classes, plan_time_class(in->plan, given.lease_time, n->line));
    }
    r = plan_add_reservation(in->plan, &scope->subnet->reservations, n->line);
    if (r != nullptr) {
        made.next = r->next;
        *r = made;
    }
    plan_note(in->plan, PLAN_TAKEN, n->line, "a reservation");
}
