"""One of two nodes is killed, and the other serves real clients: rebooting, reserved and new ones.

One reserved client has released its lease, and the "unseen" one has never had any.
Each exists for both families, on the link and behind dhcrelay. With -s the test prints how long they waited.
"""
import re
import signal
import time

from clients6 import Dhclient6, Dhcp6c, Dhcpcd6
from conftest import equal_rows, no_crash, usual_lab
from dhcp6 import REBIND, REQUEST
from lab import LAN, LAN6, PATIENCE_S, client_words, run, wait_for
from leases import HOLD_OPEN
from watch6 import Tap

PLACES = {"lan": (LAN, LAN6), "far": ("192.168.9", "2001:db8:9")}
ROLES = ("rebooting", "reserved", "unseen", "new")


def mac_of(family, place, role):
    return f"02:00:00:0{family}:0{list(PLACES).index(place)}:0{ROLES.index(role)}"


SETTINGS = "without-quorum: serve\nheadroom: 16h\nnetworks:\n" + "".join(f"""\
  - name: {place}
    subnets:
      - subnet: {four}.0/24
        pools: [{{range: {four}.100-{four}.200}}]
        reservations: [{{hw-address: "{mac_of(4, place, 'reserved')}", address: {four}.10}},
                       {{hw-address: "{mac_of(4, place, 'unseen')}", address: {four}.11}}]
    ipv6:
      subnets: [{{subnet: "{six}::/64"}}]
      delegation: [{{prefix: "{six}00::/48", length: 56}}]
      reservations: [{{hw-address: "{mac_of(6, place, 'reserved')}", address: "{six}::10"}},
                     {{hw-address: "{mac_of(6, place, 'unseen')}", address: "{six}::11"}}]
""" for place, (four, six) in PLACES.items())


class Host:
    def __init__(self, lab, place, role):
        self.lab, self.place, self.role, self.mac = lab, place, role, mac_of(self.family, place, role)
        self.title = f"IPv{self.family}, {place}, {role}"

    def power_off(self):
        def is_off():
            self.lab.end_all_in(self.namespace)  # again, because a client may just have forked
            return not run("ip", "netns", "pids", self.namespace)
        assert wait_for(is_off)
        self.lab.ip(self.namespace, "address", "flush", "dev", "eth0", "scope", "global")


class Host4(Host):
    family, table, leases, history = 4, "lease", "active_leases", "history"

    def __init__(self, lab, place, role):
        super().__init__(lab, place, role)
        self.namespace = lab.add_client(f"{place}{role}", self.mac, place)
        self.reserved = f"{PLACES[place][0]}.{11 if role == 'unseen' else 10}"

    def start(self):
        program = "udhcpc" if self.role == "reserved" else "dhclient"
        self.process = self.lab.spawn(self.namespace, *client_words(program, self.lab, self.namespace))

    def release(self):
        self.lab.ip(self.namespace, "route", "add", "default", "via", f"{PLACES[self.place][0]}.254")
        self.process.send_signal(signal.SIGUSR2)

    def address(self):
        found = re.search(r"inet (\S+)/", self.lab.ip(self.namespace, "-4", "address", "show", "dev", "eth0"))
        return found and found.group(1)


class Host6(Host):
    family, table, leases, history = 6, "lease6", "active_leases6", "history6"

    def __init__(self, lab, place, role):
        super().__init__(lab, place, role)
        self.client = {"rebooting": Dhclient6, "reserved": Dhcp6c}.get(role, Dhcpcd6)(lab, self.mac, place)
        self.namespace, self.tap = self.client.namespace, Tap(lab, self.client.namespace)
        self.reserved = f"{PLACES[place][1]}::{11 if role == 'unseen' else 10}"

    def start(self):
        self.started = time.time()
        self.client.start()

    def release(self):
        self.client.process.terminate()

    def address(self):
        """Only after a REPLY, because a client that gets none goes on with the lease in its file."""
        return self.tap.answered(self.mac, (REQUEST, REBIND), self.started) and next(iter(self.client.addresses()), None)


def boot(hosts):
    """Starts the hosts together. Returns {host: address} and {host: seconds until it had that}."""
    began, addresses, waits = time.monotonic(), {}, {}
    for host in hosts:
        host.start()

    def all_have_one():
        for host in hosts:
            if host not in addresses and (address := host.address()):
                addresses[host], waits[host] = address, time.monotonic() - began
        return len(addresses) == len(hosts)
    assert wait_for(all_have_one, 3 * PATIENCE_S, 0.05), [host.title for host in hosts if host not in addresses]
    return addresses, waits


def rows_in(node, view, host, address):
    return len(node.sql(f"select 1 from {view} where address = '{address}' and hw_address = '{host.mac}'"))


def has_open_hold(node, host):
    """A RELEASE closes the hold of a reserved address, and the leader's next round opens it again."""
    return node.sql(f"select 1 from {host.table} where address_text = '{host.reserved}' and hold & {HOLD_OPEN}")


def test_the_survivor_serves_everybody_and_each_keeps_its_address():
    with usual_lab(nodes=2, families="46") as lab:
        dead, survivor = lab.nodes.values()
        lab.add_bridge("far")
        lab.add_router("four", "far", f"{LAN}.254", "192.168.9.254/24")
        lab.add_router6("six", "far", f"{LAN6}::fe", "2001:db8:9::1")
        lab.start(SETTINGS)
        hosts = [kind(lab, place, role) for kind in (Host4, Host6) for place in PLACES for role in ROLES]
        before, _ = boot([host for host in hosts if host.role in ("rebooting", "reserved")])
        for host, address in before.items():
            assert wait_for(lambda: rows_in(survivor, host.leases, host, address)), host.title
            if host.role == "reserved":
                assert address == host.reserved
                host.release()
                assert wait_for(lambda: not rows_in(survivor, host.leases, host, address)), host.title
            host.power_off()
        for host in hosts:
            if host.role in ("reserved", "unseen"):
                assert wait_for(lambda: has_open_hold(survivor, host)), host.title

        dead.kill()
        alone, waits = boot(hosts)
        for host in hosts:
            print(f"{host.title}: {alone[host]} after {waits[host]:.1f} s")
        assert before.items() <= alone.items() and len(set(alone.values())) == len(hosts)
        assert all(alone[host] == host.reserved for host in hosts if host.role == "unseen")

        dead.start()
        assert wait_for(dead.is_ready)
        for node in lab.nodes.values():
            for host, address in alone.items():
                assert wait_for(lambda: rows_in(node, host.leases, host, address)), host.title
                whole = f"(select * from {host.history} where reason is not 'continued')"  # the time alone may have a row
                assert rows_in(node, whole, host, address) == 1 + (host.role == "reserved"), host.title
        for host in hosts:
            host.power_off()
        assert boot(hosts)[0] == alone
        assert equal_rows(lab)
        no_crash(lab)
