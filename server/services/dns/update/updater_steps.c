#include <string.h>

#include "server/services/dns/update/updater_state.h"
#include "storage/lease/name.h"

/*
 * The DDNS state machine of one row: its messages, and the step after each response (RFC 4703 5).
 * "else" is the step after a failed prerequisite.
 *
 *   to write    NEW, else FIND_STALE and EXCHANGE, else FIND_TXT, ADOPT and EXCHANGE, else it is
 *               taken; then NEW_PTR, else FIND_PTR, FIND_TARGET_* and PUT_PTR
 *   to remove   REMOVE_ADDRESS and REMOVE_DHCID, else FIND_OWNER; then REMOVE_PTR
 *   to compare  COMPARE_ADDRESS, COMPARE_DHCID; then COMPARE_PTR. Any difference is rewritten
 *
 * RFC 4703 5.3.2 and 5.4 delete whole RRsets. These may contain an operator's records, so the
 * steps delete single records, and only those that a DHCP server has written.
 *
 * Records that Leasehold has not made are changed only if the zone already has one of these:
 * - the client's name, with dhcpd's `interim` TXT record, and no A or AAAA record other than the
 *   client's own addresses: Leasehold adopts these records and their PTR records, and deletes them
 *   when the lease ends. Other record types stay. A name without a DHCP server's mark is an
 *   operator's, even if it has the client's address (RFC 4703 5.3.3).
 * - another address under the client's DHCID: It is deleted as stale if it is in a pool. A pool
 *   that spans a whole IPv6 subnet does not count.
 * - another PTR record for the client's address: It is replaced if it points to another client in
 *   the zone or, for a pool address, to a name that does not exist in the zone. Otherwise the new
 *   record is added next to it.
 *
 * In Active Directory each name has an owner, and the controller refuses what others send for it.
 * That stands in for the mark which Windows DHCP does not leave: a name that has the client's
 * address is adopted if the account may change it. If not, the name and its PTR record are left to
 * their owner, and the client needs no numbered one. A controller also refuses to delete a record
 * that does not exist from the name of another owner, so FIND_OWN_PTR precedes REMOVE_PTR.
 */
constexpr int ROUNDS_MAX = 3;
constexpr int DHCID_DIGEST = 3; /* offset of the digest, after identifier and digest type */

static const enum ddns_form forms[] = {
    [DO_COMPARE_ADDRESS] = DDNS_QUERY_ADDRESS,
    [DO_COMPARE_DHCID] = DDNS_QUERY_DHCID,
    [DO_NEW] = DDNS_NEW,
    [DO_FIND_STALE] = DDNS_QUERY_ADDRESS,
    [DO_EXCHANGE] = DDNS_EXCHANGE,
    [DO_FIND_TXT] = DDNS_QUERY_TXT,
    [DO_ADOPT] = DDNS_ADOPT,
    [DO_REMOVE_ADDRESS] = DDNS_REMOVE_ADDRESS,
    [DO_REMOVE_DHCID] = DDNS_REMOVE_DHCID,
    [DO_FIND_OWNER] = DDNS_QUERY_ADDRESS,
    [DO_COMPARE_PTR] = DDNS_QUERY_PTR,
    [DO_NEW_PTR] = DDNS_NEW_PTR,
    [DO_FIND_PTR] = DDNS_QUERY_PTR,
    [DO_FIND_TARGET_DHCID] = DDNS_QUERY_DHCID,
    [DO_FIND_TARGET_TXT] = DDNS_QUERY_TXT,
    [DO_PUT_PTR] = DDNS_PUT_PTR,
    [DO_FIND_OWN_PTR] = DDNS_QUERY_PTR,
    [DO_REMOVE_PTR] = DDNS_REMOVE_PTR,
};

bool step_is_reverse(const struct updater_entry *e)
{
    return e->step >= DO_COMPARE_PTR;
}

bool step_compares(const struct updater_entry *e)
{
    return e->step == DO_COMPARE_ADDRESS || e->step == DO_COMPARE_DHCID ||
           e->step == DO_COMPARE_PTR;
}

static bool is_in_directory(const struct updater_entry *e)
{
    return e->row.target->forward.has_account;
}

static bool queries_target(const struct updater_entry *e)
{
    return e->step == DO_FIND_TARGET_DHCID || e->step == DO_FIND_TARGET_TXT;
}

struct updater_zone *step_zone(const struct updater_entry *e)
{
    return step_is_reverse(e) && !queries_target(e) ? e->reverse : e->forward;
}

static enum step_result go_to(struct updater_entry *e, enum updater_step step)
{
    e->step = step;
    return STEP_GOES_ON;
}

static enum step_result write_anew(struct updater_entry *e)
{
    e->uses_twin = false;
    e->n_adoptions = 0;
    return go_to(e, e->row.is_wanted ? DO_NEW : DO_REMOVE_ADDRESS);
}

void step_first(struct updater_entry *e)
{
    (void)write_anew(e);
    e->n_rounds = 0;
    if (e->row.is_wanted && e->row.dns == NAME_DNS_DONE) {
        e->step = DO_COMPARE_ADDRESS;
    }
}

void step_first_reverse(struct updater_entry *e)
{
    if (!e->row.is_wanted) {
        e->step = is_in_directory(e) ? DO_FIND_OWN_PTR : DO_REMOVE_PTR;
    } else {
        e->step = e->row.dns == NAME_DNS_DONE ? DO_COMPARE_PTR : DO_NEW_PTR;
    }
}

void step_forget_conflict(struct updater_entry *e)
{
    if (!e->is_in_flight && (e->step == DO_FIND_TXT || e->step == DO_ADOPT)) {
        (void)write_anew(e);
    }
}

/* --- rows with the same name --- */

static bool has_same_owner(const struct updater_entry *a, const struct updater_entry *b)
{
    return memcmp(
               a->row.dhcids[0] + DHCID_DIGEST,
               b->row.dhcids[0] + DHCID_DIGEST,
               DHCID_SIZE - DHCID_DIGEST) == 0;
}

static bool is_wanted(const struct updater_entry *e)
{
    return e->row.is_wanted && !e->row.is_gone;
}

static bool is_at_name(const struct updater_entry *e)
{
    return e->is_active && !e->row.is_gone && !step_is_reverse(e);
}

/* Returns another live row of the same client with this name, or nullptr. */
static const struct updater_entry *live_sibling_of(
    const struct updater *u, const struct updater_entry *e)
{
    const struct updater_entry *other = nullptr;

    for (uint32_t cursor = 0; (other = entry_next_of_name(u, e, &cursor)) != nullptr;) {
        if (is_wanted(other) && has_same_owner(other, e)) {
            break;
        }
    }
    return other;
}

/* Returns true if @e must wait for @other. The removal of a name's former owner goes first, or the
 * new owner would find the name taken. */
static bool waits_for(
    const struct updater *u, const struct updater_entry *e, const struct updater_entry *other)
{
    if (!is_at_name(other) || other->row.is_wanted == e->row.is_wanted) {
        return false;
    }
    if (e->row.is_wanted) {
        return live_sibling_of(u, other) == nullptr;
    }
    /* A client's new address is added before its old one is removed, so the name never vanishes. */
    return has_same_owner(other, e) && !other->has_failed;
}

bool step_must_wait(const struct updater *u, const struct updater_entry *e)
{
    const struct updater_entry *other = nullptr;
    uint32_t cursor = 0;

    if (step_is_reverse(e)) {
        while ((other = entry_next_of_address(u, e, &cursor)) != nullptr) {
            if (other->is_in_flight && step_is_reverse(other)) {
                return true;
            }
        }
        return false;
    }
    while ((other = entry_next_of_name(u, e, &cursor)) != nullptr) {
        if ((other->is_in_flight && !step_is_reverse(other)) || waits_for(u, e, other)) {
            return true;
        }
    }
    return false;
}

/* Returns true if this removal would delete a record that a live row of the same name also
 * needs. */
bool step_is_needless(const struct updater *u, const struct updater_entry *e)
{
    const struct updater_entry *other = nullptr;

    if (e->step == DO_REMOVE_DHCID) {
        return live_sibling_of(u, e) != nullptr;
    }
    for (uint32_t cursor = 0;
         !e->row.is_wanted && (other = entry_next_of_name(u, e, &cursor)) != nullptr;) {
        if (is_wanted(other) && ip_equal(other->row.address, e->row.address) &&
            (step_is_reverse(e) || has_same_owner(other, e))) {
            return true;
        }
    }
    return false;
}

/* Lists the address of @e, then its client's others under this name. Returns their number. */
static unsigned addresses_of(
    const struct updater *u,
    const struct updater_entry *e,
    bool of_both_families,
    struct ip ret_addresses[NAME_ADDRESSES_MAX])
{
    const struct updater_entry *other = nullptr;
    unsigned n = 1;

    ret_addresses[0] = e->row.address;
    for (uint32_t cursor = 0; (other = entry_next_of_name(u, e, &cursor)) != nullptr;) {
        if (is_wanted(other) && has_same_owner(other, e) && n < NAME_ADDRESSES_MAX &&
            (of_both_families || other->row.address.n == e->row.address.n)) {
            ret_addresses[n++] = other->row.address;
        }
    }
    return n;
}

static struct dns_name name_in_zone(const struct updater_entry *e, const uint8_t *label, size_t n)
{
    struct dns_name name = {};

    if (n > 0) {
        (void)dns_name_make(bytes_of(label, n), dns_name_bytes(&e->row.target->zone), &name);
    }
    return name;
}

void step_message(const struct updater *u, const struct updater_entry *e, struct ddns_message *m)
{
    const struct ddns_row *row = &e->row;

    *m = (struct ddns_message){
        .form = forms[e->step],
        .zone = step_zone(e)->apex,
        .name = name_in_zone(e, row->label, row->n_label),
        .n_addresses = 1,
        .addresses = { row->address },
        .is_dhcid_in_txt = is_in_directory(e),
        .ttl = row->ttl,
    };
    if (queries_target(e)) {
        m->name = name_in_zone(e, e->stale_label, e->n_stale);
        return;
    }
    if (step_is_reverse(e)) {
        m->target = m->name;
        m->stale_target = name_in_zone(e, e->stale_label, e->step == DO_PUT_PTR ? e->n_stale : 0);
        ddns_reverse_name(row->address, &m->name);
        return;
    }
    memcpy(m->dhcid, row->dhcids[e->uses_twin], DHCID_SIZE);
    memcpy(m->interim_txt, e->interim_txt, sizeof m->interim_txt);
    m->n_addresses = addresses_of(u, e, e->step == DO_ADOPT, m->addresses);
    if (e->step == DO_EXCHANGE) {
        m->n_stale = e->n_stale;
        memcpy(m->stale, e->stale, sizeof m->stale);
    } else if (e->step == DO_ADOPT && e->n_adoptions < m->n_addresses) {
        /* Try each of the client's addresses alone, and then all of them together. */
        m->addresses[0] = m->addresses[e->n_adoptions];
        m->n_addresses = 1;
    }
}

/* --- responses --- */

/* Restarts the row, because the name has changed between two steps. */
static enum step_result next_round(struct updater_entry *e)
{
    return ++e->n_rounds > ROUNDS_MAX ? STEP_FAILED : write_anew(e);
}

static bool tries_twin(struct updater_entry *e)
{
    bool tries = e->row.has_twin && !e->uses_twin;

    e->uses_twin = tries;
    return tries;
}

static bool is_as_wanted(const struct updater_entry *e, const struct ddns_answer *a)
{
    if (e->step == DO_COMPARE_DHCID) {
        return a->has_dhcid &&
               (memcmp(a->dhcid, e->row.dhcids[0], DHCID_SIZE) == 0 ||
                (e->row.has_twin && memcmp(a->dhcid, e->row.dhcids[1], DHCID_SIZE) == 0));
    }
    return a->has_record && (e->row.target->ttl == 0 || a->ttl == e->row.ttl);
}

/* Finds pool addresses under the name that no row wants: they are left from former leases. */
static void find_stale(
    const struct updater *u, struct updater_entry *e, const struct ddns_answer *a)
{
    struct ip own[NAME_ADDRESSES_MAX];
    unsigned n_own = addresses_of(u, e, false, own);

    e->n_stale = 0;
    for (unsigned i = 0; i < a->n_other_addresses && e->n_stale < DDNS_STALE_MAX; i++) {
        bool is_stale = u->ops.is_dynamic(u->ops.data, a->other_addresses[i]);

        for (unsigned k = 0; k < n_own && is_stale; k++) {
            is_stale = !ip_equal(own[k], a->other_addresses[i]);
        }
        if (is_stale) {
            e->stale[e->n_stale++] = a->other_addresses[i];
        }
    }
}

/* Another PTR record of the address can be stale only if it points into the clients' zone. */
static enum step_result after_finding_ptr(struct updater_entry *e, const struct ddns_answer *a)
{
    struct bytes target = dns_name_bytes(&a->other_target);
    struct bytes label = target.n > 1 ? dns_name_label(target) : bytes_of(nullptr, 0);

    e->n_stale = 0;
    if (name_is_label(label) &&
        bytes_equal(dns_name_parent(target), dns_name_bytes(&e->row.target->zone))) {
        e->n_stale = (uint8_t)label.n;
        memcpy(e->stale_label, label.at, label.n);
        return go_to(e, DO_FIND_TARGET_DHCID);
    }
    return is_as_wanted(e, a) ? STEP_ALL_IS_DONE : go_to(e, DO_PUT_PTR);
}

/* The other PTR record is stale if its target was a DHCP client: it has a DHCID or dhcpd's TXT
 * record, or it no longer exists and the address is in a pool. */
static enum step_result after_finding_target(
    const struct updater *u, struct updater_entry *e, const struct ddns_answer *a)
{
    bool is_stale = a->has_dhcid || a->interim_txt[0] != '\0' ||
                    (a->result == DDNS_NXDOMAIN && u->ops.is_dynamic(u->ops.data, e->row.address));

    if (!is_stale && e->step == DO_FIND_TARGET_DHCID) {
        return go_to(e, DO_FIND_TARGET_TXT);
    }
    e->n_stale = is_stale ? e->n_stale : 0;
    return go_to(e, DO_PUT_PTR);
}

static enum step_result after_comparing(struct updater_entry *e, const struct ddns_answer *a)
{
    if (e->step == DO_COMPARE_PTR) {
        return is_as_wanted(e, a) ? STEP_ALL_IS_DONE : after_finding_ptr(e, a);
    }
    if (!is_as_wanted(e, a)) {
        return write_anew(e);
    }
    return e->step == DO_COMPARE_ADDRESS ? go_to(e, DO_COMPARE_DHCID) : STEP_NAME_IS_DONE;
}

static enum step_result after_query(
    const struct updater *u, struct updater_entry *e, const struct ddns_answer *a)
{
    /* Some servers return REFUSED if the name is a CNAME to a name outside their zones. */
    bool is_alias = !step_compares(e) && a->result == DDNS_REFUSED;

    if (a->result != DDNS_NOERROR && a->result != DDNS_NXDOMAIN && !is_alias) {
        return STEP_FAILED;
    }
    if (e->step == DO_FIND_STALE) {
        find_stale(u, e, a);
        e->has_address = a->has_record;
        return go_to(e, DO_EXCHANGE);
    }
    if (e->step == DO_FIND_TXT) {
        memcpy(e->interim_txt, a->interim_txt, sizeof e->interim_txt);
        return a->interim_txt[0] == '\0' ? STEP_IS_TAKEN : go_to(e, DO_ADOPT);
    }
    /* if another owner has this address there, the PTR is theirs too */
    if (e->step == DO_FIND_OWNER) {
        return a->has_record ? STEP_ALL_IS_DONE : STEP_NAME_IS_DONE;
    }
    if (e->step == DO_FIND_OWN_PTR) {
        return a->has_record ? go_to(e, DO_REMOVE_PTR) : STEP_ALL_IS_DONE;
    }
    if (e->step == DO_FIND_PTR) {
        return after_finding_ptr(e, a);
    }
    return step_compares(e) ? after_comparing(e, a) : after_finding_target(u, e, a);
}

/* Restarts the client's other rows: they may have seen the name without a DHCID, and would report
 * it as taken. */
static void restart_siblings(const struct updater *u, const struct updater_entry *e)
{
    struct updater_entry *other = nullptr;

    for (uint32_t cursor = 0; (other = entry_next_of_name(u, e, &cursor)) != nullptr;) {
        other->uses_twin &= other->step != DO_EXCHANGE;
        step_forget_conflict(other);
    }
}

static enum step_result after_adoption(
    const struct updater *u, struct updater_entry *e, const struct ddns_answer *a)
{
    struct ip own[NAME_ADDRESSES_MAX];
    unsigned n_own = addresses_of(u, e, true, own);

    if (a->result == DDNS_NOERROR) {
        restart_siblings(u, e);
        e->n_stale = 0;
        return ++e->n_rounds > ROUNDS_MAX ? STEP_FAILED : go_to(e, DO_EXCHANGE);
    }
    if (a->result == DDNS_REFUSED && e->interim_txt[0] != '\0') {
        e->interim_txt[0] = '\0'; /* the key may not be allowed to change TXT records */
        return STEP_GOES_ON;
    }
    /* Samba before 4.21 says SERVFAIL. After another cause, the next comparison tries again. */
    if (is_in_directory(e) && (a->result == DDNS_REFUSED || a->result == DDNS_SERVFAIL)) {
        return STEP_ALL_IS_DONE;
    }
    if (!ddns_result_is_definite(a->result)) {
        return STEP_FAILED;
    }
    if (n_own > 1 && ++e->n_adoptions <= n_own) {
        return STEP_GOES_ON;
    }
    return is_in_directory(e) ? STEP_ALL_IS_DONE : STEP_IS_TAKEN;
}

static enum step_result after_writing(struct updater_entry *e, const struct ddns_answer *a)
{
    if (a->result == DDNS_NOERROR) {
        bool may_have_more = e->step == DO_EXCHANGE && e->n_stale == DDNS_STALE_MAX;

        return may_have_more ? next_round(e) : STEP_NAME_IS_DONE;
    }
    if (e->step == DO_NEW) {
        return a->result == DDNS_YXDOMAIN ? go_to(e, DO_FIND_STALE) : STEP_FAILED;
    }
    if (a->result == DDNS_NXRRSET) {
        if (tries_twin(e)) {
            return STEP_GOES_ON;
        }
        if (is_in_directory(e)) {
            return e->has_address ? go_to(e, DO_ADOPT) : STEP_IS_TAKEN;
        }
        return go_to(e, DO_FIND_TXT);
    }
    return a->result == DDNS_NXDOMAIN ? next_round(e) : STEP_FAILED;
}

static enum step_result after_removing(struct updater_entry *e, const struct ddns_answer *a)
{
    bool is_not_ours = a->result == DDNS_NXRRSET || a->result == DDNS_NXDOMAIN;

    if (e->step == DO_REMOVE_DHCID) {
        return is_not_ours || a->result == DDNS_NOERROR || a->result == DDNS_YXRRSET
                   ? STEP_NAME_IS_DONE
                   : STEP_FAILED;
    }
    if (is_not_ours && tries_twin(e)) {
        return STEP_GOES_ON;
    }
    if (is_not_ours) {
        return e->reverse == nullptr ? STEP_NAME_IS_DONE : go_to(e, DO_FIND_OWNER);
    }
    return a->result == DDNS_NOERROR ? go_to(e, DO_REMOVE_DHCID) : STEP_FAILED;
}

enum step_result step_answer(
    const struct updater *u, struct updater_entry *e, const struct ddns_answer *a)
{
    if (ddns_is_query(forms[e->step])) {
        return after_query(u, e, a);
    }
    if (e->step == DO_NEW_PTR && a->result == DDNS_YXRRSET) {
        return go_to(e, DO_FIND_PTR);
    }
    if (step_is_reverse(e)) {
        return a->result == DDNS_NOERROR ? STEP_ALL_IS_DONE : STEP_FAILED;
    }
    if (e->step == DO_ADOPT) {
        return after_adoption(u, e, a);
    }
    return e->row.is_wanted ? after_writing(e, a) : after_removing(e, a);
}
