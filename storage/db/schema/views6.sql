-- The views of IPv6, and those of both families; views.sql describes the formats.

-- Every row, also those that only remember their last client.
CREATE VIEW leases6 AS
SELECT
    address_text AS address,
    prefix_length,
    iif(prefix_length = 128, 'address', 'prefix') AS kind,
    network_now AS network,
    (SELECT iif(l.address_n <= s.last_n, s.prefix, NULL) FROM subnet6 AS s
        WHERE s.is_delegation = (l.prefix_length < 128) AND s.first_n <= l.address_n ORDER BY s.first_n DESC LIMIT 1) AS subnet,
    +state AS state,
    virtual_client_id AS duid,
    iaid,
    hw_address_text AS hw_address,
    hw_type,
    CASE hw_source WHEN 1 THEN 'duid' WHEN 2 THEN 'relay' WHEN 3 THEN 'link' END AS hw_source,
    virtual_hostname AS hostname,
    started_at,
    renewed_at,
    expires_at,
    held_until,
    node,
    next_hop,
    link_address AS relay,
    relay_address,
    virtual_circuit_id AS interface_id,
    virtual_remote_id AS remote_id,
    iif(instr(subscriber_id, x'00') OR CAST(subscriber_id AS TEXT) GLOB '*[^ -~]*',
        '0x' || lower(hex(subscriber_id)), CAST(subscriber_id AS TEXT)) AS subscriber_id,
    nullif(lower(hex(relay_id)), '') AS relay_id,
    vendor_class_text AS vendor_class,
    user_class_text AS user_class,
    started_at_wall AS started_at_ms,
    renewed_at_wall AS renewed_at_ms,
    expires_at_wall AS expires_at_ms,
    held_until_wall AS held_until_ms,
    lower(hex(address_n)) AS address_hex,
    client_hostname_text AS client_hostname,
    dns_name
FROM lease_rows AS l
WHERE likelihood(id BETWEEN -1 << 60 AND -1, 1.0);

CREATE VIEW active_leases6 AS
SELECT *
FROM leases6
WHERE state = 'bound'
    AND coalesce(expires_at_ms > (SELECT cluster_time_ms FROM cluster), 1);

-- Leases and registrations, ended and current.
CREATE VIEW address_history6 AS
SELECT
    address_text AS address,
    prefix_length,
    CASE WHEN iaid IS NULL THEN 'registered' WHEN prefix_length = 128 THEN 'address' ELSE 'prefix' END AS kind,
    network,
    virtual_client_id AS duid,
    iaid,
    hw_address_text AS hw_address,
    virtual_hostname AS hostname,
    virtual_circuit_id AS interface_id,
    virtual_remote_id AS remote_id,
    node,
    started_at,
    renewed_at,
    ended_at,
    end_reason AS reason,
    started_at_wall AS started_at_ms,
    renewed_at_wall AS renewed_at_ms,
    ended_at_wall AS ended_at_ms,
    label,
    expires_at,
    expires_at_wall AS expires_at_ms
FROM history_rows
WHERE prefix_length IS NOT NULL;

CREATE VIEW history6 AS
SELECT *
FROM address_history6
WHERE iaid IS NOT NULL;

CREATE VIEW registrations AS
SELECT
    address_text AS address,
    network,
    virtual_client_id AS duid,
    hw_address_text AS hw_address,
    virtual_hostname AS hostname,
    dns_name,
    link_address AS relay,
    virtual_circuit_id AS interface_id,
    virtual_remote_id AS remote_id,
    node,
    started_at,
    renewed_at,
    nullif(expires_at, 'never') AS expires_at,
    started_at_wall AS started_at_ms,
    renewed_at_wall AS renewed_at_ms,
    expires_at_wall AS expires_at_ms
FROM lease_rows
WHERE likelihood(id < -2 << 60, 1.0);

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
                    WHERE state <> 'released' AND state <> 'expired'
                        AND (held_until_ms IS NULL OR held_until_ms > (SELECT cluster_time_ms FROM meta) OR hold & 16))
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
    SELECT l.prefix_length < 128 AS is_delegation,
        l.state <> 'released' AND l.state <> 'expired' AS is_used,
        l.hold & 15 IS 5 AS is_spare,
        l.hold & 31 IS 17 AS is_kept,
        l.address_n IN (SELECT first_n FROM reserved6) AS is_reserved,
        (SELECT iif(l.address_n <= p.last_n, p.first_n, NULL) FROM pool6 AS p
            WHERE p.is_delegation = (l.prefix_length < 128) AND p.first_n <= l.address_n ORDER BY p.first_n DESC LIMIT 1) AS first_n
    FROM lease6 AS l
    WHERE (l.state <> 'released' AND l.state <> 'expired' OR l.hold & 3)
        AND (l.held_until_ms IS NULL OR l.held_until_ms > (SELECT cluster_time_ms FROM meta) OR l.hold & 16)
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
    coalesce(strftime('%Y-%m-%d %H:%M:%f', since_wall / 1000.0, 'unixepoch'), 'never') AS since,
    coalesce(strftime('%Y-%m-%d %H:%M:%f', preferred_until_wall / 1000.0, 'unixepoch'), 'never') AS preferred_until,
    coalesce(strftime('%Y-%m-%d %H:%M:%f', valid_until_wall / 1000.0, 'unixepoch'), 'never') AS valid_until,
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
SELECT iif(prefix_length IS NULL, 4, 6) AS family, address_text AS address, coalesce(prefix_length, 32) AS prefix_length,
    iif(prefix_length < 128, 'prefix', 'address') AS kind, network_now AS network, hw_address_text AS hw_address,
    virtual_client_id AS client_id, virtual_hostname AS hostname, dns_name, +state AS state, started_at, renewed_at, expires_at,
    held_until, node, started_at_wall AS started_at_ms, renewed_at_wall AS renewed_at_ms, expires_at_wall AS expires_at_ms,
    held_until_wall AS held_until_ms
FROM lease_rows
WHERE likelihood(id BETWEEN -2 << 60 AND -1, 1.0);

-- A row for each MAC address that has an active lease. Lists have a space between their items.
CREATE VIEW machines AS
SELECT hw_address, hostname, dns_name, addresses, addresses6, prefixes, duids, networks,
    strftime('%Y-%m-%d %H:%M:%f', renewed_at_ms / 1000.0, 'unixepoch') AS renewed_at, renewed_at_ms
FROM (SELECT
    hw_address,
    CAST(max(hostname) AS TEXT) AS hostname,
    max(dns_name) AS dns_name,
    group_concat(iif(family = 4, address, NULL), ' ') AS addresses,
    group_concat(iif(family = 6 AND kind = 'address', address, NULL), ' ') AS addresses6,
    group_concat(iif(kind = 'prefix', printf('%s/%d', address, prefix_length), NULL), ' ') AS prefixes,
    replace(group_concat(DISTINCT iif(family = 6, client_id, NULL)), ',', ' ') AS duids,
    replace(group_concat(DISTINCT network), ',', ' ') AS networks,
    max(renewed_at_ms) AS renewed_at_ms
FROM addresses
WHERE state = 'bound' AND coalesce(expires_at_ms > (SELECT cluster_time_ms FROM cluster), 1) AND +hw_address IS NOT NULL
GROUP BY hw_address);
