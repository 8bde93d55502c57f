-- The rows of one client's identifiers have the same number, and are lifted as one.
ALTER TABLE block ADD COLUMN block_id INTEGER;
