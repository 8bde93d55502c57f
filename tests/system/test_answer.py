"""Who answers when nodes are stopped or gone: stale commands free nothing, known clients are served.

A RELEASE that a stopped node reads after the client was renewed elsewhere is refused, and nothing is
freed. A node that was cut off a moment ago refuses nobody by its old rows, and one that was not says no at once.
A backup that answers says so within five seconds. The last of three nodes renews the clients it
knows inside their hold, and offers, binds and refuses nothing.
"""
import json
import signal
import socket

import faults
import pytest
from conftest import equal_rows, network, no_crash, offline_ca_lab, rows
from lab import PATIENCE_S, wait_for
from rawclient import ACK, DISCOVER, NAK, OFFER, RELEASE, REQUEST, RawClient


@pytest.fixture(name="lab", scope="module")
def make_lab():
    with offline_ca_lab() as lab:
        lab.start(network())
        yield lab


def mac_of(lab, node):
    shown = json.loads(lab.ip(node.namespace, "-j", "link", "show", "lan0"))
    return bytes.fromhex(shown[0]["address"].replace(":", ""))


def reasons(node):
    """How often each kind of message came to each reason."""
    said = node.status()["messages"]
    return {(m["kind"], m["reason"]): m["count"] for m in said}


def renew(lab, client, node, seconds=1.0):
    """A REQUEST by unicast, as at T1; returns the answer of this node alone."""
    client.new_transaction()
    client.send(3, ciaddr=client.address, source=client.address, to=node.address,
                to_mac=mac_of(lab, node))
    return client.receive(seconds)


def test_a_release_that_a_stopped_node_reads_late_frees_nothing(lab):
    first, second, third = lab.nodes.values()
    client = RawClient(lab, lab.add_client("stale", "02:00:00:00:0a:01"))
    assert client.obtain().server_id == first.address
    first.signal(signal.SIGSTOP)
    client.new_transaction()
    client.send(RELEASE, [(54, bytes(map(int, first.address.split("."))))], ciaddr=client.address,
                source=client.address, to=first.address, to_mac=mac_of(lab, first))
    ack = wait_for(lambda: client.rebind(1.0))
    assert ack and ack.type == ACK and ack.server_id != first.address
    assert wait_for(lambda: "event=backup-answering" in second.log_text() + third.log_text())
    first.signal(signal.SIGCONT)
    read = wait_for(lambda: [r for k, r in reasons(first) if k == "release"])
    assert read and "RELEASED" not in read, read  # STALE by the log, or no majority when it woke
    assert wait_for(first.is_ready)
    assert equal_rows(lab)
    assert (client.address, "bound") in {row[:2] for row in rows(first)}
    assert not first.sql("select * from history where reason = 'released'")
    client.close()
    no_crash(lab)


def test_a_node_that_wakes_does_not_grant_what_a_peer_has_refused_in_its_place(lab):
    """The third node may grant it: it takes over if the second stalls, and a NAK is in no log."""
    first, second, _ = lab.nodes.values()
    client = RawClient(lab, lab.add_client("refused", "02:00:00:00:0a:11"))
    assert wait_for(lambda: all(node.counts_all() for node in lab.nodes.values()))
    client.new_transaction()
    client.send(DISCOVER)
    offer = client.receive(PATIENCE_S, (OFFER,))
    assert offer.server_id == first.address
    bound_before = reasons(first).get(("selecting", "BOUND"))
    first.signal(signal.SIGSTOP)
    second.wait_until(lambda status: status["leader"] in (2, 3))
    assert wait_for(lambda: not second.counts_all() and second.is_ready())
    second.ctl("block", "add", "--address", offer.yiaddr)
    assert wait_for(lambda: client.request(offer)).type == NAK
    second.ctl("block", "remove", "--address", offer.yiaddr)
    first.signal(signal.SIGCONT)
    assert wait_for(lambda: all(node.is_ready() and node.counts_all() for node in lab.nodes.values()))
    assert wait_for(lambda: ("selecting", "SERVED_MEANWHILE") in reasons(first))
    assert reasons(first).get(("selecting", "BOUND")) == bound_before
    while ack := client.receive(1, (ACK,)):
        assert ack.source != first.address
    client.close()


def hand_over(lab, former, heir, node):
    """One client gives its address back, to this node, and another one takes it there."""
    wanted = [(50, socket.inet_aton(former.address)), (54, socket.inet_aton(node.address))]

    def takes():
        heir.new_transaction()
        heir.send(REQUEST, wanted)
        answer = heir.receive(PATIENCE_S)
        return answer and answer.type == ACK  # the RELEASE may be on its way to the log yet

    former.send(RELEASE, [(54, socket.inet_aton(former.server))], ciaddr=former.address,
                source=former.address, to=node.address, to_mac=mac_of(lab, node))
    assert wait_for(takes)
    heir.address, former.address = former.address, None


def test_a_node_that_was_just_cut_off_refuses_nobody_by_its_old_rows(lab):
    first, second, _ = lab.nodes.values()
    former = RawClient(lab, lab.add_client("former", "02:00:00:00:0a:04"))
    heir = RawClient(lab, lab.add_client("heir", "02:00:00:00:0a:05"))
    assert former.obtain()
    assert equal_rows(lab)
    first.ctl("node", "transfer", "2")  # the others need no election
    with faults.cut_off(lab, first, ("peers",)):
        hand_over(lab, former, heir, second)
        answer = renew(lab, heir, first, 2.0)
        assert answer is None, f"{reasons(first)}\n{first.log_text()[-3000:]}"
    assert wait_for(first.is_ready)
    assert equal_rows(lab)
    assert renew(lab, heir, first, PATIENCE_S).type == ACK
    former.address = heir.address
    for node in lab.nodes.values():  # who has no right to it is told so at his first word
        assert renew(lab, former, node, PATIENCE_S).type == NAK
    former.close()
    heir.close()
    no_crash(lab)


def test_the_last_node_renews_whom_it_knows_and_nobody_else(lab):
    last = lab.nodes[1]
    known = RawClient(lab, lab.add_client("known", "02:00:00:00:0a:02"))
    assert known.obtain()
    assert equal_rows(lab) and known.address in {row[0] for row in rows(last)}
    lab.kill(lab.nodes[2], lab.nodes[3])
    assert wait_for(lambda: "event=quorum-lost" in last.log_text())
    ack = wait_for(lambda: renew(lab, known, last))
    assert ack and ack.type == ACK and ack.yiaddr == known.address, f"{reasons(last)}\n{last.log_text()[-3000:]}"
    held = last.sql(f"select held_until_ms - expires_at_ms from leases where address = '{ack.yiaddr}'")
    assert 0 < ack.lease <= 600 and held[0][0] >= 300000
    stranger = RawClient(lab, lab.add_client("stranger", "02:00:00:00:0a:03"))
    assert stranger.obtain(3) is None
    stranger.address = "192.168.77.150"
    assert renew(lab, stranger, last) is None
    for number in (2, 3):
        lab.nodes[number].start()
    assert wait_for(lambda: all(n.is_ready() for n in lab.nodes.values()), 20)
    assert wait_for(lambda: "event=quorum-regained" in last.log_text())
    assert stranger.obtain()
    assert equal_rows(lab)
    known.close()
    stranger.close()
    no_crash(lab)
