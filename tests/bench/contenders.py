"""The servers of tests/bench/rivals: Leasehold, Kea with its hook for high availability, and ISC dhcpd with failover.

Each kind can start a server, says whether all its servers are normal, and can be told that one of them is off."""
import contextlib
import http.client
import itertools
import json
import re
import time

from crowd import NETWORKS, Client, Relay
from servers import KEA_PORT, LAN, kea_hooks, start_kea, unpacked, wait_for
import faults
import settling
from lab import Inside
from usual import ANSWERS, UsualNode

FIRST, LAST = 50, 249  # of each pool
LEASE_S = 3600


def pool(n, first=FIRST, last=LAST):
    return f"10.1.{n}.{first}-10.1.{n}.{last}"


class Site:
    """The hosts of one contender on a bridge of their own, and two relays. With @skips, their clocks can skip."""

    n_hosts = n_servers = 2
    settle_s = 12  # from a start until it answers as it does all day

    def __init__(self, lab, name, skips):
        self.lab, self.name, self.skips = lab, name, skips
        self.serials = itertools.count(1)  # all contenders meet the same MAC addresses
        self.duplicates = 0
        self.bridge, self.far_bridge = f"b{len(lab.nodes)}", f"b{len(lab.nodes)}far"
        lab.add_bridge(self.bridge)
        lab.add_bridge(self.far_bridge)
        self.hosts = [self.add_host() for _ in range(self.n_hosts)]
        self.servers = self.hosts[:self.n_servers]
        self.near, self.far = (Relay(lab, self.bridge, self.servers, number) for number in (1, 2))

    def add_host(self):
        number = len(self.lab.nodes) + 1
        host = self.lab.nodes[number] = UsualNode(self.lab, number)
        host.environment = self.environment(host)
        self.move(host.ports["lan"], self.bridge)
        if self.skips:
            faults.make_skipping(self.lab, host)
        return host

    def environment(self, host):
        return {}

    def spawn(self, host, *words):
        with open(host.log, "ab") as log:
            host.process = self.lab.spawn(host.namespace, *words, output=log, environment=host.environment)

    def set_up(self):
        for host in self.hosts:
            self.start(host)

    def first(self):
        """The server whose loss should hurt most."""
        return self.servers[0]

    def wait_for_rest(self):
        """Waits for the work that the servers do by themselves after a client has come."""

    def new_clients(self, count, network):
        return [Client(next(self.serials), network) for _ in range(count)]

    def move(self, port, bridge):
        self.lab.ip(self.lab.switch, "link", "set", port, *(["master", bridge] if bridge else ["nomaster"]))

    def cut_power(self, host):
        """The cable goes silent first, so that no reset of a connection tells the partner."""
        self.move(host.ports["lan"], None)
        host.kill(at_once=True)

    def power_on(self, host):
        self.move(host.ports["lan"], self.bridge)
        self.start(host)

    def skip_to(self, seconds):
        for host in self.hosts:
            faults.set_skew(host, 1000 * seconds)

    def say(self, text):
        print(f"{self.name:18} {text}", flush=True)


class Pair(Site):
    """Leasehold from `setup` and `join`, with the top-level settings that these write."""

    settle_s = 65  # for a minute after a start, the nodes ask each other before each offer

    def environment(self, host):
        return host.environment

    def start(self, host):
        host.start()

    def set_up(self):
        first, *others = self.hosts
        first.begin("setup", *ANSWERS)
        first.finish()
        for host in others:
            role = [] if host in self.servers else ["--witness"]
            host.begin("join", json.loads(first.ctl("node", "invite", "--json", *role))["token"])
            host.finish()
        with open(f"{first.folder}/settings.yaml", "w") as f:
            f.writelines(re.findall(r"^[\w-]+: .*\n", first.ctl("settings", "show"), re.M))
            f.write(f"networks:\n  - name: lan\n    subnets: [{{subnet: {LAN}.0/24}}]\n")
            f.writelines(f"  - name: vlan-{n}\n    lease-time: {LEASE_S}s\n"
                         f"    subnets: [{{subnet: 10.1.{n}.0/24, pools: [{{range: {pool(n)}}}]}}]\n" for n in NETWORKS)
        first.apply_file(f.name)

    def is_normal(self):
        return all(host.is_ready() for host in self.hosts)

    def wait_for_rest(self):
        """The nodes take spare addresses in several rounds, and what a survivor can give out depends on how far they came."""
        def spares():
            return [host.status()["spares"] for host in self.servers]

        def have_all_spares():
            before = spares()
            settling.settle(self.hosts)
            time.sleep(settling.STANDSTILL_S)
            return spares() == before

        assert wait_for(have_all_spares, 120), "the spare addresses keep changing"

    def first(self):
        leader = self.hosts[self.hosts[0].status()["leader"] - 1]
        return leader if leader in self.servers else self.servers[0]

    def declare_second_off(self):
        """The survivor of a pair has no quorum for `node off`, and goes on alone for now instead."""
        survivor = self.hosts[0]
        survivor.ctl(*(["recover", "--for-now", "--yes"] if self.n_hosts == 2 else ["node", "off", "2"]))
        assert wait_for(lambda: survivor.is_ready() if survivor.is_running() else survivor.start(), 60, 0.5)


class Witnessed(Pair):
    n_hosts = 3


class Three(Pair):
    n_hosts = n_servers = 3


class KeaStandby(Site):
    """The hook's defaults: a heartbeat every 10 s, and a takeover after 60 s and more than 10 clients that have waited 10 s."""

    mode, roles = "hot-standby", ("primary", "standby")
    timers = {}

    def pools(self, n):
        return [{"pool": pool(n)}]

    def start(self, host):
        start_kea(self.lab, host, f"{host.folder}/data", 4, {
            "interfaces-config": {"interfaces": ["lan0"], "dhcp-socket-type": "udp"},
            "valid-lifetime": LEASE_S, "authoritative": True,
            "hooks-libraries": kea_hooks(host, self.hosts, self.mode, self.roles, self.timers),
            "subnet4": [{"id": n + 1, "subnet": f"10.1.{n}.0/24", "pools": self.pools(n)} for n in NETWORKS]})

    def command(self, host, command):
        with contextlib.closing(http.client.HTTPConnection(host.address, KEA_PORT, timeout=30)) as connection:
            with Inside(host.namespace):
                connection.connect()
            connection.request("POST", "/", json.dumps({"command": command}), {"Content-Type": "application/json"})
            return json.load(connection.getresponse())[0]

    def is_normal(self):
        try:
            return all(self.command(host, "ha-heartbeat")["arguments"]["state"] == self.mode for host in self.hosts)
        except (OSError, http.client.HTTPException):
            return False

    def declare_second_off(self):
        self.say(f"told: {self.command(self.hosts[0], 'ha-maintenance-start')['text']}")


class KeaBalancing(KeaStandby):
    mode, roles = "load-balancing", ("primary", "secondary")

    def pools(self, n):
        half = (LAST - FIRST + 1) // 2
        return [{"pool": pool(n, FIRST + i * half, FIRST + (i + 1) * half - 1), "client-class": f"HA_s{host.number}"}
                for i, host in enumerate(self.hosts)]


class TunedKeaStandby(KeaStandby):
    timers = {"heartbeat-delay": 1000, "max-response-delay": 3000, "max-ack-delay": 1000, "max-unacked-clients": 0}


class TunedKeaBalancing(KeaBalancing):
    timers = TunedKeaStandby.timers


class Dhcpd(Site):
    """Failover has the values of the example in dhcpd.conf(5). Where clocks skip, max-response-delay is longer than a skip."""

    @staticmethod
    def leases(host):
        return f"{host.folder}/data/dhcpd.leases"

    def configuration(self, host):
        primary, secondary = self.hosts
        role, other = ("primary; mclt 3600; split 128;", secondary) if host is primary else ("secondary;", primary)
        yield f"authoritative; default-lease-time {LEASE_S}; max-lease-time {LEASE_S};"
        yield f'failover peer "pair" {{ {role} address {host.address}; port 647; peer address {other.address}; peer port 647;'
        yield f"  max-response-delay {7200 if self.skips else 60}; max-unacked-updates 10; load balance max seconds 3; }}"
        yield f"subnet {LAN}.0 netmask 255.255.255.0 {{ }}"
        for n in NETWORKS:
            addresses = pool(n).replace("-", " ")
            yield f'subnet 10.1.{n}.0 netmask 255.255.255.0 {{ pool {{ failover peer "pair"; range {addresses}; }} }}'

    def start(self, host):
        with open(f"{host.folder}/dhcpd.conf", "w") as f:
            f.writelines(f"{line}\n" for line in self.configuration(host))
        for path in self.leases(host), host.log:
            open(path, "a").close()
        host.log_from = len(host.log_text())
        self.spawn(host, *unpacked("dhcpd"), "-4", "-d", "--no-pid", "-cf", f.name, "-lf", self.leases(host), "lan0")

    def cut_power(self, host):
        if self.skips:
            host.kill(at_once=True)  # the reset of its connection stands for the short max-response-delay
        super().cut_power(host)

    @staticmethod
    def state(host):
        """The last that it has logged since its start."""
        return ["", *re.findall(r"I move from \S+ to (\S+)", host.log_text()[host.log_from:])][-1]

    def is_normal(self):
        return all(self.state(host) == "normal" for host in self.hosts)

    def declare_second_off(self):
        """By an edit of the lease file, which is one of the two ways of its manual."""
        survivor = self.hosts[0]
        survivor.stop()
        with open(self.leases(survivor)) as f:
            head, _, tail = f.read().rpartition("my state ")
        with open(self.leases(survivor), "w") as f:
            f.write(f"{head}my state partner-down;{tail.partition(';')[2]}")
        self.start(survivor)
        assert wait_for(lambda: self.state(survivor) == "partner-down", 40, 0.5)


CONTENDERS = {"leasehold-pair": Pair, "leasehold-witness": Witnessed, "leasehold-three": Three,
              "kea-lb": KeaBalancing, "kea-hs": KeaStandby, "kea-lb-tuned": TunedKeaBalancing, "kea-hs-tuned": TunedKeaStandby,
              "dhcpd": Dhcpd}
