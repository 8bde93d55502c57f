"""A cluster under a small load, on which one fault after the other is tried and measured.

A crowd with fewer addresses than clients goes on all the time. During a fault, clients that were never seen
before ask one after the other, from a pool of their own; the longest of them is "the seconds without service".
They repeat themselves after four seconds, as RFC 2131 section 4.1 has it. The nodes that do not answer at
once do after three seconds: what no node can notice, a LAN that is silent, costs a client one repetition.
"""
import os
import re
import time

import faults
from audit import audit, leader_of
from crowd import Crowd
from lab import Lab, wait_for
from ledger import Ledger
from rawclient import ACK, REPEAT_S, RawClient
from stopwatch import Stopwatch

LEASE_S = 20
PATIENCE_S = 30.0
SMALL_DISK_MB = 64

NETWORK = """\
without-quorum: renew
classes:
  - {{name: crowd, match: {{hw-address-prefix: "02:c0"}}}}
  - {{name: fresh, match: {{hw-address-prefix: "02:f0"}}}}
networks:
  - name: lan
    delay-threshold: [{thresholds}]
    authoritative: after-2s
    lease-time: {{default: {lease}s, min: 5s, max: 1d}}
    headroom: 4s
    probation: 20s
    subnets:
      - subnet: 192.168.76.0/23
        conflict-detection: no
        pools:
          - {{range: 192.168.76.10-192.168.76.39, classes: [crowd]}}
          - {{range: 192.168.76.100-192.168.76.254, classes: [fresh]}}
"""

BARE = """\
networks:
  - name: lan
    subnets:
      - subnet: 192.168.76.0/23
        pools: [{range: 192.168.76.10-192.168.76.254}, {range: 192.168.77.100-192.168.77.199}]
"""


def network(answering):
    listed = ", ".join(f"{{node: {n}, value: {'none' if n == answering else '3s'}}}" for n in (1, 2, 3))
    return NETWORK.format(thresholds=listed, lease=LEASE_S)


class Trial:
    """Use it in a with statement. If it @is_bare, the settings have nothing but a pool, and all nodes answer alike."""
    is_bare = False

    def __init__(self, leasehold, seed=1, is_bare=False):
        self.is_bare = is_bare
        self.lab = Lab(leasehold)
        try:
            self.small = self.lab.nodes[1]
            self.lab.mount_small(os.path.join(self.small.folder, "data"), SMALL_DISK_MB)
            for node in self.lab.nodes.values():
                faults.make_skewable(self.lab, node)
                faults.make_failing(self.lab, node)
            self.lab.start(BARE if is_bare else network(1))
            self.ledger = Ledger()
            self.namespace = self.lab.add_client("fresh", "02:00:00:00:aa:ab")
            self.crowd = Crowd(self.lab, self.ledger, 40, LEASE_S, seed, most_s=LEASE_S)
        except BaseException:
            self.lab.close()
            raise
        self.answering = self.lab.nodes[1]
        self.n_fresh = 0

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.crowd.close()
        self.lab.close()

    # -- who does what

    def leader(self):
        node = wait_for(lambda: leader_of(self.lab), 20)
        assert node, "no leader"
        return node

    def follower(self):
        """One that neither leads nor answers."""
        leader = self.leader()
        return next(n for n in self.lab.nodes.values() if n not in (leader, self.answering))

    def let_answer(self, node):
        """From now on this node answers at once, and the others only in its place."""
        path = os.path.join(self.lab.folder, "network.yaml")
        with open(path, "w") as f:
            f.write(network(node.number))
        if not self.is_bare:
            node.apply_file(path)
        self.answering = node

    def apart(self):
        """Somebody else than the leader answers; returns both."""
        leader = self.leader()
        if self.answering == leader:
            self.let_answer(self.follower())
        return leader, self.answering

    def in_one(self):
        """The leader answers; returns it."""
        leader = self.leader()
        if self.answering != leader:
            self.let_answer(leader)
        return leader

    # -- one fault

    def fresh_client(self):
        """Seconds from the first DISCOVER of a client that nobody knows to its ACK."""
        self.n_fresh += 1
        client = RawClient(self.lab, self.namespace, mac=bytes([2, 0xF0, 0, 0, 0, self.n_fresh & 255]))
        try:
            began, watch = time.monotonic(), Stopwatch(self.lab)
            ack = client.obtain(PATIENCE_S, retry=REPEAT_S)
            took = watch.seconds()
            assert ack and ack.type == ACK, f"no address within {PATIENCE_S} s"
            self.ledger.ack(ack.yiaddr, client.mac.hex(":"), began + ack.lease)
            return took
        finally:
            client.close()

    def under(self, fault, seconds):
        """Under the fault for so many seconds, and then mended and audited. Returns the seconds without
        service."""
        longest = 0.0
        with fault:
            end = time.monotonic() + seconds
            while True:
                longest = max(longest, self.fresh_client())
                if time.monotonic() > end:
                    break
                time.sleep(0.3)
        self.audit()
        return longest

    def audit(self):
        audit(self.lab, self.crowd, self.look)

    def look(self):
        """Starts a node again that ended on its full disk, as a supervisor does."""
        assert self.crowd.failure is None, self.crowd.failure
        for node in self.lab.nodes.values():
            if not node.is_running():
                assert node == self.small and node.process.returncode > 0, node.log_text()[-2000:]
                time.sleep(0.5)
                node.start()

    def last_words(self, node, seconds=15):
        """The reason and the next step that a node ended with."""
        assert wait_for(lambda: not node.is_running(), seconds), node.log_text()[-2000:]
        assert node.process.returncode > 0, node.log_text()[-2000:]
        return re.findall(r"level=error.*|^.*event=.*$", node.log_text(), re.M)[-1]
