"""What the operator of two nodes sees and does, and the price of `without-quorum: serve` among three."""
import contextlib
import json
from pathlib import Path

from alerts import kinds
from api_socket import get
from browser import Browser
from commands import refusal
from conftest import ask_for_text, equal_rows, network, no_crash, offline_ca_lab
from https import offer
from lab import PATIENCE_S, wait_for
from leases import HOLD_OPEN, release
from load import Rounds, all_go_on
from notified import ONE_RECEIVER
from office import Office, Page, printed
from rawclient import ACK, RawClient
from receiver_servers import WebServer
from witness_site import assert_all_well, run_printed, site


def import_spares(node, owner):
    """Imports leases of another server for two spare addresses of the node @owner. Returns the answer."""
    leases = [{"address": address, "hw_address": f"02:00:00:00:0{owner}:0{i}", "expires_at_ms": None}
              for i, (address,) in enumerate(node.sql(f"select address from spare_addresses where node = {owner} limit 2"))]
    return ask_for_text(node, "POST", "/v1/leases:import", json.dumps({"leases": leases}))[2]


def test_init_makes_a_cluster_of_two_and_a_witness_joins_while_a_client_is_served():
    page = Page("guides/OFFLINE-CA.md")
    with Office() as office:
        first, second, witness = site(office, "10.9.0.6")
        said = first.sh(page.block("leasehold init --nodes 192.168.1.2,192.168.1.3"))
        assert "with no time limit" in said and "leasehold init --witness ADDRESS" in said
        for line in printed(said):
            first.sh(line)
        assert_all_well(first, second)
        assert wait_for(lambda: "would serve with no time limit, with 4" in second.sh("leasehold status"))  # of 112
        load = Rounds(office.lab, office.lab.add_client("load", "02:00:00:00:dd:42"))
        try:
            run_printed(first, page.block("leasehold init --witness"))
            assert_all_well(first, second, witness)
            assert all_go_on([load])
            said = second.sh("leasehold status")
            assert "within a headroom of 30 min" in said and "has no effect unless exactly two nodes vote" in said, said
        finally:
            load.ends.set()
            load.join()
        assert load.answers == {(ACK, load.client.address)}


def test_the_survivor_says_whom_it_serves_and_when_that_ends():
    with offline_ca_lab(nodes=2) as lab, contextlib.closing(WebServer(lab.nodes[2].namespace, 8080)) as receiver:
        dead, survivor = lab.nodes.values()

        def is_told(*parts):
            return wait_for(lambda: any(all(part in str(json.loads(r.body)) for part in parts) for r in receiver.requests),
                            3 * PATIENCE_S)
        offer(survivor)
        lab.start("spare: 2\n" + network(headroom="16h"), ONE_RECEIVER)
        desk = lab.add_client("desk", "02:00:00:00:01:00")
        assert wait_for(lambda: kinds(survivor) == ["two-voters"])
        with Browser(survivor.namespace, lab.folder) as page:
            page.enter(survivor, "admin", "cluster")
            page.sees("If a server is left alone\nIt only renews leases.")
            page.looks_right("two-renew")
            page.click("Serve all clients")
            page.click("Review and apply")
            page.click("Apply")
            survivor.wait_until(lambda status: kinds(survivor) == [] and [p["spare"] for p in status.get("pools", [])] == [4])
            assert "headroom: 16h" in survivor.ctl("settings", "show").splitlines()
            assert get(survivor, "/v1/leases")["leases"] == []
            assert [m["address"] for m in get(survivor, "/v1/machines")["machines"]] == ["192.168.77.9"]
            printer = RawClient(lab, desk, mac=bytes.fromhex("020000000099"))
            assert printer.obtain() and RawClient(lab, desk).obtain() and equal_rows(lab)
            release(printer, survivor)
            assert wait_for(lambda: survivor.sql(f"select 1 from lease where state = 'released' and hold & {HOLD_OPEN}"))
            page.go("networks/lan")
            page.sees("Free")
            assert "spare" not in page.text().lower()
            page.looks_right("two-map")

            dead.kill()
            assert RawClient(lab, desk).obtain()
            for name in ("home", "cluster"):
                page.go(name)
                page.unfold("Node 1 is unreachable", "To edit, bring node 1 back, or confirm that it is off.",
                            "Free addresses left for new clients: 1 in lan")
                page.looks_right(f"two-alone-{name}")
            assert not page.complaints()
        assert is_told("Node 1 is down: node 2 has taken over", "are served for now; leases last until", "do not restart")
        said = survivor.ctl("status")
        assert "The only client loses its address in 14 h" in said, said
        assert "no running lease, the service ends in 1" in said, said
        assert "2 on its own" in survivor.ctl("status") and "answers alone" in survivor.ctl("node", "list")
        metrics = ask_for_text(survivor, "GET", "/metrics")[2]
        assert "leasehold_serves_without_quorum 1" in metrics and 'leasehold_spare_addresses{network="lan"} 1' in metrics
        assert RawClient(lab, desk).obtain()
        assert wait_for(lambda: "spares-used-up" in kinds(survivor))

        survivor.kill()
        survivor.start()
        assert is_told("Node 2 serves nobody", "Clients get no address from node 2")
        dead.start()
        assert wait_for(lambda: kinds(survivor) == []), kinds(survivor)

        assert "set pair-serves-alone: yes; in return, you must wipe" in survivor.ctl("status")
        with Browser(survivor.namespace, lab.folder) as page:
            page.enter(survivor, "admin", "cluster")
            page.sees("never start one from an old disk image")
            page.click("Let one node serve alone")
            page.click("Review and apply")
            page.click("Apply")
            survivor.wait_until(lambda status: status.get("holds", {}).get("pair") == "on")
            page.go("cluster")
            page.sees("with no time limit, also after a power cut")
            assert not page.complaints()
        assert "set pair-serves-alone" not in survivor.ctl("status")
        (old := Path(lab.folder, "dnsmasq.conf")).write_text("dhcp-range=192.168.77.100,192.168.77.150,255.255.255.0,1h\n")
        assert "pair-serves-alone: yes" in survivor.ctl("import", "dnsmasq", str(old))
        no_crash(lab)


def test_released_addresses_wait_for_a_dead_node_and_an_operator_declares_it_off():
    with offline_ca_lab() as lab:
        first, _, dead = lab.nodes.values()
        offer(first)
        lab.start("without-quorum: serve\nspare: 3\n" + network(headroom="16h"))
        client = RawClient(lab, lab.add_client("desk", "02:00:00:00:01:00"))
        address = client.obtain().yiaddr
        assert equal_rows(lab) and json.loads(import_spares(first, 2))["imported"] == 2
        assert len(first.sql("select 1 from events where kind = 'leases-imported'")) == 1
        assert "node 3 is running" in refusal(first, "node", "off", "3")
        dead.kill()
        release(client, first)
        assert wait_for(lambda: "may be serving alone: 1 so far" in first.ctl("status", check=False))
        assert [row["address"] for row in get(first, "/v1/leases")["leases"] if row["state"] != "bound"] == [address]
        assert wait_for(lambda: [get(first, "/v1/networks/lan/map")["cells"].count(letter) for letter in "pc"] == [9, 1])
        assert "may have given out without quorum" in import_spares(first, 3)
        with Browser(first.namespace, lab.folder) as page:
            page.enter(first, "admin", "cluster")
            page.sees("1 unused address waits for node 3.")  # with no end, like the imported leases
            page.looks_right("price")
            page.click("Node 3 is off")
            page.click("Yes, it is off")
            page.sees("4 unused addresses wait for node 3 until")  # with its spares
        assert wait_for(lambda: "confirmed that node 3 is off" in first.ctl("events", "--audit", "--json"))
        said = first.ctl("status")
        assert "unused addresses that wait for node 3: 4, until" in said and "leasehold node off" not in said
        no_crash(lab, killed=(3,))
