"""The files of an old server, for the set-up page and for `leasehold import`: any order, any encoding, and what is refused."""
import json
import pathlib
import re
import subprocess

import pytest
from conftest import LEASEHOLD, ROOT
from first_start import ROUTERS, Visitor, uploads
from office import Office, Page, address_of, machine
from terminal import Terminal

SAMPLES = pathlib.Path(ROOT, "tests/samples")
DUID = "00:01:00:01:2a:00:00:01:02:00:00:00:00:fe"
STATIC = "/ip dhcp-server lease\nadd address=192.168.1.31 mac-address=02:00:00:00:00:31 server=dhcp1{}\n"
TABLE = "IP;MAC;Description\n192.168.1.41;02-00-00-00-00-41;Принтер\n"
KEA_HEADER = "address,hwaddr,client_id,valid_lifetime,expire,subnet_id\n"
KEA_ROW = "192.168.1.120,02:00:00:00:00:{},,3600,4000000000,1\n"
KEY = 'key updater { algorithm hmac-sha256; secret "c2V2ZW4gZ3JlZW4gaGVyb25zIGluIGEgcm93IQ=="; };\n'
DDNS = """ddns-update-style standard;
ddns-domainname "example.org";
include "/etc/bind/ddns.key";
zone example.org. { primary 192.168.1.53; key updater; }
subnet 192.168.1.0 netmask 255.255.255.0 {
  range 192.168.1.100 192.168.1.149;
  option routers 192.168.1.1;
  option domain-name-servers 192.168.1.1;
  include "/etc/dhcp/hosts";
}
"""
HOSTS = "host nas { hardware ethernet 02:00:00:00:00:31; fixed-address 192.168.1.31; }\n"


def samples(*names):
    return {name: (SAMPLES / name).read_bytes() for name in names}


def second(change):
    return ROUTERS["b.rsc"].replace("interface=", f"{change} interface=")


# The format, the files, and what only their further files bring into the settings.
SETS = [
    ("rsc", samples("export.rsc") | {"empty.json": "[]\r\n"}, []),
    ("rsc", samples("shapes.rsc"), []),
    ("rsc", {"a.rsc": ROUTERS["a.rsc"], "b.rsc": second("delay-threshold=5s"), "leases.rsc": STATIC.format(""),
             "a.json": ROUTERS["a.json"].encode("utf-16"), "hosts.csv": TABLE},
     ["192.168.1.198", "192.168.1.31", "-192.168.1.149"]),
    ("rsc", {"a.rsc": ROUTERS["a.rsc"], "standby.rsc": second("disabled=yes")}, ["192.168.1.198"]),
    ("kea", samples("kea.json", "kea6.json") | {"kea-dhcp6-serverid": DUID + "\n"}, [DUID]),
    ("kea", {"kea.conf": '{"Dhcp4": {"subnet4": [<?include "/etc/kea/lan.json"?>]}}',
             "lan.json": '{"subnet": "192.168.1.0/24",\n"reservations": <?include "hosts.json"?>}',
             "hosts.json": '[{"hw-address": "02:00:00:00:00:31", "ip-address": "192.168.1.31"}]'}, ["192.168.1.31"]),
    ("dhcpd", samples("dhcpd.conf", "dhcpd6.conf") | {"dhcpd.leases": "", "dhcpd6.leases": f"server-duid {DUID};\n"}, [DUID]),
    ("dhcpd", {"dhcpd.conf": DDNS, "hosts": HOSTS, "ddns.key": KEY}, ["192.168.1.31"]),
    ("dnsmasq", samples("dnsmasq.conf") | {"dnsmasq.leases": ""}, []),
    ("dnsmasq", {"01-pihole.conf": "addn-hosts=/etc/pihole/local.list\ndhcp-hostsfile=/etc/more\n",
                 "02-pihole-dhcp.conf": "dhcp-range=192.168.1.100,192.168.1.199,24h\ndhcp-range=fd00:1::100,fd00:1::1ff,64\n",
                 "04-pihole-static-dhcp.conf": "dhcp-host=02:00:00:00:00:31,192.168.1.31,nas\n", "more": "tv,192.168.1.32\n",
                 "dhcp.leases": f"duid {DUID}\n"}, ["192.168.1.31", "192.168.1.32", DUID]),
    ("windows", samples("windows.xml"), []),
    ("pfsense", samples("pfsense.xml"), []),
    ("openwrt", samples("openwrt.dhcp", "openwrt.network"), []),
]


def founded(office):
    host = machine(office, 1, "192.168.1.2")
    host.sh("systemctl enable --now leasehold")
    return host, Visitor(host.namespace, "192.168.1.2").found(host.log)


@pytest.fixture(scope="module")
def page():
    with Office() as office:
        yield founded(office)[1]


@pytest.fixture()
def office():
    with Office() as office:
        yield office


def convert(folder, kind, files, *flags):
    for name, content in files.items():
        (folder / name).write_bytes(content.encode() if isinstance(content, str) else content)
    done = subprocess.run([LEASEHOLD, "import", kind, "--json", "--socket", "none", *flags, *files], cwd=folder,
                          capture_output=True, text=True)
    settings = json.loads(done.stdout)["settings"]
    return "pair-serves-alone: yes\n" + settings, done.stderr  # only the set-up offers that key


@pytest.mark.parametrize(("kind", "files", "parts"), SETS, ids=[",".join(files) for _, files, _ in SETS])
def test_the_page_and_the_command_make_the_same_of_files_in_any_order(page, tmp_path, kind, files, parts):
    orders = [files, dict(reversed(files.items()))][:len(files)]
    printed = [convert(tmp_path, kind, order, "--charset", "windows-1251") for order in orders]
    shown = [page.step("review", files=uploads(order), charset="windows-1251") for order in orders]
    settings = printed[0][0]
    made = [one for one, _ in printed] + [one["settings"] for one in shown]
    assert len({re.sub(r"(?m)^  secret: .*", "", one) for one in made}) == 1, made  # that of the address lists is random
    assert all(part in settings for part in parts), settings
    assert sorted(re.findall(r"(?m)^\S+:\d+: .*", printed[0][1])) == sorted(re.findall(r"(?m)^\S+:\d+: .*", printed[-1][1]))
    assert not re.search(r" --[a-z]", json.dumps({**shown[0], "settings": ""}))


def test_a_note_has_the_line_of_the_file_that_it_is_about(tmp_path):
    files = {"dhcpd.conf": DDNS + "nonsense 1;\n", "hosts": "\n" + HOSTS + HOSTS.replace(".31;", ".32;")}
    report = convert(tmp_path, "dhcpd", files)[1]
    assert "dhcpd.conf:11: left out: nonsense" in report
    assert re.search(r"hosts:[23]: left out: .* line [23] of hosts is for the same client", report), report
    rival = STATIC.format("").replace("1.31", "1.10")
    assert "b.rsc:2: left out: a static lease of 192.168.1.10: line 7 of a.rsc has this address for another client" in \
        convert(tmp_path, "rsc", {"b.rsc": rival, "a.rsc": ROUTERS["a.rsc"]})[1]
    settings, report = convert(tmp_path, "dhcpd", {"a": 'include "b";\n', "b": DDNS + 'include "a";\n'})
    assert "192.168.1.100" in settings and "b:11: left out: the file a:" in report


@pytest.mark.parametrize(("kind", "main", "include"), [
    ("dhcpd", "subnet 10.0.0.0 netmask 255.0.0.0 { range 10.0.0.5 10.0.0.9; }\n%s", 'include "%s";\n'),
    ("dnsmasq", "dhcp-range=10.0.0.5,10.0.0.9,255.0.0.0\n%s", "conf-file=%s\n"),
    ("kea", '{"Dhcp4": {"subnet4": [{"subnet": "10.0.0.0/8", "pools": [{"pool": "10.0.0.5-10.0.0.9"}]}]\n%s}}',
     '<?include "%s"?>\n'),
], ids=["dhcpd", "dnsmasq", "kea"])
def test_includes_may_repeat_a_file_but_not_multiply(page, tmp_path, kind, main, include):
    def nested(depth):
        return {"main": main % (include % 0), str(depth): "# the end\n"} | {
            str(n): "# padding\n" * 900 + 3 * (include % (n + 1)) for n in range(depth)}
    settings, report = convert(tmp_path, kind, nested(3))
    assert "10.0.0.5" in settings and "left out: the file" not in report
    assert "its includes repeat more than" in str(page.ask("POST", "/v1/setup/review", {"files": uploads(nested(10))}))


def test_tags_that_multiply_are_left_out(tmp_path):
    tags = "".join(f"tag-if=set:t{n + 1},tag:t{n}\n" * 12 for n in range(8))
    text = f"dhcp-range=10.0.0.5,10.0.0.9,255.0.0.0\ndhcp-vendorclass=set:t0,x\n{tags}dhcp-option=tag:t8,3,10.0.0.1\n"
    assert "tags:99: left out" in convert(tmp_path, "dnsmasq", {"tags": text})[1]


@pytest.mark.parametrize(("name", "content", "cause"), [
    ("router.backup", b"\x88\xac\xa1\xb1" + bytes(range(256)), "router.backup: it is not a text file"),
    ("cut.json", ROUTERS["a.json"].replace(", ", ",\n")[:-9], "cut.json:8: expected a JSON array of leases"),
    ("half", "/ip pool".encode("utf-16")[:-1], "half: it begins like UTF-16"),
    ("pihole.toml", "# Pi-hole\n[dns]\n  upstreams = []\n", "use /etc/pihole/dnsmasq.conf instead"),
    ("letter", "\nDear all,\n", 'letter:2: no configuration or lease file of a known DHCP server begins with "Dear all,"'),
    ("note", "Позвонить", 'begins with "Позвонить"'),
    ("bare.csv", "02:00:00:00:00:41,printer\n", "begin it with a row like address,mac,hostname"),
    ("kea.conf", '{"Dhcp4": {"subnet4": [{"subnet": "10.0.0.0/24"}]}}',
     "it is a configuration of Kea, and the settings come from a.rsc"),
], ids=lambda value: value if isinstance(value, str) and len(value) < 15 else "")
def test_a_refusal_has_the_cause(page, tmp_path, name, content, cause):
    files = {"a.rsc": ROUTERS["a.rsc"], name: content}
    assert cause in page.refusal("review", files=uploads(files))
    if name != "half":  # the command stops at a file that it cannot read
        settings, report = convert(tmp_path, "rsc", files)
        assert "192.168.1.100-192.168.1.149" in settings and cause in report.replace(" problem:", "")


def test_a_damaged_or_disabled_configuration_is_refused_with_its_cause(page):
    assert "kea.conf:2: no JSON: expected a colon" in page.refusal("review", files=uploads({"kea.conf": '{"Dhcp4": {\n"a" 1}}'}))
    assert "its DHCP servers are disabled" in page.refusal("review", files=uploads({"b.rsc": second("disabled=yes")}))


def test_uploads_need_plain_names_which_may_be_equal(page):
    for files, sentence in (({"../node.yaml": "x"}, "without a slash"), ({"..": "x"}, "cannot be stored"),
                            ({str(n): "" for n in range(33)}, "at most 32")):
        assert sentence in page.refusal("review", files=uploads(files))
    twins = uploads({"-lease": ROUTERS["a.json"]}) + uploads({"-lease": ROUTERS["b.json"]}) + uploads({"copy": ROUTERS["a.json"]})
    assert page.step("review", files=twins)["leases"] == 2


def test_a_russian_comment_is_the_same_in_every_encoding(page, tmp_path):
    export = ROUTERS["a.rsc"] + STATIC.format(' comment="Принтер 2"')
    escaped = export.replace("Принтер", "".join(f"\\{byte:02X}" for byte in "Принтер".encode("cp1251")))
    for content, charset in ((export, ""), (export.encode("utf-16"), ""), (export.encode("koi8-r"), "koi8-r"),
                             (escaped, "windows-1251"), (export.encode("utf-16-be"), "utf-16be")):
        files = {"a.rsc": content}
        settings = convert(tmp_path, "rsc", files, *(["--charset", charset] if charset else []))[0]
        assert "Принтер 2" in settings
        assert page.step("review", files=uploads(files), charset=charset)["settings"] == settings


def test_the_page_asks_for_utf_16_without_a_mark(page):
    def asked(files, **charset):
        return {q["id"]: q for q in page.step("review", files=uploads(files), partial=True, **charset)["questions"]}

    files = {"a.rsc": ROUTERS["a.rsc"].encode("utf-16-le")}
    first = asked(files)["charset"]["choices"][0]
    assert first["value"] == "utf-16le" and ROUTERS["a.rsc"].startswith(first["sample"])
    assert asked(files, charset="utf-16le")["charset"]["answer"] == "utf-16le"
    files["b.rsc"] = STATIC.format(' comment="Принтер"').encode("cp1251")
    assert "windows-1251" in [choice["value"] for choice in asked(files, charset="utf-16le")["charset"]["choices"]]
    assert "save it again as UTF-8" in str(asked(files, charset="windows-1251"))


def test_the_letters_of_the_files_suggest_a_code_page(page):
    def review(comment, **answers):
        files = uploads({"a.rsc": ROUTERS["a.rsc"] + STATIC.format(f' comment="{comment}"')})
        shown = page.step("review", files=files, answers=answers)
        return next((q for q in shown["questions"] if q["id"] == "code-page"), None), shown["settings"]

    assert review("printer")[0] is None
    question, settings = review("Αθήνα")
    assert (question["suggestion"], question["needed"]) == ("cp737", False) and "code-page" not in settings
    assert "code-page: cp866\n" in review("Αθήνα", **{"code-page": "866"})[1]
    assert "error" in review("Αθήνα", **{"code-page": "1251"})[0]


def test_nothing_is_made_of_files_whose_encoding_is_open(page, tmp_path):
    files = {"a.rsc": (ROUTERS["a.rsc"] + STATIC.format(' comment="Αθήνα"')).encode("cp1253")}
    shown = page.step("review", files=uploads(files), partial=True)
    [question] = shown["questions"]
    assert "settings" not in shown and "suggestion" not in question and question["needed"]
    assert {"value": "windows-1253", "label": "Greek", "sample": "Αθήνα"} in question["choices"]
    assert "choose their encoding" in page.refusal("start", files=uploads(files), settings="networks: []")
    (tmp_path / "a.rsc").write_bytes(files["a.rsc"])
    for words in ["import", "rsc"], ["lease", "import", "rsc"]:
        done = subprocess.run([LEASEHOLD, *words, "a.rsc", "--socket", "none"], cwd=tmp_path, capture_output=True, text=True)
        assert (done.returncode, done.stdout) == (1, "") and re.search("--charset windows-1253 +Greek +Αθήνα", done.stderr)
    with Terminal([LEASEHOLD, "import", "rsc", tmp_path / "a.rsc", "--socket", "none"]) as person:
        person.answer("its number or name", "windows-1253")
        person.shows("comment: .?Αθήνα")
        assert person.ends() == 0


def test_the_set_up_asks_which_column_is_meant(office):
    table = "Кто;MAC;LAN;iDRAC\nПринтер;02:00:00:00:00:41;192.168.1.41;192.168.1.71\n"
    host, visitor = founded(office)
    files = uploads({"a.rsc": ROUTERS["a.rsc"], "hosts.csv": table})
    shown = visitor.step("review", files=files, partial=True)
    [question] = [q for q in shown["questions"] if "table" in q]
    assert "answer" not in question and [c["heading"] for c in question["table"]["rivals"]["columns"]] == ["LAN", "iDRAC"]
    assert "hosts.csv: a column is unclear" in visitor.refusal("start", settings=shown["settings"], files=files, force=True)
    host.write("a.rsc", ROUTERS["a.rsc"])
    host.write("hosts.csv", table)
    assert "--columns 'address:LAN'" in host.sh("! leasehold setup a.rsc hosts.csv 2>&1")
    host.write("clear.csv", "ip,mac\n192.168.1.42,02:00:00:00:00:42\n")
    host.sh("leasehold setup a.rsc clear.csv hosts.csv --columns address:LAN,comment:1")
    assert re.search("192.168.1.41 .*Принтер", host.sh("leasehold reservation list"))


def test_the_switch_over_takes_lease_lists_and_tables_in_a_code_page(office):
    host, visitor = founded(office)
    dynamic = json.loads(ROUTERS["a.json"])[0] | {"comment": 'Ноутбук "Оли"'}
    static = [dynamic | {"address": f"192.168.1.{last}", "mac-address": f"02:00:00:00:00:0{n}", "dynamic": "false"}
              for last, n in ((10, 1), (11, 3))]
    files = uploads({"a.json": json.dumps([dynamic, *static], ensure_ascii=False).encode("cp1251"),
                     "hosts.csv": TABLE.encode("cp1251"), "a.rsc": ROUTERS["a.rsc"]})
    order = {"files": files, "charset": "windows-1251"}
    done = visitor.step("start", settings=visitor.step("review", **order)["settings"], force=True, **order)
    assert [re.search(r"\((.*)\)", line)[1] for line in done["report"] if "a static lease" in line] == ["192.168.1.11"]
    assert "Принтер" in host.sh("leasehold reservation export --format csv")
    assert address_of(office, 10) == "192.168.1.120"
    host.sh("test ! -e /var/lib/leasehold/config/uploads")


def test_static_leases_need_no_export_and_kea_has_its_older_leases_beside(office):
    host, visitor = founded(office)
    header, row = KEA_HEADER, KEA_ROW
    files = uploads({"kea.csv.2": header + row.format("0b") + row.format("0c").replace(".120", ".121"),
                     "kea.csv": header + row.format("0a"), "leases.rsc": STATIC.format(""),
                     "bare.csv": "192.168.1.41;02:00:00:00:00:41\n"})
    shown = visitor.step("review", files=files, answers={"pool": "192.168.1.100-192.168.1.149"})
    assert shown["leases"] == 2 and visitor.step("start", settings=shown["settings"], files=files, force=True)["whole"]
    assert "192.168.1.31" in host.sh("leasehold reservation list") and address_of(office, 10) == "192.168.1.120"
    assert "192.168.1.41" in host.sh("leasehold reservation list")


def test_the_switch_over_stores_the_keys_of_the_old_server(office):
    host, visitor = founded(office)
    files = uploads({"ddns.key": KEY, "dhcpd.conf": DDNS, "hosts": HOSTS})
    shown = visitor.step("review", files=files)
    done = visitor.step("start", settings=shown["settings"], files=files, force=True)
    assert "updater" in host.sh("leasehold names key list") and "c2V2ZW4" not in json.dumps([shown, done])


def test_the_command_of_the_guide_migrates_with_one_line(office):
    host = machine(office, 1, "192.168.1.2")
    host.write("router.rsc", ROUTERS["a.rsc"])
    host.write("kea-leases4.csv", KEA_HEADER + KEA_ROW.format("0a"))
    host.sh(Page("guides/MIGRATION.md").block("leasehold setup"))
    assert address_of(office, 10) == "192.168.1.120" and address_of(office, 1) == "192.168.1.10"


def test_a_block_outlasts_a_new_name_of_its_network_or_a_warning_says_so(tmp_path):
    export = ROUTERS["a.rsc"] + STATIC.format(" block-access=yes")
    assert "network:" not in convert(tmp_path, "rsc", {"a.rsc": export})[0]
    guests = export.replace("pool1", "pool2").replace("dhcp1", "guests").replace("168.1.", "168.2.").replace("=bridge", "=vlan2")
    settings = convert(tmp_path, "rsc", {"a.rsc": export + guests})[0]
    (tmp_path / "network.yaml").write_text(settings.replace("name: dhcp1", "name: lan"))
    done = subprocess.run([LEASEHOLD, "settings", "check", "network.yaml"], cwd=tmp_path, capture_output=True, text=True)
    assert "a block has no effect: it is for clients in the network dhcp1" in done.stdout + done.stderr


def test_a_bridge_that_filters_dhcp_is_reported_if_a_server_is_on_it(tmp_path):
    bridges = "/interface bridge\nadd dhcp-snooping=yes name=main vlan-filtering=yes\nadd dhcp-snooping=yes name=other\n"
    vlan = "/interface vlan\nadd interface=main name=bridge vlan-id=7\n"
    report = convert(tmp_path, "rsc", {"a.rsc": bridges + vlan + ROUTERS["a.rsc"]})[1]
    assert re.findall(r'(\S+) is on for the bridge "(\w+)"', report) == [("dhcp-snooping", "main"), ("vlan-filtering", "main")]
