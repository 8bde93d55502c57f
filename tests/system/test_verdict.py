"""An outage from its beginning to the return of the nodes: the pages and the commands say the same, and it is true."""
import datetime
import json
import pathlib
import re
import signal
import subprocess

import pytest
from browser import Browser
from conftest import LEASEHOLD, apply_settings, ask_for_text, network, no_crash, offline_ca_lab
from https import offer
from lab import wait_for
from rawclient import RawClient
from recovery import recover
from terminal import on_a_terminal

BRANCH = "  - {name: branch, subnets: [{subnet: 10.9.0.0/24}]}\n"
CHANGES = {"machines": "Reserve an address", "machine/192.168.77.9": "Rename", "networks": "Add a network",
           "networks/lan": "Reserve it", "names": "Turn DNS names on", "tokens": "Add a token", "receivers": "Add a receiver",
           "provider": "Set it up", "settings": "Go back to it"}
CONTAINER = f"""#!/bin/sh
[ "$1" = serve ] || exec {LEASEHOLD} "$@"
exec unshare --uts --pid --mount-proc --kill-child sh -c 'hostname garage && exec "$@"' - {LEASEHOLD} "$@"
"""


@pytest.fixture(scope="module")
def lab():
    """Node 3 is the first process of a host with a name of its own."""
    with offline_ca_lab() as made:
        offer(made.nodes[1])
        script = pathlib.Path(made.folder, "container")
        script.write_text(CONTAINER)
        script.chmod(0o755)
        made.nodes[3].program = str(script)
        made.start(network())
        apply_settings(made, network() + BRANCH)
        assert RawClient(made, made.add_client("desk", None)).obtain()
        yield made
        no_crash(made, killed=(2, 3))


@pytest.fixture(scope="module")
def page(lab):
    with Browser(lab.nodes[1].namespace, lab.folder) as made:
        made.enter(lab.nodes[1], "admin")
        yield made


def now():
    return datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%S")


def times_of(node, kind):
    """The times of the lines of this kind in Activity."""
    lines = json.loads(ask_for_text(node, "GET", "/v1/activity")[2]).get("activity", [])
    return [line["at"] for line in lines if line["kind"] == kind]


def says(node, *patterns):
    """Waits until `leasehold status` in a pipe has a line for each pattern."""
    return wait_for(lambda: (said := node.ctl("status", check=False)) and all(re.search(p, said, re.M) for p in patterns))


def test_a_relayed_network_is_listed(lab, page):
    sentence = "Clients in lan and branch are served."
    page.sees("All is well", sentence, "Who answers")
    assert page.text_of(".segments li:last-child").startswith("branch")
    assert says(lab.nodes[2], rf"\A{sentence}", "^branch .* relayed .* 1 at once")


def test_a_terminal_gets_the_name_beside_the_number_and_a_script_does_not(lab):
    node = lab.nodes[1]
    assert re.search(r"^3 +10\.", node.ctl("node", "list"), re.M)
    assert re.search(r"^3 garage, backup +10\.", on_a_terminal(132, "node", "list", "--socket", node.socket), re.M)
    assert "garage" not in on_a_terminal(132, "node", "list", "--format", "csv", "--socket", node.socket)


def test_paused_nodes_are_shown_everywhere_but_pass_the_check(lab, page):
    node = lab.nodes[1]
    for number in "23":
        assert wait_for(lambda: node.ctl("node", "drain", number, "--force", check=False))
    page.sees("Only node 1 is not paused")
    page.misses("All is well")
    assert says(node, "^ +if node 1 fails", r"^1 .* this node .* ready$", r"^2 .* up .* paused$")
    assert wait_for(lambda: subprocess.run([LEASEHOLD, "status", "--check", "--socket", node.socket]).returncode == 0)
    for number in "23":
        assert wait_for(lambda: node.ctl("node", "resume", number, check=False))
    page.sees("All is well")


def test_the_page_the_alert_and_the_command_have_one_sentence_for_a_dead_node(lab, page):
    node, sentence = lab.nodes[1], "Clients in lan and branch are served by node 1 and garage in place of node 2."
    lab.nodes[2].kill()
    page.unfold(sentence, "Node 2 is unreachable")
    assert says(node, rf"\A{sentence}", "^2 .* silent$")
    node.wait_until(lambda status: [a["effect"] for a in status.get("alerts", [])] == [sentence])
    lab.nodes[2].start()
    page.sees("All is well")


def test_the_page_notices_a_host_that_does_not_even_refuse(lab, page):
    """Here the request for the status never times out, so only the probe beside it can tell."""
    page.driver.execute_script("""
        const real = fetch;
        window.fetch = (path, how) => path.includes("/status")
          ? (window.isPatient = true) && real(path, { headers: how.headers }) : real(path, how);""")
    page.until(lambda: page.driver.execute_script("return window.isPatient"))
    lab.nodes[1].process.send_signal(signal.SIGSTOP)
    try:
        page.sees("Node 1 does not answer.", "This node is unreachable")
    finally:
        lab.nodes[1].process.send_signal(signal.SIGCONT)
    page.misses("Node 1 does not answer.")


def test_the_outage_and_the_recovery(lab, page):
    node = lab.nodes[1]
    for place, button in CHANGES.items():
        page.go(place)
        page.sees(button)
    page.write(network() + "# a draft\n")
    page.sees("Review and apply")
    node.wait_until(lambda status: status.get("verdict", {}).get("answering") == "All nodes answer", 60)
    assert wait_for(lambda: (log := node.log_text()).count("event=quorum-lost") == log.count("event=quorum-regained"))
    failed = now()
    lab.kill(lab.nodes[2], lab.nodes[3])
    assert says(node, "leasehold recover", "^New clients get no address from node 1", "^1 .* no quorum$", "^lan .* nobody$")
    page.misses("Review and apply")
    page.sees("Draft: ")
    page.go("cluster")
    page.unfold("New clients get no address from node 1", "Only renews.", "Node 2 is unreachable", "garage is unreachable")
    page.sees("Check that garage (backup) is on and connected.\nIf it runs, read the container's log there.")
    assert not page.named("Pause") and not page.named("Make leader") and "node rejoin" not in page.text()
    assert not page.driver.find_elements("css selector", ":is(.node, .box, .joint).well")
    page.looks_right("survivor")
    assert wait_for(lambda: any(at >= failed for at in times_of(node, "quorum-lost")))
    page.go("activity")
    page.sees("Node 1 reaches too few nodes to accept changes.", "To edit here, bring more nodes back")
    for place, button in CHANGES.items():
        page.go(place)
        page.misses(button, "This page cannot be shown")

    asked = now()
    code, out = recover(node, "--yes")
    assert code == 0 and "Nothing is lost, unless" in out and "  garage at 10." in out, out
    recovered, requested, lost = (wait_for(lambda k=kind: times_of(node, k))
                                  for kind in ("cluster-recovered", "recovery-requested", "quorum-lost"))
    assert asked <= requested[0] <= recovered[0]
    assert any(failed <= at < requested[0] for at in lost), (failed, lost, requested)  # a slow start adds a later one

    assert "Now start that node" in node.ctl("node", "rejoin", "2")
    lab.nodes[2].start()
    assert wait_for(lab.nodes[2].is_ready, 60)
    assert wait_for(lambda: "coming back" in node.ctl("node", "rejoin", "3", check=False))
    page.enter(node, "admin", "cluster")
    page.sees("2 of 3 nodes answer", "garage is off\n", "Connect garage")
    page.misses("All nodes answer", "third host")
    page.looks_right("rejoined")
