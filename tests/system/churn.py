#!/usr/bin/python3 -B
"""Three nodes on small disks serve while many times the disk's size in lease history passes through.

Each node has an ext4 file system of its own, and the settings keep the default million history rows. Visitors behind
a relay take a lease and release it, as fast as the cluster answers. Every visitor must be served, no node may end, an
alert must come before the first row is deleted, and in the end all nodes must have the same history. It also counts how
often a node has paused at its reserve.
"""
import argparse
import glob
import os
import random
import socket
import struct
import sys
import time

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from conftest import equal_rows, no_crash  # noqa: E402
from lab import LAN, PATIENCE_S, Inside, Lab, wait_for  # noqa: E402
from rawclient import ACK, COOKIE, DISCOVER, RELEASE, Reply  # noqa: E402

MB = 1 << 20
DISK_MB = 64
RETRY_S = 0.5
SO_RCVBUFFORCE = 33
SETTINGS = """\
networks:
  - name: lan
    rapid-commit: yes
    lease-time: {default: 5s, min: 5s}
    headroom: 1s
    subnets: [{subnet: 192.168.64.0/20, conflict-detection: arp, pools: [{range: 192.168.64.1-192.168.71.255}]}]
"""


def data_of(node):
    return os.path.dirname(node.database)


def free_bytes(node):
    space = os.statvfs(data_of(node))
    return space.f_bavail * space.f_frsize


def alerts_of(node):
    return {alert["kind"]: alert for alert in node.status().get("alerts", [])}


def history_of(node):
    """The numbers of its first and last history row, and how many it has."""
    return node.sql("select coalesce(min(id), 0), coalesce(max(id), 0), count(*) from lease_history")[0]


class Visitors:
    """Clients that are never seen again. Each has a client identifier, a circuit identifier and a host name of
    @id_bytes. Long ones fill a disk sooner. A part is random, so that snapshots compress about as well as usual."""

    def __init__(self, lab, id_bytes, group=50):
        self.lab, self.id_bytes, self.address = lab, id_bytes, f"{LAN}.250"
        self.group = group  # so many ask at once
        namespace = lab.add_client("visitors", "02:00:00:00:ab:01")
        lab.ip(namespace, "address", "add", f"{self.address}/24", "dev", "eth0")
        with Inside(namespace):
            self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 4 * MB)
        self.socket.bind((self.address, 67))
        self.random, self.n, self.longest_s, self.staying = random.Random(1), 0, 0.0, []

    @property
    def row_bytes(self):
        """What a visitor's history row holds at least: its two identifiers, its name and its MAC address."""
        return 3 * self.id_bytes + 6

    def options_of(self, number):
        def identifier(prefix):
            return (prefix + self.random.randbytes(self.id_bytes // 4)).ljust(self.id_bytes, b"-")
        name, circuit = (b"v%08x" % number + b".visitors" * 30)[:self.id_bytes - 1] + b"x", identifier(b"")
        return bytes([61, self.id_bytes]) + identifier(b"\0" + name[1:9]) + bytes([12, len(name)]) + name \
            + bytes([82, len(circuit) + 2, 1, len(circuit)]) + circuit

    def send(self, number, options, servers, ciaddr="0.0.0.0"):
        message = struct.pack("!4BI4x4s8x4s2sI202x", 1, 1, 6, 1, number, socket.inet_aton(ciaddr),
                              socket.inet_aton(self.address), b"\x02\xab", number)
        for server in servers:
            self.socket.sendto((message + COOKIE + options + b"\xff").ljust(300, b"\0"), (server, 67))

    def acks(self):
        end = time.monotonic() + RETRY_S
        while (left := end - time.monotonic()) > 0:
            self.socket.settimeout(left)
            try:
                reply = Reply(self.socket.recv(2048), "", "", 67)
            except socket.timeout:
                return
            if reply.type == ACK:
                yield reply

    def visit(self, seconds=PATIENCE_S):
        """A group comes, and the one before it leaves. Returns whether all were served in time."""
        waiting = {number: self.options_of(number) for number in range(self.n + 1, self.n + 1 + self.group)}
        servers = [node.address for node in self.lab.nodes.values() if node.is_running()]
        served, began = [], time.monotonic()
        self.n += self.group
        while waiting and time.monotonic() - began < seconds:
            for number, options in waiting.items():
                self.send(number, bytes([53, 1, DISCOVER, 80, 0]) + options, servers)
            for ack in self.acks():
                if ack.xid in waiting:
                    served.append((ack, waiting.pop(ack.xid)))
                if not waiting:
                    break
        self.longest_s = max(self.longest_s, time.monotonic() - began)
        leaving, self.staying = self.staying, served
        for ack, options in leaving:
            self.send(ack.xid, bytes([53, 1, RELEASE, 54, 4]) + ack.options[54] + options, [ack.server_id], ack.yiaddr)
        return not waiting

    def until(self, is_done, look=lambda: None):
        """Groups come until is_done(), which is asked after every five of them."""
        while not is_done():
            for _ in range(5):
                assert self.visit(), f"visitor {self.n} is not served; free MB: " \
                    f"{[free_bytes(node) // MB for node in self.lab.nodes.values()]}"
                look()


def pauses(lab):
    return sum(node.log_text().count("event=disk-nearly-full") for node in lab.nodes.values())


def pass_through(lab, visitors, n_bytes):
    """Lets @n_bytes of history pass through the running cluster, checks it, and returns the figures as a sentence."""
    nodes, began, least, warned_at = list(lab.nodes.values()), time.monotonic(), [DISK_MB * MB], []

    def is_done():
        first, last, _ = history_of(nodes[0])
        if not warned_at and any(kind.startswith("disk-limit") for kind in alerts_of(nodes[0])):
            warned_at.append((first, last))
        return last * visitors.row_bytes >= n_bytes

    visitors.until(is_done, lambda: least.append(min(least.pop(), *map(free_bytes, nodes))))
    took = time.monotonic() - began
    no_crash(lab)
    assert warned_at and warned_at[0][0] == 1, "an alert comes before the first row is deleted"
    assert nodes[0].sql("select min(length(client_key) + length(circuit_id) + length(hostname) + length(hw_address)) "
                        "from lease_history")[0][0] >= visitors.row_bytes
    assert equal_rows(lab) and wait_for(lambda: len({history_of(node) for node in nodes}) == 1)
    _, last, kept = history_of(nodes[0])
    return (f"{last} history rows of {last * visitors.row_bytes // MB} MB passed through in {took:.0f} s. All {visitors.n} "
            f"visitors were served, the slowest after {visitors.longest_s:.2f} s. The alert came at row {warned_at[0][1]}. "
            f"{kept} rows are kept in a database of {os.path.getsize(nodes[0].database) / MB:.1f} MB, and at least "
            f"{least[0] / MB:.1f} MB were always free. Pauses at the reserve: {pauses(lab)}.")


def assert_ready(*nodes, seconds=3 * PATIENCE_S):
    for node in nodes:
        assert wait_for(lambda n=node: n.is_ready() or not n.is_running(), seconds) and node.is_running(), node.log_text()[-3000:]


def same_history(lab):
    return wait_for(lambda: len({history_of(node) for node in lab.nodes.values()}) == 1)


def settle(lab, visitors):
    """Lets the checkpoints catch up, so that the files have their usual sizes."""
    def is_short():
        running = [node for node in lab.nodes.values() if node.is_running()]
        return visitors.visit() and all(os.path.getsize(node.database + "-wal") < 15 * MB for node in running)
    assert wait_for(is_short, 3 * PATIENCE_S, 0.5)


def pass_the_log(lab, visitors):
    """Visitors come until the running nodes have dropped every entry that they have now."""
    def first_entry(node):
        return min(int(os.path.basename(path).split("-")[0]) for path in glob.glob(f"{data_of(node)}/raft/0*") or ["0"])
    index = lab.nodes[1].sql("select applied_index from cluster")[0][0]
    visitors.until(lambda: all(first_entry(node) > index for node in lab.nodes.values() if node.is_running()))
    settle(lab, visitors)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--leasehold", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--times", type=float, default=10, help=f"the history, in disks of {DISK_MB} MB (default: 10)")
    parser.add_argument("--id-bytes", type=int, default=240, choices=range(12, 241), metavar="12..240",
                        help="the length of the visitors' identifiers (default: 240)")
    options = parser.parse_args()
    with Lab(options.leasehold) as lab:
        for node in lab.nodes.values():
            lab.mount_ext4(data_of(node), DISK_MB)
        lab.start(SETTINGS)
        print(pass_through(lab, Visitors(lab, options.id_bytes, group=200), options.times * DISK_MB * MB))


if __name__ == "__main__":
    main()
