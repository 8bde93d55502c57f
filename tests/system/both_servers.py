"""Another server, and Leasehold with its configuration imported, in one lab: the same clients ask both."""
import contextlib
import os
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor

from api_socket import call
from conftest import LEASEHOLD, ROOT, apply_settings, equal_rows, no_crash, offline_ca_lab
from old_servers import ADDRESS, BUSY_S, FAR, RELAY, Asker, OldServer, differences, ranges_of

SERVED = os.path.join(ROOT, "tests", "samples", "served")
START = "networks: [{name: lan, subnets: [{subnet: 192.168.77.0/24}]}]\n"


def circuit(name):
    return 82, b"\1" + bytes([len(name)]) + name


CROWD = [
    Asker("a stranger", "00:16:3e:00:00:01"),
    Asker("a stranger that asks for little", "00:16:3e:00:00:02", wanted=bytes([1, 3])),
    Asker("host 1", "02:00:00:00:00:01"),
    Asker("host 2", "02:00:00:00:00:02"),
    Asker("host 3", "02:00:00:00:00:03"),
    Asker("an identifier", "00:16:3e:00:00:03", client_id=b"\1\xaa\xbb\xcc"),
    Asker("a phone", "00:16:3e:00:00:04", [(60, b"phone-7")]),
    Asker("a phone for voice", "00:16:3e:00:00:05", [(60, b"phone-7"), (77, b"voice")]),
    Asker("a toy", "00:16:3e:00:00:06", [(60, b"toy")]),
    Asker("a card of 00:0b:82", "00:0b:82:00:00:07"),
    Asker("UEFI", "00:16:3e:00:00:08", [(60, b"PXEClient:Arch:00007:UNDI:003016"), (93, b"\0\7")]),
    Asker("BIOS", "00:16:3e:00:00:09", [(60, b"PXEClient:Arch:00000:UNDI:002001"), (93, b"\0\0")]),
    Asker("a laptop called bert", "00:16:3e:00:00:0d", [(12, b"bert")]),
    Asker("iPXE", "00:16:3e:00:00:0a", [(77, b"iPXE"), (93, b"\0\7")]),
    Asker("port 7 of a relay", "00:16:3e:00:00:0b", [circuit(b"port 7")], relay=True),
    Asker("port 8 of a relay", "00:16:3e:00:00:0c", [circuit(b"port 8")], relay=True),
    Asker("host 1 behind a relay", "02:00:00:00:00:01", [circuit(b"port 9")], relay=True),
]


def cases(kind):
    with open(os.path.join(SERVED, kind)) as f:
        return [case.split("\n", 1) for case in f.read().split("=== ")[1:]]


def begin_anew(lab, settings):
    """The settings in force, and no lease of other ones: no promise is shortened."""
    node = lab.nodes[1]
    apply_settings(lab, settings)
    assert equal_rows(lab)
    call(node, "POST", "/v1/leases:release?state=bound", {"force": True})


def import_file(tmp_path, kind, config):
    """The settings, with the network of the LAN called lan, and what the import tells."""
    path = tmp_path / "old"
    path.write_text(config)
    theirs = "office" if "office" in re.findall(r"(?:shared-network |\"name\": \"|name=)(\w+)", config) else \
        "lan0" if kind == "kea" else "192.168.77.0"
    done = subprocess.run([LEASEHOLD, "import", kind, str(path), "--map", f"{theirs}=lan"],
                          stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done.stdout, done.stderr


@contextlib.contextmanager
def lab_of_both(families="4", has_auto_links=False):
    with offline_ca_lab(nodes=1, families=families) as lab:
        if has_auto_links:
            lab.nodes[1].links = " auto\n"
        lab.start(START)
        lab.add_bridge("old")
        lab.old = f"{lab.prefix}old"
        lab.add_namespace(lab.old)
        lab.plug(lab.old, "lan0", "old", f"{ADDRESS}/24 brd +")
        if lab.ipv6:
            lab.ip(lab.old, "address", "add", f"{lab.nodes[1].address6}/64", "dev", "lan0")
        lab.askers = {"lan": lab.add_client("new", "00:16:3e:00:01:01"),
                      "old": lab.add_client("old", "00:16:3e:00:01:02", "old")}
        for namespace in lab.askers.values():
            lab.ip(namespace, "address", "add", f"{RELAY}/24", "dev", "eth0")
            lab.ip(namespace, "address", "add", f"{FAR}/24", "dev", "eth0")
        for namespace in (lab.old, lab.nodes[1].namespace):
            lab.ip(namespace, "route", "add", "10.9.0.0/16", "via", RELAY, "dev", "lan0")
        yield lab
        no_crash(lab)


def ask_both(lab, kind, config, settings):
    """What the other server with @config and Leasehold with @settings tell clients differently."""
    ranges = ranges_of(settings)
    found = []
    begin_anew(lab, settings)
    with OldServer(lab, lab.old, kind, config), ThreadPoolExecutor(2 * len(CROWD)) as pool:
        old, new = (lab, lab.askers["old"], lab.old), (lab, lab.askers["lan"], lab.nodes[1].namespace)
        for is_relayed in (False, True):  # in turn, because host 1 is in both places
            asked = [(a, pool.submit(a.ask, *old), pool.submit(a.ask, *new)) for a in CROWD if a.relay == is_relayed]
            for client, had, has in [(a, one.result(), other.result()) for a, one, other in asked]:
                if had and not has:
                    has = client.ask(*new, BUSY_S)
                if has and not had:
                    had = client.ask(*old, BUSY_S)
                found += [f"{client.name}: {what}: {a} -> {b}" for what, (a, b) in
                          differences(client, had, has, ranges).items()]
    return found
