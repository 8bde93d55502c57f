"""Notifications: when a cluster sends them, and which node does.

The scenarios wait for the real delays of up to two minutes, so they all run at once, each in a lab of its own. The delays of
ten minutes and more are in tests/unit/notify.
"""
import concurrent.futures
import json
import os
import pathlib
import re

import pytest
from conftest import ask_for_text, network
from lab import wait_for
from notified import ONE_RECEIVER, URL, cluster_with
from office import Page
from pair import KEY, have_stock
from rawclient import RawClient


def one_node_is_killed():
    with cluster_with(ONE_RECEIVER) as c:
        assert RawClient(c.lab, c.lab.add_client("desk", None)).obtain()
        c.nodes[1].kill()
        message = c.expect("Node 1 is unreachable", 180)
        example = Page("guides/MONITORING.md").block("office: attic is unreachable")
        named = message.text.replace("node 1 (10.77.0.1)", "attic (main)").replace("node 1", "attic").replace("node 2", "cellar")
        assert re.sub(r"since .*", "since 03:12 CET.", named) in example, message.text
        assert len(message.text.splitlines()) == 3
        assert (message.node, message.link) == (2, c.nodes[2].url)
        c.start(1)
        assert "Clients in lan are served." in c.expect("Node 1 is back", 120).text
        c.expect_no_more_than(2)


def two_nodes_are_killed():
    with cluster_with(ONE_RECEIVER + f"  heartbeat: {URL}/ping\n") as c:
        assert wait_for(lambda: {number for number, _ in c.requests("/ping")} == {1, 2, 3})
        c.lab.kill(c.nodes[1], c.nodes[2])
        message = c.expect("Nodes 1 and 2 are unreachable", 20)
        assert "Bring node 1 (10.77.0.1) and node 2 (10.77.0.2) back" in message.text
        assert not wait_for(lambda: len(c.requests("/ping")) > 3, 65, 0.2)
        assert c.nodes[3].stop() == 0  # it remembers what it has sent
        c.start(1, 2, 3)
        c.expect("Quorum is back", 120)
        assert wait_for(lambda: len(c.servers[3].requests) >= 5, 30)  # two messages, and three heartbeats
        c.expect_no_more_than(2)


def one_of_a_pair_is_killed():
    with cluster_with(f"notify:\n  heartbeat: {URL}/ping\n", 2, "without-quorum: serve\n" + KEY + network()) as c:
        assert have_stock(c.lab, 1) and wait_for(lambda: len(c.requests("/ping")) >= 2)
        c.nodes[2].kill()
        c.nodes[1].wait_until(lambda status: not status["majority"])
        n_before = len(c.requests("/ping"))
        assert RawClient(c.lab, c.lab.add_client("desk", None)).obtain()
        assert wait_for(lambda: len(c.requests("/ping")) > n_before, 90, 0.2), c.status(1)["verdict"]
        c.start(2)


def the_nodes_are_partitioned():
    with cluster_with(ONE_RECEIVER) as c:
        assert RawClient(c.lab, c.lab.add_client("desk", None)).obtain()
        c.lab.ip(c.lab.switch, "link", "set", c.nodes[1].ports["peers"], "nomaster")
        assert "New clients get no address from node 1" in c.expect("Nodes 2 and 3 are unreachable", 60).text
        assert "served by node 2 in place of node 1." in c.expect("Node 1 is unreachable", 180).text
        c.lab.ip(c.lab.switch, "link", "set", c.nodes[1].ports["peers"], "master", "peers")
        c.expect("Quorum is back", 120)
        c.expect("Node 1 is back", 120)
        c.expect_no_more_than(4)


def the_nodes_are_upgraded_in_turn():
    with cluster_with(ONE_RECEIVER) as c:
        for number, seconds in ((1, 140), (2, 15), (3, 0)):  # the first is away for longer than a killed node may be
            assert c.nodes[number].stop() == 0
            assert not wait_for(c.messages, seconds, 0.2)
            c.start(number)
            assert wait_for(lambda: all(node.counts_all() for node in c.nodes.values()), 60, 0.2)
        c.expect_no_more_than(0)
        assert wait_for(lambda: c.alerts(1) == [])
        assert c.nodes[3].stop() == 0
        c.nodes[3].configure(c.nodes, network())
        c.start(3)
        assert wait_for(lambda: all("receivers-differ" in c.alerts(number) for number in c.nodes))


def a_receiver_hangs():
    notify = (f"notify:\n  to:\n    - {{webhook: '{URL}/hangs', also: [new-client]}}\n"
              f"    - {{webhook: '{URL}/ops', also: [new-client]}}\n")
    with cluster_with(notify) as c:
        c.answer("/hangs", None)
        assert wait_for(lambda: c.status(1)["caught_up"])
        c.expect_no_more_than(0)
        client = RawClient(c.lab, c.lab.add_client("phone", "02:00:00:00:01:01"), mac=bytes.fromhex("b827eb010203"))
        client.extra = [(12, b"my-phone")]
        assert client.obtain()
        client.close()
        message = c.expect("New client in lan", 30)
        vendor = " (Raspberry Pi)" if os.path.exists("/usr/share/ieee-data/oui.csv") else ""
        assert message.text == f"New client in lan: `my-phone`, {client.address}, MAC address b8:27:eb:01:02:03{vendor}."
        assert (message.items[0]["name"], message.items[0]["address"]) == ("my-phone", client.address)

        c.expect("Node 1 cannot notify webhook", 180)
        hanging, working = c.status(1)["receivers"]
        assert hanging["failing"] and hanging["failures"] > 1 and hanging["last_success"] is None
        assert not working["failing"] and working["delivered"] > 0 and working["last_success"]
        metrics = ask_for_text(c.nodes[1], "GET", "/metrics")[2]
        assert f'leasehold_notify_failing{{receiver="{hanging["receiver"]}"}} 1' in metrics
        assert wait_for(lambda: {number for number, _ in c.requests("/hangs")} == {1, 2, 3}, 60)  # each has tried
        c.expect_no_more_than(2)

        c.answer("/hangs", (200, {}, "ok"))
        assert wait_for(lambda: any(c.status(number)["receivers"][0]["delivered"] for number in c.nodes), 120, 1)
        assert wait_for(lambda: not any(c.alerts(number) for number in c.nodes), 120, 1)


def a_crowd_of_new_clients_arrives():
    with cluster_with(f"notify:\n  to:\n    - {{webhook: '{URL}/ops', also: [new-client, bound]}}\n") as c:
        c.expect_no_more_than(0)
        namespace = c.lab.add_client("crowd", "02:00:00:00:01:01")
        for _ in range(40):
            client = RawClient(c.lab, namespace)
            assert client.obtain()
            client.close()

        def reported():
            return sum(int(m.title.split()[1]) if m.title.endswith(" events") else 1 for m in c.messages())
        assert wait_for(lambda: reported() >= 80, 150, 0.2), c.messages()
        c.expect_no_more_than(4)
        assert reported() == 80


def events_wait_through_a_stop_a_power_cut_and_a_change_of_the_receiver():
    with cluster_with("", 1) as c:
        node = c.nodes[1]
        saved = pathlib.Path(node.database).with_name("notified")
        first, second = "02:00:00:00:00:01", "02:00:00:00:00:02"

        def has_cursor():
            return saved.exists() and "cursor" in saved.read_text()

        node.ctl("notify", "add", "ops", f"webhook={URL}/ops", "also=blocked")
        c.answer("/ops", (503, {}, "down"))
        node.ctl("block", "add", "--hw-address", first)
        assert wait_for(lambda: c.requests("/ops"), 60, 0.2) and not has_cursor()
        assert wait_for(has_cursor, 180, 1)
        node.kill()
        c.start(1)
        node.ctl("notify", "add", "ops", f"webhook={URL}/new", "also=blocked")
        assert wait_for(lambda: c.messages("/new"), 60, 0.2) and wait_for(lambda: not has_cursor(), 60, 0.2)

        node.ctl("block", "add", "--hw-address", second)
        assert node.stop() == 0
        c.start(1)
        assert wait_for(lambda: len(c.messages("/new")) >= 2, 60, 0.2)
        told = [[mac in json.dumps(m.items) for mac in (first, second)] for m in c.messages("/new")[:2]]
        assert told == [[True, False], [False, True]]


SCENARIOS = [one_node_is_killed, two_nodes_are_killed, one_of_a_pair_is_killed, the_nodes_are_partitioned,
             the_nodes_are_upgraded_in_turn, a_receiver_hangs, a_crowd_of_new_clients_arrives,
             events_wait_through_a_stop_a_power_cut_and_a_change_of_the_receiver]


@pytest.fixture(scope="module")
def outcomes(request):
    """Starts the selected scenarios."""
    with concurrent.futures.ThreadPoolExecutor(len(SCENARIOS)) as pool:
        futures = {}
        for scenario in (item.callspec.params["scenario"] for item in request.session.items if item.module is request.module):
            futures[scenario] = pool.submit(scenario)
        yield futures


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_what_is_sent_when(scenario, outcomes):
    outcomes[scenario].result()
