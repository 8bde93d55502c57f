"""Kea's control API beside the real Kea: the same configuration, the same clients, the same commands through kea-shell.

The answers are equal in their results, members, types and values, but for what DIFFERENCES lists. docs/API.md lists the same.
"""
import contextlib
import glob
import json
import os
import socket
import subprocess

import https
import pytest
from conftest import LEASEHOLD, ROOT, no_crash, offline_ca_lab
from dhcp6 import duid_ll, ia_na, ia_pd
from kea_shell import kea_shell, signed_in
from lab import LAN6, wait_for
from old_servers import ADDRESS, UNPACKED, OldServer
from rawclient import RawClient
from rawclient6 import Cable, Client6

HOOKS = [{"library": glob.glob(f"{UNPACKED}/lib/*/kea/hooks/libdhcp_{name}_cmds.so")[0]} for name in ("lease", "stat")]
MACS = [bytes([2, 0, 0, 0, 0x4b, n]) for n in range(1, 5)]
DUIDS = [duid_ll(mac) for mac in MACS]
COMMON = {"interfaces-config": {"interfaces": ["lan0"]}, "lease-database": {"type": "memfile", "persist": False},
          "valid-lifetime": 4000, "decline-probation-period": 3600}

# The subnets of IPv4 have no ids, so Kea counts them. Reservations make both servers choose the same addresses.
DHCP4 = {
    **COMMON,
    "subnet4": [{
        "subnet": "192.168.77.0/24", "interface": "lan0", "pools": [{"pool": "192.168.77.100-192.168.77.100"}],
        "option-data": [{"name": "routers", "data": "192.168.77.254"}],
        "reservations": [{"hw-address": MACS[i].hex(":"), "ip-address": f"192.168.77.{13 - i}", "hostname": f"host{i}",
                          "boot-file-name": "pxelinux.0", "option-data": [{"name": "ntp-servers", "data": "10.1.1.1, 10.1.1.2"}]}
                         for i in range(3)],
    }, {"subnet": "10.9.0.0/24", "pools": [{"pool": "10.9.0.10-10.9.0.29"}]}],
    "shared-networks": [{"name": "far", "subnet4": [{"subnet": "10.8.0.0/24", "pools": [{"pool": "10.8.0.10-10.8.0.19"}]}]}],
}
DHCP6 = {
    **COMMON, "preferred-lifetime": 3000, "server-id": {"type": "LL", "htype": 1, "identifier": "020000000547", "persist": False},
    "subnet6": [{
        "id": 60, "subnet": f"{LAN6}::/64", "interface": "lan0", "pools": [{"pool": f"{LAN6}::100-{LAN6}::100"}],
        "pd-pools": [{"prefix": "2001:db8:8000::", "prefix-len": 52, "delegated-len": 56}],
        "option-data": [{"name": "dns-servers", "data": "2001:db8::53"}],
        "reservations": [{"duid": DUIDS[i].hex(":"), "ip-addresses": [f"{LAN6}::{13 - i}"], "hostname": f"host{i}",
                          "prefixes": [f"2001:db8:8000:{i + 1}00::/56"]} for i in range(2)],
    }],
}


def by_identifier(kind, value, subnet, **more):
    return {"identifier-type": kind, "identifier": value.hex(":"), "subnet-id": subnet, **more}


COMMANDS4 = [
    ("version-get", None), ("status-get", None), ("no-such-command", None), ("lease6-get-all", None),
    ("lease4-get-all", None), ("lease4-get-all", {"subnets": [2]}), ("lease4-get-all", {"subnets": [1, 3, 77]}),
    ("lease4-get-all", {"subnets": "1"}),
    ("lease4-get-page", {"from": "start", "limit": 2}), ("lease4-get-page", {"from": "192.168.77.12", "limit": 9}),
    ("lease4-get-page", {"from": "192.168.77.100", "limit": 2}), ("lease4-get-page", {"from": "0.0.0.0", "limit": 1}),
    ("lease4-get-page", {"from": "start", "limit": 0}), ("lease4-get-page", {"from": "start"}),
    ("lease4-get-page", {"from": "::", "limit": 1}),
    ("lease4-get", {"ip-address": "192.168.77.13"}), ("lease4-get", {"ip-address": "192.168.77.100"}),
    ("lease4-get", {"ip-address": "192.168.77.99"}), ("lease4-get", {"ip-address": "nonsense"}), ("lease4-get", None),
    ("lease4-get", by_identifier("hw-address", MACS[1], 2)), ("lease4-get", by_identifier("hw-address", MACS[1], 1)),
    ("lease4-get", by_identifier("client-id", b"\0first", 2)),
    ("lease4-get-by-hw-address", {"hw-address": MACS[0].hex(":")}),
    ("lease4-get-by-hw-address", {"hw-address": "02:00:00:00:00:77"}),
    ("lease4-get-by-hw-address", {"hw-address": "z"}), ("lease4-get-by-client-id", {"client-id": b"\0first".hex(":")}),
    ("lease4-get-by-hostname", {"hostname": "HOST1"}), ("lease4-get-by-hostname", {"hostname": "host*"}),
    ("lease4-get-by-hostname", {"hostname": ""}),
    ("stat-lease4-get", None), ("stat-lease4-get", {"subnet-id": 3}), ("stat-lease4-get", {"subnet-id": 9}),
    ("stat-lease4-get", {"subnet-range": {"first-subnet-id": 2, "last-subnet-id": 8}}),
    ("lease4-del", {"ip-address": "192.168.77.13"}), ("lease4-del", {"ip-address": "192.168.77.13"}),
    ("lease4-get", {"ip-address": "192.168.77.13"}), ("lease4-del", by_identifier("hw-address", MACS[1], 2)),
    ("lease4-get-all", None), ("stat-lease4-get", {"subnet-id": 2}), ("lease4-del", {"ip-address": "192.168.77.100"}),
]
PREFIX = {"ip-address": "2001:db8:8000:100::", "type": "IA_PD"}
COMMANDS6 = [
    ("version-get", None), ("status-get", None), ("lease6-get-all", None), ("lease6-get-all", {"subnets": [60]}),
    ("lease6-get-all", {"subnets": [1]}), ("lease6-get-page", {"from": "start", "limit": 2}),
    ("lease6-get-page", {"from": f"{LAN6}::100", "limit": 1}), ("lease6-get-page", {"from": PREFIX["ip-address"], "limit": 5}),
    ("lease6-get-page", {"from": "ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff", "limit": 5}),
    ("lease6-get", {"ip-address": f"{LAN6}::13"}), ("lease6-get", PREFIX), ("lease6-get", {**PREFIX, "type": "IA_NA"}),
    ("lease6-get", {"ip-address": "2001:db8:8000:200::"}), ("lease6-get", {**PREFIX, "type": "other"}),
    ("lease6-get", by_identifier("duid", DUIDS[0], 60, iaid=5, type="IA_NA")),
    ("lease6-get", by_identifier("duid", DUIDS[0], 60, iaid=7, type="IA_PD")),
    ("lease6-get", by_identifier("duid", DUIDS[0], 60, iaid=6, type="IA_NA")),
    ("lease6-get-by-duid", {"duid": DUIDS[1].hex(":")}), ("lease6-get-by-duid", {"duid": DUIDS[2].hex(":")}),
    ("lease6-get-by-hostname", {"hostname": "host0"}), ("stat-lease6-get", None),
    ("lease6-del", {"ip-address": f"{LAN6}::13"}), ("lease6-del", PREFIX), ("lease6-del", PREFIX), ("lease6-get-all", None),
]

# Members whose values are each server's own; only their types are compared.
OWN = {"cltt", "pid", "uptime", "reload", "extended", "timestamp", "text"}

# (command, member, how it differs)
DIFFERENCES = {
    ("lease4", "client-id", "only here"), ("lease6", "duid", "value"),
    ("stat-lease4-get", "cumulative-assigned-addresses", "value"), ("stat-lease6-get", "cumulative-assigned-nas", "value"),
    ("stat-lease6-get", "cumulative-assigned-pds", "value"), ("stat-lease6-get", "declined-addresses", "only here"),
    ("status-get", "multi-threading-enabled", "only in Kea"), ("status-get", "sockets", "only in Kea"),
}

# The requests whose results differ, and how. Nothing else of their answers is compared.
OTHER_RESULTS = [(4, "lease6-get-all", None, 3, 2), (4, "lease4-del", {"ip-address": "192.168.77.100"}, 0, 1),
                 (6, "lease6-get", {"ip-address": "2001:db8:8000:200::"}, 3, 0)]


def serve_clients(lab, bridge):
    """Three clients of IPv4 and two of IPv6 take their reservations. One more of each declines the only address of the pool."""
    namespace = lab.add_client(bridge, "02:00:00:00:aa:aa", bridge)
    for mac, client_id in zip(MACS, (b"\0first", b"\1" + MACS[1], None, None)):
        client = RawClient(lab, namespace, mac=mac, client_id=client_id)
        client.takes_any_checksum = True
        client.extra = [(12, b"own")]
        assert client.obtain()
        if mac == MACS[3]:
            client.decline()
        client.close()
    with Cable(lab, namespace) as cable:
        for i in (0, 1):
            assert Client6(cable, duid=DUIDS[i], mac=MACS[i]).obtain(ia_na(5), ia_pd(7))
        client = Client6(cable, duid=DUIDS[3], mac=MACS[3])
        assert client.obtain(ia_na(5)) and client.decline()


def import_settings(lab):
    paths = [os.path.join(lab.folder, name) for name in ("4.json", "6.json")]
    for path, config in zip(paths, ({"Dhcp4": DHCP4}, {"Dhcp6": DHCP6})):
        with open(path, "w") as f:
            json.dump(config, f)
    return subprocess.run([LEASEHOLD, "import", "kea", *paths, "--map", "lan0=lan"], check=True, capture_output=True,
                          text=True).stdout


def start_kea(lab, stack):
    """Returns the namespace, in which the Control Agent listens on loopback."""
    namespace, sockets = f"{lab.prefix}kea", {}
    lab.add_namespace(namespace)
    lab.add_bridge("old")
    lab.plug(namespace, "lan0", "old", f"{ADDRESS}/24")
    lab.ip(namespace, "address", "add", f"{LAN6}::1/64", "dev", "lan0")
    for family, kind, config in ((4, "kea", DHCP4), (6, "kea6", DHCP6)):
        sockets[f"dhcp{family}"] = {"socket-type": "unix", "socket-name": f"{lab.folder}/kea{family}.sock"}
        whole = {f"Dhcp{family}": {**config, "hooks-libraries": HOOKS, "control-socket": sockets[f"dhcp{family}"]}}
        stack.enter_context(OldServer(lab, namespace, kind, json.dumps(whole), folder=kind))
    agent = {"Control-agent": {"http-host": "127.0.0.1", "http-port": 8000, "control-sockets": sockets}}
    stack.enter_context(OldServer(lab, namespace, "kea-agent", json.dumps(agent), folder="agent"))
    return namespace


@pytest.fixture(scope="module")
def both():
    """A function that sends a command to Kea and to the node, and returns both results."""
    with offline_ca_lab(1, families="46") as lab, contextlib.ExitStack() as stack:
        node = lab.nodes[1]
        https.offer(node)
        lab.start(import_settings(lab))
        kea = start_kea(lab, stack)
        serve_clients(lab, "old")
        serve_clients(lab, "lan")

        def ask(family, command, arguments=None):
            service = ["--service", f"dhcp{family}"]
            [theirs] = kea_shell(kea, ["--host", "127.0.0.1", "--port", "8000", *service], command, arguments)
            [ours] = kea_shell(node.namespace, signed_in(node.address, node.pem, node.tokens["operate"]) + service, command,
                               arguments)
            return theirs, ours

        declined = {"ip-address": "192.168.77.100"}  # a DECLINE of IPv4 gets no reply
        assert wait_for(lambda: all(one["arguments"]["state"] == 1 for one in ask(4, "lease4-get", declined)))
        yield ask
        no_crash(lab)


def in_order(leases):
    """Only a page is sorted in Kea."""
    return sorted(leases, key=lambda lease: socket.inet_pton(
        socket.AF_INET6 if ":" in lease["ip-address"] else socket.AF_INET, lease["ip-address"]))


def compare(theirs, ours, member=""):
    """Yields (member, how it differs)."""
    if type(theirs) is not type(ours):
        yield member, "type"
    elif isinstance(theirs, dict):
        if "columns" in theirs:
            renamed = [name.replace("declined-nas", "declined-addresses") for name in theirs["columns"]]  # as in Kea 3
            assert ours["columns"][:len(renamed)] == renamed
            theirs, ours = ({**one, "columns": [], "rows": [dict(zip(one["columns"], row, strict=True)) for row in one["rows"]]}
                            for one in (theirs, ours))
        for name in {*theirs, *ours}:
            if name in theirs and name in ours:
                yield from compare(theirs[name], ours[name], name)
            else:
                yield name, "only in Kea" if name in theirs else "only here"
    elif isinstance(theirs, list) and len(theirs) == len(ours):
        for pair in zip(theirs, ours):
            yield from compare(*pair, member)
    elif theirs != ours and member not in OWN:
        yield member, "value"


def test_the_configuration_has_the_members_of_keas(both):
    """Kea has many more, with its defaults. What a node has, Kea has too, and with the same value. But Kea writes
    a pool as a prefix where it can, and leaves out the timers that it calculates."""
    for family in (4, 6):
        theirs, ours = (one["arguments"][f"Dhcp{family}"] for one in both(family, "config-get"))
        key = f"subnet{family}"
        flat = sorted(theirs[key] + [s for network in theirs["shared-networks"] for s in network[key]], key=lambda s: s["id"])
        assert [(s["id"], s["subnet"]) for s in flat] == [(s["id"], s["subnet"]) for s in ours[key]]
        hosts = [sorted((h for s in subnets for h in s.pop("reservations")), key=lambda h: h["hostname"])
                 for subnets in (flat, ours[key])]
        assert len(hosts[0]) > 1 and set(compare(*hosts)) == set()
        found = set(compare({**theirs, key: flat, "shared-networks": []}, ours))
        timers = {("renew-timer", "only here"), ("rebind-timer", "only here")} if family == 6 else set()
        assert {each for each in found if each[1] != "only in Kea"} == {("pool", "value"), ("hooks-libraries", "value"), *timers}


def test_kea_has_every_command_that_needs_no_other_hook(both):
    for family in (4, 6):
        theirs, ours = (one["arguments"] for one in both(family, "list-commands"))
        of_other_hooks = {name for name in ours if name.startswith(("reservation-", "subnet"))}
        of_later_versions = {f"lease{family}-get-by-state"} | ({"lease6-get-by-hw-address"} if family == 6 else set())
        assert set(ours) - set(theirs) - of_other_hooks == of_later_versions
        sent = {command for command, _ in (COMMANDS4 if family == 4 else COMMANDS6)}
        assert set(ours) & set(theirs) - sent == {"config-get", "config-write", "list-commands"}


def test_the_same_commands_get_the_same_answers(both):
    found, examples, other_results = set(), {}, []
    for family, commands in ((4, COMMANDS4), (6, COMMANDS6)):
        for command, arguments in commands:
            theirs, ours = both(family, command, arguments)
            if theirs["result"] != ours["result"]:
                other_results.append((family, command, arguments, theirs["result"], ours["result"]))
                continue
            if "leases" in theirs.get("arguments", {}) and not command.endswith("page"):
                theirs["arguments"]["leases"] = in_order(theirs["arguments"]["leases"])
            kind = command[:6] if command.startswith("lease") else command
            for difference in compare(theirs, ours):
                found.add((kind, *difference))
                examples.setdefault((kind, *difference), (command, arguments, theirs, ours))
    assert other_results == OTHER_RESULTS
    assert found == DIFFERENCES, "\n".join(f"{each}: {examples.get(each)}" for each in sorted(found ^ DIFFERENCES))
    with open(os.path.join(ROOT, "docs", "API.md")) as f:
        listed = f.read().split("## Differences from Kea")[1]
    for _, name, *_ in [*DIFFERENCES, *OTHER_RESULTS]:
        assert f"`{name}`" in listed, name
