#ifndef SUPPORT_TOY_ZONE_H
#define SUPPORT_TOY_ZONE_H

#include "storage/store_names.h"

/*
 * Toy zone - a DNS server that takes updates as RFC 4703 has them, and what must hold of names
 *
 * People have written the name "nas" into it. All zero is an empty one.
 */
enum { TOY_RECORDS_MAX = 256, TOY_UPDATES_MAX = 16 };

struct toy_record {
    uint64_t name, identity; /* hashes */
    struct ip address;
};

struct toy_zone {
    unsigned n;
    struct toy_record at[TOY_RECORDS_MAX];
    unsigned n_updates, n_refused;
    struct distance done[TOY_UPDATES_MAX], taken[TOY_UPDATES_MAX];
};

/*
 * Takes the first @max rows that wait in @s, in the order of the log. Returns the NamesDone that
 * says so, which lends from @z; whoever loses it is like a leader that dies.
 */
struct command toy_zone_update(struct toy_zone *z, const struct store *s, unsigned max);

/* Return what is wrong, or NULL: with the zone while nothing waits; with the names of @s. */
const char *toy_zone_fault(const struct toy_zone *z, const struct store *s);
const char *names_fault(const struct store *s);

#endif
