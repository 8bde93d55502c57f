"""The campus of tests/bench/scale: one node with DNS names, and the ways to ask it.

Each network has 100 leases of IPv4, 25 of IPv6 and a delegated prefix, 25 reservations, of which 5 are in the settings, a block,
a label, and 1000 rows of history. The limits of the history and of the events grow with the campus, so at any size both are full,
and a new row pushes out an old one."""
import collections
import contextlib
import ipaddress
import itertools
import json
import os
import sqlite3
import subprocess
import time

from growth import empty_db
from servers import LAN, UsualLab, children_seconds, wait_for
from lab import Inside, request

LEASES, LEASES6, RESERVED, IN_SETTINGS, ENDED, EVENTS = 100, 25, 25, 5, 1000, 100
PATIENCE_S = 900
EDITOR = "sed -i 's/^lease-time: .*/lease-time: 3d/'"
PAST = """with recursive number (n) as (select 1 union all select n + 1 from number where n < :ended)
    insert into lease_history (id, address, address_text, client_key, hw_type, hw_address, hw_address_text, node,
        started_at_ms, renewed_at_ms, ended_at_ms, reason)
    select n, address(n), ip_text(address(n)), cast(x'01' || mac(n) as blob), 1, mac(n), mac_text(mac(n)), 1,
        :now, :now, :now, 'expired'
    from number"""

Used = collections.namedtuple("Used", "seconds megabytes")


def net(n):
    """The first three octets of the network @n."""
    return f"10.{1 + n // 250}.{n % 250}"


def mac(n):
    """In no order, as those of real clients."""
    return (b"\x00\x1b" + (n * 0x9E3779B1 % 2**32).to_bytes(4, "big")).hex(":")


def reserved_mac(n, i):
    return mac(2**30 + n * RESERVED + i)


def network(n):
    hosts = "".join(f"          - {{address: {net(n)}.{10 + i}, hw-address: '{reserved_mac(n, i)}', hostname: fixed-{n}-{i}}}\n"
                    for i in range(IN_SETTINGS))
    return (f"  - name: vlan-{n}\n    subnets:\n      - subnet: {net(n)}.0/24\n"
            f"        pools: [{{range: {net(n)}.50-{net(n)}.249}}]\n"
            f"        options: {{routers: [{net(n)}.1], domain-name-servers: [{LAN}.53]}}\n        reservations:\n{hosts}"
            f"    ipv6:\n      subnets: [{{subnet: 'fd00:{n:x}::/64', pools: [{{range: 'fd00:{n:x}::100-fd00:{n:x}::fff'}}]}}]\n"
            f"      delegation: [{{prefix: 'fd01:{n:x}::/48', length: 56}}]\n")


class Site:
    def __init__(self, program, networks):
        self.program, self.networks = os.path.abspath(program), range(networks)
        self.used, self.idle_share = [], 0
        self.serials, self.digits = itertools.cycle(range(50, 150)), itertools.cycle(range(10))

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            self.lab = stack.enter_context(UsualLab(self.program, nodes=1))
            self.node = self.lab.nodes[1]
            self.lab.start()
            self.fill()
            self.close = stack.pop_all().close
        return self

    def __exit__(self, *_):
        self.close()

    def path(self, name):
        return os.path.join(self.lab.folder, name)

    def write(self, name, text):
        with open(self.path(name), "w") as f:
            f.write(text)

    def read(self, name):
        with open(self.path(name)) as f:
            return f.read()

    def leases(self):
        now = int(1000 * time.time())
        times = {"started_at_ms": now - 60000, "expires_at_ms": now + 86400000}
        for n in self.networks:
            for i, client in enumerate(range(n * LEASES, (n + 1) * LEASES)):
                known = {"hw_address": mac(client), "hostname": f"host-{client}", **times}
                yield {"address": f"{net(n)}.{50 + i}", **known}
                known6 = {"duid": f"00:03:00:01:{mac(client)}", "iaid": 1, **known}
                if i < LEASES6:
                    yield {"address": f"fd00:{n:x}::{0x100 + i:x}", "prefix_length": 128, **known6}
                if i == 0:
                    yield {"address": f"fd01:{n:x}::", "prefix_length": 56, **known6}

    def fill(self):
        self.write("network.yaml", self.lab.completed(
            f"names: {{zone: campus.example}}\nlease-time: 1d\n"
            f"history: {{keep: {len(self.networks) * ENDED}}}\nevents: {{keep: {len(self.networks) * EVENTS}}}\n"
            f"networks:\n  - name: lan\n    subnets: [{{subnet: {LAN}.0/24}}]\n" +
            "".join(map(network, self.networks))))
        self.command("settings", "apply", "network.yaml", "--force")
        self.write("other.yaml", self.read("network.yaml").replace("lease-time: 1d", "lease-time: 2d"))
        self.write("hosts.csv", "address,hw_address,hostname\n" + "".join(
            f"{net(n)}.{10 + i},{reserved_mac(n, i)},fixed-{n}-{i}\n"
            for n in self.networks for i in range(IN_SETTINGS, RESERVED)))
        self.write("other.csv", self.read("hosts.csv").replace("fixed-", "other-"))
        self.command("reservation", "import", "hosts.csv")
        self.write("made.json", json.dumps(list(self.leases())))
        self.command("lease", "import", "json", "made.json")
        self.add_blocks()
        for n in self.networks:
            self.ask("PUT", f"/v1/labels/hw-address/{mac(n * LEASES)}", {"label": f"printer {n}"})
        self.add_history()

    def add_blocks(self):
        for n in self.networks:
            self.ask("PUT", f"/v1/blocks/hw-address/{reserved_mac(n, 0)}")

    def add_history(self):
        """By SQL, because a node would need days for it."""
        self.node.stop(PATIENCE_S)
        n_networks = len(self.networks)
        firsts = [int(ipaddress.ip_address(f"{net(n)}.50")) for n in self.networks]
        with contextlib.closing(sqlite3.connect(self.node.database)) as database, database:
            empty_db.add_functions(database)
            database.create_function("address", 1, lambda n: firsts[n % n_networks] + n % 199)
            database.create_function("mac", 1, lambda n: bytes.fromhex(mac(n % (n_networks * LEASES)).replace(":", "")))
            database.execute(PAST, {"ended": n_networks * ENDED, "now": int(1000 * time.time()) - 86400000})
        self.node.start()
        if not wait_for(self.node.is_ready, PATIENCE_S):
            raise RuntimeError(self.node.log_text()[-2000:])

    def command(self, *words, **how):
        self.run(self.program, *words, **how)

    def run(self, *words, output="output", exits=(0,)):
        """Runs a program on the node's host, and adds what it has used to `used`. GNU time starts it, because a child of
        this large process would inherit its peak of memory."""
        with open(self.path(output), "w") as out, Inside(self.node.namespace):
            before = children_seconds()
            done = subprocess.run(["/usr/bin/time", "-o", "used", "-f", "%M", *words], cwd=self.lab.folder,
                                  env={**os.environ, "LEASEHOLD_SOCKET": self.node.socket, "VISUAL": EDITOR},
                                  stdin=subprocess.DEVNULL, stdout=out, stderr=subprocess.PIPE, text=True, timeout=PATIENCE_S)
        self.used.append(Used(children_seconds() - before, int(self.read("used").split()[-1]) // 1024))
        if done.returncode not in exits:
            raise RuntimeError(f"{' '.join(words)}: exit {done.returncode}: {done.stderr[-300:] or self.read(output)[-300:]}")

    def ask(self, method, path, body=None):
        kind = "text/plain" if isinstance(body, (str, bytes)) else "application/json"
        text = body if body is None or kind == "text/plain" else json.dumps(body)
        status, _, answer = request(self.node.socket, method, path, text, {"Content-Type": kind}, PATIENCE_S)
        if status >= 400:
            raise RuntimeError(f"{method} {path}: {status}: {answer[:300]}")
        return answer
