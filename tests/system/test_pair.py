"""A power cut kills one node of a pair, and the other starts alone: the whole service, and the file of its loans.

With -s the first test prints the time from the start to the first lease.
"""
import contextlib
import glob
import json
import os
import pathlib
import time

import pytest

import accounts
import faults
from asker import AAAA, NOERROR, ask
from conftest import ask_for_text, no_crash, serving
from dhcp6 import INFORMATION_REQUEST, fqdn, ia_na, ia_pd, text
from dns_servers import add_host
from lab import LAN, LAN6, PATIENCE_S, wait_for
from named_prefixes import Radvd, becomes, named
from names import ZONE, NamedClient
from pair import cut_power, have_stock, is_recorded, loans_file, reunite, spares_of
from rawclient import ACK, RawClient
from rawclient6 import Cable, Client6
from realclients import Dhclient, Dhcpcd, Udhcpc
from receiver_servers import WEB, WebServer
from sign_in import session, status_of

SERVICE, SERVICE6 = f"{LAN}.50", f"{LAN6}::547"
HEARD, TOLD = "2001:db8:1::/64", "2001:db8:2::/64"
NAMED = {"heard": HEARD, "told": TOLD}
SPARES = 20
SILENCE_S = 8  # longer than a start looks for its partner
DEFAULT_WAIT_S = 40  # unless it was off for an hour
SETTINGS = f"""\
names: {{zone: {ZONE}}}
prefixes: [{{name: heard, from: lan, router: "fe80::ff:fe00:1"}}, {{name: told}}]
networks:
  - name: lan
    service-address: {SERVICE}
    subnets:
      - subnet: {LAN}.0/24
        pools: [{{range: {LAN}.100-{LAN}.200}}]
        reservations: [{{hw-address: "02:00:00:00:01:03", address: {LAN}.9, hostname: printer}}]
    ipv6:
      subnets: [{{subnet: "{LAN6}::/64"}}, {{subnet: heard}}, {{subnet: told}}]
      delegation: [{{prefix: "2001:db8:8000::/48", length: 56}}]
      service-address: "{SERVICE6}"
      routes: kernel
  - name: far
    subnets:
      - subnet: 10.9.0.0/24
        pools: [{{range: 10.9.0.100-10.9.0.200}}]
        options: {{routers: [10.9.0.1]}}
        reservations: [{{hw-address: "02:00:00:00:02:03", address: 10.9.0.9}}]
"""

lab = serving(SETTINGS, nodes=2, families="46")


@pytest.fixture(scope="module")
def desk(lab):
    return lab.add_client("desk", "02:00:00:00:aa:01")


def start_with_short_wait(node):
    path = pathlib.Path(node.home, "node.yaml")
    usual = path.read_text()
    path.write_text(usual.replace("\ncluster:\n", "\ncluster:\n  partner-wait: 5s\n"))
    node.start()
    assert wait_for(node.status)
    path.write_text(usual)


def real_clients(lab):
    """Known, new and reserved ones, in this order on the link and behind a relay. Each kind of program is in two roles."""
    lab.add_bridge("far")
    lab.add_router("relay", "far", f"{LAN}.240", "10.9.0.1/24")
    near = [kind(lab, f"02:00:00:00:01:0{n}") for n, kind in enumerate((Dhclient, Udhcpc, Dhcpcd), 1)]
    far = [kind(lab, f"02:00:00:00:02:0{n}", "far", f"far{n}") for n, kind in enumerate((Dhcpcd, Dhclient, Udhcpc), 1)]
    return zip(near, far)


def addresses_of(clients):
    for client in clients:
        assert wait_for(client.address, 3 * PATIENCE_S), client.log_text()[-3000:]
    return [client.address() for client in clients]


def tell_prefix(node):
    return ask_for_text(node, "PUT", "/v1/prefixes/told", json.dumps({"prefix": TOLD, "valid": "1d"}))


def usable(reply):
    """The addresses and prefixes that the client may use."""
    return {*reply.addresses, *reply.prefixes}


def within(prefix, given):
    return {address for address in given if address.startswith(prefix.removesuffix(":/64"))}


def forget_all_but_the_log(lab, node):
    """The database is not synced, the kernel forgets its routes, and a router has no clock with a battery."""
    for path in glob.glob(f"{node.database}*"):
        os.remove(path)
    for prefix in node.routes6():
        if prefix != "default":
            lab.ip(node.namespace, "-6", "route", "del", prefix)
    assert wait_for(lambda: not service_addresses(lab, node))
    faults.make_skewable(lab, node)
    faults.set_skew(node, -1000 * int(time.time() - 60))


def service_addresses(lab, node):
    shown = lab.ip(node.namespace, "address", "show", "dev", "lan0")
    return [address for address in (SERVICE, SERVICE6) if f" {address}/" in shown]


def check_ipv6(survivor, router, had, radvd, host):
    """Each named prefix comes back once its source has confirmed it."""
    prefix, = router.last.prefixes
    assert wait_for(lambda: survivor.routes6().get(prefix) == router.link_local)

    def lacks(*names):
        expected = had.difference(*(within(NAMED[name], had) for name in names))
        assert wait_for(lambda: [name for name in NAMED if named(survivor, name)["problem"] == "unset"] == list(names))
        assert usable(router.obtain(ia_na(1), ia_pd(1))) == expected
        assert set(map(text, ask(host, survivor.address, f"anna.{ZONE}", AAAA)[1])) == expected - {prefix}
    lacks("heard", "told")
    radvd.advertise(HEARD)
    lacks("told")
    tell_prefix(survivor)
    lacks()
    assert usable(router.renew()) == usable(router.rebind()) == had
    new = usable(Client6(router.cable).obtain())
    assert len(new) == 3 and not new & had


def test_a_node_that_starts_alone_in_1970_without_its_database_gives_the_whole_service(lab, desk):
    dead, survivor = lab.nodes.values()
    known, new, reserved = real_clients(lab)
    host, radvd, laptop = add_host(lab, "host", f"{LAN}.60"), Radvd(lab, 1), NamedClient(lab, desk, "laptop")
    with Cable(lab, desk) as cable, contextlib.closing(WebServer(survivor.namespace, 8080)) as receiver:
        radvd.advertise(HEARD)
        tell_prefix(dead)
        becomes(lab, "heard", HEARD)
        for client in known:
            client.start()
        accounts.add(dead, "owner", "admin")
        dead.ctl("notify", "add", "ops", f"webhook={WEB}/ops")
        router = Client6(cable, extra=[fqdn("anna")])
        had6, had, laptops = usable(router.obtain(ia_na(1), ia_pd(1))), addresses_of(known), laptop.get().yiaddr
        assert len(had6) == 4 and have_stock(lab, SPARES)
        cut_power(lab)
        for client in known:
            client.power_off()
        radvd.stop()
        forget_all_but_the_log(lab, survivor)
        receiver.requests.clear()

        began = time.monotonic()
        start_with_short_wait(survivor)
        assert laptop.obtain(2 * PATIENCE_S, retry=0.25).yiaddr == laptops
        print(f"the first lease came {time.monotonic() - began:.1f} s after the start")
        assert Client6(cable).ask(INFORMATION_REQUEST)
        for client in (*known, *new, *reserved):
            client.start()
        assert addresses_of(known) == had and addresses_of(reserved) == [f"{LAN}.9", "10.9.0.9"]
        given = [laptops, *addresses_of((*known, *new, *reserved))]
        assert len(set(given)) == len(given)
        assert wait_for(lambda: service_addresses(lab, survivor) == [SERVICE, SERVICE6])
        for name, address in (("laptop", laptops), ("printer", f"{LAN}.9")):
            assert ask(host, survivor.address, f"{name}.{ZONE}") == (NOERROR, [address])
        check_ipv6(survivor, router, had6, radvd, host)
        assert status_of(survivor, session(survivor, name="owner", password=accounts.PASSWORD)) == 200
        assert wait_for(lambda: any(b"node 2 has taken over" in r.body for r in receiver.requests), 2 * PATIENCE_S), \
            receiver.requests

        faults.set_skew(survivor, 0)
        reunite(lab)
        assert wait_for(lambda: set(given) <= {address for address, in dead.sql("select address from active_leases")})
        assert usable(router.renew()) == had6
        dead.ctl("notify", "remove", "ops")
    for client in (*known, *new, *reserved):
        client.power_off()


def guests(lab, desk, n):
    """New clients with addresses. They answer no probe, so only the node's own records keep their addresses from others."""
    made = [RawClient(lab, desk) for _ in range(n)]
    for guest in made:
        assert guest.obtain(2 * PATIENCE_S)
    return made


def restart_alone(lab, node):
    cut_power(lab)
    node.start()


def written_by(node):
    """Changes with every write to the disk."""
    counts = dict(line.split(": ") for line in pathlib.Path(f"/proc/{node.process.pid}/io").read_text().splitlines())
    return counts["write_bytes"], loans_file(node).stat().st_ino, loans_file(node).stat().st_mtime_ns


def test_loans_outlive_the_process_and_a_renewal_writes_nothing(lab, desk, monkeypatch):
    dead, survivor = lab.nodes.values()
    restart_alone(lab, survivor)
    early = guests(lab, desk, 3)
    had, left = [guest.address for guest in early], spares_of(survivor)
    with monkeypatch.context() as patch:
        patch.setattr(survivor, "log", os.devnull)  # or its lines would count
        restart_alone(lab, survivor)
    late = guests(lab, desk, 3)
    assert not set(had) & {guest.address for guest in late} and spares_of(survivor) == left - 3
    assert [guest.reboot().yiaddr for guest in early] == had

    def renewals_write_nothing():
        before = written_by(survivor)
        assert all(guest.rebind().type == ACK for guest in early + late)
        return not wait_for(lambda: written_by(survivor) != before, 1)
    assert wait_for(renewals_write_nothing)
    reunite(lab)
    assert is_recorded(dead, early + late)


def test_a_file_that_cannot_be_replaced_is_removed_and_the_node_goes_on_lending(lab, desk):
    dead, survivor = lab.nodes.values()
    restart_alone(lab, survivor)
    clients = guests(lab, desk, 1)
    obstacle = loans_file(survivor).with_suffix(".new")
    obstacle.mkdir()
    clients += guests(lab, desk, 1)
    assert not loans_file(survivor).exists(), "a start would miss the second loan"
    clients += guests(lab, desk, 1)
    obstacle.rmdir()
    assert wait_for(loans_file(survivor).exists)

    had = [client.address for client in clients]
    restart_alone(lab, survivor)
    clients += guests(lab, desk, 3)
    assert [client.reboot().yiaddr for client in clients[:3]] == had and len({client.address for client in clients}) == 6
    reunite(lab)
    assert is_recorded(dead, clients)


def test_a_host_behind_a_repeater_keeps_its_address_when_it_reconnects(lab, desk):
    host = RawClient(lab, desk)
    host.mac = bytes.fromhex("02000000aa01")  # of its frames: the desk answers ARP for it
    address = host.obtain().yiaddr
    lab.nodes[1].kill()
    assert wait_for(lambda: not lab.nodes[2].status()["majority"])
    lab.ip(desk, "address", "add", f"{address}/32", "dev", "eth0")
    reply = host.reboot()
    lab.ip(desk, "address", "del", f"{address}/32", "dev", "eth0")
    reunite(lab)
    assert reply and reply.yiaddr == address


def test_a_damaged_or_missing_file_gives_no_lease_until_quorum_is_back(lab, desk):
    survivor = lab.nodes[2]
    known, = guests(lab, desk, 1)
    restart_alone(lab, survivor)
    borrower, = guests(lab, desk, 1)
    new, path = RawClient(lab, desk), loans_file(survivor)
    cut_power(lab)
    whole = path.read_bytes()
    for n, damaged in enumerate((whole[:-9], whole[:-9] + bytes([whole[-9] ^ 1]) + whole[-8:], None), 1):
        path.write_bytes(damaged) if damaged else path.unlink()
        survivor.start()
        assert wait_for(lambda n=n: survivor.log_text().count("event=loans-lost") >= n), survivor.log_text()[-3000:]
        assert new.obtain(SILENCE_S) is None and known.obtain(1) is None
        survivor.kill()

    reunite(lab)
    address = known.address
    assert known.obtain().yiaddr == address
    assert new.obtain().yiaddr not in (address, borrower.address)
    assert wait_for(path.exists)
    no_crash(lab)


def test_a_clock_that_is_behind_shows_no_short_outage(lab, desk):
    survivor = lab.nodes[2]
    cut_power(lab)
    faults.make_skewable(lab, survivor)
    with faults.skewed(lab, survivor, -600 * 1000):
        survivor.start()
        assert wait_for(lambda: survivor.status().get("outage", {}).get("asks_partner"))
        assert RawClient(lab, desk).obtain(14) is None  # after a short outage, it serves within ten seconds
    reunite(lab)


def test_partner_wait_shortens_a_start_after_hours_off(lab, desk):
    survivor = lab.nodes[2]
    cut_power(lab)
    faults.make_skewable(lab, survivor)
    with faults.skewed(lab, survivor, 2 * 3600 * 1000):
        start_with_short_wait(survivor)
        assert RawClient(lab, desk).obtain(DEFAULT_WAIT_S - 2), survivor.log_text()[-3000:]
    reunite(lab)
