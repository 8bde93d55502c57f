#ifndef REPLICATION_RAFT_DISK_H
#define REPLICATION_RAFT_DISK_H

#include <raft.h>
#include <stddef.h>

#include "replication/loaded_log.h"

/*
 * The production struct raft_io: raft_uv's log, snapshots and timer, with our own networking.
 *
 * raft_uv keeps its disk part, and gets a dummy transport. io.send calls raft_disk_options.send;
 * incoming messages go to raft_disk_receive(), which passes them to libraft's receive callback.
 */
struct uv_loop_s;
struct raft_disk;

enum raft_disk_outcome {
    RAFT_DISK_NOT_WRITABLE = 1, /* the directory cannot be created or written; logged */
    RAFT_DISK_DAMAGED = 2,      /* the log is corrupt, or has no metadata; logged */
};

struct raft_disk_options {
    struct uv_loop_s *loop;
    const char *dir; /* created if missing; its parent must exist */
    size_t segment;  /* bytes of the smallest segment file; 0: the budget without leases */
    void *data;      /* for the callbacks; @send must behave as mesh_send_raft() does */
    int (*send)(
        void *data,
        struct raft_io_send *request,
        const struct raft_message *message,
        raft_io_send_cb sent);
    void (*ticked)(void *data); /* follows each tick of libraft; may be nullptr */
    /* Reports what a start has loaded. All entries were read without an error, but some may be
     * missing. May be nullptr. */
    void (*loaded)(void *data, const struct loaded_log *log);
    /* Ends the process, after a line in the log. May be nullptr if the log is never truncated. */
    [[gnu::noreturn]] void (*fatal)(void *data, const char *reason);
};

/* Checks the directory, and opens it. Returns 0, ERR_NOMEM, ERR_IO (logged), or a
 * raft_disk_outcome. */
[[nodiscard]] int raft_disk_new(
    struct raft_disk **ret_disk, const struct raft_disk_options *options);
/* Frees @d. Call it only if @d was never started, or after libraft has closed it. */
struct raft_disk *raft_disk_free(struct raft_disk *d);

struct raft_io *raft_disk_io(struct raft_disk *d);

/* Sets the size of segment files that are allocated from now on, at least options.segment. Two are
 * always allocated ahead, and keep their size. */
void raft_disk_set_segment_size(struct raft_disk *d, size_t size);

/* Returns true if the directory has never had a log, so the node must bootstrap or join. */
bool raft_disk_is_pristine(const struct raft_disk *d);

/* Passes @message to libraft, which takes ownership of its content. */
void raft_disk_receive(struct raft_disk *d, struct raft_message *message);

#endif
