"""Networks with a segment each, on which every node has an interface. Their clients are on it, or behind relays."""
import concurrent.futures
import contextlib

from rawclient import RawClient
from rawclient6 import Cable, Client6, Relay6


class RelayedClient(RawClient):
    def __init__(self, segment):
        super().__init__(segment.lab, segment.namespace)
        self.segment = segment

    def send(self, kind, options=(), secs=0):
        if not self.segment.is_relayed:
            super().send(kind, options, secs=secs)
        for relay, servers in self.segment.relays.items():
            for server in servers:
                super().send(kind, options, secs=secs, giaddr=relay, source=relay, ports=(67, 67), to=server,
                             to_mac=bytes.fromhex(self.segment.macs[server].replace(":", "")))


class Segment:
    """The network `name`. Behind a relay, the segment itself is a second network, without pools."""

    def __init__(self, lab, number, family, name, is_relayed):
        self.lab, self.family, self.name, self.interface = lab, family, name, f"seg{number}"
        form, self.length = ("10.{}.0.", 24) if family == 4 else ("2001:db8:{}::", 64)
        self.near, self.far = form.format(number), form.format(number + 100 * is_relayed)
        self.router, self.port = f"{self.near}254", 67 if family == 4 else 547
        self.is_relayed = is_relayed
        self.keys, self.size, self.service_address = "", 150, None
        lab.add_bridge(self.interface)
        self.namespace = lab.add_client(self.interface, None, self.interface)
        self.macs = {f"{self.near}{n}": f"02:00:00:00:{number:02x}:{n:02x}" for n in lab.nodes}
        self.ports = {n: lab.plug(node.namespace, self.interface, self.interface, f"{address}/{self.length}", mac)
                      for (n, node), (address, mac) in zip(lab.nodes.items(), self.macs.items())}
        self.relays = {f"{self.far}1": list(self.macs)} if is_relayed else {}  # and the servers of each
        if family == 4:
            lab.ip(self.namespace, "address", "add", f"{self.router}/24", "dev", "eth0")
        else:
            self.cable = Cable(lab, self.namespace)
            self.cable.neighbours = self.macs
            self.cable.macs[self.router] = bytes([2, 0, 0, 0, number, 254])
        for node in lab.nodes.values() if is_relayed else ():
            self.route(node, "add", "via", self.router)

    def close(self):
        if self.family == 6:
            self.cable.close()

    def route(self, node, verb, *how):
        self.lab.ip(node.namespace, "route", verb, f"{self.far}0/{self.length}", *how)

    def drop(self, node, hook):
        """A rule of the node's firewall, on `input` or `output`."""
        rule = f"iifname {self.interface} udp dport" if hook == "input" else f"oifname {self.interface} udp sport"
        self.lab.run_in(node.namespace, "nft", f"table inet {self.interface} {{ chain c {{ "
                        f"type filter hook {hook} priority 0; {rule} {self.port} drop; }}; }}")

    def settings(self):
        def network(name, keys, prefix, pools):
            probes = ", conflict-detection: no" * (self.family == 4)
            inner = f'{keys}subnets: [{{subnet: "{prefix}0/{self.length}", pools: [{pools}]{probes}}}]'
            return f"  - {{name: {name}, {inner if self.family == 4 else f'ipv6: {{{inner}}}'}}}\n"
        own = network(self.name + self.keys, "", self.far, f'{{range: "{self.far}100-{self.far}{99 + self.size}"}}')
        shared = f'service-address: "{self.service_address}", ' * bool(self.service_address)
        return own + network(f"to-{self.name}", shared, self.near, "") * self.is_relayed

    def follow_service_address(self):
        for n, node in self.lab.nodes.items():
            if node.is_running() and f"{self.service_address}/" in self.lab.ip(node.namespace, "address", "show", self.interface):
                self.macs[self.service_address] = self.macs[f"{self.near}{n}"]

    def wrap(self, payload, peer):
        return payload, peer

    def send(self, wrapped):
        """With wrap(), it stands for all its DHCPv6 relays."""
        for address, servers in self.relays.items():
            relay = Relay6(self.cable, address, address=address)
            relay.mac, relay.servers = self.cable.macs[self.router], servers
            relay.send(relay.wrap(*wrapped))

    def serves(self, seconds):
        """Whether a new client gets an address."""
        if self.service_address:
            self.follow_service_address()
        if self.family == 6:
            client = Client6(self.cable, via=self if self.is_relayed else None)
            if self.relays and not self.is_relayed:
                Client6(self.cable, client.duid, client.mac, via=self).obtain(seconds=1)
            reply = client.obtain(seconds=seconds)
            return bool(reply and reply.addresses)
        with contextlib.closing(RelayedClient(self) if self.relays else RawClient(self.lab, self.namespace)) as client:
            return bool(client.obtain(seconds))


def served(segments, clients=3, seconds=3.5):
    """Lets new clients ask in all of these at once. Returns the names of those in which one got an address."""
    asking = list(segments) * clients
    with concurrent.futures.ThreadPoolExecutor(len(asking) + 1) as pool:
        return {s.name for s, is_served in zip(asking, pool.map(lambda s: s.serves(seconds), asking)) if is_served}
