"""What operators do with nodes: list, drain, resume, transfer, and a restart of all of them under load.

No client notices any of it: each waits less than a second for every answer.
"""
import time

from commands import refusal
from conftest import equal_rows, network, serving
from lab import PATIENCE_S, wait_for
from load import check, load_on
from members import nodes_of
from rawclient import ACK, REQUEST, RawClient

cluster = serving(network())


def leader_of(lab):
    """The leader that all running nodes agree on, or None."""
    seen = {next((i for i, n in nodes_of(node).items() if n["leader"]), None)
            for node in lab.nodes.values() if node.is_running()}
    return seen.pop() if len(seen) == 1 else None


def renew(lab, client, node):
    """A unicast REQUEST, as at T1, to this node alone."""
    mac = lab.ip(node.namespace, "link", "show", "lan0").split("link/ether ")[1].split()[0]
    client.new_transaction()
    client.send(REQUEST, ciaddr=client.address, source=client.address, to=node.address,
                to_mac=bytes.fromhex(mac.replace(":", "")))
    return client.receive(PATIENCE_S, (ACK,))


def test_the_list_tells_of_every_node_and_the_lowest_threshold_leads(cluster):
    seen = nodes_of(cluster.nodes[2])
    assert sorted(seen) == [1, 2, 3]
    assert all(n["fresh"] and n["majority"] and not n["draining"] for n in seen.values())
    assert [seen[i]["networks"][0]["threshold_ms"] for i in (1, 2, 3)] == [0, 10000, 20000]
    assert wait_for(lambda: leader_of(cluster) == 1, 20)
    table = cluster.nodes[3].ctl("node", "list")
    assert "10.0 s" in table and "this node" in table and table.count("leader") == 1, table


def test_leadership_is_handed_over_when_somebody_asks(cluster):
    assert cluster.nodes[3].ctl("node", "transfer", "2") == "node 2 leads\n"
    assert wait_for(lambda: leader_of(cluster) == 2)
    for refused in ("7", "0", "x"):
        assert refusal(cluster.nodes[3], "node", "transfer", refused)
    assert leader_of(cluster) == 2


def test_a_drained_node_answers_what_only_it_can_also_after_a_restart(cluster):
    client = RawClient(cluster, cluster.add_client("drain", "02:00:00:00:dd:01"))
    assert client.obtain().server_id == cluster.nodes[1].address
    loads = load_on(cluster, client.namespace)
    assert "drained" in cluster.nodes[3].ctl("node", "drain", "1")
    assert wait_for(lambda: leader_of(cluster) not in (None, 1))
    assert wait_for(lambda: nodes_of(cluster.nodes[2])[1]["draining"])
    cluster.nodes[1].stop()
    cluster.nodes[1].start()
    assert wait_for(cluster.nodes[1].is_ready, 20)
    time.sleep(1)
    check(loads, cluster, "drained and restarted")
    other = RawClient(cluster, client.namespace)
    assert other.obtain().server_id == cluster.nodes[2].address
    assert renew(cluster, client, cluster.nodes[1]).type == ACK, "nobody else hears a unicast renewal"
    assert wait_for(lambda: cluster.nodes[2].sql("select node from nodes where draining") == [(1,)])
    assert "drained" in cluster.nodes[1].ctl("node", "drain", "2")
    assert "no other node" in refusal(cluster.nodes[1], "node", "drain", "3")
    for node in ("1", "2"):
        assert "resumed" in cluster.nodes[3].ctl("node", "resume", node)
    third = RawClient(cluster, client.namespace)
    assert wait_for(lambda: third.obtain().server_id == cluster.nodes[1].address)
    for c in (client, other, third):
        c.close()


def test_a_restart_of_all_nodes_keeps_nobody_waiting(cluster):
    loads = load_on(cluster, cluster.add_client("rolling", "02:00:00:00:dd:02"))
    time.sleep(1)
    for node in cluster.nodes.values():
        assert node.stop() == 0
        node.start()
        assert wait_for(node.is_ready, 20), node.log_text()[-3000:]
        time.sleep(0.5)
    check(loads, cluster, "rolling restart")
    assert equal_rows(cluster)
