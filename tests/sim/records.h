#ifndef SIM_RECORDS_H
#define SIM_RECORDS_H

#include "sim/world.h"

/*
 * Checks that a stored event has the same kind, client, fields and author under its number on every
 * node.
 *
 * It does not rely on the digest, but compares each event when a node writes it.
 */
void records_begin(const struct world *w);

/* Returns how often an event of the audit log was compared with an earlier copy. */
uint64_t records_changes(void);

#endif
