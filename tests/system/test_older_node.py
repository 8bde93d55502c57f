"""During an upgrade, today's commands meet a node that has only the routes of 0.4.0, and no verdict or warnings on settings."""
import http.server
import json
import os
import re
import socketserver
import subprocess
import threading

import pytest
from conftest import LEASEHOLD, ROOT, ask_for_text, usual_lab
from lab import wait_for
from terminal import on_a_terminal

SETTINGS = """\
networks:
  - name: lan
    subnets: [{subnet: 192.168.77.0/24}, {subnet: 10.9.0.0/16}]
    ipv6: {subnets: [{subnet: "2001:db8:77::/64"}]}
"""
with open(os.path.join(ROOT, "tests/released/0.4.0/offered")) as file:
    OFFERED = file.read()


class Older(http.server.BaseHTTPRequestHandler):
    """Passes on to a node of today what that release offered."""

    def pass_on(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, answer = 404, {"detail": "there is no such route"}
        if f"request {self.command} {self.path.partition('?')[0]} as " in OFFERED:
            status, _, text = ask_for_text(self.server.node, self.command, self.path, body)
            answer = {name: value for name, value in json.loads(text).items() if name not in ("warnings", "verdict", "service")}
        self.send_response_only(status)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    do_GET = do_POST = do_PUT = pass_on


@pytest.fixture(scope="module")
def older():
    with usual_lab(nodes=1, families="46") as lab:
        lab.start(SETTINGS)
        with socketserver.UnixStreamServer(os.path.join(lab.folder, "older.sock"), Older) as server:
            server.node = lab.nodes[1]
            threading.Thread(target=server.serve_forever, daemon=True).start()
            yield server
            server.shutdown()


def run(older, *words):
    done = subprocess.run([LEASEHOLD, *words, "--socket", older.server_address], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done


def test_the_status_looks_as_it_did(older):
    words = ("status", "--socket", older.server_address)
    piped = re.compile(r"cluster lab, .* CLOCK\n1 .* this node .*\nlan +lan0 +open +\S+ +1\n", re.S)
    assert wait_for(lambda: piped.match(subprocess.run([LEASEHOLD, *words], capture_output=True, text=True).stdout))
    assert wait_for(lambda: re.match(r"All is well|\d things? needs? you", on_a_terminal(100, *words)))


def test_settings_are_checked_and_applied(older, tmp_path):
    path = tmp_path / "network.yaml"
    path.write_text(SETTINGS.replace("192.168.77", "192.168.78"))
    assert "fewer warnings" in run(older, "settings", "check", path).stderr
    assert "only relays on lan0" in run(older, "settings", "apply", path, "--dry-run").stderr
    assert "settings 3 are active" in run(older, "settings", "apply", path).stdout


def test_the_exports_are_the_same(older):
    many = [{"client-id": f"00{i:06x}", "address": f"10.9.{i // 200}.{i % 200 + 1}"} for i in range(1010)]  # two pages
    many += [{"subnet": "10.9.0.0/16", "circuit-id": "0x30783431", "options": {"routers": {"send": "no"}}},
             {"duid": "0004aa01", "address6": "2001:db8:77::9"}]
    assert ask_for_text(older.node, "POST", "/v1/reservations:import", json.dumps({"reservations": many}).encode())[0] == 200
    for command in ("reservation", "export", "--format", "csv"), ("settings", "export", "kea"):
        exported = run(older, *command).stdout
        assert exported == older.node.ctl(*command) and "10.9.5.10" in exported
