"""A recovery leaves two clusters, or its survivor is lost: no node gives up its data before an operator decides."""
import json
import shutil
import signal
import time

import pytest
from conftest import equal_rows, no_crash, offline_ca_lab, usual_lab

import faults
from alerts import raised
from dhcp6 import ia_na
from lab import wait_for
from leases import bound
from names import NamedClient, network_with_names
from rawclient import DISCOVER, OFFER
from rawclient6 import Cable, Client6
from recovery import is_fenced, kept, recover
from versions import HIGHEST, OLDER, restart

TWO_ADDRESSES = """\
networks:
  - name: lan
    subnets: [{subnet: 192.168.77.0/24}]
    ipv6:
      subnets: [{subnet: "2001:db8:77::/64", pools: [{range: "2001:db8:77::1000-2001:db8:77::1001"}]}]
"""


def begin(lab):
    """Starts the cluster, gives a client a lease, and cuts the power. Returns the client."""
    lab.start(network_with_names())
    client = NamedClient(lab, lab.add_client("raw", "02:00:00:00:aa:aa"))
    client.get()
    assert equal_rows(lab)  # a survivor that lacks the lease would fence nobody before it has stored one
    lab.kill(*lab.nodes.values())
    return client


def make_survivor(node):
    assert wait_for(lambda: recover(node, "--dry-run")[0] == 0, 30), recover(node, "--dry-run")
    code, out = recover(node, "--yes")
    assert code == 0, out
    return out


def abandon(lab, node, namespace, suspended_s=0):
    """Recovers the node, has it give out a lease, and switches it off. Returns the address, and sets `served_s`."""
    node.start()
    make_survivor(node)
    began = time.monotonic()
    if suspended_s:
        faults.set_skew(node, suspended_s * 1000)
    address = NamedClient(lab, namespace).get().yiaddr
    node.kill()
    node.served_s = time.monotonic() - began + 2  # at most
    return address


def stands_back(node):
    return raised(node) == [("node-stands-back", node.number)]


def take_in(lab, member, node):
    assert wait_for(lambda: member.is_ready() and ("node-stands-back", node.number) in raised(member)), raised(member)
    member.ctl("node", "rejoin", str(node.number))
    assert wait_for(node.is_ready, 30), node.log_text()[-2000:]
    assert node.status()["cluster_id"] == member.status()["cluster_id"]


def test_an_abandoned_survivor_stands_back_although_its_clocks_were_later():
    with offline_ca_lab() as lab:
        first, second, third = lab.nodes.values()
        faults.make_skewable(lab, second)
        faults.make_skipping(lab, first)
        client = begin(lab)
        abandon(lab, first, client.namespace, suspended_s=5 * 3600)
        faults.set_skew(second, -3600000)
        second.start()
        make_survivor(second)
        faults.set_skew(second, 0)
        second.ctl("node", "rejoin", "1")  # too early to count as a decision
        second.ctl("node", "rejoin", "3")
        third.start()
        assert wait_for(third.is_ready, 30)
        address = NamedClient(lab, client.namespace).get().yiaddr
        time.sleep(first.served_s)

        first.start()
        assert wait_for(lambda: stands_back(first)), first.log_text()[-2000:]
        text = first.ctl("status", check=False)
        assert first.status()["cluster_id"] in text and second.status()["cluster_id"] in text and "node rejoin 1" in text, text
        assert second.is_ready() and third.is_ready() and wait_for(lambda: address in bound(second))
        assert wait_for(lambda: "runs, in another cluster" in recover(first, "--yes")[1])

        for node in lab.nodes.values():
            node.kill(at_once=True)
        first.start()  # alone, it still serves nobody
        assert wait_for(lambda: recover(first, "--dry-run")[0] == 0) and stands_back(first)
        client.send(DISCOVER)
        assert client.receive(1, (OFFER,)) is None and len(kept(first)) == 1
        second.start()
        third.start()
        take_in(lab, second, first)
        assert equal_rows(lab) and address in bound(first) and len(kept(first)) == 1
        no_crash(lab)


def test_of_two_survivors_that_start_together_one_serves_and_the_operator_can_choose_the_other():
    with offline_ca_lab() as lab:
        first, second, third = lab.nodes.values()
        client = begin(lab)
        addresses = {node: abandon(lab, node, client.namespace) for node in (first, second)}
        first.start()
        second.start()
        [loser] = wait_for(lambda: [node for node in addresses if stands_back(node)])
        [winner] = set(addresses) - {loser}
        assert NamedClient(lab, client.namespace).get() and winner.is_ready()
        third.start()
        assert wait_for(lambda: is_fenced(third)), third.log_text()[-2000:]
        winner.kill(at_once=True)
        assert "stands back for another cluster" in make_survivor(loser)
        assert wait_for(lambda: addresses[loser] in bound(loser))
        winner.start()
        take_in(lab, loser, winner)
        no_crash(lab)


def test_a_majority_that_kept_serving_prevails_over_a_mistaken_recovery_although_one_has_lost_its_database():
    with offline_ca_lab() as lab:
        *others, survivor = lab.nodes.values()
        lab.start(network_with_names())
        with faults.cut_off(lab, survivor):
            make_survivor(survivor)
            assert wait_for(survivor.is_ready)
            with faults.without_database(lab, others[1]):
                pass
            assert wait_for(lambda: all(node.is_ready() for node in others))
            address = NamedClient(lab, lab.add_client("raw", "02:00:00:00:aa:aa")).get().yiaddr
        assert wait_for(lambda: stands_back(survivor)), survivor.log_text()[-2000:]
        take_in(lab, others[0], survivor)
        assert not any(map(kept, others)) and equal_rows(lab) and address in bound(survivor)
        no_crash(lab)


@pytest.mark.parametrize("older", [[3], [1, 2]])
def test_a_rival_with_the_last_version_agrees_who_goes_on(older):
    with offline_ca_lab() as lab:
        *others, survivor = lab.nodes.values()
        for node in lab.nodes.values():
            node.program, node.environment["OLDER_LEVEL"] = OLDER, str(HIGHEST - 1)
        lab.start(network_with_names())
        for number in set(lab.nodes) - set(older):
            restart(lab, lab.nodes[number], lab.leasehold)
        with faults.cut_off(lab, survivor):
            make_survivor(survivor)
        assert wait_for(lambda: stands_back(survivor)), survivor.log_text()[-2000:]
        assert all(node.is_ready() for node in others)
        take_in(lab, others[0], survivor)
        no_crash(lab)


def test_an_old_cluster_that_went_on_serving_is_not_fenced():
    with offline_ca_lab() as lab:
        first, *others = lab.nodes.values()
        client = begin(lab)
        abandon(lab, first, client.namespace)
        for node in others:
            node.start()
        assert wait_for(lambda: all(node.is_ready() for node in others))
        address = NamedClient(lab, client.namespace).get().yiaddr
        time.sleep(first.served_s)
        with faults.cut_off(lab, first):  # its cable is plugged in late
            others[1].kill()
            first.start()
            assert wait_for(first.is_ready)
            first.kill(at_once=True)
            others[1].start()
        assert wait_for(lambda: all(node.is_ready() for node in others))
        first.start()
        assert wait_for(lambda: stands_back(first)), first.log_text()[-2000:]
        for node in others:
            node.kill(at_once=True)
            node.start()
        take_in(lab, others[0], first)
        assert not any(map(kept, others)) and equal_rows(lab) and address in bound(first)
        no_crash(lab)


def test_a_survivor_that_the_old_cluster_has_removed_does_not_fence_it_after_a_power_cut():
    with offline_ca_lab() as lab:
        first, *others = lab.nodes.values()
        client = begin(lab)
        abandon(lab, first, client.namespace)
        for node in others:
            node.start()
        assert wait_for(lambda: all(node.is_ready() for node in others))
        others[0].ctl("node", "remove", "1")
        assert wait_for(lambda: all(len(node.status().get("members", [])) == 2 for node in others))
        address = NamedClient(lab, client.namespace).get().yiaddr
        for node in others:
            node.stop()
        first.start()
        others[0].start()
        assert wait_for(lambda: stands_back(first)), others[0].log_text()[-2000:]
        others[1].start()
        assert wait_for(lambda: all(node.is_ready() for node in others))
        assert not any(map(kept, others)) and wait_for(lambda: address in bound(others[0]))
        no_crash(lab)


def test_fenced_nodes_recover_from_their_kept_data_and_the_survivor_returns():
    with offline_ca_lab() as lab:
        first, second, third = lab.nodes.values()
        client = begin(lab)
        first.start()
        make_survivor(first)
        for node in (second, third):
            node.start()
            assert wait_for(lambda n=node: is_fenced(n))
        first.kill(at_once=True)
        assert "leasehold recover" in second.ctl("status", check=False)
        shutil.rmtree(*kept(third))
        code, out = recover(third, "--yes")
        assert code == 1 and "restore a backup" in out, out
        out = make_survivor(second)
        assert "kept in replaced-" in out and "went on without it from" in out, out
        assert client.reboot().yiaddr == client.address
        second.ctl("node", "rejoin", "3")
        assert wait_for(third.is_ready, 30)
        first.start()
        assert wait_for(lambda: stands_back(first)), first.log_text()[-2000:]
        take_in(lab, second, first)
        assert equal_rows(lab)
        no_crash(lab)


def test_an_old_node_recovers_beside_a_fenced_one():
    with usual_lab() as lab:
        first, second, third = lab.nodes.values()
        client = begin(lab)
        first.start()
        make_survivor(first)
        second.start()
        assert wait_for(lambda: is_fenced(second))
        first.kill(at_once=True)
        third.start()
        third.wait_until(lambda status: any(m["refused"] for m in status.get("members", [])))
        make_survivor(third)
        third.ctl("node", "rejoin", "2")
        assert wait_for(second.is_ready, 30), second.log_text()[-2000:]
        assert client.reboot().yiaddr == client.address


def test_nodes_that_were_paused_during_a_recovery_ask_before_they_serve():
    """They wake up with status messages of the survivor in their sockets."""
    with offline_ca_lab() as lab:
        lab.start(network_with_names())
        survivor, *others = lab.nodes.values()
        for node in others:
            node.signal(signal.SIGSTOP)
        make_survivor(survivor)
        survivor.kill()
        began = time.monotonic()
        for node in others:
            node.signal(signal.SIGCONT)
        assert wait_for(lambda: any(node.is_ready() for node in others))
        assert time.monotonic() - began >= 2
        no_crash(lab, killed=[1])


def test_a_recovery_reuses_neither_event_numbers_nor_ipv6_addresses():
    with offline_ca_lab(families="46") as lab:
        lab.start(TWO_ADDRESSES)
        survivor, *others = lab.nodes.values()
        with Cable(lab, lab.add_client("raw", "02:00:00:00:aa:aa")) as cable:
            survivor.kill()
            holder = Client6(cable)
            address = str(holder.obtain().addresses[0])
            cable.macs[address] = holder.mac  # it answers Neighbor Solicitations
            assert wait_for(lambda: "bound" in others[0].ctl("events", "--json"))
            cursor = others[0].status()["last_event"]
            lab.kill(*others)
            survivor.start()
            make_survivor(survivor)

            assert str(Client6(cable).obtain(ia_na(1, address)).addresses[0]) != address
            assert not Client6(cable).solicit().addresses
            assert str(holder.solicit().addresses[0]) == address  # it answers the probe itself
            assert str(holder.renew().addresses[0]) == address

        def kinds_since(number):
            return [event["kind"] for event in json.loads(survivor.ctl("events", "--json", "--since", str(number)))]
        assert wait_for(lambda: kinds_since(cursor).count("bound") == 2) and kinds_since(cursor)[0] == "numbers-skipped"
        of_a_rival = survivor.status()["last_event"] + 10**11
        assert kinds_since(of_a_rival)[0] == "numbers-skipped"
        no_crash(lab, killed=[2, 3])
