"""What the pages tell an operator to do is done, in their order and as it is printed."""
import json
import os
import re

import pytest
from conftest import ROOT
from joining import status
from lab import wait_for
from office import DIRECTOR, ROUTER, Machine, Office, Page
from rawclient import ACK, RawClient

NODES = (1, 2, 3)
ALONE = """\
node: 1
data: /run/alone
cluster:
  name: alone
  listen: 127.0.0.1:6767
  tls: none
  members: [{id: 1, address: 127.0.0.1:6767}]
links: [{interface: eth7, network: lan}]
api: {socket: /run/alone.sock}
"""
LEASES = """\
address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state,user_context
192.168.1.120,02:00:00:00:00:78,,3600,4000000000,1,0,0,plotter,0,
"""


def of_node(text, number):
    """What a page says of node 1, as it is for another one."""
    text = re.sub(r"^node: 1$", f"node: {number}", text, flags=re.M)
    return text.replace("listen: 10.0.0.1:", f"listen: 10.0.0.{number}:").replace("node-1.", f"node-{number}.")


def serving(machine, *numbers):
    """True when this machine says of these nodes that they serve every network."""
    networks = status(machine).get("networks")
    return bool(networks) and all(
        set(numbers) <= {m["node"] for m in n["nodes"] if m["serving"]} for n in networks)


def has_role(machine, number, role):
    nodes = json.loads(machine.sh("leasehold node list --json"))
    return any(n["node"] == number and n["role"] == role for n in nodes)


def install_on(office, install, number, node_yaml):
    """Steps 2 to 4 on the machine of a node, whose certificate is in the folder `pki`."""
    machine = Machine(office, str(number), f"10.0.0.{number}", f"192.168.1.{number + 1}", on_disk=True)
    office.machines[number] = machine
    machine.sh(of_node(install.block("install -m 0644 pki/ca.pem"), number))
    machine.write("/etc/leasehold/node.yaml", node_yaml)
    assert f"no errors; node {number}," in machine.sh(install.block("settings check /etc/leasehold/node.yaml"))
    return machine


def begin(machine, page):
    machine.sh(page.block("systemctl enable --now leasehold"))


@pytest.fixture(scope="module")
def install():
    return Page("guides/INSTALL.md")


@pytest.fixture(scope="module")
def operations():
    return Page("guides/OPERATIONS.md")


@pytest.fixture(scope="module")
def backup():
    return Page("guides/BACKUP.md")


@pytest.fixture(scope="module")
def office(install):
    """INSTALL.md from the certificates to a cluster that serves."""
    with Office() as office:
        office.desk = Machine(office, "desk")
        office.desk.sh(install.block("leasehold pki init"))
        for number in NODES:
            install_on(office, install, number, of_node(install.block("data: /var/lib/leasehold"), number))
        office.desk.write("network.yaml", install.block("headroom:"))
        for machine in office.machines.values():
            begin(machine, install)
        first = office.machines[1]
        assert wait_for(lambda: status(first).get("majority")), first.log()
        office.shown = first.sh(install.block("leasehold settings apply network.yaml"))
        for machine in office.machines.values():
            assert wait_for(lambda m=machine: serving(m, *NODES), 20), machine.log()
        office.client = office.lab.add_client("raw", "02:00:00:00:aa:aa")
        yield office


def test_three_nodes_are_installed(office, operations):
    """The cluster of INSTALL.md gives a client the address that it says, and every node shows it."""
    director = RawClient(office.lab, office.client, mac=DIRECTOR)
    assert director.obtain().type == ACK and director.address == "192.168.1.10"
    director.close()
    assert all(part in office.shown for part in ("office", "lan", "10.0.0.3")), office.shown
    every_day = operations.block("leasehold lease list").replace("journalctl -u leasehold", "cat /run/server.log")
    for machine in office.machines.values():
        assert wait_for(lambda m=machine: m.sh(every_day).count("192.168.1.10") >= 3)


def test_what_changes_every_day_is_changed(office, operations):
    """Reservations with commands, in force on every node; settings by their file, asked before."""
    shown = office.machines[1].sh(operations.block("leasehold reservation add"))
    assert "label printer" in shown and shown.count("02:00:00:00:00:01") >= 2, shown
    assert "label printer" in office.machines[3].sh("leasehold reservation list")
    shown = office.machines[2].sh(operations.block("--dry-run"))
    assert "nothing is changed" in shown and "leaves 1 as they are" in shown, shown
    assert "get new values when they renew" in shown, shown
    office.machines[2].edits("# edited\n" + office.machines[2].sh("leasehold settings show"))
    assert "are active" in office.machines[2].sh(operations.block("leasehold settings edit"))


def test_every_settings_file_of_the_pages_is_right(office):
    """What a page shows as network.yaml has no mistake."""
    n = 0
    for name in ("guides/INSTALL.md", "SETTINGS.md", "guides/NETBOOT.md", "API.md"):
        for kind, text in Page(name).blocks:
            if kind == "yaml" and text.startswith("networks:"):
                office.desk.write("example.yaml", text)
                office.desk.sh("leasehold settings check example.yaml")
                n += 1
    assert n >= 4


def test_what_is_wrong_in_node_yaml_is_told(office):
    """SETTINGS.md: mistakes with their places, before the start; an interface that is not there, after it."""
    desk = office.desk
    desk.write("wrong.yaml", ALONE.replace("network: lan", "netwrok: lan"))
    assert 'no key "netwrok"; did you mean "network"?' in desk.sh("leasehold settings check wrong.yaml 2>&1", status=1)
    desk.write("alone.yaml", ALONE)
    desk.sh("leasehold settings check alone.yaml")
    desk.sh("setsid leasehold serve --config alone.yaml >alone.log 2>&1 & echo $! >alone.pid")
    assert wait_for(lambda: "no such interface" in desk.sh("cat alone.log"), 10), desk.sh("cat alone.log")
    desk.sh("kill $(cat alone.pid)")


def test_the_api_is_asked_on_its_socket(office):
    """API.md and METRICS.md: curl on the socket."""
    page, first = Page("API.md"), office.machines[1]
    assert json.loads(first.sh(page.block("/run/leasehold/api.sock http://node/v1/status")))["cluster"] == "office"
    assert "leasehold_up{" in first.sh(Page("METRICS.md").block("http://node/metrics"))
    page.all_used()


def test_another_server_is_left_behind(office):
    """MIGRATION.md: the configuration of a router becomes the settings, leases of Kea follow, and all comes out again."""
    page, desk = Page("guides/MIGRATION.md"), office.machines[3]
    desk.sh("mkdir migration")
    desk.write("migration/router.rsc", ROUTER)
    desk.write("migration/kea-leases4.csv", LEASES)
    desk.sh(f"cd migration\n{page.block('leasehold import rsc')}")
    shown = desk.sh(f"cd migration\n{page.block('leasehold lease import kea')}")
    assert wait_for(lambda: serving(desk, *NODES), 15)
    assert desk.sh("leasehold lease list").count("192.168.1.120") == 1, shown
    desk.sh(f"cd migration; rm kea-leases4.csv\n{page.block('leasehold settings export')}")
    assert "192.168.1.120,02:00:00:00:00:78" in desk.sh("cat migration/kea-leases4.csv")
    assert '"hw-address": "02:00:00:00:00:01"' in desk.sh("cat migration/kea-dhcp4.conf")
    page.all_used()
    desk.sh("leasehold settings apply network.yaml")


def test_certificates_are_renewed(office, operations):
    """OPERATIONS.md: a new certificate for node 1 is taken without a restart."""
    first = office.machines[1]
    office.desk.sh(operations.block("leasehold pki renew 1"))
    first.sh("install -m 0644 pki/node-1.pem /etc/leasehold/node.pem; systemctl reload leasehold")
    assert wait_for(lambda: first.log().rpartition("event=started")[2].count("event=certificates")), first.log()
    assert wait_for(lambda: serving(office.machines[2], *NODES), 20)


def test_a_cluster_is_looked_after(office, operations, backup):
    """Verified, probed, saved, and upgraded on a node that goes on where it was."""
    second = office.machines[2]
    troubleshooting, upgrading = Page("guides/TROUBLESHOOTING.md"), Page("guides/UPGRADING.md")
    assert wait_for(lambda: second.try_(operations.block("leasehold verify")) == 0)
    second.sh(troubleshooting.block("leasehold probe"))
    shown = second.sh(backup.block("leasehold snapshot inspect"))
    assert shown.count("cluster office") == 2, shown
    second.sh(upgrading.block("apt-get install").replace("apt-get install", "# apt-get install"))
    assert wait_for(lambda: second.try_(upgrading.block("leasehold upgrade finish")) == 0)
    second.sh(upgrading.block("systemctl stop leasehold"))  # for a newer Debian; its reboot starts the server again
    second.sh("systemctl start leasehold")
    assert wait_for(lambda: serving(office.machines[3], *NODES), 20), second.log()
    assert wait_for(lambda: second.try_(upgrading.block("leasehold node list\nleasehold verify")) == 0)
    troubleshooting.all_used()
    upgrading.all_used("/var/lib/leasehold/config")  # test_join_adopt.py does this


def test_a_node_is_added_and_another_one_replaced(office, install, operations):
    """OPERATIONS.md: node 4 joins; node 2 is lost with its disk and node 6 takes its place; node 3 is sold."""
    first, added = office.machines[1], operations.block("join: yes")
    office.desk.sh("leasehold pki issue 4; leasehold pki issue 6")
    begin(install_on(office, install, 4, added), install)
    first.sh(operations.block("leasehold node add 4"))
    assert wait_for(lambda: has_role(first, 4, "voter"), 20), office.machines[4].log()
    office.machines.pop(2).sh("systemctl stop leasehold")
    sixth = added.replace("10.0.0.4", "10.0.0.6").replace("node: 4", "node: 6").replace("id: 4", "id: 6")
    begin(install_on(office, install, 6, sixth), install)
    assert wait_for(lambda: first.try_(operations.block("leasehold node remove 2")) == 0)
    assert wait_for(lambda: has_role(first, 6, "voter"), 20), office.machines[6].log()
    office.desk.sh(operations.block("leasehold pki revoke 3"))
    for number in (1, 4, 6):
        office.machines[number].sh("install -m 0644 pki/crl.pem /etc/leasehold/; systemctl reload leasehold")
    first.sh("leasehold node remove 3")
    assert wait_for(lambda: serving(first, 1, 4, 6), 20)
    operations.all_used("iface eth0.40", "name: lab",  # test_sign_in.py does these
                        "leasehold node invite", "--replace 2")  # and test_join.py these
    install.all_used("leasehold init --nodes", "leasehold init\n", "leasehold init --join",  # test_init.py does these
                     "leasehold setup",  # test_setup.py does this
                     "apt-get install ./leasehold_*.deb",  # this server is the one that was built
                     "leasehold.openwrt",  # test_missing_disk.py
                     "leasehold.sysusers", "cmake --install", "systemd-sysusers", "ansible-playbook")  # tests/install does these


def test_a_lost_cluster_is_made_anew(office, operations, backup):
    """BACKUP.md: of one node that is left, with the names of the old cluster and every lease that it had."""
    last, members = office.machines[6], (1, 4, 6)
    listed = "".join(f"\\n    - {{id: {n}, address: 10.0.0.{n}:6767}}" for n in members)
    for number in members:
        office.machines[number].sh(backup.block("systemctl disable --now leasehold"))
    last.sh(backup.block("leasehold snapshot save /var/backups/last"))
    last.sh("cp /var/backups/last .")
    for number in members:
        machine = office.machines[number]
        machine.sh(f"sed -i '/join: yes/d; /^    - {{id: [1-6], /d; s/^  members:$/&{listed}/' /etc/leasehold/node.yaml")
        machine.sh("cp last /var/backups")
        machine.sh(backup.block("leasehold snapshot restore"))
    for number in members:
        office.machines[number].sh(backup.block("   systemctl enable"))
    assert wait_for(lambda: serving(office.machines[1], *members), 20), office.machines[1].log()
    assert wait_for(lambda: last.try_(operations.block("leasehold verify --all-nodes")) == 0)
    director = RawClient(office.lab, office.client, mac=DIRECTOR)
    assert director.obtain().type == ACK and director.address == "192.168.1.10"
    director.close()
    backup.all_used("leasehold recover", "leasehold node rejoin 2",  # test_recover.py does these
                    "leasehold-backup.timer")  # test_backup.py does this


def test_the_two_commands_of_the_readme_are_there():
    """README.md: the demo and the test command can be run, and are those that its block names."""
    for line in Page("../README.md").block("deploy/demo").splitlines():
        assert os.access(os.path.join(ROOT, line.split()[0]), os.X_OK), line
