"""After a power cut: the network between the nodes comes late, or with other addresses, and clocks begin somewhere.

Failures that are detected:
- A clock that starts in the past, or years ahead: by the node, at its start.
"""
import json
import os
import re
import shutil
import socket
import time
from datetime import datetime

import faults
import pytest
from conftest import apply_settings, network, no_crash, offline_ca_lab
from lab import wait_for
from rawclient import ACK, DISCOVER, OFFER, REPEAT_S, RawClient

YEAR_MS = 365 * 24 * faults.HOUR_MS


@pytest.fixture
def lab():
    with offline_ca_lab() as made:
        for node in made.nodes.values():
            faults.make_skewable(made, node)
        made.start(network(pool="192.168.77.10-192.168.77.250"))
        yield made
        no_crash(made, killed=(1, 2, 3))


def newcomer_is_served(lab):
    client = RawClient(lab, lab.add_client("new", "02:00:00:00:aa:01"))
    ack = client.obtain()
    client.close()
    return ack is not None and ack.type == ACK


def test_nodes_wait_for_the_address_between_them_and_say_so(lab):
    nodes = lab.nodes.values()
    lab.kill(*nodes)
    for node in nodes:
        lab.ip(node.namespace, "address", "flush", "dev", "peer0")
    for node in nodes:
        node.start()
        missing = f"event=address-missing address=10.77.0.{node.number}:"
        assert wait_for(lambda n=node, m=missing: m in n.log_text()), node.log_text()[-2000:]
    for node in nodes:
        lab.ip(node.namespace, "address", "add", f"10.77.0.{node.number}/24", "dev", "peer0")
    assert wait_for(lambda: all(n.is_ready() for n in nodes)), lab.nodes[1].log_text()[-2000:]
    assert wait_for(lambda: all("event=address-there" in n.log_text() for n in nodes))
    assert newcomer_is_served(lab)


def test_clients_are_served_while_all_clocks_are_years_behind(lab):
    nodes = lab.nodes.values()
    lab.kill(*nodes)
    for node in nodes:
        faults.set_skew(node, -3 * YEAR_MS)
        node.start()
    assert wait_for(lambda: all(n.is_ready() for n in nodes)), lab.nodes[1].log_text()[-2000:]
    assert newcomer_is_served(lab)
    assert wait_for(lambda: all("event=clock-behind" in n.log_text() for n in nodes))


def hours_ahead(node):
    """Of this machine: the time that people read."""
    then = datetime.fromisoformat(node.status()["cluster_time"].replace("Z", "+00:00"))
    return round((then.timestamp() - time.time()) / 3600)


def test_clocks_that_are_put_right_give_no_address_away(lab):
    """After a power cut of three hours the boards go on where they stopped, until they find a time server."""
    nodes = lab.nodes.values()
    apply_settings(lab, network(headroom="1m", pool="192.168.77.100-192.168.77.101"))
    namespace = lab.add_client("some", "02:00:00:00:aa:05")
    *first, last = [RawClient(lab, namespace) for _ in range(3)]
    leases = [client.obtain() for client in first]
    assert all(lease.type == ACK for lease in leases)

    def listed():
        return [(row["held_until"],) for row in json.loads(lab.nodes[1].ctl("lease", "list", "--json"))]
    before = listed()
    for node in nodes:
        faults.set_skew(node, 3 * faults.HOUR_MS)
    assert wait_for(lambda: all("event=clocks-put-right" in n.log_text() for n in nodes))
    assert last.obtain(5) is None
    stored = "select strftime('%Y-%m-%dT%H:%M:%fZ', held_until) from leases order by address_n"
    assert wait_for(lambda: before != listed() == lab.nodes[1].sql(stored))
    for client in first:
        assert client.rebind(5).type == ACK
    assert wait_for(lambda: all(hours_ahead(n) == 3 for n in nodes))
    for client in (*first, last):
        client.close()


def test_a_node_whose_clock_is_decades_ahead_says_to_look_at_the_clock(lab):
    node = lab.nodes[3]
    node.kill()
    faults.set_skew(node, 40 * YEAR_MS)
    node.start()
    assert wait_for(lambda: "check the clock" in node.log_text()), node.log_text()[-2000:]
    assert newcomer_is_served(lab)
    faults.set_skew(node, 0)
    assert wait_for(node.is_ready), node.log_text()[-2000:]


def test_a_node_with_an_old_disk_and_a_clock_that_is_behind_the_log_serves_from_its_next_start_on(lab):
    """Its clock was a day ahead while it served, and the image is of the day before."""
    node = lab.nodes[1]
    data, image = os.path.join(node.folder, "data"), os.path.join(node.folder, "image")
    node.stop()
    shutil.copytree(data, image)
    faults.set_skew(node, 24 * faults.HOUR_MS)
    node.start()
    assert wait_for(lambda: node.is_ready() and node.counts_all())
    assert newcomer_is_served(lab)
    node.kill()
    shutil.rmtree(data)
    os.rename(image, data)
    faults.set_skew(node, 0)
    node.start()
    assert wait_for(lambda: not node.is_running()), node.log_text()[-2000:]
    assert "event=start-outdated" in node.log_text()
    node.start()
    assert wait_for(lambda: all(n.is_ready() and n.counts_all() for n in lab.nodes.values()))
    client = RawClient(lab, lab.add_client("later", "02:00:00:00:aa:02"))
    assert client.obtain().server_id == node.address
    client.close()


def test_no_client_gets_the_address_of_a_node_that_has_been_off_since_before_the_others_started(lab):
    *others, off = lab.nodes.values()
    apply_settings(lab, network(pool="192.168.77.1-192.168.77.250"))
    known = [os.path.join(n.folder, "data", "addresses") for n in others]
    assert wait_for(lambda: all(os.path.exists(k) and f"3 {off.address}\n" in open(k).read() for k in known))
    lab.kill(*lab.nodes.values())
    lab.ip(off.namespace, "link", "set", "lan0", "down")
    for node in others:
        node.start()
    assert wait_for(lambda: all(n.is_ready() for n in others))
    client = RawClient(lab, lab.add_client("wants", "02:00:00:00:aa:03"))

    def offer():
        client.send(DISCOVER, [(50, socket.inet_aton(off.address))])
        return client.receive(REPEAT_S, (OFFER,))
    assert wait_for(offer).yiaddr != off.address
    client.close()


def rewrite(node, old, new):
    """Puts other addresses into node.yaml."""
    path = os.path.join(node.folder, "node.yaml")
    with open(path) as f:
        text = f.read()
    assert re.search(old, text)
    with open(path, "w") as f:
        f.write(re.sub(old, new, text))


def readdress(lab, node, address):
    """The interface between the nodes has this address alone."""
    lab.ip(node.namespace, "address", "flush", "dev", "peer0")
    lab.ip(node.namespace, "address", "add", *address.split(), "dev", "peer0")


def test_nodes_find_each_other_when_all_have_other_addresses(lab):
    nodes = lab.nodes.values()
    lab.kill(*nodes)
    for node in nodes:
        readdress(lab, node, f"10.78.0.{node.number}/24")
        rewrite(node, r"10\.77\.0\.", "10.78.0.")
    for node in nodes:
        node.start()
    assert wait_for(lambda: all(n.is_ready() for n in nodes)), lab.nodes[1].log_text()[-2000:]
    assert newcomer_is_served(lab)


def all_are_heard(lab):
    """Every node hears every other one."""
    return all(n["fresh"] for node in lab.nodes.values() for n in json.loads(node.ctl("node", "list", "--json")))


def places(node):
    with open(os.path.join(node.folder, "data", "places")) as f:
        return f.read()


def test_nodes_find_each_other_when_each_file_knows_its_own_new_address_alone(lab):
    """They move one after the other, nobody corrects the lists of members, and then the power goes."""
    nodes = lab.nodes.values()
    for node in nodes:
        node.stop()
        readdress(lab, node, f"10.77.0.{node.number + 10}/24")
        rewrite(node, f"listen: 10.77.0.{node.number}:", f"listen: 10.77.0.{node.number + 10}:")
        node.start()
        assert wait_for(node.is_ready), node.log_text()[-2000:]
        assert wait_for(lambda: all_are_heard(lab)), node.log_text()[-2000:]
    assert wait_for(lambda: all(places(n).count("10.77.0.1") == 2 for n in nodes)), "each remembers both others"
    lab.kill(*nodes)
    for node in nodes:
        node.start()
    assert wait_for(lambda: all(n.is_ready() for n in nodes)), lab.nodes[1].log_text()[-2000:]
    assert newcomer_is_served(lab)


def test_nodes_speak_ipv6_with_each_other():
    with offline_ca_lab() as lab:
        nodes = lab.nodes.values()
        for node in nodes:
            readdress(lab, node, f"fd00:77::{node.number}/64 nodad")
            node.configure(lab.nodes, network())
            rewrite(node, r"10\.77\.0\.(\d):6767", r"'[fd00:77::\1]:6767'")
            node.start()
        assert wait_for(lambda: all(n.is_ready() and n.has_settings() for n in nodes)), lab.nodes[1].log_text()[-2000:]
        assert newcomer_is_served(lab)
        assert "[fd00:77::2]:6767" in lab.nodes[1].ctl("node", "list")
        no_crash(lab)


def test_nodes_listen_on_an_interface_that_is_made_late_and_then_anew():
    """An IPv6 address of a link belongs to its interface, as a bridge has it."""
    with offline_ca_lab() as lab:
        nodes = lab.nodes.values()
        for node in nodes:
            lab.ip(node.namespace, "link", "del", "peer0")
            node.configure(lab.nodes, network())
            rewrite(node, r"10\.77\.0\.(\d):6767", r"'[fe80::\1%peer0]:6767'")
            node.start()
        assert wait_for(lambda: all("event=address-missing" in n.log_text() for n in nodes)), lab.nodes[1].log_text()
        for _ in ("late", "anew"):
            for node in nodes:
                lab.plug(node.namespace, "peer0", "peers", f"fe80::{node.number}/64 nodad")
            assert wait_for(lambda: all(n.is_ready() for n in nodes)), lab.nodes[1].log_text()[-2000:]
            for node in nodes:
                lab.ip(node.namespace, "link", "del", "peer0")
            assert wait_for(lambda: not any(n.is_ready() for n in nodes))
        no_crash(lab)
