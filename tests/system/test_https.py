"""Over HTTPS a token says what somebody may do, and without one nobody does anything."""
import grp
import http.client
import json
import os
import re
import socket
import ssl
import stat
import subprocess

import pytest
from conftest import LEASEHOLD, ROOT, network
from https import PORT, ROLES, ask, make_certificate, secure
from lab import PATIENCE_S, Inside, wait_for
from openapi import CHANGES, changeable, lone_node, routes


@pytest.fixture(scope="module")
def node():
    with lone_node() as started:
        yield started


def scripts():
    """The names of the modules and styles of the dashboard."""
    return [name for name in os.listdir(os.path.join(ROOT, "server/manage/dashboard")) if name.endswith((".js", ".css"))]


def test_every_route_wants_its_role_and_nothing_changes_without_it(node):
    before = changeable(node)
    for i, (method, path, role) in enumerate(r for r in routes() if r[2] != "none"):
        body = CHANGES.get((method, path), b"" if method in ("GET", "DELETE") else b"{}")
        status, headers, text = ask(node, method, path, body=body)
        assert status == 401 and headers["WWW-Authenticate"].startswith("Bearer"), (method, path)
        if path.startswith("/kea/"):
            assert [answer["result"] for answer in json.loads(text)] == [1]
        else:
            assert headers["Content-Type"] == "application/problem+json" and json.loads(text)["detail"]
        status = ask(node, method, path, "lht_wrong", body, f"127.0.1.{i + 1}")[0]
        assert status == 401, (method, path)
        for lower in ROLES[:ROLES.index(role)]:
            status, _, text = ask(node, method, path, node.tokens[lower], body)
            assert status == 403 and f"needs the role {role}" in text, (method, path, lower)
    assert changeable(node) == before


def test_every_route_answers_who_has_its_role_or_more(node):
    for method, path, role in routes():
        body = None if method in ("GET", "DELETE") else b'{"no": "such"}'
        for enough in ROLES[0 if role == "none" else ROLES.index(role):]:
            status = ask(node, method, path, node.tokens[enough], body)[0]
            assert status not in (401, 403, 405, 429, 500), (method, path, enough, status)


def test_the_dashboard_is_for_everybody_and_tells_nothing(node):
    files = [path for method, path, role in routes() if (method, role) == ("GET", "none")]
    assert files == ["/", "/dashboard.css", "/dashboard.js", "/dashboard/dom.js", "/v1/setup",
                     "/v1/sign-in", "/v1/sign-in/return"]
    assert json.loads(ask(node, "GET", "/v1/sign-in")[2]) == {"accounts": False, "provider": None, "url": None}
    assert ask(node, "GET", "/v1/sign-in/return")[2] == ask(node, "GET", "/")[2]
    for path in [*files[:3], *(f"/dashboard/{name}" for name in scripts())]:
        status, headers, text = ask(node, "GET", path)
        assert status == 200 and "192.168" not in text
        assert "default-src 'none'" in headers["Content-Security-Policy"]
        assert not re.search(r"(?:https?:)?//(?!www\.w3\.org/2000/svg)[a-z0-9]+\.", text), "a resource from outside"
        assert set(re.findall(r'(?:href|src)="(/[^"]*)"', text)) <= {*files, *(f"/dashboard/{name}" for name in scripts())}
        assert set(re.findall(r'from "\./(?:dashboard/)?([^"]*)"', text)) <= set(scripts())


def test_who_follows_events_hears_nothing_more_without_the_token(node):
    """It is removed, or the file is gone: the open connection ends with it, and those of others go on."""
    def follow(token):
        context = ssl.create_default_context(cafile=node.pem)
        with Inside(node.namespace):
            plain = socket.create_connection((node.address, PORT), timeout=15)
        stream = context.wrap_socket(plain, server_hostname=node.address)
        stream.sendall(f"GET /v1/events?follow=yes&since=0 HTTP/1.1\r\nHost: {node.address}\r\n"
                       f"Authorization: Bearer {token}\r\n\r\n".encode())
        assert b" 200 " in stream.recv(4096)
        return stream

    token = subprocess.run([LEASEHOLD, "token", "add", "gone", "--role", "read", "--tokens", node.tokens_file],
                           check=True, capture_output=True, text=True).stdout.split()[-1]
    ended, other = follow(token), follow(node.tokens["read"])
    subprocess.run([LEASEHOLD, "token", "remove", "gone", "--tokens", node.tokens_file], check=True, capture_output=True)
    while ended.recv(4096):
        pass  # what was on its way; then the end, before the timeout
    node.ctl("block", "add", "--hw-address", "02:00:00:00:70:09")
    status, _, _ = ask(node, "PUT", "/v1/settings", node.tokens["admin"], network(lease="17m").encode())
    assert status == 200
    heard = b""
    while b"settings-changed" not in heard or b"17m" in heard:
        heard += other.recv(4096)
    for stream in (ended, other):
        stream.close()


def test_a_change_is_made_in_the_name_of_the_token(node):
    body = CHANGES["POST", "/v1/reservations"]
    status, _, text = ask(node, "POST", "/v1/reservations", node.tokens["operate"], body)
    assert status == 200, text
    assert node.sql("select author from reservations where address = '192.168.77.60'") == [
        ("token operate",)]


def test_wrong_tokens_are_not_listened_to_for_long_and_others_are(node):
    for number in (*[0] * 12, *range(1, 10)):  # a token that is repeated is one guess
        assert ask(node, "GET", "/v1/status", f"lht_guess{number}", source="127.0.9.1")[0] == 401
    status, headers, text = ask(node, "GET", "/v1/status", node.tokens["admin"], source="127.0.9.1")
    assert status == 429 and headers["Retry-After"] == "60" and "wrong tokens" in text
    assert wait_for(lambda: node.log_text().count("event=locked-out address=127.0.9.1 ") == 1)
    assert ask(node, "GET", "/v1/status", node.tokens["read"])[0] == 200


def test_a_token_that_is_removed_ends_at_once(node):
    words = ["--tokens", node.tokens_file]
    token = subprocess.run([LEASEHOLD, "token", "add", "guest", "--role", "read", *words],
                           check=True, capture_output=True, text=True).stdout.strip()
    assert token.startswith("lht_") and token not in open(node.tokens_file).read()
    assert stat.S_IMODE(os.stat(node.tokens_file).st_mode) == 0o640
    assert ask(node, "GET", "/v1/status", token)[0] == 200
    subprocess.run([LEASEHOLD, "token", "remove", "guest", *words], check=True, capture_output=True)
    assert ask(node, "GET", "/v1/status", token)[0] == 401
    listed = subprocess.run([LEASEHOLD, "token", "list", "--json", *words], check=True,
                            capture_output=True, text=True).stdout
    assert [(t["name"], t["role"]) for t in json.loads(listed)] == [
        (r, r) for r in ROLES]
    again = subprocess.run([LEASEHOLD, "token", "add", "read", "--role", "read", *words],
                           capture_output=True, text=True)
    assert again.returncode == 1 and "there is a token read;" in again.stderr


@pytest.mark.parametrize("method, path, host, location", [
    ("GET", "/", "dhcp.example:8443", "https://dhcp.example:8443/"),
    ("GET", "/", "dhcp.example", None),
    ("GET", "/", "a:1@dhcp.example", None),
    ("GET", "/", "a" * 300 + ":8443", None),
    ("GET", "/v1/status", "dhcp.example:8443", None),
    ("POST", "/", "dhcp.example:8443", None)])
def test_plain_http_gets_only_the_way_to_https(node, method, path, host, location):
    def refused():
        return node.status()["counters"]["https_plain_refused"]
    before = refused()
    connection = http.client.HTTPConnection(node.address, PORT, timeout=PATIENCE_S)
    with Inside(node.namespace):
        connection.request(method, path, headers={"Host": host, "Authorization": f"Bearer {node.tokens['read']}"})
    answer = connection.getresponse()
    assert (answer.status, answer.headers["Location"]) == (302 if location else 400, location)
    assert answer.read() == b"This port needs HTTPS. Begin the address with https://\n"
    assert refused() == before + 1


def test_the_command_line_uses_the_port(node, tmp_path):
    secret = tmp_path / "token"
    secret.write_text(node.tokens["operate"] + "\n")
    words = ["ip", "netns", "exec", node.namespace, LEASEHOLD]
    access = ["--node", f"https://{node.address}:{PORT}", "--token-file", str(secret), "--ca", node.pem]

    def ctl(*given):
        return subprocess.run([*words, *given], capture_output=True, text=True)

    assert json.loads(ctl("status", "--json", *access).stdout)["node"] == 1
    assert json.loads(ctl("status", "--json", "--node", f"{access[1]}/", *access[2:]).stdout)["node"] == 1
    done = ctl("block", "add", "--address", "192.168.77.190", *access)
    assert done.returncode == 0 and "log index" in done.stdout, done.stderr
    path = tmp_path / "network.yaml"
    path.write_text(network(lease="12m"))
    done = ctl("settings", "apply", str(path), *access)
    assert done.returncode == 1 and "this needs the role admin" in done.stderr
    done = ctl("status", *access[:4])  # whose certificate nobody has signed
    assert done.returncode == 3 and "--ca" in done.stderr
    done = ctl("status", "--node", "http://127.0.0.1:1")
    assert done.returncode == 2 and "or https://ADDRESS:PORT" in done.stderr


def test_who_has_a_token_is_not_kept_out_by_those_who_say_nothing(node):
    silent, patient = [], socket.socket()
    try:
        with Inside(node.namespace):
            for _ in range(200):
                silent.append(socket.create_connection((node.address, PORT), timeout=10))
            patient = socket.create_connection((node.address, PORT), timeout=10)
        connection = secure(patient, node.pem)
        for _ in range(3):  # nor when more of them come in between
            connection.request("GET", "/v1/status", headers={"Authorization": f"Bearer {node.tokens['read']}"})
            answer = connection.getresponse()
            assert answer.status == 200 and answer.read()
            with Inside(node.namespace):
                silent += [socket.create_connection((node.address, PORT), timeout=10) for _ in range(100)]
        connection.close()
    finally:
        for s in silent:
            s.close()


def test_the_socket_is_of_its_group_alone(node):
    at = os.stat(node.socket)
    assert stat.S_IMODE(at.st_mode) == 0o660
    try:
        assert at.st_gid == grp.getgrnam("leasehold").gr_gid
    except KeyError:
        assert at.st_gid == os.getgid()


def shown_certificate(node):
    """What the port shows now, in PEM."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    with Inside(node.namespace):
        plain = socket.create_connection((node.address, PORT), timeout=10)
    with context.wrap_socket(plain) as s:
        return ssl.DER_cert_to_PEM_cert(s.getpeercert(True))


def test_a_new_certificate_is_shown_from_the_next_connection_on(node):
    before = open(node.pem).read()
    token = node.tokens["read"]
    context = ssl.create_default_context(cafile=node.pem)
    with Inside(node.namespace):
        plain = socket.create_connection((node.address, PORT), timeout=10)
    with context.wrap_socket(plain, server_hostname=node.address) as kept:
        assert shown_certificate(node) == before
        make_certificate(node.address, f"{node.pem}.new", f"{node.key}.new")
        new = open(f"{node.pem}.new").read()
        os.replace(f"{node.pem}.new", node.pem)  # whose key is not there yet
        assert shown_certificate(node) == before
        assert "do not match" in node.log_text()
        os.replace(f"{node.key}.new", node.key)
        assert shown_certificate(node) == new
        assert ask(node, "GET", "/v1/status", token)[0] == 200
        kept.sendall(f"GET /healthz HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer {token}\r\n\r\n".encode())
        assert kept.recv(4096).startswith(b"HTTP/1.1 200")
    for wrong in ("", "no certificate\n", before[:200]):
        open(node.pem, "w").write(wrong)
        assert shown_certificate(node) == new
    open(node.pem, "w").write(new)
    assert shown_certificate(node) == new
    end = ssl.cert_time_to_seconds(subprocess.run(
        ["openssl", "x509", "-noout", "-enddate", "-in", node.pem], check=True, capture_output=True,
        text=True).stdout.strip().partition("=")[2])
    assert f"leasehold_https_certificate_end_seconds {end}.000" in ask(node, "GET", "/metrics", token)[2]


def test_a_node_without_its_certificate_serves_and_takes_it_later(node):
    certificate = open(node.pem).read()
    node.stop()
    open(node.pem, "w").write("damaged")
    node.start()
    node.wait_until(lambda status: status["majority"] and "part-unstarted" in [alert["kind"] for alert in status["alerts"]])
    assert f'file={node.pem} reason="it has no certificate in PEM format"' in node.log_text()
    open(node.pem, "w").write(certificate)
    assert wait_for(lambda: "event=part-started" in node.log_text())
    assert shown_certificate(node) == certificate
