"""A network that no node can serve, and a node that may lose its address: every node says so, with what to write.

Failures that are detected:
- A network of the settings that has no link and no relay: by all nodes, within 8 s.
- A node that has its own address from a DHCP server: by the node, which informs the others, within 8 s.
"""
import os

from conftest import ask_for_text, serving_with_offline_ca
from lab import PATIENCE_S, wait_for
from rawclient import RawClient
from relayed import FAR, RELAYS, dora

SETTINGS = """\
networks:
  - name: lan
    subnets: [{subnet: 192.168.77.0/24, pools: [{range: 192.168.77.100-192.168.77.200}]}]
  - name: guests
    subnets: [{subnet: 172.20.0.0/24, pools: [{range: 172.20.0.100-172.20.0.200}]}]
  - name: far
    subnets: [{subnet: 10.9.0.0/24, pools: [{range: 10.9.0.100-10.9.0.200}]}]
  - name: known
    subnets: [{subnet: 10.8.0.0/24}]
"""
TOLD_S = 8  # a look every three seconds, and a word to the others


lab = serving_with_offline_ca(SETTINGS)


def problems(node, kind):
    return {p["network"]: p["next"] for p in node.status()["network_problems"]
            if p["kind"] == kind}


def all_say(lab, kind, networks):
    return wait_for(lambda: all(problems(n, kind).keys() == networks for n in lab.nodes.values()))


def test_a_network_without_a_link_is_told_until_a_node_or_a_relay_serves_it(lab):
    """What has no address to give needs no link."""
    first, second, third = lab.nodes.values()
    assert all_say(lab, "no-link", {"guests", "far"})
    assert "below links in node.yaml" in problems(first, "no-link")["guests"]
    lab.add_bridge("guests")
    lab.plug(second.namespace, "guests0", "guests", "172.20.0.2/24")
    line = "- {interface: guests0, network: guests}"
    assert wait_for(lambda: all(
        problems(n, "no-link")["guests"] == f"node 2 has 172.20.0.2 there: write {line} below links in its node.yaml, "
        "and start it again" for n in lab.nodes.values()), TOLD_S)
    assert (" guests: no node has a link to it, and no relayed request has arrived from it; node 2 has"
            in third.ctl("status"))
    assert 'leasehold_network_problem{kind="no-link",network="guests",address=""} 1' in ask_for_text(first, "GET", "/metrics")[2]

    path = os.path.join(second.folder, "node.yaml")
    with open(path) as f:
        text = f.read()
    linked = text.replace("links:\n", f"links:\n  {line}\n")
    for wanted in (linked, text, linked):
        second.stop()
        with open(path, "w") as f:
            f.write(wanted)
        second.start()
        assert wait_for(second.is_ready, 3 * PATIENCE_S)
        assert all_say(lab, "no-link", {"far"} if wanted is linked else {"guests", "far"})

    namespace = lab.add_client("relay", "02:00:00:00:aa:aa")
    lab.ip(namespace, "address", "add", f"{RELAYS[0]}/24", "dev", "eth0")
    client = RawClient(lab, namespace)
    assert dora(lab, client, (FAR,))[1].yiaddr.startswith("10.9.0.")
    assert all_say(lab, "no-link", set())
    client.close()


def test_an_address_of_a_node_that_a_dhcp_server_may_take_back_is_told(lab):
    first = lab.nodes[1]
    for limits, told in ((["valid_lft", "600", "preferred_lft", "600"], {"lan"}), (["valid_lft", "forever"], set())):
        lab.ip(first.namespace, "address", "change", f"{first.address}/24", "dev", "lan0", *limits)
        assert all_say(lab, "leased-address", told)
        assert ("node 1 has its address 192.168.77.1 on lan0 from a DHCP server" in lab.nodes[2].ctl("status")) == bool(told)
