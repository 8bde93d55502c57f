"""An old spreadsheet takes back no change that was made in another way, unless that kind of harm is accepted."""
import json

import pytest
from commands import ctl, do
from conftest import ask_for_text, serving

SETTINGS = """\
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.100-192.168.77.200}]
        options: {routers: [192.168.77.254]}
"""
PRUNE = "--prune", "--where", "origin=command", "--yes"

lab = serving(SETTINGS, nodes=1)


class Sheet:
    """The file hosts.csv, with two hosts that no other test has. The cluster has imported it."""
    count = 0

    def __init__(self, node, folder):
        Sheet.count += 1
        self.node, self.folder = node, folder
        self.first, self.second, self.free = (f"192.168.77.{4 * Sheet.count + n}" for n in range(3))
        self.mac, self.other = (f"02:00:00:00:{Sheet.count:02x}:0{n}" for n in (1, 3))
        self.rows = [f"{self.first},{self.mac},printer,floor 1", f"{self.second},{self.mac[:-1]}2,till,room 4"]
        assert self.take(self.rows, *PRUNE, "--force")[0] == 0

    def take(self, rows, *words, name="hosts.csv"):
        (self.folder / name).write_text("address,hw-address,hostname,comment\n" + "\n".join(rows) + "\n")
        return ctl(self.node, "reservation", "import", str(self.folder / name), *words)

    def change(self, *words):
        do(self.node, "reservation", *(word.format(**vars(self)) for word in words))

    def stored(self):
        return sorted(do(self.node, "reservation", "export", "--format", "csv").splitlines())


@pytest.fixture
def sheet(lab, tmp_path):
    return Sheet(lab.nodes[1], tmp_path)


@pytest.mark.parametrize("changes", [
    ["set {first} --hw-address {other}"],
    ["set {first} --comment moved", "set {first} --comment again"],
    ["set {first} --address {free}"],
    ["set {first} --address {free} --hw-address {other} --hostname another"],
    ["remove {first}"],
    ["remove {first}", "add {first} --hw-address {other}"],
    ["add {free} --hw-address {other}"],
], ids=["client", "twice", "address", "all", "removed", "replaced", "added"])
def test_an_outdated_file_changes_nothing_until_that_is_accepted(sheet, changes):
    first = sheet.stored()
    for change in changes:
        sheet.change(*change.split())
    changed = sheet.stored()
    for more in (), ("--dry-run",), ("--accept", "option-lost,file"):
        code, _, said = sheet.take(sheet.rows, *PRUNE, *more)
        assert code == 1 and "root has recently" in said and "--accept file-outdated\n" in said and sheet.stored() == changed
    assert sheet.take(sheet.rows, *PRUNE, "--accept", "option-lost,file-outdated")[0] == 0 and sheet.stored() == first


def test_a_file_may_bring_new_values_and_take_back_its_own(sheet):
    sheet.change("set", "{first}", "--comment", "moved")
    newer = [sheet.rows[0].replace("floor 1", "floor 2"), f"{sheet.free},{sheet.other},new,"]
    for rows in newer, sheet.rows, newer:
        code, _, said = sheet.take(rows, *PRUNE)
        assert code == 0, said
    code, _, said = sheet.take([*sheet.rows[:1], newer[1]], "--update", name="copy.csv")
    assert code == 1 and "line 2 of the file puts back" in said
    assert sheet.take(newer[:1], *PRUNE, name="copy.csv")[0] == 1


def test_a_file_without_a_name_may_take_back_its_own_too(sheet):
    def post(comment):
        text = f"address,hw-address,comment\n{sheet.first},{sheet.mac},{comment}\n"
        status, _, answer = ask_for_text(sheet.node, "POST", "/v1/reservations:import?update=yes", text,
                                         {"Content-Type": "text/csv"})
        return status, [harm["kind"] for harm in json.loads(answer).get("harms", [])]
    assert [post(comment) for comment in ("one", "two", "one")] == [(200, [])] * 3
    sheet.change("set", "{first}", "--comment", "three")
    assert post("one") == (409, ["file-outdated"])


def test_an_import_that_only_adds_brings_back_what_its_author_has_removed(sheet):
    sheet.change("remove", "{first}")
    assert sheet.take(sheet.rows)[0] == 0 and sheet.mac in str(sheet.stored())


def test_accepting_one_kind_of_harm_accepts_no_other(sheet):
    def apply(text, *words):
        (sheet.folder / "network.yaml").write_text(text)
        return ctl(sheet.node, "settings", "apply", str(sheet.folder / "network.yaml"), *words)
    assert apply(SETTINGS + "# kept here\n", "--force")[0] == 0
    edit = SETTINGS.replace("77.200", "77.201")
    assert ask_for_text(sheet.node, "PUT", "/v1/settings", edit, {"If-Match": "*"})[0] == 200
    code, _, said = apply(SETTINGS.replace("routers", "ntp-servers"), "--accept", "file-outdated")
    assert code == 1 and "--accept option-lost\n" in said
    assert [apply(SETTINGS, "--strict", *more)[0] for more in ((), ("--accept", "file-outdated"))] == [1, 0]
    far = "reservation", "add", sheet.free, "--hw-address", sheet.other, "--option", "routers=10.0.0.1", "--accept"
    assert [ctl(sheet.node, *far, kind)[0] for kind in ("file-outdated", "value-cannot-work")] == [1, 0]
