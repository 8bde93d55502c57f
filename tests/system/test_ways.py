"""The ways of messages: answers through a real relay and by another interface, offers taken up in few words, and filters.

Failures that are detected:
- A firewall that blocks client traffic: by the node, after three messages and 10 s.
"""
import socket

import pytest
from conftest import serving
from lab import PATIENCE_S, wait_for
from rawclient import ACK, BROADCAST, DISCOVER, INFORM, NAK, OFFER, REPEAT_S, REQUEST, RawClient
from relayed import RELAYS, node_mac, packed

NETWORK = """\
networks:
  - name: lan
    subnets: [{subnet: 192.168.77.0/24, pools: [{range: 192.168.77.100-192.168.77.200}]}]
  - name: branch
    options: {domain-name: branch.example}
    subnets: [{subnet: 10.88.0.0/24, pools: [{range: 10.88.0.100-10.88.0.200}]}]
  - name: away
    subnets: [{subnet: 10.99.0.0/24, pools: [{range: 10.99.0.100-10.99.0.200}]}]
"""
AWAY_RELAY = "10.99.0.1"


lab = serving(NETWORK, nodes=1)


@pytest.fixture(scope="module")
def branch(lab):
    """A client behind a router with ISC's relay, and the router's hardware address there."""
    lab.add_bridge("branch")
    router = lab.add_router("branch", "branch", "192.168.77.250", "10.88.0.1/24")
    client = RawClient(lab, lab.add_client("branch", "02:00:00:00:88:01", bridge="branch"))
    assert client.obtain().yiaddr.startswith("10.88.0.")
    mac = lab.run_in(router, "cat", "/sys/class/net/branch0/address").strip()
    yield client, bytes.fromhex(mac.replace(":", ""))
    client.close()


def test_rule_58_an_inform_through_a_real_relay_is_answered(branch):
    client, _ = branch
    client.new_transaction()
    client.send(INFORM, [(55, bytes([15]))], ciaddr=client.address, source=client.address)
    ack = client.receive(PATIENCE_S, (ACK,))
    assert ack and ack.options[15] == b"branch.example"
    assert ack.destination == BROADCAST, "nobody has the address in yiaddr, which is 0.0.0.0"


def test_rule_27_a_client_behind_a_relay_is_refused_when_it_renews(lab, branch):
    client, router_mac = branch
    node, old = lab.nodes[1], client.address
    node.ctl("lease", "revoke", old)

    def refused_at():
        client.new_transaction()
        client.send(REQUEST, ciaddr=old, source=old, to=node.address, to_mac=router_mac)
        nak = client.receive(PATIENCE_S, (ACK, NAK))
        assert nak and nak.type == NAK
        return nak.destination
    # ISC's relay passes on what the router routes, too, and a node answers one of two copies that come together
    assert wait_for(lambda: refused_at() == old)
    assert client.obtain().yiaddr != old


def test_rule_28_a_relay_is_answered_by_the_route_to_it(lab):
    """It knows the node by its address on the LAN, and the node's way to it begins at another interface."""
    node = lab.nodes[1]
    lab.add_bridge("uplink")
    lab.plug(node.namespace, "up0", "uplink", "172.30.0.1/24")
    lab.ip(node.namespace, "route", "add", "default", "via", "172.30.0.254")
    behind = lab.add_client("uplink", "02:00:00:00:99:01", bridge="uplink")
    lab.ip(behind, "address", "add", "172.30.0.254/24", "dev", "eth0")
    client = RawClient(lab, lab.add_client("away", "02:00:00:00:99:02"))
    there = RawClient(lab, behind, client.mac)
    there.xid = client.xid

    def offer():
        client.send(DISCOVER, giaddr=AWAY_RELAY, source=AWAY_RELAY, ports=(67, 67), to=node.address,
                    to_mac=node_mac(lab, node.number))
        return there.receive(1, (OFFER,))
    found = wait_for(offer)
    assert found and found.destination == AWAY_RELAY and found.yiaddr.startswith("10.99.0.")
    client.close()
    there.close()


def test_rule_28_who_asks_an_address_hears_from_it(lab):
    """Relays and packet filters on the way know the node by that one, and drop what comes from another."""
    node, second = lab.nodes[1], "192.168.77.71"
    lab.ip(node.namespace, "address", "add", f"{second}/24", "dev", "lan0")
    namespace = lab.add_client("second", "02:00:00:00:71:01")
    lab.ip(namespace, "address", "add", f"{RELAYS[0]}/24", "dev", "eth0")
    client = RawClient(lab, namespace)
    client.obtain()
    way = {"to": second, "to_mac": node_mac(lab, node.number)}

    def answer(kind, **how):
        client.new_transaction()
        client.send(kind, **how, **way)
        return client.receive(2, (OFFER, ACK))
    assert wait_for(lambda: answer(REQUEST, ciaddr=client.address, source=client.address).source == second)
    offer = answer(DISCOVER, giaddr=RELAYS[0], source=RELAYS[0], ports=(67, 67))
    assert (offer.source, offer.destination, offer.server_id) == (second, RELAYS[0], node.address)
    client.close()


@pytest.mark.parametrize("form", ["no server", "server 0.0.0.0", "ciaddr"])
def test_an_offer_is_taken_up_without_naming_the_server(lab, form):
    """Small clients take siaddr for the server, which is mostly empty, or put the address where a renewal has it."""
    client = RawClient(lab, lab.add_client(form.replace(" ", ""), "02:00:00:00:77:01"))
    client.send(DISCOVER)
    offer = client.receive(PATIENCE_S, (OFFER,))
    options = [] if form == "ciaddr" else [(50, packed(offer.yiaddr))]
    if form == "server 0.0.0.0":
        options.append((54, socket.inet_aton("0.0.0.0")))
    client.send(REQUEST, options, ciaddr=offer.yiaddr if form == "ciaddr" else "0.0.0.0")
    ack = client.receive(PATIENCE_S, (ACK, NAK))
    assert ack and ack.type == ACK and ack.yiaddr == offer.yiaddr
    client.close()


@pytest.mark.parametrize("drop,let", [
    ("iptables -A INPUT -i lan0 -p udp --dport 67 -j DROP", "iptables -D INPUT -i lan0 -p udp --dport 67 -j DROP"),
    ("nft 'table netdev t { chain c { type filter hook ingress device lan0 priority 0; udp dport 67 drop; }; }'",
     "nft delete table netdev t"),
], ids=["input", "ingress"])
def test_a_packet_filter_that_keeps_all_clients_away_is_told(lab, drop, let):
    """All nodes may have the same one: then none of them hears what the others do not."""
    node, client = lab.nodes[1], RawClient(lab, lab.add_client(f"filtered{let[0]}", "02:00:00:00:66:01"))
    lab.run_in(node.namespace, "sh", "-ec", drop)

    def is_told():
        client.send(DISCOVER)
        return client.receive(1, (OFFER,)) is None and "a firewall on this host" in node.ctl("status")
    assert wait_for(is_told)
    assert "event=link-filtered interface=lan0 network=lan" in node.log_text()
    lab.run_in(node.namespace, "sh", "-ec", let)
    assert client.obtain()
    assert wait_for(lambda: "a firewall on this host" not in node.ctl("status"))
    client.close()


def test_no_client_gets_an_address_that_the_machine_of_a_node_has_on_another_interface(lab, branch):
    """The node serves that network through a relay alone, and looks for nobody there."""
    own = "10.88.0.150"
    lab.plug(lab.nodes[1].namespace, "branch0", "branch", f"{own}/24")
    client = RawClient(lab, branch[0].namespace)

    def is_offered_another():
        client.send(DISCOVER, [(50, packed(own))])
        offer = client.receive(REPEAT_S, (OFFER,))
        return offer and offer.yiaddr != own
    assert wait_for(is_offered_another)
    client.close()
