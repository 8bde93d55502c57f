#!/usr/bin/python3 -B
"""Many changes of names while the leader is killed three times; then DNS has exactly what the rows say.

Machines get leases, change their names and release them, twenty at a time. Before that, single
machines show how long it takes from the ACK until the server answers with the name.
"""
import argparse
import os
import random
import socket
import statistics
import struct
import sys
import time

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from conftest import equal_rows, no_crash  # noqa: E402
from lab import Inside, Lab, wait_for  # noqa: E402
from updated import KINDS, Machine, Site, leader_of, start  # noqa: E402

AT_A_TIME, TIMED, KILLS = 20, 100, 3


def seconds_to_name(asker, machine):
    """Asks for the name until it has the address."""
    name = b"".join(bytes([len(part)]) + part.encode() for part in f"{machine.name}.{machine.site.zone}.".split("."))

    def is_there():
        asker.send(struct.pack("!6H", 1, 0, 1, 0, 0, 0) + name + struct.pack("!HH", 1, 1))
        answer = asker.recv(512)
        return name in answer and socket.inet_aton(machine.address) in answer
    assert wait_for(is_there, interval=0.001), f"{machine.name} is not in DNS"
    return time.monotonic() - machine.acked_at


def time_names(site, relay):
    with Inside(relay.namespace), socket.socket(type=socket.SOCK_DGRAM) as asker:
        asker.settimeout(5)
        asker.connect((site.address, 53))
        ms = [1000 * seconds_to_name(asker, *relay.get(Machine(site, f"timed{i}"))) for i in range(TIMED)]
    print(f"{site.kind}: from the ACK to the name {statistics.median(ms):.0f} ms in the median of {TIMED},"
          f" {max(ms):.0f} ms at most", flush=True)


def change_names(site, relay, machines, serial):
    """Makes AT_A_TIME changes. A name that is given up may be another machine's a moment later."""
    chosen = [machines.pop(random.randrange(len(machines))) for _ in range(AT_A_TIME // 2) if machines]
    renamed, leaving = chosen[::2], chosen[1::2]
    names = [m.name for m in chosen[:4]] + [f"m{serial}-{i}" for i in range(AT_A_TIME)]
    relay.release(*leaving)
    for machine in renamed:
        machine.name = names.pop()
    machines += relay.get(*renamed, *[Machine(site, name) for name in names[:AT_A_TIME - len(chosen)]])


def try_server(options, kind):
    site, machines = Site(kind), []
    with Lab(options.leasehold) as lab:
        relay = start(lab, [site])
        time_names(site, relay)
        began, rounds, waited = time.monotonic(), options.updates // AT_A_TIME, []
        for serial in range(rounds):
            change_names(site, relay, machines, serial)
            if serial in [rounds * (i + 1) // (KILLS + 1) for i in range(KILLS)]:
                leader = leader_of(lab)
                waited.append(leader.status()["names_waiting"])
                leader.kill(at_once=True)
                leader.start()
        assert wait_for(lambda: leader_of(lab).status()["names_waiting"] == 0, 900, 0.5), "names still wait"
        assert equal_rows(lab)
        names = lab.nodes[1].sql("select name, address from names")
        differences = site.differences(names)
        assert not differences, f"{kind}: {len(differences)} records differ from the rows: {sorted(differences)[:20]}"
        assert {m.address for m in machines} <= {address for _, address in names}, "a machine has no name"
        no_crash(lab)
        print(f"{kind}: {rounds * AT_A_TIME} changes in {time.monotonic() - began:.0f} s; the leader was killed while"
              f" {', '.join(map(str, waited))} waited; DNS has exactly the {len(names)} names of the rows", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--leasehold", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--server", choices=KINDS, action="append", help="default: one after the other")
    parser.add_argument("--updates", type=int, default=10000)
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    random.seed(options.seed)
    for kind in options.server or KINDS:
        try_server(options, kind)


if __name__ == "__main__":
    main()
