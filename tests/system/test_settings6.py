"""Settings of IPv6 as an operator uses them: the recipes of IPV6.md, and reservations and blocks by command."""
import json
import os
import re
import subprocess

import pytest
from conftest import LEASEHOLD, ask_for_text, serving, usual_lab
from dhcp6 import SOLICIT, ia_na, ia_pd
from lab import wait_for
from office import Page
from openapi import check
from rawclient6 import Cable, Client6, Relay6

SETTINGS = """\
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        reservations: [{hw-address: "02:00:00:00:61:01", address: 192.168.77.10, address6: "::10"}]
    ipv6:   # a comment stays
      subnets: [{subnet: "2001:db8:77::/64"}, {subnet: "fd77::/64", range: "::100-::1ff"}]
      delegation: [{prefix: "2001:db8:8000::/48", length: 56}]
  - name: far
    ipv6:
      subnets: [{subnet: "2001:db8:9::/64"}]
      reservations: [{interface-id: olt3/1/7, prefixes: ["2001:db8:9123::/48"]}]
"""
lab = serving(SETTINGS, nodes=1, families="46")


@pytest.fixture(scope="module")
def cable(lab):
    with Cable(lab, lab.add_client("raw", "02:00:00:00:aa:aa")) as made:
        yield made


def refused(lab, *words):
    done = subprocess.run([LEASEHOLD, *words, "--socket", lab.nodes[1].socket], capture_output=True, text=True)
    assert done.returncode != 0, done.stdout
    return done.stderr


def ask(lab, method, path, body=None):
    """The answer, which is as openapi.json says."""
    code, headers, text = ask_for_text(lab.nodes[1], method, path, body and json.dumps(body))
    check(method, path, code, headers, text)
    return json.loads(text)


def becomes(lab, query, rows):
    assert wait_for(lambda: lab.nodes[1].sql(query) == rows), lab.nodes[1].sql(query)


def test_the_recipes_of_the_manual_have_no_mistakes(tmp_path):
    with open(os.path.join(os.path.dirname(__file__), "../../docs/guides/IPV6.md")) as f:
        recipes = [text for text in re.findall(r"```yaml\n(.*?) *```", f.read(), re.S) if "networks:" in text]
    assert len(recipes) >= 3
    for text in recipes:
        (tmp_path / "network.yaml").write_text(text)
        subprocess.run([LEASEHOLD, "settings", "check", tmp_path / "network.yaml"], check=True)


def test_the_file_is_shown_as_written_and_its_reservations_in_sql(lab):
    assert SETTINGS in lab.nodes[1].ctl("settings", "show") + "\n"
    becomes(lab, "select network, families, address, reserved6, interface_id from reservations where origin = 'file' order by 1",
            [("far", "ipv6", None, "2001:db8:9123::/48", "olt3/1/7"),
             ("lan", "both", "192.168.77.10", "2001:db8:77::10 fd77::10", None)])
    assert "is defined in the settings" in refused(lab, "reservation", "remove", "fd77::10")


def test_a_command_reserves_an_address_and_a_prefix(lab, cable):
    node, client = lab.nodes[1], Client6(cable)
    node.ctl("reservation", "add", "--duid", client.duid.hex(":"), "--address6", "::111", "--prefix", "2001:db8:8000:700::/56",
             "--option", "dns-servers=fd77::53")
    becomes(lab, "select reserved from pools6 where network = 'lan' order by first_address", [(2,), (1,), (1,)])
    node.ctl("reservation", "set", "2001:db8:8000:700::/56", "--hostname", "router")
    line = r"2001:db8:77::111 fd77::111 2001:db8:8000:700::/56 .* router"
    assert wait_for(lambda: re.search(line, node.ctl("reservation", "list")))
    assert "dns-servers" in ask(lab, "GET", "/v1/reservations/fd77::111")["reservation"]["options"]
    reply = client.obtain(ia_na(1), ia_pd(1))
    assert (sorted(reply.addresses), reply.prefixes) == (["2001:db8:77::111", "fd77::111"], ["2001:db8:8000:700::/56"])
    node.ctl("reservation", "set", "fd77::111", "--address", "192.168.77.11")
    becomes(lab, "select families, address, options6 is not null from reservations where hostname = 'router'",
            [("both", "192.168.77.11", 1)])
    node.ctl("reservation", "remove", "fd77::111")
    becomes(lab, "select count(*) from reserved6", [(3,)])


def test_a_change_names_the_running_lease_whose_address_it_takes(lab, cable):
    def change(duid):
        reservation = {"address6": ["::112"], "network": "lan", "duid": duid}
        return ask(lab, "PUT", "/v1/reservations/fd77::112", reservation).get("note", "")
    old = Client6(cable)
    lab.nodes[1].ctl("reservation", "add", "--duid", old.duid.hex(":"), "--address6", "::112", "--network", "lan")
    assert "lease" not in change("000402") + change(old.duid.hex(":"))
    assert "fd77::112" in old.obtain(ia_na(1)).addresses
    assert "lease" not in change(old.duid.hex(":"))
    assert f"client {old.hw_address} still has a lease of 2001:db8:77::112" in change("000402")
    lab.nodes[1].ctl("reservation", "set", "fd77::112", "--duid", "000402", "--old-device-gone")
    becomes(lab, "select count(*) from leases6 where address like '%::112' and state = 'bound'", [(0,)])
    lab.nodes[1].ctl("reservation", "remove", "fd77::112")


@pytest.mark.parametrize("key, value", [("address", "192.168.77.13"), ("address6", "fd77::113"), ("prefixes", "fd99::/56")])
def test_a_put_keeps_what_its_path_names(lab, key, value):
    node, path = lab.nodes[1], f"/v1/reservations/{value.replace('/', '_')}"
    client = {"hw-address": "02:00:00:00:01:13", **({"network": "lan"} if key == "prefixes" else {})}
    added = ask(lab, "POST", "/v1/reservations", {**client, key: value})["id"]
    before = ask(lab, "GET", path, None)["reservation"]
    ask(lab, "PUT", path, {**client, "comment": "upstairs"})
    assert ask(lab, "GET", path, None)["reservation"] == {**before, "comment": "upstairs"}
    if key == "address":
        node.ctl("reservation", "set", value, "--address", "", "--subnet", "")
        assert "address" not in ask(lab, "GET", f"/v1/reservations/{added}", None)["reservation"]
    node.ctl("reservation", "remove", added)


def test_what_is_reserved_or_held_is_refused_with_the_reason(lab, cable):
    holder = Client6(cable)
    [prefix] = holder.obtain(ia_pd(1)).prefixes
    add = "reservation", "add", "--duid", "000401"
    assert f"{prefix} is held by client {holder.hw_address}" in refused(lab, *add, "--prefix", prefix.replace("/56", "/60"))
    assert "fd77::10 is reserved for 02:00:00:00:61:01 by the settings" in refused(lab, *add, "fd77::10")
    assert "reserved for interface id" in refused(lab, *add, "--prefix", "2001:db8:9123:100::/56", "--network", "far")
    assert "name its network" in refused(lab, *add, "--address6", "::77")
    assert "there is no network near" in refused(lab, *add, "--address6", "::77", "--network", "near")
    lab.nodes[1].ctl("reservation", "add", "--hw-address", holder.hw_address, "--prefix", prefix)
    lab.nodes[1].ctl("reservation", "remove", prefix)


def test_settings_that_leave_a_reservation_without_its_subnet_are_refused(lab, cable, tmp_path):
    lab.nodes[1].ctl("reservation", "add", "2001:db8:9::7", "--interface-id", "p8")
    assert Client6(cable, via=Relay6(cable, "2001:db8:9::1", [(18, b"p8")])).obtain(ia_na(1)).addresses == ["2001:db8:9::7"]
    (tmp_path / "network.yaml").write_text(SETTINGS.replace("db8:9::/64", "db8:a::/64"))
    assert "reserved 2001:db8:9::7: expected an address in" in refused(lab, "settings", "apply", tmp_path / "network.yaml")
    lab.nodes[1].ctl("reservation", "remove", "2001:db8:9::7")


def test_an_import_judges_its_own_items_against_each_other(lab):
    items = [{"duid": "000411", "address6": "::21", "network": "lan"}, {"duid": "000412", "address6": "fd77::21"},
             {"duid": "000413", "prefixes": ["2001:db8:7000::/48"], "network": "far"}, {"duid": "000414", "address6": "::22"}]

    def outcomes():
        answer = ask(lab, "POST", "/v1/reservations:import?partial=yes", {"reservations": items})
        return [result["outcome"] for result in answer["results"]]

    assert outcomes() == ["done", "conflict", "done", "invalid"]
    assert outcomes() == ["stale", "conflict", "stale", "invalid"]
    for reserved in "fd77::21", "2001:db8:7000::/48":
        lab.nodes[1].ctl("reservation", "remove", reserved)


def test_rule_122_blocks_of_a_duid_and_of_an_address_outlive_a_restart(lab, cable):
    node, blocked, other = lab.nodes[1], Client6(cable), Client6(cable)
    [first] = [a for a in other.ask(SOLICIT, ia_na(1)).addresses if a.startswith("fd77")]
    node.ctl("block", "add", "--duid", blocked.duid.hex())
    for address in first, "1:0:0:2:0:0:0:3":
        node.ctl("block", "add", "--address", address)
    node.stop()
    node.start()
    assert wait_for(node.is_ready)
    assert node.sql("select kind, value from blocks order by 1, 2") == [
        ("address", "1:0:0:2::3"), ("address", first), ("duid", blocked.duid.hex())]
    assert len(ask(lab, "GET", "/v1/blocks")["blocks"]) == 3
    assert first not in other.obtain(ia_na(1)).addresses
    assert blocked.ask(SOLICIT, ia_na(1), seconds=1) is None
    node.ctl("block", "remove", "--duid", blocked.duid.hex())
    assert blocked.obtain(ia_na(1)).addresses


def run_block(node, part):
    """The output of each command of a block of IPV6.md."""
    block = Page("guides/IPV6.md").block(part).replace("192.168.1.", "192.168.77.")
    return [node.ctl(*line.split()[1:]) for line in block.splitlines()]


def test_the_commands_of_the_manual_work_as_printed():
    prefixes = ["2001:db8:8000:700::/56", "2001:db8:8000:800::/56"]
    with usual_lab(nodes=1, families="46") as lab, Cable(lab, lab.add_client("raw", "02:00:00:00:aa:aa")) as cable:
        lab.start(SETTINGS)
        node = lab.nodes[1]
        clients = [Client6(cable, duid=bytes.fromhex(f"000300010200000000{last}")) for last in ("07", "09")]
        run_block(node, "reservation add")
        becomes(lab, "select count(*) from blocks", [(1,)])
        node.ctl("reservation", "add", "--duid", clients[1].duid.hex(":"), "--prefix", prefixes[1])
        for client, prefix in zip(clients, prefixes):
            assert client.obtain(ia_pd(1)).prefixes == [prefix]
            node.ctl("reservation", "remove", prefix)  # the next block is about dynamic leases
        who, leases, listed, _, _ = run_block(node, "leasehold who")
        assert prefixes[0] in who and all(prefix in leases and prefix in listed for prefix in prefixes)
        assert wait_for(lambda: prefixes[0] in node.ctl("reservation", "list"))
        becomes(lab, "select count(*) from leases6 where state = 'revoked'", [(1,)])
