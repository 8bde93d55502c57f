"""A cluster that keeps BIND, Knot and PowerDNS up to date, each set up by `leasehold names server`.

Each server has a network of its own behind one relay: 172.16.0.0/16 with the zone bind.example, and so on.
"""
import base64
import hashlib
import ipaddress
import os
import random
import signal
import socket
import struct
import subprocess
import time

from dns_servers import Bind, Knot, PowerDns, add_host, empty_zone
from lab import LAN, PATIENCE_S, Inside, Node, run, wait_for
from old_servers import UNPACKED, surroundings
from rawclient import ACK, COOKIE, DISCOVER, NAK, OFFER, RELEASE, REQUEST, Reply, new_mac

KINDS = ("bind", "knot", "powerdns")
RELAY = f"{LAN}.240"
status_of = Node.status


def start_server(kind, place, lines, zones):
    """Starts a server with the @lines of `leasehold names server`. Those for PowerDNS create its zones."""
    if kind == "bind":
        return Bind(*place, lines.replace("/var/lib/bind/", ""), zones).start()
    if kind == "knot":
        return Knot(*place, lines.replace("acl: leasehold", "acl: [leasehold, transfer]"), zones).start()
    server = PowerDns(*place, "dnsupdate=yes")
    server.configure()
    tool = f'pdnsutil() {{ {UNPACKED}/bin/pdnsutil --config-dir={server.folder} "$@"; }}\n'
    subprocess.run(["sh", "-ec", tool + lines], env=surroundings(server.folder), check=True,
                   stdin=subprocess.DEVNULL, capture_output=True)
    return server.start()


class Site:
    """One of the servers, with its network, its zones and its key."""

    def __init__(self, kind):
        number = KINDS.index(kind)
        self.kind, self.zone = kind, f"{kind}.example"
        self.prefix, self.reverse = f"172.{16 + number}", f"{16 + number}.172.in-addr.arpa"
        self.address = f"{LAN}.{53 + number}"
        self.server = self.key = None

    def network(self, names=None):
        """Its part of the settings; @names replaces what they say of the server."""
        said = names or f"server: {self.address}"
        return (f"  - name: {self.kind}\n"
                f"    names: {{zone: {self.zone}, key: {self.kind}, taken: number, {said}}}\n"
                f"    subnets: [{{subnet: {self.prefix}.0.0/16, conflict-detection: no,\n"
                f"               pools: [{{range: {self.prefix}.1.0-{self.prefix}.63.255}}]}}]\n")

    def set_up(self, lab):
        """Starts the server with the lines that the program prints for it."""
        path, keys = (os.path.join(lab.folder, f"{self.kind}.{ending}") for ending in ("yaml", "key"))
        with open(path, "w") as f:
            f.write("networks:\n" + self.network())
        lines = run(lab.leasehold, "names", "server", self.kind, path, "--output", keys)
        with open(keys) as f:
            self.key = f.read()
        place = (lab, add_host(lab, self.kind, self.address), self.address)
        zones = {name: empty_zone(name) for name in (self.zone, self.reverse)}
        self.server = start_server(self.kind, place, lines, zones)

    def records(self):
        """(name, type, value) of all that both zones have, without SOA and NS."""
        zones = [self.server.dig(zone, "AXFR").records for zone in (self.zone, self.reverse)]
        assert all(zones), self.server.text()[-2000:]
        return {(r.name, r.type, r.value) for zone in zones for r in zone if r.type not in ("SOA", "NS")}

    def expected(self, names):
        """What records() is for these (label, address); a DHCID is there, whatever its value."""
        return {record for label, address in names for name in [f"{label}.{self.zone}"] for record in (
            (name, "A", address), (name, "DHCID", ""), (pointer_of(address), "PTR", name))}

    def differences(self, names, others=()):
        found = {(name, kind, "" if kind == "DHCID" else value) for name, kind, value in self.records()}
        return found ^ (self.expected(names) | set(others))

    def update(self, *lines):
        """Changes the zones as a person or another server does."""
        path = self.server.write("nsupdate.key", self.key)
        text = f"server {self.address}\n" + "".join(f"update {line}\nsend\n" for line in lines)
        subprocess.run(["ip", "netns", "exec", self.server.namespace, "nsupdate", "-k", path], input=text, text=True,
                       check=True, capture_output=True)


def pointer_of(address):
    return ipaddress.ip_address(address).reverse_pointer


def dhcid_of(mac, name):
    """RFC 4701 3.5, for a client without an identifier."""
    wire = b"".join(bytes([len(part)]) + part.encode() for part in f"{name}.".split("."))
    return base64.b64encode(b"\0\0\1" + hashlib.sha256(b"\1" + mac + wire).digest()).decode()


def settings_of(sites, **names):
    """@names: what a site says of its server instead, by its kind."""
    lan = f"  - {{name: lan, subnets: [{{subnet: {LAN}.0/24, pools: [{{range: {LAN}.100-{LAN}.200}}]}}]}}\n"
    return "lease-time: 1h\nnetworks:\n" + lan + "".join(site.network(names.get(site.kind)) for site in sites)


def keys_path(node):
    return os.path.join(node.folder, "dns.keys")


def give_keys(node, text):
    """Writes the node's keys, and has a running one read them."""
    with open(os.open(keys_path(node), os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as f:
        f.write(text)
    if node.is_running():
        node.signal(signal.SIGHUP)


def start(lab, sites):
    """Starts the servers and the nodes; returns the relay."""
    for site in sites:
        site.set_up(lab)
    relay = Relay(lab, sites)
    for node in lab.nodes.values():
        give_keys(node, "".join(site.key for site in sites))
        node.links += f"names: {{keys: {keys_path(node)}}}\n"
    lab.start(settings_of(sites))
    return relay


def leader_of(lab):
    def find():
        return next((n for n in lab.nodes.values() if n.is_running() and status_of(n).get("is_leader")), None)
    leader = wait_for(find)
    assert leader, "no node leads"
    return leader


class Machine:
    """A client behind the relay."""

    def __init__(self, site, name, mac=None):
        self.site, self.name = site, name
        self.mac = mac or new_mac()
        self.address = self.server = self.acked_at = None

    def message(self, kind, xid, options=(), ciaddr="0.0.0.0"):
        header = struct.pack("!BBBBIHH", 1, 1, 6, 1, xid, 0, 0) + socket.inet_aton(ciaddr) + bytes(8)
        header += socket.inet_aton(f"{self.site.prefix}.0.1") + self.mac.ljust(16 + 64 + 128, b"\0") + COOKIE
        listed = [(53, bytes([kind])), (12, self.name.encode()), *options]
        return header + b"".join(bytes([code, len(value)]) + value for code, value in listed) + b"\xff"


class Relay:
    """Speaks for many machines at a time, to all nodes."""

    def __init__(self, lab, sites):
        self.lab, self.namespace = lab, add_host(lab, "relay", RELAY)
        for site in sites:
            lab.ip(self.namespace, "address", "add", f"{site.prefix}.0.1/32", "dev", "lan0")
            for node in lab.nodes.values():
                lab.ip(node.namespace, "route", "add", f"{site.prefix}.0.0/16", "via", RELAY)
        with Inside(self.namespace):
            self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind(("", 67))

    def send(self, message):
        for node in self.lab.nodes.values():
            self.socket.sendto(message, (node.address, 67))

    def replies(self, seconds):
        end = time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0:
            self.socket.settimeout(left)
            try:
                yield Reply(self.socket.recv(2048), None, None, None)
            except TimeoutError:
                return

    def get(self, *machines):
        """Gets a lease for each, and returns them. One that has had an address accepts no other: if several nodes
        answer after a release, only one of them offers it."""
        end, waiting = time.monotonic() + 3 * PATIENCE_S, machines
        while waiting:
            assert time.monotonic() < end, f"no lease for {waiting[0].name}"
            waiting = self._try({random.getrandbits(32): machine for machine in waiting})
        return machines

    def _try(self, asking):
        offered = set()
        for xid, machine in asking.items():
            self.send(machine.message(DISCOVER, xid))
        for reply in self.replies(1.5):
            machine = asking.get(reply.xid)
            if machine and reply.type == OFFER and reply.xid not in offered and machine.address in (None, reply.yiaddr):
                offered.add(reply.xid)
                self.send(machine.message(REQUEST, reply.xid, [(50, reply.raw[16:20]), (54, reply.options[54])]))
            elif machine and reply.type in (ACK, NAK) and reply.lease:
                machine.address, machine.server, machine.acked_at = reply.yiaddr, reply.options[54], time.monotonic()
                del asking[reply.xid]
            if not asking:
                break
        return list(asking.values())

    def release(self, *machines):
        for machine in machines:
            self.send(machine.message(RELEASE, random.getrandbits(32), [(54, machine.server)], machine.address))
