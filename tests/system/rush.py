"""A router with a relay, and a network behind it whose clients can all ask at the same moment."""
import collections
import ipaddress
import select
import socket
import struct
import time

from lab import LAN, Inside
from rawclient import ACK, COOKIE, DISCOVER, OFFER, REPEAT_S, REQUEST, Reply

SUBNET, GATEWAY = "10.1.0.0/20", "10.1.15.254"
POOL = [str(ipaddress.ip_address("10.1.0.10") + n) for n in range(2500)]
SETTINGS = f"""\
networks:
  - name: lan
    subnets: [{{subnet: {LAN}.0/24, pools: [{{range: {LAN}.100-{LAN}.200}}]}}]
  - name: far
    subnets: [{{subnet: {SUBNET}, pools: [{{range: {POOL[0]}-{POOL[-1]}}}], options: {{routers: [{GATEWAY}]}}}}]
"""
FIXED = POOL[100:150] + POOL[200::46]  # a hundred hosts: half of them side by side
SO_RCVBUFFORCE = 33

Served = collections.namedtuple("Served", "address seconds")


class Router:
    """It relays to every node. Of the network behind it, only its own address answers pings at first."""

    def __init__(self, lab):
        self.lab, self.namespace, self.xid = lab, lab.add_client("router", None), 0
        lab.ip(self.namespace, "address", "add", f"{LAN}.250/24", "dev", "eth0")
        self.answer_pings(GATEWAY)
        for node in lab.nodes.values():
            lab.ip(node.namespace, "route", "add", SUBNET, "via", f"{LAN}.250")
        with Inside(self.namespace):
            self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 16 << 20)
        self.socket.bind(("", 67))

    def close(self):
        self.socket.close()

    def answer_pings(self, *prefixes, how="add"):
        script = f'printf "route {how} local %s dev lo\\n" "$@" | ip -batch -'
        self.lab.run_in(self.namespace, "sh", "-ec", script, "sh", *prefixes)

    def _send(self, client, kind, seconds, options=b""):
        header = struct.pack("!BBBBIHH12x4s", 1, 1, 6, 1, self.xid + client, int(seconds), 0, socket.inet_aton(GATEWAY))
        message = header + struct.pack("!HI202x", 0x0279, client) + COOKIE + bytes([53, 1, kind]) + options + b"\xff"
        for node in self.lab.nodes.values():
            self.socket.sendto(message.ljust(300, b"\0"), (node.address, 67))

    def rush(self, clients, seconds):
        """The clients with these numbers ask at once, and start over every four seconds. Returns a Served for each ACK."""
        served, began = {}, time.monotonic()
        while len(served) < len(clients) and time.monotonic() - began < seconds:
            self.xid += 1 << 16
            offered, until = set(), min(time.monotonic() + REPEAT_S, began + seconds)
            for client in set(clients) - set(served):
                self._send(client, DISCOVER, time.monotonic() - began)
            while len(served) < len(clients) and select.select([self.socket], [], [], max(0, until - time.monotonic()))[0]:
                reply = Reply(self.socket.recv(2048), None, None, 67)
                client, waited = reply.xid - self.xid, time.monotonic() - began
                if client in clients and reply.type == OFFER and client not in offered:
                    offered.add(client)
                    chosen = bytes([50, 4]) + socket.inet_aton(reply.yiaddr) + bytes([54, 4]) + reply.options[54]
                    self._send(client, REQUEST, waited, chosen)
                elif client in clients and reply.type == ACK:
                    served[client] = Served(reply.yiaddr, waited)
        return list(served.values())


def counted(lab, name):
    """The sum of a counter over all nodes."""
    return sum(node.status()["counters"][name] for node in lab.nodes.values())
