-- How much of cluster time the cluster has not served with quorum (storage/state/served.h).
CREATE TABLE idle (
    id INTEGER PRIMARY KEY CHECK (id = 1),
    idle_ms INTEGER NOT NULL
) STRICT;

ALTER TABLE recovery ADD COLUMN idle_ms INTEGER; -- that of the survivor's last entry
