"""Hooks: every event is told, by whoever leads, and what is told twice has the same number."""
import http.server
import json
import os
import pathlib
import re
import shutil
import socket
import threading
import time

import pytest
from conftest import LEASEHOLD, ROOT, ask_for_text, network, no_crash, offline_ca_lab
from lab import PATIENCE_S, Inside, run, wait_for
from rawclient import DISCOVER, OFFER, RawClient

LEASES = 5000
WIDE = """\
networks:
  - name: lan
    lease-time: {{default: 1h, min: 1s, max: 1d}}
    headroom: 0s
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{{range: 192.168.77.100-192.168.77.200}}]
      - subnet: 10.99.0.0/16
        pools: [{{range: 10.99.0.1-10.99.31.255}}]
"""


class Listener:
    """A web server on the loopback of each node, with one list of what was posted to any of them."""

    def __init__(self, lab, pause):
        self.posts, self.lock = [], threading.Lock()
        self.servers = []
        listener = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                length = int(self.headers["Content-Length"])
                if len(text := self.rfile.read(length)) < length:
                    raise ConnectionError("the node was killed")
                body = json.loads(text)
                time.sleep(pause)
                with listener.lock:
                    listener.posts.append((body["events"], self.headers.get("Authorization")))
                self.send_response(204)
                self.end_headers()

            def log_message(self, *_):
                pass

        for node in lab.nodes.values():
            with Inside(node.namespace):
                self.servers.append(http.server.ThreadingHTTPServer(("127.0.0.1", 8080), Handler))
            threading.Thread(target=self.servers[-1].serve_forever, daemon=True).start()

    def events(self):
        with self.lock:
            return [event for events, _ in self.posts for event in events]

    def close(self):
        for server in self.servers:
            server.shutdown()
            server.server_close()


def leader_of(lab):
    for node in lab.nodes.values():
        if node.is_running() and os.path.exists(node.socket):
            status = node.status()
            if status.get("leader") and status["majority"] and status["caught_up"]:
                return lab.nodes[status["leader"]]
    return None


def replace_leader(lab):
    """Kills the leader, waits for another, and starts it again."""
    before = wait_for(lambda: leader_of(lab))
    before.kill(at_once=True)
    assert wait_for(lambda: (found := leader_of(lab)) and found is not before)
    before.start()
    assert wait_for(before.is_ready, 20), before.log_text()[-3000:]


def test_ten_thousand_events_of_leases_with_three_changes_of_leader_are_all_told(tmp_path):
    """10 000 lease events with three changes of leader: none missing, repeats only with the same number."""
    token = tmp_path / "token"
    token.write_text("secret\n")
    leases = tmp_path / "dnsmasq.leases"
    with offline_ca_lab() as lab:
        listener = Listener(lab, pause=0.05)
        lab.start(WIDE.format(), f"hook: {{webhook: 'http://127.0.0.1:8080/x', token-file: {token}}}\n")
        end = int(time.time()) + 10
        leases.write_text("".join(
            f"{end} 02:00:00:01:{i >> 8:02x}:{i & 255:02x} 10.99.{1 + (i >> 8)}.{i & 255} host-{i} *\n"
            for i in range(LEASES)))
        wait_for(lambda: leader_of(lab)).ctl("lease", "import", "dnsmasq", str(leases))
        replace_leader(lab)
        replace_leader(lab)
        any_node = lab.nodes[1]
        assert wait_for(lambda: any_node.sql("select count(*) from events where kind = 'expired'")[0][0] > 1000, 60)
        replace_leader(lab)

        def is_told():
            last = any_node.sql("select max(sequence) from events")[0][0]
            return max(e["sequence"] for e in listener.events()) == last
        assert wait_for(lambda: any_node.sql(
            "select count(*) from events where address is not null")[0][0] == 2 * LEASES, 60)
        assert wait_for(is_told, 60)
        told = {}
        for event in listener.events():
            assert told.setdefault(event["sequence"], event) == event

        def told_by(node):  # the cluster may have more to tell since
            return node.sql("select sequence, kind, address, hw_address from events "
                            f"where sequence between {min(told)} and {max(told)} order by sequence")
        rows = [(s, e["kind"], e["address"], e["hw_address"]) for s, e in sorted(told.items())]
        assert sum(e["address"] is not None for e in told.values()) == 2 * LEASES
        assert {token for _, token in listener.posts} == {"Bearer secret"}
        for node in lab.nodes.values():
            assert wait_for(lambda n=node: told_by(n) == rows), set(told_by(node)) ^ set(rows)
        print(f"\n{len(told)} events told, {len(listener.events()) - len(told)} of them twice")
        no_crash(lab)
        listener.close()


SCRIPT = """\
#!/bin/sh
read line
[ -e {folder}/broken ] && exit 1
echo "$LEASEHOLD_SEQUENCE $LEASEHOLD_EVENT $LEASEHOLD_BOUND $LEASEHOLD_ADDRESS $LEASEHOLD_HW_ADDRESS \
$LEASEHOLD_HOSTNAME $LEASEHOLD_NETWORK $line" >>{folder}/told
"""


def test_a_program_is_told_each_event_and_one_that_fails_is_told_again(tmp_path):
    """A hook program gets JSON and validated variables; a failure is repeated."""
    program = tmp_path / "on-lease"
    program.write_text(SCRIPT.format(folder=tmp_path))
    program.chmod(0o755)
    (tmp_path / "broken").touch()
    with offline_ca_lab(nodes=1) as lab:
        lab.start(network(), f"hook: {{program: {program}, events: [bound, released]}}\n")
        client = RawClient(lab, lab.add_client("a", "02:00:00:00:00:61"))
        client.obtain()
        node = lab.nodes[1]
        assert wait_for(lambda: "event=hook-failed" in node.log_text())
        (tmp_path / "broken").unlink()
        node.ctl("lease", "release", client.address, "--force")
        hardware = node.sql("select hw_address from leases")[0][0]
        told = wait_for(lambda: (tmp_path / "told").exists() and
                        len(lines := (tmp_path / "told").read_text().splitlines()) == 2 and lines)
        for line, kind, bound in zip(told, ("bound", "released"), "10"):
            sequence, *words = line.split(" ", 7)
            assert words[:4] == [kind, bound, client.address, hardware]
            assert words[5] == "lan"
            event = json.loads(words[6])
            assert (event["sequence"], event["kind"]) == (int(sequence), kind)
        node.wait_until(lambda status: status["hooks"][0]["waiting"] == 0)
        assert client.address in node.ctl("events", "--type", "bound,released")
        first, second = json.loads(node.ctl("who", client.address, "--json"))[0], node.ctl("who", "--hw-address", hardware)
        assert (first["hw_address"], first["reason"]) == (hardware, "released") and client.address in second
        during = first["started_at"]
        assert client.address in node.ctl("who", client.address, "--at", during)
        assert client.address not in node.ctl("who", client.address, "--at", "2020-01-01 00:00")
        with socket.socket(socket.AF_UNIX) as s:
            s.connect(node.socket)
            s.settimeout(PATIENCE_S)
            s.sendall(b"GET /v1/events?follow=yes HTTP/1.1\r\nHost: x\r\nLast-Event-ID: 0\r\n\r\n")
            stream = b""
            while b"event: released" not in stream:
                stream += s.recv(4096)
            assert b"text/event-stream" in stream and b"nosniff" in stream and b"event: bound" in stream
            client.obtain()
            while stream.count(b"event: bound") < 2:
                stream += s.recv(4096)
        assert "settings-changed" in node.ctl("status")
        text = ask_for_text(node, "GET", "/metrics")[2]
        with open(os.path.join(ROOT, "server/manage/admin/status/metrics.def")) as table:
            # What is found wrong has no line while all is well, DNS none without names, nor have absent receivers or spares.
            names = re.findall(r'^METRIC\(\w+, "(\w+)", '
                               r"(?!status_(?:rogue|problem|alert|question|dns_update|receiver|spare|unvouched))",
                               table.read(), re.M)
        names = [name for name in names if not re.search("6|leasequer|_prefix_", name)]  # the tests of IPv6 have these
        assert len(names) > 70
        assert [n for n in names if not re.search(rf"^{n}(_bucket)?[{{ ]", text, re.M)] == []
        values = dict(line.rsplit(" ", 1) for line in text.splitlines() if line[0] != "#")
        assert int(values["leasehold_database_commits_total"]) > 0 and int(values["leasehold_database_wal_pages"]) > 0
        no_crash(lab)
        client.close()


GRANTED = "-all,+net_admin,+net_raw,+net_bind_service"
STARTS = {"by hand as root": "", "in a container": f"setpriv --bounding-set {GRANTED}",
          "by the unit": f"setpriv --reuid nobody --regid nogroup --clear-groups --inh-caps {GRANTED} --ambient-caps {GRANTED}"}


@pytest.mark.parametrize("start", STARTS)
def test_no_program_gets_a_capability_of_the_server(start):
    """Neither a hook nor a receiver of notifications, however the server is started. The server keeps its own."""
    def script(name, text):
        path = folder / name
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)
        return str(path)

    def sets_in(status):
        return [int(bits, 16) for bits in re.findall(r"^Cap(?:Inh|Prm|Eff|Amb):\t(\w+)$", status.read_text(), re.M)]

    with offline_ca_lab(nodes=1, tls=False) as lab:
        node = lab.nodes[1]
        folder = pathlib.Path(node.folder)
        node.program = script("start", f'exec {STARTS[start]} {shutil.copy(LEASEHOLD, folder)} "$@"')
        record = 'cat /proc/self/status >"$0.new" && mv "$0.new" "$0.status"'
        hook, receiver = (script(name, record) for name in ("hook", "receiver"))
        if "nobody" in STARTS[start]:
            os.chmod(lab.folder, 0o755)
            run("chown", "-R", "nobody", node.folder)
        lab.start(network(), f"hook: {{program: {hook}}}\nnotify: {{to: [{{program: {receiver}}}]}}\n")
        assert wait_for(lambda: "event=hook " in node.log_text())  # a new hook gets no earlier events
        node.ctl("block", "add", "--hw-prefix", "02:66:00")
        node.ctl("notify", "test")
        for status in (folder / "hook.status", folder / "receiver.status"):
            assert wait_for(status.exists) and sets_in(status) == [0] * 4
        assert any(sets_in(pathlib.Path(f"/proc/{node.process.pid}/status")))
        assert "1" in node.ctl("sql", "select count(*) from blocks")


RECORDER = """\
#!/bin/sh
env | grep ^LEASEHOLD_ >{folder}/$LEASEHOLD_SEQUENCE.new
mv {folder}/$LEASEHOLD_SEQUENCE.new {folder}/$LEASEHOLD_SEQUENCE.event
"""
BY_RELAY = bytes([1, 4]) + b"sw-1" + bytes([2, 4]) + b"b-12"


def make_every_kind_of_event(lab, node):
    """What docs/EVENTS.md says that a lease may meet with, one after the other."""
    namespace = lab.add_client("a", "02:00:00:00:62:01")
    squatter = lab.add_client("b", "02:00:00:00:62:02")
    lab.ip(squatter, "address", "add", "192.168.77.150/24", "dev", "eth0")
    client = RawClient(lab, namespace)
    client.extra = [(12, b"plotter"), (82, BY_RELAY)]
    client.new_transaction()
    client.send(DISCOVER, [(50, socket.inet_aton("192.168.77.150"))])
    assert client.receive(PATIENCE_S, (OFFER,)).yiaddr != "192.168.77.150"  # conflict
    client.obtain()
    client.rebind()
    node.ctl("lease", "release", client.address, "--force")
    client.obtain()
    node.ctl("lease", "revoke", client.address, "--force")
    declined = client.obtain().yiaddr

    def is_declined():  # a DECLINE that comes in the millisecond of the lease counts as older than that
        client.decline()
        return node.sql(f"select state from leases where address = '{declined}'") == [("declined",)]
    assert wait_for(is_declined)
    client.obtain()
    node.ctl("reservation", "add", "192.168.77.50", "--hw-address", client.mac.hex(":"), "--hostname", "plan-room")
    assert client.obtain().yiaddr == "192.168.77.50"  # moved; and that one expires
    client.close()


def test_each_kind_of_event_happens_and_says_what_the_page_says(tmp_path):
    with open(os.path.join(ROOT, "docs/EVENTS.md")) as file:
        page = file.read()
    kinds = set(re.findall(r"^\| (\w+) \|", page.split("## Cluster events")[0], re.M)) - {"event"}
    with open(os.path.join(ROOT, "docs/guides/MONITORING.md")) as file:
        page = file.read().partition("\n## Hooks")[2].partition("## Webhooks")[0]
    variables = set(re.findall(r"`(LEASEHOLD_\w+)`", re.sub(r".*only in IPv6.*", "", page)))
    program = tmp_path / "on-lease"
    program.write_text(RECORDER.format(folder=tmp_path))
    program.chmod(0o755)
    with offline_ca_lab(nodes=1) as lab:
        lab.start(network(lease="5s", headroom="1s"), f"hook: {{program: {program}}}\n")
        make_every_kind_of_event(lab, lab.nodes[1])

        def told():
            return [dict(line.split("=", 1) for line in f.read_text().splitlines()) for f in tmp_path.glob("*.event")]
        assert wait_for(lambda: kinds <= {e["LEASEHOLD_EVENT"] for e in told()}), (
            kinds - {e["LEASEHOLD_EVENT"] for e in told()}, lab.nodes[1].ctl("events"))
        assert set().union(*told()) == variables
        bound = {(e["LEASEHOLD_EVENT"], e.get("LEASEHOLD_BOUND")) for e in told() if e["LEASEHOLD_EVENT"] in kinds}
        assert {k for k, b in bound if b == "1"} == {"bound", "renewed"}
        assert {k for k, b in bound if b == "0"} == {"released", "expired", "moved", "declined", "revoked"}
        no_crash(lab)


COUNTER = """\
#!/bin/sh
[ ! -e {folder}/broken ] && echo "$LEASEHOLD_SEQUENCE" >>{folder}/told
"""


def test_a_hook_knows_how_many_events_were_forgotten_before_it_works_again(tmp_path):
    """Also between those that stayed, because they are rare."""
    program, told = tmp_path / "on-lease", tmp_path / "told"
    program.write_text(COUNTER.format(folder=tmp_path))
    program.chmod(0o755)
    with offline_ca_lab(nodes=1) as lab:
        lab.start(network() + "events: {keep: 20}\n", f"hook: {{program: {program}}}\n")
        node, client = lab.nodes[1], RawClient(lab, lab.add_client("a", "02:00:00:00:00:64"))
        assert wait_for(told.exists)
        (tmp_path / "broken").touch()
        client.obtain()
        for i in range(300):  # the hook keeps up to 200 that it has read
            client.rebind()
            if i == 40:
                node.ctl("lease", "release", client.address, "--force")
                client.obtain()
        forgotten = "select count(*) - count(author) <= 20 and max(sequence) - count(*) > 250 from events"
        assert wait_for(lambda: node.sql(forgotten)[0][0])
        assert "released" in node.ctl("events")
        (tmp_path / "broken").unlink()

        def hook():
            return node.status()["hooks"][0]
        assert wait_for(lambda: hook()["waiting"] == 0, 3 * PATIENCE_S)
        numbers = [int(line) for line in told.read_text().split()]
        assert numbers == sorted(set(numbers))
        assert hook()["missed"] == numbers[-1] - numbers[0] + 1 - len(numbers) > 60
        no_crash(lab)
        client.close()


SLOW = """\
#!/bin/sh
read line
sleep 0.05
echo "$LEASEHOLD_SEQUENCE $LEASEHOLD_EVENT $LEASEHOLD_ADDRESS" >>{folder}/told
"""


def test_a_program_goes_on_where_the_leader_before_stopped(tmp_path):
    """The program of another node is told what that of the killed leader was not, and at most a little twice."""
    program, leases, told = tmp_path / "on-lease", tmp_path / "dnsmasq.leases", tmp_path / "told"
    program.write_text(SLOW.format(folder=tmp_path))
    program.chmod(0o755)
    end = int(time.time()) + 3600
    leases.write_text("".join(f"{end} 02:00:00:02:00:{i:02x} 10.99.1.{i} * *\n" for i in range(1, 101)))
    with offline_ca_lab() as lab:
        lab.start(WIDE.format(), f"hook: {{program: {program}, events: [bound]}}\n")
        wait_for(lambda: leader_of(lab)).ctl("lease", "import", "dnsmasq", str(leases))

        def lines():
            return told.read_text().splitlines() if told.exists() else []
        assert wait_for(lambda: len(lines()) >= 10)
        replace_leader(lab)
        rows = [f"{sequence} bound {address}" for sequence, address in lab.nodes[1].sql(
            "select sequence, address from events where kind = 'bound' order by sequence")]
        # one program after the other: on a busy machine each takes a fifth of a second to start
        assert len(rows) == 100 and wait_for(lambda: set(lines()) >= set(rows), 3 * PATIENCE_S)
        assert set(lines()) == set(rows)
        no_crash(lab)


def test_a_hook_that_the_leader_lacks_is_an_alert():
    """Somebody has written it into the file of one node alone."""
    with offline_ca_lab() as lab:
        lab.start(network())
        leader = wait_for(lambda: leader_of(lab))
        node = next(n for n in reversed(lab.nodes.values()) if n is not leader)
        node.stop()
        with open(os.path.join(node.folder, "node.yaml"), "a") as f:
            f.write("hook: {program: /bin/true}\n")
        node.start()
        assert wait_for(lambda: "passes no events on to the program" in node.ctl("status", check=False), 4 * PATIENCE_S)
        assert "passes no events on" not in leader.ctl("status")
        no_crash(lab)
