#include "server/dhcp/policy/v4/choose.h"

#include <string.h>

#include "base/writer.h"
#include "proto/dhcp/agent_info.h"
#include "proto/dhcp/classless.h"
#include "proto/dhcp/option.h"
#include "storage/settings/names.h"

static struct bytes put_address(uint8_t out[4], struct ip4 address)
{
    for (unsigned i = 0; i < 4; i++) {
        out[i] = (uint8_t)(address.value >> (24 - 8 * i));
    }
    return bytes_of(out, 4);
}

/* Takes from an outer scope the boot fields that inner scopes have not set. */
static void add_boot(struct choice *c, const struct boot_settings *outer)
{
    if (ip4_is_any(c->boot.next_server)) {
        c->boot.next_server = outer->next_server;
    }
    if (c->boot.server_name.n == 0) {
        c->boot.server_name = outer->server_name;
    }
    if (c->boot.file.n == 0) {
        c->boot.file = outer->file;
    }
}

struct adding {
    struct choice *choice;
    const struct choose_facts *facts;
};

/* Adds one scope. Firmware reads the boot file from either the `file` field or option 67, so if an
 * inner scope sets one of them, outer scopes may set neither. */
static void add_scope(void *data, enum scope_kind kind, const struct scope_settings *scope)
{
    const struct adding *a = data;
    struct choice *c = a->choice;
    struct bytes file = c->boot.file;
    bool is_named = file.n > 0 || chosen_find(&c->chosen, OPTION_BOOT_FILE_NAME) != nullptr;
    bool is_own = kind == SCOPE_RESERVATION || kind == SCOPE_CLASS;
    size_t n = c->chosen.n;

    if (is_named) {
        chosen_withhold(&c->chosen, OPTION_BOOT_FILE_NAME);
    }
    chosen_add_all(&c->chosen, scope->options);
    if (scope->boot != nullptr) {
        add_boot(c, scope->boot);
    }
    if (is_named) {
        c->boot.file = file;
    }
    for (; is_own && n < c->chosen.n; n++) {
        c->has_own_vendor_options |= c->chosen.at[n].code == OPTION_VENDOR_ENCAPSULATED_OPTIONS;
    }
    if (kind == SCOPE_RESERVATION && a->facts->reservation != nullptr &&
        a->facts->reservation->hostname.n > 0) {
        chosen_add(&c->chosen, OPTION_HOST_NAME, false, a->facts->reservation->hostname);
    }
    if (kind == SCOPE_SUBNET) {
        struct ip4 mask = ip4_prefix_mask(a->facts->subnet->prefix);

        chosen_add(&c->chosen, OPTION_SUBNET_MASK, false, put_address(c->mask, mask));
    }
}

static void add_scopes(struct choice *c, const struct choose_facts *f)
{
    const struct settings *settings = network_map_settings(f->map);
    const struct pool *pool = subnet_pool_of(f->subnet, f->address);
    struct scopes scopes = {
        .at = {
            [SCOPE_SUBNET] = { f->subnet->options, &f->subnet->boot },
            [SCOPE_NETWORK] = { f->network->options, &f->network->boot },
            [SCOPE_ALL] = { settings->options, &settings->boot },
        },
        .settings = settings,
        .classes = f->classes,
    };

    if (f->reservation != nullptr) {
        scopes.at[SCOPE_RESERVATION] =
            (struct scope_settings){ f->reservation->options, &f->reservation->boot };
    }
    if (pool != nullptr) {
        scopes.at[SCOPE_POOL] = (struct scope_settings){ pool->options, &pool->boot };
    }
    scopes_visit(&scopes, add_scope, &(struct adding){ c, f });
}

/* Derives option 28 from the subnet if it is requested and not configured (RFC 2132 5.3). */
static void add_broadcast_address(struct choice *c, const struct choose_facts *f)
{
    if (request_asks_for(f->request, OPTION_BROADCAST_ADDRESS)) {
        struct ip4 last = ip4_prefix_last(f->subnet->prefix);

        chosen_add(&c->chosen, OPTION_BROADCAST_ADDRESS, false, put_address(c->broadcast, last));
    }
}

/* Adds the DNS zone of the network as Domain Name (option 15), unless that is already chosen. */
static void add_zone(struct choice *c, const struct choose_facts *f)
{
    const struct names_settings *names = network_map_names(f->map, f->network);

    if (names != nullptr) {
        chosen_add(&c->chosen, OPTION_DOMAIN_NAME, false, names->zone);
    }
}

/* Completes classless static routes by a default route through the first router. */
static void add_default_route(struct choice *c)
{
    const struct reply_option *routes = chosen_find(&c->chosen, OPTION_CLASSLESS_ROUTES);
    const struct reply_option *routers = chosen_find(&c->chosen, OPTION_ROUTERS);
    struct writer w = writer_of(c->routes, sizeof c->routes);

    if (routes == nullptr || routers == nullptr) {
        return;
    }
    classless_complete(routes->value, routers->value, &w);
    if (!w.overrun) {
        chosen_replace(&c->chosen, OPTION_CLASSLESS_ROUTES, writer_done(&w));
    }
}

/* Copies the classless static routes (RFC 3442) to option 249, the only one as which old Windows
 * requests them. */
static void add_ms_routes(struct choice *c, const struct choose_facts *f)
{
    const struct reply_option *routes = chosen_find(&c->chosen, OPTION_CLASSLESS_ROUTES);

    if (routes != nullptr && request_asks_for(f->request, OPTION_MS_ROUTES) &&
        !request_asks_for(f->request, OPTION_CLASSLESS_ROUTES)) {
        chosen_add(&c->chosen, OPTION_MS_ROUTES, false, routes->value);
    }
}

/* ---- Network boot (RFC.md rule 65) */

static bool starts_with(struct bytes value, const char *text)
{
    struct bytes start = bytes_of_text(text);

    return bytes_equal(bytes_slice(value, 0, start.n), start);
}

static bool contains(struct bytes value, const char *text)
{
    return value.n > 0 && memmem(value.at, value.n, text, strlen(text)) != nullptr;
}

/* Returns whether option 43 is meant for PXE: it lists boot servers or controls their discovery
 * (PXE 2.1, table 2-3), or has the text that a Raspberry Pi needs to boot. */
static bool is_of_pxe(struct bytes vendor_options)
{
    constexpr int DISCOVERY_CONTROL = 6;
    constexpr int MENU_PROMPT = 10;
    struct agent_info_item item;

    if (contains(vendor_options, "Raspberry Pi")) {
        return true;
    }
    while (agent_info_next(&vendor_options, &item) == 0) { /* encoded like option 82 */
        if (item.code >= DISCOVERY_CONTROL && item.code <= MENU_PROMPT) {
            return true;
        }
    }
    return false;
}

/*
 * Adds the options that make a PXE ROM load the boot file. A PXE ROM recognises a boot server by
 * the vendor class "PXEClient". It then searches for boot servers unless discovery control, bit 3,
 * tells it to use the boot file (PXE 2.1, table 2-3). An option 43 that is set for all clients is
 * usually for access points or phones, so it is replaced.
 */
static void boot_by_pxe(struct choice *c, const struct request *request)
{
    static const uint8_t use_boot_file[] = { 6, 1, 8, OPTION_END };
    struct bytes control = bytes_of(use_boot_file, sizeof use_boot_file);
    struct bytes uuid = message_option(request->message, OPTION_UUID_GUID);
    const struct reply_option *configured =
        chosen_find(&c->chosen, OPTION_VENDOR_ENCAPSULATED_OPTIONS);

    if (configured != nullptr && !c->has_own_vendor_options && !is_of_pxe(configured->value)) {
        chosen_replace(&c->chosen, OPTION_VENDOR_ENCAPSULATED_OPTIONS, control);
    }
    chosen_force(&c->chosen, OPTION_VENDOR_CLASS, bytes_of_text("PXEClient"));
    chosen_force(&c->chosen, OPTION_VENDOR_ENCAPSULATED_OPTIONS, control);
    if (uuid.n > 0) {
        chosen_force(&c->chosen, OPTION_UUID_GUID, uuid);
    }
}

/* Adds what UEFI HTTP boot needs: the vendor class, and the URL in option 67 (UEFI 2.10,
 * 24.7.3.1). */
static void boot_by_http(struct choice *c, struct bytes url)
{
    chosen_force(&c->chosen, OPTION_VENDOR_CLASS, bytes_of_text("HTTPClient"));
    chosen_replace(&c->chosen, OPTION_VENDOR_CLASS, bytes_of_text("HTTPClient"));
    chosen_force(&c->chosen, OPTION_BOOT_FILE_NAME, url);
    c->boot.file = (struct bytes){};
}

/* Adds the options for PXE or HTTP boot, but only if there is a boot file. Otherwise the vendor
 * class would make the client mistake this reply for that of a separate boot server (proxyDHCP). */
static void add_network_boot(struct choice *c, const struct request *request)
{
    const struct reply_option *named = chosen_find(&c->chosen, OPTION_BOOT_FILE_NAME);
    struct bytes file = named == nullptr ? c->boot.file : named->value;

    if (file.n == 0) {
        return;
    }
    if (request_is_pxe(request)) {
        boot_by_pxe(c, request);
    } else if (starts_with(request->vendor_class, "HTTPClient") && contains(file, "://")) {
        boot_by_http(c, file);
    }
}

/* Parses an IPv4 address. Returns IP4_ANY for a host name, because pure code cannot resolve it. */
static struct ip4 address_of(struct bytes text)
{
    char copy[IP4_TEXT_MAX] = "";
    struct ip4 address = IP4_ANY;

    if (text.n < sizeof copy) {
        memcpy(copy, text.at, text.n);
    }
    return ip4_parse_exact(copy, &address) ? address : IP4_ANY;
}

/* Fills in `siaddr` and `file` if the settings have only options 66 and 67, as is usual with other
 * servers. Most firmware reads the server from `siaddr`, and PXE ROMs the file from `file`. */
static void fill_boot_fields(struct choice *c, const struct request *request)
{
    const struct reply_option *file = chosen_find(&c->chosen, OPTION_BOOT_FILE_NAME);
    const struct reply_option *server = chosen_find(&c->chosen, OPTION_TFTP_SERVER_NAME);
    bool reads_field = request_is_pxe(request) || !request_asks_for(request, OPTION_BOOT_FILE_NAME);

    if (file != nullptr && c->boot.file.n == 0 && reads_field &&
        file->value.n < MESSAGE_FILE_SIZE) {
        c->boot.file = file->value;
    }
    if (server != nullptr && ip4_is_any(c->boot.next_server) &&
        (file != nullptr || c->boot.file.n > 0)) {
        c->boot.next_server = address_of(server->value);
    }
}

void choose_options(const struct choose_facts *f, struct choice *ret_choice)
{
    struct choice *c = ret_choice;

    c->chosen.n = 0;
    c->chosen.n_withheld = 0;
    c->has_own_vendor_options = false;
    c->boot = (struct boot_settings){ .next_server = IP4_ANY };
    add_scopes(c, f);
    add_broadcast_address(c, f);
    add_zone(c, f);
    add_default_route(c);
    add_ms_routes(c, f);
    fill_boot_fields(c, f->request);
    add_network_boot(c, f->request);
}

void choose_name(struct choice *c, const struct request *request, struct bytes label)
{
    if (label.n == 0) {
        return;
    }
    chosen_add(&c->chosen, OPTION_HOST_NAME, false, label);
    chosen_replace(&c->chosen, OPTION_HOST_NAME, label);
    if (request->host_name.n > 0 && chosen_find(&c->chosen, OPTION_HOST_NAME) != nullptr) {
        chosen_force(&c->chosen, OPTION_HOST_NAME, label);
    }
}
