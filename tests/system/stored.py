"""The folders of a cluster as a release has left them, brought back into a lab at the moment when it did.

The wall clocks of the nodes go on from there: leases have not ended meanwhile, nor have certificates expired. Nothing
of that is said by today's date, in ten years either. The lab has the networks and names that the folders tell of.
"""
import ctypes
import glob
import os
import sqlite3
import time
from contextlib import closing

import faults
from api_socket import in_rfc_3339
from conftest import ROOT
from lab import run

RELEASES = os.path.join(ROOT, "tests/released")
# The hosts of the stored pair, by their MAC addresses. The last one came while the first node was off.
RESERVED, KNOWN, LENT = (bytes([2, 0, 0, 0, 7, number]) for number in (1, 2, 3))
PASSWORD = "correct horse battery"
PLACE = "@LAB@"  # in node.yaml, for the folder of the lab
# What is of a moment, or of a program, and not of what was stored.
PASSING = {"cluster": {"applied_index", "term", "cluster_time", "cluster_time_ms", "digest"}, "nodes": {"feature_level"},
           "pools": {"size", "free", "used_percent"}}  # 0.1.0 counted a router's address in a pool as one to give away
RAW_VIEWS = ("history_rows", "lease", "lease6", "lease_history", "lease_rows")  # they pass on the columns of `binding`
# 0.5.0 counted holds without a lease as used. Its views of the pools have no column `closed`.
POOL_VIEWS = ("pools", "pool_use", "pools6", "pool6_use")
CORRECTED = ("used", "used_reserved", "reserved", "free", "used_percent")
OF_SPARES = ("spare", "closed", "free", "used_percent")  # a spare address of a stopped node is closed, and not free


def releases():
    return sorted(entry.name for entry in os.scandir(RELEASES) if entry.is_dir())


def pairs():
    return sorted(glob.glob(f"{RELEASES}/*/pair.tar.xz"))


def _rewrite(lab, before, after):
    for path in glob.glob(f"{lab.folder}/node*/node.yaml"):  # that of the set-up is in `data`, and names no folder of the lab
        with open(path) as f:
            text = f.read()
        with open(path, "w") as f:
            f.write(text.replace(before, after))


def store(lab, archive):
    """Of a lab whose nodes have ended. What their logs have reserved and not written yet takes no space."""
    for segment in glob.glob(f"{lab.folder}/node*/data/raft/open-*"):
        run("cp", "--sparse=always", segment, f"{segment}.short")
        os.replace(f"{segment}.short", segment)
    _rewrite(lab, lab.folder, PLACE)
    kept = "pki", "node*/node.yaml", "node*/data"
    names = [name for pattern in kept for name in sorted(glob.glob(pattern, root_dir=lab.folder))]
    run("tar", "-C", lab.folder, "--sparse", "--owner=0", "--group=0", "-cJf", archive, *names)
    _rewrite(lab, PLACE, lab.folder)


def bring_back(lab, archive):
    run("tar", "-C", lab.folder, "-xJf", archive)
    _rewrite(lab, PLACE, lab.folder)
    lab.stored_at_ms = max(node.sql("select cluster_time_ms from meta")[0][0] for node in lab.nodes.values())
    then = max(node.sql("select cluster_time_ms from cluster")[0][0] for node in lab.nodes.values())
    for node in lab.nodes.values():
        faults.make_skewable(lab, node)
        faults.set_skew(node, then - int(time.time() * 1000))


def views(node):
    """Every view of the node's database but the raw ones: its columns, and its rows with times as 0.9.0 wrote them."""
    found = {}
    for (view,) in node.sql(f"select name from sqlite_master where type = 'view' and name not in {RAW_VIEWS} order by name"):
        columns = [name for (name,) in node.sql(f"select name from pragma_table_info('{view}')")]
        found[view] = columns, in_rfc_3339(node.sql(f"select {', '.join(columns)} from {view}"))
    return found


def lost(before, node, but=(), changing=()):
    """The rows of @before, of views(), that the node does not show any more. @but names views, and @changing columns.

    Each start loses some cluster time, and then the views show all future times later. That is undone in a copy.
    Spare addresses do not count, because each start of a node takes new ones.
    """
    names, rows = before.get("spare_addresses", ((), ()))
    numbers = {row[names.index("address_n")] for row in rows}
    _, held = before.get("held_address", ((), ()))
    spares = {"spare_addresses": rows, "held_address": [row for row in held if row[0] in numbers]}
    uri = f"file:{node.database}?mode=ro"
    with closing(sqlite3.connect(uri, uri=True)) as file, closing(sqlite3.connect(":memory:")) as copy:
        file.backup(copy)
        copy.execute("delete from wall where since_ms > ?", (node.lab.stored_at_ms,))
        for view, (columns, rows) in before.items():
            ignored = (*PASSING.get(view, ()), *changing)
            if numbers and view in POOL_VIEWS:
                ignored += OF_SPARES if "closed" in columns else CORRECTED
            kept = [i for i, name in enumerate(columns) if name not in ignored]
            selected = ", ".join(columns[i] for i in kept)
            now = set(in_rfc_3339(copy.execute(f"select {selected} from {view}")))
            now.update(spares.get(view, ()))
            if numbers and view == "pool_use":  # `used_reserved` may be NULL for 0 until the pool has spare addresses again
                now.update(copy.execute(f"select {selected.replace('used_reserved', 'coalesce(used_reserved, 0)')} from {view}"))
            if numbers and view == "pool6_use":  # a pool that had only spare addresses has no row until it gets new ones
                now.update(copy.execute(f"select {selected} from (select *, 0 as used from pool6)"))
            if view not in but:
                yield from ((view, row) for row in rows if tuple(row[i] for i in kept) not in now)


def rows_of(image):
    """The uncompressed rows of a snapshot: a zstd frame between its header and its checksum."""
    frame, rows = image[image.index(b"\x28\xb5\x2f\xfd"):-8], ctypes.create_string_buffer(1 << 20)
    n = ctypes.CDLL("libzstd.so.1").ZSTD_decompress(rows, ctypes.c_size_t(len(rows)), frame, ctypes.c_size_t(len(frame)))
    assert n > 0
    return rows.raw[:n]
