"""A node with a damaged file repairs itself, or shows the ways out. `tests/soak damage` has all trials, and this a sample."""
import contextlib
import json
import os
import random
import re
import shutil
import socket
import sqlite3
import subprocess

import pytest
from conftest import LEASEHOLD
from damage import Site, bad_disk, data, files, harm, make_daily_backup, nothing_deleted
from first_start import Visitor
from lab import PATIENCE_S, Inside, run, wait_for


@pytest.fixture(scope="module")
def sites():
    """Makes the cluster of each size once."""
    made = {}

    def site(n):
        if n not in made:
            made[n] = Site(LEASEHOLD, nodes=n)
            made[n].make()
        return made[n]
    yield site
    for one in made.values():
        one.close()


@pytest.mark.parametrize("n, number, kind, how, outcome", [
    (1, 1, "config/web.key", "zero", "serves"),
    (1, 1, "config/node.key", "flip", "serves"),
    (1, 1, "leases.db", "zero", "serves"),
    (1, 1, "raft/snapshot-*", "flip", "page"),
    (1, 1, "identity", "delete", "page"),
    (2, 2, "config/roster", "flip", "serves"),
    (2, 2, "config/node.pem", "cut", "serves"),
    (2, 1, "raft/open-*", "flip", "serves"),
    (2, 2, "config/node.yaml", "delete", "page"),
    (2, 2, "raft/snapshot-*", "cut", "serves"),  # with the node.yaml that the page has written
])
def test_a_trial(sites, n, number, kind, how, outcome):
    site = sites(n)
    assert site.trial(site.nodes[number], kind, how, random.Random(1)) == outcome


def test_the_last_of_a_pair_keeps_a_snapshot_that_has_lost_its_metadata(sites):
    site = sites(2)
    site.survivor_trial(site.nodes[2], "raft/snapshot-*.meta", "delete", random.Random(1), "read-only")


def test_a_snapshot_without_metadata_stays_if_no_segment_is_closed(sites, tmp_path):
    """A node has no closed segment when it has just installed the leader's snapshot."""
    site = sites(1)
    node = site.nodes[1]
    node.kill()
    log = data(node) / "raft"
    shutil.copytree(log, tmp_path / "raft")
    for path in files(node)["raft/0*"] + files(node)["raft/snapshot-*.meta"]:
        path.unlink()
    try:
        with nothing_deleted(node):
            assert site.supervise(node) == "page"
    finally:
        node.kill()
        shutil.rmtree(log)
        shutil.copytree(tmp_path / "raft", log)
    assert site.supervise(node) == "serves"


def test_a_full_disk_is_no_damage(sites):
    site = sites(1)
    site.disk_trial(site.nodes[1], "full")


def test_a_read_only_disk_has_a_page_even_without_the_key_for_it(sites):
    site = sites(1)
    assert site.trial(site.nodes[1], "config/web.key", "cut", random.Random(1), "read-only") == "serves"


def test_a_disk_that_has_stopped_after_an_error_is_named():
    """Newer kernels leave such a mount marked as writable."""
    with Site(LEASEHOLD, nodes=1) as site:
        site.mount_disks()
        site.begin()
        node = site.nodes[1]
        node.kill()
        run("mount", "-o", "remount,abort", data(node))
        site.names_disk(node, "read-only")


def test_a_failed_start_exits_and_the_repeated_one_waits_at_a_page_whose_link_lasts(sites, monkeypatch):
    """systemd is told that the node is ready only once it serves. The tries go on while a visitor reads the page."""
    site = sites(1)
    node = site.nodes[1]
    node.kill()
    before = len(node.log_text())

    def n_tries():
        return node.log_text()[before:].count("event=cannot-serve")

    def shows_cause():
        with contextlib.suppress(AssertionError, OSError):  # a try has come between
            return site.enter(node).step("host")["trouble"]["kind"] == "start"
    monkeypatch.setattr(node, "environment", {**node.environment, "NOTIFY_SOCKET": "/run/leasehold/notify"})
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as told:
        told.bind(os.path.join(node.folder, "notify"))
        told.settimeout(PATIENCE_S)
        with Inside(node.namespace), socket.create_server((node.address, 6767)):
            node.start()
            assert node.process.wait(PATIENCE_S) == 70
            node.start()
            for _ in range(3):
                assert told.recv(256) == b"STATUS=This node cannot serve: its start has failed"
                assert told.recv(256) == b"STATUS="
            links = re.findall(r"event=setup code=(\S+)", node.log_text()[before:])
            assert len(links) >= 3 and len(set(links)) == 1
            assert wait_for(shows_cause)
            seen = n_tries()
            assert wait_for(lambda: n_tries() > seen, 12)
        while (said := told.recv(256)) != b"READY=1":
            assert b"READY" not in said
    assert wait_for(site.is_whole, 2 * PATIENCE_S), node.log_text()[-3000:]


def test_a_node_that_waits_at_the_page_reports_its_failure_again(sites):
    """A `systemctl start` that comes meanwhile waits for that. After a stop, the next start is a first one."""
    site = sites(1)
    node = site.nodes[1]
    node.kill()
    with Inside(node.namespace), socket.create_server((node.address, 6767)):
        assert site.supervise(node) == "page"
        assert node.process.wait(90) == 70
        assert site.supervise(node) == "page"
        node.stop()
        node.start()
        assert node.process.wait(PATIENCE_S) == 70
    assert site.supervise(node) == "serves"


def test_a_second_server_that_fails_leaves_the_files_of_the_running_one_alone(sites):
    """With a sound node.yaml, it would only wait for the database."""
    site = sites(1)
    node = site.nodes[1]
    key, file = data(node) / "config/web.key", data(node) / "config/node.yaml"
    kept, sound = key.rename(key.with_name("kept")), file.read_text()  # a page would make a new key
    file.write_text(sound + "no-such-setting: 1\n")
    second = node.spawn("serve", output=subprocess.PIPE)
    try:
        said = second.communicate(timeout=PATIENCE_S)[0].decode()
        assert second.returncode == 1 and "no-such-setting" in said and "cannot-serve" not in said and not key.exists(), said
    finally:
        second.kill()
        file.write_text(sound)
        kept.rename(key)
    site.serve_new_client()


def leave_free(node, megabytes):
    with open(data(node) / "filler", "wb") as f:
        os.posix_fallocate(f.fileno(), 0, shutil.disk_usage(data(node)).free - int(megabytes * 2**20))


@pytest.mark.parametrize("lost, is_short", [("segment", False), ("segment", True), ("end", False), ("end", True)])
def test_an_outgrown_database_stays_if_the_log_lacks_entries(sites, tmp_path, lost, is_short):
    site = sites(1)
    node = site.nodes[1]
    for n_clients in (5, 1):  # a start closes a segment
        node.kill(at_once=True)
        assert site.supervise(node) == "serves"
        for _ in range(n_clients):
            site.serve_new_client()
    assert wait_for(lambda: site.has_leases(node))
    node.kill()
    log = data(node) / "raft"
    shutil.copytree(log, tmp_path / "raft")
    for path in [max(files(node)["raft/0*"], key=str)] if lost == "segment" else files(node)["raft/open-*"]:
        path.unlink()
    (data(node) / "leases.db.set-aside").write_text("outgrown")
    if is_short:
        leave_free(node, 10)
    before = len(node.log_text())
    with open(node.database, "rb") as database:
        outcome = site.supervise(node)
        is_kept = os.fstat(database.fileno()).st_nlink > 0
    node.kill(at_once=True)
    is_in_place = site.has_leases(node)  # for the page's way with its own database
    (data(node) / "filler").unlink(missing_ok=True)
    shutil.rmtree(log)
    shutil.copytree(tmp_path / "raft", log)
    (data(node) / "leases.db.set-aside").write_text("outgrown")
    assert site.supervise(node) == "serves" and not (data(node) / "leases.db.outgrown").exists()
    assert outcome == "page" and "event=log-lost" in node.log_text()[before:] and is_kept and is_in_place


def test_the_database_is_compacted_only_once_the_log_has_proved_sound(sites):
    site = sites(1)
    node = site.nodes[1]

    def n_rewrites():
        with contextlib.closing(sqlite3.connect(f"file:{node.database}?mode=ro", uri=True)) as database:
            return database.execute("pragma schema_version").fetchone()[0]  # VACUUM raises it
    node.kill()
    for leftover in [*data(node).glob("replaced-*/leases.db*"), *data(node).glob("leases.db.damaged-*")]:
        leftover.unlink()  # of earlier tests; they would give way first, and might be enough
    snapshot, before = max(files(node)["raft/snapshot-*"]), n_rewrites()
    sound = snapshot.read_bytes()
    harm(snapshot, "flip", random.Random(1))
    assert site.supervise(node) == "page"  # this empties the WAL, so that the next two starts have the same room
    node.kill()
    leave_free(node, 11.5)  # less than the reserve, but more together with the database
    outcome = site.supervise(node)
    node.kill(at_once=True)
    with_damage = n_rewrites()
    snapshot.write_bytes(sound)
    leave_free(node, 11.5)
    node.start()
    assert wait_for(node.status, 2 * PATIENCE_S)
    (data(node) / "filler").unlink()
    assert site.supervise(node) == "serves"
    assert outcome == "page" and with_damage == before < n_rewrites(), node.log_text()[-3000:]


def test_a_set_aside_database_stays_until_the_log_has_proved_sound(sites):
    site = sites(1)
    node = site.nodes[1]
    node.kill()
    snapshot, aside = max(files(node)["raft/snapshot-*"]), data(node) / "leases.db.damaged-1"
    sound = snapshot.read_bytes()
    harm(snapshot, "flip", random.Random(1))
    with open(aside, "wb") as f:
        os.posix_fallocate(f.fileno(), 0, shutil.disk_usage(data(node)).free - (10 << 20))
    assert site.supervise(node) == "page" and aside.exists()
    node.kill(at_once=True)
    snapshot.write_bytes(sound)
    assert site.supervise(node) == "serves" and not aside.exists()


def test_a_node_serves_while_its_dashboard_cannot_start_and_its_partner_says_so(sites):
    site = sites(2)
    node, partner = site.nodes.values()

    def told(status):
        return [alert["text"] for alert in status["alerts"] if alert["kind"] == "part-unstarted"]
    node.kill()
    with Inside(node.namespace), socket.create_server((node.address, 8443)):
        assert site.supervise(node) == "serves"
        assert partner.wait_until(told) == ["node 1 runs without HTTPS: Address already in use"]
    assert wait_for(lambda: Visitor(site.desk, node.address).ask("GET", "/")[0] == 200)
    partner.wait_until(lambda status: not told(status), 2 * PATIENCE_S)


def contents(folder):
    """Without the index of the WAL, which any reader rewrites."""
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*")
            if path.is_file() and path.name != "leases.db-shm"}


def test_a_member_without_its_key_cannot_oust_its_partner_and_joins_without_losing_a_file():
    with Site(LEASEHOLD, nodes=2) as site:
        site.begin()
        partner, node = site.nodes.values()
        token = run(LEASEHOLD, "token", "add", "old", "--role", "admin", "--tokens", node.tokens_file).strip()
        node.kill()
        (data(node) / "config/node.key").unlink()
        (data(node) / "places").unlink(missing_ok=True)  # it lacks a peer behind NAT
        assert site.supervise(node) == "page"
        assert "0.0.0.0:8443" not in site.run_in(node.namespace, "ss", "-ltn")
        visitor = Visitor(site.desk, node.address)
        assert visitor.ask("POST", "/v1/setup/host", {}, Authorization=f"Bearer {token}")[0] == 401

        owner, before = site.enter(node), contents(data(node))
        assert "node 1 still runs" in owner.refusal("resume", force=True)
        assert "node 1 still runs" in owner.refusal("restore", **owner.account(force=True))
        assert "no join token" in owner.refusal("join", token="wrong")
        assert contents(data(node)) == before

        partner.wait_until(lambda status: not status["majority"] and not status["members"][1]["fresh"])
        token = json.loads(partner.ctl("node", "invite", "--replace", "2", "--yes", "--json"))["token"]
        assert "another program listens" in owner.refusal("join", token=token, address=f"{node.address}:8443")  # once admitted
        assert contents(data(node)).keys() - before.keys() == {"config/next.key"}
        owner.step("join", token=token)
        assert wait_for(lambda: node.is_ready() and site.has_leases(node), 3 * PATIENCE_S), node.log_text()[-3000:]
        [kept] = data(node).glob("replaced-*")
        assert contents(kept) == {name: content for name, content in before.items() if not name.startswith("config/web")}


def test_the_last_of_a_pair_keeps_its_loans_without_its_key_and_its_backups_as_node_1():
    with Site(LEASEHOLD, nodes=2) as site:
        site.begin()
        partner, node = site.nodes.values()
        make_daily_backup(node)
        assert wait_for(site.is_whole, 2 * PATIENCE_S)
        partner.kill()
        node.wait_until(lambda status: not status["majority"])
        site.serve_new_client()

        def lose(name):
            node.kill()
            (data(node) / name).unlink()
            before = len(node.log_text())
            node.start()
            assert wait_for(lambda: "event=setup " in node.log_text()[before:])
            return site.enter(node)
        lose("config/node.key").step("resume", force=True)
        assert wait_for(lambda: node.is_ready() and site.has_leases(node), 2 * PATIENCE_S)

        owner = lose("identity")
        daily = owner.step("host")["trouble"]["backups"][0]["name"]
        owner.step("restore", **owner.account(force=True, daily=daily))
        assert (data(node) / "backups" / daily.replace("-node2-", "-node1-")).exists()


def test_the_last_of_a_pair_outlives_a_full_disk_and_names_a_damaged_log():
    with Site(LEASEHOLD, nodes=2) as site:
        site.mount_disks()
        site.begin()
        partner, node = site.nodes.values()
        partner.kill()
        node.wait_until(lambda status: not status["majority"])
        with bad_disk(node, "full"), nothing_deleted(node):
            site.serve_new_client()
            node.kill(at_once=True)
            site.names_disk(node, "full")
        node.wait_until(lambda status: status.get("outage", {}).get("serves"), 2 * PATIENCE_S)
        site.serve_known_client()
        site.serve_new_client()

        node.kill()
        harm(files(node)["raft/0*"][0], "flip", random.Random(1))
        node.start()
        node.process.wait(PATIENCE_S)
        node.start()
        node.wait_until(lambda status: [a["kind"] for a in status["alerts"] if a["follows"] is None] == ["log-lost"],
                        2 * PATIENCE_S)
        assert "loans-lost" not in node.log_text()
        assert wait_for(lambda: "quorum" in node.ctl("recover", "--yes", check=False) and node.is_ready(), 2 * PATIENCE_S, 1)
        site.serve_known_client()


def test_a_single_node_whose_disk_is_not_mounted_doubts_the_copy_in_its_home(sites):
    site = sites(1)
    node = site.nodes[1]
    node.kill()
    file, before = data(node) / "config/node.yaml", len(node.log_text())
    moved = re.sub(r"(?m)^data: .*", "data: /run/leasehold/unmounted", file.read_text())
    file.write_text(re.sub(r"(?m)^api:.*\n( .*\n)*", "", moved))
    node.start()
    assert node.process.wait(PATIENCE_S) == 1, "without HTTPS there is no page"
    assert "mount its disk" in node.log_text()[before:]

    file.write_text(moved)
    assert site.supervise(node) == "page"
    owner = site.enter(node)
    assert "expected an address" in owner.refusal("resume", address="?", force=True) and file.read_text() == moved
    owner.step("resume", address=node.address, force=True)
    assert site.supervise(node) == "serves"
    assert "event=cluster-recovered" in node.log_text()[before:]


def test_a_way_out_that_is_cut_off_leaves_the_node_as_it_was(sites):
    site = sites(1)
    node = site.nodes[1]
    node.kill()
    (data(node) / "config/former/config").mkdir(parents=True)
    for name in ("config/node.yaml", "config/node.key", "raft"):
        (data(node) / name).rename(data(node) / "config/former" / name)
    assert site.supervise(node) == "serves"


def test_a_removed_container_shows_the_page_and_can_join_again():
    with Site(LEASEHOLD, nodes=2) as site:
        site.begin()
        first, node = site.nodes.values()
        node.stop()
        node.program = "unshare"  # as the first process of a container
        with open(node.log, "ab") as log:
            node.process = node.spawn("--pid", "--fork", "--mount-proc", "--kill-child", LEASEHOLD, "serve", output=log)
        assert wait_for(site.is_whole, 2 * PATIENCE_S)
        first.ctl("node", "remove", "2")
        owner = site.enter(node)
        assert owner.step("host")["trouble"]["kind"] == "removed"
        assert "no damage" in owner.refusal("resume", force=True)
        owner.step("join", token=json.loads(first.ctl("node", "invite", "--json"))["token"])
        node.wait_until(lambda status: status["node"] == 3 and status["majority"], 2 * PATIENCE_S)
