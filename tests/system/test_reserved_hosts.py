"""A host gets its reserved address soon after any change, or the operator is told why. tests/soak has the whole run."""
import pytest
from conftest import LEASEHOLD
from reservations import campaign


@pytest.mark.parametrize("nodes, has_pools", [(1, True), (2, False), (3, True)])
def test_random_changes_by_all_paths(nodes, has_pools):
    campaign(LEASEHOLD, nodes, has_pools, n_changes=8, seed=1)


def test_hosts_swap_addresses_without_a_pool():
    """These hosts would wait for each other, and a short random run may have no such change."""
    counts, _ = campaign(LEASEHOLD, nodes=2, has_pools=False, n_changes=2, seed=1, preferred="swap")
    assert counts["swap"] > 0
