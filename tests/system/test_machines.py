"""Machines: how the API and `who` find them, and what a person does with them in a browser, by the keyboard alone."""
import csv
import io
import json
import re
import urllib.parse
from concurrent.futures import ThreadPoolExecutor

import pytest
from browser import MARKUP, Browser
from conftest import ask_for_text, equal_rows, network, no_crash, offline_ca_lab
from https import offer
from lab import wait_for
from rawclient import ACK, BOOTP, DISCOVER, RawClient
from selenium.webdriver.common.keys import Keys

FORMULA = "=1+1,\"x\""
PRINTER, PHONE, BOX, ODD = "00:22:72:0a:10:0b", "02:00:00:00:0c:01", "00:22:72:00:0b:01", "02:00:00:00:0d:01"
LAPTOP = ("02:00:00:00:0a:01", "02:00:00:00:0a:02")
DUID = "00010001aabbccdd020000000a01"
RESERVED = "02:00:00:00:00:99"  # in the settings, as "printer"; it never comes
DESK = "02:00:00:00:0e:{:02x}"
POOL = 12
CROWD = 300


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab() as made:
        offer(made.nodes[1])
        made.start(network(pool=f"192.168.77.100-192.168.77.{100 + POOL - 1}"))
        made.desk = made.add_client("desk", "02:00:00:00:ee:01")
        yield made
        no_crash(made)


def client(lab, card, name, *extra, identifier=None):
    made = RawClient(lab, lab.desk, mac=bytes.fromhex(card.replace(":", "")), client_id=identifier and bytes.fromhex(identifier))
    made.extra = [(12, name.encode()), (55, bytes([1, 3, 6])), *extra]
    return made


def obtain(*words, **more):
    made = client(*words, **more)
    assert made.obtain().type == ACK
    made.close()
    return made.address


def port(name):
    return 82, bytes([1, len(name)]) + name.encode()


@pytest.fixture(scope="module")
def given(lab):
    """Addresses by card. The laptop has two cards, and the box starts in three stages."""
    made = {card: obtain(lab, card, "laptop", identifier=f"ff0000000{n}{DUID}") for n, card in enumerate(LAPTOP)}
    made[PRINTER] = obtain(lab, PRINTER, "BRN0A100B", port("sw-2 port 28"))
    made[PHONE] = obtain(lab, PHONE, "phone")
    made[BOX] = [obtain(lab, BOX, "box", identifier=stage) for stage in ("00" + "11" * 16, "0102", None)][-1]
    made[ODD] = obtain(lab, ODD, "odd", (60, MARKUP.encode()), (77, FORMULA.encode()), port(MARKUP))
    made.update({DESK.format(n): obtain(lab, DESK.format(n), f"desk-{n}") for n in (1, 10)})
    assert equal_rows(lab)
    return made


@pytest.fixture(scope="module")
def browser(lab, given):
    with Browser(lab.nodes[1].namespace, lab.folder) as made:
        yield made


def ask(lab, path, status=200, method="GET", body=None, node=1):
    code, _, text = ask_for_text(lab.nodes[node], method, f"/v1/{path}", body if body is None else json.dumps(body))
    assert code == status, (path, text)
    return json.loads(text)


def label(lab, card, text):
    ask(lab, f"labels/hw-address/{card}", method="PUT", body={"label": text})


def search(lab, text):
    return ask(lab, f"search?text={urllib.parse.quote(text)}")


def ids(answer):
    return [m["id"] for m in answer["machines"]]


# --- the API ---

def test_one_search_finds_a_machine_by_any_part(lab, given):
    label(lab, PRINTER, "Kopierer Büro")
    for text in ("rn0a", "kopierer Bü", given[PRINTER], given[PRINTER][-6:], "00:22:72:0a", "72-0A-10", "0022.720a", "720a.100b",
                 "2.720a.1", "0022720A100B", "0:22:72:a:10:b", "22 72 0a", "SW-2 port"):
        assert ids(search(lab, text)) == [PRINTER], text
    label(lab, PRINTER, "")
    assert search(lab, "kopierer")["total"] == 0
    assert set(ids(search(lab, "micro-fuel"))) == {PRINTER, BOX}
    assert ids(search(lab, "desk-1")) == [DESK.format(1), DESK.format(10)]  # the whole name before the one heard last
    assert search(lab, "bound")["total"] == 0  # a state is no part of a machine
    assert search(lab, "77.0/")["networks"] == search(lab, "LAN")["networks"] == [{"name": "lan", "subnet": "192.168.77.0/24"}]


def test_the_search_says_what_an_address_is(lab, given):
    free = next(a for n in range(100, 100 + POOL) if (a := f"192.168.77.{n}") not in given.values())
    for address, where, cell in ((free, "lan", "f"), (given[PHONE], "lan", "u"), ("192.168.77.9", "lan", "s"),
                                 ("192.168.77.254", "lan", "o"), ("10.9.9.9", None, None)):
        assert search(lab, address)["address"] == {"address": address, "network": where, "cell": cell, "free": cell == "f"}
    assert search(lab, "192.168.77")["address"] is None


def test_a_machine_is_one_whatever_it_is_asked_by(lab, given):
    for word in (*LAPTOP, "0200.0000.0A01", DUID, f"ff00000000{DUID}", given[LAPTOP[0]]):
        assert sorted(ask(lab, f"machines/{word}")["cards"]) == list(LAPTOP), word
    assert ask(lab, "machines/192.168.77.9") == ask(lab, f"machines/{RESERVED}")
    never = ask(lab, f"machines/{RESERVED}")
    assert (never["name"], never["address"], never["static"], never["seen_at"]) == ("printer", "192.168.77.9", True, None)
    assert ask(lab, "machines")["counts"] == {"all": 8, "online": 7, "new": 7, "static": 1, "blocked": 0, "waiting": 0}
    assert ids(ask(lab, "machines?unseen=yes")) == ids(ask(lab, "machines?online=no")) == [RESERVED]
    assert ask(lab, "machines?static=no&families=ipv4")["total"] == ask(lab, "machines?families=ipv4")["total"] > 0
    told = f"select count(*) from events where kind = 'new-client' and fields like '%hardware={BOX}%'"
    assert wait_for(lambda: lab.nodes[1].sql(told) == [(1,)])  # once, though it has started in three stages


def test_the_list_is_sorted_and_paged(lab, given):
    names = ["box", "BRN0A100B", "desk-1", "desk-10", "laptop", "odd", "phone", "printer"]
    for sort, wanted in (("name", names), ("-name", names[::-1])):
        pages = [ask(lab, f"machines?sort={sort}&limit=3&offset={offset}")["machines"] for offset in (0, 3, 6, 9)]
        assert [m["name"].lower() for page in pages for m in page] == [name.lower() for name in wanted]
    assert ids(ask(lab, "machines?sort=address&limit=1")) == [RESERVED]
    assert ids(ask(lab, "machines?sort=-port&limit=2")) == [PRINTER, ODD]  # those without a port come last
    assert ids(ask(lab, "machines"))[::7] == [DESK.format(10), RESERVED]


def test_russian_names_are_sorted_in_any_case(lab, given):
    names = ["архив", "Ёлка", "Жук", "Менеджер", "МФУ", "ноутбук", "Склад"]
    cards = [f"02:00:00:00:5a:0{len(names) - i}" for i in range(len(names))]
    for card, name in zip(cards, names):
        lab.nodes[1].ctl("reservation", "add", f"192.168.77.4{card[-1]}", "--hw-address", card, "--comment", name)
    try:
        assert [m["title"] for m in ask(lab, "machines?sort=title")["machines"] if m["id"] in cards] == names
    finally:
        for card in cards:
            lab.nodes[1].ctl("reservation", "remove", f"192.168.77.4{card[-1]}")


def test_every_kind_of_block_shows_on_the_machines_that_it_hits(lab, given):
    stranger = "02:00:00:00:77:77"
    assert ask(lab, "blocks/hw-prefix/00:22:72", 409, method="PUT")["harms"][0]["kind"] == "clients-unserved"
    for block, hit in (("hw-prefix/00:22:72", {PRINTER, BOX}), (f"client-id/01{PHONE.replace(':', '')}", {PHONE}),
                       (f"hw-address/{stranger}", {stranger})):
        ask(lab, f"blocks/{block}?force=yes", method="PUT", body={"comment": "why"})
        found = ask(lab, "machines?blocked=yes")
        assert set(ids(found)) == hit
        assert {f"{b['kind']}/{b['value']} {b['comment']}" for m in found["machines"] for b in m["blocks"]} == {f"{block} why"}
        ask(lab, f"blocks/{block}", method="DELETE")
    ask(lab, f"machines/{stranger}", 404)


def test_a_story_tells_leases_that_are_over_and_renewals_as_one(lab, given):
    card = DESK.format(2)
    made = client(lab, card, "visitor")
    address = made.obtain().yiaddr

    def renewals():
        made.rebind(0.3)
        return lab.nodes[1].sql(f"select count(*) from events where kind = 'renewed' and hw_address = '{card}'")[0][0] >= 2
    assert wait_for(renewals)
    first = ask(lab, f"machines/{card}")["first_seen_at"]
    ask(lab, f"leases/{address}:release", method="POST", body={"force": True})
    assert made.obtain().yiaddr == address
    made.close()
    told = ask(lab, f"machines/{card}/story")
    story = [entry for entry in told["story"] if entry["kind"] != "message"]
    assert [entry["kind"] for entry in story] == ["bound", "released", "renewed", "bound"]
    assert story[2]["count"] >= 2 and {entry["address"] for entry in story} == {address}
    assert told["machine"]["first_seen_at"] == first == story[3]["at"] < told["machine"]["leases"][0]["started_at"]
    assert re.fullmatch(r"\.{189,191}h+[l.]?", told["hours"])
    ask(lab, f"leases/{address}:release", method="POST", body={"force": True})
    gone = ask(lab, f"machines/{address}")
    assert (gone["id"], gone["address"], gone["online"]) == (card, None, False)


def test_a_story_leaves_out_that_a_node_was_not_in_turn(lab, given):
    heard = {n: [m["reason"] for m in ask(lab, f"clients/01{PHONE.replace(':', '')}", node=n)["messages"]] for n in lab.nodes}
    idle = [n for n, reasons in heard.items() if "OFFERED" not in reasons]
    assert len(idle) == 2 and all(heard[n] for n in idle), heard
    for n in idle:
        assert [entry["kind"] for entry in ask(lab, f"machines/{PHONE}/story", node=n)["story"]] == ["bound"], heard


def test_bad_input_gets_a_clear_answer(lab, given):
    for path, words in (("search", "text: expected"), ("search?text=", "text: expected"),
                        (f"search?text={'x' * 401}", "1 to 400"),
                        ("machines?sort=size", "sort: expected"), ("machines?sort=-", "sort: expected"),
                        ("machines?online=x", "online"), ("waiting?limit=1001", "1 to 1000"),
                        ("machines/printer", "expected an address"), ("machines/%27/story", "expected"),
                        ("history?search=", "search: expected")):
        assert words in ask(lab, path, 400)["detail"], path
    for text in ("%27%20OR%201--", "%25", "%ff%fe", "%5C", "1:" * 31, "a" * 62 + ".", "0.0.0.0"):
        assert ask(lab, f"search?text={text}")["total"] == 0, text
        assert ask(lab, f"history?search={text}")["history"] == []
    assert ask(lab, "machines?offset=4294967295")["machines"] == []
    for path, body in ((f"hw-address/{PHONE}", {"label": "a\nb"}), (f"hw-address/{PHONE}", {"label": "x" * 256}),
                       (f"hw-address/{PHONE}", {}), ("hw-address/xyz", {"label": "x"}), ("hw-prefix/02:00:00", {"label": "x"})):
        ask(lab, f"labels/{path}", 400, "PUT", body)


def test_who_takes_a_word_for_a_part_only_when_no_machine_is_called_so(lab, given):
    def who(*words):
        return {row["hw_address"] for row in json.loads(lab.nodes[2].ctl("who", *words, "--json"))}
    assert wait_for(lambda: who("esk-1") == {DESK.format(1), DESK.format(10)})
    assert who("desk-1") == {DESK.format(1)}
    assert who("0022.720a") == who("sw-2 port") == who(given[PRINTER][-6:]) == {PRINTER}
    assert who("apto") == set(LAPTOP)
    assert who("desk-1", "--hw-address", DESK.format(10)) == set()
    assert who("192.168.77.10") == who("nobody") == who("esk-1", "--at", "2020-01-01T00:00:00Z") == set()


def test_one_search_finds_comments_and_labels_as_people_type_them(lab, given):
    node, absent = lab.nodes[1], "02:00:00:00:0f:01"

    def found(text):
        quoted = urllib.parse.quote(text)
        return [{row["hw_address"] for row in rows} for rows in (
            ask(lab, f"search?text={quoted}")["machines"], ask(lab, f"leases?search={quoted}")["leases"],
            json.loads(node.ctl("who", text, "--json")))]
    node.ctl("reservation", "add", given[PRINTER], "--hw-address", PRINTER, "--comment", "Принтер, приёмная")
    node.ctl("reservation", "add", "192.168.77.30", "--hw-address", absent, "--comment", "Принтер на складе")
    ask(lab, f"labels/hw-address/{PHONE}", method="PUT", body={"label": "Телефон Анны"})
    try:
        assert found("ПРИЕМНАЯ принт") == [{PRINTER}] * 3
        assert found("анны") == [{PHONE}] * 3
        assert found("Сканер") == [set()] * 3
        said = node.ctl("who", "принтер")
        assert given[PRINTER] in said and "reserved 192.168.77.30" in said and "Принтер на складе" in said
    finally:
        ask(lab, f"labels/hw-address/{PHONE}", method="PUT", body={"label": ""})
        for address in (given[PRINTER], "192.168.77.30"):
            node.ctl("reservation", "remove", address)


# --- the pages ---

@pytest.fixture
def operating(lab, browser):
    """The browser is signed in as an operator, whichever tests ran before."""
    if "token operate" not in browser.driver.execute_script("return document.getElementById('foot')?.textContent ?? ''"):
        browser.enter(lab.nodes[1], "operate")


def rows_of(browser):
    return browser.driver.execute_script("return [...document.querySelectorAll('tbody .name a')].map((a) => a.text)")


def columns_of(browser):
    return browser.driver.execute_script("return [...document.querySelectorAll('thead th')].map((th) => th.textContent)")


def test_who_may_read_finds_sorts_and_saves_and_changes_nothing(lab, browser, given):
    label(lab, ODD, MARKUP)
    browser.enter(lab.nodes[1], "read", "machines?search=desk")
    browser.until(lambda: rows_of(browser) == ["desk-1", "desk-10"])
    assert columns_of(browser) == ["Client", "MAC address", "Vendor", "Address", "Network", "Lease ends", "Seen"]  # no ports
    browser.press("Client")
    browser.until(lambda: rows_of(browser) == ["desk-10", "desk-1"])
    browser.type("Show only clients with", "0200.0000.0d")
    browser.until(lambda: rows_of(browser) == [MARKUP])
    browser.press("Export")
    browser.press("Leases")
    [lease] = csv.DictReader(io.StringIO(browser.saved("leases.csv")))
    assert (lease["address"], lease["vendor_class"], lease["user_class"]) == (given[ODD], MARKUP, f"'{FORMULA}")
    browser.go("machines")
    browser.sees("1 to 9 of 9 clients", "American Micro-Fuel", "never")
    assert columns_of(browser) == ["Client", "MAC address", "Vendor", "Address", "Network", "Port", "Lease ends", "Seen"]
    printer = browser.driver.execute_script(
        "return [...document.querySelectorAll('tbody tr')].map((r) => [...r.cells].map((c) => c.textContent))"
        ".find((cells) => cells[0] == 'BRN0A100B')")
    assert printer[1:3] == [PRINTER, "American Micro-Fuel"] and re.fullmatch(r"in \d+ min", printer[6])
    assert rows_of(browser).count("laptop") == rows_of(browser).count("box") == 1
    assert not browser.named("Reserve an address")
    browser.looks_right("machines")
    browser.click("Export")
    browser.looks_right("export")
    browser.click("This list")
    assert [row["name"] for row in csv.DictReader(io.StringIO(browser.saved("machines.csv")))] == rows_of(browser)
    browser.go(f"machine/{given[ODD]}")
    browser.press("Leases and more")
    browser.sees(MARKUP, "First seen", "subnet-mask (1)", f"Got {given[ODD]} from node 1.", "Was renamed", "bound")
    assert not browser.driver.find_elements("css selector", "#content button")
    browser.looks_right("machine-markup")
    browser.control("k")
    browser.keys("onerror")
    browser.sees("1 client")
    browser.looks_right("search")
    browser.keys(Keys.ESCAPE)
    assert not browser.complaints()


def test_the_printer_is_found_renamed_and_made_static_and_all_is_undone(lab, browser, given, operating):
    node, address = lab.nodes[1], given[PRINTER]
    reserved = f"select hw_address, author from reservations where address = '{address}'"
    browser.keys("/", "0022.720A", Keys.ENTER)
    browser.sees("sw-2 port 28", "Has a lease, seen")
    browser.press("Rename")
    browser.type("Name", "Copy room printer" + Keys.ENTER)
    browser.sees("is called Copy room printer now.", "Sends host name")
    browser.press("Make static")
    browser.sees(f"Copy room printer keeps {address} permanently.", f"Reserved: {address}")
    assert node.sql(reserved) == [(PRINTER, "token operate")] and browser.focus() == "Rename"
    browser.looks_right("machine")
    browser.control("z")
    browser.sees("Undone.", "Make static")
    assert node.sql(reserved) == []
    browser.press("Rename")
    browser.type("Name", "Other" + Keys.ENTER)
    browser.sees("is called Other now.")
    browser.press("Undo")
    browser.sees("Undone.")
    assert node.sql(f"select label from labels where value = '{PRINTER}'") == [("Copy room printer",)]
    assert not browser.complaints()


def test_a_phone_is_blocked_and_unblocked(lab, browser, given, operating):
    phone = client(lab, PHONE, "phone")
    browser.keys("/", "phon", Keys.ENTER)
    browser.sees(PHONE)
    browser.press("Block")
    browser.sees("by any of these")
    browser.keys(Keys.ENTER)
    browser.sees("phone is blocked.", "Blocked by token operate")
    assert browser.focus() == "Unblock"
    assert wait_for(lambda: phone.send(DISCOVER) or ids(ask(lab, "waiting")) == [PHONE])
    browser.go("machines?show=none")
    browser.press("Unblock", beside="phone")
    browser.sees("phone is unblocked.")
    assert wait_for(lambda: phone.obtain().yiaddr == given[PHONE] and ids(ask(lab, "waiting")) == [])
    phone.close()

    browser.go("machines?show=blocked")
    browser.press("Add a block")
    browser.tab_to("What")
    browser.keys(Keys.DOWN, Keys.TAB, "00:22:72", Keys.TAB, "lost", Keys.ENTER)
    browser.sees("This change is harmful", "would get no answer when they renew")
    browser.press("Make the change")
    browser.sees("00:22:72 is blocked.", "MACs that begin with 00:22:72", "1 to 2 of 2", "“lost”")
    browser.looks_right("blocked")
    browser.press("Unblock", beside="box")
    browser.sees("every client whose MAC begins with 00:22:72")
    browser.press("Unblock")
    browser.sees("box is unblocked.", "No client matches.")
    assert lab.nodes[1].sql("select * from blocks") == []


def test_a_free_address_is_reserved_from_the_search_and_a_refusal_stays_in_the_dialog(lab, browser, given, operating):
    stored = "select hostname from reservations where address = '192.168.77.60'"
    browser.keys("/", "192.168.77.60", Keys.DOWN, Keys.ENTER)
    browser.type("MAC", "00:22:72:00:00:77")
    browser.type("Host name", "press")
    browser.type("Address", given[PHONE] + Keys.ENTER)
    browser.sees(f"{given[PHONE]} is held by client {PHONE}")
    browser.type("Address", "192.168.77.60" + Keys.ENTER)
    browser.sees("192.168.77.60 is reserved.", "Undo")
    browser.go("machine/192.168.77.60")
    assert not browser.named("Undo")
    browser.go("machines?show=static")
    browser.press("press")
    browser.press("Change")
    browser.type("Host name", "gate" + Keys.ENTER)
    browser.sees("The reservation is changed.", "gate")
    browser.control("z")
    browser.sees("Undone.", "press")
    browser.press("Remove")
    browser.sees("The reservation is removed.")
    assert lab.nodes[1].sql(stored) == []
    browser.control("z")
    browser.sees("Undone.", "Reserved: 192.168.77.60")
    assert lab.nodes[1].sql(stored) == [("press",)]
    browser.go(f"machine/{RESERVED}")
    browser.sees("Never seen", "Only an administrator can change this reservation.")
    browser.click("Leases and more")
    assert not browser.named("No longer static")


def test_a_host_name_is_given_to_each_card_and_stays_when_the_address_is_made_static(lab, browser, given, operating):
    named = "select count(*), count(address) from reservations where hostname = 'anna'"
    browser.go(f"machine/{LAPTOP[0]}")
    browser.click("Leases and more")
    browser.click("Give a host name")
    browser.type("Host name", "anna" + Keys.ENTER)
    browser.sees("Its host name is anna now.", "Sends host name")
    for words, told, n_static in (("Make static", "permanently.", 2), ("No longer static", "from now on.", 0)):
        browser.click(words)
        browser.sees(told)
        assert lab.nodes[1].sql(named) == [(2, n_static)]


def test_a_new_machine_waits_behind_a_button_and_is_named_on_home(lab, browser, given, operating):
    browser.go("machines?sort=-seen")
    before = browser.until(lambda: rows_of(browser))
    obtain(lab, DESK.format(3), "newcomer")
    browser.driver.execute_script("const now = Date.now; Date.now = () => now() + 10000")  # so the page asks again
    browser.sees("1 new")
    assert rows_of(browser) == before
    browser.click("1 new")
    browser.until(lambda: rows_of(browser) == ["newcomer", *before])
    browser.go("home")
    browser.click("Rename")
    browser.keys("till", Keys.ENTER)
    browser.sees("newcomer is called till now.")


def test_home_calls_a_client_without_an_address_by_its_given_name(lab, browser, given, operating):
    card = DESK.format(60)
    label(lab, card, "Till 2")
    till = client(lab, card, "android-5f3c")

    def is_refused():
        till.new_transaction()
        till.send(BOOTP)
        return card in ids(ask(lab, "waiting"))
    assert wait_for(is_refused)
    browser.go("home")
    browser.sees("Till 2 asked in the last hour.")
    assert "android-5f3c" not in browser.text()
    assert till.obtain().type == ACK
    till.close()
    assert wait_for(lambda: card not in ids(ask(lab, "waiting")))


def test_what_cannot_be_undone_asks_first(lab, browser, given, operating):
    for n, words, state in ((1, "Free the address", "revoked"), (1, "Free the address", "released"),
                            (10, "Stop renewing", "revoked")):
        address = given[DESK.format(n)]
        browser.go(f"machine/{address}")
        browser.click("Leases and more")
        browser.click(words)
        browser.sees("This cannot be undone.")
        if state == "released":
            browser.tab_to("The client is gone, so free the address at once")
            browser.keys(Keys.SPACE)
        browser.click(words)
        browser.sees(f"{address} is free" + ("." if state == "released" else " from"), f"{address}, {state}")
    assert not browser.complaints()


def test_a_crowd_at_a_full_pool_is_listed_on_every_node_and_gets_a_larger_pool(lab, browser, given, operating):
    for n in range(sum(pool["free"] for pool in ask(lab, "status")["pools"])):
        obtain(lab, DESK.format(100 + n), f"late-{n}")
    assert equal_rows(lab)
    crowd = client(lab, "02:00:00:01:00:00", "guest", port("ap-7"))
    cards = {(bytes([2, 0, 0, 1]) + n.to_bytes(2, "big")).hex(":") for n in range(CROWD)}

    def ask_again():
        for card in sorted(cards - set(ids(ask(lab, "waiting"))))[:50]:
            crowd.hardware = bytes.fromhex(card.replace(":", ""))
            crowd.new_transaction()
            crowd.send(DISCOVER)
        return all(set(ids(ask(lab, "waiting", node=n))) == cards for n in lab.nodes)
    assert wait_for(ask_again), [m["refused"] for m in ask(lab, "waiting")["machines"] if m["id"] not in cards]
    crowd.close()
    waiting = next(m for m in ask(lab, "waiting", node=3)["machines"] if m["refused"]["reason"] == "POOL_EXHAUSTED")
    assert (waiting["port"], waiting["network"], waiting["address"]) == ("ap-7", "lan", None)
    assert ask(lab, "status", node=2)["n_waiting"] == CROWD
    browser.go("machines?show=none")
    text = browser.driver.execute_script("return document.body.innerText")  # WebDriver takes seconds to read so many
    assert f"{CROWD} clients asked in the last hour" in text and "lan is full" in text and text.count("ap-7") == CROWD
    assert "Add addresses" not in text  # that is for an administrator
    full = f"Nothing is free in the pool 192.168.77.100-192.168.77.{100 + POOL - 1}."
    assert full in text
    browser.go("home")
    browser.sees(f"{full} {CROWD} clients wait for an address.")
    label(lab, waiting["id"], "Visitor's phone")
    browser.enter(lab.nodes[1], "admin", "machines?show=none&search=visitor%27s")
    browser.sees("1 client asked")
    browser.looks_right("no-address")
    browser.press("Visitor's phone")
    browser.sees("It asks for an address and gets none. lan is full.")
    browser.looks_right("machine-waiting")
    for words in ("Add addresses", "Review and apply", "Apply"):
        browser.press(words)
    browser.sees("Version 2")
    address = obtain(lab, waiting["id"], "guest")
    assert not ask(lab, f"machines/{waiting['id']}")["waiting"]
    ask(lab, f"leases/{address}:release", method="POST", body={"force": True})
    ask(lab, "reservations", method="POST", body={"address": address, "hw-address": DESK.format(4)})
    assert wait_for(lambda: obtain(lab, DESK.format(4), "next") == address)
    assert wait_for(lambda: waiting["id"] not in ids(ask(lab, "waiting")))  # although no lease tells any more that it was served
    assert ask(lab, f"machines/{waiting['id']}")["leases"] == [] and ask(lab, f"machines/{address}")["id"] == DESK.format(4)
    assert not browser.complaints()


def test_the_list_of_other_blocks_says_when_it_shows_a_part(lab, browser, given, operating):
    with ThreadPoolExecutor(16) as pool:
        list(pool.map(lambda n: ask(lab, f"blocks/address/10.8.{n // 200}.{n % 200 + 1}", method="PUT"), range(1001)))
    total = ask(lab, "sql", method="POST", body={"sql": "select count(*) from blocks where kind in ('address', 'hw-prefix')"})
    browser.go("machines?show=blocked")
    assert f"These are 1,000 of {total['rows'][0][0]:,}." in browser.driver.execute_script("return document.body.innerText")
