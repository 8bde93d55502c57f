"""The static leases of two RouterOS routers, looked after in Chromium alone: nobody edits YAML, and dhclient gets the new values.

The second test sets the cluster up with the program of LEASEHOLD_OLDER. With -s both print the clicks and fields of each job.
"""
import contextlib
import pathlib
import re

from browser import Keys
from conftest import LEASEHOLD
from joining import assert_cluster, status
from lab import DHCRELAY, PATIENCE_S, wait_for
from office import Office
from person import Owner
from rawclient import RawClient
from realclients import Dhclient
from reservation_page import edited
from versions import HIGHEST, OLDER, start
from witness_site import site

PRINTER, NEW_PRINTER, BARRED = (f"02:00:00:00:05:0{n}" for n in (1, 2, 3))
DESKS = {f"02:00:00:00:06:{n:02x}": 20 + n for n in range(36)}  # each with the last number of its address
EXPORT = f"""\
# 2026-12-30 10:12:44 by RouterOS 7.20.4
/ip pool
add name=lan ranges=192.168.1.100-192.168.1.199
add name=staff ranges=192.168.20.100-192.168.20.199
/ip dhcp-server
add address-pool=lan interface=bridge lease-time=12h name=lan
add address-pool=staff interface=vlan20 lease-time=12h name=staff
/ip address
add address=192.168.1.1/24 interface=bridge network=192.168.1.0
add address=192.168.20.1/24 interface=vlan20 network=192.168.20.0
/ip dhcp-server network
add address=192.168.1.0/24 dns-server=192.168.20.5 gateway=192.168.1.1
add address=192.168.20.0/24 dns-server=192.168.20.5 gateway=192.168.20.1
/ip dhcp-server lease
add address=192.168.20.12 client-id=1:2:0:0:0:5:1 comment="Принтер Kyocera" mac-address={PRINTER} server=staff
add block-access=yes comment="Уволен" mac-address={BARRED} server=staff
""" + "".join(f'add address=192.168.20.{n} comment="Стол {n}" mac-address={mac} server=staff\n' for mac, n in DESKS.items())


class Site:
    """Two nodes, and the VLAN `staff` behind their router."""

    def __init__(self, office):
        self.lab, self.router, self.relay = office.lab, f"{office.lab.prefix}router", None
        self.nodes = dict(enumerate(site(office), 1))
        self.lab.add_bridge("staff")
        self.lab.plug(self.router, "staff0", "staff")
        self.route("192.168.20.1/24")

    def route(self, address):
        """Gives the router and its relay their address in the VLAN."""
        if self.relay:
            self.relay.kill()
            self.relay.wait()
        self.lab.ip(self.router, "-4", "address", "flush", "dev", "staff0")
        self.lab.ip(self.router, "address", "add", address, "dev", "staff0")
        self.relay = self.lab.spawn(self.router, DHCRELAY, "-d", "-4", "--no-pid", "-id", "staff0", "-iu", "lan0",
                                    "192.168.1.2", "192.168.1.3")

    def plug_in(self, mac):
        host = Dhclient(self.lab, mac, "staff", host=f"h{self.lab.n_ports}")
        host.host_name = f"host-{mac[-5:].replace(':', '')}.example"
        host.start()
        return host

    def sql(self, text):
        return self.nodes[2].sh(f'leasehold sql "{text}"')


def assert_gets(host, pattern):
    """Returns the address."""
    assert wait_for(lambda: re.fullmatch(pattern, host.address() or ""), 4 * PATIENCE_S, 0.2), host.log_text()
    return host.address()


def set_up(owner, place, program, export=EXPORT):
    for machine in place.nodes.values():
        machine.write("/run/older-level", "7")
        start(machine, program)
    owner.follow_link(place.nodes[1])
    owner.create_cluster("192.168.1.128 to ")
    owner.upload("a.rsc", files={"a.rsc": export})
    owner.on("[id='choice-windows-1251']", lambda choice: choice.click())
    owner.sees("and 37 reservations")
    owner.add("server", place.nodes[2], 2, "192.168.1.3")
    owner.start_serving()
    owner.click("Open the dashboard")
    owner.sees("Sign out")


def find(owner, words):
    owner.actions.append(f"search for {words}")
    owner.keys("/", words)
    owner.sees("1 client")
    owner.keys(Keys.ENTER)


def replace_printer(owner, place):
    old = place.plug_in(PRINTER)
    assert_gets(old, "192.168.20.12")
    old.power_off()
    with owner.job("replacing a printer", 5):
        find(owner, "Принтер")
        owner.click("Change")
        owner.fill("MAC", Keys.CONTROL + "a" + Keys.NULL + NEW_PRINTER)
        owner.fill("The old device is gone, so free its address at once", Keys.SPACE)  # a relay hides that from the nodes
        owner.click("Change")
        owner.sees("The reservation is changed.", NEW_PRINTER, "Принтер Kyocera")
    new = place.plug_in(NEW_PRINTER)
    assert_gets(new, "192.168.20.12")
    return new


def unblock(owner, place, comment):
    host = place.plug_in(BARRED)
    owner.go("machines?show=none")
    owner.sees("1 client asked in the last hour", "Unblock")
    assert host.address() is None
    with owner.job("unblocking a client", 3):
        owner.turn_to("machines")
        owner.actions.append("Blocked")
        owner.on("a[href='#machines?show=blocked']", lambda tab: tab.click())
        owner.sees("1 to 1 of 1 client", comment)
        owner.looks_right("imported-block")
        owner.click("Unblock")
        owner.sees("is unblocked.", "No client matches.")
    address = assert_gets(host, r"192\.168\.20\.1\d\d")
    owner.go(f"machine/{BARRED}")
    owner.click("Make static")  # so the network has reservations of both kinds
    owner.sees(f"keeps {address} permanently.")
    return host


def edit_by_spreadsheet(owner, place):
    """Two desks swap their addresses, and 28 move up by 40."""
    macs = list(DESKS)
    wanted = {macs[0]: DESKS[macs[1]], macs[1]: DESKS[macs[0]], **{mac: DESKS[mac] + 40 for mac in macs[2:30]}}

    def edit(rows):
        for row in rows:
            if number := wanted.get(row["hw-address"]):
                row["address"] = f"192.168.20.{number}"

    desk = place.plug_in(macs[2])
    assert_gets(desk, f"192.168.20.{DESKS[macs[2]]}")
    with owner.job("editing 30 rows by CSV", 7):
        owner.turn_to("machines")
        owner.click("Export")
        owner.click("All reservations")
        path = pathlib.Path(owner.folder, "edited.csv")
        path.write_bytes(edited(owner.saved("reservations.csv"), edit))
        owner.click("Import reservations")
        owner.fill("CSV file", str(path))
        owner.click("Review")
        owner.sees("Change 30 reservations")
        owner.click("Import")
        owner.sees("30 reservations are changed.")
    desk.reboot()
    assert_gets(desk, f"192.168.20.{wanted[macs[2]]}")
    stored = dict(re.findall(r"(02:\S+) +192\.168\.20\.(\d+)", place.sql("select hw_address, address from reservations")))
    assert {mac: int(stored[mac]) for mac in DESKS} == DESKS | wanted
    return desk


def renumber(owner, place, hosts):
    with owner.job("renumbering a network", 5):
        owner.turn_to("settings")
        owner.click("staff")
        owner.fill("Subnet", Keys.CONTROL + "a" + Keys.NULL + "10.20.0.0/24")
        owner.sees("192.168.20.0/24 becomes 10.20.0.0/24")
        assert "error" not in owner.text_of(".draft-bar")
        owner.looks_right("renumber-offer")
        owner.click("Move them along")
        owner.sees("3 clients need an address in the new subnet", "10.20.0.100 to 10.20.0.199", "and 38 reservations",
                   "Give the router its address in 10.20.0.0/24")
        owner.looks_right("renumber-review")
        owner.click("Apply")
        owner.sees("is active.")
    assert "192.168.20." not in place.sql("select address from reservations") + place.nodes[2].sh("leasehold settings show")
    place.route("10.20.0.1/24")
    wanted = [host.address().replace("192.168.20.", "10.20.0.") for host in hosts]
    for host in hosts:
        host.reboot()
    for host, address in zip(hosts, wanted):
        assert_gets(host, address)
        assert wait_for(lambda h=host: "routers 10.20.0.1;" in h.memory() and "domain-name-servers 10.20.0.5;" in h.memory())
    with contextlib.closing(RawClient(place.lab, place.lab.add_client("lan", None))) as other:
        other.extra = [(55, bytes([6]))]
        assert other.obtain().options[6] == bytes([10, 20, 0, 5])


def do_the_jobs(owner, place, comment):
    hosts = [replace_printer(owner, place), unblock(owner, place, comment), edit_by_spreadsheet(owner, place)]
    renumber(owner, place, hosts)
    assert not [line for line in owner.complaints() if "status of 503" not in line]  # while a node starts


def test_after_a_set_up_from_routeros():
    with Office() as office:
        place = Site(office)
        with Owner(office) as owner:
            set_up(owner, place, LEASEHOLD)
            do_the_jobs(owner, place, "Уволен")


def test_after_an_upgrade_from_0_6_0():
    """That version did not import the comment of a block."""
    with Office() as office:
        place = Site(office)
        with Owner(office) as owner:
            set_up(owner, place, OLDER, EXPORT.replace(' comment="Уволен"', ""))
            assert status(place.nodes[1])["feature_level"] == 7
            for machine in place.nodes.values():
                assert_cluster(place.nodes)
                machine.sh("systemctl stop leasehold")
                start(machine)
            assert_cluster(place.nodes)
            owner.visit("192.168.1.2")
            owner.turn_to("cluster")
            owner.click("Finish the upgrade")
            owner.sees("Clients keep their addresses")
            owner.click("Finish the upgrade")
            assert wait_for(lambda: status(place.nodes[2])["feature_level"] == HIGHEST)
            owner.click("Close")
            do_the_jobs(owner, place, "Blocked")
