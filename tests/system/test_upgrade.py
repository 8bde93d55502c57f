"""A rolling upgrade, one node at a time under load, from a program that can apply less to the one of today.

No client notices. What is new waits until every node can apply it and an operator says so; until then a node can go
back, and from then on an older program is refused, with what to do, wherever it comes from.
"""
import os
import subprocess

import pytest
from commands import refusal

from conftest import LEASEHOLD, equal_rows, network, no_crash, offline_ca_lab
from lab import run, wait_for
from load import check, load_on
from members import add, has_role, nodes_of, start_joining
from rawclient import RawClient
from versions import HIGHEST, OLDER, restart


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab() as lab:
        for node in lab.nodes.values():
            node.program = OLDER
        lab.start(network())
        yield lab


def levels(lab):
    return {i: n["feature_level"] for i, n in nodes_of(lab.nodes[1]).items()}


def quarantined(lab):
    """An address that its client has declined."""
    client = RawClient(lab, lab.add_client("decline", "02:00:00:00:dd:21"))
    address = client.obtain().yiaddr

    def is_declined():
        client.decline()  # one that comes in the millisecond of the ACK counts for nothing
        return lab.nodes[1].sql(f"select state from leases where address = '{address}'") == [("declined",)]
    assert wait_for(is_declined, interval=0.1)
    client.close()
    return address


def newer_settings(lab):
    """A file with `on-move: keep`, which the older program has as something of level 2."""
    path = os.path.join(lab.folder, "newer.yaml")
    with open(path, "w") as f:
        f.write(network().replace("    subnets:", "    on-move: keep\n    subnets:", 1))
    return path


def test_settings_with_something_new_are_refused_with_what_to_do(lab):
    for how in ("--dry-run", "--yes"):
        told = refusal(lab.nodes[1], "settings", "apply", newer_settings(lab), how)
        assert "needs feature level 2, and the cluster is at 1; all nodes must run a version that can apply it" in told
        assert "or leave out: on-move" in told
    assert "on-move" not in lab.nodes[2].ctl("settings", "show")


def test_one_node_after_the_other_gets_the_new_program_under_load(lab):
    loads = load_on(lab, lab.add_client("upgrade", "02:00:00:00:dd:20"))
    first, second, third = lab.nodes.values()
    address = quarantined(lab)
    assert first.status()["feature_level"] == 1
    restart(lab, first, LEASEHOLD)
    assert wait_for(lambda: levels(lab) == {1: HIGHEST, 2: 1, 3: 1})
    told = refusal(first, "lease", "release", address)
    assert "needs feature level 2, and the cluster is at 1" in told and "runs one that can apply 1" in told
    assert "runs one that can apply 1" in refusal(first, "upgrade", "finish")
    restart(lab, second, LEASEHOLD)
    restart(lab, second, OLDER)  # an operator has second thoughts
    restart(lab, second, LEASEHOLD)
    restart(lab, third, LEASEHOLD)
    assert wait_for(lambda: levels(lab) == {1: HIGHEST, 2: HIGHEST, 3: HIGHEST})
    for node in (second, third):
        node.wait_until(lambda status: status["feature_level_possible"] == HIGHEST)
    assert second.status()["feature_level"] == 1
    assert "leasehold upgrade finish" in refusal(first, "lease", "release", address)
    with_id = os.path.join(lab.folder, "with-id.yaml")
    with open(with_id, "w") as f:
        f.write("networks: [{name: lan, subnets: [{subnet: 192.168.77.0/24, kea-id: 7}]}]\n")
    assert "leasehold upgrade finish" in refusal(first, "settings", "apply", with_id)
    assert "leasehold upgrade finish" in second.ctl("status")
    assert f"at feature level {HIGHEST}" in third.ctl("upgrade", "finish")
    assert "already" in first.ctl("upgrade", "finish")
    assert all(node.status()["feature_level"] == HIGHEST for node in lab.nodes.values())
    assert "released" in second.ctl("lease", "release", address, "--force")
    second.ctl("settings", "apply", newer_settings(lab))
    check(loads, lab, "upgraded")
    assert first.sql("select fields from events where kind = 'level-raised'")[0][0].startswith(f"level={HIGHEST} ")
    assert equal_rows(lab)
    no_crash(lab)


def test_an_older_program_does_not_start_on_the_folder_and_changes_nothing(lab):
    node = lab.nodes[2]
    node.stop()
    node.program = OLDER
    node.start()
    assert wait_for(lambda: not node.is_running()), node.log_text()[-2000:]
    assert "install the version that the other nodes run" in node.log_text()
    os.rename(node.database, node.database + ".away")  # nor by its log alone
    node.start()
    assert wait_for(lambda: not node.is_running()), node.log_text()[-2000:]
    assert "log-set-aside" not in node.log_text()
    os.remove(node.database)
    for ending in ("-wal", "-shm"):
        if os.path.exists(node.database + ending):
            os.remove(node.database + ending)
    os.rename(node.database + ".away", node.database)
    node.program = LEASEHOLD
    node.start()
    assert wait_for(node.is_ready), node.log_text()[-3000:]
    assert equal_rows(lab)


def test_an_older_program_takes_no_snapshot_of_the_cluster(lab):
    path = os.path.join(lab.folder, "saved")
    lab.nodes[1].ctl("snapshot", "save", path)
    assert f"feature level {HIGHEST}" in run(LEASEHOLD, "snapshot", "inspect", path)
    done = subprocess.run([OLDER, "snapshot", "inspect", path], capture_output=True, text=True)
    assert done.returncode != 0 and "use the version that made it" in done.stderr


def test_an_older_program_is_not_let_in_until_it_is_a_newer_one(lab):
    lab.leasehold, newer = OLDER, lab.leasehold
    fourth = start_joining(lab, 4)
    lab.leasehold = newer
    add(lab, 1, 4)
    assert wait_for(lambda: "node 4 runs a version that can apply 11 at most: install" in fourth.log_text()), \
        fourth.log_text()[-2000:]
    assert not fourth.is_ready()
    fourth.stop()
    fourth.program = LEASEHOLD
    fourth.start()
    assert wait_for(lambda: has_role(lab, 1, 4, "voter") and fourth.is_ready()), fourth.log_text()[-3000:]
    assert equal_rows(lab)
    no_crash(lab)
