"""DHCPv6: the parts of tests/bench/run for --ipv6, --ipv6-million and --ipv6-full.

An exchange is SOLICIT, ADVERTISE, REQUEST and REPLY through one relay. It counts when the REPLY has all that the client
wants. A relay sends to the address of one server, and to ff05::1:3 where there are several.
"""
import contextlib
import ipaddress
import math
import os
import time

import pairs
from growth import restart
from servers import KEA, KEAS, LAN6, Kea, Leasehold, make, median, memory_mb, ours

SUBNET = f"{LAN6}::/64"
DELEGATED = "3fff::"
WANTS = {"an address": [], "with a prefix": ["prefix"]}
FULL, EMPTY = 0.999, 0.1
FILL_TRIES = 20
CALM_RATE = 4000
COST_ROUNDS = 50


class Ipv6:
    """What a server of IPv6 has of its own; it stands before the server's class."""

    families = "46"  # the nodes reach each other by IPv4
    relay = f"{LAN6}::fa"
    slot_bits = 24  # of the pool of prefixes

    def join(self):
        self.lab.ip(self.generator, "address", "add", f"{self.relay}/64", "dev", "eth0")
        self.target = self.lab.nodes[1].address6 if len(self.lab.nodes) == 1 else "ff05::1:3"

    @property
    def delegation(self):
        return ipaddress.IPv6Network(f"{DELEGATED}/{56 - self.slot_bits}")


class Leasehold6(Ipv6, Leasehold):
    @property
    def network(self):
        return f"""\
networks:
  - name: lan
    ipv6:
      lease-time: 1h
      max-leases: 8000000
      limits: {{new-clients-when-low: none}}
      subnets: [{{subnet: "{SUBNET}"}}]
      delegation: [{{prefix: "{self.delegation}", length: 56}}]
"""

    def count(self, kind):
        return self.lab.nodes[1].sql(f"select count(*) from active_leases6 where kind = '{kind}'")[0][0]

    def fill(self, kind, leases, rate):
        """Gives out leases until there are so many of @kind, and no more: a client whose answer came late has one, too."""
        for _ in range(FILL_TRIES):
            clients = leases - self.count(kind)
            if clients <= 1:  # the generator begins the last client of a run too late
                return
            while clients > 1:
                clients -= self.load(min(rate, clients), 1).begun
            time.sleep(1)  # for what the node has still to answer
        raise RuntimeError(f"the node has {self.count(kind)} leases of {leases}")


class Kea6(Ipv6, Kea):
    family = 6

    def configuration(self):
        pd_pool = {"prefix": DELEGATED, "prefix-len": self.delegation.prefixlen, "delegated-len": 56}
        return {"interfaces-config": {"interfaces": [f"lan0/{self.target}"]},
                "server-id": {"type": "LL", "persist": False},
                "subnet6": [{"id": 1, "subnet": SUBNET, "pools": [{"pool": f"{LAN6}:0:1::/80"}], "pd-pools": [pd_pool]}]}


def compare(options):
    found = {(wants, name): [] for wants in WANTS for name in (*KEAS, *ours(options))}
    for turn in range(options.rounds):
        for (wants, name), results in found.items():
            with make(name, options, Leasehold6, Kea6) as server:
                server.words = WANTS[wants]
                start = int(0.8 * results[-1].rate) if results else 0
                results.append(server.best(start or options.start, options))
            print(f"round {turn + 1}  {wants:<14} {name:<18} {results[-1]}", flush=True)
    print(f"\n{'medians':<33} {'exchanges/s':>11} {'to Kea':>7}  {'CPU us':>7} {'to Kea':>7}")
    for (wants, name), results in found.items():
        kea = found[wants, KEA]
        rate, cost = median(results, "rate"), median(results, "cost")
        at_least = ">=" if any(r.is_generator for r in results) else ""
        print(f"{wants:<14} {name:<18} {at_least + format(rate, '.0f'):>11} {rate / max(median(kea, 'rate'), 1):7.2f}"
              f"  {cost:7.1f} {median(kea, 'cost') / max(cost, 0.1):7.2f}")


def in_turn(servers, options):
    """Asks two servers in turn, and prints how the second one does beside the first."""
    found = {name: [] for name in servers}
    excess = pairs.Excess(*pairs.costs(*servers.values(), CALM_RATE, COST_ROUNDS))
    print(f"CPU for a lease at {CALM_RATE}/s: {excess}", flush=True)
    for _ in range(options.rounds):
        for name, server in servers.items():
            found[name].append(server.best(options.start, options))
            print(f"{name:<28} {found[name][-1]}", flush=True)
    first, second = found.values()
    print(f"rates {median(second, 'rate') / max(median(first, 'rate'), 1):.2f},"
          f" costs {median(first, 'cost') / max(median(second, 'cost'), 0.1):.2f}")


def million(options):
    """One node with --leases addresses beside one that begins with a thousand."""
    with Leasehold6("one node", options, 1) as few, Leasehold6("one node", options, 1) as many:
        few.fill("address", 1000, 1000)
        many.fill("address", options.leases, options.fill_rate)
        pid = many.pids()[0]
        print(f"{many.count('address')} leases; memory: {memory_mb(pid)} MB now, {memory_mb(pid, 'VmHWM')} MB at most")
        print(f"kill -9 to answering again: {restart(many):.1f} s", flush=True)
        os.sync()  # what is measured next shall not wait for the disk to write all that
        in_turn({"from 1000 leases on": few, f"from {options.leases} leases on": many}, options)


def full(options):
    """A pool of about --leases prefixes, nearly empty and nearly full. Each new client releases what it got."""
    class Pooled(Leasehold6):
        slot_bits = (options.leases - 1).bit_length()

        def clean_up(self, seen):
            """Clients whose answers came too late have kept their prefixes, and would fill the pool. They come again."""
            if seen.done < seen.begun:
                after, self.next_client = self.next_client, seen.first_client
                self.load(CALM_RATE, math.ceil(seen.begun / CALM_RATE))
                self.next_client = max(after, self.next_client)

    with contextlib.ExitStack() as stack:
        servers = {}
        for share in (EMPTY, FULL):
            server = stack.enter_context(Pooled("one node", options, 1))
            server.words = ["prefix"]
            server.fill("prefix", int(share * (1 << server.slot_bits)), options.fill_rate)
            servers[f"{server.count('prefix')} of {1 << server.slot_bits} held"] = server
            server.words = ["prefix", "release"]
        os.sync()
        in_turn(servers, options)
        print("held at the end:", *(server.count("prefix") for server in servers.values()))
