-- The blocks that the settings contain (storage/settings/class_blocks.h), derived for the view `blocks`.
CREATE TABLE class_block (
    kind TEXT NOT NULL,
    value BLOB NOT NULL,
    comment BLOB,
    class TEXT NOT NULL,
    network TEXT
) STRICT;
