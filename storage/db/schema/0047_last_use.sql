-- When the cluster has last stored a lease or an operator's change (storage/state/served.h).
ALTER TABLE meta ADD COLUMN used_ms INTEGER NOT NULL DEFAULT 0;
