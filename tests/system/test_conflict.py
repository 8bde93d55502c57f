"""An address that somebody uses without a lease is offered to nobody, on no node."""
import socket
import time

from api_socket import get
from conftest import equal_rows, network, no_crash, serving
from lab import wait_for
from rawclient import ACK, OFFER, RawClient
from squatters import offer_of, offered, squat

SQUATTED = "192.168.77.155"
# Spare addresses can lie anywhere in the pool, and a client that asks for one is offered another without a probe.
SETTINGS = network().replace("    headroom", "    spare: 0\n    headroom")
cluster = serving(SETTINGS)


def state_of(node, address):
    found = node.sql(f"select state, hw_address from leases where address = '{address}'")
    return found[0] if found else None


def counters(node):
    return node.status()["counters"]


def untouched(first):
    """An address of the pool, from this one on, that no client of an earlier test has got by chance."""
    return next(address for host in range(first, first + 5) if (address := f"192.168.77.{host}") not in offered)


def test_a_squatted_address_is_passed_over_within_500_ms_and_quarantined_everywhere(cluster):
    namespace = cluster.add_client("asker", "02:00:00:00:05:01")
    squat(cluster, "squatter", "02:00:00:00:05:02", SQUATTED)
    client = RawClient(cluster, namespace)
    before = counters(cluster.nodes[1])["quarantined"]
    offer, seconds = offer_of(cluster, client, SQUATTED)
    assert offer and offer.yiaddr != SQUATTED
    assert seconds < 0.5
    for node in cluster.nodes.values():
        assert wait_for(lambda n=node: state_of(n, SQUATTED)), f"node {node.number}"
        assert state_of(node, SQUATTED) == ("declined", "02:00:00:00:05:02")
    assert client.request(offer).type == ACK
    assert "event=address-conflict address=192.168.77.155" in cluster.nodes[1].log_text()
    assert counters(cluster.nodes[1])["quarantined"] == before + 1
    assert equal_rows(cluster)
    client.close()


def test_a_probe_does_not_look_like_a_host_that_wants_the_address(cluster):
    """A host that is checking its new address declines it if somebody asks for it from 0.0.0.0 (RFC 5227, 2.1.1)."""
    namespace, address = cluster.add_client("checker", "02:00:00:00:05:06"), untouched(190)
    client = RawClient(cluster, namespace)
    with cluster.lan_socket(namespace) as wire:
        assert offer_of(cluster, client, address)[0].yiaddr == address
        wire.settimeout(1)
        frames = iter(lambda: wire.recv(2048), None)
        request = next(f for f in frames if f[12:14] == b"\x08\x06" and f[38:42] == socket.inet_aton(address))
    assert socket.inet_ntoa(request[28:32]) in [node.address for node in cluster.nodes.values()]
    client.close()


def test_the_own_address_of_a_node_is_in_use(cluster):
    own = {1: untouched(160), 2: untouched(165)}
    for number, address in own.items():
        cluster.ip(cluster.nodes[number].namespace, "address", "add", f"{address}/24", "dev", "lan0")
    time.sleep(1.5)  # some looks at the interfaces
    namespace = cluster.add_client("own", "02:00:00:00:05:03")
    for address in own.values():
        client = RawClient(cluster, namespace)
        offer, _ = offer_of(cluster, client, address)
        assert offer and offer.yiaddr != address
        assert not state_of(cluster.nodes[3], address), "it is given to nobody, and needs no quarantine"
        client.close()
    for number, address in own.items():
        cluster.ip(cluster.nodes[number].namespace, "address", "del", f"{address}/24", "dev", "lan0")


def test_a_client_that_answers_for_its_own_lease_keeps_it(cluster):
    namespace = cluster.add_client("holder", "02:00:00:00:05:04")
    holder = RawClient(cluster, namespace, mac=bytes.fromhex("020000000504"))
    at_first = counters(cluster.nodes[1])["probes"]
    ack = holder.request(offer_of(cluster, holder, untouched(180))[0])
    cluster.ip(namespace, "address", "add", f"{ack.yiaddr}/24", "dev", "eth0")
    before = counters(cluster.nodes[1])["probes"]
    assert before > at_first, "a new lease is probed"
    offer, _ = offer_of(cluster, holder, ack.yiaddr)
    assert offer.yiaddr == ack.yiaddr
    assert counters(cluster.nodes[1])["probes"] == before
    assert wait_for(lambda: state_of(cluster.nodes[2], ack.yiaddr))[0] == "bound"
    holder.close()


def test_with_icmp_a_host_is_found_by_echo_and_with_no_it_is_not(cluster):
    namespace = cluster.add_client("echo", "02:00:00:00:05:05")
    for how, first in (("icmp", 170), ("no", 175)):
        address = untouched(first)
        squat(cluster, f"sq{how}", f"02:00:00:00:05:1{len(how)}", address)
        path = f"{cluster.folder}/{how}.yaml"
        text = SETTINGS.replace("        pools:", f"        conflict-detection: {how}\n        pools:")
        with open(path, "w") as f:
            f.write(text)
        cluster.nodes[1].apply_file(path)
        client = RawClient(cluster, namespace)
        offer, seconds = offer_of(cluster, client, address)
        assert offer and (offer.yiaddr == address) == (how == "no")
        assert seconds < 0.5
        client.close()
    node = cluster.nodes[1]
    (pinged,), = node.sql("select address from leases where state = 'declined' and hw_address is null")
    assert all(machine["hw_address"] for machine in get(node, "/v1/machines")["machines"])
    node.ctl("lease", "release", pinged)
    assert all(machine["hw_address"] for machine in get(node, "/v1/machines")["machines"])
    no_crash(cluster)


def test_a_server_that_is_no_member_is_reported_by_every_node_once(cluster):
    namespace = cluster.add_client("rogue", "02:00:00:00:05:fe")
    rogue = RawClient(cluster, namespace, mac=bytes.fromhex("0200000005fe"))
    for _ in range(3):
        rogue.answer(OFFER, "192.168.77.99", server="192.168.77.66")
    line = "event=rogue-server server=192.168.77.66 source=192.168.77.66 " \
           "hardware=02:00:00:00:05:fe network=lan"
    for node in cluster.nodes.values():
        assert wait_for(lambda n=node: line in n.log_text()), (node.number, counters(node), node.log_text()[-2000:])
        assert wait_for(lambda n=node: counters(n)["rogue_replies"] == 3)
        assert node.log_text().count("event=rogue-server") == 1
    client = RawClient(cluster, namespace)
    assert client.obtain()  # and what members send is no rogue's
    assert all(counters(n)["rogue_replies"] == 3 for n in cluster.nodes.values())
    client.close()
    rogue.close()
