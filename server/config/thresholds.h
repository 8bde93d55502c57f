#ifndef CONFIG_THRESHOLDS_H
#define CONFIG_THRESHOLDS_H

#include "proto/peer.h"
#include "proto/settings.h"

/*
 * Lets `delay-threshold` follow a server that gets another number, as a successor does and the
 * nodes of a restored cluster do. Only the numbers change in the text of the settings, so comments
 * and layout stay. An entry with a host name needs no change.
 */
struct renumbering {
    unsigned n;

    struct renumbered {
        uint32_t from, to;
    } at[MEMBERS_MAX];
};

uint32_t thresholds_new_number(const struct renumbering *r, uint32_t node);

/* Returns the numbers from 1 to @n that the members with the @old ones will have after a restore
 * on @self, which becomes number 1. Each other keeps its number if that is among them, because a
 * witness may have joined between servers. The rest fill the gaps in their order. If @self is 0,
 * for unknown, all get numbers that no node will have. */
struct renumbering thresholds_renumbering_of_restore(
    const uint32_t *old, unsigned n, uint32_t self);

/* Returns whether @r changes a threshold of @s. An entry stays as it is if its list has another one
 * with the new number, which does not change. */
bool thresholds_are_renumbered(const struct settings *s, const struct renumbering *r);

/* Returns the malloc()ed text @source of @s with the new numbers, or nullptr if that fails. */
char *thresholds_renumber(
    const struct settings *s, struct bytes source, const struct renumbering *r);

#endif
