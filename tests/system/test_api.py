"""The HTTP API and the command line: what they answer, and what they refuse."""
import concurrent.futures
import json
import os
import re
import resource
import socket
import stat
import subprocess

import pytest
from api_socket import ask, sql
from commands import leasehold
from conftest import LEASEHOLD, apply_settings, ask_for_text, network, rows, serving
from lab import PATIENCE_S, UNPACKED, wait_for
from rawclient import RawClient
from terminal import on_a_terminal

cluster = serving(network())


def version(node):
    return ask(node, "GET", "/v1/status")[2]["settings_version"]


def test_the_socket_is_for_owner_and_group_alone(cluster):
    for node in cluster.nodes.values():
        assert stat.S_IMODE(os.stat(node.socket).st_mode) == 0o660


def test_who_connects_and_says_nothing_keeps_nobody_out(cluster):
    """Nor does a program that has asked once and keeps its connection; who waits for an answer gets it."""
    node, idle = cluster.nodes[2], []
    for i in range(140):
        s = socket.socket(socket.AF_UNIX)
        s.settimeout(10)
        s.connect(node.socket)
        if i % 2:
            s.sendall(b"GET /healthz HTTP/1.1\r\nHost: node\r\n\r\n")
            assert s.recv(4096).startswith(b"HTTP/1.1 200"), i
        idle.append(s)
    assert leasehold("status", "--check", socket_path=node.socket).stdout.startswith("OK")
    for s in idle:
        s.close()


def test_status_for_monitoring_is_a_line_and_a_grade(cluster):
    def check(socket):
        done = subprocess.run([LEASEHOLD, "status", "--check", "--socket", socket], capture_output=True, text=True)
        assert done.stdout.count("\n") == 1
        return done.returncode, done.stdout.split(":")[0]

    node = cluster.nodes[3]
    assert wait_for(lambda: check(node.socket) == (0, "OK"))
    cluster.ip(node.namespace, "link", "set", "lan0", "down")
    assert wait_for(lambda: check(node.socket) in ((1, "WARNING"), (2, "CRITICAL")))
    cluster.ip(node.namespace, "link", "set", "lan0", "up")
    assert wait_for(lambda: check(node.socket) == (0, "OK"))
    assert check(f"{node.folder}/nobody") == (2, "CRITICAL")


def test_status_tells_of_members_networks_and_pools(cluster):
    for node in cluster.nodes.values():
        assert wait_for(node.counts_all)
        status, headers, body = ask(node, "GET", "/v1/status")
        assert status == 200 and headers["Content-Type"] == "application/json"
        assert body["node"] == node.number and body["majority"] and body["caught_up"]
        assert [m["node"] for m in body["members"]] == [1, 2, 3]
        lan = body["networks"][0]
        assert lan["network"] == "lan" and lan["open"] and lan["address"] == node.address
        assert [n["effective_ms"] for n in lan["nodes"]] == [0, 10000, 20000]
        assert body["pools"][0]["size"] == 101
        assert ask(node, "GET", "/healthz")[0] == 200
        assert ask(node, "GET", "/readyz")[0] == 200


def test_metrics_are_what_prometheus_reads(cluster):
    for node in cluster.nodes.values():
        assert wait_for(node.counts_all)
        status, headers, text = ask_for_text(node, "GET", "/metrics")
        assert status == 200 and headers["Content-Type"].startswith("text/plain; version=0.0.4")
        done = subprocess.run([f"{UNPACKED}/bin/promtool", "check", "metrics"], input=text, capture_output=True, text=True)
        assert done.returncode == 0, done.stdout + done.stderr
        values = dict(line.rsplit(" ", 1) for line in text.splitlines() if line[0] != "#")
        assert values["leasehold_has_majority"] == "1"
        assert values['leasehold_serving{network="lan",node="3"}'] == "1"
        assert int(values["leasehold_applied_index"]) > 0
        assert any(name.startswith("leasehold_pool_free{") for name in values)


def test_what_the_api_does_not_have_is_a_problem_document(cluster):
    node = cluster.nodes[1]
    for method, path, wanted in (("GET", "/index.html", 404), ("GET", "/v1/../etc/passwd", 404),
                                 ("DELETE", "/v1/settings", 405), ("GET", "/v1/sql", 405)):
        status, headers, body = ask(node, method, path)
        assert status == wanted and body["status"] == wanted
        assert headers["Content-Type"] == "application/problem+json"
    assert ask(node, "DELETE", "/v1/settings")[1]["Allow"] == "GET, HEAD, PUT"


def test_head_has_the_headers_of_get_alone(cluster):
    done = subprocess.run(["curl", "-sI", "--unix-socket", cluster.nodes[1].socket, "http://node/v1/settings"],
                          capture_output=True, text=True, check=True)
    assert done.stdout.startswith("HTTP/1.1 200") and "ETag:" in done.stdout


def test_sql_reads_and_never_writes(cluster):
    node = cluster.nodes[2]
    status, _, body = sql(node, "select 1 as one, 2.5 as half, null as none, 'x' as text")
    assert status == 200 and body["columns"] == ["one", "half", "none", "text"]
    assert body["rows"] == [[1, 2.5, None, "x"]] and body["truncated"] is False
    many = "with recursive n(i) as (select 1 union all select i + 1 from n) select i from n limit 20"
    assert len(sql(node, many, limit=5)[2]["rows"]) == 5
    assert sql(node, many, limit=5)[2]["truncated"] is True
    for bad in ("delete from binding", "drop table binding", "attach 'x' as y", "pragma journal_mode=off",
                "select load_extension('x')", "select 1; select 2", "nonsense", ""):
        assert sql(node, bad)[0] == 400, bad
    for body in ("", "{", "[]", '{"sql": 1}', '{"sql": "select 1", "limit": 0}', "[" * 5000,
                 '{"sql": "select 1", "all": 1}', '{"sql": "select 1", "all": true, "limit": 5}'):
        assert ask(node, "POST", "/v1/sql", body)[0] == 400
    assert ask(node, "POST", "/v1/sql", "x" * 70000)[0] == 413


def test_an_endless_question_is_ended_and_others_are_answered_meanwhile(cluster):
    node = cluster.nodes[3]
    endless = "with recursive n(i) as (select 1 union all select i + 1 from n) select max(i) from n"
    asking = subprocess.Popen([LEASEHOLD, "sql", endless, "--limit", "1", "--socket", node.socket],  # an export has a minute
                              stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                              stderr=subprocess.PIPE, text=True)
    assert ask(node, "GET", "/healthz")[0] == 200
    assert asking.poll() is None
    _, told = asking.communicate(timeout=60)
    assert asking.returncode == 1 and "too long: at most 8 seconds; without --limit" in told


def in_time(query, is_late=lambda answer: answer[0] == 408):
    """A query gives way to all other work, so on a busy machine its eight seconds may pass before it meets another limit."""
    answer = wait_for(lambda: not is_late(last := query()) and last, 3 * PATIENCE_S)
    assert answer, "the query always runs out of time"
    return answer


def test_long_questions_are_asked_in_turn_and_too_many_are_sent_away(cluster):
    node = cluster.nodes[3]
    long = "with recursive n(i) as (select 1 union all select i + 1 from n limit 300000) select max(i) from n"
    with concurrent.futures.ThreadPoolExecutor(40) as threads:
        answers = [a.result() for a in [threads.submit(sql, node, long) for _ in range(40)]]
    assert {status for status, _, _ in answers} - {408} == {200, 503}  # a query yields to a busy machine, and may time out
    assert all(body["rows"] == [[300000]] for status, _, body in answers if status == 200)
    assert all("try again" in body["detail"] for status, _, body in answers if status == 503)
    assert in_time(lambda: sql(node, long))[0] == 200


@pytest.mark.parametrize("route", ["GET /v1/names/check?zone=lab.example", "GET /v1/events?kind=declined", "POST /v1/verify"])
def test_what_reads_a_whole_table_waits_its_turn_too(cluster, route):
    node = cluster.nodes[3]
    apply_settings(cluster, network() + "names: {zone: lab.example}\n")
    endless = "with recursive n(i) as (select 1 union all select i + 1 from n) select max(i) from n"
    with concurrent.futures.ThreadPoolExecutor(41) as threads:
        asked = [threads.submit(sql, node, endless)]

        def is_sent_away():
            asked.append(threads.submit(ask, node, *route.split()))
            return any(a.done() and a.result()[0] == 503 for a in asked)

        assert wait_for(lambda: is_sent_away() or asked[0].done())
    asked[0].result()
    assert {a.result()[0] for a in asked[1:]} == {200, 503}
    apply_settings(cluster, network())


def test_what_an_answer_holds_and_a_question_sorts_has_a_limit(cluster):
    node = cluster.nodes[3]
    many = ("with recursive n(i) as (select 1 union all select i + 1 from n limit 50000)"
            " select i, printf('%.*c', {}, 'x') as text from n")

    status, _, body = in_time(lambda: sql(node, many.format(1000000)))
    assert status == 200 and body["truncated"] and len(body["rows"]) == 16
    told = in_time(lambda: leasehold("sql", many.format(1000000), "--limit", "100", socket_path=node.socket),
                   lambda done: "took too long" in done.stderr)
    assert told.returncode == 0 and "only 16 rows fit into an answer" in told.stderr
    status, _, body = in_time(lambda: sql(node, many.format(1000000), all=True))
    assert status == 200 and body["truncated"] and len(body["rows"]) == 16
    whole = leasehold("sql", many.format(1), "--format", "csv", socket_path=node.socket)
    assert (whole.returncode, whole.stderr, whole.stdout.splitlines()[50000:]) == (0, "", ["50000,x"])
    status, _, body = in_time(lambda: sql(node, many.format(1)))
    assert status == 200 and body["truncated"] and len(body["rows"]) == 10000
    # As on a host with 512 MB. On a busy machine, the time would be over before a larger share is full.
    limits = resource.prlimit(node.process.pid, resource.RLIMIT_DATA)
    resource.prlimit(node.process.pid, resource.RLIMIT_DATA, (512 << 20, limits[1]))
    status, _, body = in_time(lambda: sql(node, many.format(20000) + " order by text, i"))
    resource.prlimit(node.process.pid, resource.RLIMIT_DATA, limits)
    assert status == 413 and "more than 64 MB of memory" in body["detail"]
    assert sql(node, many.format(1) + " order by text, i limit 3")[2]["rows"] == [[1, "x"], [2, "x"], [3, "x"]]


def test_a_column_cannot_be_named_so_that_it_moves_the_cursor(cluster):
    shown = leasehold("sql", "select 1 as \"\x1b[1m\"", socket_path=cluster.nodes[2].socket)
    assert shown.returncode == 0 and "\x1b" not in shown.stdout


def test_leases_are_filtered_and_come_in_pages(cluster):
    node = cluster.nodes[1]
    namespace = cluster.add_client("pages", "02:00:00:00:03:01")
    clients = [RawClient(cluster, namespace, bytes([2, 0, 0, 0, 3, i])) for i in range(16, 24)]
    addresses = {client.obtain().yiaddr for client in clients}
    assert len(addresses) == len(clients)
    assert wait_for(lambda: addresses <= {row[0] for row in rows(node)})
    seen, after = [], None
    while True:
        path = "/v1/leases?limit=3" + (f"&after={after}" if after else "")
        page = ask(node, "GET", path)[2]
        assert len(page["leases"]) <= 3
        seen += [lease["address"] for lease in page["leases"]]
        after = page["next"]
        if after is None:
            break
    assert seen == sorted(seen, key=socket.inet_aton)
    assert len(seen) == len(set(seen)) and addresses <= set(seen)
    one = ask(node, "GET", "/v1/leases?hw-address=02-00-00-00-03-10&state=bound")[2]["leases"]
    assert len(one) == 1 and one[0]["address"] in addresses
    few = ask(node, "GET", "/v1/leases?hw-address=02-00-00-00-03-10&columns=hw_type,address")[2]
    assert few["columns"] == ["address", "hw_type"] and few["leases"] == [{"address": one[0]["address"], "hw_type": 1}]
    for bad in ("limit=0", "limit=100001", "columns=address,", "columns=colour", "state=lost", "address=1.2.3", "after=7",
                "foo=1", "state=bound&state=released"):
        assert ask(node, "GET", f"/v1/leases?{bad}")[0] == 400, bad
    listed = leasehold("lease", "list", "--json", "--where", "hw-address=02:00:00:00:03:11", socket_path=node.socket)
    assert [lease["hw_address"] for lease in json.loads(listed.stdout)] == ["02:00:00:00:03:11"]
    for client in clients:
        client.close()


def test_settings_are_changed_on_every_node_or_nowhere(cluster):
    node = cluster.nodes[2]
    status, headers, shown = ask(node, "GET", "/v1/settings")
    assert status == 200 and headers["ETag"] == f'"{shown["version"]}"'
    assert shown["source"] == cluster.completed(network())
    before = shown["version"]
    wrong = network().replace("delay-threshold", "delay-treshold").replace("headroom: 5m", "headroom: 5")
    status, _, body = ask(node, "PUT", "/v1/settings", wrong)
    assert status == 422 and body["count"] == 2
    assert body["problems"][0]["line"] == 3 and "delay-threshold" in body["problems"][0]["text"]
    assert version(node) == before
    right = network(pool="192.168.77.100-192.168.77.210")
    status, _, _ = ask(node, "PUT", "/v1/settings", right, {"If-Match": f'"{before + 1}"'})
    assert status == 412
    status, headers, body = ask(node, "PUT", "/v1/settings?force=yes", right, {"If-Match": f'"{before}"'})
    assert status == 200 and body["version"] == before + 1
    for other in cluster.nodes.values():
        assert wait_for(lambda: version(other) == before + 1)
        assert wait_for(lambda: ask(other, "GET", "/v1/settings")[2]["source"] == right)
    assert ask(node, "PUT", "/v1/settings", "x" * 9000000)[0] == 413


def test_the_command_line_says_every_mistake_and_its_exit_code(cluster, tmp_path):
    node = cluster.nodes[1]
    bad = tmp_path / "bad.yaml"
    bad.write_text(network().replace("headroom: 5m", "headroom: five"))
    good = tmp_path / "good.yaml"
    good.write_text(network(lease="20m"))
    for words in (("check", str(bad)), ("apply", str(bad))):
        told = leasehold("settings", *words, socket_path=node.socket if words[0] == "apply" else None)
        assert told.returncode == 1 and f"{bad}:6:" in told.stderr and "five" in told.stderr
    assert leasehold("settings", "check", str(good)).returncode == 0
    assert leasehold("settings", "apply", str(good), "--force", socket_path=node.socket).returncode == 0
    assert leasehold("settings", "show", socket_path=node.socket).stdout == good.read_text()
    assert leasehold("settings", "chekc", "x").returncode == 2
    assert "settings check" in leasehold("settings", "chekc", "x").stderr
    assert "there is: lease list" in leasehold("lease").stderr
    assert leasehold("status", "--nonsense").returncode == 2
    assert leasehold("status", socket_path=str(tmp_path / "none.sock")).returncode == 3
    assert leasehold("settings", "check", str(tmp_path / "none.yaml")).returncode == 1


def test_the_screen_fits_the_terminal_and_a_pipe_has_no_colour(cluster):
    node = cluster.nodes[1]
    for words in (["status"], ["lease", "list"], ["sql", "select * from leases"]):
        plain = leasehold(*words, socket_path=node.socket).stdout
        assert "\x1b" not in plain and plain
    for words in (["status"], ["lease", "list"]):
        shown = on_a_terminal(80, *words, "--socket", node.socket)
        assert "\x1b[1m" in shown
        lines = re.sub("\x1b\\[[0-9]*m", "", shown).splitlines()
        assert all(len(line.rstrip()) <= 80 for line in lines), shown


def test_idle_connections_do_not_keep_others_out_for_long(cluster):
    node = cluster.nodes[3]
    pid = node.process.pid
    before = len(os.listdir(f"/proc/{pid}/fd"))
    idle = []
    for _ in range(500):
        s = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        s.setblocking(False)
        try:
            s.connect(node.socket)
        except OSError:
            pass
        idle.append(s)
    assert len(os.listdir(f"/proc/{pid}/fd")) < before + 300
    for s in idle:
        s.close()
    assert wait_for(lambda: leasehold("status", socket_path=node.socket).returncode == 0, 20)
    assert wait_for(lambda: len(os.listdir(f"/proc/{pid}/fd")) <= before + 2, 20)


def test_without_a_majority_settings_are_refused_with_exit_code_four(cluster, tmp_path):
    file = tmp_path / "network.yaml"
    file.write_text(network())
    node = cluster.nodes[1]
    for number in (2, 3):
        assert cluster.nodes[number].stop() == 0
    assert wait_for(lambda: ask(node, "GET", "/readyz")[0] == 503)
    assert ask(node, "GET", "/healthz")[0] == 200
    assert leasehold("settings", "apply", str(file), "--force", socket_path=node.socket).returncode == 4
    assert not os.path.exists(cluster.nodes[2].socket)
    for number in (2, 3):
        cluster.nodes[number].start()
    assert wait_for(lambda: all(n.is_ready() for n in cluster.nodes.values()), 20)
