"""Other DHCP servers at work: those of Debian's packages, unpacked below build/ or installed.

Each runs in a namespace of the lab on a LAN of its own, with the address that node 1 has on its LAN. So
clients can ask both, and only the configuration tells their answers apart.
"""
import contextlib
import functools
import glob
import ipaddress
import os
import re
import shutil
import socket
import struct

from conftest import ROOT
from lab import wait_for
from rawclient import ACK, DISCOVER, NAK, OFFER, REQUEST, RawClient

UNPACKED = os.path.join(ROOT, "build", "bookworm", "usr")
ADDRESS, RELAY, FAR = "192.168.77.1", "192.168.77.240", "10.9.0.1"
ANSWER_S = 1.2
BUSY_S = 10  # where an answer is expected: the machine may be busy
WANTED = bytes([1, 3, 6, 12, 15, 17, 26, 33, 42, 43, 44, 46, 60, 66, 67, 72, 119, 121, 125, 150, 208, 224, 225, 252])


def program(name):
    """The path of a server, or None."""
    unpacked = os.path.join(UNPACKED, "sbin", name)
    return unpacked if os.path.exists(unpacked) else shutil.which(name, path="/usr/sbin:/sbin")


def surroundings(folder):
    """The environment in which an unpacked server finds its libraries, and has a folder for its files."""
    return {"KEA_LFC_EXECUTABLE": program("kea-lfc"),
            "LD_LIBRARY_PATH": ":".join(glob.glob(f"{UNPACKED}/lib/*-linux-gnu")),
            "KEA_LOCKFILE_DIR": folder, "KEA_PIDFILE_DIR": folder}


class OldServer:
    """One of kea, dhcpd and dnsmasq, or kea6, dhcpd6 and kea-agent, with a configuration; use it in a with statement.

    FOLDER in the configuration stands for that of its files.
    """

    def __init__(self, lab, namespace, kind, config, leases="", folder="old", pings=False):
        self.lab, self.namespace, self.kind, self.leases, self.pings = lab, namespace, kind, leases, pings
        self.folder = os.path.join(lab.folder, folder)
        shutil.rmtree(self.folder, ignore_errors=True)
        os.makedirs(self.folder)
        self.log = os.path.join(self.folder, "log")
        self.config = os.path.join(self.folder, "config")
        with open(self.config, "w") as f:
            f.write("ping-check off;\n" if kind == "dhcpd" and not pings else "")  # which would cost a second
            f.write(config.replace("FOLDER", self.folder))

    def words(self):
        leases = os.path.join(self.folder, "leases")
        with open(leases, "w") as f:
            f.write(self.leases)
        if self.kind.endswith("6"):
            return {"kea6": [program("kea-dhcp6"), "-c", self.config],
                    "dhcpd6": [program("dhcpd"), "-6", "-f", "-d", "-cf", self.config, "-lf", leases,
                               "-pf", f"{self.folder}/pid", "lan0"]}[self.kind]
        return {
            "kea": [program("kea-dhcp4"), "-c", self.config],
            "kea-agent": [program("kea-ctrl-agent"), "-c", self.config],
            "dhcpd": [program("dhcpd"), "-4", "-f", "-d", "-cf", self.config, "-lf", leases,
                      "-pf", f"{self.folder}/pid", "lan0"],
            "dnsmasq": [program("dnsmasq"), "--keep-in-foreground", "--log-facility=-", "--log-dhcp", "--user=root",
                        *["--no-ping"] * (not self.pings), "--interface=lan0", f"--conf-file={self.config}",
                        f"--dhcp-leasefile={leases}", f"--pid-file={self.folder}/pid"],
        }[self.kind]

    def text(self):
        with open(self.log, errors="replace") as f:
            return f.read()

    def __enter__(self):
        begun = {"kea": "DHCP4_STARTED", "dhcpd": "Server starting service", "dnsmasq": "DHCP(v6)?, ",
                 "kea6": "DHCP6_STARTED", "dhcpd6": "Server starting service", "kea-agent": "CTRL_AGENT_STARTED"}[self.kind]
        with open(self.log, "wb") as log:
            self.process = self.lab.spawn(self.namespace, *self.words(), output=log,
                                          environment=surroundings(self.folder))
        assert wait_for(lambda: re.search(begun, self.text()) or self.process.poll() is not None) and \
            self.process.poll() is None, self.text()[-3000:]
        return self

    def __exit__(self, *_):
        self.process.terminate()
        self.process.wait()


class Asker:
    """A client that asks a server of its LAN, itself or through a relay, and keeps what it was told."""

    def __init__(self, name, mac, options=(), client_id=None, relay=False, wanted=WANTED, giaddr=FAR):
        self.name, self.mac, self.client_id = name, bytes.fromhex(mac.replace(":", "")), client_id
        self.options, self.relay, self.wanted, self.giaddr = list(options), relay, wanted, giaddr

    @contextlib.contextmanager
    def plugged(self, lab, client_namespace, server_namespace):
        """Gives a function that sends one message of a transaction, and returns the answer or None."""
        client = RawClient(lab, client_namespace, mac=self.mac, client_id=self.client_id)
        client.extra = [*self.options, (55, self.wanted)]
        client.takes_any_checksum = True
        how = {}
        if self.relay:
            how = {"giaddr": self.giaddr, "source": RELAY, "ports": (67, 67), "to": ADDRESS,
                   "to_mac": bytes.fromhex(mac_of(lab, server_namespace).replace(":", ""))}

        def send(kind, seconds, address=None, options=()):
            client.send(kind, [*([(50, socket.inet_aton(address))] if address else []), *options], **how)
            return client.receive(seconds, (OFFER,) if kind == DISCOVER else (ACK, NAK))
        with contextlib.closing(client):
            yield send

    def ask(self, lab, client_namespace, server_namespace, seconds=ANSWER_S):
        """The ACK, or None when nobody answers."""
        with self.plugged(lab, client_namespace, server_namespace) as send:
            offer = send(DISCOVER, seconds)
            answer = offer and send(REQUEST, seconds, offer.yiaddr, [(54, offer.options[54])])
        return answer if answer and answer.type == ACK else None


@functools.cache
def mac_of(lab, namespace):
    return lab.mac(namespace, "lan0")


def ranges_of(config):
    """The ranges of addresses that a configuration names, in any of the formats."""
    address = r"(\d+\.\d+\.\d+\.\d+)"
    pairs = [tuple(map(ipaddress.IPv4Address, p)) for p in re.findall(address + r"[ ,-]+" + address, config)]
    return [(a, b) for a, b in pairs if a <= b and int(b) - int(a) < 256]


def place_of(address, ranges):
    """The range that an address is of, or the address itself when it is reserved."""
    inside = [f"{a}-{b}" for a, b in ranges if a <= ipaddress.IPv4Address(address) <= b]
    return inside[0] if inside else address


def text_of(value):
    return value.rstrip(b"\0")


def seconds_in(reply, code, part):
    """T1 or T2: what is sent, else what the client works out (RFC 2131 4.4.5)."""
    sent = reply.options.get(code)
    return struct.unpack("!I", sent)[0] if sent else int(reply.lease * part)


def told(reply, ranges):
    """Everything that an ACK means for its client."""
    if reply is None:
        return {"answered": False}
    own = {28, 50, 51, 53, 54, 55, 57, 58, 59, 61, 66, 67, 82}  # beside these, or of the exchange itself
    meaning = {"answered": True, "address": place_of(reply.yiaddr, ranges), "lease": reply.lease,
               "next-server": reply.siaddr, "server-identifier": reply.server_id,
               "boot-file": text_of(reply.options.get(67, b"") or reply.raw[108:236]),
               "server-name": text_of(reply.options.get(66, b"") or reply.raw[44:108])}
    if not meaning["boot-file"] or b"://" in meaning["boot-file"]:
        del meaning["next-server"]  # of no use: dnsmasq names itself where there is nothing to get
    meaning.update({f"option {code}": text_of(value) if code in (12, 15, 17) else value
                    for code, value in reply.options.items() if code not in own})
    return meaning


def differences(asker, old, new, ranges):
    """What the two ACKs do not have in common: {what: (old, new)}.

    An option that the client did not ask for is of no use to it, nor is its own name. A boot client of Leasehold is
    told to use the boot file that it got (docs/guides/NETBOOT.md).
    """
    had, has = told(old, ranges), told(new, ranges)
    found = {key: (had.get(key), has.get(key)) for key in {*had, *has} if had.get(key) != has.get(key)}
    of_boot = ("option 43", "option 60") if any(v.startswith(b"PXEClient") for _, v in asker.options) else ()
    for what, (_, now) in list(found.items()):
        is_asked = not what.startswith("option ") or int(what[7:]) in asker.wanted
        is_own_name = what == "option 12" and (12, had.get(what)) in asker.options
        if (now is None and (not is_asked or is_own_name)) or (what in of_boot and had.get(what) is None):
            del found[what]
    if old and new:
        for code, part in ((58, 0.5), (59, 0.875)):
            a, b = seconds_in(old, code, part), seconds_in(new, code, part)
            if abs(a - b) > old.lease / 16 + 1:  # ours are spread a little
                found[f"option {code}"] = (a, b)
    return found
