#include "replication/raft/disk.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <raft/uv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "base/err.h"
#include "base/log.h"
#include "replication/peer/rpc_codec.h"
#include "replication/raft/aio.h"
#include "replication/raft/segment.h"
#include "replication/raft/vote_record.h"
#include "storage/disk_budget.h"

static_assert(
    DISK_UNIT_MIN >= PEER_APPEND_BYTES_MAX && DISK_UNIT_MIN >= SETTINGS_ENCODED_MAX,
    "the smallest segment holds the largest append");

constexpr int SETTLE_MS = 2; /* after raft_uv's last close callback */

struct raft_disk {
    struct raft_io io; /* must be first: disk_of() casts */
    struct raft_uv_transport transport;
    struct raft_disk_options options;
    bool is_pristine;
    size_t segment; /* bytes of the next segment file */
    int (*uv_start)(struct raft_io *io, unsigned ms, raft_io_tick_cb tick, raft_io_recv_cb receive);
    void (*uv_close)(struct raft_io *io, raft_io_close_cb closed);
    int (*uv_set_term)(struct raft_io *io, raft_term term);
    int (*uv_set_vote)(struct raft_io *io, raft_id node);
    int (*uv_truncate)(struct raft_io *io, raft_index index);
    typeof(((struct raft_io *)nullptr)->load) uv_load;
    char dir[PATH_MAX];
    struct vote_record record;
    raft_io_recv_cb receive; /* nullptr: not started, or closing */
    raft_io_tick_cb tick;
    raft_io_close_cb closed;
    uv_timer_t settling;
    bool is_settling;
    unsigned n_truncations; /* that raft_uv has yet to carry out */
};

/* The beginning of raft_uv's private struct, to which raft_io.impl points. */
struct uv_head {
    struct raft_io *io;
    void *loop;
    char dir[894];
    struct raft_uv_transport *transport;
    void *tracer;
    raft_id id;
    int state;
    bool is_compressing;
    bool has_failed; /* raft_uv sets it when a worker fails, but never reads it */
};

/* ---- A dummy transport */

static int dummy_init(struct raft_uv_transport *, raft_id, const char *)
{
    return 0;
}

static int dummy_listen(struct raft_uv_transport *, raft_uv_accept_cb)
{
    return 0;
}

static int dummy_connect(
    struct raft_uv_transport *, struct raft_uv_connect *, raft_id, const char *, raft_uv_connect_cb)
{
    return RAFT_NOCONNECTION;
}

static void dummy_close(struct raft_uv_transport *t, raft_uv_transport_close_cb closed)
{
    closed(t);
}

/* ---- Overrides of struct raft_io */

static struct raft_disk *disk_of(struct raft_io *io)
{
    return (struct raft_disk *)(void *)io;
}

static void disk_tick(struct raft_io *io)
{
    struct raft_disk *d = disk_of(io);

    d->tick(io);
    if (d->options.ticked != nullptr) {
        d->options.ticked(d->options.data);
    }
}

static int disk_start(
    struct raft_io *io, unsigned ms, raft_io_tick_cb tick, raft_io_recv_cb receive)
{
    struct raft_disk *d = disk_of(io);

    log_info("log-writes", "mode=%s", raft_write_mode_name());
    d->receive = receive;
    d->tick = tick;
    return d->uv_start(io, ms, disk_tick, receive);
}

/* NOLINTNEXTLINE(readability-function-size): the signature is the library's */
static int disk_load(
    struct raft_io *io,
    raft_term *term,
    raft_id *voted_for,
    struct raft_snapshot **snapshot,
    raft_index *start,
    struct raft_entry *entries[],
    size_t *n_entries)
{
    struct raft_disk *d = disk_of(io);
    const int r = d->uv_load(io, term, voted_for, snapshot, start, entries, n_entries);

    if (r == 0 && d->options.loaded != nullptr) {
        const struct raft_snapshot *s = *snapshot;
        struct loaded_log log = {
            .entries = *entries,
            .n_entries = *n_entries,
            .last = *n_entries == 0 ? 0 : *start + *n_entries - 1,
        };

        if (s != nullptr) {
            log.snapshot = bytes_of(s->bufs->base, s->bufs->len);
            log.last = log.last > s->index ? log.last : s->index;
        }
        d->options.loaded(d->options.data, &log);
    }
    return r;
}

/* Stores the term through raft_uv, and then in the vote record, before any peer learns of it.
 * disk_set_vote() does the same for the vote. */
static int disk_set_term(struct raft_io *io, raft_term term)
{
    struct raft_disk *d = disk_of(io);
    int r = d->uv_set_term(io, term);

    return r != 0 || vote_record_write(d->dir, term, 0, &d->record) == 0 ? r : RAFT_IOERR;
}

static int disk_set_vote(struct raft_io *io, raft_id node)
{
    struct raft_disk *d = disk_of(io);
    uint64_t term = d->record.sequence == 0 ? 0 : d->record.term;
    int r = d->uv_set_vote(io, node);

    if (r != 0 || term == 0) { /* no term has been recorded yet */
        return r;
    }
    return vote_record_write(d->dir, term, node, &d->record) == 0 ? 0 : RAFT_IOERR;
}

static int disk_send(
    struct raft_io *io,
    struct raft_io_send *request,
    const struct raft_message *message,
    raft_io_send_cb sent)
{
    struct raft_disk *d = disk_of(io);

    request->cb = sent;
    return d->options.send(d->options.data, request, message, sent);
}

static void on_settled_closed(uv_handle_t *handle)
{
    struct raft_disk *d = handle->data;

    d->closed(&d->io);
}

static void on_settled(uv_timer_t *timer)
{
    uv_close((uv_handle_t *)timer, on_settled_closed);
}

/* Waits for raft_uv's last close callback: it calls back again for every segment that it closes. */
static void on_uv_closed(struct raft_io *io)
{
    struct raft_disk *d = disk_of(io);

    if (!d->is_settling) {
        d->is_settling = true;
        (void)uv_timer_init(d->options.loop, &d->settling);
        d->settling.data = d;
    }
    (void)uv_timer_start(&d->settling, on_settled, SETTLE_MS, 0);
}

static void disk_close(struct raft_io *io, raft_io_close_cb closed)
{
    struct raft_disk *d = disk_of(io);

    d->receive = nullptr;
    d->closed = closed;
    d->uv_close(io, on_uv_closed);
}

void raft_disk_receive(struct raft_disk *d, struct raft_message *message)
{
    if (d->receive != nullptr) {
        d->receive(&d->io, message);
    } else {
        rpc_codec_discard(message);
    }
}

struct raft_io *raft_disk_io(struct raft_disk *d)
{
    return &d->io;
}

bool raft_disk_is_pristine(const struct raft_disk *d)
{
    return d->is_pristine;
}

/* ---- Truncations that fail */

static const char not_truncated[] =
    "the Raft log could not be truncated: a disk write failed, or memory ran out";

static int disk_truncate(struct raft_io *io, raft_index index)
{
    struct raft_disk *d = disk_of(io);
    const int r = d->uv_truncate(io, index);

    d->n_truncations += r == 0;
    return r;
}

/* Replaces libraft's function through the linker's --wrap. */
void __wrap_UvUnblock(struct uv_head *uv);
void __real_UvUnblock(struct uv_head *uv);

/*
 * Ends the process if a truncation has failed. raft_uv calls this after a truncation or a snapshot,
 * to write the entries that have waited. A truncation copies a segment, so it fails without memory
 * or space. The new entries would then be acknowledged, and the next start would find them behind
 * the old ones, with wrong indexes.
 *
 * An earlier failure counts too, because a segment that could not be closed is not truncated.
 */
void __wrap_UvUnblock(struct uv_head *uv)
{
    struct raft_disk *d = disk_of(uv->io);

    if (d->n_truncations > 0) {
        d->n_truncations--;
        if (uv->has_failed) {
            log_error("fatal", "path=%s reason=\"%s\"", d->dir, not_truncated);
            d->options.fatal(d->options.data, not_truncated);
        }
    }
    __real_UvUnblock(uv);
}

/* ---- Segments of different sizes */

void raft_disk_set_segment_size(struct raft_disk *d, size_t size)
{
    require(size >= d->options.segment);
    d->segment = size;
}

/* Replaces libraft's function through the linker's --wrap. */
int __wrap_UvPrepare(
    struct uv_head *uv, int *ret_fd, void *counter, void *request, void (*cb)(void));
int __real_UvPrepare(
    struct uv_head *uv, int *ret_fd, void *counter, void *request, void (*cb)(void));

/*
 * Gives raft_uv the wanted size for the file that it allocates, and then the real size of the file
 * that it writes. raft_uv calls this to begin a segment: it takes an allocated file, and starts to
 * allocate another. It has one size for both, by which it also decides that the segment is full. A
 * write beyond the end of a smaller file would be slow, and if torn would look like a truncated
 * file.
 */
int __wrap_UvPrepare(
    struct uv_head *uv, int *ret_fd, void *counter, void *request, void (*cb)(void))
{
    struct raft_disk *d = disk_of(uv->io);
    struct stat file;

    raft_uv_set_segment_size(&d->io, d->segment);

    int r = __real_UvPrepare(uv, ret_fd, counter, request, cb);
    bool is_allocated = r == 0 && *ret_fd >= 0 && fstat(*ret_fd, &file) == 0;

    raft_uv_set_segment_size(&d->io, is_allocated ? (size_t)file.st_size : d->options.segment);
    return r;
}

/* ---- Checking the directory */

/* What the files in the directory show, before libraft reads them. */
struct contents {
    bool has_metadata, has_log;
    /* Numbers of open segments, or 0: the first whose last write is missing or torn, the last one
     * in use, and a damaged one. */
    uint64_t unfinished, last_used, damaged;
    /* Log indexes, or 0: the first in a closed segment, the last snapshot, and the last one that
     * also has its file of metadata. */
    uint64_t first_closed, snapshot, whole_snapshot;
};

static const char open_prefix[] = "open-";

static int not_writable(const char *path)
{
    log_error(
        "data-folder",
        "path=%s reason=\"%s\" next=\"the user that runs this server must own the data directory "
        "and all files in it (chown -R)\"",
        path,
        strerror(errno));
    return RAFT_DISK_NOT_WRITABLE;
}

static bool starts_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* Checks the open segment @name for a torn write or corruption, and notes the result in @c. */
static void inspect_segment(const char *dir, const char *name, struct contents *c)
{
    char path[PATH_MAX];
    int n = snprintf(path, sizeof path, "%s/%s", dir, name);
    uint64_t number = strtoull(name + strlen(open_prefix), nullptr, 10);
    enum raft_segment_state state =
        n > 0 && n < (int)sizeof path ? raft_segment_inspect(path) : RAFT_SEGMENT_UNUSED;

    if (state != RAFT_SEGMENT_UNUSED && number > c->last_used) {
        c->last_used = number;
    }
    if ((state == RAFT_SEGMENT_UNUSED || state == RAFT_SEGMENT_TORN) &&
        (c->unfinished == 0 || number < c->unfinished)) {
        c->unfinished = number;
    }
    if (state == RAFT_SEGMENT_DAMAGED) {
        c->damaged = number;
    }
}

/* Notes in @c the log index in the @name of a closed segment or a snapshot. Segments are named
 * FIRST-LAST, and snapshots snapshot-TERM-INDEX-TIME. */
static void inspect_name(const char *dir, const char *name, struct contents *c)
{
    static const char prefix[] = "snapshot-";
    const bool is_snapshot = starts_with(name, prefix);
    const char *dash = is_snapshot ? strchr(name + strlen(prefix), '-') : nullptr;
    const uint64_t index = strtoull(dash == nullptr ? name : dash + 1, nullptr, 10);
    char path[PATH_MAX];

    if (index == 0 || strchr(name, '.') != nullptr) {
        return;
    }
    if (!is_snapshot) {
        c->first_closed = c->first_closed == 0 || index < c->first_closed ? index : c->first_closed;
        return;
    }
    c->snapshot = index > c->snapshot ? index : c->snapshot;
    if (index > c->whole_snapshot &&
        snprintf(path, sizeof path, "%s/%s.meta", dir, name) < (int)sizeof path &&
        access(path, F_OK) == 0) {
        c->whole_snapshot = index;
    }
}

/* Refuses files that we cannot access, as root may leave them when restoring a backup: libraft
 * would take them for corrupt. A complete file needs only read access. */
static int check_access(const char *dir, const char *name, bool is_complete)
{
    char path[PATH_MAX];
    int n = snprintf(path, sizeof path, "%s/%s", dir, name);
    bool is_ours = n >= (int)sizeof path || access(path, is_complete ? R_OK : R_OK | W_OK) == 0;

    return is_ours ? 0 : not_writable(path);
}

static int inspect_dir(const char *dir, struct contents *ret_contents)
{
    DIR *stream = opendir(dir);
    struct contents found = {};
    int r = 0;

    if (stream == nullptr) {
        return not_writable(dir);
    }
    for (struct dirent *e = readdir(stream); e != nullptr && r == 0; e = readdir(stream)) {
        bool is_complete =
            (e->d_name[0] >= '0' && e->d_name[0] <= '9') || starts_with(e->d_name, "snapshot-");
        bool is_open = starts_with(e->d_name, open_prefix);

        found.has_metadata = found.has_metadata || starts_with(e->d_name, "metadata");
        found.has_log = found.has_log || is_complete || is_open;
        r = check_access(dir, e->d_name, is_complete);
        if (r == 0 && is_open) {
            inspect_segment(dir, e->d_name, &found);
        } else if (is_complete) {
            inspect_name(dir, e->d_name, &found);
        }
    }
    (void)closedir(stream);
    if (found.unfinished < found.last_used && found.unfinished != 0) {
        found.damaged = found.unfinished; /* a segment is used only after the previous is full */
    }
    *ret_contents = found;
    return r;
}

/* Repairs raft_uv's metadata from the vote record, if they are behind it. */
static int repair_metadata(struct raft_disk *d, struct contents *contents)
{
    bool is_repaired = false;
    int r = vote_record_read(d->dir, &d->record);

    if (r == 0 && d->record.sequence > 0 && (contents->has_log || contents->has_metadata)) {
        r = vote_record_repair(d->dir, &d->record, &is_repaired);
        contents->has_metadata = contents->has_metadata || is_repaired;
    }
    return r;
}

/* Creates the directory if it is missing, looks for damage that libraft would mishandle, and
 * repairs the term and vote. Returns 0, ERR_IO or a raft_disk_outcome. */
static int prepare_dir(struct raft_disk *d)
{
    const char *dir = d->options.dir;
    struct contents contents;
    int r;

    if (mkdir(dir, 0750) != 0 && errno != EEXIST) {
        return not_writable(dir);
    }
    r = inspect_dir(dir, &contents);
    if (r != 0) {
        return r;
    }
    if (access(dir, R_OK | W_OK | X_OK) != 0) {
        return not_writable(dir);
    }
    if (contents.damaged != 0) {
        log_error(
            "log-damaged",
            "path=%s/%s%" PRIu64 " reason=\"it is not what was written to it\"",
            dir,
            open_prefix,
            contents.damaged);
        return RAFT_DISK_DAMAGED;
    }
    /* libraft would delete that snapshot as a leftover, and only then find the gap. An installed
     * snapshot leaves no closed segment, and the open ones would then get wrong indexes. A crash
     * does not cause this, because libraft writes the file .meta first. */
    if (contents.snapshot > contents.whole_snapshot &&
        (contents.first_closed == 0 || contents.first_closed > contents.whole_snapshot + 1)) {
        log_error("log-damaged", "path=%s reason=\"a snapshot lacks its file .meta\"", dir);
        return RAFT_DISK_DAMAGED;
    }
    r = repair_metadata(d, &contents);
    if (r != 0) {
        return r;
    }
    if (contents.has_log && !contents.has_metadata) {
        log_error("log-damaged", "path=%s reason=\"it holds a log but no metadata\"", dir);
        return RAFT_DISK_DAMAGED;
    }
    d->is_pristine = !contents.has_metadata;
    return 0;
}

/* ---- Creating and freeing */

/* Initialises raft_uv, and puts this file's functions in place of some of its own. */
static int init_uv(struct raft_disk *d)
{
    int r = raft_uv_init(&d->io, d->options.loop, d->options.dir, &d->transport);

    if (r != 0) {
        log_error("raft", "step=disk path=%s reason=\"%s\"", d->options.dir, d->io.errmsg);
        return r == RAFT_NOMEM ? ERR_NOMEM : ERR_IO;
    }
    require(((struct uv_head *)d->io.impl)->transport == &d->transport);
    d->io.version = 2;                        /* or raft_init() ignores its async_work */
    raft_uv_set_auto_recovery(&d->io, false); /* auto-recovery would drop acknowledged entries */
    (void)raft_uv_set_snapshot_compression(&d->io, false); /* the image is compressed already */
    d->uv_start = d->io.start;
    d->uv_close = d->io.close;
    d->uv_set_term = d->io.set_term;
    d->uv_set_vote = d->io.set_vote;
    d->uv_truncate = d->io.truncate;
    d->uv_load = d->io.load;
    d->io.load = disk_load;
    d->io.start = disk_start;
    d->io.close = disk_close;
    d->io.set_term = disk_set_term;
    d->io.set_vote = disk_set_vote;
    d->io.truncate = disk_truncate;
    d->io.send = disk_send;
    return 0;
}

/* Fills in the zeroed @d, checks its directory, and opens raft_uv on that. */
static int init_disk(struct raft_disk *d, const struct raft_disk_options *options)
{
    d->options = *options;
    if (snprintf(d->dir, sizeof d->dir, "%s", options->dir) >= (int)sizeof d->dir) {
        return ERR_LIMIT;
    }
    d->options.dir = d->dir;
    d->options.segment =
        options->segment != 0 ? options->segment : (size_t)disk_budget_of(0).segment;
    d->segment = d->options.segment;
    d->transport = (struct raft_uv_transport){
        .init = dummy_init,
        .listen = dummy_listen,
        .connect = dummy_connect,
        .close = dummy_close,
    };

    const int r = prepare_dir(d);

    return r == 0 ? init_uv(d) : r;
}

int raft_disk_new(struct raft_disk **ret_disk, const struct raft_disk_options *options)
{
    struct raft_disk *d = calloc(1, sizeof *d);

    if (d == nullptr) {
        return ERR_NOMEM;
    }

    const int r = init_disk(d, options);

    if (r != 0) {
        free(d);
        return r;
    }
    *ret_disk = d;
    return 0;
}

struct raft_disk *raft_disk_free(struct raft_disk *d)
{
    if (d != nullptr) {
        raft_uv_close(&d->io);
        free(d);
    }
    return nullptr;
}
