"""The servers that a benchmark asks, each in a lab of its own with a generator beside it.

Leasehold is a cluster from `setup` and `join`, with the settings that these write, and a larger network."""
import argparse
import contextlib
import json
import os
import re
import resource
import shlex
import signal
import statistics
import sys
import time

from programs import SOURCE

sys.path[:0] = [str(SOURCE / "deploy/lab"), str(SOURCE / "tests/system")]

from clients6 import unpacked  # noqa: E402
from lab import LAN, LAN6, Lab, run, wait_for  # noqa: E402,F401
from usual import UsualLab  # noqa: E402

RELAY = "10.127.255.250"
BROADCAST = "10.127.255.255"
POOL = "10.0.0.1-10.31.255.254"   # two million addresses
LOSS = 0.01
TRIES = 2                         # of a rate: one stall of the machine shall not end the search above it
NEAR = 1.05                       # two rates closer than this are the same
KEA, KEA_PAIR = "Kea", "Kea pair"
KEA_FILES = SOURCE / "build/trixie/usr"  # where `deploy/install-packages kea` unpacks Kea 2.6
KEAS = (KEA, KEA + ", MT")
KEA_PORT = 8001
THREADS = ", MT"                  # ends the name of a Kea with multi-threading: a thread for each core
PINGS = ", pings"                 # follows the name of a cluster that pings each address first, as it does by default
OTHER = ", other"                 # ends the name of a server that runs the program of --against
CLUSTERS = {"one node": 1, "two nodes": 2, "three nodes": 3}
NETWORK = f"""\
networks:
  - name: lan
    lease-time: {{default: 1h, min: 1m, max: 1d}}
    subnets:
      - {{subnet: 10.0.0.0/9, conflict-detection: arp, pools: [{{range: {POOL}}}]}}
"""
LARGE_NETWORK = NETWORK.replace("/9", "/8").replace(POOL, "10.0.0.1-10.126.255.254}, {range: 10.128.0.1-10.255.255.254")


def cpu_seconds(pid):
    return time.clock_gettime(~pid << 3 | 2)  # the clock of clock_getcpuclockid(3), which Python lacks


def take_precedence(pid, nice):
    """@pid and what it starts later. Where the kernel weighs sessions (sched(7)) it is the session's weight, so that
    the threads of a server keep theirs: one that waits for a much nicer one would wait long."""
    path = f"/proc/{pid}/autogroup"
    if os.path.exists(path):
        with open(path, "w") as f:
            f.write(str(nice))
    else:
        os.setpriority(os.PRIO_PROCESS, pid, nice)


def children_seconds():
    """CPU time of the generators and commands so far: the servers are never waited for while they run."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


class Share:
    """with Share(percent, pids): a part of one core for these processes together, by the kernel's
    CPU controller, and no less of it for what else the machine does; 0 is no limit."""

    PERIOD = 10000

    def __init__(self, percent, pids):
        self.quota = self.PERIOD * percent // 100
        self.pids = pids

    def __enter__(self):
        if self.quota == 0:
            return
        for self.root, settings in (
                ("/sys/fs/cgroup/cpu", {"cpu.cfs_period_us": self.PERIOD,
                                        "cpu.cfs_quota_us": self.quota,
                                        "cpu.shares": 1 << 18}),
                ("/sys/fs/cgroup", {"cpu.max": f"{self.quota} {self.PERIOD}",
                                    "cpu.weight": 10000})):
            if os.path.exists(os.path.join(self.root, "cgroup.procs")):
                break
        else:
            raise RuntimeError("--share: this machine has no CPU controller under /sys/fs/cgroup")
        self.folder = os.path.join(self.root, f"leasehold-bench-{os.getpid()}")
        os.mkdir(self.folder)
        for key, value in settings.items():
            self.write(self.folder, key, value)
        self.move(self.folder)

    def __exit__(self, *_):
        if self.quota != 0:
            self.move(self.root)
            os.rmdir(self.folder)

    def move(self, folder):
        for pid in self.pids:
            if os.path.exists(f"/proc/{pid}"):
                self.write(folder, "cgroup.procs", pid)

    @staticmethod
    def write(folder, key, value):
        with open(os.path.join(folder, key), "w") as f:
            f.write(str(value))


def memory_mb(pid, what="VmRSS"):
    with open(f"/proc/{pid}/status") as f:
        return next(int(line.split()[1]) for line in f if line.startswith(what)) // 1024


class Load:
    """What one run of dora_load saw."""

    def __init__(self, program, server, rate, seconds, timers=False):
        text = run("ip", "netns", "exec", server.generator, program, server.relay, server.target,
                   str(rate), f"{round(1000 * seconds)}ms", str(server.next_client), *["answers"] * timers, *server.words)
        counts, *self.lines = text.splitlines()
        self.first_client = server.next_client
        self.begun, _, self.done, self.refused, _ = map(int, counts.split())
        self.loss = 1 - self.done / max(1, self.begun)
        self.rate = self.done / seconds
        self.is_kept_up_with = self.begun >= 0.95 * rate * seconds  # by the generator

    def answers(self):
        """(seconds since the start, delay in ms) of each answer; not of those in whose time a
        processor of this machine stood still: then the server may not be to blame."""
        rows = (map(int, line.split()) for line in self.lines)
        return [(at / 1e6, delay / 1e3) for at, delay, standstill, _ in rows if standstill == 0]


class PerfdhcpLoad:
    """What one run of perfdhcp saw."""

    def __init__(self, server, rate, seconds, timers=False):
        base = server.next_client
        mac = f"mac=0c:01:{base >> 24 & 255:02x}:{base >> 16 & 255:02x}:" \
              f"{base >> 8 & 255:02x}:{base & 255:02x}"
        self.text = run(
            "ip", "netns", "exec", server.generator, *unpacked("perfdhcp"), "-4", "-l", RELAY, "-b", mac,
            "-r", str(rate), "-R", str(1 << 20), "-p", str(seconds), "-W", "500000",
            "-xit" if timers else "-xi", server.target, check=False)
        sent = [int(n) for n in re.findall(r"sent packets: (\d+)", self.text)]
        received = [int(n) for n in re.findall(r"received packets: (\d+)", self.text)]
        if len(sent) < 2:
            raise RuntimeError(self.text[-2000:])
        self.begun, self.done = sent[0], received[1]
        self.loss = 1 - self.done / max(1, self.begun)
        self.rate = self.done / seconds
        self.is_kept_up_with = self.begun >= 0.95 * rate * seconds  # by the generator

    def answers(self):
        """Those of Load, but for the standstills, which it does not notice."""
        pairs = re.findall(r"sent / received: (\d+\.\d+) / (\d+\.\d+)", self.text)
        return [(float(a), 1000 * (float(b) - float(a))) for a, b in pairs]


def percentile(values, share):
    return values[min(len(values) - 1, int(share * len(values)))] if values else float("nan")


def median(results, what):
    return statistics.median(getattr(r, what) for r in results)


class Server:
    """Servers in a lab of their own, and the generator beside them."""

    families = "4"
    relay = RELAY
    words = ()  # for dora_load

    def __init__(self, name, options, nodes):
        self.name, self.nice = name, options.nice
        self.setting = "" if name.endswith(OTHER) else "".join(f"{line}\n" for line in options.setting)
        self.program = None if options.perfdhcp else options.generator
        self.lab = self.make_lab(options.against if name.endswith(OTHER) else options.leasehold, nodes)
        # frames through the lab's bridges are no business of the machine's firewall
        run("ip", "netns", "exec", self.lab.switch, "sysctl", "-qw",
            "net.bridge.bridge-nf-call-iptables=0", "net.bridge.bridge-nf-call-ip6tables=0", check=False)
        self.generator = self.lab.add_client("gen", "02:00:00:00:ff:01")
        self.next_client = 0
        try:
            self.join()
            self.start()
            for pid in self.pids():
                take_precedence(pid, options.nice)
        except BaseException:
            self.lab.close()
            raise

    def make_lab(self, program, nodes):
        return Lab(program, nodes, families=self.families)

    def join(self):
        """Gives the servers and the generator their addresses."""
        for node in self.lab.nodes.values():
            self.lab.ip(node.namespace, "address", "add", f"10.127.255.{node.number}/9",
                        "brd", "+", "dev", "lan0")
        self.lab.ip(self.generator, "address", "add", f"{RELAY}/9", "dev", "eth0")
        self.target = "10.127.255.1" if len(self.lab.nodes) == 1 else self.make_broadcast()

    def make_broadcast(self):
        """The LAN's broadcast address, as a relay has it for its helper address. To the generator's
        own kernel it is a host with the hardware address of all: else it would get a copy of all it
        sends, which on its own machine would be no server's business."""
        self.lab.ip(self.generator, "route", "del", "broadcast", BROADCAST, "dev", "eth0",
                    "table", "local")
        self.lab.ip(self.generator, "neighbour", "add", BROADCAST, "lladdr", "ff:ff:ff:ff:ff:ff",
                    "dev", "eth0", "nud", "permanent")
        return BROADCAST

    def pids(self):
        return [n.process.pid for n in self.lab.nodes.values()]

    def load(self, rate, seconds, timers=False):
        """Every run brings clients that were never seen before."""
        if self.program is None:
            seen = PerfdhcpLoad(self, rate, seconds, timers)
        else:
            seen = Load(self.program, self, rate, seconds, timers)
        self.next_client += int(rate * seconds * 1.2)
        return seen

    def storm(self, clients, within_ms):
        """Clients with an address, ms until the last had it, clients that repeated a message, and NAKs."""
        program = os.path.join(os.path.dirname(self.program), "storm_load")
        words = (RELAY, self.target, clients, within_ms, self.next_client)
        self.next_client += clients
        return [int(word) for word in run("ip", "netns", "exec", self.generator, program, *map(str, words)).split()]

    def cpus(self):
        return [cpu_seconds(pid) for pid in self.pids()]

    def cpu(self):
        return sum(self.cpus())

    def close(self):
        self.lab.close()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def best(self, start, options):
        """The fastest run within the allowed loss, as a Found."""
        with Share(options.share, self.pids()):
            return self.search(start, options.probes, options.seconds)

    def clean_up(self, seen):
        """Undoes what a run has left in the way of the next."""

    def probe(self, rate, seconds):
        """Whether the server keeps up with @rate, and what it has shown."""
        before, generator = self.cpus(), children_seconds()
        seen = self.load(rate, seconds)
        done, is_served = max(1, seen.done), seen.loss <= LOSS
        costs = [1e6 * (now - then) / done for now, then in zip(self.cpus(), before)]
        shown = Found(seen.rate if is_served else 0, sum(costs), max(costs),
                      1e6 * (children_seconds() - generator) / done, is_served and not seen.is_kept_up_with)
        if not (is_served and seen.is_kept_up_with):
            time.sleep(1)  # for what the server has still to answer
        self.clean_up(seen)
        return is_served and seen.is_kept_up_with, shown

    def search(self, start, probes, seconds):
        low, high, found, is_generator = 0, None, Found(), False
        rate = start
        for _ in range(probes):
            for _ in range(TRIES):
                keeps_up, shown = self.probe(rate, seconds)
                found = max(found, shown, key=lambda f: f.rate)
                if keeps_up:
                    low = rate
                    break
            else:
                high, is_generator = rate, shown.is_generator
            rate = int((low + high) / 2) if high else int(rate * 1.5)
            if high and high < low * NEAR:
                break
        found.is_generator = is_generator
        return found


class Found:
    """A rate, CPU microseconds per DORA of all servers, of the busiest and of the generator, and whether the
    generator was what ended the search."""

    def __init__(self, rate=0.0, cost=0.0, busiest=0.0, generator=0.0, is_generator=False):
        self.rate, self.cost, self.busiest, self.generator = rate, cost, busiest, generator
        self.is_generator = is_generator

    def __str__(self):
        at_least = ">=" if self.is_generator else "  "
        return (f"{at_least}{self.rate:7.0f} DORA/s {self.cost:6.1f} us CPU"
                f" (generator {self.generator:.0f} us)")


class Leasehold(Server):
    network = NETWORK

    def make_lab(self, program, nodes):
        return UsualLab(program, nodes, families=self.families)

    def start(self):
        pings = PINGS in self.name
        if pings:  # the pool is behind the relay, which passes nothing on
            self.words = (*self.words, "probed")
            for node in self.lab.nodes.values():
                self.lab.ip(node.namespace, "route", "add", "10.0.0.0/11", "via", RELAY)
        # The nodes have addresses in the subnet, so the default would probe by ARP.
        self.lab.start(self.setting + (self.network.replace("detection: arp", "detection: icmp") if pings else self.network))
        if len(self.lab.nodes) > 1:
            self.settle()

    def settle(self):
        """For a minute after a join, nodes ask each other before each offer. Nodes that start together do not."""
        for node in self.lab.nodes.values():
            node.stop()
        for node in self.lab.nodes.values():
            node.start()
        self.lab.wait_until_serving()


class Kea(Server):
    """Kea, tuned for a relay: it has UDP sockets, and logs only errors."""

    family = 4
    sockets = "udp"
    compacts_every_s = 0  # never

    def configuration(self):
        """What is of one family."""
        return {"interfaces-config": {"interfaces": [f"lan0/{self.target}"], "dhcp-socket-type": self.sockets},
                "subnet4": [{"id": 1, "subnet": "10.0.0.0/9", "interface": "lan0", "pools": [{"pool": POOL}]}]}

    def make_data_folder(self, node):
        os.makedirs(f"{node.folder}/kea")

    def hooks(self, node):
        return []

    def start(self):
        for node in self.lab.nodes.values():
            self.make_data_folder(node)
            start_kea(self.lab, node, f"{node.folder}/kea", self.family, {
                "multi-threading": {"enable-multi-threading": self.name.endswith(THREADS), "packet-queue-size": 1024},
                "valid-lifetime": 3600,
                "hooks-libraries": self.hooks(node),
                "loggers": [{"name": f"kea-dhcp{self.family}", "severity": "ERROR", "output_options": [{"output": "stdout"}]}],
                **self.configuration()}, self.compacts_every_s)
        if not wait_for(lambda: self.load(10, 1).done > 0, 60):
            raise RuntimeError(f"{self.name} does not answer: {self.lab.nodes[1].log_text()[-2000:]}")


class KeaPair(Kea):
    """A hot standby, which stores each lease before the primary answers. The relay spares the standby its messages."""

    def join(self):
        super().join()
        self.target = "10.127.255.1"

    def configuration(self):
        return {**super().configuration(), "parked-packet-limit": 1024,
                "interfaces-config": {"interfaces": ["lan0"], "dhcp-socket-type": self.sockets}}

    def hooks(self, node):
        return kea_hooks(node, self.lab.nodes.values(), "hot-standby", ("primary", "standby"), {"heartbeat-delay": 1000})


def kea_hooks(host, hosts, mode, roles, timers):
    """The hooks for high availability of @host, which is one of @hosts."""
    peers = [{"name": f"s{peer.number}", "url": f"http://{peer.address}:{KEA_PORT}/", "role": role}
             for peer, role in zip(hosts, roles)]
    relationship = {"this-server-name": f"s{host.number}", "mode": mode, "peers": peers, **timers}
    return [{"library": "libdhcp_lease_cmds.so"},
            {"library": "libdhcp_ha.so", "parameters": {"high-availability": [relationship]}}]


def start_kea(lab, host, data, family, configuration, compacts_every_s=0):
    """With its leases in the folder @data. The loader of its own release starts it, because its C library may be newer."""
    libraries = next(KEA_FILES.glob("lib/*-linux-gnu"))
    leases = {"type": "memfile", "name": f"{data}/leases.csv", "lfc-interval": compacts_every_s}
    loader = [next(libraries.glob("ld-linux*")), "--library-path", libraries]
    with open(f"{host.folder}/kea-lfc", "w") as compactor:
        compactor.write(f'#!/bin/sh\nexec {shlex.join(map(str, [*loader, KEA_FILES / "sbin/kea-lfc"]))} "$@"\n')
        os.fchmod(compactor.fileno(), 0o755)
    with open(f"{host.folder}/kea.json", "w") as f:
        json.dump({f"Dhcp{family}": {"lease-database": leases, **configuration}}, f)
    environment = {**host.environment, "KEA_PIDFILE_DIR": host.folder, "KEA_LOCKFILE_DIR": host.folder, "KEA_DHCP_DATA_DIR": data,
                   "KEA_HOOKS_PATH": libraries / "kea/hooks", "KEA_LFC_EXECUTABLE": compactor.name}
    with open(host.log, "ab") as log:
        host.process = lab.spawn(host.namespace, *loader, KEA_FILES / f"sbin/kea-dhcp{family}", "-c", f.name,
                                 output=log, environment=environment)


class Buffers:
    """Larger socket buffers for everybody while the benchmark runs: with the default ones the
    generator drops replies on two cores before a server is at its end."""

    PATH = "/proc/sys/net/core/rmem_default"

    def __enter__(self):
        with open(self.PATH) as f:
            self.before = f.read()
        self.write(str(8 << 20))
        print(f"net.core.rmem_default is {8 << 20} for the run and {self.before.strip()} after it")

    def __exit__(self, *_):
        self.write(self.before)

    def write(self, value):
        with open(self.PATH, "w") as f:
            f.write(value)


def make(name, options, kind=Leasehold, kea=Kea):
    if name.startswith(KEA_PAIR):
        return KeaPair(name, options, 2)
    if name.startswith(KEA):
        return kea(name, options, 1)
    return kind(name, options, CLUSTERS[name.partition(",")[0]])


@contextlib.contextmanager
def both_builds(name, options, kind=Leasehold):
    """The server with the program of --against and that with this build."""
    with make(name + OTHER, options, kind) as other, make(name, options, kind) as own:
        yield other, own


def clusters(options):
    return [name for name, nodes in CLUSTERS.items() if nodes in options.nodes]


def ours(options):
    """The names of Leasehold's servers, each beside that with the program of --against."""
    return [name + end for name in clusters(options) for end in ["", OTHER][:1 + bool(options.against)]]


def parser_of(description):
    """The options that all these benchmarks have."""
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.set_defaults(perfdhcp=False)
    parser.add_argument("--leasehold", default=str(SOURCE / "build/release/server/leasehold"), metavar="PROGRAM")
    parser.add_argument("--generator", default=str(SOURCE / "build/release/tests/dora_load"), help=argparse.SUPPRESS)
    parser.add_argument("--nodes", type=int, nargs="+", choices=CLUSTERS.values(), default=CLUSTERS.values(),
                        help="the sizes of the clusters that are measured")
    parser.add_argument("--against", metavar="PROGRAM", help="another build of leasehold, to be measured in turn")
    parser.add_argument("--setting", action="append", default=[], metavar="LINE",
                        help='a line of settings that --against does not get, such as "without-quorum: renew"')
    parser.add_argument("--nice", type=int, default=-19,
                        help="of servers and generators. Say 0 on a quiet machine, or the kernel's disk workers wait for them")
    parser.add_argument("--awake", action="store_true",
                        help="idle processors do not sleep: a busy host takes milliseconds to wake one of a virtual machine")
    return parser


def machine_ticks():
    """The time of all processors so far, and how much of it the host of a virtual machine has taken."""
    with open("/proc/stat") as f:
        ticks = [int(word) for word in f.readline().split()[1:9]]
    return sum(ticks), ticks[-1]


class Stolen:
    """The share of the processors' time that the host takes from now on."""

    def __init__(self):
        self.before = machine_ticks()

    def share(self):
        passed, stolen = (now - then for now, then in zip(machine_ticks(), self.before))
        return stolen / passed


@contextlib.contextmanager
def awake():
    """Idle processors poll, as long as this file is open (the kernel's PM QoS)."""
    with open("/dev/cpu_dma_latency", "wb", buffering=0) as latency:
        latency.write(bytes(4))  # 0 microseconds
        yield


@contextlib.contextmanager
def measuring(options):
    """Goes before the other work of the machine, lets SIGTERM close the labs, and says how quiet the host was."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    take_precedence(os.getpid(), options.nice)
    stolen = Stolen()
    with awake() if options.awake else contextlib.nullcontext():
        yield
    print(f"the host took {100 * stolen.share():.1f} % of the processors' time")
