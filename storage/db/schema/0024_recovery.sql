-- The last recoveries, by each of which one node replaced a cluster that had lost quorum.
CREATE TABLE recovery (
    number INTEGER PRIMARY KEY,
    replaced_id INTEGER NOT NULL, -- the id of the replaced cluster
    survivor INTEGER NOT NULL,
    since_ms INTEGER NOT NULL, -- cluster time of the survivor's last entry
    probes_until_ms INTEGER NOT NULL, -- cluster time by which every lease that the survivor lacks has ended
    window_from_ms INTEGER NOT NULL, -- wall time of that entry
    window_until_ms INTEGER NOT NULL -- wall time of the recovery
) STRICT;

-- The members of the replaced clusters.
CREATE TABLE former_node (
    id INTEGER PRIMARY KEY,
    incarnation INTEGER NOT NULL,
    standby INTEGER NOT NULL,
    address BLOB NOT NULL -- text, padded with NULs
) STRICT;
