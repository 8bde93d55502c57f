"""What an operator gets wrong, and what a machine does wrong: a clear sentence, and nothing lost.

Failures that are detected:
- Free space below the reserve: by the node, within 3 s, or 1 s below half of the reserve.
"""
import os
import pathlib
import shutil
import sqlite3
import subprocess

import faults
import pytest
from chance import chance
from conftest import ask_for_text, equal_rows, network, no_crash, offline_ca_lab, rows
from lab import wait_for
from rawclient import ACK, RawClient
from stopwatch import Stopwatch
from trial import SMALL_DISK_MB


@pytest.fixture
def lab():
    with offline_ca_lab() as made:
        yield made


def start(lab, **change):
    lab.start(network(**change))


def ends_with(node, *words):
    """The process ends by itself with a failure, and its last words contain these."""
    assert wait_for(lambda: not node.is_running(), 15), node.log_text()[-2000:]
    assert node.process.returncode != 0
    for word in words:
        assert word in node.log_text(), node.log_text()[-2000:]


def rewrite(node, old, new):
    path = os.path.join(node.folder, "node.yaml")
    with open(path) as f:
        text = f.read()
    assert old in text
    with open(path, "w") as f:
        f.write(text.replace(old, new))


def test_a_mistake_in_the_file_is_told_with_its_place(lab):
    node = lab.nodes[1]
    node.configure(lab.nodes, network())
    rewrite(node, "links:", "linkz:")
    node.start()
    ends_with(node, "node.yaml:", "linkz", "links")


def test_a_mistake_in_the_first_settings_is_told_on_every_node(lab):
    """The leader reads the file, and whoever waits for the cluster looks at any node."""
    for node in lab.nodes.values():
        node.configure(lab.nodes, "networks:\n  - nam: lan\n")
        node.start()
    for node in lab.nodes.values():
        assert wait_for(lambda n=node: "settings-refused" in n.ctl("status", check=False)), node.log_text()[-2000:]
        said = node.ctl("events")
        assert "network.yaml:2:5:" in said and "'nam'" in said and "leasehold settings apply" in said, said


def test_a_node_whose_disk_is_nearly_full_says_so_wherever_it_is_asked(lab):
    """It answers nobody, so it is not ready; and it is when there is space again."""
    node = lab.nodes[3]
    data = os.path.join(node.folder, "data")
    lab.mount_ext4(data, SMALL_DISK_MB)
    start(lab)
    filler = os.path.join(data, "filler")
    space = os.statvfs(data)
    with open(filler, "wb") as f:
        os.posix_fallocate(f.fileno(), 0, space.f_bavail * space.f_frsize - (10 << 20))
    assert wait_for(lambda: node.get("/readyz") == 503)
    assert "the disk of this node is nearly full" in node.ctl("status")
    assert "leasehold_disk_nearly_full 1" in ask_for_text(node, "GET", "/metrics")[2]
    os.remove(filler)
    assert wait_for(node.is_ready)
    assert "nearly full" not in node.ctl("status")


def test_a_folder_that_cannot_be_written_is_named(lab):
    node = lab.nodes[1]
    node.configure(lab.nodes, network())
    data = os.path.join(node.folder, "data")
    subprocess.run(["mount", "-t", "tmpfs", "-o", "ro", "none", data], check=True)
    try:
        node.start()
        ends_with(node, data)
    finally:
        subprocess.run(["umount", data], check=True)


def test_another_clusters_name_is_refused(lab):
    start(lab)
    node = lab.nodes[3]
    node.stop()
    before = rows(lab.nodes[1])
    rewrite(node, "name: lab", "name: other")
    node.start()
    ends_with(node, "other", "lab")
    rewrite(node, "name: other", "name: lab")
    node.start()
    assert wait_for(node.is_ready, 20), node.log_text()[-2000:]
    assert wait_for(lambda: rows(node) == before)


def test_another_nodes_folder_is_refused(lab):
    start(lab)
    node = lab.nodes[3]
    node.stop()
    rewrite(node, "node: 3", "node: 2")
    node.start()
    ends_with(node, "node")


def test_a_node_id_used_twice_is_refused_and_the_cluster_serves_on(lab):
    start(lab)
    twin = lab.nodes[3]
    twin.stop()
    shutil.rmtree(os.path.join(twin.folder, "data"))
    os.makedirs(os.path.join(twin.folder, "data"))
    os.remove(os.path.join(twin.folder, "node.yaml.started"))  # as on another host
    twin.start()
    ends_with(twin, "node 3")
    raw = RawClient(lab, lab.add_client("raw", "02:00:00:00:aa:aa"))
    assert raw.obtain().type == ACK
    raw.close()
    no_crash(lab, killed=(3,))


def test_a_database_of_a_level_that_is_not_known_is_left_alone(lab):
    start(lab)
    node = lab.nodes[2]
    node.stop()
    connection = sqlite3.connect(node.database)
    version = connection.execute("pragma user_version").fetchone()[0]
    connection.execute("insert into feature_level values (99, 1, 0)")
    connection.execute("pragma user_version = 9999")
    connection.commit()
    connection.close()
    node.start()
    ends_with(node, "install the version that the other nodes run")
    connection = sqlite3.connect(node.database)
    assert connection.execute("pragma user_version").fetchone()[0] == 9999
    connection.execute("delete from feature_level where level = 99")
    connection.execute(f"pragma user_version = {version}")
    connection.commit()
    connection.close()
    node.start()
    assert wait_for(node.is_ready, 20), node.log_text()[-2000:]


def test_a_database_of_another_cluster_is_set_aside_and_its_data_directory_refused(lab):
    def rename_in_the_database():
        node.stop()
        connection = sqlite3.connect(node.database)
        connection.execute("update meta set cluster = 'elsewhere'")
        connection.commit()
        connection.close()

    start(lab)
    node = lab.nodes[2]
    data = pathlib.Path(node.database).parent
    rename_in_the_database()
    node.start()
    assert wait_for(node.is_ready) and node.sql("select cluster from meta") == [("lab",)]
    assert any(b"elsewhere" in kept.read_bytes() for kept in data.glob("leases.db.damaged-*"))
    rename_in_the_database()
    (data / "identity").write_text((data / "identity").read_text().replace("cluster=lab", "cluster=elsewhere"))
    node.start()
    ends_with(node, "another cluster")


def test_a_damaged_database_is_rebuilt_without_a_hand(lab):
    start(lab)
    raw = RawClient(lab, lab.add_client("raw", "02:00:00:00:aa:aa"))
    given = raw.obtain()
    node = lab.nodes[2]
    node.stop()
    connection = sqlite3.connect(node.database)
    connection.execute("pragma wal_checkpoint(truncate)")  # so that the file is what is read
    connection.close()
    with open(node.database, "r+b") as f:
        f.seek(4096)
        f.write(chance.randbytes(os.path.getsize(node.database) - 4096))
    node.start()
    assert wait_for(node.is_ready, 20), node.log_text()[-2000:]
    assert equal_rows(lab)
    assert given.yiaddr in {r[0] for r in rows(node)}
    kept = [f for f in os.listdir(os.path.dirname(node.database)) if "damaged" in f]
    assert kept, "the damaged file is kept for inspection"
    raw.close()


def test_a_full_disk_loses_nothing_and_the_others_serve_on():
    with offline_ca_lab() as lab:
        node = lab.nodes[1]
        lab.mount_small(os.path.join(node.folder, "data"), SMALL_DISK_MB)
        start(lab)
        raw = RawClient(lab, lab.add_client("raw", "02:00:00:00:aa:aa"))
        given = {raw.obtain().yiaddr}
        with faults.full(lab, node):
            for _ in range(5):
                client = RawClient(lab, raw.namespace)
                ack = client.obtain()
                assert ack and ack.yiaddr not in given
                given.add(ack.yiaddr)
                client.close()

        def is_back():  # it may end on its full disk; a supervisor starts it again
            return node.is_ready() or (not node.is_running() and node.start())
        assert wait_for(is_back, 60, 0.2), node.log_text()[-3000:]
        assert wait_for(lambda: given <= {r[0] for r in rows(node)})
        assert equal_rows(lab)
        raw.close()


def test_a_clean_stop_answers_sigterm_at_once_and_keeps_all(lab):
    start(lab)
    raw = RawClient(lab, lab.add_client("raw", "02:00:00:00:aa:aa"))
    given = raw.obtain()
    for node in lab.nodes.values():
        watch = Stopwatch(lab)
        assert node.stop() == 0, node.log_text()[-2000:]
        assert watch.seconds() < 8
        node.start()
        assert wait_for(node.is_ready, 20), node.log_text()[-2000:]
    assert equal_rows(lab)
    assert given.yiaddr in {r[0] for r in rows(lab.nodes[1])}
    raw.close()


def test_garbage_on_both_ports_leaves_a_running_server(lab, monkeypatch):
    monkeypatch.setenv("LEASEHOLD_LOG_LEVEL", "debug")  # what is written of it is garbage too
    start(lab)
    namespace = lab.add_client("raw", "02:00:00:00:aa:aa")
    raw = RawClient(lab, namespace)
    from rawclient import udp_frame
    for n in range(500):
        junk = chance.randbytes(n % 700)
        raw.socket.send(udp_frame(raw.mac, b"\xff" * 6, "0.0.0.0", "255.255.255.255",
                                  (68, 67), junk))
        head = b"\x01\x01\x06\x00" + chance.randbytes(232) + b"\x63\x82\x53\x63" + junk
        raw.socket.send(udp_frame(raw.mac, b"\xff" * 6, "0.0.0.0", "255.255.255.255",
                                  (68, 67), head))
    feeder = ("import os, socket\n"
              "for n in range(200):\n"
              "    s = socket.create_connection(('10.77.0.1', 6767))\n"
              "    s.sendall(os.urandom(n * 37))\n"
              "    s.close()\n")
    subprocess.run(["ip", "netns", "exec", lab.nodes[2].namespace, "/usr/bin/python3", "-c",
                    feeder], stdin=subprocess.DEVNULL, capture_output=True)
    assert raw.obtain().type == ACK
    no_crash(lab)
    raw.close()
