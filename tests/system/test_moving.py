"""Nodes from the set-up follow their hosts to other addresses, and find each other again."""
import json
import pathlib

import pytest
from conftest import no_crash, usual_lab
from https import JSON, add_tokens, ask
from lab import LAN, wait_for
from openapi import check
from rawclient import ACK, RawClient
from usual import UsualNode


@pytest.fixture(scope="module")
def lab():
    with usual_lab(nodes=2) as lab:
        lab.start()
        for node in lab.nodes.values():
            add_tokens(node)
        yield lab
        no_crash(lab)


def move(node, address):
    node.lab.ip(node.namespace, "-4", "address", "flush", "dev", "lan0")
    node.lab.ip(node.namespace, "address", "add", f"{address}/24", "dev", "lan0")
    node.address = address


def has_dashboard(node):
    """With a certificate for its present address."""
    def answers():
        try:
            return ask(node, "GET", "/")[0] == 200
        except OSError:
            return False
    return wait_for(answers, 40, 0.2)


def expect_cluster(lab):
    places = {(f"{node.address}:6767", f"https://{node.address}:8443") for node in lab.nodes.values()}
    for node in lab.nodes.values():
        node.wait_until(lambda s: s["majority"] and {(m["address"], m["https"]) for m in s["members"]} == places, 40)


def locate(node, peer, address, role="admin"):
    path = f"/v1/nodes/{peer}:locate"
    answer = ask(node, "POST", path, node.tokens[role], json.dumps({"address": address}), headers=JSON)
    check("POST", path, *answer)
    return answer[0]


def test_a_running_node_follows_and_its_peer_learns_the_address(lab):
    client = RawClient(lab, lab.add_client("desk", "02:00:00:00:0c:01"))
    assert client.obtain().type == ACK
    move(lab.nodes[2], f"{LAN}.12")
    assert has_dashboard(lab.nodes[2])
    expect_cluster(lab)
    assert client.rebind().type == ACK


def test_an_admin_tells_one_where_the_other_is_after_both_have_moved(lab):
    first, second = lab.nodes.values()
    lab.kill(first, second)
    for node, address in ((first, "10.9.0.1"), (second, "10.9.0.2")):
        move(node, address)
    for node in (first, second):
        node.start()
        assert has_dashboard(node) and not node.status()["majority"]
    assert [locate(second, 1, first.address, role) for role in ("read", "operate")] == [403, 403]
    assert locate(second, 1, "10.9.0.9:1") == 200  # a mistake, and then a power cut
    second.kill()
    second.start()
    assert has_dashboard(second) and not second.status()["majority"]
    assert locate(second, 1, f"{first.address}:6767") == 200
    expect_cluster(lab)
    assert locate(second, 1, first.address) == 409
    assert wait_for(lambda: 'author="token admin" peer=1 endpoint=10.9.0.1:6767' in str(
        first.sql("select fields from events where kind = 'node-located' and author = 'token admin'")))

    for node in (first, second):  # both remember it
        assert wait_for(lambda: "10.9.0." in pathlib.Path(node.folder, "data/places").read_text())
    lab.kill(first, second)
    for node in (first, second):
        node.start()
    expect_cluster(lab)


def test_a_new_node_joins_the_moved_ones_and_restarts_for_a_move_only_with_quorum(lab):
    first, second = lab.nodes.values()
    third = lab.nodes[3] = UsualNode(lab, 3)
    move(third, "10.9.0.3")
    third.begin("join", json.loads(first.ctl("node", "invite", "--json"))["token"])
    third.finish()
    expect_cluster(lab)
    assert "10.9.0.2:6767" in pathlib.Path(third.home, "node.yaml").read_text()
    lab.kill(first, second)
    third.wait_until(lambda status: not status["majority"])
    move(third, "10.9.0.13")
    assert wait_for(lambda: "event=address-changing" in third.log_text(), 30)
    assert not wait_for(lambda: "event=stopped" in third.log_text(), 2)  # a stop takes at most 1.5 s
    first.start()
    second.start()
    assert has_dashboard(third)
    expect_cluster(lab)


def test_a_node_waits_for_its_own_interface_and_takes_no_other(lab):
    """As on a router whose WAN comes up before its LAN, behind a modem that uses the same subnet."""
    node = lab.nodes[1]
    node.stop()
    lab.ip(node.namespace, "-4", "address", "flush", "dev", "lan0")
    lab.ip(node.namespace, "address", "add", "169.254.7.7/16", "dev", "lan0")
    lab.add_bridge("wan")
    lab.plug(node.namespace, "wan0", "wan", "203.0.113.2/24")
    lab.ip(node.namespace, "address", "add", f"{LAN}.64/24", "dev", "wan0")
    node.start()
    own = node.wait_until(lambda status: [m for m in status["members"] if m["self"]])[0]
    assert own["https"] == f"https://{LAN}.1:8443"


def test_a_node_follows_a_renamed_interface_only_if_it_has_no_other(lab):
    node = lab.nodes[2]

    def address_after_restart():
        node.stop()
        node.start()
        return node.wait_until(lambda status: [m for m in status["members"] if m["self"]])[0]["https"]
    lab.add_bridge("modem")
    lab.plug(node.namespace, "eth9", "modem", f"{LAN}.65/24")
    lab.ip(node.namespace, "-4", "address", "flush", "dev", "lan0")
    lab.ip(node.namespace, "link", "set", "lan0", "down")
    lab.ip(node.namespace, "link", "set", "lan0", "name", "port0")
    assert address_after_restart() == f"https://{LAN}.2:8443"
    lab.ip(node.namespace, "link", "del", "port0")
    assert address_after_restart() == f"https://{LAN}.65:8443"
