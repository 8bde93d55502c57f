"""The page of DNS names in a real browser, by the keyboard: from off to names that a real resolver finds, and on until the
cluster has no quorum."""
import json
import re
from urllib.parse import quote

import pytest
from browser import MARKUP, Browser, Keys
from conftest import apply_settings, ask_for_text, no_crash, offline_ca_lab
from dns_servers import Bind, Dnsmasq, add_host, dig, empty_zone
from https import offer
from lab import wait_for
from names import NamedClient
from openapi import check

ZONE, RESOLVER, PRIMARY = "office.internal", "192.168.77.53", "192.168.77.54"
LAPTOP = "02:00:00:00:53:01"
SETTINGS = f"""\
# The office
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24  # ground floor
        conflict-detection: no
        pools: [{{range: 192.168.77.100-192.168.77.200}}]
        options: {{routers: [192.168.77.254], domain-name-servers: [{RESOLVER}]}}
        reservations: [{{hw-address: "02:00:00:00:00:99", address: 192.168.77.9, hostname: printer}}]
"""


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab(has_defaults=True) as made:
        made.node = made.nodes[1]
        offer(made.node)
        made.start(SETTINGS)
        made.desk, made.resolver = made.add_client("desk", "02:00:00:00:ee:01"), add_host(made, "resolver", RESOLVER)
        yield made
        no_crash(made, killed=(2, 3))


@pytest.fixture(scope="module")
def browser(lab):
    with Browser(lab.node.namespace, lab.folder) as made:
        made.enter(lab.node, "admin")
        yield made


@pytest.fixture
def page(browser):
    yield browser
    assert not [text for text in browser.complaints() if "status of 503" not in text]


def get(lab, path):
    code, headers, text = ask_for_text(lab.node, "GET", f"/v1/{path}")
    assert code == 200, text
    check("GET", f"/v1/{path}", code, headers, text)
    return json.loads(text)


def source(lab):
    return get(lab, "settings")["source"]


def obtain(lab, name, mac):
    client = NamedClient(lab, lab.desk, name, mac=bytes.fromhex(mac.replace(":", "")))
    client.get()
    client.close()
    return client.address


def resolved(lab, name, kind="A"):
    return [record.value for record in dig(lab.resolver, lab.node.address, f"{name}.{ZONE}", kind).records]


def rows_of(page):
    return page.driver.execute_script(
        "return [...document.querySelectorAll('tbody td.name b')].map((name) => name.textContent)")


def test_one_field_turns_the_names_on_after_a_review(lab, page):
    page.press("DNS")
    page.sees("DNS names are off")
    page.type("Zone", "office..internal" + Keys.ENTER)
    page.sees("expected a domain name like office.example")
    page.looks_right("names-off")
    page.type("Zone", "office.local" + Keys.ENTER)
    page.sees("Many clients resolve names in .local by multicast alone")
    page.keys(Keys.ESCAPE)
    page.type("Zone", ZONE + Keys.ENTER)
    page.sees("Turn DNS names on: No client loses its address", f"+ names: {{zone: {ZONE}}}")
    assert source(lab) == SETTINGS
    page.press("Apply")
    page.sees(f"The nodes answer for {ZONE}.", f"printer.{ZONE}")
    assert source(lab).replace(f"names: {{zone: {ZONE}}}\n", "") == SETTINGS


def test_the_copied_lines_make_a_resolver_work_and_the_page_notices(lab, page):
    page.sees("The nodes answer, but a resolver of the clients does not find the name.")
    with Dnsmasq(lab, lab.resolver, RESOLVER, f"address=/{ZONE}/192.0.2.1\n"):
        page.press("Test again")
        page.sees("answers 192.0.2.1")
    page.driver.execute_cdp_cmd("Browser.grantPermissions", {"permissions": ["clipboardReadWrite", "clipboardSanitizedWrite"]})
    page.press("Copy the lines")
    page.sees("The lines are copied.")
    copied = page.driver.execute_async_script("navigator.clipboard.readText().then(arguments[0])")
    assert copied == lab.node.ctl("names", "forward", "dnsmasq")
    with Dnsmasq(lab, lab.resolver, RESOLVER, f"stop-dns-rebind\n{copied}"):
        page.sees("It works.")
    page.choose("Resolver", "Unbound")
    page.sees("forward-zone:")
    for resolver in get(lab, "names/zones")["resolvers"]:
        name = resolver["name"]
        assert get(lab, f"names/forward?resolver={name}")["text"] == lab.node.ctl("names", "forward", name)


def test_names_are_searched_and_lead_to_their_clients(lab, page):
    address = obtain(lab, "Laptop", LAPTOP)
    obtain(lab, MARKUP, "02:00:00:00:53:02")
    page.sees("2 new")
    assert rows_of(page) == ["printer"]
    page.press("2 new")
    page.until(lambda: len(rows_of(page)) == 3)
    for text in "LAPTOP.office", f"laptop.{ZONE}.", address, LAPTOP.upper().replace(":", "-"):
        assert [n["name"] for n in get(lab, f"names?search={text}")["names"]] == ["laptop"], text
    for text in "%", "' OR 1 --", "\u00e4" * 200:
        assert get(lab, f"names?search={quote(text)}")["names"] == []
    page.type("Show only names with", "lapt")
    page.until(lambda: rows_of(page) == ["laptop"])
    page.press(f"laptop.{ZONE}")
    page.sees(LAPTOP, "Leases and more")
    page.press("DNS")


def test_a_form_adds_changes_and_removes_records_and_touches_no_other_line(lab, page):
    before = source(lab)
    page.press("Add a record")
    page.type("Name", f"NAS.{ZONE}")
    page.type("Points to", "192.168.77.300" + Keys.ENTER)
    page.sees("expected an address, a list of addresses, or another name")
    page.looks_right("names-record")
    page.type("Points to", "192.168.77.6, fd77::6" + Keys.ENTER)
    page.sees(f"The record nas.{ZONE} is added.")
    assert (resolved(lab, "nas"), resolved(lab, "nas", "AAAA")) == (["192.168.77.6"], ["fd77::6"])
    page.press("Add a record")
    page.type("Name", "nas")
    page.type("Points to", "printer" + Keys.ENTER)
    page.sees(f"There is a record nas.{ZONE} already.")
    page.type("Name", "scans" + Keys.ENTER)
    page.sees(f"alias for printer.{ZONE}")
    page.looks_right("names")
    page.press("Change", beside="nas.")
    assert page.field("Points to").get_attribute("value") == "192.168.77.6, fd77::6"
    page.type("Name", "files")
    page.type("Points to", "192.168.77.7" + Keys.ENTER)
    page.sees(f"The record files.{ZONE} is changed.")
    assert (resolved(lab, "nas"), resolved(lab, "files")) == ([], ["192.168.77.7"])
    both = source(lab)
    page.press("Remove", beside="files.")
    page.sees(f"The record files.{ZONE} is removed.")
    assert resolved(lab, "files") == []
    page.control("z")
    page.sees("Undone.", "192.168.77.7")
    assert source(lab) == both
    for name in "files", "scans":
        page.press("Remove", beside=f"{name}.")
        page.until(lambda: name not in rows_of(page))
    assert source(lab) == before


def test_a_record_is_changed_where_it_is_written_unless_somebody_was_faster(lab, page):
    text = f"names: {{zone: {ZONE}}}\n{SETTINGS}" + """\
  - name: lab
    subnets: [{subnet: 10.9.0.0/24}]
    names:
      zone: Lab.Internal.
      records:
        Scope.lab.internal.: 10.9.0.5  # on the bench
"""
    apply_settings(lab, text)
    page.press("Change", beside="scope.lab.internal")
    page.type("Points to", "10.9.0.7")
    apply_settings(lab, text.replace("10.9.0.5", "10.9.0.6"))
    page.keys(Keys.ENTER)
    page.sees("Somebody else changed the record meanwhile")
    page.press("Cancel")
    page.press("Change", beside="scope.lab.internal")
    page.type("Points to", "10.9.0.7" + Keys.ENTER)
    page.sees("The record scope.lab.internal is changed.")
    assert source(lab) == text.replace("10.9.0.5", "10.9.0.7")
    page.choose("Zone to test", "lab")
    page.sees("ns1.lab.internal", "The nodes answer. The settings give clients no DNS server")


def test_the_page_does_not_claim_that_nodes_answer_if_none_was_asked(lab, page):
    """So it is with `names: {listen: none}` on a single node."""
    page.driver.execute_script("""
        const real = fetch, none = { name: "laptop.lab.internal", results: [] };
        window.fetch = (path, how) => (path.includes("/check") ? Promise.resolve(Response.json(none)) : real(path, how));""")
    page.press("Test again")
    page.sees("No node is tested.")
    page.enter(lab.node, "admin", "names")


def test_with_ddns_the_server_is_tested_and_its_alert_is_shown(lab, page):
    apply_settings(lab, f"names: {{zone: {ZONE}, server: {PRIMARY}, key: none, reverse: no}}\n{SETTINGS}")
    page.sees(f"The nodes send the names in {ZONE} to {PRIMARY}.", "not in DNS", f"DDNS updates of {ZONE} are failing")
    assert not page.named("Add a record") and "For your resolver" not in page.text()
    page.looks_right("names-ddns")
    config = f'zone "{ZONE}" {{ type primary; file "{ZONE}.zone"; allow-update {{ any; }}; }};'
    with Bind(lab, add_host(lab, "bind", PRIMARY), PRIMARY, config, {ZONE: empty_zone(ZONE)}):
        page.press("Send them again")
        assert wait_for(lambda: all(n["in_dns"] for n in get(lab, "names")["names"]))
        page.press("Test again")
        page.sees("The DNS server has the name, but a resolver of the clients does not find the name.")
        apply_settings(lab, SETTINGS)
        page.sees("DNS names are off")


def test_a_form_sets_up_active_directory_and_the_test_names_the_cause(lab, page, tmp_path):
    """No controller runs here; test_domain.py has one."""
    domain, account = "corp.example", "dhcp@corp.example"
    before = f"names: {{zone: dhcp.{domain}}}\noptions: {{domain-name-servers: [{PRIMARY}]}}\n{SETTINGS}"
    apply_settings(lab, before)
    page.go("names")
    page.sees(f"The nodes answer for dhcp.{domain}.")
    page.press("Use Active Directory")
    assert [page.field(label).get_attribute("value") for label in ("Domain", "Domain controllers")] == [domain, PRIMARY]
    page.type("Account", "CORP\\dhcp" + Keys.ENTER)
    page.sees(f"Give the password or a keytab of {account}.")
    page.looks_right("names-domain")
    page.type("Password", "a secret" + Keys.ENTER)
    page.sees("Use Active Directory: No client loses its address")
    assert get(lab, "names/keys")["keys"] == []
    page.press("Apply")
    page.sees("No domain controller takes updates.")
    assert re.fullmatch(r"[A-Z]\w+( \S+){4,}\.", page.text_of(".names-side li .alarm"))  # the node's sentence
    assert source(lab) == before.replace(f"dhcp.{domain}", f'{domain}, server: {PRIMARY}, account: "{account}"')
    assert [key["name"] for key in get(lab, "names/keys")["keys"]] == [account]
    page.looks_right("names-domain-failing")
    (tmp_path / "empty.keytab").write_bytes(b"\x05\x02")
    page.press("Change the account")
    page.field("Or a keytab").send_keys(str(tmp_path / "empty.keytab"))
    page.press("Continue")
    page.until(lambda: "keytab" in page.text_of("dialog .refusal"))
    page.press("Cancel")
    assert all("status of 400" in text for text in page.complaints())
    apply_settings(lab, SETTINGS)


def test_a_reader_pages_through_many_names_and_changes_nothing(lab, page):
    page.enter(lab.node, "read", "names")
    page.sees("Only an administrator can turn them on.")
    records = ", ".join(f"host{n:03}: 192.168.77.8" for n in range(150))
    apply_settings(lab, f"names: {{zone: {ZONE}, records: {{{records}}}}}\n{SETTINGS}")
    page.press("Records")
    page.until(lambda: rows_of(page) == [f"host{n:03}" for n in range(100)])
    page.press("Next")
    page.until(lambda: rows_of(page) == [f"host{n:03}" for n in range(100, 150)])
    assert not any(page.named(words) for words in ("Add a record", "Change", "Remove", "Open the settings", "Next"))


def test_a_slow_page_is_busy_until_it_is_drawn_and_its_tab_keeps_the_focus(lab, page):
    page.enter(lab.node, "read", "names")
    page.driver.execute_script("""
        const real = fetch;
        window.fetch = (...what) => new Promise((over) => setTimeout(over, 500)).then(() => real(...what));
        addEventListener("hashchange", () => { window.wasBusy = document.getElementById("content").ariaBusy; });""")
    page.press("Records")
    assert page.driver.execute_script("return wasBusy") == "true"
    assert page.text_of(".tabs [aria-current]") == "Records"
    assert page.focus() == "Records"


def test_an_answer_waits_for_the_end_of_a_click(lab, page):
    page.enter(lab.node, "read", "names")
    assert page.driver.execute_script("""
        const link = document.querySelector(".tabs a"), real = fetch;
        return import("/dashboard/ask.js").then(async ({ ask }) => {
          const order = [];
          window.fetch = async () => ({ ok: true, json: async () => "answer" });
          link.dispatchEvent(new Event("pointerdown", { bubbles: true }));
          const asked = ask("/v1/status").then((said) => order.push(said));
          window.fetch = real;
          await new Promise((over) => setTimeout(over));
          link.click();
          order.push("click");
          return asked.then(() => order);
        });""") == ["click", "answer"]


def test_without_quorum_the_names_are_shown_and_no_change_is_offered(lab, page):
    page.enter(lab.node, "admin", "names?search=host149")
    page.until(lambda: page.named("Remove"))
    lab.kill(lab.nodes[2], lab.nodes[3])
    page.sees("To edit here, bring more nodes back")
    page.until(lambda: not page.named("Remove"))
    page.press("Test again")
    page.sees("1 of 3 nodes answer.")
    assert rows_of(page) == ["host149"]
