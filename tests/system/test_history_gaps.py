"""`leasehold who` has the guests of a lone node once quorum is back, and says what it lacks."""
import json
import os
import shutil
import socket
import time

from api_socket import get
from commands import leasehold
from conftest import name_host, offline_ca_lab, usual_lab
from lab import LAN, PATIENCE_S, wait_for
from names import NamedClient
from pair import cut_power, reunite
from rawclient import RELEASE
from recovery import config, snapshot

SETTINGS = f"""\
networks:
  - name: lan
    subnets: [{{subnet: {LAN}.0/24, conflict-detection: no, pools: [{{range: {LAN}.100-{LAN}.199}}]}}]
"""


def who(node, *words):
    """The host name and reason of each row, and the notes."""
    done = leasehold("who", *words, "--json", socket_path=node.socket)
    return [(row["hostname"], row["reason"]) for row in json.loads(done.stdout)], done.stderr


def paused(node, query):
    """Whom Activity says was paused, the newest first."""
    lines = get(node, f"/v1/activity{query}")["activity"]
    return [line["text"].partition(" paused ")[2] for line in lines if line["kind"] == "node-drained"]


def test_a_guest_of_a_lone_node_is_kept_and_a_restart_leaves_a_gap():
    with usual_lab(nodes=2) as lab:
        lab.start(SETTINGS)
        dead, last = lab.nodes.values()
        desk = lab.add_client("desk", "02:00:00:00:aa:01")
        early, guest = NamedClient(lab, desk, "early"), NamedClient(lab, desk, "guest")
        cut_power(lab)
        last.start()
        assert early.obtain(2 * PATIENCE_S, retry=0.25)
        last.kill()
        last.start()
        assert guest.obtain(2 * PATIENCE_S, retry=0.25)
        rows, notes = who(last, guest.address)
        assert rows == [("guest", None)] and "this node has no quorum" in notes
        guest.new_transaction()
        guest.send(RELEASE, [(54, socket.inet_aton(guest.server))], ciaddr=guest.address, source=guest.address)
        assert wait_for(lambda: who(last, guest.address)[0] == [])

        reunite(lab)
        assert wait_for(lambda: who(dead, guest.address)[0] == [("guest", "released")])
        (started_at,), = dead.sql("select started_at from history where hostname = 'guest'")
        assert who(dead, guest.address, "--at", started_at + "Z") == ([("guest", "released")], "")
        (ended_at,), = dead.sql(f"select ended_at from history_gaps where node = {last.number}")
        assert f"node {last.number} gave without quorum" in who(dead, early.address, "--at", ended_at)[1]


def test_a_restore_on_several_nodes_dates_its_gap_and_gives_former_nodes_no_present_names(tmp_path):
    with offline_ca_lab(2) as lab:
        first, second = lab.nodes.values()
        name_host(second, "gw-b")
        lab.start(SETTINGS)
        for verb in "drain", "resume":
            first.ctl("node", verb, "2")
        began_ms = time.time() * 1000
        early, lost = (NamedClient(lab, lab.add_client(name, None), name) for name in ("early", "lost"))
        assert early.obtain()
        first.ctl("snapshot", "save", str(tmp_path / "backup"))
        time.sleep(3)  # a shorter step of the time would not be corrected at once
        assert lost.obtain()
        (started_at, started_ms), = wait_for(
            lambda: first.sql("select started_at, started_at_ms from history where hostname = 'lost'"))
        cut_power(lab)
        for node in first, second:
            shutil.rmtree(os.path.join(node.folder, "data"))
            assert snapshot("restore", str(tmp_path / "backup"), "--config", config(node))[0] == 0
        for node in first, second:
            node.start()
        lab.wait_until_serving()
        for node in first, second:
            assert wait_for(lambda n=node: "recovered or restored" in who(n, lost.address, "--at", started_at)[1])
            (from_ms, until_ms), = node.sql("select started_at_ms, ended_at_ms from history_gaps")
            assert began_ms - 2000 < from_ms < started_ms < until_ms < time.time() * 1000

        first.ctl("node", "drain", "2")
        for query in "", "?by=people":
            assert wait_for(lambda q=query: paused(first, q) == ["gw-b.", "the former node 2."]), paused(first, query)
