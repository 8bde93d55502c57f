"""A cluster that has lost more than half of its nodes for good is made anew of what one node has left."""
import os
import shutil
import subprocess

import pytest
from conftest import LEASEHOLD, equal_rows, network, no_crash, offline_ca_lab, rows
from lab import wait_for
from rawclient import ACK, RawClient
from recovery import config, snapshot


def verifies(node):
    return subprocess.run([LEASEHOLD, "verify", "--all-nodes", "--socket", node.socket],
                          stdin=subprocess.DEVNULL, capture_output=True).returncode == 0


def test_a_cluster_is_made_anew_of_one_node_that_is_left(tmp_path):
    """Two of three nodes are lost with their disks, the moment after a client got its ACK. A new cluster
    has every lease that the third one had stored, and the old third node cannot join it."""
    file = str(tmp_path / "last")
    with offline_ca_lab() as lab:
        lab.start(network())
        lab.nodes[3].ctl("token", "add", "desk", "--role", "read")
        namespace = lab.add_client("raw", "02:00:00:00:aa:aa")
        clients = [RawClient(lab, namespace) for _ in range(10)]
        for client in clients[:-1]:
            assert client.obtain().type == ACK
        assert equal_rows(lab)
        assert clients[-1].obtain().type == ACK
        for node in lab.nodes.values():
            node.kill(at_once=True)
        last = lab.nodes[3]
        before = os.path.join(last.folder, "before")
        code, out = snapshot("save", file, "--config", config(last))
        assert code == 0, out
        for node in lab.nodes.values():
            os.rename(os.path.join(node.folder, "data"), os.path.join(node.folder, "before"))
            code, out = snapshot("restore", file, "--config", config(node))
            assert code == 0 and "new cluster" in out and "every other member" in out, out
        for node in lab.nodes.values():
            node.start()
        for node in lab.nodes.values():
            assert wait_for(node.is_ready, 20), node.log_text()[-2000:]
        assert equal_rows(lab)
        assert "desk" not in last.ctl("token", "list")  # no backup has tokens
        held = {row[0] for row in rows(last)}
        assert len(held) >= len(clients) - 1  # the last ACK may have been stored by the other two
        for client in clients:
            assert client.address not in held or client.rebind().yiaddr == client.address
        fresh = RawClient(lab, namespace)
        assert fresh.obtain().yiaddr not in held
        assert wait_for(lambda: verifies(last))
        last.stop()  # and its old folder comes back by mistake
        shutil.rmtree(os.path.join(last.folder, "data"))
        os.rename(before, os.path.join(last.folder, "data"))
        last.start()
        assert wait_for(lambda: any("another cluster of the same name" in n.log_text()
                                    for n in lab.nodes.values())), last.log_text()[-1500:]
        assert not last.is_ready()
        assert fresh.rebind().type == ACK
        for client in [*clients, fresh]:
            client.close()
        no_crash(lab)


def damage_log(node):
    folder = os.path.join(node.folder, "data", "raft")
    segment = os.path.join(folder, min(name for name in os.listdir(folder) if name.startswith("open-")))
    with open(segment, "r+b") as f:
        f.seek(300)  # in the first entries
        octet = f.read(1)[0]
        f.seek(300)
        f.write(bytes([octet ^ 1]))


def damage_identity(node):
    os.truncate(os.path.join(node.folder, "data", "identity"), 20)


@pytest.mark.parametrize("damage, cause", [(damage_log, "there is no other node that has it"), (damage_identity, "`identity`")])
def test_the_only_node_of_a_cluster_comes_back_by_its_database(tmp_path, damage, cause):
    file = str(tmp_path / "last")
    with offline_ca_lab(nodes=1) as lab:
        lab.start(network())
        node = lab.nodes[1]
        given = RawClient(lab, lab.add_client("raw", "02:00:00:00:aa:aa")).obtain().yiaddr
        assert wait_for(lambda: rows(node))
        node.kill()
        damage(node)
        node.start()
        assert wait_for(lambda: not node.is_running()) and node.process.returncode == 1
        assert cause in node.log_text() and "snapshot save" in node.log_text() and "join: yes" not in node.log_text()
        code, out = snapshot("save", file, "--config", config(node))
        assert code == 0, out
        shutil.rmtree(os.path.join(node.folder, "data"))
        code, out = snapshot("restore", file, "--config", config(node))
        assert code == 0, out
        node.start()
        assert wait_for(node.is_ready)
        assert wait_for(lambda: [row[0] for row in rows(node)] == [given])
