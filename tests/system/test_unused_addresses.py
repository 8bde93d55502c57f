"""Under `without-quorum: serve`, a cluster with quorum withholds only the addresses that may be in use, and says why."""
import json
import time

import faults
from conftest import ask_for_text, no_crash, offline_ca_lab
from lab import LAN, PATIENCE_S, wait_for
from rawclient import RawClient
from witness import make_witness

POOL, SPARE = 20, 2
LEASE_S, MARGIN_S = 30, 11
TO_LEADER_MS = 1000  # the lone node dates the end of its row, and the leader the start of the next


def start(lab, detection="no", pool=f"{LAN}.100-{LAN}.{100 + POOL - 1}"):
    """Returns a namespace for clients."""
    lab.start(f"""\
without-quorum: serve
spare: {SPARE}
names: {{zone: home.arpa}}
networks:
  - name: lan
    headroom: 16h
    lease-time: {{default: 12h, min: 5s}}
    subnets: [{{subnet: 192.168.76.0/22, conflict-detection: {detection}, pools: [{{range: {pool}}}]}}]
""")
    return lab.add_client("desk", "02:00:00:00:aa:01")


def has_quorum(node):
    return node.status()["majority"]


def spares(node, owner):
    return {address for address, in node.sql(f"select address from spare_addresses where node = {owner}")}


def serve(lab, desk, n):
    for i in range(n):
        assert RawClient(lab, desk).obtain(PATIENCE_S), f"only {i} of {n} clients are served"


def why_full(lab, desk, node):
    """Lets one more client ask in vain. Returns the alert."""
    def alert():
        assert not RawClient(lab, desk).obtain(1)
        return " ".join(json.dumps(a) for a in node.status()["alerts"] if a["kind"] == "pool-full")
    return wait_for(alert)


def import_leases(node, addresses):
    leases = [{"address": a, "hw_address": f"02:00:00:00:07:{i:02x}", "expires_at_ms": None} for i, a in enumerate(addresses)]
    return ask_for_text(node, "POST", "/v1/leases:import", json.dumps({"leases": leases}))[2]


def test_after_a_power_cut_only_the_earlier_spare_addresses_wait():
    with offline_ca_lab(nodes=2) as lab:
        first, second = lab.nodes.values()
        desk = start(lab)
        assert wait_for(lambda: len(spares(first, 2)) == SPARE)
        earlier = spares(first, 2)
        with faults.killed(lab, first, second):
            pass
        serve(lab, desk, POOL - 2 * SPARE)
        assert "may have given them out on its own. They are free within 1 h" in why_full(lab, desk, first)
        assert "import it again after 20" in import_leases(first, earlier)
        first.ctl("verify")


def test_after_a_clean_stop_of_both_nodes_every_address_can_be_imported():
    with offline_ca_lab(nodes=2) as lab:
        first, second = lab.nodes.values()
        start(lab)
        with faults.restarted(lab, first):
            assert wait_for(lambda: not has_quorum(second))
            with faults.restarted(lab, second):
                pass
        assert wait_for(first.has_spares) and wait_for(second.has_spares)
        said = import_leases(first, [f"{LAN}.{100 + i}" for i in range(POOL)])
        assert json.loads(said).get("imported") == POOL, said
        no_crash(lab)


def test_beside_a_dead_server_a_vacant_hold_stays_and_the_pool_is_used():
    with offline_ca_lab() as lab:
        first, second, witness = lab.nodes.values()
        make_witness(witness)
        desk = start(lab)
        first.ctl("reservation", "add", f"{LAN}.10", "--hw-address", "02:00:00:00:00:10")
        assert wait_for(lambda: len(first.sql("select 1 from lease")) == 2 * SPARE + 1)
        second.kill()
        serve(lab, desk, POOL - SPARE)
        assert wait_for(lambda: "leasehold node off 2" in why_full(lab, desk, first))
        first.ctl("reservation", "set", f"{LAN}.10", "--hw-address", "02:00:00:00:00:11")
        assert "stays held" in first.ctl("lease", "release", f"{LAN}.10", "--json")
        assert first.sql("select 1 from lease where address & 255 = 10 and hold & 2")


def test_after_the_recovery_of_a_pair_the_rest_waits_an_hour():
    with offline_ca_lab(nodes=2) as lab:
        first, second = lab.nodes.values()
        desk = start(lab)
        second.kill()

        def recovers():
            first.ctl("recover", "--yes", check=False)
            return first.is_ready()
        assert wait_for(lambda: not first.is_ready()) and wait_for(recovers, 2 * PATIENCE_S, 1)
        serve(lab, desk, POOL - SPARE)
        said = why_full(lab, desk, first)
        assert f"recovery or restore: {SPARE}. The first is free within 1 h" in said and '"steps": ["Wait ' in said


def test_no_client_gets_the_address_of_a_router_that_fails_with_its_node():
    with offline_ca_lab(nodes=2) as lab:
        first, second = lab.nodes.values()
        routers = {f"{LAN}.{i}": lab.add_client(f"r{i}", f"02:00:00:00:07:{i:02x}") for i in (107, 109)}
        for address, namespace in routers.items():
            lab.ip(namespace, "address", "add", f"{address}/24", "dev", "eth0")
        desk = start(lab, detection="arp")
        assert wait_for(lambda: len(first.sql("select 1 from lease where state = 'released'")) == len(routers))
        assert wait_for(lambda: len(spares(first, 1) - routers.keys()) == SPARE)
        second.kill()
        for namespace in routers.values():
            lab.ip(namespace, "link", "set", "eth0", "down")
        assert wait_for(lambda: not first.is_ready())
        assert not {RawClient(lab, desk).obtain().yiaddr for _ in range(SPARE)} & routers.keys()


def test_leases_that_were_renewed_without_quorum_keep_running_and_keep_their_names():
    n = 480  # more than a node records at once, and than three quarters of the pool
    with offline_ca_lab(nodes=2) as lab:
        client, hosts = RawClient(lab, start(lab, pool="192.168.78.1-192.168.79.254")), {}
        for i in range(n):
            client.mac = client.hardware = bytes([2, 1, 0, 0, i // 256, i % 256])
            client.extra = [(12, b"host%d" % i), (51, LEASE_S.to_bytes(4, "big"))]
            hosts[client.mac] = client.obtain().yiaddr
        leader = lab.nodes[1].status()["leader"]
        first, second = lab.nodes[leader], lab.nodes[3 - leader]
        over_at = time.monotonic() + LEASE_S + MARGIN_S
        assert wait_for(lambda: second.sql("select count(dns_name) from active_leases") == [(n,)])
        with faults.stopped(lab, first):  # after a restart, cluster time could lose the outage
            assert wait_for(lambda: not second.is_ready())
            client.extra = []
            for client.mac, client.address in hosts.items():
                client.hardware = client.mac
                assert client.rebind().lease > 600
            time.sleep(max(0, over_at - time.monotonic()))  # the stored leases have to end
            alone_at_ms = int(time.time() * 1000) - 1000
        assert wait_for(lambda: second.sql("select count(*) from active_leases where renewed_at > started_at") == [(n,)])
        assert second.sql("select count(*) from events where kind = 'expired'") == [(0,)]
        # The node that wakes answers the old requests too, and may record them first. The other then fills in the history.
        covered = f"""select count(distinct h.address) from history h join history next using (address)
                      where h.reason = 'continued' and {alone_at_ms} between h.started_at_ms and h.ended_at_ms
                      and next.ended_at is null and abs(next.started_at_ms - h.ended_at_ms) < {TO_LEADER_MS}"""
        assert wait_for(lambda: second.sql(covered) == [(n,)])
        assert second.sql("select count(dns_name) from active_leases") == [(n,)]
