"""Two servers and a distant witness under load: every node is killed, and every link is cut."""
import itertools
import time

import pytest
from audit import leader_of, let_lead
from conftest import offline_ca_lab
from crowd import Crowd
from lab import wait_for
from ledger import Ledger
from stopwatch import Stopwatch
from trial import LEASE_S, Trial, network
from witness import Line, link_cut, make_witness

LEASE_WITHIN_S = 3
CUT_S = 15  # longer than it takes to notice the cut, and to hand over to a node that is preferred for ten seconds


class WitnessTrial(Trial):
    def __init__(self, lab):
        self.lab, self.ledger, self.n_fresh, self.small = lab, Ledger(), 0, None
        self.answering, self.second, self.witness = lab.nodes.values()
        self.servers = [self.answering, self.second]
        lab.start(network(1))
        self.namespace = lab.add_client("fresh", "02:00:00:00:aa:ab")
        self.crowd = Crowd(lab, self.ledger, 40, LEASE_S, seed=1)

    def wait_until_whole(self):
        assert wait_for(lambda: all(n.is_ready() for n in self.lab.nodes.values())
                        and all(n.counts_all() for n in self.servers), 60, 0.1)

    def leaders(self):
        """The terms and leaders that any node has logged so far."""
        return {line.partition("event=leader ")[2] for node in self.lab.nodes.values()
                for line in node.log_text().splitlines()} - {""}


@pytest.fixture(scope="module")
def trial():
    with offline_ca_lab() as lab:
        make_witness(lab.nodes[3])
        with Line(lab.nodes[3]) as line:
            made = WitnessTrial(lab)
            made.line = line
            with made.crowd:
                yield made


@pytest.mark.parametrize("round_trip_ms", [0, 60, 200])
def test_a_new_client_has_a_lease_soon_after_any_kill(trial, round_trip_ms):
    """A server is killed while it leads and answers, which is the hardest case."""
    trial.line.set_round_trip(round_trip_ms)
    for node in trial.lab.nodes.values():
        trial.wait_until_whole()
        if not node.is_witness:
            trial.let_answer(node)
            let_lead(trial.lab, node)
        node.kill(at_once=True)
        try:
            took = trial.fresh_client()
        finally:
            node.start()
        print(f"{round_trip_ms} ms, kill of node {node.number}: {took:.2f} s")
        assert took < LEASE_WITHIN_S
    trial.audit()


def test_leadership_settles_when_a_link_is_cut(trial):
    trial.line.set_round_trip(200)
    for one, other in itertools.combinations(trial.lab.nodes.values(), 2):
        trial.wait_until_whole()
        before, n_acks, longest = trial.leaders(), trial.ledger.n_acks, 0.0
        with link_cut(trial.lab, one, other):
            end = time.monotonic() + CUT_S
            while time.monotonic() < end:
                longest = max(longest, trial.fresh_client())
                time.sleep(0.5)
            members = one.status()["members"]
            assert [m["node"] for m in members if not m["fresh"]] == [other.number]
            assert wait_for(lambda: all(server.is_ready() for server in trial.servers)), "clients may be on either side"
            n_changes = len(trial.leaders() - before)
        print(f"cut {one.number}-{other.number}: {n_changes} changes of leader, {trial.ledger.n_acks - n_acks} ACKs, "
              f"a new client waited at most {longest:.2f} s")
        assert before and n_changes <= 2
    trial.audit()


def test_a_witness_that_alone_has_a_lease_leads_only_until_a_server_has_it(trial):
    first, second = trial.servers
    trial.wait_until_whole()
    second.kill()
    trial.fresh_client()
    first.kill(at_once=True)
    before = trial.leaders()
    second.start()
    assert wait_for(second.is_ready)
    assert Stopwatch(trial.lab).sees(lambda: leader_of(trial.lab) == second, 2)
    assert any(line.startswith("leader=3 ") for line in trial.leaders() - before)
    first.start()
    trial.audit()  # every node has every lease that was acknowledged
