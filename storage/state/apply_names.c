#include "base/own.h"
#include "storage/lease/name.h"
#include "storage/state/apply_event.h"
#include "storage/state/naming.h"
#include "storage/store6.h"

/*
 * Applies the commands for DNS names: NameLeases, TakeName and NamesDone.
 *
 * New settings take effect in steps. The PutSettings entry does the first, and NameLeases the rest.
 * Progress is replicated, so a new leader resumes. The rows of a zone or server that has left the
 * settings become removals.
 *
 * When a client gets or renews a lease with a numbered name, the leader probes the addresses of the
 * plain name, and proposes TakeName if none of them answers. The command is STALE if a lease with
 * that name has begun or was renewed since the probe began. In the same way, a name that a
 * machine's addresses share is taken from those that do not answer, such as a second interface or
 * the lease of an earlier start.
 */

/* Work budget of one step of renaming after a settings change, in addresses visited. All nodes
 * must use the same values, so changing them needs a feature level. */
constexpr int STEP_WORK = 10000;
/* The smaller budget with named prefixes: one can change at any time, which affects all its
 * names. */
constexpr int RENUMBER_STEP_WORK = 2500;
constexpr int WRITE_WORK = 4;
constexpr int REFUSALS_MAX = 8; /* stops retrying with a DNS server that refuses every name */

/* --- NameLeases --- */

/* Finds the next IPv6 lease or registered address after the cursor, in address order, and advances
 * the cursor. *@ret_address is IP_NONE for a prefix. Returns false at the end. */
static bool next_lease6(struct store *s, struct ip *ret_address)
{
    struct ip6 *after = &s->names.head.cursor6;
    struct lease6_walk walk = {
        .range = { ip6_add(*after, 1), ip6_of(UINT64_MAX, UINT64_MAX) },
        .which = TREE_HOLDING,
    };
    struct lease6_walk before = walk;
    struct lease6 l;

    if (ip6_is_any(walk.range.first)) {
        return false;
    }

    const bool has_lease = lease6_table_next(store6_leases(s), &walk, &l);

    before.range.last = has_lease ? prefix6_last(l.prefix) : before.range.last;
    if (!lease6_table_next(store6_registered(s), &before, &l) && !has_lease) {
        return false;
    }
    *after = prefix6_last(l.prefix);
    *ret_address = lease6_kind_of(l.prefix) == LEASE6_ADDRESS ? ip_of6(*after) : IP_NONE;
    return true;
}

/* Finds the next address of the current round; IP_NONE if this item needs no work. Returns false at
 * the end of the round. */
static bool next_of_round(struct store *s, struct ip *ret_address, int *ret_error)
{
    struct name_head *head = &s->names.head;
    struct name_row row;
    struct lease l = { .address = IP4_ANY };
    bool is_found = false;

    switch (head->round) {
    case NAME_ROUND_RESERVATIONS:
        is_found = name_owners_next(s->names.owners, &head->cursor, &l.address);
        *ret_address = ip_of4(l.address);
        break;
    case NAME_ROUND_RESERVATIONS6:
        is_found = name_owners_next6(s->names.owners, head->cursor6, &head->cursor6);
        *ret_address = ip_of6(head->cursor6);
        break;
    case NAME_ROUND_ROWS:
        *ret_error = names_next_version(s, head->cursor, &head->cursor);
        is_found = name_table_of_version(s->names.table, head->cursor, &row);
        *ret_address = is_found && row.state != NAME_LEAVING ? ip_of_bytes(row.address) : IP_NONE;
        break;
    case NAME_ROUND_LEASES:
        is_found = s->names.owners != nullptr && lease_table_next(s->leases, &head->cursor, &l);
        *ret_address = l.state == LEASE_BOUND ? ip_of4(l.address) : IP_NONE;
        break;
    case NAME_ROUND_LEASES6:
        is_found = s->names.owners != nullptr && next_lease6(s, ret_address);
        break;
    case NAME_ROUND_NONE:
        break;
    }
    return is_found;
}

static void begin_round(struct name_head *head, enum name_round round)
{
    head->round = round > NAME_ROUND_LEASES6 ? NAME_ROUND_NONE : round;
    head->cursor = 0;
    head->cursor6 = IP6_ANY;
}

/* Brings the DNS names of the next addresses into line with the settings, within the work
 * budget. */
static int rename_step(const struct apply_context *a)
{
    struct store_names *n = &a->s->names;
    uint64_t n_writes = n->n_writes;
    const uint64_t budget = network_map_prefixes(a->s->map)->n > 0 ? RENUMBER_STEP_WORK : STEP_WORK;
    int r = 0;

    for (uint64_t work = 0; r == 0 && n->head.round != NAME_ROUND_NONE &&
                            work + (n->n_writes - n_writes) * WRITE_WORK < budget;
         work++) {
        struct ip address = IP_NONE;

        if (!next_of_round(a->s, &address, &r)) {
            begin_round(&n->head, n->head.round + 1);
        } else if (address.n > 0) {
            r = naming_follow(a, address, nullptr);
        }
    }
    return r;
}

int naming_follow_settings(const struct apply_context *a)
{
    struct store_names *n = &a->s->names;
    bool had_names = n->owners != nullptr;
    int r = names_follow_map(a->s);

    if (r != 0 || (!had_names && n->owners == nullptr)) {
        return r;
    }
    names_touch(a->s, a->index);
    begin_round(&n->head, NAME_ROUND_RESERVATIONS);
    return rename_step(a);
}

int apply_name_leases(const struct apply_context *a, struct result *result)
{
    bool is_due =
        a->c->name_leases.settings_version == a->s->setting.version && store_names_are_due(a->s);

    result->outcome = is_due ? OUTCOME_DONE : OUTCOME_STALE;
    return is_due ? rename_step(a) : 0;
}

/* --- TakeName --- */

/* Returns whether @t lists the address of @row among those that did not answer the probe. */
static bool is_silent(const struct take_name_command *t, const struct name_row *row)
{
    for (unsigned i = 0; i < t->n_silent; i++) {
        if (bytes_equal(t->silent[i], row->address)) {
            return true;
        }
    }
    return false;
}

/* The addresses that lose the name. */
struct losers {
    unsigned n;
    struct ip at[NAME_ADDRESSES_MAX];
};

/* Checks a TakeName that follows a probe, and lists the addresses that lose the name. None of their
 * leases may have begun or been renewed since the probe began. */
static enum outcome check_after_probe(
    const struct apply_context *a, const struct name_candidate *c, struct losers *ret_losers)
{
    const struct take_name_command *t = &a->c->take_name;
    struct name_row rows[NAME_ADDRESSES_MAX];
    unsigned n = name_candidate_other_rows(c, t->label, rows);
    bool is_own = bytes_equal(c->row.label, t->label);
    struct ip4 silent[NAME_ADDRESSES_MAX];
    unsigned n_silent = 0;
    struct name_lease l;

    if (c->row.version != t->version || c->row.state != NAME_LIVE ||
        !(is_own ||
          (bytes_equal(c->row.wanted, t->label) && name_candidate_is_allowed(c, t->label)))) {
        return OUTCOME_STALE;
    }
    for (unsigned i = 0; i < n; i++) { /* IPv4 addresses come first */
        const struct ip address = ip_of_bytes(rows[i].address);

        if ((is_silent(t, &rows[i]) || name_is_beside(c->s, address, silent, n_silent)) &&
            (is_own ? name_candidate_may_silence(c, &rows[i]) : rows[i].source == NAME_OF_CLIENT) &&
            name_lease_of(c->s, address, c->now, &l) &&
            !instant_before(t->probed_at, l.period.renewed_at)) {
            ret_losers->at[ret_losers->n++] = address;
            silent[n_silent] = ip_as4(address);
            n_silent += !ip_is6(address) && a->level < LEVEL_OF_SILENT_LISTED;
        }
    }
    return (is_own ? ret_losers->n > 0 : ret_losers->n == n) ? OUTCOME_DONE : OUTCOME_STALE;
}

/* Checks an operator's request to give @label to the host of @c, and lists the addresses of other
 * machines that lose that name. */
static enum outcome check_operator_request(
    const struct name_candidate *c, struct bytes label, struct losers *ret_losers)
{
    struct name_row rows[NAME_ADDRESSES_MAX];
    unsigned n = name_candidate_other_rows(c, label, rows);

    if (name_owners_have(c->s->names.owners, c->row.zone, label) ||
        !name_candidate_is_allowed(c, label)) {
        return OUTCOME_RESERVED;
    }
    for (unsigned i = 0; i < n; i++) {
        if (!bytes_equal(rows[i].machine, c->row.machine)) {
            ret_losers->at[ret_losers->n++] = ip_of_bytes(rows[i].address);
        }
    }
    return n - ret_losers->n < NAME_ADDRESSES_MAX ? OUTCOME_DONE : OUTCOME_LIMITED;
}

/* Lets no client that has lost the name of @like take it back: an operator has decided. Such rows
 * have no index, and the order in which they change does not matter. */
static int end_claims(const struct apply_context *a, const struct name_row *like)
{
    uint64_t cursor = 0;
    struct name_row row;
    int r = 0;

    while (r == 0 && name_table_next(a->s->names.table, &cursor, &row)) {
        if (row.state == NAME_SILENT && row.source == NAME_OF_CLIENT &&
            bytes_equal(row.label, like->label) && bytes_equal(row.zone, like->zone)) {
            row.since = a->now;
            r = names_change(a->s, &row);
        }
    }
    return r;
}

/* Gives the name in the command to the host of @c, whose `row` must reflect the stored row. */
static int move_name(
    const struct apply_context *a, struct name_candidate *c, const struct losers *losers)
{
    const struct take_name_command *t = &a->c->take_name;
    struct bytes former = c->row.state == NAME_LIVE ? c->row.label : bytes_of(nullptr, 0);
    bool is_own = bytes_equal(former, t->label);
    int r = 0;

    for (unsigned i = 0; i < losers->n; i++) {
        struct name_row row;

        if (name_table_of_address(a->s->names.table, ip_bytes(&losers->at[i]), &row)) {
            r = naming_silence(a, &row);
            if (r != 0) {
                return r;
            }
        }
    }
    c->row.label = t->label;
    if (!is_own) {
        c->row.state = NAME_LIVE;
        c->row.number = 1;
        c->row.n_refused = 0;
        r = naming_put(a, &c->row);
        if (r != 0) {
            return r;
        }
        r = naming_rename(a, former, &c->row);
        if (r != 0) {
            return r;
        }
    }
    if (!is_own || losers->n > 0) {
        r = naming_record_moved(a, &c->row, losers->n == 0 ? IP_NONE : losers->at[0]);
    }
    for (unsigned i = 0; r == 0 && t->version == 0 && i < losers->n; i++) {
        r = naming_revive(a, losers->at[i]);
    }
    return r == 0 && t->version == 0 && a->level >= LEVEL_OF_NAME_RETURNS ? end_claims(a, &c->row)
                                                                          : r;
}

/* Copies into @c the fields that only the stored row has. */
static void copy_stored_fields(struct name_candidate *c, struct name_copy *copy)
{
    struct name_row stored;

    c->row.state = NAME_UNWANTED;
    if (name_table_of_address(c->s->names.table, c->row.address, &stored) &&
        stored.source == c->row.source && bytes_equal(stored.zone, c->row.zone)) {
        const struct name_row *row = name_copy_of(copy, &stored);

        c->row.version = row->version;
        c->row.state = row->state;
        c->row.label = row->label;
        c->row.wanted = row->wanted;
        c->row.machine = row->machine;
        c->row.identity = row->identity;
    }
}

int apply_take_name(const struct apply_context *a, struct result *result)
{
    const struct take_name_command *t = &a->c->take_name;
    struct losers losers = {};
    struct name_copy copy;
    struct name_candidate c;

    if (!name_is_label(t->label)) {
        result->outcome = OUTCOME_INVALID;
    } else if (!name_candidate_init(&c, a->s, ip_of_bytes(t->address), a->now, false)) {
        result->outcome = OUTCOME_UNKNOWN;
    } else if (
        c.row.source != NAME_OF_CLIENT && (t->version == 0 || a->level < LEVEL_OF_EARLIER_STARTS)) {
        result->outcome = OUTCOME_RESERVED;
    } else {
        copy_stored_fields(&c, &copy);
        result->outcome = t->version == 0 ? check_operator_request(&c, t->label, &losers)
                                          : check_after_probe(a, &c, &losers);
        return result->outcome == OUTCOME_DONE ? move_name(a, &c, &losers) : 0;
    }
    return 0;
}

/* --- NamesDone --- */

/* Handles a name that the DNS server has refused as taken: tries the next numeric suffix, or gives
 * up. */
static int handle_name_taken(const struct apply_context *a, struct name_row *row)
{
    struct name_candidate c;
    int r = 0;

    if (row->source == NAME_OF_CLIENT && row->n_refused < REFUSALS_MAX && row->wanted.n > 0 &&
        name_candidate_init(&c, a->s, ip_of_bytes(row->address), a->now, false) && c.has_lease) {
        c.row.zone = row->zone;
        c.row.wanted = row->wanted;
        c.row.machine = row->machine;
        c.row.n_refused = (uint8_t)(row->n_refused + 1);
        if (name_candidate_number(&c, row->number)) {
            r = naming_record_taken(a, &c.row, row->label, "dns");
            return r == 0 ? naming_rename(a, row->label, &c.row) : r;
        }
    }
    row->dns = NAME_DNS_TAKEN;
    r = naming_record_taken(a, row, row->label, "dns");
    return r == 0 ? names_change(a->s, row) : r;
}

/* Records a DDNS result. A row that was replaced meanwhile has a new version, and is unaffected. */
static int record_ddns_result(const struct apply_context *a, uint64_t version, enum name_dns dns)
{
    struct name_copy copy;
    struct name_row stored;

    if (!name_table_of_version(a->s->names.table, version, &stored) ||
        stored.dns == NAME_DNS_NONE || stored.dns == dns) {
        return 0;
    }
    if (stored.state == NAME_LEAVING) {
        return names_drop(a->s, version);
    }
    if (dns == NAME_DNS_TAKEN) {
        return handle_name_taken(a, name_copy_of(&copy, &stored));
    }
    stored.dns = dns;
    stored.waits_since = dns == NAME_DNS_WAITS ? a->now : stored.waits_since;
    return names_change(a->s, &stored);
}

int apply_names_done(const struct apply_context *a, struct result *result)
{
    const struct names_done_command *c = &a->c->names_done;

    const struct {
        const struct distance *at;
        unsigned n;
        enum name_dns dns;
    } lists[] = {
        { c->done,    c->n_done,    NAME_DNS_DONE    },
        { c->taken,   c->n_taken,   NAME_DNS_TAKEN   },
        { c->no_zone, c->n_no_zone, NAME_DNS_NO_ZONE },
        { c->missing, c->n_missing, NAME_DNS_WAITS   },
    };

    int r = 0;

    for (unsigned i = 0; i < ARRAY_LENGTH(lists); i++) {
        for (unsigned j = 0; r == 0 && j < lists[i].n; j++) {
            r = record_ddns_result(a, c->after + lists[i].at[j].value, lists[i].dns);
        }
    }
    a->s->names.n_compares += c->compare;
    result->outcome = OUTCOME_DONE;
    return r;
}
