"""The audit log: each change by a person or a token is one event, on every node and wherever events come out."""
import json
import os
import shlex

import pytest
from browser import MARKUP, Browser
from conftest import equal_rows, network, no_crash, offline_ca_lab
from https import ask, offer
from lab import wait_for
from rawclient import RawClient

MAC, PRESS = "02:00:00:00:00:01", "02:00:00:00:00:20"
SETTINGS = network() + "names: {zone: lab.example}\n"

# What root types, the kind of its event, and its sentence after "root ".
CHANGES = [
    (f"reservation add 192.168.77.20 --hw-address {PRESS} --hostname press --comment 'Hall \"2\"'",
     "reserved", 'made a reservation of 192.168.77.20 for press: "Hall "2"".'),
    ("reservation set 192.168.77.20 --hostname printer --comment Büro --tag new", "reservation-changed",
     'changed the reservation of 192.168.77.20 for printer: hostname from "press" to "printer", tags from nothing to "new", '
     'comment from "Hall "2"" to "Büro".'),
    ("reservation remove 192.168.77.20", "reservation-removed", 'removed the reservation of 192.168.77.20 for printer ("Büro").'),
    ("reservation import '{folder}/Büro \"2\".csv'", "reservations-imported", 'imported 2 reservations from Büro "2".csv.'),
    (f"block add --address 192.168.77.199 --comment '{MARKUP}'", "blocked", f'blocked 192.168.77.199: "{MARKUP}".'),
    ("block remove --address 192.168.77.199", "unblocked", f'unblocked 192.168.77.199 ("{MARKUP}").'),
    ("lease label {held} Copier", "labelled", f'named {MAC} "Copier".'),
    ("lease label {held} Fax", "labelled", f'named {MAC} "Fax" (before: "Copier").'),
    ("lease label {held} ''", "label-removed", f'removed the name "Fax" of {MAC}.'),
    ("names take hall {held}", "name-assigned", "gave the name hall to {held} (before: desk)."),
    ("names sync", "names-synced", "had all names compared with the DNS servers."),
    ("lease revoke {held}", "lease-revoked", "revoked the lease of {held} for desk."),
    ("lease import json {folder}/leases.json", "leases-imported", "imported 3 leases from leases.json."),
    ("lease release {imported} --force", "lease-released", "released the lease of {imported} for 02:00:00:00:01:01."),
    ("node drain 3", "node-drained", "paused node 3."),
    ("node resume 3", "node-resumed", "resumed node 3."),
    ("node add 4 10.77.0.4:6767 --standby", "node-added", "added node 4 at 10.77.0.4:6767 as a stand-by."),
    ("node remove 4", "node-removed", "removed node 4, a stand-by at 10.77.0.4:6767."),
    ("token add desk --role read", "token-added", "added the token desk, with the role read."),
    ("token remove desk", "token-removed", "removed the token desk, which had the role read."),
    ("settings apply {folder}/longer.yaml --comment longer", "settings-changed", 'applied version 2 of the settings: "longer".'),
    ("node transfer {follower}", "leader-chosen", "made node {follower} coordinate the nodes."),
]
AUDIT = "select sequence, kind, author, fields from events where author is not null order by sequence"


def write(lab, name, text, mode=0o644):
    path = os.path.join(lab.folder, name)
    with open(path, "w") as f:
        f.write(text)
    os.chmod(path, mode)
    return path


@pytest.fixture(scope="module")
def lab():
    """A cluster in which root has made all CHANGES, at node 2. `told` has their kinds and sentences."""
    with offline_ca_lab() as lab:
        for node in lab.nodes.values():
            offer(node)
        hook = write(lab, "hook", f"#!/bin/sh\ncat >>{lab.folder}/hooked\n", 0o755)
        lab.start(SETTINGS, f"hook: {{program: {hook}, events: [reservation-removed, node-drained]}}\n")
        client = RawClient(lab, lab.add_client("raw", MAC), mac=bytes.fromhex(MAC.replace(":", "")))
        client.extra = ((12, b"desk"),)
        places = {"held": client.obtain().yiaddr, "folder": lab.folder}
        client.close()
        write(lab, 'Büro "2".csv', "ip,mac\n192.168.77.21,02:00:00:00:00:21\n192.168.77.22,02:00:00:00:00:22\n")
        write(lab, "longer.yaml", SETTINGS.replace("10m", "20m"))
        free = [f"192.168.77.{n}" for n in range(170, 174) if f"192.168.77.{n}" != places["held"]]
        places["imported"] = free[1]
        write(lab, "leases.json", json.dumps([
            {"address": free[i], "hw_address": f"02:00:00:00:01:0{i}", "started_at_ms": 0, "expires_at_ms": None}
            for i in range(3)]))
        node, lab.told = lab.nodes[2], []
        for line, kind, sentence in CHANGES:
            places["follower"] = 2 if node.status()["leader"] != 2 else 3  # node 1 may take the lead by itself
            node.ctl(*shlex.split(line.format(**places)))
            lab.told.append((kind, "root " + sentence.format(**places)))
        yield lab
        no_crash(lab)


def get(node, path):
    status, _, text = ask(node, "GET", path, node.tokens["read"])
    assert status == 200, text
    return json.loads(text)


def test_every_node_has_each_change_once_in_sql_the_api_and_the_command(lab):
    assert equal_rows(lab)
    rows = lab.nodes[2].sql(AUDIT)
    assert [(kind, author) for _, kind, author, _ in rows] == [(kind, "root") for kind, _ in lab.told]
    for node in lab.nodes.values():
        assert wait_for(lambda: node.sql(AUDIT) == rows)
        for events in (get(node, "/v1/events?by=people")["events"], json.loads(node.ctl("events", "--audit", "--json"))):
            assert [(e["kind"], e["text"]) for e in events] == lab.told
        activity = get(node, "/v1/activity?by=people")["activity"]
        assert [e["kind"] for e in reversed(activity) if e["author"]] == [kind for kind, _ in lab.told]
    assert "former-hostname=\"press\"" in lab.nodes[3].ctl("events", "--type", "reservation-changed")


def test_a_hook_gets_changes_with_their_author(lab):
    def hooked():
        with open(os.path.join(lab.folder, "hooked")) as f:
            return {e["kind"]: e for e in map(json.loads, f)}
    assert wait_for(lambda: os.path.exists(os.path.join(lab.folder, "hooked")) and len(hooked()) == 2)
    assert hooked()["node-drained"]["author"] == "root"
    assert f"address=192.168.77.20 hardware={PRESS}" in hooked()["reservation-removed"]["fields"]


def test_the_page_activity_shows_removals_and_a_change_in_the_browser_has_the_name_of_its_token(lab, tmp_path):
    node = lab.nodes[3]
    with Browser(node.namespace, str(tmp_path)) as browser:
        browser.enter(node, "admin", "cluster")
        browser.press("Pause", "Node 3")
        browser.sees("Node 3 is paused")
        browser.go("activity")
        browser.press("Done by people")
        browser.misses("began to coordinate")
        told = [text.replace('printer ("Büro")', "Büro") for kind, text in lab.told if "removed" in kind or "blocked" in kind]
        browser.sees("token admin paused node 3.", *told)  # the page calls a client by its comment
        browser.looks_right("audit")
        assert not browser.complaints()
    node.ctl("node", "resume", "3")


def test_changes_are_kept_longer_than_other_events_and_as_long_as_the_settings_say(lab):
    node = lab.nodes[1]
    changes = node.sql(AUDIT)
    settings = lab.completed(SETTINGS)
    node.ctl("settings", "apply", "--force",
             write(lab, "short.yaml", settings + "events: {keep-for: 1s, keep-changes-for: 2y}\n"))
    for each in lab.nodes.values():
        assert wait_for(lambda: each.sql("select count(*) from events where kind = 'bound'") == [(0,)])
        assert each.sql(AUDIT)[:len(changes)] == changes
    node.ctl("settings", "apply", write(lab, "short.yaml", settings + "events: {keep-changes-for: 1s}\n"))
    for each in lab.nodes.values():
        assert wait_for(lambda: len(each.sql(AUDIT)) <= 1)
    assert json.loads(node.ctl("verify", "--all-nodes", "--json"))["sound"]
