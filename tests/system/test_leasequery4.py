"""A relay asks dhcpd, and a cluster with its configuration imported, about the same clients: both tell it the same."""
import socket
import struct

import pytest
from both_servers import import_file
from chance import chance
from conftest import ask_for_text, no_crash, offline_ca_lab
from faults import killed
from lab import Inside, wait_for
from old_servers import ADDRESS, FAR, RELAY, OldServer
from rawclient import ACK, COOKIE, DISCOVER, OFFER, RELEASE, REQUEST, Reply
from relayed import packed, sub_options

LEASEQUERY, UNASSIGNED, UNKNOWN, ACTIVE = 10, 11, 12, 13
LEASE_S = 3600
CONFIG = f"""\
default-lease-time {LEASE_S};
subnet 192.168.77.0 netmask 255.255.255.0 {{ }}
subnet 10.9.0.0 netmask 255.255.255.0 {{ allow leasequery; range 10.9.0.100 10.9.0.199; }}
"""
ONE, TWO, GONE, NOBODY = (bytes([2, 0, 0, 0, 0, n]) for n in range(1, 5))
SWITCH = {ONE: b"east", TWO: b"east", GONE: b"west"}
# The MAC address and the options of the client that gets each address. TWO has two leases.
CLIENTS = {"10.9.0.101": (ONE, []), "10.9.0.102": (TWO, [(61, b"\0first")]), "10.9.0.103": (GONE, []),
           "10.9.0.104": (TWO, [(61, b"\0second")])}
QUERIES = [*({"ciaddr": address} for address in (*CLIENTS, "10.9.0.150", "10.9.0.50", "10.200.0.1")),
           *({"mac": mac} for mac in (ONE, NOBODY)),
           *({"options": [(61, name)]} for name in (b"\0first", b"\0nobody"))]


class Relay:
    """A relay with the addresses FAR and RELAY, on a LAN."""

    def __init__(self, lab, name, mac, bridge):
        namespace = lab.add_client(name, mac, bridge)
        for address in (RELAY, FAR):
            lab.ip(namespace, "address", "add", f"{address}/24", "dev", "eth0")
        with Inside(namespace):
            self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind(("", 67))
        self.socket.settimeout(1)

    def send(self, server, kind, mac=b"", ciaddr="0.0.0.0", options=(), giaddr=FAR):
        xid = chance.randbytes(4)
        header = bytes([1, len(mac) > 0, len(mac), 0]) + xid + bytes(4) + packed(ciaddr) + bytes(8) + packed(giaddr)
        body = sub_options((53, bytes([kind])), *options) + b"\xff"
        self.socket.sendto((header + mac.ljust(208, b"\0") + COOKIE + body).ljust(300, b"\0"), (server, 67))
        return xid

    def ask_once(self, server, kind, **how):
        xid = self.send(server, kind, **how)
        try:
            while (payload := self.socket.recv(2048))[4:8] != xid:
                pass
        except TimeoutError:
            return None
        return Reply(payload, server, FAR, 67)

    def ask(self, server, kind=LEASEQUERY, **how):
        reply = wait_for(lambda: self.ask_once(server, kind, **how))
        assert reply, (server, kind, how)
        return reply

    def serve_clients(self, server):
        for address, (mac, options) in CLIENTS.items():
            agent = (82, sub_options((1, b"port " + address[-1:].encode()), (2, SWITCH[mac])))
            wish = [*options, (50, packed(address))]
            offer = self.ask(server, DISCOVER, mac=mac, options=[*wish, agent])
            assert (offer.type, offer.yiaddr) == (OFFER, address)
            assert self.ask(server, REQUEST, mac=mac, options=[*wish, (54, offer.options[54]), agent]).type == ACK

        def is_released():
            self.send(server, RELEASE, GONE, "10.9.0.103", [(54, packed(server))])
            return self.ask(server, ciaddr="10.9.0.103").type == UNASSIGNED
        assert wait_for(is_released)


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    with offline_ca_lab() as lab:
        lab.start(import_file(tmp_path_factory.mktemp("import"), "dhcpd", CONFIG)[0])
        lab.add_bridge("old")
        old = f"{lab.prefix}old"
        lab.add_namespace(old)
        lab.plug(old, "lan0", "old", f"{ADDRESS}/24 brd +")
        lab.relay, lab.old_relay = Relay(lab, "new", "00:16:3e:00:01:01", "lan"), Relay(lab, "relay", "00:16:3e:00:01:02", "old")
        for namespace in (old, *(node.namespace for node in lab.nodes.values())):
            lab.ip(namespace, "route", "add", "10.9.0.0/24", "via", RELAY, "dev", "lan0")
        with OldServer(lab, old, "dhcpd", CONFIG), lab.relay.socket, lab.old_relay.socket:
            lab.relay.serve_clients(lab.nodes[1].address)
            lab.old_relay.serve_clients(ADDRESS)
            yield lab
        no_crash(lab)


def addresses(reply):
    """dhcpd lists only the other addresses in option 92."""
    listed = reply.options.get(92, b"")
    return {reply.ciaddr, *(socket.inet_ntoa(listed[at:at + 4]) for at in range(0, len(listed), 4))}


def meaning(reply):
    lease = reply.type == ACTIVE and (reply.options.get(61), reply.options[82], {51, 58, 59, 91} - set(reply.options))
    return reply.type, reply.ciaddr, reply.chaddr, reply.giaddr, addresses(reply), lease


def promised_s(reply):
    return reply.lease + struct.unpack("!I", reply.options[91])[0]


def compare(lab, node):
    """Returns the pairs of replies that report a lease."""
    pairs = [(lab.old_relay.ask(ADDRESS, **how), lab.relay.ask(node.address, **how)) for how in QUERIES]
    assert [meaning(new) for _, new in pairs] == [meaning(old) for old, _ in pairs]
    assert {new.type for _, new in pairs} == {ACTIVE, UNASSIGNED, UNKNOWN}
    assert {new.server_id for _, new in pairs} == {node.address}
    # dhcpd counts in seconds, so either of the two leases may be its latest.
    assert addresses(lab.relay.ask(node.address, mac=TWO)) == addresses(lab.old_relay.ask(ADDRESS, mac=TWO))
    return [(old, new) for old, new in pairs if old.type == ACTIVE]


def test_rule_77_every_node_answers_as_dhcpd(lab):
    for node in lab.nodes.values():
        for old, new in compare(lab, node):
            assert abs(promised_s(old) - LEASE_S) <= 1 and promised_s(new) >= LEASE_S - 2


def test_rule_77_a_remote_id_finds_the_clients_of_its_switch(lab):
    """dhcpd has no such query."""
    east, west = (lab.relay.ask(lab.nodes[2].address, options=[(82, sub_options((2, name)))]) for name in (b"east", b"west"))
    assert (east.type, east.ciaddr, east.chaddr) == (ACTIVE, "10.9.0.104", TWO)
    assert addresses(east) == {"10.9.0.101", "10.9.0.102", "10.9.0.104"}
    assert (west.type, west.options[82]) == (UNKNOWN, sub_options((2, b"west")))


def test_rule_79_neither_answers_an_unlisted_relay(lab):
    node = lab.nodes[2]
    assert not lab.old_relay.ask_once(ADDRESS, LEASEQUERY, ciaddr="10.9.0.101", giaddr=RELAY)
    assert not lab.relay.ask_once(node.address, LEASEQUERY, ciaddr="10.9.0.101", giaddr=RELAY)
    assert not lab.relay.ask_once(node.address, LEASEQUERY)
    for outcome in ("not-allowed", "dropped"):
        line = f'leasehold_leasequeries_total{{answer="{outcome}"}} 1\n'
        assert wait_for(lambda line=line: line in ask_for_text(node, "GET", "/metrics")[2])


def test_rule_78_the_others_answer_when_the_granting_node_is_killed(lab):
    assert lab.nodes[1].sql("select distinct node from leases where state = 'bound'") == [(1,)]
    with killed(lab, lab.nodes[1]):
        for number in (2, 3):
            node = lab.nodes[number]
            compare(lab, node)
            # For all that the others know, node 1 still renews.
            assert wait_for(lambda node=node: promised_s(lab.relay.ask(node.address, mac=ONE)) > LEASE_S + 1)


def test_rule_79_no_reply_is_broadcast_on_a_subnet_that_the_settings_lack(lab):
    node = lab.nodes[2]
    assert lab.relay.ask(node.address, ciaddr="10.9.0.101")
    lab.ip(node.namespace, "address", "add", "10.9.0.17/30", "brd", "+", "dev", "lan0")
    lab.ip(f"{lab.prefix}cnew", "address", "add", "10.9.0.18/30", "brd", "+", "dev", "eth0")
    assert lab.relay.ask(node.address, ciaddr="10.9.0.101", giaddr="10.9.0.18")
    assert not lab.relay.ask_once(node.address, LEASEQUERY, ciaddr="10.9.0.101", giaddr="10.9.0.19")
