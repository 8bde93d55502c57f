"""The leader keeps BIND, Knot and PowerDNS up to date, all three at once, whatever fails."""
import base64
import contextlib
import json
import re
import socket
import struct
import subprocess
import threading
import types

import pytest
from chance import chance
from conftest import LEASEHOLD, apply_settings, ask_for_text, no_crash, offline_ca_lab
from dns_servers import add_host
from lab import LAN, PATIENCE_S, Inside, wait_for
from updated import KINDS, Machine, Site, dhcid_of, give_keys, leader_of, pointer_of, settings_of, start

LOOK_S = 0.2  # each look starts dig twice


@pytest.fixture(scope="module")
def world():
    with offline_ca_lab() as lab:
        sites = [Site(kind) for kind in KINDS]
        yield types.SimpleNamespace(lab=lab, sites=sites, relay=start(lab, sites),
                                    others={site: set() for site in sites})  # what people have written
        no_crash(lab)
        for node in lab.nodes.values():
            told = node.log_text() + node.ctl("status", "--json") + node.ctl("events")
            assert not any(secret_of(site.key) in told for site in sites)


def secret_of(key):
    return re.search(r'secret "(.*?)"', key)[1]


def names_of(world, site):
    node = next(node for node in world.lab.nodes.values() if node.is_running())
    return set(node.sql(f"select name, address from names where zone = '{site.zone}'"))


def assert_in_dns(world, has=(), lacks=(), sites=None):
    """The rows have these (label, machine) and not those, and DNS has exactly what the rows say."""
    for site in sites or world.sites:
        def faults(s=site):
            names = names_of(world, s)
            return ({(label, m.address) for label, m in has if m.site is s} - names
                    or {(label, m.address) for label, m in lacks if m.site is s} & names
                    or s.differences(names, world.others[s]))
        assert wait_for(lambda: not faults(), 3 * PATIENCE_S, LOOK_S), (site.kind, faults())


def named(machines, label=None):
    return [(label or machine.name, machine) for machine in machines]


def each(world, name):
    return world.relay.get(*[Machine(site, name) for site in world.sites])


def add_by_hand(world, site, name, kind, value):
    site.update(f"add {name} 600 {kind} {value}")
    world.others[site].add((name, kind, "" if kind == "DHCID" else value))


def alerts_of(node, kind):
    return [alert["text"] for alert in node.status().get("alerts", []) if alert["kind"] == kind]


def events_of(node, kind):
    return node.ctl("events", "--type", kind, "--limit", "100")


def check(world, *words):
    """Exit code and answer of `names check`, run on a node."""
    node = leader_of(world.lab)
    done = subprocess.run(["ip", "netns", "exec", node.namespace, LEASEHOLD, "names", "check", "--json", *words,
                           "--socket", node.socket], capture_output=True, text=True)
    return done.returncode, json.loads(done.stdout)


def test_a_name_comes_changes_and_ends_with_its_lease(world):
    """A, DHCID and PTR come with the lease and follow a new name. Its end leaves what a person wrote beside them."""
    machines = each(world, "anna")
    assert_in_dns(world, named(machines))
    for m in machines:
        assert m.site.server.values(f"anna.{m.site.zone}", "DHCID") == [dhcid_of(m.mac, f"anna.{m.site.zone}")]
        assert [r.ttl for r in m.site.server.dig(f"anna.{m.site.zone}").records] == [1200]
        m.name = "berta"
    assert_in_dns(world, named(world.relay.get(*machines)), named(machines, "anna"))
    for site in world.sites:
        add_by_hand(world, site, f"berta.{site.zone}", "TXT", '"in the cellar"')
    world.relay.release(*machines)
    assert_in_dns(world, lacks=named(machines))


def test_names_of_others_stay_and_those_of_a_former_server_are_adopted(world):
    """A client gets a number where a person or another client has its name. Its own address is taken over."""
    for site in world.sites:
        add_by_hand(world, site, f"nas.{site.zone}", "A", "10.1.1.1")
        add_by_hand(world, site, f"carl.{site.zone}", "A", "10.1.1.2")
        add_by_hand(world, site, f"carl.{site.zone}", "DHCID", dhcid_of(chance.randbytes(6), f"carl.{site.zone}"))
    machines = each(world, "new")
    for m in machines:
        m.site.update(f"add dora.{m.site.zone} 600 A {m.address}",
                      f'add dora.{m.site.zone} 600 TXT "31{"0123456789abcdef" * 2}"')
        m.name = "dora"
    world.relay.get(*machines)
    assert_in_dns(world, named(each(world, "nas"), "nas-2") + named(each(world, "carl"), "carl-2") + named(machines))


def test_records_of_an_operator_stay_although_they_have_the_clients_address(world):
    """A name without a DHCP server's mark is not adopted. Under a client's DHCID, only an address of a pool is stale."""
    machines, others = each(world, "first"), each(world, "hans")
    assert_in_dns(world, named(machines + others))
    world.relay.release(*machines)
    assert_in_dns(world, lacks=named(machines))
    for m, other in zip(machines, others):
        site, name = m.site, f"files.{m.site.zone}"
        add_by_hand(world, site, name, "A", m.address)
        add_by_hand(world, site, pointer_of(m.address), "PTR", name)
        add_by_hand(world, site, f"ida.{site.zone}", "A", f"{site.prefix}.0.9")
        site.update(f"add ida.{site.zone} 600 A {site.prefix}.63.255",
                    f"add ida.{site.zone} 600 DHCID {dhcid_of(other.mac, f'ida.{site.zone}')}",
                    f"add {pointer_of(other.address)} 600 PTR gone.{site.zone}")
        m.name, other.name = "files", "ida"
    world.relay.get(*machines, *others)
    assert_in_dns(world, named(machines, "files-2") + named(others))
    world.relay.release(*machines)
    assert_in_dns(world, lacks=named(machines, "files-2"))
    for m in others:
        m.site.update(f"delete ida.{m.site.zone} A {m.site.prefix}.0.9")
        world.others[m.site].remove((f"ida.{m.site.zone}", "A", f"{m.site.prefix}.0.9"))
    for m in machines:  # another client may get the address
        m.site.update(f"delete {pointer_of(m.address)} PTR")
        world.others[m.site].remove((pointer_of(m.address), "PTR", f"files.{m.site.zone}"))


def test_no_name_is_missing_after_dns_was_down_and_the_leader_was_killed(world):
    """Leases come and go while no server runs, and the node that was to write them dies."""
    leaving = each(world, "leaving")
    assert_in_dns(world, named(leaving))
    for site in world.sites:
        site.server.stop()
    coming = world.relay.get(*[Machine(site, f"m{i}") for site in world.sites for i in range(20)])
    world.relay.release(*leaving)
    leader = leader_of(world.lab)
    leader.wait_until(lambda status: status.get("names_waiting", 0) >= len(coming) + len(leaving))
    leader.kill(at_once=True)
    leader_of(world.lab)
    for site in world.sites:
        site.server.start()
    assert_in_dns(world, named(coming), named(leaving))
    leader.start()
    assert wait_for(leader.is_ready)


def test_a_wrong_key_is_told_on_every_node_and_mended_by_a_reload(world):
    """Leases go on. Each node names the zone, the server and its word, and the node that lacks a key."""
    lab, right = world.lab, "".join(site.key for site in world.sites)
    wrong = re.sub(r'secret ".*?"', f'secret "{base64.b64encode(chance.randbytes(32)).decode()}"', right)
    for node in lab.nodes.values():
        n_read = node.log_text().count("event=dns-keys")
        give_keys(node, wrong)
        assert wait_for(lambda n=node, before=n_read: n.log_text().count("event=dns-keys") > before)
    machines = each(world, "emil")
    follower = next(node for node in lab.nodes.values() if node is not leader_of(lab))
    give_keys(follower, "key leasehold {")
    for node in lab.nodes.values():
        assert wait_for(lambda n=node: f"node {follower.number} lacks the key bind" in str(alerts_of(n, "dns-key-lacking")))
    give_keys(follower, wrong)
    for site in world.sites:
        word = "(BADSIG|NOTAUTH|REFUSED)" if site.kind == "powerdns" else "BADSIG"
        told = f"{site.address} accepts no DDNS updates of {site.zone}: {word}"
        for node in lab.nodes.values():
            assert wait_for(lambda n=node, t=told: re.search(t, str(alerts_of(n, "dns-failing"))), 2 * PATIENCE_S, LOOK_S)
        assert wait_for(lambda s=site: s.zone in events_of(follower, "dns-failing"))
    metrics = ask_for_text(leader_of(lab), "GET", "/metrics")[2]
    assert re.search(r'^leasehold_names_waiting [1-9]', metrics, re.M)
    assert re.search(r'^leasehold_dns_updates_total\{server="[\d.]+",answer="\w+"\} [1-9]', metrics, re.M)
    for node in lab.nodes.values():
        give_keys(node, right)
    assert_in_dns(world, named(machines))
    assert wait_for(lambda: all(site.zone in events_of(follower, "dns-works") for site in world.sites))
    follower.wait_until(lambda status: not status.get("dns_problems", True))


def test_check_lists_what_dns_lacks_and_sync_brings_it_back(world):
    """Also when another node than the leader is asked."""
    machines = each(world, "fritz")
    assert_in_dns(world, named(machines))
    assert check(world) == (0, {"names": sum(len(names_of(world, site)) for site in world.sites), "differences": []})
    lost = {(f"fritz.{m.site.zone}", record) for m in machines for record in ("A", "PTR")}

    def is_listed():  # the round of a new leader may be faster
        for m in machines:
            m.site.update(f"delete fritz.{m.site.zone} A", f"delete {pointer_of(m.address)} PTR")
        code, answer = check(world)
        return code == 1 and {(d["name"], d["record"]) for d in answer["differences"]} == lost
    assert wait_for(is_listed, 3 * PATIENCE_S)
    next(node for node in world.lab.nodes.values() if node is not leader_of(world.lab)).ctl("names", "sync")
    assert_in_dns(world, named(machines))
    code, answer = check(world, "--ask", world.sites[0].address)
    assert code == 1 and {d["name"].split(".")[1] for d in answer["differences"]} == set(KINDS[1:])


class Meddler:
    """Stands before a server. It answers each datagram with nonsense and a false success, then asks for TCP."""

    def __init__(self, lab, address, server):
        self.namespace, self.server, self.is_over = add_host(lab, "meddler", address), server, False
        with Inside(self.namespace):
            self.udp, self.tcp = socket.socket(type=socket.SOCK_DGRAM), socket.create_server((address, 5353))
        self.udp.bind((address, 5353))
        self.threads = [threading.Thread(target=self.serve, args=pair)
                        for pair in ((self.udp, self.mislead), (self.tcp, self.pass_on))]

    def __enter__(self):
        for thread in self.threads:
            thread.start()

    def __exit__(self, *_):
        self.is_over = True
        for thread in self.threads:
            thread.join()

    def serve(self, listener, take_one):
        listener.settimeout(LOOK_S)
        with listener:
            while not self.is_over:
                with contextlib.suppress(OSError):
                    take_one()

    def mislead(self):
        asked, sender = self.udp.recvfrom(4096)
        flags = asked[2] | 0x80
        for answer in (b"", asked, asked[:2] + bytes([flags, 0]) + b"\xff" * 40,
                       *[asked[:2] + bytes([flags | truncated, 0]) + bytes(8) for truncated in (0, 2)]):
            self.udp.sendto(answer, sender)

    def pass_on(self):
        with self.tcp.accept()[0] as stream:
            with Inside(self.namespace):
                onward = socket.socket(type=socket.SOCK_DGRAM)
            with onward:
                onward.settimeout(2)
                onward.sendto(stream.recv(struct.unpack("!H", stream.recv(2, socket.MSG_WAITALL))[0],
                                          socket.MSG_WAITALL), (self.server, 53))
                answer = onward.recv(4096)
            for piece in (struct.pack("!H", len(answer)), answer):
                stream.sendall(piece)


def test_false_answers_are_not_believed_and_the_next_server_is_asked(world):
    """The first server of the list is not there. The second one says the truth by TCP alone."""
    site = world.sites[0]
    with Meddler(world.lab, f"{LAN}.60", site.address):
        apply_settings(world.lab, settings_of(world.sites, bind=f'server: ["{LAN}.60:5354", "{LAN}.60:5353"]'))
        assert_in_dns(world, named(world.relay.get(Machine(site, "gerda"))), sites=[site])
        assert wait_for(lambda: (f"{LAN}.60:5353", "NOERROR") in [
            (u["server"], u["answer"]) for node in world.lab.nodes.values() for u in node.status()["dns_updates"]])


def test_a_missing_zone_is_told_and_names_leave_with_their_settings(world):
    """Each server is asked for the reverse zone of another. Then `names` go, and so do their records,
    although all nodes restart and get newer settings before a DNS server is back."""
    lab, sites = world.lab, world.sites
    crossed = {site.kind: f"server: {site.address}, reverse: {sites[i - 1].address}" for i, site in enumerate(sites)}
    apply_settings(lab, re.sub(r"key: \w+", "key: none", settings_of(sites, **crossed)))
    for site in sites:
        assert wait_for(lambda s=site: s.reverse in events_of(lab.nodes[1], "dns-zone-missing"), interval=LOOK_S)
    apply_settings(lab, settings_of(sites))
    assert wait_for(lambda: not any(node.status().get("dns_problems", True) for node in lab.nodes.values()), interval=LOOK_S)
    for site in sites[1:]:
        site.server.stop()
    without_names = re.sub(r"    names: .*\n", "", settings_of(sites))
    apply_settings(lab, without_names)
    apply_settings(lab, without_names.replace("1h", "2h"))
    assert wait_for(lambda: not any(names_of(world, site) for site in sites))
    assert_in_dns(world, sites=sites[:1])
    for node in lab.nodes.values():
        node.stop()
    for program in [site.server for site in sites[1:]] + list(lab.nodes.values()):
        program.start()
    leader_of(lab)
    assert_in_dns(world)
