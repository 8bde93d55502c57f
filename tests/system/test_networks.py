"""The networks as maps: what the API says of each address, and what a person does with it in a real browser."""
import ipaddress
import json
import re
import time

import pytest
from browser import MARKUP, Browser
from conftest import apply_settings, ask_for_text, no_crash, usual_lab
from https import add_tokens
from lab import wait_for
from rawclient import ACK, OFFER, REQUEST, RawClient
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys

HOUR_MS = 3600 * 1000
SETTINGS = """\
options: {domain-name-servers: [192.168.77.53], domain-name: lab.example}
classes: [{name: phones}]
networks:
  - name: lan
    lease-time: 8h
    subnets:
      - subnet: 192.168.77.0/24
        options: {routers: [192.168.77.254]}
        pools: [{range: 192.168.77.100-192.168.77.200, exclude: [192.168.77.150]}]
        reservations: [{hw-address: "02:00:00:00:00:99", address: 192.168.77.10, hostname: printer}]
  - name: office
    subnets:
      - subnet: 10.10.0.0/22
        pools: [{range: 10.10.1.0-10.10.2.255}, {range: 10.10.3.10-10.10.3.19, classes: [phones]}]
      - {subnet: 10.11.0.0/28, pools: [{range: 10.11.0.2-10.11.0.3}]}
  - {name: campus, subnets: [{subnet: 172.16.0.0/16, pools: [{range: 172.16.1.0-172.16.200.255}]}]}
  - {name: city, subnets: [{subnet: 11.0.0.0/8, pools: [{range: 11.1.0.0-11.40.255.255}]}]}
"""


def request(node, method, path, body=None):
    status, _, text = ask_for_text(node, method, path, body and json.dumps(body).encode())
    assert status == 200, text
    return json.loads(text)


def lease(address, hours_ago=0, hours=8, **more):
    card, began = f"02:01:{ipaddress.ip_address(address).packed.hex(':')}", int(time.time() * 1000) - int(hours_ago * HOUR_MS)
    return {"address": address, "hw_address": card, "started_at_ms": began, "expires_at_ms": began + hours * HOUR_MS, **more}


def give(node, leases):
    for at in range(0, len(leases), 256):
        request(node, "POST", "/v1/leases:import", {"leases": leases[at:at + 256]})


@pytest.fixture(scope="module")
def lab():
    with usual_lab(nodes=1) as made:
        node = made.nodes[1]
        add_tokens(node)
        made.start(SETTINGS)
        made.add_bridge("vlan40")
        made.plug(node.namespace, "lan0.40", "vlan40", "10.40.0.2/24")  # not later: the browser would drop its requests
        give(node, [
            lease("192.168.77.100", hostname="laptop"), lease("192.168.77.101", 7.5),
            *[lease(a) for a in ("192.168.77.102", "192.168.77.117", "10.11.0.2", "10.11.0.3",
                                 "11.20.7.9", "11.20.7.10", "11.39.0.1")],
            *[lease(f"172.16.{5 + i // 200}.{i % 200}") for i in range(470)],
            *[lease(f"10.10.1.{i * 37 % 256}", (200 - i) * 0.6, 125) for i in range(200)]])
        request(node, "POST", "/v1/leases/192.168.77.102:block", {"comment": "lost"})
        request(node, "POST", "/v1/leases/192.168.77.117:label", {"label": MARKUP})
        request(node, "PUT", "/v1/blocks/address/192.168.77.103", {"comment": MARKUP})
        client = RawClient(made, made.add_client("decliner", "02:00:00:00:cc:01"))
        client.extra = [(50, bytes([192, 168, 77, 104]))]
        assert client.obtain().yiaddr == "192.168.77.104"
        client.decline()
        client.close()
        assert wait_for(lambda: node.sql("select 1 from leases where state = 'declined'"))
        yield made
        no_crash(made)


@pytest.fixture(scope="module")
def browser(lab):
    with Browser(lab.nodes[1].namespace, lab.folder) as made:
        made.enter(lab.nodes[1], "operate")
        yield made


def test_a_map_says_what_each_address_is(lab):
    shown = request(lab.nodes[1], "GET", "/v1/networks/lan/map?details=yes")
    wanted = dict.fromkeys(range(100, 201), "f") | {1: "o", 10: "s", 53: "o", 254: "o", 100: "u", 101: "m", 102: "b", 103: "b",
                                                    104: "q", 117: "u", 150: "."}
    assert (shown["from"], shown["cells"]) == ("192.168.77.0", "".join(wanted.get(i, ".") for i in range(256)))
    assert shown["next_free"] == {"inside": "192.168.77.105", "outside": "192.168.77.11"}
    assert (shown["size"], shown["used"], shown["free"]) == (99, 5, shown["cells"].count("f"))
    assert {a["address"].split(".")[3]: a["what"] for a in shown["addresses"] if "what" in a} == {
        "1": "node", "10": "reserved", "53": "server", "103": "blocked", "254": "router"}
    small = request(lab.nodes[1], "GET", "/v1/networks/10.11.0.3/map")
    assert (small["network"], small["cells"], small["next_free"]["inside"]) == ("office", "..uu" + "." * 12, None)
    assert ask_for_text(lab.nodes[1], "GET", "/v1/networks/lan/map?from=10.11.0.3")[0] == 404


def test_a_large_subnet_is_counted_by_blocks(lab):
    shown = request(lab.nodes[1], "GET", "/v1/networks/city/map?from=11.20.7.200")
    coarse, fine = shown["blocks"]
    assert (coarse["from"], coarse["size"], fine["from"], fine["size"]) == ("11.0.0.0", 65536, "11.20.0.0", 256)
    assert coarse["used"] == [{20: 2, 39: 1}.get(i, 0) for i in range(256)]
    assert coarse["free"] == [65536 - coarse["used"][i] if 1 <= i <= 40 else 0 for i in range(256)]
    assert fine["used"] == [2 * (i == 7) for i in range(256)] and sum(fine["free"]) == coarse["free"][20]
    assert (shown["from"], shown["cells"]) == ("11.20.7.0", "f" * 9 + "uu" + "f" * 245)


def test_the_keyboard_walks_the_map_and_names_stay_text(lab, browser):
    browser.go("networks")
    browser.sees("94 free")
    browser.looks_right("networks")
    browser.press("lan")
    browser.sees("192.168.77.254", "192.168.77.53", "lab.example", "8 h", "192.168.77.11")
    browser.tab_to("192.168.77.100, Leased, laptop")
    assert len(browser.driver.find_elements(By.CSS_SELECTOR, "[role=grid] [tabindex='0']")) == 1
    for key, words in ((Keys.RIGHT, "192.168.77.101, Leased, not seen recently"), (Keys.HOME, "192.168.77.96, Not given out"),
                       (Keys.END, "192.168.77.111, Free"), (Keys.DOWN, "192.168.77.127, Free"),
                       (Keys.HOME + Keys.RIGHT * 5, f"192.168.77.117, Leased, {MARKUP}")):
        browser.keys(key)
        assert browser.focus().startswith(words)
    browser.keys(Keys.ENTER)
    assert browser.driver.current_url.endswith("#address/192.168.77.117")
    give(lab.nodes[1], [lease("192.168.77.199")])
    browser.sees("93 of 99", "6 of 99 taken, 93 free")  # the page is drawn anew, and the focus stays
    browser.looks_right("network")
    browser.keys(Keys.TAB)
    assert browser.focus() == MARKUP
    browser.keys(Keys.ENTER)
    browser.until(lambda: browser.driver.current_url.endswith("#machine/192.168.77.117"))
    assert not browser.complaints()


def test_an_address_is_reserved_from_the_map(lab, browser):
    browser.go("address/192.168.77.12")
    browser.tab_to("192.168.77.12, Not given out")
    browser.press("Reserve")
    browser.keys("02:00:00:00:12:12", Keys.ENTER)
    browser.sees("192.168.77.12 is reserved", "Reserved. Its client has no lease now.")
    assert lab.nodes[1].sql("select hw_address from reservations where address = '192.168.77.12'") == [("02:00:00:00:12:12",)]
    assert not browser.complaints()


def test_a_large_network_leads_by_blocks_to_an_address(browser):
    browser.go("networks/city")
    browser.looks_right("network-of-blocks")
    for words in ("11.20.*.*, 2 taken, 65,534 free", "11.20.0.*, 0 taken, 256 free"):
        browser.press(words)
    browser.press("11.20.*.*")  # back up
    browser.tab_to("11.20.0.*, 0 taken, 256 free")
    browser.keys(Keys.RIGHT * 7, Keys.ENTER)
    browser.tab_to("11.20.7.0, Free")
    browser.keys(Keys.RIGHT * 9)
    browser.sees("02:01:0b:14:07:09")
    browser.go("networks/campus")
    browser.press("172.16.5.*, 200 taken, 56 free")
    browser.sees("02:01:ac:10:05:00")
    assert not browser.complaints()


def test_a_network_says_when_it_will_be_full(browser):
    """Forty machines more each day for five days leave room for about eight days."""
    browser.go("networks/office")
    browser.sees("200 of 522 taken", "10.10.1.*", "200 taken", "Only for phones")
    browser.sees("0 to 200 taken")
    assert 7 <= int(re.search(r"At this pace it will be full in about (\d+) days", browser.text())[1]) <= 9
    browser.looks_right("network-of-four")
    for label, choice, words in (("Use over the last", "Last y", "12 months ago"), ("Range", "From 10.10.3", "0 of 10 taken")):
        browser.choose(label, choice)
        browser.sees(words)
        browser.misses("At this pace", "Reading the history")
    browser.press("10.11.0.0/28")
    browser.sees("Full. The next new client gets no address.")
    assert not browser.named("Add addresses") and not browser.named("Change")  # they are an administrator's
    assert not browser.complaints()


def test_many_networks_are_a_list_with_the_fullest_first(lab, browser):
    apply_settings(lab, SETTINGS + "".join(
        f"  - {{name: site-{i}, subnets: [{{subnet: 10.99.{i}.0/24, pools: [{{range: 10.99.{i}.9-10.99.{i}.99}}]}}]}}\n"
        for i in range(120)))
    browser.go("networks")
    browser.sees("124 networks, the fullest first", "1 to 100 of 124")
    assert re.findall(r"^(?:office|lan|campus)$", browser.text(), re.M) == ["office", "lan", "campus"]
    browser.click("Emptier ones")
    browser.sees("101 to 124 of 124", "site-119")
    browser.looks_right("networks-many")
    browser.type("Find a network", "10.9")
    browser.sees("1 to 100 of 120")
    browser.keys("9.57.33")  # the field has kept the focus and the caret while the list was drawn anew
    browser.misses("site-119", "office")
    browser.press("site-57")
    browser.sees("91 of 91 addresses are free")
    assert not browser.complaints()
    apply_settings(lab, SETTINGS)


def test_a_vlan_is_added_by_the_form_and_its_first_client_is_served(lab, browser):
    node = lab.nodes[1]
    client = RawClient(lab, lab.add_client("first", "02:00:00:00:40:01", "vlan40"))
    client.extra = [(12, b"first-one")]
    browser.enter(node, "admin", "networks")
    browser.press("Add a network")
    browser.sees("10.40.0.0/24 on lan0.40")
    for words in ("Add to the draft", "Review and apply", "Apply"):
        browser.press(words)
    browser.sees("is active")
    ack = client.obtain()
    client.close()
    assert ack and ack.type == ACK and (ack.server_id, ack.options[3]) == ("10.40.0.2", bytes([10, 40, 0, 1]))
    assert node.log_text().count("event=started") == 1
    browser.go("networks")
    browser.press("vlan40")
    browser.tab_to(f"{ack.yiaddr}, Leased, first-one")
    assert not browser.complaints()


def test_a_new_network_is_offered_what_the_others_have_and_a_gap_is_named(lab, browser):
    node = lab.nodes[1]
    [(before,)] = node.sql("select source from settings where in_force")
    own = "options: {routers: [192.168.77.254], domain-name-servers: [192.168.77.254], domain-name: lab.example}"
    text = SETTINGS.split("\n", 1)[1].replace("options: {routers: [192.168.77.254]}", own)
    waits = "delay-threshold: [{node: 2, value: 10s}]"
    text = re.sub(r"(  - name: \w+\n)", rf"\1    {waits}\n", text).replace(", subnets: [", f", {waits}, subnets: [")
    apply_settings(lab, text)
    browser.enter(node, "admin", "networks")
    browser.press("Add a network")
    browser.sees("10.40.0.0/24 on lan0.40")
    values = browser.driver.execute_script(
        "return Object.fromEntries(new FormData(document.querySelector('dialog[open] form')))")
    assert (values["router"], values["dns"], values["domain"]) == ("10.40.0.1", "10.40.0.1", "lab.example")
    assert "ntp" not in values
    browser.looks_right("add-network")
    browser.press("Add to the draft")
    browser.sees("Clients of 10.10.0.0/22 get no gateway and no DNS server")
    assert "Clients of 10.40.0.0/24" not in browser.text()
    for words in ("Review and apply", "Apply"):
        browser.press(words)
    browser.sees("is active")
    added = node.ctl("settings", "show").partition("name: vlan40")[2]
    assert re.search(r"delay-threshold:.*node: 2.*value: 10s", added, re.S), added
    client = RawClient(lab, lab.add_client("second", "02:00:00:00:40:02", "vlan40"))
    client.extra = [(55, bytes([3, 6, 15]))]
    options = client.obtain().options
    client.close()
    assert (options[6], options[15]) == (bytes([10, 40, 0, 1]), b"lab.example")
    apply_settings(lab, before)
    assert not browser.complaints()


def test_the_address_of_a_machine_that_chose_another_server_is_taken_away(lab):
    namespace, stranger = lab.add_client("leaver", "02:00:00:00:66:01"), "192.168.77.66"
    client = RawClient(lab, namespace)
    at = int(client.obtain().yiaddr.split(".")[3])

    def is_taken():
        client.new_transaction()
        client.answer(OFFER, "192.168.77.67", stranger)
        client.send(REQUEST, [(50, bytes([192, 168, 77, 67])), (54, bytes([192, 168, 77, 66]))])
        return request(lab.nodes[1], "GET", "/v1/networks/lan/map")["cells"].find("t") == at
    assert wait_for(is_taken, interval=0.2)
    client.close()
