"""One way to select: each list takes the same keys, and no route ignores a parameter that it does not know."""
import json
import pathlib
import re
import subprocess

import pytest
from conftest import ask_for_text, no_crash, offline_ca_lab
from https import offer
from openapi import check
from reservation_page import obtain4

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
    subnets: [{subnet: 10.40.0.0/16}]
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
