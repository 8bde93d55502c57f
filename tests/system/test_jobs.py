"""The dashboard's jobs on nodes: only an admin can do them, each can be repeated when it is cut off, and all are audited."""
import types

from browser import Browser, visit
from first_start import PASSWORD, Visitor, reset_link
from joining import KILL, START, assert_cluster, host, members, recoveries, status, three_nodes
from lab import wait_for
from office import Office
from rawclient import RawClient

REQUESTS = (("POST", "/v1/recovery", {"others_are_off": True}), ("POST", "/v1/nodes/2:rejoin", {}),
            ("POST", "/v1/nodes/3:off", {}), ("DELETE", "/v1/nodes/3", None), ("POST", "/v1/join-tokens", {"replace": "3"}),
            ("POST", "/v1/upgrade:finish", None))
SEEM_STARTING = """
const real = fetch;
window.isStarting = true;
window.fetch = (path, how) => real(path, how).then(async (answer) => !path.includes("/status") || !answer.ok || !isStarting
  ? answer : Response.json({ ...await answer.json(), starting: true }));
"""
SEEM_DAMAGED = """
const real = fetch;
window.fetch = (path, how) => real(path, how).then(async (answer) => !path.includes("/status") || !answer.ok ? answer
  : answer.json().then((status) => Response.json({ ...status, outage: { ...status.outage, may_go_on: false } })));
"""


def only_admin_has(browser, node, *labels):
    browser.until(lambda: all(browser.named(label) for label in labels))
    browser.enter(node, "operate", "cluster")
    browser.sees("Who answers")
    assert not any(browser.named(label) for label in labels)
    browser.enter(node, "admin", "cluster")


def do_twice(browser, label, verb, says, told, has_worked=lambda: True):
    browser.click(label)
    browser.sees(says)
    browser.looks_right(f"job-{label.split()[0].lower()}")
    browser.click_in_vain(verb)
    assert wait_for(has_worked)
    browser.click(verb)
    browser.sees(told)


def recover(browser):
    browser.click("Recover this node")
    browser.sees("Clients keep their addresses", "node 2 at 192.168.1.3:6767 and node 3 at 192.168.1.4:6767 are only cut off")
    browser.click("They are off: recover")


def sign_in_again(browser, node):
    browser.sees("Sign in to go on with the recovery.")
    browser.sign_in("", node.tokens["admin"])


def recover_despite_a_kill(browser, node, machine):
    """The kill comes when the node begins. If that is too late, there is nothing to repeat."""
    killer = machine.office.lab.spawn(machine.namespace, *machine.words(
        f"until grep -q event=recovering /run/server.log; do sleep 0.01; done; {KILL}"))
    recover(browser)
    assert wait_for(lambda: killer.poll() == 0)
    machine.sh(START)
    sign_in_again(browser, node)
    if recoveries(machine) == 0:
        browser.sees("This node has not recovered")
        browser.click("Close")
        recover(browser)
        sign_in_again(browser, node)
    browser.sees("This node has recovered")
    browser.click("Close")
    assert recoveries(machine) == 1


def meet_fenced_node(browser, desk, machine, token):
    """It says why it knows no password. Its owner can still get in, to recover it if the survivor is lost."""
    machine.sh(START)
    assert wait_for(lambda: status(machine).get("fenced")), machine.log()[-3000:]
    machine.sh(f"{KILL}; LEASEHOLD_FORGOT_PASSWORD=1 {START}")
    link = reset_link(machine.log)
    for secret in ({"name": "admin", "password": PASSWORD}, {"token": token}):
        refusal = Visitor(desk.namespace, "192.168.1.3").post("/v1/session", secret, 401)
        assert "this node was replaced" in refusal["detail"]
    visit(browser, link)
    browser.sees("Sign out")
    browser.go("home")
    browser.driver.execute_script(SEEM_STARTING)  # the button follows the status, although the alert stays the same
    browser.until(lambda: not browser.named("Recover this node"))
    browser.driver.execute_script("isStarting = false")
    browser.click("Recover this node")
    browser.sees("This node cannot recover now", "Node 1 runs")


def test_two_of_three_nodes_die_and_one_returns():
    with Office() as office:
        first = three_nodes(office)
        second, third, desk = office.machines[2], office.machines[3], host(office, 50)
        tokens = {role: first.sh(f"leasehold token add {role} --role {role}").strip()
                  for role in ("read", "operate", "admin")}
        node = types.SimpleNamespace(url="https://192.168.1.2:8443/", tokens=tokens)
        client = RawClient(office.lab, office.lab.add_client("desk", "02:00:00:00:aa:04"))
        address = client.obtain().yiaddr
        for role in ("read", "operate"):
            for request in REQUESTS:
                assert Visitor(desk.namespace, "192.168.1.2").ask(*request, Authorization=f"Bearer {tokens[role]}")[0] == 403

        with Browser(desk.namespace, desk.folder) as browser:
            browser.enter(node, "admin", "tokens")
            assert wait_for(lambda: first.try_("leasehold trust") == 0)
            browser.click("Download the certificates")
            assert browser.saved("leasehold.pem") == first.sh("leasehold trust")
            browser.go("cluster")

            assert wait_for(lambda: any(spare["left"] for spare in status(third).get("spares", [])))
            third.sh(KILL)
            only_admin_has(browser, node, "Node 3 is off")
            browser.until(lambda: not any(map(browser.named, ("Recover this node", "Replace node 2", "Replace node 3",
                                                              "Remove node 3"))))
            do_twice(browser, "Node 3 is off", "Yes, it is off", "the same address", "You have confirmed that node 3 is off.")
            only_admin_has(browser, node, "Replace node 3", "Remove node 3")
            assert not browser.named("Node 3 is off", "button")

            second.sh(KILL)
            only_admin_has(browser, node, "The others are off")
            assert not browser.named("Remove node 2") and not browser.named("Recover this node")
            browser.click("The others are off")
            browser.sees("Are node 2 and node 3 switched off?")
            browser.click("Cancel")
            browser.driver.execute_script(SEEM_DAMAGED)  # only such a node offers the plain recovery
            recover_despite_a_kill(browser, node, first)
            assert client.reboot().yiaddr == address

            meet_fenced_node(browser, desk, second, tokens["admin"])
            browser.enter(node, "admin", "cluster")
            only_admin_has(browser, node, "Rejoin node 2", "Remove node 3")
            do_twice(browser, "Rejoin node 2", "Rejoin", "keep their addresses", "Node 2 is taken in again.",
                     lambda: members(first) == {1: "voter", 2: "voter"})
            do_twice(browser, "Remove node 3", "Remove for good", "can never come back", "Node 3 is removed.")
            browser.misses("Remove node 3")
            assert client.reboot().yiaddr == address

            browser.go("activity")
            browser.sees(*(f"admin {deed}" for deed in ("confirmed that node 3 is off", "requested the recovery", "added node 2",
                                                        "removed node 3")))
            assert not browser.complaints()
        assert_cluster({1: first, 2: second})
