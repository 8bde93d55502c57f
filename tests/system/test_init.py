"""The first hour: `leasehold init` on machines that have the package alone, and every command that it prints.

Between the machines of the test `ssh` is a script that runs the command on the machine with this address.
"""
import os
import pty
import re
import socket
import subprocess

import pytest
from lab import PATIENCE_S, wait_for
from office import Office, Page, lease, machine, printed, refused, roles, serving
from old_servers import OldServer

MEMBER = re.compile(r'{id: (\d+), address: "?([^"}]+)"?}')


@pytest.fixture()
def office():
    with Office() as office:
        yield office


def test_one_machine_serves_and_becomes_three(office):
    """OFFLINE-CA.md: a lease from one machine, which two others know when they have joined."""
    page = Page("guides/OFFLINE-CA.md")
    first, *others = [machine(office, n, f"192.168.1.{n + 1}") for n in (1, 2, 3)]
    typed = page.block("leasehold init\n").splitlines()
    assert len(typed) == 2
    shown = first.sh(typed[0])
    assert typed[1] in printed(shown), shown
    for line in printed(shown):
        first.sh(line)
    assert wait_for(lambda: serving(first) == [1]), first.log()
    address = lease(office, "one")
    assert "socket-group" not in first.log()

    told = refused(first, typed[0])
    assert "exists already" in told and "--join" in told

    for line in printed(first.sh(page.block("leasehold init --join"))):
        first.sh(line)
    assert wait_for(lambda: roles(first) == ["voter"] * 3), others[0].log()
    for one in (first, *others):
        assert wait_for(lambda m=one: serving(m) == [1, 2, 3]), one.log()
        assert wait_for(lambda m=one: address in m.sh("leasehold lease list")), one.name
        assert "\n  join: yes\n" in one.sh("cat /etc/leasehold/node.yaml")  # an empty disk begins no second cluster
        assert one.sh("stat -c '%a %U %G' /etc/leasehold/node.key") == "600 leasehold leasehold\n"
        assert one.sh("find /etc /run /var/lib -name 'ca.key'") == ""


def members(machine, path="/etc/leasehold/node.yaml"):
    """Who stands in a node.yaml, which the server takes."""
    machine.sh(f"leasehold settings check {path}")
    return {int(n): address for n, address in MEMBER.findall(machine.sh(f"cat {path}"))}


def test_a_machine_comes_back_as_a_new_node(office):
    """Whom the cluster has removed is in no file that is written, and his data folder is moved away."""
    first, second, third = [machine(office, n, f"192.168.1.{n + 1}") for n in (1, 2, 3)]
    for line in ("leasehold init", "systemctl enable --now leasehold"):
        first.sh(line)
    for line in printed(first.sh("leasehold init --join 192.168.1.3,192.168.1.4")):
        first.sh(line)
    assert wait_for(lambda: roles(first) == ["voter"] * 3), third.log()
    first.sh("leasehold node remove 3")

    typed = printed(first.sh("leasehold init --join 192.168.1.4"))
    now = {1: "192.168.1.2:6767", 2: "192.168.1.3:6767", 4: "192.168.1.4:6767"}
    assert members(first) == members(first, "pki/node-4/node.yaml") == now
    assert wait_for(lambda: roles(first) == ["voter"] * 2), first.log()
    for line in typed:
        first.sh(line)
    assert wait_for(lambda: roles(first) == ["voter"] * 3), third.log()
    assert "raft" in third.sh("ls /var/lib/leasehold.node-3")
    first.sh("systemctl restart leasehold")
    assert wait_for(lambda: serving(first) == [1, 2, 4]), first.log()

    for address, node in (("192.168.1.2", 1), ("192.168.1.9,192.168.1.4", 4)):
        assert f"node {node}, a member, has the address" in refused(first, f"leasehold init --join {address}")
    assert "expected the addresses" in refused(first, "leasehold init --join 192.168.1.9,192.168.1.9")
    assert members(first) == now

    first.sh("leasehold init --join 192.168.1.9")  # and nobody adds it
    assert members(first) == {**now, 5: "192.168.1.9:6767"}
    first.sh("leasehold init --join 192.168.1.9")
    assert members(first) == {**now, 6: "192.168.1.9:6767"}

    first.sh("echo '# mine' >>/etc/leasehold/node.yaml; cp /etc/leasehold/node.yaml /run/before")
    told = first.sh("leasehold init --join 192.168.1.10 2>&1")
    assert "was changed by hand" in told and "pki/node-7/node.yaml" in told
    first.sh("cmp /etc/leasehold/node.yaml /run/before")
    assert members(first, "pki/node-7/node.yaml") == {**now, 6: "192.168.1.9:6767", 7: "192.168.1.10:6767"}


SIGN_IN = """\
  sign-in:
    issuer: "https://id.example.net/realms/office"
    client-id: leasehold
    secret-file: /etc/leasehold/sign-in.secret
    url: https://dhcp1.example.net:8443
    ca: /usr/local/share/provider.pem
    groups-claim: realm_access.roles
    name-claim: email
    scopes: [profile, teams]
    roles:
      admin: [network-admins, "a: b"]
      operate: [help-desk]
      read: [staff]
"""


def test_a_server_that_joins_gets_the_sign_in_and_a_witness_does_not(office):
    first = machine(office, 1, "192.168.1.2")
    first.sh("leasehold init --web yes && systemctl enable --now leasehold")
    assert wait_for(lambda: serving(first) == [1]), first.log()
    first.write("/etc/leasehold/node.yaml", first.sh("cat /etc/leasehold/node.yaml") + SIGN_IN)
    first.write("/etc/leasehold/sign-in.secret", "open sesame\n")
    told = first.sh("leasehold init --join 192.168.1.3 --witness 10.9.0.5 2>&1")
    assert first.sh("cat pki/node-2/node.yaml").endswith(re.sub("    url: .*\n", "", SIGN_IN))
    assert first.sh("cat pki/node-2/sign-in.secret; stat -c %a pki/node-2/sign-in.secret") == "open sesame\n640\n"
    assert re.findall(r"register (\S+)", told) == ["https://192.168.1.3:8443/v1/sign-in/return"]
    assert "sign-in: put /usr/local/share/provider.pem on the host of node 2" in told
    assert "sign-in" not in first.sh("ls pki/node-3; cat pki/node-3/node.yaml")
    assert first.sh("cat /etc/leasehold/node.yaml").endswith(SIGN_IN)


def test_no_node_joins_a_cluster_that_has_not_begun(office):
    """With join: yes in its file, the first node would wait for others for ever."""
    first = machine(office, 1, "192.168.1.2")
    first.sh("leasehold init")
    assert "no node answers" in refused(first, "leasehold init --join 192.168.1.3")
    assert members(first) == {1: "192.168.1.2:6767"}
    assert "join: yes" not in first.sh("cat /etc/leasehold/node.yaml")


def test_three_machines_are_made_from_a_desk(office):
    """OFFLINE-CA.md: the same for three that are new, from a machine that is none of them."""
    nodes = [machine(office, n, f"192.168.1.{n + 1}") for n in (1, 2, 3)]
    desk = machine(office, "desk", "192.168.1.99")
    typed = Page("guides/OFFLINE-CA.md").block("leasehold init --nodes")
    for line in printed(desk.sh(typed)):
        desk.sh(line)
    assert wait_for(lambda: serving(nodes[0]) == [1, 2, 3]), nodes[0].log()
    assert lease(office, "three").startswith("192.168.1.")


def test_another_server_in_the_network_is_told_and_nothing_fails(office):
    first, other = machine(office, 1, "192.168.1.2"), f"{office.lab.prefix}other"
    alone = first.sh("leasehold init --json --router none --dns none 2>/run/alone")
    assert "DHCP server" not in first.sh("cat /run/alone")
    office.lab.add_namespace(other)
    office.lab.plug(other, "lan0", "lan", "192.168.1.1/24")
    with OldServer(office.lab, other, "dnsmasq", "port=0\ndhcp-range=192.168.1.210,192.168.1.220,1h\n"):
        assert first.sh("leasehold init --json --router none --dns none --force 2>/run/beside") == alone
    told = first.sh("cat /run/beside")
    assert "eth0: another DHCP server answers there: 192.168.1.1\n" in told and "switch it off before" in told


def test_the_server_says_when_it_can_be_asked(office):
    """As the unit wants it (Type=notify): after a start there is an answer. The folder of the socket is made, too."""
    first = machine(office, 1, "192.168.1.2")
    assert "--router ADDRESS gives them one" in first.sh("leasehold init 2>&1; rm -rf /run/leasehold")
    path = os.path.join(office.folder, "notify")
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as told:
        told.bind(path)
        told.settimeout(PATIENCE_S)
        first.sh("mkdir -p /run/systemd/system")
        first.sh(f"NOTIFY_SOCKET={path} setsid leasehold serve --config /etc/leasehold/node.yaml "
                 "</dev/null >/run/server.log 2>&1 & echo $! >/run/server.pid")
        assert told.recv(64) == b"READY=1"
        shown = first.sh("leasehold status")
        assert "cluster office" in shown and "CRITICAL" not in shown  # its network.yaml is on the way
        assert wait_for(lambda: '"installation": "systemd"' in first.sh("leasehold status --json"))


def test_an_own_address_from_dhcp_is_told(office):
    first = machine(office, 1, "192.168.1.2")
    assert "from a DHCP server" not in first.sh("leasehold init 2>&1")
    first.sh("ip address change 192.168.1.2/24 dev eth0 valid_lft 3600 preferred_lft 3600")
    assert "eth0: this host has its address 192.168.1.2 from a DHCP server" in first.sh("leasehold init --force 2>&1")


def test_the_link_is_printed_when_the_node_serves(office):
    first = machine(office, 1, "192.168.1.2")
    first.sh("mkdir -p /run/systemd/system")
    terminal, inner = pty.openpty()
    process = subprocess.Popen(first.words("exec leasehold init --router none --dns none"),
                               stdin=inner, stdout=inner, stderr=inner)
    os.close(inner)
    os.write(terminal, b"\n" * 12)
    shown = b""
    while b"https://192.168.1.2:8443/" not in shown:
        shown += os.read(terminal, 4096)
    log = first.log()
    process.terminate()
    process.wait(PATIENCE_S)
    os.close(terminal)
    assert b"The node serves. Open its dashboard" in shown and "event=settings" in log, log


def test_a_host_whose_only_resolver_is_local_suggests_none(office):
    first = machine(office, 1, "192.168.1.2")
    first.sh("rm -f /etc/resolv.conf; echo nameserver 127.0.0.53 >/etc/resolv.conf")
    assert "--dns ADDRESS gives them one" in first.sh("leasehold init 2>&1")
    assert "domain-name-servers" not in first.sh("cat /etc/leasehold/network.yaml")


def test_a_person_is_asked(office):
    """On a terminal: a suggestion is taken with Enter, and a wrong answer is asked again."""
    first = machine(office, 1, "192.168.1.2")
    terminal, inner = pty.openpty()
    process = subprocess.Popen(first.words("leasehold init"), stdin=inner, stdout=inner, stderr=inner)
    os.close(inner)
    os.write(terminal, b"\n192.168.2.1-192.168.2.9\n192.168.1.50-192.168.1.60\nnone\n192.168.1.53\n"
                       b"yes\noffice.internal\nme\nops@example.net\nperhaps\nno\n")
    shown = b""
    try:
        while chunk := os.read(terminal, 4096):
            shown += chunk
    except OSError:  # its other end is closed
        pass
    os.close(terminal)
    assert process.wait(PATIENCE_S) == 0, shown
    assert b"expected addresses of the subnet" in shown
    written = first.sh("cat /etc/leasehold/network.yaml")
    assert "192.168.1.50-192.168.1.60" in written and "domain-name-servers: [192.168.1.53]" in written
    assert "routers" not in written
    assert b"expected a domain with a dot" in shown and "names: {zone: office.internal}" in written
    assert b"leasehold names forward" in shown
    assert b"expected a mail address" in shown and '- mail: "ops@example.net"' in first.sh("cat /etc/leasehold/node.yaml")
    assert b"expected yes, no, or a port" in shown and "https" not in first.sh("cat /etc/leasehold/node.yaml")


def test_ipv6_is_suggested_where_the_interface_has_a_prefix_that_stays(office):
    """A script gets IPv6 only when it asks, and nobody by Enter a prefix that a provider may change."""
    first = machine(office, 1, "192.168.1.2")
    office.lab.set_ipv6(first.namespace, "eth0/disable_ipv6", 0)
    office.lab.ip(first.namespace, "address", "add", "2001:db8:1::2/64", "dev", "eth0", "nodad")
    office.lab.ip(first.namespace, "address", "add", "2001:db8:2::2/64", "dev", "eth0", "nodad",
                  "valid_lft", "900", "preferred_lft", "900")
    init = "leasehold init --force --interface eth0 --nodes 10.9.0.1 --subnet 10.9.0.0/24 --pool 10.9.0.9 --router none"
    init += " --dns none --names no --notify no --web no --folder pki6"
    written = "cat pki6/node-1/network.yaml"
    first.sh(init)
    assert "ipv6" not in first.sh(written)
    first.sh(f"{init} --subnet6 yes")
    assert sorted(re.findall(r"2001:db8:\d::/64", first.sh(written))) == ["2001:db8:1::/64", "2001:db8:2::/64"]
    terminal, inner = pty.openpty()
    os.write(terminal, b"2001:db8::1\n\n")
    subprocess.run(first.words(init), stdin=inner, stdout=inner, stderr=inner, check=True, timeout=PATIENCE_S)
    shown = os.read(terminal, 4096)
    os.close(terminal)
    os.close(inner)
    assert b"[2001:db8:1::/64]: " in shown
    assert re.findall(r"2001:db8:\d::/64", first.sh(written)) == ["2001:db8:1::/64"]
