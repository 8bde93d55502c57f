"""Rolling upgrades of clusters at an old feature level: two nodes answer every client, as three do.

The older nodes run the program of LEASEHOLD_OLDER at feature level 6 to 10. With -s the tests print the longest wait.
"""
import json
import re

import pytest

from audit import is_verified
from browser import Browser
from commands import refusal
from conftest import LEASEHOLD, apply_settings, ask_for_text, equal_rows, network, no_crash, offline_ca_lab, usual_lab
from https import offer
from lab import LAN, PATIENCE_S, wait_for
from load import Rounds, all_go_on, asking
from pair import KEY, cut_power, have_stock, is_recorded, loans_file, reunite, spares_of
from rawclient import ACK, RawClient
from versions import HIGHEST, OLDER, restart

RENEW = network(headroom="16h")
SERVE = "without-quorum: serve\n" + RENEW
PRINTER = "02:00:00:00:00:99"


def metric(node, name):
    """The lines of a metric, without its name. None if the node does not answer in time."""
    code, _, text = ask_for_text(node, "GET", "/metrics")
    return re.findall(rf"^leasehold_{name}\b ?(.*)", text, re.M) if code == 200 else None


def test_two_nodes_restart_in_turn_and_every_client_is_answered():
    with offline_ca_lab(nodes=2) as lab:
        for node in lab.nodes.values():
            node.program, node.environment["OLDER_LEVEL"] = OLDER, "6"
        lab.start(SERVE)
        namespace = lab.add_client("load", "02:00:00:00:dd:40")
        sleeper = RawClient(lab, namespace)  # its lease is older than the second start of either node
        asleep = sleeper.obtain().yiaddr
        loads = [Rounds(lab, namespace) for _ in range(6)]
        try:
            assert all_go_on(loads)
            for node in lab.nodes.values():
                other = lab.nodes[3 - node.number]
                assert node.stop() == 0
                loads += [Rounds(lab, namespace, is_guest=True) for _ in range(3)]
                assert all_go_on(loads)
                assert wait_for(lambda: metric(other, "spare_addresses_lent") == ['{network="lan"} 3'])
                assert node.number == 1 or sleeper.reboot().yiaddr == asleep
                node.program = LEASEHOLD
                node.start()
                assert wait_for(lambda: node.is_ready() and node.counts_all() and node.has_spares())
                assert wait_for(lambda: metric(other, "spare_addresses_lent") == ['{network="lan"} 0'])
                assert all_go_on(loads)
            other.wait_until(lambda status: status.get("feature_level_possible") == HIGHEST)
            other.ctl("upgrade", "finish")
            assert all_go_on(loads)
        finally:
            for load in loads:
                load.ends.set()
            for load in loads:
                load.join()
        waits = [wait for load in loads for wait in load.waits]
        print(f"{len(waits)} answers to {len(loads)} clients, the longest wait {max(waits):.1f} s")
        assert [load.answers for load in loads] == [{(ACK, load.client.address)} for load in loads]
        addresses = {(load.client.address,) for load in loads} | {(asleep,)}
        assert len(addresses) == len(loads) + 1
        assert equal_rows(lab) and set(lab.nodes[1].sql("select address from active_leases")) == addresses
        no_crash(lab)


def test_an_upgraded_pair_starts_alone_only_with_the_key(tmp_path):
    with offline_ca_lab(nodes=2) as lab:
        dead, survivor = lab.nodes.values()
        for node in lab.nodes.values():
            node.program, node.environment["OLDER_LEVEL"] = OLDER, "6"
        lab.start(SERVE)
        namespace = lab.add_client("load", "02:00:00:00:dd:42")
        sleeper = RawClient(lab, namespace)  # only the older program has stored its lease
        asleep = sleeper.obtain().yiaddr
        (tmp_path / "pair.yaml").write_text(KEY + SERVE)
        with asking(lab, namespace) as loads:
            for node in lab.nodes.values():
                restart(lab, node, LEASEHOLD)
                assert wait_for(node.has_spares) and all_go_on(loads)
            survivor.wait_until(lambda status: status.get("feature_level_possible") == HIGHEST)
            assert "leasehold upgrade finish" in refusal(survivor, "settings", "apply", str(tmp_path / "pair.yaml"), "--yes")
            survivor.ctl("upgrade", "finish")
            assert all_go_on(loads)
        clients = [sleeper] + [load.client for load in loads]
        assert is_recorded(survivor, clients) and spares_of(survivor) <= 10 and not loans_file(survivor).exists()
        cut_power(lab)
        survivor.start()
        assert wait_for(lambda: survivor.get("/healthz")) and sleeper.obtain(8) is None

        reunite(lab)
        with asking(lab, namespace) as loads:
            apply_settings(lab, KEY + SERVE)
            assert have_stock(lab, 11)  # more than `spare`; a full stock waits for the hour after the power cut
        clients += [load.client for load in loads]
        had = [client.address for client in clients]
        cut_power(lab)
        survivor.start()
        assert sleeper.obtain(2 * PATIENCE_S).yiaddr == asleep
        assert [client.reboot().yiaddr for client in clients] == had
        clients.append(RawClient(lab, namespace))
        assert clients[-1].obtain().yiaddr not in had
        reunite(lab)
        assert is_recorded(dead, clients)
        no_crash(lab)


@pytest.mark.parametrize("nodes", [2, 3])
def test_a_cluster_from_the_set_up_of_0_6_is_upgraded_under_load(nodes):
    with usual_lab(nodes) as lab:
        first, last = lab.nodes[1], lab.nodes[nodes]
        for node in lab.nodes.values():
            node.program, node.environment["OLDER_LEVEL"] = OLDER, "7"
        lab.start("spare: 10\n" + SERVE)
        namespace = lab.add_client("load", "02:00:00:00:dd:43")
        with asking(lab, namespace) as loads:
            for node in lab.nodes.values():
                restart(lab, node, LEASEHOLD)
                loads.append(Rounds(lab, namespace, is_guest=True))
                assert wait_for(node.has_spares) and all_go_on(loads)
            first.wait_until(lambda status: status.get("feature_level_possible") == HIGHEST)
            first.ctl("upgrade", "finish")
            assert all_go_on(loads)
        print(f"the longest wait was {max(wait for load in loads for wait in load.waits):.1f} s")
        assert is_recorded(first, [load.client for load in loads]) and equal_rows(lab)
        assert ("remove headroom: 16h" in first.ctl("status", check=False)) == (nodes == 3)
        assert wait_for(lambda: first.ctl("status", "--check", check=False).startswith("OK"))
        no_crash(lab)
        if nodes == 3:
            last.kill()
            assert wait_for(lambda: first.sql("select id from node_run where away_since_ms") == [(3,)])


def kea_result(node, family, command, arguments):
    body = json.dumps({"command": command, "arguments": arguments})
    return json.loads(ask_for_text(node, "POST", f"/kea/{family}", body, {"Content-Type": "application/json"})[2])[0]["result"]


def swap_reservations(node, tmp_path):
    """Two hosts trade their addresses in one change."""
    fixed = "select hw_address, address from reservations where address is not null order by 1"
    rows = node.sql(fixed)
    swapped = [(mac, address) for (mac, _), (_, address) in zip(rows, reversed(rows))]
    (tmp_path / "swap.csv").write_text("hw-address,address\n" + "".join(f"{mac},{address}\n" for mac, address in swapped))
    node.ctl("reservation", "import", str(tmp_path / "swap.csv"), "--update", "--accept", "file-outdated")
    assert wait_for(lambda: node.sql(fixed) == swapped)


@pytest.mark.parametrize("nodes", [2, 3])
def test_a_cluster_from_the_set_up_of_0_7_is_upgraded_under_load(nodes, tmp_path):
    """While the versions are mixed, each takes a change and loses its power. Kea's API then deletes the old hosts as before."""
    with usual_lab(nodes) as lab:
        first, last = lab.nodes[1], lab.nodes[nodes]
        for node in lab.nodes.values():
            node.program, node.environment["OLDER_LEVEL"] = OLDER, "8"
        lab.start()
        for i in (21, 22):
            first.ctl("reservation", "add", "--hw-address", f"02:00:00:00:07:{i}", "--address", f"{LAN}.{i}")
        hosts = [{"subnet-id": 0, "hw-address": f"02:00:00:00:07:0{i}"} for i in range(3)]
        assert [kea_result(first, 6, "reservation-add", {"reservation": host}) for host in hosts[:2]] == [0, 0]
        namespace = lab.add_client("load", "02:00:00:00:dd:44")
        with asking(lab, namespace) as loads:
            for node in lab.nodes.values():
                restart(lab, node, LEASEHOLD)
                for either in (first, last) if node is first else ():
                    swap_reservations(either, tmp_path)
                    either.kill()
                    loads.append(Rounds(lab, namespace, is_guest=True))
                    assert all_go_on(loads)
                    reunite(lab)
                assert all_go_on(loads)
            first.wait_until(lambda status: status.get("feature_level_possible") == HIGHEST)
            first.ctl("upgrade", "finish")
            loads.append(Rounds(lab, namespace))
            assert all_go_on(loads)
        print(f"the longest wait was {max(wait for load in loads for wait in load.waits):.1f} s")
        assert len({load.client.address for load in loads}) == len(loads)
        assert is_recorded(first, [load.client for load in loads]) and equal_rows(lab) and is_verified(first, nodes)
        assert wait_for(lambda: first.ctl("status", "--check", check=False).startswith("OK"))

        assert kea_result(first, 6, "reservation-update", {"reservation": hosts[1] | {"hostname": "pc"}}) == 0
        assert kea_result(first, 4, "reservation-add", {"reservation": hosts[2]}) == 0
        keys = [{"subnet-id": 0, "identifier-type": "hw-address", "identifier": host["hw-address"]} for host in hosts]
        assert [kea_result(first, 6, "reservation-del", key) for key in keys] == [0, 0, 1]
        no_crash(lab)


def test_a_pair_keeps_the_defaults_of_0_9_until_the_upgrade_is_finished():
    """Its settings have none of the keys, but for one network, whose values stay."""
    settings = network() + ("  - {name: far, without-quorum: renew,\n"
                            "     subnets: [{subnet: 10.9.0.0/24, conflict-detection: arp,\n"
                            "                pools: [{range: 10.9.0.10-10.9.0.99}]}]}\n")
    with offline_ca_lab(nodes=2, has_defaults=True) as lab:
        first, second = lab.nodes.values()
        for node in first, second:
            node.program, node.environment["OLDER_LEVEL"] = OLDER, "10"
        lab.start(settings)
        restart(lab, first, LEASEHOLD)
        apply_settings(lab, settings + "# an edit on the new node\n")
        assert [node.status()["holds"]["renew"] for node in (first, second)] == [["lan", "far"]] * 2
        restart(lab, second, LEASEHOLD)
        first.wait_until(lambda status: status.get("feature_level_possible") == HIGHEST)
        note = json.loads(first.ctl("upgrade", "finish", "--json"))["note"]
        assert re.findall("`(.*?)`", note) == ["without-quorum: renew", "conflict-detection: arp", "authoritative: no"]
        assert "note" not in json.loads(second.ctl("upgrade", "finish", "--json"))
        assert first.sql("select max(version) from settings") == [(3,)] and second.status()["holds"]["renew"] == ["far"]
        first.kill()
        second.wait_until(lambda status: status.get("outage", {}).get("serves"))
        printer = RawClient(lab, lab.add_client("printer", PRINTER), mac=bytes.fromhex(PRINTER.replace(":", "")))
        assert printer.obtain().yiaddr == "192.168.77.9"
        printer.close()
        no_crash(lab, killed=(1,))


def test_the_dashboard_says_which_defaults_change():
    with offline_ca_lab(nodes=1, has_defaults=True) as lab:
        node = lab.nodes[1]
        node.program, node.environment["OLDER_LEVEL"] = OLDER, "10"
        offer(node)
        lab.start(network())
        restart(lab, node, LEASEHOLD)
        with Browser(node.namespace, lab.folder) as browser:
            browser.enter(node, "admin", "cluster")
            browser.press("Finish the upgrade")
            browser.sees("Clients keep their addresses")
            browser.press("Finish the upgrade")
            browser.sees("The upgrade is finished", "In every network, a server without quorum", "the servers now ping")
            browser.press("Close")
            assert not browser.complaints()


def test_a_pair_is_warned_of_a_default_headroom_that_ends_within_a_night():
    with offline_ca_lab(nodes=2) as lab:
        pool = "networks: [{name: lan, subnets: [{subnet: 192.168.77.0/24, pools: [{range: 192.168.77.100-192.168.77.200}]}]}]\n"
        lab.start(SERVE)
        for times, kinds in (("lease-time: 30m", ["headroom-short"]), ("lease-time: 1d", []),
                             ("lease-time: 7h", ["headroom-short"]), ("headroom: 5m", [])):
            apply_settings(lab, f"without-quorum: serve\n{times}\n{pool}")
            assert wait_for(lambda: [alert["kind"] for alert in lab.nodes[1].status()["alerts"]] == kinds), times
            assert lab.nodes[1].ctl("status", "--check").startswith("OK")


def test_a_network_that_only_renews_is_not_shown_as_served():
    with offline_ca_lab(nodes=2) as lab:
        dead, survivor = lab.nodes.values()
        lab.start(RENEW + "  - {name: far, without-quorum: serve,\n"
                          "     subnets: [{subnet: 10.9.0.0/24, pools: [{range: 10.9.0.10-10.9.0.99}]}]}\n")
        dead.kill()
        survivor.wait_until(lambda status: status.get("outage", {}).get("serves"))
        assert wait_for(lambda: re.search(r"^lan .* nobody", survivor.ctl("status", check=False), re.M))
