"""An interface has its address in any of the forms that people's tools give it, and a node knows who spoke to all.

The forms are what `ip address` shows after each tool, by its documentation.
"""
import pytest
from conftest import serving
from lab import PATIENCE_S, wait_for
from rawclient import ACK, NAK, REQUEST, RawClient
from relayed import FAR, RELAYS, add_relays, dora, node_mac

NETWORK = """\
networks:
  - name: lan
    delay-threshold: [{node: 1, value: none}, {node: 2, value: 1m}, {node: 3, value: 1m}]
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.100-192.168.77.200}]
  - name: far
    subnets:
      - subnet: 10.9.0.0/24
        pools: [{range: 10.9.0.100-10.9.0.200}]
"""
OWN = "192.168.77.2"
ALL = "255.255.255.255"
SUBNET = "192.168.77.255"  # everybody in it, where the form makes the kernel listen to that

FORMS = {  # what the kernel is told, and the addresses by which it hears broadcasts
    "ip; ifupdown2, as on Proxmox; ifupdown of busybox": (
        [f"{OWN}/24"], [ALL, SUBNET]),
    "ip with `brd +`; networkd; netplan with networkd; ifconfig": (
        [f"{OWN}/24 brd +"], [ALL, SUBNET]),
    "ifupdown of Debian, which sets labels, with an alias": (
        [f"{OWN}/24 brd + label lan0", "192.168.77.72/24 brd + label lan0:1"], [ALL, SUBNET]),
    "ifupdown, netmask 255.255.255.255; dhclient on machines of some clouds": (
        [f"{OWN}/32 brd {OWN} label lan0"], [ALL]),
    "ifupdown, netmask 255.255.255.254": (
        [f"{OWN}/31 brd 255.255.255.255 label lan0"], [ALL]),
    "NetworkManager, also below netplan": (
        [f"{OWN}/24 brd + noprefixroute"], [ALL, SUBNET]),
    "networkd or NetworkManager, /32 with a route on the link": (
        [f"{OWN}/32 noprefixroute"], [ALL]),
    "networkd or NetworkManager, /31": (
        [f"{OWN}/31"], [ALL]),
    "a DHCP client, on an interface whose address ends by itself": (
        [f"{OWN}/24 brd + valid_lft 3600 preferred_lft 3600"], [ALL, SUBNET]),
    "Broadcast=no of networkd; brd 0.0.0.0": (
        [f"{OWN}/24 brd 0.0.0.0"], [ALL, SUBNET]),
    "several addresses of one subnet": (
        ["192.168.77.71/24", f"{OWN}/24", "192.168.77.72/24 brd +"], [ALL, SUBNET]),
    "several addresses of several subnets": (
        ["172.20.0.2/16", f"{OWN}/24", "10.20.0.2/30 brd +"], [ALL, SUBNET, "172.20.255.255", "10.20.0.3"]),
    "an address with a peer, as on a point-to-point link": (
        [f"{OWN} peer 192.168.77.254"], [ALL]),
}


lab = serving(NETWORK)


@pytest.fixture(scope="module")
def clients(lab):
    """One on the link and one behind a relay, each with its lease."""
    namespace = add_relays(lab, "both")
    near, far = RawClient(lab, namespace), RawClient(lab, namespace)
    assert near.obtain()
    far.address = dora(lab, far, (FAR,))[1].yiaddr
    yield near, far
    near.close()
    far.close()


def configure(lab, node, addresses):
    """Gives the interface these addresses and no others, and ways to everybody that the form does not bring."""
    lab.ip(node.namespace, "address", "flush", "dev", "lan0")
    for address in addresses:
        lab.ip(node.namespace, "address", "add", *address.split(), "dev", "lan0")
    lab.ip(node.namespace, "route", "replace", "192.168.77.0/24", "dev", "lan0", "src", OWN)
    lab.ip(node.namespace, "route", "replace", "10.9.0.0/16", "via", RELAYS[0], "dev", "lan0")
    held = {address.split("/")[0].split()[0] for address in addresses}

    def is_seen():
        network = node.status()["networks"][0]
        return network["open"] and network["address"] in held and network["address"].startswith("192.168.77.")
    assert wait_for(is_seen)
    return held


def heard(node, kind):
    """How many messages of this kind the node has judged."""
    return sum(m["count"] for m in node.status()["messages"] if m["kind"] == kind)


def renew(lab, client, node, to):
    """The answer to one REQUEST at T1, which no other node hears."""
    client.new_transaction()
    client.send(REQUEST, ciaddr=client.address, source=client.address, to=to, to_mac=node_mac(lab, node.number))
    return client.receive(PATIENCE_S, (ACK, NAK))


@pytest.mark.parametrize("form", FORMS)
def test_a_node_tells_what_came_to_it_from_what_came_to_all(lab, clients, form):
    """Renewals are answered at once by whoever gets them, also those of clients behind a relay."""
    node, (addresses, broadcasts) = lab.nodes[2], FORMS[form]
    for own in sorted(configure(lab, node, addresses)):
        for client in clients:
            ack = renew(lab, client, node, own)
            assert ack and ack.type == ACK, f"{client.address} renews with {own}"
    for address in broadcasts:
        before = heard(node, "rebinding")
        clients[0].new_transaction()
        clients[0].send(REQUEST, ciaddr=clients[0].address, source=clients[0].address, to=address)
        assert wait_for(lambda n=before: heard(node, "rebinding") > n), f"{address} is everybody"
