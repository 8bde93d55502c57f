#!/usr/bin/python3 -B
"""Every fault of tests/system/scenarios.py in turn, on three real daemons under load.

After each: no address was believed in by two clients, every ACK is in the databases of all three nodes, and
these are equal. No running lease was refused, unless a node has just restarted. Printed: the longest time
from the first DISCOVER of a client that was never seen before to its ACK, while the fault lasted.
"""
import argparse
import os
import sys
import time

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import conftest  # noqa: E402,F401: it finds the lab
from audit import Failure  # noqa: E402
from scenarios import SCENARIOS  # noqa: E402
from trial import LEASE_S, Trial  # noqa: E402


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--leasehold", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--only", default="", metavar="TEXT", help="those whose name contains it")
    parser.add_argument("--bare", action="store_true", help="with settings that have nothing but a pool")
    options = parser.parse_args()
    began, n, bad, excused_until = time.monotonic(), 0, 0, 0.0
    with Trial(options.leasehold, is_bare=options.bare) as trial:
        for name, function, limit, _ in SCENARIOS:
            if options.only not in name:
                continue
            n += 1
            processes = [node.process for node in trial.lab.nodes.values()]
            try:
                took = function(trial)
            except (Failure, AssertionError) as failure:
                raise SystemExit(f"FAILED: {name}: {failure}") from None
            if processes != [node.process for node in trial.lab.nodes.values()]:
                excused_until = time.monotonic() + LEASE_S  # that node may have taken its loans with it
            if refused := [text for when, text in trial.ledger.refused if when > excused_until]:
                raise SystemExit(f"FAILED: {name}: {'; '.join(refused)}")
            bad += took > limit
            print(f"{took:6.2f} s  {name}{'' if took <= limit else f', MORE THAN {limit} s'}", flush=True)
        print(f"\n{n} faults in {time.monotonic() - began:.0f} s, {trial.ledger.n_acks} ACKs: none given twice, "
              f"none lost, no running lease refused; {bad} with clients that waited too long")
    sys.exit(1 if bad else 0)


if __name__ == "__main__":
    main()
