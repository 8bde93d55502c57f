"""A change of many rows is one row of Activity, whose Undo the cluster keeps."""
import json

import pytest
from browser import Browser
from chance import chance
from commands import ctl, do
from conftest import ask_for_text, offline_ca_lab, serving
from https import JSON, add_tokens
from lab import wait_for
from openapi import check
from versions import OLDER

SETTINGS = """\
networks:
  - {name: lan, subnets: [{subnet: 192.168.77.0/24}]}
  - {name: far, subnets: [{subnet: 10.9.0.0/16}]}
"""
lab = serving(SETTINGS)


def send(node, method, path, body=None, status=200):
    got, headers, text = ask_for_text(node, method, f"/v1/{path}", body and json.dumps(body).encode(), JSON)
    assert got == status, text
    check(method, f"/v1/{path}", got, headers, text)
    return json.loads(text)


def address(block, n):
    return f"10.9.{block + n // 250}.{1 + n % 250}"


def reserve(node, block, n, tag, more=lambda _: {}):
    hosts = [{"address": address(block, i), "hw-address": f"02:00:00:{block:02x}:{i >> 8:02x}:{i & 255:02x}", "tags": [tag],
              "comment": f"Стол {i}", **more(i)} for i in range(n)]
    for first in range(0, n, 1000):
        send(node, "POST", "reservations:import", {"reservations": hosts[first:first + 1000]})


def rows_of(node):
    return node.sql("select id, reservation from kept_reservation order by id")


def newest(node, n=1):
    return send(node, "GET", f"activity?by=people&limit={n}")["activity"]


@pytest.fixture(scope="module")
def page(lab):
    add_tokens(lab.nodes[3])
    with Browser(lab.nodes[3].namespace, lab.folder) as browser:
        yield browser


def test_a_removal_in_parts_is_undone_in_another_node_s_activity_after_a_restart_of_all(lab, page):
    reserve(lab.nodes[1], 1, 2100, "old")
    before = rows_of(lab.nodes[1])
    assert "that takes 17 steps" in do(lab.nodes[1], "reservation", "remove", "--where", "tag=old", "--dry-run")
    do(lab.nodes[1], "reservation", "remove", "--where", "tag=old", "--yes")
    for node in lab.nodes.values():
        node.stop()
    for node in lab.nodes.values():
        node.start()
    lab.wait_until_serving()
    lab.settle()
    assert [e["text"] for e in newest(lab.nodes[2], 2)] == ["root removed 2100 reservations.", "root imported 100 reservations."]

    page.enter(lab.nodes[3], "operate", "activity")
    page.click("root removed 2100 reservations.")
    page.sees("root removed the reservation of 10.9.1.1 for Стол 0", "Show more")
    page.looks_right("undo-change")
    page.go("activity")
    page.click("Undo")
    page.sees("Undone.")
    page.click("1 new")
    page.sees("token operate made 2100 reservations.")
    page.looks_right("undo-activity")
    assert wait_for(lambda: all(rows_of(node) == before for node in lab.nodes.values()))
    undo, removal = newest(lab.nodes[1], 2)
    assert removal["undone"] and "undo_role" not in removal and undo["undo_role"] == "operate"

    [(last_event,)] = lab.nodes[2].sql("select max(sequence) from events where kind = 'reserved'")
    do(lab.nodes[2], "undo", str(last_event))
    assert rows_of(lab.nodes[2]) == [] and [e["undone"] for e in newest(lab.nodes[2], 3)] == [False, True, False]


def test_a_removal_shows_the_queues_of_all_its_parts(lab):
    node, queued = lab.nodes[2], (0, 500, 1000)
    reserve(node, 20, 1001, "slow", lambda i: {"tags": ["slow", "rate-limit.5m-20m"]} if i in queued else {})
    before = rows_of(node)
    code, _, said = ctl(node, "reservation", "remove", "--where", "tag=slow", "--yes")
    assert code == 1 and [said.count(f'name="lease-{address(20, i)}"') for i in queued] == [1, 1, 1] and rows_of(node) == before
    assert send(node, "POST", "reservations:remove?tag=slow&force=yes")["parts"] == 1


def test_what_fits_into_no_log_entry_comes_back_in_parts_which_pass_over_what_is_back(lab):
    node = lab.nodes[1]
    for block in 30, 40:
        reserve(node, block, 600, "long",
                lambda _: {"options": {f"option-{224 + k}": "0x" + chance.randbytes(250).hex() for k in range(4)}})
    before, [first] = rows_of(node), send(node, "GET", f"reservations?address={address(30, 0)}")["reservations"]
    words = send(node, "GET", f"reservations/{first['id']}")["reservation"]
    done = send(node, "POST", "reservations:remove?tag=long")
    send(node, "PUT", f"reservations/{first['id']}", {**words, "comment": "another"})
    send(lab.nodes[2], "POST", "undo", done, 412)
    assert len(rows_of(node)) == len(before) - 1199
    send(node, "PUT", f"reservations/{first['id']}", words)
    send(lab.nodes[2], "POST", "undo", done)
    assert wait_for(lambda: rows_of(node) == before) and newest(node)[0]["text"] == "root made 1199 reservations."


def test_more_blocks_than_one_change_takes_are_removed_only_in_parts(lab):
    node, blocks = lab.nodes[3], "select value, comment from blocks order by value"
    steps = [{"block": "address", "value": address(50, i), "before": {"comment": f"port {i}"}} for i in range(1100)]
    send(node, "POST", "undo", {"undo": steps})  # as 0.10.0 has answered to their removal
    before = node.sql(blocks)
    assert len(before) == 1100 and "in-parts=yes" in send(node, "POST", "blocks:remove?network=far", status=400)["detail"]
    done = send(node, "POST", "blocks:remove?network=far&in-parts=yes")
    assert (done["parts"], done["changed"], node.sql(blocks)) == (9, 1100, [])
    assert newest(node)[0]["text"] == "root lifted 1100 blocks."
    do(lab.nodes[1], "undo", str(done["undo"][0]["change"]))
    assert wait_for(lambda: node.sql(blocks) == before)


def test_until_the_upgrade_is_finished_the_response_has_the_former_values():
    with offline_ca_lab(1) as old:
        node = old.nodes[1]
        node.program, node.environment["OLDER_LEVEL"] = OLDER, "11"
        old.start(SETTINGS)
        reserve(node, 1, 1001, "old")
        for i in range(2):
            send(node, "PUT", f"blocks/address/{address(50, i)}")
        before = rows_of(node), node.sql("select value from blocks order by value")
        steps = [step for what in ("reservations", "blocks")
                 for step in send(node, "POST", f"{what}:remove?network=far&in-parts=yes")["undo"]]
        assert len(steps) == 1003 and rows_of(node) == [] and "change" not in newest(node)[0]
        send(node, "POST", "undo", {"undo": steps})
        assert (rows_of(node), node.sql("select value from blocks order by value")) == before
