"""Hosts that use an address which nobody has given them."""
import socket
from contextlib import contextmanager

from conftest import network
from lab import PATIENCE_S
from rawclient import DISCOVER, OFFER
from relayed import packed
from stopwatch import Stopwatch

SERVICE = "192.168.77.5"
WITH_SERVICE = network().replace("    headroom", f"    service-address: {SERVICE}\n    headroom")
offered = set()


class Squatter:
    """A host of the LAN with an address that it gives itself."""

    def __init__(self, lab, name, mac):
        self.lab, self.mac, self.namespace = lab, mac, lab.add_client(name, mac)

    def take(self, address):
        self.lab.ip(self.namespace, "address", "add", f"{address}/24", "dev", "eth0")
        self.announce(address)

    def leave(self, address):
        self.lab.ip(self.namespace, "address", "del", f"{address}/24", "dev", "eth0")

    def announce(self, address):
        """As RFC 5227, 2.3 has it."""
        mac, wire = bytes.fromhex(self.mac.replace(":", "")), self.lab.lan_socket(self.namespace)
        wire.send(b"\xff" * 6 + mac + b"\x08\x06\0\1\x08\0\6\4\0\1" + mac + packed(address) + bytes(6) + packed(address))
        wire.close()

    @contextmanager
    def having(self, address):
        self.take(address)
        try:
            yield
        finally:
            self.leave(address)


def add_proxy(lab, address="192.168.77.250"):
    """A host that answers ARP for every address of the LAN."""
    proxy = Squatter(lab, "proxy", "02:00:00:00:fd:09")
    lab.run_in(proxy.namespace, "sh", "-ec", "cd /proc/sys/net/ipv4; echo 1 > ip_forward; echo 1 > conf/eth0/proxy_arp_pvlan")
    proxy.take(address)
    return proxy


def conflicts(node):
    return [p for p in node.status()["network_problems"] if p["kind"] == "address-conflict"]


def squat(cluster, name, mac, address):
    """A host of the LAN that has given itself an address; its kernel answers ARP and echo."""
    namespace = cluster.add_client(name, mac)
    cluster.ip(namespace, "address", "add", f"{address}/24", "dev", "eth0")
    return namespace


def offer_of(lab, client, wanted):
    """What a DISCOVER with option 50 is offered, and after how long."""
    client.new_transaction()
    watch = Stopwatch(lab)
    client.send(DISCOVER, [(50, socket.inet_aton(wanted))])
    offer = client.receive(PATIENCE_S, (OFFER,))
    offered.add(offer and offer.yiaddr)
    return offer, watch.seconds()
