"""What goes wrong in one node is noticed in seconds: the failures that have no scenario of their own.

Failures that are detected:
- A lack of memory: by the node, which exits at the next command.
- A clock that differs by two seconds or more: by the others, within 1.5 s.
- A firewall that separates the nodes: by both sides, within 1.5 s.
"""
import re
import resource

import faults
import pytest
from audit import let_lead
from conftest import apply_settings, equal_rows, network, no_crash, offline_ca_lab
from lab import wait_for
from rawclient import ACK, RawClient
from stopwatch import Stopwatch

PEER_PORT = 6767


@pytest.fixture
def lab():
    with offline_ca_lab() as made:
        for node in made.nodes.values():
            faults.make_skewable(made, node)
        made.start(network())
        yield made
        no_crash(made, killed=(3,))


def is_told(node, kind, peer):
    return node.sql(f"select count(*) from events where kind = '{kind}' and fields like 'peer={peer}%'")[0][0] > 0


def test_a_clock_that_is_wrong_is_told_by_the_others(lab):
    faults.set_skew(lab.nodes[3], 5000)
    watch = Stopwatch(lab)
    assert watch.sees(lambda: is_told(lab.nodes[1], "skew", 3), 4)
    assert wait_for(lambda: "the clock of node 3 differs by" in lab.nodes[1].ctl("status"))
    faults.set_skew(lab.nodes[3], 0)
    assert wait_for(lambda: "the clock of node 3" not in lab.nodes[1].ctl("status"))


def test_a_packet_filter_between_the_nodes_is_told_by_the_others(lab):
    """The machine runs, and clients could still hear it."""
    cut = lab.nodes[3]
    for direction in ("--sport", "--dport"):
        lab.run_in(cut.namespace, "iptables", "-I", "INPUT", "-p", "tcp", direction, str(PEER_PORT), "-j", "DROP")
    watch = Stopwatch(lab)
    assert watch.sees(lambda: is_told(lab.nodes[1], "peer-down", 3), 5)
    assert wait_for(lambda: "check that host, its address and the firewalls" in lab.nodes[1].ctl("status"))
    assert "this node has no quorum" in cut.ctl("status")
    lab.run_in(cut.namespace, "iptables", "-F", "INPUT")
    assert wait_for(lambda: cut.is_ready() and cut.counts_all())


def test_a_node_without_memory_ends_and_says_so_and_another_answers(lab):
    """It leads, and clients ask it; it begins anew with all that it had."""
    poor = lab.nodes[1]
    let_lead(lab, poor)
    with open(f"/proc/{poor.process.pid}/statm") as f:
        size = int(f.read().split()[0]) * resource.getpagesize()
    resource.prlimit(poor.process.pid, resource.RLIMIT_AS, (size, size))
    hosts = "".join(f"          - {{hw-address: '02:11:00:00:{n >> 8:02x}:{n & 255:02x}', address: 10.0.{n >> 8}.{n & 255}}}\n"
                    for n in range(1, 30000))
    apply_settings(lab, network() + f"      - subnet: 10.0.0.0/16\n        reservations:\n{hosts}", by=2)
    assert wait_for(lambda: not poor.is_running()), poor.log_text()[-2000:]
    assert re.search(" error .*(out of memory|memory ran out)", poor.log_text()), poor.log_text()[-2000:]
    client = RawClient(lab, lab.add_client("new", None))
    watch = Stopwatch(lab)
    assert client.obtain(retry=4).type == ACK and watch.seconds() < 5
    client.close()
    poor.start()
    assert wait_for(lambda: poor.is_ready() and poor.counts_all())
    assert equal_rows(lab)
