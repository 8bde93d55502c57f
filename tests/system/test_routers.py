"""What routers and relays need of IPv6: kernel routes, leasequery, a word on advertisements, the service address.

Failures that are detected:
- Router advertisements that contradict the settings: by each node on the link, at the next advertisement.
- A prefix that has a route from elsewhere: by the node, within 0.25 s.
"""
import json
import os
import select
import socket
from contextlib import ExitStack, contextmanager

import pytest

import old_servers
from conftest import apply_settings, ask_for_text, serving_with_offline_ca
from dhcp6 import CLIENT_ID, INTERFACE_ID, LEASEQUERY_DONE, RELAY_ID, USER_CLASS, Envelope, ia_na, ia_pd, packed
from faults import cut_off
from lab import LAN6, Inside, wait_for
from rawclient6 import Cable, Client6, Relay6
from requestor import (BASE_TIME, BY_CLIENT, BY_RELAY_ID, CATCH_UP_COMPLETE, CLIENT_TIME, NOT_ALLOWED, QUERY_TERMINATED,
                       RELAY_DATA, Connection, active, ask_by_udp, by_address, client_of, opened, query)

PROTOCOL = "76"
SERVICE, REQUESTOR, STRANGER = f"{LAN6}::547", f"{LAN6}::a1", f"{LAN6}::b1"
FAR, BESIDE = "2001:db8:9::1", "2001:db8:a::1"
SETTINGS = f"""\
leasequery: {{from: ["{LAN6}::a0/124"]}}
classes: [{{name: brief, match: {{user-class: brief}}, lease-time: {{default: 5s, min: 5s}}, headroom: 0s}}]
networks:
  - name: lan
    ipv6:
      subnets: [{{subnet: "{LAN6}::/64"}}]
      links: ["{BESIDE}/128"]
      delegation: [{{prefix: "2001:db8:8000::/36", length: 56}}]
      service-address: "{SERVICE}"
      routes: kernel
  - name: far
    ipv6:
      links: ["2001:db8:9::/64"]
      delegation: [{{prefix: "2001:db8:9000::/36", length: 56}}]
      routes: kernel
"""

lab = serving_with_offline_ca(SETTINGS, families="6")


@pytest.fixture(scope="module")
def cable(lab):
    with Cable(lab, lab.add_client("raw", "02:00:00:00:aa:aa")) as made:
        yield made


@pytest.fixture(scope="module")
def host(lab):
    """A namespace with the addresses of a requestor and of a stranger."""
    namespace = lab.add_client("host", "02:00:00:00:aa:bb")
    for address in (REQUESTOR, STRANGER):
        lab.ip(namespace, "address", "add", f"{address}/64", "dev", "eth0")
    return namespace


def router(cable, *ias, **how):
    """A client that has a prefix, and the prefix."""
    client = Client6(cable, **how)
    return client, client.obtain(ia_pd(1), *ias).prefixes[0]


def routes(node, *which):
    return json.loads(node.lab.ip(node.namespace, "-6", "-json", "route", "show", *which))


def all_route(lab, prefix, next_hop):
    return wait_for(lambda: all(n.routes6().get(prefix) == next_hop for n in lab.nodes.values()))


def alerts(node, kind):
    return [a["text"] for a in node.status()["alerts"] if a["kind"] == kind]


def start_again(lab, node):
    node.start()
    assert wait_for(lambda: node.is_ready() and all(n.counts_all() for n in lab.nodes.values()))


@pytest.fixture(scope="module")
def ending(lab, cable):
    """A prefix whose hold ends while other tests run."""
    client, prefix = router(cable, extra=[(USER_CLASS, b"\0\5brief")])
    assert all_route(lab, prefix, client.link_local)
    return prefix


# Routes

def test_rule_156_every_node_routes_a_prefix_until_it_is_released(lab, cable):
    client, prefix = router(cable, ia_na(1))
    relayed = router(cable, via=Relay6(cable, link=FAR, options=[(INTERFACE_ID, b'\x1b[2J"\xff\0')]))[1]
    assert all_route(lab, prefix, client.link_local)

    def listed():
        return {r["prefix"]: r for r in json.loads(ask_for_text(lab.nodes[3], "GET", "/v1/routes")[2])["routes"]}
    assert wait_for(lambda: relayed in listed()), "rule 163"
    assert [r["dst"] for r in routes(lab.nodes[3], "protocol", PROTOCOL)] == [prefix], "no address, and nothing behind a relay"
    assert (listed()[prefix]["next_hop"], listed()[prefix]["network"]) == (client.link_local, "lan")
    assert listed()[relayed]["relay"] and listed()[relayed]["interface_id"].isprintable()
    assert client.release()
    assert all_route(lab, prefix, None)


def test_rule_164_a_relay_on_the_link_of_the_nodes_takes_no_route_away(lab, cable):
    client, prefix = router(cable, via=Relay6(cable, link=f"{LAN6}::fe"))
    assert all_route(lab, prefix, client.link_local)
    moved = Client6(cable, duid=client.duid, via=Relay6(cable, link=BESIDE, options=[(INTERFACE_ID, b"x" * 1000)]))
    moved.last = client.last
    assert moved.rebind().prefixes == [prefix]
    assert all_route(lab, prefix, None), "that relay is a router, though its envelope is too long to be kept"


def test_rule_164_routes_follow_a_new_card_and_come_back_by_themselves(lab, cable, ending):
    client, prefix = router(cable)
    del cable.macs[client.link_local]  # an old card that still answers would be a clone's
    moved = Client6(cable, duid=client.duid)
    moved.last = client.last
    assert moved.rebind().prefixes == [prefix]
    assert all_route(lab, prefix, moved.link_local)
    node = lab.nodes[3]
    lab.ip(node.namespace, "-6", "route", "delete", prefix)
    assert all_route(lab, prefix, moved.link_local)
    lab.ip(node.namespace, "link", "set", "lan0", "down")
    assert prefix not in node.routes6()
    lab.ip(node.namespace, "link", "set", "lan0", "up")
    lab.ip(node.namespace, "address", "add", f"{node.address6}/64", "dev", "lan0")
    assert all_route(lab, prefix, moved.link_local)
    assert "route-failed" not in node.log_text()


def test_rule_164_a_restart_keeps_what_is_bound_and_removes_what_has_ended(lab, cable):
    (stays, kept), (leaves, stale) = router(cable), router(cable)
    node = lab.nodes[3]
    assert all_route(lab, kept, stays.link_local) and all_route(lab, stale, leaves.link_local)
    with Inside(node.namespace), socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as news:
        news.bind((0, 0x400))  # RTMGRP_IPV6_ROUTE
        node.kill()
        assert leaves.release()
        comes, new = router(cable)
        start_again(lab, node)
        assert all_route(lab, new, comes.link_local) and all_route(lab, stale, None)
        removed = []
        with pytest.raises(BlockingIOError):
            while told := news.recv(4096, socket.MSG_DONTWAIT):
                removed += [p for p in (kept, stale) if told[4] == 25 and packed(p.split("/")[0]) in told]  # RTM_DELROUTE
    assert removed == [stale] and node.routes6()[kept] == stays.link_local


def test_rule_165_a_route_from_elsewhere_is_left_alone_and_told(lab, cable):
    node, client = lab.nodes[2], Client6(cable)
    prefix = client.solicit(ia_pd(1)).prefixes[0]
    lab.ip(node.namespace, "-6", "route", "add", prefix, "via", "fe80::99", "dev", "lan0")
    assert client.request().prefixes == [prefix]
    assert wait_for(lambda: prefix in "".join(alerts(node, "route-failed")))
    assert wait_for(lambda: prefix in lab.nodes[1].ctl("events", "--type", "route-failed"))
    assert [r["gateway"] for r in routes(node, prefix)] == ["fe80::99"]
    lab.ip(node.namespace, "-6", "route", "delete", prefix)
    assert all_route(lab, prefix, client.link_local)
    assert wait_for(lambda: not alerts(node, "route-failed"))


# Leasequery

def test_rule_180_every_node_tells_a_relay_its_clients(lab, cable, host):
    relay = Relay6(cable, link=FAR, options=[(RELAY_ID, b"\0\2relay")])
    clients = {prefix: client for client, prefix in (router(cable, via=relay) for _ in range(3))}
    prefix, client = next(iter(clients.items()))
    for node in lab.nodes.values():
        with Connection(host, REQUESTOR, node) as connection:
            answers = wait_for(lambda c=connection: (a := c.bulk(query(BY_RELAY_ID, *relay.options)))[3:] and a)
        assert answers[3].type == LEASEQUERY_DONE and {p for a in answers[:3] for p in client_of(a).leases} == set(clients)
        told = client_of(ask_by_udp(host, REQUESTOR, node, by_address(prefix.split("/")[0] + "1")))
        assert told.get(CLIENT_ID) == client.duid and 0 < told.leases[prefix].preferred < told.leases[prefix].valid
        assert told.get(RELAY_DATA)[:16] == packed(relay.address)
        assert Envelope(told.get(RELAY_DATA)[16:]).peer == client.link_local


def test_rule_181_a_stranger_gets_not_allowed(lab, cable, host):
    asked = query(BY_CLIENT, (CLIENT_ID, router(cable)[0].duid))
    answer = ask_by_udp(host, STRANGER, lab.nodes[1], asked)
    assert answer.status == NOT_ALLOWED and not client_of(answer)
    with Connection(host, STRANGER, lab.nodes[1]) as connection:
        assert [a.status for a in connection.bulk(asked)] == [NOT_ALLOWED] and not connection.read_octets()
    assert 'leasehold_leasequeries_total{answer="not-allowed"} 2' in ask_for_text(lab.nodes[1], "GET", "/metrics")[2]


def catch_up(connection, start):
    """The valid lifetime of each lease that is told."""
    connection.send(active(start))
    told = {}
    while (answer := connection.read()).status != CATCH_UP_COMPLETE:
        assert answer.status == 0
        told.update({text: lease.valid for text, lease in client_of(answer).leases.items()} if client_of(answer) else {})
    return told


def test_rule_182_an_active_requestor_goes_on_at_another_node(lab, cable, host):
    client, first = router(cable)
    assert all_route(lab, first, client.link_local)
    with Connection(host, REQUESTOR, lab.nodes[1]) as connection:
        connection.send(active())
        assert connection.read().status == 0
        second = router(cable)[1]
        while second not in client_of(change := connection.read()).leases:
            pass
        assert lab.nodes[1].stop() == 0
        while (last := connection.read()).type != LEASEQUERY_DONE:
            pass
        assert last.status == QUERY_TERMINATED and last.number(BASE_TIME) >= change.number(BASE_TIME)
        assert not connection.read_octets()
    start_again(lab, lab.nodes[1])
    assert client.release() and all_route(lab, first, None)
    with Connection(host, REQUESTOR, lab.nodes[2]) as connection:
        assert catch_up(connection, last.number(BASE_TIME))[first] == 0


def test_rule_183_a_node_that_was_cut_off_a_moment_ago_denies_no_new_prefix(lab, cable, host):
    node = lab.nodes[3]
    assert wait_for(node.is_ready)
    with Connection(host, REQUESTOR, node) as connection, opened(host, REQUESTOR, node, socket.SOCK_DGRAM) as udp:
        with cut_off(lab, node, ("peers",)):
            asked = by_address(router(cable)[1].split("/")[0])
            udp.send(asked)
            assert [answer.status for answer in connection.bulk(asked)] == [QUERY_TERMINATED]
            assert not select.select([udp], [], [], 0)[0]
    assert wait_for(node.is_ready)


def test_rule_186_a_lease_lasts_longer_while_a_node_is_unheard(lab, cable, host):
    def lease():
        return client_of(ask_by_udp(host, REQUESTOR, lab.nodes[1], by_address(prefix.split("/")[0])))

    def end_of(told):
        """Seconds from the last renewal."""
        return told.number(CLIENT_TIME) + told.leases[prefix].valid
    client, prefix = router(cable)
    promised = client.last.pd.leases[0].valid
    assert lab.nodes[3].stop() == 0
    assert wait_for(lambda: lab.nodes[1].is_ready() and end_of(lease()) > promised + 1)
    start_again(lab, lab.nodes[3])
    assert wait_for(lambda: client.renew() and end_of(lease()) <= promised)


def test_rule_184_ten_requestors_at_a_time(lab, host):
    def requestors():
        return lab.nodes[1].status()["requestors"]
    assert wait_for(lambda: requestors() == 0)
    with ExitStack() as stack:
        connections = [stack.enter_context(Connection(host, REQUESTOR, lab.nodes[1])) for _ in range(11)]
        assert not connections[10].read_octets() and requestors() == 10
        assert connections[9].bulk(by_address(STRANGER))[0].status == 0
    assert wait_for(lambda: requestors() == 0)


# Advertisements

@contextmanager
def radvd(lab, namespace, text):
    path = os.path.join(lab.folder, "radvd.conf")
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as f:
        f.write(text)
    process = lab.spawn(namespace, old_servers.program("radvd"), "-n", "-m", "stderr", "-C", path, "-p", path + ".pid",
                        environment=old_servers.surroundings(lab.folder))
    yield
    process.kill()
    process.wait()


def test_rule_162_advertisements_that_do_not_fit_are_told_until_radvd_has_the_printed_file(lab):
    namespace, node = lab.add_client("router", "02:00:00:00:aa:cc"), lab.nodes[3]
    lab.set_ipv6(namespace, "all/forwarding", 1)
    with radvd(lab, namespace, "interface eth0 { AdvSendAdvert on; UnicastOnly on; prefix 2001:db8:66::/64 {}; };"):
        assert wait_for(lambda: os.path.exists(os.path.join(lab.folder, "radvd.conf.pid")))
        assert node.stop() == 0
        start_again(lab, node)  # this router speaks only when it is asked
        assert wait_for(lambda: alerts(node, "advertisement-unfit"))
        said = node.ctl("status", check=False)
        assert "does not set the M flag" in said and "2001:db8:66::/64" in said and lab.link_local(namespace, "eth0") in said
        assert wait_for(lambda: "M flag" in node.ctl("events", "--type", "advertisement-unfit"))
    with radvd(lab, namespace, node.ctl("settings", "radvd", "lan")):
        assert wait_for(lambda: "event=advertisement-fits" in node.log_text())
        assert not alerts(node, "advertisement-unfit")


# The service address

def holders(lab):
    return [n for n in lab.nodes.values() if SERVICE in lab.addresses6(n.namespace, "lan0")]


def test_the_service_address_moves_and_a_relay_that_knows_no_other_is_served(lab, cable, host):
    def known_to_host():
        return [n.get("lladdr") for n in json.loads(lab.ip(host, "-json", "neighbour", "show", SERVICE))]
    first, second = lab.nodes[1], lab.nodes[2]
    assert wait_for(lambda: holders(lab) == [first])
    relay = Relay6(cable, link=FAR)
    relay.servers, cable.neighbours[SERVICE] = [SERVICE], lab.mac(first.namespace, "lan0")
    client, prefix = router(cable, via=relay)
    assert client.last.source == SERVICE
    lab.ip(host, "neighbour", "add", SERVICE, "lladdr", cable.neighbours[SERVICE], "dev", "eth0", "nud", "stale")
    first.kill()
    cable.neighbours[SERVICE] = lab.mac(second.namespace, "lan0")
    assert wait_for(lambda: known_to_host() == [cable.neighbours[SERVICE]]), "the host has sent nothing: it was told"
    assert client.renew().prefixes == [prefix]
    assert wait_for(lambda: holders(lab) == [second])
    start_again(lab, first)
    assert wait_for(lambda: holders(lab) == [first])


def test_rule_164_a_route_goes_at_the_end_of_the_hold(lab, ending):
    assert all_route(lab, ending, None)


def test_without_their_keys_routes_address_and_port_go(lab, cable):
    client, prefix = router(cable)
    assert all_route(lab, prefix, client.link_local)
    keys = ("routes", "service-address", "leasequery")
    apply_settings(lab, "".join(line for line in SETTINGS.splitlines(True) if not line.strip().startswith(keys)))
    for node in lab.nodes.values():
        assert wait_for(lambda n=node: not routes(n, "protocol", PROTOCOL))
        assert wait_for(lambda n=node: ":547" not in lab.run_in(n.namespace, "ss", "-ltn"))
    assert wait_for(lambda: not holders(lab))
