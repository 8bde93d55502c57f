"""deploy/ansible makes a cluster of three machines, and changes nothing when it is run again."""
import json
import os
import re
import shutil
import stat
import subprocess

import pytest
from booted import Booted
from conftest import LEASEHOLD, ROOT
from lab import wait_for

NODES = (1, 2, 3)
NEWCOMER = 4
SETTINGS = """\
networks:
  - name: lan
    subnets: [{subnet: 192.168.1.0/24, pools: [{range: 192.168.1.100-192.168.1.200}]}]
  - {name: far, subnets: [{subnet: 10.9.0.0/16}]}
"""
HOSTS = "address,hw-address\n" + "".join(f"10.9.{1 + i // 250}.{1 + i % 250},02:00:00:00:{i >> 8:02x}:{i & 255:02x}\n"
                                         for i in range(500))
# Ansible's connection `chroot` runs PROGRAM ROOT COMMAND...: here inside of a machine that runs.
ENTER = """#!/bin/sh
shift
exec nsenter -t {pid} -a env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin "$@"
"""


@pytest.fixture()
def machines(bases, lab):
    base = bases("bookworm", "python3", "python3-apt")
    return {n: Booted(lab, base, f"node{n}", f"192.168.1.{n + 1}").forget_mirror() for n in (*NODES, NEWCOMER)}


@pytest.fixture()
def desk(machines, lab):
    """A folder with the role, the inventory of the example with these machines, and a package."""
    folder = os.path.join(lab.folder, "desk")
    shutil.copytree(os.path.join(ROOT, "deploy", "ansible"), folder)
    shutil.copy(os.path.join(lab.folder, "shared", "leasehold.deb"), folder)
    with open(os.path.join(folder, "hosts.yml")) as f:
        hosts = re.sub(r"leasehold_package: .*", "leasehold_package: leasehold.deb", f.read())
    newcomer = f"    dhcp{NEWCOMER}: {{ansible_host: 10.0.0.{NEWCOMER}, leasehold_node: {NEWCOMER}}}\n"
    hosts = hosts.replace("  vars:", f"{newcomer}  vars:").replace("# leasehold_reservations", "leasehold_reservations")
    for number, machine in machines.items():
        enter = os.path.join(folder, f"enter-{number}")
        with open(enter, "w") as f:
            f.write(ENTER.format(pid=machine.first_process()))
        os.chmod(enter, stat.S_IRWXU)
        hosts = hosts.replace(
            f"{{ansible_host: 10.0.0.{number},",
            f"{{ansible_host: /, leasehold_address: {machine.address}, ansible_connection: "
            f"community.general.chroot, ansible_chroot_exe: {enter},")
    with open(os.path.join(folder, "hosts.yml"), "w") as f:
        f.write(hosts)
    with open(os.path.join(folder, "network.yaml"), "w") as f:
        f.write(SETTINGS)
    with open(os.path.join(folder, "hosts.csv"), "w") as f:
        f.write(HOSTS)
    return folder


def run(desk, *more):
    """Runs the playbook; returns its exit code and what it says."""
    done = subprocess.run(["ansible-playbook", "-i", "hosts.yml", "site.yml", "-e", f"leasehold_program={LEASEHOLD}",
                           "-e", "leasehold_offline_ca=true", *more],
                          cwd=desk,
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=900,
                          env={**os.environ, "ANSIBLE_HOME": f"{desk}/.ansible", "ANSIBLE_PIPELINING": "1", "LC_ALL": "C.UTF-8"})
    return done.returncode, done.stdout + done.stderr


def play(desk, *more):
    """How many things the playbook changed on each machine."""
    code, said = run(desk, *more)
    assert code == 0, said[-5000:]
    assert "PRIVATE KEY" not in said
    return [int(n) for n in re.findall(r"changed=(\d+)", said)]


def without(desk, number):
    """Takes a machine out of the inventory, and returns what puts it back."""
    path = os.path.join(desk, "hosts.yml")
    with open(path) as f:
        whole = f.read()
    with open(path, "w") as f:
        f.write(re.sub(rf"    dhcp{number}: .*\n", "", whole))

    def put_back():
        with open(path, "w") as f:
            f.write(whole)
    return put_back


def serving(machine):
    return [n["node"] for n in json.loads(machine.sh("leasehold node list --json 2>/dev/null || echo []")) if n["majority"]]


def started_at(machines):
    return [m.sh("systemctl show -P ExecMainStartTimestampMonotonic leasehold") for m in machines.values()]


def test_three_machines_are_made_by_the_role_and_a_fourth_joins(desk, machines):
    put_back = without(desk, NEWCOMER)
    fourth = machines.pop(NEWCOMER)
    assert all(play(desk, "--diff"))
    for machine in machines.values():
        assert wait_for(lambda m=machine: serving(m) == list(NODES), 30), machine.log()
        assert "192.168.1.100-192.168.1.200" in machine.sh("leasehold settings show")
        assert machine.sh("find / -xdev -name 'ca.key'") == ""
        assert machine.sh("stat -c '%U %a' /etc/leasehold/node.key") == "leasehold 600\n"
    assert play(desk) == [0, 0, 0]

    started = started_at(machines)
    with open(os.path.join(desk, "roles/leasehold/templates/node.yaml.j2"), "a") as f:
        f.write("# changed\n")
    play(desk)
    assert all(int(new) > int(old) for old, new in zip(started, started_at(machines)))
    assert wait_for(lambda: serving(machines[1]) == list(NODES), 30)

    put_back()
    before = started_at(machines)
    assert play(desk)[:3] == [0, 0, 0] and started_at(machines) == before, "who was there is left alone"
    assert wait_for(lambda: serving(fourth) == [*NODES, NEWCOMER], 30), fourth.log()
    assert play(desk) == [0, 0, 0, 0]


def test_a_new_cluster_is_made_by_setup_and_join(desk, machines):
    usual = ("-e", "leasehold_offline_ca=false")
    assert all(play(desk, *usual))
    for machine in machines.values():
        assert wait_for(lambda m=machine: serving(m) == [*NODES, NEWCOMER], 30), machine.log()
        assert "192.168.1.100-192.168.1.200" in machine.sh("leasehold settings show")
        assert machine.sh("leasehold reservation list").count(" command ") == 500
        assert ":8443" in machine.sh("leasehold dashboard")
    assert play(desk, *usual) == [0, 0, 0, 0]


def test_one_of_three_is_a_witness(desk, machines):
    """The role waits for it as for a server when it restarts the nodes."""
    without(desk, NEWCOMER)
    machines.pop(NEWCOMER)
    subprocess.run(["sed", "-i", "s/leasehold_node: 3}/leasehold_node: 3, leasehold_witness: true}/", f"{desk}/hosts.yml"],
                   check=True)
    play(desk)
    assert wait_for(lambda: re.search(r"^3 .* witness +voting", machines[1].sh("leasehold node list"), re.M), 30)
    started = started_at(machines)
    with open(os.path.join(desk, "roles/leasehold/templates/node.yaml.j2"), "a") as f:
        f.write("# changed\n")
    play(desk)
    assert all(int(new) > int(old) for old, new in zip(started, started_at(machines)))


def test_two_machines_are_a_cluster_and_a_witness_joins_later(desk, machines):
    without(desk, NEWCOMER)
    subprocess.run(["sed", "-i", "s/leasehold_node: 3}/leasehold_node: 3, leasehold_witness: true}/", f"{desk}/hosts.yml"],
                   check=True)
    put_back = without(desk, 3)
    two = {number: machines[number] for number in (1, 2)}
    play(desk)
    assert wait_for(lambda: machines[1].sh("leasehold status --check || true").startswith("OK"), 30), machines[1].log()
    started = started_at(two)
    with open(os.path.join(desk, "roles/leasehold/templates/node.yaml.j2"), "a") as f:
        f.write("# changed\n")
    play(desk)
    assert all(int(new) > int(old) for old, new in zip(started, started_at(two)))

    put_back()
    assert play(desk)[:2] == [0, 0]
    assert re.search(r"^3 .* witness +voting", machines[1].sh("leasehold node list"), re.M)


def test_behind_a_node_that_does_not_come_back_none_is_stopped(desk, machines):
    without(desk, NEWCOMER)
    machines.pop(NEWCOMER)
    play(desk)
    assert wait_for(lambda: serving(machines[1]) == list(NODES), 30)
    before = started_at(machines)
    subprocess.run(["sed", "-i", "s|^data: .*|data: /nowhere/data|", f"{desk}/roles/leasehold/templates/node.yaml.j2"],
                   check=True)
    code, said = run(desk)
    assert code != 0 and "another node does not serve" in said, said[-5000:]
    assert sum(now != old for now, old in zip(started_at(machines), before)) == 1
