"""The day the certificates end: nodes that know each other's keys go on, and say so wherever one looks.

Failures that are detected:
- A certificate that expires in 14 days, or has expired: by the node and the others, within 60 s.
"""
import os
import signal
import ssl
import time

import faults
import pytest
from conftest import LEASEHOLD, equal_rows, network, no_crash, offline_ca_lab
from lab import run, wait_for
from rawclient import ACK, RawClient

LEFT_MS = 15000  # of the certificates, when the nodes start


def end_ms(path):
    """When a certificate ends."""
    told = run("openssl", "x509", "-noout", "-enddate", "-in", path)
    return ssl.cert_time_to_seconds(told.strip().split("=", 1)[1]) * 1000


def renew(lab, node):
    """On a machine that has the clock of the node."""
    by_its_clock = [f"{name}={node.environment[name]}" for name in ("LD_PRELOAD", "SKEW_FILE")]
    run("env", *by_its_clock, LEASEHOLD, "pki", "renew", str(node.number), "--folder", lab.pki)


def set_clocks(nodes, now_ms):
    """Their clocks agree, so that it is that day."""
    skew = int(now_ms - time.time() * 1000)
    for node in nodes:
        faults.set_skew(node, skew)


def serve_newcomer(lab, name):
    client = RawClient(lab, lab.add_client(name, None))
    ack = client.obtain()
    client.close()
    return ack is not None and ack.type == ACK


def alerts(node):
    return {a["text"]: a["severity"] for a in node.status()["alerts"]}


def is_alarmed(node):
    """By its own certificate, and by those of all others."""
    told = alerts(node)
    return all(any(told[text] == "critical" and word in text for text in told) for word in (
        "the certificate of this node expired on", *(f"the certificate of node {n} has expired" for n in node.lab.nodes
                                                     if n != node.number)))


@pytest.fixture
def lab():
    with offline_ca_lab() as made:
        for node in made.nodes.values():
            faults.make_skewable(made, node)
        yield made
        no_crash(made, killed=(1, 2, 3))


@pytest.mark.parametrize("of", ["the nodes", "the CA"])
def test_clients_are_served_when_all_certificates_have_ended(lab, of):
    nodes = lab.nodes.values()
    last = lab.nodes[3]
    set_clocks(nodes, end_ms(os.path.join(lab.pki, "ca.pem") if of == "the CA" else last.certificate("pem")) - LEFT_MS)
    for node in nodes:
        if of == "the CA":
            renew(lab, node)  # none lives longer than its CA
    lab.start(network())
    assert serve_newcomer(lab, "before")
    assert wait_for(lambda: any("expired on" in text for text in alerts(last)))
    for node in nodes:
        node.signal(signal.SIGHUP)  # what it does once a minute by itself: it looks at all certificates again
    assert wait_for(lambda: all(is_alarmed(n) for n in nodes)), alerts(last)
    assert all(n.is_ready() and n.counts_all() for n in nodes)
    assert wait_for(lambda: last.sql("select count(distinct node) from events where kind = 'certificate-has-ended'") == [(3,)])
    assert serve_newcomer(lab, "after")
    lab.kill(*nodes)  # a power cut
    for node in nodes:
        node.start()
    assert wait_for(lambda: all(n.is_ready() and n.counts_all() for n in nodes)), last.log_text()[-2000:]
    assert serve_newcomer(lab, "later")


def test_a_revocation_and_an_empty_disk_need_what_they_always_did(lab):
    *others, last = lab.nodes.values()
    set_clocks(lab.nodes.values(), end_ms(last.certificate("pem")) - LEFT_MS)
    lab.start(network())
    assert wait_for(lambda: any("expired on" in text for text in alerts(last)))
    faults.lose_disk(last)
    last.start()  # it knows no keys, and so it takes none of the others
    assert wait_for(lambda: "its certificate is refused: certificate has expired" in last.log_text()), last.log_text()
    for node in others:
        renew(lab, node)
        node.signal(signal.SIGHUP)
    assert wait_for(lambda: "coming back" in others[0].ctl("node", "rejoin", "3", check=False), interval=0.5)
    assert wait_for(last.is_ready), last.log_text()[-2000:]
    run(LEASEHOLD, "pki", "revoke", "3", "--folder", lab.pki)
    for node in others:
        node.signal(signal.SIGHUP)
    assert wait_for(lambda: any("node 3 is unreachable" in text and "revoked" in text for text in alerts(others[0])))
    assert serve_newcomer(lab, "after")


def test_a_node_comes_back_after_two_years_in_a_cupboard(lab):
    *others, last = lab.nodes.values()
    lab.start(network())
    assert serve_newcomer(lab, "before")
    for node in lab.nodes.values():
        node.stop()
    set_clocks(lab.nodes.values(), end_ms(last.certificate("pem")) + 30 * 24 * faults.HOUR_MS)
    for node in others:
        renew(lab, node)
        node.start()
    assert wait_for(lambda: all(n.is_ready() for n in others)), others[0].log_text()[-2000:]
    assert serve_newcomer(lab, "meanwhile")
    last.start()
    assert wait_for(lambda: all(n.is_ready() and n.counts_all() for n in lab.nodes.values())), last.log_text()[-2000:]
    assert any("the certificate of node 3 has expired" in text for text in alerts(others[0]))
    assert equal_rows(lab)
