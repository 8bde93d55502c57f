"""A node serves on kernels and file systems that lack something, or names the cause; `platform check` says the same."""
import ctypes
import errno
import glob
import json
import mmap
import os
import re
import shutil
import socket
import subprocess
from contextlib import closing
from pathlib import Path

import faults
import pytest
from conftest import LEASEHOLD, ask_for_text, no_crash, offline_ca_lab
from dhcp6 import SOLICIT, ia_na, ia_pd
from lab import LAN, LAN6, PATIENCE_S, PEERS, Inside, wait_for
from rawclient import ACK, DISCOVER, OFFER, RawClient
from rawclient6 import Cable, Client6

LINUX_4_4 = "since-4.5"
SERVICE = f"{LAN}.5"
SETTINGS = f"""\
networks:
  - name: lan
    subnets: [{{subnet: {LAN}.0/24, pools: [{{range: {LAN}.100-{LAN}.200}}]}}]
"""
SETTINGS6 = f"""\
networks:
  - name: lan
    ipv6:
      subnets: [{{subnet: "{LAN6}::/64"}}]
      delegation: [{{prefix: "2001:db8:8000::/36", length: 56}}]
      routes: kernel
  - name: far
    ipv6: {{subnets: [{{subnet: "2001:db8:9::/64"}}]}}
"""
UNDER_INIT = """#!/bin/sh
[ "$1" = serve ] || exec {program} "$@"
exec unshare --pid --mount-proc --kill-child sh -ec 'for name in {shared}; do mount --mkdir --rbind $name {root}$name; done
    exec chroot {root} /{first} -c "{program} $*; true"' - "$@"
"""


@pytest.fixture
def lab():
    with offline_ca_lab(nodes=1, families="46") as made:
        yield made


@pytest.fixture
def node(lab):
    return lab.nodes[1]


@pytest.fixture
def data(lab, node):
    """The data directory, on ext4 whatever this machine has."""
    lab.mount_ext4(os.path.dirname(node.database), 64)
    return os.path.dirname(node.database)


@pytest.fixture
def host(lab):
    return lab.add_client("a", None)


def obtain(lab, host):
    with closing(RawClient(lab, host)) as client:
        ack = client.obtain()
    assert ack and ack.type == ACK, lab.nodes[1].log_text()
    return ack.yiaddr


def comes_back_with(node, addresses):
    node.start()
    return wait_for(lambda: node.is_ready() and addresses <= {row[0] for row in node.sql("select address from active_leases")})


def check(node, *before):
    """What `platform check` says in the place of the node: {name: "result: text"}."""
    directory = os.path.dirname(node.database)
    files = os.listdir(directory)
    variables = [f"{name}={value}" for name, value in node.environment.items()]
    done = subprocess.run(["ip", "netns", "exec", node.namespace, *before, "env", *variables, LEASEHOLD,
                           "platform", "check", directory, "--json"], capture_output=True, text=True)
    report = json.loads(done.stdout)
    has_failed = any(c["result"] == "failed" for c in report["checks"])
    assert (done.returncode, report["ok"]) == (int(has_failed), not has_failed)
    assert os.listdir(directory) == files
    return {c["name"]: f"{c['result']}: {c['text']}" for c in report["checks"]}


def problems(checks):
    return {name: text.split(":")[0] for name, text in checks.items() if not text.startswith("ok")}


def refusal(lab, node):
    """The last line of a node that does not start."""
    node.configure(lab.nodes, SETTINGS)
    node.start()
    assert node.process.wait(PATIENCE_S) > 0
    return node.log_text().splitlines()[-1]


# -- the log

@pytest.mark.parametrize("lacks,mode", [("aio", "direct"), ("direct", "buffered"), ("aio direct fallocate", "buffered"),
                                        (LINUX_4_4, "direct"), ("contexts", "")])
def test_every_ack_survives_a_power_cut_and_a_kernel_with_aio_reads_the_log(lab, node, data, host, lacks, mode):
    faults.set_kernel(lab, node, lacks)
    checks = check(node)
    assert not problems(checks) and f"write mode {mode}" in checks["log"]
    lab.start(SETTINGS)
    assert f"event=log-writes mode={mode}" in node.log_text()
    addresses = {obtain(lab, host) for _ in range(3)}
    faults.cut_power(lab, node)
    faults.set_kernel(lab, node, "")
    assert comes_back_with(node, addresses), node.log_text()
    no_crash(lab)


def is_cached(path):
    """Whether the page cache has the beginning of the file."""
    flags = ctypes.c_ubyte()
    with open(path, "r+b") as f, mmap.mmap(f.fileno(), 1) as page:
        assert ctypes.CDLL(None).mincore(ctypes.byref(ctypes.c_char.from_buffer(page)), 1, ctypes.byref(flags)) == 0
    return bool(flags.value & 1)


@pytest.mark.parametrize("lacks", ["aio", "direct"])
def test_a_failed_write_is_not_acknowledged_and_leaves_nothing_in_the_cache(lab, node, data, host, lacks):
    faults.set_kernel(lab, node, lacks)
    faults.make_failing(lab, node, "data/raft/open-")
    lab.start(SETTINGS)
    stored = obtain(lab, host)
    with closing(RawClient(lab, host)) as client:
        offer = wait_for(lambda: client.send(DISCOVER) or client.receive(1, (OFFER,)))
        faults.set_disk(node, errno.EIO)
        assert wait_for(lambda: client.request(offer, seconds=0.2) or not node.is_running()) is True
        assert client.receive(0.1, (ACK,)) is None
    assert node.process.returncode > 0
    assert not is_cached(min(glob.glob(f"{data}/raft/open-*")))
    faults.set_disk(node, 0)
    assert comes_back_with(node, {stored}), node.log_text()
    assert obtain(lab, host) != stored


def test_a_write_that_hangs_without_aio_does_not_stop_the_event_loop(lab, node, host):
    faults.set_kernel(lab, node, "aio")
    faults.make_failing(lab, node, "data/raft/open-")
    lab.start(SETTINGS)
    with closing(RawClient(lab, host)) as client:
        offer = wait_for(lambda: client.send(DISCOVER) or client.receive(1, (OFFER,)))
        with faults.hanging(lab, node):
            assert client.request(offer, seconds=1) is None
            node.wait_until(lambda status: status["members"])
        assert client.obtain().type == ACK


# -- Linux 4.4

def test_hooks_and_sql_run_without_pidfds(lab, node, host):
    hook = Path(lab.folder, "hook")
    hook.write_text('#!/bin/sh\ncat >>"$0.input"\n')
    hook.chmod(0o755)
    events = Path(f"{hook}.input")
    events.touch()
    faults.set_kernel(lab, node, LINUX_4_4)
    lab.start(SETTINGS, f"hook: {{program: {hook}}}\n")
    assert wait_for(lambda: obtain(lab, host) and events.read_text(), interval=0.5)  # a new hook gets no past events
    for address in (obtain(lab, host), obtain(lab, host)):
        assert wait_for(lambda: address in events.read_text())
        assert wait_for(lambda: address in node.ctl("sql", "select address from leases", check=False))


def test_dhcpv6_and_its_routes_work_with_old_sockets(lab, node, host):
    faults.set_kernel(lab, node, LINUX_4_4)
    lab.start(SETTINGS6)
    with Cable(lab, host) as cable:
        stray, client = Client6(cable), Client6(cable)
        stray.send_octets(stray.build(SOLICIT, ia_na()), to="ff02::1")
        sent = []
        assert wait_for(lambda: sent.append(client.send(SOLICIT, ia_na())) or client.receive(PATIENCE_S / 4))
        received = node.wait_until(lambda status: status["counters"]["datagrams_received"])
        assert received <= len(sent), "not once for each socket, nor the stray"
        prefix = client.obtain(ia_na(), ia_pd(1)).prefixes[0]
        assert wait_for(lambda: (client.hw_address,) in node.sql("select hw_address from leases6"))
        assert wait_for(lambda: prefix in node.routes6())
        assert client.release() and wait_for(lambda: prefix not in node.routes6())
    no_crash(lab)


def test_a_firewall_is_noticed_with_old_packet_sockets(lab, node, host):
    faults.set_kernel(lab, node, LINUX_4_4)
    lab.start(SETTINGS)
    lab.run_in(node.namespace, *"iptables -A INPUT -i lan0 -p udp --dport 67 -j DROP".split())
    with closing(RawClient(lab, host)) as client:
        assert wait_for(lambda: client.send(DISCOVER) or "event=link-filtered" in node.log_text(), 2 * PATIENCE_S, 0.5)


def test_a_service_address_is_recognised_without_its_mark(lab, node):
    """The test renews what a killed node would leave, because a start may take longer than its lifetime."""
    def put(address, seconds):
        lab.ip(node.namespace, "address", "replace", address, "dev", "lan0", "valid_lft", seconds, "preferred_lft", seconds)

    def renew():
        put(f"{SERVICE}/32", "3")
        put(f"{LAN}.6/24", "3")
    faults.set_kernel(lab, node, LINUX_4_4)
    node.configure(lab.nodes, SETTINGS + f"    service-address: {SERVICE}\n")
    put(f"{LAN}.7/32", "600")
    renew()
    node.start()
    assert wait_for(lambda: renew() or "event=started" in node.log_text())
    assert re.findall(r"service-address-left-over interface=lan0 address=(\S+)", node.log_text()) == [SERVICE]


def test_an_interface_is_placed_by_its_routes_without_fib_lookups(lab, node):
    def link():
        return wait_for(node.status)["networks"][0]
    faults.set_kernel(lab, node, LINUX_4_4)
    lab.start(SETTINGS)
    for routes, is_misplaced in (([], True),
                                 (["default dev lan0", f"{LAN}.0/24 dev peer0"], True),
                                 (["192.168.0.0/16 dev lan0", f"{LAN}.0/24 via 172.30.0.9"], True),
                                 (["default via 172.30.0.9", f"{LAN}.0/24 dev lan0"], False)):
        lab.ip(node.namespace, "-4", "address", "flush", "dev", "lan0")
        assert wait_for(lambda: not link()["open"])
        with faults.stopped(lab, node):
            lab.ip(node.namespace, "address", "add", "172.30.0.1/24", "dev", "lan0")
            for route in routes:
                lab.ip(node.namespace, "route", "replace", *route.split())
        assert wait_for(lambda: link()["open"] and link()["misplaced"] == is_misplaced), routes


# -- causes

@pytest.mark.parametrize("lacks,name,cause", [("getrandom", "kernel", "the kernel lacks getrandom()"),
                                              ("mappings", "database", "the file system lacks shared mappings"),
                                              ("packet", "raw sockets", "CONFIG_PACKET")])
def test_the_node_and_the_check_name_what_is_missing(lab, node, data, lacks, name, cause):
    faults.set_kernel(lab, node, lacks)
    checks = check(node)
    assert problems(checks) == {name: "failed"} and cause in checks[name]
    assert cause in refusal(lab, node)


def test_a_node_serves_where_the_check_finds_only_limits(lab, node, host):
    lab.mount_small(os.path.dirname(node.database), 64)
    faults.set_kernel(lab, node, "ipv6 memfd")
    assert problems(check(node)) == dict.fromkeys(["directory", "programs", "IPv6"], "limited")
    lab.start(SETTINGS)
    assert obtain(lab, host)


def test_the_check_finds_missing_rights_a_taken_port_and_a_missing_directory(node, data):
    for capability, name, result in (("net_raw", "raw sockets", "failed"), ("net_bind_service", "port 67", "failed"),
                                     ("net_admin", "addresses", "limited")):
        text = check(node, "setpriv", f"--bounding-set=-{capability}", "--inh-caps=-all")[name]
        assert text.startswith(result) and capability.upper() in text
    with Inside(node.namespace), socket.socket(type=socket.SOCK_DGRAM) as other:
        other.bind(("", 67))
        assert problems(check(node)) == {"port 67": "limited"}
        done = subprocess.run([LEASEHOLD, "platform", "check", f"{data}/none"], capture_output=True, text=True)
    assert done.returncode == 1 and f"directory    failed   {data}/none: No such file or directory\n" in done.stdout


def test_the_check_names_the_cost_of_btrfs(lab, node, data):
    faults.set_kernel(lab, node, "ext4")
    assert re.fullmatch("limited: .* Btrfs writes .*", check(node)["directory"])


@pytest.mark.parametrize("first, mark, installation, is_logged", [
    ("init", "none", "other", True), ("tini", "none", "container", False), ("init", "openwrt_release", "other", False)])
def test_a_node_on_a_router_logs_no_renewals(lab, node, host, first, mark, installation, is_logged):
    """A shell with the name @first is the first process, in a root that has no file of a container's engine."""
    root, script = Path(lab.folder, "root"), Path(lab.folder, "contained")
    (root / "etc").mkdir(parents=True)
    (root / "etc" / mark).touch()
    shutil.copy("/bin/sh", root / first)
    shared = f"/usr /lib* /proc /sys /dev {node.folder} {lab.pki} {os.path.dirname(LEASEHOLD)}"
    script.write_text(UNDER_INIT.format(program=LEASEHOLD, shared=shared, root=root, first=first))
    script.chmod(0o755)
    node.program = str(script)
    lab.start(SETTINGS)
    with closing(RawClient(lab, host)) as client:
        assert client.obtain()  # within a second, the next request would count as a repetition
        assert wait_for(lambda: client.rebind() and re.search('"RENEWED".* [1-9]', ask_for_text(node, "GET", "/metrics")[2]),
                        interval=1.1)
    assert obtain(lab, lab.add_client("b", None)) and wait_for(lambda: node.log_text().count("reason=BOUND") >= 2)
    assert (node.status()["members"][0]["installation"], "reason=RENEWED" in node.log_text()) == (installation, is_logged)
    node.kill()


def test_only_the_key_of_an_unmapped_owner_may_be_world_readable(lab, node):
    def set_key(owner, mode):
        os.chown(node.certificate("key"), owner, owner)
        os.chmod(node.certificate("key"), mode)
    set_key(65534, 0o644)
    assert "chmod o=" in refusal(lab, node)
    contained = Path(lab.folder, "contained")
    contained.write_text("#!/bin/sh\nexec unshare --map-root-user --net sh -ec "
                         f"'ip link set lo up; ip address add {PEERS}.1 dev lo; exec \"$@\"' - {LEASEHOLD} \"$@\"\n")
    contained.chmod(0o755)
    node.program = str(contained)
    for owner, mode, cause in ((0, 0o644, "chmod o="), (1234, 0o600, "its owner is unknown"), (1234, 0o666, "world-writable")):
        set_key(owner, mode)
        assert cause in refusal(lab, node)
    set_key(1234, 0o644)
    node.start()
    assert wait_for(lambda: "event=started" in node.log_text()), node.log_text()
    assert "warning event=key-exposed" in node.log_text()
