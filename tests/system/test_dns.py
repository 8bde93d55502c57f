"""The nodes answer DNS: directly, and behind dnsmasq, Unbound and BIND with the lines of `names forward`.

Failures that are detected:
- Another program on port 53: by the node, within 1 s.
"""
import collections
import concurrent.futures
import glob
import ipaddress
import itertools
import os
import re
import signal
import socket
import time

import pytest

from conftest import apply_settings, no_crash, offline_ca_lab, serving_with_offline_ca

from asker import AAAA, NOERROR, NXDOMAIN, PTR, Asker, ask, connect, framed, question, read, receive_framed
from dns_servers import Bind, Dnsmasq, Unbound, add_host, dig
from lab import Inside, wait_for
from names import ZONE, NamedClient, labels, network_with_names, questions_counted
from wire import Quality, Wire

HOST, OTHER, RESOLVER, STRANGER = "192.168.77.60", "192.168.77.61", "192.168.77.62", "203.0.113.7"
PRINTER, PRINTER_FOUND = f"printer.{ZONE}", (NOERROR, ["192.168.77.9"])
N_RECORDS = 250
RECORDS = ", ".join(f"r{i}: 10.9.0.{i}" for i in range(N_RECORDS))
SETTINGS = (f"options: {{domain-name-servers: [{RESOLVER}]}}\n"
            + network_with_names(f"{{zone: {ZONE}, ttl: 1s, records: {{print: printer, {RECORDS}}}}}"))
DOUBT_S = 0.25  # then a node says what it knows

cluster = serving_with_offline_ca(SETTINGS)
unused_records = itertools.count()


def alerts(node):
    return {alert["id"]: alert["text"] for alert in node.status()["alerts"]}


def listening(node):
    """Where the node has a socket for UDP and one for TCP, but for DHCP and its peers."""
    lines = [line.split() for line in node.lab.run_in(node.namespace, "ss", "-Hlnutp").splitlines()]
    both = collections.Counter(line[4] for line in lines if f"pid={node.process.pid}," in line[-1])
    return sorted(endpoint for endpoint, n in both.items() if n == 2)


def all_answer(lab, host):
    for node in lab.nodes.values():
        assert wait_for(node.is_ready) and wait_for(node.counts_all)
        assert ask(host, node.address, PRINTER) == PRINTER_FOUND, node.log_text()[-3000:]


@pytest.fixture(scope="module")
def host(cluster):
    """A machine with several addresses, one of them from outside."""
    namespace = add_host(cluster, "host", HOST)
    for address in (OTHER, RESOLVER, STRANGER):
        cluster.ip(namespace, "address", "add", f"{address}/32", "dev", "lan0")
    cluster.ip(cluster.nodes[1].namespace, "route", "add", STRANGER, "dev", "lan0")
    all_answer(cluster, namespace)
    return namespace


@pytest.fixture(scope="module")
def clients(cluster):
    return cluster.add_client("clients", "02:00:00:00:01:00")


@pytest.fixture(scope="module")
def forwarders(cluster, host):
    """They know no root server but a machine of the lab that has none, and never look for a way out."""
    made = {}
    for number, kind in enumerate((Dnsmasq, Unbound, Bind), 51):
        name, address = kind.__name__.lower(), f"192.168.77.{number}"
        server = made[name] = kind(cluster, add_host(cluster, name, address), address,
                                   cluster.nodes[1].ctl("names", "forward", name))
        roots = server.write("roots", f". 3600 NS root.lab.example.\nroot.lab.example. 3600 A {HOST}\n")
        if kind is Unbound:
            server.config = f'    root-hints: "{roots}"\n{server.config}'
        if kind is Bind:
            server.options = "recursion yes;"
            server.config += f'zone "." {{ type hint; file "{roots}"; }};\n'
        server.start()
    yield made
    for server in made.values():
        server.kill()
        names, values = [line.split() for line in cluster.run_in(server.namespace, "cat", "/proc/net/snmp").splitlines()[:2]]
        assert values[names.index("OutNoRoutes")] == "0"


def test_a_name_is_there_with_the_ack_and_ends_with_the_lease(cluster, host, clients, forwarders):
    servers = [server.address for server in (*cluster.nodes.values(), *forwarders.values())]
    client = NamedClient(cluster, clients, "Anna's iPhone")
    name, address = f"annas-iphone.{ZONE}", client.get().yiaddr
    reverse = ipaddress.ip_address(address).reverse_pointer

    for server in servers:
        assert ask(host, server, name) == (NOERROR, [address]), server
    for server in servers:
        assert ask(host, server, name, AAAA) == (NOERROR, []), server
        assert ask(host, server, reverse, PTR) == (NOERROR, [labels(name + ".")]), server
        assert ask(host, server, f"print.{ZONE}").values[-1] == "192.168.77.9", server
    client.release()
    for server in servers:
        assert wait_for(lambda s=server: ask(host, s, name).code == ask(host, s, reverse, PTR).code == NXDOMAIN), server


def test_a_node_that_hears_of_a_lease_after_its_client_does_not_deny_the_name(cluster, host, clients):
    slow = next(node for node in cluster.nodes.values() if node.number != node.status()["leader"])

    with Wire(cluster, slow.ports["peers"], "peers", Quality(), Quality(delay=(0.04, 0.04))), \
            Asker(host, slow.address) as asker:
        for i in range(8):
            address = NamedClient(cluster, clients, f"quick-{i}").get().yiaddr
            began = time.monotonic()
            assert asker.ask(f"quick-{i}.{ZONE}") == (NOERROR, [address]) or time.monotonic() - began > DOUBT_S * 0.9


def test_all_nodes_have_the_same_serial_and_servers(cluster, host, clients):
    def serials():
        return {dig(host, node.address, ZONE, "SOA").records[0].value.split()[2] for node in cluster.nodes.values()}

    before = serials()
    NamedClient(cluster, clients, "serial").get()
    assert wait_for(lambda: len(now := serials()) == 1 and not now & before)
    for node in cluster.nodes.values():
        servers = [record.value for record in dig(host, node.address, "+tcp", ZONE, "NS").records]
        assert [ask(host, node.address, name).values for name in servers] == [[n.address] for n in cluster.nodes.values()]


def ask_new_names(host, server, n):
    """Asks for names that no cache has; each must be answered."""
    with Asker(host, server.address) as asker:
        for i in itertools.islice(unused_records, n):
            assert asker.ask(f"r{i}.{ZONE}") == (NOERROR, [f"10.9.0.{i}"]), server.text()[-2000:]


@pytest.mark.parametrize("fault", ["killed", "silent"])
def test_no_question_is_lost_with_a_node(cluster, host, forwarders, fault):
    """It is the node that dnsmasq prefers; the other two forwarders go round."""
    before = {node: questions_counted(node) for node in cluster.nodes.values()}
    ask_new_names(host, forwarders["dnsmasq"], 10)
    victim = max(before, key=lambda node: (questions_counted(node) - before[node])["NOERROR"])

    victim.kill() if fault == "killed" else victim.signal(signal.SIGSTOP)
    try:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda server: ask_new_names(host, server, 30), forwarders.values()))
    finally:
        victim.start() if fault == "killed" else victim.signal(signal.SIGCONT)
    all_answer(cluster, host)


def test_a_stranger_gets_nothing(cluster, host):
    node = cluster.nodes[1]
    before = questions_counted(node)

    with Asker(host, node.address, source=STRANGER) as stranger, connect(host, node.address, STRANGER) as connection:
        stranger.socket.send(question(PRINTER))
        assert receive_framed(connection) == b""
        assert wait_for(lambda: (questions_counted(node) - before)["STRANGER"] == 2)
        assert ask(host, node.address, PRINTER) == PRINTER_FOUND
        with pytest.raises(BlockingIOError):
            stranger.socket.recv(512, socket.MSG_DONTWAIT)


def test_an_answer_and_a_service_that_answers_anything_get_no_answer(cluster, host):
    node = cluster.nodes[1]
    before = questions_counted(node)

    with Inside(host), socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as chargen, Asker(host, node.address) as asker:
        chargen.bind((HOST, 19))
        chargen.sendto(question(PRINTER), (node.address, 53))
        asker.socket.send(question(PRINTER))
        asker.socket.send(asker.socket.recv(512))
        assert wait_for(lambda: (questions_counted(node) - before)["IGNORED"] == 2)


def test_a_flood_is_limited_and_a_resolver_of_the_settings_is_not(cluster, host):
    node = cluster.nodes[1]

    def flood(source):
        before, began = questions_counted(node), time.monotonic()
        with Asker(host, node.address, source=source) as asker:
            for _ in range(1500):
                asker.socket.send(question(PRINTER))
            assert wait_for(lambda: (questions_counted(node) - before).total() >= 1500)
        return questions_counted(node) - before, time.monotonic() - began

    assert flood(RESOLVER)[0] == {"NOERROR": 1500}
    counted, seconds = flood(OTHER)
    assert 400 <= counted["NOERROR"] <= 402 + 201 * seconds
    assert ask(host, node.address, PRINTER) == PRINTER_FOUND
    assert counted["LIMITED"] == 0 or f"event=dns-limited from={OTHER}:" in node.log_text()


def test_tcp_takes_questions_in_any_pieces_and_idle_connections_make_room(cluster, host):
    node = cluster.nodes[1]
    stream = b"".join(framed(question(f"r{i}.{ZONE}")) for i in range(20))
    idle = [connect(host, node.address, OTHER) for _ in range(17)]

    with connect(host, node.address) as connection:
        for piece in (stream[:1], stream[1:9], stream[9:]):
            connection.sendall(piece)
            assert ask(host, node.address, PRINTER) == PRINTER_FOUND
        assert [read(receive_framed(connection)).values for _ in range(20)] == [[f"10.9.0.{i}"] for i in range(20)]
        connection.sendall(b"\xff\xff")
        assert receive_framed(connection) == b""
    assert receive_framed(idle[0]) == b""
    idle[-1].sendall(framed(question(PRINTER)))
    assert read(receive_framed(idle[-1])) == PRINTER_FOUND
    for connection in idle:
        connection.close()


def test_the_thread_stands_behind_dhcp(cluster, host):
    pid = cluster.nodes[1].process.pid
    tasks = {open(f"{task}/comm").read(): int(os.path.basename(task)) for task in glob.glob(f"/proc/{pid}/task/*")}

    assert os.getpriority(os.PRIO_PROCESS, tasks["dns\n"]) == max(10, os.getpriority(os.PRIO_PROCESS, pid))


def test_a_node_without_a_majority_answers_also_after_its_restart(cluster, host):
    last, *others = cluster.nodes.values()

    cluster.kill(*others)
    last.wait_until(lambda status: not status["majority"] and not status["caught_up"])
    assert ask(host, last.address, PRINTER) == PRINTER_FOUND
    assert ask(host, last.address, f"nobody.{ZONE}").code == NXDOMAIN
    last.kill()
    last.start()
    assert wait_for(lambda: listening(last))
    assert wait_for(lambda: ask(host, last.address, PRINTER, seconds=0.05) == PRINTER_FOUND)
    for node in others:
        node.start()
    all_answer(cluster, host)


def test_a_network_without_names_is_answered_only_for_its_resolver_and_the_node():
    with offline_ca_lab(nodes=1) as lab:
        node, host = lab.nodes[1], add_host(lab, "host", HOST)
        lab.ip(host, "address", "add", f"{RESOLVER}/32", "dev", "lan0")
        lab.start(f"""\
names: {{zone: {ZONE}, records: {{printer: 192.168.77.9}}}}
networks:
  - {{name: lan, names: no, subnets: [{{subnet: 192.168.77.0/24, options: {{domain-name-servers: [{RESOLVER}]}}}}]}}
  - {{name: office, subnets: [{{subnet: 10.1.0.0/24}}]}}
""")
        assert ask(node.namespace, node.address, PRINTER) == PRINTER_FOUND
        with Asker(host, node.address, source=HOST) as guest, Asker(host, node.address, source=RESOLVER) as resolver:
            guest.socket.send(question(PRINTER))
            assert resolver.ask(PRINTER) == PRINTER_FOUND
            assert wait_for(lambda: questions_counted(node)["STRANGER"] == 1)
            with pytest.raises(BlockingIOError):
                guest.socket.recv(512, socket.MSG_DONTWAIT)


def test_the_sockets_follow_other_programs_the_links_the_settings_and_listen():
    with offline_ca_lab(nodes=1) as lab:
        node, host = lab.nodes[1], add_host(lab, "host", HOST)
        with Dnsmasq(lab, node.namespace, node.address) as other:
            lab.start(network_with_names())
            assert "dnsmasq" in wait_for(lambda: alerts(node).get("dns-port-taken"))
            assert NamedClient(lab, lab.add_client("one", "02:00:00:00:01:00"), "one").get()
            assert wait_for(lambda: node.sql("select 1 from events where kind = 'dns-port-taken'"))
            assert re.search(rf"event=dns-port-taken .*{node.address}:53 program=dnsmasq pid={other.process.pid} .*names: listen",
                             node.log_text())
        assert ask(host, node.address, f"one.{ZONE}").values
        assert wait_for(lambda: "dns-port-taken" not in alerts(node))
        assert node.log_text().count("event=dns-port-taken") == 1

        lab.ip(node.namespace, "address", "add", "192.168.77.8/24", "dev", "lan0")
        assert ask(host, "192.168.77.8", PRINTER) == PRINTER_FOUND
        lab.ip(node.namespace, "address", "del", "192.168.77.8/24", "dev", "lan0")
        assert wait_for(lambda: listening(node) == [f"{node.address}:53"])
        apply_settings(lab, network_with_names("no"))
        assert wait_for(lambda: not listening(node))
        apply_settings(lab, network_with_names())
        assert ask(host, node.address, PRINTER) == PRINTER_FOUND

        def restart(listen):
            node.kill()
            node.configure(lab.nodes, network_with_names())
            with open(os.path.join(node.folder, "node.yaml"), "a") as f:
                f.write(f"names: {{listen: {listen}}}\n")
            node.start()
            assert wait_for(node.is_ready)

        restart('["0.0.0.0:5353", "[::1]:53", 192.168.77.8]')
        assert "192.168.77.8:53" in wait_for(lambda: alerts(node).get("dns-not-listening"))
        lab.ip(node.namespace, "address", "add", "192.168.77.8/24", "dev", "lan0")
        assert wait_for(lambda: listening(node) == ["0.0.0.0:5353", "192.168.77.8:53", "[::1]:53"])
        assert ask(host, "192.168.77.8", PRINTER, port=5353) == ask(node.namespace, "::1", PRINTER) == PRINTER_FOUND
        restart("none")
        assert wait_for(node.counts_all) and not listening(node) and not questions_counted(node)
        no_crash(lab)
