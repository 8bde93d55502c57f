"""What people write beside a thing: by whatever way it comes in, the same is taken and the same refused."""
import json
import subprocess
from urllib.parse import quote

import pytest
from conftest import LEASEHOLD, ask_for_text, network, usual_lab
from lab import wait_for
from rawclient import RawClient

GOOD = ["desk 4", "\U0001F5A8 beside \"the\" door: $(x) #4", "x" * 255]
BAD = ["desk\t4", "two\nlines", "\x1b[31mred", "del\x7f", "x" * 256]
CARD = "02:00:00:00:0a:{:02x}"


@pytest.fixture(scope="module")
def node():
    with usual_lab(nodes=1) as lab:
        lab.start(network())
        lab.nodes[1].client = RawClient(lab, lab.add_client("raw", "02:00:00:00:00:01"))
        lab.nodes[1].ctl("reservation", "add", "192.168.77.22", "--hw-address", CARD.format(3))
        yield lab.nodes[1]


def by_api(method, path, body):
    return lambda node, text: ask_for_text(node, method, path, json.dumps(body(text)).encode())[0] == 200


def in_settings(node, text):
    settings = network().replace("hostname: printer", f"hostname: printer, comment: {json.dumps(text)}")
    return ask_for_text(node, "PUT", "/v1/settings?dry-run=yes", settings.encode())[0] == 200


def of_settings(node, text):
    path = f"/v1/settings?force=yes&comment={quote(text)}"
    return ask_for_text(node, "PUT", path, (network() + f"# {text!r}\n").encode())[0] == 200


def make_static(node, text):
    address = node.client.obtain().yiaddr
    status = ask_for_text(node, "POST", f"/v1/leases/{address}:make-static", json.dumps({"comment": text}).encode())[0]
    if status == 200:
        assert ask_for_text(node, "DELETE", f"/v1/reservations/{address}")[0] == 200
    return status == 200


def by_command(*words):
    def come_in(node, text):
        return subprocess.run([LEASEHOLD, *words, "--comment", text, "--socket", node.socket],
                              stdin=subprocess.DEVNULL, capture_output=True).returncode == 0
    return come_in


DOORS = {
    "reservation": by_api("PUT", "/v1/reservations/00000000000000aa",
                          lambda t: {"address": "192.168.77.20", "hw-address": CARD.format(1), "comment": t}),
    "import": by_api("POST", "/v1/reservations:import?dry-run=yes",
                     lambda t: {"reservations": [{"address": "192.168.77.21", "hw-address": CARD.format(2), "comment": t}]}),
    "block": by_api("PUT", "/v1/blocks/hw-address/02:00:00:00:0b:01", lambda t: {"comment": t}),
    "in settings": in_settings,
    "of settings": of_settings,
    "make-static": make_static,
    "block add": by_command("block", "add", "--hw-address", "02:00:00:00:0b:02"),
    "reservation set": by_command("reservation", "set", "192.168.77.22"),
}


@pytest.mark.parametrize("door", DOORS)
def test_every_door_takes_the_same_texts(node, door):
    assert [DOORS[door](node, text) for text in GOOD] == [True] * len(GOOD)
    assert [text for text in BAD if DOORS[door](node, text)] == []


def test_what_is_no_text_is_told_and_not_left_out(node):
    """JSON cannot carry it: the comment would be lost without a word."""
    done = subprocess.run([LEASEHOLD, "block", "add", "--hw-address", "02:00:00:00:0b:03", "--comment", b"caf\xe9",
                           "--socket", node.socket], stdin=subprocess.DEVNULL, capture_output=True, text=True)
    assert done.returncode == 2 and "--comment" in done.stderr and "UTF-8" in done.stderr
    status, _, text = ask_for_text(node, "PUT", "/v1/settings?comment=caf%E9", network(lease="13m").encode())
    assert status == 400 and "comment" in json.loads(text)["detail"]


def test_whatever_came_in_can_be_put_back_and_goes_out_again(node):
    for i, text in enumerate(GOOD):
        words = {"address": f"192.168.77.{30 + i}", "hw-address": CARD.format(30 + i), "comment": text}
        assert ask_for_text(node, "POST", "/v1/reservations", json.dumps(words).encode())[0] == 200
        status, _, row = ask_for_text(node, "GET", f"/v1/reservations/{words['address']}")
        own = json.loads(row)["reservation"]
        assert own["comment"] == text
        assert ask_for_text(node, "PUT", f"/v1/reservations/{words['address']}", json.dumps(own).encode())[0] == 200
    exported = node.ctl("settings", "export", "kea")
    assert all(f"192.168.77.{30 + i}" in exported for i in range(len(GOOD)))
    assert wait_for(lambda: node.is_ready())
