#ifndef STORAGE_STATE_DIGEST_H
#define STORAGE_STATE_DIGEST_H

#include "base/hash.h"
#include "storage/db/event_store.h"
#include "storage/lease/lease.h"

/*
 * Digest - the members of the state's digest, and our digest at recent entries; for storage/ alone
 *
 * Under the digest is every row that decides what a later command does. Each member begins with a
 * letter for its kind. Not under it are this node's id in `meta`, the tables of the views, which
 * follow from the settings, and the rows of ended tenancies. No command reads ended tenancies, so
 * a difference there cannot grow, and a start would have to read many more of them than of all
 * others.
 */
enum digest_change { DIGEST_ADD, DIGEST_SUBTRACT };

void digest_lease(struct digest *d, enum digest_change change, const struct lease *l);

/* The settings in force; their two long texts by their hashes alone. */
struct digest_setting {
    uint64_t version, applied_index; /* version 0: none yet, and no member */
    struct instant applied_at;
    struct digest document, source;
};

void digest_setting(struct digest *d, enum digest_change change, const struct digest_setting *s);

/*
 * A version of the settings, also the one in force; by the hashes of its texts. Below the level of
 * FEATURE_WHOLE_PAST, one without an author and a comment is no member: a cluster began with such.
 */
struct digest_version {
    uint64_t version, applied_index; /* version 0: no member */
    struct instant applied_at;
    struct digest source, comment, author;
    bool is_whole; /* a member whatever it lacks */
    bool has_file; /* else the next two are left out, as before FEATURE_SETTINGS_FILE */
    struct digest file;
    uint64_t undone_since;
};

void digest_version(struct digest *d, enum digest_change change, const struct digest_version *v);

/*
 * The numbers of the events that are kept, and how far the hooks are; no member while all are 0.
 * `told` is what each event has said, with its number, since hooks count by it: from
 * FEATURE_EVENTS_TOLD on, without the events of before.
 */
struct digest_events {
    uint64_t first, last;
    uint64_t hooks[HOOKS_MAX];
    struct digest told;
};

/* Adds an event to @told. */
void digest_tell(struct digest *told, const struct event_row *row);

void digest_events(struct digest *d, enum digest_change change, const struct digest_events *e);
void digest_cluster_id(struct digest *d, enum digest_change change, uint64_t cluster_id);

/* Digest ring - our digest after each of the last entries. Starts out zeroed. */
enum { DIGEST_RING = 1024 };

struct digest_ring {
    struct {
        uint64_t index;
        struct digest digest;
    } at[DIGEST_RING];

    unsigned next;
};

void digest_ring_put(struct digest_ring *r, uint64_t index, struct digest digest);
bool digest_ring_find(const struct digest_ring *r, uint64_t index, struct digest *ret_digest);

#endif
