"""The slowest answers at 1000 DORA/s, and what a lease costs then: the part of tests/bench/run for --tail."""
import contextlib
import mmap
import os
import statistics
import tempfile
import time

from servers import KEAS, Kea, Stolen, awake, make, ours, percentile

RATE = 1000
SECONDS = 4
PEAK = 25000                 # clients within half a second; Kea would lose them, and gets a tenth
CALM, AWAKE, AFTER_PEAK = PHASES = ("calm", "calm, awake", "after a peak")
SHARES = (0.5, 0.99, 0.999, 1)
DISK = "the disk alone"
BLOCK = 4096
STOLEN_MAX = 0.003           # of the processors' time, by the host of a virtual machine


def measure(server):
    """The median, 99 %, 99.9 % and the slowest of the answers in ms, and CPU microseconds for each lease."""
    before = server.cpu()
    seen = server.load(RATE, SECONDS, timers=True)
    cost = 1e6 * (server.cpu() - before) / max(1, seen.done)
    delays = sorted(delay for _, delay in seen.answers())
    return [percentile(delays, share) for share in SHARES] + [cost]


def measure_disk():
    """As measure(), for a server that takes no time but that of one write to the log for each ACK."""
    delays = [0.0] * (RATE * SECONDS)  # the OFFERs
    with tempfile.NamedTemporaryFile() as file, mmap.mmap(-1, BLOCK) as block:
        os.posix_fallocate(file.fileno(), 0, BLOCK * RATE * SECONDS)
        with open(os.open(file.name, os.O_WRONLY | os.O_DIRECT | os.O_DSYNC), "wb", buffering=0) as log:
            for i in range(RATE * SECONDS):
                began = time.monotonic()
                os.pwrite(log.fileno(), block, i // 20 * BLOCK)  # twenty entries fill a block
                delays.append(1000 * (time.monotonic() - began))
                time.sleep(max(0.0, began + 1 / RATE - time.monotonic()))
    delays.sort()
    return [percentile(delays, share) for share in SHARES] + [0]


def undisturbed(way, tries, before=lambda: None):
    """The figures of way(), the percentage that the host took meanwhile, and the tries. It tries again while the host
    takes too much, whatever the figures are: then the machine was not the servers' alone."""
    tried = []
    while len(tried) < tries and all(share > STOLEN_MAX for share, _ in tried):
        before()
        stolen = Stolen()
        figures = way()
        tried.append((stolen.share(), figures))
    share, figures = min(tried, key=lambda each: each[0])
    return figures + [100 * share, len(tried)]


def measure_in(phase, server, tries):
    def begin():
        if phase == AFTER_PEAK:
            server.storm(PEAK // 10 if isinstance(server, Kea) else PEAK, 500)
    with awake() if phase == AWAKE else contextlib.nullcontext():
        return undisturbed(lambda: measure(server), tries, begin)


def line(name, phase, figures):
    return f"{name:<18} {phase:<13}" + "".join(f"{figure:8.{digits}f}" for figure, digits in zip(figures, (2, 2, 2, 1, 0, 1, 0)))


def compare(options):
    found = {}
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(make(name, options)) for name in (*ours(options), *KEAS)]
        for turn in range(options.rounds):
            found.setdefault((DISK, CALM), []).append(undisturbed(measure_disk, options.tries))
            for server in servers:
                for phase in PHASES:
                    found.setdefault((server.name, phase), []).append(measure_in(phase, server, options.tries))
                    print(f"round {turn + 1}  {line(server.name, phase, found[server.name, phase][-1])}", flush=True)
    medians = {key: [statistics.median(column) for column in zip(*rounds)] for key, rounds in found.items()}
    titles = "".join(f"{title:>8}" for title in ("p50", "p99", "p99.9", "max", "CPU us", "host %", "tries"))
    print(f"\n{'medians, ms':<32}{titles}  p99.9 by the disk's  slowest of all rounds")
    for key, figures in medians.items():
        print(f"{line(*key, figures)}{figures[2] / medians[DISK, CALM][2]:21.1f}{max(each[3] for each in found[key]):23.1f}")
