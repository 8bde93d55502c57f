-- The lease history follows the lease instead of the hold, and the client's port (storage/state/history.h).
-- These times are wall time, because cluster time lacks the hours in which only a node without quorum ran.
ALTER TABLE lease_history ADD COLUMN from_ms INTEGER; -- NULL: at started_at_ms
ALTER TABLE lease_history ADD COLUMN until_ms INTEGER; -- NULL: at ended_at_ms
ALTER TABLE lease_history ADD COLUMN cause TEXT; -- replaces `reason` if the row of the lease has outlived this one

-- Where the history of a lease goes on, if its earlier part is in lease_history.
CREATE TABLE history_since (
    address TEXT PRIMARY KEY, -- of IPv4: its integer
    since_ms INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- Times in which a node may have given leases that the history lacks.
CREATE TABLE history_gap (
    id INTEGER PRIMARY KEY,
    node INTEGER NOT NULL,
    from_ms INTEGER NOT NULL,
    until_ms INTEGER NOT NULL
) STRICT;
