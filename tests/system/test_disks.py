"""A disk that neither finishes a write nor reports an error, or takes long for each: others lead and answer, and say so.

Failures that are detected:
- A write to the log that hangs without an error: by the node and the leader, within 1 s, or 10 s if all disks hang.
- A database write of the event loop that hangs: by the others, for which the node is silent, within 1.5 s.
- A checkpoint or a snapshot that hangs: by the node, within 20 s, and 1 s more for each MB.
- Slow writes: by the others, which compare nine writes, within 10 s after the ninth.
"""
import time

import faults
import pytest
from audit import leader_of, let_lead
from conftest import apply_settings, ask_for_text, equal_rows, network, no_crash, offline_ca_lab
from lab import PATIENCE_S, wait_for
from rawclient import ACK, RawClient
from stopwatch import Stopwatch

LIMIT_S = 5.0  # a client repeats itself after four seconds
SLOW_MS = 300  # two of them are less than the second after which a disk counts as hanging
PREFERRED_S = 10  # another node is the better leader for so long before it leads


def make_lab(what="data", nodes=3):
    """Nodes that serve, whose disks fail at a word."""
    lab = offline_ca_lab(nodes)
    try:
        for node in lab.nodes.values():
            faults.make_failing(lab, node, what)
        lab.start(network())
        lab.add_client("new", None)
    except BaseException:
        lab.close()
        raise
    return lab


@pytest.fixture
def lab():
    with make_lab() as made:
        yield made
        no_crash(made)


def newcomer(lab):
    return RawClient(lab, f"{lab.prefix}cnew")


def serve_newcomer(lab):
    """Seconds from the first DISCOVER of a client that nobody knows to its ACK."""
    client = newcomer(lab)
    watch = Stopwatch(lab)
    ack = client.obtain(retry=4)
    took = watch.seconds()
    client.close()
    assert ack and ack.type == ACK
    return took


def told(node, kind):
    return node.sql(f"select fields from events where kind = '{kind}'")


@pytest.mark.parametrize("leads", [1, 2], ids=["under the leader that answers", "under a follower that answers"])
def test_the_others_lead_and_answer_while_a_disk_hangs(lab, leads):
    """Node 1 has no threshold, so clients ask it."""
    ill, well = lab.nodes[1], lab.nodes[3]
    let_lead(lab, lab.nodes[leads])
    known = newcomer(lab)
    assert known.obtain().type == ACK
    faults.set_disk(ill, faults.HANGS_FLUSH)
    assert serve_newcomer(lab) < LIMIT_S
    assert known.rebind().type == ACK
    assert wait_for(lambda: len(told(well, "disk-hangs")) == 1)
    assert "peer=1" in told(well, "disk-hangs")[0][0]
    assert well.status()["leader"] != 1
    assert "the disk of node 1 neither finishes a write nor reports an error" in well.ctl("status")
    assert "the disk of node 1 neither finishes a write nor reports an error" in ill.ctl("status")
    assert ill.get("/readyz") == 503 and not ill.counts_all()
    assert 'leasehold_peer_disk_hangs{node="1"} 1' in ask_for_text(well, "GET", "/metrics")[2]
    assert serve_newcomer(lab) < 1
    faults.set_disk(ill, 0)
    assert wait_for(lambda: all(n.is_ready() and n.counts_all() for n in lab.nodes.values())), ill.log_text()[-2000:]
    assert wait_for(lambda: len(told(well, "disk-works")) == 1)
    assert len(told(well, "disk-hangs")) == 1
    assert equal_rows(lab)
    known.close()


@pytest.mark.parametrize("leads", [1, 2], ids=["the leader", "a follower"])
def test_a_node_whose_disk_hangs_keeps_the_clients_that_no_other_can_serve(lab, leads):
    ill, second, third = lab.nodes.values()
    known = newcomer(lab)
    assert known.obtain().type == ACK
    for node in (second, third):
        lab.ip(lab.switch, "link", "set", node.ports["lan"], "down")
    let_lead(lab, lab.nodes[leads])
    faults.set_disk(ill, faults.HANGS_FLUSH)
    assert serve_newcomer(lab) < 2 * LIMIT_S
    second.wait_until(lambda status: status["members"][0]["stalled"])
    assert serve_newcomer(lab) < LIMIT_S
    before = second.sql(f"select renewed_at_ms from leases where address = '{known.address}'")
    for _ in range(2):
        assert known.rebind().type == ACK
    assert wait_for(lambda: second.sql(f"select renewed_at_ms from leases where address = '{known.address}'") > before)

    lab.ip(lab.switch, "link", "set", second.ports["lan"], "up")
    second.wait_until(lambda status: [n["node"] for n in status["networks"][0]["nodes"] if n["serving"]] == [2])
    assert wait_for(lambda: (ack := known.rebind()) and ack.server_id == second.address)  # node 1 learns it a moment later
    faults.set_disk(ill, 0)
    assert wait_for(ill.is_ready)
    assert equal_rows(lab)
    known.close()


def test_an_alert_says_that_no_lease_is_stored_in_time_although_no_disk_is_worse_than_another():
    """Of three slow disks, one may fall a second behind the majority, and then counts as hanging. Of two, none can."""
    def reporters():
        return [node.address for node in lab.nodes.values() if "leases-late" in node.ctl("status", "--json", check=False)]
    with make_lab(nodes=2) as lab:
        client = newcomer(lab)
        let_lead(lab, lab.nodes[1])
        for node in lab.nodes.values():
            faults.set_disk(node, -3500)
        assert wait_for(lambda: not client.obtain(seconds=4) and reporters(), 3 * PATIENCE_S)
        for node in lab.nodes.values():
            faults.set_disk(node, 0)
        assert wait_for(lambda: (ack := client.obtain(seconds=4)) and ack.server_id not in reporters(), 3 * PATIENCE_S)
        client.close()
        no_crash(lab)


def test_a_disk_that_is_slow_for_ever_hands_over_and_does_not_get_the_leadership_back(lab):
    slow = lab.nodes[1]
    let_lead(lab, slow)
    faults.set_disk(slow, -SLOW_MS)

    def another_leads():
        return serve_newcomer(lab) and leader_of(lab) not in (slow, None)
    assert wait_for(another_leads)
    assert "a write to the disk of node 1 takes" in lab.nodes[2].ctl("status")
    term, end = slow.status()["term"], time.monotonic() + PREFERRED_S + 2
    client = newcomer(lab)
    assert client.obtain().type == ACK
    while time.monotonic() < end:
        assert client.rebind().type == ACK
        assert leader_of(lab) != slow
    client.close()
    assert slow.status()["term"] == term and not told(slow, "disk-hangs")


def test_the_others_take_over_when_the_loop_waits_for_the_file_of_the_database():
    """It writes there itself, so that the node is silent like one that was stopped."""
    with make_lab("data/leases.db") as lab:
        ill = lab.nodes[1]
        let_lead(lab, ill)
        faults.set_disk(ill, faults.HANGS)
        assert serve_newcomer(lab) < LIMIT_S
        assert serve_newcomer(lab) < LIMIT_S
        assert wait_for(lambda: "node 1 is unreachable" in lab.nodes[2].ctl("status"))
        faults.set_disk(ill, 0)
        assert wait_for(lambda: all(n.is_ready() and n.counts_all() for n in lab.nodes.values()))
        assert equal_rows(lab)
        no_crash(lab)


def test_a_checkpoint_that_does_not_end_is_told_and_keeps_nobody_waiting():
    hosts = "".join(f"          - {{hw-address: '02:11:00:00:{n >> 8:02x}:{n & 255:02x}', address: 10.0.{n >> 8}.{n & 255}}}\n"
                    for n in range(1, 20000))
    with make_lab("data/leases.db") as lab:
        ill, well = lab.nodes[1], lab.nodes[2]
        faults.set_disk(ill, faults.HANGS_FLUSH)
        apply_settings(lab, network() + f"      - subnet: 10.0.0.0/16\n        reservations:\n{hosts}")
        assert serve_newcomer(lab) < LIMIT_S
        assert wait_for(lambda: told(well, "disk-hangs"), 3 * PATIENCE_S)
        assert "peer=1" in told(well, "disk-hangs")[0][0]
        assert wait_for(lambda: leader_of(lab) not in (ill, None))
        assert serve_newcomer(lab) < LIMIT_S
        faults.set_disk(ill, 0)
        assert wait_for(lambda: told(well, "disk-works"))
        assert equal_rows(lab)
        no_crash(lab)


def test_storage_that_all_nodes_share_may_hang_for_all_and_they_go_on_at_once(lab):
    known = newcomer(lab)
    assert known.obtain().type == ACK
    for node in lab.nodes.values():
        faults.set_disk(node, faults.HANGS_FLUSH)
    new = newcomer(lab)
    assert new.obtain(12) is None
    assert known.rebind().type == ACK
    assert wait_for(lambda: "no new client gets an address" in lab.nodes[2].ctl("status"))
    for node in lab.nodes.values():
        faults.set_disk(node, 0)
    assert new.obtain().type == ACK
    assert wait_for(lambda: all(n.is_ready() for n in lab.nodes.values()))
    assert equal_rows(lab)
    for client in (known, new):
        client.close()
