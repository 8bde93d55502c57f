"""kill -9 of the answering node: nobody notices.

Thresholds none, 10 s, 20 s. Twenty times the node that answers is killed. A client that was never
seen before has an address within 3 s of its next DISCOVER; no address is given twice; every ACK
that a client got is in the SQLite of all three nodes within 1 s of their being up.

Failures that are detected:
- A process that the kernel has killed: by the others, within 1.5 s.
"""
from conftest import network, no_crash, rows, usual_lab
from lab import wait_for
from rawclient import ACK, REPEAT_S, RawClient
from stopwatch import Stopwatch

KILLS = 20
LIMIT_S = 3.0
KNOWN_S = 1.0


def answering(lab):
    """The node that answers now: the running one with the lowest threshold."""
    return next(n for n in lab.nodes.values() if n.is_running())


def has_all(node, given):
    bound = {r[0] for r in rows(node) if r[1] == "bound"}
    return given <= bound


def one_kill(lab, namespace, given):
    victim = answering(lab)
    victim.kill(at_once=True)
    client = RawClient(lab, namespace)
    watch = Stopwatch(lab)
    ack = client.obtain(retry=REPEAT_S)  # nobody repeats sooner
    took = watch.seconds()
    client.close()
    assert ack and ack.type == ACK, "no address after the kill"
    assert ack.yiaddr not in given, f"{ack.yiaddr} was given twice"
    given.add(ack.yiaddr)
    victim.start()
    assert wait_for(victim.is_ready, 20), victim.log_text()[-3000:]
    watch = Stopwatch(lab)
    for node in lab.nodes.values():
        assert watch.sees(lambda n=node: has_all(n, given), KNOWN_S), f"node {node.number} lacks an ACK"
    return took


def test_twenty_of_twenty_kills_go_unnoticed():
    given = set()
    with usual_lab() as lab:
        lab.start(network())
        namespace = lab.add_client("raw", "02:00:00:00:aa:aa")
        first = RawClient(lab, namespace)
        given.add(first.obtain().yiaddr)
        took = [one_kill(lab, namespace, given) for _ in range(KILLS)]
        print(f"\nseconds from DISCOVER to ACK after a kill: median {sorted(took)[KILLS // 2]:.2f},"
              f" longest {max(took):.2f}")
        assert sum(t <= LIMIT_S for t in took) == KILLS, took
        assert first.rebind().type == ACK
        first.close()
        no_crash(lab)
