#!/usr/bin/python3 -B
"""DORA per second of one, two and three nodes and of Kea, in one run and in turn.

A generator stands behind a relay address on the LAN of network namespaces on this machine. The
rate of a server is the highest rate seen with at most 1 % of the exchanges without their ACK:
offered rates are raised by half until one fails twice, then the gap is halved. Every round asks each
server; the table shows the medians and the ratios to Kea of the same run. Kea (memfile, lease file
written) does not wait for its disk; Leasehold acknowledges after a majority has. Kea is tuned for a
relay, with UDP sockets and its log limited to errors. Leasehold is a cluster from `setup` and `join`,
with the settings that these write: all kinds of client served, and a line of log for each lease, of which
at most a hundred a second are written and the others counted.

The generator is dora_load (tests/bench): it sends the messages of perfdhcp at a quarter of the work, so
that two cores are enough to find the limit of a server. With --perfdhcp it is perfdhcp, which
spins and takes more than a core for itself. Where a generator is at its end before the server is,
the rate is at least that (">="). With --share 30 all
processes of a server together have 30 % of one core while its rate is looked for.

Kea is version 2.6, without and with threads (MT); the ratios are to the better one. Its pair is a hot standby with threads. Kea
sends no pings, so each cluster is measured without them too. All servers share the machine's cores: the CPU of the busiest node
tells what a cluster could do with a host for each.

Servers and generators go before whatever else the machine does (nice); the disk they share.
"""
import statistics
import sys

import growth
import ipv6
import pairs
import tail
from servers import (KEA, KEAS, KEA_PAIR, PINGS, THREADS, Buffers, Lab, Leasehold, both_builds, clusters, make, measuring,
                     median, ours, parser_of, percentile)


def everyone(options):
    pinging = [name + PINGS for name in clusters(options)]
    compare(options, Leasehold, [*KEAS, *[KEA_PAIR + THREADS] * (max(options.nodes) > 1), *ours(options), *pinging])


def compare(options, kind, names):
    found = {name: [] for name in names}
    delays = {name: [] for name in found}
    start = {name: options.start // (4 if name.startswith(KEA_PAIR) else 1) for name in found}
    for turn in range(options.rounds):
        for name, results in found.items():
            server = make(name, options, kind)
            try:
                results.append(server.best(start[name], options))
                start[name] = int(0.8 * results[-1].rate) or options.start
                answers = server.load(1000, 3, timers=True).answers()
                delays[name] += [delay for _, delay in answers]
            finally:
                server.close()
            print(f"round {turn + 1}  {name:<18} {results[-1]}", flush=True)
    table(found, delays)


def indexed(options):
    compare(options, growth.Indexed, [*KEAS, "one node"])


def table(found, delays):
    """The rates with their ratios to one Kea and to its pair, the CPU for a client, and the latency."""
    rates = {name: max(median(results, "rate"), 1) for name, results in found.items()}
    kea, pair = max(rates[name] for name in KEAS), rates.get(KEA_PAIR + THREADS, float("nan"))
    print(f"\n{'medians':<18} {'DORA/s':>9} {'to Kea':>7} {'to pair':>7}  {'CPU us':>7} {'busiest':>7}"
          f"   ms at 1000/s: {'p50':>6} {'p99':>6} {'p99.9':>6} {'max':>6}")
    for name, results in found.items():
        at_least = ">=" if any(r.is_generator for r in results) else ""
        seen = sorted(delays[name])
        shown = " ".join(f"{percentile(seen, p):6.1f}" for p in (0.5, 0.99, 0.999, 1))
        print(f"{name:<18} {at_least + format(rates[name], '.0f'):>9} {rates[name] / kea:7.2f} {rates[name] / pair:7.2f}"
              f"  {median(results, 'cost'):7.1f} {median(results, 'busiest'):7.1f}   {'':<13} {shown}")


def generators(options):
    """What both generators find of the same server with so small a share of a core that neither
    of them is at its end."""
    options.share = options.share or 30
    found = {}
    for _ in range(options.rounds):
        for name in (KEA, "one node"):
            server = make(name, options)
            try:
                for generator, program in (("dora_load", options.generator), ("perfdhcp", None)):
                    server.program = program
                    result = server.best(options.start, options)
                    found.setdefault((name, generator), []).append(result)
                    print(f"{name:<12} {generator:<10} {result}", flush=True)
            finally:
                server.close()
    for (name, generator), results in found.items():
        print(f"median of {name:<12} with {generator:<10} {median(results, 'rate'):8.0f} DORA/s"
              f" {median(results, 'cost'):6.1f} us CPU, generator {median(results, 'generator'):.0f} us")


class OfflineCa(Leasehold):
    """Only a node.yaml by hand can do without TLS."""

    def make_lab(self, program, nodes):
        return Lab(program, nodes, tls=self.name == "with TLS")


def tls(options):
    """What TLS between three nodes costs: CPU at one rate, with it and without it in turn."""
    found = {"with TLS": [], "without": []}
    for _ in range(options.rounds):
        for name, costs in found.items():
            server = OfflineCa(name, options, 3)
            try:
                server.load(options.start, 1)
                before = server.cpu()
                seen = server.load(options.start, options.seconds)
                costs.append(1e6 * (server.cpu() - before) / max(1, seen.done))
                print(f"{name:<9} {costs[-1]:6.0f} us CPU of three nodes per DORA,"
                      f" {seen.rate:.0f} DORA/s", flush=True)
            finally:
                server.close()
    costs = {name: statistics.median(values) for name, values in found.items()}
    print(f"medians {costs['with TLS']:.0f} and {costs['without']:.0f} us:"
          f" ratio {costs['with TLS'] / costs['without']:.2f}")


def costs(options):
    """The CPU for a lease at one rate, beside that of another build. It takes a hundred rounds to tell 3 %."""
    if not options.against:
        sys.exit("--costs needs --against PROGRAM")
    for name in clusters(options):
        with both_builds(name, options) as (other, own):
            found = pairs.costs(other, own, options.start, options.rounds)
        print(f"{name:<12} {statistics.median(found[1]):.1f} us CPU a lease at {options.start}/s,"
              f" the other build {statistics.median(found[0]):.1f} us: {pairs.Excess(*found)}", flush=True)


def peak(options):
    """The rate that is served as often as not, beside that of another build."""
    if not options.against:
        sys.exit("--peak needs --against PROGRAM")
    for name in clusters(options):
        with both_builds(name, options) as (other, own):
            theirs, its = map(statistics.geometric_mean, pairs.peaks(other, own, options.start, options.rounds))
        print(f"{name:<12} {its:.0f} DORA/s, the other build {theirs:.0f}: {its / theirs - 1:+.1%}", flush=True)


def main():
    parser = parser_of(__doc__)
    parser.add_argument("--perfdhcp", action="store_true", help="look for rates with perfdhcp, too")
    parser.add_argument("--rounds", type=int, default=3, help="rounds, at least 3 for a median")
    parser.add_argument("--start", type=int, default=10000, help="first rate offered")
    parser.add_argument("--probes", type=int, default=8, help="rates that are tried, at most")
    parser.add_argument("--seconds", type=int, default=2, help="length of a run")
    parser.add_argument("--share", type=int, default=0, metavar="PERCENT",
                        help="of one core for all processes of a server (default: no limit)")
    parser.set_defaults(part=everyone)
    for name, part, text in (
            ("--tail", tail.compare, "the slowest answers and the CPU at 1000 DORA/s: calm, as with --awake, and after a peak"),
            ("--costs", costs, "the CPU for a lease at the rate of --start beside that of --against, in many short --rounds"),
            ("--peak", peak, "the highest rate beside that of --against, in --rounds of a second each"),
            ("--million", growth.million, "one node as its leases grow to a million"),
            ("--growth", growth.compare, "the CPU for a lease with few leases and with --leases, snapshots included"),
            ("--grow", growth.beside_other, "storms, peak and slowest answers beside --against, as both grow to --leases"),
            ("--restart", growth.largest, "the memory of one node with --leases, and its start after kill -9"),
            ("--indexed", indexed, "one node with 100 000 leases, a million history rows and their indexes, beside an empty Kea"),
            ("--ipv6", ipv6.compare, "DHCPv6 beside Kea's, for an address and for an address with a prefix"),
            ("--ipv6-million", ipv6.million, "DHCPv6 of one node with --leases beside one with few"),
            ("--ipv6-full", ipv6.full, "DHCPv6 with a pool of about --leases prefixes that is 10 %% and 99.9 %% full"),
            ("--tls", tls, "the CPU of three nodes with TLS between them and without"),
            ("--generators", generators, "what dora_load and perfdhcp find of the same slow servers")):
        parser.add_argument(name, dest="part", action="store_const", const=part, help=f"instead: {text}")
    parser.add_argument("--tries", type=int, default=6, help="of a measurement of --tail, while the host disturbs it")
    parser.add_argument("--leases", type=int, default=1000000)
    parser.add_argument("--fill-rate", type=int, default=10000)
    options = parser.parse_args()
    with measuring(options), Buffers():
        options.part(options)


if __name__ == "__main__":
    main()
