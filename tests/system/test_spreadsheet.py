"""Reservations of the settings and of commands are exported, edited in a spreadsheet, and imported: all changes or none."""
import json
import os
import re
import shlex

import https
import pytest
from browser import MARKUP, Browser, Keys
from commands import ctl, do
from conftest import LEASEHOLD, ask_for_text, no_crash, usual_lab
from openapi import check
from reservation_page import choose, edit_by_csv, edited, obtain4
from terminal import Terminal

LAN, NEW = "192.168.77", "02:00:00:00:99:01"
HOSTS = "".join(f"          - {{hw-address: '02:00:00:00:70:{n}', address: {LAN}.{n}, comment: Касса {n}}}\n"
                for n in range(11, 41))
SETTINGS = f"""\
classes: [{{name: staff}}]
reservations:
  - {{hw-address: "02:00:00:00:71:01", hostname: roamer, classes: [staff], options6: {{nis-domain: a.example}}}}
networks:
  - name: lan
    subnets:
      - subnet: {LAN}.0/24
        conflict-detection: no
        pools: [{{range: {LAN}.100-{LAN}.200}}]
        reservations:  # the tills
{HOSTS}\
          - {{circuit-id: 1/0/12, comment: "007"}}
    ipv6:
      subnets: [{{subnet: "2001:db8:77::/64"}}]
      reservations: [{{duid: "00:03:00:01:02:00:00:00:72:01", address: "::9", options: {{nis-domain: b.example}}}}]
"""


@pytest.fixture(scope="module")
def lab():
    with usual_lab(nodes=1, families="46") as made:
        made.node = made.nodes[1]
        https.add_tokens(made.node)
        made.start(SETTINGS)
        made.desk = made.add_client("desk", "02:00:00:00:ee:01")
        do(made.node, "reservation", "add", f"{LAN}.50", "--hw-address", "02:00:00:00:70:50", "--comment", "Принтер ",
           "--address6", "::50", "--tag", "print")
        do(made.node, "reservation", "add", "--duid", "00:03:00:01:02:00:00:00:72:02", "--hostname", "guest")
        yield made
        no_crash(made)


@pytest.fixture
def before(lab):
    """The export, whose own import takes back what the test has changed."""
    text = export(lab)
    yield text
    assert take(lab, text.encode(), "--update", "--edit-settings", "--accept", "file-outdated")[0] == 0
    assert export(lab) == text


def export(lab):
    return do(lab.node, "reservation", "export", "--format", "spreadsheet")


def take(lab, data, *options):
    path = os.path.join(lab.folder, "hosts.csv")
    with open(path, "wb") as f:
        f.write(data)
    return ctl(lab.node, "reservation", "import", path, *options)


def post(lab, query, data, headers=None):
    path = f"/v1/reservations:import?{query}"
    status, head, text = ask_for_text(lab.node, "POST", path, data, {"Content-Type": "text/csv", **(headers or {})})
    check("POST", path, status, head, text)
    return status, json.loads(text)


def row(rows, value):
    [found] = [r for r in rows if value in r.values()]
    return found


def change_much(rows):
    """A swap between the two owners, a new MAC address in a subnet and one everywhere, IPv6, and comments."""
    one, other = row(rows, f"{LAN}.11"), row(rows, f"{LAN}.50")
    one["address"], other["address"] = other["address"], one["address"]
    row(rows, f"{LAN}.12")["hw-address"] = NEW
    row(rows, "roamer")["hw-address"] = "02:00:00:00:99:02"
    row(rows, "guest")["classes"] = "staff"
    row(rows, "::9")["address6"] = "::8"
    for n in range(13, 37):
        row(rows, f"{LAN}.{n}")["comment"] = f"Склад; стол «{n}»"


def versions(lab):
    return lab.node.sql("select id, version from reservations order by 1")


def test_an_unedited_export_changes_nothing(lab, before):
    was = versions(lab)
    for data in before.encode(), edited(before, list, "windows-1251"), edited(before.encode().decode("cp1251"), list):
        assert take(lab, data, "--update", "--charset", "cp1251")[:2] == (
            0, "imported: 0 reservations, 35 there already, 0 refused\n")
    assert versions(lab) == was and "'1/0/12" in before
    assert ",1/0/12" in do(lab.node, "reservation", "export", "--format", "csv"), "scripts read the cell as it is"


def test_differences_are_named_and_applied_only_on_request(lab, before):
    code, out, err = take(lab, before.replace("Касса 13", "Склад").encode())
    assert code == 0 and 'comment: "Касса 13" -> "Склад"' in err
    assert out == "imported: 0 reservations, 34 there already, 0 refused; different, and left out: 1\n"
    assert f"left out: {LAN}.13 is reserved already, but the row differs in comment" in err and "--update" in err
    data = edited(before, change_much, "utf-16")
    code, _, err = take(lab, data)
    assert code == 1 and "apply the differences with --update" in err
    assert "would change: 30" in take(lab, data, "--update", "--edit-settings", "--dry-run")[1]
    assert export(lab) == before
    assert take(lab, data, "--update", "--edit-settings")[1].endswith("5 there already, 0 refused; changed: 30\n")
    assert sorted(edited(export(lab), list).splitlines()) == sorted(edited(before, change_much).splitlines())
    assert "# the tills" in do(lab.node, "settings", "show")


def test_a_json_row_that_differs_says_so(lab):
    rows = [{"address": f"{LAN}.{n}", "hw-address": f"02:00:00:00:70:{n}", "comment": "Касса 13"} for n in (13, 14)]
    same, other = post(lab, "", json.dumps({"reservations": rows}), {"Content-Type": "application/json"})[1]["results"]
    assert same["outcome"] == other["outcome"] == "stale" and "detail" not in same and "differs" in other["detail"]


def test_a_bad_row_is_named_and_nothing_changes(lab, before):
    def spoil(cell):
        return edited(before, lambda rows: (change_much(rows), row(rows, f"{LAN}.40").update(cell)))

    line = 1 + next(i for i, text in enumerate(before.splitlines()) if text.startswith(f"{LAN}.40,"))
    for cell, why in (({"address": f"{LAN}.39"}, f"{LAN}.39"), ({"address": f"{LAN}.400"}, f'"{LAN}.400"'),
                      ({"classes": "nobody"}, "nobody"), ({"network": "wan"}, "not of wan")):
        status, answer = post(lab, "update=yes&edit-settings=yes", spoil(cell))
        [refused] = [r for r in answer["results"] if "detail" in r]
        assert status == 409 and refused["line"] == line and why in refused["detail"]
        assert export(lab) == before
    code, out, _ = take(lab, spoil({"address": f"{LAN}.39"}), "--update", "--edit-settings", "--partial")
    assert code == 1 and out.endswith("1 refused; changed: 30\n")


def test_half_of_a_swap_is_not_applied_as_a_part(lab, before):
    data = f"ip,mac,classes\n{LAN}.12,02:00:00:00:70:11,nobody\n{LAN}.11,02:00:00:00:70:12\n{LAN}.60,{NEW}\n".encode()
    assert post(lab, "update=yes&edit-settings=yes&partial=yes", data)[0] == 409 and export(lab) == before


def test_what_the_file_lacks_is_kept(lab, before):
    assert take(lab, "MAC;Comment\n02-00-00-00-70-50;Canon\n".encode(), "--update")[0] == 0
    assert export(lab) == before.replace('"Принтер "', "Canon")
    assert "no row for 34 reservations" in take(lab, "\n".join(before.splitlines()[:2]).encode(), "--update")[2]


@pytest.fixture
def added(lab, before):
    """Returns the address and the MAC addresses of each reservation that the test has added."""
    def listed():
        rows = json.loads(ask_for_text(lab.node, "GET", "/v1/reservations:export")[2])["reservations"]
        return {r["id"] or r["reservation"].get("address"): r["reservation"] for r in rows}

    was = listed()
    yield lambda: sorted((r.get("address", ""), r["hw-address"]) for key, r in listed().items() if key not in was)
    for key in listed().keys() - was.keys():
        assert ask_for_text(lab.node, "DELETE", f"/v1/reservations/{key}?edit-settings=yes")[0] == 200


A, B, C = (f"02:00:00:00:98:0{n}" for n in (1, 2, 3))
ONE, TWO = [(f"{LAN}.61", A)], [(f"{LAN}.61", A), (f"{LAN}.62", B)]


def test_the_role_operate_imports_a_table_with_second_cards(lab, added):
    status, _, text = https.ask(lab.node, "POST", "/v1/reservations:import?edit-settings=yes", lab.node.tokens["operate"],
                                f"IP;MAC;MAC Wi-Fi\n{LAN}.61;{A};{B}", "", {"Content-Type": "text/csv"})
    assert status == 200 and json.loads(text)["notes"] == [] and added() == [(f"{LAN}.61", [A, B])]


POLISH = (f"Nazwa;MAC;Server IP;BMC IP;Opis\npc;{A};{LAN}.61;{LAN}.71;Pokój\n"
          f"tv;{B};{LAN}.62;{LAN}.72;Księgowość\n").encode("cp1250")


def test_a_script_gets_the_options_that_answer_the_questions(lab, added):
    options = []
    for right in "Central European +Pokój Księgowość", f"# Server IP, like {LAN}.61":
        code, _, err = take(lab, POLISH, *options)
        assert code == 1 and added() == []
        options += shlex.split(re.search(f"(--.*?) +{right}", err)[1])
    assert options == ["--charset", "windows-1250", "--columns", "address:Server IP"]
    options[-1] += ",comment:Opis"
    assert take(lab, POLISH, *options)[0] == 0 and added() == TWO and "Księgowość" in export(lab)
    code, _, err = take(lab, POLISH.replace(b"Server IP", b"Old"), *options, "--update")
    assert code == 1 and '"address:Server IP": expected' in err


def test_the_api_refuses_a_file_with_its_question(lab, added):
    status, problem = post(lab, "", POLISH)
    right = {"value": "windows-1250", "label": "Central European", "sample": "Pokój Księgowość"}
    assert status == 422 and right in problem["charsets"]
    assert post(lab, "", POLISH, {"Content-Type": "text/csv; charset=ascii"})[1]["charsets"] == problem["charsets"]
    stated = {"Content-Type": "text/csv; charset=windows-1250"}
    status, problem = post(lab, "", POLISH, stated)
    assert status == 422 and [column["number"] for column in problem["rivals"]["columns"]] == [3, 4] and added() == []
    assert post(lab, "columns=address:3", POLISH, stated)[0] == 200 and added() == TWO


def test_a_terminal_asks(lab, added, tmp_path):
    (tmp_path / "hosts.csv").write_bytes(POLISH)
    with Terminal([LEASEHOLD, "reservation", "import", tmp_path / "hosts.csv", "--socket", lab.node.socket]) as person:
        number = person.shows(r"\d+(?= +windows-1250)")
        person.answer("its number")  # there is no default
        person.answer("its number", number)
        person.shows("Which column has the address")
        person.answer("its number")
        person.answer("its number", "5")
        person.answer("its number", "3")
        person.shows("--columns 'address:Server IP'")
        assert person.ends() == 0 and added() == TWO


def test_nothing_is_overwritten_that_the_review_has_not_shown(lab, before):
    data = before.replace("Принтер", "Canon").encode()
    shown = {"If-Match": f'"{post(lab, "update=yes&dry-run=yes", data)[1]["etag"]}"'}
    do(lab.node, "reservation", "set", f"{LAN}.50", "--tag", "scan")
    assert post(lab, "update=yes", data, shown)[0] == 412 and "Canon" not in export(lab)


def test_the_dashboard_shows_and_applies_the_differences(lab, before):
    with Browser(lab.node.namespace, lab.folder) as page:
        page.enter(lab.node, "operate", "machines")
        choose(lab, page, before.replace("Касса 13", "Склад").encode())
        page.sees("Nothing to import", "The rows that differ cannot be applied", "admin", "Склад")
        page.keys(Keys.ESCAPE)
        page.enter(lab.node, "admin")
        page.driver.execute_script("Object.defineProperty(navigator, 'language', {value: 'ru-RU'})")
        page.go("machines")
        page.click("Export")
        page.click("All reservations")
        assert page.saved("reservations.csv").startswith("\ufeffaddress;network;")
        edit_by_csv(lab, page, lambda rows: (change_much(rows), row(rows, f"{LAN}.13").update(comment=MARKUP)))
        page.sees("Change 30 reservations", "35 rows: 30 differ and 5 are unchanged.", MARKUP,
                  f"MAC address: 02:00:00:00:70:12 \u2192 {NEW}", "comment: Касса 14 \u2192 Склад; стол «14»")
        page.looks_right("import-differences")
        page.press("Import")
        page.sees("30 reservations are changed.")
        assert export(lab).count("Склад; стол") == 23
        outdated = export(lab)
        do(lab.node, "reservation", "set", f"{LAN}.11", "--comment", "Новый принтер")
        choose(lab, page, outdated.encode())
        page.sees("Change 1 reservation", "of the file puts back what root has recently changed", "comment: Новый принтер \u2192")
        page.looks_right("import-outdated")
        page.press("Import")
        page.sees("1 reservation is changed.")


def test_the_dashboard_asks_which_column_is_meant(lab, added):
    with Browser(lab.node.namespace, lab.folder) as page:
        page.enter(lab.node, "operate", "machines")
        table = f"Имя;MAC свитча;Устройство;Прошлый IP;Адрес;Отдел\npc;{B};{A};{LAN}.71;{LAN}.61;Склад\n"
        choose(lab, page, table.encode("cp1251"))
        page.sees("Which of these reads right?", "Имя свитча")
        page.looks_right("import-charset")
        page.on("[id='choice-windows-1251']", lambda choice: choice.click())
        page.press("Review")
        page.sees("Which column has the MAC address?")
        page.choose("MAC address", "Устройство")
        page.press("Review")
        page.sees("Which column has the address?")
        page.looks_right("import-columns")
        page.choose("Address", "Адрес (")
        page.press("Review")
        page.sees("Import 1 reservation", f"+ {LAN}.61  {A}  pc")
        page.press("Choose columns")
        page.choose("Comment", "Отдел")
        page.looks_right("import-names")
        page.press("Review")
        page.sees(f"+ {LAN}.61  {A}  pc  Склад")
        page.press("Import")
        page.sees("1 reservation is imported.")
    assert added() == ONE


def test_clients_get_the_new_values(lab, before):
    mac = "02:00:00:00:70:37"
    assert take(lab, f"ip,mac\n{LAN}.38,{mac}\n{LAN}.37,02:00:00:00:70:38\n".encode(), "--update", "--edit-settings")[0] == 0
    assert obtain4(lab, mac, "till") == f"{LAN}.38"
    do(lab.node, "lease", "release", f"{LAN}.38", "--force")


def test_the_registered_hosts_of_a_campus_go_in_at_once():
    ids = (f"02:00:00:00:{n >> 8:02x}:{n & 255:02x}" for n in range(20000))
    rows = "".join(f"{mac},,pc-{n},staff\n" if n % 2 else f",00:03:00:01:{mac},pc-{n},staff\n" for n, mac in enumerate(ids))
    with usual_lab(nodes=1) as lab:
        lab.node = lab.nodes[1]
        lab.start(f"classes: [{{name: staff}}]\nnetworks: [{{name: lan, subnets: [{{subnet: {LAN}.0/24}}]}}]\n")
        assert take(lab, f"mac,duid,hostname,classes\n{rows}".encode())[1].startswith("imported: 20000 reservations")
        assert lab.node.sql("select count(*), count(distinct version) from reservations where network is null") == [(20000, 1)]
        out = take(lab, export(lab).replace("pc-1999", "ws-1999").encode(), "--update")[1]
        assert out.endswith("19989 there already, 0 refused; changed: 11\n")
