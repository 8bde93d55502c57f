"""Two of three nodes are dead: the last one says what that means for clients, and its names resolve, also after its restart."""
from alerts import alerts_by_id
from asker import NOERROR, NXDOMAIN, ask
from audit import let_lead
from browser import Browser
from conftest import equal_rows, no_crash, offline_ca_lab
from dhcp6 import ia_na
from dns_servers import add_host
from faults import drop_above
from https import offer
from lab import LAN, LAN6, PATIENCE_S, wait_for
from names import ZONE, NamedClient, network_with_names, questions_counted
from rawclient6 import Cable, Client6

SETTINGS = f"""\
names: {{zone: {ZONE}}}
headroom: 16h
classes: [{{name: brief, match: {{user-class: brief}}, lease-time: {{default: 8s, min: 8s}}}}]
networks:
  - name: lan
    subnets:
      - {{subnet: {LAN}.0/24, conflict-detection: no, pools: [{{range: {LAN}.100-{LAN}.200}}]}}
    ipv6: {{lease-time: 4h, subnets: [{{subnet: "{LAN6}::/64"}}]}}
"""
USER_CLASS = 77


def outage_of(node):
    assert wait_for(lambda: node.get("/healthz") and ("no-majority", node.number) in alerts_by_id(node))
    return node.status()["outage"]


def test_the_last_node_tells_when_clients_lose_their_addresses_and_resolves_their_names():
    with offline_ca_lab(families="46") as lab:
        last, *others = lab.nodes.values()
        offer(last)
        lab.start(SETTINGS)
        host, desk = add_host(lab, "host", f"{LAN}.60"), lab.add_client("desk", "02:00:00:00:01:00")
        with Cable(lab, desk) as cable:
            assert Client6(cable).obtain(ia_na(1))
        laptop = NamedClient(lab, desk, "laptop")
        laptop.extra.append((USER_CLASS, b"brief"))
        found = (NOERROR, [laptop.get().yiaddr])
        assert equal_rows(lab) and last.status()["outage"]["first_loss"] is None
        lab.kill(*others)

        outage = outage_of(last)
        columns = "select renewed_at_ms, expires_at_ms, held_until_ms from"
        leases = last.sql(f"{columns} leases") + last.sql(f"{columns} leases6")
        assert (outage["renews"], outage["leases"]) == (True, 2)
        assert [outage["first_loss_ms"], outage["last_loss_ms"]] == [held - 5000 - (held - at) // 8 for at, _, held in leases]
        said = last.ctl("status", check=False)
        assert "The first client loses its address in 1" in said and "Do not restart node 1" in said, said
        with Browser(last.namespace, lab.folder) as page:
            page.enter(last, "admin")
            for name in ("home", "cluster"):
                page.go(name)
                page.unfold("The first client loses its address in 1", "Do not restart node 1")
                assert "are unreachable" in page.driver.execute_script("return document.querySelector('main .grave').innerText")
                page.looks_right(f"no-quorum-{name}")

        expiry = last.sql("select strftime('%Y-%m-%dT%H:%M:%fZ', expires_at) from leases")[0][0]
        last.wait_until(lambda status: status["cluster_time"] > expiry)
        assert laptop.renew().yiaddr == found[1][0]
        assert ask(host, last.address, f"laptop.{ZONE}") == found, "the name lasts as long as the address"

        last.kill()
        last.start()
        outage = outage_of(last)
        assert (outage["renews"], outage["first_loss_ms"], outage["last_loss_ms"]) == (False, leases[0][1], leases[1][1])
        assert "A restart of node 1 makes nothing worse." in last.ctl("status", check=False)
        assert wait_for(lambda: ask(host, last.address, f"laptop.{ZONE}", seconds=0.1) == found)
        assert ask(host, last.address, f"nobody.{ZONE}").code == NXDOMAIN

        others[0].start()
        assert wait_for(last.is_ready) and last.status()["outage"]["leases"] == 0
        last.wait_until(lambda status: [pool["headroom_only"] for pool in status["pools"]] == [1], 2 * PATIENCE_S)
        no_crash(lab, killed=(3,))


def test_a_node_that_cannot_catch_up_after_its_start_leaves_dns_to_the_others(tmp_path):
    """Status messages and heartbeats fit the path to it, and the entry with new settings does not."""
    with offline_ca_lab(tls=False) as lab:
        first, behind = lab.nodes[1], lab.nodes[3]
        drop_above(lab, behind, 1500)
        lab.start(network_with_names())
        host = add_host(lab, "host", f"{LAN}.60")
        assert wait_for(lambda: ask(host, behind.address, f"printer.{ZONE}", seconds=0.1)) and equal_rows(lab)
        let_lead(lab, first)
        drop_above(lab, behind, 500)
        (tmp_path / "large.yaml").write_text(lab.completed(network_with_names()) + f"# {'large ' * 500}\n")
        first.apply_file(str(tmp_path / "large.yaml"))
        behind.kill(at_once=True)
        behind.start()
        assert wait_for(lambda: behind.get("/healthz") and ("node-stalled", 3) in alerts_by_id(behind), 4 * PATIENCE_S)
        before = questions_counted(behind)["BEHIND"]
        assert wait_for(lambda: ask(host, behind.address, f"printer.{ZONE}", seconds=0.1) is None
                        and questions_counted(behind)["BEHIND"] > before)
        no_crash(lab)
