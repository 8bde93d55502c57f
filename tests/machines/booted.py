"""Whole machines: a release of Debian in a folder, with systemd as its first process.

The folder lies over the root that tests/system/debian.py keeps, which has the libraries of the package but not the
package. A machine has its own processes, network and control groups, reaches nothing but the lab, and ends with it.
"""
import os
import subprocess

from lab import wait_for

BOOT = r"""
set -e
mount --make-rprivate /
mkdir {folder}/over
mount -t tmpfs -o mode=755 none {folder}/over
mkdir {folder}/over/changed {folder}/over/work {folder}/root
mount -t overlay none -o lowerdir={base},upperdir={folder}/over/changed,workdir={folder}/over/work {folder}/root
cd {folder}/root
mount -t proc proc proc
mount -t sysfs sysfs sys
mount -t cgroup2 none sys/fs/cgroup
mount -t tmpfs -o mode=755 none run
mount -t tmpfs -o mode=755 none dev
for device in null zero full random urandom tty; do touch dev/$device; mount --bind /dev/$device dev/$device; done
mkdir dev/pts dev/shm
mount -t devpts -o newinstance,ptmxmode=0666,mode=620 none dev/pts
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
mkdir -p srv/shared
mount --bind {shared} srv/shared
echo {name} >etc/hostname
pivot_root . mnt
umount -l /mnt
exec env -i container=folder PATH=/usr/sbin:/usr/bin:/sbin:/bin /lib/systemd/systemd
"""


class Booted:
    """A machine with eth0 in the lab's network `lan`. The folder /srv/shared is the same on all of them."""

    def __init__(self, lab, base, name, address):
        self.name, self.address = name, address
        self.folder, self.shared = os.path.join(lab.folder, name), os.path.join(lab.folder, "shared")
        os.makedirs(self.folder)
        os.makedirs(self.shared, exist_ok=True)
        namespace = self.namespace = f"{lab.prefix}{name}"
        lab.add_namespace(namespace)
        lab.plug(namespace, "eth0", "lan", f"{address}/24 brd +")
        boot = BOOT.format(base=base, folder=self.folder, shared=self.shared, name=name)
        self.process = lab.spawn(namespace, "unshare", "--mount", "--pid", "--fork", "--kill-child", "--cgroup", "--uts",
                                 "--ipc", "sh", "-c", boot)
        assert wait_for(lambda: self.try_("systemctl is-system-running | grep -qE 'running|degraded'") == 0, 60), name

    def forget_mirror(self):
        """The lab reaches none, so `apt-get update` would only wait."""
        self.sh("rm -f /etc/apt/sources.list.d/*; : >/etc/apt/sources.list")
        return self

    def first_process(self):
        with open(f"/proc/{self.process.pid}/task/{self.process.pid}/children") as f:
            return f.read().strip()

    def words(self, command):
        return ["nsenter", "-t", self.first_process(), "-m", "-u", "-i", "-n", "-p", "-C", "env", "-i", "HOME=/root",
                "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND=noninteractive", "LC_ALL=C.UTF-8",
                "sh", "-e", "-c", f"cd /root; {command}"]

    def try_(self, command):
        return subprocess.run(self.words(command), stdin=subprocess.DEVNULL, capture_output=True, timeout=120).returncode

    def sh(self, command):
        """What the commands print; each of them must succeed."""
        done = subprocess.run(self.words(command), stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)
        assert done.returncode == 0, f"{self.name}: {command}\n{done.stdout}{done.stderr}\n{self.log()}"
        return done.stdout

    def log(self):
        done = subprocess.run(self.words("journalctl -u leasehold -n 40 --no-pager"), capture_output=True, text=True)
        return done.stdout
