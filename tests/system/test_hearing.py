"""A node that is up and hears no client is not waited for: node 1 answers at once, node 2 after 10 s, node 3 after 20.

Failures that are detected:
- Client traffic that reaches only other nodes (a wrong VLAN, a one-way cable): by the others, after three messages and 5 s.
"""
import json
import socket

import pytest
from conftest import LEASEHOLD, apply_settings, network, no_crash, offline_ca_lab
from lab import PATIENCE_S, run, wait_for
from rawclient import ACK, DISCOVER, RawClient
from relayed import RELAYS, discover, node_mac
from stopwatch import Stopwatch
from wire import Quality, Wire


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab() as made:
        made.start(network(pool="192.168.77.10-192.168.77.200"))
        yield made
        no_crash(made)


@pytest.fixture(scope="module")
def namespace(lab):
    namespace = lab.add_client("raw", "02:00:00:00:aa:aa")
    lab.ip(namespace, "address", "add", f"{RELAYS[0]}/24", "dev", "eth0")
    return namespace


def status_of(lab, by, node, key):
    """What node @by says of @node in the network lan."""
    status = lab.nodes[by].status()
    return next(n[key] for n in status["networks"][0]["nodes"] if n["node"] == node)


def is_served(lab, namespace):
    client = RawClient(lab, namespace)
    ack = client.obtain(2 * PATIENCE_S, retry=3)
    client.close()
    return ack is not None and ack.type == ACK


def kinds(lab):
    return [kind for kind, in lab.nodes[2].sql("select kind from events")]


def probe(lab, by):
    """What the nodes say to a client that there is not, as node @by hears it."""
    node = lab.nodes[by]
    said = run("ip", "netns", "exec", node.namespace, LEASEHOLD, "probe", "lan", "--json", "--socket", node.socket,
               check=False)  # it ends with 1 when a node is silent
    return {row["node"]: row["said"] for row in json.loads(said)}


def test_the_nodes_answer_a_probe_whatever_their_thresholds(lab):
    assert probe(lab, 1) == {1: "asked", 2: "offers an address", 3: "offers an address"}
    assert probe(lab, 3) == {1: "offers an address", 2: "offers an address", 3: "asked"}
    assert lab.nodes[1].sql("select count(*) from leases") == [(0,)]


def test_who_probes_again_and_again_changes_nothing(lab):
    """The node that asks does not hear itself, and the others answer whatever their thresholds."""
    for _ in range(4):
        assert probe(lab, 1) == {1: "asked", 2: "offers an address", 3: "offers an address"}
    assert not status_of(lab, 2, 1, "deaf")
    assert not {"clients-unheard", "backup-answering"} & set(kinds(lab))


def test_a_node_in_another_vlan_is_passed_over_until_it_hears_a_client_again(lab, namespace):
    lab.add_bridge("wrong")
    lab.ip(lab.switch, "link", "set", lab.nodes[1].ports["lan"], "master", "wrong")
    assert probe(lab, 2) == {1: "NOTHING", 2: "asked", 3: "offers an address"}
    assert is_served(lab, namespace)
    assert wait_for(lambda: status_of(lab, 2, 1, "deaf") and status_of(lab, 1, 1, "deaf"))
    assert status_of(lab, 2, 2, "effective_ms") == 0, "it answers in the place of node 1"
    assert wait_for(lambda: "clients-unheard" in kinds(lab))
    assert "node 1 receives no traffic from clients" in lab.nodes[3].ctl("status")
    lab.ip(lab.switch, "link", "set", lab.nodes[1].ports["lan"], "master", "lan")
    assert is_served(lab, namespace)
    assert wait_for(lambda: status_of(lab, 2, 1, "serving") and status_of(lab, 1, 1, "serving"))
    assert wait_for(lambda: "clients-heard" in kinds(lab))


def test_a_node_whose_answers_are_lost_is_passed_over_until_a_client_hears_it(lab, namespace):
    """As where the switch drops what servers send, except from the ports that it was told."""
    with Wire(lab, lab.nodes[1].ports["lan"], "lan", up=Quality(loss=1.0), down=Quality()):
        for _ in range(4):
            assert is_served(lab, namespace)
        assert wait_for(lambda: status_of(lab, 2, 1, "deaf") and status_of(lab, 1, 1, "deaf"))
        assert status_of(lab, 2, 2, "effective_ms") == 0, "it answers in the place of node 1"
    assert wait_for(lambda: is_served(lab, namespace) and status_of(lab, 2, 1, "serving"))
    assert wait_for(lambda: status_of(lab, 1, 1, "serving"))


def test_what_a_relay_tells_one_node_alone_that_node_answers(lab, namespace):
    client = RawClient(lab, namespace)
    for limit in (2, 0.8):  # until the others have told that they did not hear the first; and from then on
        watch = Stopwatch(lab)
        assert discover(lab, client, 3) and watch.seconds() < limit, "the last in the order is the only one that hears it"

    def is_told(node):  # the relay has no server when the one that it knows is off
        return discover(lab, client, 3) and f"peer={node} network=lan relay={RELAYS[0]}" in lab.nodes[1].ctl("events")
    assert wait_for(lambda: is_told(1)) and wait_for(lambda: is_told(2))
    client.close()
    assert not status_of(lab, 3, 1, "deaf"), "on the link itself all hear all"


def test_a_relay_that_asks_from_a_loopback_and_knows_one_node_is_told(lab, namespace):
    client, loopback = RawClient(lab, namespace), "10.255.0.1"
    link = (82, bytes([5, 4]) + socket.inet_aton(RELAYS[0]))

    def is_told():
        client.new_transaction()
        client.send(DISCOVER, [link], giaddr=loopback, source=RELAYS[0], ports=(67, 67),
                    to=lab.nodes[3].address, to_mac=node_mac(lab, 3))
        return f"peer=1 network=lan relay={loopback}" in lab.nodes[1].ctl("events")
    assert wait_for(is_told)
    client.close()


def settings(subnets, more=""):
    return f"networks:\n  - name: lan\n{more}    subnets: [{subnets}]\n"


@pytest.mark.parametrize("said,text", [
    ("offers an address", settings("{subnet: 192.168.77.0/24, pools: [{range: 192.168.77.100-192.168.77.200}]}",
                                   "    service-address: 192.168.77.5\n")),
    ("offers an address", settings("{subnet: 192.168.77.0/24}, "
                                   "{subnet: 192.168.78.0/24, pools: [{range: 192.168.78.100-192.168.78.200}]}")),
    ("receives client traffic, has no address to offer", settings("{subnet: 192.168.77.0/24}"))],
    ids=["from the service address", "from the second subnet", "without a pool"])
def test_a_probe_finds_every_node(lab, said, text):
    for node in lab.nodes.values():
        lab.ip(node.namespace, "address", "replace", f"192.168.78.{node.number}/24", "dev", "lan0")
    apply_settings(lab, text)
    assert wait_for(lambda: probe(lab, 3) == {1: said, 2: said, 3: "asked"})
