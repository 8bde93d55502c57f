"""In a real browser: reservations of either owner are changed, removed, put back, and moved with their subnet."""
import contextlib
import json
import pathlib

import pytest
from browser import Browser, Keys
from conftest import ask_for_text, no_crash, offline_ca_lab
from dns_servers import add_host
from https import offer
from lab import wait_for
from rawclient import RawClient
from reservation_page import DESK, NAS, PRINTER, added, ask, obtain4, octets

SETTINGS = f"""\
classes: [{{name: staff}}]
networks:
  - name: lan
    service-address: 192.168.77.250
    subnets:
      - subnet: 192.168.77.0/24
        conflict-detection: no
        options: {{routers: [192.168.77.254], domain-name-servers: [192.168.77.53, 9.9.9.9]}}
        pools: [{{range: 192.168.77.100-192.168.77.200, exclude: [192.168.77.110-192.168.77.119]}}]
        reservations:
          # by the door
          - {{hw-address: "{PRINTER}", address: 192.168.77.9, comment: "was 192.168.77.8"}}
    ipv6:
      subnets: [{{subnet: "2001:db8:77::/64"}}]
  - name: far
    subnets:
      - subnet: 10.9.0.0/24
        options: {{domain-name-servers: [192.168.77.53], classless-static-routes: ["192.168.77.0/24 10.9.0.1"]}}
"""


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab(nodes=1, families="46", has_defaults=True) as made:
        made.node = made.nodes[1]
        offer(made.node)
        made.start(SETTINGS + "# the first draft\n")
        kept = pathlib.Path(made.folder, "kept.yaml")
        kept.write_text(SETTINGS)
        made.node.ctl("settings", "apply", str(kept))
        made.desk = made.add_client("desk", "02:00:00:00:ee:01")
        yield made
        no_crash(made)


@pytest.fixture(scope="module")
def browser(lab):
    """On a host of its own: Chromium drops its requests whenever its host takes or drops the virtual IP."""
    with Browser(add_host(lab, "laptop", "192.168.77.77"), lab.folder) as made:
        yield made


@pytest.fixture
def page(lab, browser):
    browser.enter(lab.node, "admin")
    yield browser
    assert not browser.complaints()
    for r in added(lab):
        ask(lab, f"reservations/{r['id']}", "DELETE")
    assert ask_for_text(lab.node, "PUT", "/v1/settings", SETTINGS, {"If-Match": "*"})[0] == 200


def source(lab):
    return ask(lab, "settings")["source"]


def stored(lab):
    """All reservations without loss, in a fixed order."""
    return sorted(json.dumps(r["reservation"], sort_keys=True) for r in ask(lab, "reservations:export")["reservations"])


def told(lab, mac):
    """The gateways and DNS servers that a client gets."""
    with contextlib.closing(RawClient(lab, lab.desk, mac=octets(mac))) as client:
        client.extra = [(55, bytes([3, 6]))]
        options = client.obtain().options
    return [list(options.get(code, b"")) for code in (3, 6)]


def tick(page, label):
    page.field(label).click()
    page.settle()


def test_a_client_gets_its_own_gateway_or_none(lab, page):
    usual = told(lab, PRINTER)
    page.go(f"machine/{PRINTER}")
    page.click("Change")
    page.click("Its own gateway and DNS servers")
    page.type("DNS servers", "1.1.1.1, eight" + Keys.ENTER)
    page.sees("expected an IPv4 address")
    page.type("DNS servers", "1.1.1.1 8.8.8.8")
    tick(page, "No gateway")
    page.looks_right("reservation-dialog")
    page.click("Change")
    page.click("Change them here")
    page.sees("No gateway. DNS servers: 1.1.1.1, 8.8.8.8")
    page.looks_right("reservation-own-options")
    assert told(lab, PRINTER) == [[], [1, 1, 1, 1, 8, 8, 8, 8]] and "# by the door" in source(lab)
    assert "8.8.8.8" in source(lab)  # not in hex, which would not move with its subnet
    page.click("Change")
    tick(page, "No gateway")
    page.type("DNS servers", Keys.ENTER)
    page.click("Change them here")
    page.misses("No gateway")
    assert told(lab, PRINTER) == usual
    page.go("activity")
    page.until(lambda: page.driver.find_element("partial link text", "applied version 3 of the settings").click() is None)
    page.sees('options from nothing to "no routers, domain-name-servers 1.1.1.1 8.8.8.8"')

    address = obtain4(lab, DESK, "desk")
    page.go(f"machine/{DESK}")
    page.click("Leases and more")
    page.click("Set its gateway or DNS")
    page.keys("192.168.77.2", Keys.ENTER)
    page.sees("Reserved without an address", "Gateway: 192.168.77.2")
    assert told(lab, DESK) == [[192, 168, 77, 2], usual[1]]
    for words, addresses in (("Make static", [address]), ("No longer static", [None])):
        page.click(words)  # the second is under "Leases and more"
        assert [r["address"] for r in added(lab)] == addresses and told(lab, DESK)[0] == [192, 168, 77, 2]


def test_a_reservation_holds_everywhere(lab, page):
    page.go("machines")
    page.click("Reserve an address")
    page.type("MAC", NAS)
    page.type("Host name", "nas" + Keys.ENTER)
    page.sees("Enter an address, or tick “No fixed address”.")
    tick(page, "No fixed address, and for all networks")
    page.click("Reserve")
    page.click("nas")
    page.sees("Reserved in every network")
    page.click("Change")
    page.type("Comment", "Склад" + Keys.ENTER)
    assert [(r["network"], r["comment"]) for r in added(lab)] == [(None, "Склад")]
    page.click("Change")
    tick(page, "No fixed address, and for all networks")
    page.type("Address", "192.168.77.30" + Keys.ENTER)
    page.sees("Reserved: 192.168.77.30")

    listed = SETTINGS + f'reservations: [{{hw-address: "{DESK}", comment: Лаборатория}}]\n'
    assert ask_for_text(lab.node, "PUT", "/v1/settings", listed.encode(), {"If-Match": "*"})[0] == 200
    page.go("settings?part=all")
    page.click("Clients")
    page.sees("Лаборатория", DESK)


@pytest.mark.parametrize("origin", ["file", "command"])
def test_undo_keeps_both_mac_addresses_of_a_reservation(lab, page, origin):
    words = {"address": "192.168.77.20", "hw-address": [NAS, DESK] if origin == "file" else NAS, "comment": "Ноутбук"}
    if origin == "file":
        text = SETTINGS.replace("# by the door", f"- {json.dumps(words, ensure_ascii=False)}")
        assert ask_for_text(lab.node, "PUT", "/v1/settings", text.encode(), {"If-Match": "*"})[0] == 200
    else:
        ask(lab, "reservations", "POST", words)
    before = stored(lab)

    def change(label, text):
        page.click("Change")
        page.type(label, text + Keys.ENTER)
    steps = [lambda: change("MAC", f"{NAS}, {DESK}")] if origin == "command" else [
        lambda: change("Comment", "Планшет"), lambda: change("MAC", NAS), lambda: page.click("Remove")]
    for step in steps:
        page.go(f"machine/{NAS}")
        step()
        if page.named("Change them here"):
            page.click("Change them here")
        page.sees("The reservation is")
        assert stored(lab) != before
        page.click("Undo")
        page.sees("Undone.")
        assert stored(lab) == before
    address = obtain4(lab, DESK, "laptop")
    lab.node.ctl("lease", "release", address, "--force")
    assert (address == "192.168.77.20") == (origin == "file")


def test_an_operator_is_told_and_a_file_gets_a_word(lab, page):
    page.go(f"machine/{PRINTER}")
    page.click("Remove")
    page.sees("The settings are kept in a file", "kept.yaml outdated")
    page.looks_right("kept-in-a-file")
    assert source(lab) == SETTINGS
    page.click("Change them here")
    page.sees("The reservation is removed.")
    assert PRINTER not in source(lab)
    page.click("Undo")
    page.sees("Undone.")
    assert source(lab) == SETTINGS
    page.enter(lab.node, "operate", f"machine/{PRINTER}")
    page.sees("Only an administrator can change this reservation.")
    page.click("Leases and more")
    assert not page.named("Remove") and not page.named("No longer static")


def test_removed_reservations_are_put_back_by_the_undo_in_activity(lab, page):
    for words in (
            {"address": "192.168.77.20", "hw-address": NAS, "hostname": "nas", "comment": 'Склад "А" \\x41 = `1`',
             "address6": ["::20", "::21"], "tags": ["a", "b"], "classes": ["staff"], "next-server": "192.168.77.3",
             "boot-file": "efi\\boot x64.efi", "server-name": "tftp", "options6": {"ntp-servers": ["2001:db8::1", "2001:db8::2"]},
             "options": {"routers": {"send": "no"}, "domain-name": {"value": "a.example", "force": "yes"}}},
            {"subnet": "10.9.0.0/24", "circuit-id": "0x00ff", "remote-id": "sw 1", "client-id": "0102"},
            {"network": "lan", "duid": "00030001020000000077", "options": {"dns-servers": ["2001:db8::53"]}},
            {"hw-address": DESK, "hostname": "anywhere"}):
        ask(lab, "reservations", "POST", words)
    before = stored(lab)
    for r in ask(lab, "reservations")["reservations"]:
        ask(lab, f"reservations/{r['id']}?edit-settings=yes", "DELETE")
    assert stored(lab) == []
    ask(lab, "activity")
    page.go("activity")
    page.looks_right("put-back")
    assert not page.driver.find_elements("css selector", f"a[href='#machine/{NAS}']")

    def marks():
        """Whether each removal is undone, the newest first. The rows of the undos wait behind a button."""
        rows = page.driver.execute_script("return [...document.querySelectorAll('.events li')].map((li) => li.innerText)")
        return ["Undone" in row for row in rows if "removed the reservation" in row]

    for n in range(1, len(before) + 1):
        page.click("Undo")
        page.until(lambda: marks()[:n] == [True] * n)
    assert stored(lab) == before


def type_subnet(page, subnet):
    page.type("Subnet", subnet)
    page.sees(f"192.168.77.0/24 becomes {subnet}")


def test_a_network_is_renumbered_and_that_is_undone(lab, page):
    for words in ({"address": "192.168.77.20", "hw-address": NAS, "next-server": "192.168.77.3"},
                  {"subnet": "192.168.77.0/24", "hw-address": DESK, "options": {"routers": ["192.168.77.2"]}},
                  {"address": "10.9.0.7", "hw-address": DESK, "options": {
                      "domain-name-servers": ["9.9.9.9", "192.168.77.53"],
                      "classless-static-routes": ["10.0.0.0/8 192.168.77.2"]}}):
        ask(lab, "reservations", "POST", words)
    before = stored(lab)
    page.go("settings/lan")
    type_subnet(page, "10.7.0.0/25")
    page.sees("ranges are cut to 10.7.0.100-10.7.0.126", "no place for 192.168.77.250 and 192.168.77.254")
    page.looks_right("renumber-smaller")
    type_subnet(page, "10.6.0.0/24")
    page.click("Move them along")
    page.click("Cancel")  # a slip
    type_subnet(page, "10.7.0.0/24")
    page.click("Move them along")
    page.sees("Give node 1 (192.168.77.1) an address in 10.7.0.0/24", "and 3 reservations")
    assert "removed" not in page.text_of("#ask")
    page.looks_right("renumber-own-network")
    assert stored(lab) == before
    page.click("Apply")
    page.sees("is active.")
    assert source(lab) == SETTINGS.replace("192.168.77.", "10.7.0.").replace("was 10.7.0.8", "was 192.168.77.8")
    assert stored(lab) == sorted(
        r.replace("192.168.77.", "10.7.0.").replace("was 10.7.0.8", "was 192.168.77.8").replace("c0a84d", "0a0700")
        for r in before)
    page.click("Undo")
    page.sees("10.7.0.0/24 becomes 192.168.77.0/24")
    page.click("Apply")
    assert wait_for(lambda: source(lab) == SETTINGS) and stored(lab) == before


def test_nothing_changes_if_a_reservation_cannot_move(lab, page):
    def put(text, query="", headers={"If-Match": "*"}):
        code, _, answer = ask_for_text(lab.node, "PUT", f"/v1/settings{query}", text, headers)
        return code, json.loads(answer).get("detail", "")

    for last, mac in ((20, NAS), (200, DESK)):
        ask(lab, "reservations", "POST", {"address": f"10.9.0.{last}", "hw-address": mac})
    before, moved = stored(lab), SETTINGS.replace("10.9.0.", "10.8.0.")
    page.go("settings/far")
    page.type("Subnet", "10.8.0.0/25")
    page.click("Move them along")
    page.sees("The new subnet has no place for the reservation of 10.9.0.200; choose a larger subnet", "Show the reservation")
    page.click("Discard")
    assert put(moved, "?renumber=no")[0] == 409 and put(moved, headers={"If-Match": '"999"'})[0] == 412
    assert "10.8.0.20 is reserved" in put(moved + f'        reservations: [{{hw-address: "{PRINTER}", address: 10.8.0.20}}]\n')[1]
    assert (source(lab), stored(lab)) == (SETTINGS, before)
    assert put(SETTINGS.replace("10.9.0.0/24", "10.8.0.0/15"))[0] == 200 and stored(lab) == before  # it only grows
