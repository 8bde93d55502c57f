#!/usr/bin/python3 -B
"""The leader is killed at a random moment of an operator's change; nothing is half, nothing lost.

Three nodes. Each round makes one change on a random node (a reservation added, changed or removed, a client
blocked or let in again, a lease imported or released, a node drained or resumed, settings applied) and kills the
leader with kill -9 meanwhile. A change that was
told as done is there on every node; one that was refused or got no result is there on all of them
or on none; and the views of all nodes are equal after every round.
"""
import argparse
import json
import os
import random
import subprocess
import sys
import threading
import time

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from audit import leader_of  # noqa: E402
from conftest import network  # noqa: E402
from lab import Lab, wait_for  # noqa: E402

KINDS = 5  # of things that operators change


def is_one(query):
    """A condition that a database shows or does not."""
    return lambda node: node.sql(query) == [(1,)]


def is_not(condition):
    return lambda node: not condition(node)


class Change:
    """One change: its command line, and how to see in a database whether it is in force.

    Each kind has its turn, on a few things again and again: what is there is changed or taken away.
    """

    def __init__(self, lab, serial):
        self.serial, self.folder = serial, lab.folder
        self.text = lab.completed(network())
        self.node, self.turn = next(iter(lab.nodes.values())), serial // KINDS
        self.mac = f"02:00:00:01:00:{self.turn % 3:02x}"
        (self.reservation, self.block, self.lease, self.drain, self.settings)[serial % KINDS]()

    def file(self, name, text):
        path = os.path.join(self.folder, name)
        with open(path, "w") as f:
            f.write(text)
        return path

    def toggle(self, condition, make, take_away):
        """Takes away what is there, and makes what is not."""
        is_there = condition(self.node)
        self.words = take_away if is_there else make
        self.is_in_force = is_not(condition) if is_there else condition

    def reservation(self):
        address = f"192.168.77.{20 + self.turn % 3}"
        self.toggle(is_one(f"select count(*) from reservations where origin = 'command' and address = '{address}'"),
                    ["reservation", "add", address, "--hw-address", self.mac],
                    ["reservation", "remove", address])
        if self.words[1] == "remove" and random.random() < 0.5:
            self.words = ["reservation", "set", address, "--comment", f"change {self.serial}"]
            self.is_in_force = is_one(
                f"select count(*) from reservations where comment = 'change {self.serial}' and address = '{address}'")

    def block(self):
        self.toggle(is_one(f"select count(*) from blocks where value = '{self.mac}'"),
                    ["block", "add", "--hw-address", self.mac], ["block", "remove", "--hw-address", self.mac])

    def lease(self):
        address = f"192.168.77.{150 + self.turn % 2}"
        now = int(time.time() * 1000)
        path = self.file("leases.json", json.dumps([{
            "address": address, "hw_address": f"02:00:00:02:00:{self.turn % 2:02x}", "state": "bound",
            "started_at_ms": now, "expires_at_ms": now + 3600000}]))
        self.toggle(is_one(f"select count(*) from leases where address = '{address}' and state = 'bound'"),
                    ["lease", "import", "json", path], ["lease", "release", address, "--force"])

    def drain(self):
        number = str(self.turn % 3 + 1)
        self.toggle(is_one(f"select draining from nodes where node = {number}"),
                    f"node drain {number}".split(), f"node resume {number}".split())

    def settings(self):
        self.words = ["settings", "apply", "--force", self.file("changed.yaml", self.text + f"# change {self.serial}\n")]
        self.is_in_force = is_one(
            f"select count(*) from settings where instr(source, '# change {self.serial}' || char(10)) > 0")


def views(node):
    return (node.sql("select applied_index, digest from cluster"),
            node.sql("select id, version, address, comment from reservations order by id"),
            node.sql("select kind, value, version from blocks order by kind, value"),
            node.sql("select address, state, expires_at_ms from leases order by address_n"),
            node.sql("select node, draining from nodes order by node"),
            node.sql("select version, source from settings order by version"))


def fail(lab, text):
    logs = "".join(f"--- node {n.number}\n{n.log_text()[-1500:]}" for n in lab.nodes.values())
    raise SystemExit(f"{text}\n{logs}")


def one_round(lab, serial, kills=True):
    """Returns the exit status of the command, and whether its change is in force."""
    change = Change(lab, serial)
    leader = wait_for(lambda: leader_of(lab), 20) or fail(lab, "no leader")
    maker = random.choice(list(lab.nodes.values()))
    killer = threading.Timer(random.uniform(0, 0.12), lambda: kills and leader.kill(at_once=True))
    killer.start()
    done = subprocess.run([lab.leasehold, *change.words, "--socket", maker.socket],
                          stdin=subprocess.DEVNULL, capture_output=True, text=True)
    killer.join()
    if kills:
        leader.start()
    for node in lab.nodes.values():
        if not wait_for(node.is_ready, 30):
            fail(lab, f"node {node.number} is not ready")
    if not wait_for(lambda: len({repr(views(n)) for n in lab.nodes.values()}) == 1, 20):
        fail(lab, f"round {serial}: the nodes differ after {change.words}")
    in_force = change.is_in_force(maker)
    if done.returncode == 0 and not in_force:
        fail(lab, f"round {serial}: told as done and lost: {change.words} {done.stdout}")
    return done.returncode, in_force


def campaign(lab, rounds, report=None):
    """Runs the rounds; returns how many were done, and how many in force without being told."""
    ends = []
    lab.start(network())
    for serial in range(rounds):
        ends.append(one_round(lab, serial))
        if report:
            report(serial + 1)
    return (sum(code == 0 for code, _ in ends),
            sum(code != 0 and in_force for code, in_force in ends))


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--leasehold", required=True, help=argparse.SUPPRESS)
    parser.add_argument("--rounds", type=int, default=100)
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    random.seed(options.seed)
    began = time.monotonic()

    def report(n):
        if n % 10 == 0:
            print(f"{n} kills, {time.monotonic() - began:.0f} s", flush=True)
    with Lab(options.leasehold) as lab:
        done, untold = campaign(lab, options.rounds, report)
    print(f"{options.rounds} kills of the leader during a change in {time.monotonic() - began:.0f}"
          f" s: {done} told as done and none of them lost, {untold} in force though the command"
          " could not tell; equal on all nodes after each")


if __name__ == "__main__":
    main()
