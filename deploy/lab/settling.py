"""Waits until a cluster is at rest: it has finished its own work, so a fault that follows hits nothing by chance.

At rest, the nodes that run hear each other and have quorum. They have recorded their loans and events, and have spare
addresses as far as the pools allow. Each has applied an entry that was proposed after that, which proves the earlier
ones to a pair, and has the earlier ones in its database. Clients may go on asking meanwhile.

Some work may never end: a full pool yields no spare addresses, and the log refuses some loans. No status tells that from
work that is under way, so such work counts as finished when it has made no progress for two rounds of the leader.

Older programs lack some of the status and of the tables. They have none of the work that these would show.
"""
import sqlite3
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable, Iterable, Iterator, Protocol

from api import try_request
from waiting import PATIENCE_S, wait_for

STANDSTILL_S = 2.0  # the leader looks at the pools every second
STANDSTILL_LOOKS = 10
EVENT_S = 0.27  # a node proposes one waiting event every 250 ms, and its status does not count those that wait
ENTRY_S = 2.0  # by then, a node that cannot store an entry knows that it has no quorum
NO_BLOCK = "/v1/blocks/hw-address/02:00:5e:77:1e:00"  # the log refuses to remove it, so that entry changes no row

Status = dict[str, Any]


class Member(Protocol):
    """What is needed of a node."""

    socket: str  # the path of its API

    def is_running(self) -> bool: ...

    def status(self) -> Status: ...  # empty if it does not answer

    def sql(self, query: str) -> list: ...


class Restless(RuntimeError):
    """The cluster has not come to rest."""


def has_quorum(node: Member, n_running: int) -> bool:
    """Whether @node has quorum, and can keep it with so many nodes. It notices a death only after a moment."""
    status = node.status() if node.is_running() else {}
    return bool(status.get("majority")) and 2 * n_running > sum(m["role"] == "voter" for m in status["members"])


def is_cut_off(node: Member) -> bool:
    """Whether @node hears no majority of the voters, or has ended. In an election it lacks quorum, but is not cut off."""
    voters = [m for m in node.status().get("members", []) if m["role"] == "voter"]
    return 2 * sum(m["fresh"] or m["self"] for m in voters) <= len(voters)


def _rows(node: Member, query: str) -> list:
    try:
        return node.sql(query)
    except sqlite3.OperationalError as error:
        if not str(error).startswith(("no such table", "no such column")):
            raise
        return []


def _apart(statuses: list[Status]) -> Iterator[str]:
    """Yields what keeps the nodes from working together."""
    if not statuses or not all(statuses):
        yield "no node runs, or one does not answer"
        return
    running = {status["node"] for status in statuses}
    for status in statuses:
        name, heard = f"node {status['node']}", {m["node"] for m in status["members"] if m["fresh"] or m["self"]}
        if not status["majority"] or status["leader"] not in running:
            yield f"{name} has no quorum, or no leader"
        if not status.get("caught_up", True):
            yield f"{name} has not caught up"
        if not running <= heard:
            yield f"{name} hears only {sorted(heard)} of {sorted(running)}"


def _unfit_run(node: Member, status: Status) -> Iterator[str]:
    """Yields what keeps a server from serving without quorum as the settings say."""
    name, holds = f"node {status['node']}", status.get("holds", {})
    if not holds.get("serve") or not status["is_voter"] or status.get("is_witness"):
        return
    if holds.get("loans_problem"):
        yield f"the file `loans` of {name} is {holds['loans_problem']}"
    run = f"from node_run where id = {status['node']}"
    if _rows(node, f"select 1 {run} and away_since_ms > 0"):
        yield f"{name} counts as away"
    if bool(_rows(node, f"select 1 {run} and is_lasting")) != (holds.get("pair") == "on"):
        yield f"the run of {name} does not follow `pair-serves-alone`"


def _work_of_node(status: Status) -> Iterator[str]:
    """Yields what it has not finished, and perhaps never will. A text changes when its work makes progress."""
    name, n_loans = f"node {status['node']}", status.get("holds", {}).get("unrecorded")
    if n_loans:
        yield f"{name} has {n_loans} unrecorded loans"
    if not any(m.get("draining") for m in status["members"] if m["self"]):  # or it gets none
        yield from (f"{name} has no spare address in {s['network']}, IPv{s['family']}"
                    for s in status.get("spares", []) if not s["left"])


def _work_of_cluster(server: Member, status: Status) -> Iterator[str]:
    """The same for the holds of all nodes."""
    networks = {s["network"] for s in status["spares"]}
    pools = [*status["pools"], *(pool for pool in status["pools6"] if pool["length"] == 128)]
    yield from (f"a pool of {pool['network']} has no spare address" for pool in pools
                if pool["network"] in networks and pool.get("spare") == 0)
    if status["holds"]["closed"] and not status["unvouched"]:
        yield from (f"the spare address {address} is not free yet"
                    for address, in _rows(server, "select address from spare_addresses where hold = 'closed'"))
    if status["holds"].get("pair") != "on":  # three nodes were a pair for a moment of their joins
        yield from (f"{n} holds are still lasting" for n, in _rows(server, "select count(*) from lease where hold & 16") if n)


class _Settling:
    def __init__(self, nodes: Iterable[Member], events_of: Iterable[Member]) -> None:
        self.nodes, self.events_of = list(nodes), list(events_of)
        self.seen: list[tuple[Member, Status]] = []  # those that run
        self.work: list[str] = []
        self.progress_at, self.n_looks = time.monotonic(), 0  # since the last progress
        self.reason = ""  # why they are not at rest

    def look(self) -> bool:
        """Notes the nodes' work. Returns whether all that is left is work that may never end."""
        self.seen = [(node, node.status()) for node in self.nodes if node.is_running()]
        obstacles = list(_apart([status for _, status in self.seen])) or \
            [text for node, status in self.seen for text in _unfit_run(node, status)]
        work = obstacles or [text for _, status in self.seen for text in _work_of_node(status)]
        servers = [(node, status) for node, status in self.seen if status.get("spares")]
        if servers and not obstacles:
            work += _work_of_cluster(*servers[0])
        self.n_looks += 1
        if work != self.work:
            self.work, self.progress_at, self.n_looks = work, time.monotonic(), 0
        self.reason = "; ".join(work)
        return not obstacles

    def stands_still(self) -> bool:
        """The count of looks makes this take longer on a machine that keeps the nodes waiting."""
        return time.monotonic() - self.progress_at >= STANDSTILL_S and self.n_looks >= STANDSTILL_LOOKS

    def marks(self) -> list:
        """What stays the same if no event waits."""
        return [(status["node"], status["term"], node in self.events_of and status["counters"].get("events_relayed"))
                for node, status in self.seen]

    def store_entries(self) -> bool:
        """A node answers when it has applied its entry, which follows all that it has proposed before."""
        with ThreadPoolExecutor(len(self.seen)) as pool:
            answers = list(pool.map(lambda seen: try_request(seen[0].socket, "DELETE", NO_BLOCK, ENTRY_S), self.seen))
        for (_, status), (code, _, text) in zip(self.seen, answers):
            if code != 404:
                self.reason = f"node {status['node']} stores no entry: {code} {text}"
                return False
        return True

    def have_written(self, index: int) -> bool:
        self.reason = f"a database lacks entry {index}"
        return all(node.sql("select applied_index from cluster")[0][0] >= index for node, _ in self.seen if node.is_running())

    def is_unchanged(self, marks: list, work: list[str]) -> bool:
        if not self.look():
            return False
        self.reason = self.reason or "events are being recorded, or the leader has changed"
        return self.marks() == marks and set(self.work) <= set(work)

    def is_at_rest(self) -> bool:
        if not self.look():
            return False
        if self.work and not self.stands_still():
            self.store_entries()  # a pair goes on only with what is proven, and would wait seconds for a proof
            time.sleep(STANDSTILL_S / STANDSTILL_LOOKS / 2)
            return False
        marks, work, index = self.marks(), self.work, max(status["applied_index"] for _, status in self.seen)
        time.sleep(EVENT_S if self.events_of else 0)
        if not self.store_entries() or not wait_for(lambda: self.have_written(index)):
            return False
        return not self.events_of or self.is_unchanged(marks, work)


def settle(nodes: Iterable[Member], events_of: Iterable[Member] | None = None,
           unless: Callable[[], bool] = lambda: False) -> None:
    """Waits until those of @nodes that run are at rest, or until unless() is true. Raises Restless with the reason.

    Leave out the nodes that are paused or cut off. @events_of are those whose events count, by default all. Waiting for
    them takes a quarter of a second, and as much again for each event. Only the end of its node loses an event.
    """
    nodes = list(nodes)
    settling = _Settling(nodes, nodes if events_of is None else events_of)
    if not wait_for(lambda: settling.is_at_rest() or unless(), 3 * PATIENCE_S):
        raise Restless(f"the cluster does not come to rest: {settling.reason}")
