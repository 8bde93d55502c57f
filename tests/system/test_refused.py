"""A machine that got no address is on every node where people look: by its card, its name, and in the lists; with what to do."""
import json
import socket

import pytest
from conftest import ask_for_text, network, no_crash, usual_lab
from lab import wait_for
from rawclient import ACK, BOOTP, DISCOVER, OFFER, RawClient

FULL = network(pool="192.168.77.100-192.168.77.101")
NAME = "scanner"


@pytest.fixture(scope="module")
def lab():
    with usual_lab() as made:
        made.start(FULL)
        yield made
        no_crash(made)


@pytest.fixture(scope="module")
def namespace(lab):
    """Behind it the pool is full."""
    namespace = lab.add_client("raw", "02:00:00:00:aa:aa")
    for _ in range(2):
        client = RawClient(lab, namespace)
        assert client.obtain().type == ACK
        client.close()
    return namespace


def colons(mac):
    return mac.hex(":")


def said(lab, *words):
    """What each node prints."""
    return [node.ctl("who", *words) for node in lab.nodes.values()]


def everywhere(lab, word, sentence):
    assert wait_for(lambda: all(sentence in text for text in said(lab, word))), (word, said(lab, word))


def ask_in_vain(lab, namespace, *options, kind=DISCOVER, **how):
    client = RawClient(lab, namespace)
    client.send(kind, [(12, NAME.encode()), *options], **how)
    assert client.receive(1, (OFFER, ACK)) is None
    client.close()
    return client.mac


def test_whoever_finds_no_free_address_is_found_in_any_notation_on_every_node(lab, namespace):
    mac = ask_in_vain(lab, namespace)
    plain = mac.hex()
    short = ":".join(f"{octet:x}" for octet in mac)
    for word in (colons(mac), mac.hex("-").upper(), f"{plain[:4]}.{plain[4:8]}.{plain[8:]}", plain, short, f"01{plain}",
                 NAME, NAME.upper(), f"{NAME}.lab.example"):
        everywhere(lab, word, "no address is free; enlarge the pools")
    for node in lab.nodes.values():
        status = node.ctl("status")
        assert colons(mac) in status and "POOL_EXHAUSTED: no address is free; enlarge the pools" in status
        machines = json.loads(ask_for_text(node, "GET", f"/v1/machines?search={colons(mac)}")[2])["machines"]
        assert [m["refused"]["reason"] for m in machines] == ["POOL_EXHAUSTED"] and list(machines[0]["cards"]) == [colons(mac)]
        assert len(json.loads(ask_for_text(node, "GET", f"/v1/machines?new=yes&search={NAME}")[2])["machines"]) == 1


def test_it_is_gone_from_all_lists_as_soon_as_it_has_an_address(lab, namespace):
    client = RawClient(lab, namespace, mac=bytes.fromhex("020000000099"))  # the settings have an address for it
    lab.nodes[1].ctl("block", "add", "--hw-address", colons(client.mac))
    client.send(DISCOVER)
    assert client.receive(1) is None
    everywhere(lab, colons(client.mac), "unblock it")
    lab.nodes[1].ctl("block", "remove", "--hw-address", colons(client.mac))
    assert client.obtain().yiaddr == "192.168.77.9"
    client.close()
    assert wait_for(lambda: all("BLOCKED" not in text and "192.168.77.9" in text for text in said(lab, colons(client.mac))))
    for node in lab.nodes.values():  # the events still name it, for the block
        assert all("block" in line for line in node.ctl("status").splitlines() if colons(client.mac) in line)
        assert colons(client.mac) not in [r["hw_address"] for r in node.status()["refused"]]


def test_each_refusal_has_its_own_sentence(lab, namespace):
    relay = {"giaddr": "10.9.9.1", "source": "10.9.9.1", "ports": (67, 67)}
    everywhere(lab, colons(ask_in_vain(lab, namespace, **relay)), "add the subnet of the relay")
    assert all("clients behind the relay 10.9.9.1 get no address" in node.ctl("status") for node in lab.nodes.values())
    everywhere(lab, colons(ask_in_vain(lab, namespace, kind=BOOTP)), "let all BOOTP clients")
    everywhere(lab, colons(ask_in_vain(
        lab, namespace, (50, socket.inet_aton("192.168.77.100")), (54, socket.inet_aton("192.168.77.66")), kind=3)),
        "switch the rogue DHCP server off")


def test_who_takes_up_no_offer_is_told_of_what_may_keep_it_from_hearing(lab, namespace):
    client = RawClient(lab, namespace, mac=bytes.fromhex("020000000099"))
    for _ in range(6):
        client.new_transaction()
        client.send(DISCOVER)
        assert client.receive(3, (OFFER,))
    everywhere(lab, colons(client.mac), "DHCP snooping")
    client.close()


def test_of_a_machine_that_nobody_has_heard_that_is_said(lab):
    shown = lab.nodes[2]
    assert json.loads(shown.ctl("who", "02:ff:ff:ff:ff:ff", "--json")) == []
    status, _, text = ask_for_text(shown, "GET", "/v1/history?who=what%20is%20this")
    assert status == 400 and "a host name" in text
