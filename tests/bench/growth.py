"""One node as its leases grow: the parts of tests/bench/run for --million, --growth, --grow, --restart and --indexed."""
import concurrent.futures
import contextlib
import os
import sqlite3
import statistics
import sys
import threading
import time

import pairs
import tail
from programs import SOURCE
from servers import (LARGE_NETWORK, Leasehold, both_builds, clusters, make, median, memory_mb, percentile, take_precedence,
                     wait_for)

sys.path.insert(0, str(SOURCE / "tests/support"))
import empty_db  # noqa: E402

RATE = 1500           # of --growth
STORMS = 10           # of --grow
TAIL_SECONDS = 2      # of a round of --grow; its clients are few enough for the smallest disk budget
SNAPSHOT_SECONDS = 5  # longer than one of a million leases takes


class Large(Leasehold):
    network = LARGE_NETWORK


class Indexed(Leasehold):
    """One node that has had a campus for a long time, and so has indexes."""

    words = ("scattered",)
    LEASES, ENDED = 100000, 1000000
    PAST = """with recursive number (n) as (select 1 union all select n + 1 from number where n < :ended)
        insert into lease_history (id, address, address_text, client_key, hw_type, hw_address, hw_address_text, node,
            started_at_ms, renewed_at_ms, ended_at_ms, reason)
        select n, address(n), ip_text(address(n)), mac(n), 1, mac(n), mac_text(mac(n)), 1, :now, :now, :now, 'expired'
        from number"""

    def start(self):
        super().start()
        node = self.lab.nodes[1]
        while node.sql("select count(*) from leases")[0][0] < self.LEASES:
            self.load(5000, 2)
        node.stop()
        with contextlib.closing(sqlite3.connect(node.database)) as database, database:
            empty_db.add_functions(database)
            database.create_function("address", 1, lambda n: 0x0a000001 + n * 7368787 % 2000000)
            database.create_function("mac", 1, lambda n: b"\x0c\x01" + (-n * 2654435761 % 2**32).to_bytes(4, "big"))
            database.execute(self.PAST, {"ended": self.ENDED, "now": int(1000 * time.time()) - 86400000})
        node.start()
        if not wait_for(node.is_ready, 300) or "database-indexed" not in node.log_text():
            raise RuntimeError(node.log_text()[-2000:])


def fill(server, leases, rate):
    """Gives out leases until there are so many; returns how many there are."""
    count = 0
    while count < leases:
        clients = min(leases - count, 2 * rate)
        count += server.storm(clients, 1000 * clients // rate)[0]
        print(f"  {count} leases", end="\r", flush=True)
    print()
    return server.lab.nodes[1].sql("select count(*) from lease")[0][0]


def restart(server):
    node = server.lab.nodes[1]
    node.kill(at_once=True)
    began = time.monotonic()
    node.start()
    take_precedence(node.process.pid, server.nice)
    if not wait_for(node.is_ready, 300):
        raise RuntimeError(node.log_text()[-2000:])
    return time.monotonic() - began


class Snapshots(threading.Thread):
    """Notes when snapshots were finished, in seconds since it was started. It looks at names of files, for
    a question to the server takes tens of milliseconds of a core that are not there for answers."""

    INTERVAL = 0.1

    def __init__(self, node):
        super().__init__(daemon=True)
        self.folder = os.path.join(node.folder, "data", "raft")
        self.times, self.is_over = [], False
        self.began = time.monotonic()

    def names(self):
        return {name for name in os.listdir(self.folder) if name.endswith(".meta")}

    def run(self):
        before = self.names()
        while not self.is_over:
            time.sleep(self.INTERVAL)
            now = self.names()
            self.times += [time.monotonic() - self.began] * len(now - before)
            before = now

    def end(self):
        self.is_over = True
        self.join()


def stalls(server):
    """Answers at 2000/s until a snapshot is taken, and the longest within it."""
    snapshots = Snapshots(server.lab.nodes[1])
    snapshots.start()
    answers, done = [], 0
    while not snapshots.times:
        began = time.monotonic() - snapshots.began
        seen = server.load(2000, 10, timers=True)
        answers += [(began + at, delay) for at, delay in seen.answers()]
        done += seen.done
    snapshots.end()
    delays = sorted(delay for _, delay in answers)
    print(f"{len(answers)} answers that the machine did not hold up, of {done} exchanges")
    print("ms at 2000/s: " + ", ".join(f"p{100 * p:g} {percentile(delays, p):.1f}"
                                       for p in (0.5, 0.99, 0.999, 0.9999))
          + f", max {delays[-1]:.1f}")
    for at in snapshots.times:
        inside = [delay for came, delay in answers if at - SNAPSHOT_SECONDS <= came <= at]
        print(f"snapshot finished at {at:.1f} s: longest answer from"
              f" {SNAPSHOT_SECONDS} s before {max(inside, default=float('nan')):.1f} ms")
    outside = [delay for came, delay in answers
               if not any(at - SNAPSHOT_SECONDS <= came <= at for at in snapshots.times)]
    print(f"longest answer in the time without snapshots {max(outside, default=float('nan')):.1f} ms")


def million(options):
    server = make("one node", options)
    node = server.lab.nodes[1]
    small, large = [], []
    try:
        filled = make_million(server, options)
        print(f"memory: {memory_mb(node.process.pid)} MB now,"
              f" {memory_mb(node.process.pid, 'VmHWM')} MB at most")
        for _ in range(options.rounds):
            small.append(best_with_few(options))
            print(f"few leases    {small[-1]}")
            large.append(server.best(options.start, options))
            print(f"many leases   {large[-1]}", flush=True)
        print(f"with a few leases {median(small, 'rate'):.0f}/s at {median(small, 'cost'):.1f} us,"
              f" with {filled} and more {median(large, 'rate'):.0f}/s at"
              f" {median(large, 'cost'):.1f} us: rates"
              f" {median(large, 'rate') / median(small, 'rate'):.2f},"
              f" costs {median(small, 'cost') / median(large, 'cost'):.2f}")
        stalls(server)
        print(f"kill -9 to answering again: {restart(server):.1f} s,"
              f" memory then {memory_mb(node.process.pid)} MB")
    finally:
        server.close()


def best_with_few(options):
    """The rate of a new node, in turn with that of the one with many leases."""
    server = make("one node", options)
    try:
        fill(server, 1000, 500)
        return server.best(options.start, options)
    finally:
        server.close()


def make_million(server, options):
    began = time.monotonic()
    count = fill(server, options.leases, options.fill_rate)
    print(f"filled to {count} leases in {time.monotonic() - began:.0f} s", flush=True)
    os.sync()  # what is measured next shall not wait for the disk to write all that
    return count


def cost_with_snapshot(server, leases_min):
    """CPU seconds and leases at RATE, until there are @leases_min of them and a snapshot has just ended."""
    snapshots = Snapshots(server.lab.nodes[1])
    snapshots.start()
    before, done, n_early = server.cpu(), 0, 0
    while len(snapshots.times) == n_early:
        done += server.load(RATE, 2).done
        n_early = len(snapshots.times) if done < leases_min else n_early
    snapshots.end()
    return server.cpu() - before, done


def compare(options):
    """Small tables are measured one after the other beside the large one, so that all meet the same machine."""
    small = []
    with Large("one node", options, 1) as server, concurrent.futures.ThreadPoolExecutor() as beside:
        count = make_million(server, options)
        large = beside.submit(cost_with_snapshot, server, count // 8)
        while not large.done():
            with Large("one node", options, 1) as new:
                new.load(1000, 1)
                small.append(cost_with_snapshot(new, 1))
    costs = []
    for leases, runs in ((1000, small), (count, [large.result()])):
        seconds, done = map(sum, zip(*runs))
        costs.append(1e6 * seconds / done)
        print(f"from {leases} leases on: {costs[-1]:.0f} us CPU a lease at {RATE}/s, over {done} leases in {len(runs)} runs")
    print(f"ratio {costs[1] / costs[0]:.2f}")


def report(name, what, form, theirs, its, remark=""):
    print(f"{name:<12} {what:<44} {its:{form}}, the other build {theirs:{form}}: {its / theirs - 1:+.1%}{remark}", flush=True)


def report_tails(name, when, other, own, rounds, are_new=True):
    """Prints the percentiles of all rounds together, and how the builds differ in the median round.
    One stall of the host can decide the former, and the latter hides a stall of the server in every third round."""
    def of(server):
        def delays():
            server.next_client = server.next_client if are_new else 0
            return sorted(delay for _, delay in server.load(tail.RATE, TAIL_SECONDS, timers=True).answers())
        return delays

    found = pairs.measure(of(other), of(own), rounds)
    figures = (pairs.pooled(results, tail.SHARES) for results in found)
    for share, theirs, its, (low, high) in zip(tail.SHARES, *figures, pairs.pooled_excess_bounds(*found, tail.SHARES)):
        by_round = pairs.Excess(*([percentile(delays, share) for delays in results] for results in found))
        report(name, f"{when}: ms for {share:.1%} at {tail.RATE}/s", "8.2f", theirs, its,
               f" ({low:+.0%} to {high:+.0%}); median round {by_round}")


def report_storms(name, other, own, leases):
    """Fills both in turn. Each storm has a tenth of the leases, at the rate of tests/bench/storm."""
    clients = leases // STORMS

    def of(server):
        def storm():
            served, last_ms, _, naks = server.storm(clients, clients // 50)
            if served < clients or naks > 0:
                sys.exit(f"{server.name}: {served} of {clients} clients were served, and {naks} refused")
            os.sync()  # the other build shall not wait for these writes
            return last_ms / 1000
        return storm

    theirs, its = pairs.measure(of(other), of(own), STORMS)
    report(name, f"s for the first storm of {clients}", "8.2f", theirs[0], its[0])
    report(name, f"s for all {STORMS} storms", "8.2f", sum(theirs), sum(its))


def beside_other(options):
    """Two builds begin without a lease and grow side by side, never restarted."""
    if not options.against:
        sys.exit("--grow needs --against PROGRAM")
    for name in clusters(options):
        with both_builds(name, options, Large) as (other, own):
            report_tails(name, "the same clients", other, own, options.rounds, are_new=False)
            report_tails(name, "few leases", other, own, options.rounds)
        with both_builds(name, options, Large) as (other, own):  # the first storm must meet the smallest disk budget
            report_storms(name, other, own, options.leases)
            report_tails(name, "many leases", other, own, options.rounds)
            peaks = pairs.peaks(other, own, options.start, options.rounds)
            report(name, "many leases: peak DORA/s", "8.0f", *map(statistics.geometric_mean, peaks))


def largest(options):
    with Large("one node", options, 1) as server:
        node = server.lab.nodes[1]
        make_million(server, options)
        print(f"memory: {memory_mb(node.process.pid)} MB now, {memory_mb(node.process.pid, 'VmHWM')} MB at most;"
              f" database {os.path.getsize(node.database) >> 20} MB")
        print(f"kill -9 to answering again: {restart(server):.1f} s, memory then {memory_mb(node.process.pid)} MB")
