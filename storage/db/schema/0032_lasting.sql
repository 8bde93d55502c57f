-- A pair that serves alone (storage/lease/run.h). The column `hold` of the leases gains the bit 16: lasting.
ALTER TABLE node_run ADD COLUMN is_lasting INTEGER;
ALTER TABLE recovery ADD COLUMN is_complete INTEGER; -- the survivor had every committed entry
