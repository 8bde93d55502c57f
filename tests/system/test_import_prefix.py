"""A range of dnsmasq with a constructor is imported and served. Exports and Kea's API have the present value of its prefix."""
import json
import os

import https
import pytest
from conftest import LEASEHOLD, no_crash, offline_ca_lab
from dhcp6 import is_in
from kea_api import ask, ids
from lab import LAN, run, wait_for
from rawclient6 import Cable, Client6

NAS = "02:00:00:00:00:10"
DNSMASQ = f"""\
interface=lan
listen-address={LAN}.1
dhcp-range=set:lan,{LAN}.100,{LAN}.199,255.255.255.0
dhcp-range=::100,::1ff,constructor:lan
dhcp-host={NAS},[::10]
"""


@pytest.fixture(scope="module")
def node():
    with offline_ca_lab(1, families="46") as lab:
        path = os.path.join(lab.folder, "dnsmasq.conf")
        with open(path, "w") as f:
            f.write(DNSMASQ)
        https.offer(lab.nodes[1])
        lab.start(run(LEASEHOLD, "import", "dnsmasq", path, "--map", "lan=lan", check=False))
        yield lab.nodes[1]
        no_crash(lab)


def set_prefix(node, value):
    node.ctl("prefix", "set", "lan", value, "--valid", "2h")
    assert wait_for(lambda: value in ids(node, 6))


def test_nothing_of_a_prefix_without_a_value_is_exported(node):
    for server in "kea", "dhcpd", "dnsmasq", "rsc":
        assert "::100" not in json.loads(node.ctl("settings", "export", server, "--ipv6", "--json"))["configuration"]


def test_clients_and_exports_have_the_value(node):
    set_prefix(node, "2001:db8:a::/64")
    with Cable(node.lab, node.lab.add_client("raw", "02:00:00:00:aa:aa")) as cable:
        [address] = Client6(cable).obtain().addresses
        assert is_in(address, "2001:db8:a::100/120")
        assert Client6(cable, mac=bytes.fromhex(NAS.replace(":", ""))).obtain().addresses == ["2001:db8:a::10"]
    for server in "kea", "dhcpd", "dnsmasq", "rsc":
        exported = json.loads(node.ctl("settings", "export", server, "--ipv6", "--json"))
        assert "2001:db8:a::100" in exported["configuration"] and "the prefix lan changes" in str(exported["notes"])
    assert "2001:db8:a::10" in node.ctl("reservation", "export", "--format", "csv")
    rows = node.ctl("lease", "export", "--format", "kea", "--ipv6").splitlines()[1:]
    assert {int(row.split(",")[4]) for row in rows} == set(ids(node, 6).values())


def test_a_subnet_id_and_a_reservation_of_kea_outlast_a_change(node):
    set_prefix(node, "2001:db8:a::/64")
    [subnet] = ids(node, 6).values()
    host = {"subnet-id": subnet, "duid": "00:04:ff:01", "ip-addresses": ["2001:db8:a::20"]}
    ask(node, "reservation-add", {"reservation": host}, family=6)
    set_prefix(node, "2001:db8:b::/64")
    assert ask(node, "reservation-get", {"subnet-id": subnet, "ip-address": "2001:db8:b::20"}, family=6)["duid"] == host["duid"]
