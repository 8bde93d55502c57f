"""The database of a campus, made by SQL, and an operator's joins over it. For tests/bench/sql and tests/lint/check_joins."""
import pathlib
import re
import sqlite3

import empty_db

SOURCE = pathlib.Path(__file__).resolve().parents[2]
NOW_MS = 1772452800000  # of tests/samples/leases.sql
SPREAD_PRIME = 7368787
VENDORS = (b"MSFT 5.0", b"android-dhcp-14", None, b"dhcpcd-9.4.1:Linux-6.1.0:x86_64", b"Hewlett-Packard JetDirect")

# For each statement, n counts from 0 up to the number before it. Network k is 10.0.0.0/24 plus k, and has 100 leases.
ROWS = (
    (":leases / 100", "INSERT INTO network SELECT n + 10, 'net' || n"),
    (":leases / 100", "INSERT INTO subnet SELECT 167772160 + n * 256, n + 10, 24"),
    (":leases / 100", "INSERT INTO pool SELECT n + 10, 167772160 + n * 256, 167772170 + n * 256, 167772409 + n * 256"),
    ("1", "INSERT INTO subnet6 SELECT 0, x'00', x'ff', '2001:db8::/32', 10"),
    (":leases", """INSERT INTO binding (id, address, state, subnet_id, client_key, hw_type, hw_address, started_at_ms,
        renewed_at_ms, expires_at_ms, held_until_ms, node, server_id, relay, hostname, vendor_class, circuit_id, remote_id,
        address_text, hw_address_text)
    SELECT (-2 << 60) + n + 1,
        address(n), iif(n % 20 = 19, 'expired', iif(n % 1000 = 1, 'declined', 'bound')), address(n) & -256,
        key(iif(n % 100 = 50, n - 1, n)), 1, mac(iif(n % 100 = 50, n - 1, n)), :now - n % 86400 * 1000, :now - n % 600 * 1000,
        :now + iif(n % 20 = 19, -86400000 * (n % 30), 1800000 + n % 1800 * 1000),
        :now + iif(n % 20 = 19, -86400000 * (n % 30), 1800000 + n % 1800 * 1000), 1 + n % 3, 167772161, (address(n) & -256) + 1,
        CAST('host-' || n AS BLOB), vendor(n), CAST('Gi1/0/' || (n % 48) AS BLOB), CAST('switch-' || (n / 48) AS BLOB),
        ip_text(address(n)), mac_text(mac(iif(n % 100 = 50, n - 1, n)))"""),
    (":ended", """INSERT INTO binding (id, address, client_key, hw_type, hw_address, hostname, circuit_id, remote_id, node,
        started_at_ms, renewed_at_ms, ended_at_ms, reason, address_text, hw_address_text)
    SELECT n + 1, address(n + n / :leases + 1), key(n % :leases), 1, mac(n % :leases), CAST('host-' || (n % :leases) AS BLOB),
        CAST('Gi1/0/' || (n % :leases % 48) AS BLOB), CAST('switch-' || (n % :leases / 48) AS BLOB), 1 + n % 3,
        :now - (31 - n * 30 / :ended) * 86400000, :now - (30 - n * 30 / :ended) * 86400000,
        :now - (28 - n * 27 / :ended) * 86400000,
        iif(n % 1000 = 7, 'declined', iif(n % 3, 'expired', 'released')),
        ip_text(address(n + n / :leases + 1)), mac_text(mac(n % :leases))"""),
    (":ended / 10", """INSERT INTO binding (id, address, address_text, prefix_length, iaid, client_key, hw_type, hw_address,
        hw_address_text, network, node, started_at_ms, renewed_at_ms, ended_at_ms, reason)
    SELECT :ended + n + 1, 0, address6((n + 1) % (:leases / 4)), 128, 1, key(n * 4 % :leases), 1, mac(n * 4 % :leases),
        mac_text(mac(n * 4 % :leases)), 'net0', 1, :now - 7200000, :now - 7200000, :now - 3600000, 'expired'"""),
    (":leases / 4", """INSERT INTO binding (id, address, address_text, prefix_length, state, iaid, started_at_ms, renewed_at_ms,
        expires_at_ms, held_until_ms, node, hw_type, hw_source, client_key, hw_address, hw_address_text, network, address_n)
    SELECT (-1 << 60) + n + 1, 0, address6(n), iif(n % 10, 128, 64), 'bound', 1, :now - 3600000, :now,
        :now + 3600000, :now + 3600000, 1, 1, 2, key(n * 4), mac(n * 4), mac_text(mac(n * 4)), 'net0',
        CAST(printf('%016d', n) AS BLOB)"""),
    (":leases / 10", """INSERT INTO binding (id, address, address_text, prefix_length, address_n, started_at_ms, renewed_at_ms,
        expires_at_ms, node, hw_type, hw_source, client_key, hw_address, hw_address_text, network)
    SELECT (-3 << 60) + n + 1, 0, printf('2001:db8::%x:%x', 1 + n / 65535, n % 65535), 128, CAST(printf('r%015d', n) AS BLOB),
        :now, :now, :now + 3600000, 1, 1, 2, key(n * 10), mac(n * 10), mac_text(mac(n * 10)), 'net0'"""),
    (":leases / 5", """INSERT INTO reservation (id, origin, version, put_at_ms, address, subnet_id, hw_type, hw_address, hostname)
    SELECT n + 10, 'file', 1, :now, address(n * 5) + iif(n % 10, 0, 100), address(n * 5) & -256, 1, mac(n * 5 + (n % 50 = 1)),
        CAST('fixed-' || n AS BLOB)"""),
    (":leases / 100", "INSERT INTO label SELECT 'hw-address', mac(n * 100), 1, :now, CAST('label ' || n AS BLOB), NULL"),
    (":leases / 100", "INSERT INTO block SELECT 'hw-address', mac(n * 100 + 2), 1, :now, NULL, NULL, NULL"),
    (":leases", """INSERT INTO event (sequence, at_ms, kind, node, address, client_key, hw_type, hw_address)
    SELECT n + 1000000, :now, 'bound', 1, address(n), key(n), 1, mac(n)"""),
    (":leases / 2", """INSERT INTO dns_record SELECT n + 100, :now, 0, 1, n + 1, 3600, 1, 1, 0, 0, octets(address(n)),
        CAST('host-' || n AS BLOB), CAST('example' AS BLOB), x'', CAST(x'00' || key(n) AS BLOB), x'', NULL"""),
)


def joins() -> list[tuple[str, str]]:
    """The title and the statement of each query in tests/samples/joins.sql."""
    return re.findall(r"^-- (.+)\n(select[^;]+);", (SOURCE / "tests/samples/joins.sql").read_text(), re.M)


def mac(n: int) -> bytes:
    return bytes([0, 0x11, 0x22 + n % 40]) + (n * SPREAD_PRIME % (1 << 24)).to_bytes(3, "big")


def create(path: str | pathlib.Path) -> sqlite3.Connection:
    """Makes the tables and views, with the sample office but without its leases."""
    database = empty_db.create(SOURCE, path)
    database.executescript((SOURCE / "tests/samples/leases.sql").read_text())
    database.executescript("DELETE FROM binding")
    return database


def fill(path: str | pathlib.Path, leases: int, ended: int) -> sqlite3.Connection:
    """Makes a campus with @leases leases and @ended rows of history. Clients come in no order of addresses."""
    def address(n: int) -> int:
        network, host = divmod(n * SPREAD_PRIME % leases, 100)
        return 0x0a000000 + network * 256 + 10 + host

    database = create(path)
    database.create_function("address", 1, address)
    database.create_function("address6", 1, lambda n: f"2001:db8:{1 + n // 65535:x}:{1 + n % 65535:x}::")
    database.create_function("vendor", 1, lambda n: VENDORS[n * 7 % 23 % len(VENDORS)])
    database.create_function("octets", 1, lambda n: n.to_bytes(4, "big"))
    database.create_function("mac", 1, mac)
    database.create_function("key", 1, lambda n: b"\x01" + mac(n))
    for count, insert in ROWS:
        database.execute(f"WITH RECURSIVE number (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM number WHERE n + 1 < {count}) "
                         f"{insert} FROM number", {"leases": leases, "ended": ended, "now": NOW_MS})
    database.commit()
    return database


def add_indexes(database: sqlite3.Connection) -> None:
    """Adds the indexes of a large node, by the statements that storage/db/binding_index.c leaves in the file."""
    source = (SOURCE / "storage/db/binding_index.c").read_text()
    statements = re.findall(r"CREATE INDEX binding_by_[^']+|INSERT INTO sqlite_stat1 [^;]+", source)
    for column in re.findall(r'"(\w+_text)"', source):
        database.executescript(";".join(statements).replace("%s", column))
    database.execute("ANALYZE sqlite_schema")


def statement(name: str, file: str = "storage/db/overlay.c") -> str:
    """The SQL that a C file has in the array @name."""
    literal = re.search(rf'{name}\[\] =((?:\s*"[^"]*")+);', (SOURCE / file).read_text())
    return "".join(re.findall(r'"([^"]*)"', literal[1]))


def add_overlay(database: sqlite3.Connection) -> None:
    """Lets the views show every tenth lease as lent, by the statements of storage/db/overlay.c."""
    columns = ", ".join(name for name, in database.execute("SELECT name FROM pragma_table_info('binding')"))
    database.executescript(database.execute(statement("make_table_sql")).fetchone()[0])
    database.execute(f"INSERT INTO loan SELECT {columns} FROM binding WHERE state NOT NULL AND id % 10 = 0")
    database.executescript(statement("union_sql"))
    database.executescript(database.execute(statement("make_views_sql")).fetchone()[0])
