-- The file that a version of the settings came from, and the first version whose changes it may have undone. NULL: none.
ALTER TABLE setting_version ADD COLUMN file BLOB;
ALTER TABLE setting_version ADD COLUMN undone_since INTEGER;
