"""`links: auto`: a node serves the networks in which it has addresses, and follows settings and interfaces while it runs.

Node 3 has a list of links, and goes by it alone.
"""
import concurrent.futures
import fcntl
import json
import os
import select
import struct
import subprocess
import types

import pytest
from api_socket import get
from conftest import LEASEHOLD, apply_settings, ask_for_text, no_crash, offline_ca_lab
from lab import Inside, wait_for
from rawclient import ACK, DISCOVER, OFFER, RawClient, Reply
from relayed import FAR, add_relays, dora

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000
LAN = """\
networks:
  - name: lan
    subnets: [{subnet: 192.168.77.0/24, pools: [{range: 192.168.77.100-192.168.77.200}]}]
  - name: far
    subnets: [{subnet: 10.9.0.0/24, pools: [{range: 10.9.0.100-10.9.0.200}]}]
"""
GUESTS = """\
  - name: guests
    service-address: 172.20.0.9
    delay-threshold: [{node: 1, value: 10s}, {node: 2, value: none}]
    subnets: [{subnet: 172.20.0.0/24, pools: [{range: 172.20.0.100-172.20.0.200}]}]
"""


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab() as made:
        made.nodes[1].links = made.nodes[2].links = " auto\n"
        made.start(LAN)
        made.add_bridge("guests")
        made.guest = made.add_client("guest", "02:00:00:00:bb:01", "guests")
        yield made
        no_crash(made)


def has_links(node, **wanted):
    return wait_for(lambda: {n["network"]: n["interface"] for n in get(node, "/v1/status")["networks"] if n["open"]} == wanted
                    and not any(a["id"] == "network-unknown" for a in get(node, "/v1/status")["alerts"]))


def has_service_address(lab, node):
    return "172.20.0.9/32" in lab.ip(node.namespace, "address")


def lease_of_a_guest(lab):
    client = RawClient(lab, lab.guest)
    ack = client.obtain()
    client.close()
    assert ack and ack.type == ACK and ack.yiaddr.startswith("172.20.0.")
    return ack


def test_a_new_network_is_served_whichever_comes_first_its_settings_or_an_interface(lab):
    first, second, third = lab.nodes.values()
    for node in (first, third):
        lab.plug(node.namespace, "guests0", "guests", f"172.20.0.{node.number}/24")
    assert get(first, "/v1/interfaces") == {"node": 1, "auto": True, "interfaces": [
        {"interface": name, "up": True, "serves": [network] if network else [],
         "addresses": [{"address": f"{part}.1", "subnet": f"{part}.0/24", "leased": False, "network": network}]}
        for name, part, network in (("lan0", "192.168.77", "lan"), ("peer0", "10.77.0", None), ("guests0", "172.20.0", None))]}
    assert not get(third, "/v1/interfaces")["auto"]
    assert "guests0" not in lab.run_in(first.namespace, "ss", "-lun")

    apply_settings(lab, LAN + GUESTS)
    assert has_links(first, lan="lan0", guests="guests0")
    assert lease_of_a_guest(lab).server_id == "172.20.0.9"
    assert wait_for(lambda: has_service_address(lab, first))

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        first_seen = pool.submit(wait_for, lambda: [n for n in second.status()["networks"] if n["network"] == "guests"],
                                 interval=0.005)
        lab.plug(second.namespace, "guests0", "guests", "172.20.0.2/24")
        assert not first_seen.result()[0]["missing"]
    assert has_links(second, lan="lan0", guests="guests0")
    assert wait_for(lambda: has_service_address(lab, second) and not has_service_address(lab, first))  # by the thresholds
    assert has_links(third, lan="lan0")


def test_a_relay_is_answered_by_the_link_that_it_reaches(lab):
    client = RawClient(lab, add_relays(lab, "relay"))
    assert dora(lab, client, (FAR,))[1].yiaddr.startswith("10.9.0.")
    client.close()


def test_a_second_interface_takes_over_and_the_loss_of_the_last_is_told(lab):
    first, second, _ = lab.nodes.values()
    lab.ip(first.namespace, "link", "delete", "guests0")
    assert wait_for(lambda: "there is no interface guests0; bring it back" in first.ctl("status"))

    lab.plug(second.namespace, "guests1", "guests", "172.20.0.22/24")
    lab.ip(second.namespace, "link", "set", "guests0", "down")
    assert has_links(second, lan="lan0", guests="guests1")
    assert wait_for(lambda: "172.20.0.9/32" in lab.ip(second.namespace, "address", "show", "guests1"))
    assert "172.20.0.9" not in lab.ip(second.namespace, "address", "show", "guests0")
    lease_of_a_guest(lab)

    lab.plug(first.namespace, "vlan20", "guests", "172.20.0.1/24")
    assert has_links(first, lan="lan0", guests="vlan20")


def test_a_network_may_be_renamed_and_the_dry_run_knows_it(lab):
    first, second, _ = lab.nodes.values()
    renamed = LAN + GUESTS.replace("guests", "visitors")
    forecast, harmless = (json.loads(ask_for_text(first, "PUT", "/v1/settings?dry-run=yes", text.encode())[2])
                          for text in (renamed, LAN + GUESTS + "# again\n"))
    assert forecast == harmless
    path = os.path.join(lab.folder, "renamed.yaml")
    with open(path, "w") as f:
        f.write(renamed)
    done = subprocess.run([LEASEHOLD, "settings", "apply", path, "--socket", first.socket], capture_output=True, text=True)
    assert done.returncode == 0 and all("get no gateway" in line for line in done.stderr.splitlines()), done.stderr
    assert has_links(first, lan="lan0", visitors="vlan20") and has_links(second, lan="lan0", visitors="guests1")
    lease_of_a_guest(lab)


def test_a_network_that_leaves_the_settings_takes_its_socket_and_service_address_along(lab):
    first, second, _ = lab.nodes.values()
    assert wait_for(lambda: has_service_address(lab, second))
    apply_settings(lab, LAN)
    assert has_links(first, lan="lan0") and has_links(second, lan="lan0")
    assert wait_for(lambda: "guests1" not in lab.run_in(second.namespace, "ss", "-lun") and not has_service_address(lab, second))
    assert wait_for(lambda: all(m["links"] == ["lan"] for m in get(first, "/v1/status")["members"]))


def test_loopback_makes_no_link_and_a_second_network_on_an_interface_is_told(lab):
    first, second, _ = lab.nodes.values()
    lab.ip(first.namespace, "address", "add", "10.7.0.1/24", "dev", "lo")
    lab.ip(second.namespace, "address", "add", "10.6.0.2/24", "dev", "lan0")
    apply_settings(lab, LAN + "".join(
        f"  - {{name: n{i}, subnets: [{{subnet: 10.{i}.0.0/24, pools: [{{range: 10.{i}.0.9-10.{i}.0.99}}]}}]}}\n"
        for i in (6, 7)))

    def advice():
        return {p["network"]: p["next"] for p in get(first, "/v1/status")["network_problems"] if p["kind"] == "no-link"}
    assert wait_for(lambda: "node 2 has 10.6.0.2 on lan0, which `links: auto` cannot use" in advice().get("n6", "")
                    and "node 1 has 10.7.0.1 on lo" in advice().get("n7", "")), advice()
    assert has_links(first, lan="lan0") and has_links(second, lan="lan0")


def test_a_relay_behind_a_tunnel_is_answered_once_the_settings_have_its_subnet(lab):
    node, client = lab.nodes[1], RawClient(lab, lab.guest)
    client.close()
    with Inside(node.namespace):
        tunnel = open("/dev/net/tun", "r+b", buffering=0)
    client.socket = types.SimpleNamespace(send=lambda frame: tunnel.write(frame[14:]))

    def is_offered():
        client.send(DISCOVER, giaddr="10.9.0.1", source="10.9.0.1", to="10.5.0.1", ports=(67, 67))
        packet = select.select([tunnel], [], [], 1)[0] and tunnel.read(2048)
        return packet and packet[0] == 0x45 and packet[9] == 17 and Reply(packet[28:], None, None, None).type == OFFER
    with tunnel:
        fcntl.ioctl(tunnel, TUNSETIFF, struct.pack("16sH", b"tun0", IFF_TUN | IFF_NO_PI))
        for words in ("address add 10.5.0.1/32 dev tun0", "link set tun0 up", "route add 10.9.0.0/24 dev tun0"):
            lab.ip(node.namespace, *words.split())
        apply_settings(lab, LAN + "  - {name: vpn, subnets: [{subnet: 10.5.0.0/24}]}\n")
        assert has_links(node, lan="lan0", vpn="tun0") and wait_for(is_offered)
        apply_settings(lab, LAN)
        assert has_links(node, lan="lan0")
