#ifndef BASE_WRITE_OUT_H
#define BASE_WRITE_OUT_H

#include <stdbool.h>
#include <stdint.h>

/*
 * Write out - gives the disk much data in pieces, so that the log's writes get in between
 *
 * Each flush of the log waits for all that the disk was given before it, and a client waits for
 * the flush. For threads beside the loop: all of this blocks.
 */

/* Returns the octets of the next piece. */
unsigned write_out_piece(void);

/* Makes the pieces of all threads larger, or small again: while clients stand in line, each flush
 * takes time of the processor that they lack. It does not block. */
void write_out_hurry(bool is_on);
bool write_out_is_in_a_hurry(void);

/* Writes what is dirty in the file @fd from @from on; an fsync() must follow. Returns 0, or the
 * errno of the disk, which that fsync() does not report again. */
int write_out(int fd, int64_t from);

/* Leaves the disk to others for as long as a piece has taken, which began at monotonic_us(). */
void write_out_pause(int64_t began_us);

#endif
