"""The package on each release of Debian, and a cluster whose machines go from one release to the next, one at a time.

The package is the file that is released: nothing is built for the newer release. No client notices.

The installed systems stay in build/roots. Remove that as root to renew them.
"""
import tempfile

import pytest
from conftest import equal_rows, network, no_crash, offline_ca_lab
from debian import RELEASES, install_on
from lab import wait_for
from load import check, load_on


@pytest.fixture(scope="module")
def debians():
    with tempfile.TemporaryDirectory(prefix="leasehold-debian.") as folder:
        yield install_on(RELEASES, folder)


@pytest.fixture(scope="module")
def lab(debians):
    with offline_ca_lab(leasehold=debians[0].leasehold) as lab:
        lab.start(network())
        yield lab
        no_crash(lab)


def move(lab, debian):
    """One machine after the other gets the release, and keeps its data folder."""
    for node in lab.nodes.values():
        node.stop()
        node.program = debian.leasehold
        node.start()
        assert wait_for(lambda n=node: n.is_ready() and n.counts_all()), node.log_text()[-3000:]
    lab.leasehold = debian.leasehold


def test_the_package_brings_what_the_server_needs(debians):
    """Libraries under the names of each release, the account, its folder, and a unit that systemd understands."""
    for debian in debians:
        assert debian.run("leasehold", "--version").startswith("leasehold ")
        assert debian.run("stat", "-c", "%a %U %G", "/etc/leasehold") == "750 root leasehold\n"
        assert debian.run("systemd-analyze", "--man=no", "verify", "leasehold.service", "leasehold-backup.service",
                          "leasehold-backup.timer") == ""


def test_the_package_stays_when_a_machine_is_upgraded_in_place(debians):
    """Its libraries have other names in the next release, and apt finds them."""
    planned = debians[0].upgrade_to(debians[-1])
    assert "upgraded," in planned and "Remv leasehold " not in planned, planned


def test_no_client_notices_that_the_machines_go_to_the_next_release_and_back(debians, lab):
    for way, debian in (("there", debians[-1]), ("back", debians[0])):
        loads = load_on(lab, lab.add_client(way, "02:00:00:00:dd:30"))
        move(lab, debian)
        check(loads, lab, debian.release)
        assert equal_rows(lab)
        for node in lab.nodes.values():
            node.ctl("verify", "--all-nodes")  # ends with an error when a node is not sound
            assert "set-aside" not in node.log_text()
