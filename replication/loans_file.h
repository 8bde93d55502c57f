#ifndef REPLICATION_LOANS_FILE_H
#define REPLICATION_LOANS_FILE_H

#include "base/bytes.h"

/*
 * The file `loans` in the data directory: the lasting run of this node (storage/lease/run.h), and
 * the leases that it has given and the log may lack.
 *
 * It has a magic word, the incarnation, the run, the loans (server/dhcp/policy/loans.h) and a
 * checksum, and is always written as a whole. Without an intact one the run counts as crashed, so
 * removing the file is always safe.
 */
#define LOANS_FILE_NAME "loans"

struct loans_file {
    uint64_t run; /* 0: there is no file */
    struct bytes loans;
    bool is_damaged; /* there is one, but it cannot be read */
};

enum loans_write {
    LOANS_WRITTEN,
    LOANS_REMOVED, /* as requested, or because it could not be written */
    LOANS_STUCK,   /* the disk has the old file or the new one */
};

/* Reads the file, if it is of @incarnation. `loans` points into *@ret_buffer, which the caller
 * frees. */
struct loans_file loans_file_read(const char *dir, uint64_t incarnation, uint8_t **ret_buffer);

/* Replaces the file or, if the run is 0, removes it. Sets *@ret_error to 0 or an errno. May run on
 * any thread. */
enum loans_write loans_file_write(
    const char *dir, uint64_t incarnation, struct loans_file file, int *ret_error);

#endif
