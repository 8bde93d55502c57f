"""Clients and relays of DHCPv6 made of raw frames: any number of them, each with a network card of its own.

    with Cable(lab, lab.add_client("raw", "02:00:00:00:aa:aa")) as cable:
        client = Client6(cable)
        reply = client.obtain(ia_na(1), ia_pd(1))
        client.renew()
        Client6(cable, via=Relay6(cable, link="2001:db8:9::1")).obtain()
"""
import itertools
import queue
import random
import socket
import struct
import threading
import time

from dhcp6 import (ADVERTISE, CLIENT_ID, CONFIRM, DECLINE, ELAPSED, REBIND, RELEASE, RENEW, REQUEST, SERVER_ID, SOLICIT, Message,
                   duid_uuid, encode, envelope, ia_na, message, packed, text, u16s)
from lab import LAN6, PATIENCE_S
from rawclient import checksum, new_mac

ON_LINK, IN_SITE = "ff02::1:2", "ff05::1:3"  # all relays and servers; all servers
UDP, FRAGMENT, ICMP = 17, 44, 58
PIECE = 1232
REPEAT_S = 1.0
_xids = itertools.count(0x100000)  # random ones would meet now and then, and share their answers


def link_local_of(mac):
    return text(packed("fe80::")[:8] + bytes([mac[0] ^ 2]) + mac[1:3] + b"\xff\xfe" + mac[3:])


def with_checksum(source, destination, protocol, data):
    at = 6 if protocol == UDP else 2
    right = checksum(packed(source) + packed(destination) + struct.pack("!II", len(data), protocol) + data) or 0xFFFF
    return data[:at] + u16s(right) + data[at + 2:]


class Cable:
    """The interface eth0 of a namespace. A thread answers who asks for the addresses of its stations, and sorts datagrams."""

    def __init__(self, lab, namespace):
        self.lab, self.namespace, self.socket = lab, namespace, lab.lan_socket(namespace)
        self.socket.setsockopt(socket.SOL_SOCKET, 33, 4 << 20)  # SO_RCVBUFFORCE
        self.socket.settimeout(0.2)
        self.macs = {}     # address of a station -> its hardware address
        self.inboxes = {}  # transaction id -> datagrams
        self.nodes = {address: node for node in lab.nodes.values() if not node.is_witness
                      for address in (node.address6, lab.link_local(node.namespace, "lan0"))}
        self.neighbours = {address: lab.mac(node.namespace, "lan0") for address, node in self.nodes.items()}  # for unicast
        self.is_over = False
        self.thread = threading.Thread(target=self._listen, daemon=True)
        self.thread.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        self.is_over = True
        self.thread.join()
        self.socket.close()

    def send(self, mac, source, destination, protocol, data, to_mac=None):
        """A packet, in fragments if it is long; the checksum of @data is filled in."""
        self.macs[source] = mac
        if destination.startswith("ff"):
            to_mac = b"\x33\x33" + packed(destination)[12:]
        to_mac = to_mac or bytes.fromhex(self.neighbours[destination].replace(":", ""))
        data = with_checksum(source, destination, protocol, data)
        pieces = [data]
        if len(data) > 1460:
            number = random.getrandbits(32)
            pieces = [struct.pack("!BxHI", protocol, at | (at + PIECE < len(data)), number) + data[at:at + PIECE]
                      for at in range(0, len(data), PIECE)]
            protocol = FRAGMENT
        for piece in pieces:
            self.socket.send(to_mac + mac + b"\x86\xdd" + struct.pack("!IHBB", 6 << 28, len(piece), protocol, 255)
                             + packed(source) + packed(destination) + piece)

    def send_udp(self, mac, source, destination, payload, ports=(546, 547)):
        self.send(mac, source, destination, UDP, u16s(*ports, 8 + len(payload), 0) + payload)

    def inbox(self, xid):
        return self.inboxes.setdefault(xid, queue.Queue())

    def receive(self, xid, seconds):
        """The next message of a server in this transaction, or None. It has `source`, `destination` and `ports`, too."""
        try:
            found = self.inbox(xid).get(timeout=max(seconds, 0))
        except queue.Empty:
            return None
        if isinstance(found, Exception):
            raise found
        return found

    def _listen(self):
        while not self.is_over:
            try:
                frame, (_, _, kind, _, _) = self.socket.recvfrom(65536)
            except OSError:  # a timeout, or a cable that is pulled for a while
                continue
            if kind == socket.PACKET_OUTGOING or frame[12:14] != b"\x86\xdd":
                continue
            if frame[20] == ICMP and frame[54] == 135:
                self._tell_neighbour(frame)
            elif frame[20] == UDP and frame[54:56] == u16s(547) and self.macs.get(text(frame[38:54])) == frame[:6]:
                self._sort(frame)

    def _tell_neighbour(self, frame):
        asker, target = text(frame[22:38]), text(frame[62:78])
        if target in self.macs and asker != "::":
            mac = self.macs[target]
            self.send(mac, target, asker, ICMP, b"\x88\0\0\0\x60\0\0\0" + frame[62:78] + b"\2\1" + mac, frame[6:12])

    def _sort(self, frame):
        try:
            found = Message(frame[62:54 + int.from_bytes(frame[18:20], "big")])
        except ValueError as fault:
            for inbox in list(self.inboxes.values()):
                inbox.put(fault)
            return
        found.source, found.destination = text(frame[22:38]), text(frame[38:54])
        found.ports = struct.unpack("!HH", frame[54:58])
        self.inbox(found.xid).put(found)


class Relay6:
    """A relay that passes messages on to every address in `servers`: all nodes, unless a test names others.

    @link is the link-address of its envelope, and @options stand in it. `inner` are relays that come before it, the
    client's first: only their link, address and options count.
    """

    def __init__(self, cable, link, options=(), address=None, inner=()):
        self.cable, self.link, self.options, self.inner = cable, link, list(options), list(inner)
        self.mac, self.port = new_mac(), 547
        self.address = address or text(packed(f"{LAN6}::f:0:0")[:12] + self.mac[2:])
        self.servers = [node.address6 for node in cable.lab.nodes.values()]

    def wrap(self, payload, peer):
        for hops, relay in enumerate([*self.inner, self]):
            payload, peer = envelope(payload, relay.link, peer, relay.options, hops), relay.address
        return payload

    def send(self, payload):
        for server in self.servers:
            self.cable.send_udp(self.mac, self.address, server, payload, (self.port, 547))


class Client6:
    """A client on the link of the cable, or behind the relay @via. `extra` goes into every message.

    It remembers the DUID of the server that answered last, and as `last` the last message that gave it something.
    """

    def __init__(self, cable, duid=None, mac=None, via=None, extra=()):
        self.cable, self.via, self.extra = cable, via, list(extra)
        self.mac, self.duid = mac or new_mac(), duid or duid_uuid()
        self.hw_address, self.link_local = self.mac.hex(":"), link_local_of(self.mac)
        self.xid, self.server, self.last = next(_xids), None, None

    def new_transaction(self):
        self.xid = next(_xids)

    def build(self, kind, *options, elapsed=0):
        """A message with the DUIDs that its kind needs; @elapsed is in seconds."""
        names = [(CLIENT_ID, self.duid)]
        if kind in (REQUEST, RENEW, RELEASE, DECLINE):
            names.append((SERVER_ID, self.server))
        age = (ELAPSED, u16s(min(int(elapsed * 100), 0xFFFF)))
        return message(kind, self.xid, [*names, age]) + encode([*options, *self.extra])

    def send_octets(self, payload, to=ON_LINK):
        if self.via:
            self.via.send(self.via.wrap(payload, self.link_local))
        else:
            self.cable.send_udp(self.mac, self.link_local, to, payload)

    def send(self, kind, *options, elapsed=0):
        """Once, in the present transaction."""
        if kind in (RELEASE, DECLINE):
            time.sleep(0.005)  # a node may not know that one from the millisecond of the lease is younger than it
        self.send_octets(self.build(kind, *options, elapsed=elapsed))

    def receive(self, seconds=PATIENCE_S):
        found = self.cable.receive(self.xid, seconds)
        if found:
            self.server = found.get(SERVER_ID)
            if found.addresses or found.prefixes:
                self.last = found
        return found

    def ask(self, kind, *options, seconds=PATIENCE_S):
        """A new transaction, repeated every second with its age; returns the first answer, or None."""
        self.new_transaction()
        began, answer = time.monotonic(), None
        while answer is None and (age := time.monotonic() - began) < seconds:
            self.send(kind, *options, elapsed=age)
            answer = self.receive(min(REPEAT_S, seconds - age))
        return answer

    def held(self):
        """The IAs that name what it has."""
        return [ia.again() for ia in self.last.ias]

    def solicit(self, *options, **how):
        return self.ask(SOLICIT, *(options or [ia_na()]), **how)

    def request(self, **how):
        return self.ask(REQUEST, *self.held(), **how)

    def obtain(self, *ias, **how):
        """SOLICIT to REPLY for these IAs, without any for one IA_NA; returns the REPLY, or None."""
        advertised = self.solicit(*ias, **how)
        if not advertised or advertised.type != ADVERTISE:
            return advertised
        return self.ask(REQUEST, *[ia.again() for ia in advertised.ias], **how)

    def renew(self, **how):
        return self.ask(RENEW, *self.held(), **how)

    def rebind(self, **how):
        return self.ask(REBIND, *self.held(), **how)

    def confirm(self, **how):
        return self.ask(CONFIRM, self.last.na.again(), **how)

    def release(self, **how):
        return self.ask(RELEASE, *self.held(), **how)

    def decline(self, **how):
        return self.ask(DECLINE, self.last.na.again(), **how)
