"""A small cluster fits on small disks, whatever it writes, and the directory of a release shrinks."""
import glob
import os

import pytest

import stored
from conftest import LEASEHOLD, equal_rows, network, no_crash
from lab import Lab, run, wait_for
from rawclient import RawClient

MB = 1 << 20
DISK_MB = 64
DIRECTORY_MAX = 32 * MB


def data_of(node):
    return os.path.dirname(node.database)


def size_of(node):
    """By the lengths of the files, which an archive keeps, and not by their blocks."""
    return int(run("du", "--summarize", "--bytes", data_of(node), check=False).split()[0])


@pytest.fixture
def lab():
    with Lab(LEASEHOLD) as made:
        for node in made.nodes.values():
            made.mount_ext4(data_of(node), DISK_MB)
        made.start(network())
        yield made
        no_crash(made, killed=(3,))


def test_nodes_on_64_mb_serve_while_they_write_40_mb_to_their_logs(lab):
    path = os.path.join(lab.folder, "network.yaml")
    away = lab.nodes[3]
    away.kill()
    for number in range(450):  # entries of 90 kB
        with open(path, "w") as f:
            f.write(network() + f"# settings number {number:06}\n" * 3600)
        lab.nodes[1].ctl("settings", "apply", path)
        assert max(map(size_of, lab.nodes.values())) <= DIRECTORY_MAX
    assert glob.glob(f"{data_of(lab.nodes[1])}/raft/snapshot-*"), "so few entries cause a snapshot only by their size"
    away.start()
    assert wait_for(away.is_ready), away.log_text()[-3000:]
    assert RawClient(lab, lab.add_client("new", "02:00:00:00:aa:01")).obtain()
    assert equal_rows(lab)
    assert not [node for node in lab.nodes.values() if "disk-nearly-full" in node.log_text()]


@pytest.mark.parametrize("release", stored.releases())
def test_the_directory_of_a_release_shrinks_at_the_first_start(release):
    with Lab(LEASEHOLD) as lab:
        stored.bring_back(lab, os.path.join(stored.RELEASES, release, "cluster.tar.xz"))
        before = {node: stored.views(node) for node in lab.nodes.values()}
        for node in lab.nodes.values():
            assert size_of(node) > 128 * MB
            node.start()
        for node in lab.nodes.values():
            assert wait_for(node.is_ready), node.log_text()[-3000:]
            assert size_of(node) <= DIRECTORY_MAX
            assert not list(stored.lost(before[node], node))
        no_crash(lab)
