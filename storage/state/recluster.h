#ifndef STORAGE_STATE_RECLUSTER_H
#define STORAGE_STATE_RECLUSTER_H

#include "proto/peer.h"
#include "storage/store.h"

/*
 * Recluster - makes a snapshot the beginning of another cluster, and tells what is in one
 *
 * Everything that clients and operators were promised stays. What belongs to the old cluster's
 * nodes goes: their data folders' numbers, who was drained, added or removed, the windows of their
 * commands. The cluster gets another id, so that no old node can join.
 *
 * The old cluster may have renewed any lease after the snapshot. So the age of the snapshot counts
 * as no outage, and each running lease is held for at least its lease time from the restore on.
 */
enum store_image_outcome {
    STORE_IMAGE_MALFORMED = 1, /* no snapshot, cut short or damaged */
};

struct store_image {
    char cluster[CLUSTER_NAME_MAX];
    uint64_t cluster_id;
    unsigned level; /* the feature level in force */
    uint64_t applied_index, term;
    struct instant shown_time; /* its cluster time, as people read it */
    struct digest digest;
};

/* Reads the whole of @image and checks it; fills in its head. Returns 0, ERR_NOMEM, ERR_NEWER, or
 * the outcome. */
int store_image_read(struct bytes image, struct store_image *ret_image);

/* What becomes of the server DUID and the address key of IPv6. */
enum recluster_identity {
    RECLUSTER_SAME_IDENTITY,
    RECLUSTER_NEW_IDENTITY, /* they go, and the first leader draws others */
};

/* Returns the id of the cluster that begins with @image: the same on all its nodes. */
uint64_t recluster_id(struct bytes image, enum recluster_identity identity);

/* Fills an empty store with @image, as a new cluster of the same name. Returns 0 or ERR_*. */
int recluster(struct store *s, struct bytes image, enum recluster_identity identity);

#endif
