#include "server/manage/admin/acts/act.h"
#include "server/manage/admin/common/change.h"
#include "server/manage/admin/common/shown_name.h"
#include "server/manage/admin/leases/list.h"
#include "server/manage/admin/leases/one_lease.h"
#include "server/manage/admin/machines/machines.h"

/* Releases or revokes the leases of a selection, or those of a selection of clients. */

struct input {
    struct lease_ending ending;
    struct act_row *rows; /* the address and key for each item of the call */
    bool is_trial;
};

/* On the loop thread. Leaves out an address that its client has lost since it was selected. */
static bool prepare(struct call *call, const struct admin_sources *sources)
{
    const struct input *in = call->input;
    bool has_any = false;

    for (unsigned i = 0; i < call->n_items; i++) {
        struct call_item *item = &call->items[i];
        const struct act_row *row = &in->rows[i];
        struct one_lease one;

        item->is_wanted =
            one_lease_find_row(sources->store, &row->address, &one) &&
            bytes_equal(one.lease.client_key, row->key) &&
            one_lease_end(call, sources, &row->address, in->ending, &item->command) == nullptr;
        has_any |= item->is_wanted;
    }
    return has_any && !in->is_trial && !call->arena.is_exhausted;
}

static struct call *call_of(const struct lease_ending *ending, const struct act_batch *batch)
{
    static const struct call_task task = { prepare, nullptr };
    struct call *call = call_new(CALL_BULK);
    struct input *in = call == nullptr ? nullptr : arena_alloc(&call->arena, sizeof *in);

    if (in == nullptr) {
        return call_free(call);
    }
    *in = (struct input){ *ending,
                          arena_array(&call->arena, batch->n, sizeof *in->rows),
                          batch->is_trial };
    for (unsigned i = 0; in->rows != nullptr && i < batch->n; i++) {
        in->rows[i].address = batch->rows[i].address;
        in->rows[i].key = arena_copy(&call->arena, batch->rows[i].key);
    }
    call->task = &task;
    call->input = in;
    call->signs_each = true;
    call->is_prompt = batch->is_prompt;
    call->n_items = batch->n;
    call->items = arena_array(&call->arena, batch->n, sizeof *call->items);
    return call->arena.is_exhausted ? call_free(call) : call;
}

static json_t *run(const struct act *act, struct act_batch *batch)
{
    struct call *call =
        handler_call(act->request, call_of(act->data, batch), CALL_WAIT_MS, act->answer);
    json_t *done = nullptr;

    if (call == nullptr || call->arena.is_exhausted) {
        (void)call_free(call);
        return nullptr;
    }

    enum outcome failure = call->has_majority ? OUTCOME_DONE : OUTCOME_OVERLOADED;

    batch->n_changed = 0;
    for (unsigned i = 0; !batch->is_trial && i < call->n_items; i++) {
        const enum outcome own = call->items[i].result.outcome;

        /* The log refuses to end a lease that has ended or has another client by now. */
        if (call->items[i].is_wanted && own != OUTCOME_UNKNOWN) {
            batch->n_changed += own == OUTCOME_DONE;
            failure = own == OUTCOME_DONE ? failure : own;
        }
    }
    if (failure == OUTCOME_DONE) {
        done = change_done_json(call, call->result.index);
    } else {
        call->result.outcome = failure;
        handler_answer_refusal(act->answer, call);
    }
    (void)call_free(call);
    return done;
}

/* Returns whether @ending would change @l. */
static bool is_hit(const struct lease_ending *ending, const struct lease *l, struct instant now)
{
    if (!lease_period_is_held(&l->period, now)) {
        return false;
    }
    if (l->state == LEASE_REVOKED) {
        return ending->is_forced;
    }
    return l->state == LEASE_BOUND || ending->is_release;
}

static void add_lease(void *data, const struct found_lease *found, struct instant now)
{
    struct act *act = data;
    const struct lease *l = &found->lease;

    const enum lease_column columns[] = {
        l->hw_address.n > 0    ? LEASE_COLUMN_HW_ADDRESS
        : found->v6 != nullptr ? LEASE_COLUMN_DUID
                               : LEASE_COLUMN_CLIENT_ID,
        LEASE_COLUMN_NETWORK,
    };

    char texts[ARRAY_LENGTH(columns)][LEASE_CELL_TEXT_MAX], address[PREFIX6_TEXT_MAX];

    if (!is_hit(act->data, l, now)) {
        return;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(columns); i++) {
        const struct lease_cell cell = lease_cell_of(columns[i], l, found->v6, found->subnet);

        texts[i][lease_cell_text(&cell, texts[i])] = '\0';
    }

    const struct bytes called = shown_name(l->hostname, l->client_hostname);
    char name[HOSTNAME_MAX + 1];

    (void)snprintf(name, sizeof name, "%.*s", BYTES_ARG(called));

    const struct act_texts shown = {
        lease_address_format(&found->address, address), texts[0], name, texts[1]
    };

    act_add(
        act,
        (struct act_row){ .address = found->address,
                          .key = l->client_key,
                          .id = (uint64_t)l->started_at.ms,
                          .shown = shown });
}

static void end_leases(
    const struct http_request *request,
    struct http_answer *answer,
    bool is_release,
    bool is_of_clients)
{
    const struct lease_ending ending = one_lease_ending(request, is_release);
    struct act act = {
        .request = request,
        .answer = answer,
        .run = run,
        .data = &ending,
        .max = ACT_LEASES_MAX,
        .spares_newer = true,
    };
    const struct machine_visitor visitor = { .lease = add_lease, .data = &act };
    struct lease_filter filter = {};

    arena_init(&act.arena);
    if (is_of_clients) {
        act_answer(&act, machines_visit(request, answer, &visitor, &act.is_narrowed));
    } else if (lease_list_read_filter(request, answer, &filter)) {
        act.is_narrowed = filter.where.n > 0 || filter.search[0] != '\0';
        act_answer(&act, lease_list_visit(request, answer, &filter, add_lease, &act));
    }
}

void api_release_leases(const struct http_request *request, struct http_answer *answer)
{
    end_leases(request, answer, true, false);
}

void api_revoke_leases(const struct http_request *request, struct http_answer *answer)
{
    end_leases(request, answer, false, false);
}

void api_release_machines(const struct http_request *request, struct http_answer *answer)
{
    end_leases(request, answer, true, true);
}

void api_revoke_machines(const struct http_request *request, struct http_answer *answer)
{
    end_leases(request, answer, false, true);
}
