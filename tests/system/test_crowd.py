"""What befalls a node while a thousand new clients come each second."""
import argparse
import collections
import concurrent.futures
import os
import pathlib
import signal
import sys
import time

from audit import leader_of
from conftest import LEASEHOLD, ROOT, equal_rows, no_crash
from lab import wait_for

sys.path.insert(0, os.path.join(ROOT, "tests", "bench"))

import servers  # noqa: E402

RATE, SECONDS = 1000, 2
GENERATOR = os.path.join(os.path.dirname(LEASEHOLD), "..", "tests", "dora_load")
OPTIONS = argparse.Namespace(leasehold=LEASEHOLD, generator=GENERATOR, perfdhcp=False, nice=0, setting=[])


def bound_in(seen):
    """The hardware addresses of the clients that got an ACK."""
    answers = collections.Counter(int(line.split()[3]) for line in seen.lines)
    cards = {(b"\x0c\x01" + (seen.first_client + client).to_bytes(4, "big")).hex(":") for client, n in answers.items() if n == 2}
    assert len(cards) == seen.done and seen.refused == 0
    return cards


def test_every_ack_outlives_the_death_of_each_node():
    """Only in a crowd do the nodes hold messages back, and a follower answers clients whose entries it has not got yet."""
    bound = set()
    with servers.make("three nodes", OPTIONS) as cluster, concurrent.futures.ThreadPoolExecutor() as beside:
        nodes = cluster.lab.nodes.values()
        for victim in sorted(nodes, key=lambda n: n is not leader_of(cluster.lab)):
            crowd = beside.submit(cluster.load, RATE, SECONDS, timers=True)
            time.sleep(SECONDS / 2)
            victim.kill(at_once=True)
            bound |= bound_in(crowd.result())
            victim.start()
            assert wait_for(lambda: all(n.is_ready() for n in nodes), 20), victim.log_text()[-3000:]
        assert equal_rows(cluster.lab)
        assert len(bound) > RATE // 10
        assert not bound - {card for card, in victim.sql("select hw_address from leases where state = 'bound'")}
        no_crash(cluster.lab)


def test_a_sender_thread_sends_the_replies_to_all_who_waited_and_they_are_counted():
    with servers.make("one node", OPTIONS) as server, concurrent.futures.ThreadPoolExecutor() as beside:
        node = server.lab.nodes[1]

        def count(what):
            return node.status()["counters"][what]

        crowd = beside.submit(server.load, RATE, 2 * SECONDS, timers=True)
        assert wait_for(lambda: count("datagrams_sent") > 0, 20)
        node.signal(signal.SIGSTOP)
        time.sleep(0.4)
        node.signal(signal.SIGCONT)
        seen = crowd.result()
        assert "sender\n" in [name.read_text() for name in pathlib.Path(f"/proc/{node.process.pid}/task").glob("*/comm")]
        assert count("datagrams_sent") >= len(seen.lines) > RATE // 10
        assert count("datagrams_send_failed") == 0
        assert node.stop() == 0
