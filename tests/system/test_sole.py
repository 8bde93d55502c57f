"""An address that only one machine may have, and that another one has: every node says so, and only when it is so.

Failures that are detected:
- Another host with the address of a node, a router or a server: by all nodes on the link, within 9 s.
"""
import time

import pytest
from conftest import ask_for_text, offline_ca_lab, serving_with_offline_ca
from lab import PATIENCE_S, wait_for
from squatters import SERVICE, WITH_SERVICE, Squatter, add_proxy, conflicts
from stopwatch import Stopwatch

ROUTER = "192.168.77.254"
SMALL = """networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/29
        pools: [{range: 192.168.77.4-192.168.77.6}]
"""
TOLD_S = 9  # three questions, and what waits for a turn


lab = serving_with_offline_ca(WITH_SERVICE)


def events(node):
    return [fields for fields, in node.sql("select fields from events where kind = 'server-address-conflict'")]


@pytest.fixture(scope="module")
def stranger(lab):
    return Squatter(lab, "stranger", "02:00:00:00:fe:01")


def is_told(lab, address, *cards):
    """Every node that runs says so in its status, and all that see it are counted."""
    nodes = [n for n in lab.nodes.values() if n.is_running()]
    found = [p for n in nodes for p in conflicts(n) if p["address"] == address and p["found_by"] == len(nodes)]
    return len(found) == len(nodes) and all(card in found[0]["text"] for card in cards)


@pytest.mark.parametrize("address, whose", [("192.168.77.1", "node 1"), (SERVICE, "service address")])
def test_a_machine_that_takes_an_address_of_the_cluster_is_told_as_long_as_it_has_it(lab, stranger, address, whose):
    node = lab.nodes[2]
    with stranger.having(address):
        watch = Stopwatch(lab)
        assert wait_for(lambda: is_told(lab, address, stranger.mac, whose))
        assert watch.seconds() < TOLD_S
        said = next(x for x in node.ctl("status").splitlines() if stranger.mac in x)
        assert said.strip().startswith(f"lan: another host, {stranger.mac}, has {address}")
        assert said.endswith("give that host another address")
        assert (f'leasehold_network_problem{{kind="address-conflict",network="lan",address="{address}"}} 3'
                in ask_for_text(node, "GET", "/metrics")[2])
    assert wait_for(lambda: not any(conflicts(n) for n in lab.nodes.values()), 2 * PATIENCE_S)
    told = f'address={address} whose="{whose}" hardware={stranger.mac} network=lan'
    assert wait_for(lambda: told in events(node)) and events(node).count(told) == 1
    assert wait_for(lambda: f"event=server-address-alone address={address}" in node.log_text())


def test_the_others_notice_who_has_the_address_of_a_node_that_is_off(lab, stranger):
    """They know its cards by the file as well: the last one has just started again."""
    first, _, third = lab.nodes.values()
    first.kill()
    lab.ip(first.namespace, "link", "set", "lan0", "down")
    third.kill()
    third.start()
    assert wait_for(third.is_ready, 3 * PATIENCE_S)
    with stranger.having(first.address):
        assert wait_for(lambda: is_told(lab, first.address, stranger.mac, "node 1"))
        assert "unless it is the node with a new MAC address" in conflicts(third)[0]["next"]
    lab.ip(first.namespace, "link", "set", "lan0", "up")
    first.start()
    assert wait_for(first.counts_all, 3 * PATIENCE_S)
    assert wait_for(lambda: not any(conflicts(n) for n in lab.nodes.values()), 2 * PATIENCE_S)


def test_two_machines_with_the_address_of_a_router_are_both_named(lab, stranger):
    router = Squatter(lab, "router", "02:00:00:00:fe:02")
    with router.having(ROUTER):
        time.sleep(1)
        assert not conflicts(lab.nodes[1])
        with stranger.having(ROUTER):
            assert wait_for(lambda: is_told(lab, ROUTER, stranger.mac, router.mac))
    assert wait_for(lambda: not any(conflicts(n) for n in lab.nodes.values()), 2 * PATIENCE_S)


def test_what_is_right_raises_nothing(lab):
    """Everything at once, for as long as a conflict takes to be told."""
    n_before, first = len(events(lab.nodes[2])), lab.nodes[1]
    routers = [Squatter(lab, f"vrrp{i}", f"02:00:00:00:fd:0{i}") for i in (1, 2)]
    proxy = add_proxy(lab)
    lab.plug(first.namespace, "lan1", "lan")  # a second card: the kernel answers by both for all its addresses
    lab.run_in(first.namespace, "sh", "-ec", "ip address add 172.20.0.1/24 dev lan1")
    first.kill()  # the service address moves, and stays at the dead for three seconds
    for turn in range(8):  # and the routers hand over to each other
        active, passive = routers[turn % 2], routers[1 - turn % 2]
        with active.having(ROUTER):
            active.announce(ROUTER)
            proxy.announce("192.168.77.250")
            time.sleep(1.5)
            assert not conflicts(lab.nodes[2]) and not conflicts(lab.nodes[3]), passive.mac
    first.start()
    assert wait_for(first.counts_all, 3 * PATIENCE_S)
    time.sleep(TOLD_S)
    assert not any(conflicts(n) for n in lab.nodes.values())
    assert len(events(lab.nodes[2])) == n_before


def test_proxy_arp_is_recognised_where_the_nodes_have_half_of_the_addresses():
    """A node recognises it by asking for an unused address, which must not be that of a node."""
    with offline_ca_lab() as small:
        add_proxy(small)
        small.start(SMALL)
        time.sleep(TOLD_S + 3)
        assert not any(conflicts(n) for n in small.nodes.values())
