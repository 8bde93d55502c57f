-- What takes back a change of reservations, blocks, labels or settings (storage/state/undo_record.h).
-- A large change has several rows.
CREATE TABLE undo (
    id INTEGER PRIMARY KEY,
    change INTEGER NOT NULL,           -- its number
    applied_index INTEGER NOT NULL,
    undoes INTEGER,                    -- the number of the change that it has taken back
    settings_version INTEGER,          -- that it has made
    n_added INTEGER NOT NULL,          -- reservations, like the next two
    n_changed INTEGER NOT NULL,
    n_removed INTEGER NOT NULL,
    n_blocked INTEGER NOT NULL,
    n_unblocked INTEGER NOT NULL,
    n_labelled INTEGER NOT NULL,       -- labels that it has set or removed
    n_subjects INTEGER NOT NULL,       -- all of these, where the blocks or labels of one client count once
    n_taken_out INTEGER NOT NULL,      -- those of n_removed that were in the settings
    reservations BLOB,                 -- the changes that take it back, as in PutReservations
    blocks BLOB                        -- likewise, as in PutBlocks
) STRICT;

CREATE INDEX undo_of_change ON undo (change);
CREATE INDEX undo_of_undone ON undo (undoes) WHERE undoes IS NOT NULL;

ALTER TABLE event ADD COLUMN change INTEGER;     -- the number of the change that it belongs to
ALTER TABLE event ADD COLUMN is_further INTEGER; -- 1 if it is not the first event of that change
CREATE INDEX event_of_activity ON event (sequence) WHERE author IS NOT NULL AND is_further IS NULL;
