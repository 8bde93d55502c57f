"""The node.yaml of nodes from `setup` and `join`: which one is in use, its optional keys, and the advice of such a node."""
import contextlib
import json
import subprocess
import textwrap

import pytest
from joining import HOME, NODE_YAML, assert_cluster, three_nodes
from lab import PATIENCE_S, wait_for
from office import Office, Page, lease, refused
from receiver_servers import WebServer, make_tls

HIDING = "/etc/leasehold/node.yaml"
PROGRAM = '#!/bin/sh\necho "$LEASEHOLD_EVENT $LEASEHOLD_ADDRESS" >>/run/leasehold/told\n'
SERVE = "timeout 30 leasehold serve"


@pytest.fixture(scope="module")
def office():
    with Office() as office:
        three_nodes(office)
        yield office


@contextlib.contextmanager
def stopped(office, number):
    node = office.machines[number]
    node.sh("systemctl stop leasehold")
    yield node
    node.sh("systemctl start leasehold")
    assert_cluster(office.machines)


def test_the_status_names_the_file_in_use(office):
    node = office.machines[2]
    assert f"configured by {NODE_YAML}\n" in node.sh("leasehold status")
    node.sh(f"cp -p {NODE_YAML} {HIDING}; systemctl restart leasehold")
    assert wait_for(lambda: node.status().get("config_file") == HIDING)
    node.sh(f"rm {HIDING}; systemctl restart leasehold")
    assert_cluster(office.machines)


@pytest.mark.parametrize("text", ["names: {keys: /etc/leasehold/dns.keys}\n", ""])
def test_the_error_of_a_file_names_the_one_that_it_hides(office, text):
    with stopped(office, 1) as node:
        node.write(HIDING, text)
        for command in (SERVE, "leasehold snapshot rotate /var/backups"):
            assert f"{HIDING} hides {NODE_YAML}" in refused(node, command)
        assert "hides" not in refused(node, f"mv {HIDING} other.yaml; {SERVE} --config other.yaml")


def test_the_advice_for_a_damaged_key_needs_no_ca(office):
    with stopped(office, 3) as node:
        node.sh(f"cp {HOME}/node.key kept; echo damaged >{HOME}/node.key")
        said = node.sh(f"{SERVE} --config {NODE_YAML} 2>&1", status=1)
        assert "leasehold node invite --replace 3" in said and "pki" not in said
        node.sh(f"cat kept >{HOME}/node.key")


def test_commands_for_the_other_kind_of_node_point_to_tokens(office):
    node = office.machines[1]
    for command in ("node rejoin 2", "init", "init --join 192.168.1.9", "init --witness 192.168.1.9", "pki renew 1"):
        assert "leasehold node invite" in refused(node, f"leasehold {command}"), command
    assert "leasehold node invite" in node.sh("leasehold node add 9 192.168.1.9:6767 --standby 2>&1; leasehold node remove 9")
    assert_cluster(office.machines)


def test_the_commands_for_tsig_keys(office):
    node = office.machines[3]
    node.write("dns.keys", 'key "leasehold" { algorithm hmac-sha512; secret "YQ=="; };')
    assert "hmac-sha512" in node.sh(Page("guides/SECURITY.md").block("names key add"))
    assert json.loads(node.sh("leasehold names key list --json")) == []


def test_the_hook_of_the_manual_is_called_also_with_the_leader_down(office):
    page, pem = Page("guides/MONITORING.md"), f"{office.folder}/ops.pem"
    tls = make_tls(["ops.example.net"], pem, f"{office.folder}/ops.key")
    with contextlib.ExitStack() as stack:
        webs = [stack.enter_context(contextlib.closing(WebServer(m.namespace, 443, tls))) for m in office.machines.values()]
        for node in office.machines.values():
            node.write("/etc/hosts", "127.0.0.1 localhost ops.example.net\n")
            node.sh(f"cat {pem} >/etc/ssl/certs/ca-certificates.crt; mount -t tmpfs -o mode=755 none /usr/local/sbin")
            node.write("/usr/local/sbin/on-lease", PROGRAM)
            typed = page.block("install -m 0640")
            subprocess.run(node.words(typed), input="sesame\n", text=True, check=True)
            node.write(NODE_YAML, textwrap.dedent(page.block("hook:")), ">>")
            node.sh("chmod 755 /usr/local/sbin/on-lease\n" + page.block("systemctl restart"))
            assert_cluster(office.machines)
        leader = wait_for(lambda: office.machines[1].status().get("leader"))
        with stopped(office, leader):
            others = {n: m for n, m in office.machines.items() if n != leader}
            assert_cluster(others, [leader])
            address = lease(office, "laptop")
            assert wait_for(lambda: any(m.try_(f"grep -x 'bound {address}' /run/leasehold/told") == 0 for m in others.values()))
            assert wait_for(lambda: any(address.encode() in r.body and r.headers["Authorization"] == "Bearer sesame"
                                        for web in webs for r in web.requests))


def test_the_steps_of_an_alert_name_the_file(office):
    node = office.machines[2]
    node.write(NODE_YAML, 'names: {listen: "192.168.1.3:5300", keys: /run/dns.keys}\n', ">>")
    node.sh("install -m 0644 dns.keys /run/dns.keys; systemctl restart leasehold")

    def steps():
        return [a["steps"][0] for a in node.status().get("alerts", []) if a["kind"] == "dns-keys-exposed"]
    assert f"that {NODE_YAML} names" in wait_for(steps, 2 * PATIENCE_S)[0]
    assert_cluster(office.machines)


def test_a_recovery_keeps_the_keys_and_the_edited_file(office):
    node = office.machines[2]
    node.sh("leasehold names key add dns.keys")
    before = node.sh(f"cat {NODE_YAML}")
    for number in (1, 3):
        office.machines[number].sh("systemctl stop leasehold")
    assert wait_for(lambda: node.try_("leasehold recover --yes") == 0, 3 * PATIENCE_S), node.log()
    assert wait_for(lambda: node.status().get("majority"))
    assert "hmac-sha512" in node.sh("leasehold names key list") and node.sh(f"cat {NODE_YAML}") == before
