"""DNS follows a named prefix, on the node and in BIND, and a backup has its value."""
import json
import os
import shutil

import pytest
from conftest import LEASEHOLD, apply_settings, no_crash, offline_ca_lab
from dhcp6 import fqdn
from dns_servers import Bind, add_host, dig, empty_zone
from lab import LAN, PATIENCE_S, run, wait_for
from rawclient6 import Cable, Client6
from updated import pointer_of

ZONE = "home.arpa"
ANNA, NAS = f"anna.{ZONE}", f"nas.{ZONE}"
SERVER = f"{LAN}.53"


def settings(names):
    return f"""\
names: {{zone: {ZONE}, {names}}}
prefixes: [{{name: isp}}]
networks:
  - name: lan
    subnets: [{{subnet: {LAN}.0/24}}]
    ipv6:
      subnets: [{{subnet: isp, range: "::100"}}]
      reservations: [{{hw-address: "02:00:00:00:00:10", hostname: nas, address: "::10"}}]
"""


@pytest.fixture(name="lab", scope="module")
def make_lab():
    with offline_ca_lab(families="46", nodes=1) as lab:
        lab.start(settings("taken: number"))
        lab.host = add_host(lab, "bind", SERVER)
        with Cable(lab, lab.add_client("raw", "02:00:00:00:aa:aa")) as cable:
            lab.nodes[1].ctl("prefix", "set", "isp", "3fff:1::/64")
            lab.anna = Client6(cable, extra=[fqdn("anna")])
            assert lab.anna.obtain().addresses == ["3fff:1::100"]
            yield lab
        no_crash(lab)


def renews_to(lab, address):
    """A node whose disk is slow answers a renewal with what the client has."""
    assert wait_for(lambda: (reply := lab.anna.renew()) and reply.addresses == [address], interval=0.5)


def change(lab, start):
    lab.nodes[1].ctl("prefix", "set", "isp", f"{start}/64")
    renews_to(lab, f"{start}100")


def values(lab, server, *words):
    return [record.value for record in dig(lab.host, server, *words).records]


def has_names(lab, server, start):
    return all(values(lab, server, name, "AAAA") == [address] and values(lab, server, "-x", address) == [name]
               for name, address in ((ANNA, f"{start}100"), (NAS, f"{start}10")))


def test_the_names_and_the_reverse_zone_of_the_node_follow(lab):
    node = lab.nodes[1]
    change(lab, "3fff:2::")
    assert wait_for(lambda: has_names(lab, node.address, "3fff:2::"), PATIENCE_S, 0.2)
    assert wait_for(lambda: values(lab, node.address, "-x", "3fff:1::100") == [])
    assert wait_for(lambda: node.sql("select address like '3fff:2:%' from names where address like '3fff:%'") == [(1,)] * 2)
    assert pointer_of("3fff:2::")[2 * 16:] in node.ctl("names", "forward", "dnsmasq", "--nodes", node.address)
    checked = run("ip", "netns", "exec", node.namespace, LEASEHOLD, "names", "check", "--json", "--socket", node.socket)
    assert json.loads(checked) == {"names": 2, "differences": []}


def test_bind_loses_the_old_records_and_gets_the_new(lab):
    zones = {name: empty_zone(name) for name in (ZONE, "f.f.f.3.ip6.arpa")}
    config = "".join(f'zone "{name}" {{ type primary; file "{name}.zone"; allow-update {{ any; }}; }};\n' for name in zones)
    with Bind(lab, lab.host, SERVER, config, zones) as bind:
        apply_settings(lab, settings(f"server: {SERVER}, key: none"))
        for start in "3fff:3::", "3fff:4::":
            change(lab, start)
            assert wait_for(lambda: has_names(lab, SERVER, start), 3 * PATIENCE_S, 0.2)
        assert wait_for(lambda: bind.values("-x", "3fff:3::100") == bind.values("-x", "3fff:3::10") == [], PATIENCE_S, 0.2)


def test_a_backup_has_the_value(lab):
    node, saved = lab.nodes[1], os.path.join(lab.folder, "saved")
    apply_settings(lab, settings("taken: number"))
    change(lab, "3fff:5::")
    node.ctl("snapshot", "save", saved)
    node.stop()
    shutil.rmtree(os.path.join(node.folder, "data"))
    run(LEASEHOLD, "snapshot", "restore", saved, "--config", os.path.join(node.folder, "node.yaml"))
    node.start()
    assert wait_for(node.is_ready)
    assert wait_for(lambda: node.sql("select prefix from named_prefixes where state = 'current'") == [("3fff:5::/64",)])
    renews_to(lab, "3fff:5::100")
