"""Real DHCPv6 clients on the link and behind dhcrelay lose the node that answered them, and do not notice.

Node 1 answers everybody while it runs. The tests follow each other; with -s they print the times.
"""
import re
import signal
import subprocess
import time

import pytest
from clients6 import CLIENTS6, unpacked
from conftest import serving_with_offline_ca
from dhcp6 import CLIENT_ID, DECLINE, REBIND, RENEW, REPLY, REQUEST, SOLICIT, is_in
from lab import PATIENCE_S, wait_for
from rules6 import IN_ORDER
from watch6 import RouteWatch, Tap, kill, requests_lost

RENEW_S = 5
TIMES = f"lease-time: 10m, renew-time: {RENEW_S}s, rebind-time: 5m, preference: 255"
SETTINGS = f"""\
networks:
  - name: lan
    {IN_ORDER}
    ipv6: {{{TIMES}, routes: kernel, subnets: [{{subnet: "2001:db8:77::/64"}}, {{subnet: "fd00:77::/64"}}],
           delegation: [{{prefix: "2001:db8:8000::/36", length: 56}}]}}
  - name: far
    {IN_ORDER}
    ipv6: {{{TIMES}, subnets: [{{subnet: "2001:db8:9::/64"}}], delegation: [{{prefix: "2001:db8:9000::/36", length: 56}}]}}
"""
lab = serving_with_offline_ca(SETTINGS, families="6")


def make_clients(lab, number):
    """Each kind on the link and behind the relay."""
    made = []
    for bridge in ("lan", "far"):
        for kind in CLIENTS6:
            client = kind(lab, f"02:00:00:00:0{number}:0{len(made)}", bridge)
            client.tap, client.bridge, client.title = Tap(lab, client.namespace), bridge, f"{kind.name} in {bridge}"
            made.append(client)
    return made


@pytest.fixture(scope="module")
def relay(lab):
    lab.add_bridge("far")
    return lab.add_router6("relay", "far", "2001:db8:77::fe", "2001:db8:9::1")


@pytest.fixture(scope="module")
def clients(lab, relay):
    return make_clients(lab, 1)


def exchange(client, kinds, since=0.0):
    found = wait_for(lambda: client.tap.answered(client.mac, kinds, since), 3 * PATIENCE_S, 0.1)
    assert found, f"{client.title} has no answer:\n{client.log_text()[-3000:]}"
    return found


def uses(client, reply):
    """True when it has configured what the REPLY gave."""
    return wait_for(lambda: client.addresses() == sorted(reply.addresses) and any(
        is_in(address, reply.prefixes[0]) for address in client.addresses_behind()), interval=0.1)


def has_routes(node, clients):
    routes = node.routes6()
    return all(routes.get(c.reply.prefixes[0]) == c.link_local for c in clients if c.bridge == "lan")


def renewed_by(lab):
    return {node for node, in lab.nodes[2].sql("select node from active_leases6")}


def bring_back(lab):
    lab.nodes[1].start()
    assert wait_for(lambda: lab.nodes[1].is_ready() and all(node.counts_all() for node in lab.nodes.values()), interval=0.1)


def test_a_request_to_a_dead_node_is_answered_by_another(lab, relay, clients):
    with requests_lost(lab, relay, *[node.namespace for node in lab.nodes.values()]):
        for client in clients:
            client.start()
        assert wait_for(lambda: all(client.tap.has_requested(client.mac) for client in clients), 3 * PATIENCE_S)
        killed = kill(lab.nodes[1])
    for client in clients:
        _, said = exchange(client, [REQUEST])
        client.reply = said.message
        print(f"{client.title}: its REQUEST is answered {said.at - killed:.1f} s after the kill")
        assert len(said.message.addresses) == (2 if client.bridge == "lan" else 1) and uses(client, said.message), client.title
        assert not [s for s in client.tap.sent_by(client.mac, killed) if s.message.type == SOLICIT], "it has begun again"
    bring_back(lab)
    for node in lab.nodes.values():
        assert wait_for(lambda n=node: has_routes(n, clients)), f"node {node.number} lacks a route"


def test_renewals_and_new_clients_are_answered_after_a_kill_and_no_route_is_ever_missing(lab, clients):
    others, new = [lab.nodes[2], lab.nodes[3]], make_clients(lab, 2)
    watches = [RouteWatch(node) for node in others]
    assert wait_for(lambda: renewed_by(lab) == {1}, 3 * PATIENCE_S, 0.1), "node 1 does not renew all leases"
    time.sleep(RENEW_S - 2)  # the next RENEWs then come before the others have missed the node
    killed = kill(lab.nodes[1])
    for client in new:
        client.start()
    for client in new:
        client.reply = (said := exchange(client, [SOLICIT, REQUEST])[1]).message
        began = client.tap.sent_by(client.mac)[0].at
        print(f"{client.title}, new: bound {said.at - began:.1f} s after its first SOLICIT, "
              f"{said.at - killed:.1f} s after the kill")
        assert uses(client, said.message), client.title
    for client in clients:
        asked, said = exchange(client, [RENEW], killed)
        print(f"{client.title}: its RENEW is answered after {said.at - asked.at:.2f} s")
        assert {*said.message.addresses, *said.message.prefixes} <= {*client.reply.addresses, *client.reply.prefixes}
        assert {s.message.type for s in client.tap.sent_by(client.mac, killed)} == {RENEW} and uses(client, client.reply)
    assert wait_for(lambda: 1 not in renewed_by(lab), 3 * PATIENCE_S, 0.1)
    for node, watch in zip(others, watches):
        assert wait_for(lambda n=node: has_routes(n, clients + new)) and not watch.deleted()
    for client in clients + new:
        assert not {REBIND, DECLINE} & {said.message.type for said in client.tap.sent_by(client.mac)}, client.title
        lab.end_all_in(client.namespace)
    bring_back(lab)


def test_perfdhcp_gets_no_lease_twice_across_a_kill(lab):
    namespace = lab.add_client("perf", "02:00:00:00:03:01")
    tap = Tap(lab, namespace)
    words = "-6 -l eth0 -e address-and-prefix -r 40 -f 10 -R 100000 -p 600 -u".split()
    process = lab.spawn(namespace, *unpacked("perfdhcp"), *words, output=subprocess.PIPE)

    def bound_by(node):
        return lab.nodes[2].sql("select count(*) from active_leases6 where kind = 'prefix' and "
                                f"hw_address = '02:00:00:00:03:01' and node = {node}")[0][0]
    assert wait_for(lambda: bound_by(1) >= 40, interval=0.1)
    killed = kill(lab.nodes[1])
    assert wait_for(lambda: bound_by(2) >= 120, interval=0.1)
    process.send_signal(signal.SIGINT)
    report = process.communicate(timeout=PATIENCE_S)[0].decode()
    _, first = tap.answered("02:00:00:00:03:01", [REQUEST], killed)
    print(f"perfdhcp: the first REPLY comes {first.at - killed:.1f} s after the kill")
    assert set(re.findall(r"(?:Malformed packets|rejected leases): (\d+)", report)) == {"0"}, report
    holders = {}
    for said in tap.read():
        duid = said.message.get(CLIENT_ID)
        for given in (*said.message.addresses, *said.message.prefixes) if said.message.type == REPLY else ():
            assert holders.setdefault(given, duid) == duid, f"{given} was given twice"
    bring_back(lab)
    query = "select address || iif(kind = 'prefix', '/' || prefix_length, '') from active_leases6"
    for node in lab.nodes.values():
        assert wait_for(lambda n=node: set(holders) <= {given for given, in n.sql(query)}, interval=0.1)
