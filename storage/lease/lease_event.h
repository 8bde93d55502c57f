#ifndef STORAGE_LEASE_LEASE_EVENT_H
#define STORAGE_LEASE_LEASE_EVENT_H

#include "storage/lease/transition.h"

/*
 * Lease event - what operators and hooks are told when a lease changes
 *
 * Pure: it follows from the row before, the row after and the command alone, so every node tells
 * the same events in the same order.
 */
enum lease_event_kind {
    LEASE_EVENT_BOUND = 1, /* a client has the address from now on */
    LEASE_EVENT_RENEWED,
    LEASE_EVENT_RELEASED,
    LEASE_EVENT_EXPIRED,  /* also when the address went to another client after the hold */
    LEASE_EVENT_DECLINED, /* its client, or one that was offered it, found it in use */
    LEASE_EVENT_MOVED,    /* its client took another address of the network */
    LEASE_EVENT_REVOKED,  /* by an operator, and the hold has ended */
    LEASE_EVENT_CONFLICT, /* somebody without a lease uses it: it is in quarantine */
};

/* Returns "bound", "renewed", ...; never NULL. */
const char *lease_event_name(enum lease_event_kind kind);

/* Returns what is told when a tenancy ends with @end, which is not GOES_ON. */
enum lease_event_kind lease_event_of_end(enum tenancy_end end);

enum { LEASE_EVENTS_MAX = 2 };

struct lease_events {
    unsigned n;

    struct {
        enum lease_event_kind kind;
        const struct lease *row; /* @old or @new */
    } at[LEASE_EVENTS_MAX];
};

/*
 * Returns the events of @command, which made @new of @old (NULL: there was no row) and ended the
 * tenancy of @old with @end. Lends both rows.
 */
struct lease_events lease_events_of(
    enum command_kind command,
    enum tenancy_end end,
    const struct lease *old,
    const struct lease *new);

#endif
