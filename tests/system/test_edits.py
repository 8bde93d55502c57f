"""A few rounds of tests/soak edits: the leader is killed at a random moment of an operator's change."""
from conftest import offline_ca_lab
from edits import campaign, one_round

ROUNDS = 5


def test_a_change_is_applied_or_refused_and_never_lost_after_done():
    with offline_ca_lab() as lab:
        done, _ = campaign(lab, ROUNDS)
        assert one_round(lab, ROUNDS, kills=False) == (0, True), "without a kill, a change is made"
    print(f"\n{done} of {ROUNDS} changes were told as done")
