"""Small ARM machines in qemu, with Debian's kernel, its default overcommit, and no swap."""
import functools
import os
import pathlib
import re
import shlex
import shutil
import socket
import subprocess
import tarfile

from built import archive, unpack_image, unpack_program
from first_start import last_link
from lab import PEERS, Inside, run, wait_for

SLOW_S = 240  # for anything in an emulator on a busy host
# For each program: the architecture of the kernel, and the emulator. `image.py --test` has the processor that knows only ARMv5.
MACHINES = {"arm64": ("arm64", ("qemu-system-aarch64", "-cpu", "cortex-a53")),
            "armel": ("armhf", ("qemu-system-arm", "-cpu", "cortex-a15"))}
MODULES = ("virtio", "virtio_ring", "virtio_mmio", "virtio_blk", "failover", "net_failover", "virtio_net", "crc16",
           "crc32c_generic", "mbcache", "jbd2", "ext4")  # in the order of loading; a kernel may have some built in
SHELL_PORT = 23
INIT = """\
#!/bin/busybox sh
set -e
/bin/busybox --install -s /bin
mkdir -p /proc /sys /dev /tmp
mount -t proc none /proc
mount -t sysfs none /sys
mount -t devtmpfs none /dev
for name in {modules}; do [ ! -e /$name.ko ] || insmod /$name.ko; done
ifconfig lo up
{start}
nc -ll -p {port} -e /bin/sh &
wait
"""
START_PROGRAM = """\
mount -t ext4 /dev/vda {node.folder}/data
nameif lan0 {macs[lan]} peer0 {macs[peers]}
ifconfig lan0 {node.address} netmask 255.255.255.0
ifconfig peer0 {address} netmask 255.255.255.0
export LEASEHOLD_SOCKET={node.socket}
leasehold serve --config {node.folder}/node.yaml &
export SERVER=$!
"""
START_IMAGE = """\
mkdir /image
mount -t ext4 /dev/vdb /image
mount -t ext4 /dev/vda /image/var/lib/leasehold
for name in proc sys dev; do mount -o bind /$name /image/$name; done
ifconfig eth0 {address} netmask 255.255.255.0
route add default gw {gateway}
chroot /image /bin/env -i TINI_SUBREAPER=1 {words} &
"""


@functools.cache
def system_files(architecture):
    """The package of BusyBox, the kernel, and its modules by their names."""
    busybox, newest = archive.binaries(architecture, archive.listed(f"guest_{architecture}"))
    package, = archive.binaries(architecture, [run("dpkg-deb", "-f", newest, "Depends").split()[0] + "/bookworm"])
    modules = {}
    with subprocess.Popen(["dpkg-deb", "--fsys-tarfile", package], stdout=subprocess.PIPE) as unpacking, \
            tarfile.open(fileobj=unpacking.stdout, mode="r|") as files:
        for file in files:
            path = pathlib.Path(file.name)
            if path.name.startswith("vmlinuz"):
                kernel = files.extractfile(file).read()
            elif path.suffix == ".ko" and path.stem in MODULES:
                modules[path.name] = files.extractfile(file).read()
    return busybox, kernel, modules


class Guest:
    """It has a card for each bridge in @macs, and a shell at @address, which is used from the namespace @desk."""

    megabytes = 256
    disks = ("disk",)  # files in its folder, from /dev/vda on

    def __init__(self, lab, folder, macs, address, desk, log):
        self.lab, self.folder, self.macs, self.address, self.desk, self.log = lab, folder, macs, address, desk, log
        self.root, self.emulator, self.process = folder / "root", None, None
        self.taps = {bridge: f"tap-{bridge}{address.rpartition('.')[2]}" for bridge in macs}
        (self.root / "bin").mkdir(parents=True)
        for bridge, tap in self.taps.items():
            lab.ip(lab.switch, "tuntap", "add", tap, "mode", "tap")
            lab.ip(lab.switch, "link", "set", tap, "master", bridge, "up")

    def install(self, architecture, start):
        """Makes an initramfs of `root`, BusyBox and the commands @start."""
        system, self.emulator = MACHINES[architecture]
        busybox, kernel, modules = system_files(system)
        archive.unpack([busybox], self.root)
        (self.folder / "kernel").write_bytes(kernel)
        for name, content in modules.items():
            (self.root / name).write_bytes(content)
        (self.root / "init").write_text(INIT.format(modules=" ".join(MODULES), start=start, port=SHELL_PORT))
        (self.root / "init").chmod(0o755)
        run("sh", "-ec", f"cd {self.root}; find . | busybox cpio -o -H newc >../initrd")

    def make_disk(self, name, size, files=None):
        (self.folder / name).unlink(missing_ok=True)
        run("mkfs.ext4", "-q", "-b", "4096", *(("-d", files) if files else ()), self.folder / name, size)

    def log_text(self):
        return pathlib.Path(self.log).read_text(errors="replace")

    def boot(self):
        cards = [word for bridge, mac in self.macs.items() for word in (
            "-netdev", f"tap,id={bridge},ifname={self.taps[bridge]},script=no,downscript=no",
            "-device", f"virtio-net-device,netdev={bridge},mac={mac}")]
        disks = [word for name in reversed(self.disks) for word in (  # the kernel finds the last one first
            "-drive", f"if=none,id={name},format=raw,cache=unsafe,file={self.folder / name}",
            "-device", f"virtio-blk-device,drive={name}")]
        with open(self.log, "ab") as log:
            self.process = self.lab.spawn(
                self.lab.switch, *self.emulator, "-machine", "virt,highmem=off", "-m", str(self.megabytes), "-nodefaults",
                "-display", "none", "-serial", "stdio", "-no-reboot", "-kernel", self.folder / "kernel",
                "-initrd", self.folder / "initrd", "-append", "console=ttyAMA0 quiet panic=-1 cryptomgr.notests", *cards, *disks,
                output=log)
        assert wait_for(lambda: "booted" in self.sh("echo booted"), SLOW_S, 0.2), self.log_text()[-3000:]

    def cut_power(self):
        """What the machine's kernel has not written to its disk is lost."""
        self.process.kill()
        self.process.wait()

    def sh(self, command):
        """What a command prints; nothing while the machine does not answer."""
        assert self.process.poll() is None, self.log_text()[-3000:]
        with Inside(self.desk), socket.socket() as shell:
            shell.settimeout(SLOW_S)
            if shell.connect_ex((self.address, SHELL_PORT)) != 0:
                return ""
            shell.sendall(f"exec 2>&1; {command}; exit\n".encode())
            return shell.makefile().read()

    def server_status(self):
        """Its file in /proc."""
        return self.sh("cat /proc/$(pidof leasehold | xargs -n1 | sort -n | head -1)/status")

    def peak_memory(self):
        """Of the server, in bytes, with the pages of its program."""
        return int(re.search(r"VmHWM:\s*(\d+) kB", self.server_status())[1]) * 1024


class StandIn(Guest):
    """Runs the static program with the files, the addresses and the log of a lab's @node, which must be configured."""

    def __init__(self, node, architecture, folder):
        lab = node.lab
        macs = {"lan": lab.mac(node.namespace, "lan0"), "peers": lab.mac(node.namespace, "peer0")}
        super().__init__(lab, folder, macs, f"{PEERS}.{node.number}", lab.nodes[1].namespace, node.log)
        self.node, self.data = node, os.path.join(node.folder, "data")
        shutil.copy(unpack_program(architecture, folder), self.root / "bin")
        for files in (lab.pki, node.folder):
            shutil.copytree(files, self.root / files[1:])
        self.install(architecture, START_PROGRAM.format(node=node, macs=macs, address=self.address))

    def take_over(self):
        """Boots with a copy of the data directory of the node, which must be stopped."""
        for port in self.node.ports.values():
            self.lab.ip(self.lab.switch, "link", "set", port, "down")
        self.make_disk("disk", "256M", self.data)
        self.boot()

    def hand_back(self):
        """Shuts down, and starts the node with a copy of the machine's data directory."""
        assert "unmounted" in self.sh(f"kill $SERVER; until umount {self.data}; do sleep 0.2; done; echo unmounted")
        self.cut_power()
        shutil.rmtree(self.data)
        os.mkdir(self.data)
        run("debugfs", "-R", f"rdump / {self.data}", self.folder / "disk")
        os.rmdir(os.path.join(self.data, "lost+found"))
        for port in self.node.ports.values():
            self.lab.ip(self.lab.switch, "link", "set", port, "up")
        self.node.start()


class SmallRouter(Guest):
    """Runs the armel image as root with every capability, at 192.168.1.@last."""

    megabytes = 128
    disks = ("disk", "image")

    def __init__(self, lab, last, desk):
        folder = pathlib.Path(lab.folder, f"router{last}")
        super().__init__(lab, folder, {"lan": f"02:00:00:00:fe:{last:02x}"}, f"192.168.1.{last}", desk, folder / "log")
        (folder / "layer").mkdir()
        config = unpack_image("armel", folder / "layer")["config"]
        words = shlex.join(config["Env"] + config["Entrypoint"] + config["Cmd"])
        self.make_disk("image", "48M", folder / "layer")
        self.install("armel", START_IMAGE.format(address=self.address, gateway="192.168.1.1", words=words))

    def boot_empty(self):
        """With a new data disk. Returns the set-up code."""
        self.make_disk("disk", "64M")
        self.log.write_text("")
        self.boot()
        assert wait_for(lambda: re.search("#code=.*\n", self.log_text()), SLOW_S, 0.2), self.log_text()
        return last_link(self.log_text)[1]


def eventually(what):
    return wait_for(what, SLOW_S, 0.5)
