#ifndef REPLICATION_RAFT_CRC_H
#define REPLICATION_RAFT_CRC_H

#include "base/bytes.h"

/*
 * Raft crc - the checksum of raft_uv's files: polynomial 04c11db7, the highest bit first
 *
 * Every node sums every entry. raft_uv does that octet by octet, so the linker gives it this one,
 * which takes eight at a time.
 */

/* Adds @b to the checksum @crc, which begins as 0. */
uint32_t raft_crc_add(uint32_t crc, struct bytes b);

#endif
