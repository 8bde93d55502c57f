"""What a release has stored, later programs open whole, also node by node while the cluster serves.

The first nodes run the program of LEASEHOLD_OLDER: that of today, which then can apply what that release could and no
more, or the release's own.

Three nodes of the old version start on the recorded directories, and are upgraded one by one under load. The last node
rebuilds its database from the old log. The nodes' clocks continue from the time of the release, so leases and
certificates are valid. A pair from the set-up is upgraded likewise.
"""
import glob
import json
import os
import re
import shutil

import pytest

import stored
from conftest import LEASEHOLD, ask_for_text, equal_rows, no_crash, offline_ca_lab, usual_lab
from lab import PATIENCE_S, run, wait_for
from load import all_go_on, asking, check, load_on
from pair import cut_power, have_stock, is_recorded
from rawclient import DISCOVER, OFFER, RawClient
from sign_in import session, status_of
from versions import HIGHEST, OLDER, restart

WEEK = 7 * 86400
KNOWN = "02:00:00:00:01:00"  # a client that has a lease
HOLDS = "select address, held_until_ms from lease"
COUNTS = ("pools", "pool_use", "held_address")  # of leases, which new clients change


@pytest.fixture(scope="module", params=stored.releases())
def release(request):
    return os.path.join(stored.RELEASES, request.param)


@pytest.fixture(scope="module")
def lab(release):
    with offline_ca_lab() as lab:
        stored.bring_back(lab, os.path.join(release, "cluster.tar.xz"))
        lab.before = {node: stored.views(node) for node in lab.nodes.values()}
        for node in lab.nodes.values():
            node.program = OLDER
            node.environment["OLDER_LEVEL"] = str(max(level for (level,) in node.sql("select feature_level from nodes")
                                                      if level))
        yield lab
        no_crash(lab)


def longest_lease_of_a_phone(lab, hw_address):
    """Its class has `lease-time: 5000w`, in a network whose maximum is longer."""
    client = RawClient(lab, lab.add_client(f"phone{hw_address[-2:]}", hw_address))
    client.new_transaction()
    client.send(DISCOVER, [(60, b"yealink"), (51, (5100 * WEEK).to_bytes(4, "big"))])
    offer = client.receive(10, (OFFER,))
    client.close()
    return offer.lease


def test_each_node_opens_its_folder_with_every_row(lab):
    for node in lab.nodes.values():
        node.start()
    for node, before in lab.before.items():
        assert wait_for(lambda n=node: n.is_ready() and n.counts_all()), node.log_text()[-3000:]
        assert all(rows for _, rows in before.values()) and not list(stored.lost(before, node))
        assert not re.search("digest-differs|database-set-aside|diverged", node.log_text()), "the rows have their old digest"
    with open(os.path.join(lab.folder, "network.yaml"), "w") as f:
        f.write(node.sql("select source from settings where in_force")[0][0])
    run(LEASEHOLD, "settings", "check", f.name)
    assert list(stored.lost({"leases": (["address"], [("10.9.9.9",)])}, node)), "a row that is lost is found"


def test_one_node_after_the_other_gets_the_program_of_today_while_clients_are_served(lab):
    """The last one has lost its database, and makes it anew of the log that the release has written."""
    loads = load_on(lab, lab.add_client("load", "02:00:00:00:dd:30"))
    last = lab.nodes[3]
    for node in lab.nodes.values():
        node.stop()
        if node is last:
            for file in glob.glob(f"{node.database}*"):
                os.remove(file)
        restart(lab, node, LEASEHOLD)
    check(loads, lab, "upgraded")
    given = set().union(*(load.addresses for load in loads))  # perhaps one whose last client had released it
    for node, before in lab.before.items():
        assert not [row for _, row in stored.lost(before, node, but=COUNTS) if not given & set(row)]
    assert equal_rows(lab)
    last.ctl("node", "remove", "4")  # a wish, which the leader carries out
    last.wait_until(lambda status: [m["node"] for m in status["members"]] == [1, 2, 3])
    has_audit_log = bool(last.sql("select 1 from events where author is not null"))
    assert has_audit_log == (int(last.environment["OLDER_LEVEL"]) >= 5), "the audit log needs its feature level"
    in_force = "select version, source from settings where in_force"
    [(version, source)] = last.sql(in_force)
    version += int(last.environment["OLDER_LEVEL"]) < 12  # before 0.11.0, the same text had other defaults
    if last.environment["OLDER_LEVEL"] == "11":  # 0.10.0 guessed the code page, and one of its clients has a Cyrillic name
        source += "code-page: cp866\n"
    for _ in range(2):
        last.ctl("upgrade", "finish")
        assert wait_for(lambda: all(node.sql(in_force) == [(version, source)] for node in lab.nodes.values()))
    assert longest_lease_of_a_phone(lab, "02:00:00:00:dd:32") == 5000 * WEEK
    last.ctl("block", "remove", "--address", "192.168.77.199")
    last.ctl("block", "add", "--address", "192.168.77.197")
    activity = json.loads(ask_for_text(last, "GET", "/v1/activity?by=people")[2])["activity"]
    blocks = [(e["kind"], e["address"] or e["hw_address"]) for e in activity if "blocked" in e["kind"]]
    assert blocks[:2] == [("blocked", "192.168.77.197"), ("unblocked", "192.168.77.199")]
    assert ("blocked", "02:00:00:00:00:66") in blocks and blocks.count(blocks[0]) == 1, "older rows stay, and none is twice"
    last.ctl("verify", "--all-nodes")


def test_one_node_alone_takes_up_the_backup_of_all(release):
    with offline_ca_lab(nodes=1) as lab:
        stored.bring_back(lab, os.path.join(release, "cluster.tar.xz"))
        node = lab.nodes[1]
        before, held = stored.views(node), dict(node.sql(HOLDS))
        if "spare_addresses" in before:  # a restore frees them
            for (spare,) in node.sql("select address_n from spare_addresses"):
                held[spare] = 0
        address = node.sql(f"select address from leases where hw_address = '{KNOWN}'")[0][0]
        shutil.rmtree(os.path.join(node.folder, "data"))
        node.configure([1], "")
        run(LEASEHOLD, "snapshot", "restore", os.path.join(release, "backup"), "--config", os.path.join(node.folder, "node.yaml"))
        node.start()
        assert wait_for(node.is_ready), node.log_text()[-3000:]
        assert node.status()["feature_level"] >= 10, "a restore finishes the earlier upgrades"
        holds = ("held_until", "held_until_ms")  # a restore extends those that are shorter than a lease time
        assert not list(stored.lost(before, node, but=("cluster", "nodes", "tokens"), changing=holds))  # it is another one
        assert not node.sql("select 1 from tokens"), "a backup has no tokens"
        assert not {address: (held[address], now) for address, now in node.sql(HOLDS) if now < held[address]}
        client = RawClient(lab, lab.add_client("known", KNOWN), mac=bytes.fromhex(KNOWN.replace(":", "")))
        assert client.obtain().yiaddr == address
        client.close()
        no_crash(lab)


@pytest.mark.parametrize("archive", stored.pairs(), ids=lambda path: os.path.basename(os.path.dirname(path)))
def test_a_pair_from_the_set_up_keeps_what_one_node_gave_alone_and_serves_alone_again(archive):
    with usual_lab(2) as lab:
        first, second = lab.nodes.values()
        stored.bring_back(lab, archive)
        before = stored.views(second)
        first.program, first.environment["OLDER_LEVEL"] = OLDER, str(first.sql("select max(feature_level) from nodes")[0][0])
        for node in first, second:
            node.start()
        lab.wait_until_serving()
        lent = f"select address from active_leases where hw_address = '{stored.LENT.hex(':')}'"
        assert wait_for(lambda: first.sql(lent)), "only the second node's file of loans had it"
        of_people = {view: before[view] for view in ("leases", "reservations", "settings", "events")}
        assert not list(stored.lost(of_people, second, changing=("held_until", "held_until_ms")))
        had = dict(second.sql("select hw_address, address from active_leases"))
        assert had[stored.RESERVED.hex(":")] == "192.168.77.20" and len(had) == 3

        desk = lab.add_client("desk", "02:00:00:00:dd:33")
        with asking(lab, desk) as loads:
            restart(lab, first, LEASEHOLD)
            second.wait_until(lambda status: status.get("feature_level_possible") == HIGHEST)
            second.ctl("upgrade", "finish")
            assert all_go_on(loads)
        assert is_recorded(first, [load.client for load in loads]) and have_stock(lab, 5)
        assert status_of(first, session(first, name="owner", password=stored.PASSWORD)) == 200
        assert "desk" in first.ctl("notify", "list")

        cut_power(lab)
        second.start()
        for mac in stored.RESERVED, stored.KNOWN, stored.LENT:
            assert RawClient(lab, desk, mac=mac).obtain(6 * PATIENCE_S).yiaddr == had[mac.hex(":")]
        no_crash(lab, killed=(1,))
