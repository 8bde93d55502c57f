#include <jansson.h>
#include <string.h>

#include "base/err.h"
#include "base/own.h"
#include "proto/command.h"
#include "proto/dhcp/message.h"
#include "proto/dhcp6/duid.h"
#include "server/import/import.h"
#include "server/import/rsc/value.h"
#include "server/import/text/lease.h"

/*
 * Leases in JSON: what RouterOS answers to GET /rest/ip/dhcp-server/lease, where all values are
 * texts, and what Leasehold itself has exported. JSON has no lines: notes name the entry.
 */
struct json_leases {
    struct plan *plan;
    const struct import_options *options;
    size_t number; /* of the entry, from 1 */
};

static struct bytes field(const json_t *entry, const char *key)
{
    const json_t *value = json_object_get(entry, key);

    return json_is_string(value) ? bytes_of(json_string_value(value), json_string_length(value))
                                 : bytes_of(NULL, 0);
}

static void note(
    struct json_leases *in, enum plan_note_kind kind, const json_t *entry, const char *why)
{
    plan_note(
        in->plan,
        kind,
        0,
        "entry %zu (%s): %s",
        in->number,
        plan_printable(in->plan, bytes_slice(field(entry, "address"), 0, 40)),
        why);
}

static const char *hostname_of(struct json_leases *in, const json_t *entry, const char *key)
{
    struct bytes name = field(entry, key);

    return name.n == 0 ? NULL : plan_decode(in->plan, name, in->options->charset);
}

/* Octets that value.c has written as text with colons. */
static struct bytes octets(struct json_leases *in, const char *text, size_t max)
{
    return text == NULL ? bytes_of(NULL, 0) : lease_octets(in->plan, bytes_of_text(text), max);
}

/* --- RouterOS --- */

/* Returns @key, what RouterOS knows of the client by now, or else the key of what was set. */
static const char *active(const json_t *entry, const char *key)
{
    return field(entry, key).n > 0 ? key : key + strlen("active-");
}

/* Returns @is_read. If that is false, it tells that member @key of @entry is wrong. */
static bool expect(
    struct json_leases *in,
    const json_t *entry,
    bool is_read,
    const char *key,
    const char *expected)
{
    const struct lease_mistake mistake = { key, field(entry, key), expected };

    if (!is_read) {
        note(in, PLAN_PROBLEM, entry, lease_mistake_text(in->plan, &mistake));
    }
    return is_read;
}

/* Reads an entry of GET /rest/ipv6/dhcp-server/binding. False after a note. */
static bool read_binding(
    struct json_leases *in, const json_t *entry, struct plan_lease *l, struct plan_lease6 *six)
{
    uint64_t iaid = 0;

    l->ipv6 = six;
    l->client_id = lease_identifier(in->plan, IDENTIFIER_DUID, field(entry, "duid"));
    if (!expect(
            in,
            entry,
            lease_prefix(field(entry, "address"), &six->prefix),
            "address",
            "an IPv6 address or prefix") ||
        !expect(
            in, entry, duid_is_well_formed(l->client_id), "duid", "a whole DUID, with its type") ||
        !expect(
            in,
            entry,
            lease_number(field(entry, "iaid"), UINT32_MAX, &iaid),
            "iaid",
            LEASE_EXPECTED_NUMBER)) {
        return false;
    }
    six->iaid = (uint32_t)iaid;
    six->is_delegated = six->prefix.length < IP6_BITS;
    return true;
}

/* Reads one of /rest/ip/dhcp-server/lease. False after a note. */
static bool read_lease(struct json_leases *in, const json_t *entry, struct plan_lease *l)
{
    const char *address = active(entry, "active-address");
    const char *mac = active(entry, "active-mac-address");
    const char *id = active(entry, "active-client-id");

    if (field(entry, mac).n > 0) {
        l->hw_address = octets(in, rsc_hw_address(in->plan, field(entry, mac)), HW_ADDRESS_MAX);
    }
    if (field(entry, id).n > 0) {
        l->client_id = octets(in, rsc_client_id(in->plan, field(entry, id)), CLIENT_KEY_MAX);
    }
    return expect(
               in,
               entry,
               lease_address(field(entry, address), &l->address),
               address,
               LEASE_EXPECTED_ADDRESS) &&
           expect(
               in,
               entry,
               field(entry, mac).n == 0 || l->hw_address.n > 0,
               mac,
               LEASE_EXPECTED_HEX) &&
           expect(in, entry, field(entry, id).n == 0 || l->client_id.n > 0, id, "2 to 255 octets");
}

static void take_rest(struct json_leases *in, const json_t *entry)
{
    struct plan_lease l = { .hw_type = HARDWARE_ETHERNET };
    struct bytes server = field(entry, active(entry, "active-server"));
    struct plan_lease6 six = { .iaid = 0 };
    uint64_t seconds = 0;
    bool has_time =
        rsc_parse_time(field(entry, "expires-after"), &seconds) && seconds <= UINT32_MAX;

    if (!lease_is(field(entry, "dynamic"), "true")) {
        note(in, PLAN_LEFT_OUT, entry, "a static lease; leasehold lease import rsc takes those");
    } else if (!lease_is(field(entry, "status"), "bound")) {
        note(in, PLAN_LEFT_OUT, entry, "not bound");
    } else if (
        (field(entry, "duid").n > 0 ? read_binding(in, entry, &l, &six)
                                    : read_lease(in, entry, &l)) &&
        expect(in, entry, has_time, "expires-after", "a time like 1d2h3m")) {
        l.expires_at = instant_add_ms(in->options->now, (int64_t)seconds * 1000);
        l.hostname = hostname_of(in, entry, "host-name");
        l.network =
            server.n == 0
                ? NULL
                : import_mapped(in->plan, in->options, plan_decode(in->plan, server, "UTF-8"));
        plan_add_lease(in->plan, &l);
    }
}

/* --- our own --- */

static bool read_instant(const json_t *entry, const char *key, struct instant *ret_instant)
{
    const json_t *value = json_object_get(entry, key);

    if (json_is_null(value)) {
        *ret_instant = INSTANT_NEVER;
        return true;
    }
    *ret_instant = (struct instant){ json_integer_value(value) };
    return json_is_integer(value) && ret_instant->ms >= 0 &&
           ret_instant->ms <= IMPORT_INSTANT_MAX_MS;
}

/* Reads what a row of IPv6 has of its own. */
static bool read_own6(
    struct json_leases *in, const json_t *entry, struct plan_lease *l, struct plan_lease6 *six)
{
    const json_t *iaid = json_object_get(entry, "iaid");
    json_int_t length = json_integer_value(json_object_get(entry, "prefix_length"));
    struct bytes source = field(entry, "hw_source");

    if (!lease_prefix(field(entry, "address"), &six->prefix) || length < 1 || length > IP6_BITS ||
        !json_is_integer(iaid) || json_integer_value(iaid) < 0 ||
        json_integer_value(iaid) > UINT32_MAX) {
        return false;
    }
    six->prefix.length = (uint8_t)length;
    six->is_delegated = length < IP6_BITS;
    six->iaid = (uint32_t)json_integer_value(iaid);
    six->hw_source = l->hw_address.n == 0        ? NULL
                     : lease_is(source, "link")  ? "link"
                     : lease_is(source, "relay") ? "relay"
                                                 : "duid";
    l->client_id = lease_octets(in->plan, field(entry, "duid"), DUID_MAX);
    l->ipv6 = six;
    return prefix6_is_valid(six->prefix) && duid_is_valid(l->client_id);
}

static void take_own(struct json_leases *in, const json_t *entry)
{
    struct plan_lease l = { .hw_type = HARDWARE_ETHERNET };
    struct bytes state = field(entry, "state");
    json_int_t hw_type = json_integer_value(json_object_get(entry, "hw_type"));
    struct bytes mac = field(entry, "hw_address");
    struct bytes id = field(entry, "client_id");
    struct plan_lease6 six = { .iaid = 0 };
    bool is_ipv6 =
        json_object_get(entry, "iaid") != NULL && !json_is_null(json_object_get(entry, "iaid"));

    if (lease_is(state, "declined") || lease_is(state, "revoked")) {
        note(in, PLAN_LEFT_OUT, entry, "declined or revoked");
        return;
    }
    l.hw_address = lease_octets(in->plan, mac, HW_ADDRESS_MAX);
    l.client_id = lease_octets(in->plan, id, CLIENT_KEY_MAX);
    if (!(is_ipv6 ? read_own6(in, entry, &l, &six)
                  : lease_address(field(entry, "address"), &l.address)) ||
        hw_type < 0 || hw_type > UINT8_MAX || (mac.n > 0 && l.hw_address.n == 0) ||
        (id.n > 0 && l.client_id.n == 0) || !read_instant(entry, "started_at_ms", &l.started_at) ||
        instant_is_never(l.started_at) || !read_instant(entry, "expires_at_ms", &l.expires_at)) {
        note(
            in,
            PLAN_PROBLEM,
            entry,
            is_ipv6 ? "expected address, prefix_length, duid, iaid, started_at_ms, expires_at_ms"
                    : "expected address, hw_address, client_id, started_at_ms, expires_at_ms");
        return;
    }
    l.hw_type = (uint8_t)hw_type;
    l.is_released = state.n > 0 && !lease_is(state, "bound");
    l.hostname = hostname_of(in, entry, "hostname");
    plan_add_lease(in->plan, &l);
}

/* --- the file --- */

static int read_list(
    struct json_leases *in,
    struct bytes text,
    void (*take)(struct json_leases *in, const json_t *entry))
{
    json_error_t error;
    json_t *root = json_loadb((const char *)text.at, text.n, 0, &error);
    size_t i = 0;
    json_t *entry = NULL;

    if (!json_is_array(root)) {
        plan_note(
            in->plan,
            PLAN_PROBLEM,
            root == NULL && error.line > 0 ? (unsigned)error.line : 0,
            "expected a JSON array of leases%s%s",
            root == NULL ? ": " : "",
            root == NULL ? plan_printable(in->plan, bytes_of_text(error.text)) : "");
    }
    json_array_foreach(root, i, entry)
    {
        in->number = i + 1;
        take(in, entry);
    }
    json_decref(root);
    plan_settle_leases(in->plan);
    return plan_is_exhausted(in->plan) ? ERR_NOMEM : 0;
}

int leases_rest(struct plan *p, struct bytes text, const struct import_options *options)
{
    struct json_leases in = { .plan = p, .options = options };

    return read_list(&in, text, take_rest);
}

int leases_json(struct plan *p, struct bytes text, const struct import_options *options)
{
    struct json_leases in = { .plan = p, .options = options };

    return read_list(&in, text, take_own);
}
