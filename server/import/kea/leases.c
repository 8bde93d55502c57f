#include <ctype.h>
#include <string.h>

#include "base/err.h"
#include "base/own.h"
#include "proto/command.h"
#include "proto/dhcp/message.h"
#include "proto/dhcp6/duid.h"
#include "server/import/import.h"
#include "server/import/text/lease.h"

/*
 * Kea: the CSV file of its memfile backend. The first line names the columns; a later line of an
 * address replaces an earlier one, and one with a lifetime of 0 takes it away. What was in the file
 * when Kea last tidied it up stands in another one: the older leases, which are read first.
 * A file of IPv6 has the column duid.
 */
enum column {
    ADDRESS,
    HWADDR,
    CLIENT_ID,
    LIFETIME,
    EXPIRE,
    HOSTNAME,
    STATE,
    DUID,
    LEASE_TYPE,
    IAID,
    PREFIX_LEN,
    HWTYPE,
    HWADDR_SOURCE,
    COLUMNS
};

enum { FIELDS_MAX = 32, KEA_ASSIGNED = 0, KEA_DECLINED = 1, KEA_EXPIRED = 2, KEA_RELEASED = 3 };

enum { KEA_REGISTERED = 4, KEA_TYPE_TEMPORARY = 1, KEA_TYPE_PREFIX = 2, KEA_SOURCE_RELAY = 8 };

struct kea_leases {
    struct plan *plan;
    const struct import_options *options;
    char separator;
    bool is_ipv6;
    unsigned n_not_leased; /* temporary and registered addresses */
    unsigned n_fields;
    enum column columns[FIELDS_MAX]; /* COLUMNS: not of use */
    unsigned line;
};

/* Lends the next field. A spreadsheet that has saved the file again may have put it into quotes. */
static struct bytes next_field(const struct kea_leases *in, struct bytes *rest)
{
    struct bytes inside = bytes_slice(*rest, 1, rest->n);
    size_t n = 0;

    if (rest->n == 0 || rest->at[0] != '"') {
        return lease_trimmed(lease_field(rest, in->separator));
    }
    while (n < inside.n && (inside.at[n] != '"' || (n + 1 < inside.n && inside.at[n + 1] == '"'))) {
        n += inside.at[n] == '"' ? 2 : 1;
    }
    *rest = bytes_slice(inside, n, inside.n);
    (void)lease_field(rest, in->separator);
    return lease_trimmed(bytes_slice(inside, 0, n));
}

/* True for "Client ID" as for "client_id". */
static bool is_named(struct bytes field, const char *name)
{
    size_t i = 0;

    while (i < field.n && name[i] != '\0' &&
           (tolower(field.at[i]) == name[i] ||
            (name[i] == '_' && (field.at[i] == ' ' || field.at[i] == '-')))) {
        i++;
    }
    return i == field.n && name[i] == '\0';
}

/* People join files, so it may come again. */
static bool is_header(struct bytes line)
{
    return is_named(
        bytes_slice(line, line.n > 0 && line.at[0] == '"', strlen("address")), "address");
}

static bool read_names(struct kea_leases *in, struct bytes line)
{
    static const char *const names[COLUMNS] = {
        "address", "hwaddr",     "client_id", "valid_lifetime", "expire", "hostname",     "state",
        "duid",    "lease_type", "iaid",      "prefix_len",     "hwtype", "hwaddr_source"
    };
    unsigned needed = 1u << ADDRESS | 1u << EXPIRE;
    unsigned found = 0;

    in->n_fields = 0;
    while (line.n > 0 && in->n_fields < FIELDS_MAX) {
        struct bytes name = next_field(in, &line);
        unsigned i = 0;

        while (i < COLUMNS && !is_named(name, names[i])) {
            i++;
        }
        in->columns[in->n_fields++] = (enum column)i;
        found |= i < COLUMNS ? 1u << i : 0;
    }
    in->is_ipv6 = (found & 1u << DUID) != 0;
    needed |= in->is_ipv6 ? 1u << IAID | 1u << LEASE_TYPE | 1u << PREFIX_LEN : 1u << HWADDR;
    return (found & needed) == needed;
}

/* Spreadsheets put other separators between the columns. */
static bool read_header(struct kea_leases *in, struct bytes line)
{
    static const char separators[] = { ';', '\t', ',' };
    bool is_read = false;

    for (unsigned i = 0; i < sizeof separators && !is_read; i++) {
        in->separator = separators[i];
        is_read = read_names(in, line);
    }
    return is_read;
}

/* Kea writes a comma within a field as "&#x2c". */
static struct bytes unescaped(struct plan *p, struct bytes field)
{
    uint8_t *out = arena_alloc(&p->arena, field.n + 1);
    size_t n = 0;

    for (size_t i = 0; out != NULL && i < field.n; i++) {
        if (lease_is(bytes_slice(field, i, 5), "&#x2c")) {
            out[n++] = ',';
            i += 4;
        } else {
            out[n++] = field.at[i];
        }
    }
    return bytes_of(out, out == NULL ? 0 : n);
}

/* The times: it ends at `expire`, and was renewed a lifetime before. */
static bool read_times(const struct bytes *fields, struct plan_lease *l, uint64_t *ret_lifetime)
{
    *ret_lifetime = UINT32_MAX - 1;
    if (!lease_instant(fields[EXPIRE], &l->expires_at) ||
        (fields[LIFETIME].n > 0 && !lease_number(fields[LIFETIME], UINT32_MAX, ret_lifetime))) {
        return false;
    }
    if (*ret_lifetime == UINT32_MAX) {
        l->expires_at = INSTANT_NEVER;
    } else if (fields[LIFETIME].n > 0 && (uint64_t)l->expires_at.ms >= *ret_lifetime * 1000) {
        l->started_at.ms = l->expires_at.ms - (int64_t)(*ret_lifetime * 1000);
    }
    return true;
}

/*
 * Keeps the hardware address only where a relay has told it: Kea works the others out of the DUID
 * or of a link-local address, and may be wrong.
 */
static bool read_hardware6(
    const struct bytes *fields, struct plan_lease *l, struct plan_lease6 *six)
{
    uint64_t type = HARDWARE_ETHERNET;
    uint64_t source = 0;

    if ((fields[HWTYPE].n > 0 && !lease_number(fields[HWTYPE], UINT16_MAX, &type)) ||
        (fields[HWADDR_SOURCE].n > 0 &&
         !lease_number(fields[HWADDR_SOURCE], UINT32_MAX, &source))) {
        return false;
    }
    if (source == KEA_SOURCE_RELAY && type <= UINT8_MAX && l->hw_address.n > 0) {
        l->hw_type = (uint8_t)type;
        six->hw_source = "relay";
    } else {
        l->hw_address.n = 0;
    }
    return true;
}

/* Reads the columns of IPv6 into @six, but for the type of the lease. */
static bool read_ipv6(const struct bytes *fields, struct plan_lease *l, struct plan_lease6 *six)
{
    uint64_t iaid = 0;
    uint64_t length = IP6_BITS;

    if (!lease_prefix(fields[ADDRESS], &six->prefix) || six->prefix.length != IP6_BITS ||
        !lease_number(fields[IAID], UINT32_MAX, &iaid) ||
        (six->is_delegated && !lease_number(fields[PREFIX_LEN], IP6_BITS, &length))) {
        return false;
    }
    six->prefix.length = (uint8_t)length;
    six->iaid = (uint32_t)iaid;
    l->ipv6 = six;
    return prefix6_is_valid(six->prefix) && read_hardware6(fields, l, six);
}

/* Reads what is kept of a line; false when it cannot be read. */
static bool read_lease(struct kea_leases *in, const struct bytes *fields)
{
    struct plan_lease l = { .line = in->line, .hw_type = HARDWARE_ETHERNET };
    struct plan_lease6 six = { .iaid = 0 };
    struct bytes client = fields[in->is_ipv6 ? DUID : CLIENT_ID];
    uint64_t lifetime = 0;
    uint64_t state = KEA_ASSIGNED;
    uint64_t type = 0;

    if (!read_times(fields, &l, &lifetime) ||
        (fields[STATE].n > 0 && !lease_number(fields[STATE], UINT32_MAX, &state)) ||
        (in->is_ipv6 && !lease_number(fields[LEASE_TYPE], KEA_TYPE_PREFIX, &type))) {
        return false;
    }
    six.is_delegated = type == KEA_TYPE_PREFIX;
    l.hw_address = lease_octets(in->plan, fields[HWADDR], HW_ADDRESS_MAX);
    l.client_id = lease_octets(in->plan, client, in->is_ipv6 ? DUID_MAX : CLIENT_KEY_MAX);
    if ((fields[HWADDR].n > 0 && l.hw_address.n == 0) || (client.n > 0 && l.client_id.n == 0) ||
        !(in->is_ipv6 ? read_ipv6(fields, &l, &six) : lease_address(fields[ADDRESS], &l.address))) {
        return false;
    }
    if (in->is_ipv6 && (type == KEA_TYPE_TEMPORARY || state == KEA_REGISTERED)) {
        in->n_not_leased++;
        return true;
    }
    l.is_released = state == KEA_RELEASED || lifetime == 0;
    if (fields[HOSTNAME].n > 0) {
        l.hostname =
            plan_decode(in->plan, unescaped(in->plan, fields[HOSTNAME]), in->options->charset);
    }
    if (state == KEA_DECLINED) {
        l.hw_address.n = 0; /* in quarantine: of no client */
        l.client_id.n = 0;
    }
    plan_add_lease(in->plan, &l);
    return true;
}

static bool read_line(struct kea_leases *in, struct bytes line)
{
    struct bytes fields[COLUMNS + 1] = {
        { NULL, 0 }
    };
    unsigned n = 0;
    bool is_empty = true;

    while (line.n > 0) {
        struct bytes field = next_field(in, &line);

        if (n == in->n_fields) {
            return false;
        }
        fields[in->columns[n++]] = field;
        is_empty = is_empty && field.n == 0;
    }
    return is_empty || read_lease(in, fields);
}

static void read_file(struct kea_leases *in, struct bytes text, bool is_older)
{
    struct lease_lines lines = { .text = text };
    struct bytes line;

    if (!lease_line(&lines, &line) || !read_header(in, line)) {
        plan_note(
            in->plan,
            PLAN_PROBLEM,
            is_older ? 0 : 1,
            "expected the names of the columns of %s lease file of Kea: "
            "address,hwaddr,...,expire%s",
            is_older ? "the older" : "a",
            in->is_ipv6 ? ", and for IPv6 duid, lease_type, iaid and prefix_len" : "");
        return;
    }
    while (lease_line(&lines, &line)) {
        bool is_read = line.n == 0 || (is_header(line) && read_header(in, line));

        in->line = is_older ? 0 : lines.line;
        if (!is_read && !read_line(in, line)) {
            plan_note(
                in->plan,
                PLAN_PROBLEM,
                in->line,
                "%s cannot be read: expected an address, %s in hex, expire in whole seconds",
                is_older ? plan_text(in->plan, "line %u of the older leases", lines.line)
                         : "the line",
                in->is_ipv6 ? "whole numbers for iaid, lease_type and prefix_len, duid" : "hwaddr");
        }
    }
}

int leases_kea(struct plan *p, struct bytes text, const struct import_options *options)
{
    struct kea_leases in = { .plan = p, .options = options };

    if (options->beside[0].text.n > 0) {
        read_file(&in, options->beside[0].text, true);
    }
    read_file(&in, text, false);
    lease_note_not_leased(p, in.n_not_leased);
    plan_settle_leases(p);
    return plan_is_exhausted(p) ? ERR_NOMEM : 0;
}
