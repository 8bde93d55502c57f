"""The README's screenshot: the dashboard of a healthy three-node cluster with clients in four networks.

The picture is saved to the file that LEASEHOLD_SCREENSHOT names, if any (docs/internals/TESTING.md).
"""
import os
import struct

from browser import Browser
from conftest import no_crash, offline_ca_lab
from https import offer
from rawclient import ACK, RawClient

WIDTH, HEIGHT = 1200, 490
BYTES_MAX = 120_000  # every refresh stays in the repository's history
SETTINGS = """\
networks:
  - name: office
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.50-192.168.77.229}]
        conflict-detection: no
        options: {routers: [192.168.77.254]}
        reservations: [{hw-address: "02:00:00:00:00:99", address: 192.168.77.10, hostname: printer}]
  - name: phones
    subnets: [{subnet: 10.20.0.0/24, pools: [{range: 10.20.0.100-10.20.0.199}], conflict-detection: no}]
  - name: guests
    subnets: [{subnet: 10.30.0.0/24, pools: [{range: 10.30.0.20-10.30.0.249}], conflict-detection: no}]
  - name: iot
    subnets: [{subnet: 10.40.0.0/24, pools: [{range: 10.40.0.32-10.40.0.63}], conflict-detection: no}]
"""
VLANS = (20, 30, 40)
# By bridge: the host name of its clients, and their number
CLIENTS = {"vlan40": ("sensor", 12), "vlan30": ("guest", 23), "vlan20": ("phone", 38), "lan": ("laptop", 96)}


def connect_clients(lab):
    for index, (bridge, (name, count)) in enumerate(CLIENTS.items()):
        namespace = lab.add_client(name, f"02:00:00:00:ee:{index:02x}", bridge)
        for number in range(1, count + 1):
            client = RawClient(lab, namespace, mac=bytes([2, 0, 0, 1, index, number]))
            client.extra = [(12, f"{name}-{number}".encode())]
            assert client.obtain().type == ACK
            client.close()


def test_home_shows_a_healthy_cluster():
    with offline_ca_lab() as lab:
        for vlan in VLANS:
            lab.add_bridge(f"vlan{vlan}")
        for number, node in lab.nodes.items():
            node.links = " auto\n"
            offer(node)
            for vlan in VLANS:
                lab.plug(node.namespace, f"lan0.{vlan}", f"vlan{vlan}", f"10.{vlan}.0.{number}/24")
        lab.start(SETTINGS, "notify: {to: [{program: /bin/true}]}\n")
        connect_clients(lab)
        with Browser(lab.nodes[1].namespace, lab.folder) as browser:
            browser.resize(WIDTH, HEIGHT)
            browser.in_mode("light")
            browser.driver.execute_cdp_cmd("Emulation.setScrollbarsHidden", {"hidden": True})
            browser.enter(lab.nodes[1], "admin")
            browser.open(lab.nodes[1], "home")  # without the notice of the sign-in
            total = sum(count for _, count in CLIENTS.values())
            browser.sees("office", "phones", "guests", "iot", "All is well", f"{total} ")
            browser.driver.execute_script("document.getAnimations().forEach((animation) => animation.finish())")
            png = browser.driver.get_screenshot_as_png()
            assert not browser.complaints()
        assert not lab.nodes[1].status()["alerts"]
        no_crash(lab)
    assert struct.unpack(">II", png[16:24]) == (WIDTH, HEIGHT) and len(png) < BYTES_MAX, len(png)
    if path := os.environ.get("LEASEHOLD_SCREENSHOT"):
        with open(path, "wb") as f:
            f.write(png)
