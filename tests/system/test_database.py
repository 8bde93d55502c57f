"""Other programs open a node's database: none keeps it from its clients, and none fills its disk."""
import contextlib
import json
import os
import re
import shutil
import sqlite3
import subprocess
import sys
import time

import pytest
from conftest import LEASEHOLD, network, no_crash, offline_ca_lab
from lab import PATIENCE_S, wait_for
from rawclient import RawClient

DISK_MB = 600
WRITES_MAX = 200  # of a megabyte each
HOLDER = """\
import sqlite3, sys
connection = sqlite3.connect(sys.argv[1], isolation_level=None)
connection.execute(sys.argv[2])
connection.execute("select count(*) from lease").fetchone()
print("ready", flush=True)
sys.stdin.read()
"""


# What the unit of the package hides: ProtectProc=invisible, ProcSubset=pid.
SERVICE = f"""\
#!/bin/sh -e
mount -t proc -o hidepid=invisible,subset=pid proc /proc
exec {LEASEHOLD} "$@"
"""


@pytest.fixture
def lab():
    with offline_ca_lab(nodes=1) as lab:
        lab.nodes[1].program = os.path.join(lab.folder, "service")
        with open(lab.nodes[1].program, "w") as f:
            f.write(SERVICE)
        os.chmod(lab.nodes[1].program, 0o755)
        lab.mount_small(os.path.join(lab.nodes[1].folder, "data"), DISK_MB)
        lab.start(network())
        yield lab
        no_crash(lab)


class Holder:
    """Another program in a transaction on the node's database, until it is told to end."""

    def __init__(self, node, begin):
        self.process = subprocess.Popen(
            [sys.executable, "-c", HOLDER, node.database, begin], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert self.process.stdout.readline() == b"ready\n"

    def end(self):
        self.process.stdin.close()
        self.process.wait(PATIENCE_S)
        self.process.stdout.close()


def test_nobody_else_can_lock_the_database_of_a_node_that_runs(lab):
    client = RawClient(lab, lab.add_client("first", "02:00:00:00:aa:01"))
    assert client.obtain()
    connection = sqlite3.connect(lab.nodes[1].database, timeout=0.1, isolation_level=None)
    with pytest.raises(sqlite3.OperationalError, match="locked"):
        connection.execute("begin immediate")
    assert wait_for(lambda: connection.execute("select count(*) from active_leases").fetchall() == [(1,)])
    connection.close()


def test_a_start_waits_for_who_has_locked_the_database_and_names_it(lab):
    node = lab.nodes[1]
    node.stop()
    holder = Holder(node, "begin immediate")
    node.start()
    assert wait_for(lambda: f"event=database-locked path={node.database} pid={holder.process.pid}" in node.log_text())
    holder.end()
    assert wait_for(node.is_ready)
    assert RawClient(lab, lab.add_client("late", "02:00:00:00:aa:02")).obtain()


def test_sql_compares_times_rightly_and_everything_else_has_rfc_3339(lab):
    node = lab.nodes[1]
    client = RawClient(lab, lab.add_client("desk", None))
    assert client.obtain()
    node.ctl("reservation", "add", client.address, "--hw-address", client.mac.hex(":"))
    node.ctl("block", "add", "--hw-address", "02:00:00:00:00:99")
    running = "select expires_at from leases where expires_at between datetime('now') and datetime('now', '+3 hours')"
    [(end,)] = node.sql(running)
    assert json.loads(node.ctl("sql", running, "--json")) == [{"expires_at": end}]
    assert json.loads(node.ctl("who", client.address, "--json"))[0]["expires_at"] == end.replace(" ", "T") + "Z"
    for words in "events", "reservation list", "block list", "settings history", f"who {client.address}":
        times = re.findall(r"\d{4}-\d\d-\d\d(.)[\d:.]{12}(Z?)", node.ctl(*words.split(), "--json"))
        assert set(times) == {("T", "Z")}, words


@pytest.mark.parametrize("way", ["rebuild", "outgrown", "deletion"])
def test_a_connection_fails_once_its_file_is_replaced(lab, way):
    node, query = lab.nodes[1], "select count(*) from networks"
    with contextlib.closing(sqlite3.connect(f"file:{node.database}?mode=ro", uri=True)) as poller:
        assert poller.execute(query).fetchall() == [(1,)]
        node.stop()
        if way == "deletion":
            os.remove(node.database)
        else:
            with open(node.database + ".set-aside", "w") as mark:
                mark.write(way)
        node.start()
        lab.wait_until_serving()
        for _ in range(2):
            with pytest.raises(sqlite3.OperationalError, match="unable to open"):
                poller.execute(query)
    assert node.sql(query) == [(1,)]


def test_the_copy_of_the_manual_ends_while_the_file_is_written(tmp_path):
    with open(os.path.join(os.path.dirname(__file__), "../../docs/SQL.md")) as page:
        recipe = re.search(r"# Copy the database\n.*?```\n(.*?)```", page.read(), re.S)[1]
    recipe = re.sub("/var/lib/leasehold|/tmp", str(tmp_path), recipe)
    with contextlib.closing(sqlite3.connect(tmp_path / "leases.db", isolation_level=None)) as writer:
        writer.executescript("pragma synchronous = off; create table cluster (n); insert into cluster values (0);"
                             "create table filling as select zeroblob(100000000); pragma journal_mode = wal")
        writer.execute("update cluster set n = 1")
        with subprocess.Popen(["timeout", "20", "sh", "-c", recipe]) as copying:
            while copying.poll() is None:
                writer.execute("update cluster set n = n + 1")
                time.sleep(0.002)
    assert copying.returncode == 0
    with contextlib.closing(sqlite3.connect(tmp_path / "copy.db")) as copy:
        assert copy.execute("select n from cluster").fetchone()[0] > 0


def write_much(lab, number):
    """A megabyte into the database, and its write-ahead log."""
    path = os.path.join(lab.folder, "much.yaml")
    line = "# nothing of interest " * 100  # few lines, because each is compared with every stored version
    with open(path, "w") as f:
        f.write(lab.completed(network()) + f"# {number}\n" + f"{line[:-1]}\n" * 450)
    lab.nodes[1].ctl("settings", "apply", path, "--force", check=False)


def test_a_reader_without_an_end_is_named_and_the_disk_does_not_fill(lab):
    node = lab.nodes[1]
    given = RawClient(lab, lab.add_client("early", "02:00:00:00:aa:03")).obtain()
    holder = Holder(node, "begin")
    wal, largest, n = node.database + "-wal", 0, 0
    while os.path.getsize(wal) < 17 << 20:
        write_much(lab, n := n + 1)
        assert n < WRITES_MAX
    assert wait_for(lambda: "event=database-held" in node.log_text(), 3 * PATIENCE_S)
    assert f"pid={holder.process.pid} program=python3" in node.log_text()
    assert wait_for(lambda: "a transaction that does not end" in node.ctl("status", check=False))
    while node.is_running():
        largest = max(largest, os.path.getsize(wal))
        write_much(lab, n := n + 1)
        assert n < WRITES_MAX
    assert "event=database-outgrown" in node.log_text() and largest < (DISK_MB << 20) // 4
    node.start()  # as a supervisor does; the reader is still there
    assert wait_for(node.is_ready)
    assert not [f for f in os.listdir(os.path.dirname(wal)) if "damaged" in f], "it was sound, and is not kept"
    assert wait_for(lambda: node.sql("select address from active_leases") == [(given.yiaddr,)])
    holder.end()


ENDLESS = "with recursive r(n) as (select count(*) from nodes union all select n + 1 from r) select {} from r"


@pytest.mark.parametrize("columns, code, reason", [
    ("printf('%.*c', 10000, 'x')", 3, "the node needed the disk space"),
    ("count(*)", 1, "the node's disk fills up while it runs")], ids=["unread", "before_its_first_row"])
def test_an_export_ends_before_it_fills_the_disk(lab, columns, code, reason):
    node = lab.nodes[1]
    folder = os.path.dirname(node.database)
    with open(os.path.join(folder, "ballast"), "w") as f:
        os.posix_fallocate(f.fileno(), 0, shutil.disk_usage(folder).free - (40 << 20))
    with subprocess.Popen([LEASEHOLD, "sql", ENDLESS.format(columns), "--format", "csv", "--socket", node.socket],
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as export:
        try:
            for n in range(WRITES_MAX):
                write_much(lab, n)
                assert "event=disk-nearly-full" not in node.log_text()
                if "event=export-ended" in node.log_text():
                    break
            assert int(re.search(r"export-ended wal_bytes=(\d+)", node.log_text())[1]) > 8 << 20, "it was ended too soon"
            said = export.communicate(timeout=PATIENCE_S)[1]
        finally:
            export.kill()
    assert reason in said and export.returncode == code
    assert RawClient(lab, lab.add_client("new", "02:00:00:00:aa:04")).obtain()
    assert "event=database-held" not in node.log_text()
