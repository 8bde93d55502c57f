"""Two servers that both have quorum, but do not hear each other: one has the service address, in both families."""
import time

import pytest
from audit import leader_of, let_lead
from conftest import no_crash, offline_ca_lab
from lab import LAN6, PEERS, wait_for
from witness import NOBODY, link_cut, make_witness

SERVICE, SERVICE6 = "192.168.77.50", f"{LAN6}::547"
SETTINGS = f"""\
networks:
  - name: lan
    service-address: {SERVICE}
    subnets: [{{subnet: 192.168.77.0/24, pools: [{{range: 192.168.77.100-192.168.77.200}}]}}]
    ipv6:
      subnets: [{{subnet: "{LAN6}::/64"}}]
      service-address: "{SERVICE6}"
"""
STEADY_S = 5  # longer than a peer's timeout, a probe and the pause after it


def holders(lab):
    """The running nodes that have the address of IPv4, and those that have that of IPv6."""
    shown = {n.number: lab.ip(n.namespace, "address", "show", "dev", "lan0") for n in lab.nodes.values() if n.is_running()}
    return [[number for number, text in shown.items() if f" {address}/" in text] for address in (SERVICE, SERVICE6)]


def stays_with(lab, *numbers):
    end = time.monotonic() + STEADY_S
    while time.monotonic() < end:
        assert holders(lab) == [list(numbers)] * 2
        time.sleep(0.05)


def settles_on(lab, *numbers):
    assert wait_for(lambda: holders(lab) == [list(numbers)] * 2), holders(lab)
    stays_with(lab, *numbers)


def switch_port(lab, node, *words):
    lab.ip(lab.switch, "link", "set", node.ports["lan"], *words)


def test_the_address_has_one_holder_and_fails_over_while_the_witness_leads():
    with offline_ca_lab(families="46") as lab:
        first, second, witness = lab.nodes.values()
        make_witness(witness)
        lab.plug(second.namespace, "lan1", "lan")  # Linux answers the node's own probe on this card
        lab.start(SETTINGS)
        let_lead(lab, first)  # a witness that has won the first election would hand over during the cut
        with link_cut(lab, first, second):
            assert wait_for(lambda: leader_of(lab) == witness and first.is_ready() and second.is_ready(), 60, 0.2)
            settles_on(lab, 1)
            nodes = second.status()["networks"][0]["nodes"]
            assert [n["node"] for n in nodes if n["holds_service_address"]] == [1]

            switch_port(lab, first, "down")
            settles_on(lab, 2)
            switch_port(lab, first, "up")
            settles_on(lab, 1)

            switch_port(lab, first, "nomaster")  # the link is split, and no interface shows it
            settles_on(lab, 1, 2)
            switch_port(lab, first, "master", "lan")
            settles_on(lab, 1)

            first.kill(at_once=True)  # across the cut, they cannot come to rest
            settles_on(lab, 2)
        no_crash(lab, killed=[1])


@pytest.mark.parametrize("n_nodes", [3, 5])
def test_a_cut_between_two_followers_and_its_repair_never_move_the_address(n_nodes):
    with offline_ca_lab(nodes=n_nodes, families="46") as lab:
        lab.start(SETTINGS)
        let_lead(lab, lab.nodes[3])
        assert wait_for(lambda: holders(lab) == [[1], [1]])
        taken = lab.nodes[2].log_text().count("event=service-address-taken")
        with link_cut(lab, lab.nodes[1], lab.nodes[2]):
            stays_with(lab, 1)
            assert wait_for(lambda: not lab.nodes[2].counts_all())
        assert wait_for(lab.nodes[2].counts_all)
        stays_with(lab, 1)
        assert lab.nodes[2].log_text().count("event=service-address-taken") == taken
        no_crash(lab)


@pytest.mark.parametrize("mute, deaf", [(1, 2), (2, 1)])
def test_a_cut_in_one_direction_does_not_move_it_either(mute, deaf):
    with offline_ca_lab(families="46") as lab:
        lab.start(SETTINGS)
        let_lead(lab, lab.nodes[3])
        assert wait_for(lambda: holders(lab) == [[1], [1]])
        lab.ip(lab.nodes[mute].namespace, "neighbour", "replace", f"{PEERS}.{deaf}", "lladdr", NOBODY, "dev", "peer0")
        stays_with(lab, 1)
        assert wait_for(lambda: not lab.nodes[deaf].counts_all())
