-- The texts by which people join the views. For a join, SQLite makes a temporary index of a column, but of an
-- expression in a view it cannot, and formats each row once for each row of the other side. The type ANY has no
-- affinity, which would rule out such an index on the other side.

-- The two largest tables store their addresses as text too (storage/db/text_columns.h). Snapshots do not contain these
-- copies. The older rows of the history keep NULL, because a disk may lack the room to rewrite them.
ALTER TABLE lease ADD COLUMN address_text ANY;
ALTER TABLE lease ADD COLUMN hw_address_text ANY;
UPDATE lease SET address_text = ip_text(address), hw_address_text = mac_text(hw_address);

ALTER TABLE lease_history ADD COLUMN address_text ANY; -- NULL for IPv6
ALTER TABLE lease_history ADD COLUMN hw_address_text ANY;

-- The other texts are virtual columns, of which nothing is stored. The connection that writes does not see them
-- (db_hide_virtual_columns()). For that, each begins with `virtual_` and ends with an empty comment.
-- SQL cannot define a function, so each table has the formula of a MAC address. That for six octets is three times as fast.
ALTER TABLE lease ADD COLUMN virtual_client_id ANY AS (lower(hex(client_key))) /**/;

ALTER TABLE lease6 ADD COLUMN virtual_duid ANY AS (lower(hex(duid))) /**/;
ALTER TABLE lease6 ADD COLUMN virtual_hw_address ANY AS (iif(length(hw_address) = 6,
    lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%s', hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)),
        hex(substr(hw_address, 4)), hex(substr(hw_address, 5)), hex(substr(hw_address, 6)))),
    nullif(rtrim(lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s',
        hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)), hex(substr(hw_address, 4)),
        hex(substr(hw_address, 5)), hex(substr(hw_address, 6)), hex(substr(hw_address, 7)), hex(substr(hw_address, 8)),
        hex(substr(hw_address, 9)), hex(substr(hw_address, 10)), hex(substr(hw_address, 11)), hex(substr(hw_address, 12)),
        hex(substr(hw_address, 13)), hex(substr(hw_address, 14)), hex(substr(hw_address, 15)), hex(substr(hw_address, 16)))), ':'), ''))) /**/;

ALTER TABLE registration ADD COLUMN virtual_hw_address ANY AS (iif(length(hw_address) = 6,
    lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%s', hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)),
        hex(substr(hw_address, 4)), hex(substr(hw_address, 5)), hex(substr(hw_address, 6)))),
    nullif(rtrim(lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s',
        hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)), hex(substr(hw_address, 4)),
        hex(substr(hw_address, 5)), hex(substr(hw_address, 6)), hex(substr(hw_address, 7)), hex(substr(hw_address, 8)),
        hex(substr(hw_address, 9)), hex(substr(hw_address, 10)), hex(substr(hw_address, 11)), hex(substr(hw_address, 12)),
        hex(substr(hw_address, 13)), hex(substr(hw_address, 14)), hex(substr(hw_address, 15)), hex(substr(hw_address, 16)))), ':'), ''))) /**/;

ALTER TABLE reservation ADD COLUMN virtual_address ANY AS (iif(address IS NULL, NULL,
    printf('%d.%d.%d.%d', address >> 24, address >> 16 & 255, address >> 8 & 255, address & 255))) /**/;
ALTER TABLE reservation ADD COLUMN virtual_client_id ANY AS (nullif(lower(hex(client_id)), '')) /**/;
ALTER TABLE reservation ADD COLUMN virtual_hw_address ANY AS (iif(length(hw_address) = 6,
    lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%s', hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)),
        hex(substr(hw_address, 4)), hex(substr(hw_address, 5)), hex(substr(hw_address, 6)))),
    nullif(rtrim(lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s',
        hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)), hex(substr(hw_address, 4)),
        hex(substr(hw_address, 5)), hex(substr(hw_address, 6)), hex(substr(hw_address, 7)), hex(substr(hw_address, 8)),
        hex(substr(hw_address, 9)), hex(substr(hw_address, 10)), hex(substr(hw_address, 11)), hex(substr(hw_address, 12)),
        hex(substr(hw_address, 13)), hex(substr(hw_address, 14)), hex(substr(hw_address, 15)), hex(substr(hw_address, 16)))), ':'), ''))) /**/;

ALTER TABLE event ADD COLUMN virtual_address ANY AS (coalesce(address6, iif(address IS NULL, NULL,
    printf('%d.%d.%d.%d', address >> 24, address >> 16 & 255, address >> 8 & 255, address & 255)))) /**/;
ALTER TABLE event ADD COLUMN virtual_hw_address ANY AS (iif(length(hw_address) = 6,
    lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%s', hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)),
        hex(substr(hw_address, 4)), hex(substr(hw_address, 5)), hex(substr(hw_address, 6)))),
    nullif(rtrim(lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s',
        hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)), hex(substr(hw_address, 4)),
        hex(substr(hw_address, 5)), hex(substr(hw_address, 6)), hex(substr(hw_address, 7)), hex(substr(hw_address, 8)),
        hex(substr(hw_address, 9)), hex(substr(hw_address, 10)), hex(substr(hw_address, 11)), hex(substr(hw_address, 12)),
        hex(substr(hw_address, 13)), hex(substr(hw_address, 14)), hex(substr(hw_address, 15)), hex(substr(hw_address, 16)))), ':'), ''))) /**/;

-- Fixed estimates of the numbers of rows, for SQLite's planner. By default it assumes a million in each table, and then
-- makes no index for a correlated subquery, such as NOT EXISTS; below about 2000 it does. A join makes its index of the
-- side with the lower estimate. The views of labels and blocks count as far smaller than their tables, and get no index at
-- all if those are below about 2000.
ANALYZE sqlite_schema;
INSERT INTO sqlite_stat1 (tbl, idx, stat) VALUES
    ('lease', NULL, '1500'), ('event', NULL, '1500'), ('lease6', NULL, '800'), ('reservation', NULL, '800'),
    ('registration', 'registration', '800 1'), ('label', 'label', '10000 10000 1'), ('block', 'block', '10000 10000 1'),
    ('class_block', NULL, '800'), ('setting', NULL, '1');
ANALYZE sqlite_schema;
