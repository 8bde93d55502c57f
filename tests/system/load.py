"""Clients that keep asking while a test changes the cluster."""
import contextlib
import re
import threading
import time

from lab import PATIENCE_S, wait_for
from leases import bound
from rawclient import ACK, RawClient
from stopwatch import Stopwatch

LIMIT_S = 1.0
CLIENTS = 4


class Load(threading.Thread):
    """A client that asks and asks, as a new one and as one that rebinds; what it waited for is kept."""

    def __init__(self, lab, namespace):
        super().__init__(daemon=True)
        self.lab, self.client = lab, RawClient(lab, namespace)
        self.client_ends = threading.Event()
        self.waits, self.lost, self.addresses = [], 0, set()

    def ask(self, how):
        watch = Stopwatch(self.lab)
        answer = how()
        self.waits.append(watch.seconds())
        if answer and answer.type == ACK:
            self.addresses.add(answer.yiaddr)
        else:
            self.lost += 1

    def run(self):
        while not self.client_ends.is_set():
            self.ask(lambda: self.client.obtain(4, retry=4))
            self.client_ends.wait(0.05)
            if self.client.address:
                self.ask(lambda: self.client.rebind(4))
            self.client_ends.wait(0.05)

    def end(self):
        self.client_ends.set()
        self.join()
        self.client.close()


def load_on(lab, namespace):
    loads = [Load(lab, namespace) for _ in range(CLIENTS)]
    for load in loads:
        load.start()
    assert wait_for(lambda: all(load.waits for load in loads)), "each has had its first exchange, which includes a probe"
    return loads


def story(lab):
    """What the nodes have logged, in one order, without the answers that came at once."""
    return "\n".join(sorted(f"{line} (node {n})" for n, node in lab.nodes.items() for line in node.log_text().splitlines()
                            if not re.search(r"event=exchange .*answer=(ack|offer) .* ms=\d\d? ", line))[-150:])


def check(loads, lab, what):
    for load in loads:
        load.end()
    waits = [w for load in loads for w in load.waits]
    print(f"\n{what}: {len(waits)} answers, the longest wait {max(waits):.2f} s")
    assert sum(load.lost for load in loads) == 0, story(lab)
    assert max(waits) < LIMIT_S, f"{sorted(waits)[-5:]}\n{story(lab)}"
    given = [load.addresses for load in loads]
    assert all(len(addresses) == 1 for addresses in given), given
    assert len(set.union(*given)) == CLIENTS, "an address was given twice"
    for node in lab.nodes.values():
        assert wait_for(lambda n=node: set.union(*given) <= bound(n)), f"node {node.number} lacks an ACK"


class Rounds(threading.Thread):
    """A client that starts anew, rebinds and reboots in turn, and retransmits as a real one does.

    A guest starts anew only once: between the return of quorum and the record of its loan, that may bring it another address.
    """

    def __init__(self, lab, namespace, is_guest=False):
        super().__init__(daemon=True)
        self.is_guest = is_guest
        self.client, self.ends = RawClient(lab, namespace), threading.Event()
        self.rounds, self.waits, self.answers = 0, [], set()
        self.start()

    def run(self):
        while not self.ends.wait(0.1):
            first = [] if self.is_guest and self.rounds > 0 else [self.client.obtain]
            for ask in (*first, self.client.rebind, self.client.reboot):
                began = time.monotonic()
                answer = ask()
                self.waits.append(time.monotonic() - began)
                self.answers.add(answer and (answer.type, answer.yiaddr))
            self.rounds += 1


def all_go_on(loads):
    """Waits until each client has begun and finished a round."""
    goals = {load: load.rounds + 2 for load in loads}
    return wait_for(lambda: all(load.rounds >= goal for load, goal in goals.items()), 3 * PATIENCE_S)


@contextlib.contextmanager
def asking(lab, namespace):
    """A list of Rounds, to which the caller may add. Each must get an ACK for every message, and always for one address."""
    loads = [Rounds(lab, namespace) for _ in range(3)]
    try:
        assert all_go_on(loads)
        yield loads
    finally:
        for load in loads:
            load.ends.set()
        for load in loads:
            load.join()
    assert [load.answers for load in loads] == [{(ACK, load.client.address)} for load in loads]
