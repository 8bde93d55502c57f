#include <string.h>

#include "base/err.h"
#include "proto/command.h"
#include "proto/dhcp/message.h"
#include "server/import/import.h"
#include "server/import/text/lease.h"

/*
 * dnsmasq: "EXPIRES HARDWARE ADDRESS HOSTNAME CLIENT-ID", with "*" for what is not known. EXPIRES
 * is in seconds since 1970, 0 for never. HARDWARE may have its type in front, "06-02:00:...", and
 * nothing behind that: some networks have no address there.
 *
 * Behind the line "duid SERVER-DUID" come those of IPv6: "EXPIRES IAID ADDRESS HOSTNAME DUID". The
 * IAID of a temporary address has a T in front.
 */
enum {
    EARLIEST_S = 1000000000, /* less is no time of day: dnsmasq can be built to count otherwise */
    TYPE_LENGTH = 3,         /* "06-" */
};

struct dnsmasq_leases {
    struct plan *plan;
    const struct import_options *options;
    unsigned line;
    unsigned n_temporary;
};

static bool read_expiry(struct bytes field, struct instant *ret_instant)
{
    if (lease_is(field, "0")) {
        *ret_instant = INSTANT_NEVER;
        return true;
    }
    return lease_instant(field, ret_instant) && ret_instant->ms >= INT64_C(1000) * EARLIEST_S;
}

static bool read_hardware(struct dnsmasq_leases *in, struct bytes field, struct plan_lease *l)
{
    bool has_type = field.n >= TYPE_LENGTH && field.at[TYPE_LENGTH - 1] == '-';
    struct bytes type =
        has_type ? lease_octets(in->plan, bytes_slice(field, 0, 2), 1) : bytes_of(NULL, 0);

    l->hw_type = type.n == 1 ? type.at[0] : HARDWARE_ETHERNET;
    if (lease_is(field, "*")) {
        return true;
    }
    l->hw_address = lease_octets(
        in->plan, bytes_slice(field, has_type ? TYPE_LENGTH : 0, field.n), HW_ADDRESS_MAX);
    return has_type ? type.n == 1 && (l->hw_address.n > 0 || field.n == TYPE_LENGTH)
                    : l->hw_address.n > 0;
}

static bool read_line(struct dnsmasq_leases *in, struct bytes line)
{
    struct plan_lease l = { .line = in->line };
    struct bytes expiry = lease_field(&line, ' ');
    struct bytes hardware = lease_field(&line, ' ');
    struct bytes address = lease_field(&line, ' ');
    struct bytes hostname = lease_field(&line, ' ');
    struct bytes client_id = lease_field(&line, ' ');

    if (!read_expiry(expiry, &l.expires_at) || !read_hardware(in, hardware, &l) ||
        !lease_address(address, &l.address) || hostname.n == 0 || line.n > 0) {
        return false;
    }
    if (!lease_is(hostname, "*")) {
        l.hostname = plan_decode(in->plan, hostname, in->options->charset);
    }
    if (client_id.n > 0 && !lease_is(client_id, "*")) {
        l.client_id = lease_octets(in->plan, client_id, CLIENT_KEY_MAX);
        if (l.client_id.n == 0) {
            return false;
        }
    }
    plan_add_lease(in->plan, &l);
    return true;
}

static bool read_line6(struct dnsmasq_leases *in, struct bytes line)
{
    struct plan_lease6 six = { .iaid = 0 };
    struct plan_lease l = { .line = in->line, .ipv6 = &six };
    struct bytes expiry = lease_field(&line, ' ');
    struct bytes iaid = lease_field(&line, ' ');
    struct bytes address = lease_field(&line, ' ');
    struct bytes hostname = lease_field(&line, ' ');
    struct bytes duid = lease_field(&line, ' ');
    bool is_temporary = iaid.n > 0 && iaid.at[0] == 'T';
    uint64_t number = 0;

    l.client_id = lease_identifier(in->plan, IDENTIFIER_DUID, duid);
    if (!read_expiry(expiry, &l.expires_at) ||
        !lease_number(bytes_slice(iaid, is_temporary, iaid.n), UINT32_MAX, &number) ||
        !lease_prefix(address, &six.prefix) || six.prefix.length != IP6_BITS ||
        (l.client_id.n == 0 && !lease_is(duid, "*")) || lease_trimmed(line).n > 0) {
        return false;
    }
    six.iaid = (uint32_t)number;
    if (!lease_is(hostname, "*")) {
        l.hostname = plan_decode(in->plan, hostname, in->options->charset);
    }
    if (is_temporary) {
        in->n_temporary++;
    } else {
        plan_add_lease(in->plan, &l);
    }
    return true;
}

/* Returns what the line should have been; NULL: it is read. */
static const char *take_line(struct dnsmasq_leases *in, struct bytes line)
{
    struct bytes rest = line;
    struct bytes first = lease_field(&rest, ' ');
    struct bytes address;

    if (lease_is(first, "duid")) {
        return plan_add_server_duid(in->plan, lease_identifier(in->plan, IDENTIFIER_DUID, rest))
                   ? NULL
                   : "the DUID of the server";
    }
    /* Newer versions keep these of a lease in lines of their own, for leasequery. */
    if (lease_is(first, "vendorclass") || lease_is(first, "agent-info")) {
        return NULL;
    }
    (void)lease_field(&rest, ' ');
    address = lease_field(&rest, ' ');
    if (address.n > 0 && memchr(address.at, ':', address.n) != NULL) {
        return read_line6(in, line) ? NULL : "seconds since 1970, IAID, address, host name, DUID";
    }
    return read_line(in, line)
               ? NULL
               : "seconds since 1970, hardware address, address, host name, client id";
}

int leases_dnsmasq(struct plan *p, struct bytes text, const struct import_options *options)
{
    struct dnsmasq_leases in = { .plan = p, .options = options };
    struct lease_lines lines = { .text = text };
    struct bytes line;

    while (lease_line(&lines, &line)) {
        const char *expected = NULL;

        in.line = lines.line;
        expected = lease_trimmed(line).n == 0 ? NULL : take_line(&in, line);
        if (expected != NULL) {
            plan_note(p, PLAN_PROBLEM, in.line, "expected: %s", expected);
        }
    }
    lease_note_not_leased(p, in.n_temporary);
    plan_settle_leases(p);
    return plan_is_exhausted(p) ? ERR_NOMEM : 0;
}
