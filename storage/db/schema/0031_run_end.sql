-- Which holds wait for the earlier runs of a node (storage/lease/run.h).
ALTER TABLE node_run ADD COLUMN ended_at_ms INTEGER;
ALTER TABLE node_run ADD COLUMN spares_ended_at_ms INTEGER;
