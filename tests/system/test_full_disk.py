"""A cluster finds its way back from a disk that has filled up."""
import contextlib
import glob
import os
import shutil
import sqlite3

import pytest

import faults
from audit import let_lead
from churn import (MB, SETTINGS, Visitors, alerts_of, assert_ready, data_of, free_bytes, history_of, pass_the_log, pauses,
                   same_history, settle)
from conftest import LEASEHOLD, apply_settings, equal_rows, no_crash, offline_ca_lab
from lab import PATIENCE_S, run, wait_for
from usual import UsualLab


def take(node, n_bytes):
    """Another program takes space on the disk. Returns its file."""
    path = os.path.join(data_of(node), "filler")
    with open(path, "ab") as f:
        os.posix_fallocate(f.fileno(), f.tell(), n_bytes)
    return path


def leave_free(node, n_bytes):
    return take(node, free_bytes(node) - n_bytes)


def move_to_small_disk(lab, node, n_free):
    """The stopped node gets a file system that has @n_free bytes beside its data."""
    copy, n_used = os.path.join(lab.folder, "moved"), shutil.disk_usage(data_of(node)).used
    run("cp", "-aT", data_of(node), copy)
    lab.mount_small(data_of(node), (n_used + n_free) // MB)
    run("cp", "-aT", "--sparse=never", copy, data_of(node))
    shutil.rmtree(copy)


def crowd_until_it_pauses(node):
    """The log of another program grows. Returns its file."""
    path = leave_free(node, 40 * MB)

    def grows():
        if free_bytes(node) > 5 * MB:
            take(node, MB)
        return "disk-nearly-full" in alerts_of(node)
    assert wait_for(grows, 6 * PATIENCE_S, 0.2), node.log_text()[-3000:]
    return path


def deletions(node):
    """What the events say was deleted, in rows of the lease history."""
    return sum(int(dict(field.split("=") for field in fields.split())["history"])
               for fields, in node.sql("select fields from events where kind = 'history-deleted'"))


def as_of_0_4_0(node):
    """The database of a stopped node becomes one that cannot shrink, with an empty WAL."""
    database = sqlite3.connect(node.database)
    database.executescript("PRAGMA auto_vacuum = NONE; VACUUM;")
    database.close()


@contextlib.contextmanager
def lab_on_200_mb():
    with offline_ca_lab() as made:
        for node in made.nodes.values():
            made.mount_ext4(data_of(node), 200)
        yield made


@pytest.fixture(scope="module")
def filled():
    """Three stopped nodes with about 30 MB of history and events, and how many visitors they have had."""
    with lab_on_200_mb() as made:
        made.start(SETTINGS)
        visitors = Visitors(made, 240)
        visitors.until(lambda: os.path.getsize(made.nodes[3].database) > 26 * MB)
        settle(made, visitors)
        assert same_history(made)
        no_crash(made)
        for node in made.nodes.values():
            node.stop()
        yield made, visitors.n


@pytest.fixture
def roomy(filled):
    """A running copy of these nodes, and its visitors."""
    original, n_visitors = filled
    with lab_on_200_mb() as made:
        run("cp", "-aT", original.pki, made.pki)
        for number, node in made.nodes.items():
            run("cp", "-aT", "--sparse=never", data_of(original.nodes[number]), data_of(node))
        made.start(SETTINGS)
        visitors = Visitors(made, 240)
        visitors.n = n_visitors
        settle(made, visitors)
        assert same_history(made) and history_of(made.nodes[3])[0] == 1
        yield made, visitors
        no_crash(made)


def test_a_node_installs_a_snapshot_that_is_larger_than_its_free_space(roomy):
    lab, visitors = roomy
    away = lab.nodes[3]
    apply_settings(lab, "history: {keep: 14000}\nevents: {keep: 28000}\n" + SETTINGS)
    away.stop()
    pass_the_log(lab, visitors)
    largest = max(os.path.getsize(node.database) for node in lab.nodes.values())
    growth = largest - os.path.getsize(away.database)  # depends on how far the visitors outrun the pruning
    leave_free(away, 21 * MB + growth)
    assert free_bytes(away) < largest
    away.start()
    assert_ready(away)
    assert equal_rows(lab) and same_history(lab)
    assert "snapshot-too-large" not in away.log_text()


def test_a_node_waits_for_a_smaller_snapshot_if_the_database_has_outgrown_its_disk(roomy):
    lab, visitors = roomy
    away = lab.nodes[3]
    away.stop()
    move_to_small_disk(lab, away, 18 * MB)
    visitors.until(lambda: os.path.getsize(lab.nodes[1].database) > 75 * MB)
    settle(lab, visitors)
    away.start()
    assert_ready(away, seconds=60 + 3 * PATIENCE_S)  # the leader sends the next snapshot after a minute
    assert "history-dropped" not in away.log_text()
    assert equal_rows(lab) and same_history(lab)


def test_a_cluster_that_an_older_version_has_filled_serves_again(roomy):
    lab, visitors = roomy
    for node in lab.nodes.values():
        node.stop()
    for node in lab.nodes.values():
        as_of_0_4_0(node)
        leave_free(node, 12 * MB if node.number == 1 else 0)  # just below the reserve, and full
    alone = lab.nodes[1]
    alone.start()
    assert wait_for(lambda: "no-majority" in alerts_of(alone)), alone.log_text()[-3000:]
    assert "disk-nearly-full" not in alerts_of(alone), "it needs no quorum to make room"
    for node in (lab.nodes[2], lab.nodes[3]):
        node.start()
    assert_ready(*lab.nodes.values())
    pass_the_log(lab, visitors)
    assert equal_rows(lab)


def test_nodes_that_have_quorum_delete_nothing_when_another_program_fills_one_disk(roomy):
    lab, visitors = roomy
    first, _, crowded = lab.nodes.values()
    path = crowd_until_it_pauses(crowded)
    assert wait_for(lambda: "other files" in alerts_of(first).get("disk-limit-reached", {}).get("text", ""))
    assert visitors.visit()
    os.remove(path)
    assert_ready(crowded)
    assert same_history(lab) and history_of(first)[0] == 1 and "history-deleted" not in alerts_of(first)


def test_a_pair_that_serves_alone_waits_for_a_day_and_then_tells_what_it_has_deleted():
    with UsualLab(LEASEHOLD, nodes=2) as lab:
        first, crowded = lab.nodes.values()
        lab.mount_ext4(data_of(crowded), 200)
        for node in lab.nodes.values():
            faults.make_skipping(lab, node)
        lab.start(SETTINGS)
        visitors = Visitors(lab, 240)
        visitors.until(lambda: history_of(first)[2] > 6000)
        crowd_until_it_pauses(crowded)
        assert visitors.visit() and first.status()["majority"] and history_of(first)[0] == 1
        faults.skip_to(lab, 24 * 3600, settles=False)
        assert wait_for(lambda: 0 < deletions(first) == history_of(first)[1] - history_of(first)[2], 3 * PATIENCE_S)
        assert all(wait_for(lambda n=node: "history-deleted" in alerts_of(n)) for node in lab.nodes.values())
        no_crash(lab)


def test_a_running_node_makes_room_when_another_program_takes_its_reserve(roomy):
    """Node 3 has an older file, which it can shrink only at a start."""
    lab, visitors = roomy
    lab.nodes[3].stop()
    as_of_0_4_0(lab.nodes[3])
    lab.nodes[3].start()
    assert_ready(lab.nodes[3])
    for node in lab.nodes.values():
        leave_free(node, 8 * MB)
    older = lab.nodes[3]
    starts = older.log_text().count("event=link-up")

    def has_restarted():  # what it frees of its logs may just suffice, so that is taken too
        free, log = free_bytes(older), older.log_text()
        if log.count("event=link-up") > starts:
            return True
        if free > 6 * MB and log.rfind("disk-space-back") >= log.rfind("disk-nearly-full"):
            take(older, MB)
    assert wait_for(has_restarted, 6 * PATIENCE_S), older.log_text()[-3000:]
    for node in lab.nodes.values():
        assert wait_for(lambda n=node: free_bytes(n) > 16 * MB, 3 * PATIENCE_S), node.log_text()[-3000:]
    assert_ready(*lab.nodes.values())
    assert visitors.visit()


def test_the_last_node_goes_on_renewing_and_makes_room_only_when_it_is_restarted(roomy):
    lab, _ = roomy
    last, *others = lab.nodes.values()
    for node in others:
        node.stop()
    assert wait_for(lambda: "no-majority" in alerts_of(last))

    def fills_up():  # also what the node frees of its WAL
        if free_bytes(last) > 11 * MB:
            leave_free(last, 10 * MB)
        return "event=compacting" in last.log_text()
    assert not wait_for(fills_up, 15)
    assert last.status()["outage"]["renews"] and "disk-nearly-full" in alerts_of(last)
    last.stop()
    last.start()
    assert wait_for(lambda: "no-majority" in alerts_of(last)) and "disk-nearly-full" not in alerts_of(last)
    for node in others:
        node.start()
    assert_ready(*lab.nodes.values())


def test_a_leader_that_has_dropped_history_prunes_for_a_member_that_still_has_it(roomy):
    lab, _ = roomy
    leader, member = lab.nodes[1], lab.nodes[2]

    def sizes(node):
        status = node.status()
        return status["database_used_bytes"], status["members"][node.number - 1]["database_limit_bytes"]
    leader.stop()
    with contextlib.closing(sqlite3.connect(leader.database)) as database:  # as after `history-dropped`
        database.executescript("DELETE FROM binding WHERE id BETWEEN 1 AND (SELECT max(id) - 2001 FROM binding)")
    leader.start()
    assert_ready(leader)
    let_lead(lab, leader)
    wanted = (sizes(leader)[0] + sizes(member)[0]) // 2
    for node in member, lab.nodes[3]:  # so that there is no quorum without them
        while (limit := sizes(node)[1]) > wanted + MB:  # each byte lowers the limit by less than one
            leave_free(node, free_bytes(node) - (limit - wanted))
            assert wait_for(lambda n=node, before=limit: sizes(n)[1] < before - MB // 4)
    assert same_history(lab) and history_of(member)[2] > 1000 and pauses(lab) == 0


def test_a_damaged_database_gives_way_to_its_replacement(roomy):
    lab, _ = roomy
    node = lab.nodes[3]
    node.stop()
    with open(node.database + ".set-aside", "w") as f:
        f.write("by the test")
    leave_free(node, 26 * MB)
    node.start()
    assert_ready(node)
    assert not glob.glob(node.database + ".damaged-*") and "history-dropped" not in node.log_text()
    assert equal_rows(lab) and same_history(lab)
