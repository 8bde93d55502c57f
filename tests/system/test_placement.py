"""An interface is in the network that node.yaml says, or its node answers relays there and nobody on the link itself."""
import os
import re
import subprocess

import pytest
from conftest import LEASEHOLD, ask_for_text, no_crash, offline_ca_lab
from lab import PATIENCE_S, wait_for
from rawclient import ACK, DISCOVER, NAK, OFFER, REQUEST, RawClient
from relayed import FAR, RELAYS, dora, node_mac, relay

# Wire office has another DHCP server, or none: the nodes have an address there, too.
NETWORK = """\
networks:
  - name: lan
    delay-threshold: [{node: 1, value: none}, {node: 2, value: 1m}, {node: 3, value: 2m}]
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.100-192.168.77.200}]
  - name: office
    subnets: [{subnet: 172.20.0.0/24}]
"""
REMOTE = """\
networks:
  - name: lan
    subnets:
      - subnet: 10.9.0.0/24
        pools: [{range: 10.9.0.100-10.9.0.200}]
"""


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab() as lab:
        lab.add_bridge("office")
        for node in lab.nodes.values():
            lab.plug(node.namespace, "office0", "office", f"172.20.0.{node.number}/24")
        lab.start(NETWORK)
        yield lab
        no_crash(lab)


def link_of(node):
    return node.status()["networks"][0]


def serving(lab, about):
    """Which nodes say that this one answers clients on the link."""
    return {n.number for n in lab.nodes.values()
            if any(m["serving"] and m["node"] == about.number for m in link_of(n)["nodes"])}


def alerts(node):
    return [a["text"] for a in node.status()["alerts"]]


def last_placement(node):
    return "".join(re.findall(r"event=link-((?:misplaced|in-place) .*)", node.log_text())[-1:])


def rewrite_links(node, link):
    """Starts the node anew with another line in `links`."""
    node.stop()
    path = os.path.join(node.folder, "node.yaml")
    with open(path) as f:
        lines = [link if line.startswith("  - {interface:") else line.rstrip("\n") for line in f]
    with open(path, "w") as f:
        f.write("\n".join(lines) + "\n")
    node.start()
    assert wait_for(node.is_ready, 3 * PATIENCE_S)


def offer_to_a_stranger(lab, namespace, seconds):
    client = RawClient(lab, namespace)
    client.send(DISCOVER)
    offer = client.receive(seconds, (OFFER,))
    client.close()
    return offer


def test_clients_of_another_wire_get_nothing_when_interfaces_were_swapped(lab):
    first, second = lab.nodes[1], lab.nodes[2]
    on_lan = lab.add_client("lan", "02:00:00:00:0a:01")
    on_office = lab.add_client("office", "02:00:00:00:0a:02", "office")
    rewrite_links(first, "  - {interface: office0, network: lan}")
    offer = offer_to_a_stranger(lab, on_office, 3)
    assert offer is None, f"{offer.yiaddr} is of lan, and the client on another wire"
    first.wait_until(lambda status: any(m["reason"] == "RELAYS_ONLY" for m in status["messages"]))
    assert wait_for(lambda: serving(lab, second) == {1, 2, 3} and not serving(lab, first))
    offer = offer_to_a_stranger(lab, on_lan, PATIENCE_S)
    assert offer.server_id == second.address, "who is next answers at once, as with a cable pulled"

    said = ("event=link-misplaced network=lan interface=office0 node=1 address=172.20.0.1 "
            "address_fits=office network_is_on=lan0")
    assert wait_for(lambda: said in first.log_text())
    assert wait_for(lambda: lab.nodes[3].sql("select node from events where kind = 'link-misplaced'") == [(1,)])
    assert any("lan: office0 has no address in it, but in office" in text for text in alerts(first))
    assert 'leasehold_link_misplaced{network="lan",interface="office0"} 1' in ask_for_text(first, "GET", "/metrics")[2]
    assert "relays only" in first.ctl("status")

    rewrite_links(first, "  - {interface: office0, network: lan, answer: all}")
    offer = wait_for(lambda: offer_to_a_stranger(lab, on_office, 3))
    assert offer and offer.server_id == "172.20.0.1", "who wants it so has it so"
    assert not any("office0" in text for text in alerts(first))

    rewrite_links(first, "  - {interface: lan0, network: lan, answer: relays}")
    assert wait_for(lambda: link_of(first)["relays_only"] and not serving(lab, first))
    assert not any("lan0" in text for text in alerts(first)), "that is wanted"

    rewrite_links(first, "  - {interface: lan0, network: lan}")
    assert wait_for(lambda: serving(lab, first) == {1, 2, 3})


PLACES = {  # what lan0 has, and whether that is in lan
    "an address of the network": (["192.168.77.3/24"], [], True),
    "one without a subnet": (["192.168.77.3/32"], [], True),
    "one with a peer": (["192.168.77.3 peer 192.168.77.254"], [], True),
    "one of several": (["172.30.0.3/24", "10.1.1.3/24", "192.168.77.3/24"], [], True),
    "an address of another network": (["172.30.0.3/24"], [], False),
    "a larger subnet than that of the settings": (["192.168.1.3/16"], [], True),
    "an address of elsewhere, and a route on the link": (["192.0.2.3/32"], ["192.168.77.0/24"], True),
    "a route to everywhere": (["172.30.0.3/24"], ["default"], False),
    "a route by a router": (["172.30.0.3/24"], ["192.168.77.0/24 via 172.30.0.254"], False),
    "what a machine gives itself while DHCP is silent": (["169.254.7.7/16 scope link"], [], False),
}


@pytest.mark.parametrize("place", PLACES)
def test_what_an_interface_has_says_where_it_is(lab, place):
    """It is judged while the node serves: addresses come late, change and go.

    Who comes back often is counted by the others late, so only who is gone is looked for there.
    """
    node, (addresses, routes, is_right) = lab.nodes[3], PLACES[place]
    lab.ip(node.namespace, "address", "flush", "dev", "lan0")
    assert wait_for(lambda: not link_of(node)["open"]), "an interface without an address is closed"
    for address in addresses:
        lab.ip(node.namespace, "address", "add", *address.split(), "dev", "lan0")
    for route in routes:
        lab.ip(node.namespace, "route", "add", *route.split(), "dev", "lan0")
    assert wait_for(lambda: link_of(node)["open"] and link_of(node)["misplaced"] != is_right)
    assert link_of(node)["relays_only"] != is_right
    assert is_right or wait_for(lambda: not serving(lab, node))


def test_settings_with_another_subnet_are_judged_at_once(lab):
    third = lab.nodes[3]
    lab.ip(third.namespace, "address", "flush", "dev", "lan0")
    lab.ip(third.namespace, "address", "add", "172.30.0.3/24", "dev", "lan0")
    assert wait_for(lambda: link_of(third)["misplaced"] and last_placement(third).startswith("misplaced"))  # takes a second
    path = os.path.join(lab.folder, "wider.yaml")
    with open(path, "w") as f:
        f.write(lab.completed(NETWORK.replace("    subnets:\n", "    subnets:\n      - subnet: 172.30.0.0/24\n", 1)))
    third.ctl("settings", "apply", path)
    assert wait_for(lambda: not link_of(third)["relays_only"])
    assert wait_for(lambda: last_placement(third).startswith("in-place network=lan interface=lan0 node=3"))


def test_a_dry_run_tells_that_a_subnet_is_moved_before_the_nodes_have_addresses_there(lab):
    first = lab.nodes[1]
    client = RawClient(lab, lab.add_client("moved", "02:00:00:00:0a:03"))
    address = client.obtain().yiaddr
    client.close()
    assert wait_for(lambda: first.sql(f"select state from leases where address = '{address}'") == [("bound",)])
    path = os.path.join(lab.folder, "moved.yaml")
    with open(path, "w") as f:
        f.write(NETWORK.replace("192.168.77.", "192.168.78."))

    def dry_run():
        done = subprocess.run([LEASEHOLD, "settings", "apply", path, "--dry-run", "--socket", first.socket],
                              capture_output=True, text=True, check=True)
        return done.stdout, done.stderr
    out, err = dry_run()
    assert f"{address} is no longer served" in out
    assert "will answer only relays on lan0, and none of its clients" in err
    lab.ip(first.namespace, "address", "add", "192.168.78.1/24", "dev", "lan0")

    def is_refused():  # and begins anew
        out, err = dry_run()
        return f"{address} is refused" in out and "lan0" not in err
    assert wait_for(is_refused)
    lab.ip(first.namespace, "address", "del", "192.168.78.1/24", "dev", "lan0")


def test_a_link_to_a_network_that_settings_lack_is_told(lab):
    first = lab.nodes[1]
    path = os.path.join(lab.folder, "named.yaml")

    def apply(text):
        with open(path, "w") as f:
            f.write(lab.completed(text))
        first.ctl("settings", "apply", path, "--force")
    apply(NETWORK.replace("name: lan", "name: lobby"))
    assert wait_for(lambda: "event=link-misplaced network=lan interface=lan0 node=1 address=192.168.77.1 "
                            "address_fits=lobby" in first.log_text())
    checked = subprocess.run([LEASEHOLD, "settings", "check", os.path.join(first.folder, "node.yaml"),
                              "--socket", first.socket], capture_output=True, text=True)
    assert checked.returncode == 0
    assert "no client will be served on lan0: the current settings have no network lan" in checked.stderr
    n_before = first.log_text().count("event=link-in-place")
    apply(NETWORK)
    assert wait_for(lambda: first.log_text().count("event=link-in-place") > n_before)


def test_nodes_that_serve_relays_alone_share_them_as_ever():
    """Their own link is in no network of the settings: one OFFER for a client, and renewals without the relay."""
    with offline_ca_lab() as lab:
        namespace = lab.add_client("relay", "02:00:00:00:aa:aa")
        lab.ip(namespace, "address", "add", f"{RELAYS[0]}/24", "dev", "eth0")
        for node in lab.nodes.values():
            node.configure(lab.nodes, REMOTE)
            node.start()
            lab.ip(node.namespace, "route", "add", "10.9.0.0/16", "via", RELAYS[0], "dev", "lan0")
        for node in lab.nodes.values():
            assert wait_for(lambda n=node: n.is_ready() and n.has_settings(), 3 * PATIENCE_S)
            assert wait_for(lambda n=node: [m["relays_only"] for m in link_of(n)["nodes"]] == 3 * [True])
        for _ in range(4):
            client = RawClient(lab, namespace)
            relay(lab, client, DISCOVER, agent=(FAR,))
            assert client.receive(PATIENCE_S, (OFFER,))
            assert client.receive(0.5, (OFFER,)) is None
            client.close()
        client = RawClient(lab, namespace)
        client.address = dora(lab, client, (FAR,))[1].yiaddr
        for node in lab.nodes.values():
            # a node that has yet to read of the lease is silent, and here the client asks once
            assert wait_for(lambda n=node: n.sql(f"select 1 from leases where address = '{client.address}'"))
            client.new_transaction()
            client.send(REQUEST, ciaddr=client.address, source=client.address, to=node.address,
                        to_mac=node_mac(lab, node.number))
            ack = client.receive(PATIENCE_S, (ACK, NAK))
            assert ack and ack.type == ACK
        client.close()
        no_crash(lab)
