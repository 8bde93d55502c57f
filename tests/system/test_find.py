"""The command line asks a node by its number, wherever it is typed."""
import json
import os
import subprocess

from conftest import LEASEHOLD, network, no_crash, offline_ca_lab
from https import offer
from lab import wait_for


def test_a_node_is_found_by_its_number(tmp_path):
    with offline_ca_lab() as lab:
        one, two, three = lab.nodes.values()
        offer(two)
        token = tmp_path / "token"
        token.write_text(two.tokens["read"])
        lab.start(network())
        words = ["ip", "netns", "exec", one.namespace, LEASEHOLD, "status", "--json", "--socket", one.socket,
                 "--ca", two.pem, "--token-file", str(token), "--node"]

        def ask_by_number(number):
            return subprocess.run([*words, number], capture_output=True, text=True)

        assert wait_for(lambda: ask_by_number("2").returncode == 0), ask_by_number("2").stderr
        assert json.loads(ask_by_number("2").stdout)["node"] == 2
        assert json.loads(ask_by_number("1").stdout)["node"] == 1  # it is the one at hand
        for number, code, why in (("3", 3, "no API over HTTPS"), ("4", 2, "no such node"), ("x", 2, "number of a node")):
            done = ask_by_number(number)
            assert done.returncode == code and why in done.stderr, done
        in_hook = {**os.environ, "LEASEHOLD_NODE": "3", "LEASEHOLD_SOCKET": one.socket}
        done = subprocess.run([LEASEHOLD, "status", "--json"], env=in_hook, capture_output=True, text=True)
        assert done.returncode == 0 and json.loads(done.stdout)["node"] == 1, done  # the number is that of an event
        assert three.is_running()
        no_crash(lab)
