"""A listing is complete, or says that it is not; and an error about a limit has its number."""
import concurrent.futures
import http.server
import json
import socket
import socketserver
import subprocess
import threading

import pytest
from api_socket import ask, sql
from commands import leasehold
from conftest import LEASEHOLD, ask_for_text, network, serving
from lab import PATIENCE_S, wait_for

CHANGES = 1100  # more than a page
lab = serving(network(), nodes=1)


@pytest.fixture(scope="module")
def node(lab):
    def label(n):
        return ask(lab.nodes[1], "PUT", f"/v1/labels/client-id/ff{n:08x}", json.dumps({"label": f"Desk {n}"}))[0]

    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        assert set(pool.map(label, range(CHANGES))) == {200}
    assert wait_for(lambda: lab.nodes[1].sql("select count(*) from labels") == [(CHANGES,)])
    return lab.nodes[1]


def test_events_since_are_all_printed_in_each_format(node):
    words = ("events", "--audit", "--type", "labelled", "--since")
    numbers = [event["sequence"] for event in json.loads(node.ctl(*words, "0", "--json"))]
    assert len(numbers) == CHANGES and numbers == sorted(set(numbers))
    assert len(node.ctl(*words, "2020-01-01T00:00:00Z", "--format", "csv").splitlines()) == 1 + CHANGES
    assert node.ctl(*words, "0").count("Desk ") == CHANGES
    assert json.loads(node.ctl(*words, str(numbers[-1]), "--json")) == []


def test_the_last_events_say_that_there_are_others(node):
    last, chosen = (leasehold("events", "--audit", "--json", *more, socket_path=node.socket) for more in ((), ("--limit", "50")))
    assert last.stdout == chosen.stdout and "the last 50" in last.stderr and not chosen.stderr


def test_a_follower_asks_a_busy_node_again(tmp_path):
    asked, path = [], str(tmp_path / "socket")
    with socket.create_server(path, family=socket.AF_UNIX) as busy, subprocess.Popen(
            [LEASEHOLD, "events", "--follow", "--type", "bound", "--json", "--socket", path], stdout=subprocess.PIPE) as follower:
        busy.settimeout(PATIENCE_S)
        for status, body in ((503, "{}"), (200, '{"events": [{"sequence": 7}]}'), (500, "{}")):
            with busy.accept()[0] as connection:
                asked.append(connection.recv(4096))
                connection.sendall(f"HTTP/1.0 {status} -\r\n\r\n{body}".encode())
        assert json.load(follower.stdout) == {"sequence": 7}
    assert asked[0] == asked[1] and b"since=7" in asked[2]


class OnlyLeases(http.server.BaseHTTPRequestHandler):
    """A node that lists one lease, and is too busy for anything else."""

    def do_GET(self):
        self.send_response_only(200 if self.path.startswith("/v1/leases?") else 503)
        self.end_headers()
        lease = {"address": "2001:db8::5", "duid": "00030001020000000001"} if "family=6" in self.path else {"address": "10.0.0.5"}
        self.wfile.write(json.dumps({"leases": [{**lease, "state": "active"}]}).encode())


def test_a_lease_export_says_what_it_could_not_read(node, tmp_path):
    path = str(tmp_path / "socket")
    with socketserver.UnixStreamServer(path, OnlyLeases) as busy:
        threading.Thread(target=busy.serve_forever, daemon=True).start()
        for words, gap in ((("csv",), "--ipv6 writes them"), (("kea",), "subnet ids may differ"),
                           (("kea", "--ipv6"), "subnet ids may differ"), (("rsc", "--map", "dhcp1=x"), "--map are not checked"),
                           (("isc", "--ipv6"), "DUID cannot be read")):
            done = leasehold("lease", "export", "--format", *words, socket_path=path)
            assert done.returncode == 0 and done.stdout and gap in done.stderr, words
        busy.shutdown()
    whole = leasehold("lease", "export", "--format", "kea", socket_path=node.socket)
    assert whole.returncode == 0 and "warning" not in whole.stderr


class TwoPages(http.server.BaseHTTPRequestHandler):
    """A node whose pages take many reads. `next` is before the rows on the first, and behind them on the second, after which
    comes an empty one. The server's `lost` is the end of the second page that is never sent."""
    ROWS = 2000

    def do_GET(self):
        rows = [{"address": f"10.0.{n // 256}.{n % 256}", "hostname": 'ПК "1"],', "state": "bound"} for n in range(self.ROWS)]
        is_second = "after=second" in self.path
        page = {"leases": [], "next": 1} if "offset=7" in self.path else \
            {"leases": rows, "next": 7} if is_second else {"next": "second", "leases": rows}
        body = json.dumps(page).encode()
        self.send_response_only(200)
        self.end_headers()
        self.server.n_asked += 1
        self.wfile.write(body[:len(body) - self.server.lost * is_second])


@pytest.mark.parametrize("lost", [0, 1, len(', "next": 7}'), 5000])
def test_a_list_follows_its_pages_and_fails_if_one_breaks_off(tmp_path, lost):
    path = str(tmp_path / "socket")
    with socketserver.UnixStreamServer(path, TwoPages) as server:
        server.lost, server.n_asked = lost, 0
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        done = leasehold("lease", "list", "--format", "csv", socket_path=path)
        server.shutdown()
    if lost:
        assert done.returncode == 3 and "broken off" in done.stderr and not done.stdout
    else:
        assert done.returncode == 0 and server.n_asked == 3
        assert done.stdout.splitlines()[1:] == 2 * [f'10.0.{n // 256}.{n % 256},,"ПК ""1""],",bound,'
                                                    for n in range(TwoPages.ROWS)]


def test_a_history_says_that_it_is_cut(node):
    leases = [{"address": f"192.168.77.{150 + n}", "hw_address": f"02:00:00:00:01:0{n}", "hostname": "twin",
               "expires_at_ms": None}
              for n in range(2)]
    assert ask(node, "POST", "/v1/leases:import", json.dumps({"leases": leases}))[0] == 200
    said = [leasehold("who", "twin", "--limit", n, socket_path=node.socket).stderr for n in "12"]
    assert ["more leases" in text for text in said] == [True, False]


def test_output_that_cannot_be_written_is_a_failure(node):
    for words in (("events", "--since", "0", "--format", "csv"), ("node", "list")):
        with open("/dev/full", "w") as full:
            done = subprocess.run([LEASEHOLD, *words, "--socket", node.socket], stdout=full, stderr=subprocess.PIPE, text=True)
        assert done.returncode == 1 and "the output is incomplete" in done.stderr


def test_an_error_names_its_limit(node, tmp_path):
    for path, limit in (("/kea/4", 262144), ("/v1/sql", 65536), ("/v1/leases:import", 524288), ("/v1/verify", 16384)):
        assert f"at most {limit} bytes" in ask_for_text(node, "POST", path, " " * (limit + 1))[2]
    assert "at most 200" in sql(node, "select 1" + ", 1" * 200)[2]["detail"]
    large = tmp_path / "large"
    large.write_text("#" * 8388609)
    assert "8388608" in leasehold("serve", "--config", large).stderr
    assert "65536" in leasehold("token", "list", "--tokens", large).stderr
    assert "at most 32" in leasehold("import", "kea", *[large] * 34).stderr
