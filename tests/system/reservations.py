#!/usr/bin/python3 -B
"""Random changes of reservations by every path; each host gets its address, or the operator is told why.

The clusters have one, two and three nodes, with and without pools, and two networks with hosts of both families.
Each round makes a few changes, and the hosts restart or renew, some of them late. On the wire, no host gets an
address that another uses, and each has its reserved one within five minutes of that falling out of use. Until
then `who` and the host's page say why not, and a longer wait raises an alert.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import itertools
import os
import random
import subprocess
import sys
import time

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from api_socket import get  # noqa: E402
from conftest import no_crash  # noqa: E402
from lab import wait_for  # noqa: E402
from reservation_paths import PATHS, Refused, Revert, table_of  # noqa: E402
from reserved_hosts import NETWORKS, SQUATTER, Host4, Host6, Wire, address_in, network_of  # noqa: E402
from usual import UsualLab  # noqa: E402

N_HOSTS = 6  # of each family
LIMIT_S = 300
STEP_S = 45
LATE_S = LIMIT_S + 3 * STEP_S
ROUND_S = LATE_S + N_HOSTS * LIMIT_S  # each host may have to wait for the one before
REST_S = 1.5  # in real time after each skip, for a probe and a round of the leader
ALERT = "reservation-unmet"


def settings(has_pools):
    def subnet(name, family):
        pool = f'{{range: "{address_in(name, family, 200)}-{address_in(name, family, 249)}"}}' if has_pools else ""
        return f'[{{subnet: "{address_in(name, family, 0)}/{24 if family == 4 else 64}", pools: [{pool}]}}]'
    return "networks:\n" + "".join(f"  - name: {name}\n    authoritative: yes\n    lease-time: 1d\n"
                                   f"    subnets: {subnet(name, 4)}\n    ipv6: {{subnets: {subnet(name, 6)}}}\n"
                                   for name in NETWORKS)


class Campaign:
    def __init__(self, lab, wire, seed, preferred):
        self.lab, self.wire, self.random = lab, wire, random.Random(seed)
        self.hosts = [kind(wire, i + 1) for i, kind in enumerate([Host4] * N_HOSTS + [Host6] * N_HOSTS)]
        self.table, self.saved = {}, None
        self.numbers = {key: itertools.cycle(range(10, 200)) for key in itertools.product(NETWORKS, (4, 6))}
        self.paths = itertools.cycle(self.random.sample(sorted(PATHS), len(PATHS)))
        self.preferred = preferred  # the kind of change that each path makes if it can, or None
        self.counts, self.longest_s, self.story = collections.Counter(), 0, []
        self.starts_at, self.asked_at, self.squats = {}, {}, {}  # by host, by host, and by address

    def node(self):
        return self.random.choice(list(self.lab.nodes.values()))

    def note(self, text):
        self.story.append(f"{self.wire.skipped_s} s: {text}")

    def reserved(self, host):
        return next((address for address, macs in self.table.items() if int(macs[0][12:14], 16) == host.number), None)

    def fresh(self, network, family):
        return address_in(network, family, next(self.numbers[network, family]))

    # -- the operator

    def plan(self, kind, hosts):
        """Returns the table after a change of this kind among @hosts, or None if they allow none."""
        new, family = dict(self.table), hosts[0].family
        placed = [self.reserved(host) for host in hosts if self.reserved(host)]
        unplaced = [host for host in hosts if not self.reserved(host)]
        if kind == "add":
            return unplaced and {**new, self.fresh(unplaced[0].network, family): (unplaced[0].mac,)}
        if len(placed) < 3:
            return None
        first, host = placed[0], next(host for host in hosts if self.reserved(host))
        ring = placed[:self.random.randint(2, len(placed))]
        if kind == "swap":
            new.update(zip(ring, [new[address] for address in ring[1:] + ring[:1]]))
        elif kind == "shift":
            new.update(zip(ring[1:] + [self.fresh(network_of(ring[-1]), family)], [new[address] for address in ring]))
            del new[first]
        elif kind == "another network":
            new[self.fresh(next(name for name in NETWORKS if name != network_of(first)), family)] = new.pop(first)
        elif kind == "remove":
            del new[first]
        else:
            new[first] = (host.mac, host.new_card()) if kind == "two cards" else (host.new_card(),)
        return new

    def change(self, name, hosts):
        """Tries one change by a path. Returns the hosts that it concerns."""
        kind = self.preferred if self.preferred in PATHS[name].kinds else self.random.choice(PATHS[name].kinds)
        new = self.saved if name == "revert" else self.plan(kind, hosts)
        if not new or new == self.table:
            return []
        node, old = self.node(), self.table
        before = {host: (self.reserved(host), old.get(self.reserved(host))) for host in self.hosts}
        self.note(f"{kind} by {name} at node {node.number}: "
                  f"{sorted(old.items() - new.items())} -> {sorted(new.items() - old.items())}")
        if kind == "add" and self.random.random() < 0.4:
            self.squat(*new.keys() - old.keys())
        try:
            PATHS[name](node).change(old, new)
            self.table = table_of(node)
            assert self.table == new, f"the reservations are {self.table}"
        except Refused as refusal:
            self.note(f"refused: {refusal}")
            self.table = table_of(node)
            self.counts[f"refused, at least in part: {kind} by {name}"] += 1
        if self.table != old:
            self.counts.update((f"by {name}", kind, "changes"))
        return [host for host in self.hosts if before[host] != (self.reserved(host), self.table.get(self.reserved(host)))]

    def squat(self, address):
        self.wire.use(address, SQUATTER)
        self.squats[address] = self.wire.now() + self.random.choice((STEP_S, LATE_S))

    def make_changes(self):
        """Each host is in one change of a round at most. A revert comes alone."""
        concerned = []
        for name in self.paths:
            if name == "revert" and concerned:
                self.paths = itertools.chain([name], self.paths)
                break
            family = self.random.choice((4, 6))
            others = [host for host in self.hosts if host.family == family and host not in concerned]
            concerned += self.change(name, self.random.sample(others, len(others))) if others else []
            if name == "revert":
                self.saved = None
                if concerned:
                    break
            elif self.saved is None:
                Revert(self.node()).save()
                self.saved = self.table
        return concerned

    # -- the hosts

    def start(self, host):
        """The host restarts with a card of its reservation, in the network of that; or it only renews its lease."""
        reserved, left = self.reserved(host), host.address
        mac, network = (self.random.choice(self.table[reserved]), network_of(reserved)) if reserved else (host.mac, host.network)
        has_moved = (mac, network) != (host.mac, host.network)
        how = self.random.choice(("forgets", "remembers") + (() if has_moved else ("renews",)))
        self.note(f"{mac} in {network} {how} {left}")
        if how == "renews":
            host.due_at = 0
        else:
            host.restart(mac, network, how == "remembers")
        if has_moved and left and left not in self.table:  # no server can know that the lease has no user
            host.drop()
            self.node().ctl("lease", "release", left, "--force")
        self.asked_at[host] = self.wire.now()

    def waiting(self):
        return [host for host in self.asked_at if self.reserved(host) not in (None, host.address)]

    def is_told(self, host, node):
        reserved = self.reserved(host)
        page = get(node, f"/v1/machines/{host.mac}/story").get("machine", {})
        return reserved in [wait["address"] for wait in page.get("waits", [])] and \
            f"does not have its reserved address {reserved}: " in node.ctl("who", host.mac)

    def judge(self, host, node):
        reserved = self.reserved(host)
        if reserved not in self.wire.users:
            waited_s = self.wire.now() - max(self.asked_at[host], self.wire.freed_at.get(reserved, 0))
            assert waited_s <= LIMIT_S, f"{host.mac} has {host.address}, and {reserved} is unused\n{node.ctl('who', host.mac)}"
        # It may not have been heard yet, or be waiting for a probe.
        assert wait_for(lambda: host.address == reserved or self.is_told(host, node) or host.act()), \
            f"nobody says why {host.mac} has {host.address} instead of {reserved}\n{node.ctl('who', host.mac)}"
        if host.address != reserved and self.wire.now() - self.asked_at[host] > LIMIT_S + STEP_S:
            alerts = wait_for(lambda: [a for a in node.status()["alerts"] if (a["kind"], a["network"]) == (ALERT, host.network)])
            assert alerts and alerts[0]["intended"], f"no advice about {host.mac}: {node.status()['waits']}"
            self.counts["alerts"] += 1

    def step(self, pool):
        began = time.monotonic()
        for address in [address for address, until in self.squats.items() if until <= self.wire.now()]:
            self.wire.leave(address)
            del self.squats[address]
        for host in [host for host, at in self.starts_at.items() if at <= self.wire.now()]:
            self.start(host)
            del self.starts_at[host]
        waiting = self.waiting()
        list(pool.map(lambda host: host.act(), [host for host in self.hosts if host.due_at <= self.wire.now()]))
        node = self.node()
        list(pool.map(lambda host: self.judge(host, node), self.waiting()))
        for host in set(waiting) - set(self.waiting()):
            since = max(self.asked_at[host], self.wire.freed_at.get(host.address, 0))
            self.longest_s = max(self.longest_s, self.wire.now() - since)
        time.sleep(max(0, began + REST_S - time.monotonic()))

    def settle(self, pool, hosts):
        now, self.asked_at = self.wire.now(), {}
        self.starts_at = {host: now + self.random.choice((0, 0, STEP_S)) for host in hosts}
        if self.random.random() < 0.2:
            self.starts_at[self.random.choice(hosts)] = now + LATE_S
        self.step(pool)
        while self.starts_at or self.squats or self.waiting() or any(host.is_booting and host.address for host in self.hosts):
            assert self.wire.now() - now < ROUND_S, f"a host stays on the address of another: {self.node().status()['waits']}"
            self.wire.skip(STEP_S)
            self.step(pool)
        node = self.node()
        assert wait_for(lambda: not node.status()["waits"]), node.status()["waits"]
        assert ALERT not in [alert["kind"] for alert in node.status()["alerts"]]

    def run(self, n_changes):
        with concurrent.futures.ThreadPoolExecutor(len(self.hosts)) as pool:
            placed = self.random.sample(self.hosts, len(self.hosts) - 2)
            self.table = {self.fresh("lan", host.family): (host.mac,) for host in placed}
            PATHS["CSV"](self.node()).change({}, self.table)
            self.settle(pool, self.hosts)
            while self.counts["changes"] < n_changes:
                self.settle(pool, self.make_changes())


def last_lines(lab):
    return sorted(f"{line} (node {n})" for n, node in lab.nodes.items() for line in node.log_text().splitlines())[-40:]


def campaign(leasehold, nodes, has_pools, n_changes, seed, preferred=None):
    """Returns how often each path and kind of change was used, and the longest wait for an unused address."""
    with UsualLab(leasehold, nodes, families="46") as lab, contextlib.closing(Wire(lab)) as wire:
        lab.start(settings(has_pools))
        made = Campaign(lab, wire, f"{seed} {nodes} {has_pools}", preferred)
        try:
            made.run(n_changes)
        except (AssertionError, RuntimeError, subprocess.SubprocessError) as fault:
            lines = [f"{nodes} nodes, pools: {has_pools}, seed {seed}", *made.story[-30:], str(fault), *last_lines(lab)]
            raise AssertionError("\n".join(lines)) from fault
        no_crash(lab)
        return made.counts, made.longest_s


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--leasehold", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--changes", type=int, default=500, help="in all six clusters together")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    sites, total, n_failed = list(itertools.product((1, 2, 3), (True, False))), collections.Counter(), 0
    with concurrent.futures.ProcessPoolExecutor(len(sites)) as pool:
        each = -(-options.changes // len(sites))
        runs = [pool.submit(campaign, options.leasehold, *site, each, options.seed) for site in sites]
        for (nodes, has_pools), run in zip(sites, runs):
            if run.exception():
                print(f"failed: {run.exception()!s}\n", flush=True)
                n_failed += 1
                continue
            counts, longest_s = run.result()
            total += counts
            print(f"{nodes} nodes {'with' if has_pools else 'without'} pools: {counts['changes']} changes; "
                  f"the longest wait for an unused address took {longest_s:.0f} s", flush=True)
    print(*(f"{count:5} {what}" for what, count in sorted(total.items())), sep="\n")
    sys.exit(n_failed > 0)


if __name__ == "__main__":
    main()
