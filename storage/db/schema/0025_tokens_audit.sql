-- The API tokens that every node accepts. db/query.c hides `hash` from SQL by its column number, which needs a table with rowid.
CREATE TABLE token (
    name BLOB NOT NULL PRIMARY KEY,
    role INTEGER NOT NULL, -- 1: read, 2: operate, 3: admin
    hash BLOB NOT NULL,
    expires_at_ms INTEGER NOT NULL, -- wall time; 0: never
    version INTEGER NOT NULL,
    put_at_ms INTEGER NOT NULL,
    author BLOB
) STRICT;

-- The audit log: an event with an author is a change by a person or a token, and has its own retention.
ALTER TABLE event ADD COLUMN author BLOB;
CREATE INDEX event_of_change ON event (sequence) WHERE author IS NOT NULL;
