"""What OFFLINE-CA.md and its example files tell an operator to do is done, in its order and as it is printed."""
import json
import re

import pytest
from joining import status
from lab import wait_for
from office import DIRECTOR, Machine, Office, Page, example
from rawclient import ACK, RawClient

NODES = (1, 2, 3)
NODE_YAML = example("offline-ca-node.yaml")
STEPS = [re.sub(r"^# +", "", lines, flags=re.M) for lines in re.findall(r"(?:^# {8}.*\n)+", NODE_YAML, re.M)]


def step(part):
    """The commands with @part in the comment of the example."""
    found, = [commands for commands in STEPS if part in commands]
    return found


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


def install_on(office, number, node_yaml):
    """Steps 2 and 3 on the machine of a node, whose certificate is in the folder `pki`."""
    machine = Machine(office, str(number), f"10.0.0.{number}", f"192.168.1.{number + 1}", on_disk=True)
    office.machines[number] = machine
    machine.sh(of_node(step("install -m 0644 pki/ca.pem"), number))
    machine.write("/etc/leasehold/node.yaml", node_yaml)
    assert f"no errors; node {number}," in machine.sh(step("settings check /etc/leasehold/node.yaml"))
    return machine


def begin(machine):
    machine.sh(step("systemctl enable --now leasehold"))


@pytest.fixture(scope="module")
def page():
    return Page("guides/OFFLINE-CA.md")


@pytest.fixture(scope="module")
def office():
    """The manual setup, from the certificates to a cluster that serves."""
    with Office() as office:
        office.desk = Machine(office, "desk")
        office.desk.sh(step("leasehold pki init"))
        for number in NODES:
            install_on(office, number, of_node(NODE_YAML, number))
        office.desk.write("network.yaml", example("offline-ca-network.yaml"))
        for machine in office.machines.values():
            begin(machine)
        first = office.machines[1]
        assert wait_for(lambda: status(first).get("majority")), first.log()
        office.shown = first.sh(step("leasehold settings apply network.yaml"))
        for machine in office.machines.values():
            assert wait_for(lambda m=machine: serving(m, *NODES), 20), machine.log()
        office.client = office.lab.add_client("raw", "02:00:00:00:aa:aa")
        yield office


def test_three_nodes_are_installed(office):
    """The cluster gives a client the address that the example says."""
    director = RawClient(office.lab, office.client, mac=DIRECTOR)
    assert director.obtain().type == ACK and director.address == "192.168.1.10"
    director.close()
    assert all(part in office.shown for part in ("office", "lan", "10.0.0.3")), office.shown


def test_certificates_are_renewed(office, page):
    """A new certificate for node 1 is taken without a restart."""
    first = office.machines[1]
    office.desk.sh(page.block("leasehold pki renew 1"))
    first.sh("install -m 0644 pki/node-1.pem /etc/leasehold/node.pem; systemctl reload leasehold")
    assert wait_for(lambda: first.log().rpartition("event=started")[2].count("event=certificates")), first.log()
    assert wait_for(lambda: serving(office.machines[2], *NODES), 20)


def test_the_ca_of_an_older_version_is_repaired_and_old_copies_stay_valid(office, page):
    """With HTTPS turned on. component.pki has a CA with the fault of 0.5."""
    desk, first = office.desk, office.machines[1]
    desk.sh("cp pki/ca.pem old.pem; leasehold pki renew 1 --address 192.168.1.2")
    assert "omit the option" in desk.sh("leasehold pki renew ca --days 9 2>&1", status=2)
    desk.sh(page.block("leasehold pki renew ca"))
    shown = [desk.sh(f"openssl x509 -in {name} -noout -subject -pubkey -dates") for name in ("old.pem", "pki/ca.pem")]
    assert shown[0] == shown[1] and desk.try_("cmp old.pem pki/ca.pem") == 1

    assert "no HTTPS" in first.sh("leasehold trust 2>&1", status=1)
    first.sh("install -m 0644 pki/ca.pem /etc/leasehold; install -m 0644 pki/node-1.pem /etc/leasehold/node.pem;"
             "sed -i /^api:/d /etc/leasehold/node.yaml")
    first.write("/etc/leasehold/node.yaml", page.block("  https:\n"), how=">>")
    first.sh("systemctl restart leasehold")
    assert wait_for(lambda: serving(first, *NODES), 20), first.log()
    assert first.sh("leasehold trust") == desk.sh("cat pki/ca.pem")
    for name in ("old.pem", "pki/ca.pem"):
        office.machines[2].sh(f"curl -sSf --noproxy '*' --cacert {name} https://192.168.1.2:8443/")


def test_a_node_is_added_and_another_one_replaced(office, page):
    """Node 4 joins; node 2 is lost with its disk and node 6 takes its place; node 3 is sold."""
    first, member = office.machines[1], "    - {{id: {0}, address: 10.0.0.{0}:6767}}\n".format
    added = of_node(NODE_YAML, 4).replace("# join: yes", "join: yes").replace(member(3), member(3) + member(4))
    office.desk.sh("leasehold pki issue 4; leasehold pki issue 6")
    begin(install_on(office, 4, added))
    first.sh(step("leasehold node add 4"))
    assert wait_for(lambda: has_role(first, 4, "voter"), 20), office.machines[4].log()
    office.machines.pop(2).sh("systemctl stop leasehold")
    sixth = added.replace("10.0.0.4", "10.0.0.6").replace("node: 4", "node: 6").replace("id: 4", "id: 6")
    begin(install_on(office, 6, sixth))
    assert wait_for(lambda: first.try_("leasehold node remove 2; leasehold node add 6 10.0.0.6:6767") == 0)
    assert wait_for(lambda: has_role(first, 6, "voter"), 20), office.machines[6].log()
    office.desk.sh(page.block("leasehold pki revoke 3"))
    for number in (1, 4, 6):
        office.machines[number].sh("install -m 0644 pki/crl.pem /etc/leasehold/; systemctl reload leasehold")
    first.sh("leasehold node remove 3")
    assert wait_for(lambda: serving(first, 1, 4, 6), 20)


def test_a_lost_cluster_is_made_anew(office, page):
    """Of one node that is left, with the names of the old cluster and every lease that it had."""
    last, members = office.machines[6], (1, 4, 6)
    listed = "".join(f"\\n    - {{id: {n}, address: 10.0.0.{n}:6767}}" for n in members)
    for number in members:
        office.machines[number].sh("systemctl disable --now leasehold")
    last.sh(page.block("leasehold snapshot save /var/backups/last"))
    last.sh("cp /var/backups/last .")
    for number in members:
        machine = office.machines[number]
        machine.sh(f"sed -i '/join: yes/d; /^    - {{id: [1-6], /d; s/^  members:$/&{listed}/' /etc/leasehold/node.yaml")
        machine.sh("cp last /var/backups")
        machine.sh(page.block("leasehold snapshot restore"))
    for number in members:
        begin(office.machines[number])
    assert wait_for(lambda: serving(office.machines[1], *members), 20), office.machines[1].log()
    assert wait_for(lambda: last.try_("leasehold verify --all-nodes") == 0)
    director = RawClient(office.lab, office.client, mac=DIRECTOR)
    assert director.obtain().type == ACK and director.address == "192.168.1.10"
    director.close()
    page.all_used("leasehold init\n", "leasehold init --join", "leasehold init --nodes",  # test_init.py does these
                  "leasehold init --nodes 192.168.1.2,192.168.1.3",  # test_two_nodes.py
                  "192.168.1.3 --witness", "--join 192.168.1.3 --witness", "leasehold init --witness",  # test_witness.py
                  "cd /etc/leasehold")  # test_join_adopt.py
