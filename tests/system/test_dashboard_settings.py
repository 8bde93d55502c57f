"""The page Settings in a real browser: forms that change only their characters, and a draft that is never lost."""
import glob
import json
import os
import time

import pytest
from browser import MARKUP, Browser
from conftest import ROOT, apply_settings, ask_for_text, no_crash, offline_ca_lab
from https import offer
from lab import wait_for
from rawclient import DISCOVER, RawClient
from selenium.webdriver.common.keys import Keys

OFFICE = """\
# The office
lease-time: 8h
networks:
  # Desks and printers
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24   # ground floor
        conflict-detection: no
        pools: [{range: "192.168.77.100-192.168.77.102"}]  # small
        options:
          routers: [192.168.77.254]
  - name: guest
    lease-time: 1h  # they leave soon
    subnets: [{subnet: 10.9.0.0/24}]
"""


@pytest.fixture(scope="module")
def lab():
    """One node with HTTPS and without settings."""
    with offline_ca_lab(nodes=1, has_defaults=True) as made:
        node = made.nodes[1]
        offer(node)
        node.configure(made.nodes, "")
        os.remove(os.path.join(node.folder, "network.yaml"))
        node.start()
        assert wait_for(lambda: '"majority": true' in node.ctl("status", "--json", check=False))
        yield made
        no_crash(made)


@pytest.fixture(scope="module")
def browser(lab):
    with Browser(lab.nodes[1].namespace, lab.folder) as made:
        made.enter(lab.nodes[1], "admin", "settings")
        yield made


@pytest.fixture(autouse=True)
def no_complaints(browser):
    yield
    assert not browser.complaints()


def in_force(lab):
    return json.loads(ask_for_text(lab.nodes[1], "GET", "/v1/settings")[2])


def begin(lab, browser, text=OFFICE, page="settings/lan"):
    """These settings are in force and shown, and there is no draft."""
    status, _, said = ask_for_text(lab.nodes[1], "PUT", "/v1/settings?force=yes", text.encode())
    assert status == 200, said
    browser.forget_drafts()
    browser.go(page)
    browser.sees(f"Version {json.loads(said)['version']}, ")


def draft(browser):
    return browser.driver.execute_script("return document.querySelector('textarea').value")


def apply(lab, browser):
    """Applies the draft from a field or the text, and returns the text that is in force then."""
    version = in_force(lab)["version"]
    browser.control(Keys.ENTER)
    browser.sees("Why?")
    browser.keys(Keys.ENTER)
    browser.sees(f"Version {version + 1} is active", f"Version {version + 1}, ")
    return in_force(lab)["source"]


def add(browser, what, **fields):
    """Fills in the dialog behind a button; the names of the fields have _ for a space."""
    browser.press(what)
    for label, value in fields.items():
        browser.type(label.replace("_", " "), value)
    browser.press("Add to the draft")
    browser.misses("Add to the draft")


def in_page(browser, script, *arguments):
    """The result of a script that has the modules `yaml` and `diff`."""
    result = browser.driver.execute_async_script(
        "Promise.all([import('/dashboard/yaml.js'), import('/dashboard/diff.js')])"
        f".then(([yaml, diff]) => [(() => {{ {script} }})()]).catch((e) => e.stack)"
        ".then(arguments[arguments.length - 1])", *arguments)
    assert isinstance(result, list), result
    return result[0]


def test_an_empty_cluster_gets_its_first_network_by_one_form(lab, browser):
    browser.sees("There are no settings yet")
    browser.press("Add a network")
    browser.type("Name", "Камеры")
    browser.type("Subnet", "192.168.77.0/24")
    browser.type("Gateway", "192.168.77.254")
    browser.press("Add to the draft")
    browser.sees('"Камеры" is not a name')
    browser.looks_right("settings-add")
    browser.type("Name", "lan")
    browser.keys(Keys.ENTER)
    browser.press("Review and apply")
    browser.sees("190 addresses more")
    browser.type("Why?", MARKUP)
    browser.keys(Keys.ENTER)
    browser.sees("Version 1 is active", MARKUP, "(token admin)")
    assert in_force(lab)["source"] == """\
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        pools:
          - {range: 192.168.77.50-192.168.77.239}
        options: {routers: [192.168.77.254]}
"""


def test_a_form_takes_a_subnet_with_its_netmask(lab, browser):
    begin(lab, browser, OFFICE, "settings?add=1")
    browser.type("Name", "pasted")
    browser.type("Subnet", "10.66.0.0 255.255.255.0")
    browser.press("Add to the draft")
    browser.until(lambda: "10.66.0.50-10.66.0.239" in draft(browser))
    browser.press("Review and apply")
    browser.sees("Why?")
    browser.keys(Keys.ENTER)
    browser.until(lambda: "name: pasted" in in_force(lab)["source"])


def test_the_draft_and_its_review_show_the_warnings_of_the_node(lab, browser):
    begin(lab, browser)
    browser.write(OFFICE.replace("name: lan", "name: other"))
    browser.sees("No client is served on lan0")
    browser.click("Review and apply")
    browser.sees("Why?")
    assert "No client is served on lan0" in browser.text_of("dialog[open]")
    browser.keys(Keys.ESCAPE)


def test_the_review_shows_what_clients_will_get(lab, browser):
    before = OFFICE + "classes: [{name: gone, block: yes, match: {network: guest, hw-address-prefix: '02:00:00:00:00:09'}}]\n"
    begin(lab, browser, before)
    browser.write(before.replace("77.254", "78.254").replace("name: guest", "name: visitors").replace("8h", "9h")
                  .replace("/24}]", "/24}, {subnet: 10.8.0.0/24}]"))
    browser.click("Review and apply")
    browser.sees("Why?")
    shown = browser.text_of("dialog[open]")
    for words in ("may do harm", "The gateway 192.168.78.254 is not", "192.168.77.254 → 192.168.78.254", "8h → 9h",
                  "02:00:00:00:00:09 (class gone)", "blocked → served", "No pool"):
        assert words in shown
    assert browser.on("dialog[open]", lambda dialog: [dialog.get_property("scrollTop")]) == [0]
    browser.looks_right("settings-harm")
    browser.keys(Keys.ESCAPE)


def test_the_editor_stays_when_the_status_catches_up_with_the_page(lab, browser):
    begin(lab, browser)
    assert browser.driver.execute_script("""
        const area = document.querySelector("textarea"), real = fetch;
        const behind = async (answer) => Response.json({...await answer.json(), settings_version: 0});
        return import("/dashboard/state.js").then(async ({ frame }) => {
          window.fetch = (path, how) => path.includes("/status") ? real(path, how).then(behind) : real(path, how);
          await frame.refresh(true);
          window.fetch = real;
          await frame.refresh(true);
          return area.isConnected;
        });""")


def test_the_text_completes_keys_and_a_mistake_has_its_place(lab, browser):
    begin(lab, browser)
    browser.write("networks:\n  - nam: lan")
    browser.sees("Line 2, column 5", "name")
    assert not browser.named("Review and apply")
    browser.press("Line 2, column 5")
    assert browser.driver.execute_script("return document.activeElement.selectionStart") == len("networks:\n  - ")
    browser.keys(Keys.END, Keys.ENTER, "sub")
    browser.control(" ")
    assert draft(browser) == "networks:\n  - nam: lan\n    subnets: "
    browser.write(OFFICE.replace("name: lan", "? name\n    : lan"))  # is YAML, but nobody writes it
    browser.sees("The form cannot read line 5", "No client loses its address")
    begin(lab, browser)
    browser.type("Address range", "192.168.77.100-192.168.77")
    browser.until(lambda: browser.field("Address range").get_attribute("aria-invalid") == "true")
    browser.sees("Line 9, column 25")
    browser.looks_right("settings-mistake")


def test_each_form_changes_its_own_characters_of_a_file_from_windows(lab, browser):
    begin(lab, browser, "\ufeff" + OFFICE.replace("\n", "\r\n"))
    browser.type("Address range", "192.168.77.100-192.168.77.110")
    browser.type("DNS servers", "192.168.77.53, 9.9.9.9")
    browser.type("Lease time", "2h")
    add(browser, "Add an option", Option="ntp-servers", Value="192.168.77.123")
    add(browser, "Add a pool", Address_range="192.168.77.150-192.168.77.160")
    browser.looks_right("settings-draft")
    browser.go("settings/guest?field=max")
    browser.until(lambda: browser.focus() == "Maximum lease time")
    browser.keys("3h")
    browser.go("settings?part=classes")
    add(browser, "Add a class", Name="phones", MAC_address_begins_with="80:5e:c0, 00:04:13")
    browser.press("phones")
    browser.type("Vendor class", "Phones, Inc. #1")
    assert apply(lab, browser) == "\ufeff" + """\
# The office
lease-time: 8h
networks:
  # Desks and printers
  - name: lan
    lease-time: 2h
    options: {ntp-servers: [192.168.77.123]}
    subnets:
      - subnet: 192.168.77.0/24   # ground floor
        conflict-detection: no
        pools: [{range: "192.168.77.100-192.168.77.110"}, {range: 192.168.77.150-192.168.77.160}]  # small
        options:
          routers: [192.168.77.254]
          domain-name-servers: [192.168.77.53, 9.9.9.9]
  - name: guest
    lease-time: {default: 1h, max: 3h}  # they leave soon
    subnets: [{subnet: 10.9.0.0/24}]
classes:
  - name: phones
    match: {hw-address-prefix: ["80:5e:c0", "00:04:13"], vendor-class: "Phones, Inc. #1"}
""".replace("\n", "\r\n")


def test_a_maximum_that_equals_the_lease_time_follows_it(lab, browser):
    """Earlier imports wrote such a maximum, and its field is folded away."""
    text = OFFICE.replace("lease-time: 1h", "lease-time: {default: 10m, max: 10m}")
    begin(lab, browser, text, "settings/guest")
    browser.type("Lease time", "12h")
    assert apply(lab, browser) == text.replace("10m", "12h")


def test_names_stay_when_a_form_changes_something_else_and_are_shown(lab, browser):
    names = "names:\n  zone: office.example\n  records: {nas: [192.168.77.6, 192.168.77.7], files: nas}\n"
    text = names + OFFICE.replace("  - name: guest\n", "  - name: guest\n    names: no\n")
    begin(lab, browser, text, "settings/guest?field=max")
    browser.until(lambda: browser.focus() == "Maximum lease time")
    browser.keys("3h")
    text = text.replace("lease-time: 1h", "lease-time: {default: 1h, max: 3h}")
    assert draft(browser) == text and apply(lab, browser) == text
    browser.go("settings?part=all&field=names")
    browser.until(lambda: browser.driver.execute_script("return document.activeElement.value") == "office.example")
    browser.type("DNS names", "office.internal")
    assert apply(lab, browser) == text.replace("office.example", "office.internal")


def test_the_field_of_dns_names_takes_a_zone_or_no(lab, browser):
    begin(lab, browser, page="settings?part=all")
    browser.type("DNS names", "north.internal")
    text = apply(lab, browser)
    assert text.replace("names: {zone: north.internal}\n", "") == OFFICE != text
    browser.go("settings/guest?field=names")
    browser.until(lambda: browser.focus() == "DNS names")
    browser.keys("no")
    assert apply(lab, browser).replace("    names: no\n", "") == text != in_force(lab)["source"]


def test_a_network_shows_the_ping_and_the_backup_that_it_has_from_the_top(lab, browser):
    text = "conflict-detection: icmp\ndelay-threshold: [{node: 2, value: 10s}]\n" + OFFICE
    begin(lab, browser, text, "settings/guest?field=names")  # which opens More settings, or leaves it open
    for fold in "Delay thresholds", "Subnet 10.9.0.0/24":
        browser.press(fold)
    browser.sees("As usual: node 2: 10s.")
    assert browser.field("Conflict detection").text.startswith("icmp (as usual)")


def test_a_full_pool_grows_from_the_machine_that_waits_and_a_smaller_one_shows_whom_it_hits(lab, browser):
    begin(lab, browser)
    node, namespace = lab.nodes[1], lab.add_client("desk", "02:00:00:00:ee:01")
    *served, late = clients = [RawClient(lab, namespace, mac=bytes([2, 0, 0, 0, 1, n])) for n in range(4)]
    for n, client in enumerate(clients):
        client.extra = [(12, f"desk-{n}".encode())]
    addresses = [client.obtain().yiaddr for client in served]
    late.new_transaction()
    assert wait_for(lambda: late.send(DISCOVER) or node.status()["refused"], interval=0.2)
    browser.go("machine/02:00:00:00:01:03")
    browser.press("Add addresses")
    browser.until(lambda: browser.focus() == "Review and apply")
    browser.keys(Keys.ENTER)
    browser.sees("No client loses its address", "3 addresses more")
    browser.press("Apply")
    browser.sees("is active")
    grown = in_force(lab)
    assert grown["source"] == OFFICE.replace("77.102", "77.105")
    addresses.append(late.obtain().yiaddr)
    for client in clients:
        client.close()
    assert wait_for(lambda: len(node.sql("select 1 from leases where state = 'bound'")) == 4)

    browser.sees(f"Version {grown['version']}, ")
    browser.type("Address range", "192.168.77.102-192.168.77.105")
    browser.sees("2 clients lose their address")
    browser.keys(Keys.ENTER)
    browser.sees(*(f"desk-{addresses.index(a)} {a}" for a in ("192.168.77.100", "192.168.77.101")), "2 addresses fewer")
    assert browser.on("dialog .is-marked", lambda path: path.get_attribute("d")).count("M") == 2
    browser.looks_right("settings-review")
    browser.press("Apply")
    browser.sees(f"Version {grown['version'] + 1}, ")
    browser.press("Compare")
    browser.sees('-         pools: [{range: "192.168.77.100-192.168.77.105"}]')
    browser.keys(Keys.ESCAPE)
    browser.press("Go back to it")
    browser.sees(f"Back to version {grown['version']}")
    browser.press("Apply")
    browser.sees(f"Version {grown['version'] + 2} is active")
    assert in_force(lab)["source"] == grown["source"]


def paste_and_apply(lab, browser, text):
    browser.write(text)
    browser.driver.execute_script("document.querySelector('textarea').focus()")
    assert apply(lab, browser) == text


def test_undo_asks_only_if_it_affects_a_machine(lab, browser):
    for address, in lab.nodes[1].sql("select address from active_leases"):
        lab.nodes[1].ctl("lease", "release", address, "--force")
    begin(lab, browser, small := OFFICE.replace("77.100-192.168.77.102", "77.120-192.168.77.120"))
    paste_and_apply(lab, browser, small.replace("-192.168.77.120", "-192.168.77.121"))
    browser.click("Undo")
    browser.sees("Undone.")
    assert in_force(lab)["source"] == small

    browser.sees(f"Version {in_force(lab)['version']}, ")
    paste_and_apply(lab, browser, moved := small.replace("77.120", "77.121"))
    client = RawClient(lab, lab.add_client("late", "02:00:00:00:ee:02"))
    assert client.obtain().yiaddr == "192.168.77.121"
    client.close()
    browser.click("Undo")
    browser.sees("Undo: ", "192.168.77.121", "Why?")
    assert in_force(lab)["source"] == moved and "Undone." not in browser.text()
    browser.looks_right("settings-undo")
    browser.press("Apply")
    browser.until(lambda: in_force(lab)["source"] == small)
    lab.nodes[1].ctl("lease", "release", "192.168.77.121", "--force")


def test_home_brings_back_what_an_outdated_file_has_undone_and_keeps_what_it_added(lab, browser):
    lab_network, added = "  - name: lab\n    subnets: [{subnet: 10.8.0.0/24}]\n", "    bootp: dynamic\n"
    apply_settings(lab, old := OFFICE + "# of the file\n")
    begin(lab, browser, old)
    paste_and_apply(lab, browser, old + lab_network)
    apply_settings(lab, old + added)
    browser.go("home")
    browser.sees("An outdated file has undone changes", "applied.yaml")
    browser.looks_right("home-undone")
    browser.click("Bring them back")
    browser.sees("+   - name: lab")
    browser.looks_right("home-undone-review")
    browser.press("Apply")
    browser.misses("An outdated file")
    assert in_force(lab)["source"] == old + added + lab_network

    apply_settings(lab, old + added)
    browser.click("Leave it so")
    browser.misses("An outdated file")
    assert in_force(lab)["source"] == old + added


def test_a_subnet_grows_as_one_and_what_is_removed_comes_back(lab, browser):
    begin(lab, browser, page="settings/guest?grow=1")
    browser.sees("No pool of guest has space to grow")
    browser.go("settings/guest?field=bootp")
    browser.click("Remove this network")
    browser.until(lambda: draft(browser) == OFFICE.partition("  - name: guest")[0])
    browser.click("Undo")
    browser.until(lambda: draft(browser) == OFFICE)
    browser.write(OFFICE.replace("192.168.77.0/24", "192.168.76.0/23"))
    browser.click("Review and apply")
    browser.sees("192.168.76.0/23", "as many addresses as before")
    assert len(browser.driver.find_elements("css selector", "dialog .picture")) == 1
    browser.keys(Keys.ESCAPE)


def test_a_draft_survives_a_reload_and_the_changes_of_others(lab, browser):
    begin(lab, browser, page="settings/guest")
    browser.type("Lease time", "2h")
    browser.driver.refresh()
    browser.sees("Draft: 1 line changed")
    browser.press("Review and apply")
    browser.tab_to("Apply")
    apply_settings(lab, OFFICE.replace("8h", "9h"))
    browser.keys(Keys.ENTER)
    browser.sees("Nothing is applied", "The settings changed while you wrote", "+ lease-time: 9h")
    assert draft(browser) == OFFICE.replace("8h", "9h").replace("1h", "2h")

    theirs = OFFICE.replace("8h", "9h").replace("1h", "3h").replace("The office", "Ours")
    apply_settings(lab, theirs)
    browser.sees("You both changed line 13")
    assert not browser.named("Review and apply")
    browser.looks_right("settings-collision")
    browser.press("Keep my lines")
    browser.press("Discard")
    browser.misses("Draft:")
    browser.control("z")
    browser.sees("Draft: 1 line changed")
    browser.tab_to("Name")
    assert apply(lab, browser) == theirs.replace("3h", "2h")


@pytest.mark.parametrize("page", ["settings/guest", "home"])
def test_who_leaves_right_after_typing_arrives(lab, browser, page):
    begin(lab, browser)
    # The page draws its form anew when the typing pauses. The data of the next page come after that.
    address = browser.driver.execute_async_script("""
        const [text, page, done] = arguments, area = document.querySelector("textarea"), { fetch } = window;
        const paused = new Promise((over) => setTimeout(over, 1000));
        window.fetch = (...what) => paused.then(() => fetch(...what));
        area.value = text;
        area.dispatchEvent(new Event("input", { bubbles: true }));
        location.hash = page;
        paused.then(() => { window.fetch = fetch; done(location.hash); });""", OFFICE.replace("8h", "9h"), page)
    assert address == f"#{page}"
    browser.until(lambda: browser.driver.find_element("css selector", f'a[aria-current][href="#{page}"]'))


def test_what_somebody_types_stays_when_the_page_is_drawn_anew(lab, browser):
    text = OFFICE + "".join(f"  - {{name: n{i}, subnets: [{{subnet: 10.10.{i}.0/24}}]}}\n" for i in range(12))
    text += "classes:\n" + "".join(f"  - {{name: c{i}, match: {{vendor-class: v{i}}}}}\n" for i in range(21))
    for page, label, before, after in (("settings/lan", "DNS servers", "192.168.77.53, ", "9.9.9.9"),
                                       ("settings/lan", "DNS servers", "[192.168.77.53,", " 9.9.9.9]"),
                                       ("settings/lan", "Find a network", "gu", "e"),
                                       ("settings?part=classes", "Find a class", "c1", "7")):
        begin(lab, browser, text, page)
        browser.type(label, before)
        apply_settings(lab, text.replace("The office", "Ours"))
        browser.until(lambda: "Ours" in draft(browser))
        browser.keys(after)
        assert browser.driver.switch_to.active_element.get_attribute("value") == before + after
        assert ("[192.168.77.53, 9.9.9.9]" in draft(browser)) == (label == "DNS servers")
    assert browser.named("c17") and not browser.named("c18")


EDITS = [  # text, path, value, the text afterwards
    ("a: 'x' # c\n", ["a"], "it's", "a: 'it''s' # c\n"),
    ("a:\nb: 1", ["a"], "x: y", 'a: "x: y"\nb: 1'),
    ("a:\n- 1 # one\n- 2 # two\n- 3\nb: 1\n", ["a"], ["1", "3"], "a:\n- 1 # one\n- 3\nb: 1\n"),
    ("a: [\n  1, # one\n  2  # two\n]\n", ["a", 2], "3", "a: [\n  1, # one\n  2,  # two\n  3\n]\n"),
    ("a: {b: 1, c: 2}\n", ["a", "c"], None, "a: {b: 1}\n"),
    ("- a: 1\n  b: 2\n", [0, "a"], None, "- b: 2\n"),
    ("a:\n  # why\n  b: 1\nc: 2\n", ["a", "b"], None, "  # why\nc: 2\n"),
    ('{"a":"\\u00e4", "b": [1]}', ["b", 1], "2", '{"a":"\\u00e4", "b": [1, 2]}'),
    ("---\na: [] # none\n...\n", ["a", 0], {"name": "x"}, "---\na: # none\n  - name: x\n...\n"),
    ("a: >-\n  long\n  text\nb: 1\n", ["a"], "short", "a: short\nb: 1\n"),
    ("a:\n  # why\n  b: 1\n", ["a"], "x", "This would take a comment away."),
    ("a: two\n  lines\n", ["a"], "x", "The form cannot read line 2."),
    ("a: 1\n", ["a"], ["010", "0x0102", "no", "10"], 'a: ["010", "0x0102", "no", 10]\n'),
    ("a: &l\n- 1\nb: *l\n", ["b", 1], "2", "a: &l\n- 1\nb: [1, 2]\n"),
    ("a: &m {k: 1}\nb:\n  <<: *m\n", ["b", "k"], "2", "a: &m {k: 1}\nb:\n  <<: *m\n  k: 2\n"),
    ("a: &l [1]\nb: *l\n", ["a", 0], "2", "A YAML anchor shares this with another place."),
]


def test_an_edit_keeps_style_and_comments_or_says_that_it_cannot(browser):
    assert in_page(browser, """return arguments[0].map(([text, path, value]) => {
        try { return yaml.set(text, path, value ?? undefined); } catch (error) { return error.message; }
        })""", EDITS) == [e[3] for e in EDITS]


def test_a_form_can_change_each_value_that_an_importer_writes(browser):
    files = [open(path).read() for path in sorted(glob.glob(os.path.join(ROOT, "tests/samples/*.yaml")))]
    tried, wrong = in_page(browser, """
        const paths = (v, path) => (v instanceof Object
          ? Object.keys(v).flatMap((k) => paths(v[k], [...path, v.map ? +k : k])) : [path]);
        const all = arguments[0].flatMap((text) => paths(yaml.parse(text).value, []).map((path) => [text, path]));
        return [all.length, all.filter(([text, path]) => {
          const [before, after] = yaml.set(text, path, "qqq").split(/"?qqq"?/);
          const old = yaml.valueAt(yaml.parse(text).value, path), cut = text.slice(before.length, text.length - after.length);
          yaml.set(text, path);
          return !text.startsWith(before) || !text.endsWith(after) || (cut !== old && !/^"[^]*"$/.test(cut));
        }).map(([, path]) => path)];""", files)
    assert tried > 500 and not wrong


MERGES = [  # what both began with, mine, theirs, together, the lines that collide; a letter is a line
    ("abcd", "aBcd", "abCd", "aBCd", []), ("abcd", "acd", "abcdE", "acdE", []), ("ab", "abM", "abT", "abTM", []),
    ("abc", "aXc", "aXc", "aXc", []), ("abc", "aXbc", "aXbc", "aXbc", []),
    ("abc", "NaMc", "aTC", "NaMC", [3]), ("abcd", "ad", "abTd", "ad", [2]),
]


def test_two_changes_are_merged_unless_they_have_a_line_in_common(browser):
    assert in_page(browser, """return arguments[0].map((row) => diff.merge(...row.slice(0, 3).map((t) => [...t].join("\\n"))))
        .map((m) => [m.text.replaceAll("\\n", ""), m.collisions])""", MERGES) == [list(m[3:]) for m in MERGES]


def test_a_long_file_is_shown_in_parts_and_changed_as_a_whole(lab, browser):
    text = "networks:\n" + "".join(f"- name: n{n}\n  subnets:\n  - subnet: 10.{n // 256}.{n % 256}.0/24\n" for n in range(1100))
    begin(lab, browser, text, "settings/n700")
    if browser.named("Edit as text"):
        browser.click("Edit as text")
    browser.sees("lines 2102 to 2104")
    browser.type("Lease time", "5m")
    browser.tab_to("Text of network.yaml")
    browser.control(Keys.END)
    browser.keys(" # here")
    assert apply(lab, browser) == text.replace("n700\n", "n700\n  lease-time: 5m\n").replace(
        "10.2.188.0/24", "10.2.188.0/24 # here")


def test_the_defaults_of_the_schema_are_those_that_count(lab):
    def filled(schema, value):
        if "items" in schema:
            return [filled(schema["items"], item) for item in value]
        if "properties" not in schema:
            return value
        value = {"limits": {}, "events": {}, "history": {}, **value}
        return {key: filled(part, value[key]) if key in value else part["default"]
                for key, part in schema["properties"].items() if key in value or "default" in part}

    def stored(settings):
        apply_settings(lab, json.dumps(settings))
        return lab.nodes[1].sql("select document from setting")
    moments = {"renew-time": "50%", "rebind-time": "87.5%"}  # are stored only if the file has them
    least = {"networks": [{"name": "lan", "subnets": [{"subnet": "192.168.77.0/24", **moments}]}]}
    least["conflict-detection"] = "yes"  # likewise, at the top
    whole = filled(json.loads(ask_for_text(lab.nodes[1], "GET", "/v1/settings/schema")[2]), least)
    assert whole["networks"][0]["limits"]["declines"] and stored(whole) == stored(least)


def test_the_review_says_when_it_shows_only_a_part_of_the_machines(lab, browser):
    wide = OFFICE.replace("{subnet: 10.9.0.0/24}", "{subnet: 10.9.0.0/16, pools: [{range: 10.9.1.0-10.9.99.0}]}")
    begin(lab, browser, wide, "settings/guest")
    now, path = int(time.time() * 1000), os.path.join(lab.folder, "leases.json")
    with open(path, "w") as f:
        json.dump([{"address": f"10.9.{1 + n // 256}.{n % 256}", "hw_address": f"02:00:00:09:{n // 256:02x}:{n % 256:02x}",
                    "state": "bound", "started_at_ms": now, "expires_at_ms": now + 3600000} for n in range(4100)], f)
    lab.nodes[1].ctl("lease", "import", "json", path)
    browser.write(OFFICE)
    browser.press("Review and apply")
    browser.sees("The map shows only", "clients lose their address")
    said = json.loads(ask_for_text(lab.nodes[1], "PUT", "/v1/settings?dry-run=yes", OFFICE)[2])
    assert len([hit for hit in said["hits"] if hit["fate"] == "refused"]) == 4096 and not said["hits_are_all"]
    browser.keys(Keys.ESCAPE)


@pytest.mark.parametrize("role", ["read", "operate"])
def test_other_roles_read_the_settings_and_see_no_draft(lab, browser, role):
    apply_settings(lab, OFFICE)
    browser.enter(lab.nodes[1], role, "settings/lan?grow=1")
    browser.sees("Only an administrator can change them", "Compare")
    browser.type("Gateway", "10.0.0.1")
    assert draft(browser) == OFFICE
    assert not any(browser.named(words) for words in ("Add a network", "Add a pool", "Review and apply", "Go back to it"))
