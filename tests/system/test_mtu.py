"""The network between the nodes drops large packets without an ICMP message: the nodes get through, or say so.

Failures that are detected:
- A peer network that drops large packets: by nobody down to an MTU of 1280 bytes. Below that by both sides, which then use
  smaller segments, within 5 s.
- A reachable node that does not keep up with the log, for whatever reason: by all nodes, within 10 s.
"""
import pytest
from alerts import alerts_by_id
from audit import let_lead
from browser import Browser
from conftest import apply_settings, ask_for_text, equal_rows, network, no_crash, offline_ca_lab
from faults import drop_above
from https import offer
from lab import PATIENCE_S, PEERS, wait_for

LONG_S = 4 * PATIENCE_S


def with_reservations(n):
    """Settings that take many packets."""
    hosts = "".join(f"          - {{hw-address: '02:11:00:00:00:{i:02x}', address: 10.0.0.{i}}}\n" for i in range(1, n))
    return network() + f"      - subnet: 10.0.0.0/24\n        reservations:\n{hosts}"


def start(lab, family):
    for node in lab.nodes.values():
        node.configure(lab.nodes, network())
        if family == 6:
            lab.ip(node.namespace, "address", "add", f"fd00:99::{node.number}/64", "dev", "peer0")
            with open(f"{node.folder}/node.yaml") as f:
                text = f.read()
            for number in lab.nodes:
                text = text.replace(f"{PEERS}.{number}:6767", f"'[fd00:99::{number}]:6767'")
            with open(f"{node.folder}/node.yaml", "w") as f:
                f.write(text)
        node.start()
    assert wait_for(lambda: all(node.is_ready() and node.counts_all() for node in lab.nodes.values()), LONG_S)


@pytest.mark.parametrize("family, mtu", [(4, 1280), (6, 1280), (4, 576), (6, 600)])
def test_a_cluster_forms_forwards_and_catches_up_through_a_narrow_path(family, mtu):
    """Below 1280 the TLS handshake is too large already."""
    with offline_ca_lab(families="46") as lab:
        for node in lab.nodes.values():
            drop_above(lab, node, mtu)
        start(lab, family)
        let_lead(lab, lab.nodes[1])
        lab.nodes[3].stop()
        apply_settings(lab, with_reservations(80), by=2)
        lab.nodes[3].start()
        assert wait_for(lab.nodes[3].is_ready, LONG_S) and equal_rows(lab)
        assert wait_for(lambda: not alerts_by_id(lab.nodes[1])), alerts_by_id(lab.nodes[1])
        no_crash(lab)


def test_a_node_that_is_heard_and_cannot_catch_up_does_not_count(tmp_path):
    """Without TLS, the greeting and the status messages fit the path, and only entries do not."""
    with offline_ca_lab(tls=False) as lab:
        first, stalled = lab.nodes[1], lab.nodes[3]
        drop_above(lab, stalled, 1500)
        offer(first)
        lab.start(network())
        let_lead(lab, first)
        drop_above(lab, stalled, 500)
        (tmp_path / "large.yaml").write_text(lab.completed(with_reservations(80)))
        first.apply_file(str(tmp_path / "large.yaml"))
        for node in lab.nodes.values():
            assert wait_for(lambda n=node: ("node-stalled", 3) in alerts_by_id(n), LONG_S), alerts_by_id(node)
            assert "MTU" in alerts_by_id(node)["node-stalled", 3]["text"]
        assert wait_for(lambda: " stalled " in first.ctl("status") and " voter  stalled " in first.ctl("node", "list"))
        assert 'leasehold_peer_stalled{node="3"} 1' in ask_for_text(first, "GET", "/metrics")[2]
        assert ask_for_text(first, "DELETE", "/v1/nodes/2")[0] == 409, "the stalled node would be needed for every lease"
        assert ask_for_text(first, "POST", "/v1/nodes/3:transfer", "{}")[0] == 409
        assert not stalled.is_ready() and "connection-stuck" in first.log_text()
        with Browser(first.namespace, lab.folder) as page:
            page.enter(first, "admin")
            page.go("cluster")
            page.sees("2 of 3 nodes answer", "Does not catch up", "If one more fails, new clients get no address.")

        drop_above(lab, stalled, 576)
        assert wait_for(lambda: stalled.is_ready() and not alerts_by_id(first), LONG_S), alerts_by_id(first)
        assert wait_for(lambda: first.sql("select count(distinct kind) from events where fields = 'peer=3' "
                                          "and kind in ('peer-stalled', 'peer-caught-up')") == [(2,)])
        no_crash(lab)
