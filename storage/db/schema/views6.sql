-- The views of IPv6, and those of both families; views.sql describes the formats.
DROP VIEW IF EXISTS leases6;
DROP VIEW IF EXISTS active_leases6;
DROP VIEW IF EXISTS history6;
DROP VIEW IF EXISTS address_history6;
DROP VIEW IF EXISTS registrations;
DROP VIEW IF EXISTS pools6;
DROP VIEW IF EXISTS pool6_use;
DROP VIEW IF EXISTS routes6;
DROP VIEW IF EXISTS named_prefixes;
DROP VIEW IF EXISTS addresses;
DROP VIEW IF EXISTS machines;

-- Every row, also those that only remember their last client.
CREATE VIEW leases6 AS
SELECT
    l.address,
    l.length AS prefix_length,
    iif(l.length = 128, 'address', 'prefix') AS kind,
    coalesce(
        (SELECT iif(l.address_n <= s.last_n, (SELECT n.name FROM network AS n WHERE n.id = s.network_id), NULL) FROM subnet6 AS s
        WHERE s.is_delegation = (l.length < 128) AND s.first_n <= l.address_n ORDER BY s.first_n DESC LIMIT 1),
        (SELECT n.name FROM network AS n WHERE n.name = CAST(l.network AS TEXT))) AS network,
    (SELECT iif(l.address_n <= s.last_n, s.prefix, NULL) FROM subnet6 AS s
        WHERE s.is_delegation = (l.length < 128) AND s.first_n <= l.address_n ORDER BY s.first_n DESC LIMIT 1) AS subnet,
    CASE l.state WHEN 1 THEN 'bound' WHEN 2 THEN 'released' WHEN 3 THEN 'expired' WHEN 4 THEN 'declined' ELSE 'revoked' END AS state,
    l.virtual_duid AS duid,
    l.iaid,
    l.virtual_hw_address AS hw_address,
    l.hw_type,
    CASE l.hw_source WHEN 1 THEN 'duid' WHEN 2 THEN 'relay' WHEN 3 THEN 'link' END AS hw_source,
    iif(instr(l.hostname, x'00') OR CAST(l.hostname AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(l.hostname)), CAST(l.hostname AS TEXT)) AS hostname,
    strftime('%Y-%m-%dT%H:%M:%fZ', l.started_at_wall / 1000.0, 'unixepoch') AS started_at,
    strftime('%Y-%m-%dT%H:%M:%fZ', l.renewed_at_wall / 1000.0, 'unixepoch') AS renewed_at,
    coalesce(strftime('%Y-%m-%dT%H:%M:%fZ', l.expires_at_wall / 1000.0, 'unixepoch'), 'never') AS expires_at,
    coalesce(strftime('%Y-%m-%dT%H:%M:%fZ', l.held_until_wall / 1000.0, 'unixepoch'), 'never') AS held_until,
    l.node,
    l.next_hop,
    l.link_address AS relay,
    l.relay_address,
    iif(instr(l.interface_id, x'00') OR CAST(l.interface_id AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(l.interface_id)), CAST(l.interface_id AS TEXT)) AS interface_id,
    iif(instr(l.remote, x'00') OR CAST(l.remote AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(l.remote)), CAST(l.remote AS TEXT)) AS remote_id,
    iif(instr(l.subscriber_id, x'00') OR CAST(l.subscriber_id AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(l.subscriber_id)), CAST(l.subscriber_id AS TEXT)) AS subscriber_id,
    nullif(lower(hex(l.relay_id)), '') AS relay_id,
    iif(instr(l.vendor_class, x'00') OR CAST(l.vendor_class AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(l.vendor_class)), CAST(l.vendor_class AS TEXT)) AS vendor_class,
    iif(instr(l.user_class, x'00') OR CAST(l.user_class AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(l.user_class)), CAST(l.user_class AS TEXT)) AS user_class,
    l.started_at_wall AS started_at_ms,
    l.renewed_at_wall AS renewed_at_ms,
    l.expires_at_wall AS expires_at_ms,
    l.held_until_wall AS held_until_ms,
    lower(hex(l.address_n)) AS address_hex,
    iif(instr(l.client_hostname, x'00') OR CAST(l.client_hostname AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(l.client_hostname)), CAST(l.client_hostname AS TEXT)) AS client_hostname,
    (SELECT printf('%s.%s', d.label, d.zone) FROM dns_record AS d
        WHERE d.address = l.address_n AND length(d.address) = 16 AND d.lease_slot <> 0 AND d.state = 1) AS dns_name
FROM (SELECT *,
    nullif(substr(remote_id, 5), x'') AS remote, -- behind its enterprise number
    started_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= started_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS started_at_wall,
    renewed_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= renewed_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS renewed_at_wall,
    min(nullif(expires_at_ms, 9223372036854775807) + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= expires_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0),
        iif(expires_at_ms > (SELECT cluster_time_ms FROM meta), 9223372036854775807, (SELECT cluster_time_ms FROM cluster))) AS expires_at_wall,
    nullif(held_until_ms, 9223372036854775807) + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= held_until_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS held_until_wall
    FROM lease6 WHERE hold IS NULL OR hold & 4 = 0) AS l; -- a spare address has no client

CREATE VIEW active_leases6 AS
SELECT *
FROM leases6
WHERE state = 'bound'
    AND coalesce(expires_at_ms > (SELECT cluster_time_ms FROM cluster), 1);

-- Leases and registrations, ended and current. It has the layers of `history`.
CREATE VIEW address_history6 AS
SELECT
    h.address,
    h.prefix_length,
    CASE WHEN h.iaid IS NULL THEN 'registered' WHEN h.prefix_length = 128 THEN 'address' ELSE 'prefix' END AS kind,
    h.network,
    h.shown_duid AS duid,
    h.iaid,
    h.shown_hw_address AS hw_address,
    iif(instr(h.hostname, x'00') OR CAST(h.hostname AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(h.hostname)), CAST(h.hostname AS TEXT)) AS hostname,
    iif(instr(h.interface_id, x'00') OR CAST(h.interface_id AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(h.interface_id)), CAST(h.interface_id AS TEXT)) AS interface_id,
    iif(instr(h.remote_id, x'00') OR CAST(h.remote_id AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(h.remote_id)), CAST(h.remote_id AS TEXT)) AS remote_id,
    h.node,
    strftime('%Y-%m-%dT%H:%M:%fZ', h.started_at_wall / 1000.0, 'unixepoch') AS started_at,
    strftime('%Y-%m-%dT%H:%M:%fZ', h.renewed_at_wall / 1000.0, 'unixepoch') AS renewed_at,
    strftime('%Y-%m-%dT%H:%M:%fZ', h.ended_at_wall / 1000.0, 'unixepoch') AS ended_at,
    h.reason,
    h.started_at_wall AS started_at_ms,
    h.renewed_at_wall AS renewed_at_ms,
    h.ended_at_wall AS ended_at_ms,
    (SELECT CAST(b.comment AS TEXT) FROM label AS b
        WHERE (b.kind = 'hw-address' AND b.value = h.hw_address) OR (b.kind = 'client-id' AND b.value = h.duid)
        ORDER BY b.kind DESC LIMIT 1) AS label,
    strftime('%Y-%m-%dT%H:%M:%fZ', h.expires_at_wall / 1000.0, 'unixepoch') AS expires_at,
    h.expires_at_wall AS expires_at_ms
FROM (SELECT *,
    coalesce(from_ms, started_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= started_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0)) AS started_at_wall,
    min(max(renewed_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= renewed_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0),
        coalesce(from_ms, 0)), coalesce(until_ms, 0x7fffffffffffffff)) AS renewed_at_wall,
    coalesce(until_ms, ended_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= ended_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0)) AS ended_at_wall
FROM (SELECT u.*,
    coalesce(hw_address_text, iif(length(hw_address) = 6,
        lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%s', hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)),
            hex(substr(hw_address, 4)), hex(substr(hw_address, 5)), hex(substr(hw_address, 6)))),
        nullif(rtrim(lower(printf('%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s:%.2s',
            hex(hw_address), hex(substr(hw_address, 2)), hex(substr(hw_address, 3)), hex(substr(hw_address, 4)),
            hex(substr(hw_address, 5)), hex(substr(hw_address, 6)), hex(substr(hw_address, 7)), hex(substr(hw_address, 8)),
            hex(substr(hw_address, 9)), hex(substr(hw_address, 10)), hex(substr(hw_address, 11)), hex(substr(hw_address, 12)),
            hex(substr(hw_address, 13)), hex(substr(hw_address, 14)), hex(substr(hw_address, 15)), hex(substr(hw_address, 16)))), ':'), ''))) AS shown_hw_address,
    lower(hex(duid)) AS shown_duid
FROM (
    SELECT address6 AS address, prefix_length, network, client_key AS duid, iaid, hw_address, hostname, circuit_id AS interface_id,
        remote_id, node, started_at_ms, renewed_at_ms, ended_at_ms, coalesce(cause, reason) AS reason, from_ms, until_ms,
        NULL AS expires_at_wall, hw_address_text
    FROM lease_history
    WHERE address6 IS NOT NULL
    UNION ALL
    SELECT address, length, CAST(network AS TEXT), duid, iaid, hw_address, hostname, interface_id,
        nullif(substr(remote_id, 5), x''), node, started_at_ms, renewed_at_ms, NULL,
        iif(expiry <= (SELECT cluster_time_ms FROM cluster WHERE feature_level >= 8), iif(state = 1, 'expired', 'revoked'), NULL),
        (SELECT s.since_ms FROM history_since AS s WHERE s.address = l.address),
        iif(expiry <= (SELECT cluster_time_ms FROM cluster WHERE feature_level >= 8), expiry, NULL),
        iif(expiry > (SELECT cluster_time_ms FROM cluster), expiry, NULL), NULL
    FROM (SELECT *, -- as in `history`
        nullif(expires_at_ms, 0x7fffffffffffffff) + coalesce(iif(renewed_at_ms < (SELECT max(since_ms) FROM wall),
            min(coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= renewed_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0),
                coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= expires_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0)),
            (SELECT offset_ms FROM wall ORDER BY since_ms DESC LIMIT 1)), 0) AS expiry FROM lease6) AS l
    WHERE (state = 1 OR state = 5)
        AND NOT EXISTS (SELECT 1 FROM history_since AS s WHERE s.address = l.address AND s.since_ms >= expiry)
    UNION ALL
    SELECT address, 128, CAST(network AS TEXT), duid, NULL, hw_address, hostname, interface_id,
        nullif(substr(remote_id, 5), x''), node, started_at_ms, renewed_at_ms, NULL, NULL, NULL, NULL,
        nullif(expires_at_ms, 0x7fffffffffffffff) + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= expires_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0),
        NULL
    FROM registration
) AS u LEFT JOIN meta ON meta.rowid = 0)) AS h;

CREATE VIEW history6 AS
SELECT *
FROM address_history6
WHERE iaid IS NOT NULL;

CREATE VIEW registrations AS
SELECT
    r.address,
    CAST(r.network AS TEXT) AS network,
    lower(hex(r.duid)) AS duid,
    r.virtual_hw_address AS hw_address,
    iif(instr(r.hostname, x'00') OR CAST(r.hostname AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(r.hostname)), CAST(r.hostname AS TEXT)) AS hostname,
    (SELECT printf('%s.%s', d.label, d.zone) FROM dns_record AS d
        WHERE d.address = r.address_n AND length(d.address) = 16 AND d.lease_slot <> 0 AND d.state = 1) AS dns_name,
    r.link_address AS relay,
    iif(instr(r.interface_id, x'00') OR CAST(r.interface_id AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(r.interface_id)), CAST(r.interface_id AS TEXT)) AS interface_id,
    iif(instr(r.remote, x'00') OR CAST(r.remote AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(r.remote)), CAST(r.remote AS TEXT)) AS remote_id,
    r.node,
    strftime('%Y-%m-%dT%H:%M:%fZ', r.started_at_wall / 1000.0, 'unixepoch') AS started_at,
    strftime('%Y-%m-%dT%H:%M:%fZ', r.renewed_at_wall / 1000.0, 'unixepoch') AS renewed_at,
    strftime('%Y-%m-%dT%H:%M:%fZ', r.expires_at_wall / 1000.0, 'unixepoch') AS expires_at,
    r.started_at_wall AS started_at_ms,
    r.renewed_at_wall AS renewed_at_ms,
    r.expires_at_wall AS expires_at_ms
FROM (SELECT *,
    nullif(substr(remote_id, 5), x'') AS remote, -- behind its enterprise number
    started_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= started_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS started_at_wall,
    renewed_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= renewed_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS renewed_at_wall,
    expires_at_ms + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= expires_at_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS expires_at_wall
    FROM registration) AS r
LEFT JOIN meta ON meta.rowid = 0;

CREATE VIEW pools6 AS
SELECT network, subnet, kind, first_address, last_address, prefix_length, size, used, reserved,
    max(size - used - reserved - closed, 0) AS free,
    round(100.0 * (used + reserved + closed) / max(size, 1), 1) AS used_percent,
    spare, closed
FROM (
    SELECT
        n.name AS network,
        p.subnet,
        iif(p.is_delegation, 'prefix', 'address') AS kind,
        p.first AS first_address,
        p.last AS last_address,
        p.length AS prefix_length,
        CAST(p.size AS NUMERIC) AS size,
        coalesce(u.used, 0) AS used,
        coalesce(u.spare, 0) AS spare,
        coalesce(u.closed, 0) AS closed,
        (SELECT coalesce(sum(1 << max(p.length - r.length, 0)), 0)
            FROM (SELECT DISTINCT first_n, length FROM reserved6 WHERE first_n BETWEEN p.first_n AND p.last_n) AS r
            WHERE r.first_n > coalesce((SELECT e.last_n FROM pool6_exclude AS e WHERE e.first_n <= r.first_n ORDER BY e.first_n DESC LIMIT 1), x'')
                AND r.first_n NOT IN (SELECT address_n FROM lease6
                    WHERE (state = 1 OR state >= 4) AND (held_until_ms > (SELECT cluster_time_ms FROM meta) OR hold & 16))
        ) AS reserved
    FROM pool6 AS p
    JOIN network AS n ON n.id = p.network_id
    LEFT JOIN pool6_use AS u ON u.is_delegation = p.is_delegation AND u.first_n = p.first_n
);

-- For the view of the pools.
CREATE VIEW pool6_use AS
SELECT is_delegation, first_n, sum(is_used) AS used,
    sum(is_spare AND NOT is_reserved) AS spare,
    sum(NOT (is_used OR is_spare OR is_kept OR is_reserved)) AS closed
FROM (
    SELECT l.length < 128 AS is_delegation,
        l.state = 1 OR l.state >= 4 AS is_used,
        l.hold & 15 IS 5 AS is_spare,
        l.hold & 31 IS 17 AS is_kept,
        l.address_n IN (SELECT first_n FROM reserved6) AS is_reserved,
        (SELECT iif(l.address_n <= p.last_n, p.first_n, NULL) FROM pool6 AS p
            WHERE p.is_delegation = (l.length < 128) AND p.first_n <= l.address_n ORDER BY p.first_n DESC LIMIT 1) AS first_n
    FROM lease6 AS l
    WHERE (l.state = 1 OR l.state >= 4 OR l.hold & 3) AND (l.held_until_ms > (SELECT cluster_time_ms FROM meta) OR l.hold & 16)
        AND l.address_n > coalesce((SELECT e.last_n FROM pool6_exclude AS e WHERE e.first_n <= l.address_n ORDER BY e.first_n DESC LIMIT 1), x'')
)
GROUP BY is_delegation, first_n;

-- What a router needs for each delegated prefix. The route lasts as long as the hold.
CREATE VIEW routes6 AS
SELECT
    printf('%s/%d', address, prefix_length) AS prefix,
    next_hop,
    network,
    relay,
    interface_id,
    duid,
    expires_at,
    held_until,
    expires_at_ms,
    held_until_ms
FROM leases6
WHERE prefix_length < 128 AND state = 'bound'
    AND NOT EXISTS (SELECT 1 FROM prefix_value AS v WHERE v.state = 3 AND upper(address_hex) BETWEEN hex(v.first_n) AND hex(v.last_n))
    AND (held_until_ms IS NULL OR held_until_ms > (SELECT cluster_time_ms FROM cluster));

-- The values of named prefixes, and without a name the subnets and pools with `retire`.
CREATE VIEW named_prefixes AS
SELECT
    nullif(printf('%s', name), '') AS name,
    printf('%s/%d', address, length) AS prefix,
    CASE state WHEN 1 THEN 'current' WHEN 2 THEN 'ending' ELSE 'ended' END AS state,
    nullif(printf('%s', source), '') AS source,
    coalesce(strftime('%Y-%m-%dT%H:%M:%fZ', since_wall / 1000.0, 'unixepoch'), 'never') AS since,
    coalesce(strftime('%Y-%m-%dT%H:%M:%fZ', preferred_until_wall / 1000.0, 'unixepoch'), 'never') AS preferred_until,
    coalesce(strftime('%Y-%m-%dT%H:%M:%fZ', valid_until_wall / 1000.0, 'unixepoch'), 'never') AS valid_until,
    since_wall AS since_ms,
    preferred_until_wall AS preferred_until_ms,
    valid_until_wall AS valid_until_ms
FROM (SELECT *,
    nullif(since_ms, 9223372036854775807) + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= v.since_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS since_wall,
    nullif(preferred_until_ms, 9223372036854775807) + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= v.preferred_until_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS preferred_until_wall,
    nullif(valid_until_ms, 9223372036854775807) + coalesce((SELECT w.offset_ms FROM wall AS w WHERE w.since_ms <= v.valid_until_ms ORDER BY w.since_ms DESC LIMIT 1), 0) AS valid_until_wall
    FROM prefix_value AS v);

-- The rows of both families.
CREATE VIEW addresses AS
SELECT 4 AS family, address, 32 AS prefix_length, 'address' AS kind, network, hw_address, client_id, hostname, dns_name, state,
    started_at, renewed_at, expires_at, held_until, node, started_at_ms, renewed_at_ms, expires_at_ms, held_until_ms
FROM leases
UNION ALL
SELECT 6, address, prefix_length, kind, network, hw_address, duid, hostname, dns_name, state,
    started_at, renewed_at, expires_at, held_until, node, started_at_ms, renewed_at_ms, expires_at_ms, held_until_ms
FROM leases6;

-- A row for each MAC address that has an active lease. Lists have a space between their items.
CREATE VIEW machines AS
SELECT
    hw_address,
    max(hostname) AS hostname,
    max(dns_name) AS dns_name,
    group_concat(iif(family = 4, address, NULL), ' ') AS addresses,
    group_concat(iif(family = 6 AND kind = 'address', address, NULL), ' ') AS addresses6,
    group_concat(iif(kind = 'prefix', printf('%s/%d', address, prefix_length), NULL), ' ') AS prefixes,
    replace(group_concat(DISTINCT iif(family = 6, client_id, NULL)), ',', ' ') AS duids,
    replace(group_concat(DISTINCT network), ',', ' ') AS networks,
    strftime('%Y-%m-%dT%H:%M:%fZ', max(renewed_at_ms) / 1000.0, 'unixepoch') AS renewed_at,
    max(renewed_at_ms) AS renewed_at_ms
FROM ( -- not `addresses`, of which SQLite would compute every column
    SELECT 4 AS family, address, 32 AS prefix_length, 'address' AS kind, network, hw_address, NULL AS client_id, hostname, dns_name, renewed_at_ms
    FROM active_leases
    UNION ALL
    SELECT 6, address, prefix_length, kind, network, hw_address, duid, hostname, dns_name, renewed_at_ms
    FROM active_leases6
    LIMIT -1 -- keeps the condition out, which would format each MAC address twice
)
WHERE hw_address IS NOT NULL
GROUP BY hw_address
UNION ALL -- No rows. SQLite expects too few groups to make an index for a join with them.
SELECT NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL FROM lease WHERE 0;
