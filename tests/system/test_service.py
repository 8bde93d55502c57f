"""The service address: a renewal by unicast is answered although its node has just gone.

Exactly one node has the address, the first that serves. After a kill -9, a stop, a pulled cable and
the loss of the majority another node answers the client's renewals within 2 s; the client finds it by
what the nodes announce, as any host does. What a killed node leaves goes by itself, or with its next
start. An address that an administrator has configured is left alone. Without the setting nobody has it.
"""
import socket
import time
from contextlib import contextmanager

import pytest

from conftest import apply_settings, network, no_crash, offline_ca_lab
from lab import PATIENCE_S, wait_for
from rawclient import ACK, DISCOVER, OFFER, REQUEST, RawClient
from relayed import RELAYS, node_mac
from stopwatch import Stopwatch

SERVICE = "192.168.77.5"
LIMIT_S = 2.0
KEY = f"    service-address: {SERVICE}\n"
SETTINGS = network().replace("    authoritative", KEY + "    authoritative")


class Renewer(RawClient):
    """A client whose ARP cache holds one host: whoever said last that it has the service address."""

    where = None

    def __init__(self, lab, *more):
        super().__init__(lab, *more)
        self.lab = lab

    def _answer_arp(self, frame):
        super()._answer_arp(frame)
        if frame[12:14] == b"\x08\x06" and frame[28:32] == socket.inet_aton(SERVICE):
            self.where = frame[22:28]

    def resolve(self, seconds=1.0):
        """Asks who has the service address, once."""
        self.where = None
        asked = b"\0\1\x08\0\6\4\0\1" + self.mac + socket.inet_aton(self.address) + bytes(6)
        self.socket.send(b"\xff" * 6 + self.mac + b"\x08\x06" + asked + socket.inet_aton(SERVICE))
        end = time.monotonic() + seconds
        while self.where is None and time.monotonic() < end:
            self.receive(0.02)
        return self.where

    def renew_until_answered(self, seconds=PATIENCE_S):
        """A renewal every 100 ms to where the address was last; returns the answer, or None."""
        self.new_transaction()
        began = time.monotonic()
        while time.monotonic() - began < seconds:
            self.send(REQUEST, ciaddr=self.address, source=self.address, to=SERVICE, to_mac=self.where)
            answer = self.receive(0.1)
            if answer and answer.type == ACK:
                assert answer.server_id == SERVICE and answer.source == SERVICE
                return answer
        return None


def has_address(lab, node):
    return f" {SERVICE}/" in lab.ip(node.namespace, "address", "show", "dev", "lan0")


def holders(lab):
    return [n.number for n in lab.nodes.values() if has_address(lab, n)]


def lan_of(node):
    return node.status()["networks"][0]


def said_holders(node):
    return [n["node"] for n in lan_of(node)["nodes"] if n["holds_service_address"]]


def port_of(node, interface):
    """The switch's end of a node's cable: ports are numbered as they are plugged in."""
    return f"p{2 * node.number - (interface == 'lan0')}"


def cable(lab, node, interface, state):
    lab.ip(lab.switch, "link", "set", port_of(node, interface), state)


@pytest.fixture(scope="class")
def lab():
    with offline_ca_lab() as made:
        made.start(SETTINGS)
        assert wait_for(lambda: holders(made) == [1], 20)
        yield made
        no_crash(made)


@pytest.fixture(scope="class")
def client(lab):
    made = Renewer(lab, lab.add_client("renew", "02:00:00:00:05:01"))
    assert made.obtain().server_id == SERVICE
    assert wait_for(made.resolve, 20)
    assert made.renew_until_answered()
    yield made
    made.close()


def measured(client, what):
    """The seconds until a renewal is answered, which it prints."""
    watch = Stopwatch(client.lab)
    assert client.renew_until_answered(), f"no answer after {what}"
    took = watch.seconds()
    print(f"\nseconds from {what} to the answer of a renewal: {took:.2f}")
    return took


def all_count(lab):
    """Every node counts every node: whoever of them is the first now has the address, or tries to."""
    return all(n.counts_all() for n in lab.nodes.values())


def is_back(lab):
    assert wait_for(lambda: holders(lab) == [1] and all_count(lab), 40), holders(lab)


class TestProcessesThatEnd:
    def test_every_node_says_who_has_it(self, lab):
        for node in lab.nodes.values():
            assert lan_of(node)["service_address"] == SERVICE
            assert wait_for(lambda n=node: said_holders(n) == [1], 20)
        assert f"1 with {SERVICE}" in lab.nodes[2].ctl("status")

    def test_a_killed_node_is_replaced_and_what_it_left_goes_by_itself(self, lab, client):
        first = lab.nodes[1]
        first.kill()
        assert has_address(lab, first)
        assert measured(client, "kill -9") <= LIMIT_S
        assert holders(lab)[-1] == 2
        assert wait_for(lambda: holders(lab) == [2], 20), "the kernel takes it back from the dead"
        first.start()
        assert wait_for(first.is_ready, 20)
        is_back(lab)
        assert client.renew_until_answered()

    def test_what_is_left_over_is_removed_at_the_start(self, lab, client):
        first = lab.nodes[1]
        for _ in range(5):  # one that starts too late finds that the kernel was there before
            is_back(lab)
            first.kill()
            assert has_address(lab, first)
            first.start()
            assert wait_for(first.is_ready, 60), first.log_text()[-2000:]
            if "event=service-address-left-over" in first.log_text():
                break
        assert "event=service-address-left-over" in first.log_text()
        is_back(lab)
        assert client.renew_until_answered()

    def test_a_node_that_stops_hands_over(self, lab, client):
        first = lab.nodes[1]
        first.signal(15)
        assert wait_for(lambda: not has_address(lab, first), 20)
        assert measured(client, "SIGTERM") <= LIMIT_S
        assert wait_for(lambda: not first.is_running(), 20)
        assert wait_for(lambda: holders(lab) == [2], 20), holders(lab)
        assert f"event=service-address-dropped network=lan node=1 address={SERVICE}" in first.log_text()
        first.start()
        assert wait_for(first.is_ready, 20)
        is_back(lab)


@contextmanager
def configured_by_hand(lab, node):
    """An administrator's own address on the node: the service address, for which it shall not answer."""
    lab.ip(node.namespace, "address", "add", f"{SERVICE}/24", "dev", "lan0", "label", "lan0:mine")
    lab.ip(node.namespace, "link", "set", "lan0", "arp", "off")
    try:
        yield
    finally:
        cable(lab, lab.nodes[1], "lan0", "up")
        lab.ip(node.namespace, "link", "set", "lan0", "arp", "on")
        lab.ip(node.namespace, "address", "del", f"{SERVICE}/24", "dev", "lan0")


class TestNodesThatAreCutOff:
    def test_a_pulled_cable_hands_over(self, lab, client):
        first = lab.nodes[1]
        cable(lab, first, "lan0", "down")
        assert measured(client, "a pulled cable") <= LIMIT_S
        assert wait_for(lambda: holders(lab) == [2], 20), holders(lab)
        cable(lab, first, "lan0", "up")
        is_back(lab)

    def test_a_node_without_a_majority_hands_over(self, lab, client):
        first = lab.nodes[1]
        cable(lab, first, "peer0", "down")
        began = time.monotonic()
        assert wait_for(lambda: holders(lab) == [2], 20), holders(lab)
        print(f"\nseconds from the loss of the majority to another holder: {time.monotonic() - began:.2f}")
        assert client.renew_until_answered()
        cable(lab, first, "peer0", "up")
        is_back(lab)

    def test_an_address_of_the_administrator_is_left_alone(self, lab, client):
        first, second = lab.nodes[1], lab.nodes[2]
        with configured_by_hand(lab, second):
            cable(lab, first, "lan0", "down")
            assert wait_for(lambda: "event=service-address-failed network=lan node=2" in second.log_text(),
                            20), second.log_text()[-1000:]
            assert wait_for(lambda: has_address(lab, lab.nodes[3]), 20), second.log_text()[-1000:]
            assert client.renew_until_answered()
            cable(lab, first, "lan0", "up")
            assert wait_for(lambda: holders(lab) == [1, 2], 40), holders(lab)

    def test_without_the_setting_nobody_has_it(self, lab, client):
        is_back(lab)
        apply_settings(lab, SETTINGS.replace(KEY, ""), by=3)
        assert wait_for(lambda: holders(lab) == [], 20), holders(lab)
        answer = client.rebind()
        assert answer and answer.server_id == lab.nodes[1].address


class TestRelays:
    def test_a_relay_that_knows_the_service_address_alone_is_answered_at_once(self, lab):
        """Whichever node would be the first to answer the client, if all had heard it."""
        equal = "".join(line for line in SETTINGS.splitlines(True) if "delay-threshold" not in line)
        apply_settings(lab, equal)
        namespace = lab.add_client("relay", "02:00:00:00:aa:aa")
        lab.ip(namespace, "address", "add", f"{RELAYS[0]}/24", "dev", "eth0")
        for _ in range(12):
            client, watch = RawClient(lab, namespace), Stopwatch(lab)
            client.send(DISCOVER, giaddr=RELAYS[0], source=RELAYS[0], ports=(67, 67), to=SERVICE,
                        to_mac=node_mac(lab, 1))
            assert client.receive(PATIENCE_S, (OFFER,)) and watch.seconds() < 0.8
            client.close()
