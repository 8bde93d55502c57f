"""What relays pass on to the nodes, made of raw frames: the clients of network far, 10.9.0.0/16, are behind them."""
import socket

from lab import PATIENCE_S, wait_for
from rawclient import ACK, DISCOVER, NAK, OFFER, REPEAT_S, REQUEST

RELAYS = ("192.168.77.240", "192.168.77.241")


def sub_options(*items):
    return b"".join(bytes([code, len(value)]) + value for code, value in items)


def packed(address):
    return socket.inet_aton(address)


FAR = (5, packed("10.9.0.0"))  # link selection (RFC 3527)


def node_mac(lab, number):
    shown = lab.ip(lab.nodes[number].namespace, "link", "show", "lan0")
    return bytes.fromhex(next(line.split()[1] for line in shown.splitlines()
                              if "link/ether" in line).replace(":", ""))


def add_relays(lab, name):
    """The namespace of a machine that answers ARP for the relays, to which the nodes know a way."""
    namespace = lab.add_client(name, "02:00:00:00:aa:aa")
    for address in RELAYS:
        lab.ip(namespace, "address", "add", f"{address}/24", "dev", "eth0")
    for node in lab.nodes.values():
        lab.ip(node.namespace, "route", "add", "10.9.0.0/16", "via", RELAYS[0], "dev", "lan0")
    return namespace


def relay(lab, client, kind, options=(), agent=(), through=RELAYS[:1], port=67):
    """What these relays pass on, by unicast to every node. All frames leave at once, so that copies count as such."""
    every = list(options)
    if agent:
        every.append((82, sub_options(*agent)))
    macs = {node.address: node_mac(lab, number) for number, node in lab.nodes.items()}
    for address, mac in macs.items():
        for giaddr in through:
            client.send(kind, every, giaddr=giaddr, source=giaddr, ports=(port, 67), to=address, to_mac=mac)


def dora(lab, client, agent, **how):
    """OFFER and ACK by way of the relay."""
    client.new_transaction()

    def offer_to_a_repeated_discover():
        relay(lab, client, DISCOVER, agent=agent, **how)
        return client.receive(REPEAT_S, (OFFER,))
    offer = wait_for(offer_to_a_repeated_discover)
    assert offer, "no OFFER"
    relay(lab, client, REQUEST, [(50, packed(offer.yiaddr)), (54, offer.options[54])], agent, **how)
    ack = client.receive(PATIENCE_S, (ACK, NAK))
    assert ack and ack.type == ACK
    return offer, ack


def discover(lab, client, number):
    """From a relay that knows the address of one node."""
    client.new_transaction()
    client.send(DISCOVER, giaddr=RELAYS[0], source=RELAYS[0], ports=(67, 67),
                to=lab.nodes[number].address, to_mac=node_mac(lab, number))
    return client.receive(2.5, (OFFER,))
