"""Ways to see what real DHCPv6 clients say and hear, and to kill a node at the worst moment for them."""
import collections
import itertools
import os
import socket
import time
from contextlib import contextmanager

from dhcp6 import REPLY, REQUEST, Message, u16s
from lab import wait_for

Said = collections.namedtuple("Said", "at message source")


class Tap:
    """Every message of DHCPv6 on eth0 of a namespace, with the time at which the kernel saw it."""

    def __init__(self, lab, namespace):
        self.socket, self.messages = lab.lan_socket(namespace), []
        self.socket.setsockopt(socket.SOL_SOCKET, 33, 4 << 20)  # SO_RCVBUFFORCE
        self.socket.setsockopt(socket.SOL_SOCKET, 29, 1)  # SO_TIMESTAMP
        self.socket.setblocking(False)

    def read(self):
        while True:
            try:
                frame, ((_, _, stamp),), _, _ = self.socket.recvmsg(2048, 64)
            except BlockingIOError:
                return self.messages
            if frame[12:14] == b"\x86\xdd" and frame[20] == 17 and u16s(547) in (frame[54:56], frame[56:58]):
                seconds, micro = memoryview(stamp).cast("l")
                self.messages.append(Said(seconds + micro / 1e6, Message(frame[62:]), frame[6:12].hex(":")))

    def sent_by(self, mac, since=0.0):
        return [said for said in self.read() if said.source == mac and said.at >= since]

    def answered(self, mac, kinds, since=0.0):
        """(its first try, the REPLY) of the first transaction of these kinds in which the client has got something."""
        tries = {said.message.xid: said for said in reversed(self.sent_by(mac, since)) if said.message.type in kinds}
        return next(((tries[said.message.xid], said) for said in self.messages
                     if said.message.type == REPLY and said.message.xid in tries and said.at >= since
                     and (said.message.addresses or said.message.prefixes)), None)

    def has_requested(self, mac):
        return any(said.message.type == REQUEST for said in self.sent_by(mac))


class RouteWatch:
    """Hears from the kernel of a node of every route of IPv6 that goes, however short the gap."""

    def __init__(self, node):
        self.node, self.path, self.marks = node, os.path.join(node.folder, "routes"), itertools.count(1)
        with open(self.path, "wb") as changes:
            node.lab.spawn(node.namespace, "ip", "-6", "monitor", "route", output=changes)
        self.deleted()

    def deleted(self):
        """Those up to now: it sets routes of its own until it has heard of one."""
        marks = []

        def heard():
            marks.append(f"2001:db8:ffff::{next(self.marks):x} ")
            self.node.lab.ip(self.node.namespace, "route", "add", marks[-1].strip(), "dev", "lo")
            with open(self.path) as f:
                lines = f.readlines()
            return lines if any(line.startswith(tuple(marks)) for line in lines) else None
        return [line for line in wait_for(heard, interval=0.1) if line.startswith("Deleted")]


@contextmanager
def requests_lost(lab, *namespaces):
    """These namespaces of the lab do not hear a REQUEST of a client on their links."""
    rules = ("add table ip6 lost; add chain ip6 lost in { type filter hook input priority 0; }; "
             f"add rule ip6 lost in udp dport 547 @th,64,8 {REQUEST} drop")
    for namespace in namespaces:
        lab.run_in(namespace, "nft", rules)
    try:
        yield
    finally:
        for namespace in namespaces:
            lab.run_in(namespace, "nft", "delete table ip6 lost")


def kill(node):
    """Returns the time at which it was dead, by the clock of a Tap."""
    node.kill(at_once=True)
    return time.time()
