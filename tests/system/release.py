#!/usr/bin/python3 -B
"""Keeps what a release stores, for tests/release: release.py LEASEHOLD FOLDER

A cluster of three nodes gets every kind of row, and every key of the settings. Its folders are kept, and a backup.
So are the folders of what most users have: a pair from the set-up, of which one node has served alone.
"""
import json
import os
import re
import shlex
import socket
import struct
import subprocess
import sys
import time

from conftest import ROOT
import faults
import stored
from dhcp6 import ADDR_REG_INFORM, IA_ADDRESS, fqdn, ia_na, ia_pd, packed
from lab import PATIENCE_S, Lab, request, run, wait_for
from pair import have_stock
from rawclient import RELEASE, RawClient
from rawclient6 import Cable, Client6, Relay6
from squatters import offer_of, squat
from usual import UsualLab

ENDS = {"released", "expired", "revoked", "declined", "conflict"}
MOMENTS = {"rejoin"}  # tables whose rows are gone in a moment
RECOVERED = {"recovery", "former_node"}  # tables that only a recovery fills, which would replace these nodes
AGENT = (82, b"\1\6port-7\2\4sw-1")
PHONE = ((60, b"yealink T46"), (12, "Телефон".encode()), (77, b"\4desk"))
# {0} to {3} are addresses that clients hold.
COMMANDS = """\
lease revoke {0}
lease revoke {1} --force
lease release {2} --force
lease make-static {3}
lease label {3} 'Copy room'
lease import json {folder}/leases.json
reservation add 192.168.77.20 --hw-address 02:00:00:00:00:20 --hostname press --comment 'a "quoted"; note' --tag hall
reservation set 192.168.77.20 --next-server 192.168.77.6 --boot-file x.efi --server-name boot --class phones
reservation add --subnet 10.1.0.0/24 --circuit-id port-9 --remote-id sw-1 --option tftp-server-name=10.1.0.5
reservation add 192.168.77.22 --duid 00030001020000000009
reservation remove 192.168.77.22
block add --hw-address 02:00:00:00:00:66 --comment stolen
block add --hw-prefix 02:66:00
block add --client-id 01020304
block add --address 192.168.77.199
block add --address 192.168.77.198
block remove --address 192.168.77.198
settings apply {folder}/changed.yaml --comment 'one more excluded'
settings rollback 1
settings apply {folder}/changed.yaml --comment 'an outdated file' --force
token add desk --role operate --for 90d
token add router --role prefix
token add hall --role operate --networks lan
prefix set isp 2001:db8:a000::/56 --valid 300d --preferred 200d
notify add desk webhook=http://127.0.0.1:9/desk
node add 4 10.77.0.4:6767 --standby
node drain 4
node add 5 10.77.0.5:6767 --standby
node remove 5
"""


def clients_come(lab):
    """Leases of every kind, and every end that a lease can have."""
    namespace = lab.add_client("many", "02:00:00:00:00:aa")

    def client(number, *extra, **more):
        made = RawClient(lab, namespace, mac=bytes([2, 0, 0, 0, 1, number]), **more)
        made.extra = extra
        return made

    def bound(*words, **more):
        made = client(*words, **more)
        assert made.obtain()
        return made

    for number in range(4):
        bound(number, (12, b"host-%d" % number))
    bound(10, client_id=b"\xff\0\0\0\1\0\3\0\1" + bytes(6))
    bound(11, *PHONE)
    bound(12, AGENT)
    bound(19, (82, b"\1\6port-8\2\4sw-1"))
    bound(19, (82, b"\1\6port-6\2\4sw-1"))  # has moved to another port
    bound(13, (51, b"\xff\xff\xff\xff"))
    bound(14).rebind()
    released, declined = bound(15, *PHONE, AGENT, client_id=b"\1released"), bound(16)
    time.sleep(0.01)  # what comes in the millisecond of the ACK counts for nothing
    released.send(RELEASE, [(54, socket.inet_aton(released.server))], ciaddr=released.address)
    declined.decline()
    bound(17, (77, b"\5brief"))
    lab.nodes[1].ctl("reservation", "add", "192.168.77.23", "--hw-address", "02:00:00:00:01:18", "--hostname", "given")
    bound(24, (12, b"its-own"))
    lab.add_bridge("far")
    lab.add_router("relay", "far", "192.168.77.240", "10.1.0.1/24")
    relayed = RawClient(lab, lab.add_client("far", "02:00:00:00:02:00", "far"))
    assert relayed.obtain()
    squat(lab, "squatter", "02:00:00:00:05:02", "192.168.77.111")
    assert offer_of(lab, client(18), "192.168.77.111")
    return [bound(number).address for number in range(20, 24)]


def clients_of_ipv6_come(lab):
    """On the link and behind a relay, with all that either can say."""
    classes = [(15, b"\0\4desk"), (16, b"\0\0\x7e\xd9\0\4acme")]
    line = [(18, b"olt3/1/7"), (37, b"\0\0\x7e\xd9house-7"), (38, b"s-7"), (53, b"\0\4\7"), (79, b"\0\1\2\0\0\0\6\7")]
    with Cable(lab, lab.add_client("six", "02:00:00:00:06:00")) as cable:
        printer = Client6(cable, mac=bytes([2, 0, 0, 0, 0, 0x99]), extra=[fqdn("its-own.")])
        behind = Client6(cable, via=Relay6(cable, link="2001:db8:ffff:1::1", options=line), extra=classes)
        released, declined = Client6(cable), Client6(cable)
        for client in (printer, behind, released, declined):
            assert client.obtain(ia_na(1), ia_pd(1)).prefixes
        assert released.release() and declined.decline()
        lab.nodes[1].ctl("lease", "label", behind.last.addresses[0], "House 7")
        phone = Client6(cable, via=behind.via, extra=[fqdn("phone.")])
        phone.link_local = "2001:db8:10::abcd"  # a host registers from the address itself
        assert phone.ask(ADDR_REG_INFORM, (IA_ADDRESS, packed(phone.link_local) + struct.pack("!II", 86400, 86400)))
        assert wait_for(lambda: all(node.sql("select 1 from registrations") for node in lab.nodes.values()))


def a_node_crashes(lab):
    """The history cannot know what it gave without quorum meanwhile."""
    node = lab.nodes[3]
    node.kill()
    node.start()
    lab.wait_until_serving()
    assert wait_for(lambda: all(node.sql("select 1 from history_gap") for node in lab.nodes.values()))


def quorum_is_lost(lab):
    """That time does not count as served."""
    first, *others = lab.nodes.values()
    for node in others:
        assert node.stop() == 0
    assert wait_for(lambda: not first.is_ready())
    time.sleep(3)
    for node in others:
        node.start()
    lab.wait_until_serving()
    assert wait_for(lambda: all(node.sql("select 1 from idle") for node in lab.nodes.values()))


def clocks_are_set(lab):
    """People read another time than that of the cluster from then on."""
    for node in lab.nodes.values():
        faults.set_skew(node, 60000)
    assert wait_for(lambda: all(node.sql("select 1 from wall") for node in lab.nodes.values()))


def add_owner(node):
    subprocess.run([node.program, "account", "add", "owner", "--role", "admin", "--socket", node.socket],
                   input=f"{stored.PASSWORD}\n", text=True, check=True)


def operators_come(lab, addresses):
    node, other, _ = lab.nodes.values()
    now_ms = int(time.time() * 1000)
    imported = {"address": "10.1.0.50", "hw_address": "02:00:00:00:02:01", "hostname": "imported",
                "started_at_ms": now_ms, "expires_at_ms": now_ms + 10 ** 11}
    with open(os.path.join(lab.folder, "leases.json"), "w") as f:
        json.dump([imported], f)
    with open(os.path.join(lab.folder, "changed.yaml"), "w") as f:
        f.write(settings().replace("exclude: [192.168.77.150]", "exclude: [192.168.77.150, 192.168.77.151]"))
    for line in COMMANDS.splitlines():
        other.ctl(*shlex.split(line.format(*addresses, folder=lab.folder)))
    assert request(other.socket, "POST", "/v1/machines/02:00:00:00:00:20:block")[0] == 200
    add_owner(other)
    index = other.status()["applied_index"]
    assert wait_for(lambda: {kind for (kind,) in node.sql("select kind from events")} >= ENDS)
    assert wait_for(lambda: all(n.sql("select applied_index from cluster")[0][0] >= index for n in lab.nodes.values()))


def settings():
    with open(os.path.join(ROOT, "tests/samples/every_key.yaml")) as f:
        return f.read()


def missing(lab):
    """What the program can store, and this cluster has not."""
    node = lab.nodes[1]
    for (table,) in node.sql("select name from sqlite_master where type = 'table' and name not like 'sqlite_%'"):
        if table not in MOMENTS | RECOVERED and node.sql(f"select count(*) from {table}") == [(0,)]:
            yield f"no row of {table}"
    for view, (columns, rows) in stored.views(node).items():
        yield from (f"no value of {view}.{name}" for i, name in enumerate(columns) if all(row[i] in (None, "") for row in rows))
    with open(os.path.join(ROOT, "docs/SETTINGS.md")) as f:
        keys = re.findall(r"^\| `(?:[a-z-]+: )*([a-z-]+)` \|", f.read().split("### Keys of network.yaml")[1], re.M)
    yield from (f"no {key} in tests/samples/every_key.yaml" for key in sorted(set(keys))
                if not re.search(rf"\b{key}:", settings()))


def keep_pair(leasehold, folder):
    with UsualLab(leasehold, 2) as lab:
        first, second = lab.nodes.values()
        lab.start()
        add_owner(first)
        first.ctl("reservation", "add", "192.168.77.20", "--hw-address", stored.RESERVED.hex(":"), "--comment", "Принтер")
        first.ctl("notify", "add", "desk", "webhook=http://127.0.0.1:9/desk")
        desk = lab.add_client("desk", "02:00:00:00:00:aa")
        assert all(RawClient(lab, desk, mac=mac).obtain() for mac in (stored.RESERVED, stored.KNOWN))
        assert have_stock(lab, 11)
        lab.settle()
        assert first.stop() == 0
        assert RawClient(lab, desk, mac=stored.LENT).obtain(PATIENCE_S)
        assert second.stop() == 0
        stored.store(lab, os.path.join(folder, "pair.tar.xz"))


def keep_cluster(leasehold, folder):
    with Lab(leasehold, families="46") as lab:
        for node in lab.nodes.values():
            faults.make_skewable(lab, node)
        lab.start(settings(), "hook: {program: /bin/true}\n")
        operators_come(lab, clients_come(lab))
        clients_of_ipv6_come(lab)
        a_node_crashes(lab)
        quorum_is_lost(lab)
        clocks_are_set(lab)
        for node in lab.nodes.values():
            assert node.stop() == 0, node.log_text()[-2000:]
        lacks = list(missing(lab))
        if lacks:
            sys.exit("\n".join(["tests/system/release.py has to bring these, too:", *lacks]))
        stored.store(lab, os.path.join(folder, "cluster.tar.xz"))
        config = os.path.join(lab.nodes[1].folder, "node.yaml")
        run(leasehold, "snapshot", "save", os.path.join(folder, "backup"), "--config", config)


if __name__ == "__main__":
    keep_cluster(*sys.argv[1:])
    keep_pair(*sys.argv[1:])
