"""A small cluster fits on small disks, whatever it writes, and the directory of a release shrinks.

Failures that are detected:
- A database that nears what the disk has room for: by all nodes, within 2 s.
"""
import glob
import os
import subprocess

import pytest

import stored
from churn import (DISK_MB, MB, SETTINGS, Visitors, alerts_of, assert_ready, data_of, history_of, pass_the_log, pass_through,
                   pauses, same_history)
from conftest import LEASEHOLD, apply_settings, ask_for_text, equal_rows, network, no_crash, offline_ca_lab
from lab import run, wait_for
from rawclient import RawClient

DIRECTORY_MAX = 32 * MB


def size_of(*nodes):
    """Of the largest directory: by the lengths of the files, which an archive keeps, and not by their blocks."""
    lines = run("du", "--summarize", "--bytes", *map(data_of, nodes), check=False).splitlines()
    assert len(lines) == len(nodes)
    return max(int(line.split()[0]) for line in lines)


@pytest.fixture
def lab():
    with offline_ca_lab() as made:
        for node in made.nodes.values():
            made.mount_ext4(data_of(node), DISK_MB)
        made.start(network())
        yield made
        no_crash(made, killed=(3,))


def test_nodes_on_64_mb_serve_while_they_write_40_mb_to_their_logs(lab):
    away = lab.nodes[3]
    away.kill()
    for number in range(450):  # entries of 90 kB
        line = f"# settings number {number:06} " * 120  # few lines, because each is compared with every stored version
        status, _, said = ask_for_text(lab.nodes[1], "PUT", "/v1/settings", lab.completed(network()) + f"{line[:-1]}\n" * 30)
        assert status == 200, said
        assert size_of(*lab.nodes.values()) <= DIRECTORY_MAX
    assert glob.glob(f"{data_of(lab.nodes[1])}/raft/snapshot-*"), "so few entries cause a snapshot only by their size"
    away.start()
    assert wait_for(away.is_ready), away.log_text()[-3000:]
    assert RawClient(lab, lab.add_client("new", "02:00:00:00:aa:01")).obtain()
    assert equal_rows(lab)
    assert not [node for node in lab.nodes.values() if "disk-nearly-full" in node.log_text()]


def test_history_gives_way_before_service_and_the_advice_of_the_alert_ends_it(lab):
    apply_settings(lab, SETTINGS)
    visitors = Visitors(lab, 240)
    print(pass_through(lab, visitors, DISK_MB * MB // 2))
    assert pauses(lab) == 0
    assert wait_for(lambda: "disk-limit-reached" in alerts_of(lab.nodes[2]))
    assert lab.nodes[1].sql("select count(*) from events where author is not null")[0][0] > 0, "the audit log stays"
    apply_settings(lab, "history: {keep: 1000}\nevents: {keep: 1000}\n" + SETTINGS)
    assert wait_for(lambda: not [kind for kind in alerts_of(lab.nodes[2]) if kind.startswith("disk-limit")])


def test_a_cluster_at_its_limit_is_recovered_and_its_nodes_rejoin(lab):
    apply_settings(lab, SETTINGS)
    visitors, (survivor, *others) = Visitors(lab, 240), lab.nodes.values()
    visitors.until(lambda: history_of(survivor)[0] > 1)
    assert same_history(lab) and equal_rows(lab)
    history = history_of(survivor)
    lab.kill(*others, at_once=True)  # the events of so many new clients take seconds
    assert wait_for(lambda: subprocess.run([LEASEHOLD, "recover", "--dry-run", "--socket", survivor.socket],
                                           capture_output=True).returncode == 0), survivor.ctl("recover", "--dry-run")
    survivor.ctl("recover", "--yes")
    assert_ready(survivor)
    assert history_of(survivor)[2] > history[2] / 2 and "history-dropped" not in survivor.log_text()
    for node in others:
        node.start()
        assert wait_for(lambda n=node: "node-fenced" in alerts_of(n)), node.log_text()[-3000:]
        assert glob.glob(f"{data_of(node)}/replaced-*/raft/snapshot-*"), "its log stays until it has a leader"
        survivor.ctl("node", "rejoin", str(node.number))
        assert_ready(node)
    pass_the_log(lab, visitors)
    assert equal_rows(lab)


@pytest.mark.parametrize("release", stored.releases())
def test_the_directory_of_a_release_shrinks_at_the_first_start(release):
    with offline_ca_lab() as lab:
        stored.bring_back(lab, os.path.join(stored.RELEASES, release, "cluster.tar.xz"))
        before = {node: stored.views(node) for node in lab.nodes.values()}
        for node in lab.nodes.values():
            assert size_of(node) > 128 * MB or release not in ("0.1.0", "0.2.0", "0.3.0")
            node.start()
        for node in lab.nodes.values():
            assert wait_for(node.is_ready), node.log_text()[-3000:]
            assert size_of(node) <= DIRECTORY_MAX
            assert not list(stored.lost(before[node], node))
        no_crash(lab)
