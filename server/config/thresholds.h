#ifndef CONFIG_THRESHOLDS_H
#define CONFIG_THRESHOLDS_H

#include "proto/peer.h"
#include "proto/settings.h"

/*
 * Lets `delay-threshold` follow a server that gets another number, as a successor does and the
 * nodes of a restored cluster do. Only the numbers change in the text of the settings, so comments
 * and layout stay.
 */
struct renumbering {
    unsigned n;

    struct renumbered {
        uint32_t from, to;
    } at[MEMBERS_MAX];
};

/* Returns whether @r changes a threshold of @s. An entry stays as it is if its list has another one
 * with the new number, which does not change. */
bool thresholds_are_renumbered(const struct settings *s, const struct renumbering *r);

/* Returns the malloc()ed text @source of @s with the new numbers, or NULL if that fails. */
char *thresholds_renumber(
    const struct settings *s, struct bytes source, const struct renumbering *r);

#endif
