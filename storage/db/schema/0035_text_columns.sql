-- The texts by which people join the views. These columns are virtual: nothing is stored. For a join, SQLite makes
-- a temporary index of a column, but of an expression in a view it cannot, and formats each row once for each row of
-- the other side. The type ANY has no affinity, which would rule out such an index on the other side.
--
-- SQLite also computes virtual columns for each row that it writes, and discards them. So they depend on sign(1), which
-- is 0 on the connection that writes (db_open.c).

ALTER TABLE lease ADD COLUMN address_text ANY AS (iif(sign(1),
    printf('%d.%d.%d.%d', address >> 24, address >> 16 & 255, address >> 8 & 255, address & 255), NULL));
ALTER TABLE lease ADD COLUMN hw_text ANY AS (iif(sign(1),
    iif(length(hw_address) = 6,
        lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%s', hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)),
            hex(substr(hw_address, 4)), hex(substr(hw_address, 5)), hex(substr(hw_address, 6)))),
        nullif(rtrim(lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s',
            hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)), hex(substr(hw_address, 4)),
            hex(substr(hw_address, 5)), hex(substr(hw_address, 6)), hex(substr(hw_address, 7)), hex(substr(hw_address, 8)),
            hex(substr(hw_address, 9)), hex(substr(hw_address, 10)), hex(substr(hw_address, 11)), hex(substr(hw_address, 12)),
            hex(substr(hw_address, 13)), hex(substr(hw_address, 14)), hex(substr(hw_address, 15)), hex(substr(hw_address, 16)))), ':'), '')), NULL));
ALTER TABLE lease ADD COLUMN client_text ANY AS (iif(sign(1),
    lower(hex(client_key)), NULL));

ALTER TABLE lease6 ADD COLUMN hw_text ANY AS (iif(sign(1),
    iif(length(hw_address) = 6,
        lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%s', hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)),
            hex(substr(hw_address, 4)), hex(substr(hw_address, 5)), hex(substr(hw_address, 6)))),
        nullif(rtrim(lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s',
            hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)), hex(substr(hw_address, 4)),
            hex(substr(hw_address, 5)), hex(substr(hw_address, 6)), hex(substr(hw_address, 7)), hex(substr(hw_address, 8)),
            hex(substr(hw_address, 9)), hex(substr(hw_address, 10)), hex(substr(hw_address, 11)), hex(substr(hw_address, 12)),
            hex(substr(hw_address, 13)), hex(substr(hw_address, 14)), hex(substr(hw_address, 15)), hex(substr(hw_address, 16)))), ':'), '')), NULL));
ALTER TABLE lease6 ADD COLUMN duid_text ANY AS (iif(sign(1),
    lower(hex(duid)), NULL));

ALTER TABLE registration ADD COLUMN hw_text ANY AS (iif(sign(1),
    iif(length(hw_address) = 6,
        lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%s', hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)),
            hex(substr(hw_address, 4)), hex(substr(hw_address, 5)), hex(substr(hw_address, 6)))),
        nullif(rtrim(lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s',
            hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)), hex(substr(hw_address, 4)),
            hex(substr(hw_address, 5)), hex(substr(hw_address, 6)), hex(substr(hw_address, 7)), hex(substr(hw_address, 8)),
            hex(substr(hw_address, 9)), hex(substr(hw_address, 10)), hex(substr(hw_address, 11)), hex(substr(hw_address, 12)),
            hex(substr(hw_address, 13)), hex(substr(hw_address, 14)), hex(substr(hw_address, 15)), hex(substr(hw_address, 16)))), ':'), '')), NULL));

ALTER TABLE reservation ADD COLUMN address_text ANY AS (iif(sign(1),
    (address >> 24) || '.' || (address >> 16 & 255) || '.' || (address >> 8 & 255) || '.' || (address & 255), NULL));
ALTER TABLE reservation ADD COLUMN hw_text ANY AS (iif(sign(1),
    iif(length(hw_address) = 6,
        lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%s', hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)),
            hex(substr(hw_address, 4)), hex(substr(hw_address, 5)), hex(substr(hw_address, 6)))),
        nullif(rtrim(lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s',
            hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)), hex(substr(hw_address, 4)),
            hex(substr(hw_address, 5)), hex(substr(hw_address, 6)), hex(substr(hw_address, 7)), hex(substr(hw_address, 8)),
            hex(substr(hw_address, 9)), hex(substr(hw_address, 10)), hex(substr(hw_address, 11)), hex(substr(hw_address, 12)),
            hex(substr(hw_address, 13)), hex(substr(hw_address, 14)), hex(substr(hw_address, 15)), hex(substr(hw_address, 16)))), ':'), '')), NULL));
ALTER TABLE reservation ADD COLUMN client_text ANY AS (iif(sign(1),
    nullif(lower(hex(client_id)), ''), NULL));

ALTER TABLE event ADD COLUMN address_text ANY AS (iif(sign(1),
    coalesce(address6, (address >> 24) || '.' || (address >> 16 & 255) || '.' || (address >> 8 & 255) || '.' || (address & 255)), NULL));
ALTER TABLE event ADD COLUMN hw_text ANY AS (iif(sign(1),
    iif(length(hw_address) = 6,
        lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%s', hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)),
            hex(substr(hw_address, 4)), hex(substr(hw_address, 5)), hex(substr(hw_address, 6)))),
        nullif(rtrim(lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s',
            hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)), hex(substr(hw_address, 4)),
            hex(substr(hw_address, 5)), hex(substr(hw_address, 6)), hex(substr(hw_address, 7)), hex(substr(hw_address, 8)),
            hex(substr(hw_address, 9)), hex(substr(hw_address, 10)), hex(substr(hw_address, 11)), hex(substr(hw_address, 12)),
            hex(substr(hw_address, 13)), hex(substr(hw_address, 14)), hex(substr(hw_address, 15)), hex(substr(hw_address, 16)))), ':'), '')), NULL));

-- Fixed estimates of the numbers of rows, for SQLite's planner. By default it assumes a million in each table, and then
-- makes no index for a correlated subquery, such as NOT EXISTS; below about 2000 it does. A join makes its index of the
-- side with the lower estimate. Without the rows for labels and blocks, it would assume ten of each kind, and make none.
ANALYZE sqlite_schema;
INSERT INTO sqlite_stat1 (tbl, idx, stat) VALUES
    ('lease', NULL, '1500'), ('event', NULL, '1500'), ('lease6', NULL, '800'), ('reservation', NULL, '800'),
    ('registration', 'registration', '800 1'), ('label', 'label', '100000 50000 1'), ('block', 'block', '100000 50000 1');
ANALYZE sqlite_schema;
