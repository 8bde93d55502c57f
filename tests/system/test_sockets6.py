"""The sockets of DHCPv6: what the kernel alone would get wrong, and interfaces that change."""
import signal
import socket

import pytest
from conftest import serving
from dhcp6 import ADVERTISE, REQUEST, SOLICIT, Message, envelope, ia_na
from lab import LAN6, PATIENCE_S, Inside, wait_for
from rawclient6 import Cable, Client6

SETTINGS = f"""
networks:
  - name: lan
    ipv6: {{subnets: [{{subnet: "{LAN6}::/64"}}]}}
  - name: far
    ipv6: {{subnets: [{{subnet: "2001:db8:9::/64"}}]}}
"""
CROWD = 600

lab = serving(SETTINGS, families="46", nodes=1)


@pytest.fixture(scope="module")
def cable(lab):
    with Cable(lab, lab.add_client("raw", "02:00:00:00:aa:aa")) as made:
        assert Client6(made).solicit()
        yield made


def test_rule_123_each_message_has_the_hardware_of_its_own_frame(lab, cable):
    """Machines that use one link-local address are told apart, also when their messages are read together."""
    node, clients = lab.nodes[1], [Client6(cable) for _ in range(5)]
    for client in clients:
        assert client.solicit()
    node.signal(signal.SIGSTOP)
    for client in clients:
        client.link_local = clients[0].link_local
        client.send(REQUEST, *client.held())
    node.signal(signal.SIGCONT)
    wanted = {(client.last.addresses[0], client.hw_address) for client in clients}
    assert wait_for(lambda: wanted <= set(node.sql("SELECT address, hw_address FROM leases6")))


def test_a_relay_is_answered_by_the_routes_when_none_leads_back_by_its_interface(lab, cable):
    """It knows the node by its address on the LAN, and the node knows it behind an interface that is no link."""
    node, relay = lab.nodes[1], lab.add_client("relay", "02:00:00:00:bb:bb")
    lab.add_bridge("back")
    lab.plug(node.namespace, "back0", "back")
    lab.plug(relay, "back0", "back")
    lab.ip(node.namespace, "address", "add", "2001:db8:8::1/64", "dev", "back0")
    lab.ip(relay, "address", "add", "2001:db8:8::2/64", "dev", "back0")
    lab.ip(relay, "route", "add", node.address6, "dev", "eth0")
    with Inside(relay), socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as udp:
        udp.bind(("2001:db8:8::2", 547))
        udp.settimeout(PATIENCE_S)
        for server in (node.address6, "2001:db8:8::1"):
            client = Client6(cable)
            udp.sendto(envelope(client.build(SOLICIT, ia_na()), "2001:db8:9::1", client.link_local), (server, 547))
            octets, source = udp.recvfrom(2000)
            assert Message(octets).addresses[0].startswith("2001:db8:9:")
            assert source[0] == server or server != node.address6  # the other is too new to be known


def test_a_link_is_served_again_when_it_has_a_link_local_address_and_its_port(lab, cable):
    """Another server takes the port meanwhile. It would share it, and then nobody could tell who gets a relay's message."""
    node = lab.nodes[1]
    lab.ip(node.namespace, "-6", "address", "flush", "dev", "lan0", "scope", "link")
    assert wait_for(lambda: "it has no link-local IPv6 address" in node.log_text())
    with Inside(node.namespace):
        other = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
    with other:
        other.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        other.bind(("::", 547))
        lab.ip(node.namespace, "address", "add", "fe80::547/64", "dev", "lan0")
        assert wait_for(lambda: "another program has UDP port 547" in node.log_text())
    assert Client6(cable).solicit().source == "fe80::547"


def test_a_storm_does_not_fill_the_kernels_table_of_neighbours(lab, cable):
    """All are answered, and not all through the kernel: a full table would cut the node off from its peers."""
    node, clients = lab.nodes[1], [Client6(cable) for _ in range(CROWD)]
    for number, client in enumerate(clients):
        client.xid = number
        client.send(SOLICIT, ia_na())
    assert all(client.receive().type == ADVERTISE for client in clients)
    neighbours = lab.run_in(node.namespace, "ip", "-6", "neighbour", "show", "dev", "lan0")
    assert sum(f"{client.link_local} " in neighbours for client in clients) < CROWD
