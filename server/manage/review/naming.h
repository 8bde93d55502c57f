#ifndef SERVER_REVIEW_NAMING_H
#define SERVER_REVIEW_NAMING_H

#include "storage/lease6/rules.h"
#include "storage/state/forecast.h"

/*
 * Tells which clients a change names: what happens to those is what its author means. Pure.
 *
 * It names a client if it alters what the client's reservations give, blocks the client or its
 * address, or writes its identifier into a class or takes it out. What stands for a group names
 * nobody. Nor does a reservation that only goes or moves together with its subnet.
 */
enum naming_reach {
    NAMING_MISSES,  /* its reservations and blocks stay as they are */
    NAMING_MATCHES, /* they change, but the client is not named */
    NAMING_NAMES,
};

/* Return how the change from context->before to context->map reaches the client of @l. */
enum naming_reach naming_reach4(const struct forecast_context *context, const struct lease *l);
enum naming_reach naming_reach6(const struct forecast_context *context, const struct lease6 *l);

/* Return whether it stands for a group: a prefix of MAC addresses, or a reservation without an
 * address for all clients behind a switch or relay. */
bool naming_is_group_block(const struct block_subject *subject);
bool naming_is_group_reservation(const struct reservation *r);

#endif
