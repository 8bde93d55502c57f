"""The real Ansible declares settings and 500 reservations by the role, and a VLAN by the play of the manual. A second run
changes nothing."""
import os
import re
import shutil
import subprocess

import pytest
from commands import do
from conftest import LEASEHOLD, ROOT, serving
from office import Page

SETTINGS = """\
pair-serves-alone: yes
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.100-192.168.77.150}]
        options: {routers: 192.168.77.254, domain-name-servers: 192.168.77.53}
  - name: physics
    subnets:
      - subnet: 10.9.0.0/16
        options: {routers: 10.9.0.1, domain-name-servers: 192.168.77.53}
        reservations: [{hw-address: 02:00:00:00:ff:09, address: 10.9.0.9}]
"""
HOSTS = ["address,hw-address,comment,options\n"] + [
    f'10.9.{1 + i // 250}.{1 + i % 250},02:00:00:00:{i >> 8:02x}:{i & 255:02x},Комната {i},"{{""routers"": ""10.9.0.2""}}"\n'
    for i in range(500)]

lab = serving(SETTINGS.replace("77.150", "77.120"), nodes=1)


@pytest.fixture
def ansible(lab, tmp_path):
    """Runs a playbook on this host, whose commands reach the lab's node. Returns the tasks that changed something,
    or what the play has said if it fails."""
    shutil.copytree(os.path.join(ROOT, "deploy", "ansible"), tmp_path, dirs_exist_ok=True)
    (tmp_path / "hosts.yml").write_text(
        "leasehold:\n  hosts: {dhcp1: {ansible_connection: local, ansible_become: false}}\n"
        f"  vars: {{ansible_python_interpreter: /usr/bin/python3, leasehold_copies: {tmp_path}/copies,\n"
        "         leasehold_reservations: hosts.csv, leasehold_prune: [network=physics]}\n")
    environment = {"PATH": f"{os.path.dirname(LEASEHOLD)}:/usr/bin:/bin", "HOME": str(tmp_path), "LC_ALL": "C.UTF-8",
                   "LEASEHOLD_SOCKET": lab.nodes[1].socket, "ANSIBLE_PIPELINING": "1", "ANSIBLE_REMOTE_TEMP": f"{tmp_path}/tmp"}

    def run(*words):
        done = subprocess.run(["ansible-playbook", "-i", "hosts.yml", *words], cwd=tmp_path,
                              env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=200)
        return done.stdout + done.stderr if done.returncode != 0 else re.findall(r"the (\w+)\] \*+\nchanged:", done.stdout)
    return run


@pytest.fixture
def play(ansible, tmp_path):
    """Runs the role's last steps."""
    def run(settings, hosts, *more):
        (tmp_path / "network.yaml").write_text(settings)
        (tmp_path / "hosts.csv").write_text("".join(hosts))
        return ansible("site.yml", "--tags", "declare", *more)
    return run


def test_a_play_declares_settings_and_reservations(lab, play):
    def reserved():
        return do(lab.nodes[1], "reservation", "list")

    assert play(SETTINGS, HOSTS) == ["settings", "reservations"]
    assert reserved().count("Комната") == 500
    assert play(SETTINGS, HOSTS) == []

    do(lab.nodes[1], "reservation", "add", "192.168.77.20", "--hw-address", "02:00:00:00:ff:20")
    before, harmful = reserved(), SETTINGS.replace("routers: 10.9.0.1, ", "")
    assert play("# a remark\n" + SETTINGS, HOSTS[:-1], "--check") == ["settings", "reservations"]
    assert "harmful" in play(harmful, HOSTS[:-1])
    assert reserved() == before and do(lab.nodes[1], "settings", "show") == SETTINGS

    assert play(harmful, HOSTS[:-1], "-e", "leasehold_force=true") == ["settings", "reservations"]
    assert reserved().count("Комната") == 499 and "192.168.77.20 " in reserved() and "10.9.0.9 " in reserved()

    do(lab.nodes[1], "reservation", "set", "10.9.1.1", "--comment", "moved")
    assert "line 2 of the file puts back" in play(harmful, HOSTS[:-1]) and "moved" in reserved()
    assert play(harmful, HOSTS[:-1], "-e", "leasehold_accept=file-outdated") == ["reservations"] and "moved" not in reserved()


def test_the_play_of_the_manual_adds_one_vlan(lab, ansible, tmp_path):
    (tmp_path / "vlan.yml").write_text(Page("guides/OPERATIONS.md").block("leasehold network apply"))
    before = do(lab.nodes[1], "settings", "show")
    assert ansible("vlan.yml", "--check") == ["network"] and do(lab.nodes[1], "settings", "show") == before
    assert ansible("vlan.yml") == ["network"]
    history = do(lab.nodes[1], "settings", "history")
    assert do(lab.nodes[1], "settings", "show").startswith(before + "  - name: lab\n    subnets:\n      - subnet: 10.40.0.0/24\n")
    assert ansible("vlan.yml") == [] and do(lab.nodes[1], "settings", "history") == history
