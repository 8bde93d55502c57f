#!/usr/bin/python3 -B
"""A cluster under load and faults for as long as you like; nothing is given twice, nothing is lost.

Three nodes and hundreds of simulated clients, more than there are addresses, with short leases. Every ten
seconds something breaks for some seconds: a node is killed or stopped, a network is cut, loses or delays
frames, a clock jumps by an hour, a disk is full, a database is deleted or damaged, a log is damaged, a disk
is lost and its node taken out of the cluster and in again. Checked are: no two
clients believe in one address at one instant; now and then and at the end, when everything is mended, every
node becomes ready, all of them hold the same rows and digest, every ACK is in every database, and
`leasehold verify` agrees; no process dies by itself but of a disk that is full. The seed decides which fault
comes when, and what the clients do by themselves; what the network makes of it is not the same twice.
"""
import argparse
import json
import os
import random
import re
import shutil
import signal
import sys
import time

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from conftest import ROOT  # noqa: E402
import faults  # noqa: E402
from audit import Failure, audit  # noqa: E402
from crowd import Crowd  # noqa: E402
from lab import Lab, wait_for  # noqa: E402
from ledger import Ledger  # noqa: E402

LEASE_S, HEADROOM_S = 40, 4
SLOT_S, CHECK_EVERY_S = 10, 120
SMALL_DISK_MB = 900
RESTART_S = 0.5  # what a supervisor waits before it starts a process that ended

NETWORK = """\
networks:
  - name: lan
    delay-threshold: [{{node: 1, value: none}}, {{node: 2, value: 1s}}, {{node: 3, value: 2s}}]
    authoritative: after-2s
    lease-time: {{default: {lease}s, min: 5s, max: 1d}}
    headroom: {headroom}s
    probation: 20s
    subnets:
      - subnet: 192.168.76.0/23
        pools: [{{range: 192.168.76.10-{last}}}]
        conflict-detection: no
"""


def network(n_addresses):
    first = (192 << 24) + (168 << 16) + (76 << 8) + 10
    last = first + n_addresses - 1
    return NETWORK.format(lease=LEASE_S, headroom=HEADROOM_S,
                          last=".".join(str(last >> s & 255) for s in (24, 16, 8, 0)))


class Breaker:
    """Chooses and carries out the faults, and starts again what they end."""

    def __init__(self, lab, rng, small):
        self.lab, self.random, self.small = lab, rng, small
        self.nodes = list(lab.nodes.values())
        self.now, self.ended, self.counts = [], {}, {}
        self.full_until = 0.0
        self.kinds = {
            "kill -9": (6, lambda n: faults.killed(lab, n, at_once=True)),
            "kill -9 of two": (2, lambda n: faults.killed(lab, n, self.other(n), at_once=True)),
            "kill -9 of all": (1, lambda n: faults.killed(lab, *self.nodes, at_once=True)),
            "SIGSTOP": (5, lambda n: faults.stopped(lab, n)),
            "restart": (3, lambda n: faults.restarted(lab, n)),
            "peers cut": (3, lambda n: faults.cut_off(lab, n, ("peers",))),
            "LAN cut": (3, lambda n: faults.cut_off(lab, n, ("lan",))),
            "both cut": (3, lambda n: faults.cut_off(lab, n)),
            "cables pulled": (2, lambda n: faults.unplugged(lab, n)),
            "hears no peer": (2, lambda n: faults.deaf(lab, n)),
            "no peer hears it": (2, lambda n: faults.mute(lab, n)),
            "hears no client": (1, lambda n: faults.deaf(lab, n, ("lan",))),
            "no client hears it": (1, lambda n: faults.mute(lab, n, ("lan",))),
            "two apart": (2, lambda n: faults.bridged(lab, n, self.other(n))),
            "20 % loss": (3, lambda n: faults.poor(lab, n, 0.2)),
            "delay, reordering": (3, lambda n: faults.poor(lab, n, 0.02, (0.01, 0.12))),
            "LAN loses 20 %": (2, lambda n: faults.poor(lab, n, 0.2, networks=("lan",))),
            "clock +1 h": (2, lambda n: faults.skewed(lab, n, faults.HOUR_MS)),
            "clock -1 h": (2, lambda n: faults.skewed(lab, n, -faults.HOUR_MS)),
            "disk full": (3, lambda n: self.fill()),
            "database deleted": (1, lambda n: faults.without_database(lab, n)),
            "database damaged": (1, lambda n: faults.with_damaged_database(lab, n, self.random)),
            "log damaged": (2, lambda n: faults.with_damaged_log(lab, n, self.random)),
            "disk lost, rejoined": (1, lambda n: faults.without_disk(lab, n)),
        }

    def other(self, node):
        return self.random.choice([n for n in self.nodes if n != node])

    def are_voters(self):
        self.supervise()
        return all(node.is_ready() for node in self.nodes) and all(
            [n["role"] for n in json.loads(node.ctl("node", "list", "--json", check=False) or "[]")]
            == ["voter"] * len(self.nodes) for node in self.nodes)

    def fill(self):
        return faults.full(self.lab, self.small)

    def begin(self, seconds):
        """A random fault for some seconds; returns its name."""
        names, weights = zip(*((name, w) for name, (w, _) in self.kinds.items()))
        name = self.random.choices(names, weights)[0]
        node = self.small if name == "disk full" else self.random.choice(self.nodes)
        if name == "disk full":
            self.full_until = float("inf")
        if name.startswith(("log", "disk lost")) and not wait_for(self.are_voters, 60, 0.5):
            raise Failure("not every node votes again")  # of two logs that are lost nobody could heal one
        for n in self.nodes:  # a fault begins with all of them alive
            if not wait_for(lambda n=n: self.supervise() or n.is_running(), 10):
                raise Failure(f"node {n.number} does not stay up")
        fault = self.kinds[name][1](node)
        fault.__enter__()
        self.now.append((time.monotonic() + seconds, name, fault))
        self.counts[name] = self.counts.get(name, 0) + 1
        return f"{name} (node {node.number}, {seconds:.1f} s)"

    def mend(self, everything=False):
        """Ends the faults whose time is over."""
        now = time.monotonic()
        over = [f for f in self.now if everything or f[0] <= now]
        self.now = [f for f in self.now if f not in over]
        for _, name, fault in over:
            fault.__exit__(None, None, None)
            if name == "disk full":
                self.full_until = now + 10

    def supervise(self):
        """Starts what ended by itself, as systemd does; anything but a full disk is no reason to."""
        if any(name.startswith(("kill", "restart", "database", "log", "disk lost")) for _, name, _ in self.now):
            return
        for node in self.nodes:
            if node.is_running():
                continue
            if node.process.returncode < 0 or node != self.small or time.monotonic() > self.full_until:
                raise Failure(f"node {node.number} ended by itself, status {node.process.returncode}")
            told = re.findall(r'reason="([^"]*)"', node.log_text()[-3000:]) or ["without a word"]
            self.ended[told[-1]] = self.ended.get(told[-1], 0) + 1
            time.sleep(RESTART_S)
            node.start()


class Torture:
    def __init__(self, lab, options):
        self.lab, self.options = lab, options
        rng = random.Random(options.seed)
        self.random = rng
        small = lab.nodes[rng.randint(1, 3)]
        lab.mount_small(os.path.join(small.folder, "data"), SMALL_DISK_MB)
        for node in lab.nodes.values():
            faults.make_skewable(lab, node)
        lab.start(network(options.addresses))
        self.breaker = Breaker(lab, rng, small)
        self.ledger = Ledger()
        self.began = time.monotonic()
        self.gaps = {}

    def say(self, text):
        print(f"{time.monotonic() - self.began:7.1f} s  {text}", flush=True)

    def look(self):
        """What must never be."""
        if self.ledger.twice:
            raise Failure(self.ledger.twice[0])
        while self.ledger.gaps:
            self.say(self.ledger.gaps.pop(0))
        if self.crowd.failure:
            raise Failure(f"a client failed: {self.crowd.failure!r}")
        self.breaker.supervise()

    def slot(self):
        """Ten seconds with one fault; more, if that was slow to begin."""
        end = time.monotonic() + SLOT_S
        before, self.ledger.longest_gap = self.ledger.longest_gap, 0.0
        name = self.breaker.begin(self.random.uniform(1, SLOT_S - 1))
        kinds = {self.breaker.now[-1][1]}
        self.say(name)
        while time.monotonic() < end or self.breaker.now:
            self.look()
            self.breaker.mend()
            time.sleep(0.05)
        gap, self.ledger.longest_gap = self.ledger.longest_gap, max(before, self.ledger.longest_gap)
        for kind in kinds:
            self.gaps[kind] = max(self.gaps.get(kind, 0.0), gap)

    def check(self):
        """Mends everything, and holds what the clients were told against the databases."""
        self.breaker.mend(everything=True)
        index, digest = audit(self.lab, self.crowd, self.look)
        self.say(f"checked: {self.ledger.n_acks} ACKs, index {index}, digest {digest[:8]}, "
                 f"{len(self.ledger.believed())} leases believed in, all in the databases of all nodes")

    def run(self):
        options = self.options
        self.say(f"seed {options.seed}: {options.clients} clients, {options.addresses} addresses, "
                 f"{options.minutes} minutes")
        with Crowd(self.lab, self.ledger, options.clients, LEASE_S, options.seed) as self.crowd:
            time.sleep(5)
            end = self.began + 60 * options.minutes
            checked = time.monotonic()
            while time.monotonic() < end:
                self.slot()
                if time.monotonic() - checked > CHECK_EVERY_S:
                    self.check()
                    checked = time.monotonic()
            self.check()
        self.report()

    def report(self):
        width = max(map(len, self.gaps))
        print(f"\n{'fault':<{width}}  times  longest wait for an ACK, s")
        for name, n in sorted(self.breaker.counts.items()):
            print(f"{name:<{width}}  {n:5}  {self.gaps.get(name, 0.0):5.2f}")
        for reason, n in self.breaker.ended.items():
            print(f"ended by itself on a full disk, {n} times: {reason}")
        print(f"\nclean: seed {self.options.seed}, {(time.monotonic() - self.began) / 60:.0f} minutes, "
              f"{self.ledger.n_acks} ACKs ({len(self.ledger.given)} tenancies of "
              f"{self.options.clients} clients on {self.options.addresses} addresses), "
              f"{self.ledger.n_naks} NAKs, {sum(self.breaker.counts.values())} faults, longest time "
              f"from a REQUEST to any ACK {self.ledger.longest_gap:.2f} s; none given twice, none lost, "
              "digests and rows equal on all nodes")


def keep(lab, folder):
    """What a person needs to see what happened."""
    for node in lab.nodes.values():
        to = os.path.join(folder, f"node{node.number}")
        shutil.rmtree(to, ignore_errors=True)
        os.makedirs(to)
        for name in (node.log, *(node.database + e for e in ("", "-wal", "-shm"))):
            if os.path.exists(name):
                shutil.copy(name, to)


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--leasehold", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--keep", default=os.path.join(ROOT, "build/torture"), help=argparse.SUPPRESS)
    parser.add_argument("--minutes", type=float, default=30)
    parser.add_argument("--clients", type=int, default=500)
    parser.add_argument("--addresses", type=int, default=400)
    parser.add_argument("--seed", type=int, default=random.SystemRandom().randrange(1, 1 << 31))
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("ended from outside"))  # and what it made is removed
    with Lab(options.leasehold) as lab:
        try:
            Torture(lab, options).run()
        except Failure as failure:
            keep(lab, options.keep)
            raise SystemExit(f"FAILED, seed {options.seed}: {failure}\n"
                             f"logs and databases are in {options.keep}") from None
        keep(lab, options.keep)


if __name__ == "__main__":
    main()
