"""A node that root starts keeps only the capabilities that THREATS.md names, in every thread."""
import pytest
from first_start import Visitor, last_link
from joining import assert_cluster, host, invite
from lab import PATIENCE_S, wait_for
from office import Office

CHOWN, DAC_OVERRIDE, DAC_READ_SEARCH, NETWORK = 1 << 0, 1 << 1, 1 << 2, 1 << 10 | 1 << 12 | 1 << 13
LEASE = 1 << 28
START = "leasehold serve >>/run/server.log 2>&1 & echo $! >/run/server.pid"


def held(machine):
    """The different permitted sets of the server's threads. One may end while they are read."""
    lines = machine.sh("grep -hs CapPrm /proc/$(cat /run/server.pid)/task/*/status || true").splitlines()
    return {int(line.split()[1], 16) for line in lines}


def test_from_the_set_up_to_the_restarts_of_a_recovery():
    with Office() as office:
        server, witness = host(office, 1), host(office, 2)
        server.sh(START)
        last_link(server.log)
        assert held(server) == {NETWORK | DAC_OVERRIDE}
        Visitor(server.namespace, "192.168.1.2").found(server.log).serve()
        witness.sh(f"LEASEHOLD_JOIN={invite(server, '--witness')['token']} {START}")
        assert_cluster({1: server, 2: witness})
        assert (held(server), held(witness)) == ({NETWORK | DAC_OVERRIDE}, {DAC_OVERRIDE})

        witness.sh("kill -9 $(cat /run/server.pid)")
        assert wait_for(lambda: server.try_("leasehold recover --dry-run") == 0, 3 * PATIENCE_S, 0.5)
        server.sh("leasehold recover --yes")
        assert held(server) == {NETWORK | DAC_OVERRIDE}
        assert server.sh("stat -c %G /run/leasehold/api.sock") == "leasehold\n"


@pytest.mark.parametrize("before, for_files", [
    ("install -d -o leasehold /var/lib/leasehold;", DAC_OVERRIDE | CHOWN | LEASE),
    ("setpriv --bounding-set -setgid", DAC_OVERRIDE | CHOWN),
    ("setpriv --bounding-set -dac_override", DAC_READ_SEARCH)])
def test_it_keeps_what_files_of_other_users_need(before, for_files):
    with Office() as office:
        server = host(office, 1)
        server.sh(f"{before} {START}")
        last_link(server.log)
        assert held(server) == {NETWORK | for_files}
        assert server.sh("stat -c %G /run/leasehold/api.sock") == "leasehold\n"
