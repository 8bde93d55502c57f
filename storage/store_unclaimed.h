#ifndef STORAGE_STORE_UNCLAIMED_H
#define STORAGE_STORE_UNCLAIMED_H

#include "storage/store_holds.h"

/*
 * Counts what the other nodes could not give out if this node were recovered now: the addresses and
 * prefixes without an old claim (hold_old_claim()). The allocators take these first, so that many
 * new clients get nothing that an old node gives out if it starts alone.
 */

/* An iterator over the pools of a network. Set the first four members, and zero the rest. */
struct unclaimed_walk {
    const struct network *network;
    uint32_t keeper; /* this node, if the recovery lets it keep its spare addresses; else 0 */
    bool (*is_lent)(const void *data, struct ip_prefix spare);
    const void *data;
    unsigned next;

    /* The result of a step */
    struct ip first, last;
    bool is_of_prefixes;
    uint64_t n;
};

/* Returns false at the end. Skips IPv6 pools that are so large that a hash avoids every claim. */
bool store_next_unclaimed(const struct store *s, struct unclaimed_walk *w);

#endif
