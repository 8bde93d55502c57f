"""In a real browser, by the keyboard: the IPv6 tab of a network, "Make static" for both families, and the import of
reservations from a CSV file."""
import pytest
from browser import MARKUP, Browser, Keys
from conftest import no_crash, offline_ca_lab
from dhcp6 import fqdn, ia_na, ia_pd
from https import offer
from rawclient6 import Cable, Client6
from reservation_page import DESK, NAS, PRINTER, added, ask, choose, obtain4, obtain6, octets

SETTINGS = f"""\
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        conflict-detection: no
        pools: [{{range: 192.168.77.100-192.168.77.200}}]
        reservations: [{{hw-address: "{PRINTER}", address: 192.168.77.9, hostname: printer}}]
    ipv6:
      subnets: [{{subnet: "2001:db8:77::/64"}}, {{subnet: "fd77::/64", range: "::100-::1ff"}}]
      delegation: [{{prefix: "2001:db8:8000::/48", length: 56}}]
  - name: far
    subnets: [{{subnet: 10.9.0.0/16}}]
    ipv6:
      subnets: [{{subnet: "2001:db8:9::/64", range: "::7-::3ee"}}]
      delegation: [{{prefix: "2001:db9::/32", length: 56}}]
"""


@pytest.fixture(scope="module")
def lab():
    """The NAS and the printer have both families, the desk has IPv4 alone, and a router with a hostile name IPv6 alone."""
    with offline_ca_lab(nodes=1, families="46") as made:
        made.node = made.nodes[1]
        offer(made.node)
        made.start(SETTINGS)
        made.desk = made.add_client("desk", "02:00:00:00:ee:01")
        made.four = {mac: obtain4(made, mac, name) for mac, name in ((NAS, "nas"), (DESK, "desk"), (PRINTER, "brn01"))}
        with Cable(made, made.desk) as made.cable:
            made.printer = Client6(made.cable, mac=octets(PRINTER), extra=[fqdn("brn01")])
            made.router = Client6(made.cable)
            made.six = {NAS: obtain6(Client6(made.cable, mac=octets(NAS)), ia_na(7), ia_pd(8)),
                        PRINTER: obtain6(made.printer, ia_na(1))}
            [made.prefix] = obtain6(made.router, ia_pd(1))
            made.node.ctl("lease", "label", made.prefix, MARKUP)
            yield made
        no_crash(made)


@pytest.fixture(scope="module")
def browser(lab):
    with Browser(lab.node.namespace, lab.folder) as made:
        made.enter(lab.node, "operate")
        yield made


@pytest.fixture
def page(browser):
    yield browser
    assert not browser.complaints()


def reserved(lab):
    return sorted(word for r in added(lab) for word in f"{r['address'] or ''} {r['reserved6'] or ''}".split())


def badges(page):
    return page.driver.execute_script("return [...document.querySelectorAll('.lead .chip')].map((c) => c.textContent)")


def squares(page, state, within=".page"):
    """How many squares of the pictures have this state."""
    return page.driver.execute_script(
        "return [...document.querySelectorAll(arguments[0])].map((p) => p.getAttribute('d')).join('').split('M').length - 1",
        f"{within} .picture .is-{state}")


# --- the IPv6 tab

def test_the_map_has_each_prefix_at_its_place(lab):
    vast, small, prefixes = ask(lab, "networks/lan/map6")["pools"]
    held = sorted(int(p.split("::")[0].split(":")[3] if p.count(":") > 4 else "0", 16) >> 8
                  for p in (lab.six[NAS][-1], lab.prefix))
    assert [i for i, letter in enumerate(prefixes["cells"]) if letter != "f"] == held and len(prefixes["cells"]) == 256
    assert "cells" not in vast and small["cells"].count("u") == 2
    ask(lab, "reservations", "POST", {"duid": "0004ffff", "prefixes": ["2001:db9:300:100::/56"]})
    addresses, large = ask(lab, "networks/far/map6")["pools"]
    assert (len(addresses["cells"]), addresses["per_cell"]) == (250, 4)
    assert (large["cells"], large["per_cell"]) == ("fffs" + "f" * 252, 65536)
    ask(lab, f"reservations/{added(lab)[0]['id']}", "DELETE")


def test_the_tab_shows_who_has_what_and_leads_to_the_routers(lab, page):
    page.go("networks/lan")
    page.press("IPv6")
    page.sees("3 clients have an IPv6 lease.", "IPv4 and IPv6\n2", "IPv4 alone\n1", "IPv6 alone\n1",
              "2 of 256 prefixes of /56 used", f"nas\n{lab.six[NAS][-1]}", f"{MARKUP}\n{lab.prefix}")
    assert squares(page, "used") == 4 and squares(page, "free") == 508
    page.looks_right("network-ipv6")
    page.tab_to(f"nas, {lab.six[NAS][0]}")
    page.keys(Keys.ARROW_RIGHT)
    assert page.focus() == f"printer, {lab.six[PRINTER][0]}"
    page.keys(Keys.TAB)
    assert page.focus() == "desk, no IPv6"
    page.press("nas")
    page.sees("Leases and more", lab.four[NAS])


def test_many_routers_are_paged(lab, page):
    rows = [{"duid": f"0004ff{n:02x}", "hostname": f"cpe{n:02}", "prefixes": [f"2001:db9:{n + 1:x}00::/56"]} for n in range(25)]
    ask(lab, "reservations:import", "POST", {"reservations": rows})
    page.go("networks/far?family=6")
    page.sees("No client has a lease.", "Each square has 65,536 prefixes of /56.", "1 to 20 of 25 routers", "cpe19")
    page.looks_right("network-ipv6-large")
    page.press("Next")
    page.sees("21 to 25 of 25 routers", "2001:db9:1900::/56")
    for r in added(lab):
        ask(lab, f"reservations/{r['id']}", "DELETE")


# --- Make static

def make_dynamic(page):
    if "No longer static" not in page.text():
        page.press("Leases and more")
    page.press("No longer static")


def test_make_static_reserves_every_address_and_prefix_and_is_undone(lab, page):
    everything = sorted([lab.four[NAS], *lab.six[NAS]])
    page.go(f"machine/{NAS}")
    page.press("Make static")
    page.sees("permanently.", "Reserved: ")
    assert len(everything) == 4 and reserved(lab) == everything and badges(page) == ["static"]
    assert len(added(lab)) == 2 and len({r["version"] for r in added(lab)}) == 1, "one log entry"
    assert page.focus() == "Rename"
    page.looks_right("static")
    page.control("z")
    page.sees("Undone.", "Make static")
    assert added(lab) == [] and badges(page) == []
    page.press("Make static")
    make_dynamic(page)
    page.sees("from now on.")
    assert added(lab) == []
    page.control("z")
    page.sees("Undone.", "Reserved: ")
    assert reserved(lab) == everything
    make_dynamic(page)
    page.sees("from now on.")


def test_the_badge_says_partly_and_undo_restores_the_reservation_that_was_there(lab, page):
    prefix = lab.six[NAS][-1]
    ask(lab, f"leases/{prefix.replace('/', '_')}:make-static", "POST", {"comment": "its own"})
    page.go("machines?search=nas")
    page.sees("partly static")
    page.go(f"machine/{NAS}")
    assert badges(page) == ["partly static"]
    page.looks_right("partly-static")
    page.press("Make static")
    page.until(lambda: badges(page) == ["static"])
    page.control("z")
    page.until(lambda: badges(page) == ["partly static"])
    assert [(r["reserved6"], r["comment"]) for r in added(lab)] == [(prefix, "its own")]
    page.press("Leases and more")
    page.press("Reserve only this", beside=lab.four[NAS])
    page.sees(f"its own keeps {lab.four[NAS]} permanently.")  # it goes by its comment
    assert reserved(lab) == sorted([lab.four[NAS], prefix])
    make_dynamic(page)
    page.until(lambda: badges(page) == [])
    (kept,) = added(lab)
    assert (kept["address"], kept["reserved6"], kept["comment"]) == (None, None, "its own")
    ask(lab, f"reservations/{kept['id']}", "DELETE")


def test_a_client_keeps_the_host_name_of_its_ipv4_reservation(lab, page):
    page.go(f"machine/{PRINTER}")
    assert badges(page) == ["partly static"]
    page.press("Make static")
    page.until(lambda: badges(page) == ["static"])
    assert obtain6(lab.printer, ia_na(1)) == lab.six[PRINTER]
    assert {lease["hostname"] for lease in ask(lab, f"machines/{PRINTER}")["leases6"]} == {"printer"}
    make_dynamic(page)
    page.sees("from now on.")
    assert added(lab) == []


@pytest.mark.parametrize("key, value, last", [("client-id", "ff000000010004aa01", "11"), ("duid", "0004aa02", "12")])
def test_a_reservation_of_only_a_host_name_gets_the_address(lab, page, key, value, last):
    mac, client_id = f"02:00:00:00:60:{last}", value if key == "client-id" else f"ff00000001{value}"
    named = {"subnet": "192.168.77.0/24", key: value, "hostname": f"host{last}"}
    path = "reservations/" + ask(lab, "reservations", "POST", named)["id"]
    address = obtain4(lab, mac, "unnamed", [(61, bytes.fromhex(client_id))])
    page.go(f"machine/{mac}")
    page.press("Make static")
    page.sees(f"keeps {address} permanently.")
    assert [(r["address"], r["hostname"]) for r in added(lab)] == [(address, named["hostname"])]
    ask(lab, path, "DELETE")


def test_a_client_that_is_no_longer_static_keeps_its_host_name_without_sending_a_duid(lab, page):
    mac = "02:00:00:00:60:13"
    both = {"hw-address": mac, "duid": "0004aa03", "address": "192.168.77.13", "address6": "2001:db8:77::13", "hostname": "dual"}
    path = "reservations/" + ask(lab, "reservations", "POST", both)["id"]
    obtain4(lab, mac, "unnamed")
    page.go(f"machine/{mac}")
    make_dynamic(page)
    page.sees("from now on.")
    assert [(r["address"], r["duid"], r["hostname"]) for r in added(lab)] == [(None, None, "dual")]
    ask(lab, path, "DELETE")


def test_nothing_is_reserved_if_one_lease_cannot_be(lab, page):
    page.go(f"machine/{NAS}")
    page.tab_to("Make static")
    page.driver.execute_script("""
        const real = fetch;
        window.fetch = (path, how) => real(path, {...how, body: how.body?.replace(/[^"]*\\/56/, "2001:db8:77::1")});""")
    changes = "select count(*) from events where kind like 'reserv%'"
    before = lab.node.sql(changes)
    page.keys(Keys.ENTER)
    page.sees("No client holds this address (2001:db8:77::1).")
    assert added(lab) == [] and lab.node.sql(changes) == before
    page.open(lab.node)


def test_the_api_returns_the_former_value_of_each_reservation(lab):
    own = ask(lab, "reservations", "POST", {"subnet": "192.168.77.0/24", "hw-address": NAS, "hostname": "store"})["id"]
    before = ask(lab, f"reservations/{own}")["reservation"]
    changed, new = ask(lab, "leases:make-static", "POST", {"addresses": [lab.four[NAS], *lab.six[NAS]]})["reservations"]
    assert changed == {"id": own, "before": before} and new["before"] is None
    assert [r["hostname"] for r in added(lab)] == ["store", "store"]
    for r in changed, new:
        ask(lab, f"reservations/{r['id']}", "DELETE")


# --- the import


def test_a_spreadsheet_is_reviewed_imported_and_undone(lab, page):
    own = obtain4(lab, "02:00:00:00:60:04", "server", [(61, b"\xff\0\0\0\1\0\4" + bytes(16))])  # not its MAC address
    page.go("machines")
    choose(lab, page, f"""\
Printers and more;;;;
Name;IP address;MAC address;Notes;Room
server;192.168.77.20;02-00-00-00-60-04;B\u00fcro;1
desk;{lab.four[DESK]};{DESK};{MARKUP};2
sensor;10.9.3.4;0200.0000.6005;;3
printer;192.168.77.9;{PRINTER};;4
twin;192.168.77.20;02:00:00:00:60:06;;5
bad;192.168.77.21;{MARKUP};;6
""".replace("\n", "\r\n").encode("cp1252"), "windows-1252")
    page.sees("Import 3 reservations: 1 client gets another address", f"server {own} \u2192 192.168.77.20",
              "list\u2116.csv has 6 rows: 3 are new, 1 is unchanged and 2 are refused.", "Room",
              "Line 7: line 3 reserves the same address already", "Line 8: ", "B\u00fcro", MARKUP)
    assert (squares(page, "fixed", "dialog"), squares(page, "marked", "dialog")) == (4, 1)
    page.looks_right("import")
    page.press("Import")
    assert page.focus() == "Import the other 3 rows, without the refused ones" and added(lab) == []
    page.keys(Keys.SPACE)
    page.press("Import")
    page.sees("3 reservations are imported. 2 rows are left out.", "sensor")
    assert ask(lab, "events?by=people")["events"][-1]["text"] == "token operate imported 3 reservations from list\u2116.csv."
    assert {(r["hostname"], r["comment"], r["author"]) for r in added(lab)} == {
        ("server", "B\u00fcro", "token operate"), ("desk", MARKUP, "token operate"), ("sensor", None, "token operate")}
    lab.node.ctl("reservation", "remove", "192.168.77.20")
    ask(lab, "reservations/10.9.3.4", "PUT", {"address": "10.9.3.4", "hw-address": "02:00:00:00:60:05"})
    page.control("z")
    page.sees("This cannot be undone: Somebody has changed 2 of the reservations since.")
    [desk] = [r for r in added(lab) if r["hostname"] == "desk"]
    ask(lab, f"reservations/{desk['id']}", "DELETE")
    assert reserved(lab) == ["10.9.3.4"]


def test_a_file_without_anything_new_or_readable_says_so(lab, page):
    for data, words in ((b"hello\n", "nothing is imported"), (b"", "nothing is imported"),
                        (b"ip,mac\n" + b"#" * 5_000_000, "too large")):
        choose(lab, page, data)
        page.until(lambda: words in page.driver.execute_script("return document.querySelector('.refusal').innerText"))
        page.looks_right("import-file")
        page.keys(Keys.ESCAPE)
    export = lab.node.ctl("reservation", "export", "--format", "csv").removeprefix("\ufeff")
    for data, *charset in (export.encode("utf-16"),), (export.encode("utf-16-le"), "utf-16le"):
        choose(lab, page, data, *charset)
        page.sees("Nothing to import", "2 are unchanged")
        page.keys(Keys.ESCAPE)


def test_a_large_file_is_imported_whole(lab, page):
    rows = "".join(f"10.9.{100 + n // 250}.{1 + n % 250},02:00:00:01:{n >> 8:02x}:{n & 255:02x},\u0416\n" for n in range(3000))
    choose(lab, page, f"ip,mac,comment\n{rows}".encode("cp1251"), "windows-1251")
    page.sees("Import 3,000 reservations", "and 2,500 more")
    page.press("Import")
    page.sees("3,000 reservations are imported.")
    assert lab.node.sql("select count(*) from reservations where comment = '\u0416'") == [(3000,)]
    page.control("z")
    page.sees("Undone.")
    assert lab.node.sql("select count(*) from reservations where comment = '\u0416'") == [(0,)]


def test_a_reader_sees_the_tab_and_has_no_button(lab, page):
    page.enter(lab.node, "read", "networks/lan?family=6")
    page.sees("Prefixes for routers")
    for place, words in (f"machine/{NAS}", "Make static"), ("machines", "Import reservations"):
        page.go(place)
        assert not page.named(words)
