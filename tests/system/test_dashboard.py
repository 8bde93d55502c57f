"""The frame of the dashboard, Home, Cluster and Activity, in a real browser and by the keyboard: from a cluster without
settings on, through its problems, until the node is gone."""
import glob
import gzip
import json
import os
import re

import pytest
from api_socket import get
from browser import MARKUP, Browser, Keys
from conftest import ROOT, apply_settings, ask_for_text, network, no_crash, offline_ca_lab
from https import offer
from lab import wait_for
from rawclient import DISCOVER, OFFER, REQUEST, RawClient
from terminal import on_a_terminal

FILES = sorted(glob.glob(os.path.join(ROOT, "server/manage/dashboard/*")))
SERVER, CARD = "192.168.77.66", "00:22:72:00:66:66"
MAC = "00:22:72:00:00:{:02x}"
WITH_ALERTS = """
const real = fetch;
window.fetch = (path, how) => real(path, how).then(async (answer) => !path.includes("/status") || !answer.ok ? answer
  : Response.json({ ...await answer.json(), alerts: arguments[0] }));
"""


def text_of(path):
    with open(os.path.join(ROOT, path), encoding="ascii") as f:
        return f.read()


@pytest.fixture(scope="module")
def lab():
    """Three nodes with HTTPS and without settings."""
    with offline_ca_lab() as made:
        for node in made.nodes.values():
            offer(node)
            node.configure(made.nodes, "")
            os.remove(os.path.join(node.folder, "network.yaml"))
            node.start()
        made.desk = made.add_client("desk", "02:00:00:00:ee:01")
        yield made
        no_crash(made, killed=(1,))


@pytest.fixture(scope="module")
def browser(lab):
    with Browser(lab.nodes[1].namespace, lab.folder) as made:
        yield made


@pytest.fixture
def page(browser):
    """The browser, which has nothing to complain of afterwards."""
    yield browser
    assert not browser.complaints()


def machine(lab, mac, name):
    made = RawClient(lab, lab.desk, mac=bytes.fromhex(mac.replace(":", "")))
    made.extra = [(12, name.encode()), (60, MARKUP.encode())]
    return made


def kinds(node):
    return [alert["kind"] for alert in get(node, "/v1/status")["alerts"]]


def shown(node, *words):
    """What a command says to a person, without its line breaks."""
    text = re.sub("\x1b\\[[0-9]*m", "", on_a_terminal(100, *words, "--socket", node.socket))
    return " ".join(text.split())


def test_all_files_together_are_small_and_each_is_used(lab):
    assert wait_for(lambda: lab.nodes[1].get("/healthz"))
    served = [ask_for_text(lab.nodes[1], "GET", f"/dashboard/{os.path.basename(path)}") for path in FILES]
    assert {status for status, _, _ in served} == {200}
    assert len(gzip.compress("".join(text for _, _, text in served).encode())) < 182500
    used, waiting = set(), ["dashboard.html", "setup.html"]
    while waiting:
        used.add(name := waiting.pop())
        named = re.findall(r'"\.?/(?:dashboard/)?(\w+\.(?:js|css))"', text_of(f"server/manage/dashboard/{name}"))
        waiting += set(named) - used
    assert used == set(map(os.path.basename, FILES))


def test_every_class_of_the_styles_is_used():
    styles = re.sub(r"\{[^{}]*\}|/\*.*?\*/", " ", "".join(text_of(f) for f in FILES if f.endswith(".css")), flags=re.S)
    words = set(re.findall(r"[\w-]+", "".join(text_of(f) for f in FILES if not f.endswith(".css"))))
    assert {name for name in re.findall(r"[.#]([a-z][\w-]*)", styles) if not {name, name.removeprefix("is-")} & words} == set()


def test_home_leads_from_an_empty_cluster_to_its_first_network(lab, page):
    node = lab.nodes[1]
    assert wait_for(lambda: node.get("/healthz") and kinds(node) == ["no-settings"], 60)
    page.enter(node, "admin")
    page.sees("1 thing needs you", "There are no settings yet")
    page.press("Add a network", beside="There are no settings yet")
    page.field("Subnet")
    page.go("home")
    apply_settings(lab, network(pool="192.168.77.100-192.168.77.102"))
    page.sees("All is well so far", "No request from lan has been seen yet.", "applied version 1 of the settings")
    page.until(lambda: page.driver.title == "All is well so far, lab")
    assert wait_for(lambda: re.match(r"No request from lan .* 1 node may fail.* All is well so far", shown(node, "status")))


def test_home_leads_from_a_full_pool_to_a_larger_one(lab, page):
    node = lab.nodes[1]
    for number in (1, 2, 3):
        client = machine(lab, MAC.format(number), f"desk-{number}")
        assert client.obtain()
        client.close()
    assert ask_for_text(node, "PUT", f"/v1/labels/hw-address/{MAC.format(3)}", json.dumps({"label": MARKUP}))[0] == 200
    page.sees("1 thing needs you", "lan is full")
    page.until(lambda: page.driver.title == "(1) 1 thing needs you, lab")
    alert = "1 thing needs you CRITICAL lan is full lan: no address of 192.168.77.0/24 is free; enlarge its pools - Enlarge"
    assert wait_for(lambda: alert in shown(node, "status"))
    head = "New clients in lan get no address; known ones keep theirs.\n"
    assert wait_for(lambda: node.ctl("status", check=False).startswith(head))
    page.press("Add addresses")
    page.press("Review and apply")
    page.press("Apply")
    page.sees("Version 2")
    page.press("Home")
    page.sees("All is well")


def test_home_names_a_machine_that_got_nothing_but_not_one_that_is_blocked(lab, page):
    node = lab.nodes[1]
    node.ctl("block", "add", "--hw-address", MAC.format(2), "--comment", "f\u00fcr <b>immer</b>")
    blocked, lost = machine(lab, MAC.format(2), "desk-2"), machine(lab, MAC.format(9), "lost")

    def are_refused():
        blocked.send(DISCOVER)
        lost.send(REQUEST, [(50, bytes([192, 168, 77, 100]))])  # the address of another
        return len(get(node, "/v1/status")["refused"]) == 2
    assert wait_for(are_refused, interval=0.2), get(node, "/v1/status")["refused"]
    page.sees("1 client got no address", "lost asked in the last hour")
    page.press("See why")
    page.until(lambda: page.driver.current_url.endswith("#machines?show=none"))
    assert lost.obtain()
    for client in (blocked, lost):
        client.close()
    page.go("home")
    page.sees("All is well")


def test_an_operator_finds_another_server_and_accepts_it(lab, page):
    node, other, taken = lab.nodes[1], machine(lab, CARD, "router"), machine(lab, MAC.format(7), "taken")
    assert other.obtain()

    def is_told():
        other.answer(OFFER, "192.168.77.210", SERVER)
        taken.send(REQUEST, [(50, bytes([192, 168, 77, 210])), (54, bytes([192, 168, 77, 66]))])
        return [(r["hw_address"], r["n_clients"]) for r in get(node, "/v1/status")["rogue_servers"]] == [(CARD, 1)]
    assert wait_for(is_told, 60, 0.3)
    other.close()
    taken.close()
    alert, = get(node, "/v1/status")["alerts"]
    assert (alert["kind"], alert["subject"]) == ("other-server", SERVER) and alert["since"]
    page.enter(node, "operate")
    page.sees("1 thing needs you", "A rogue DHCP server answers in lan", "has taken 1 client")
    page.press("Show it")
    page.sees("router", "This is a rogue DHCP server.", "It has taken 1 client.\ntaken", CARD, "American Micro-Fuel")
    page.looks_right("stranger")
    page.press("It belongs here")
    page.sees("This DHCP server belongs here.")
    assert page.focus() == "It does not belong here"
    assert wait_for(lambda: not any(map(kinds, lab.nodes.values())))
    page.control("z")
    page.sees("Undone.", "This is a rogue DHCP server.")
    assert node.sql(f"select id from reservations where hw_address = '{CARD}'") == []


def test_accepting_a_server_keeps_the_reservation_that_it_has(lab, page):
    node, mine = lab.nodes[1], f"select address, tags from reservations where hw_address = '{CARD}'"
    body = {"hw-address": CARD, "address": "192.168.77.66", "tags": ["attic"]}
    assert ask_for_text(node, "POST", "/v1/reservations", json.dumps(body))[0] == 200
    page.press("It belongs here")
    assert wait_for(lambda: node.sql(mine) == [(SERVER, "attic dhcp-server")])
    page.press("It does not belong here")
    assert wait_for(lambda: node.sql(mine) == [(SERVER, "attic")])


def test_activity_says_who_did_what_and_keeps_new_rows_waiting(lab, page):
    node = lab.nodes[1]
    page.press("Activity")
    page.sees("Today", 'blocked desk-2: "f\u00fcr <b>immer</b>".', f"New client in lan: {MARKUP} (American Micro-Fuel",
              f"A rogue DHCP server, {SERVER} (router), began to answer in lan.", f"made a reservation of {SERVER} for router.")
    page.press("Done by people")
    page.misses("New client")
    page.sees("applied version 2 of the settings")
    node.ctl("block", "add", "--hw-address", MAC.format(0x55))
    page.sees("1 new")
    assert MAC.format(0x55) not in page.text()
    page.press("1 new")
    page.sees(f"blocked {MAC.format(0x55)}.")


def test_events_are_sentences_for_a_person_and_begin_at_a_time(lab):
    node = lab.nodes[1]
    first, second = get(node, "/v1/events?kind=settings-changed")["events"]
    assert first["text"] == f"{first['author']} applied version 1 of the settings."
    assert get(node, f"/v1/events?kind=settings-changed&since={second['at']}")["events"] == [second]
    said = shown(node, "events", "--since", first["at"])
    assert re.search(r"\d\d:\d\d:\d\d [A-Z+-]\S+ desk-1 got 192.168.77.10\d in lan. \(bound\)", said), said
    assert node.ctl("events").split()[:5] == ["NUMBER", "TIME", "EVENT", "NODE", "WHAT"]


def test_every_kind_of_alert_shows_its_next_step_and_leads_to_its_cure(lab, page):
    """The page gets a status with all kinds. The place that fixes one exists; an earlier test has started the rogue server."""
    rows = text_of("server/manage/admin/status/alerts.def").split("\nALERT(")[1:]
    every = {row.split('"')[1]: row.partition('.place = "')[2].partition('"')[0] for row in rows}
    assert len(every) > 30
    subjects = {"other-server": SERVER, "relay-unknown": "10.40.0.1", "network-unknown": "lan0"}
    alerts = [{"kind": kind, "severity": "warning", "node": 1, "network": "lan", "since": None, "title": f"Title of {kind}.",
               "subject": subjects.get(kind, "192.168.77.0/24"), "summary": "words", "steps": [f"Fix `{kind}` so."],
               "place": place} for kind, place in every.items()]
    page.enter(lab.nodes[1], "admin")
    page.driver.execute_script(WITH_ALERTS, alerts)
    page.sees(alerts[-1]["title"])
    cures = page.driver.execute_script("""
        return [...document.querySelectorAll(".problems > li")]
          .map((one) => [one.querySelector(".next").innerText, one.querySelector("a.button")?.hash.slice(1)]);""")
    assert [step for step, _ in cures] == [f"Fix {kind} so." for kind in every]
    places = {kind: place for kind, (_, place) in zip(every, cures) if place}
    assert set(places) == {kind for kind, place in every.items() if place not in ("", "names")}
    for place in set(places.values()):
        page.go(place)
        for kind in (kind for kind in places if places[kind] == place):
            forms = {"add=": "Subnet", "grow=": "Review and apply", "field=": "More settings"}
            page.sees(next((words for form, words in forms.items() if form in place), f"Fix {kind} so."))
        page.forget_drafts()


def test_the_job_of_a_step_gives_it_a_button_whatever_its_words(lab, page):
    job = {"step": 1, "name": "remove", "node": 2, "text": "Dann weg damit", "label": "Remove node 2", "page": "cluster"}
    alert = {"kind": "of-a-later-release", "severity": "warning", "title": "Neu", "summary": "eins; zwei", "jobs": [job],
             "steps": ["Run `leasehold recover` here.", "Dann weg damit: `leasehold node remove 2`"]}
    page.enter(lab.nodes[1], "admin")
    page.driver.execute_script(WITH_ALERTS, [alert])
    page.unfold("Eins; zwei.", "Run leasehold recover here.", "Dann weg damit: press \u201cRemove node 2\u201d under Cluster.")
    page.click("Remove node 2")
    page.sees("Remove node 2 for good?")
    page.click("Cancel")


def test_an_administrator_pauses_a_node_and_lets_another_lead(lab, page):
    node = lab.nodes[1]
    page.enter(node, "admin", "cluster")
    page.sees("All nodes answer", "1 node may fail", "Node 1 runs Leasehold")
    page.press("Pause", beside="Node 3")
    page.sees("Node 3 is paused.", "2 of 3 nodes answer")
    assert page.focus() == "Resume"
    page.keys(Keys.ENTER)
    page.sees("Node 3 answers again.", "All nodes answer")
    page.press("Make leader", beside="Node 3")
    page.sees("Node 3 is the leader.")
    page.press("Pause", beside="Node 3")
    page.press("Undo")
    page.sees("Undone.")
    assert wait_for(lambda: node.sql("select node from nodes where draining") == [])


def test_to_pause_the_last_node_takes_a_second_word_and_home_shows_the_way_back(lab, page):
    for number in (2, 3):
        lab.nodes[1].ctl("node", "drain", str(number))
    page.go("home")
    page.press("Show the nodes", beside="Only node 1 is not paused")
    page.sees("1 of 3 nodes answer")
    page.press("Pause", beside="Node 1")
    page.press("Pause anyway")
    page.sees("No node answers new clients")
    page.go("home")
    page.press("Show the nodes", beside="No node answers in lan")
    for number in (1, 2, 3):
        page.press("Resume", beside=f"Node {number}")
        page.sees(f"Node {number} answers again.")
    page.sees("All nodes answer")


@pytest.mark.parametrize("role, buttons", [("operate", ["It belongs here"]), ("read", [])])
def test_a_role_sees_only_the_buttons_that_it_may_use(lab, page, role, buttons):
    page.enter(lab.nodes[1], role)
    seen = []
    for place in ("cluster", "backups", "receivers", "tokens", f"stranger/lan/{SERVER}"):
        page.go(place)
        seen += page.value_of(lambda: [button.text for button in page.driver.find_elements("css selector", "#content button")])
    assert seen == ["Save the status", "Download the certificates", *buttons]


def test_an_unknown_address_leads_to_the_first_page(lab, page):
    for unknown in "overview", "constructor/%":
        page.go("cluster")
        page.until(lambda: page.driver.find_elements("css selector", ".page.cluster"))
        page.go(unknown)
        page.until(lambda: page.driver.find_elements("css selector", ".page.home"))


def test_every_page_fits_can_be_read_and_keeps_names_as_text(lab, page):
    page.enter(lab.nodes[1], "admin")
    for place in ("home", "activity", "cluster", "backups", "networks", "networks/lan", "machines", "machines?show=none",
                  f"machine/{MAC.format(3)}", "settings"):
        page.go(place)
        page.looks_right(re.sub(r"\W+", "-", place))
    loaded = page.driver.execute_script("return performance.getEntriesByType('resource').map((r) => r.name)")
    assert loaded and all(name.startswith(lab.nodes[1].url) for name in loaded)


@pytest.mark.parametrize("style, value, told", [("minWidth", "400px", "px wide"), ("opacity", "0.4", "h1")])
def test_a_page_that_is_too_wide_or_too_faint_is_noticed(page, style, value, told):
    page.go("cluster")
    page.driver.execute_script("document.querySelector('main').style[arguments[0]] = arguments[1]", style, value)
    with pytest.raises(AssertionError, match=told):
        page.looks_right("spoilt")
    page.driver.execute_script("document.querySelector('main').style[arguments[0]] = ''", style)


def test_the_page_shows_the_way_when_its_node_is_gone(lab, page):
    page.go("home")
    lab.nodes[1].kill()
    page.sees("Node 1 does not answer.", "This node is unreachable")
    page.misses("as it was", "show the same")
    page.looks_right("gone")
    page.press("Continue at node 2")
    page.until(lambda: page.driver.current_url.startswith(lab.nodes[2].url))
    page.enter(lab.nodes[2], "read")
    page.sees("Seen by node 2", "Node 1 is unreachable", "If one more fails")
    page.looks_right("home-troubled")
    page.press("Show the nodes", beside="Node 1 is unreachable")
    page.unfold("2 of 3 nodes answer", "press \u201cRejoin node 1\u201d", "last seen")
    page.looks_right("cluster-troubled")
