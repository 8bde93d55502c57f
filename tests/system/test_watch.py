"""Whoever looks on: events as they come, a screen that is made anew, listeners that do not listen."""
import json
import os
import pty
import re
import select
import socket
import subprocess
import time

from conftest import LEASEHOLD, ask_for_text, serving
from lab import wait_for
from rawclient import RawClient

FOLLOWERS_MAX = 16
MANY = 3000  # events: several times what a socket holds
WIDE = """\
networks:
  - name: lan
    lease-time: {default: 1h, min: 1s, max: 1d}
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.100-192.168.77.200}]
      - subnet: 10.99.0.0/16
        pools: [{range: 10.99.0.1-10.99.31.255}]
"""


cluster = serving(WIDE)


class Follower:
    """A connection that asks for events as they come; it reads when it is told to."""

    def __init__(self, node, since=None):
        self.socket = socket.socket(socket.AF_UNIX)
        self.socket.settimeout(20)
        self.socket.connect(node.socket)
        self.text = b""
        last = f"Last-Event-ID: {since}\r\n" if since is not None else ""
        self.socket.sendall(f"GET /v1/events?follow=yes HTTP/1.1\r\nHost: x\r\n{last}\r\n".encode())

    def head(self):
        while b"\r\n\r\n" not in self.text:
            self.text += self.socket.recv(1024)
        return self.text.decode()

    def read(self):
        """What is there, or b"" at the end."""
        try:
            piece = self.socket.recv(65536)
        except ConnectionResetError:
            piece = b""
        self.text += piece
        return piece

    def numbers(self):
        """Those of the events that came as a whole; the borders of chunks are the only CRLFs in the body."""
        body = re.sub(rb"(?:\A|\r\n)[0-9A-Fa-f]+\r\n", b"", self.text.partition(b"\r\n\r\n")[2])
        return [int(n) for n in re.findall(rb"^id: (\d+)\n.*\ndata: .*\n\n", body, re.M)]

    def read_until(self, last):
        """Numbers of the events up to @last."""
        end = time.monotonic() + 20
        while not (numbers := self.numbers()) or numbers[-1] < last:
            assert time.monotonic() < end and self.read()
        return numbers

    def is_cut_off(self):
        """Whether the server has closed the connection, though there may be more to read."""
        poll = select.poll()
        poll.register(self.socket, select.POLLRDHUP)
        return bool(poll.poll(0))

    def close(self):
        self.socket.close()


def follow(node, since=None):
    """A follower that was taken; those who have left before are noticed within some seconds."""
    def taken():
        f = Follower(node, since)
        if f.head().startswith("HTTP/1.1 200"):
            return f
        f.close()
        return None
    return wait_for(taken, interval=0.5)


def ctl(node, *words):
    return subprocess.run([LEASEHOLD, *words, "--socket", node.socket], stdin=subprocess.DEVNULL,
                          capture_output=True, text=True)


def last_event(node):
    return node.sql("select max(sequence) from events")[0][0]


def memory_kib(node):
    """Resident memory of the server in the node's namespace."""
    with open(f"/proc/{node.process.pid}/status") as f:
        return int(re.search(r"VmRSS:\s+(\d+)", f.read())[1])


def test_events_are_followed_line_by_line_and_none_comes_twice(cluster):
    """events --follow tells what happens on any node, in order, until its reader is gone."""
    node = cluster.nodes[2]
    first = last_event(node)
    following = subprocess.Popen(
        [LEASEHOLD, "events", "--follow", "--json", "--since", str(first), "--type", "bound,released",
         "--socket", node.socket], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
    told, clients = [], []
    for i in range(3):
        client = RawClient(cluster, cluster.add_client(f"f{i}", f"02:00:00:00:05:{i:02x}"))
        assert client.obtain(10)
        told.append(json.loads(following.stdout.readline()))
        assert (told[-1]["kind"], told[-1]["address"]) == ("bound", client.address)
        assert ctl(cluster.nodes[3], "lease", "release", client.address, "--force").returncode == 0
        told.append(json.loads(following.stdout.readline()))
        assert (told[-1]["kind"], told[-1]["address"]) == ("released", client.address)
        clients.append(client)
    numbers = [event["sequence"] for event in told]
    assert numbers == sorted(set(numbers)) and numbers[0] > first
    following.stdout.close()  # the next line finds nobody
    assert clients[0].obtain(10)
    assert wait_for(lambda: following.poll() is not None)
    for client in clients:
        client.close()


def test_events_that_are_followed_are_text_without_a_clients_control_characters(cluster):
    node = cluster.nodes[1]
    client = RawClient(cluster, cluster.add_client("esc", "02:00:00:00:06:01"))
    following = subprocess.Popen([LEASEHOLD, "events", "--follow", "--since", str(last_event(node)), "--type", "bound",
                                  "--socket", node.socket],
                                 stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
    assert client.obtain(10)
    line = following.stdout.readline()
    assert f" {client.address} " in f"{line.strip()} ".replace(",", " ") and "bound" in line and "node " in line
    assert line.strip().isprintable()
    following.terminate()
    following.wait(10)
    following.stdout.close()
    client.close()


def test_a_follower_of_a_node_that_stops_is_told_so(cluster):
    """events --follow ends with exit code 3 when its node is gone."""
    node = cluster.nodes[3]
    following = subprocess.Popen([LEASEHOLD, "events", "--follow", "--socket", node.socket], stdin=subprocess.DEVNULL,
                                 stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    assert following.stdout.readline()
    assert node.stop() == 0
    _, told = following.communicate(timeout=20)
    assert following.returncode == 3 and "no node answers" in told
    node.start()
    assert wait_for(node.is_ready)


def test_the_screen_is_made_anew_and_survives_a_restart_of_the_node(cluster):
    """status --watch shows the node again and again, says when it does not answer, and goes on when it does."""
    node = cluster.nodes[3]
    ours, theirs = pty.openpty()
    watching = subprocess.Popen([LEASEHOLD, "status", "--watch", "--socket", node.socket],
                                stdin=theirs, stdout=theirs, stderr=theirs)
    os.close(theirs)
    os.set_blocking(ours, False)
    seen = b""

    def screens():
        nonlocal seen
        try:
            seen += os.read(ours, 65536)
        except BlockingIOError:
            pass
        return seen.split(b"\x1b[H\x1b[2J")[1:]
    assert wait_for(lambda: len(screens()) >= 3)
    assert all(b"cluster lab, node 3" in s for s in screens()[:2])
    assert node.stop() == 0
    assert wait_for(lambda: b"no node answers" in screens()[-1])
    assert wait_for(lambda: "  node 3 is unreachable" in cluster.nodes[1].ctl("status"))
    node.start()
    assert wait_for(lambda: b"cluster lab, node 3" in screens()[-1])
    assert wait_for(lambda: "is unreachable" not in cluster.nodes[1].ctl("status"))
    assert watching.poll() is None
    watching.terminate()
    watching.wait(10)
    os.close(ours)
    assert wait_for(node.is_ready)


def test_a_screen_in_a_pipe_has_no_escapes_and_ends_with_its_reader(cluster):
    watching = subprocess.Popen([LEASEHOLD, "status", "--watch", "--socket", cluster.nodes[1].socket],
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
    assert b"client" in watching.stdout.readline().lower()
    head = next(line for line in watching.stdout if line.startswith(b"cluster ") or b"\033" in line)
    assert head.startswith(b"cluster lab, node 1")
    watching.stdout.close()
    assert wait_for(lambda: watching.poll() is not None)


def test_sixteen_may_follow_and_one_who_leaves_makes_room(cluster):
    node = cluster.nodes[1]
    followers = [follow(node) for _ in range(FOLLOWERS_MAX)]
    assert all(followers)
    one_more = Follower(node)
    assert one_more.head().startswith("HTTP/1.1 503")
    one_more.close()
    assert ask_for_text(node, "GET", "/v1/status")[0] == 200
    followers.pop().close()
    followers.append(follow(node))
    assert followers[-1]
    for f in followers:
        f.close()


def test_who_does_not_read_costs_nothing_is_cut_off_and_goes_on_where_it_was(cluster, tmp_path):
    """A follower that reads nothing neither delays answers nor fills memory; by Last-Event-ID it misses nothing."""
    node = cluster.nodes[1]
    first = last_event(node)
    slow = [follow(node, first) for _ in range(FOLLOWERS_MAX // 2)]
    assert all(slow)
    leases = tmp_path / "dnsmasq.leases"
    end = int(time.time()) + 3600
    leases.write_text("".join(f"{end} 02:00:00:01:{i >> 8:02x}:{i & 255:02x} 10.99.{1 + (i >> 8)}.{i & 255} * *\n"
                              for i in range(MANY)))
    before = memory_kib(node)
    done = ctl(node, "lease", "import", "dnsmasq", str(leases))
    assert done.returncode == 0, done.stderr
    assert wait_for(lambda: last_event(node) >= first + MANY)
    client = RawClient(cluster, cluster.add_client("slow", "02:00:00:00:07:01"))
    assert client.obtain(10)
    assert ask_for_text(node, "GET", "/healthz")[0] == 200
    assert memory_kib(node) < before + 64 * 1024
    assert wait_for(lambda: all(f.is_cut_off() for f in slow), 60, interval=0.5)  # they read nothing for 15 seconds
    told = []
    while slow[0].read():
        assert len(slow[0].text) < MANY * 400
    told += slow[0].numbers()
    assert 0 < len(told) < MANY  # what was in the socket; the rest was never made
    again = follow(node, told[-1])
    numbers = again.read_until(last_event(node))
    assert told + numbers == list(range(first + 1, numbers[-1] + 1))
    again.close()
    for f in slow:
        f.close()
    client.close()


def test_who_had_an_address_is_the_same_on_every_node(cluster):
    nodes = list(cluster.nodes.values())
    address = nodes[0].sql("select address from history where reason = 'released' limit 1")[0][0]
    hardware, during = nodes[0].sql(f"select hw_address, started_at from history where address = '{address}' order by 2")[0]
    for words in ([address], [address, "--at", during], ["--hw-address", hardware], ["10.99.1.1"]):
        def answers(asked=words):
            return [json.loads(n.ctl("who", *asked, "--json")) for n in nodes]
        assert wait_for(lambda: all(a == answers()[0] for a in answers())), answers()
        assert answers()[0] and all(row["hw_address"] for row in answers()[0])
