"""Three nodes with a long history get their 2049th lease by the same log entry, and make their indexes while they serve.

No client waits a second meanwhile. A node that is killed in the middle makes them at its next start, and has lost nothing.
"""
import contextlib
import os
import sqlite3
import time

from conftest import equal_rows, serving
from lab import PATIENCE_S, wait_for
from load import check, load_on

ENDED = int(os.environ.get("LEASEHOLD_ENDED", 60000))  # with a million, it takes five minutes
LEASES = 2049
PAST = """with recursive number (n) as (select 1 union all select n + 1 from number where n < :ended)
    insert into lease_history (id, address, address_text, client_key, hw_type, hw_address, hw_address_text, node,
        started_at_ms, renewed_at_ms, ended_at_ms, reason)
    select n, 0, printf('10.9.%d.%d', n * 7 % 256, n * 11 % 251), x'01', 1, x'', printf('06:%08x', n * 2654435761 % 4294967296),
        1, :now, :now, :now, 'expired' from number"""

lab = serving("""\
networks:
  - name: lan
    subnets: [{subnet: 192.168.77.0/24, pools: [{range: 192.168.77.100-192.168.77.199}]}]
  - name: campus
    subnets: [{subnet: 10.8.0.0/16, pools: [{range: 10.8.0.1-10.8.255.254}]}]
""")


def has(node, name):
    return bool(node.sql(f"select 1 from sqlite_schema where name = '{name}'"))


def test_clients_are_served_while_all_nodes_make_their_indexes(lab, tmp_path):
    now = int(time.time())
    for node in lab.nodes.values():
        node.stop()
    for node in lab.nodes.values():
        with contextlib.closing(sqlite3.connect(node.database)) as database, database:
            database.execute(PAST, {"ended": ENDED, "now": 1000 * (now - 3600)})
    for node in lab.nodes.values():
        node.start()
    lab.wait_until_serving()
    victim = lab.nodes[3]
    victim.ctl("node", "drain", "3")  # a kill between a lease and its ACK would make that client retransmit
    assert wait_for(lambda: all(node.status()["leader"] in (1, 2) for node in lab.nodes.values()))
    loads = load_on(lab, lab.add_client("load", "02:00:00:00:dd:40"))
    assert not any(has(node, "draft") or has(node, "binding_by_hw_address_text") for node in lab.nodes.values())

    leases = tmp_path / "dnsmasq.leases"
    leases.write_text("".join(f"{now + 3600} 02:00:00:01:{n >> 8:02x}:{n & 255:02x} 10.8.{200 + (n >> 8)}.{n & 255} * *\n"
                              for n in range(LEASES)))
    lab.nodes[1].ctl("lease", "import", "dnsmasq", str(leases))
    assert wait_for(lambda: has(victim, "draft"))
    victim.kill(at_once=True)
    victim.start()
    for node in lab.nodes.values():
        assert wait_for(lambda n=node: "event=database-indexed" in n.log_text(), PATIENCE_S + ENDED / 2000)
    check(loads, lab, "indexed")

    for node in lab.nodes.values():
        assert node.sql("pragma integrity_check") == [("ok",)]
        assert node.sql("select count(*) from history where reason = 'expired' and hw_address like '06:%'") == [(ENDED,)]
        assert "USING INDEX binding_by_" in str(node.sql("explain query plan select 1 from history where address = '10.8.200.7'"))
        assert "10.8.200.7" in node.ctl("who", "02:00:00:01:00:07")
        assert "database-set-aside" not in node.log_text()
    assert equal_rows(lab)
