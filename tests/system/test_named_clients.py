"""After a set-up from two RouterOS exports, the pages call clients by their comments, and count the static ones."""
import contextlib
import json
import pathlib
import re
import time

from first_start import VRRP_EXPORT
from joining import START
from lab import wait_for
from office import Office
from person import Owner
from rawclient import DISCOVER, RawClient
from reservation_page import edited
from witness_site import site

GATE, FIRED = "44:19:b6:00:40:13", "02:00:00:00:05:03"
PHONES = [f"80:5e:c0:00:30:{n}" for n in range(11, 23)]
MORE = f"""\
add address=192.168.40.13 address-lists=cameras comment="Камера: ворота" mac-address={GATE} server=cameras
add address=192.168.1.30 dhcp-option=gateway mac-address=02:00:00:00:00:30 server=lan
add block-access=yes comment="Уволен" mac-address={FIRED} server=lan
""" + "".join(f'add address=192.168.30.{mac[-2:]} comment="Телефон {mac[-2:]}" mac-address={mac} server=phones\n'
              for mac in PHONES) + """\
/ip dhcp-server
add {delay}interface=vlan30 lease-time=1d name=phones
add {delay}interface="Камеры \\$1" lease-time=1d name=cameras
/ip address
add address=192.168.30.{own}/24 interface=vlan30
add address=192.168.40.{own}/24 interface="Камеры \\$1"
/ip dhcp-server network
add address=192.168.30.0/24 dns-server=192.168.1.1 gateway=192.168.30.1
add address=192.168.40.0/24 dns-none=yes gateway=192.168.40.1
/ip dhcp-server option
add code=3 name=gateway value="'192.168.1.254'"
/system identity
set name={name}
"""


def export(name, own, delay):
    values = {"own": own, "delay": delay, "name": name, "office": "100-192.168.1.199", "guests": "100-192.168.20.199"}
    lease = '10 comment="Принтер в бухгалтерии, второй этаж" mac-address=02:00:00:00:00:01'
    return (VRRP_EXPORT + "/ip dhcp-server lease\n" + MORE).format(lease=lease, **values)


def bound(mac):
    address = f"192.168.30.{mac[-2:]}"
    return {"address": address, "active-address": address, "mac-address": mac, "active-mac-address": mac, "server": "phones",
            "host-name": "SIP-T31P", "status": "bound", "dynamic": "false", "expires-after": "20h"}


FILES = {"a.rsc": export("gw-a", 251, ""), "b.rsc": export("gw-b", 252, "delay-threshold=5s "),
         "a.json": json.dumps([bound(mac) for mac in PHONES]), "b.json": json.dumps([bound(PHONES[0])])}


def set_up(owner, first, second):
    owner.follow_link(first)
    owner.create_cluster()
    owner.upload("a.rsc", "b.rsc", files=FILES)
    owner.on("[id='choice-windows-1251']", lambda choice: choice.click())
    owner.sees("The router of b.rsc is a backup")
    assert len(owner.driver.find_elements("css selector", ".gets.lacking")) == 1  # the guests, who have no DNS server
    owner.field("Another node takes its place, and waits").click()  # these hosts lack the names of their routers
    owner.settle()
    owner.answer("dns-192.168.20.0/24", "9.9.9.9")
    owner.on(".pair:has(h3) button", lambda use_all: use_all.click())
    owner.misses("To decide")
    owner.add("server", second, 2, "192.168.1.3")
    owner.upload("a.json", "b.json", files=FILES, button="Upload the latest leases")
    for name, own in ("gw-a", 251), ("gw-b", 252):
        assert re.sub(r"=\w{20}\.", "=HASH.", owner.text_of(f".router[aria-label={name}] pre")).splitlines() == [
            f'/ip dhcp-server disable [find name="{server}"]' for server in ("lan", "guest", "phones", "cameras")] + [
            f"/ip dhcp-relay add name={network} interface={interface} local-address=192.168.{vlan}.{own} disabled=no"
            " dhcp-server=192.168.1.2,192.168.1.3" for network, interface, vlan in (
                ("guest", "vlan20", 20), ("phones", "vlan30", 30), ("cameras", r'"\CA\E0\EC\E5\F0\FB \$1"', 40))] + [
            "/ip dns forwarders add name=leasehold dns-servers=192.168.1.2,192.168.1.3",
            "/ip dns static add type=FWD name=lists.internal match-subdomain=yes forward-to=leasehold",
            "/ip firewall address-list add list=cameras address=HASH.lists.internal comment=Leasehold",
            "/ipv6 firewall address-list add list=cameras address=HASH.lists.internal comment=Leasehold"] + [
            f"/ip firewall filter add chain=forward action=accept protocol=icmp icmp-options=0:0 dst-address=192.168.1.{node}"
            """ comment="Leasehold's pings" place-before=[:pick [find where chain=forward dynamic=no] 0]""" for node in (2, 3)]
    owner.looks_right("setup-relays")
    assert owner.driver.execute_script(  # no DHCP is answered at a cluster address outside the subnets
        "return import('/dashboard/setup_routers.js').then((m) => m.serverAddresses(arguments[0]))",
        [{"subnet": "192.168.1.3/32"}, {"subnet": "fd00::/64"}]) == ["ADDRESS_OF_NODE_1", "192.168.1.3"]
    owner.start_serving()
    owner.sees("Your cluster serves")
    assert "Not all" not in owner.text()
    owner.click("Open the dashboard")
    owner.sees("Sign out")
    settings = first.sh("leasehold settings show")
    assert "{node: others, value: 5s}" in settings and "domain-name-servers: {send: no}" in settings.partition("name: cameras")[2]


def see_the_phones(owner):
    owner.go("networks")
    assert "12 in use" in owner.text_of("a[href='#networks/phones']") and "0 in use" in owner.text_of("a[href='#networks/guest']")
    owner.go("networks/lan")
    assert "\nFree\n100\n" in owner.text() and "spare" not in owner.text().lower()
    owner.go("machines?search=phones")
    rows = owner.text_of("tbody")
    assert re.findall(r"^Телефон (\d+)", rows, re.M) == [mac[-2:] for mac in PHONES]
    assert "never" not in rows and "SIP-T31P" in rows
    owner.go("settings/phones")
    owner.misses("Телефон", "network.yaml")
    owner.resize(1400, 600)
    owner.type("Subnet", "10.30.0.0/24")
    owner.click("Move them along")
    owner.sees("Телефон 11 192.168.30.11")
    assert owner.on("dialog .row.end", lambda row: owner.driver.execute_script(
        "return arguments[0].getBoundingClientRect().bottom <= innerHeight", row))
    owner.click("Cancel")
    owner.click("Discard")


def import_new_comments(owner):
    def edit(rows):
        assert [row["options"] for row in rows if row["options"]] == ['{"routers":["192.168.1.254"]}']
        for row in rows:
            row["comment"] = row["comment"].replace("Телефон", "Аппарат")
    owner.go("machines")
    owner.click("Export")
    owner.click("Script for RouterOS")
    owner.on("[id='choice-windows-1251']", lambda choice: choice.click())
    owner.click("Download")
    script = owner.saved("static.rsc")
    assert "".join(f"\\{byte:02X}" for byte in "Телефон".encode("cp1251")) in script
    assert script.count(" server=phones }") == 12 and "name=leasehold-1 value=0xc0a801fe" in script
    owner.click("Export")
    owner.click("All reservations")
    path = pathlib.Path(owner.folder, "edited.csv")
    path.write_bytes(edited(owner.saved("reservations.csv"), edit))
    owner.click("Import reservations")
    owner.fill("CSV file", str(path))
    owner.click("Review")
    owner.click("Import")
    owner.sees("12 reservations are changed.")


def read_the_history(owner):
    imported = "user admin applied version 2 of the settings, and changed 12 reservations."
    owner.go(f"machine/{PHONES[0]}")
    owner.sees("Has a lease", "Its reservation of 192.168.30.11 was changed by user admin.")
    owner.misses("was reserved for it")
    owner.click("Remove")
    owner.sees("Its reservation of 192.168.30.11 was removed by user admin.")
    owner.go(f"machine/{GATE}")
    owner.sees("Nothing is on record.")
    owner.click("Block")
    owner.field("Why?").send_keys("\n")
    owner.sees("Камера: ворота is blocked.")
    owner.go("activity")
    owner.sees("user admin blocked Камера: ворота.", imported)
    owner.misses(GATE, PHONES[0], "Аппарат 12")
    owner.looks_right("activity-import")
    owner.sees("removed the reservation of 192.168.30.11 for Аппарат 11.")
    owner.click(imported)
    owner.sees("for Аппарат 12: comment from")


def serve_a_new_camera(owner, first, cable, lab):
    """Its network has no pool. Two routers pass on each of its two requests."""
    to_mac = bytes.fromhex(lab.mac(first.namespace, "eth0").replace(":", ""))
    with contextlib.closing(RawClient(lab, cable, mac=bytes([2, 0, 0, 0, 0x40, 0x77]))) as camera:
        for _ in range(2):
            for own in 251, 252:
                camera.send(DISCOVER, giaddr=f"192.168.40.{own}", source=f"192.168.1.{own}", ports=(67, 67),
                            to="192.168.1.2", to_mac=to_mac)
            time.sleep(1)
    owner.go("home")
    owner.go("machines?show=none")
    owner.sees("cameras serves only static clients", "asked 2 times")
    owner.looks_right("static-only")
    owner.click("Reserve an address")
    owner.click("Reserve")
    owner.misses("cameras serves only static clients")
    assert not owner.named("Reserve an address")


def test_the_pages_speak_of_his_devices():
    with Office() as office:
        first, second = site(office)
        for host in first, second:
            host.sh(START)
        with Owner(office) as owner:
            set_up(owner, first, second)
            see_the_phones(owner)
            import_new_comments(owner)
            read_the_history(owner)
            cable = office.lab.add_client("fired", None)
            with contextlib.closing(RawClient(office.lab, cable, mac=bytes.fromhex(FIRED.replace(":", "")))) as fired:
                assert wait_for(lambda: fired.send(DISCOVER) or first.status()["n_waiting"] == 1, interval=0.2)
            owner.go("machines?show=none")
            owner.sees("Уволен", "Unblock")
            assert owner.text_of("#nav a[href='#machines']") == "Clients"
            serve_a_new_camera(owner, first, cable, office.lab)
