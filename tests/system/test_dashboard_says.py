"""In a real browser: the pages keep what people wrote, call a client by one name, and say why they stop."""
import json

import pytest
from browser import Browser, Keys
from conftest import no_crash, offline_ca_lab
from https import offer
from reservation_page import added, ask, obtain4

SETTINGS = """\
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        conflict-detection: no
        options: {routers: [192.168.77.254], domain-name-servers: [9.9.9.9]}
        pools: [{range: 192.168.77.100-192.168.77.200}]
"""
CABLE, WIFI, PHONE, RENAMED, NAMED = (f"02:00:00:00:70:0{n}" for n in range(1, 6))


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab(nodes=1, has_defaults=True) as made:
        made.node = made.nodes[1]
        offer(made.node)
        made.start(SETTINGS)
        made.desk = made.add_client("desk", "02:00:00:00:ee:01")
        yield made
        no_crash(made)


@pytest.fixture(scope="module")
def page(lab):
    with Browser(lab.node.namespace, lab.folder) as made:
        made.enter(lab.node, "admin")
        yield made
        assert not made.complaints()


def test_a_reservation_shows_all_its_macs_and_keeps_its_words_without_an_address(lab, page):
    ask(lab, "reservations", "POST",
        {"hw-address": [CABLE, WIFI], "address": "192.168.77.9", "comment": "Шеф", "tags": ["admins", "rate-limit.1m"]})
    page.go(f"machine/{CABLE}")
    assert page.text().count(CABLE) == page.text().count(WIFI) == 2
    page.looks_right("two-macs")
    page.click("Leases and more")
    page.click("No longer static")
    page.click("Make the change")
    page.sees("from now on.", "Reserved without an address")
    page.looks_right("no-longer-static")
    assert {(r["address"], r["comment"], r["tags"]) for r in added(lab)} == {(None, "Шеф", "admins")}
    page.click("Reserve an address")
    page.keys("192.168.77.8", Keys.ENTER)
    page.sees("Reserved: 192.168.77.8")
    assert {(r["address"], r["comment"]) for r in added(lab)} == {("192.168.77.8", "Шеф")}
    page.click("Close")


def test_a_client_has_one_name_and_a_block_tells_of_its_namesakes(lab, page):
    ask(lab, "reservations", "POST", {"hw-address": NAMED, "address": "192.168.77.10", "hostname": "given"})
    address = obtain4(lab, PHONE, "Гость-41")
    obtain4(lab, RENAMED, "гость-41")
    obtain4(lab, NAMED, "Гость-410")
    page.go(f"machine/{PHONE}")
    page.click("Block")
    page.sees("Another client has the same name", RENAMED)
    assert NAMED not in page.text()
    page.looks_right("namesakes")
    page.click("Block")
    page.sees("Гость-41 is blocked.")
    page.go("activity")
    page.sees("blocked Гость-41")
    assert "Gost" not in page.text()
    page.looks_right("activity-names")
    sample = ask(lab, "machines:revoke?network=lan&dry-run=yes", "POST")["sample"]
    assert {hit["name"] for hit in sample} == {"Гость-41", "гость-41", "given"}
    cells = ask(lab, "networks/lan/map?details=yes")["addresses"]
    assert [cell["name"] for cell in cells if cell["address"] == address] == ["Гость-41"]


def test_the_status_is_saved_and_the_end_of_a_session_is_explained(lab, page):
    page.go("cluster")
    page.looks_right("report")
    page.click("Save the status")
    saved = json.loads(page.saved("leasehold-node-1.json"))
    assert saved["status"]["node"] == 1 and saved["activity"]["activity"]

    page.go("machines")
    page.click("Reserve an address")
    page.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
    page.sees("Your session has ended", "That has closed Reserve an address")
    page.looks_right("session-ended")
    page.sign_in("", lab.node.tokens["admin"])
    page.click("Sign out")
    page.sees("No password, or forgotten?")
    assert "has ended" not in page.text()
