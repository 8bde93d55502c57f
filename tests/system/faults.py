"""What goes wrong on purpose: each is a context manager that breaks something and mends it at its end,
whatever was found meanwhile.

All of them touch only what the lab has made.
"""
import contextlib
import fcntl
import functools
import os
import random
import shutil
import signal
import sqlite3
import struct
import subprocess
import tempfile
import time
from contextlib import contextmanager

from lab import wait_for
from wire import Quality, Wire

HERE = os.path.dirname(os.path.abspath(__file__))
HOUR_MS = 3600 * 1000
BOTH = ("peers", "lan")


# -- processes

@contextmanager
def killed(lab, *nodes, at_once=False):
    """kill -9; started again at the end."""
    lab.kill(*nodes, at_once=at_once)
    try:
        yield
    finally:
        for node in nodes:
            node.start()


@contextmanager
def stopped(lab, node):
    """SIGSTOP: it wakes with old packets in its sockets."""
    node.signal(signal.SIGSTOP)
    try:
        yield
    finally:
        if node.is_running():
            node.signal(signal.SIGCONT)


@contextmanager
def restarted(lab, node):
    """A clean stop and a start, as an upgrade does."""
    if node.is_running():
        node.stop()
    try:
        yield
    finally:
        node.start()


# -- the network; @networks are of "peers" and "lan"

@contextmanager
def cut_off(lab, node, networks=BOTH):
    """A full partition: frames go nowhere, and no interface notices."""
    for network in networks:
        lab.ip(lab.switch, "link", "set", node.ports[network], "nomaster")
    try:
        yield
    finally:
        for network in networks:
            lab.ip(lab.switch, "link", "set", node.ports[network], "master", network)
            lab.wait_for_carrier(node.ports[network])


@contextmanager
def unplugged(lab, node, networks=BOTH):
    """The cable is pulled: the carrier is lost."""
    for network in networks:
        lab.ip(lab.switch, "link", "set", node.ports[network], "down")
    try:
        yield
    finally:
        for network in networks:
            lab.ip(lab.switch, "link", "set", node.ports[network], "up")
            lab.wait_for_carrier(node.ports[network])


@contextmanager
def deaf(lab, node, networks=("peers",)):
    """One way: what the node says arrives, what is said to it does not."""
    with _wires(lab, node, networks, Quality(), Quality(loss=1.0)):
        yield


@contextmanager
def mute(lab, node, networks=("peers",)):
    """One way: the node hears everything, and nobody hears it."""
    with _wires(lab, node, networks, Quality(loss=1.0), Quality()):
        yield


@contextmanager
def bridged(lab, one, other, networks=("peers",)):
    """The two do not reach each other; everybody else reaches both."""
    ports = [n.ports[network] for n in (one, other) for network in networks]
    for port in ports:
        lab.run_in(lab.switch, "bridge", "link", "set", "dev", port, "isolated", "on")
    try:
        yield
    finally:
        for port in ports:
            lab.run_in(lab.switch, "bridge", "link", "set", "dev", port, "isolated", "off")


@contextmanager
def poor(lab, node, loss=0.2, delay=(0.0, 0.0), networks=("peers",), seed=None):
    """Frames are lost, late and out of order, in both directions."""
    quality = Quality(loss, delay)
    with _wires(lab, node, networks, quality, quality, seed):
        yield


@contextmanager
def all_poor(lab, loss=0.0, delay=(0.0, 0.0)):
    """The same for what every node says to its peers: each frame is lost or late once."""
    with contextlib.ExitStack() as stack:
        for node in lab.nodes.values():
            stack.enter_context(
                _wires(lab, node, ("peers",), Quality(loss, delay), Quality(), node.number))
        yield


@contextmanager
def _wires(lab, node, networks, up, down, seed=None):
    seed = random.getrandbits(32) if seed is None else seed
    wires = [Wire(lab, node.ports[n], n, up, down, seed + i) for i, n in enumerate(networks)]
    try:
        yield
    finally:
        for wire in wires:
            wire.close()


@functools.cache
def _compiled(name):
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["gcc", "-shared", "-fPIC", "-O1", "-o", f"{folder}/library", os.path.join(HERE, name + ".c")],
                       check=True, stdin=subprocess.DEVNULL)
        with open(f"{folder}/library", "rb") as f:
            return f.read()


def _preload(lab, node, name, **environment):
    """Before the node's start: NAME.c stands between it and the system, beside those that do already."""
    library, before = os.path.join(lab.folder, name + ".so"), node.environment.get("LD_PRELOAD", "")
    if not os.path.exists(library):
        with open(library, "wb") as f:
            f.write(_compiled(name))
    node.environment.update(LD_PRELOAD=f"{before}:{library}".strip(":"), **environment)


# -- the kernel

def set_kernel(lab, node, lacks):
    """From the node's next start on, its kernel lacks this; kernel.c has the names."""
    _preload(lab, node, "kernel", KERNEL_LACKS=lacks)


# -- the clock

def make_skewable(lab, node):
    """Before the node's start: its wall clock goes by a file from now on."""
    set_skew(node, 0)
    _preload(lab, node, "skew", SKEW_FILE=_skew_file(node))


def make_skipping(lab, node):
    """Before the node's start: skip_to() lets time pass for it, as if its host had slept."""
    make_skewable(lab, node)
    node.environment.update(SKEW_SKIPS="1")


def skip_to(lab, seconds, settles=True):
    """Lets time pass for all nodes, until they have skipped so many seconds in all. With quorum, they then come to rest:
    at first each takes its peers for silent."""
    settles = settles and lab.has_quorum()
    for node in lab.nodes.values():
        set_skew(node, seconds * 1000)
    if settles:
        lab.settle(events=False)


def make_hurrying(lab, node):
    """Before the node's start: time passes for its notifications only in hurry()."""
    path = os.path.join(node.folder, "hurry")
    with open(path, "wb") as f:
        f.write(bytes(16))
    os.chmod(path, 0o666)
    _preload(lab, node, "hurry", HURRY_FILE=path)


def hurry(lab, seconds):
    """Lets so much time pass for the notifications of the nodes that run. They go in step, and tell each other what they
    have sent in between. The steps grow, as the delays do."""
    passed = 0
    while passed < seconds:
        step = 16 + passed // 4
        with contextlib.ExitStack() as stack:
            files = {node: stack.enter_context(open(os.path.join(node.folder, "hurry"), "r+b")).fileno() for node in lab.awake()}

            def passed_ms(node):
                return struct.unpack("q", os.pread(files[node], 8, 8))[0]
            wanted = {node: passed_ms(node) + step * 1000 for node in files}
            for node, fd in files.items():
                os.pwrite(fd, struct.pack("q", wanted[node]), 0)
            for node in files:
                while (was := passed_ms(node)) < wanted[node]:  # a long step has a hundred ticks, each at low priority
                    assert wait_for(lambda: passed_ms(node) > was), f"the notifier of node {node.number} stands still"
        time.sleep(0.3)  # longer than the interval of status messages
        passed += step


def give_time_server(lab, node):
    """Before the node's start: the kernel says that NTP keeps its wall clock right, whatever that shows."""
    _preload(lab, node, "time_server")


def _skew_file(node):
    return os.path.join(node.folder, "skew")


def set_skew(node, ms, at=0):
    """In place: the process has the file mapped."""
    fd = os.open(_skew_file(node), os.O_WRONLY | os.O_CREAT, 0o644)
    os.pwrite(fd, struct.pack("q", ms), at)
    os.close(fd)


def set_behind(node, ms):
    """Sets its wall clock back beside the skew, which may let time pass."""
    set_skew(node, ms, at=8)


_write_skew = set_skew  # scripts of the time of 0.1.0 know it by this name


@contextmanager
def skewed(lab, node, ms):
    """The wall clock of one node jumps, and back."""
    set_skew(node, ms)
    try:
        yield
    finally:
        set_skew(node, 0)


# -- the disk

HANGS, HANGS_FLUSH = -1, -2  # for set_disk(): a disk that ends nothing; the kernel goes on to take writes


def make_failing(lab, node, what="data"):
    """Before the node's start: its disk, or what of its folder begins so, fails by a file from now on."""
    set_disk(node, 0)
    _preload(lab, node, "disk", DISK_FILE=os.path.join(node.folder, "disk"), DISK_FOLDER=os.path.join(node.folder, what))


def set_disk(node, error):
    """From now on what changes a file of the node's data fails with this errno; 0: it works; less than HANGS_FLUSH: it
    takes so many milliseconds until it is on the disk."""
    fd = os.open(os.path.join(node.folder, "disk"), os.O_WRONLY | os.O_CREAT, 0o644)
    os.pwrite(fd, struct.pack("i", error), 0)
    os.close(fd)


def cut_power(lab, node):
    """Kills the node, and loses all that it has not flushed. Its data must be on a disk of Lab.mount_ext4()."""
    ext4_shutdown, without_flush = 0x8004587D, 2
    data = os.path.join(node.folder, "data")
    assert os.path.ismount(data) and lab.mounts.count(data) == 1
    image = os.path.join(lab.folder, f"disk{lab.mounts.index(data)}")
    node.kill(at_once=True)
    fd = os.open(data, os.O_RDONLY)
    fcntl.ioctl(fd, ext4_shutdown, struct.pack("I", without_flush))
    os.close(fd)
    # A copy, because the mount namespace of another test may keep the old file system alive.
    for words in (["umount", "--lazy", data], ["cp", image, f"{image}.cut"], ["mount", "-o", "loop", f"{image}.cut", data]):
        subprocess.run(words, check=True)


@contextmanager
def hanging(lab, node):
    """Its disk ends no write, and reports no error."""
    set_disk(node, HANGS_FLUSH)
    try:
        yield
    finally:
        set_disk(node, 0)


@contextmanager
def full(lab, node):
    """No block is left for the node's data, which must be on a file system of its own."""
    filler = os.path.join(node.folder, "data", "filler")
    fill(filler)
    try:
        yield
    finally:
        os.remove(filler)


def fill(path):
    """Takes all the space there is."""
    with open(path, "ab") as f:
        for step in (64 << 20, 1 << 20, 4096):
            try:
                while True:
                    os.posix_fallocate(f.fileno(), os.fstat(f.fileno()).st_size, step)
            except OSError:
                pass


def delete_database(node):
    for ending in ("", "-wal", "-shm"):
        if os.path.exists(node.database + ending):
            os.remove(node.database + ending)


@contextmanager
def without_database(lab, node):
    """Killed, and its database deleted: it is rebuilt from snapshot and log."""
    node.kill(at_once=True)
    delete_database(node)
    try:
        yield
    finally:
        node.start()


@contextmanager
def with_damaged_database(lab, node, rng=random):
    """Killed, and bits of its database flipped, so many that rows are hit."""
    node.kill(at_once=True)
    connection = sqlite3.connect(node.database)
    connection.execute("pragma wal_checkpoint(truncate)")  # so that the file is what is read
    connection.close()
    flip(node.database, rng, n=4000)
    try:
        yield
    finally:
        node.start()


@contextmanager
def with_damaged_log(lab, node, rng=random):
    """Killed, and a bit of its log flipped, in a segment or a snapshot. It finds that at its next start, and
    is healed by the others at the one after."""
    node.kill(at_once=True)
    raft = os.path.join(node.folder, "data", "raft")
    files = sorted(f for f in os.listdir(raft) if f[0].isdigit() or f.startswith("snapshot-"))
    if files:
        flip(os.path.join(raft, rng.choice(files[-4:])), rng)
    else:
        shutil.rmtree(raft)
    yield
    node.start()
    assert wait_for(lambda: not node.is_running() or node.is_ready(), 60), node.log_text()[-2000:]
    if not node.is_running():  # a snapshot that is not the newest is read by nobody
        assert "log-set-aside" in node.log_text()[-2000:], node.log_text()[-2000:]
        node.start()


def lose_disk(node):
    """Killed, and all that it had is lost; its file says that it is to join again."""
    node.kill(at_once=True)
    data = os.path.join(node.folder, "data")
    for name in os.listdir(data):
        path = os.path.join(data, name)
        shutil.rmtree(path) if os.path.isdir(path) else os.remove(path)
    with open(os.path.join(node.folder, "node.yaml")) as f:
        text = f.read()
    if "  join: yes\n" not in text:
        with open(os.path.join(node.folder, "node.yaml"), "w") as f:
            f.write(text.replace("links:\n", "  join: yes\nlinks:\n"))


@contextmanager
def without_disk(lab, node):
    """An operator lets it come back under its number: it is taken out of the cluster and in again."""
    lose_disk(node)
    yield
    node.start()
    others = [n for n in lab.nodes.values() if n != node]
    assert wait_for(lambda: any("coming back" in n.ctl("node", "rejoin", str(node.number), check=False)
                                for n in others), 20, 0.5), node.log_text()[-2000:]


def flip(path, rng=random, n=1, first=0, last=None):
    """Flips @n random bits of the file between two offsets."""
    size = os.path.getsize(path)
    last = size if last is None else min(last, size)
    if first >= last:
        return
    with open(path, "r+b") as f:
        for _ in range(n):
            at = rng.randrange(first, last)
            f.seek(at)
            byte = f.read(1)[0]
            f.seek(at)
            f.write(bytes([byte ^ 1 << rng.randrange(8)]))


def drop_above(lab, node, size):
    """Packets to the node. The lab's cables would carry many segments as one packet (GSO), which no real one does."""
    for sender in lab.nodes.values():
        lab.ip(sender.namespace, "link", "set", "peer0", "gso_max_segs", "1")
    lab.run_in(node.namespace, "nft", "add table inet path; flush table inet path; "
               "add chain inet path in { type filter hook input priority 0; }; "
               f"add rule inet path in iifname peer0 meta length > {size} drop")
