"""Clients of IPv4 that ask in groups through a relay, and keep asking while their servers fail (tests/bench/rivals).

A client repeats its message every second with a true `secs`, so the time that it waits is the servers' own. Real clients
back off, and wait longer."""
import itertools
import select
import socket
import struct
import time

from servers import LAN
from lab import Inside
from rawclient import ACK, COOKIE, DISCOVER, NAK, OFFER, REQUEST

NETWORKS = range(6)  # 10.1.N.0/24
REPEAT_S = 1
INSISTS_S = 10  # how long a client repeats a REQUEST before it discovers again, as dhclient does
REQUESTED_ADDRESS, LEASE_TIME, MESSAGE_TYPE, SERVER_ID, END = 50, 51, 53, 54, 255
OPTIONS_AT = 240
SO_RCVBUFFORCE = 33

transactions = itertools.count(1)


def option(code, value):
    return bytes([code, len(value)]) + value


def options_of(message):
    found, at = {}, OPTIONS_AT
    while at < len(message) and message[at] != END:
        if message[at] == 0:
            at += 1
            continue
        end = at + 2 + message[at + 1]
        found[message[at]] = message[at + 2:end]
        at = end
    return found


class Client:
    """It rebinds if it has an address, and else discovers. `waited` is None if its last try got no ACK."""

    def __init__(self, serial, network):
        self.mac = b"\2" + (serial * 0x9E3779B97F % 2**40).to_bytes(5, "big")  # spread, for servers that balance by a hash
        self.network, self.address, self.lease_s = network, None, 0
        self.begin()

    def begin(self):
        self.xid, self.naks = next(transactions), 0
        self.began = self.sent = self.offered = time.monotonic()
        self.offer = self.waited = None

    def message(self, relay):
        kind = REQUEST if self.address or self.offer else DISCOVER
        head = struct.pack("!4BIHH4s8x4s16s192x", 1, 1, 6, 1, self.xid, int(time.monotonic() - self.began), 0,
                           self.address or bytes(4), bytes([10, 1, self.network, relay]), self.mac)
        return (head + COOKIE + option(MESSAGE_TYPE, bytes([kind])) + (self.offer or b"") + bytes([END])).ljust(300, b"\0")

    def take(self, reply):
        """Returns whether it has something new to send at once."""
        found, address = options_of(reply), reply[16:20]
        kind = found[MESSAGE_TYPE][0]
        if kind == OFFER and not self.offer and not self.address:
            self.offer = option(REQUESTED_ADDRESS, address) + option(SERVER_ID, found[SERVER_ID])
            self.offered = time.monotonic()
            return True
        if kind == NAK:
            self.address, self.offer, self.naks = None, None, self.naks + 1
        elif kind == ACK:
            self.address, self.offer, self.waited = address, None, time.monotonic() - self.began
            self.lease_s = int.from_bytes(found[LEASE_TIME], "big")
        return False


class Relay:
    """Has the address 10.1.N.@number in each network, and passes each message to all @servers."""

    def __init__(self, lab, bridge, servers, number):
        self.number, self.servers = number, servers
        namespace, address = f"{lab.prefix}r{bridge}-{number}", f"{LAN}.{250 + number}"
        lab.add_namespace(namespace)
        self.port = lab.plug(namespace, "lan0", bridge, f"{address}/24")
        for n in NETWORKS:
            lab.ip(namespace, "route", "add", "local", f"10.1.{n}.{number}", "dev", "lo")
        for host in servers:
            # Without ARP, the messages to a dead server do not fill the socket's buffer.
            lab.ip(namespace, "neighbour", "add", host.address, "lladdr", lab.mac(host.namespace, "lan0"), "dev", "lan0")
            for target in ["10.1.0.0/16"] if number == 1 else [f"10.1.{n}.{number}" for n in NETWORKS]:
                lab.ip(host.namespace, "route", "add", target, "via", address)
        with Inside(namespace):
            self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 4 << 20)
        self.socket.bind(("", 67))

    def send(self, client):
        client.sent = time.monotonic()
        for host in self.servers:
            self.socket.sendto(client.message(self.number), (host.address, 67))

    def receive(self, asking):
        reply = self.socket.recv(2000)
        client = asking.get(int.from_bytes(reply[4:8], "big"))
        if client is None:
            return
        if client.take(reply):
            self.send(client)
        if client.waited is not None:
            del asking[client.xid]

    def repeat(self, client):
        if time.monotonic() - client.offered >= INSISTS_S:
            client.offer = None
        self.send(client)

    def serve(self, clients, seconds):
        """All ask at once, for at most @seconds. Returns those that got an ACK."""
        end = time.monotonic() + seconds
        for client in clients:
            client.begin()
            self.send(client)
        asking = {client.xid: client for client in clients}
        while asking and time.monotonic() < end:
            select.select([self.socket], [], [], 0.1)
            while select.select([self.socket], [], [], 0)[0]:
                self.receive(asking)
            for client in asking.values():
                if time.monotonic() - client.sent > REPEAT_S:
                    self.repeat(client)
        return [client for client in clients if client.waited is not None]
