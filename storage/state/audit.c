#include "storage/state/audit.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/err.h"
#include "base/event.h"
#include "base/ip.h"
#include "base/own.h"
#include "proto/settings_codec.h"
#include "storage/settings/network6.h"
#include "storage/state/account_state.h"
#include "storage/state/apply_event.h"
#include "storage/state/audit_fields.h"
#include "storage/state/naming.h"

struct audit_event {
    enum event_kind kind; /* EVENT_COUNT: there is nothing to record */
    struct strbuf fields;
    char buffer[AUDIT_FIELDS_MAX];
};

static void add_network(struct audit_event *e, const struct network *network)
{
    audit_add_text(
        &e->fields, "network", network == nullptr ? bytes_of(nullptr, 0) : network->name);
}

/* --- reservations and imports --- */

static void add_reservation(
    struct audit_event *e,
    const struct apply_context *a,
    const struct operator_reservation *row,
    const struct operator_reservation *former)
{
    strbuf_printf(&e->fields, " id=%016" PRIx64, row->id);
    add_network(e, operator_reservation_network(a->s->map, row));
    audit_add_reservation(&e->fields, row, former);
    if (a->level >= LEVEL_OF_AUDITED_FILES) {
        audit_add_text(&e->fields, "file", a->c->import_file);
    }
}

static int describe_put_reservation(struct audit_event *e, const struct apply_context *a)
{
    const struct put_reservation_command *c = &a->c->put_reservation;
    const struct operator_reservation *former =
        reservation_table_find(operator_reservations(a->s->map), c->id);
    struct operator_reservation row = { .id = c->id, .subnet_id = c->subnet_id };
    struct arena arena;

    arena_init(&arena);

    int r = reservation_decode(c->reservation, &arena, &row.value);

    if (r == 0) {
        e->kind = former == nullptr ? EVENT_RESERVED : EVENT_RESERVATION_CHANGED;
        add_reservation(e, a, &row, former);
    }
    arena_deinit(&arena);
    return r < 0 ? r : 0; /* a malformed one is refused when it is applied */
}

static void describe_delete_reservation(struct audit_event *e, const struct apply_context *a)
{
    const struct operator_reservation *row =
        reservation_table_find(operator_reservations(a->s->map), a->c->delete_reservation.id);

    if (row != nullptr) {
        e->kind = EVENT_RESERVATION_REMOVED;
        add_reservation(e, a, row, nullptr);
    }
}

/* Describes an import of leases or reservations, by its file and the number of its rows. */
static void describe_import(struct audit_event *e, const struct command *c)
{
    bool is_lease = c->kind == COMMAND_IMPORT_LEASE || c->kind == COMMAND_IMPORT_LEASE6;
    unsigned n = c->n_imported;

    if (c->kind == COMMAND_ADD_RESERVATIONS) {
        struct bytes rest = c->add_reservations.rows;
        struct added_reservation row;

        for (n = 0; added_reservation_next(&rest, &row);) {
            n++;
        }
    }
    e->kind = is_lease ? EVENT_LEASES_IMPORTED : EVENT_RESERVATIONS_IMPORTED;
    strbuf_printf(&e->fields, " count=%u", n == 0 ? 1 : n);
    audit_add_text(&e->fields, "file", c->import_file);
}

/* --- blocks and labels --- */

/* Appends the client or address that a block or label is for. */
static void add_subject(struct audit_event *e, const struct block_subject *s)
{
    if (s->kind == BLOCK_ADDRESS || s->kind == BLOCK_ADDRESS6) {
        strbuf_printf(&e->fields, " address=%s", IP_TEXT(ip_of_bytes(s->value)));
    } else if (s->kind == BLOCK_HW_ADDRESS) {
        audit_add_hex(&e->fields, "hardware", s->value, ':');
    } else {
        audit_add_hex(
            &e->fields,
            block_kind_name(s->kind),
            s->value,
            s->kind == BLOCK_HW_PREFIX ? ':' : '\0');
    }
}

static void describe_block(struct audit_event *e, const struct apply_context *a)
{
    const struct block_command *c = &a->c->block;
    const struct block *former = block_table_find(network_map_blocks(a->s->map), &c->subject);

    e->kind = EVENT_BLOCKED;
    add_subject(e, &c->subject);
    audit_add_text(&e->fields, "comment", c->comment);
    if (former != nullptr && !bytes_equal(former->comment, c->comment)) {
        audit_add_text(&e->fields, "former-comment", former->comment);
    }
}

static void describe_unblock(struct audit_event *e, const struct apply_context *a)
{
    const struct block *b = block_table_find(network_map_blocks(a->s->map), &a->c->unblock.subject);

    if (b != nullptr) {
        e->kind = EVENT_UNBLOCKED;
        add_subject(e, &b->subject);
        audit_add_text(&e->fields, "comment", b->comment);
    }
}

static void describe_label(struct audit_event *e, const struct apply_context *a)
{
    const struct label_command *c = &a->c->label;
    const struct block *label = block_table_find(a->s->labels, &c->subject);
    const struct bytes former = label == nullptr ? bytes_of(nullptr, 0) : label->comment;

    e->kind = c->text.n == 0 ? EVENT_LABEL_REMOVED : EVENT_LABELLED;
    add_subject(e, &c->subject);
    audit_add_text(&e->fields, "label", c->text.n == 0 ? former : c->text);
    if (c->text.n > 0 && !bytes_equal(former, c->text)) {
        audit_add_text(&e->fields, "former-label", former);
    }
}

/* --- leases and DNS names --- */

/* Sets the kind of event for the revocation @how, and appends when @t would have expired. */
static void add_revocation(
    struct audit_event *e, const struct store *s, enum revocation how, const struct lease_period *t)
{
    bool is_quarantine = how == REVOCATION_END_QUARANTINE;
    char text[INSTANT_TEXT_MAX];

    e->kind = how == REVOCATION_RELEASE ? EVENT_LEASE_RELEASED : EVENT_LEASE_REVOKED;
    e->kind = is_quarantine ? EVENT_QUARANTINE_ENDED : e->kind;
    strbuf_printf(
        &e->fields,
        " expires=%s%s",
        instant_format(wall_of(&s->wall, is_quarantine ? t->held_until : t->expires_at), text),
        how == REVOCATION_AT_ONCE ? " force=yes" : "");
}

/* Returns whether the event names the client in the row with the period @t. It does not for a spare
 * address, which only remembers a client and is not its lease. */
static bool names_client(const struct apply_context *a, const struct lease_period *t)
{
    return a->level < LEVEL_OF_SPARES_REMEMBER || !lease_period_is_spare(t);
}

static void describe_revoke(struct audit_event *e, const struct apply_context *a)
{
    const struct revoke_lease_command *c = &a->c->revoke_lease;
    const struct network *network = nullptr;
    struct lease l;

    if (lease_table_find(a->s->leases, c->address, &l)) {
        (void)network_map_subnet_of(a->s->map, l.address, &network);
        add_network(e, network);
        strbuf_printf(&e->fields, " address=%s", IP4_TEXT(l.address));
        if (names_client(a, &l.period)) {
            audit_add_hex(&e->fields, "hardware", l.hw_address, ':');
            audit_add_hex(&e->fields, "client-id", l.client_key, '\0');
        }
        audit_add_text(&e->fields, "hostname", l.hostname);
        add_revocation(e, a->s, c->how, &l.period);
    }
}

static void describe_revoke6(struct audit_event *e, const struct apply_context *a)
{
    const struct revoke_lease6_command *c = &a->c->revoke_lease6;
    char text[PREFIX6_TEXT_MAX];
    struct lease6 l;

    if (lease6_table_find(a->s->v6.leases, c->prefix, &l)) {
        audit_add_text(&e->fields, "network", l.network);
        strbuf_printf(&e->fields, " address=%s", prefix6_format_short(l.prefix, text));
        if (names_client(a, &l.period)) {
            audit_add_hex(&e->fields, "hardware", l.client.hw_address, ':');
            audit_add_hex(&e->fields, "duid", l.client.duid, '\0');
        }
        audit_add_text(&e->fields, "hostname", l.hostname);
        add_revocation(e, a->s, c->how, &l.period);
    }
}

static void describe_take_name(struct audit_event *e, const struct apply_context *a)
{
    const struct take_name_command *c = &a->c->take_name;
    const struct ip address = ip_of_bytes(c->address);
    uint8_t buffer[NAME_LABEL_MAX];

    if (address.n > 0) {
        const struct packed_label former = naming_label(a->s, address);

        e->kind = EVENT_NAME_ASSIGNED;
        strbuf_printf(&e->fields, " address=%s", IP_TEXT(address));
        audit_add_text(&e->fields, "name", c->label);
        audit_add_text(&e->fields, "former-name", label_unpack(&former, buffer));
    }
}

static void describe_names_done(struct audit_event *e, const struct apply_context *a)
{
    if (a->c->names_done.compare) {
        e->kind = EVENT_NAMES_SYNCED;
    }
}

/* --- nodes and tokens --- */

static const char *role_of_node(const struct node_row *row)
{
    return row->role == STORE_STANDBY ? "stand-by" : "voter";
}

static void describe_change_node(struct audit_event *e, const struct apply_context *a)
{
    const struct change_node_command *c = &a->c->change_node;
    const struct node_row *row = state_node(a->s, c->node);

    strbuf_printf(&e->fields, " peer=%u", c->node);
    if (c->address.n > 0) {
        const char *role = c->change == NODE_CHANGE_ADD_STANDBY ? "stand-by" : "voter";

        e->kind = EVENT_NODE_ADDED;
        audit_add_text(&e->fields, "endpoint", c->address);
        strbuf_printf(&e->fields, " role=%s", role);
        if (row != nullptr) {
            strbuf_printf(&e->fields, " former-role=%s", role_of_node(row));
        }
    } else if (c->change == NODE_CHANGE_REMOVE) {
        e->kind = EVENT_NODE_REMOVED;
        if (row != nullptr) {
            const struct node_address *at =
                row->role == STORE_FIRST ? &row->address : &row->member_address;

            audit_add_text(&e->fields, "endpoint", node_address(at));
            strbuf_printf(&e->fields, " role=%s", role_of_node(row));
        }
    } else if (c->change == NODE_CHANGE_DRAIN || c->change == NODE_CHANGE_RESUME) {
        e->kind = c->change == NODE_CHANGE_DRAIN ? EVENT_NODE_DRAINED : EVENT_NODE_RESUMED;
    } else {
        e->kind = EVENT_NODE_READMITTED;
    }
}

static void describe_set_run(struct audit_event *e, const struct apply_context *a)
{
    e->kind = EVENT_NODE_DECLARED_OFF;
    strbuf_printf(&e->fields, " peer=%u", a->c->set_run.node);
}

/* Appends the name, role and expiry of an API token. Its hash is secret, and must not appear in the
 * event. */
static void add_token(struct audit_event *e, struct bytes name, uint8_t role, struct instant end)
{
    static const char *const roles[CLUSTER_TOKEN_ROLES] = {
        "read", "operate", "admin", "prefix", "metrics"
    };
    char text[INSTANT_TEXT_MAX];

    strbuf_printf(&e->fields, " token=%.*s role=%s", BYTES_ARG(name), roles[role - 1]);
    if (end.ms != 0) {
        strbuf_printf(&e->fields, " expires=%s", instant_format(end, text));
    }
}

static void describe_add_token(struct audit_event *e, const struct apply_context *a)
{
    const struct add_token_command *c = &a->c->add_token;

    e->kind = EVENT_TOKEN_ADDED;
    add_token(e, c->name, c->role, c->expires_at);
    audit_add_text(&e->fields, "networks", c->networks);
}

static void describe_remove_token(struct audit_event *e, const struct apply_context *a)
{
    const struct cluster_token *t = state_token(a->s, a->c->remove_token.name);

    if (t != nullptr) {
        e->kind = EVENT_TOKEN_REMOVED;
        add_token(e, bytes_of_text(t->name), t->role, t->expires_at);
        audit_add_text(&e->fields, "networks", bytes_of_text(t->networks));
    }
}

static void describe_account(struct audit_event *e, const struct apply_context *a)
{
    e->kind = state_describe_account(a->s, &a->c->change_secrets.items[0], &e->fields);
}

/* --- all commands --- */

/* The function that describes each kind of command. PutSettings, RaiseLevel, PutIdentity and
 * PutEvent are missing, because they record their events at every feature level. */
static const struct {
    enum command_kind kind;
    void (*describe)(struct audit_event *e, const struct apply_context *a);
} describers[] = {
    { COMMAND_DELETE_RESERVATION, describe_delete_reservation },
    { COMMAND_BLOCK,              describe_block              },
    { COMMAND_UNBLOCK,            describe_unblock            },
    { COMMAND_LABEL,              describe_label              },
    { COMMAND_REVOKE_LEASE,       describe_revoke             },
    { COMMAND_REVOKE_LEASE6,      describe_revoke6            },
    { COMMAND_TAKE_NAME,          describe_take_name          },
    { COMMAND_NAMES_DONE,         describe_names_done         },
    { COMMAND_CHANGE_NODE,        describe_change_node        },
    { COMMAND_SET_RUN,            describe_set_run            },
    { COMMAND_ADD_TOKEN,          describe_add_token          },
    { COMMAND_REMOVE_TOKEN,       describe_remove_token       },
    { COMMAND_CHANGE_SECRETS,     describe_account            },
};

/* Sets the kind and the fields of @e for the command of @a. Returns 0 or ERR_NOMEM. */
static int describe(struct audit_event *e, const struct apply_context *a)
{
    const struct command *c = a->c;

    if (c->n_imported > 0 || c->kind == COMMAND_ADD_RESERVATIONS ||
        c->kind == COMMAND_IMPORT_LEASE || c->kind == COMMAND_IMPORT_LEASE6) {
        describe_import(e, c);
        return 0;
    }
    for (unsigned i = 0; i < ARRAY_LENGTH(describers); i++) {
        if (describers[i].kind == c->kind) {
            describers[i].describe(e, a);
        }
    }
    return c->kind == COMMAND_PUT_RESERVATION ? describe_put_reservation(e, a) : 0;
}

/* Returns an event that has only its author, or nullptr when out of memory. */
static struct audit_event *begin_event(const struct apply_context *a)
{
    struct audit_event *e = malloc(sizeof *e);

    if (e != nullptr) {
        e->kind = EVENT_COUNT;
        e->fields = strbuf_of(e->buffer, sizeof e->buffer);
        audit_add_text(&e->fields, "author", a->c->author);
    }
    return e;
}

int audit_event_new(struct audit_event **ret_event, const struct apply_context *a)
{
    struct audit_event *e = begin_event(a);
    int r = e == nullptr ? ERR_NOMEM : describe(e, a);

    *ret_event = r == 0 ? e : audit_event_free(e);
    return r;
}

struct audit_event *audit_event_free(struct audit_event *e)
{
    free(e);
    return nullptr;
}

int audit_event_record(
    const struct audit_event *e, const struct apply_context *a, enum outcome outcome)
{
    /* The other commands of an import may be accepted although its first is refused. */
    bool is_whole = a->c->kind == COMMAND_PUT_RESERVATIONS || a->c->kind == COMMAND_PUT_SETTINGS;
    bool has_changed = outcome == OUTCOME_DONE || (a->c->n_imported > 1 && !is_whole);

    return e->kind == EVENT_COUNT || !has_changed
               ? 0
               : apply_record_change(a, event_name(e->kind), e->buffer + 1); /* after the space */
}

int audit_record_reservation(
    const struct apply_context *a,
    const struct operator_reservation *row,
    const struct operator_reservation *former)
{
    if (a->c->author.n == 0 || (former == nullptr && (row == nullptr || a->c->n_imported > 0))) {
        return 0;
    }

    struct audit_event *e = begin_event(a);

    if (e == nullptr) {
        return ERR_NOMEM;
    }
    e->kind = row == nullptr      ? EVENT_RESERVATION_REMOVED
              : former == nullptr ? EVENT_RESERVED
                                  : EVENT_RESERVATION_CHANGED;
    add_reservation(e, a, row == nullptr ? former : row, row == nullptr ? nullptr : former);

    int r = audit_event_record(e, a, OUTCOME_DONE);

    (void)audit_event_free(e);
    return r;
}
