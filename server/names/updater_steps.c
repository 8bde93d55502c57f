#include <string.h>

#include "server/names/updater_state.h"

/*
 * Updater steps - the messages for one row, and what follows from their answers (RFC 4703 5)
 *
 *   to write    NEW, else EXCHANGE, else ASK_TXT and ADOPT, else it is taken; then PUT_PTR
 *   to remove   REMOVE_ADDRESS, REMOVE_DHCID; then REMOVE_PTR
 *   to compare  ASK_ADDRESS, ASK_DHCID; then ASK_PTR. What differs is written
 */
enum {
    ROUNDS_MAX = 3,
    DHCID_DIGEST = 3, /* where it begins, after the types */
};

bool step_is_reverse(const struct update_entry *e)
{
    return e->step == UPDATE_ASK_PTR || e->step == UPDATE_PUT_PTR || e->step == UPDATE_REMOVE_PTR;
}

static enum step_result go_to(struct update_entry *e, enum update_form step)
{
    e->step = step;
    return STEP_GOES_ON;
}

static enum step_result write_anew(struct update_entry *e)
{
    e->uses_twin = false;
    return go_to(e, e->row.is_wanted ? UPDATE_NEW : UPDATE_REMOVE_ADDRESS);
}

void step_first(struct update_entry *e)
{
    (void)write_anew(e);
    e->n_rounds = 0;
    if (e->row.is_wanted && e->row.dns == NAME_DNS_DONE) {
        e->step = UPDATE_ASK_ADDRESS;
    }
}

void step_first_reverse(struct update_entry *e)
{
    if (!e->row.is_wanted) {
        e->step = UPDATE_REMOVE_PTR;
    } else {
        e->step = e->row.dns == NAME_DNS_DONE ? UPDATE_ASK_PTR : UPDATE_PUT_PTR;
    }
}

void step_forget_conflict(struct update_entry *e)
{
    if (!e->is_under_way && (e->step == UPDATE_ASK_TXT || e->step == UPDATE_ADOPT)) {
        (void)write_anew(e);
    }
}

/* --- rows of one name --- */

static bool has_same_owner(const struct update_entry *a, const struct update_entry *b)
{
    return memcmp(
               a->row.dhcids[0] + DHCID_DIGEST,
               b->row.dhcids[0] + DHCID_DIGEST,
               DHCID_SIZE - DHCID_DIGEST) == 0;
}

static bool is_wanted(const struct update_entry *e)
{
    return e->row.is_wanted && !e->row.is_gone;
}

static bool is_at_name(const struct update_entry *e)
{
    return e->is_at_work && !e->row.is_gone && !step_is_reverse(e);
}

/* Returns a row by which the owner of @e keeps the name, or NULL. */
static const struct update_entry *heir_of(const struct updater *u, const struct update_entry *e)
{
    const struct update_entry *other = NULL;

    for (uint32_t cursor = 0; (other = entry_next_of_name(u, e, &cursor)) != NULL;) {
        if (is_wanted(other) && has_same_owner(other, e)) {
            break;
        }
    }
    return other;
}

/* The former owner of a name goes first, or the new one would find it taken. */
static bool waits_for(
    const struct updater *u, const struct update_entry *e, const struct update_entry *other)
{
    if (!is_at_name(other) || other->row.is_wanted == e->row.is_wanted) {
        return false;
    }
    if (e->row.is_wanted) {
        return heir_of(u, other) == NULL;
    }
    /* A machine with a new address gets that first, so that its name is never gone. */
    return has_same_owner(other, e) && !other->has_failed;
}

bool step_must_wait(const struct updater *u, const struct update_entry *e)
{
    const struct update_entry *other = NULL;
    uint32_t cursor = 0;

    if (step_is_reverse(e)) {
        while ((other = entry_next_of_address(u, e, &cursor)) != NULL) {
            if (other->is_under_way && step_is_reverse(other)) {
                return true;
            }
        }
        return false;
    }
    while ((other = entry_next_of_name(u, e, &cursor)) != NULL) {
        if ((other->is_under_way && !step_is_reverse(other)) || waits_for(u, e, other)) {
            return true;
        }
    }
    return false;
}

/* Keeps a removal from taking what a wanted row of the same name has, too. */
bool step_is_needless(const struct updater *u, const struct update_entry *e)
{
    const struct update_entry *other = NULL;

    if (e->step == UPDATE_REMOVE_DHCID) {
        return heir_of(u, e) != NULL;
    }
    for (uint32_t cursor = 0;
         !e->row.is_wanted && (other = entry_next_of_name(u, e, &cursor)) != NULL;) {
        if (is_wanted(other) && ip_equal(other->row.address, e->row.address) &&
            (step_is_reverse(e) || has_same_owner(other, e))) {
            return true;
        }
    }
    return false;
}

void step_message(const struct updater *u, const struct update_entry *e, struct update_message *m)
{
    const struct update_row *row = &e->row;
    const struct update_entry *other = NULL;

    *m = (struct update_message){
        .form = e->step,
        .zone = (step_is_reverse(e) ? e->reverse : e->forward)->apex,
        .n_addresses = 1,
        .addresses = { row->address },
        .ttl = row->ttl,
    };
    (void)dns_name_make(
        bytes_of(row->label, row->n_label), dns_name_bytes(&row->target->zone), &m->name);
    if (step_is_reverse(e)) {
        m->target = m->name;
        update_reverse_name(row->address, &m->name);
        return;
    }
    memcpy(m->dhcid, row->dhcids[e->uses_twin], DHCID_SIZE);
    memcpy(m->mark, e->mark, sizeof m->mark);
    for (uint32_t cursor = 0; (other = entry_next_of_name(u, e, &cursor)) != NULL;) {
        if (is_wanted(other) && has_same_owner(other, e) &&
            other->row.address.n == row->address.n && m->n_addresses < NAME_ADDRESSES_MAX) {
            m->addresses[m->n_addresses++] = other->row.address;
        }
    }
}

/* --- answers --- */

/* Begins again, because the name has changed between two steps. */
static enum step_result next_round(struct update_entry *e)
{
    return ++e->n_rounds > ROUNDS_MAX ? STEP_FAILED : write_anew(e);
}

static bool tries_twin(struct update_entry *e)
{
    bool tries = e->row.has_twin && !e->uses_twin;

    e->uses_twin = tries;
    return tries;
}

static bool is_as_wanted(const struct update_entry *e, const struct update_answer *a)
{
    if (e->step == UPDATE_ASK_DHCID) {
        return a->has_dhcid &&
               (memcmp(a->dhcid, e->row.dhcids[0], DHCID_SIZE) == 0 ||
                (e->row.has_twin && memcmp(a->dhcid, e->row.dhcids[1], DHCID_SIZE) == 0));
    }
    return a->has_record && (e->row.target->ttl == 0 || a->ttl == e->row.ttl);
}

static enum step_result after_question(struct update_entry *e, const struct update_answer *a)
{
    /* Some servers refuse the question if the name is an alias for one outside their zones. */
    bool is_alias = e->step == UPDATE_ASK_TXT && a->word == UPDATE_REFUSED;

    if (a->word != UPDATE_NOERROR && a->word != UPDATE_NXDOMAIN && !is_alias) {
        return STEP_FAILED;
    }
    if (e->step == UPDATE_ASK_TXT) {
        memcpy(e->mark, a->mark, sizeof e->mark);
        return go_to(e, UPDATE_ADOPT);
    }
    if (e->step == UPDATE_ASK_PTR) {
        return is_as_wanted(e, a) ? STEP_ALL_IS_DONE : go_to(e, UPDATE_PUT_PTR);
    }
    if (!is_as_wanted(e, a)) {
        return write_anew(e);
    }
    return e->step == UPDATE_ASK_ADDRESS ? go_to(e, UPDATE_ASK_DHCID) : STEP_NAME_IS_DONE;
}

static enum step_result after_adoption(struct update_entry *e, const struct update_answer *a)
{
    if (a->word == UPDATE_REFUSED && e->mark[0] != '\0') {
        e->mark[0] = '\0'; /* the key may have no right to TXT records */
        return STEP_GOES_ON;
    }
    return update_word_is_result(a->word) ? STEP_IS_TAKEN : STEP_FAILED;
}

static enum step_result after_writing(struct update_entry *e, const struct update_answer *a)
{
    if (a->word == UPDATE_NOERROR) {
        return STEP_NAME_IS_DONE;
    }
    if (e->step == UPDATE_ADOPT) {
        return after_adoption(e, a);
    }
    if (e->step == UPDATE_NEW) {
        return a->word == UPDATE_YXDOMAIN ? go_to(e, UPDATE_EXCHANGE) : STEP_FAILED;
    }
    if (a->word == UPDATE_NXRRSET) {
        return tries_twin(e) ? STEP_GOES_ON : go_to(e, UPDATE_ASK_TXT);
    }
    return a->word == UPDATE_NXDOMAIN ? next_round(e) : STEP_FAILED;
}

static enum step_result after_removing(struct update_entry *e, const struct update_answer *a)
{
    bool is_not_ours = a->word == UPDATE_NXRRSET || a->word == UPDATE_NXDOMAIN;

    if (e->step == UPDATE_REMOVE_DHCID) {
        return is_not_ours || a->word == UPDATE_NOERROR || a->word == UPDATE_YXRRSET
                   ? STEP_NAME_IS_DONE
                   : STEP_FAILED;
    }
    if (is_not_ours) {
        return tries_twin(e) ? STEP_GOES_ON : STEP_NAME_IS_DONE;
    }
    return a->word == UPDATE_NOERROR ? go_to(e, UPDATE_REMOVE_DHCID) : STEP_FAILED;
}

enum step_result step_answer(struct update_entry *e, const struct update_answer *a)
{
    if (update_is_question(e->step)) {
        return after_question(e, a);
    }
    if (step_is_reverse(e)) {
        return a->word == UPDATE_NOERROR ? STEP_ALL_IS_DONE : STEP_FAILED;
    }
    return e->row.is_wanted ? after_writing(e, a) : after_removing(e, a);
}
