#include "server/dhcp/policy/v6/register6.h"

#include "storage/lease6/registration.h"

static struct decision decided(enum verdict verdict, enum reason reason)
{
    return (struct decision){ .verdict = verdict, .reason = reason };
}

struct decision register6_refused(enum outcome outcome)
{
    if (outcome == OUTCOME_LIMITED) {
        return decided(VERDICT_INFORM_ACK, REASON_REGISTRATIONS_FULL);
    }
    if (outcome == OUTCOME_UNAVAILABLE) {
        return decided(VERDICT_SILENT, REASON_REGISTERS_OFF_LINK);
    }
    return decided(
        VERDICT_SILENT, outcome == OUTCOME_TAKEN ? REASON_REGISTERS_LEASE : REASON_STALE);
}

struct decision register6_decide(const struct decide6_facts *f)
{
    const struct register6_command *c = f->registration;
    struct registration_verdict v;

    if (f->requester->network->ipv6.registration == REGISTRATION_NO) {
        return decided(VERDICT_SILENT, REASON_NO_REGISTRATION);
    }
    if (!ip6_equal(c->address, f->requester->next_hop)) {
        return decided(VERDICT_SILENT, REASON_NOT_ITS_ADDRESS);
    }

    const enum outcome outcome = registration_check(&f->context, c, &v);

    if (outcome != OUTCOME_DONE) {
        return register6_refused(outcome);
    }
    if (f->lacks_room && !v.has_old && !v.has_oldest && c->valid.value > 0) {
        return register6_refused(OUTCOME_LIMITED);
    }
    if (f->is_alone) {
        return decided(VERDICT_INFORM_ACK, REASON_REGISTERED_ALONE);
    }
    if (v.is_the_same) {
        return decided(VERDICT_REPEAT_ACK, REASON_REPEATED);
    }
    if (c->valid.value == 0) {
        return decided(VERDICT_REGISTER, REASON_UNREGISTERED);
    }
    return decided(
        VERDICT_REGISTER, v.has_old && !v.is_own ? REASON_REGISTERED_INSTEAD : REASON_REGISTERED);
}
