"""How people give a named prefix its value: the command, the token and recipes of IPV6.md, init and the dashboard."""
import json
import os
import pty
import re
import subprocess

import pytest
from browser import Browser, Keys
from clients6 import Dhcpcd6, Networkd6
from conftest import LEASEHOLD, no_crash, offline_ca_lab, usual_lab
from https import JSON, add_tokens, ask
from lab import LAN, PATIENCE_S, run, wait_for
from named_prefixes import Radvd, becomes, named
from office import example
from openapi import check, routes

HEARD = "2001:db8:5::/64"
SETTINGS = f"""\
prefixes: [{{name: isp, length: 56}}]
networks:
  - name: lan
    subnets: [{{subnet: {LAN}.0/24}}]
  - name: far
    ipv6: {{subnets: [{{subnet: "isp:1::/64"}}], delegation: [{{prefix: "isp:80::/57", length: 60}}]}}
"""
PROVIDER = """\
prefixes: [{name: pool, length: 56, renew-time: 10s}]
networks: [{name: lan, ipv6: {subnets: [{subnet: "2001:db8:77::/64"}], delegation: [{prefix: pool, length: 56}]}}]
"""


@pytest.fixture(scope="module")
def lab():
    with usual_lab(nodes=1, families="46") as made:
        made.node = made.nodes[1]
        made.router = Radvd(made, 1)
        made.router.advertise("fd5a:1::/64", HEARD)
        made.start(SETTINGS)
        add_tokens(made.node)
        made.token = made.node.ctl("token", "add", "router", "--role", "prefix").strip()
        yield made
        no_crash(made)


def test_the_command_sets_deprecates_and_withdraws_a_value(lab):
    words = "prefix", "set", "isp", "2001:db8:100::/56"
    assert lab.node.ctl(*words, "--valid", "2h").startswith("set")
    assert lab.node.ctl(*words, "--valid", "7200").startswith("unchanged (")
    assert re.search(r"isp +2001:db8:100::/56 +command", lab.node.ctl("prefix", "list"))
    assert "prefix ::/64 {" in lab.node.ctl("settings", "radvd", "far")
    lab.node.ctl(*words, "--valid", "1h", "--preferred", "0")
    becomes(lab, "isp", None)
    assert wait_for(lambda: named(lab.node, "isp").get("deprecated") == ["2001:db8:100::/56"])
    lab.node.ctl(*words, "--valid", "0")
    assert wait_for(lambda: named(lab.node, "isp").get("deprecated") == [])
    assert lab.node.ctl(*words, "--valid", "0").startswith("unchanged (")


def test_the_token_sets_a_prefix_and_may_do_nothing_else(lab):
    good = {"prefix": "2001:db8:200::/56"}
    for name, body, code in (("isp", {}, 400), ("isp", {"prefix": "2001:db8::1/56"}, 400), ("isp", {**good, "valid": "-1"}, 400),
                             ("isp", {**good, "valid": "1h", "preferred": "2h"}, 400), ("isp", {**good, "valid": "200y"}, 400),
                             ("other", good, 404), ("isp", {"prefix": "fe80::/56"}, 422), ("isp", good, 200), ("isp", good, 200)):
        answer = ask(lab.node, "PUT", f"/v1/prefixes/{name}", lab.token, json.dumps(body))
        assert check("PUT", f"/v1/prefixes/{name}", *answer) == ("setPrefix", str(code)), answer
    assert wait_for(lambda: "token router" in lab.node.ctl("events", "--type", "prefix-changed", check=False))
    of_file = run(LEASEHOLD, "token", "add", "local", "--role", "prefix", "--tokens", lab.node.tokens_file).strip()
    assert wait_for(lambda: ask(lab.node, "PUT", "/v1/prefixes/isp", of_file, json.dumps(good))[0] == 200, interval=1)
    for token in lab.token, of_file:
        for method, path, role in routes():
            if role != "none" and (method, path) != ("PUT", "/v1/prefixes/1"):
                assert ask(lab.node, method, path, token)[0] == 403, (method, path)
        code, headers, text = ask(lab.node, "POST", "/v1/session", body=json.dumps({"token": token}), headers=JSON)
        assert code == 403 and "only set prefixes" in text and "Set-Cookie" not in headers
    assert lab.node.sql("select role from tokens") == [("prefix",)]


def recipe(client, file, name):
    """Writes an example file with the lab's paths. Nothing listens at the first node's address."""
    text = example(file)
    text = text.replace("/etc/leasehold", client.folder).replace("192.168.1.2 192.168.1.3 192.168.1.4", f"127.0.0.1 {LAN}.1")
    path = client.write(name, text.replace("lan0", "down0").replace("/var/run", client.folder))
    os.chmod(path, 0o755)
    return path


class HookedDhcpcd(Dhcpcd6):
    def command(self):
        hooks = os.path.dirname(recipe(self, "prefix-dhcpcd.sh", "hooks/50-leasehold"))
        return f"mount --bind {hooks} /usr/lib/dhcpcd/dhcpcd-hooks && " + super().command().replace("-c /bin/true", "")


@pytest.mark.parametrize("kind,number", [(HookedDhcpcd, 3), (Networkd6, 4)])
def test_the_recipe_reports_what_the_provider_delegates(lab, kind, number):
    with offline_ca_lab(nodes=1, families="6") as provider:
        provider.start(PROVIDER)
        router = kind(provider, "02:00:00:00:61:01")
        lab.plug(router.namespace, "lan0", "lan", f"{LAN}.25{number}/24")
        router.write("leasehold.pem", lab.node.ctl("trust"))
        router.write("prefix-token", lab.token + "\n")
        script = recipe(router, "set-prefix", "set-prefix")
        cron = recipe(router, "prefix-networkd.sh", "cron")

        def value():
            if kind is Networkd6:
                run("ip", "netns", "exec", router.namespace, "env", "no_proxy=*", "sh", cron, check=False)
            return named(lab.node, "isp").get("prefix")
        for prefix in f"2001:db8:{number}00::/56", f"2001:db8:{number}01::/56":
            provider.nodes[1].ctl("prefix", "set", "pool", prefix)
            if not router.process:
                router.start()
            assert wait_for(lambda p=prefix: value() == p, 3 * PATIENCE_S, 1), router.log_text()[-4000:]
            assert wait_for(lambda: named(lab.node, "isp").get("valid_until"))
        provider.nodes[1].kill()  # no renewal reports it again
        lab.node.ctl("prefix", "set", "isp", "2001:db8:999::/56")
        run("ip", "netns", "exec", router.namespace, "env", "no_proxy=*", script)
        becomes(lab, "isp", prefix)
        assert named(lab.node, "isp")["valid_until"]


def init_on(host, folder):
    return ["ip", "netns", "exec", host, LEASEHOLD, "init", "--force", "--folder", folder, *(
        "--interface eth0 --nodes 10.9.0.1 --subnet 10.9.0.0/24 --pool 10.9.0.9 --router none --dns none --names no "
        "--notify no --web no --backup no").split()]


def test_init_offers_the_prefix_that_it_hears(lab, tmp_path):
    init = init_on(lab.add_client("new", "02:00:00:00:61:02"), tmp_path)

    def follows(*words, to=subprocess.DEVNULL):
        """None if init fails."""
        if subprocess.run([*init, *words], stdin=to, stdout=to, timeout=PATIENCE_S).returncode != 0:
            return None
        text = (tmp_path / "node-1/network.yaml").read_text()
        return lab.router.address in text and "{subnet: isp}" in text
    assert follows() is False and follows("--router6", lab.router.address)
    assert wait_for(lambda: follows("--router6", "yes"))  # radvd may answer too late for one try
    assert subprocess.run([*init, "--router6", "2001:db8::1"], stdin=subprocess.DEVNULL).returncode == 2
    terminal, inner = pty.openpty()
    os.write(terminal, b"perhaps\n\n")
    assert wait_for(lambda: follows(to=inner)) and f"advertises {HEARD}" in os.read(terminal, 65536).decode()
    os.close(terminal)
    os.close(inner)


def test_init_does_not_suggest_the_prefix_of_a_thread_border_router(lab, tmp_path):
    host, speaker = lab.add_client("beside", "02:00:00:00:61:03"), Radvd(lab, 2)
    speaker.advertise("fd5a:2::/64", lifetime=0)
    lab.link_local(host, "eth0")
    for address in "fd5a:1::9/64", "fd5a:2::9/64":
        lab.ip(host, "address", "add", address, "dev", "eth0", "nodad", "valid_lft", "900", "preferred_lft", "900")
    terminal, inner = pty.openpty()

    def suggested():
        os.write(terminal, b"\n")
        subprocess.run([*init_on(host, tmp_path), "--router6", "no"], stdin=inner, stdout=inner, check=True, timeout=PATIENCE_S)
        os.read(terminal, 65536)
        return re.findall(r"fd5a:\d::/64", (tmp_path / "node-1/network.yaml").read_text())
    assert wait_for(suggested) == ["fd5a:1::/64"]  # radvd may answer too late for one try
    speaker.stop()
    os.close(terminal)
    os.close(inner)


def test_the_dashboard_offers_to_follow_and_shows_the_values(lab):
    with Browser(lab.node.namespace, lab.folder) as browser:
        browser.enter(lab.node, "admin", "settings/lan")
        browser.click("Follow the router's IPv6 prefix")
        browser.sees("Add to the draft")
        if "No router advertises" in browser.text():  # radvd has answered too late
            browser.click("Cancel")
            browser.click("Follow the router's IPv6 prefix")
        browser.sees(f"The router {lab.router.address} advertises {HEARD}.")
        browser.looks_right("prefix-offer")
        browser.click("Add to the draft")
        browser.sees("More IPv6 settings")
        browser.misses("Follow the router's IPv6 prefix")
        browser.click("Review and apply")
        browser.click("Apply")
        browser.sees("is active.")
        becomes(lab, "isp2", HEARD)
        browser.go("networks/lan?family=6")
        browser.sees("The prefix isp2", HEARD, f"From the router {lab.router.address}")
        browser.looks_right("prefix-network")
        for valid in "1h", "0":
            lab.node.ctl("prefix", "set", "isp", "2001:db8:500::/56", "--valid", valid)
        browser.go("networks/far")
        browser.sees("The prefix isp", "It has no value.")
        browser.click("Set its value")
        browser.type("Prefix, a /56", "2001:db8:600::/56" + Keys.ENTER)
        browser.sees("2001:db8:600:1::/64", "2001:db8:600:80::/57")
        browser.click("Its settings")
        browser.sees("Advertised in", "Add a named prefix")
        browser.looks_right("prefix-settings")
        assert not browser.complaints()
