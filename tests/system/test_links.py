"""Interfaces that lose their cable, their address or themselves: others answer, and it comes back.

Failures that are detected:
- A cable or interface that is gone: by the node, which informs the others, within 0.25 s.
"""
import json
import re
import resource

from conftest import ask_for_text, network, no_crash, serving_with_offline_ca
from lab import wait_for
from rawclient import RawClient

cluster = serving_with_offline_ca(network())


def lan_of(node):
    return node.status()["networks"][0]


def is_serving(asked, about):
    return {n["node"]: n["serving"] for n in lan_of(asked)["nodes"]}[about.number]


def is_gone_for_all(cluster, node):
    """No other node counts this one."""
    return not any(is_serving(n, node) for n in cluster.nodes.values() if n is not node)


def is_back_for_all(cluster, node):
    return all(is_serving(n, node) for n in cluster.nodes.values())


def server_of_a_new_client(lab, namespace):
    """Who answers a client that was never seen before, or None."""
    client = RawClient(lab, namespace)
    ack = client.obtain()
    client.close()
    return ack and ack.server_id


def port_of(lab, node):
    """The switch's end of the node's LAN cable: ports are numbered as nodes are plugged in."""
    return f"p{2 * node.number - 1}"


def test_a_pulled_cable_hands_over_and_comes_back(cluster):
    first, second = cluster.nodes[1], cluster.nodes[2]
    namespace = cluster.add_client("cable", "02:00:00:00:04:01")
    assert server_of_a_new_client(cluster, namespace) == first.address
    cluster.ip(cluster.switch, "link", "set", port_of(cluster, first), "down")
    assert wait_for(lambda: not lan_of(first)["up"])
    assert wait_for(lambda: is_gone_for_all(cluster, first))
    assert server_of_a_new_client(cluster, namespace) == second.address
    cluster.ip(cluster.switch, "link", "set", port_of(cluster, first), "up")
    assert wait_for(lambda: is_back_for_all(cluster, first))
    assert server_of_a_new_client(cluster, namespace) == first.address


def state_of(asked, about):
    """The word of `node list`, by which people stop the next node."""
    line = next(x for x in asked.ctl("node", "list").splitlines() if x.startswith(f"{about.number} "))
    return re.search(r"(not serving \S+|serving|drained|silent)", line)[0]


def refusal_of_drain(node, number):
    status, _, text = ask_for_text(node, "POST", f"/v1/nodes/{number}:drain")
    return status, json.loads(text).get("detail", "")


def test_a_node_without_a_link_serves_nobody_and_the_last_that_does_is_not_drained(cluster):
    """Each of them is up and has a majority."""
    first, second, third = cluster.nodes.values()
    assert [state_of(second, n) for n in cluster.nodes.values()] == ["serving"] * 3
    for node in (second, third):
        cluster.ip(node.namespace, "link", "set", "lan0", "down")
    assert wait_for(lambda: all(state_of(asked, node) == "not serving lan" for node in (second, third)
                                for asked in cluster.nodes.values()))
    assert state_of(second, first) == "serving"
    assert wait_for(lambda: second.get("/readyz") == 503) and first.get("/readyz") == 200
    for asked in (first, second):
        status, why = refusal_of_drain(asked, 1)
        assert status == 409 and "clients of lan" in why and "--force" in why
    assert refusal_of_drain(first, 2)[0] == 200  # it answers nobody as it is
    first.ctl("node", "resume", "2")
    first.ctl("node", "drain", "1", "--force")
    assert state_of(second, first) == "drained"
    first.ctl("node", "resume", "1")
    for node in (second, third):
        cluster.ip(node.namespace, "link", "set", "lan0", "up")
    assert wait_for(lambda: all(state_of(first, n) == "serving" for n in cluster.nodes.values()))
    assert wait_for(second.is_ready)


def test_an_interface_that_vanishes_and_returns_serves_again(cluster):
    first, second = cluster.nodes[1], cluster.nodes[2]
    namespace = cluster.add_client("vanish", "02:00:00:00:04:02")
    cluster.ip(first.namespace, "link", "del", "lan0")
    assert wait_for(lambda: not lan_of(first)["open"])
    assert wait_for(lambda: is_gone_for_all(cluster, first))
    assert server_of_a_new_client(cluster, namespace) == second.address
    cluster.plug(first.namespace, "lan0", "lan", f"{first.address}/24")
    assert wait_for(lambda: is_back_for_all(cluster, first))
    assert server_of_a_new_client(cluster, namespace) == first.address
    no_crash(cluster)


def test_an_address_that_goes_closes_the_link_until_there_is_one(cluster):
    third = cluster.nodes[3]
    cluster.ip(third.namespace, "address", "flush", "dev", "lan0")
    assert wait_for(lambda: not lan_of(third)["open"])
    cluster.ip(third.namespace, "address", "add", "10.9.9.9/24", "dev", "lan0")
    assert wait_for(lambda: lan_of(third)["address"] == "10.9.9.9")
    cluster.ip(third.namespace, "address", "add", f"{third.address}/24", "dev", "lan0")
    assert wait_for(lambda: lan_of(third)["address"] == third.address), \
        "of several addresses the one of the network's subnet is used"
    cluster.ip(third.namespace, "address", "del", "10.9.9.9/24", "dev", "lan0")
    assert wait_for(lambda: lan_of(third)["open"])


def test_an_address_of_vrrp_is_no_server_identifier(cluster):
    """It moves to another machine, and is alone, and then the first of the interface, when the node's own is set anew."""
    third = cluster.nodes[3]
    cluster.ip(third.namespace, "address", "add", "192.168.77.250/32", "dev", "lan0")
    cluster.ip(third.namespace, "address", "del", f"{third.address}/24", "dev", "lan0")
    assert wait_for(lambda: not lan_of(third)["open"])
    assert lan_of(third)["address"] == third.address
    cluster.ip(third.namespace, "address", "add", f"{third.address}/24", "dev", "lan0")
    assert wait_for(lambda: lan_of(third)["open"])
    assert lan_of(third)["address"] == third.address
    cluster.ip(third.namespace, "address", "del", "192.168.77.250/32", "dev", "lan0")
    assert wait_for(lambda: lan_of(third)["open"])


def test_a_port_of_a_bridge_is_left_with_the_reason(cluster):
    """The machine itself goes on as before, but the bridge gets all that clients say."""
    third = cluster.nodes[3]
    cluster.ip(third.namespace, "link", "add", "br0", "type", "bridge")
    cluster.ip(third.namespace, "link", "set", "lan0", "master", "br0")
    assert wait_for(lambda: not lan_of(third)["open"])
    assert "it is a port of a bridge" in third.log_text()
    cluster.ip(third.namespace, "link", "del", "br0")
    assert wait_for(lambda: lan_of(third)["open"])


def test_a_node_takes_the_files_that_many_links_need(cluster):
    """A shell and a container begin with few."""
    third = cluster.nodes[3]
    before, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    third.kill()
    resource.setrlimit(resource.RLIMIT_NOFILE, (256, most))
    third.start()
    resource.setrlimit(resource.RLIMIT_NOFILE, (before, most))
    assert wait_for(third.is_ready)
    assert resource.prlimit(third.process.pid, resource.RLIMIT_NOFILE) == (min(most, 8192), most)
