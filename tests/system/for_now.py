"""`leasehold recover --for-now`, the return of a node after it, and a watch on the wire for addresses that two clients have."""
import contextlib
import select
import socket
import threading
import time

import faults
from alerts import raised
from lab import PATIENCE_S, Inside, wait_for
from pair import have_stock
from rawclient import ACK, NAK, Reply
from recovery import recover


def go_on_alone(node):
    assert wait_for(lambda: recover(node, "--dry-run")[0] == 0, 2 * PATIENCE_S, 0.5), recover(node, "--dry-run")
    code, said = recover(node, "--for-now", "--yes")
    assert code == 0 and "rejoins by itself" in said, said
    return said


def roles(node):
    return {m["node"]: m["role"] for m in node.status().get("members", []) if m["fresh"]}


def assert_whole(lab):
    """All nodes vote and serve in one cluster, have spare addresses, and raise no alert."""
    voters = dict.fromkeys(lab.nodes, "voter")
    for node in lab.nodes.values():
        assert wait_for(lambda n=node: roles(n) == voters, 2 * PATIENCE_S, 0.2), node.log_text()[-3000:]
    lab.wait_until_serving()
    lab.settle(events=False)
    assert len(lab.nodes) != 2 or have_stock(lab, 1)
    for node in lab.nodes.values():
        assert wait_for(lambda n=node: not raised(n)), raised(node)


class WireWatch:
    """Reads each ACK and NAK where it leaves a server. `twice` has the addresses that a second client got within a lease."""

    def __init__(self, lab):
        self.lab, self.sockets, self.leases, self.twice, self.skipped_s = lab, [], {}, [], 0
        for node in lab.nodes.values():
            with Inside(node.namespace):
                self.sockets.append(socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3)))
                self.sockets[-1].bind(("lan0", 0))
        self.ending, self.thread = threading.Event(), threading.Thread(target=self.watch)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.ending.set()
        self.thread.join()
        for one in self.sockets:
            one.close()

    def skip(self, seconds, settles=True):
        """Lets time pass for the leases, and for the nodes, which need faults.make_skipping()."""
        self.skipped_s += seconds
        faults.skip_to(self.lab, self.skipped_s, settles)

    def watch(self):
        while not self.ending.is_set():
            for ready in select.select(self.sockets, [], [], 0.1)[0]:
                with contextlib.suppress(OSError):  # its cable was pulled
                    frame, (_, _, direction, *_) = ready.recvfrom(2048)
                    if direction == socket.PACKET_OUTGOING and frame[12:15] == b"\x08\x00\x45" and frame[23] == 17 \
                            and frame[34:36] == b"\0\x43" and frame[42] == 2:
                        self.note(Reply(frame[42:], None, None, 0))

    def note(self, reply):
        now = time.monotonic() + self.skipped_s
        if reply.type not in (ACK, NAK):
            return
        self.leases = {address: lease for address, lease in self.leases.items() if lease[0] != reply.chaddr and lease[1] > now}
        if reply.type == ACK:
            if reply.yiaddr in self.leases:
                self.twice.append(reply.yiaddr)
            self.leases[reply.yiaddr] = reply.chaddr, now + reply.lease
