-- The views of the pools tell holds without a lease from addresses in use, and look up an excluded range by its start.
CREATE INDEX pool_exclude_first ON pool_exclude (first);
CREATE INDEX pool6_exclude_first ON pool6_exclude (first_n);
