#include "storage/state/naming.h"

#include <stdio.h>

#include "base/array.h"
#include "storage/lease/name.h"
#include "storage/lease6/registration.h"
#include "storage/state/apply_event.h"
#include "storage/state/name_move.h"
#include "storage/store6.h"

/*
 * When the DNS name of an address ends or moves (naming.h).
 *
 * A name ends in the entry that ends its lease. When only the promise has ended, Expire removes the
 * name and leaves the hold, but neither another client that wants the name nor the built-in DNS
 * server waits for that Expire. TakeName lists addresses that answered no probe, and each of them
 * has no name until its client's next Bind. In this way a lease can also lose the name that its
 * client's reservation gave it.
 *
 * A client that has lost its name in this way may only have slept. So that Bind takes the name back
 * from a host that has got it later, which gets a numbered one. The SILENT row ends with its lease,
 * and its `since` says who was first.
 *
 * A reserved name moves with its host. A reserved address without a lease does not have the name
 * while a lease of that host has it in the same network and family. An IPv6 address loses the name
 * once its IA has got the reserved address in that subnet, although its lease runs on.
 *
 * With DDNS, the row also records whether the DNS server has the name. An ended name leaves a
 * removal row until NamesDone confirms the removal. Each pending change has a higher version than
 * the last, so a removal precedes its replacement. If the server reports that the name belongs to
 * someone else, the client gets the next suffix, at most eight times, and keeps that suffix while
 * it requests the same label. While there are 2048 more pending removals than leases and names,
 * clients get no new names.
 *
 * The result of a Bind includes the name, for the ACK.
 */

/* Bounds the table while a DNS server is down: clients get no new names if pending deletions exceed
 * the leases and names by this many. The second limit applies below FEATURE_SURPLUS. */
constexpr int LEAVING_MAX = 1 << 11;
constexpr int LEAVING_MAX_FORMERLY = 1 << 18;

/* Returns whether the cluster has no DNS names, and its settings give none. */
static bool has_no_names(const struct store *s)
{
    return s->names.head.id == 0 ||
           (s->names.owners == nullptr && name_table_counts(s->names.table).rows == 0);
}

/* Returns a copy of the row of @address, or nullptr. */
static struct name_row *find(const struct store *s, struct ip address, struct name_copy *copy)
{
    struct name_row row;

    return name_table_of_address(s->names.table, ip_bytes(&address), &row)
               ? name_copy_of(copy, &row)
               : nullptr;
}

/* Ends @row. If a DNS server may have its records, queues their deletion as a LEAVING row. */
static int end(const struct apply_context *a, const struct name_row *row)
{
    struct name_copy copy;
    struct name_row *leaving = name_copy_of(&copy, row);
    int r = names_drop(a->s, leaving->version);

    if (leaving->state == NAME_LIVE) {
        names_touch(a->s, a->index);
    }
    if (r != 0 || leaving->dns == NAME_DNS_NONE) {
        return r;
    }
    leaving->state = NAME_LEAVING;
    leaving->dns = NAME_DNS_WAITS;
    leaving->waits_since = a->now;
    leaving->lease_slot = 0;
    return names_add(a->s, leaving);
}

/* Returns true if both rows give the same DNS records. */
static bool is_same_record(const struct name_row *a, const struct name_row *b)
{
    return a->state == b->state && bytes_equal(a->label, b->label) &&
           bytes_equal(a->zone, b->zone) && (a->dns == NAME_DNS_NONE) == (b->dns == NAME_DNS_NONE);
}

/* Updates the bookkeeping of @old, keeping its records and their DDNS status. */
static int amend(const struct apply_context *a, struct name_row *old, const struct name_row *new)
{
    bool is_same = old->number == new->number && old->source == new->source &&
                   old->n_refused == new->n_refused && bytes_equal(old->wanted, new->wanted) &&
                   bytes_equal(old->machine, new->machine);
    int r = 0;

    if (is_same && old->lease_slot == new->lease_slot) {
        return 0;
    }
    old->lease_slot = new->lease_slot;
    if (is_same) {
        return names_change(a->s, old);
    }
    old->number = new->number;
    old->source = new->source;
    old->n_refused = new->n_refused;
    old->wanted = new->wanted;
    old->machine = new->machine;
    r = names_drop(a->s, old->version);
    return r == 0 ? names_add(a->s, old) : r;
}

/* Returns the row that has to go when @joining joins the @n @rows of a name, because a name keeps
 * only its newest registered addresses. That is @joining itself if none is older, and nullptr if
 * all can stay. */
static const struct name_row *surplus_of(
    const struct apply_context *a,
    const struct name_row *joining,
    const struct name_row *rows,
    unsigned n)
{
    const struct name_row *oldest = joining;
    unsigned n_registered = 0;
    struct name_lease l;

    if (n < REGISTRATIONS_OF_NAME_MAX || joining->source == NAME_OF_RESERVATION ||
        !name_lease_find(a->s, ip_of_bytes(joining->address), &l) || !l.is_registration) {
        return nullptr;
    }

    struct instant oldest_at = l.period.renewed_at;

    FOREACH(row, rows, n) {
        if (row->source == NAME_OF_RESERVATION ||
            !name_lease_of(a->s, ip_of_bytes(row->address), a->now, &l) || !l.is_registration) {
            continue;
        }
        n_registered++;
        if (instant_before(l.period.renewed_at, oldest_at)) {
            oldest = row;
            oldest_at = l.period.renewed_at;
        }
    }
    return n_registered < REGISTRATIONS_OF_NAME_MAX ? nullptr : oldest;
}

/* Adds @row to the addresses that have its name, and uses their DHCID. Ends those of them whose
 * lease has expired. */
static int join(const struct apply_context *a, const struct name_row *row)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    unsigned n = name_table_of_name(a->s->names.table, row->zone, row->label, rows);
    const struct name_row *surplus = surplus_of(a, row, rows, n);
    struct name_row joined = *row;
    unsigned n_lasting = 0;
    int r = 0;

    for (unsigned i = 0; r == 0 && i < n; i++) {
        if (&rows[i] != surplus && store_name_lasts(a->s, &rows[i], a->now)) {
            joined.identity = rows[i].identity;
            n_lasting++;
        } else {
            r = end(a, &rows[i]);
        }
    }
    if (r != 0 || surplus == row || n_lasting == NAME_ADDRESSES_MAX) {
        return r;
    }
    names_touch(a->s, a->index);
    return names_add(a->s, &joined);
}

/* Replaces @old, which is a copy or nullptr, by @row. */
static int put(const struct apply_context *a, struct name_row *old, const struct name_row *row)
{
    int r = 0;

    if (old != nullptr && is_same_record(old, row)) {
        return amend(a, old, row);
    }
    r = old == nullptr ? 0 : end(a, old);
    return r != 0 ? r : row->state == NAME_LIVE ? join(a, row) : names_add(a->s, row);
}

/* Changes @row so that its address has no name for now, and returns it. */
static struct name_row *silenced(struct name_row *row)
{
    row->state = NAME_SILENT;
    row->dns = NAME_DNS_NONE;
    return row;
}

/* Takes the name of @like from each address whose host has that name at another address. */
static int silence_where_absent(const struct apply_context *a, const struct name_row *like)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    const unsigned n = name_table_of_name(a->s->names.table, like->zone, like->label, rows);
    struct name_copy copy;

    FOREACH(row, rows, n) {
        if (!name_move_is_elsewhere(a->s, row, a->now)) {
            continue;
        }

        int r = end(a, name_copy_of(&copy, row));

        if (r != 0) {
            return r;
        }
        r = names_add(a->s, silenced(&copy.row));
        if (r != 0) {
            return r;
        }
    }
    return 0;
}

/* Gives the name of @like back to each reserved address whose host no longer has it elsewhere. */
static int return_to_reserved(const struct apply_context *a, const struct name_row *like)
{
    struct name_row row = {};
    struct name_copy copy;
    struct name_candidate c;

    while (name_table_withheld(a->s->names.table, like, row.version, &row)) {
        /* A row whose reservation has just changed is about to be updated anyway. */
        if (name_candidate_init(&c, a->s, ip_of_bytes(row.address), a->now, false) &&
            c.row.source == NAME_OF_RESERVATION && bytes_equal(c.row.zone, row.zone) &&
            bytes_equal(owned_name_label(&c.reserved), row.label)) {
            name_candidate_set(&c, row.label, 1);

            const int r = name_move_is_elsewhere(a->s, &c.row, a->now)
                              ? 0
                              : put(a, name_copy_of(&copy, &row), &c.row);

            if (r != 0) {
                return r;
            }
        }
    }
    return 0;
}

/* Moves the name of @like, if it is reserved, to the address at which its host is now. */
static int move_reserved_name(const struct apply_context *a, const struct name_row *like)
{
    if (!name_move_applies(a->s) ||
        !name_owners_have(a->s->names.owners, like->zone, like->label)) {
        return 0;
    }

    const int r = silence_where_absent(a, like);

    return r == 0 ? return_to_reserved(a, like) : r;
}

/* Leaves an address without a row. @old is a copy of its row, or nullptr. */
static int withdraw(const struct apply_context *a, const struct name_row *old)
{
    const int r = old == nullptr ? 0 : end(a, old);

    return r == 0 && old != nullptr ? move_reserved_name(a, old) : r;
}

int naming_put(const struct apply_context *a, const struct name_row *row)
{
    struct name_copy copy;
    struct name_row *old = find(a->s, ip_of_bytes(row->address), &copy);
    const bool leaves_reserved_name =
        old != nullptr && old->source == NAME_OF_RESERVED_LEASE && !is_same_record(old, row);
    int r = put(a, old, row);

    if (r != 0) {
        return r;
    }
    r = leaves_reserved_name ? move_reserved_name(a, old) : 0;
    if (r != 0) {
        return r;
    }
    return move_reserved_name(a, row);
}

int naming_rename(const struct apply_context *a, struct bytes from, const struct name_row *to)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    unsigned n = name_table_of_name(a->s->names.table, to->zone, from, rows);
    int r = 0;

    for (unsigned i = 0; r == 0 && i < n; i++) {
        struct name_copy copy;
        struct name_row *row = name_copy_of(&copy, &rows[i]);

        if (row->source != NAME_OF_CLIENT || !bytes_equal(row->machine, to->machine)) {
            continue;
        }
        row->label = to->label;
        row->number = to->number;
        row->n_refused = to->n_refused;
        row->dns = row->dns == NAME_DNS_NONE ? NAME_DNS_NONE : NAME_DNS_WAITS;
        row->since = a->now;
        row->waits_since = a->now;
        r = store_name_lasts(a->s, row, a->now) ? naming_put(a, row) : end(a, &rows[i]);
    }
    return r;
}

int naming_silence(const struct apply_context *a, const struct name_row *row)
{
    struct name_copy copy;

    return naming_put(a, silenced(name_copy_of(&copy, row)));
}

int naming_record_taken(
    const struct apply_context *a,
    const struct name_row *row,
    struct bytes label,
    const char *owner)
{
    char fields[EVENT_TEXT_MAX];

    (void)snprintf(
        fields,
        sizeof fields,
        "name=%.*s.%.*s address=%s holder=%s%s%.*s",
        BYTES_ARG(label),
        BYTES_ARG(row->zone),
        IP_TEXT(ip_of_bytes(row->address)),
        owner,
        bytes_equal(row->label, label) ? "" : " got=",
        bytes_equal(row->label, label) ? 0 : BYTES_ARG(row->label));
    return apply_record_event(a, "name-taken", fields);
}

int naming_record_moved(const struct apply_context *a, const struct name_row *row, struct ip from)
{
    char fields[EVENT_TEXT_MAX];

    (void)snprintf(
        fields,
        sizeof fields,
        "name=%.*s.%.*s address=%s%s%s",
        BYTES_ARG(row->label),
        BYTES_ARG(row->zone),
        IP_TEXT(ip_of_bytes(row->address)),
        from.n == 0 ? "" : " from=",
        from.n == 0 ? "" : IP_TEXT(from));
    return apply_record_event(a, "name-moved", fields);
}

/* --- the name of a client --- */

/* Returns the label that the client wants, from @request or else from its earlier messages. */
static struct bytes wanted_of(
    struct name_candidate *c, const struct name_row *old, const struct name_request *request)
{
    enum name_wish wish = request == nullptr ? NAME_WISH_UNSET : request->wish;
    struct name_row of_mac;

    if (wish == NAME_WISH_NAME && name_is_label(request->label)) {
        return request->label;
    }
    if (wish == NAME_WISH_UNSET && c->lease.hostname.n == 0 &&
        (old == nullptr || old->state != NAME_UNWANTED) && name_candidate_row_of_mac(c, &of_mac) &&
        of_mac.wanted.n > 0) {
        return name_numbered(of_mac.wanted, 1, c->wanted);
    }
    if (wish != NAME_WISH_NONE && old != nullptr && old->source == NAME_OF_CLIENT) {
        return old->wanted;
    }
    if (wish != NAME_WISH_UNSET) {
        return bytes_of(nullptr, 0);
    }
    return name_label(c->lease.hostname, c->row.zone, c->wanted);
}

/* Gives @c the label of @old and returns true, if the client may keep that label. */
static bool keep(
    struct name_candidate *c, const struct name_row *old, const struct name_request *request)
{
    struct bytes machine = c->row.machine;

    if (old == nullptr || old->state != NAME_LIVE || old->source != NAME_OF_CLIENT ||
        (request != nullptr && request->wish == NAME_WISH_NONE) ||
        !bytes_equal(old->wanted, c->row.wanted) || !bytes_equal(old->zone, c->row.zone) ||
        name_candidate_is_apart(c, old->label)) {
        return false;
    }
    c->row.machine = old->machine;
    if (!name_candidate_can_have(c, old->label, 1)) {
        c->row.machine = machine;
        return false;
    }
    name_candidate_set(c, old->label, old->number);
    c->row.n_refused = old->n_refused;
    return true;
}

/* Records the event that explains why a client's name got a numeric suffix. */
static int record_number(const struct apply_context *a, const struct name_candidate *c)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    char owner[IP_TEXT_MAX] = "nobody";

    if (name_candidate_other_rows(c, c->row.wanted, rows) > 0) {
        (void)ip_format(ip_of_bytes(rows[0].address), owner);
    } else if (name_owners_have(a->s->names.owners, c->row.zone, c->row.wanted)) {
        (void)snprintf(owner, sizeof owner, "settings");
    }
    return naming_record_taken(a, &c->row, c->row.wanted, owner);
}

/* Drops the numeric suffix of a host's name, if the plain name has become free. */
static int promote(const struct apply_context *a, struct name_candidate *c)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    struct name_row bare = c->row;

    if (c->row.number == 1 || c->row.n_refused > 0 ||
        !name_candidate_can_have(
            c, c->row.wanted, 1 + name_candidate_other_rows(c, c->row.label, rows))) {
        return 0;
    }
    bare.label = c->row.wanted;
    bare.number = 1;
    return naming_rename(a, c->row.label, &bare);
}

/* Queues the probes that a Bind of @c calls for: of its host's other addresses with the same name
 * and, if it has got a suffix and the settings let names follow, of the addresses with the plain
 * name. */
static void queue_probes(
    const struct apply_context *a, const struct name_candidate *c, bool is_renewal)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    struct name_row row;

    /* A registration takes no name away. */
    if (c->lease.is_registration ||
        !name_table_of_address(a->s->names.table, c->row.address, &row)) {
        return;
    }

    const struct pending_probe of_own = {
        .version = row.version, .at = a->now, .is_own = true, .is_renewal = is_renewal
    };

    for (unsigned i = 0, n = name_candidate_other_rows(c, row.label, rows); i < n; i++) {
        if (name_candidate_should_probe(c, &rows[i], &of_own)) {
            names_queue_probe(a->s, &of_own);
            break;
        }
    }
    if (row.number > 1 && row.n_refused == 0 && c->names->taken == NAME_TAKEN_FOLLOW) {
        struct pending_probe of_others = of_own;

        of_others.is_own = false;
        names_queue_probe(a->s, &of_others);
    }
}

/* Leaves the address without a name. Stores an UNWANTED row where the lease's `hostname` would
 * otherwise give the client a name that it does not want. */
static int leave_nameless(
    const struct apply_context *a,
    struct name_candidate *c,
    const struct name_row *old,
    bool has_wish)
{
    c->row.state = NAME_UNWANTED;
    c->row.dns = NAME_DNS_NONE;
    c->row.label = bytes_of(nullptr, 0);
    c->row.number = 0;
    if (c->row.wanted.n == 0 && (has_wish || (old != nullptr && old->state == NAME_UNWANTED))) {
        return naming_put(a, &c->row);
    }
    return withdraw(a, old);
}

/* Returns whether few enough DDNS deletions are pending for @c to get a new name (LEAVING_MAX). */
static bool is_below_limit(const struct name_candidate *c)
{
    const struct name_counts names = name_table_counts(c->s->names.table);
    const uint64_t n_leases =
        lease_table_count(c->s->leases) + lease6_table_count(store6_leases(c->s));
    const uint64_t n_more =
        store_has(c->s, FEATURE_SURPLUS) ? names.live + LEAVING_MAX : LEAVING_MAX_FORMERLY;

    return c->row.dns == NAME_DNS_NONE || names.leaving < n_leases + n_more;
}

/* Gives the address of @c the name that its client wants, with a suffix if necessary, or leaves it
 * without one. @old is a copy of its row, or nullptr. */
static int name_client(
    const struct apply_context *a,
    struct name_candidate *c,
    const struct name_row *old,
    const struct name_request *request)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    bool was_silent = old != nullptr && old->state == NAME_SILENT;
    bool is_kept = false;
    int r = 0;

    c->row.wanted = wanted_of(c, old, request);
    is_kept = keep(c, old, request);
    if (!is_kept && (c->row.wanted.n == 0 || !is_below_limit(c) || !name_candidate_choose(c))) {
        return leave_nameless(a, c, old, request != nullptr && request->wish != NAME_WISH_UNSET);
    }
    if (!is_kept && c->row.number > 1 && name_candidate_other_rows(c, c->row.label, rows) == 0) {
        r = record_number(a, c);
        if (r != 0) {
            return r;
        }
    }
    r = naming_put(a, &c->row);
    if (r != 0 || request == nullptr) {
        return r;
    }
    r = promote(a, c);
    queue_probes(a, c, !request->is_arriving && (is_kept || was_silent));
    return r;
}

int naming_revive(const struct apply_context *a, struct ip address)
{
    struct name_copy copy;
    const struct name_row *old = find(a->s, address, &copy);
    struct name_candidate c;

    if (name_candidate_init(&c, a->s, address, a->now, false) && c.row.source == NAME_OF_CLIENT) {
        return name_client(a, &c, old, nullptr);
    }
    /* The new settings have not been applied to this address yet. */
    return withdraw(a, old);
}

/* --- a name that goes back --- */

/* Lists the addresses that must give the name of @old back to the client of @c. Returns their
 * number, which is 0 unless all that have it belong to other hosts that have got it later. */
static unsigned find_later_owners(
    struct name_candidate *c,
    const struct name_row *old,
    const struct name_request *request,
    struct ip ret_addresses[NAME_ADDRESSES_MAX])
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    struct name_lease l;

    if (request == nullptr || old == nullptr || old->state != NAME_SILENT ||
        old->source != NAME_OF_CLIENT || !store_has(c->s, FEATURE_NAME_RETURNS) ||
        request->wish == NAME_WISH_NONE || c->lease.is_registration ||
        !bytes_equal(old->wanted, wanted_of(c, old, request)) ||
        !bytes_equal(old->zone, c->row.zone) || !is_below_limit(c) ||
        !name_candidate_is_allowed(c, old->label)) {
        return 0;
    }

    const unsigned n = name_candidate_other_rows(c, old->label, rows);

    for (unsigned i = 0; i < n; i++) {
        ret_addresses[i] = ip_of_bytes(rows[i].address);
        if (rows[i].source != NAME_OF_CLIENT || !instant_before(old->since, rows[i].since) ||
            bytes_equal(rows[i].machine, old->machine) ||
            (name_lease_find(c->s, ret_addresses[i], &l) &&
             name_leases_share_host(&c->lease, &l))) {
            return 0;
        }
    }
    return n;
}

/* Has the leader find out whether the client of @c answers probes. If so, it can lose its name
 * again, as the cable of a laptop must when that leaves its dock. */
static void queue_probe_of_return(const struct apply_context *a, const struct name_candidate *c)
{
    struct name_row row;

    if (name_table_of_address(a->s->names.table, c->row.address, &row)) {
        names_queue_probe(
            a->s,
            &(struct pending_probe){ .version = row.version,
                                     .at = a->now,
                                     .is_own = true,
                                     .is_renewal = true,
                                     .is_return = true });
    }
}

/* Gives the name of @old back to the client of @c, and numbered ones to the @n @owners. */
static int give_back(
    const struct apply_context *a,
    struct name_candidate *c,
    const struct name_row *old,
    const struct ip *owners,
    unsigned n)
{
    struct name_copy copy;
    int r = 0;

    for (unsigned i = 0; i < n; i++) {
        const struct name_row *row = find(a->s, owners[i], &copy);

        r = row == nullptr ? 0 : naming_silence(a, row);
        if (r != 0) {
            return r;
        }
    }
    name_candidate_set(c, old->label, old->number);
    c->row.wanted = old->wanted;
    c->row.machine = old->machine;
    c->row.n_refused = old->n_refused;
    c->row.since = old->since;
    r = naming_put(a, &c->row);
    if (r != 0) {
        return r;
    }
    queue_probe_of_return(a, c);
    r = naming_record_moved(a, &c->row, owners[0]);
    for (unsigned i = 0; r == 0 && i < n; i++) {
        r = naming_revive(a, owners[i]);
    }
    return r;
}

/* --- the name of a reservation --- */

/* Takes the name of @reserved away from clients that do not match the reservation. */
static int evict(const struct apply_context *a, const struct name_candidate *reserved)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    struct ip evicted[NAME_ADDRESSES_MAX];
    unsigned n_rows = name_candidate_other_rows(reserved, reserved->row.label, rows);
    unsigned n = 0;
    int r = 0;

    for (unsigned i = 0; i < n_rows; i++) {
        struct name_candidate c;

        evicted[n] = ip_of_bytes(rows[i].address);
        n += rows[i].source == NAME_OF_CLIENT &&
             !(name_candidate_init(&c, a->s, evicted[n], a->now, false) &&
               name_candidate_has_reserved(&c, &c.lease, &reserved->row));
    }
    for (unsigned i = 0; r == 0 && i < n; i++) {
        r = naming_revive(a, evicted[i]);
    }
    return r;
}

/* Gives the address of @c the name of its reservation, and takes that name from other clients. */
static int name_reserved(
    const struct apply_context *a, struct name_candidate *c, const struct name_request *request)
{
    int r = 0;

    name_candidate_set(c, owned_name_label(&c->reserved), 1);
    r = evict(a, c);
    if (r != 0) {
        return r;
    }
    if (name_move_is_elsewhere(a->s, &c->row, a->now)) {
        (void)silenced(&c->row);
    }
    r = naming_put(a, &c->row);
    if (r != 0) {
        return r;
    }
    if (request != nullptr && c->has_lease) {
        queue_probes(a, c, !request->is_arriving);
    }
    return 0;
}

/* Returns true if @old has lost its name to a probe, and no new reservation gives it one. */
static bool stays_silent(const struct name_candidate *c, const struct name_row *old)
{
    return old != nullptr && old->state == NAME_SILENT &&
           !(old->source == NAME_OF_RESERVATION && name_move_applies(c->s)) &&
           (c->row.source == NAME_OF_CLIENT || c->row.source == old->source);
}

/* Updates the name of @address to match its lease, its reservation and the settings. */
static int follow(
    const struct apply_context *a, struct ip address, const struct name_request *request)
{
    const struct name_row *old = nullptr;
    struct name_copy copy;
    struct name_candidate c;

    if (has_no_names(a->s) || address.n == 0) {
        return 0;
    }
    old = find(a->s, address, &copy);
    if (!name_candidate_init(
            &c, a->s, address, a->now, request != nullptr && request->has_no_client_id)) {
        return withdraw(a, old);
    }
    if (request == nullptr && stays_silent(&c, old)) {
        return 0;
    }
    if (c.row.source != NAME_OF_CLIENT) {
        return name_reserved(a, &c, request);
    }

    struct ip later[NAME_ADDRESSES_MAX];
    const unsigned n_later = find_later_owners(&c, old, request, later);

    return n_later > 0 ? give_back(a, &c, old, later, n_later) : name_client(a, &c, old, request);
}

/* Updates the names of the IPv6 addresses that the host of the IPv4 lease of @address has
 * registered. A host that sends its name only in DHCPv4, as Android does, may have registered them
 * before it got that lease. */
static int follow_registrations(const struct apply_context *a, struct ip4 address)
{
    const struct lease6_table *t = store6_registered(a->s);
    uint64_t cursor = 0;
    struct lease6 row;
    struct lease l;
    int r = 0;

    if (lease6_table_count(t) == 0 || !lease_table_find(a->s->leases, address, &l)) {
        return 0;
    }
    while (r == 0 && lease6_table_next_of_duid(t, l.hw_address, &cursor, &row)) {
        r = follow(a, ip_of6(row.prefix.address), nullptr);
    }
    return r;
}

int naming_follow(
    const struct apply_context *a, struct ip address, const struct name_request *request)
{
    const uint64_t last_version = a->s->names.head.last_version;
    const int r = follow(a, address, request);
    const bool has_new_name = a->s->names.head.last_version != last_version;

    return r == 0 && has_new_name && !ip_is6(address) ? follow_registrations(a, ip_as4(address))
                                                      : r;
}

int naming_end(const struct apply_context *a, struct ip address)
{
    struct name_copy copy;
    const struct name_row *old = has_no_names(a->s) ? nullptr : find(a->s, address, &copy);
    int r = old == nullptr || old->source == NAME_OF_RESERVATION ? 0 : withdraw(a, old);
    struct name_lease l;

    return r != 0 || old == nullptr ||
                   (name_lease_of(a->s, address, a->now, &l) && !l.is_registration)
               ? r
               : naming_follow(a, address, nullptr);
}

struct packed_label naming_label(const struct store *s, struct ip address)
{
    struct name_row row;
    bool has_name = !has_no_names(s) &&
                    name_table_of_address(s->names.table, ip_bytes(&address), &row) &&
                    row.state == NAME_LIVE && row.lease_slot != 0;

    return has_name ? label_pack(row.label) : (struct packed_label){ .n = 0 };
}

/* Updates all addresses that currently have @label in @zone. */
static int follow_label(const struct apply_context *a, struct bytes zone, struct bytes label)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    struct ip addresses[NAME_ADDRESSES_MAX];
    const unsigned n = name_table_of_name(a->s->names.table, zone, label, rows);
    int r = 0;

    for (unsigned i = 0; i < n; i++) {
        addresses[i] = ip_of_bytes(rows[i].address);
    }
    for (unsigned i = 0; r == 0 && i < n; i++) {
        r = naming_follow(a, addresses[i], nullptr);
    }
    return r;
}

/* Updates the addresses of @name, and all addresses that currently have this name. */
static int follow_name(const struct apply_context *a, const struct owned_name *name)
{
    const struct settings *settings = network_map_settings(a->s->map);
    const struct names_settings *names = nullptr;
    unsigned cursor = 0;
    int r = 0;

    for (unsigned i = 0; r == 0 && i < name->n_addresses; i++) {
        r = naming_follow(a, name->addresses[i], nullptr);
    }
    while (r == 0 && name->is_global &&
           (names = settings_next_names(settings, &cursor)) != nullptr) {
        r = follow_label(a, names->zone, owned_name_label(name));
    }
    return r != 0 || name->is_global ? r : follow_label(a, name->zone, owned_name_label(name));
}

int naming_change_owner(
    const struct apply_context *a, const struct owned_name *old, const struct owned_name *new)
{
    name_owners_remove(a->s->names.owners, old);
    return name_owners_add(a->s->names.owners, new);
}

int naming_follow_owner(
    const struct apply_context *a, const struct owned_name *old, const struct owned_name *new)
{
    const int r = old->n > 0 ? follow_name(a, old) : 0;

    return r == 0 && new->n > 0 ? follow_name(a, new) : r;
}

int naming_follow_reservation(
    const struct apply_context *a, const struct owned_name *old, const struct owned_name *new)
{
    const int r = naming_change_owner(a, old, new);

    return r == 0 ? naming_follow_owner(a, old, new) : r;
}
