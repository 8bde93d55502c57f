"""A lease goes to another identity only when its holder is gone. The kernel of a host answers the probes."""
import pytest
from conftest import serving
from dhcp6 import INTERFACE_ID, duid_llt, ia_pd
from lab import wait_for
from rawclient import RawClient, new_mac
from rawclient6 import ICMP, link_local_of
from rules6 import plugged_in

SETTINGS = """\
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.100-192.168.77.200}]
        conflict-detection: no
        reservations:
          - {hw-address: "02:00:00:00:01:01", address: 192.168.77.10, address6: "::10"}
          - {hw-address: "02:00:00:00:01:02", address: 192.168.77.11, address6: "::11"}
          - {hw-address: "02:00:00:00:01:04", address: 192.168.77.14, address6: "::14"}
    ipv6:
      subnets: [{subnet: "2001:db8:77::/64"}]
      reservations: [{hw-address: "02:00:00:00:01:03", prefixes: ["2001:db8:7003::/48"]}]
  - name: access
    ipv6:
      links: ["2001:db8:ffff::/48"]
      delegation: [{prefix: "2001:db8:8000::/36", length: 56}]
      reservations:
        - {interface-id: port1, prefixes: ["2001:db8:9001::/48"]}
        - {interface-id: port2, prefixes: ["2001:db8:9002::/48"]}
"""
REPEATER, NAS, ROUTER, FAULTY = (bytes([2, 0, 0, 0, 1, n]) for n in (1, 2, 3, 4))
lab = serving(SETTINGS, families="46", nodes=1)
site = plugged_in()


@pytest.fixture(scope="module")
def host(lab):
    """Gives a host on the LAN an address, or takes it away."""
    namespace = lab.add_client("host", "02:00:00:00:01:99")

    def change(verb, address):
        lab.ip(namespace, "address", verb, address, "dev", "eth0", *(["nodad"] if ":" in address and verb == "add" else []))
    change("add", "2001:db8:77::99/64")
    return change


def test_rule_125_clients_behind_a_repeater_get_an_address_each(site, host):
    def behind(own_mac):
        client = site.client(mac=REPEATER, duid=duid_llt(own_mac))
        client.link_local = link_local_of(own_mac)
        return client.obtain().addresses
    assert behind(new_mac()) not in (["2001:db8:77::10"], [])
    assert behind(NAS) == ["2001:db8:77::11"]

    assert site.bound(mac=REPEATER).last.addresses == ["2001:db8:77::10"]
    host("add", "2001:db8:77::10/64")
    container = site.bound(mac=REPEATER)
    assert container.last.addresses != ["2001:db8:77::10"]
    assert wait_for(lambda: "handover-refused" in site.running()[0].ctl("events"))
    host("del", "2001:db8:77::10/64")
    assert wait_for(lambda: container.renew().addresses == ["2001:db8:77::10"], interval=0.3)


def test_rule_125_a_router_on_the_link_keeps_its_prefix_while_its_link_local_address_answers(site):
    first = site.bound(ia_pd(1), mac=ROUTER)
    second = site.client(mac=ROUTER)
    second.link_local = "fe80::2222"
    assert second.obtain(ia_pd(1)).prefixes == []
    del site.macs[first.link_local]
    assert wait_for(lambda: second.obtain(ia_pd(1)).prefixes == ["2001:db8:7003::/48"], interval=0.3)


def test_rule_125_behind_a_relay_a_router_keeps_its_prefix_while_it_answers_a_ping(lab, site, host):
    line = {"link": "2001:db8:ffff::1", "relay_options": [(INTERFACE_ID, b"port1")]}
    for prefix in ("2001:db8:ffff::/64", "2001:db8:9001::/48"):
        lab.ip(lab.nodes[1].namespace, "route", "add", prefix, "via", "2001:db8:77::99")
    host("add", "2001:db8:ffff::1/128")
    assert site.bound(ia_pd(1), **line).last.prefixes == ["2001:db8:9001::/48"]
    host("add", "2001:db8:9001::/128")
    assert site.bound(ia_pd(1), **line).last.prefixes != ["2001:db8:9001::/48"]
    host("del", "2001:db8:9001::/128")
    assert wait_for(lambda: site.client(**line).solicit(ia_pd(1)).prefixes == ["2001:db8:9001::/48"], interval=0.3)


def test_rule_125_without_a_route_a_new_router_gets_the_prefix_of_its_line_when_it_renews(site):
    line = {"link": "2001:db8:ffff:2::1", "relay_options": [(INTERFACE_ID, b"port2")]}
    old, new = site.bound(ia_pd(1), **line), site.bound(ia_pd(1), **line)
    assert old.last.prefixes == ["2001:db8:9002::/48"] != new.last.prefixes
    assert wait_for(lambda: new.renew().prefixes == ["2001:db8:9002::/48"], interval=0.3)
    assert old.renew().prefixes == []


def test_rule_62_a_client_behind_a_repeater_that_rewrites_chaddr_gets_another_address(lab, site, host):
    def obtain(client_id):
        return RawClient(lab, site.namespace, REPEATER, client_id=client_id).obtain().yiaddr
    assert obtain(b"\1" + REPEATER) == "192.168.77.10"
    host("add", "192.168.77.10/24")
    assert obtain(b"\1" + NAS) != "192.168.77.10"


def test_invalid_packets_of_the_link_are_counted(lab, site):
    def invalid():
        return lab.nodes[1].status()["counters"]["packets_invalid"]
    for _ in range(2):  # the second causes a probe, from which on the node reads Neighbor Advertisements
        site.bound(mac=FAULTY)
    assert invalid() == 0
    cut_arp = "0806 0001 0800 0604 0002 0200"
    cut_reply = "0800 4500001d 00000000 40116ce6 c0a84d42 ffffffff 0043 0044 0100 0000 02"
    for frame in (cut_arp, cut_reply):
        site.socket.send(b"\xff" * 6 + FAULTY + bytes.fromhex(frame))
    for kind in (129, 134, 136):  # an echo reply, which does not count, and both advertisements
        site.send(FAULTY, link_local_of(FAULTY), "ff02::1", ICMP, bytes([kind]) + bytes(7))
    assert wait_for(lambda: invalid() == 4)
