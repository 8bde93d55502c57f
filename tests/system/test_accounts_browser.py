"""Passwords in Chromium: managing accounts, and the way from a notification to the state of a cluster without quorum."""
import pytest
from accounts import OTHER, PASSWORD, add
from browser import Browser, visit
from conftest import equal_rows
from lab import wait_for
from notified import ONE_RECEIVER, cluster_with
from rawclient import RawClient
from selenium.webdriver.common.keys import Keys


@pytest.fixture(scope="module")
def cluster():
    with cluster_with(ONE_RECEIVER) as made:
        add(made.nodes[1], "boss", "admin")
        yield made


@pytest.fixture(scope="module")
def browser(cluster):
    with Browser(cluster.nodes[3].namespace, cluster.lab.folder) as made:
        yield made


def purposes(browser, *labels):
    """What a password manager takes the fields for."""
    return browser.value_of(lambda: [browser.field(label).get_attribute("autocomplete") for label in labels])


def test_an_admin_manages_a_colleague_who_changes_the_password(cluster, browser):
    first, second, _ = cluster.nodes.values()
    browser.open(first, "cluster")
    browser.sign_in("boss", OTHER)
    browser.sees("The name or the password is wrong.")
    browser.looks_right("password-form")
    browser.sign_in("Boss", PASSWORD)
    browser.click("Access")
    browser.click("Add an account")
    browser.type("Name", "Desk")
    browser.type("Password", PASSWORD)
    browser.choose("Role", "Read")
    browser.looks_right("account-add")
    browser.click("Add the account")
    browser.sees("The account desk is added.", "by user boss")
    browser.looks_right("accounts")

    assert equal_rows(cluster.lab)
    browser.open(second, "accounts")
    browser.sign_in("desk", PASSWORD)
    browser.sees("Signed in as desk (read)", "Only an admin manages accounts.")
    browser.press("Change password")
    assert purposes(browser, "Name", "Current password", "New password") == ["username", "current-password", "new-password"]
    browser.type("Current password", OTHER)
    browser.type("New password", OTHER + Keys.ENTER)
    browser.sees("The current password is wrong.")
    browser.looks_right("password-change")
    browser.type("Current password", PASSWORD + Keys.ENTER)
    browser.sees("Your password is changed.", "Only an admin manages accounts.")
    browser.until(lambda: browser.driver.execute_script("return !document.querySelector('[type=password]')"))

    assert equal_rows(cluster.lab)
    browser.open(first, "accounts")
    browser.press("Change role: desk")
    browser.choose("Role", "Operate")
    browser.click("Change the role")
    browser.press("Reset password: desk")
    browser.driver.execute_script("document.querySelector('dialog[open]').dispatchEvent(new Event('close'))")  # of the one before
    browser.type("New password", "a third one, longer" + Keys.ENTER)
    browser.sees("The account desk has a new password.")
    assert equal_rows(cluster.lab)
    browser.open(second)
    browser.sign_in("desk", "a third one, longer")
    browser.sees("Signed in as desk (operate)")

    browser.open(first, "accounts")
    browser.press("Remove: desk")
    browser.click("Remove the account")
    browser.sees("The account desk is removed.")
    browser.open(second)
    browser.sees("No password")
    assert not browser.complaints()


def test_with_two_nodes_dead_the_link_of_the_message_leads_by_password_to_who_is_served(cluster, browser):
    def messages():
        return [m for m in cluster.messages() if m.node == 3 and "Nodes 1 and 2 are unreachable" in m.title]
    client = RawClient(cluster.lab, cluster.lab.add_client("desk", "02:00:00:00:01:00"))
    assert client.obtain() and equal_rows(cluster.lab)
    client.close()
    cluster.lab.kill(cluster.nodes[1], cluster.nodes[2])
    assert wait_for(messages, 90, 0.2), cluster.messages()
    link = messages()[0].link
    assert "get no address from node 3" in messages()[0].text
    visit(browser, link)
    browser.sign_in("boss", PASSWORD)
    browser.sees("Seen by node 3", "Signed in as boss", "To edit here")
    browser.sees("New clients get no address from node 3; leases last until")
    assert browser.driver.current_url == link
    browser.looks_right("outage")

    browser.go("accounts")
    browser.sees("These people can sign in", "To edit here")
    browser.misses("Add an account", "Change password")
    cluster.start(1, 2)
    browser.sees("Add an account", "Change password")
