"""The node warns of settings that do not fit the cluster, whoever sends them."""
import contextlib
import json
import socket
import subprocess

import pytest
from commands import ctl
from conftest import LEASEHOLD, ask_for_text, offline_ca_lab
from openapi import check

SETTINGS = """\
networks:
  - {name: lan, subnets: [{subnet: 192.168.77.0/24}]}
  - {name: far, subnets: [{subnet: 10.9.0.0/24, pools: [{range: 10.9.0.1-10.9.0.5}], options: {routers: [10.9.0.1]}}]}
"""  # the router in the pool gets a note
CHANGES = [
    ("link-without-network", "name: lan", "name: office", "no client is served on lan0"),
    ("node-outside-network", "192.168.77", "192.168.78", "will answer only relays on lan0"),
    ("service-address-unreachable", "far,", "far, service-address: 10.9.0.250,", "at the service-address 10.9.0.250"),
    ("dns-server-is-node", "lan,", "lan, names: {zone: lab.example, server: 192.168.77.1, key: k},", "lab.example is node 1"),
    ("reservations-unmatched", "far,", "far, match-client-id: no,", "match-client-id: no: 1 (10.9.0.9)"),
]
AS_EDIT = {"If-Match": "*"}  # which is never an outdated file


@pytest.fixture(scope="module")
def node():
    with offline_ca_lab(nodes=1) as lab:
        lab.start(SETTINGS)
        lab.nodes[1].ctl("reservation", "add", "10.9.0.9", "--client-id", "00616263")
        yield lab.nodes[1]


def send(node, method, path, text, expected=200, sent=None):
    status, headers, body = ask_for_text(node, method, path, text.encode(), sent)
    assert status == expected, body
    check(method, path, status, headers, body)
    return json.loads(body)


@pytest.mark.parametrize("kind, old, new, words", CHANGES)
def test_every_request_and_command_has_the_warning_once(node, tmp_path, kind, old, new, words):
    text, file = SETTINGS.replace(old, new), tmp_path / "network.yaml"
    file.write_text(text)
    for request in ("POST", "/v1/settings:check"), ("PUT", "/v1/settings?dry-run=yes"), *[("PUT", "/v1/settings?force=yes")] * 2:
        answer = send(node, *request, text)
        assert [(w["kind"], words in w["text"]) for w in answer["warnings"]] == [(kind, True)] and answer["notes"]
    for command in ("check", file), ("apply", file, "--dry-run"), ("apply", file, "--force"), \
            ("rollback", answer["version"], "--force"):
        code, _, err = ctl(node, "settings", *map(str, command))
        assert code == 0 and err.count(words) == 1, err
        assert send(node, "PUT", "/v1/settings?force=yes", SETTINGS)["warnings"] == []
    assert json.loads(node.ctl("settings", "check", str(file), "--json"))["warnings"] == answer["warnings"]


@pytest.mark.parametrize("kind, old, new, words", [change for change in CHANGES if change[0] != "dns-server-is-node"])
def test_only_the_change_that_brings_a_warning_is_harmful(node, tmp_path, kind, old, new, words):
    text, file = SETTINGS.replace(old, new), tmp_path / "network.yaml"
    file.write_text(text)
    assert [harm["kind"] for harm in send(node, "PUT", "/v1/settings", text, 409, AS_EDIT)["harms"]] == [kind]
    code, _, err = ctl(node, "settings", "apply", str(file))
    assert code == 1 and err.count(words) == 1 and send(node, "GET", "/v1/settings", "")["source"] == SETTINGS, err
    send(node, "PUT", "/v1/settings?force=yes", text)
    assert send(node, "PUT", "/v1/settings", text + "lease-time: 3h\n", 200, AS_EDIT)["warnings"]
    send(node, "PUT", "/v1/settings?force=yes", SETTINGS)


def test_a_refusal_names_the_reservations_that_lose_their_subnet(node):
    elsewhere = SETTINGS.replace("10.9.", "10.8.").replace("name: far", "name: other")
    for path in "/v1/settings?dry-run=yes", "/v1/settings":
        [warning] = send(node, "PUT", path, elsewhere, 409)["warnings"]
        assert warning["kind"] == "reservations-without-subnet" and "1 (10.9.0.9)" in warning["text"]


def test_the_dry_run_shows_what_clients_will_get(node, tmp_path):
    text = SETTINGS.replace("[10.9.0.1]", "[10.7.0.1]") + "  - {name: new, subnets: [{subnet: 10.6.0.0/24}]}\n"
    answer = send(node, "PUT", "/v1/settings?dry-run=yes", text)
    assert [(c["has"], c["risky"]) for c in answer["changes"]] == [("10.7.0.1", True)] and answer["changes_are_all"]
    assert [s["subnet"] for s in answer["subnets"]] == ["10.6.0.0/24"]
    (tmp_path / "new.yaml").write_text(text)
    out = node.ctl("settings", "apply", str(tmp_path / "new.yaml"), "--dry-run")
    assert "warning: far (10.9.0.0/24): Gateway: 10.9.0.1 -> 10.7.0.1" in out and "Clients of new" in out


def test_a_slow_apply_is_awaited_while_the_node_responds(tmp_path):
    """Three commands run at once, against stand-ins for a node that is slow, that hangs, and that dies."""
    (tmp_path / "new.yaml").write_text(SETTINGS)
    with contextlib.ExitStack() as stack:
        def accept(listener, start, end):
            connection, request = stack.enter_context(listener.accept()[0]), b""
            while not request.endswith(end):
                request += connection.recv(4096) or pytest.fail(f"cut off: {request}")
            assert request.startswith(start)
            return connection

        def begin(name):
            listener = stack.enter_context(socket.create_server(str(tmp_path / name), family=socket.AF_UNIX))
            listener.settimeout(60)
            command = stack.enter_context(subprocess.Popen(
                [LEASEHOLD, "settings", "apply", "new.yaml", "--yes", "--socket", name],
                cwd=tmp_path, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
            stack.callback(command.kill)
            return command, listener, accept(listener, b"PUT /v1/settings", SETTINGS.encode())

        def reply(connection, body):
            connection.sendall(f"HTTP/1.1 200 OK\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        (slow, listener, pending), (hung, _, _), (dead, _, lost) = map(begin, ("slow", "hung", "dead"))
        lost.close()
        for _ in range(3):  # longer than a query may take
            reply(accept(listener, b"GET /healthz", b"\r\n\r\n"), "{}")
        reply(pending, '{"version": 7, "warnings": []}')
        assert "settings 7 are active" in slow.communicate()[0] and slow.returncode == 0
        for command in hung, dead:
            assert "may have taken effect" in command.communicate()[0] and command.returncode == 3
