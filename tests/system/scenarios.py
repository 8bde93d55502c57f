"""The faults that a cluster must bear, one function each; its docstring is the promise.

Each takes a Trial, and returns the seconds without service for a client that was never seen before. That no
address is given twice and no ACK is lost is held by Trial.under() for each of them.
"""
import os
import re

import faults
from lab import wait_for

KILL_LIMIT_S = 3.0
KILL_BOTH_LIMIT_S = 5.0
LIMIT_S = 10.0  # a client repeats itself after four seconds, and again after eight

SCENARIOS = []


def scenario(name, limit=LIMIT_S, brief=0.0):
    """@brief: how long the fault lasts in the ordinary test run; 0 leaves it to tests/soak faults."""
    def register(function):
        SCENARIOS.append((name, function, limit, brief))
        return function
    return register


# -- processes

@scenario("kill -9 of the answering node", KILL_LIMIT_S, brief=0.1)
def kill_answering(t, seconds=1):
    _, answering = t.apart()
    return t.under(faults.killed(t.lab, answering, at_once=True), seconds)


@scenario("kill -9 of leader and answering node in one", KILL_BOTH_LIMIT_S, brief=0.1)
def kill_both(t, seconds=1):
    return t.under(faults.killed(t.lab, t.in_one(), at_once=True), seconds)


@scenario("SIGSTOP of the leader", brief=2)
def stop_leader(t, seconds=10):
    leader, _ = t.apart()
    return t.under(faults.stopped(t.lab, leader), seconds)


@scenario("SIGSTOP of the answering node")
def stop_answering(t, seconds=10):
    _, answering = t.apart()
    return t.under(faults.stopped(t.lab, answering), seconds)


@scenario("SIGSTOP of leader and answering node in one", brief=2)
def stop_both(t, seconds=10):
    return t.under(faults.stopped(t.lab, t.in_one()), seconds)


@scenario("clean restart of every node in turn")
def restart_all(t, seconds=1):
    longest = 0.0
    for node in t.lab.nodes.values():
        longest = max(longest, t.under(faults.restarted(t.lab, node), seconds))
    return longest


# -- networks

def _parted(name, fault, victim, networks, brief=0.0):
    label = {("peers",): "peer link", ("lan",): "LAN", faults.BOTH: "both"}[networks]

    @scenario(f"{name}, {label}, of the {victim}", brief=brief)
    def parted(t, seconds=6):
        node = t.in_one() if victim == "leader that answers" else t.apart()[1]
        return t.under(fault(t.lab, node, networks), seconds)


for _networks in (("peers",), ("lan",), faults.BOTH):
    for _victim in ("answering node", "leader that answers"):
        _parted("full partition", faults.cut_off, _victim, _networks,
                brief=1 if _victim == "leader that answers" and _networks != faults.BOTH else 0)
_parted("cable pulled", faults.unplugged, "leader that answers", ("lan",))
_parted("cable pulled", faults.unplugged, "leader that answers", ("peers",))
for _networks in (("peers",), ("lan",)):
    _parted("one way, hears nothing", faults.deaf, "leader that answers", _networks)
    _parted("one way, is not heard", faults.mute, "leader that answers", _networks,
            brief=1 if _networks == ("peers",) else 0)


@scenario("bridge: leader and answering node apart, the third reaches both", brief=2)
def bridge(t, seconds=8):
    leader, answering = t.apart()
    return t.under(faults.bridged(t.lab, leader, answering), seconds)


@scenario("bridge: leader that answers and one follower apart")
def bridge_follower(t, seconds=8):
    leader = t.in_one()
    return t.under(faults.bridged(t.lab, leader, t.follower()), seconds)


@scenario("20 % loss on all peer links", 20.0, brief=3)
def loss(t, seconds=15):
    return t.under(faults.all_poor(t.lab, loss=0.2), seconds)


@scenario("30 % loss on all peer links", 30.0)
def heavy_loss(t, seconds=45):
    return t.under(faults.all_poor(t.lab, loss=0.3), seconds)


@scenario("delay of 10 to 60 ms and reordering on all peer links")
def delay(t, seconds=15):
    return t.under(faults.all_poor(t.lab, delay=(0.01, 0.06)), seconds)


@scenario("20 % loss on the LAN of the answering node")
def loss_lan(t, seconds=10):
    _, answering = t.apart()
    return t.under(faults.poor(t.lab, answering, 0.2, networks=("lan",), seed=1), seconds)


# -- clocks

def _skewed(name, ms, brief=0.0):
    @scenario(f"clock {name} on the leader that answers", brief=brief)
    def skewed(t, seconds=8):
        return t.under(faults.skewed(t.lab, t.in_one(), ms), seconds)

    @scenario(f"clock {name} on a follower")
    def skewed_follower(t, seconds=8):
        t.apart()
        return t.under(faults.skewed(t.lab, t.follower(), ms), seconds)


_skewed("+1 h", faults.HOUR_MS, brief=1)
_skewed("-1 h", -faults.HOUR_MS)


# -- disks

@scenario("disk full on the answering node", brief=2)
def disk_full(t, seconds=8):
    t.let_answer(t.small)
    took = t.under(faults.full(t.lab, t.small), seconds)
    assert wait_for(lambda: re.search("disk-nearly-full|disk is full|is full: free", t.small.log_text()))
    return took


@scenario("disk hangs on the leader that answers", KILL_BOTH_LIMIT_S)
def disk_hangs(t, seconds=8):
    return t.under(faults.hanging(t.lab, t.in_one()), seconds)


@scenario("disk hangs on a follower that answers", KILL_BOTH_LIMIT_S)
def disk_of_follower_hangs(t, seconds=8):
    _, answering = t.apart()
    return t.under(faults.hanging(t.lab, answering), seconds)


@scenario("database deleted")
def no_database(t, seconds=1):
    _, answering = t.apart()
    return t.under(faults.without_database(t.lab, answering), seconds)


@scenario("bits of the database flipped", brief=0.1)
def damaged_database(t, seconds=1):
    _, answering = t.apart()
    took = t.under(faults.with_damaged_database(t.lab, answering), seconds)
    assert any(".damaged-" in name for name in os.listdir(os.path.dirname(answering.database)))
    return took
