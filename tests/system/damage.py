#!/usr/bin/python3 -B
"""Damages each file of a data directory in turn, on one, two and three nodes, and prints what came of it.

A trial kills a node, flips a bit of one file, zeroes a page of it, cuts it or deletes it, and starts the node again. With
a sound peer, clients must be served throughout, and only a lost identity, key or node.yaml may need the owner. A single
node must serve or show the set-up page, whose way with its own database is then taken. No lease may be lost.

A single node shows that page after damage to the segments and snapshots of its log. Any node may show it after damage to
`identity` or node.yaml, and a member of a larger cluster after damage to node.key. The trials are kills, so a single node's
database has every lease; after a power cut it may lack the last ones. A node that loses its loans three times within an
hour gets no more spare addresses in that hour.

Further trials start the node on a full or a read-only disk, with all its files sound or with one of them damaged. It must
then show a page that names the disk, and delete no sound file. With the disk in order again, the trial goes on as above.

The last node of a pair gets these trials too, while its partner is off. And two nodes get a damaged log at once, one of them
on each kind of disk: each must then serve or have a page, and keep its sound files.
"""
import argparse
import collections
import contextlib
import os
import pathlib
import random
import sqlite3
import sys
import time
from concurrent.futures import ProcessPoolExecutor

from conftest import LEASEHOLD  # first, because it finds the lab
import faults
from first_start import Visitor, last_link
from lab import LAN, PATIENCE_S, run, wait_for
from rawclient import ACK, REQUEST, RawClient
from usual import UsualLab

PAGE = 4096
HARMS = ("flip", "zero", "cut", "delete")
NEED_OWNER = ("identity", "config/node.key", "config/node.yaml")
FAMILIES = ("raft/open-*", "raft/0*", "raft/snapshot-*.meta", "raft/snapshot-*", "raft/metadata?", "backups/*.snapshot")
DISKS = {"full": "its disk is full", "read-only": "its disk is read-only"}
CLUSTERS = {"1": 1, "2": 2, "3": 3, "last": 2, "2-logs": 2, "3-logs": 3}  # and their numbers of nodes
DISK_MB = 96
STARTS_MAX = 4
STAYS_S = 3  # a start that finds damage has ended by then
# The spare addresses of a run that has lost its log stay held for an hour, so many trials need a large pool.
SUBNET = "192.168.64.0/18"
SETTINGS = f"""\
networks:
  - name: lan
    lease-time: {{default: 2h}}
    subnets: [{{subnet: {SUBNET}, pools: [{{range: 192.168.80.1-192.168.127.254}}]}}]
"""


def harm(path, how, rng):
    """Spares the zeros at the end of a file, most of which were never written."""
    content = bytearray(path.read_bytes())
    at = rng.randrange(max(len(content.rstrip(b"\0")), 1))
    page = slice(at - at % PAGE, at - at % PAGE + PAGE)
    if how == "delete":
        return path.unlink()
    if how == "flip" and content:
        content[at] ^= 1 << rng.randrange(8)
    if how == "zero":
        content[page] = bytes(len(content[page]))
    return path.write_bytes(content[:at] if how == "cut" else content)


def data(node):
    return pathlib.Path(node.folder, "data")


def files(node):
    """The node's files by their kind, without what it has set aside, and without segments that it has yet to use."""
    kinds = collections.defaultdict(list)
    for path in sorted(data(node).rglob("*")):
        name = path.relative_to(data(node))
        if path.is_file() and "damaged" not in str(name) and "replaced-" not in str(name) and path.suffix != ".new":
            kinds[next((family for family in FAMILIES if name.match(family)), str(name))].append(path)
    kinds["raft/open-*"] = [path for path in kinds["raft/open-*"] if any(path.read_bytes()[:8])]
    return kinds


@contextlib.contextmanager
def bad_disk(node, disk):
    if disk == "full":
        faults.fill(data(node) / "filler")
        yield
        (data(node) / "filler").unlink()
    else:
        run("mount", "-o", "remount,ro", data(node))
        yield
        run("mount", "-o", "remount,rw", data(node))


@contextlib.contextmanager
def nothing_deleted(node, damaged_kind=""):
    """A sound file may be renamed, and a small one replaced. A damaged database includes its WAL and its key."""
    sound = {kind: paths for kind, paths in files(node).items() if kind != damaged_kind and kind != "filler"
             and not (kind.startswith("leases.db") and damaged_kind.startswith("leases.db"))}
    large = [path for kind in ("leases.db", "raft/0*", "raft/snapshot-*", "backups/*.snapshot") for path in sound.get(kind, [])]
    with contextlib.ExitStack() as stack:
        opened = {path: stack.enter_context(open(path, "rb")) for path in large}
        yield
        gone = [path for path, file in opened.items() if os.fstat(file.fileno()).st_nlink == 0]
    gone += [path for kind, paths in sound.items() for path in paths
             if kind in ("loans", "identity", "config/node.key", "config/node.yaml", "config/roster") and not path.exists()]
    assert not gone, f"sound files were deleted: {gone}"


def make_daily_backup(node):
    (data(node) / "backups").mkdir(exist_ok=True)
    (data(node) / "backups/backup").write_text("1 0 \n")  # the last one was long ago
    assert wait_for(lambda: list(data(node).glob("backups/*.snapshot")))


def could_serve_alone(node):
    """A node gets at most three sets of spare addresses within the hour for which the lost ones stay held."""
    n_lost = sum(node.log_text().count(f"event={event} ") for event in ("loans-lost", "log-set-aside"))
    return (data(node) / "loans").exists() and (node.has_spares() or n_lost >= 3)


class Site(UsualLab):
    """A cluster that has leases, snapshots and daily backups, and lives through many trials."""

    def begin(self):
        self.desk, self.given = self.add_client("desk", None), {}
        self.ip(self.desk, "address", "add", f"{LAN}.250/24", "dev", "eth0")
        for node in self.nodes.values():
            self.ip(node.namespace, "route", "add", SUBNET, "dev", "lan0")
        self.start(SETTINGS)
        self.serve_new_client()

    def mount_disks(self):
        for node in self.nodes.values():
            self.mount_ext4(str(data(node)), DISK_MB)

    def make(self):
        self.mount_disks()
        self.begin()
        self.fill_log()
        for node in self.nodes.values():
            make_daily_backup(node)

    def fill_log(self):
        """Renews a lease with long options until the nodes take a snapshot."""
        with contextlib.closing(RawClient(self, self.desk)) as client:
            self.given[client.mac] = client.obtain().yiaddr
            client.extra = [(60, b"v" * 250), (77, b"u" * 250), (12, b"h" * 250)]
            for _ in range(200):
                for _ in range(100):
                    client.new_transaction()
                    client.send(REQUEST, ciaddr=client.address, source=client.address)
                    assert client.receive(PATIENCE_S)
                if all(list(data(node).glob("raft/snapshot-*")) for node in self.nodes.values()):
                    return
        raise AssertionError("no snapshot was taken")

    def serve_new_client(self):
        with contextlib.closing(RawClient(self, self.desk)) as client:
            ack = client.obtain()
        assert ack, "a new client is not served"
        assert ack.yiaddr not in self.given.values(), f"{ack.yiaddr} was given twice"
        self.given[client.mac] = ack.yiaddr

    def serve_known_client(self):
        mac, address = next(iter(self.given.items()))
        with contextlib.closing(RawClient(self, self.desk, mac)) as client:
            client.address = address
            answer = client.rebind()
        assert answer and answer.type == ACK, "a known client is not served"

    def has_leases(self, node):
        with contextlib.suppress(sqlite3.Error):  # while the database is rebuilt
            stored = set(node.sql("select hw_address, address from active_leases"))
            return stored >= {(mac.hex(":"), address) for mac, address in self.given.items()}

    def is_whole(self):
        """All vote with their whole logs and have every lease, and each of a pair could serve alone."""
        nodes = self.nodes.values()
        return all(node.is_ready() and f"former={0:016}" in (data(node) / "identity").read_text() for node in nodes) and all(
            self.has_leases(node) and node.counts_all() and (len(nodes) != 2 or could_serve_alone(node)) for node in nodes)

    def supervise(self, node):
        """Starts a node whenever it ends. Returns "page", "serves", or None if it does neither."""
        peers, starts = [other for other in self.nodes.values() if other is not node], 0
        before = len(node.log_text())

        def look():
            nonlocal starts
            if not node.is_running() and starts < STARTS_MAX:
                starts += 1
                node.start()
            assert all(peer.is_running() for peer in peers), "a sound node has ended"
            if peers:
                self.serve_known_client()
            return "page" if "event=setup " in node.log_text()[before:] else self.is_whole() and "serves"
        return wait_for(look, 3 * PATIENCE_S, 0.3) or None

    def enter(self, node):
        """The owner behind the link in the node's log."""
        link, code = last_link(node.log_text)
        owner = Visitor(self.desk, node.address, int(link.split(":")[2].split("/")[0]))
        owner.enter(code)
        return owner

    def names_disk(self, node, disk):
        """Starts a node whenever it ends, until it has a page and names its disk: as the cause, or by an alert if it runs."""
        before = len(node.log_text())

        def look():
            if not node.is_running():
                node.start()
            said = node.log_text()[before:]
            is_named = f'event=cannot-serve reason="{DISKS[disk]}' in said or disk == "full" and "event=disk-nearly-full" in said
            return is_named and Visitor(self.desk, node.address).ask("GET", "/")[0] == 200
        assert wait_for(look, 2 * PATIENCE_S, 0.3), f"no page says that the disk is {disk}"

    def disk_trial(self, node, disk):
        """With sound files, the node comes back by itself."""
        self.serve_new_client()
        node.kill()
        with bad_disk(node, disk), nothing_deleted(node):
            self.names_disk(node, disk)
        if disk == "read-only":  # its private mount has a copy of that flag
            run("nsenter", "--mount", "-t", str(node.process.pid), "mount", "-o", "remount,bind,rw", "/var/lib/leasehold")
        assert wait_for(self.is_whole, 3 * PATIENCE_S, 0.3), "the node does not come back"
        return "page"

    def keeps_page(self, nodes):
        """Starts the nodes whenever they end, until each has had its dashboard or the set-up page for a while."""
        since = time.monotonic()

        def look():
            nonlocal since
            for node in nodes:
                if not node.is_running():
                    node.start()
                    since = time.monotonic()
            return time.monotonic() > since + STAYS_S and all(
                Visitor(self.desk, node.address).ask("GET", "/")[0] == 200 for node in nodes)
        assert wait_for(look, 3 * PATIENCE_S, 0.3), "a node has no page"

    def survivor_trial(self, node, kind, how, rng, disk):
        """The partner is off until the disk is in order. Returns like trial()."""
        partner, = (other for other in self.nodes.values() if other is not node)

        @contextlib.contextmanager
        def alone():
            partner.kill()
            node.wait_until(lambda status: not status["majority"])
            self.serve_known_client()
            yield
            with nothing_deleted(node, kind):
                self.keeps_page([node])
            if not how:
                node.wait_until(lambda status: status.get("outage", {}).get("serves"), 2 * PATIENCE_S)
                self.serve_known_client()
            node.kill()
            partner.start()
            partner.wait_until(lambda status: status.get("outage", {}).get("serves") or status["majority"], 2 * PATIENCE_S)
        return self.trial(node, kind, how, rng, disk, alone)

    def two_logs_trial(self, nodes, how, rng, disk):
        """The nodes may stay without quorum, so the cluster is of no further use."""
        self.serve_new_client()
        assert wait_for(lambda: all(map(self.has_leases, nodes)))
        self.kill(*nodes)
        for node in nodes:
            harm(rng.choice(files(node)["raft/snapshot-*"]), how, rng)
        with nothing_deleted(nodes[0], "raft/snapshot-*"), nothing_deleted(nodes[1], "raft/snapshot-*"):
            if disk:
                with bad_disk(nodes[0], disk):
                    self.names_disk(nodes[0], disk)
                    self.keeps_page(nodes)
                    nodes[0].kill(at_once=True)
            self.keeps_page(nodes)
        assert all(map(self.has_leases, nodes)), "a database has lost leases"
        if all(node.is_ready() for node in nodes):
            return "serves"
        for node in nodes:
            node.wait_until(lambda status: any(alert["kind"] == "log-lost" for alert in status["alerts"]), 2 * PATIENCE_S)
        return "page"

    def trial(self, node, kind, how, rng, disk=None, around=contextlib.nullcontext):
        """Returns "serves", "page" or "owner". Fails if the cluster does not come through. Without @how, no file is harmed."""
        if not files(node)[kind]:  # a start closes a segment
            node.kill()
            assert self.supervise(node) == "serves"
        self.serve_new_client()
        assert wait_for(lambda: self.has_leases(node) and files(node)[kind]), "the node lacks a lease, or such a file"
        with around():
            node.kill(at_once=True)  # the damage may come with any state of the files
            path = rng.choice(files(node)[kind])
            kept = path.read_bytes()
            if how:
                harm(path, how, rng)
            if disk:
                with bad_disk(node, disk), nothing_deleted(node, kind if how else ""):
                    self.names_disk(node, disk)
                    node.kill(at_once=True)
        outcome = self.supervise(node)
        is_single = len(self.nodes) == 1
        assert outcome == "serves" or (outcome if is_single else kind in NEED_OWNER), f"the outcome is {outcome}"
        if outcome == "page" and (is_single or kind == "config/node.yaml"):
            self.enter(node).step("resume", address=node.address, force=True)
        elif outcome != "serves" or kind == "config/node.yaml":  # the next trial needs the file as it was
            node.kill()
            path.write_bytes(kept)
            path.chmod(0o600)
        elif kind.startswith("backups/") or not path.exists() and kind in ("places", "keys", "addresses"):
            path.write_bytes(kept)
        assert self.supervise(node) == "serves", "the node does not come back"
        assert Visitor(self.desk, node.address).ask("GET", "/")[0] == 200, "it has no dashboard"
        return outcome or "owner"


def make_plan(kinds, seed, disks, cluster):
    """Each harm to each kind of file on a sound disk, and one harm to each on a bad one."""
    rng = random.Random(seed)
    if cluster.endswith("-logs"):
        return [("two logs", rng.choice(("flip", "cut")), disk if disk in DISKS else None) for disk in disks]
    plan = [(kind, how, None) for kind in kinds for how in HARMS if "sound" in disks and cluster != "last"]
    for disk in DISKS:
        if disk in disks:
            plan += [(kind, rng.choice(HARMS), disk) for kind in kinds] + [("(no file)", None, disk)]
    return plan


def run_trial(site, cluster, node, kind, how, rng, disk):
    if cluster.endswith("-logs"):
        return site.two_logs_trial([node, next(other for other in site.nodes.values() if other is not node)], how, rng, disk)
    if cluster == "last":
        return site.survivor_trial(node, kind if how else "leases.db", how, rng, disk)
    return site.trial(node, kind, how, rng, disk) if how else site.disk_trial(node, disk)


def run_share(program, cluster, seed, disks, share, n_shares):
    """Returns the outcome of each of its trials. A failed one gets a new cluster, and so does each with two logs."""
    outcomes, plan, n_nodes = [], None, CLUSTERS[cluster]
    while plan != []:
        with Site(program, nodes=n_nodes) as site:
            site.make()
            if plan is None:
                plan = make_plan(sorted(files(site.nodes[1])), seed, disks, cluster)[share::n_shares]
            while plan:
                kind, how, disk = plan.pop()
                rng = random.Random(f"{seed} {n_nodes} {kind} {how}")
                node = site.nodes[rng.randint(1, n_nodes)]
                try:
                    outcome = run_trial(site, cluster, node, kind, how, rng, disk)
                except AssertionError as error:
                    said = [line for line in node.log_text().splitlines() if " info " not in line][-8:]
                    print(f"on node {node.number}: {error}", *said, sep="\n")
                    outcome = "FAILED"
                print(f"{cluster}: {how} {kind}, disk {disk}: {outcome}", flush=True)
                outcomes.append((kind, cluster, outcome))
                if outcome == "FAILED" or kind == "two logs":
                    break
    return outcomes


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--leasehold", default=LEASEHOLD)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--nodes", nargs="+", choices=CLUSTERS, default=list(CLUSTERS),
                        help="the sizes of the clusters; the last node of a pair; two damaged logs among two or three")
    parser.add_argument("--shares", type=int, default=2, help="clusters of each size, side by side")
    parser.add_argument("--disks", nargs="+", choices=["sound", *DISKS], default=["sound", *DISKS])
    options = parser.parse_args()
    with ProcessPoolExecutor(min(len(options.nodes), 3) * options.shares) as pool:
        jobs = [pool.submit(run_share, options.leasehold, n, options.seed, options.disks, share, options.shares)
                for n in options.nodes for share in range(options.shares)]
        outcomes = [outcome for job in jobs for outcome in job.result()]
    for kind in sorted({outcome[0] for outcome in outcomes}):
        cells = [collections.Counter(outcome[2] for outcome in outcomes if outcome[:2] == (kind, n)) for n in options.nodes]
        print(f"{kind:22}", *(f"{', '.join(f'{n} {word}' for word, n in sorted(cell.items())):22}" for cell in cells))
    n_failed = sum(outcome[2] == "FAILED" for outcome in outcomes)
    print(f"seed {options.seed}: {len(outcomes)} trials, {n_failed} failed")
    return int(n_failed > 0)


if __name__ == "__main__":
    sys.exit(main())
