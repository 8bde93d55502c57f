"""Repairs look before they act: none goes ahead while the other node is heard, and a replaced node asks before it lends."""
import contextlib
import os
import shutil
import subprocess
import time

import faults
import pair
from conftest import LEASEHOLD, offline_ca_lab, usual_lab
from lab import LAN, LAN6, wait_for
from newer_clients import NewerClients
from rawclient import DISCOVER, OFFER, REQUEST, RawClient
from recovery import is_fenced, kept, recover
from relayed import RELAYS, packed

HEARD = "is running, and answers on the clients' network"


@contextlib.contextmanager
def without_routes(lab):
    """The two nodes cannot connect, and both reach the clients."""
    routes = [(node.namespace, lab.nodes[3 - number].address) for number, node in lab.nodes.items()]
    for namespace, address in routes:
        lab.ip(namespace, "route", "add", "blackhole", address)
    yield
    for namespace, address in routes:
        lab.ip(namespace, "route", "del", "blackhole", address)


def refusal(node, *words):
    done = subprocess.run([LEASEHOLD, *words, "--socket", node.socket], stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode != 0, done.stdout
    return done.stderr


def select_by_relay(client, node):
    client.new_transaction()
    for kind, options in ((DISCOVER, []), (REQUEST, [(50, packed(f"{LAN}.100")), (54, packed(node.address))])):
        client.send(kind, options, giaddr=RELAYS[0], source=RELAYS[0], ports=(67, 67))
        client.receive(0.5)


def test_a_pair_replaces_only_a_silent_partner_which_later_asks_before_it_lends():
    with usual_lab(nodes=2) as lab:
        lab.start()
        first, second = lab.nodes.values()
        client = RawClient(lab, lab.add_client("desk", "02:00:00:00:aa:04"))
        with without_routes(lab):
            for node, other in ((first, "2"), (second, "1")):
                node.wait_until(lambda status: not status["majority"] and not all(m["fresh"] for m in status["members"]))
                assert f"node {other} {HEARD}" in refusal(node, "node", "invite", "--replace", other, "--yes") and not kept(node)

            first.kill()  # for the other, it is as if it were on another segment, and reached by a relay
            assert recover(second, "--dry-run")[0] == 0
            select_by_relay(client, first)
            assert "node 1 has served a client in the last 30 seconds" in refusal(second, "recover", "--yes")

            second.kill()
            first.start()
            assert wait_for(lambda: recover(first, "--yes")[0] == 0)
            with faults.cut_off(lab, second, ("lan",)):  # as by spanning tree
                second.start()
                second.wait_until(lambda status: status.get("outage", {}).get("serves"))
            client.new_transaction()
            client.send(DISCOVER, broadcast=True)
            end = time.monotonic() + 2
            while offer := client.receive(end - time.monotonic(), (OFFER,)):
                assert offer.source == first.address
        assert wait_for(lambda: is_fenced(second))


def test_three_nodes_hear_each_other_on_a_link_without_ipv4():
    with offline_ca_lab(families="6") as lab:
        lab.start(f"without-quorum: serve\nnetworks:\n- name: lan\n  ipv6: {{subnets: [{{subnet: '{LAN6}::/64'}}]}}\n")
        first, _, third = lab.nodes.values()
        with faults.cut_off(lab, third, ["peers"]):
            assert wait_for(lambda: HEARD in refusal(third, "recover", "--yes"))
            assert wait_for(lambda: f"node 3 {HEARD}" in refusal(first, "node", "off", "3"))
            third.kill()
            first.ctl("node", "off", "3")


def test_newer_clients_keep_their_addresses_after_a_restore():
    with usual_lab(nodes=2) as lab:
        lab.start()
        first, backup = lab.nodes[1], f"{lab.folder}/backup"
        clients = NewerClients(lab, RELAYS[0])
        clients.come_before_the_backup()
        first.ctl("snapshot", "save", backup)
        clients.come_after_the_backup()
        pair.cut_power(lab)
        shutil.rmtree(f"{first.folder}/data")
        os.mkdir(f"{first.folder}/data")
        began = time.time()
        first.begin("snapshot", "restore", backup)
        first.finish()
        assert wait_for(first.is_ready)
        clients.assert_kept_after_the_restore()
        assert first.sql("select at_ms from events where kind = 'cluster-restored'")[0][0] >= int(began) * 1000
