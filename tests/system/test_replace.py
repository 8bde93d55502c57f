"""One node of a pair dies, and the other replaces it: by `node invite --replace`, and then by the dashboard's button."""
import os
import types

import pytest
from browser import Browser
from joining import KILL, START, assert_cluster, found, host, join, recoveries, status
from lab import PATIENCE_S, wait_for
from office import Office
from rawclient import ACK, DISCOVER, OFFER, RawClient
from terminal import Terminal

LOANS = "/var/lib/leasehold/loans"
LONE_START_S = 10  # by then a node that may serve alone does so
NO_QUORUM, REFUSED = 4, 1


@pytest.fixture
def office():
    with Office() as made:
        made.desk = made.lab.add_client("desk", "02:00:00:00:aa:04")
        yield made


def assert_ready(nodes):
    """Either of the two could serve alone, also new clients."""
    assert_cluster(nodes)
    for machine in nodes.values():
        assert wait_for(lambda m=machine: os.path.exists(m.path(LOANS)) and any(s["left"] for s in status(m)["spares"]),
                        2 * PATIENCE_S, 0.2), machine.log()[-3000:]


def pair(office):
    first = found(office)
    second = join(host(office, 2), first)
    assert_ready({1: first, 2: second})
    return first, second


def loan_after_death(office, dead, survivor):
    """A new client, which the survivor has served alone."""
    dead.sh(KILL)
    assert wait_for(lambda: status(survivor).get("majority") is False, interval=0.2)
    guest = RawClient(office.lab, office.desk)
    assert guest.obtain().type == ACK
    return guest


def assert_listed(machine, guest):
    def is_listed():
        rows = machine.sh("leasehold lease list").splitlines()
        return any(guest.address in row.split() and guest.mac.hex(":") in row for row in rows)
    assert wait_for(is_listed, interval=0.5), machine.sh("leasehold lease list")


def assert_silent_alone(office, old, address):
    """A replaced node starts where it reaches clients, but no other node."""
    assert not os.path.exists(old.path(LOANS))
    old.sh(f"ip route add blackhole 192.168.1.0/29; {START}")
    client = RawClient(office.lab, office.desk)
    for secs in range(LONE_START_S):
        client.send(DISCOVER, secs=secs)
        while offer := client.receive(1, (OFFER,)):
            assert offer.source != address
    old.sh(f"{KILL}; ip route del blackhole 192.168.1.0/29")


def invite_on_terminal(machine, answer):
    """Returns the exit code, and what has gone to standard output."""
    with Terminal(machine.words("leasehold node invite --replace 2 >/run/line")) as terminal:
        terminal.shows(r"If node 2 at 192.168.1.3:6767 is only cut off[^?]*Is node 2 off for good\? \[y/N\] ")
        os.write(terminal.outer, f"{answer}\n".encode())
        terminal.shows("Wipe the disk of node 2" if answer == "y" else "nothing was changed")
        return terminal.ends(), machine.sh("cat /run/line")


def test_the_command_replaces_one_node_and_then_the_other(office):
    first, second = pair(office)
    first.sh(r"leasehold settings show | sed -E 's/^( *)- name: .*/&\n\1  delay-threshold: [{node: 2, value: 1s}] # backup/'"
             " >new.yaml; leasehold settings apply new.yaml")
    settings = first.sh("leasehold settings show")
    assert "{node: 2, value: 1s}" in settings
    guest = loan_after_death(office, second, first)
    for options, exit_code, words in (
        ("--replace 2", NO_QUORUM, "--yes confirms that node 2 is off for good"),
        ("--replace 2 --json", NO_QUORUM, "--yes confirms"),
        ("--replace 1 --yes", NO_QUORUM, "only its partner, node 2"),
        ("--replace 3 --yes", NO_QUORUM, "only its partner, node 2"),
        ("--replace two --yes", REFUSED, "expected the number of a node"),
        ("--replace 2 --yes --for 8d", REFUSED, "expected a duration"),
        ("--yes", NO_QUORUM, "quorum"),
    ):
        assert words in first.sh(f"leasehold node invite {options} 2>&1", status=exit_code), options
    assert invite_on_terminal(first, "") == (NO_QUORUM, "")
    assert recoveries(first) == 0 and status(first)["majority"] is False

    exit_code, line = invite_on_terminal(first, "y")
    assert exit_code == 0 and line.startswith("leasehold join ") and line.count("\n") == 1
    third = join(host(office, 3), first, "--replace 2")  # as if that line had been lost
    assert recoveries(first) == 1
    assert_ready({1: first, 3: third})
    assert_listed(third, guest)
    assert wait_for(lambda: third.sh("leasehold settings show") == settings.replace("{node: 2,", "{node: 3,"))

    second.sh(f"test -e {LOANS}; {START}")
    assert wait_for(lambda: "it was removed from its cluster" in second.log()), second.log()[-3000:]
    second.try_(KILL)  # it stays up if the tests run in a container
    assert wait_for(lambda: second.try_("kill -0 $(cat /run/server.pid)") != 0)
    second.sh("rm -f /run/leasehold/api.sock")
    assert_silent_alone(office, second, "192.168.1.3")

    later = loan_after_death(office, first, third)
    third.sh(f"{KILL}; {START}")  # its loan is now only in the file, and it still looks for its partner
    first.sh("rm -r /var/lib/leasehold")  # the new box has the address of the old one
    assert_ready({3: third, 4: join(first, third, "--replace 1 --yes")})
    for client in (guest, later):
        assert_listed(first, client)


def test_the_button_goes_on_after_the_sign_in(office):
    first, second = pair(office)
    desk = host(office, 50)
    tokens = {role: first.sh(f"leasehold token add {role} --role {role}").strip() for role in ("operate", "admin")}
    node = types.SimpleNamespace(url="https://192.168.1.2:8443/", tokens=tokens)
    guest = loan_after_death(office, second, first)
    with Browser(desk.namespace, desk.folder) as browser:
        browser.enter(node, "operate")
        for page in ("home", "cluster"):
            browser.go(page)
            browser.sees("To edit, bring node 2 back, or confirm that it is off.")
            assert not browser.named("Node 2 is off", "button")

        browser.enter(node, "admin", "cluster")
        browser.looks_right("replace-cluster")
        assert not browser.named("Replace node 2")
        browser.click("Node 2 is off")
        browser.click("Cancel")
        browser.click("Node 2 is off")
        browser.sees("Is node 2 switched off?", "two clients may get the same address")
        browser.looks_right("replace-question")
        assert recoveries(first) == 0
        browser.click("Yes, it is off")
        browser.sees("Sign in to go on with your work.")
        browser.looks_right("replace-sign-in")
        browser.sign_in("", tokens["admin"])
        browser.sees("This node accepts changes again.")
        browser.click("Replace node 2")
        browser.sees("Waiting for the new node.", "Wipe the disk of node 2")
        browser.looks_right("replace-line")
        line = browser.text_of("#join-line")

        second.sh(f"test -e {LOANS}; {START}")  # it returns before its successor has come
        assert wait_for(lambda: status(second).get("fenced")), second.log()[-3000:]
        second.sh(KILL)
        assert_silent_alone(office, second, "192.168.1.3")

        browser.click("Close")
        browser.go("cluster")
        browser.looks_right("replace-former")
        browser.click("Replace node 2")  # for whoever has lost the line
        browser.until(lambda: browser.text_of("#join-line") != line)
        third = host(office, 3)
        third.sh(browser.text_of("#join-line"))
        browser.sees("Node 3 has joined.", "Wipe the disk of node 2")
        assert not browser.complaints()
    assert recoveries(first) == 1
    assert_ready({1: first, 3: third})
    assert_listed(third, guest)
