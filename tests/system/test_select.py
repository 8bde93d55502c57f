"""One way to select: each list takes the same keys, and no route ignores a parameter, and one request changes a selection."""
import json
import pathlib
import re
import subprocess
from urllib.parse import quote

import pytest
from browser import Browser
from conftest import ask_for_text, no_crash, offline_ca_lab
from https import ask as ask_over_https
from https import offer
from lab import wait_for
from openapi import check
from rawclient import ACK, OFFER, RawClient
from reservation_page import obtain4, octets

SETTINGS = """\
names: {zone: campus.example}
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        conflict-detection: no
        pools: [{range: 192.168.77.100-192.168.77.200}]
        reservations: [{hw-address: "02:00:00:00:01:09", address: 192.168.77.9, hostname: printer, tags: [old]}]
  - name: vlan40
    subnets: [{subnet: 10.40.0.0/16, pools: [{range: 10.40.200.1-10.40.203.254}]}]
    ipv6: {subnets: [{subnet: "2001:db8:40::/64"}]}
"""
DESK, SCOPE, CAMERA, CARD, SIX = (f"02:00:00:00:01:0{n}" for n in range(1, 6))
API = pathlib.Path(__file__).parents[2] / "server/manage/admin/http/api.def"


def ask(lab, path, method="GET", body=None, status=200, **headers):
    code, given, text = ask_for_text(lab.node, method, f"/v1/{path}", body and json.dumps(body), headers)
    check(method, f"/v1/{path}", code, given, text)
    assert code == status, text
    return json.loads(text)


def run(lab, command, *conditions, code=0):
    words = [*command.split(), *(word for one in conditions for word in ("--where", one))]
    done = subprocess.run([lab.leasehold, *words, "--socket", lab.node.socket], capture_output=True, text=True, check=False,
                          stdin=subprocess.DEVNULL)
    assert done.returncode == code, done
    return done


def listed(lab, command, column, *conditions):
    return sorted(row[column] or "" for row in json.loads(run(lab, f"{command} --json", *conditions).stdout))


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab(nodes=1) as made:
        made.node = made.nodes[1]
        offer(made.node)
        made.start(SETTINGS)
        made.desk = made.add_client("desk", "02:00:00:00:ee:01")
        for reservation in (
                {"hw-address": SCOPE, "address": "192.168.77.20", "hostname": "scope", "tags": ["old", "lab"],
                 "comment": "Старый склад"},
                {"hw-address": [CAMERA, CARD], "address": "10.40.0.20", "hostname": "camera", "tags": ["lab2"]},
                {"hw-address": SIX, "address6": "2001:db8:40::6", "hostname": "six"}):
            ask(made, "reservations", "POST", reservation)
        made.leased = {mac: obtain4(made, mac, name) for mac, name in ((DESK, "desk"), (SCOPE, "scope"))}
        for block in ("address/192.168.77.30", "address/10.40.0.30", "address/2001:db8:40::30", f"hw-address/{CARD}"):
            ask(made, f"blocks/{block}", "PUT", {"comment": "why"})
        yield made
        no_crash(made)


def test_no_route_ignores_a_parameter(lab):
    routes = re.findall(r'^ROUTE\((\w+), "([^"]+)", \w+, \w+,\s*(\S+)', API.read_text(), re.M)
    assert len(routes) > 100
    for method, path, takes in routes:
        if "is_page" not in takes:
            _, _, text = ask_for_text(lab.node, method, re.sub(r"\{\w+\}", "1", path) + "?netwrok=lan")
            assert r'there is no key \"netwrok\"' in text, (method, path, text)
    assert 'did you mean "network"?' in ask(lab, "reservations?netwrok=lan", status=400)["detail"]
    assert len(ask(lab, "reservations?&tag=lab&&")["reservations"]) == 1
    assert "twice" in ask(lab, "names?network=lan&network=vlan40", status=400)["detail"]
    assert "network: expected" in ask(lab, "reservations?network=", status=400)["detail"]
    assert "no such function" in ask(lab, "sql", "POST", {"sql": "select meets(0, 'lan')"}, status=400)["detail"]


@pytest.mark.parametrize("command, column, found", [
    ("lease list", "hostname", {"network=lan": "desk scope", "tag=lab": "scope", "tag=lab2": "", "network=vlan40": ""}),
    ("reservation list", "hostname", {
        "network=lan": "printer scope", "tag=lab": "scope", "tag=old origin=file": "printer", f"hw-address={CARD}": "camera",
        "address=2001:db8:40::/64": "six", "address=192.168.*": "printer scope", "comment=*СКЛАД": "scope",
        "subnet=10.40.0.0/16": "camera camera"}),
    ("block list", "value", {
        "network=lan": "192.168.77.30", "network=vlan*": "10.40.0.30 2001:db8:40::30", "tag=lab2": CARD,
        "kind=hw-address comment=why": CARD, "address=10.40.0.30": "10.40.0.30"}),
    ("client list", "name", {
        "network=lan": "desk printer scope", "network=vlan40": "camera six", "tag=old": "printer scope",
        f"hw-address={CARD}": "camera", "tag=old online=yes": "scope", "hostname=de* network=lan": "desk",
        "address=2001:db8:40::6": "six", "hostname=desk tag=old": ""}),
    ("names list", "name", {
        "network=lan hostname=*e*": "desk printer scope", "tag=lab": "scope", "hostname=desk.campus.example": "desk",
        f"hw-address={DESK}": "desk", "zone=other.example": ""}),
    ("events --type bound", "hostname", {
        "network=lan": "desk scope", "network=vlan40": "", "tag=lab": "scope", f"hw-address={DESK}": "desk"}),
])
def test_each_list_has_the_rows_that_meet_all_conditions(lab, command, column, found):
    for conditions, rows in found.items():
        assert listed(lab, command, column, *conditions.split()) == rows.split(), conditions
    assert 'no key "netwrok"' in run(lab, command, "netwrok=lan", code=1).stderr


def test_an_export_has_the_selection_alone(lab):
    def names(*conditions):
        return re.findall("printer|scope|camera|six", run(lab, "reservation export --format csv", *conditions).stdout)
    assert (names("tag=old"), names("network=vlan40"), names("tag=none")) == (["printer", "scope"], ["six", "camera"], [])


def test_the_pages_of_a_selection_have_each_row_once(lab):
    """With three MAC addresses each, a page ends within a reservation."""
    hosts = [{"address": f"10.40.{1 + n // 250}.{1 + n % 250}", "tags": ["many"],
              "hw-address": [f"02:00:00:0{card}:{n >> 8:02x}:{n & 255:02x}" for card in (1, 2, 3)]} for n in range(3400)]
    for first in range(0, len(hosts), 1000):
        ask(lab, "reservations:import", "POST", {"reservations": hosts[first:first + 1000]})
    cards = sorted(mac for host in hosts for mac in host["hw-address"])
    assert listed(lab, "reservation list", "hw_address", "tag=many") == cards


def test_a_removal_shows_its_rows_asks_and_can_be_undone(lab):
    many = "network=vlan40", "tag=many"
    before = listed(lab, "reservation list", "id")
    assert "and 3380 more\nselected: 3400 reservations\n" in run(lab, "reservation remove --dry-run", *many).stdout
    assert "add --yes" in run(lab, "reservation remove", *many, code=1).stderr
    assert "needs --where" in run(lab, "reservation remove 10.40.1.1 --dry-run", code=2).stderr
    assert "either" in run(lab, "reservation remove 10.40.1.1 --yes", *many, code=2).stderr
    assert "without a condition" in ask(lab, "reservations:remove", "POST", status=400)["detail"]
    shown = ask(lab, "reservations:remove?tag=many&dry-run=yes", "POST")
    ask(lab, "reservations", "POST", {"hw-address": "02:00:00:00:02:01", "address": "10.40.99.1", "tags": ["many"]})
    ask(lab, "reservations:remove?tag=many", "POST", status=412, **{"If-Match": f'"{shown["etag"]}"'})
    assert run(lab, "reservation remove --yes", "address=10.40.99.1").stdout.endswith("removed 1 reservation\n")
    assert listed(lab, "reservation list", "id") == before
    done = json.loads(run(lab, "reservation remove --yes --json", *many).stdout)
    assert done["changed"] == 3400
    assert listed(lab, "reservation list", "hostname") == ["camera", "camera", "printer", "scope", "six"]
    ask(lab, "undo", "POST", {"undo": done["undo"]})
    assert listed(lab, "reservation list", "id") == before
    run(lab, "reservation remove --yes", *many)
    assert run(lab, "reservation remove", *many).stdout == "selected: 0 reservations\n"


def test_nothing_is_removed_if_the_settings_may_not_change(lab):
    assert "kept in a file" in run(lab, "reservation remove --yes", "tag=old", code=1).stderr
    assert listed(lab, "reservation list", "hostname", "tag=old") == ["printer", "scope"]
    done = json.loads(run(lab, "reservation remove --yes --json --edit-settings", "tag=old").stdout)
    assert done["changed"] == 2 and listed(lab, "reservation list", "hostname", "tag=old") == []
    ask(lab, "undo", "POST", {"undo": done["undo"]})
    assert listed(lab, "reservation list", "hostname", "tag=old") == ["printer", "scope"]


def test_the_blocks_of_a_selection_are_lifted(lab):
    assert run(lab, "block remove --yes", "network=vlan40").stdout.endswith("removed 2 blocks\n")
    assert listed(lab, "block list", "value") == [CARD, "192.168.77.30"]
    assert ask(lab, "machines:unblock?network=lan", "POST")["selected"] == 0
    assert ask(lab, "machines:unblock?search=camera", "POST")["changed"] == 1
    assert listed(lab, "block list", "value") == ["192.168.77.30"]


def test_revoked_leases_are_not_renewed_and_the_others_are(lab):
    def renews(mac):
        client = RawClient(lab, lab.desk, mac=octets(mac))
        is_kept = client.obtain().type == ACK and client.address == lab.leased[mac]
        client.close()
        return is_kept
    guests = [{"address": f"10.40.{200 + n // 250}.{1 + n % 250}", "hw_address": f"02:00:00:09:{n >> 8:02x}:{n & 255:02x}",
               "expires_at_ms": None} for n in range(600)]
    for first in range(0, len(guests), 200):
        ask(lab, "leases:import", "POST", {"leases": guests[first:first + 200]})
    assert "selected: 600 leases" in run(lab, "lease revoke --dry-run", "network=vlan40").stdout
    assert set(listed(lab, "lease list", "state")) == {"bound"}
    assert run(lab, "lease release --yes", "network=vlan40").stdout.endswith("revoked 600 leases\n")  # they still run
    assert set(listed(lab, "lease list", "state", "network=vlan40")) == {"revoked"}
    assert run(lab, "lease revoke --yes", "network=vlan40").stdout == "selected: 0 leases\n"
    assert run(lab, "lease release --force --yes", "network=vlan40").stdout.endswith("released 600 leases\n")
    assert set(listed(lab, "lease list", "state", "network=vlan40")) == {"released"}
    assert ask(lab, "machines:release?network=lan&online=no", "POST", {"force": True})["selected"] == 0
    assert renews(DESK)
    run(lab, "lease revoke --yes", "hostname=desk")
    assert not renews(DESK) and renews(SCOPE)


@pytest.mark.parametrize("act, body", [("revoke", {}), ("release", {"force": True})])
def test_a_confirmation_ends_only_the_leases_that_were_shown(lab, act, body):
    def lease(n, name):
        ask(lab, "leases:import", "POST", {"leases": [
            {"address": f"10.40.203.{n}", "hw_address": f"02:00:00:0a:00:0{n}", "hostname": name, "expires_at_ms": None}]})

    def confirm(etag, status=200):
        return ask(lab, f"leases:{act}?hostname=bus*", "POST", body, status, **{"If-Match": f'"{etag}"'})
    for n, name in enumerate(("busy-gone", "busy-shown", "busy-shown-too", "busier"), 1):
        lease(n, name)
    etag = ask(lab, f"leases:{act}?hostname=busy-*&dry-run=yes", "POST", body)["etag"]
    run(lab, "lease release 10.40.203.1 --force")
    lease(6, "busy-new")
    lease(7, "busy-newer")
    confirm(etag + 2, 412)
    assert confirm(etag)["changed"] == 2
    assert listed(lab, "lease list", "hostname", "hostname=bus*", "state=bound") == ["busier", "busy-new", "busy-newer"]
    run(lab, "lease release --force --yes", "hostname=bus*")


def test_a_client_is_in_each_network_where_it_has_something_and_its_notes_count_only_there(lab):
    laptop, roamer = "02:00:00:0b:00:01", "02:00:00:0b:00:02"
    ask(lab, "reservations", "POST", {"hw-address": laptop, "address": "10.40.8.1", "tags": ["away"], "comment": "Гость"})
    ask(lab, "reservations", "POST", {"hw-address": roamer, "tags": ["away"], "comment": "Гость"})
    for mac, name in (laptop, "laptop"), (roamer, "roamer"):
        obtain4(lab, mac, name)
    for command, column in ("lease list", "hostname"), ("names list", "name"), ("events --type bound", "hostname"):
        assert listed(lab, command, column, "tag=away") == ["roamer"], command
    assert listed(lab, "client list", "name", "tag=away") == ["laptop", "roamer"]
    assert listed(lab, "client list", "name", "tag=away", "network=lan") == ["roamer"]
    for note in "tag=away", f"search={quote('гость')}":
        assert [row["hostname"] for row in ask(lab, f"leases?{note}")["leases"]] == ["roamer"]
        assert [row["name"] for row in ask(lab, f"machines:revoke?{note}&dry-run=yes", "POST")["sample"]] == ["roamer"]
    own = f"hw-address={laptop}&network"
    assert [ask(lab, f"machines?{own}={network}")["counts"]["static"] for network in ("lan", "vlan40")] == [0, 1]
    assert ask(lab, f"machines:unreserve?{own}=lan", "POST")["changed"] == 0
    assert ask(lab, f"machines:unreserve?{own}=vlan40", "POST")["changed"] == 1
    assert ask(lab, f"machines?{own}=vlan40")["total"] == 0
    ask(lab, "leases:import", "POST", {"leases": [{"address": "10.40.203.9", "hw_address": laptop, "expires_at_ms": None}]})
    for network in "lan", "vlan40":
        assert ask(lab, f"machines:revoke?{own}={network}&dry-run=yes", "POST")["selected"] == 1
    run(lab, "reservation remove --yes", "tag=away")
    run(lab, "lease release --force --yes", "hw-address=02:00:00:0b:*")


def test_a_limited_token_changes_nothing_if_a_late_batch_is_of_another_network(lab):
    hosts = [{"address": f"10.40.7.{n}", "hw-address": f"02:00:00:00:07:{n:02x}", "tags": ["late"]} for n in range(1, 250)]
    hosts.append({"address": "192.168.77.70", "hw-address": "02:00:00:00:07:ff", "tags": ["late"]})
    ask(lab, "reservations:import", "POST", {"reservations": hosts})
    token = ask(lab, "tokens", "POST", {"name": "far", "role": "operate", "networks": "vlan40"})["token"]
    for query, status, left in (("tag=late", 403, 250), ("tag=late&network=vlan40", 200, 1)):
        assert ask_over_https(lab.node, "POST", f"/v1/reservations:remove?{query}", token)[0] == status
        assert len(listed(lab, "reservation list", "id", "tag=late")) == left
    run(lab, "reservation remove --yes", "tag=late")


def test_the_page_changes_all_clients_of_a_network_and_nothing_in_another(lab, tmp_path):
    (tmp_path / "network.yaml").write_text(ask(lab, "settings")["source"] + "# kept here\n")
    lab.node.ctl("settings", "apply", str(tmp_path / "network.yaml"))
    for n in range(8):
        desk = {"hw-address": f"02:00:00:00:03:0{n}", "address": f"192.168.77.4{n}", "comment": f"Стол {n}"}
        ask(lab, "reservations", "POST", desk)
    ask(lab, "reservations", "POST", {"hw-address": SCOPE, "address": "10.40.0.21", "hostname": "visitor"})
    before = listed(lab, "reservation list", "id")
    with Browser(lab.node.namespace, lab.folder) as page:
        page.enter(lab.node, "admin")
        page.go(f"machine/{CAMERA}")
        page.click("lab2")
        page.sees("Only those with the tag lab2", "1 to 1 of 1 client")
        page.go("networks/lan")
        page.click("Its clients")
        page.sees("Only those in lan", "1 to 12 of 12 clients")
        page.looks_right("select-network")
        page.click("Change all 12")
        page.looks_right("select-acts")
        page.click("Remove their reservations")
        page.sees("Remove 10 reservations", "and 5 more")
        page.looks_right("select-remove")
        ask(lab, "reservations/192.168.77.40", "PUT", {"hw-address": "02:00:00:00:03:00", "address": "192.168.77.40"})
        page.click("Remove")
        page.sees("The list has changed meanwhile", "Remove 10 reservations")
        page.click("Remove")
        page.click("Change them here")
        page.sees("Removed 10 reservations.")
        assert listed(lab, "reservation list", "hostname") == ["camera", "camera", "six", "visitor"]
        page.click("Undo")
        page.sees("Undone")
        assert listed(lab, "reservation list", "id") == before
        page.click("Change all 12")
        page.click("Free their addresses")
        page.sees("This cannot be undone.")
        page.looks_right("select-free")
        obtain4(lab, "02:00:00:0c:00:01", "latecomer")
        page.field("These clients are gone").click()
        page.click("End")
        page.sees("Ended")
        assert listed(lab, "lease list", "hostname", "state=bound") == ["latecomer"]


def test_a_tag_accepts_another_server_only_where_its_reservation_counts(lab):
    card, server = "02:00:00:0d:00:01", "10.40.9.9"
    other = RawClient(lab, lab.desk, mac=octets("02:00:00:0d:00:02"))

    def accepted_by():
        def seen():
            other.new_transaction()
            for kind in OFFER, ACK:
                other.answer(kind, "10.40.9.50", server)
            return lab.node.status()["rogue_servers"]
        return wait_for(seen)[0]["accepted_by"]
    ask(lab, "reservations", "POST", {"hw-address": card, "address": server, "tags": ["dhcp-server"]})
    assert accepted_by() is None
    here = ask(lab, "reservations", "POST", {"hw-address": card, "subnet": "192.168.77.0/24", "tags": ["dhcp-server"]})["id"]
    assert wait_for(accepted_by) == here
    ask(lab, f"reservations/{here}", "DELETE")
    everywhere = ask(lab, "reservations", "POST", {"hw-address": card, "tags": ["dhcp-server"]})["id"]
    assert wait_for(lambda: accepted_by() == everywhere)
    other.close()
