"""A witness in the lab: a node without a cable to the clients and without capabilities, at a distance that can be changed."""
import contextlib
import os
import shlex
from typing import Iterator

from lab import PEERS, Lab, Node
from wire import Quality, Wire

NOBODY = "02:00:00:00:ff:ff"  # a MAC address that no interface has


def make_witness(node: Node) -> None:
    """Call before the node is configured."""
    node.is_witness, node.links = True, " none\n"
    node.lab.ip(node.namespace, "address", "flush", "dev", "lan0")
    node.lab.ip(node.namespace, "link", "set", "lan0", "down")
    script = os.path.join(node.folder, "without-capabilities")
    with open(script, "w") as f:
        f.write(f'#!/bin/sh\nexec setpriv --bounding-set -all --inh-caps -all {shlex.quote(node.program)} "$@"\n')
    os.chmod(script, 0o755)
    node.program = script


class Line(Wire):
    """The long line to a node, which delays every frame. Use it in a with statement."""

    def __init__(self, node: Node) -> None:
        self.quality = Quality()
        super().__init__(node.lab, node.ports["peers"], "peers", self.quality, self.quality)

    def __enter__(self) -> "Line":
        return self

    def set_round_trip(self, ms: int) -> None:
        self.quality.delay = (ms / 2000, ms / 2000)


@contextlib.contextmanager
def link_cut(lab: Lab, one: Node, other: Node) -> Iterator[None]:
    """What the two send each other is lost without a sign. Both still reach the third node."""
    ends = [(a.namespace, f"{PEERS}.{b.number}") for a, b in ((one, other), (other, one))]
    for namespace, peer in ends:
        lab.ip(namespace, "neighbour", "replace", peer, "lladdr", NOBODY, "dev", "peer0", "nud", "permanent")
    try:
        yield
    finally:
        for namespace, peer in ends:
            lab.ip(namespace, "neighbour", "delete", peer, "dev", "peer0")
