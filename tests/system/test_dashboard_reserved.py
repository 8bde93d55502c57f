"""What the dashboard and DNS say of reservations and static records, above all while a client is yet to move."""
import os

import pytest
from browser import MARKUP, Browser, Keys
from commands import refusal
from conftest import no_crash, usual_lab
from dhcp6 import fqdn, ia_na
from dns_servers import dig
from https import add_tokens
from lab import wait_for
from rawclient6 import Cable, Client6
from reservation_page import PRINTER, added, ask, choose, obtain4, obtain6, octets

SETTINGS = """\
names: {zone: lan.internal, records: {switch: 192.168.77.10, core: switch}}
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        conflict-detection: no
        pools: [{range: 192.168.77.100-192.168.77.200}]
    ipv6: {subnets: [{subnet: "2001:db8:77::/64"}]}
"""
FAR = "  - {name: far, subnets: [{subnet: 10.9.0.0/16}]}\n"


@pytest.fixture(scope="module")
def lab():
    """The printer has leases from the pools, and a reservation of other addresses."""
    with usual_lab(nodes=1, families="46") as made:
        made.node = made.nodes[1]
        add_tokens(made.node)
        made.start(SETTINGS)
        made.desk = made.add_client("desk", "02:00:00:00:ee:01")
        made.leased = obtain4(made, PRINTER, "printer")
        with Cable(made, made.desk) as cable:
            [made.leased6] = obtain6(Client6(cable, mac=octets(PRINTER), extra=[fqdn("printer")]), ia_na(1))
        made.node.ctl("reservation", "add", "--address", "192.168.77.9", "--address", "::9", "--hw-address", PRINTER,
                      "--hostname", "printer", "--comment", "Printer upstairs", "--option", "domain-name=print.example")
        yield made
        no_crash(made)


@pytest.fixture(scope="module")
def page(lab):
    with Browser(lab.node.namespace, lab.folder) as made:
        made.enter(lab.node, "admin")
        yield made


def apply(lab, text, *options):
    path = os.path.join(lab.folder, "changed.yaml")
    with open(path, "w") as f:
        f.write(text)
    return lab.node.ctl("settings", "apply", path, "--force", *options)


def resolve(lab, kind):
    return [record.value for record in dig(lab.node.namespace, lab.node.address, "printer.lan.internal", kind).records]


def import_anew(lab, page, text):
    for reservation in added(lab):
        lab.node.ctl("reservation", "remove", reservation["id"])
    choose(lab, page, text.encode())
    page.sees(" new.")
    page.press("Import")
    page.sees(" imported.")


def test_the_option_address_takes_both_families(lab):
    assert [(r["address"], r["reserved6"]) for r in added(lab)] == [("192.168.77.9", "2001:db8:77::9")]
    assert "give the address once" in refusal(lab.node, "reservation", "add", "192.168.77.8", "--address", "192.168.77.7")


def test_the_name_leads_to_where_the_client_is(lab):
    assert wait_for(lambda: (resolve(lab, "A"), resolve(lab, "AAAA")) == ([lab.leased], [lab.leased6])), resolve(lab, "A")


def test_an_unrelated_change_moves_nobody(lab):
    told = apply(lab, SETTINGS + FAR, "--dry-run")
    assert lab.leased not in told and lab.leased6 not in told


def test_the_review_of_an_unrelated_change_moves_nobody(page):
    page.go("settings")
    page.write(SETTINGS + FAR)
    page.press("Review and apply")
    page.sees("No client loses its address")
    page.keys(Keys.ESCAPE)
    page.write(SETTINGS)


def test_the_comment_is_listed(page):
    page.go("machines")
    page.sees("Printer upstairs")
    page.looks_right("machines-comment")


def test_the_address_of_a_record_is_not_free_and_search_finds_the_record(lab, page):
    assert ask(lab, "networks/lan/map?details=yes")["next_free"]["outside"] == "192.168.77.11"
    page.control("k")
    page.keys("192.168.77.10")
    page.sees("switch.lan.internal")
    page.misses("Reserve 192.168.77.10")
    page.keys(Keys.ESCAPE)
    page.control("k")
    page.keys("core")
    page.sees("core.lan.internal")
    page.keys(Keys.ESCAPE)


def test_reservations_survive_the_export_and_the_import(lab, page):
    lab.node.ctl("reservation", "add", "192.168.77.20", "--client-id", "ff:01:02", "--comment", f'=1;"B\u00fcro", {MARKUP}')
    lab.node.ctl("reservation", "add", "--address6", "2001:db8:77::21", "--duid", "00:03:00:01:02:00:00:00:00:21")
    lab.node.ctl("reservation", "add", "--subnet", "192.168.77.0/24", "--circuit-id", "port7", "--hostname", "desk")
    before = lab.node.ctl("reservation", "export", "--format", "csv")
    page.go("machines")
    page.click("Export")
    page.click("All reservations")
    import_anew(lab, page, page.saved("reservations.csv"))
    assert lab.node.ctl("reservation", "export", "--format", "csv") == before


def test_the_saved_list_of_clients_has_the_reserved_address_and_the_comment(lab, page):
    lab.node.ctl("lease", "label", lab.leased, "Big printer")
    page.go("machines?show=static&search=printer")
    page.sees("Big printer", "1 to 1 of 1 client")
    page.click("Export")
    page.click("This list")
    import_anew(lab, page, page.saved("machines.csv"))
    assert [(r["address"], r["hostname"], r["comment"]) for r in added(lab)] == [("192.168.77.9", "printer", "Printer upstairs")]


def test_the_name_follows_the_client_to_its_reserved_address(lab):
    assert obtain4(lab, PRINTER, "printer") == "192.168.77.9"
    assert wait_for(lambda: resolve(lab, "A") == ["192.168.77.9"])


def test_a_name_with_a_blank_is_imported(lab, page):
    page.go("machines")
    import_anew(lab, page, f"name,address,hw_address\nBig printer,192.168.77.9,{PRINTER}\n")
    assert [(r["address"], r["comment"]) for r in added(lab)] == [("192.168.77.9", "Big printer")]


def test_a_refused_rollback_names_the_client_and_links_to_it(lab, page):
    apply(lab, SETTINGS + FAR)
    lab.node.ctl("reservation", "add", "10.9.0.5", "--hw-address", "02:00:00:00:60:09", "--hostname", "sensor")
    page.go("settings")
    page.press("Go back to it")
    page.sees("for sensor, 02:00:00:00:60:09")
    page.click("Show the reservation")
    page.until(lambda: "sensor" in page.text_of("h1"))
