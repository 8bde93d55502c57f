"""Small differences on a noisy machine: two things are measured in many short rounds, so that both meet the same machine."""
import math
import random
import statistics

from servers import percentile

ROUND_MS = 200
STEP = 1.06        # of a rate, up or down
FIRST_STEPS = 5    # lead to the peak, and do not count
RESAMPLES = 200


def measure(first, second, rounds):
    """Calls both once in each round, in any order. Returns the results of each."""
    found = ([], [])
    for _ in range(rounds):
        for way, results in random.sample(list(zip((first, second), found)), 2):
            results.append(way())
    return found


def costs(first, second, rate, rounds):
    """The CPU microseconds for a lease of two servers (servers.py)."""
    def cost(server):
        before = server.cpu()
        seen = server.load(rate, ROUND_MS / 1000)
        return 1e6 * (server.cpu() - before) / max(1, seen.done)

    return measure(lambda: cost(first), lambda: cost(second), rounds)


def peaks(first, second, start, rounds):
    """The rates that two servers were offered: a step higher after each second that one kept up with, else a step lower."""
    rates = {first: start, second: start}

    def step(server):
        keeps_up, _ = server.probe(int(rates[server]), 1)
        rates[server] *= STEP if keeps_up else 1 / STEP
        return rates[server]

    return [found[FIRST_STEPS:] for found in measure(lambda: step(first), lambda: step(second), FIRST_STEPS + rounds)]


class Excess:
    """By how much the second exceeds the first: the median of the rounds, and between which it lies with a confidence of 95 %."""

    def __init__(self, firsts, seconds):
        shares = sorted(second / first - 1 for first, second in zip(firsts, seconds))
        beyond = max(0, int(len(shares) / 2 - math.sqrt(len(shares))))
        self.median, self.low, self.high = statistics.median(shares), shares[beyond], shares[-1 - beyond]

    def __str__(self):
        return f"{self.median:+.1%} ({self.low:+.1%} to {self.high:+.1%})"


def pooled(rounds, shares):
    """The percentiles at @shares of the values of all @rounds together."""
    values = sorted(value for values in rounds for value in values)
    return [percentile(values, share) for share in shares]


def pooled_excess_bounds(firsts, seconds, shares):
    """For each share: between which the excess of pooled(@seconds) over pooled(@firsts) lies with a confidence of 95 %.
    It resamples whole rounds (bootstrap), because one stall delays many answers."""
    def resample():
        chosen = random.choices(range(len(firsts)), k=len(firsts))
        both = (pooled([rounds[i] for i in chosen], shares) for rounds in (firsts, seconds))
        return [second / first - 1 for first, second in zip(*both)]

    by_share = map(sorted, zip(*(resample() for _ in range(RESAMPLES))))
    return [(percentile(excesses, 0.025), percentile(excesses, 0.975)) for excesses in by_share]
