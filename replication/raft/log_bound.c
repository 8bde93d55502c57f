#include "replication/raft/log_bound.h"

/*
 * With a fixed interval between snapshots, a million leases would double the CPU cost of a lease.
 * The growing interval costs a long log in memory (long_log.h). If the log were compacted without
 * writing every snapshot, a follower that was away for seconds would need a new snapshot.
 */

static uint64_t least(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static uint64_t most(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

void log_bound_add(struct log_bound *b, size_t size, uint64_t snapshot_index)
{
    if (snapshot_index != b->snapshot_index) {
        b->snapshot_index = snapshot_index;
        b->applied.n -= b->pinned.n;
        b->applied.n_bytes -= b->pinned.n_bytes;
        b->pinned = (struct log_amount){ .n = 0 };
    }
    b->applied.n++;
    b->applied.n_bytes += size + LOG_ENTRY_OVERHEAD;
}

void log_bound_pin(struct log_bound *b)
{
    b->pinned = b->applied;
}

unsigned log_bound_threshold(
    const struct log_bound *b, const struct disk_budget *budget, uint64_t n_rows)
{
    uint64_t n_entries = b->threshold_max * most(n_rows, LOG_ROWS_SMALL) / LOG_ROWS_SMALL;
    bool is_full = b->applied.n_bytes >= most(n_rows * LOG_BYTES_OF_ROW, budget->log);

    return (unsigned)(is_full ? least(n_entries, LOG_THRESHOLD_MIN) : n_entries);
}

unsigned log_bound_trailing(const struct log_bound *b, const struct disk_budget *budget)
{
    uint64_t mean = b->applied.n == 0 ? LOG_ENTRY_OVERHEAD : b->applied.n_bytes / b->applied.n;

    /* libraft takes a snapshot without trailing entries for one from the leader. */
    return (unsigned)least(most(budget->trailing / mean, 1), b->trailing_max);
}
