"""People sign in at a real provider of OpenID Connect, in a real browser, with the keyboard alone."""
import subprocess
import textwrap
import time

import faults
import pytest
from browser import Browser
from conftest import LEASEHOLD, network, no_crash, offline_ca_lab
from dns_servers import add_host
from https import offer
from identity_providers import ADDRESS, Glewlwyd
from lab import run, wait_for
from office import Page, example
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys

BUTTON = f"Sign in with {ADDRESS}"
PEOPLE = {"staff1": ["staff"], "desk1": ["staff", "help-desk"], "admin1": ["network-admins", "staff"], "guest1": ["guests"],
          "leaver1": ["network-admins"], "leaver2": ["network-admins"]}
SECOND = "https://192.168.77.22:8443"  # browsers know node 2 by another address than its peers do


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab() as lab:
        lab.provider = Glewlwyd(lab)
        for node in lab.nodes.values():
            offer(node)
            lab.provider.serve(node, f", url: '{SECOND}/'" if node.number == 2 else "")
        faults.make_skewable(lab, lab.nodes[1])
        second = lab.nodes[2]
        lab.ip(second.namespace, "address", "add", "192.168.77.22/32", "dev", "lo")
        lab.run_in(second.namespace, "iptables", "-t", "nat", "-A", "PREROUTING", "-d", "192.168.77.22", "-j", "DNAT",
                   "--to", second.address)
        lab.start(network())
        lab.provider.start()
        lab.provider.set_up([f"{url}/v1/sign-in/return" for url in (lab.nodes[1].url[:-1], SECOND)], PEOPLE)
        yield lab
        no_crash(lab, killed=[1])


@pytest.fixture(scope="module")
def browser(lab):
    with Browser(add_host(lab, "desk", "192.168.77.77"), lab.folder) as browser:
        yield browser


def go_on(browser, name=None):
    """Glewlwyd asks at the first sign-in whether the client may know the person, and at each one whether to continue. Its
    form can lose what is typed while it loads, so a form that stays is filled in anew."""
    due = 0

    def is_back():
        nonlocal due
        if name and time.monotonic() > due and browser.driver.find_elements(By.ID, "password"):
            for field, keys in (("username", name), ("password", Glewlwyd.PASSWORD + Keys.ENTER)):
                browser.driver.find_element(By.ID, field).send_keys(Keys.CONTROL + "a" + Keys.NULL + keys)
            due = time.monotonic() + 5
        for words in ("Grant access", "Continue"):
            for button in browser.driver.find_elements(By.XPATH, f"//button[contains(., '{words}')]"):
                button.click()
        return ADDRESS not in browser.driver.current_url
    browser.until(is_back)


def sign_in(browser, node, name, page="home"):
    browser.forget_session()
    browser.open(node, page)
    browser.press(BUTTON)
    browser.until(lambda: ADDRESS in browser.driver.current_url.partition("?")[0])
    go_on(browser, name)


def test_the_guide_has_a_right_section_and_the_check_passes(lab, tmp_path):
    page, node = Page("guides/ACCESS.md"), lab.nodes[1]
    with open(f"{node.folder}/node.yaml") as f:
        rest = f.read().partition("api:")[0]
    section = textwrap.indent(example("sign-in.yaml"), "  ")
    (tmp_path / "node.yaml").write_text(rest + Page("guides/OFFLINE-CA.md").block("  https:\n") + section)
    assert "no errors" in run(LEASEHOLD, "settings", "check", str(tmp_path / "node.yaml"))
    assert node.ctl(*page.block("leasehold sign-in check").split()[1:]).count(": ok: ") == 7
    assert f"{SECOND}/v1/sign-in/return\n" in lab.nodes[2].ctl("sign-in", "check")


def test_a_person_without_a_role_is_told_so(lab, browser):
    browser.open(lab.nodes[1])
    browser.sees(BUTTON)
    browser.looks_right("provider")
    sign_in(browser, lab.nodes[1], "guest1")
    browser.sees("The account guest1 has no role here; its groups are: guests.", BUTTON)
    browser.looks_right("provider-no-role")


def test_a_reader_comes_back_to_the_page_and_can_change_nothing(lab, browser):
    node = lab.nodes[1]
    sign_in(browser, node, "staff1", "machines?show=blocked")
    browser.sees("Signed in as staff1 (read)")
    assert browser.driver.current_url == f"{node.url}#machines?show=blocked"
    assert browser.driver.execute_script("return document.cookie + sessionStorage.length") == "0"
    assert block(browser) == 403
    browser.press("Sign out")
    browser.sees(BUTTON)


def block(browser):
    return browser.status_of_put("/v1/blocks/address/192.168.77.181")


def test_an_operator_is_the_author_of_a_change(lab, browser):
    sign_in(browser, lab.nodes[1], "desk1", "cluster")
    browser.sees("Signed in as desk1 (operate)", "All nodes answer")
    assert not browser.named("Pause") and block(browser) == 200
    assert wait_for(lambda: lab.nodes[3].sql("select author from blocks") == [("desk1",)])
    browser.go("activity")
    browser.sees("desk1 blocked")
    browser.looks_right("provider-signed-in")


@pytest.fixture
def pass_minutes(lab):
    """Sets the wall clock of node 1 so far ahead."""
    yield lambda minutes: faults.set_skew(lab.nodes[1], minutes * 60_000)
    faults.set_skew(lab.nodes[1], 0)


def test_a_session_goes_on_unnoticed_until_the_person_is_removed_and_the_draft_stays(lab, browser, pass_minutes):
    sign_in(browser, lab.nodes[1], "leaver1", "settings/lan")
    browser.type("Lease time", "2h")
    browser.sees("Draft: 1 line changed")
    browser.driver.execute_script("window.wasLoaded = true")
    for minutes in 16, 32:
        pass_minutes(minutes)
        assert block(browser) == 200
    assert browser.driver.execute_script("return window.wasLoaded")
    browser.sees("Signed in as leaver1 (admin)", "Draft: 1 line changed")

    lab.provider.api("DELETE", "user/leaver1")
    pass_minutes(47)
    assert block(browser) == 401
    browser.sees(BUTTON)
    sign_in(browser, lab.nodes[1], "admin1", "settings/lan")
    browser.sees("Signed in as admin1 (admin)", "Draft: 1 line changed")
    browser.forget_drafts()


def test_a_person_loses_a_role_with_its_group_and_the_session_with_the_last(lab, browser, pass_minutes):
    sign_in(browser, lab.nodes[1], "leaver2")
    browser.sees("Signed in as leaver2 (admin)")
    lab.provider.api("PUT", "user/leaver2", lab.provider.person("leaver2", ["staff"]))
    pass_minutes(15)
    assert block(browser) == 403
    lab.provider.api("PUT", "user/leaver2", lab.provider.person("leaver2", ["guests"]))
    pass_minutes(30)
    assert block(browser) == 401


def test_a_password_works_while_the_provider_is_down_and_confirms_nobody(lab, browser, pass_minutes):
    subprocess.run([LEASEHOLD, "account", "add", "owner", "--role", "admin", "--socket", lab.nodes[1].socket],
                   input="ten letters\n", text=True, check=True, capture_output=True)
    sign_in(browser, lab.nodes[1], "admin1")
    browser.sees("Signed in as admin1 (admin)")
    lab.provider.stop()
    pass_minutes(15)
    browser.sees(BUTTON)
    browser.type("Name", "owner")
    browser.type("Password", "ten letters" + Keys.ENTER)
    browser.sees("Signed in as owner (admin)")
    lab.provider.start()


def test_an_admin_goes_on_at_the_next_node_without_a_password(lab, browser):
    sign_in(browser, lab.nodes[1], "admin1", "cluster")
    browser.sees("Signed in as admin1 (admin)")
    browser.press("Pause", "Node 3")
    browser.sees("Node 3 is paused")
    browser.press("Undo")
    browser.sees("Undone")
    lab.nodes[1].kill()
    browser.press("Continue at node 2")
    browser.until(lambda: ADDRESS in browser.driver.current_url.partition("?")[0])
    go_on(browser)
    browser.sees("Seen by node 2", "Signed in as admin1 (admin)")
    assert browser.driver.current_url == f"{SECOND}/#cluster"


def test_a_link_signs_in_while_the_provider_is_down(lab, browser):
    node = lab.nodes[3]
    lab.provider.stop()
    browser.complaints()  # those of Glewlwyd's pages
    browser.open(node)
    browser.press(BUTTON)
    browser.sees(f"The provider {ADDRESS} did not send its configuration: cannot connect", "No password, or forgotten?")
    assert browser.focus() == BUTTON
    browser.looks_right("provider-down")
    browser.driver.get(node.ctl("dashboard").split()[0])
    browser.sees("Seen by node 3", "Signed in as root at 192.168.77.77 (admin)")
    assert not [c for c in browser.complaints() if "status of 502" not in c]
