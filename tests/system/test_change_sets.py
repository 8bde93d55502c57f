"""A reservation is changed and removed in the same way, wherever it is stored."""
import contextlib
import json

import https
import pytest
from commands import ctl, do, refusal
from conftest import ask_for_text, offline_ca_lab, usual_lab
from rawclient import RawClient
from versions import OLDER

SETTINGS = """\
# Our office
without-quorum: serve
prefixes: [{name: isp, length: 56}]
networks:
  - name: lan
    subnets:
      - subnet: 192.168.77.0/24
        pools: [{range: 192.168.77.100-192.168.77.150}]
        options: {routers: 192.168.77.254}
        reservations:
          # Печать
          - hw-address: 02:00:00:00:00:09   # on the label
            address: 192.168.77.9
            options:
              domain-name: print.example  # for its own mail
          - {hw-address: ["02:00:00:00:ff:01", "02:00:00:00:ff:02"], address: 192.168.77.10}  # laptop
          - {hw-address: 02:00:00:00:00:11, hostname: tv}
      - subnet: 10.9.0.0/16
        reservations: [{hw-address: 02:00:00:00:00:11, hostname: tv}]
      - subnet: 10.8.0.0/16  # empty
    ipv6:
      subnets:
        - subnet: 2001:db8:77::/64
          reservations: [{duid: 00:03:00:01:02:00:00:00:00:12, address: "::12"}]
      reservations:
        - {duid: 00:03:00:01:02:00:00:00:00:14, prefixes: ["isp:80::/60"]}
reservations:
  - {hw-address: 02:00:00:00:00:13, hostname: guest, options: {ntp-servers: 10.0.0.123}}
"""
EDIT = "?edit-settings=yes"


@pytest.fixture(scope="module")
def lab():
    with usual_lab(2, families="46") as made:
        made.start(SETTINGS)
        do(made.nodes[1], "prefix", "set", "isp", "2001:db8:a::/56")
        made.cable = made.add_client("a", None)
        yield made


@pytest.fixture
def node(lab):
    """A node whose settings have come from a file."""
    assert ask(lab.nodes[1], "PUT", "/v1/settings?force=yes", SETTINGS)[0] == 200
    return lab.nodes[1]


def ask(node, method, path, body=None, headers=None):
    text = body if body is None or isinstance(body, str) else json.dumps(body)
    status, _, answer = ask_for_text(node, method, path, text and text.encode(), headers)
    return status, json.loads(answer)


def source(node):
    return ask(node, "GET", "/v1/settings")[1]["source"]


def rows(node, sql):
    return ask(node, "POST", "/v1/sql", {"sql": sql})[1]["rows"]


def obtain(lab, last):
    with contextlib.closing(RawClient(lab, lab.cable, mac=bytes.fromhex(f"0200000000{last}"))) as client:
        return client.obtain()


def edit(node, *words):
    code, out, err = ctl(node, "reservation", *words, "--edit-settings")
    assert code == 0 and "lacks this change" in err, (words, out, err)


def test_a_file_of_settings_is_not_outdated_unasked(node, tmp_path):
    for words in (["set", "192.168.77.9", "--comment", "x"], ["remove", "192.168.77.9"]):
        code, _, err = ctl(node, "reservation", *words)
        assert code == 1 and "kept in a file" in err and "--edit-settings" in err
    status, refusal = ask(node, "DELETE", "/v1/reservations/192.168.77.9")
    assert status == 409 and refusal["settings_file"] and source(node) == SETTINGS
    assert "unchanged" in do(node, "reservation", "set", "192.168.77.9", "--address", "192.168.77.9")

    edit(node, "set", "192.168.77.9", "--comment", "x")
    assert ask(node, "DELETE", "/v1/reservations/192.168.77.9")[0] == 409
    status, refusal = ask(node, "PUT", "/v1/settings", SETTINGS)
    assert status == 409 and "would undo" in refusal["detail"]


def test_a_reservation_does_not_become_global_by_losing_its_address(node):
    code, _, err = ctl(node, "reservation", "set", "192.168.77.9", "--address", "", "--edit-settings")
    assert code == 1 and "needs --subnet" in err and source(node) == SETTINGS


def test_only_an_admin_edits_the_settings(node):
    https.add_tokens(node)
    for role, status in (("operate", 403), ("admin", 200)):
        assert source(node) == SETTINGS
        assert https.ask(node, "DELETE", "/v1/reservations/192.168.77.9" + EDIT, node.tokens[role], source="")[0] == status


def test_a_printer_is_replaced_and_the_rest_of_the_text_stays(lab, node):
    edit(node, "set", "192.168.77.9", "--hw-address", "02:00:00:00:00:0a", "--comment", "Принтер #2: цветной",
         "--option", "routers={send: no}", "--option", "domain-name-servers=[10.0.0.53, 10.0.1.53]")
    assert source(lab.nodes[2]) == SETTINGS.replace("02:00:00:00:00:09", '"02:00:00:00:00:0a"').replace("own mail\n", """own mail
              routers: {send: no}
              domain-name-servers: [10.0.0.53, 10.0.1.53]
            comment: "Принтер #2: цветной"
""")
    ack = obtain(lab, "0a")
    assert ack.yiaddr == "192.168.77.9" and 3 not in ack.options
    [[kind, fields]] = rows(node, "select kind, fields from events where kind like 'reserv%' order by sequence desc limit 1")
    assert kind == "reservation-changed" and "former-hardware=02:00:00:00:00:09" in fields


def test_each_has_an_id_of_its_own_and_moves_to_its_list(node):
    ids = [row[0] for row in rows(node, "select distinct id from reservations where origin = 'file' order by address_n")]
    assert len(ids) == 7
    for id in ids:
        shown = ask(node, "GET", f"/v1/reservations/{id}")[1]
        value = {**shown["reservation"], "tags": ["seen"]}
        assert ask(node, "PUT", f"/v1/reservations/{id}{EDIT}", value, {"If-Match": '"1"'})[0] == 412
        status, done = ask(node, "PUT", f"/v1/reservations/{id}{EDIT}", value, {"If-Match": f'"{shown["version"]}"'})
        assert status == 200 and done["id"] == id, done
        shown = ask(node, "GET", f"/v1/reservations/{id}")[1]
        assert (shown["reservation"], shown["version"]) == (value, done["version"])
    assert source(node).replace(", tags: [seen]", "").replace("            tags: [seen]\n", "") == SETTINGS

    edit(node, "set", "192.168.77.10", "--address", "10.8.0.10")
    assert "# laptop" not in source(node) and "  # empty\n        reservations:\n          - {address: 10.8.0.10," in source(node)
    edit(node, "set", "2001:db8:77::12", "--address6", "::13")
    assert rows(node, "select reserved6 from reservations where duid like '%12'") == [["2001:db8:77::13"]]
    for _ in ids:  # the last copy of a reservation gets another id
        edit(node, "remove", rows(node, "select id from reservations where origin = 'file'")[0][0])
    assert rows(node, "select * from reservations where origin = 'file'") == [] and "# Печать" in source(node)


def test_a_key_that_would_change_its_meaning_is_written_anew(node):
    """By its name, the search list would also be sent in DHCPv6 once the reservation has an IPv6 address."""
    named = SETTINGS.replace("domain-name: print.example", "domain-search: print.example")
    assert ask(node, "PUT", "/v1/settings?force=yes", named)[0] == 200
    before = ask(node, "GET", "/v1/reservations/192.168.77.9")[1]["reservation"]
    edit(node, "set", "192.168.77.9", "--address6", "::9")
    assert ask(node, "GET", "/v1/reservations/192.168.77.9")[1]["reservation"] == {
        **before, "address6": ["::9"], "options": {"option-119": ["print.example"]}}


def test_a_refusal_names_its_cause_and_changes_nothing(lab, node):
    do(node, "reservation", "add", "192.168.77.20", "--hw-address", "02:00:00:00:00:20")
    leased = obtain(lab, 21).yiaddr
    for option, value, cause in (("--address", "192.168.77.20", "is reserved for 02:00:00:00:00:20"),
                                 ("--address", "192.168.77.10", "is reserved for 02:00:00:00:ff:01"),
                                 ("--hw-address", "02:00:00:00:ff:02", "only one reservation"),
                                 ("--address", leased, "is held by"),
                                 ("--address", "10.7.0.1", "is in no subnet"),
                                 ("--option", "routers={send: maybe}", "expected yes, no")):
        code, _, err = ctl(node, "reservation", "set", "192.168.77.9", option, value, "--edit-settings")
        assert code != 0 and cause in err, err
    assert source(node) == SETTINGS
    do(node, "reservation", "remove", "192.168.77.20")

    assert ask(node, "PUT", "/v1/settings?force=yes", SETTINGS.replace("192.168.77.9", leased))[0] == 200
    edit(node, "set", leased, "--comment", "a stranger that held it before is no cause")


def test_a_removed_one_can_be_put_back_with_all_its_mac_addresses(node):
    laptop = ask(node, "GET", "/v1/reservations/192.168.77.10")[1]["reservation"]
    edit(node, "remove", "192.168.77.10")
    [[fields]] = rows(node, "select fields from events where kind = 'reservation-removed' order by sequence desc limit 1")
    assert 'network="lan" address=192.168.77.10 hardware=02:00:00:00:ff:01 other-hardware=02:00:00:00:ff:02' in fields
    status, done = ask(node, "POST", "/v1/reservations" + EDIT, laptop)
    assert status == 200 and ask(node, "GET", f"/v1/reservations/{done['id']}")[1]["reservation"] == laptop


def macs_of(node, address):
    return ask(node, "GET", f"/v1/reservations/{address}")[1]["reservation"]["hw-address"]


def test_a_second_card_gets_the_address_by_every_path(lab, node, tmp_path):
    def cards(n):
        return [f"02:00:00:00:00:{n}", f"02:00:00:00:01:{n}"]

    def options(n):
        return [word for mac in cards(n) for word in ("--hw-address", mac)]

    settings = do(node, "settings", "show")
    do(node, "reservation", "add", "192.168.77.31", *options(31))
    for n in 32, 33:
        do(node, "reservation", "add", f"192.168.77.{n}", "--hw-address", cards(n)[0], "--comment", "stays")
    staying = "select distinct address, origin, id from reservations where comment = 'stays' order by 1"
    before = rows(node, staying)
    do(node, "reservation", "set", "192.168.77.32", *options(32))
    table = tmp_path / "hosts.csv"
    for text, more in ((f"IP;MAC;MAC Wi-Fi\n192.168.77.34;{';'.join(cards(34))}\n", []),
                       (f"IP;MAC\n192.168.77.33;{' / '.join(cards(33))}\n192.168.77.34;{cards(34)[1]}\n", ["--update"])):
        table.write_text(text)
        do(node, "reservation", "import", str(table), *more)
    listed = {"reservations": [{"address": "192.168.77.35", "hw-address": cards(35)}]}
    assert ask(node, "POST", "/v1/reservations:import", listed)[1]["imported"] == 1
    assert [macs_of(node, f"192.168.77.{n}") for n in range(31, 36)] == [cards(n) for n in range(31, 36)]
    assert rows(node, staying) == before and do(node, "settings", "show") == settings
    assert obtain(lab, 32).yiaddr == "192.168.77.32"
    assert RawClient(lab, lab.cable, mac=bytes.fromhex(cards(33)[1].replace(":", ""))).obtain().yiaddr == "192.168.77.33"


def test_a_second_card_goes_into_the_settings_on_request_so_that_their_file_can_follow(node):
    def cards(n):
        return {"address": f"192.168.77.{n}", "hw-address": [f"02:00:00:00:00:{n}", f"02:00:00:00:01:{n}"]}

    assert ask(node, "POST", "/v1/reservations", {**cards(52), "hw-address": "02:00:00:00:00:52"})[0] == 200
    assert ask(node, "POST", "/v1/reservations", cards(53))[0] == 200
    assert ask(node, "POST", "/v1/reservations" + EDIT, cards(51))[1]["settings_version"]
    assert ask(node, "PUT", "/v1/reservations/192.168.77.52" + EDIT, cards(52))[1]["settings_version"]
    assert ask(node, "PUT", "/v1/reservations/192.168.77.53" + EDIT, {**cards(53), "comment": "stays a row"})[0] == 200
    listed = "".join(f"          - {json.dumps(cards(n))}\n" for n in (51, 52))
    assert ask(node, "PUT", "/v1/settings?force=yes", SETTINGS.replace("          # Печать\n", listed))[0] == 200
    assert rows(node, "select distinct origin, address from reservations where address like '%.5_' order by 2") == [
        ["file", "192.168.77.51"], ["file", "192.168.77.52"], ["command", "192.168.77.53"]]
    do(node, "reservation", "remove", "192.168.77.53")


def test_a_warning_reaches_the_command_and_the_import(node, tmp_path):
    assert ask(node, "PUT", "/v1/settings?force=yes", "names: {zone: home.arpa}\n" + SETTINGS)[0] == 200
    table = tmp_path / "hosts.csv"
    table.write_text("ip,mac,hostname\n192.168.77.45,02:00:00:00:00:45,gate.cam\n")
    assert "line 2: its DNS name is gate.home.arpa" in ctl(node, "reservation", "import", str(table))[2]
    assert "its DNS name is gate.home.arpa" in ctl(node, "reservation", "set", "192.168.77.45", "--hostname", "gate.bell")[2]
    do(node, "reservation", "remove", "192.168.77.45")


def test_a_second_card_is_judged_like_the_first(lab, node):
    do(node, "reservation", "add", "192.168.77.41", "--hw-address", "02:00:00:00:00:41")
    both = ("--hw-address", "02:00:00:00:00:40", "--hw-address")
    code, _, err = ctl(node, "reservation", "add", "192.168.77.40", *both, "02:00:00:00:00:41")
    assert code == 1 and "192.168.77.41 is already reserved for 02:00:00:00:00:41" in err
    do(node, "reservation", "remove", "192.168.77.41")
    do(node, "reservation", "add", obtain(lab, 42).yiaddr, *both, "02:00:00:00:00:42")
    for n, place in enumerate((["--address6", "::44"], ["--hostname", "roamer"], ["192.168.77.44", "--address6", "::45"])):
        do(node, "reservation", "add", *place, "--hw-address", f"02:00:00:00:02:0{n}", "--hw-address", f"02:00:00:00:03:0{n}")
    code, _, err = ctl(node, "reservation", "add", "192.168.77.43", "--client-id", "0x0101", "--client-id", "0x0102")
    assert code == 2 and "--client-id" in err


def test_make_static_keeps_what_the_client_has(lab, node):
    tv, guest = (obtain(lab, last).yiaddr for last in (11, 13))
    assert ask(node, "POST", f"/v1/leases/{tv}:make-static")[1]["settings_file"]
    status, done = ask(node, "POST", "/v1/leases:make-static" + EDIT, {"addresses": [tv, guest]})
    assert status == 200 and [r["before"] and r["before"]["hostname"] for r in done["reservations"]] == ["tv", None], done
    assert source(node) == SETTINGS.replace("hostname: tv}\n", f"hostname: tv, address: {tv}}}\n")
    made = ask(node, "GET", "/v1/reservations/" + done["reservations"][1]["id"])[1]["reservation"]
    assert (made["address"], made["hostname"], made["options"]) == (guest, "guest", {"ntp-servers": ["10.0.0.123"]})
    assert ask(node, "GET", "/v1/reservations/" + done["reservations"][0]["id"])[1]["address"] == tv
    do(node, "reservation", "remove", guest)


def test_a_change_that_the_feature_level_lacks_is_refused_whole(tmp_path):
    with offline_ca_lab(1) as lab:
        node = lab.nodes[1]
        node.program, node.environment["OLDER_LEVEL"] = OLDER, "7"
        lab.start("networks:\n- {name: lan, subnets: [{subnet: 192.168.77.0/24, pools: [{range: 192.168.77.8-192.168.77.9}]}]}\n")
        do(node, "snapshot", "save", str(tmp_path / "backup"))
        do(node, "reservation", "add", "--address", "192.168.77.11", "--hw-address", "02:00:00:00:00:11")
        before = rows(node, "select * from reservations")
        assert "needs feature level 8" in refusal(node, "reservation", "set", "192.168.77.11", "--address", "192.168.77.12")
        assert "upgrade finish" in refusal(node, "snapshot", "revert", str(tmp_path / "backup"), "--yes")
        both = {"address": "192.168.77.14", "hw-address": ["02:00:00:00:00:14", "02:00:00:00:01:14"]}
        assert "upgrade finish" in ask(node, "POST", "/v1/reservations", both)[1]["detail"]
        assert rows(node, "select * from reservations") == before
