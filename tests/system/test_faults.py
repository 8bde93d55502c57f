"""Faults of every kind under load: nothing is given twice, no ACK is lost, and clients are served meanwhile.

A selection of tests/soak faults, each as short as shows it: of scenarios.py those with a `brief`.

Failures that are detected:
- A paused host: by the others, within 1.5 s.
- A partition of the peer network: by both sides, within 1.5 s.
"""
import pytest

from conftest import LEASEHOLD
from scenarios import SCENARIOS
from trial import Trial


@pytest.fixture(name="trial", scope="module")
def make_trial():
    with Trial(LEASEHOLD) as trial:
        yield trial


@pytest.mark.parametrize("name, function, limit, brief", [pytest.param(*s, id=s[0]) for s in SCENARIOS if s[3]])
def test_fault(trial, name, function, limit, brief):
    took = function(trial, brief)
    print(f"\n{took:.2f} s without service: {name}")
    assert took <= limit
