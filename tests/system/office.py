"""The machines of docs/guides/INSTALL.md, and the commands of the pages as they are printed.

A machine has its own /etc, /run, /var/lib and /var/backups, the addresses of the page, the account that the
package makes, and in the place of systemd a script that starts the server as the unit does: as its own user with
three capabilities. What a page's commands leave behind ends with the machine.
"""
import contextlib
import json
import os
import re
import subprocess

from conftest import LEASEHOLD, ROOT
from lab import Lab, status_at, wait_for
from rawclient import ACK, RawClient

PATH = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
DOCS = os.path.join(ROOT, "docs")
FENCE = re.compile(r"^ *```(\w*)\n(.*?)^ *```$", re.M | re.S)

SETUP = r"""
set -e
mount --make-rprivate /
mkdir {folder}/etc
mount -t tmpfs none {folder}/etc
cp -a /etc/. {folder}/etc
rm -rf {folder}/etc/leasehold {folder}/etc/systemd/system/*.wants/leasehold* # of a node on this host
mount --bind {folder}/etc /etc
for folder in /run /var/lib /var/backups /usr/local/bin; do mount -t tmpfs none $folder; done
echo 'leasehold:x:64067:' >>/etc/group
echo 'leasehold:x:64067:64067::/var/lib/leasehold:/usr/sbin/nologin' >>/etc/passwd
install -d -m 0750 -g leasehold /etc/leasehold
install -m 0755 {leasehold} /usr/local/bin/leasehold
install -m 0755 {systemctl} /usr/local/bin/systemctl
touch /run/is-up
exec sleep infinity
"""

# systemctl VERB [--now] leasehold, by the unit: its user, capabilities, folders and ways of ending
SYSTEMCTL = r"""#!/bin/sh
set -e
pid=/run/server.pid
kinds=CAP_NET_BIND_SERVICE,CAP_NET_RAW,CAP_NET_ADMIN
caps=$(echo $kinds | sed 's/CAP_/+/g' | tr A-Z a-z)
end() { kill "$(cat $pid)"; while kill -0 "$(cat $pid)" 2>/dev/null; do sleep 0.05; done; }
begin() {
    export no_proxy='*' # a unit does not inherit the proxy of whoever starts it
    install -d -m 0750 -o leasehold -g leasehold /run/leasehold /var/lib/leasehold
    umask 0027
    setsid setpriv --reuid leasehold --regid leasehold --clear-groups --bounding-set "-all,$caps" \
        --inh-caps "-all,$caps" --ambient-caps "-all,$caps" --no-new-privs \
        leasehold serve </dev/null >>/run/server.log 2>&1 &
    echo $! >$pid
    while kill -0 "$(cat $pid)" && ! test -S /run/leasehold/api.sock; do sleep 0.05; done # Type=notify
}
back_up() {
    unit=/etc/systemd/system/leasehold-backup.service
    sh -c "$(sed -n 's/^ExecStartPre=-+//p' $unit)"
    setpriv --reuid leasehold --regid leasehold --clear-groups --bounding-set -all --no-new-privs \
        env $(sed -n 's/^Environment=//p' $unit) sh -c "$(sed -n 's,^ExecStart=/usr/bin/,,p' $unit)"
}
case "$*" in
"enable --now leasehold"|"start leasehold") begin ;;
"disable --now leasehold"|"stop leasehold") end ;;
"restart leasehold") end; begin ;;
"reload leasehold") kill -HUP "$(cat $pid)" ;;
"enable --now leasehold-backup.timer") touch /run/backup-timer ;;
"start leasehold-backup") back_up ;;
*) echo "systemctl: $*: this is not in the script of the test" >&2; exit 1 ;;
esac
"""
DIRECTOR = bytes.fromhex("020000000001")
ROUTER = """\
# 2024-05-20 12:00:00 by RouterOS 7.14.3
/ip pool
add name=pool1 ranges=192.168.1.100-192.168.1.200
/ip dhcp-server
add address-pool=pool1 interface=bridge lease-time=10m name=lan
/ip dhcp-server lease
add address=192.168.1.10 mac-address=02:00:00:00:00:01 server=lan comment=director
/ip dhcp-server network
add address=192.168.1.0/24 dns-server=192.168.1.1 gateway=192.168.1.1
"""
SSH = """#!/bin/sh
set -e
[ "$1" != -t ] || shift
pid=$(sed -n "s/^${{1#root@}} //p" {folder}/addresses)
shift
exec nsenter -t "$pid" -m -n -r env PATH="$PATH" sh -c "$*"
"""


class Page:
    """A page of docs/, of which every block is used, or left out with a reason."""

    def __init__(self, name):
        with open(os.path.join(DOCS, name)) as f:
            self.blocks = FENCE.findall(f.read())
        self.name, self.left = name, [text for _, text in self.blocks]

    def block(self, part):
        """The block that is @part, else the first one that has it."""
        found = [text for _, text in self.blocks if text == f"{part}\n"] + [t for _, t in self.blocks if part in t]
        assert found, f"{self.name}: no block has {part!r}"
        self.left = [text for text in self.left if text != found[0]]
        return found[0]

    def all_used(self, *left_out):
        """No block is left but those with these parts."""
        for part in left_out:
            self.block(part)
        assert not self.left, f"{self.name}: nobody tried:\n{self.left[0]}"


def example(name):
    """A file that the package installs beside the manual."""
    with open(os.path.join(ROOT, "deploy/examples", name)) as f:
        return f.read()


def printed(text):
    """The commands that a person is told to type."""
    return re.findall(r"^  (\S.*)$", text.partition("next")[2], re.M)


def roles(machine):
    """What the nodes are, as one of them knows."""
    return [node["role"] for node in json.loads(machine.sh("leasehold node list --json"))]


class Machine:
    def __init__(self, office, name, address=None, lan=None, on_disk=False):
        """Unless @on_disk, its /var/lib is in memory, of which a node warns."""
        self.office, self.name = office, name
        lab = office.lab
        self.namespace = f"{lab.prefix}m{name}"
        self.folder = os.path.join(lab.folder, f"machine-{name}")
        os.makedirs(self.folder, mode=0o755)
        lab.add_namespace(self.namespace)
        if address:
            lab.plug(self.namespace, "eth1", "peers", f"{address}/24")
        if lan:
            lab.plug(self.namespace, "eth0", "lan", f"{lan}/24")
        systemctl = os.path.join(self.folder, "systemctl")
        with open(systemctl, "w") as f:
            f.write(SYSTEMCTL)
        setup = SETUP.format(folder=self.folder, leasehold=LEASEHOLD, systemctl=systemctl)
        self.process = lab.spawn(self.namespace, "unshare", "-m", "sh", "-c", setup)
        assert wait_for(lambda: os.path.exists(self.path("/run/is-up")), 30), self.name
        if on_disk:
            self.sh(f"mkdir -m 755 {self.folder}/lib; mount --bind {self.folder}/lib /var/lib")

    def path(self, name):
        """Where one of its files is seen from outside."""
        return f"/proc/{self.process.pid}/root{name}"

    def status(self):
        return status_at(self.path("/run/leasehold/api.sock"))

    def words(self, command):
        return ["nsenter", "-t", str(self.process.pid), "-m", "-n", "-r", f"--wd={self.office.folder}",
                "env", f"PATH={PATH}", "VISUAL=cp /run/edited.yaml", "TMPDIR=/run", "sh", "-e", "-c", command]

    def try_(self, command):
        return subprocess.run(self.words(command), stdin=subprocess.DEVNULL, capture_output=True).returncode

    def sh(self, command, status=0):
        """What the commands print; each of them must succeed, but for the last one, that ends with @status."""
        done = subprocess.run(self.words(command), stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60)
        assert done.returncode == status, f"{self.name}: {command}\n{done.stdout}{done.stderr}\n{self.log()[-2000:]}"
        return done.stdout

    def edits(self, text):
        """From now on, the editor of this machine saves @text."""
        self.write("/run/edited.yaml", text)

    def write(self, path, text, how=">"):
        subprocess.run(self.words(f"cat {how}{path}"), input=text, text=True, check=True)

    def log(self):
        with contextlib.suppress(OSError), open(self.path("/run/server.log"), errors="replace") as f:
            return f.read()
        return ""


class Office:
    """Machines on one LAN, and a folder that all of them see, in the place of carrying files about."""

    def __init__(self):
        self.lab = Lab(LEASEHOLD, nodes=0)
        os.chmod(self.lab.folder, 0o755)
        self.folder = os.path.join(self.lab.folder, "home")
        os.makedirs(self.folder)
        self.machines = {}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.lab.close()


def machine(office, number, lan):
    """A machine with one interface, in the network to serve."""
    made = Machine(office, f"i{number}", lan=lan, on_disk=True)
    made.write("/usr/local/bin/ssh", SSH.format(folder=office.folder))
    made.sh("chmod 755 /usr/local/bin/ssh")
    with open(os.path.join(office.folder, "addresses"), "a") as f:
        f.write(f"{lan} {made.process.pid}\n")
    return made


def serving(one):
    """Which nodes serve the network, as this machine knows."""
    networks = one.status().get("networks")
    return sorted(m["node"] for m in networks[0]["nodes"] if m["serving"]) if networks else []


def lease(office, name):
    client = RawClient(office.lab, office.lab.add_client(name, "02:00:00:00:ab:01"))
    assert client.obtain().type == ACK
    client.close()
    return client.address


def refused(machine, command):
    done = subprocess.run(machine.words(command), stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode != 0, done.stdout
    return done.stderr


def address_of(office, last):
    """What the client 02:00:00:00:00:LAST gets."""
    namespace = office.lab.add_client(f"n{office.lab.n_ports}", None)
    with contextlib.closing(RawClient(office.lab, namespace, mac=bytes([2, 0, 0, 0, 0, last]))) as client:
        return client.obtain().yiaddr
