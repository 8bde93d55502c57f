"""MIGRATION.md behind a relay: udhcpc clients come and go at a real dhcpd or Kea until it stops, and then meet the cluster.

The clients ignore pings, so only the imported leases keep them apart.
"""
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import time

import pytest
from conftest import LEASEHOLD, no_crash
from first_start import found_pair, uploads
from lab import DHCRELAY, LAN, PATIENCE_S, client_words, wait_for
from old_servers import OldServer
from usual import UsualLab

VLAN, OLD, ROUTER = "10.1.1", f"{LAN}.220", f"{LAN}.254"
CONFIGS = {
    "dhcpd": f"""authoritative; default-lease-time 28800; max-lease-time 28800; option domain-name-servers {LAN}.53;
        subnet {LAN}.0 netmask 255.255.255.0 {{ }}
        subnet {VLAN}.0 netmask 255.255.255.0 {{ option routers {VLAN}.1; range {VLAN}.50 {VLAN}.65; }}""",
    "kea": json.dumps({"Dhcp4": {
        "interfaces-config": {"interfaces": ["lan0"], "dhcp-socket-type": "udp"}, "valid-lifetime": 28800, "authoritative": True,
        "lease-database": {"type": "memfile", "name": "FOLDER/leases"},
        "option-data": [{"name": "domain-name-servers", "data": f"{LAN}.53"}],
        "subnet4": [{"id": 1, "subnet": f"{LAN}.0/24"},
                    {"id": 2, "subnet": f"{VLAN}.0/24", "pools": [{"pool": f"{VLAN}.50-{VLAN}.65"}],
                     "option-data": [{"name": "routers", "data": f"{VLAN}.1"}]}]}}),
}


class Client:
    def __init__(self, lab, number):
        self.lab, self.process = lab, None
        self.namespace = lab.add_client(str(number), f"02:00:00:00:01:{number:02x}", "vlan")
        lab.run_in(self.namespace, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/icmp_echo_ignore_all")

    def address(self):
        found = re.search(r"inet ([\d.]+)", self.lab.ip(self.namespace, "address", "show", "eth0"))
        return found and found[1]

    def come(self):
        """Also after a reboot, which releases nothing."""
        if self.process:
            self.process.kill()
            self.process.wait()
        self.lab.ip(self.namespace, "address", "flush", "dev", "eth0")
        self.process = self.lab.spawn(self.namespace, *client_words("udhcpc", self.lab, self.namespace))

    def go(self):
        self.lab.ip(self.namespace, "route", "replace", "default", "via", f"{VLAN}.1")
        self.process.send_signal(signal.SIGUSR2)  # a RELEASE
        assert wait_for(lambda: not self.address())


def come(clients):
    for client in clients:
        client.come()
    assert wait_for(lambda: all(client.address() for client in clients), 3 * PATIENCE_S)


class Site:
    def __init__(self, lab):
        self.lab, self.relay, self.old, self.router = lab, None, f"{lab.prefix}old", f"{lab.prefix}rt"
        lab.add_bridge("vlan")
        for namespace, address in (self.old, OLD), (self.router, ROUTER):
            lab.add_namespace(namespace)
            lab.plug(namespace, "lan0", "lan", f"{address}/24")
        lab.plug(self.router, "vlan0", "vlan", f"{VLAN}.1/24")
        lab.run_in(self.router, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward")
        for namespace in self.old, *(node.namespace for node in lab.nodes.values()):
            lab.ip(namespace, "route", "add", f"{VLAN}.0/24", "via", ROUTER)

    def relay_to(self, *servers):
        if self.relay:
            self.relay.terminate()
            self.relay.wait()
        self.relay = self.lab.spawn(self.router, DHCRELAY, "-d", "-4", "-q", "--no-pid", "-id", "vlan0", "-iu", "lan0", *servers)


def run(node, *words):
    done = subprocess.run([LEASEHOLD, *words, "--socket", node.socket], stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stderr


def set_up(lab, config, leases):
    first, second = lab.nodes.values()
    first.begin("setup", config, leases, "--cluster-name", "campus", "--interface", "lan0", "--force")
    first.finish()
    second.begin("join", json.loads(first.ctl("node", "invite", "--json"))["token"])
    second.finish()
    lab.settle(events=False)


def begin_on_page(site, config, leases):
    """By the requests of the page. Returns what uploads the last lease file in the place of @leases, and starts serving."""
    def files(lease_file):
        return uploads({os.path.basename(path): pathlib.Path(path).read_bytes() for path in (config, lease_file)})
    owner = found_pair(site.router, *site.lab.nodes.values())
    settings = owner.accept_suggestions(files(leases))

    def switch_over(last):
        assert owner.step("start", settings=settings, files=files(last))["whole"]
        site.lab.wait_until_serving()
    return switch_over


@pytest.mark.parametrize("way", ["with the set-up", "on the set-up page", "step by step"])
@pytest.mark.parametrize("kind", CONFIGS)
def test_no_address_has_two_clients(kind, way):
    with UsualLab(LEASEHOLD, nodes=2) as lab:
        site, (first, second) = Site(lab), lab.nodes.values()
        clients = [Client(lab, number) for number in range(19)]
        stay, leave, arrive = clients[:6], clients[6:12], clients[12:]
        site.relay_to(OLD)
        with OldServer(lab, site.old, kind, CONFIGS[kind]) as old:
            come(stay + leave)
            early, last = shutil.copy(os.path.join(old.folder, "leases"), lab.folder), os.path.join(old.folder, "leases")
            formerly = {client.address() for client in leave}
            if way == "with the set-up":
                set_up(lab, old.config, early)
            elif way == "on the set-up page":
                switch_over = begin_on_page(site, old.config, early)
            else:
                lab.start()
            for client in leave:
                client.go()
            time.sleep(1)  # lease files count in seconds
            come(arrive)
            come(leave[:1])
        present = {client: client.address() for client in stay + arrive + leave[:1]}
        changed = formerly & {client.address() for client in arrive}
        assert len(changed) >= 3

        if way == "on the set-up page":
            switch_over(last)
            changed = set()
        elif way == "step by step":
            settings = os.path.join(lab.folder, "network.yaml")
            subprocess.run([LEASEHOLD, "import", kind, old.config, "--output", settings], capture_output=True, check=True)
            run(first, "settings", "apply", settings, "--force")  # they replace those of the set-up
            changed = set()
        assert set(re.findall(r"would replace: (\S+)", run(first, "lease", "import", kind, last, "--dry-run"))) >= changed
        assert set(re.findall(r"replaced: (\S+)", run(second, "lease", "import", kind, last))) >= changed
        assert "replaced" not in run(first, "lease", "import", kind, last)
        site.relay_to(first.address, second.address)

        for client in leave[1:]:  # two addresses are left for these five
            client.come()
        assert wait_for(lambda: any(client.address() for client in leave[1:]), 3 * PATIENCE_S)
        come(present)
        assert {client: client.address() for client in present} == present
        in_use = [address for client in clients if (address := client.address())]
        assert len(set(in_use)) == len(in_use)
        no_crash(lab)
