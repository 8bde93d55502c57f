"""Renewals do not write to the database until somebody reads it, and yet no reader and no crash misses one."""
import json
import os
import subprocess

import pytest
from audit import let_lead
from conftest import LEASEHOLD, applied_index, network, no_crash, offline_ca_lab
from lab import wait_for
from rawclient import ACK, RawClient


class Office:
    """The first node, and a client that has a lease."""

    def __init__(self, lab, node_yaml=""):
        lab.start(network(lease="30m"), node_yaml)
        self.node = lab.nodes[1]
        self.n_renewals = 0
        self.client = RawClient(lab, lab.add_client("desk", "02:00:00:00:aa:01"))
        assert self.client.obtain()

    def renew(self):
        assert self.client.rebind().type == ACK
        self.n_renewals += 1

    def is_deferring(self):
        with open("/proc/locks") as f:
            return any(line.split()[1:5] == ["LEASE", "ACTIVE", "WRITE", str(self.node.process.pid)] for line in f)

    def defer(self):
        """Renews until a commit is deferred, which another entry may prevent."""
        assert wait_for(lambda: self.renew() or wait_for(self.is_deferring, 1))

    def stored(self):
        return self.node.sql("select count(*) from events where kind = 'renewed'")[0][0]


def renewals_in(text):
    return sum("renewed" in line for line in text.splitlines())


def expect_renewals(office, told):
    assert wait_for(lambda: "bound" in told.read_text())
    for _ in range(5):
        office.renew()
        assert wait_for(lambda: renewals_in(told.read_text()) >= office.n_renewals)


@pytest.fixture
def lab():
    with offline_ca_lab(nodes=1) as lab:
        yield lab
        no_crash(lab)


def test_readers_and_a_restart_find_deferred_renewals(lab):
    office = Office(lab)
    node = office.node
    office.defer()
    assert office.stored() >= office.n_renewals
    office.defer()
    assert renewals_in(node.ctl("events")) >= office.n_renewals
    office.defer()
    node.kill(at_once=True)
    node.start()
    assert wait_for(node.is_ready) and wait_for(lambda: office.stored() >= office.n_renewals)


def test_the_status_is_true_without_a_commit_and_a_new_lease_is_in_the_file_at_once(lab):
    office = Office(lab)
    node = office.node

    def polls_without_commit():
        office.defer()
        before = os.stat(f"{node.database}-wal").st_mtime_ns
        assert node.get("/metrics") == 200
        assert json.loads(node.ctl("status", "--json", check=False))["pools"][0]["used"] == 1
        return office.is_deferring() and os.stat(f"{node.database}-wal").st_mtime_ns == before
    assert wait_for(polls_without_commit)
    assert RawClient(lab, lab.add_client("guest", "02:00:00:00:aa:02")).obtain()
    assert wait_for(lambda: not office.is_deferring())
    assert wait_for(lambda: json.loads(node.ctl("status", "--json", check=False))["pools"][0]["used"] == 2)


@pytest.mark.parametrize("ask", [lambda node: node.get("/v1/machines") == 200,
                                 lambda node: node.ctl("sql", "select count(*) from leases")], ids=["thread", "process"])
def test_a_query_of_root_leaves_no_trace_on_the_disk(lab, ask):
    """For a week after a visit to the dashboard, a node makes such a query every ten seconds."""
    node = Office(lab).node

    def changes_nothing():
        before = os.stat(f"{node.database}-wal").st_ctime_ns
        assert ask(node)
        return os.stat(f"{node.database}-wal").st_ctime_ns == before
    assert wait_for(lambda: all(changes_nothing() for _ in range(5)))


def test_a_recovery_counts_the_renewals_that_are_only_in_the_log():
    with offline_ca_lab(nodes=5) as lab:
        office = Office(lab)
        ahead, behind, *others = lab.nodes.values()
        let_lead(lab, ahead)
        office.defer()
        assert wait_for(lambda: applied_index(behind) >= applied_index(ahead))
        behind.sql("select count(*) from leases")  # its database is now the newer one
        behind.kill(at_once=True)
        index = applied_index(ahead)
        assert wait_for(lambda: office.client.rebind() and applied_index(ahead) > index + 3)
        for node in (ahead, *others):
            node.kill(at_once=True)
        ahead.start()
        behind.start()
        words = [LEASEHOLD, "recover", "--dry-run", "--socket", behind.socket]
        assert wait_for(lambda: b"node 1 runs, and has newer leases" in subprocess.run(words, capture_output=True).stderr)
        no_crash(lab, killed=[3, 4, 5])


def test_a_hook_gets_renewals(lab, tmp_path):
    program = tmp_path / "hook"
    program.write_text(f"#!/bin/sh\ncat >> {tmp_path}/told\n")
    program.chmod(0o755)
    (tmp_path / "told").touch()
    expect_renewals(Office(lab, f"hook: {{program: {program}}}\n"), tmp_path / "told")


def test_a_stream_gets_renewals(lab, tmp_path):
    office = Office(lab)
    with open(tmp_path / "told", "w") as told:
        lab.spawn(office.node.namespace, LEASEHOLD, "events", "--follow", "--since", "0", "--socket", office.node.socket,
                  output=told)
    expect_renewals(office, tmp_path / "told")


@pytest.mark.parametrize("command, text, note", [
    ("settings check", network(lease="30m"), "about 0.3 GB a day"),
    ("settings check", network(lease="1h"), None),
    ("settings check", "networks: [{name: lan, ipv6: {lease-time: 10m, subnets: [{subnet: '2001:db8::/64'}]}}]", "lan has"),
    ("import dnsmasq", "dhcp-range=10.0.0.9,10.0.0.99,255.255.255.0,30m\n", "about 0.3 GB a day"),
    ("import dnsmasq", "dhcp-range=10.0.0.9,10.0.0.99,255.255.255.0,infinite\n", None),
], ids=["short", "an hour", "IPv6", "imported", "infinite"])
def test_short_leases_get_a_note(tmp_path, command, text, note):
    (tmp_path / "file").write_text(text)
    done = subprocess.run([LEASEHOLD, *command.split(), tmp_path / "file", "--socket", tmp_path / "none"],
                          capture_output=True, text=True)
    assert done.returncode == 0 and (note in done.stderr if note else "flash" not in done.stderr), done.stderr
