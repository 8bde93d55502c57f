"""What is on the wire besides one subnet and its clients: more subnets, other VLANs, other servers, other names."""
import os
import re
import socket
import time

import pytest
from conftest import no_crash, offline_ca_lab
from lab import PATIENCE_S, Inside, wait_for
from rawclient import ACK, DISCOVER, OFFER, REQUEST, RawClient

NETWORK = """\
networks:
  - name: lan
    lease-time: {default: 10m, min: 5s}
    delay-threshold: [{node: 1, value: none}, {node: 2, value: 1m}, {node: 3, value: 1m}]
    service-address: 192.168.77.70
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.100-192.168.77.200}]
      - subnet: 10.42.0.0/24
        reservations:
          - {hw-address: "02:00:00:00:00:42", address: 10.42.0.50}
          - {hw-address: "02:00:00:00:00:43", address: 10.42.0.51}
"""
ANSWERS = """\
networks:
  - name: lan
    subnets: [{subnet: 192.168.77.0/24, pools: [{range: 192.168.77.100-192.168.77.200}]}]
"""
OTHER_VLAN = b"\x81\x00\x00\x14"  # a tag: VLAN 20


def client_of(lab, name, mac):
    return RawClient(lab, lab.add_client(name, mac), bytes.fromhex(mac.replace(":", "")))


@pytest.fixture(scope="module")
def wide():
    """Each node has addresses of twenty networks, and then one in the second subnet of the wire."""
    with offline_ca_lab() as lab:
        for node in lab.nodes.values():
            for i in range(20):
                lab.ip(node.namespace, "address", "add", f"172.20.{i}.{node.number}/24", "dev", "lan0")
            lab.ip(node.namespace, "address", "add", f"10.42.0.{node.number}/24", "dev", "lan0")
        lab.start(NETWORK)
        yield lab
        no_crash(lab, killed=(1,))


def test_a_client_renews_with_an_address_of_its_own_subnet(wide):
    client = client_of(wide, "second", "02:00:00:00:00:42")
    ack = client.obtain()
    assert (ack.yiaddr, ack.server_id, ack.source) == ("10.42.0.50", "10.42.0.1", "10.42.0.1")
    first = client_of(wide, "first", "02:00:00:00:00:41").obtain()
    assert first.server_id == "192.168.77.70", "the service address is for the clients of its subnet"


def test_a_peer_takes_the_place_of_an_address_in_the_second_subnet(wide):
    client = client_of(wide, "orphan", "02:00:00:00:00:43")
    client.new_transaction()
    client.send(DISCOVER)
    offer = client.receive(PATIENCE_S, (OFFER,))
    assert offer.server_id == "10.42.0.1"
    wide.nodes[1].kill(at_once=True)
    ack = client.request(offer, seconds=PATIENCE_S)
    assert (ack.type, ack.yiaddr, ack.server_id) == (ACK, "10.42.0.51", "10.42.0.1")


@pytest.fixture(scope="module")
def alone():
    with offline_ca_lab(nodes=1) as lab:
        node = lab.nodes[1]
        lab.ip(node.namespace, "link", "property", "add", "dev", "lan0", "altname", "enp0s6")
        lab.start(ANSWERS)
        yield lab
        no_crash(lab)


def test_a_client_that_has_lost_its_address_is_answered_though_it_names_it(alone):
    client = client_of(alone, "lost", "02:00:00:00:01:02")
    old = client.obtain().yiaddr  # it answers no ARP for it
    client.new_transaction()
    client.send(DISCOVER, ciaddr=old)
    offer = client.receive(PATIENCE_S, (OFFER,))
    assert offer and offer.yiaddr == old
    options = [(50, socket.inet_aton(old)), (54, socket.inet_aton(offer.server_id))]
    client.send(REQUEST, options, ciaddr=old)
    assert client.receive(PATIENCE_S, (ACK,))


def rogues(node):
    return [line for line in node.log_text().splitlines() if "event=rogue-server" in line]


class Tagged:
    """The socket of a client whose frames are of another VLAN."""

    def __init__(self, inner):
        self.inner = inner

    def send(self, frame):
        return self.inner.send(frame[:12] + OTHER_VLAN + frame[12:])

    def __getattr__(self, name):
        return getattr(self.inner, name)


def test_a_server_of_another_vlan_is_none_of_ours(alone):
    node, client = alone.nodes[1], client_of(alone, "rogue", "02:00:00:00:01:03")
    untagged = client.socket
    client.socket = Tagged(untagged)
    client.answer(OFFER, "172.16.0.9", "172.16.0.1")
    client.socket = untagged
    client.answer(OFFER, "172.16.0.9", "172.16.0.2")
    assert wait_for(lambda: any("172.16.0.2" in line for line in rogues(node)))
    assert not [line for line in rogues(node) if "172.16.0.1 " in line]


def test_a_boot_server_that_gives_no_address_is_no_rogue(alone):
    """ProxyDHCP and WDS answer beside the cluster."""
    node, client = alone.nodes[1], client_of(alone, "boot", "02:00:00:00:01:08")
    client.answer(OFFER, "0.0.0.0", "172.16.0.3")
    client.answer(OFFER, "172.16.0.9", "172.16.0.4")
    assert wait_for(lambda: any("172.16.0.4" in line for line in rogues(node)))
    assert not [line for line in rogues(node) if "172.16.0.3" in line]


def test_who_has_an_address_in_another_vlan_has_it_not_here(alone):
    client, wanted = client_of(alone, "vlan", "02:00:00:00:01:04"), "192.168.77.177"
    host = RawClient(alone, client.namespace, b"\2\0\0\0\2\4")
    host.address, host.socket = wanted, Tagged(host.socket)
    host.xid, host.hardware = client.xid, client.mac  # it hears what the client is told, too
    client.send(DISCOVER, [(50, socket.inet_aton(wanted))])
    assert host.receive(PATIENCE_S, (OFFER,)).yiaddr == wanted


def test_clients_of_another_vlan_are_not_missed(alone):
    """The kernel shows them, and then drops them: no packet filter does."""
    client = client_of(alone, "tagged", "02:00:00:00:01:09")
    client.socket = Tagged(client.socket)
    for _ in range(13):
        client.send(DISCOVER)
        time.sleep(1)
    assert "event=link-filtered" not in alone.nodes[1].log_text()


def other_server(lab, interface=None):
    """Takes port 67 as dnsmasq does: on all interfaces, and then on one."""
    with Inside(lab.nodes[1].namespace):
        s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    s.bind(("0.0.0.0", 67))
    if interface:
        s.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, interface.encode())
    return s


def test_another_server_on_another_interface_may_come_before_and_after(alone):
    node = alone.nodes[1]
    alone.ip(node.namespace, "link", "add", "virbr0", "type", "bridge")
    after = other_server(alone, "virbr0")
    assert client_of(alone, "beside", "02:00:00:00:01:05").obtain()
    node.stop()
    node.start()
    assert wait_for(node.is_ready)
    assert client_of(alone, "behind", "02:00:00:00:01:06").obtain()
    after.close()


def test_a_port_that_another_program_has_is_named_with_how_to_find_it(alone):
    node = alone.nodes[1]
    node.stop()
    taken = other_server(alone)
    node.start()
    assert wait_for(lambda: "UDP port 67" in node.log_text() and "ss -lunp 'sport = :67'" in node.log_text())
    taken.close()
    assert wait_for(node.is_ready), "it is served as soon as the port is free"
    assert client_of(alone, "freed", "02:00:00:00:01:07").obtain()


def start_with(node, interface):
    """Starts the node anew, with this name in `links` of node.yaml."""
    node.stop()
    path = os.path.join(node.folder, "node.yaml")
    with open(path) as f:
        text = f.read()
    with open(path, "w") as f:
        f.write(re.sub("interface: [^,]*", f"interface: {interface}", text))
    node.start()


def test_the_label_of_an_address_is_no_interface(alone):
    start_with(alone.nodes[1], "lan0:1")
    assert wait_for(lambda: "name the interface, which is before the colon" in alone.nodes[1].log_text())


def test_an_interface_is_served_by_its_other_name(alone):
    start_with(alone.nodes[1], "enp0s6")
    assert wait_for(alone.nodes[1].is_ready)
    assert client_of(alone, "other", "02:00:00:00:01:01").obtain()
