"""A script declares what there shall be, and can say so again."""
import json
import random
import subprocess

import pytest
from commands import ctl, do, leasehold
from conftest import LEASEHOLD, ask_for_text, serving

SETTINGS = """\
pair-serves-alone: yes
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.100-192.168.77.150}]
        options: {routers: 192.168.77.254, domain-name-servers: 10.9.0.53}
        reservations: [{hw-address: 02:00:00:00:00:09, address: 192.168.77.9, hostname: printer}]
    ipv6: {subnets: [{subnet: "2001:db8:77::/64"}]}
  - name: far
    subnets:
      - subnet: 10.9.0.0/16  # behind a relay
        pools: [{range: 10.9.200.1-10.9.200.99}]
        options: {routers: 10.9.0.1, domain-name-servers: 10.9.0.53}
"""
MAC = "02:00:00:00:01:01"

lab = serving(SETTINGS, nodes=2, families="46")


def ask(node, method, path, body=None):
    status, _, answer = ask_for_text(node, method, path, body and json.dumps(body).encode())
    return status, json.loads(answer)


def column(node, sql):
    return [row[0] for row in ask(node, "POST", "/v1/sql", {"sql": sql})[1]["rows"]]


def added(node):
    return column(node, "select address from reservations where origin = 'command' order by address_n")


@pytest.fixture
def node(lab):
    yield lab.nodes[1]
    for name in column(lab.nodes[1], "select distinct id from reservations where origin = 'command' limit 20"):
        assert ask(lab.nodes[1], "DELETE", f"/v1/reservations/{name}")[0] == 200


@pytest.mark.parametrize("words", [
    {"address": "10.9.0.5", "hw-address": MAC, "options": {"routers": ["10.9.0.2"]}},
    {"subnet": "10.9.0.0/16", "hw-address": MAC},
    {"hw-address": MAC},
    {"network": "lan", "duid": "00030001020000000101", "address6": ["::5"]}])
def test_an_identical_addition_is_unchanged(node, words):
    (_, first), (status, second) = [ask(node, "POST", "/v1/reservations", words) for _ in range(2)]
    assert status == 200 and second["unchanged"] and not first.get("unchanged")
    assert (second["id"], second["version"]) == (first["id"], first["version"])
    assert ask(node, "POST", "/v1/reservations", words | {"hostname": "other"})[0] == 409


def test_an_addition_that_the_settings_have_is_unchanged(node):
    words = ("reservation", "add", "192.168.77.9", "--hw-address", "02:00:00:00:00:09")
    assert do(node, *words, "--hostname", "printer").startswith("unchanged: reservation ")
    assert ctl(node, *words)[0] == 1 and added(node) == []


def test_options_read_back_as_they_were_written(node):
    words = {"address": "192.168.77.5", "hw-address": MAC, "hw-type": 1, "address6": ["::5"],
             "options": {"routers": ["192.168.77.2"], "domain-name": "1.example", "interface-mtu": 1400, "root-path": "42",
                         "ip-forwarding": True, "classless-static-routes": ["10.0.0.0/8 192.168.77.3"],
                         "ntp-servers": {"force": True, "value": ["10.0.0.123"]}, "domain-name-servers": {"send": False},
                         "domain-search": ["a.example", "b.example"], "option-224": "0x0a0b"},
             "options6": {"dns-servers": ["2001:db8::53"], "domain-search": ["c.example"]}}
    assert ask(node, "POST", "/v1/reservations", words)[0] == 200
    assert ask(node, "GET", "/v1/reservations/192.168.77.5")[1]["reservation"] == words
    do(node, "reservation", "set", "192.168.77.5", "--option", "ntp-servers=2001:db8::123")
    now = ask(node, "GET", "/v1/reservations/192.168.77.5")[1]["reservation"]
    assert now["options"] == words["options"] and len(now["options6"]) == 3


def test_a_host_of_dnsmasq_keeps_its_16_mac_addresses(node, tmp_path):
    macs = [f"02:00:00:00:02:{i:02x}" for i in range(16)]
    (tmp_path / "dnsmasq.conf").write_text(
        f"dhcp-range=10.9.200.1,10.9.200.99,255.255.0.0\ndhcp-host={','.join(macs)},10.9.0.16\n")
    imported = leasehold("import", "dnsmasq", str(tmp_path / "dnsmasq.conf")).stdout
    assert [mac for mac in macs if mac in imported] == macs
    assert ask(node, "POST", "/v1/reservations", {"address": "10.9.0.16", "hw-address": macs})[0] == 200
    assert sorted(column(node, "select hw_address from reservations where address = '10.9.0.16'")) == macs


def test_an_import_removes_what_its_file_lacks_within_a_selection(node, tmp_path):
    def run(rows, *words):
        (tmp_path / "hosts.csv").write_text("address,hw-address\n" + "".join(f"{a},02:00:00:00:03:{m}\n" for a, m in rows))
        return ctl(node, "reservation", "import", str(tmp_path / "hosts.csv"), *words)

    far, rows = ("--prune", "--where", "network=far"), [("10.9.0.2", "01"), ("10.9.0.4", "04")]
    before = ["10.9.0.2", "10.9.0.3", "10.9.0.5", "192.168.77.5"]
    assert run(zip(before, ("02", "03", "01", "05")))[0] == 0
    for words in (far[:1], far[1:], (*far, "--partial"), ("--prune", "--where", "netwrok=far")):
        assert run(rows, *words)[0] != 0 and added(node) == before
    assert run([*rows, ("10.9.0.3", "zz")], *far)[0] == 1 and added(node) == before
    assert "would remove: 2" in run(rows, *far, "--dry-run")[1] and added(node) == before
    code, shown, said = run(rows, *far)
    assert code == 1 and 'not in the file: {"address": "10.9.0.3"' in shown and "add --yes" in said and added(node) == before
    assert "removed: 2" in run(rows, *far, "--yes")[1]
    assert added(node) == ["10.9.0.2", "10.9.0.4", "192.168.77.5"]
    assert column(node, "select hw_address from reservations where address = '10.9.0.2'") == ["02:00:00:00:03:01"]
    again = json.loads(run(rows, *far, "--json")[1])
    assert [again[key] for key in ("imported", "changed", "removed", "unchanged")] == [0, 0, 0, 2]
    code, _, said = run(rows, "--prune", "--where", "network=lan")
    assert code == 1 and "kept in a file" in said and "192.168.77.5" in added(node)


def apply(node, tmp_path, text, *words):
    (tmp_path / "network.yaml").write_text(text)
    code, out, err = ctl(node, "settings", "apply", str(tmp_path / "network.yaml"), *words)
    assert code == 0, err
    return out


def test_a_dry_run_says_whether_the_settings_would_change(node, tmp_path):
    for text, is_same in ((SETTINGS, True), (SETTINGS + "# a remark\n", False)):
        assert json.loads(apply(node, tmp_path, text, "--dry-run", "--json"))["unchanged"] is is_same
        assert apply(node, tmp_path, text, "--dry-run").startswith("unchanged: ") is is_same


def test_a_file_renumbers_a_network_and_a_rollback_takes_that_back(node, tmp_path):
    do(node, "reservation", "add", "10.9.3.4", "--hw-address", MAC, "--option", "routers=10.9.0.2")
    do(node, "block", "add", "--address", "10.9.0.66")
    version, moved = ask(node, "GET", "/v1/settings")[1]["version"], SETTINGS.replace("10.9.", "10.8.")
    review = apply(node, tmp_path, moved, "--dry-run")
    assert "In far, 10.9.0.0/16 becomes 10.8.0.0/16" in review and "blocked as 10.9.0.66" in review
    assert "reservations  1" in review and "removed" not in review and added(node) == ["10.9.3.4"]
    assert "Give the router its address in 10.8.0.0/16" in apply(node, tmp_path, moved)
    assert ask(node, "GET", "/v1/reservations/10.8.3.4")[1]["reservation"]["options"] == {"routers": ["10.8.0.2"]}
    assert column(node, "select file from settings where in_force")[0].endswith("network.yaml")
    assert apply(node, tmp_path, moved).startswith("unchanged: ")
    assert ctl(node, "settings", "rollback", str(version))[0] == 0 and added(node) == ["10.9.3.4"]
    do(node, "block", "remove", "--address", "10.9.0.66")


def test_an_edit_of_the_subnet_alone_moves_the_rest_on_request(node, tmp_path):
    def edit(*words):
        return subprocess.run([LEASEHOLD, "settings", "edit", "--socket", node.socket, *words], stdin=subprocess.DEVNULL,
                              env={"EDITOR": "sed -i s,10.9.0.0/16,10.8.0.0/16,", "TMPDIR": str(tmp_path), "PATH": "/usr/bin"},
                              capture_output=True, text=True)

    do(node, "reservation", "add", "10.9.3.4", "--hw-address", MAC)
    refused = edit()
    assert refused.returncode == 1 and "add --yes" in refused.stderr and added(node) == ["10.9.3.4"]
    assert "can move along: 4 values" in edit("--yes").stdout and added(node) == ["10.8.3.4"]
    assert do(node, "settings", "show") == SETTINGS.replace("10.9.", "10.8.")
    apply(node, tmp_path, SETTINGS, "--force")


def test_25_000_reservations_are_changed_at_once_and_their_removal_is_undone(lab, tmp_path):
    macs = ["02:" + n.to_bytes(5, "big").hex(":") for n in random.sample(range(1 << 40), 25000)]

    def declare(word):
        rows = (f"10.9.{1 + i // 250}.{1 + i % 250},{mac},{word}-{i},Room {i % 900} of the {word} wing\n"
                for i, mac in enumerate(macs))
        (tmp_path / "hosts.csv").write_text("address,hw-address,hostname,comment\n" + "".join(rows))
        return do(lab.nodes[1], "reservation", "import", str(tmp_path / "hosts.csv"), "--update")

    assert "imported: 25000 reservations" in declare("old")
    assert "changed: 25000" in declare("new")
    assert column(lab.nodes[2], "select count(*) from reservations where hostname like 'new-%' group by version") == [25000]
    (tmp_path / "done").write_text(do(lab.nodes[1], "reservation", "remove", "--where", "network=far", "--yes", "--json"))
    do(lab.nodes[2], "undo", str(tmp_path / "done"))
    assert column(lab.nodes[1], "select count(*) from reservations where comment like '% new wing'") == [25000]
