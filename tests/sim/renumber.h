#ifndef SIM_RENUMBER_H
#define SIM_RENUMBER_H

#include "proto/settings.h"
#include "sim/world.h"
#include "storage/store.h"

/*
 * The option --renumber: what --ipv6 has in 2001:db8::/32 lies in a named prefix instead.
 *
 * A simulated provider gives that one of three values, so that they often return. It also
 * refreshes, shortens and withdraws them, lets them run out, and sends wrong ones. With an odd
 * seed, a node without quorum hears its value repeated, whatever the others store. Without the
 * option this module does nothing, and draws no random numbers.
 */
void renumber_switch_on(void); /* for all seeds */
bool renumber_is_on(void);

void renumber_begin(struct world *w);
void renumber_end(void); /* the prefix gets a value that lasts */
void renumber_report(void);

/* Declares the prefix in @settings, and sometimes retires @pool, if the feature level of @s allows
 * it. Call it before renumber_written(). */
void renumber_add_to(struct settings *settings, struct delegation *pool, const struct store *s);

/* Returns the upper 64 bits @high of an address as those settings have them. */
uint64_t renumber_written(uint64_t high);

/* Return whether @p lies in one of the values; and its counterpart in 2001:db8::/32, or @p. */
bool renumber_affects(struct prefix6 p);
struct prefix6 renumber_original(struct prefix6 p);

/* Notes the values in @s, the first store to have applied an entry. Returns true if
 * one has new lifetimes. */
bool renumber_note(const struct store *s);

/* Returns true if a node may refuse @p at @now, because its value is not preferred for long. */
bool renumber_excuses(struct prefix6 p, struct instant now);

/* Returns the lifetimes that the router has repeated to the node @number while that was alone. */
const struct prefix_table *renumber_reported(unsigned number);

/* Fails if a lease of @p until @end outlasts every lifetime that its value was given. */
void renumber_check_lease(struct prefix6 p, struct instant end);

#endif
