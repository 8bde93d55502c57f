"""The node warns of settings that do not fit the cluster, whoever sends them."""
import json

import pytest
from commands import ctl
from conftest import ask_for_text, offline_ca_lab
from openapi import check

SETTINGS = """\
networks:
  - {name: lan, subnets: [{subnet: 192.168.77.0/24}]}
  - {name: far, subnets: [{subnet: 10.9.0.0/24, pools: [{range: 10.9.0.1-10.9.0.5}], options: {routers: [10.9.0.1]}}]}
"""  # the router in the pool gets a note
CHANGES = [
    ("link-without-network", "name: lan", "name: office", "no client is served on lan0"),
    ("node-outside-network", "192.168.77", "192.168.78", "will answer only relays on lan0"),
    ("dns-server-is-node", "lan,", "lan, names: {zone: lab.example, server: 192.168.77.1, key: k},", "lab.example is node 1"),
    ("reservations-unmatched", "far,", "far, match-client-id: no,", "match-client-id: no: 1 (10.9.0.9)"),
]


@pytest.fixture(scope="module")
def node():
    with offline_ca_lab(nodes=1) as lab:
        lab.start(SETTINGS)
        lab.nodes[1].ctl("reservation", "add", "10.9.0.9", "--client-id", "00616263")
        yield lab.nodes[1]


def send(node, method, path, text, expected=200):
    status, headers, body = ask_for_text(node, method, path, text.encode())
    assert status == expected, body
    check(method, path, status, headers, body)
    return json.loads(body)


@pytest.mark.parametrize("kind, old, new, words", CHANGES)
def test_every_request_and_command_has_the_warning_once(node, tmp_path, kind, old, new, words):
    text, file = SETTINGS.replace(old, new), tmp_path / "network.yaml"
    file.write_text(text)
    for request in ("POST", "/v1/settings:check"), ("PUT", "/v1/settings?dry-run=yes"), *[("PUT", "/v1/settings")] * 2:
        answer = send(node, *request, text)
        assert [(w["kind"], words in w["text"]) for w in answer["warnings"]] == [(kind, True)] and answer["notes"]
    for command in ("check", file), ("apply", file, "--dry-run"), ("apply", file), ("rollback", answer["version"]):
        code, _, err = ctl(node, "settings", *map(str, command))
        assert code == 0 and err.count(words) == 1, err
        assert send(node, "PUT", "/v1/settings", SETTINGS)["warnings"] == []
    assert json.loads(node.ctl("settings", "check", str(file), "--json"))["warnings"] == answer["warnings"]


def test_a_refusal_names_the_reservations_that_lose_their_subnet(node):
    for path in "/v1/settings?dry-run=yes", "/v1/settings":
        [warning] = send(node, "PUT", path, SETTINGS.replace("10.9.", "10.8."), 409)["warnings"]
        assert warning["kind"] == "reservations-without-subnet" and "1 (10.9.0.9)" in warning["text"]
