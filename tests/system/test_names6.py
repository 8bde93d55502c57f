"""A machine has one name in both families: in the answers of a node, and in BIND."""
import json
import re
import subprocess

import pytest
from conftest import LEASEHOLD, apply_settings, no_crash, usual_lab
from dhcp6 import FQDN, fqdn, ia_na, ia_pd
from dns_servers import Bind, add_host, dig, empty_zone
from lab import LAN, LAN6, PATIENCE_S, wait_for
from names import NamedClient
from rawclient import ACK, RawClient
from rawclient6 import Cable, Client6
from updated import dhcid_of, pointer_of

ZONE = "office.example"
MAC = bytes.fromhex("02000000cc01")
SERVER = f"{LAN}.53"
REVERSE6 = pointer_of(f"{LAN6}::")[2 * 16:]


def settings(names):
    return f"""\
names: {{zone: {ZONE}, {names}}}
networks:
  - name: lan
    subnets:
      - subnet: {LAN}.0/24
        conflict-detection: no
        pools: [{{range: {LAN}.100-{LAN}.200}}]
        reservations: [{{hw-address: "02:00:00:00:00:10", hostname: nas, address: {LAN}.10, address6: "::10"}}]
    ipv6:
      subnets: [{{subnet: "{LAN6}::/64"}}]
      delegation: [{{prefix: "2001:db8:8000::/48", length: 56}}]
"""


@pytest.fixture(name="lab", scope="module")
def make_lab():
    with usual_lab(families="46", nodes=1) as lab:
        lab.start(settings("taken: number"))
        lab.host = add_host(lab, "bind", SERVER)
        lab.ip(lab.host, "address", "add", f"{LAN6}::53/64", "dev", "lan0")
        lab.raw = lab.add_client("raw", "02:00:00:00:aa:aa")
        with Cable(lab, lab.raw) as lab.cable:
            yield lab
        no_crash(lab)


def machine(lab, name):
    """Gets a lease in both families with one card. Returns its client of IPv6, its REPLY, and its IPv4 address."""
    six = Client6(lab.cable, extra=[fqdn(name)])
    reply = six.obtain(ia_na(1), ia_pd(1))
    four = RawClient(lab, lab.raw, mac=six.mac)
    four.extra = [(12, name.encode())]
    ack = four.obtain()
    four.close()
    assert ack.type == ACK
    return six, reply, ack.yiaddr


def values(lab, server, *words):
    return [record.value for record in dig(lab.host, server, *words).records]


def differences(lab):
    node = lab.nodes[1]
    done = subprocess.run(["ip", "netns", "exec", node.namespace, LEASEHOLD, "names", "check", "--json", "--socket", node.socket],
                          capture_output=True, text=True)
    return json.loads(done.stdout)["differences"]


def test_rule_198_the_node_answers_for_both_families_under_one_name(lab):
    node = lab.nodes[1]
    six, reply, address = machine(lab, "anna")
    assert (FQDN, reply.get(FQDN)) == fqdn(f"anna.{ZONE}.")
    assert wait_for(lambda: values(lab, node.address6, f"anna.{ZONE}", "AAAA") == reply.addresses)
    assert values(lab, node.address, f"anna.{ZONE}", "A") == [address]
    assert values(lab, node.address, "-x", reply.addresses[0]) == [f"anna.{ZONE}"]
    assert values(lab, node.address, f"nas.{ZONE}", "AAAA") == [f"{LAN6}::10"]
    assert (FQDN, machine(lab, "anna")[1].get(FQDN)) == fqdn(f"anna-2.{ZONE}.")
    assert REVERSE6 in node.ctl("names", "forward", "dnsmasq", "--nodes", node.address)
    assert wait_for(lambda: f"{reply.addresses[0]} anna.{ZONE}" in node.ctl("names", "hosts"))
    assert differences(lab) == []
    assert six.release() is not None
    assert values(lab, node.address, f"anna.{ZONE}", "AAAA") == []
    assert values(lab, node.address, f"anna.{ZONE}", "A") == [address]


def test_rule_201_a_name_leaves_an_ipv6_address_that_answers_no_solicitation(lab):
    def named(host):
        return values(lab, lab.nodes[1].address, f"{host}.{ZONE}", "AAAA")

    def client(host):
        made = Client6(lab.cable, extra=[fqdn(host)])
        return made, made.obtain().addresses
    apply_settings(lab, settings("taken: follow"))
    present, at = client("cora")
    lab.cable.macs[at[0]] = present.mac
    client("cora")
    client("dora")
    _, successor = client("dora")
    assert wait_for(lambda: named("dora") == successor)
    assert named("cora") == at


def test_rule_199_bind_gets_both_families_under_one_dhcid(lab):
    zones = {name: empty_zone(name) for name in (ZONE, REVERSE6, pointer_of(f"{LAN}.0")[2:])}
    config = "".join(f'zone "{name}" {{ type primary; file "{name}.zone"; allow-update {{ any; }}; }};\n' for name in zones)
    with Bind(lab, lab.host, SERVER, config, zones) as bind:
        apply_settings(lab, settings(f"server: {SERVER}, key: none"))
        six, reply, address = machine(lab, "berta")
        name = f"berta.{ZONE}"
        assert wait_for(lambda: (bind.values(name, "A"), bind.values(name, "AAAA"), bind.values("-x", reply.addresses[0]))
                        == ([address], reply.addresses, [name]), 3 * PATIENCE_S, 0.2)
        assert len(bind.values(name, "DHCID")) == 1
        assert wait_for(lambda: differences(lab) == [], PATIENCE_S, 0.2)
        assert six.release() is not None
        assert wait_for(lambda: bind.values(name, "AAAA") == bind.values("-x", reply.addresses[0]) == [], PATIENCE_S, 0.2)
        assert bind.values(name, "A") == [address] and len(bind.values(name, "DHCID")) == 1


def test_an_operators_address_stays_beside_the_clients_and_names_without_a_known_server_are_told(lab):
    """The AAAA record is in the subnet, as one of SLAAC is. Then the settings with the server are forgotten."""
    node, name, own = lab.nodes[1], f"nas.{ZONE}", f"{LAN6}::10"
    manual = f"carla AAAA {LAN6}::ff:fe00:1\ncarla DHCID {dhcid_of(MAC, f'carla.{ZONE}')}\n"
    zones = {ZONE: empty_zone(ZONE, f"nas A {LAN}.10\nnas AAAA {own}\n{manual}")}
    config = f'zone "{ZONE}" {{ type primary; file "{ZONE}.zone"; allow-update {{ any; }}; }};\n'
    with Bind(lab, lab.host, SERVER, config, zones) as bind:
        apply_settings(lab, settings(f"server: {SERVER}, key: none, reverse: no"))
        four = NamedClient(lab, lab.raw, "carla", mac=MAC)
        four.get()
        four.close()
        reply = Client6(lab.cable, mac=MAC, extra=[fqdn("carla")]).obtain(ia_na(1))
        both = sorted([*reply.addresses, f"{LAN6}::ff:fe00:1"])
        assert wait_for(lambda: bind.values(f"carla.{ZONE}", "AAAA") == both, 3 * PATIENCE_S, 0.2)
        assert [bind.values(name, kind) for kind in ("A", "AAAA", "DHCID")] == [[f"{LAN}.10"], [own], []], "it has no mark"
    for ttl in range(60, 93):
        apply_settings(lab, settings(f"ttl: {ttl}s"))
    node.stop()
    node.start()
    assert wait_for(lambda: re.search(f"event=dns-names-left .*zone={ZONE} names=[1-9]", node.log_text()))
