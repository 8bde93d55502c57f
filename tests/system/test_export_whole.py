"""Exports lose nothing: the real servers send every option as Leasehold does, and leases come back as they were."""
import json
import os
import random
import re
import subprocess
import time

import pytest
from commands import ctl
from conftest import LEASEHOLD, ROOT, ask_for_text, offline_ca_lab
from dhcp6 import INFORMATION_REQUEST, ia_na, oro
from lab import LAN6
from old_servers import ADDRESS, BUSY_S, Asker, OldServer, program, surroundings
from rawclient6 import Cable, Client6

TEXT = ' a, "b" \\x64\\ #c; \'ü\' $d '
DUID = "00030001020000000001"
RULE = {"ip4": "192.0.2.0/24", "ip6": "2001:db8::/40", "ea-bits": 16}
BY_TYPE = {
    "IP4": "10.0.0.1", "IP4_LIST": ["10.0.0.1", "10.0.0.2"], "IP4_PAIR_LIST": ["10.1.0.0 10.0.0.1"], "TEXT": TEXT,
    "IP6": "2001:db8::1", "IP6_LIST": ["2001:db8::1", "2001:db8::2"], "BOOL": True, "U8": 1, "U16": 1400, "U32": 7,
    "S32": -3600, "SECONDS": 900, "U16_LIST": [94, 95], "DOMAIN": "a.example", "DOMAIN_LIST": ["a.example"],
    "DOMAIN_SEARCH": ["a.example", "b.test"], "SIP_SERVERS": ["10.0.0.1"], "BYTES": "0xf100747e",
    "CLASSLESS_ROUTES": ["10.0.0.0/8 192.168.77.2"], "SUB_OPTIONS": "0x0104c0a84d01", "LOCATION": "38.8 -77.0",
    "LOCATION_UNCERTAINTY": "38.8 -77.0", "CIVIC_ADDRESS": ["2 de", "3 Berlin"], "ENTERPRISE_DATA": ["9 ab"],
    "ENTERPRISE_OPTIONS": ["9 2 ab"], "ENTERPRISE_DATA6": ["9 ab"], "ENTERPRISE_OPTIONS6": ["9 2 ab"],
    "IP4_GROUPS": ["10.0.0.1 10.0.0.2"], "URI_LIST": ["https://a.example"], "RESOLVERS": ["1 a.example"],
    "RESOLVERS6": ["1 a.example"], "NTP_SERVERS": ["2001:db8::1"], "TEXT_LIST": ["a,b", 'c "d"']}
BY_NAME = {
    "root-path": " a ", "tzdb-timezone": " a ", "boot-file-url": "tftp://[2001:db8::1]/boot\\x64\\a.efi",
    "subnet-mask": "255.255.255.0", "broadcast-address": "192.168.77.255", "host-name": "pc",
    "slp-directory-agent": "true 10.0.0.1", "slp-service-scope": "false a", "isns": "1 2 3 4 10.0.0.1",
    "rdnss-selection": "1 10.0.0.1 10.0.0.2 a.example", "status-code": "1 a", "v4-portparams": "4 8 4096",
    "option-6rd": "8 32 2001:db8:: 10.0.0.1", "s46-map-e": {"rules": [RULE], "relays": ["2001:db8::1"]},
    "s46-map-t": {"rules": [RULE], "default-rule": "2001:db8:ffff::/64"},
    "s46-lightweight": {"relays": ["2001:db8::1"], "bind": {"ip4": "198.51.100.7", "ip6": "2001:db8:700::/56"}}}
# What each server is known not to send; the export says so.
LEFT_OUT = {("dnsmasq", 6): {16}}


def every_option(family):
    """Of the table of a family, all that settings can give: {code: (name, value)}; and one without a name."""
    with open(os.path.join(ROOT, "proto", "dhcp" if family == 4 else "dhcp6", "options.def")) as f:
        rows = re.findall(r'^OPTION\( *(\d+), \w+, "([^"]+)", (\w+).*\bSET\b', f.read(), re.M)
    assert len(rows) >= 30
    unnamed = 224 if family == 4 else 65001
    return {int(code): (name, BY_NAME[name] if name in BY_NAME else BY_TYPE[kind]) for code, name, kind in rows} | {
        unnamed: (f"option-{unnamed}", "0xf4")}


SETTINGS = json.dumps({"networks": [{
    "name": "lan", "options": dict(every_option(4).values()),
    "subnets": [{"subnet": "192.168.77.0/24", "pools": [{"range": "192.168.77.100-192.168.77.199"}],
                 "conflict-detection": "no", "reservations": [
                     {"circuit-id": "0xf4", "address": "192.168.77.7"},
                     {"hw-address": "02:00:00:00:00:02", "address": "192.168.77.8"},
                     {"hw-address": "02:00:00:00:00:01", "address": "192.168.77.9",
                      "boot-file": TEXT, "server-name": TEXT, "comment": TEXT}]}],
    "ipv6": {"reservations": [{"duid": DUID, "address": "::9"}],
             "options": dict(every_option(6).values()), "subnets": [{"subnet": f"{LAN6}::/64", "range": "::100-::1ff"}],
             "delegation": [{"prefix": "2001:db8:8000::/48", "length": 56}]}}]})


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab(1, families="46") as made:
        made.start(SETTINGS)
        made.add_bridge("old")
        made.old = f"{made.prefix}old"
        made.add_namespace(made.old)
        made.plug(made.old, "lan0", "old", f"{ADDRESS}/24 brd +")
        made.ip(made.old, "address", "add", f"{LAN6}::547/64", "dev", "lan0", "nodad")
        made.link_local(made.old, "lan0")
        made.askers = {"lan": made.add_client("new", "00:16:3e:00:01:01"),
                       "old": made.add_client("old", "00:16:3e:00:01:02", "old")}
        yield made


def told(lab, where, family):
    """All options, which a client asks for a few at a time so that they fit; and what the reserved client gets."""
    codes, found, client = sorted(every_option(family)), {}, lab.askers[where]
    batches = [codes[at:at + 8] for at in range(0, len(codes), 8)]
    if family == 4:
        for some in batches:
            asker = Asker("any", "02:00:00:00:00:02", [(57, (1400).to_bytes(2, "big"))], wanted=bytes(some))
            options = asker.ask(lab, client, None, BUSY_S).options
            found |= {code: options.get(code) for code in some}
        reply = Asker("host", "02:00:00:00:00:01", wanted=b"\1").ask(lab, client, None, BUSY_S)
        return found | {"address": reply.yiaddr, "file": reply.raw[108:236], "sname": reply.raw[44:108]}
    with Cable(lab, client) as cable:
        for some in batches:
            reply = Client6(cable).ask(INFORMATION_REQUEST, oro(*some))
            found |= {code: reply.get(code) for code in some}
        reply = Client6(cable, duid=bytes.fromhex(DUID)).solicit(ia_na(1))
    return found | {"address": [lease.text for ia in reply.ias for lease in ia.leases]}


def for_the_lab(kind, family, config):
    if kind != "kea":
        return config
    made = json.loads(config)
    server = made[f"Dhcp{family}"]
    server["lease-database"]["persist"] = False
    if family == 6:
        server["data-directory"] = "FOLDER"
        server["shared-networks"][0]["interface"] = "lan0"
    return json.dumps(made, ensure_ascii=False)


@pytest.mark.parametrize("family", [4, 6])
@pytest.mark.parametrize("kind", ["kea", "dhcpd", "dnsmasq"])
def test_the_other_server_sends_every_option_as_leasehold_does(lab, kind, family):
    code, config, notes = ctl(lab.nodes[1], "settings", "export", kind, *(["--ipv6"] if family == 6 else []))
    assert code == 0, notes
    ours = told(lab, "lan", family)
    assert [key for key in ours if ours[key] is None] == []
    with OldServer(lab, lab.old, kind + "6" * (family == 6 and kind != "dnsmasq"), for_the_lab(kind, family, config)):
        theirs = told(lab, "old", family)
    if (kind, family) == ("dnsmasq", 4):  # it ends these two with a NUL
        theirs |= {key: theirs[key].removesuffix(b"\0") for key in (66, 67)}
    other = {key: (ours[key], theirs[key]) for key in ours if ours[key] != theirs[key]}
    assert set(other) == LEFT_OUT.get((kind, family), set()), str(other)
    assert all(f"option {key} " in notes for key in other)


@pytest.mark.parametrize("family", [[], ["--ipv6"]], ids=["4", "6"])
def test_dnsmasq_takes_the_export_of_every_key(tmp_path, family):
    path = tmp_path / "dnsmasq.conf"
    subprocess.run([LEASEHOLD, "settings", "export", "dnsmasq", os.path.join(ROOT, "tests", "samples", "every_key.yaml"),
                    *family, "--output", str(path)], check=True, stdin=subprocess.DEVNULL, capture_output=True)
    done = subprocess.run([program("dnsmasq"), "--test", f"--conf-file={path}"], capture_output=True, text=True,
                          env={**os.environ, **surroundings(str(tmp_path))})
    assert done.returncode == 0, done.stderr


def any_leases(chance):
    def name():
        return "".join(chance.choices(["0x", "ab", "7", "-", "_", ".", ",", '"', "\\", "\n", "ü", ";"], k=4))

    def octets(shortest):
        return bytes(chance.choices(b'\0\1\n",;\\ 0x\xff', k=chance.randint(shortest, 12))).hex()
    ends = (int(time.time()) + 600) * 1000
    for n in range(40):
        both = {"hostname": name(), "started_at_ms": ends - 900_000, "expires_at_ms": ends}
        yield both | {"address": f"192.168.77.{100 + n}", "hw_address": f"02:00:00:00:01:{n:02x}",
                      "hw_type": chance.choice([1, 1, 6, 24]), "client_id": f"{octets(1)}{n:02x}" if n % 2 else None}
        yield both | {"address": f"{LAN6}::1{n:02x}" if n % 2 else f"2001:db8:8000:{n + 1:x}00::/56",
                      "duid": f"{octets(3)}{n:02x}", "iaid": chance.getrandbits(32)}


def assert_dhcpd_reads(node, leases, family):
    assert ctl(node, "settings", "export", "dhcpd", "--output", f"{leases}.conf", *family)[0] == 0
    done = subprocess.run([program("dhcpd"), "-6" if family else "-4", "-T", "-cf", f"{leases}.conf", "-lf", leases],
                          capture_output=True, text=True, env={**os.environ, **surroundings(os.path.dirname(leases))})
    assert done.returncode == 0 and f"{leases} line" not in done.stderr, done.stderr


@pytest.mark.parametrize("out_format,in_format", [("kea", "kea"), ("isc", "dhcpd"), ("json", "json")])
def test_leases_with_any_octets_come_back_in_another_cluster(lab, tmp_path, out_format, in_format):
    def leases(node):
        hw_type = "0" if out_format == "kea" else "hw_type"  # its file has no such column
        return (node.sql(f"select address, client_id, hw_address, {hw_type}, hostname, expires_at_ms from leases "
                         "where address like '192.168.77.1__' order by 1"),
                node.sql("select address, prefix_length, duid, iaid, hostname, expires_at_ms from leases6 order by 1"))

    node = lab.nodes[1]
    status, _, text = ask_for_text(node, "POST", "/v1/leases:import",
                                   json.dumps({"leases": list(any_leases(random.Random(4)))}))
    assert status == 200, text
    with offline_ca_lab(1, families="46") as other:
        other.start(SETTINGS)
        for family in ([], ["--ipv6"]):
            path = str(tmp_path / f"leases{len(family)}")
            assert ctl(node, "lease", "export", "--format", out_format, "--output", path, *family)[0] == 0
            code, _, err = ctl(other.nodes[1], "lease", "import", in_format, path)
            assert code == 0, err
            if in_format == "dhcpd":
                assert_dhcpd_reads(node, path, family)
        assert leases(other.nodes[1]) == leases(node) and list(map(len, leases(node))) == [40, 40]


@pytest.mark.parametrize("kind", ["kea", "dhcpd"])
def test_reservations_with_any_text_come_back_from_the_file_of_another_server(tmp_path, kind):
    """Without control characters, which the import of another server's file removes."""
    chance = random.Random(5)

    def text():
        return "x" + "".join(chance.choices([*' "\'\\,;#=${}<?/*:.0ü€\U0001f5a8', "0x41", "\\042"], k=5))

    def octets():
        return chance.choice([text().encode(), chance.randbytes(chance.randint(1, 4))]).hex()

    def run(*words):
        return subprocess.run([LEASEHOLD, *map(str, words)], stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              check=True).stdout

    def hosts(settings):
        """As Kea has them, where each field is a member."""
        subnet = json.loads(run("settings", "export", "kea", settings))["Dhcp4"]["shared-networks"][0]["subnet4"][0]
        return sorted(subnet["reservations"], key=lambda host: host["ip-address"])

    (tmp_path / "ours").write_text(json.dumps({"networks": [{"name": "lan", "subnets": [{
        "subnet": "10.0.0.0/24", "reservations": [
            {"address": f"10.0.0.{n}", "boot-file": text(), "server-name": text(), "hostname": f"0x{n}",
             "options": {"root-path": text(), "option-224": "0x" + octets()}} |
            ({"client-id": chance.randbytes(9).hex()} if n % 2 else
             {"circuit-id": "0x" + (f"0x{n}".encode().hex() + octets() if n % 4 else f"{n + 200 * (n < 50):02x}")}) |
            ({"comment": text()} if kind == "kea" else {}) for n in range(1, 61)]}]}]}))
    (tmp_path / "theirs").write_text(run("settings", "export", kind, tmp_path / "ours"))
    (tmp_path / "again").write_text(run("import", kind, tmp_path / "theirs"))
    assert hosts(tmp_path / "again") == hosts(tmp_path / "ours")
