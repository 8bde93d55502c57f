#ifndef REPLICATION_RAFT_SEGMENT_H
#define REPLICATION_RAFT_SEGMENT_H

#include "base/bytes.h"

/*
 * Tells a torn write from corruption at the end of an open segment of the Raft log.
 *
 * libraft 0.15 reads an open segment as far as its checksums are right, and takes the rest for a
 * write that a crash interrupted. So after a flipped bit it drops acknowledged entries. The two
 * cases can be told apart: raft_uv fills these files with zeros before use, and a disk writes a
 * sector atomically. So a torn write leaves a sector of zeros within the batch. A batch with a
 * wrong checksum but no such sector was corrupted later. So was one that an intact batch follows:
 * that may have been acknowledged.
 */
enum raft_segment_state {
    RAFT_SEGMENT_UNUSED,  /* empty, or unreadable, which libraft reports */
    RAFT_SEGMENT_WHOLE,   /* intact up to the end of the written data */
    RAFT_SEGMENT_TORN,    /* the last write was interrupted, so never acknowledged */
    RAFT_SEGMENT_DAMAGED, /* corrupt or truncated; libraft would double free */
};

/* Returns the state of an open segment of @size bytes, which consists of @used, ending at a sector
 * boundary, and then zeros. */
enum raft_segment_state raft_segment_classify(struct bytes used, uint64_t size);

/*
 * Returns the state of the file at @path, and truncates most of its trailing zeros: libraft reads
 * an open segment whole at every start after a crash. A torn one is left as it is, because
 * its last batch may extend into the zeros.
 */
enum raft_segment_state raft_segment_inspect(const char *path);

#endif
