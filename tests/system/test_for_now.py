"""`leasehold recover --for-now`: a node goes on alone, and the others take their old places by themselves when they return.

test_for_now_page.py has the button, and a return behind a blocked switch port.
"""
import contextlib
import json
import os
import re
import shutil
import subprocess
import time

import pytest

import faults
from alerts import raised
from api_socket import call, get
from conftest import equal_rows, no_crash, usual_lab
from for_now import WireWatch, assert_whole, go_on_alone, roles
from lab import LAN, PATIENCE_S, wait_for
from load import all_go_on, asking
from pair import have_stock, is_recorded, spares_of
from rawclient import RawClient
from receiver_servers import WEB, WebServer
from recovery import kept, recover
from usual import ANSWERS
from versions import HIGHEST, OLDER

SERVICE = f"{LAN}.50"
SETTINGS = f"""\
networks:
  - name: lan
    delay-threshold: [{{node: 1, value: none}}, {{node: 2, value: 10s}}]
    service-address: {SERVICE}
    subnets:
      - subnet: {LAN}.0/24
        pools: [{{range: {LAN}.100-{LAN}.129}}]
"""
STEP = "leasehold recover --for-now"


@contextlib.contextmanager
def cluster(nodes=2):
    with usual_lab(nodes) as lab:
        for node in lab.nodes.values():
            faults.make_skipping(lab, node)
        lab.start(SETTINGS)
        lab.desk = lab.add_client("desk", "02:00:00:00:aa:01")
        yield lab


def guest(lab, namespace=None):
    made = RawClient(lab, namespace or lab.desk)
    assert made.obtain(2 * PATIENCE_S)
    return made


def refusal(node, *words):
    done = subprocess.run([node.lab.leasehold, *words, "--socket", node.socket], capture_output=True, text=True)
    assert done.returncode != 0
    return " ".join(done.stderr.split())


def lose(survivor, *dead):
    survivor.lab.kill(*dead)
    survivor.wait_until(lambda status: status["outage"]["may_go_on"])


def has_service_address(lab, node):
    return f" {SERVICE}/" in lab.ip(node.namespace, "address", "show", "dev", "lan0")


def kill_at(node, words, start):
    """Cuts the power as soon as the log gets these words."""
    before = node.log_text().count(words)
    start()
    assert wait_for(lambda: node.log_text().count(words) > before, 2 * PATIENCE_S, 0.002), node.log_text()[-3000:]
    node.kill(at_once=True)


def test_the_step_is_offered_and_each_node_returns_to_its_place():
    with cluster() as lab, WireWatch(lab) as wire:
        main, backup = lab.nodes.values()
        with contextlib.closing(WebServer(backup.namespace, 8080)) as receiver:
            main.ctl("notify", "add", "phone", f"ntfy={WEB}/phone")
            settings, guests = main.ctl("settings", "show"), [guest(lab)]
            lose(backup, main)
            assert STEP in " ".join(backup.ctl("status", check=False).split())
            assert STEP in refusal(backup, "block", "add", "--hw-address", "02:00:00:00:00:66")
            assert "run `leasehold recover` and try again" in refusal(backup, "node", "remove", "1")
            assert wait_for(lambda: receiver.requests, 2 * PATIENCE_S)
            guests += [guest(lab) for _ in range(spares_of(backup))]
            assert wait_for(lambda: any(b"no free address" in r.body and STEP.encode() in r.body for r in receiver.requests),
                            3 * PATIENCE_S), receiver.requests
            assert "only cut off" in go_on_alone(backup)
            assert wait_for(lambda: re.search(b"Resolved: .* no free address", receiver.requests[-1].body), 3 * PATIENCE_S)
            assert not any(b"goes on alone" in r.body for r in receiver.requests), "he has confirmed that himself"
            backup.ctl("notify", "remove", "phone")

        assert wait_for(lambda: raised(backup) == [("node-silent", 1)]), raised(backup)
        said = backup.ctl("status", check=False)
        assert " is off" in said and "held after the recovery" in said and "that wait for" not in said, said
        assert "for-now=yes" in backup.ctl("events", "--type", "recovery-requested")
        assert wait_for(lambda: backup.sql("select fields from events where kind = 'peer-down'")[-1:] == [("peer=1 heard=no",)])
        told = [line["text"] for line in get(backup, "/v1/activity")["activity"] if "ode 1" in line["text"]]
        assert told[0].endswith("confirmed that node 1 is off.") and "Node 1 became unreachable." in told[1:], told
        main.start()
        assert_whole(lab)
        assert main.ctl("settings", "show") == settings and is_recorded(main, guests)
        assert wait_for(lambda: has_service_address(lab, main) and not has_service_address(lab, backup))
        assert len(wire.leases) == len(guests)

        for survivor, dead in (main, backup), (backup, main):
            wire.skip(2 * 3600)
            assert wait_for(lambda: not main.status()["holds"]["closed"]), main.ctl("status", check=False)
            assert_whole(lab)
            lose(survivor, dead)
            assert survivor.status()["outage"]["unlimited"]
            newcomer = guest(lab)
            go_on_alone(survivor)
            dead.start()
            assert_whole(lab)
            assert is_recorded(dead, [newcomer])
        assert not wire.twice
        no_crash(lab)


def test_power_cuts_during_the_step_and_during_the_return_need_no_second_step():
    with cluster() as lab:
        old, survivor = lab.nodes.values()
        known = guest(lab)
        lose(survivor, old)
        for words in "event=recovering", "event=files-kept":
            if not kept(survivor):
                assert wait_for(lambda: recover(survivor, "--dry-run")[0] == 0, 2 * PATIENCE_S, 0.5)
                kill_at(survivor, words, lambda: lab.spawn(survivor.namespace, lab.leasehold, "recover", "--for-now", "--yes",
                                                           "--socket", survivor.socket))
                survivor.start()
                survivor.wait_until(lambda status: status["majority"] or status["outage"]["may_go_on"])
        for words in "event=cluster-replaced", "event=peer-connected":
            kill_at(old, words, old.start)
        old.start()
        assert_whole(lab)
        assert is_recorded(old, [known]) and len(kept(old)) == len(kept(survivor)) == 1
        no_crash(lab)


def test_the_other_node_was_only_cut_off():
    """It rejoins by itself, and tells of the client that it has served. If it has gone on alone too, an operator must choose."""
    with cluster() as lab, WireWatch(lab) as wire:
        first, second = lab.nodes.values()
        lab.add_bridge("beyond")
        beyond = lab.add_client("beyond", "02:00:00:00:aa:02", "beyond")
        ports = first.ports["lan"], f"p{lab.n_ports}"

        def move(bridge):
            for port in ports:
                lab.ip(lab.switch, "link", "set", port, "master", bridge)
                lab.wait_for_carrier(port)
        move("beyond")
        go_on_alone(second)
        wire.skip(4000, settles=False)
        assert wait_for(lambda: not second.status()["holds"]["closed"]), "the old spare addresses are free now"
        guests = [guest(lab), guest(lab, beyond)]
        move("lan")
        assert wait_for(lambda: all(raised(node) == [("clients-may-collide", 1)] for node in (first, second)), 2 * PATIENCE_S)
        assert "has served 1 client after a recovery" in " ".join(second.ctl("status", check=False).split())
        assert wait_for(lambda: "clients=1 minutes=60" in second.ctl("events", "--type", "served-after-recovery"))
        first.stop()
        first.start()
        assert wait_for(lambda: raised(first) == [("clients-may-collide", 1)], 2 * PATIENCE_S), "it outlasts a restart"
        assert have_stock(lab, 1), "but not with the address that the far client has"
        assert all(one.rebind().yiaddr == one.address for one in guests) and is_recorded(first, guests)
        wire.skip(3600)
        assert_whole(lab)

        move("beyond")
        go_on_alone(second)
        time.sleep(3)  # the cluster that has run for over two seconds longer prevails
        go_on_alone(first)
        before = kept(first)
        move("lan")
        assert wait_for(lambda: raised(first) == [("node-stands-back", 1)] and ("node-stands-back", 1) in raised(second))
        assert guest(lab) and kept(first) == before and roles(second) == {2: "voter"}
        second.ctl("node", "rejoin", "1")
        assert_whole(lab)
        assert len(kept(first)) == 1 and kept(first) != before, "only the newest files stay"
        assert not wire.twice
        no_crash(lab)


def test_another_key_does_not_get_the_place_until_the_node_is_replaced():
    with cluster() as lab:
        old, survivor = lab.nodes.values()
        lose(survivor, old)
        go_on_alone(survivor)
        data = f"{old.folder}/data"
        shutil.move(data, f"{data}.old")
        os.mkdir(data)
        old.begin("setup", *ANSWERS)  # the same address, number and name of the cluster
        assert wait_for(lambda: any(member["refused"] for member in survivor.status()["members"]))
        assert roles(survivor) == {2: "voter"}
        old.finish()
        old.kill(at_once=True)

        shutil.rmtree(data)
        os.mkdir(data)
        old.begin("join", json.loads(survivor.ctl("node", "invite", "--json", "--replace", "1"))["token"])
        old.finish()
        assert wait_for(lambda: roles(survivor) == {2: "voter", 3: "voter"}) and len(survivor.status()["members"]) == 2
        old.kill()

        shutil.rmtree(data)
        shutil.move(f"{data}.old", data)
        old.start()
        assert wait_for(lambda: "was removed" in old.log_text(), 2 * PATIENCE_S), old.log_text()[-3000:]


def test_two_of_three_nodes_return_one_after_the_other():
    with cluster(3) as lab:
        first, survivor, third = lab.nodes.values()
        known = guest(lab)
        assert equal_rows(lab)
        lose(survivor, first, third)
        assert STEP in " ".join(survivor.ctl("status", check=False).split())
        assert wait_for(lambda: get(survivor, "/v1/recovery")["obstacle"] is None, 2 * PATIENCE_S)
        for off, status, why in (("1", 409, "node 3 is unreachable too"), ("1,2,3", 409, "node 2 is no unreachable voter"),
                                 ("1,3,4", 409, "no member"), ("1,", 400, "like 2,3"), ("4294967297,3", 400, "like 2,3")):
            assert why in call(survivor, "POST", "/v1/recovery", {"others_are_off": True, "off": off}, status)["detail"]
        go_on_alone(survivor)
        assert wait_for(lambda: "confirmed that the other nodes are off. What" in str(get(survivor, "/v1/activity")))
        third.start()
        assert wait_for(lambda: roles(survivor) == {2: "voter", 3: "voter"}, 2 * PATIENCE_S)
        first.start()
        assert_whole(lab)
        assert is_recorded(first, [known])
        no_crash(lab)


@pytest.mark.parametrize("is_upgraded_first", [True, False])
def test_a_node_with_the_last_version_returns_because_the_upgrade_waits_for_it(is_upgraded_first):
    """The survivor is upgraded before its partner fails, or while it goes on alone."""
    with usual_lab(2) as lab:
        old, survivor = lab.nodes.values()
        for node in old, survivor:
            node.program, node.environment["OLDER_LEVEL"] = OLDER, str(HIGHEST - 1)
        lab.start(SETTINGS)

        def upgrade_survivor():
            survivor.stop()
            survivor.program = lab.leasehold
            survivor.start()
            lab.settle()
        with asking(lab, lab.add_client("load", "02:00:00:00:dd:45")) as loads:
            if is_upgraded_first:
                upgrade_survivor()
            lose(survivor, old)
            go_on_alone(survivor)
            if not is_upgraded_first:
                upgrade_survivor()
            assert all_go_on(loads)
            assert "node 1" in refusal(survivor, "upgrade", "finish") and survivor.status()["feature_level"] == HIGHEST - 1
            old.start()
            assert wait_for(lambda: roles(old) == roles(survivor) == {1: "voter", 2: "voter"}, 2 * PATIENCE_S)
            assert have_stock(lab, 1) and all_go_on(loads)
        assert is_recorded(old, [load.client for load in loads]) and equal_rows(lab)
        no_crash(lab)
