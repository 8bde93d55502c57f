-- The state of the examples of docs/SQL.md and deploy/examples/queries.sql, at 2026-03-02 12:00:00 UTC.
-- tests/lint/check_sql reads it. 3232235776 is 192.168.1.0, 169082880 is 10.20.0.0; 1772452800000 is that moment.
INSERT INTO meta VALUES (1, 'office', 2, 81985529216486895, 91522, 7, 1772452800000, x'9f3c2a7711aa40cc8e0d5b6f21c4d3e7', 0);
INSERT INTO network VALUES (1, 'lan'), (2, 'guest');
INSERT INTO subnet VALUES (3232235776, 1, 24), (169082880, 2, 22);
INSERT INTO pool VALUES (1, 3232235776, 3232235876, 3232235885), (2, 169082880, 169082890, 169083642);
INSERT INTO pool_exclude VALUES (1, 3232235880, 3232235880);
INSERT INTO node VALUES (1, 4660, CAST('10.0.0.1:6767' AS BLOB)), (2, 22136, CAST('10.0.0.2:6767' AS BLOB)), (3, 39612, CAST('10.0.0.3:6767' AS BLOB));
INSERT INTO setting VALUES (1, 3, 90011, 1772445600000, x'00', CAST('networks: []' AS BLOB));
INSERT INTO setting_version (version, applied_index, applied_at_ms, source, comment, author) VALUES
    (1, 4, 1771000000000, CAST('networks: []' AS BLOB), CAST('first' AS BLOB), CAST('root' AS BLOB)),
    (2, 50817, 1772200000000, CAST('networks: []' AS BLOB), CAST('guests in a network of their own' AS BLOB), CAST('ada' AS BLOB)),
    (3, 90011, 1772445600000, CAST('networks: []' AS BLOB), CAST('shorter leases' AS BLOB), CAST('token night-shift' AS BLOB));

INSERT INTO reservation (id, origin, version, put_at_ms, author, address, subnet_id, hw_type, hw_address, hostname, comment, tags)
VALUES
    (1, 'file', 90011, 1772445600000, NULL, 3232235786, 3232235776, 1, x'020000000010', CAST('director' AS BLOB), NULL, NULL),
    (2, 'file', 90011, 1772445600000, NULL, 3232235877, 3232235776, 1, x'001122330044', CAST('printer' AS BLOB), CAST('second floor' AS BLOB), CAST('print' AS BLOB)),
    (3, 'command', 91200, 1772449200000, CAST('ada' AS BLOB), 3232235787, 3232235776, 1, x'020000000011', NULL, CAST('was promised to the lab' AS BLOB), NULL),
    (4, 'file', 90011, 1772445600000, NULL, NULL, 0, 1, x'3c22fb000102', NULL, CAST('registered laptop' AS BLOB), NULL),
    (5, 'file', 90011, 1772445600000, NULL, NULL, 0, 1, x'6e01d4000204', NULL, CAST('registered tablet' AS BLOB), NULL);
INSERT INTO block (kind, value, version, put_at_ms, comment, author) VALUES
    ('hw-prefix', x'0c4789', 88001, 1772366400000, CAST('cameras that call home' AS BLOB), CAST('ada' AS BLOB)),
    ('address', x'c0a8016e', 90500, 1772446000000, CAST('the old router' AS BLOB), CAST('root' AS BLOB));

-- number of the address, state, hardware, started, renewed, ends (hours from then), node, relay, circuit, host name, vendor class
WITH given (base, n, state, hw, started, renewed, ends, node, relay, circuit, hostname, vendor) AS (VALUES
    (3232235776, 10,  'bound',    x'020000000010', -200.0, -0.1,  0.4, 1, 0,         NULL,     'director', 'MSFT 5.0'),
    (3232235776, 100, 'bound',    x'001122330044', -90.0,  -0.2,  0.3, 1, 0,         NULL,     'printer',  'Hewlett-Packard JetDirect'),
    (3232235776, 102, 'bound',    x'3c22fb000102', -5.0,   -0.1,  0.4, 2, 0,         NULL,     'ada-book', NULL),
    (3232235776, 103, 'bound',    x'd8bb2c000103', -2.0,   -0.3,  0.2, 1, 0,         NULL,     'ada-book', 'MSFT 5.0'),
    (3232235776, 105, 'expired',  x'001122000105', -400.0, -320.0, -319.5, 1, 0,     NULL,     'scale',    NULL),
    (3232235776, 106, 'declined', x'525400000106', -0.5,   -0.5,  0.5, 3, 0,         NULL,     NULL,       NULL),
    (169082880,  10,  'bound',    x'da1e56000201', -3.0,   -0.2,  0.8, 3, 169082881, 'eth0/7', 'phone',    'android-dhcp-13'),
    (169082880,  11,  'bound',    x'8e77a1000202', -1.5,   -0.1,  0.9, 3, 169082881, 'eth0/7', NULL,       'android-dhcp-14'),
    (169082880,  12,  'bound',    x'3c22fb000102', -1.0,   -0.4,  0.6, 2, 169082881, 'eth0/9', 'ada-book', NULL),
    (169082880,  13,  'released', x'6e01d4000204', -30.0,  -26.0, -25.5, 3, 169082881, 'eth0/9', 'tablet', 'android-dhcp-13'))
INSERT INTO binding (id, address, state, subnet_id, client_key, hw_type, hw_address, started_at_ms, renewed_at_ms,
    expires_at_ms, held_until_ms, node, server_id, relay, hostname, vendor_class, circuit_id, address_text, hw_address_text)
SELECT (-2 << 60) + row_number() OVER (), base + n, state, base, CAST(x'01' || hw AS BLOB), 1, hw, CAST(1772452800000 + started * 3600000 AS INTEGER),
    CAST(1772452800000 + renewed * 3600000 AS INTEGER), CAST(1772452800000 + ends * 3600000 AS INTEGER),
    CAST(1772452800000 + ends * 3600000 AS INTEGER), node, base + 1 + node, relay, CAST(hostname AS BLOB),
    CAST(vendor AS BLOB), CAST(circuit AS BLOB), ip_text(base + n), mac_text(hw)
FROM given;

WITH given (base, n, hw, started, renewed, ended, reason, node, hostname) AS (VALUES
    (3232235776, 102, x'001122000105', -500.0, -450.0, -420.0, 'moved',    1, 'scale'),
    (3232235776, 105, x'001122000105', -400.0, -320.0, -319.5, 'expired',  1, 'scale'),
    (3232235776, 102, x'525400000107', -60.0,  -50.0,  -49.0,  'released', 2, 'test-vm'),
    (3232235776, 103, x'3c22fb000102', -20.0,  -7.0,   -5.0,   'moved',    2, 'ada-book'),
    (169082880,  13,  x'6e01d4000204', -30.0,  -26.0,  -25.6,  'released', 3, 'tablet'),
    (169082880,  11,  x'da1e56000201', -12.0,  -10.0,  -9.0,   'expired',  3, 'phone'),
    (169082880,  10,  x'6e01d4000204', -8.0,   -7.0,   -6.5,   'revoked',  3, 'tablet'))
INSERT INTO lease_history (address, client_key, hw_type, hw_address, hostname, node, started_at_ms, renewed_at_ms, ended_at_ms, reason,
    address_text, hw_address_text)
SELECT base + n, CAST(x'01' || hw AS BLOB), 1, hw, CAST(hostname AS BLOB), node,
    CAST(1772452800000 + started * 3600000 AS INTEGER), CAST(1772452800000 + renewed * 3600000 AS INTEGER),
    CAST(1772452800000 + ended * 3600000 AS INTEGER), reason, ip_text(base + n), mac_text(hw)
FROM given;
