"""Reservations stay octet for octet what they are: through edits, exports, and the import of a table."""
import json
import random
import re
import signal
import subprocess
import time

import pytest
from commands import ctl, do
from conftest import LEASEHOLD, ask_for_text, usual_lab
from lab import wait_for

SETTINGS = """\
classes: [{name: phones}]
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        reservations:
          - {hw-address: ["02:00:00:00:ff:01", "02:00:00:00:ff:02"], address: 192.168.77.9, boot-file: "büro.efi"}
          - {circuit-id: "0x30783431", options: {routers: {send: no}}}
      - subnet: 10.9.0.0/16
    ipv6:
      subnets: [{subnet: "2001:db8:77::/64"}]
      reservations: [{interface-id: "0x30783431", address: "::9"}]
"""
PIECES = ["0x", "0x41", "41", "a", " ", '"', "'", "\\", ",", ";", "#", "=", "$", "?", "[", ":put ", "ü", "\x85", "\x92",
          "\xa0", "\u2028", "\u200f", "\U0001f5a8"]
CSV = {"Content-Type": "text/csv"}


@pytest.fixture(scope="module")
def lab():
    with usual_lab(3, families="46") as made:
        made.start(SETTINGS)
        yield made


@pytest.fixture
def node(lab):
    """A node of a cluster in which no command has made a reservation."""
    remove_all(lab.nodes[1])
    return lab.nodes[1]


def ask(node, method, path, body=None):
    status, _, text = ask_for_text(node, method, path, body and json.dumps(body, ensure_ascii=False).encode())
    assert status == 200, (body, text)
    return json.loads(text)


def query(node, sql):
    return ask(node, "POST", "/v1/sql", {"sql": sql})["rows"]


def stored(node):
    return query(node, "select subnet_id, hex(reservation) from kept_reservation order by 1, 2")


def remove_all(node):
    for (name,) in query(node, "select id from reservations where origin = 'command'"):
        ask(node, "DELETE", f"/v1/reservations/{name}")


def any_text(chance, more=()):
    return "".join(chance.choices([*PIECES, *more], k=chance.randint(1, 5)))


def any_reservation(chance, n):
    """One of those that RouterOS can have too."""
    def octets():
        return "0x" + chance.choice([any_text(chance).encode(), chance.randbytes(5)]).hex()
    return {"address": f"10.9.0.{n}", "hw-address": f"02:00:00:00:00:{n:02x}", "comment": any_text(chance),
            "circuit-id": octets(), "remote-id": octets(),
            "options": {"option-224": octets(), "option-225": {"value": octets(), "force": True}}}


def add_many(node, chance):
    for n in range(1, 9):
        ask(node, "POST", "/v1/reservations", any_reservation(chance, n) | {
            "boot-file": any_text(chance, "\n\r\t\x7f"), "server-name": any_text(chance), "hostname": f"0xford{n}",
            "address6": f"::1:{n}", "options6": {"ntp-servers": ["2001:db8::1", "a.example"]}, "tags": ["a", "b"]})
    for words in ({"subnet": "10.9.0.0/16", "client-id": "0011", "options": {"routers": {"send": False}}},
                  {"network": "lan", "duid": "00:03:00:01:02:00:00:00:00:77", "options": {"nis-domain": "a.example"}},
                  {"address6": "::2:1", "subscriber-id": "0x30783431", "classes": ["phones"]}):
        ask(node, "POST", "/v1/reservations", words)


def test_an_edit_and_its_undo_leave_all_other_fields_alone(node):
    add_many(node, random.Random(1))
    before = stored(node)
    for (name,) in query(node, "select id from reservations where origin = 'command'"):
        words = ask(node, "GET", f"/v1/reservations/{name}")["reservation"]
        do(node, "reservation", "set", name, "--tag", "moved")
        assert ask(node, "GET", f"/v1/reservations/{name}")["reservation"] == words | {"tags": ["moved"]}
        ask(node, "PUT", f"/v1/reservations/{name}", words)
    assert stored(node) == before


def test_an_option_is_changed_and_removed_by_its_name(node):
    def options():
        words = ask(node, "GET", "/v1/reservations/10.9.0.1")["reservation"]
        return words.get("options"), words.get("options6")

    do(node, "reservation", "add", "10.9.0.1", "--hw-address", "02:00:00:00:00:01", "--address6", "::1:1",
       "--option", "routers=10.9.0.2", "--option", "sol-max-rt=1m")
    do(node, "reservation", "set", "10.9.0.1", "--option", "routers=10.9.0.3", "--option", "sol-max-rt=2m")
    assert options() == ({"routers": ["10.9.0.3"]}, {"sol-max-rt": 120})
    do(node, "reservation", "set", "10.9.0.1", "--option", "routers=", "--option", "sol-max-rt=")
    assert options() == (None, None)


def test_those_of_the_settings_are_shown_as_they_are(node):
    shown = [ask(node, "GET", f"/v1/reservations/{name}")["reservation"]
             for (name,) in query(node, "select distinct id from reservations order by address, interface_id")]
    assert shown == [
        {"subnet": "192.168.77.0/24", "circuit-id": "0x30783431", "options": {"routers": {"send": False}}},
        {"network": "lan", "interface-id": "0x30783431", "address6": ["::9"]},
        {"address": "192.168.77.9", "hw-address": ["02:00:00:00:ff:01", "02:00:00:00:ff:02"], "hw-type": 1,
         "boot-file": "büro.efi"}]


def test_the_api_lists_both_kinds_as_they_are_stored(node):
    name = ask(node, "POST", "/v1/reservations", {"address": "10.9.0.7", "remote-id": "0x30783431"})["id"]
    listed = ask(node, "GET", "/v1/reservations:export")["reservations"]
    assert [row["id"] for row in listed] == [None, None, None, name]
    for (one,) in query(node, "select id from reservations"):
        assert ask(node, "GET", f"/v1/reservations/{one}")["reservation"] in [row["reservation"] for row in listed]
    assert ask(node, "GET", "/v1/reservations:export?added=yes") == {"next": None, "reservations": listed[-1:]}


def test_the_export_as_csv_comes_back_whole(node, tmp_path):
    add_many(node, random.Random(2))
    before, path = stored(node), str(tmp_path / "all.csv")
    do(node, "reservation", "export", "--format", "csv", "--output", path)
    assert do(node, "reservation", "import", path) == "imported: 0 reservations, 14 there already, 0 refused\n"
    remove_all(node)
    assert do(node, "reservation", "import", path, "--dry-run").startswith("would import: 11 reservations, 3 there")
    assert stored(node) == []
    assert do(node, "reservation", "import", path) == "imported: 11 reservations, 3 there already, 0 refused\n"
    assert stored(node) == before


def test_the_script_for_routeros_comes_back_whole_and_has_no_other_command(node, tmp_path):
    chance, path = random.Random(3), tmp_path / "all.rsc"
    ask(node, "POST", "/v1/reservations:import", {"reservations": [any_reservation(chance, n) for n in range(1, 21)]})
    before = stored(node)
    code, _, err = ctl(node, "reservation", "export", "--format", "rsc", "--charset", "utf-8", "--output", str(path))
    assert code == 0 and "left out: the boot file of reservation 192.168.77.9" in err
    assert all(line.startswith(("add code=", ":do { add ", "/ip dhcp-server ")) for line in path.read_text("ascii").splitlines())
    remove_all(node)
    assert ctl(node, "lease", "import", "rsc", str(path))[0] == 0
    assert stored(node) == before


def test_the_script_for_routeros_has_the_encoding_that_is_named(node):
    def escaped(text, charset):
        return "".join(f"\\{byte:02X}" for byte in text.encode(charset))

    export, route = ("reservation", "export", "--format", "rsc"), "/v1/reservations:export?rsc=yes"
    ask(node, "POST", "/v1/reservations:import", {"reservations": [
        {"address": f"192.168.77.{last}", "hw-address": f"02:00:00:00:01:{last}", "comment": comment}
        for last, comment in ((11, "☎"), (12, "Принтер"))]})
    sample = "Прин = " + escaped("Прин", "cp1251")
    code, out, err = ctl(node, *export)
    assert (code, out) == (1, "") and re.search(f"--charset windows-1251 .* {re.escape(sample)}\n", err), err
    status, _, problem = ask_for_text(node, "GET", route)
    samples = {choice["value"]: choice["sample"] for choice in json.loads(problem)["charsets"]}
    assert (status, samples["windows-1251"]) == (422, sample) and "utf-8" in samples and "windows-1252" not in samples

    code, script, notes = ctl(node, *export, "--charset", "windows-1251")
    assert code == 0 and "some texts stay in UTF-8" in notes
    assert f'comment="{escaped("Принтер", "cp1251")}"' in script and f'comment="{escaped("☎", "utf-8")}"' in script
    assert ask(node, "GET", route + "&charset=windows-1251")["rsc"] == script
    assert ask_for_text(node, "GET", route + "&charset=ebcdic-us")[0] == 400
    assert [ctl(node, *export, "--charset", name)[0] for name in ("nonsense", "utf-16")] == [2, 2]


def csv_in(charset):
    return {"Content-Type": f"text/csv; charset={charset}"}


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "windows-1252"])
def test_the_api_reads_a_spreadsheet_in_the_encodings_of_windows(node, encoding):
    table = "Geräte;;\r\nIP;MAC;Comment;Room\r\n\r\n10.9.0.1;02-00-00-00-00-0A;Jürgen’s €;7\r\n".encode(encoding)
    status, _, text = ask_for_text(node, "POST", "/v1/reservations:import?dry-run=yes", table, csv_in("windows-1252"))
    answer = json.loads(text)
    assert status == 200 and answer["results"] == [{
        "line": 4, "address": "10.9.0.1", "network": "lan", "outcome": "done", "reservation": {
            "address": "10.9.0.1", "hw-address": "02:00:00:00:00:0a", "hw-type": 1, "comment": "Jürgen’s €"}}]
    assert len(answer["notes"]) == 2 and stored(node) == []


def test_utf_16_without_a_mark_is_offered(node, tmp_path):
    path, route = tmp_path / "wide.csv", "/v1/reservations:import?dry-run=yes"
    path.write_bytes("mac,ip,comment\r\n02:00:00:00:00:01,10.9.0.1,Иван\r\n".encode("utf-16-le"))
    offered = json.loads(ask_for_text(node, "POST", route, path.read_bytes(), csv_in("windows-1251"))[2])["charsets"]
    assert [choice["value"] for choice in offered] == ["utf-16le", "utf-16be"] and "Иван" in offered[0]["sample"]
    answer = json.loads(ask_for_text(node, "POST", route, path.read_bytes(), csv_in("utf-16le"))[2])
    assert answer["results"][0]["reservation"]["comment"] == "Иван"
    code, _, err = ctl(node, "reservation", "import", str(path), "--dry-run")
    assert code == 1 and "--charset utf-16le" in err
    assert ctl(node, "reservation", "import", str(path), "--dry-run", "--charset", "utf-16le")[0] == 0


def test_every_bad_row_is_named_and_nothing_is_imported(node, tmp_path):
    path = tmp_path / "some.csv"
    path.write_bytes("ip,mac,comment\n10.9.0.1,02:00:00:00:00:01,Иван\n10.9.0.1,02:00:00:00:00:02\n"
                     "10.9.0.3,02:00:00:00:00:01\n10.9.0.o4,02:00:00:00:00:04\n192.168.77.9,02:00:00:00:00:05\n"
                     "172.16.0.1,02:00:00:00:00:06\n,02:00:00:00:00:07\n".encode("windows-1251"))
    code, out, err = ctl(node, "reservation", "import", str(path), "--charset", "windows-1251")
    assert code == 1 and out == "would import: 1 reservations, 0 there already, 6 refused\n"
    for line, why in ((3, "line 2 reserves the same address"), (4, "line 2 reserves 10.9.0.1 for the same client"),
                      (5, '"10.9.0.o4"'), (6, "192.168.77.9 is reserved"), (7, "172.16.0.1 is in no subnet"),
                      (8, "a reservation without an address")):
        assert f"{path}:{line}: refused: {why}" in err
    assert ask_for_text(node, "POST", "/v1/reservations:import", path.read_bytes(), csv_in("windows-1251"))[0] == 409
    assert stored(node) == []
    code, out, _ = ctl(node, "reservation", "import", str(path), "--partial", "--charset", "windows-1251")
    assert (code, out) == (1, "imported: 1 reservations, 0 there already, 6 refused\n")
    assert query(node, "select comment from reservations where origin = 'command'") == [["Иван"]]


def test_an_import_is_one_entry_of_the_log_also_when_the_leader_dies(lab, node, tmp_path):
    """The leader is killed as soon as anything of the import is seen anywhere, or while it is on its way."""
    path, n = tmp_path / "many.csv", 3000
    path.write_text("ip,mac\n" + "".join(f"10.9.{1 + i // 250}.{1 + i % 250},02:00:00:01:{i >> 8:02x}:{i & 255:02x}\n"
                                         for i in range(n)))
    leader = lab.nodes[ask(node, "GET", "/v1/status")["leader"]]
    asked, other = (one for one in lab.nodes.values() if one is not leader)
    count = "select count(*), count(distinct version) from kept_reservation"
    with subprocess.Popen([LEASEHOLD, "reservation", "import", str(path), "--socket", asked.socket],
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as importing:
        while importing.poll() is None and leader.sql(count) == [(0, 0)]:
            time.sleep(0.002)
        leader.signal(signal.SIGKILL)
    assert all(one.sql(count) in ([(0, 0)], [(n, 1)]) for one in (asked, other))
    assert wait_for(lambda: ctl(asked, "reservation", "import", str(path))[0] == 0)
    assert wait_for(lambda: all(one.sql(count) == [(n, 1)] for one in (asked, other)))
