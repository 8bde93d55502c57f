#include "storage/state/apply_event.h"

#include "base/check.h"
#include "storage/state/naming.h"
#include "storage/state/undo_record.h"

/*
 * The events of a lease are recorded in the same transaction as its change. Apply numbers them, so
 * the numbers are the same on every node, and the digest covers the numbering.
 */

bool apply_wants_event(const struct apply_context *a, enum lease_event_kind kind)
{
    return kind != LEASE_EVENT_RENEWED ||
           !network_map_settings(a->s->map)->records.without_renewals;
}

int apply_lease(const struct apply_context *a, const struct lease *old, const struct lease *new)
{
    return apply_lease_as(a, old, new, lease_binding_end(old, new, a->level));
}

int apply_lease_as(
    const struct apply_context *a,
    const struct lease *old,
    const struct lease *planned,
    enum binding_end end)
{
    struct lease row = *planned;
    const struct lease *new = &row;

    apply_lasting(a, old == nullptr ? nullptr : &old->period, &row.period);

    struct lease_events e = lease_events_of(a->c->kind, end, old, new);
    int r = 0;

    ensure(e.n <= LEASE_EVENTS_MAX);
    for (unsigned i = 0; i < e.n && r == 0; i++) { /* first, while @old is still valid */
        if (apply_wants_event(a, e.at[i].kind)) {
            r = state_put_event(
                a->s,
                &(struct event_row){
                    .at = a->now,
                    .kind = bytes_of_text(lease_event_name(e.at[i].kind)),
                    .node = a->c->origin,
                    .lease = e.at[i].row,
                });
        }
    }
    if (r != 0) {
        return r;
    }
    r = former_holds_follow4(a, old, new);
    if (r != 0) {
        return r;
    }
    r = listed_follow_lease4(a, old, new);
    if (r != 0) {
        return r;
    }
    r = state_put_lease(a->s, old, new, end, a->now);
    if (r != 0) {
        return r;
    }
    return end != BINDING_CONTINUES || new->state != LEASE_BOUND
               ? naming_end(a, ip_of4(new->address))
               : 0;
}

/* Stores a cluster event. If @author is not empty, it belongs to the audit log. */
static int record(
    const struct apply_context *a, const char *kind, const char *fields, struct bytes author)
{
    struct event_row row = {
        .at = a->now,
        .kind = bytes_of_text(kind),
        .node = a->c->origin,
        .fields = bytes_of_text(fields),
        .author = author,
    };

    if (author.n > 0 && a->undo != nullptr) {
        row.change = a->undo->change;
        row.is_further = a->undo->has_event;
        a->undo->has_event = true;
    }
    deferral_note_change(&a->s->deferral); /* a renewal may cause an event too */
    return state_put_event(a->s, &row);
}

int apply_record_event(const struct apply_context *a, const char *kind, const char *fields)
{
    return record(a, kind, fields, bytes_of(nullptr, 0));
}

int apply_record_change(const struct apply_context *a, const char *kind, const char *fields)
{
    return record(a, kind, fields, a->c->author);
}

/* Stores an event that a node has reported, unless it is a duplicate: several nodes may report the
 * same event, or one may retry after a leader change. A person can do the same thing twice, so an
 * event with an author is always kept. */
int apply_put_event(const struct apply_context *a, struct result *result)
{
    const struct put_event_command *c = &a->c->put_event;
    bool has_time = c->raised_at.ms != 0 && instant_before(c->raised_at, a->now);
    const struct event_row row = {
        .at = has_time ? c->raised_at : a->now,
        .kind = c->kind,
        .node = a->c->origin,
        .fields = c->fields,
        .author = a->c->author,
    };
    bool is_known = false;
    int r = row.author.n > 0 ? 0 : event_store_knows(a->s->db, &row, &is_known);

    result->outcome = is_known ? OUTCOME_REPEATED : OUTCOME_DONE;
    return r != 0 || is_known ? r : state_put_event(a->s, &row);
}

int apply_prune(const struct apply_context *a, struct result *result)
{
    result->outcome = OUTCOME_DONE;
    return state_prune(a->s, &a->c->prune);
}

/* Records up to which event a hook has been delivered. That position never goes backwards, although
 * a deposed leader may report an older one. */
int apply_hook_progress(const struct apply_context *a, struct result *result)
{
    const struct hook_progress_command *c = &a->c->hook_progress;

    if (c->sequence <= a->s->events.hooks[c->hook - 1] || c->sequence > a->s->events.last) {
        result->outcome = OUTCOME_STALE;
        return 0;
    }
    result->outcome = OUTCOME_DONE;
    return state_put_hook(a->s, c->hook, c->sequence);
}
