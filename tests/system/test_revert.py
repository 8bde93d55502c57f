"""A running cluster goes back to the settings, reservations, blocks and labels of a backup, and keeps its leases."""
import json
import pathlib
import shutil
import subprocess

import pytest
from browser import Browser
from commands import ctl
from conftest import LEASEHOLD, ROOT, ask_for_text, equal_rows, serving
from https import add_tokens
from lab import LAN, LAN6, wait_for
from openapi import check
from rawclient import ACK, RawClient

SETTINGS = f"""\
networks:
  - name: lan
    subnets: [{{subnet: {LAN}.0/24, conflict-detection: no, pools: [{{range: {LAN}.100-{LAN}.199}}]}}]
    ipv6: {{subnets: [{{subnet: "{LAN6}::/64"}}]}}
  - name: far
    subnets: [{{subnet: 10.9.0.0/16, pools: [{{range: 10.9.0.100-10.9.0.199}}]}}]
"""
REVERT = "/v1/snapshot:revert"
NOTHING = {"skip": 0, "remove": 0, "change": 0, "add": 0}

lab = serving(SETTINGS, nodes=2, families="46")


@pytest.fixture()
def node(lab, tmp_path):
    node = lab.nodes[2]
    empty = save(node, tmp_path / "empty")
    yield node
    node.ctl("snapshot", "revert", str(empty), "--force")


def send(node, method, path, body=None, headers=None, status=200):
    answer = ask_for_text(node, method, path, json.dumps(body) if isinstance(body, dict) else body, headers)
    check(method, path, *answer)
    assert answer[0] == status, answer
    return json.loads(answer[2])


def mac(n):
    return f"02:00:00:00:{n // 256:02x}:{n % 256:02x}"


def reserve(node, n, address, instead_of=None, **more):
    body = {"hw-address": mac(n), **({"address": address} if address else {}), **more}
    send(node, *(("PUT", f"/v1/reservations/{instead_of}") if instead_of else ("POST", "/v1/reservations")), body)


def save(node, path):
    node.ctl("snapshot", "save", str(path))
    return path


def entered(node):
    return [sorted(json.dumps(row) for row in node.sql(query)) for query in (
        "select address, subnet, hw_address, hostname, comment, options, address6 from reservations",
        "select kind, value, comment from blocks", "select kind, value, label from labels",
        "select source from settings where in_force")]


def make_mistakes(node, path):
    """Saves a backup first, and returns what that has."""
    reserve(node, 1, f"{LAN}.11", hostname="printer", comment="Принтер <b>", options={"routers": [f"{LAN}.254"]})
    for n, address in ((2, f"{LAN}.12"), (3, f"{LAN}.13"), (4, "10.9.0.14")):
        reserve(node, n, address)
    reserve(node, 5, None, address6=f"{LAN6}::15")
    send(node, "PUT", f"/v1/blocks/address/{LAN6}::66", {"comment": "camera"})
    send(node, "PUT", f"/v1/labels/hw-address/{mac(2)}", {"label": "Касса"})
    before = entered(node)
    save(node, path)
    for name in (f"{LAN}.11", f"{LAN}.12", "10.9.0.14", f"{LAN6}::15"):
        send(node, "DELETE", f"/v1/reservations/{name}")
    reserve(node, 3, f"{LAN}.12", instead_of=f"{LAN}.13")
    reserve(node, 2, f"{LAN}.13")
    send(node, "PUT", "/v1/settings?force=yes", send(node, "GET", "/v1/settings")["source"].replace("10.9.", "10.8."))
    reserve(node, 6, "10.8.0.16")
    send(node, "DELETE", f"/v1/blocks/address/{LAN6}::66")
    send(node, "PUT", f"/v1/blocks/hw-address/{mac(7)}")
    for n in (2, 3):
        send(node, "PUT", f"/v1/labels/hw-address/{mac(n)}", {"label": "wrong"})
    return before


def test_everything_comes_back_as_it_was_shown_and_leases_stay(lab, node, tmp_path):
    file = tmp_path / "backup"
    before = make_mistakes(node, file)
    desk = lab.add_client("desk", "02:00:00:00:aa:01")
    printer, guest = RawClient(lab, desk, mac=bytes.fromhex("020000000001")), RawClient(lab, desk)
    assert printer.obtain() and guest.obtain() and equal_rows(lab)
    wrong = entered(node)
    plan = send(node, "POST", f"{REVERT}?dry-run=yes", file.read_bytes())
    assert plan["counts"] == {"skip": 0, "remove": 3, "change": 3, "add": 4}
    assert [(hit["address"], hit["to"]) for hit in plan["review"]["hits"]] == [(printer.address, f"{LAN}.11")]
    assert "10.8.0.16" not in str(plan["review"]["warnings"]), "it goes together with its subnet"
    code, shown, error = ctl(node, "snapshot", "revert", file)
    assert code == 1 and "--yes" in error and "remove reservation: address 10.8.0.16" in shown and "\n+" in shown
    for damaged in (b"", file.read_bytes()[:-1]):
        send(node, "POST", REVERT, damaged, status=422)
    assert entered(node) == wrong

    reserve(node, 8, f"{LAN}.18")
    send(node, "POST", REVERT, file.read_bytes(), {"If-Match": f'"{plan["plan"]}"'}, 412)
    node.ctl("snapshot", "revert", str(file), "--yes")
    assert equal_rows(lab) and entered(lab.nodes[1]) == before and guest.rebind().type == ACK
    assert len(node.sql("select 1 from events where author is not null and fields like '%10.8.0.16%'")) == 2
    again = send(node, "POST", REVERT, file.read_bytes())
    assert (again["counts"], again["settings"]) == (NOTHING, None)


def test_a_reservation_whose_address_is_in_use_waits_and_todays_stays(lab, node, tmp_path):
    reserve(node, 21, f"{LAN}.21")
    file = save(node, tmp_path / "backup")
    reserve(node, 21, f"{LAN}.22", instead_of=f"{LAN}.21")
    reserve(node, 22, f"{LAN}.21")
    other = RawClient(lab, lab.add_client("other", "02:00:00:00:aa:02"), mac=bytes.fromhex("020000000016"))
    assert other.obtain().yiaddr == f"{LAN}.21" and equal_rows(lab)
    code, shown, _ = ctl(node, "snapshot", "revert", file, "--yes")
    assert code == 1 and f"the client {mac(22)} has this address now" in shown
    assert node.sql("select address, hw_address from reservations") == [(f"{LAN}.22", mac(21))]
    node.ctl("lease", "release", f"{LAN}.21", "--force")
    assert wait_for(lambda: ctl(node, "snapshot", "revert", file, "--yes")[0] == 0, interval=1)
    assert node.sql("select address from reservations") == [(f"{LAN}.21",)]


def test_hosts_that_have_traded_addresses_get_them_back_at_once(lab, node, tmp_path):
    reserve(node, 31, f"{LAN}.31")
    reserve(node, 32, f"{LAN}.32")
    before, file = entered(node), save(node, tmp_path / "backup")
    swapped = f"ip,mac\n{LAN}.32,{mac(31)}\n{LAN}.31,{mac(32)}\n"
    send(node, "POST", "/v1/reservations:import?update=yes", swapped, {"Content-Type": "text/csv"})
    cable = lab.add_client("traders", "02:00:00:00:aa:03")
    for n, address in (31, f"{LAN}.32"), (32, f"{LAN}.31"):
        assert RawClient(lab, cable, mac=bytes([2, 0, 0, 0, 0, n])).obtain().yiaddr == address
    assert equal_rows(lab)
    node.ctl("snapshot", "revert", str(file), "--yes")
    assert entered(node) == before and node.sql("select count(distinct version) from reservations") == [(1,)]


def test_so_do_hosts_of_which_one_is_in_the_settings(lab, node, tmp_path):
    """The text is as Notepad saves it."""
    text = send(node, "GET", "/v1/settings")["source"]
    text = text.replace("conflict-detection: no", f'reservations: [{{hw-address: "{mac(41)}", address: {LAN}.41}}]')
    send(node, "PUT", "/v1/settings", ("\ufeff" + text.replace("\n", "\r\n")).encode())
    reserve(node, 42, f"{LAN}.42")
    before, file = entered(node), save(node, tmp_path / "backup")
    swapped = f"ip,mac\n{LAN}.42,{mac(41)}\n{LAN}.41,{mac(42)}\n"
    send(node, "POST", "/v1/reservations:import?update=yes&edit-settings=yes", swapped, {"Content-Type": "text/csv"})
    reserve(node, 43, f"{LAN}.43")
    cable = lab.add_client("owners", "02:00:00:00:aa:04")
    for n, address in (41, f"{LAN}.42"), (42, f"{LAN}.41"):
        assert RawClient(lab, cable, mac=bytes([2, 0, 0, 0, 0, n])).obtain().yiaddr == address
    assert equal_rows(lab)
    done = send(node, "POST", f"{REVERT}?comment=undone", file.read_bytes())
    assert done["counts"] == {**NOTHING, "change": 1, "remove": 1} and entered(node) == before
    assert node.sql("select comment from settings where in_force") == [("undone",)]


def test_the_undo_of_a_revert_brings_back_a_subnet_with_many_reservations_and_a_block(lab, node, tmp_path):
    source = send(node, "GET", "/v1/settings")["source"]
    send(node, "PUT", "/v1/settings", source.replace("[{subnet: 10.9.", "[{subnet: 10.7.0.0/16}, {subnet: 10.9."))
    rows = "".join(f"10.7.{1 + n // 250}.{1 + n % 250},{mac(1000 + n)}\n" for n in range(300))
    assert ask_for_text(node, "POST", "/v1/reservations:import", f"ip,mac\n{rows}", {"Content-Type": "text/csv"})[0] == 200
    send(node, "PUT", f"/v1/blocks/hw-address/{mac(1)}")
    assert equal_rows(lab)
    before = entered(node)
    send(node, "POST", f"{REVERT}?force=yes", (tmp_path / "empty").read_bytes())
    assert wait_for(lambda: not node.sql("select 1 from reservations union select 1 from blocks"))
    [[change]] = node.sql("select max(change) from undo")
    send(node, "POST", "/v1/undo", {"undo": [{"change": change}]})
    assert wait_for(lambda: entered(node) == before)


def test_a_revert_that_is_cut_off_can_be_repeated(lab, node, tmp_path):
    rows = "".join(f"10.9.{1 + n // 250}.{1 + n % 250},{mac(1000 + n)}\n" for n in range(5000))
    assert ask_for_text(node, "POST", "/v1/reservations:import", f"ip,mac\n{rows}", {"Content-Type": "text/csv"})[0] == 200
    before, file = entered(node), save(node, tmp_path / "backup")
    node.ctl("snapshot", "revert", str(tmp_path / "empty"), "--yes")
    with subprocess.Popen([LEASEHOLD, "snapshot", "revert", file, "--yes", "--socket", node.socket],
                          stdout=subprocess.DEVNULL) as command:
        assert wait_for(lambda: node.sql("select 1 from reservations limit 1"), 60, 0.01)
        node.kill(at_once=True)
    node.start()
    lab.wait_until_serving()
    assert command.returncode != 0 and equal_rows(lab) and entered(node) != before
    node.ctl("snapshot", "revert", str(file), "--yes")
    assert entered(node) == before


def test_blocks_and_labels_go_before_others_come_back_so_that_a_full_table_stops_no_revert(node, tmp_path):
    def mark(n):
        send(node, "PUT", f"/v1/blocks/hw-address/{mac(n)}")
        send(node, "PUT", f"/v1/labels/hw-address/{mac(n)}", {"label": "Касса"})
    mark(1)
    before, file = entered(node), save(node, tmp_path / "backup")
    send(node, "DELETE", f"/v1/blocks/hw-address/{mac(1)}")
    send(node, "PUT", f"/v1/labels/hw-address/{mac(1)}", {"label": ""})
    mark(2)
    send(node, "POST", REVERT, file.read_bytes())
    last = node.sql("select fields from events where author is not null order by sequence desc limit 4")[::-1]
    assert [mac(1) in fields for fields, in last] == [False, True, False, True] and entered(node) == before


def test_an_admin_reverts_in_the_dashboard(lab, node, tmp_path):
    file, name = tmp_path / "backup", f"{node.status()['cluster']}-node2-20200101T030000Z.snapshot"
    before = make_mistakes(node, file)
    daily = pathlib.Path(node.database).with_name("backups")
    daily.mkdir(exist_ok=True)
    shutil.copyfile(file, daily / name)
    add_tokens(node)
    with Browser(node.namespace, lab.folder) as page:
        page.enter(node, "admin", "backups")
        page.sees("Undo a mistake")
        page.photograph("revert-page")
        page.press(f"Revert: {name}")
        page.sees("Will be removed: 3", "Will come back: 4", "Принтер <b>", "wrong → Касса", "10.9.0.0/16")
        page.looks_right("revert-review")
        page.click("Revert")
        page.sees("Reverted to the backup of")
        assert entered(node) == before
        page.click("Revert to a file")
        page.field("Backup").send_keys(str(file))
        page.click("Review")
        page.sees("Nothing to revert")
        assert not page.complaints()


def test_a_script_needs_force_for_a_revert_that_is_harmful(node, tmp_path):
    good, file = send(node, "GET", "/v1/settings")["source"], tmp_path / "backup"
    bad = "reservations: [{hw-address: '02:00:00:00:99:01', options: {domain-name-servers: 127.0.0.1}}]\n" + good
    send(node, "PUT", "/v1/settings?force=yes", bad)
    node.ctl("snapshot", "save", str(file))
    send(node, "PUT", "/v1/settings?force=yes", good)
    assert [harm["kind"] for harm in send(node, "POST", REVERT, file.read_bytes(), status=409)["harms"]] == ["value-cannot-work"]
    code, _, error = ctl(node, "snapshot", "revert", file, "--yes")
    assert code == 1 and "--force" in error and send(node, "GET", "/v1/settings")["source"] == good
    node.ctl("snapshot", "revert", str(file), "--force")
    assert send(node, "GET", "/v1/settings")["source"] == bad


def test_the_backup_of_every_release_can_be_reverted_to(node):
    files = sorted(pathlib.Path(ROOT, "tests/released").glob("*/backup"))
    assert len(files) >= 6
    for file in files:
        done = send(node, "POST", f"{REVERT}?force=yes", file.read_bytes())
        assert done["counts"]["skip"] == 0 and all(entered(node)[:2]), (file, done["changes"])
        again = send(node, "POST", f"{REVERT}?dry-run=yes", file.read_bytes())
        assert (again["counts"], again["settings"]) == (NOTHING, None)


def test_the_backup_of_another_cluster_of_the_same_name_gets_a_warning(node, tmp_path):
    own = node.ctl("snapshot", "revert", str(save(node, tmp_path / "own")), "--dry-run")
    foreign = node.ctl("snapshot", "revert", f"{ROOT}/tests/samples/space_after.snapshot", "--dry-run")
    assert own.split(",")[0] == foreign.split(",")[0] == "a backup of the cluster lab"
    assert "another cluster" in foreign and "another cluster" not in own
