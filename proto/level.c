#include "proto/level.h"

#include "proto/command_table.h"
#include "proto/reservation_changes.h"
#include "proto/settings_table.h"

#define FEATURE(id, level, text) \
    static_assert((level) > LEVEL_FIRST && (level) <= LEVEL_HIGHEST, "the level of " #id);
#include "proto/features.def"
#undef FEATURE

unsigned feature_level(enum feature feature)
{
    static const unsigned levels[FEATURE_COUNT] = {

#define FEATURE(id, level, text) [FEATURE_##id] = (level),
#include "proto/features.def"
#undef FEATURE
    };

    return levels[feature];
}

unsigned level_highest(void)
{
    return LEVEL_HIGHEST;
}

static unsigned level_of_rows(struct bytes rows)
{
    struct added_reservation row;
    unsigned highest = 0;

    while (added_reservation_next(&rows, &row)) {
        unsigned level = wire_encoded_level(&reservation_message, row.encoded);

        highest = level > highest ? level : highest;
    }
    return highest;
}

/* Returns the level of @changes, or @highest if that is more. */
static unsigned level_of_changes(struct bytes changes, unsigned highest)
{
    struct changed_reservation change;

    while (changed_reservation_next(&changes, &change)) {
        unsigned level = wire_encoded_level(&reservation_message, change.value.encoded);

        highest = level > highest ? level : highest;
    }
    return highest;
}

static unsigned level_of_items(const struct put_reservations_command *c)
{
    unsigned highest = level_of_changes(c->changes, 0);

    for (unsigned i = 0; i < c->n_items; i++) {
        unsigned level = wire_encoded_level(&reservation_message, c->items[i].reservation);

        highest = level > highest ? level : highest;
    }
    return highest;
}

unsigned command_carried_level(const struct command *c)
{
    if (c->kind == COMMAND_PUT_RESERVATIONS) {
        return level_of_items(&c->put_reservations);
    }
    if (c->kind == COMMAND_ADD_RESERVATIONS) {
        return level_of_rows(c->add_reservations.rows);
    }
    if (c->kind == COMMAND_PUT_SETTINGS) {
        return level_of_changes(
            c->put_settings.changes,
            wire_encoded_level(&settings_message, c->put_settings.document));
    }
    return c->kind == COMMAND_PUT_RESERVATION
               ? wire_encoded_level(&reservation_message, c->put_reservation.reservation)
               : 0;
}

unsigned command_level(const struct command *c)
{
    unsigned level = wire_level(&command_bodies[c->kind].message, &c->bind);
    unsigned carried = command_carried_level(c);

    if (c->author.n > 0 && level < LEVEL_OF_AUDIT) {
        level = LEVEL_OF_AUDIT;
    }
    if (c->kind == COMMAND_ADD_TOKEN && c->add_token.role == CLUSTER_TOKEN_ROLE_PREFIX) {
        carried = LEVEL_OF_NAMED_PREFIXES;
    }
    if (c->kind == COMMAND_ADD_TOKEN && c->add_token.role == CLUSTER_TOKEN_ROLE_METRICS) {
        carried = LEVEL_OF_METRICS_ROLE;
    }
    if (c->token.n > 0 && level < LEVEL_OF_TOKEN_CHECKED) {
        level = LEVEL_OF_TOKEN_CHECKED;
    }
    if ((c->part_of != 0 || c->undoes != 0) && level < LEVEL_OF_UNDO) {
        level = LEVEL_OF_UNDO;
    }
    return carried > level ? carried : level;
}
