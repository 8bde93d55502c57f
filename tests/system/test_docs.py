"""What the pages tell an operator to do is done as it is printed, on a cluster from `leasehold setup` and `join`."""
import json
import os
import re
import textwrap

import pytest
from conftest import ROOT
from joining import HOME, assert_cluster, host, join, refusal, status
from lab import PATIENCE_S, wait_for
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


def serving(machine, *numbers):
    """True when this machine says of these nodes that they serve every network."""
    networks = status(machine).get("networks")
    return bool(networks) and all(
        set(numbers) <= {m["node"] for m in n["nodes"] if m["serving"]} for n in networks)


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
def office(install, operations):
    """INSTALL.md without a browser, and two more nodes by OPERATIONS.md."""
    with Office() as office:
        office.desk, first = Machine(office, "desk"), host(office, 1)
        first.write("router.rsc", ROUTER)
        first.write("leases.json", LEASES)
        first.sh(install.block("leasehold setup router.rsc"))
        for number in NODES[1:]:
            host(office, number).sh(first.sh(operations.block("leasehold node invite")))
        assert_cluster(office.machines)
        first.sh("leasehold settings show >network.yaml")
        for machine in office.machines.values():
            assert wait_for(lambda m=machine: serving(m, *NODES), 20), machine.log()
        office.client = office.lab.add_client("raw", "02:00:00:00:aa:aa")
        yield office


def test_three_nodes_are_installed(office, operations):
    """The cluster gives a client its address from the old router, and every node shows it."""
    director = RawClient(office.lab, office.client, mac=DIRECTOR)
    assert director.obtain().type == ACK and director.address == "192.168.1.10"
    director.close()
    every_day = operations.block("leasehold lease list").replace("journalctl -u leasehold", "cat /run/server.log")
    for machine in office.machines.values():
        assert wait_for(lambda m=machine: m.sh(every_day).count("192.168.1.10") >= 3)
    assert "No answer" in office.machines[1].sh(operations.block("--probe").replace("nas", "192.168.1.10"))


def test_a_node_has_the_files_of_the_table(office, install):
    with open(os.path.join(ROOT, "docs", install.name)) as f:
        listed = set(re.findall(r"`config/([\w.-]+)`", f.read()))
    office.machines[2].sh(f"leasehold token add local --role read --tokens {HOME}/tokens")
    assert set(office.machines[2].sh(f"ls {HOME}").split()) == listed


def test_a_token_is_the_clusters_unless_a_file_is_named(office):
    node, other = office.machines[2], office.machines[3]
    node.sh(f"leasehold token add desk --role admin; leasehold token add old --role admin --tokens {HOME}/tokens")
    assert wait_for(lambda: "desk" in other.sh("leasehold token list") and "desk" in other.sh("leasehold events --audit"))
    assert f"token list --tokens {HOME}/tokens" in node.sh("leasehold token list 2>&1")
    advice = f"leasehold token remove old --tokens {HOME}/tokens"
    assert advice in node.sh("! leasehold token remove old 2>&1")
    node.sh(f"leasehold token remove desk; {advice}")
    assert not re.search(r"^(desk|old) ", node.sh(f"leasehold token list; leasehold token list --tokens {HOME}/tokens"), re.M)


def test_the_group_reads_the_database_and_is_no_admin(office):
    node, member = office.machines[2], "setpriv --reuid nobody --regid nogroup --groups leasehold"
    assert node.sh(f"{member} head -c 6 /var/lib/leasehold/leases.db") == "SQLite"
    for command in "status", "lease list", "sql 'select count(*) from leases'", "settings show":
        assert "sudo" not in node.sh(f"{member} leasehold {command} 2>&1")
    for command in "token add mine --role admin", "dashboard", "block add --address 192.168.1.99", "snapshot save /tmp/mine":
        assert "role read; run this as root" in node.sh(f"{member} leasehold {command} 2>&1", status=1)
    assert not node.sh(f"{member} grep -rls 'PRIVATE KEY' /var/lib/leasehold /etc/leasehold || true")
    node.sh("setpriv --reuid leasehold --regid leasehold --clear-groups leasehold token list")


def test_a_program_signs_in_with_a_token(office):
    page = Page("guides/ACCESS.md")
    assert wait_for(lambda: office.machines[2].try_(page.block("leasehold trust")) == 0)
    add, by_curl, by_command = page.block("token add grafana").splitlines()
    office.machines[2].sh(add)
    laptop = Machine(office, "laptop", lan="192.168.1.77")
    assert json.loads(laptop.sh(f"export no_proxy='*'; {by_curl}"))["node"] == 1
    assert "office" in laptop.sh(f"export no_proxy='*'; {by_command}")
    assert office.machines[3].sh(page.block("leasehold dashboard")).startswith("https://192.168.1.4:8443/#enter?code=")
    page.all_used("openssl req", "certificate: ",  # test_trust.py does these
                  "ssh -N", "sign-in set issuer", "sign-in check",  # test_sign_in.py, test_secrets.py and test_provider.py these
                  "--networks",  # test_limited_roles.py this
                  "proxies:")  # and test_reverse_proxy.py this


def test_a_vlan_needs_an_interface_and_the_settings_alone(office, operations):
    """The tagged interfaces are plain ones here."""
    first = office.machines[1]
    interface, address = re.search(r"iface (\S+) .*\s+address (\S+)", operations.block("iface eth0.40")).groups()
    office.lab.add_bridge("vlan")
    for number, machine in office.machines.items():
        office.lab.plug(machine.namespace, interface, "vlan", address.replace(".2/", f".{number + 1}/"))
    added = textwrap.dedent(operations.block("name: lab"))
    first.edits(first.sh("leasehold settings show").replace("networks:\n", "networks:\n" + added))
    first.sh("leasehold settings edit")
    assert wait_for(lambda: len(status(first)["networks"]) == 2 and serving(first, *NODES)), first.log()
    client = RawClient(office.lab, office.lab.add_client("vlan", "02:00:00:00:40:01", "vlan"))
    client.extra = [(55, bytes([3, 6]))]  # it asks for a gateway and DNS servers
    reply = client.obtain()
    assert reply.type == ACK and client.address.startswith("10.40.0.")
    assert (reply.options.get(3), reply.options.get(6)) == (bytes([10, 40, 0, 1]), bytes([192, 168, 1, 1]))
    client.close()
    first.sh("leasehold settings apply network.yaml", status=1)  # the file lacks the VLAN
    first.sh("leasehold settings apply network.yaml --force")


def test_what_changes_every_day_is_changed(office, operations):
    """Reservations with commands, in force on every node; settings by their file, asked before."""
    shown = office.machines[1].sh(operations.block("leasehold reservation add"))
    assert "label printer" in shown and shown.count("02:00:00:00:00:01") >= 2, shown
    assert "label printer" in office.machines[3].sh("leasehold reservation list")
    shown = office.machines[3].sh(operations.block("leasehold client list"))
    assert "label printer" in shown and "selected: 0 reservations" in shown and "selected: 0 leases" in shown, shown
    assert "unchanged" in office.machines[2].sh(operations.block("network.yaml --dry-run"))
    office.machines[2].sh("echo '# from Git' >>network.yaml")
    shown = office.machines[2].sh(operations.block("network.yaml --dry-run"))
    assert "nothing is changed" in shown and "moves 0, refuses 0" in shown, shown
    assert "get new values when they renew" in shown, shown
    office.machines[2].edits("# edited\n" + office.machines[2].sh("leasehold settings show"))
    assert "are active" in office.machines[2].sh(operations.block("leasehold settings edit"))


def test_every_settings_file_of_the_pages_is_right(office):
    """What a page shows as network.yaml has no mistake."""
    n = 0
    for name in ("guides/OFFLINE-CA.md", "SETTINGS.md", "OPTIONS.md", "guides/NETBOOT.md", "API.md"):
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
    page.all_used("service-address")  # test_trust.py does this


def test_another_server_is_left_behind(office):
    """MIGRATION.md: the configuration of a router becomes the settings, leases of Kea follow, and all comes out again."""
    page, desk = Page("guides/MIGRATION.md"), office.machines[3]
    desk.sh("mkdir migration")
    desk.write("migration/router.rsc", ROUTER)
    desk.write("migration/kea-leases4.csv", LEASES)
    desk.sh(f"cd migration\n{page.block('leasehold import rsc')}")
    desk.sh("leasehold settings apply migration/network.yaml --force")  # unlike the guide's cluster, this one has settings
    shown = desk.sh(f"cd migration\n{page.block('leasehold lease import kea')}")
    assert wait_for(lambda: serving(desk, *NODES), 15)
    assert desk.sh("leasehold lease list").count("192.168.1.120") == 1, shown
    desk.sh(f"cd migration; rm kea-leases4.csv\n{page.block('leasehold settings export')}")
    assert "192.168.1.120,02:00:00:00:00:78" in desk.sh("cat migration/kea-leases4.csv")
    assert '"hw-address": "02:00:00:00:00:01"' in desk.sh("cat migration/kea-dhcp4.conf")
    page.all_used("leasehold setup")  # test_setup_files
    desk.sh("leasehold settings apply network.yaml --force")


def test_a_cluster_is_looked_after(office, operations, backup):
    """Verified, probed, saved, and upgraded on a node that goes on where it was."""
    second = office.machines[2]
    troubleshooting, upgrading = Page("guides/TROUBLESHOOTING.md"), Page("guides/UPGRADING.md")
    assert wait_for(lambda: second.try_(operations.block("leasehold verify")) == 0)
    assert "offers an address" in second.sh(troubleshooting.block("leasehold probe"))
    assert "192.168.1.10" in second.sh(troubleshooting.block("leasehold who"))
    shown = second.sh(backup.block("leasehold snapshot inspect"))
    assert shown.count("cluster office") == 2, shown
    second.sh(f"mkdir -p /etc/systemd/system; cp {ROOT}/deploy/leasehold-backup.* /etc/systemd/system")
    second.sh(backup.block("leasehold-backup.timer"))
    assert second.sh("ls /var/backups/leasehold").startswith("office-node2-")
    second.sh(backup.block("tar -czf").replace("/mnt/", "/run/").replace(" /etc /var", " /var/backups /var/lib"))
    archived = second.sh("tar -tzf /run/host.tar.gz")
    assert "before-host-" in archived and "leasehold-node.yaml" in archived and "leases.db" not in archived, archived
    second.sh(upgrading.block("apt-get install").replace("apt-get update", "# apt-get update"))
    assert wait_for(lambda: second.try_(upgrading.block("leasehold upgrade finish")) == 0)
    second.sh(upgrading.block("systemctl stop leasehold"))  # for a newer Debian; its reboot starts the server again
    second.sh("systemctl start leasehold")
    assert wait_for(lambda: serving(office.machines[3], *NODES), 20), second.log()
    assert wait_for(lambda: second.try_(upgrading.block("leasehold verify")) == 0)
    troubleshooting.all_used()
    upgrading.all_used("docker compose up")  # tests/install does this


def test_a_dead_node_is_replaced(office, install, operations):
    first = office.machines[1]
    office.machines.pop(2).sh("systemctl stop leasehold")
    assert_cluster(office.machines, down=[2])
    host(office, 4).sh(first.sh(operations.block("--replace 2")))
    assert_cluster(office.machines)
    assert wait_for(lambda: serving(first, 1, 3, 4), 20)
    operations.all_used("/tool wol",  # it needs RouterOS
                        "leasehold network apply")  # test_playbook.py does this
    assert "ok" in first.sh(install.block("leasehold platform check")).split()
    install.all_used("leasehold.openwrt",  # test_missing_disk.py does this
                     "deploy/container/image.py", "docker compose up", "podman.socket", "docker compose exec",
                     "LEASEHOLD_FORGOT_PASSWORD=1", "TZ=", "compose-witness.yaml",  # tests/install, with the images
                     "ansible-playbook",  # tests/install
                     "leasehold.sysusers", "cmake --install", "systemd-sysusers")  # and tests/install these


def test_the_last_node_recovers_and_another_rejoins(office, backup):
    first, last = office.machines[1], office.machines[3]
    for number in (1, 4):
        office.machines[number].sh("systemctl stop leasehold")
    assert wait_for(lambda: last.try_(backup.block("leasehold recover").strip() + " --yes") == 0, 2 * PATIENCE_S, 1)
    last.sh(backup.block("leasehold node rejoin 2").replace("2", "1"))
    first.sh("systemctl start leasehold")
    assert wait_for(lambda: serving(last, 1, 3), 3 * PATIENCE_S), first.log()[-3000:]


def test_a_lost_cluster_is_made_anew(office, backup):
    """BACKUP.md: of one node that is left, with the name of the old cluster and every lease that it had."""
    other, last = office.machines[1], office.machines[3]
    restore = backup.block("leasehold snapshot restore").strip()
    last.sh(backup.block("systemctl disable --now leasehold"))
    last.sh(backup.block("leasehold snapshot save /var/backups/last"))
    last.sh("chmod 0700 /var/backups")  # the server's user cannot read it
    assert "has a node already" in refusal(last, restore)
    last.sh(backup.block("leasehold.old"))
    assert "--address: expected" in last.sh(f"{restore} --address nas 2>&1", status=2)
    assert last.try_("leasehold snapshot restore router.rsc") == 1 and last.try_("test -e /var/lib/leasehold") == 1
    other.sh(backup.block("systemctl disable --now leasehold"))
    other.sh(backup.block("leasehold.old"))
    assert "node invite" in last.sh(restore)
    assert_cluster({1: last})
    assert wait_for(lambda: "192.168.1.10" in last.sh("leasehold lease list"))
    join(other, last)
    assert wait_for(lambda: len(status(other)["members"]) == 2 and other.try_("leasehold verify --all-nodes") == 0)
    director = RawClient(office.lab, office.client, mac=DIRECTOR)
    assert wait_for(director.obtain).type == ACK and director.address == "192.168.1.10"
    director.close()
    backup.all_used()


def test_the_two_commands_of_the_readme_are_there():
    """README.md: the demo and the test command can be run, and are those that its block names."""
    for line in Page("../README.md").block("deploy/demo").splitlines():
        assert os.access(os.path.join(ROOT, line.split()[0]), os.X_OK), line
