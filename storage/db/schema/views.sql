-- The views, the interface for people and programs. A program that finds a database of an older version makes them anew.
--
-- Addresses are dotted text, MAC addresses colon hex, client ids hex. Times are in UTC, written as SQLite's own are, so that
-- both compare rightly. A column that ends in _ms has the same in milliseconds since 1970; "never" there is NULL. The API tells a
-- time by the name of its column (server/services/json/rows.c).
-- The tables have cluster time, which never jumps, and `wall` has its offset to wall time. Text that
-- came from a client is shown as it is when it is printable ASCII, as 0x and hex otherwise. Only SQLite's own functions are used, so that any client of
-- the database can read them.
--
-- For speed, printf() stands for many ||, MAC addresses are made of their octets and not of their hex, and
-- networks and subnets are looked up only if the query selects them.
--
-- A join is fast only if SQLite has an index of one side, or can make one (tests/lint/check_joins). For that, a view of a large
-- table reads this table alone, and passes on its columns of text (*_text_columns.sql). Small views are DISTINCT, so that their
-- rows are computed once and can be indexed. For a join by another column, storage/db/view_copy.c copies the view: it knows the
-- table by its name without an alias, and needs a CAST where the other side has a type.

-- ---- The kinds of rows in `binding` (0038_one_table.sql)
-- Without likelihood(), SQLite would take a range of ids to be so short that it needs no index, and scan it again and again. It
-- might also prefer it to a narrower range that a query gives.

CREATE VIEW lease AS
SELECT id - (-2 << 60) AS slot, * FROM binding WHERE likelihood(id BETWEEN -2 << 60 AND (-1 << 60) - 1, 1.0);

CREATE VIEW lease6 AS
SELECT * FROM binding WHERE likelihood(id BETWEEN -1 << 60 AND -1, 1.0);

CREATE VIEW lease_history AS
SELECT id, address, client_key, hw_type, hw_address, hostname, circuit_id, remote_id, node, started_at_ms, renewed_at_ms, ended_at_ms,
    reason, iif(prefix_length IS NULL, NULL, address_text) AS address6, prefix_length, iaid, network, address_text, hw_address_text,
    from_ms, until_ms, cause
FROM binding WHERE likelihood(id > 0, 1.0);

-- For programs that add a past to the file of a stopped node.
CREATE TRIGGER lease_history_grows INSTEAD OF INSERT ON lease_history
BEGIN
    INSERT INTO binding (id, address, client_key, hw_type, hw_address, hostname, circuit_id, remote_id, node, started_at_ms,
        renewed_at_ms, ended_at_ms, reason, prefix_length, iaid, network, address_text, hw_address_text, from_ms, until_ms, cause)
    VALUES (coalesce(new.id, (SELECT max(id) + 1 FROM binding WHERE id > 0), 1), new.address, new.client_key, new.hw_type,
        new.hw_address, new.hostname, new.circuit_id, new.remote_id, new.node, new.started_at_ms, new.renewed_at_ms, new.ended_at_ms,
        new.reason, new.prefix_length, new.iaid, new.network, ifnull(new.address6, new.address_text), new.hw_address_text,
        new.from_ms, new.until_ms, new.cause);
END;

-- ---- Leases

-- What the views of leases and registrations show, in both families. Each takes its range of ids.
-- Subnets do not overlap: the last one that begins before an address is the only one that can contain it.
CREATE VIEW lease_rows AS
SELECT *,
    CAST(iif(prefix_length IS NULL, -- the CAST lets a name such as '10' equal a number
        (SELECT (SELECT n.name FROM network AS n WHERE n.id = s.network_id
                AND l.address >> (32 - s.prefix_length) = s.id >> (32 - s.prefix_length))
            FROM subnet AS s WHERE s.id <= l.address ORDER BY s.id DESC LIMIT 1),
        coalesce((SELECT iif(l.address_n <= s.last_n, (SELECT n.name FROM network AS n WHERE n.id = s.network_id), NULL)
                FROM subnet6 AS s WHERE s.is_delegation = (l.prefix_length < 128) AND s.first_n <= l.address_n
                ORDER BY s.first_n DESC LIMIT 1),
            iif(l.network IN (SELECT name FROM network), l.network, NULL))) AS TEXT) AS network_now,
    iif(prefix_length IS NULL,
        (SELECT printf('%s.%s', d.label, d.zone) FROM dns_record AS d
            WHERE d.lease_slot = l.id - (-2 << 60) AND d.lease_slot <> 0 AND d.state = 1),
        (SELECT printf('%s.%s', d.label, d.zone) FROM dns_record AS d
            WHERE d.address = l.address_n AND length(d.address) = 16 AND d.lease_slot <> 0 AND d.state = 1)) AS dns_name,
    iif(instr(vendor_class, x'00') OR CAST(vendor_class AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(vendor_class)), CAST(vendor_class AS TEXT)) AS vendor_class_text,
    iif(instr(user_class, x'00') OR CAST(user_class AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(user_class)), CAST(user_class AS TEXT)) AS user_class_text,
    CAST(client_hostname AS TEXT) AS client_hostname_text,
    strftime('%Y-%m-%d %H:%M:%f', started_at_wall / 1000.0, 'unixepoch') AS started_at,
    strftime('%Y-%m-%d %H:%M:%f', renewed_at_wall / 1000.0, 'unixepoch') AS renewed_at,
    coalesce(strftime('%Y-%m-%d %H:%M:%f', expires_at_wall / 1000.0, 'unixepoch'), 'never') AS expires_at, -- the promise
    coalesce(strftime('%Y-%m-%d %H:%M:%f', held_until_wall / 1000.0, 'unixepoch'), 'never') AS held_until -- no other client gets it before
FROM (SELECT *,
    started_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= started_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS started_at_wall,
    renewed_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= renewed_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS renewed_at_wall,
    min(expires_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= expires_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0),
        iif(state IS NULL OR expires_at_ms > (SELECT cluster_time_ms FROM meta), 0x7fffffffffffffff,
            (SELECT cluster_time_ms FROM cluster))) AS expires_at_wall, -- an ended lease shows no future time, even after a clock step
    held_until_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= held_until_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS held_until_wall
    FROM binding WHERE hold IS NULL OR hold & 4 = 0) AS l; -- a spare address has no client

-- Every row, also those that only remember their last client.
CREATE VIEW leases AS
SELECT
    address_text AS address,
    network_now AS network,
    (SELECT iif(l.address >> (32 - s.prefix_length) = s.id >> (32 - s.prefix_length),
            printf('%d.%d.%d.%d/%d', s.id >> 24, s.id >> 16 & 255, s.id >> 8 & 255, s.id & 255, s.prefix_length), NULL)
        FROM subnet AS s WHERE s.id <= l.address ORDER BY s.id DESC LIMIT 1) AS subnet, -- NULL when it has left the settings
    +state AS state, -- no bare column: for a join SQLite would first make an index of it
    hw_address_text AS hw_address,
    hw_type,
    virtual_client_id AS client_id,
    virtual_hostname AS hostname,
    started_at,
    renewed_at,
    expires_at,
    held_until,
    node,
    (server_id >> 24) || '.' || (server_id >> 16 & 255) || '.' || (server_id >> 8 & 255) || '.' || (server_id & 255) AS server_id,
    iif(relay, printf('%d.%d.%d.%d', relay >> 24, relay >> 16 & 255, relay >> 8 & 255, relay & 255), NULL) AS relay,
    virtual_circuit_id AS circuit_id,
    virtual_remote_id AS remote_id,
    vendor_class_text AS vendor_class,
    user_class_text AS user_class,
    started_at_wall AS started_at_ms,
    renewed_at_wall AS renewed_at_ms,
    expires_at_wall AS expires_at_ms,
    held_until_wall AS held_until_ms,
    l.address AS address_n,
    coalesce((SELECT iif(l.address >> (32 - s.prefix_length) = s.id >> (32 - s.prefix_length), s.id, NULL)
        FROM subnet AS s WHERE s.id <= l.address ORDER BY s.id DESC LIMIT 1), subnet_id) AS subnet_n,
    client_hostname_text AS client_hostname, -- the client's own, if it differs
    coalesce(waited_s, 0) AS waited_s,
    dns_name
FROM lease_rows AS l
WHERE likelihood(id BETWEEN -2 << 60 AND (-1 << 60) - 1, 1.0);

-- Bound, and the promise not over at the cluster time of the last applied entry.
CREATE VIEW active_leases AS
SELECT * -- from a single view, so that unselected columns are not computed
FROM leases
WHERE state = 'bound'
    AND coalesce(expires_at_ms > (SELECT cluster_time_ms FROM cluster), 1);

-- ---- The history

-- Who had an address of either family from when to when (storage/state/history.h). A running lease has no end and no reason. Its
-- row stays bound until its hold ends. Below feature level 8 a lease that has run out stays open until then, as its stored row will.
CREATE VIEW history_rows AS
SELECT *,
    strftime('%Y-%m-%d %H:%M:%f', started_at_wall / 1000.0, 'unixepoch') AS started_at,
    strftime('%Y-%m-%d %H:%M:%f', renewed_at_wall / 1000.0, 'unixepoch') AS renewed_at,
    strftime('%Y-%m-%d %H:%M:%f', ended_at_wall / 1000.0, 'unixepoch') AS ended_at,
    strftime('%Y-%m-%d %H:%M:%f', expires_at_wall / 1000.0, 'unixepoch') AS expires_at,
    (SELECT CAST(b.comment AS TEXT) FROM label AS b -- by MAC address, else by client identifier
        WHERE (b.kind = 'hw-address' AND b.value = h.hw_address) OR (b.kind = 'client-id' AND b.value = h.client_key)
        ORDER BY b.kind DESC LIMIT 1) AS label
FROM (SELECT *,
    coalesce(from_wall, started_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= started_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0)) AS started_at_wall,
    min(max(renewed_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= renewed_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0),
        coalesce(from_wall, 0)), coalesce(until_wall, 0x7fffffffffffffff)) AS renewed_at_wall,
    coalesce(until_wall, ended_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= ended_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0)) AS ended_at_wall,
    iif(id > 0, coalesce(cause, reason), iif(until_wall IS NULL, NULL, iif(state = 'bound', 'expired', 'revoked'))) AS end_reason,
    iif(is_lease, iif(expiry > (SELECT cluster_time_ms FROM cluster), expiry, NULL),
        expires_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= expires_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0)) AS expires_at_wall
FROM (SELECT *,
    iif(is_lease, since, from_ms) AS from_wall,
    iif(is_lease, iif(expiry <= (SELECT cluster_time_ms FROM cluster WHERE feature_level >= 8), expiry, NULL), until_ms) AS until_wall
FROM (SELECT *,
    id < 0 AND state IS NOT NULL AS is_lease,
    (SELECT s.since_ms FROM history_since AS s
        WHERE s.address = iif(b.prefix_length IS NULL, CAST(b.address AS TEXT), b.address_text)) AS since,
    expires_at_ms + coalesce(iif(renewed_at_ms < (SELECT max(since_ms) FROM wall),
        min(coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= renewed_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0),
            coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= expires_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0)),
        (SELECT offset_ms FROM wall ORDER BY since_ms DESC LIMIT 1)), 0) AS expiry -- wall time, as expiry_of() in history.c
    FROM binding AS b)
WHERE iif(is_lease, (state = 'bound' OR state = 'revoked') AND (since >= expiry) IS NOT 1, 1))) AS h; -- else nothing is left of it

CREATE VIEW history AS
SELECT
    address_text AS address,
    hw_address_text AS hw_address,
    virtual_client_id AS client_id,
    virtual_hostname AS hostname,
    virtual_circuit_id AS circuit_id,
    virtual_remote_id AS remote_id,
    node,
    started_at,
    renewed_at,
    ended_at,
    end_reason AS reason,
    started_at_wall AS started_at_ms,
    renewed_at_wall AS renewed_at_ms,
    ended_at_wall AS ended_at_ms,
    h.address AS address_n,
    label,
    expires_at,
    expires_at_wall AS expires_at_ms,
    (SELECT (SELECT n.name FROM network AS n WHERE n.id = s.network_id
            AND h.address >> (32 - s.prefix_length) = s.id >> (32 - s.prefix_length))
        FROM subnet AS s WHERE s.id <= h.address ORDER BY s.id DESC LIMIT 1) AS network
FROM history_rows AS h
WHERE +prefix_length IS NULL; -- the + as for `state`

-- The times of which the history may lack leases. Rows are deleted only among the oldest 4096 (THIN_MAX), in the order of
-- ended_at_ms, so all is there after the row that follows the last hole.
CREATE VIEW history_gaps AS
SELECT
    reason,
    node,
    strftime('%Y-%m-%d %H:%M:%f', from_ms / 1000.0, 'unixepoch') AS started_at,
    strftime('%Y-%m-%d %H:%M:%f', until_ms / 1000.0, 'unixepoch') AS ended_at,
    from_ms AS started_at_ms,
    until_ms AS ended_at_ms
FROM (
    SELECT 'unrecorded' AS reason, node, from_ms, until_ms FROM history_gap
    UNION ALL
    SELECT 'recovered', NULL, window_from_ms, window_until_ms FROM recovery WHERE window_until_ms != 0
    UNION ALL
    -- Several nodes must restore the same rows, so theirs has no times. The gap is the step by which their first leader corrects the time.
    SELECT 'recovered', NULL, from_ms, max(from_ms, coalesce(until_ms, 0)) FROM (
        SELECT
            r.since_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= r.since_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS from_ms,
            (SELECT w.since_ms + w.offset_ms FROM wall AS w WHERE w.since_ms BETWEEN r.since_ms + 1 AND r.since_ms + 60000 ORDER BY w.since_ms LIMIT 1) AS until_ms
        FROM recovery AS r WHERE window_until_ms = 0)
    UNION ALL
    SELECT 'deleted', NULL, NULL, ended_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= ended_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0)
    FROM (SELECT ended_at_ms FROM (SELECT id, ended_at_ms FROM lease_history ORDER BY id LIMIT 4097) AS h
        WHERE id > 1 AND NOT EXISTS (SELECT 1 FROM lease_history WHERE id = h.id - 1) ORDER BY id DESC LIMIT 1)
);

-- ---- The other views

-- A reservation matches a client that has every identifier it specifies.
CREATE VIEW reservations AS
SELECT
    r.virtual_address AS address, -- NULL: none
    CAST(coalesce(r.network6, (SELECT n.name FROM subnet AS s JOIN network AS n ON n.id = s.network_id WHERE s.id = r.subnet_id))
        AS TEXT) AS network, -- NULL: global
    (r.subnet_id >> 24) || '.' || (r.subnet_id >> 16 & 255) || '.' || (r.subnet_id >> 8 & 255) || '.' || (r.subnet_id & 255) || '/'
        || (SELECT s.prefix_length FROM subnet AS s WHERE s.id = r.subnet_id) AS subnet, -- NULL: global, or only for IPv6
    r.virtual_hw_address AS hw_address,
    r.virtual_client_id AS client_id,
    r.virtual_duid AS duid,
    iif(instr(r.circuit_id, x'00') OR CAST(r.circuit_id AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(r.circuit_id)), CAST(r.circuit_id AS TEXT)) AS circuit_id,
    iif(instr(r.remote_id, x'00') OR CAST(r.remote_id AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(r.remote_id)), CAST(r.remote_id AS TEXT)) AS remote_id,
    r.virtual_hostname AS hostname,
    printf('%016x', r.id) AS id, -- stays the same while address and client do
    r.origin, -- file: from the settings; command: added by an operator
    r.version, -- log index of its last change
    strftime('%Y-%m-%d %H:%M:%f', r.put_at_wall / 1000.0, 'unixepoch') AS put_at,
    CAST(r.author AS TEXT) AS author,
    r.hw_type,
    CAST(r.options AS TEXT) AS options, -- a JSON object: option-N to 0x and hex
    CAST(r.comment AS TEXT) AS comment,
    CAST(r.tags AS TEXT) AS tags,
    (r.next_server >> 24) || '.' || (r.next_server >> 16 & 255) || '.' || (r.next_server >> 8 & 255) || '.' || (r.next_server & 255) AS next_server,
    iif(instr(r.boot_file, x'00') OR CAST(r.boot_file AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(r.boot_file)), CAST(r.boot_file AS TEXT)) AS boot_file,
    iif(instr(r.server_name, x'00') OR CAST(r.server_name AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(r.server_name)), CAST(r.server_name AS TEXT)) AS server_name,
    CAST(r.classes AS TEXT) AS classes, -- names, with a space between
    r.put_at_wall AS put_at_ms,
    r.address AS address_n,
    iif(r.network6 IS NOT NULL, 'ipv6', iif(r.subnet_id AND coalesce(r.address6, r.prefixes, r.options6) IS NULL, 'ipv4', 'both')) AS families,
    r.address6, -- as it is written, perhaps ::10; several have a space between
    r.prefixes,
    r.reserved6, -- the whole addresses in all subnets, and the prefixes
    iif(instr(r.interface_id, x'00') OR CAST(r.interface_id AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(r.interface_id)), CAST(r.interface_id AS TEXT)) AS interface_id,
    iif(instr(r.subscriber_id, x'00') OR CAST(r.subscriber_id AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(r.subscriber_id)), CAST(r.subscriber_id AS TEXT)) AS subscriber_id,
    iif(instr(r.relay_id, x'00') OR CAST(r.relay_id AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(r.relay_id)), CAST(r.relay_id AS TEXT)) AS relay_id,
    r.options6
FROM (SELECT *,
    put_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= put_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS put_at_wall FROM reservation) AS r;

-- Blocked clients and addresses.
CREATE VIEW block_rows AS
SELECT
    rtrim(b.kind, '6') AS kind, -- client-id, hw-address, hw-prefix, duid or address
    iif(b.kind = 'address6',
        -- The first of the longest runs of zeroes becomes ::.
        coalesce((SELECT ltrim(substr(b.words, 1, instr(b.words, z.column1) - 1), ':') || '::'
                || rtrim(substr(b.words, instr(b.words, z.column1) + length(z.column1)), ':')
            FROM (VALUES (':0:0:0:0:0:0:0:'), (':0:0:0:0:0:0:'), (':0:0:0:0:0:'), (':0:0:0:0:'), (':0:0:0:'), (':0:0:')) AS z
            WHERE instr(b.words, z.column1) ORDER BY length(z.column1) DESC LIMIT 1), trim(b.words, ':')),
    iif(b.kind = 'address',
        (SELECT ((b.n >> 24) || '.' || (b.n >> 16 & 255) || '.' || (b.n >> 8 & 255) || '.' || (b.n & 255))),
        iif(b.kind = 'client-id' OR b.kind = 'duid', b.hex, rtrim(
            substr(b.hex, 1, 2) || ':' || substr(b.hex, 3, 2) || ':' || substr(b.hex, 5, 2) || ':' || substr(b.hex, 7, 2)
            || ':' || substr(b.hex, 9, 2) || ':' || substr(b.hex, 11, 2) || ':' || substr(b.hex, 13, 2) || ':' || substr(b.hex, 15, 2)
            || ':' || substr(b.hex, 17, 2) || ':' || substr(b.hex, 19, 2) || ':' || substr(b.hex, 21, 2) || ':' || substr(b.hex, 23, 2)
            || ':' || substr(b.hex, 25, 2) || ':' || substr(b.hex, 27, 2) || ':' || substr(b.hex, 29, 2) || ':' || substr(b.hex, 31, 2), ':')))) AS value,
    CAST(b.comment AS TEXT) AS comment,
    CAST(b.author AS TEXT) AS author,
    strftime('%Y-%m-%d %H:%M:%f', b.put_at_wall / 1000.0, 'unixepoch') AS put_at,
    b.version, -- log index of its last change
    b.put_at_wall AS put_at_ms,
    iif(b.class IS NULL, 'command', 'file') AS origin,
    b.class,
    CAST(b.network AS TEXT) AS network,
    b.block_id,
    CAST(CASE b.kind
        WHEN 'address' THEN (SELECT (SELECT n.name FROM network AS n WHERE n.id = s.network_id
                AND b.n >> (32 - s.prefix_length) = s.id >> (32 - s.prefix_length))
            FROM subnet AS s WHERE s.id <= b.n ORDER BY s.id DESC LIMIT 1)
        WHEN 'address6' THEN (SELECT n.name FROM (VALUES (0), (1)) AS kinds
            CROSS JOIN subnet6 AS s ON s.is_delegation = kinds.column1
                AND s.first_n = (SELECT max(first_n) FROM subnet6 WHERE is_delegation = kinds.column1 AND first_n <= b.value)
            CROSS JOIN network AS n ON n.id = s.network_id
            WHERE b.value <= s.last_n)
        END AS TEXT) AS address_network
FROM (
    SELECT *, lower(hex(value)) AS hex,
        put_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= put_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS put_at_wall,
        (instr('0123456789ABCDEF', substr(hex(value), 1, 1)) - 1) * 268435456
        + (instr('0123456789ABCDEF', substr(hex(value), 2, 1)) - 1) * 16777216
        + (instr('0123456789ABCDEF', substr(hex(value), 3, 1)) - 1) * 1048576
        + (instr('0123456789ABCDEF', substr(hex(value), 4, 1)) - 1) * 65536
        + (instr('0123456789ABCDEF', substr(hex(value), 5, 1)) - 1) * 4096
        + (instr('0123456789ABCDEF', substr(hex(value), 6, 1)) - 1) * 256
        + (instr('0123456789ABCDEF', substr(hex(value), 7, 1)) - 1) * 16
        + (instr('0123456789ABCDEF', substr(hex(value), 8, 1)) - 1) AS n,
        replace(replace(replace(lower(printf(':%.4s:%.4s:%.4s:%.4s:%.4s:%.4s:%.4s:%.4s:', hex(value), substr(hex(value), 5),
            substr(hex(value), 9), substr(hex(value), 13), substr(hex(value), 17), substr(hex(value), 21), substr(hex(value), 25),
            substr(hex(value), 29))), ':0', ':'), ':0', ':'), ':0', ':') AS words
    FROM (SELECT *, NULL AS class, NULL AS network FROM block
        UNION ALL
        SELECT c.kind, c.value, s.applied_index, s.applied_at_ms, c.comment, NULL, NULL, c.class, c.network FROM class_block AS c, setting AS s)
) AS b;

CREATE VIEW blocks AS
SELECT DISTINCT * FROM block_rows;

-- Operators' labels of clients, by client identifier or MAC address.
CREATE VIEW label_rows AS
SELECT
    l.kind,
    iif(l.kind = 'client-id', l.hex, rtrim(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s',
        l.hex, substr(l.hex, 3), substr(l.hex, 5), substr(l.hex, 7), substr(l.hex, 9), substr(l.hex, 11), substr(l.hex, 13), substr(l.hex, 15),
        substr(l.hex, 17), substr(l.hex, 19), substr(l.hex, 21), substr(l.hex, 23), substr(l.hex, 25), substr(l.hex, 27), substr(l.hex, 29),
        substr(l.hex, 31)), ':')) AS value,
    CAST(l.comment AS TEXT) AS label,
    CAST(l.author AS TEXT) AS author,
    strftime('%Y-%m-%d %H:%M:%f', l.put_at_wall / 1000.0, 'unixepoch') AS put_at,
    l.version, -- log index of its last change
    l.put_at_wall AS put_at_ms
FROM (
    SELECT *, lower(hex(value)) AS hex,
        put_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= put_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS put_at_wall
    FROM label
) AS l;

CREATE VIEW labels AS
SELECT DISTINCT * FROM label_rows;

-- A row for each address of a name in DNS, and for each alias.
CREATE VIEW names AS
SELECT
    CAST(d.label AS TEXT) AS name,
    CAST(d.zone AS TEXT) AS zone,
    coalesce(d.address6, printf('%d.%d.%d.%d', d.n >> 24, d.n >> 16 & 255, d.n >> 8 & 255, d.n & 255)) AS address,
    CASE substr(d.machine, 1, 1) -- a MAC address, or a client identifier or DUID
        WHEN x'00' THEN iif(length(d.hex) = 12, printf('%.2s:%.2s:%.2s:%.2s:%.2s:%.2s',
            d.hex, substr(d.hex, 3), substr(d.hex, 5), substr(d.hex, 7), substr(d.hex, 9), substr(d.hex, 11)),
            rtrim(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s',
            d.hex, substr(d.hex, 3), substr(d.hex, 5), substr(d.hex, 7), substr(d.hex, 9), substr(d.hex, 11), substr(d.hex, 13), substr(d.hex, 15),
            substr(d.hex, 17), substr(d.hex, 19), substr(d.hex, 21), substr(d.hex, 23), substr(d.hex, 25), substr(d.hex, 27), substr(d.hex, 29),
            substr(d.hex, 31)), ':'))
        WHEN x'03' THEN NULL
        ELSE lower(hex(substr(d.machine, 2))) END AS machine,
    CAST(iif(d.address6 IS NULL,
        (SELECT (SELECT n.name FROM network AS n WHERE n.id = s.network_id
                AND d.n >> (32 - s.prefix_length) = s.id >> (32 - s.prefix_length))
            FROM subnet AS s WHERE s.id <= d.n ORDER BY s.id DESC LIMIT 1),
        (SELECT (SELECT n.name FROM network AS n WHERE n.id = s.network_id AND d.address <= s.last_n)
            FROM subnet6 AS s WHERE s.is_delegation = 0 AND s.first_n <= d.address ORDER BY s.first_n DESC LIMIT 1)) AS TEXT) AS network,
    d.dns = 0 OR d.dns = 2 AS in_dns,
    iif(d.source = 1, 'lease', 'reservation') AS source,
    NULL AS target,
    strftime('%Y-%m-%d %H:%M:%f', d.since_wall / 1000.0, 'unixepoch') AS since,
    d.since_wall AS since_ms,
    CAST(d.n AS INTEGER) AS address_n
FROM (
    SELECT label, zone, address, address6, machine, dns, source, lower(hex(substr(machine, 3))) AS hex,
        since_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= dns_record.since_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS since_wall,
        iif(address6 IS NULL, -- the value of an octet is its place among all but 0
            (SELECT (instr(octets, substr(address, 1, 1)) << 24) + (instr(octets, substr(address, 2, 1)) << 16)
                + (instr(octets, substr(address, 3, 1)) << 8) + instr(octets, substr(address, 4, 1))
            FROM (SELECT x'0102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff' AS octets) AS all_octets),
            NULL) AS n
    FROM dns_record
    WHERE state = 1
    GROUP BY version -- or SQLite would compute `hex` and `n` anew wherever they are used
) AS d
UNION ALL
SELECT name, zone, address, NULL, NULL, 1, 'record', target, NULL, NULL, NULL
FROM (SELECT DISTINCT * FROM name_record);

-- The pools without their use, for which SQLite would read all leases.
CREATE VIEW pool_ranges AS
SELECT p.id, p.first, p.last,
    n.name AS network,
    (s.id >> 24) || '.' || (s.id >> 16 & 255) || '.' || (s.id >> 8 & 255) || '.' || (s.id & 255) || '/' || s.prefix_length AS subnet,
    (p.first >> 24) || '.' || (p.first >> 16 & 255) || '.' || (p.first >> 8 & 255) || '.' || (p.first & 255) AS first_address,
    (p.last >> 24) || '.' || (p.last >> 16 & 255) || '.' || (p.last >> 8 & 255) || '.' || (p.last & 255) AS last_address,
    p.last - p.first + 1 - (SELECT coalesce(sum(e.last - e.first + 1), 0) FROM pool_exclude AS e WHERE e.pool_id = p.id) AS size
FROM pool AS p
JOIN subnet AS s ON s.id = p.subnet_id
JOIN network AS n ON n.id = s.network_id;

CREATE VIEW pools AS
SELECT DISTINCT network, subnet, first_address, last_address, size, used, reserved,
    size - used - reserved - closed AS free,
    round(100.0 * (used + reserved + closed) / max(size, 1), 1) AS used_percent,
    spare, closed, headroom_only
FROM (
    SELECT network, subnet, first_address, last_address, size,
        coalesce(u.used, 0) AS used,
        coalesce(u.spare, 0) AS spare,
        coalesce(u.closed, 0) AS closed,
        coalesce(u.headroom_only, 0) AS headroom_only,
        (SELECT count(DISTINCT r.address) FROM reservation AS r
            WHERE r.address BETWEEN p.first AND p.last
            AND NOT EXISTS (
                SELECT 1 FROM pool_exclude AS e
                WHERE e.pool_id = p.id AND r.address BETWEEN e.first AND e.last)
        ) - coalesce(u.used_reserved, 0) AS reserved
    FROM pool_ranges AS p
    LEFT JOIN pool_use AS u ON u.pool_id = +p.id -- without the +, SQLite scans u for each pool
);

-- The IPv4 addresses that are held for a node to lend without quorum.
CREATE VIEW spare_addresses AS
SELECT
    address_text AS address,
    nullif(node, 0) AS node,
    iif(hold & 1, 'open', 'closed') AS hold,
    address AS address_n
FROM lease
WHERE lease.hold & 15 IN (5, 6);

-- For the view of the pools.
CREATE VIEW held_address AS
SELECT address,
    state <> 'released' AND state <> 'expired' AS is_used,
    hold & 15 IS 5 AS is_spare,
    hold & 31 IS 17 AS is_kept,
    state = 'bound' AND expires_at_ms <= (SELECT cluster_time_ms FROM meta) AS is_expired
FROM lease
WHERE (state = 'bound' OR state = 'declined' OR state = 'revoked' OR hold & 3)
    AND (held_until_ms IS NULL OR held_until_ms > (SELECT cluster_time_ms FROM meta) OR hold & 16);

-- For the view of the pools: the held addresses by their use (storage/lease/use.h). Neither pools nor excluded ranges overlap.
-- If a reservation has no address, is_reserved is NULL instead of 0.
CREATE VIEW pool_use AS
SELECT pool_id, sum(is_used) AS used, sum(is_used AND is_reserved) AS used_reserved,
    sum(is_spare AND is_reserved IS NOT 1) AS spare,
    sum(NOT (is_used OR is_spare OR is_kept OR is_reserved IS 1)) AS closed,
    sum(is_expired) AS headroom_only
FROM (
    SELECT
        (SELECT iif(h.address <= p.last, p.id, NULL) FROM pool AS p
            WHERE p.first <= h.address ORDER BY p.first DESC LIMIT 1) AS pool_id,
        h.address IN (SELECT address FROM reservation) AS is_reserved,
        h.is_used, h.is_spare, h.is_kept, h.is_expired
    FROM held_address AS h
    WHERE h.address > coalesce((SELECT e.last FROM pool_exclude AS e WHERE e.first <= h.address ORDER BY e.first DESC LIMIT 1), -1)
    LIMIT -1 -- so that each column is computed once, and not for each use
)
GROUP BY pool_id;

-- Each table is grouped once, because none has an index by which a network could find its rows.
CREATE VIEW networks AS
SELECT
    network.name AS network,
    +u.subnets AS subnets,
    coalesce(u.pools, 0) AS pools,
    coalesce(u.reservations, 0) + (SELECT count(*) FROM reservation WHERE network6 = network.name) AS reservations
FROM network
LEFT JOIN (
    SELECT s.network_id, sum(p.n) AS pools, sum(r.n) AS reservations,
        group_concat(printf('%d.%d.%d.%d/%d', s.id >> 24, s.id >> 16 & 255, s.id >> 8 & 255, s.id & 255, s.prefix_length), ' ') AS subnets
    FROM subnet AS s
    LEFT JOIN (SELECT subnet_id, count(*) AS n FROM pool GROUP BY subnet_id) AS p ON p.subnet_id = +s.id
    LEFT JOIN (SELECT subnet_id, count(*) AS n FROM reservation GROUP BY subnet_id) AS r ON r.subnet_id = +s.id
    GROUP BY s.network_id
) AS u ON u.network_id = +network.id;

-- The recent versions of the settings, each with its source text. One of them is current.
CREATE VIEW settings AS
SELECT
    v.version,
    v.applied_index,
    strftime('%Y-%m-%d %H:%M:%f', v.applied_at_wall / 1000.0, 'unixepoch') AS applied_at,
    CAST(v.source AS TEXT) AS source,
    v.applied_at_wall AS applied_at_ms,
    CAST(v.author AS TEXT) AS author, -- who applied it
    CAST(v.comment AS TEXT) AS comment,
    v.version = s.version AS in_force,
    CAST(v.file AS TEXT) AS file,
    v.undone_since
FROM (SELECT *,
    applied_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= applied_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS applied_at_wall FROM setting_version) AS v, setting AS s;

CREATE VIEW events AS
SELECT
    e.sequence,
    strftime('%Y-%m-%d %H:%M:%f', e.at_wall / 1000.0, 'unixepoch') AS at,
    e.kind,
    e.node,
    e.virtual_address AS address,
    CAST(coalesce(e.network, n.name) AS TEXT) AS network,
    e.virtual_hw_address AS hw_address,
    e.hw_type,
    e.virtual_client_id AS client_id,
    CAST(iif(instr(e.hostname, x'00') OR CAST(e.hostname AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(e.hostname)), e.hostname) AS TEXT) AS hostname,
    iif(instr(e.circuit_id, x'00') OR CAST(e.circuit_id AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(e.circuit_id)), CAST(e.circuit_id AS TEXT)) AS circuit_id,
    iif(instr(e.remote_id, x'00') OR CAST(e.remote_id AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(e.remote_id)), CAST(e.remote_id AS TEXT)) AS remote_id,
    strftime('%Y-%m-%d %H:%M:%f', e.started_at_wall / 1000.0, 'unixepoch') AS started_at,
    iif(e.client_key IS NULL, NULL,
        coalesce(strftime('%Y-%m-%d %H:%M:%f', e.expires_at_wall / 1000.0, 'unixepoch'), 'never')) AS expires_at,
    e.fields,
    e.at_wall AS at_ms,
    e.started_at_wall AS started_at_ms,
    e.expires_at_wall AS expires_at_ms,
    CAST(e.client_hostname AS TEXT) AS client_hostname,
    CASE WHEN e.address6 IS NOT NULL THEN 6 WHEN e.address IS NOT NULL THEN 4 END AS family,
    e.prefix_length,
    iif(e.address6 IS NULL, NULL, lower(hex(e.client_key))) AS duid,
    e.iaid,
    CAST(e.author AS TEXT) AS author -- of a change by a person or a token
FROM (SELECT *,
    at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS at_wall,
    started_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= started_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS started_at_wall,
    expires_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= expires_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS expires_at_wall FROM event) AS e
LEFT JOIN subnet AS s ON s.id = (SELECT max(id) FROM subnet WHERE id <= e.address)
    AND e.address >> (32 - s.prefix_length) = s.id >> (32 - s.prefix_length)
LEFT JOIN network AS n ON n.id = s.network_id;

-- The API tokens that every node accepts, without their hashes.
CREATE VIEW tokens AS
SELECT
    CAST(t.name AS TEXT) AS name,
    CASE t.role WHEN 1 THEN 'read' WHEN 2 THEN 'operate' WHEN 4 THEN 'prefix' WHEN 5 THEN 'metrics' ELSE 'admin' END AS role,
    strftime('%Y-%m-%d %H:%M:%f', nullif(t.expires_at_ms, 0) / 1000.0, 'unixepoch') AS expires_at,
    t.expires_at_ms BETWEEN 1 AND max((julianday('now') - 2440587.5) * 86400000, -- or the furthest that the clocks were since
        (SELECT cluster_time_ms FROM meta) + (SELECT max(offset_ms) FROM (
            SELECT t.put_at_wall - t.put_at_ms AS offset_ms UNION ALL SELECT offset_ms FROM wall WHERE since_ms > t.put_at_ms))) AS expired,
    CAST(t.author AS TEXT) AS author,
    strftime('%Y-%m-%d %H:%M:%f', t.put_at_wall / 1000.0, 'unixepoch') AS put_at,
    nullif(t.expires_at_ms, 0) AS expires_at_ms,
    t.put_at_wall AS put_at_ms,
    CAST(t.networks AS TEXT) AS networks
FROM (SELECT name, role, networks, expires_at_ms, author, put_at_ms,
    put_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= put_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS put_at_wall FROM token) AS t;

-- Every node that ever joined, or was added.
CREATE VIEW nodes AS
SELECT
    k.id AS node,
    iif(instr(k.address, x'00') OR CAST(k.address AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(k.address)), CAST(k.address AS TEXT)) AS address,
    k.incarnation,
    EXISTS (SELECT 1 FROM drained_node AS d WHERE d.id = k.id) AS draining,
    CASE coalesce(k.role, 1) WHEN 1 THEN 'voter' WHEN 2 THEN 'stand-by' ELSE 'removed' END AS role,
    (SELECT nullif(l.level, 0) FROM node_level AS l WHERE l.id = k.id) AS feature_level -- the highest that it supports
FROM (
    SELECT n.id, n.address, printf('%016x', n.incarnation) AS incarnation, m.role
    FROM node AS n LEFT JOIN member AS m ON m.id = n.id
    UNION ALL
    SELECT m.id, m.address, NULL, m.role
    FROM member AS m
    WHERE NOT EXISTS (SELECT 1 FROM node AS n WHERE n.id = m.id)
) AS k;

CREATE VIEW cluster AS
SELECT
    cluster,
    printf('%016x', cluster_id) AS cluster_id,
    node,
    applied_index,
    term,
    strftime('%Y-%m-%d %H:%M:%f', cluster_time_wall / 1000.0, 'unixepoch') AS cluster_time,
    lower(hex(digest)) AS digest,
    cluster_time_wall AS cluster_time_ms,
    (SELECT coalesce(max(level), 1) FROM feature_level) AS feature_level -- in force
FROM (SELECT *,
    cluster_time_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= cluster_time_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS cluster_time_wall FROM meta);
