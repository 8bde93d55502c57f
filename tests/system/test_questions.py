"""Whatever people ask the database, a node lives with 512 MB, and clients notice nothing."""
import json
import os
import signal
import socket
import subprocess
import threading
import time

import pytest
from conftest import LEASEHOLD, apply_settings, ask_for_text, network, no_crash, offline_ca_lab
from lab import wait_for
from rawclient import ACK, RawClient
from stopwatch import Stopwatch

MEMORY_MAX = 512 * 1024  # KiB
RESERVATIONS = 5000
VERSIONS = 4
LEASES = 10000  # as many as a page can have
READERS = 16
ONES = "with recursive r(n) as (select 1 union all select n + 1 from r"


def settings(comment):
    """Half a megabyte, as a school has it."""
    rows = "".join(f"          - {{hw-address: \"02:77:00:00:{i >> 8:02x}:{i & 255:02x}\","
                   f" address: 10.64.{1 + (i >> 8)}.{i & 255}, hostname: host-{i}}}\n" for i in range(RESERVATIONS))
    return (f"# {comment}\n{network()}      - subnet: 10.64.0.0/12\n        reservations:\n{rows}"
            "      - subnet: 10.80.0.0/16\n        pools: [{range: 10.80.0.1-10.80.255.254}]\n")


def leases():
    """A lease file of dnsmasq."""
    until = int(time.time()) + 36000
    return "".join(f"{until} 02:78:00:00:{i >> 8:02x}:{i & 255:02x} 10.80.{i >> 8}.{i & 255} guest-{i} *\n"
                   for i in range(1, LEASES + 1))


class Renewing(threading.Thread):
    """A client that renews ten times a second, until it is told to stop."""

    def __init__(self, lab):
        super().__init__()
        self.client = RawClient(lab, lab.add_client("renewing", "02:00:00:00:05:01"))
        self.address = self.client.obtain().yiaddr
        self.is_over = threading.Event()
        self.n, self.missed = 0, 0

    def run(self):
        while not self.is_over.wait(0.1):
            answer = self.client.rebind(4.0)
            self.n += 1
            self.missed += not (answer and answer.type == ACK and answer.yiaddr == self.address)


@pytest.fixture(scope="module")
def cluster():
    with offline_ca_lab(nodes=1) as lab:
        lab.start(network())
        for i in range(VERSIONS):
            apply_settings(lab, settings(i))
        client = Renewing(lab)
        client.start()
        yield lab
        client.is_over.set()
        client.join()
        assert client.n > 10 and client.missed == 0
        no_crash(lab)


def memory_peak(node):
    with open(f"/proc/{node.process.pid}/status") as f:
        return next(int(line.split()[1]) for line in f if line.startswith("VmHWM"))


def ask_slowly(node, request, body=b""):
    """A connection whose answer nobody has read yet."""
    s = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
    s.settimeout(60)
    s.connect(node.socket)
    s.sendall(b"%s HTTP/1.1\r\nHost: leasehold\r\nContent-Length: %d\r\n\r\n%s" % (request, len(body), body))
    return s


def ask(node, sql):
    status, _, text = ask_for_text(node, "POST", "/v1/sql", json.dumps({"sql": sql}))
    return status, json.loads(text)


def temporary_files(node):
    """What the node has open that has no name any more, but for its memory."""
    found = set()
    for fd in os.listdir(f"/proc/{node.process.pid}/fd"):
        try:
            found.add(os.readlink(f"/proc/{node.process.pid}/fd/{fd}"))
        except FileNotFoundError:
            pass  # closed meanwhile
    return {name for name in found if name.endswith("(deleted)") and not name.startswith("/memfd:")}


@pytest.mark.parametrize("sql", [
    f"{ONES} where n < 10000) select printf('%.*c', 1000000, 'x') from r",
    f"select n from ({ONES}) select n, printf('%.*c', 20000, 'x') x from r) order by x, n",
    f"{ONES}) select group_concat(printf('%.*c', 100000, 'x')) from r",
    f"{ONES}) select count(distinct n || printf('%.*c', 5000, 'x')) from r",
    "select a.source || b.source || c.source from settings a, settings b, settings c",
    "select * from reservations a, reservations b order by a.hostname, b.address",
    "select * from events, settings a, settings b",
])
def test_a_question_that_costs_too_much_ends_with_a_sentence(cluster, sql):
    node = cluster.nodes[1]
    seen, over = set(), threading.Event()

    def watch():
        while not over.wait(0.05):
            seen.update(temporary_files(node))
    watcher = threading.Thread(target=watch)
    watcher.start()
    try:
        status, answer = ask(node, sql)
    finally:
        over.set()
        watcher.join()
    assert answer["truncated"] if status == 200 else status in (408, 413, 503), answer
    assert status == 200 or len(answer["detail"]) > 20
    assert not seen
    assert memory_peak(node) < MEMORY_MAX


@pytest.mark.parametrize("sql", [
    "select printf('%.2000000000c%.2000000000c', 'x', 'x')",
    f"select length(json_patch(o, o)) from (select json_group_object('k' || n, n) o"
    f" from ({ONES} where n < 200000) select n from r))",
    "select printf('%.*c', 4000000, 'a') like '%' || printf('%.*c', 40000, 'a') || 'b'",
    "select instr(x || x, x || 'b') from (select printf('%.*c', 2000000, 'a') x)",
])
def test_a_question_ends_in_time_whatever_function_it_calls(cluster, sql):
    """SQLite looks at the clock between the steps of a statement, and each of these is one step of minutes."""
    node = cluster.nodes[1]
    watch = Stopwatch(cluster)
    status, answer = ask(node, sql)
    assert status == 408 or answer["rows"] == [[None]], answer  # a newer SQLite knows at once that a text is too long
    assert watch.seconds() < 9.5
    assert ask(node, "select 1")[1]["rows"] == [[1]]


def children(node):
    """The processes that the node has started and that still run."""
    return [pid for pid in filter(str.isdigit, os.listdir("/proc")) if parent_of(pid) == node.process.pid]


def parent_of(pid):
    try:
        with open(f"/proc/{pid}/stat") as f:
            return int(f.read().rsplit(")", 1)[1].split()[1])
    except (FileNotFoundError, ProcessLookupError):
        return None


@pytest.mark.parametrize("more", [{}, {"all": True, "stream": True}])
def test_a_node_that_stops_waits_for_no_question(more):
    with offline_ca_lab(nodes=1) as lab:
        lab.start(network())
        node = lab.nodes[1]
        slow = ask_slowly(node, b"POST /v1/sql", json.dumps({"sql": f"{ONES}) select count(*) from r", **more}).encode())
        assert wait_for(lambda: children(node)), "nobody works on the question"
        pids = children(node)
        watch = Stopwatch(lab)
        node.stop()
        assert watch.seconds() < 4
        assert not [pid for pid in pids if os.path.exists(f"/proc/{pid}")]
        slow.close()


WIDE = ") select n, printf('%.*c', 10000, 'x') from r"  # 10 kB a row


def export(node, sql):
    return subprocess.Popen([LEASEHOLD, "sql", sql, "--format", "csv", "--socket", node.socket],
                            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def outcome(command):
    """The exit code, the number of lines, and standard error."""
    with command:
        n = sum(1 for _ in command.stdout)
        return command.wait(), n, command.stderr.read()


def test_an_export_that_is_not_read_keeps_nobody_waiting_and_fails_if_it_is_killed(cluster):
    node = cluster.nodes[1]
    with export(node, ONES + WIDE) as endless:
        assert endless.stdout.readline().startswith("n,")
        child, = children(node)
        assert ask(node, "select 1")[1]["rows"] == [[1]]
        assert outcome(export(node, "select 1")) == (0, 2, "")
        os.kill(int(child), signal.SIGKILL)
        code, _, said = outcome(endless)
    assert code == 3 and "the result is incomplete: it broke off" in said


def test_a_query_that_the_kernel_ends_does_not_blame_the_database(cluster):
    node = cluster.nodes[1]
    with export(node, f"{ONES}) select count(*) from r") as endless:
        child, = wait_for(lambda: children(node))
        os.kill(int(child), signal.SIGKILL)
        code, _, said = outcome(endless)
    assert code == 1 and "lack of memory" in said and "database" not in said, said


def test_an_export_ends_with_its_reader(cluster):
    node = cluster.nodes[1]
    with export(node, f"{ONES}) select count(*) from r") as endless:
        assert wait_for(lambda: children(node))
        endless.kill()
    assert wait_for(lambda: not children(node), 20)


def test_an_export_tells_why_it_has_failed(cluster):
    node = cluster.nodes[1]
    assert outcome(export(node, "select * from nothing_"))[::2] == (1, "leasehold: no such table: nothing_\n")
    assert outcome(export(node, f"{ONES}) select json(iif(n < 3, n, '{{')) from r")) == (
        1, 3, "leasehold: the result is incomplete after 2 rows: malformed JSON\n")
    code, _, said = outcome(export(node, "select 1 from leases where expires_at < '2026-03-02T15:00'"))
    assert code == 1 and "a time with a T would compare wrongly" in said


def test_answers_that_nobody_reads_take_a_bounded_part(cluster):
    """A join condition is forgotten, and who asks sits behind a slow line."""
    node = cluster.nodes[1]
    body = json.dumps({"sql": "select source from settings, events"}).encode()
    slow = [ask_slowly(node, b"POST /v1/sql", body) for _ in range(24)]
    for s in slow[:3]:
        assert s.recv(12).startswith(b"HTTP/1.1 ")
    assert memory_peak(node) < MEMORY_MAX
    for s in slow:
        s.close()
    assert wait_for(lambda: ask(node, "select 1")[0] == 200), "what was not read keeps others out"
    assert memory_peak(node) < MEMORY_MAX


def test_pages_that_many_open_at_once_take_a_bounded_part(cluster, tmp_path):
    """Every one of them gets the page, or a sentence."""
    node = cluster.nodes[1]
    path = tmp_path / "dnsmasq.leases"
    path.write_text(leases())
    node.ctl("lease", "import", "dnsmasq", str(path))
    for page in (b"leases?limit=10000", b"machines?limit=1000", b"reservations?seen=yes", b"settings"):
        readers = [ask_slowly(node, b"GET /v1/" + page) for _ in range(READERS)]
        statuses = [s.recv(12) for s in readers]
        for s in readers:
            s.close()
        assert b"HTTP/1.1 200" in statuses and set(statuses) <= {b"HTTP/1.1 200", b"HTTP/1.1 503"}, (page, statuses)
        assert memory_peak(node) < MEMORY_MAX, page
