"""Kea's control API: reservations and subnets, which Debian's Kea has no commands for; errors and roles; and failover.

Kea 2.2 has no free commands for reservations and subnets, so ours follow Kea's manual, and the searches follow the source of
3.0.4. The code of these clients has run unchanged, outside the test suite. The first four used three nodes and the service
address, without their applications' pages and background jobs.
- devon-mar/netbox-kea (baa0e67): status, subnets, every lease search, pages, and deleting a lease, in IPv4 and IPv6.
- netbox-kea-ng, marcinpsk/netbox-kea (9c21e4e): leases, subnets, statistics, and listing, adding, editing and deleting
  reservations, in IPv4 and IPv6. Version 3.15.3 did the same with one node, and also its catalogue and its `persist`.
- Foreman's provider, theforeman/smart-proxy pull request 949 (51e195c): loading subnets, and adding and deleting a
  reservation with its boot file.
- NetAlertX, plugin KEALSS (ac79630): importing the IPv4 leases as devices.
- pyisckea (a4a3c5d) and pykeadhcp (aca138a): status, subnets, leases and reservations of both families. Their IPv4 lease
  searches by host name and client ID fail, because they expect one lease where Kea sends a list.
"""
import csv
import json
import os
import re
import subprocess

import https
import pytest
from commands import ctl
from conftest import LEASEHOLD, ROOT, apply_settings, ask_for_text, no_crash, offline_ca_lab
from dhcp6 import ia_na, ia_pd
from https import JSON
from kea_api import ask, basic, ids, post
from kea_shell import kea_shell, signed_in
from lab import LAN6, client_words, wait_for
from rawclient import DISCOVER, NAK, RawClient
from rawclient6 import Cable, Client6

SETTINGS = f"""\
options: {{domain-name-servers: [192.168.77.53]}}
classes: [{{name: lab}}]
networks:
  - name: lan
    authoritative: yes
    subnets:
      - subnet: 192.168.77.0/24
        kea-id: 7
        pools: [{{range: 192.168.77.100-192.168.77.102, exclude: [192.168.77.101]}}]
        options: {{routers: [192.168.77.254]}}
        reservations:
          - {{hw-address: "02:00:00:00:00:99", address: 192.168.77.9, hostname: printer, address6: "::9"}}
          - {{remote-id: dsl-1, address: 192.168.77.8}}
    ipv6:
      subnets: [{{subnet: "{LAN6}::/64", kea-id: 7}}, {{subnet: "fd00:77::/64"}}]
      delegation: [{{prefix: "2001:db8:8000::/48", length: 56}}]
  - name: far
    subnets: [{{subnet: 10.4.0.0/16, pools: [{{range: 10.4.0.1-10.4.255.254}}]}}]
"""
FAR = 0x0a040000 // 2
SERVICE = "192.168.77.5"


@pytest.fixture(scope="module")
def node():
    with offline_ca_lab(1, families="46") as lab:
        https.offer(lab.nodes[1])
        lab.start(SETTINGS)
        yield lab.nodes[1]
        no_crash(lab)


def stored(node, name):
    return json.loads(ask_for_text(node, "GET", f"/v1/reservations/{name}")[2]).get("reservation")


def index(node):
    return node.sql("select count(*), max(version) from reservations")


def test_both_lists_of_subnets_agree_and_null_is_no_argument(node):
    body = json.dumps({"command": "subnet4-list", "arguments": None})
    [answer] = post(node, body, JSON | basic(node.tokens["read"]), "/kea/4")[2]
    listed = {s["subnet"]: s["shared-network-name"] for s in answer["arguments"]["subnets"]}
    assert listed == {s["subnet"]: None for s in ask(node, "config-get")["Dhcp4"]["subnet4"]} != {}


def test_subnets_keep_their_ids(node):
    before = ids(node, 4), ids(node, 6)
    assert before[0] == {"192.168.77.0/24": 7, "10.4.0.0/16": FAR}
    assert before[1] == {f"{LAN6}::/64": 7, "fd00:77::/64": 1649192414}  # the same in every release
    more = '  - {name: first, subnets: [{subnet: 10.0.0.0/24}], ipv6: {subnets: [{subnet: "2001:db8::/64"}]}}\n'
    apply_settings(node.lab, SETTINGS.replace("networks:\n", "networks:\n" + more))
    assert all(then.items() < now.items() for then, now in zip(before, (ids(node, 4), ids(node, 6))))
    apply_settings(node.lab, SETTINGS)

    for taken in (7, FAR):
        text = SETTINGS + f"  - {{name: more, subnets: [{{subnet: 10.9.0.0/24, kea-id: {taken}}}]}}\n"
        status, _, answer = ask_for_text(node, "PUT", "/v1/settings", text)
        assert status == 422 and f"another subnet has the kea-id {taken}" in answer


def test_a_subnet_has_what_it_inherits(node):
    [subnet] = ask(node, "subnet4-get", {"id": 7})["subnet4"]
    assert {o["name"]: o["data"] for o in subnet["option-data"]} == {"routers": "192.168.77.254",
                                                                     "domain-name-servers": "192.168.77.53"}
    assert [p["pool"] for p in subnet["pools"]] == ["192.168.77.100-192.168.77.100", "192.168.77.102-192.168.77.102"]
    assert {h.get("flex-id") for h in subnet["reservations"]} == {None, b"dsl-1".hex(":")}
    assert ask(node, "subnet4-get", {"subnet": "192.168.77.0/24"})["subnet4"] == [subnet]
    assert subnet in ask(node, "config-get")["Dhcp4"]["subnet4"]
    ask(node, "subnet4-get", {"id": 8}, 3)
    [subnet] = ask(node, "subnet6-get", {"id": 7}, family=6)["subnet6"]
    assert subnet["pd-pools"][0]["delegated-len"] == 56
    assert subnet["reservations"][0]["ip-addresses"] == [f"{LAN6}::9", "fd00:77::9"]


def test_reservations_are_searched_in_all_subnets(node):
    for family, address in ((4, "192.168.77.9"), (6, f"{LAN6}::9")):
        for by, arguments in (("hostname", {"hostname": "Printer"}), ("hostname", {"hostname": "printer", "subnet-id": 7}),
                              ("address", {"ip-address": address}),
                              ("id", {"identifier-type": "hw-address", "identifier": "02:00:00:00:00:99"})):
            [host] = ask(node, f"reservation-get-by-{by}", arguments, family=family)["hosts"]
            assert (host["hostname"], host["subnet-id"]) == ("printer", 7)
    for arguments in ({"hostname": "print"}, {"hostname": "printer", "subnet-id": FAR}):
        assert ask(node, "reservation-get-by-hostname", arguments, 3) == {"hosts": []}
    assert "'hostname'" in ask(node, "reservation-get-by-hostname", {"hostname": ""}, 1)


def test_client_libraries_find_the_hooks_and_the_columns_of_kea_3(node):
    for family in (4, 6):
        hooks = ask(node, "config-get", family=family)[f"Dhcp{family}"]["hooks-libraries"]
        assert hooks == [{"library": f"libdhcp_{name}_cmds.so"} for name in ("lease", "stat", "host", "subnet")]
        assert ask(node, f"stat-lease{family}-get", family=family)["result-set"]["columns"][4] == "declined-addresses"


def test_a_reservation_is_added_read_changed_and_deleted(node):
    host = {"subnet-id": 7, "hw-address": "02:00:00:00:01:01", "ip-address": "192.168.77.21", "hostname": "build.example",
            "next-server": "192.168.77.2", "boot-file-name": "pxelinux.0", "server-hostname": "tftp", "client-classes": ["lab"],
            "user-context": {"comment": "rack \"7\" <b>é"}}
    options = [{"name": "domain-search", "data": "a.example, b.example"},
               {"code": 224, "csv-format": False, "data": "0102", "always-send": True}]
    key = {"subnet-id": 7, "identifier-type": "hw-address", "identifier": host["hw-address"]}
    ask(node, "reservation-add", {"reservation": {**host, "option-data": options}})
    got = ask(node, "reservation-get", key)
    assert got.items() > host.items() and all(sent.items() < o.items() for sent,
                                              o in zip(options, got["option-data"], strict=True))
    assert ask(node, "reservation-get", {"subnet-id": 7, "ip-address": "192.168.77.21"}) == got
    assert "token operate" in ask_for_text(node, "GET", "/v1/activity")[2]

    # What Kea's form does not show survives an update.
    whole = stored(node, "192.168.77.21") | {"tags": ["kept"], "address6": [f"{LAN6}::21"]}
    whole["options"]["option-119"] = whole["options"].pop("domain-search")  # that name would set the option of DHCPv6 too
    assert ask_for_text(node, "PUT", "/v1/reservations/192.168.77.21", json.dumps(whole))[0] == 200
    ask(node, "reservation-update", {"reservation": {**got, "ip-address": "192.168.77.22"}})
    assert stored(node, "192.168.77.22") == whole | {"address": "192.168.77.22"}
    got6 = ask(node, "reservation-get", key, family=6)
    ask(node, "reservation-update", {"reservation": {k: got6[k] for k in ("subnet-id", "hw-address", "ip-addresses")}}, family=6)
    assert stored(node, "192.168.77.22") == whole | {"address": "192.168.77.22"}
    assert "both IPv4 and IPv6" in ask(node, "reservation-del", key, 1)
    ask(node, "reservation-update", {"reservation": {**got6, "ip-addresses": []}}, family=6)
    ask(node, "reservation-del", key)
    ask(node, "reservation-del", key, 3)
    ask(node, "reservation-update", {"reservation": host}, 1)

    ask(node, "reservation-add", host)  # without "reservation", as one version of Foreman's provider sends it
    ask(node, "reservation-del", {"subnet-id": 7, "ip-address": "192.168.77.21"})
    assert stored(node, "192.168.77.21") is None


def test_subnet_0_has_the_global_reservations(node):
    host = {"subnet-id": 0, "hw-address": "02:00:00:00:02:01", "hostname": "roamer", "client-classes": ["lab"]}
    key = {"subnet-id": 0, "identifier-type": "hw-address", "identifier": host["hw-address"]}
    ask(node, "reservation-get-all", {"subnet-id": 0}, 3)
    ask(node, "reservation-get", key | {"identifier": "02:00:00:00:00:99"}, 3)
    ask(node, "reservation-add", {"reservation": host})
    ask(node, "reservation-add", {"reservation": {**host, "subnet-id": 7, "ip-address": "192.168.77.23"}})
    assert node.sql("select count(*) from reservations where hostname = 'roamer' and network is null") == [(1,)]
    got = ask(node, "reservation-get", key)
    assert got.items() > host.items() and ask(node, "reservation-get-all", {"subnet-id": 0})["hosts"] == [got]
    assert {h["subnet-id"] for h in ask(node, "reservation-get-by-hostname", {"hostname": "roamer"})["hosts"]} == {0, 7}
    assert got not in ask(node, "reservation-get-all", {"subnet-id": 7})["hosts"]
    assert [h | {"subnet-id": 0} for h in ask(node, "config-get")["Dhcp4"]["reservations"]] == [got]

    # The exports have it, though a command made it.
    assert json.loads(node.ctl("settings", "export", "kea"))["Dhcp4"]["reservations"][0]["hostname"] == "roamer"
    rows = csv.DictReader(node.ctl("reservation", "export", "--format", "csv").splitlines())
    assert sorted(r["network"] for r in rows if r["hostname"] == "roamer") == ["", "lan"]
    assert "02:00:00:00:02:01 in every network: it has no address" in ctl(node, "reservation", "export", "--format", "rsc")[2]

    # One reservation serves both families.
    ask(node, "reservation-update", {"reservation": {**host, "option-data": [{"name": "dns-servers", "data": "2001:db8::53"}]}},
        family=6)
    assert ask(node, "reservation-get", key, family=6)["option-data"][0]["data"] == "2001:db8::53"
    assert ask(node, "reservation-get", key) == got
    for family in 4, 6:
        assert "both IPv4 and IPv6" in ask(node, "reservation-del", key, 1, family=family)
    ask(node, "reservation-update", {"reservation": host}, family=6)
    ask(node, "reservation-del", key)
    ask(node, "reservation-get", key, 3)
    ask(node, "reservation-del", key | {"subnet-id": 7})


@pytest.mark.parametrize("own, other", [(4, 6), (6, 4)])
@pytest.mark.parametrize("kind, identifier", [("hw-address", "02:00:00:00:02:02"), ("duid", "00:04:02:02")])
def test_one_family_leaves_the_host_of_the_other_alone(node, own, other, kind, identifier):
    bare, key = {"subnet-id": 0, kind: identifier}, {"subnet-id": 0, "identifier-type": kind, "identifier": identifier}
    host = bare | {"hostname": "pc", "client-classes": ["lab"], "comment": "x"}
    ask(node, "reservation-add", {"reservation": host}, family=own)
    before = ask(node, "reservation-get", key, family=own)
    assert "both IPv4 and IPv6" in ask(node, "reservation-del", key, 1, family=other)
    assert "both IPv4 and IPv6" in ask(node, "reservation-update", {"reservation": bare | {"hostname": "ws"}}, 1, family=other)
    ask(node, "reservation-update", {"reservation": bare}, family=other)
    assert ask(node, "reservation-get", key, family=own) == before
    ask(node, "reservation-update", {"reservation": bare | {"hostname": "ws"}}, family=own)
    ask(node, "reservation-del", key, family=own)


def test_a_client_of_ipv6_gets_its_reservation(node):
    with Cable(node.lab, node.lab.add_client("six", "02:00:00:00:aa:06")) as cable:
        client = Client6(cable)
        host = {"subnet-id": 7, "duid": client.duid.hex(":"), "ip-addresses": [f"{LAN6}::66"],
                "prefixes": ["2001:db8:8000:6600::/56"]}
        ask(node, "reservation-add", {"reservation": {**host, "option-data": [{"name": "dns-servers", "data": "2001:db8::53"}]}},
            family=6)
        assert {f"{LAN6}::66", "2001:db8:8000:6600::/56"} < {lease.text for ia in client.obtain(ia_na(), ia_pd()).ias
                                                             for lease in ia.leases}
    got = ask(node, "reservation-get", {"subnet-id": 7, "ip-address": f"{LAN6}::66"}, family=6)
    assert got.items() > host.items() and got["option-data"][0]["data"] == "2001:db8::53"
    assert got in ask(node, "reservation-get-all", {"subnet-id": 7}, family=6)["hosts"]
    assert all("duid" not in h for h in ask(node, "reservation-get-all", {"subnet-id": 7})["hosts"])
    ask(node, "reservation-del", {"subnet-id": 7, "identifier-type": "duid", "identifier": host["duid"]}, family=6)


def test_pages_have_everything_once(node, tmp_path):
    """More than fit into one call to the event loop, with long runs of rows that are not wanted."""
    def address(i):
        return f"10.4.{i // 250}.{i % 250 + 1}"

    hosts = [{"hw-address": f"02:00:00:01:{i // 256:02x}:{i % 256:02x}", "address": address(5000 + i)} for i in range(1100)]
    for part in (hosts[:1000], hosts[1000:]):
        assert ask_for_text(node, "POST", "/v1/reservations:import", json.dumps({"reservations": part}), JSON)[0] == 200
    seen, cursor = [], {}
    for _ in range(12):
        page = ask(node, "reservation-get-page", {"limit": 100, **cursor})
        seen, cursor = seen + [h["ip-address"] for h in page["hosts"]], page["next"]
    ask(node, "reservation-get-page", {"limit": 100, **cursor}, 3)
    assert sorted(seen) == sorted(["192.168.77.8", "192.168.77.9", *(h["address"] for h in hosts)])
    assert len(ask(node, "reservation-get-all", {"subnet-id": FAR})["hosts"]) == 1100
    assert ask(node, "reservation-get", {"subnet-id": FAR,
                                         "ip-address": hosts[-1]["address"]})["hw-address"] == hosts[-1]["hw-address"]

    (tmp_path / "leases.csv").write_text("address,hwaddr,client_id,valid_lifetime,expire,hostname\n" + "".join(
        f"{address(i)},02:00:00:02:{i // 256:02x}:{i % 256:02x},,4294967295,8000000000,same\n" for i in reversed(range(700))))
    node.ctl("lease", "import", "kea", str(tmp_path / "leases.csv"))
    seen = []
    for count in (300, 300, 100):
        page = ask(node, "lease4-get-page", {"from": seen[-1] if seen else "start", "limit": 300})
        assert page["count"] == count
        seen += [lease["ip-address"] for lease in page["leases"]]
    assert seen == [address(i) for i in range(700)]
    assert [lease["ip-address"] for lease in ask(node, "lease4-get-by-hostname", {"hostname": "same"})["leases"]] == seen
    assert ask(node, "lease4-get-all", {"subnets": [7]}, 3) == {"leases": []}
    for arguments in {"state": 0}, {"state": "assigned", "subnet-id": FAR}:
        assert [lease["ip-address"] for lease in ask(node, "lease4-get-by-state", arguments)["leases"]] == seen
    for arguments in {"state": 1}, {"state": "released"}, {"state": 0, "subnet-id": 7}:
        assert ask(node, "lease4-get-by-state", arguments, 3) == {"leases": []}
    assert "'state'" in ask(node, "lease4-get-by-state", {"state": "lost"}, 1)


def test_a_deleted_lease_keeps_its_address_from_others(node):
    namespace = node.lab.add_client("four", "02:00:00:00:aa:04")
    first, second, late, known = (RawClient(node.lab, namespace, mac=bytes([2, 0, 0, 0, 0, n])) for n in (1, 2, 3, 0x99))
    assert first.obtain() and second.obtain()
    assert "is free at 2" in ask(node, "lease4-del", {"ip-address": first.address, "subnet-id": 7})
    assert [lease["ip-address"] for lease in ask(node, "lease4-get-all", {"subnets": [7]})["leases"]] == [second.address]
    assert late.reboot(first.address).type == NAK
    late.new_transaction()
    late.send(DISCOVER)
    assert known.obtain() and late.receive(0.01) is None  # the pool is still full
    host = {"subnet-id": 7, "hw-address": late.mac.hex(":"), "ip-address": first.address}
    assert "is held by" in ask(node, "reservation-add", {"reservation": host}, 1)
    for client in (first, second, late, known):
        client.close()


GOOD = {"subnet-id": 7, "hw-address": "02:00:00:00:02:01", "ip-address": "192.168.77.31"}


@pytest.mark.parametrize("change, named", [
    ({"flex-id": "'x'"}, "'flex-id'"), ({"ip-addresses": []}, "'ip-addresses'"), ({"user-context": {"owner": "x"}}, "'owner'"),
    ({"hostname": 5}, "'hostname'"), ({"hostname": "a\nb"}, "'hostname'"), ({"client-id": "01:02"}, "exactly one"),
    ({"hw-address": "nonsense"}, "nonsense"), ({"ip-address": "10.4.0.1"}, "not in 192.168.77.0/24"),
    ({"subnet-id": 8}, "'subnet-id'"),
    ({"subnet-id": 0}, "global"), ({"subnet-id": "7"}, "'subnet-id'"), ({"ip-address": "192.168.77.9"}, "02:00:00:00:00:99"),
    ({"next-server": "tftp.example"}, "next-server"), ({"client-classes": ["none-such"]}, "none-such"),
    ({"option-data": [{"name": "none-such", "data": "1"}]}, "none-such"),
    ({"option-data": [{"name": "routers", "data": "a, 10.0.0.1"}]}, "routers"),
    ({"option-data": [{"name": "routers", "data": "10.0.0.1"}, {"code": 3, "data": "10.0.0.2"}]}, "twice"),
    ({"option-data": [{"code": 1, "space": "isc", "data": "1"}]}, "'space'"),
    ({"option-data": [{"code": 3, "colour": 1}]}, "'colour'"),
])
def test_what_cannot_be_kept_is_refused_by_name(node, change, named):
    before = index(node)
    assert named in ask(node, "reservation-add", {"reservation": GOOD | change}, 1)
    assert index(node) == before


def test_a_reservation_of_the_settings_stays(node):
    assert "in the settings" in ask(node, "reservation-del", {"subnet-id": 7, "ip-address": "192.168.77.8"}, 1)
    assert "the settings" in ask(node, "reservation-update", {"reservation": GOOD | {"hw-address": "02:00:00:00:00:99"}}, 1)


def test_an_identifier_of_several_reservations_changes_none(node):
    """Two switches have a port of the same name, and Kea's form shows only that."""
    ports = [{"circuit-id": "port1", "remote-id": f"switch{n}", "address": f"192.168.77.4{n}"} for n in (1, 2)]
    for port in ports:
        assert ask_for_text(node, "POST", "/v1/reservations", json.dumps(port))[0] == 200
    before = index(node)
    got = ask(node, "reservation-get", {"subnet-id": 7, "ip-address": "192.168.77.42"})
    key = {"subnet-id": 7, "identifier-type": "circuit-id", "identifier": got["circuit-id"]}
    assert "several" in ask(node, "reservation-update", {"reservation": got | {"ip-address": "192.168.77.43"}}, 1)
    assert "several" in ask(node, "reservation-del", key, 1)
    assert index(node) == before
    ask(node, "reservation-del", {"subnet-id": 7, "ip-address": "192.168.77.42"})
    ask(node, "reservation-del", key)


def test_a_client_keeps_its_ipv4_address_when_the_ipv6_part_is_taken_away(node):
    client = RawClient(node.lab, node.lab.add_client("dual", "02:00:00:00:aa:07"), mac=bytes([2, 0, 0, 0, 4, 1]))
    both = {"hw-address": client.mac.hex(":"), "duid": "00:04:01:02", "address": "192.168.77.44", "address6": f"{LAN6}::44"}
    assert ask_for_text(node, "POST", "/v1/reservations", json.dumps(both))[0] == 200
    got = ask(node, "reservation-get", {"subnet-id": 7, "ip-address": both["address6"]}, family=6)
    ask(node, "reservation-update", {"reservation": got | {"ip-addresses": []}}, family=6)
    assert stored(node, both["address"]) == {"hw-address": both["hw-address"], "hw-type": 1, "address": both["address"]}
    assert client.obtain().yiaddr == both["address"]
    client.close()


def test_exports_for_kea_have_the_ids_of_its_api(node):
    client = RawClient(node.lab, node.lab.add_client("export", "02:00:00:00:aa:08"), mac=bytes([2, 0, 0, 0, 0, 0x99]))
    assert client.obtain()
    client.close()
    for family, flags in ((4, []), (6, ["--ipv6"])):
        [config] = json.loads(node.ctl("settings", "export", "kea", *flags)).values()
        exported = {s["subnet"]: s["id"] for n in config["shared-networks"] for s in n[f"subnet{family}"]}
        assert exported == ids(node, family)
        rows = csv.DictReader(node.ctl("lease", "export", "--format", "kea", *flags).splitlines())
        leases = ask(node, f"lease{family}-get-all", family=family)["leases"]
        listed = {(lease["ip-address"], lease["subnet-id"]) for lease in leases}
        assert listed <= {(row["address"], int(row["subnet_id"])) for row in rows}


def test_config_write_succeeds_unless_it_names_a_file(node):
    assert "stored at once" in ask(node, "config-write")
    assert "'filename'" in ask(node, "config-write", {"filename": "kea.json"}, 1)


def test_other_commands_name_our_way(node):
    for command, way in (("config-set", "network.yaml"), ("subnet4-add", "network.yaml"), ("lease4-add", "lease import"),
                         ("dhcp-disable", "node drain"), ("ha-heartbeat", "leasehold status"), ("lease6-get", "/kea/6"),
                         ("", "list-commands")):
        assert way in ask(node, command, {}, 2)


def test_the_manual_has_the_commands(node):
    with open(os.path.join(ROOT, "docs", "API.md")) as f:
        cells = re.findall(r"^\| (`.*?) \| (?:read|operate) \|", f.read().partition("### Commands")[2], re.M)
    listed = {name.replace("N", family) for cell in cells for name in re.findall("`(.*?)`", cell) for family in "46"}
    assert listed == {*ask(node, "list-commands"), *ask(node, "list-commands", family=6)}


def test_bad_requests_get_keas_form_of_an_error(node):
    good = JSON | basic(node.tokens["operate"])
    add = json.dumps({"command": "reservation-add", "arguments": {"reservation": GOOD}})
    before = index(node)
    cookie = post(node, json.dumps({"token": node.tokens["admin"]}), JSON, "/v1/session")[1]["Set-Cookie"].split(";")[0]
    for body, headers, status, named in (
            ("", good, 200, "not valid JSON"), (add[:-1], good, 200, "not valid JSON"),
            ("[" * 3000, good, 200, "not valid JSON"), ("[" * 100000, good, 200, "too many"),
            ("[]", good, 200, "'command'"), ("{}", good, 200, "'command'"), ('{"command": 1}', good, 200, "'command'"),
            ('{"command": "config-get", "arguments": []}', good, 200, "'arguments'"),
            ('{"command": "config-get", "service": ["d2"]}', good, 200, "'service'"),
            (add[:-1] + ', "dry-run": true}', good, 200, "'dry-run'"), (add + " " * 300000, good, 413, "longer"),
            (add, good | {"Content-Type": "text/plain"}, 200, "application/json"),
            (add, JSON | basic(node.tokens["read"]), 403, "operate"), (add, JSON, 401, "Basic"),
            (add, JSON | basic("wrong"), 401, "Basic"),
            (add, JSON | {"Authorization": "Basic !"}, 401, "Basic"), (add, JSON | {"Cookie": cookie}, 401, "Basic")):
        got, sent, [answer] = post(node, body, headers)
        assert (got, answer["result"]) == (status, 1) and named in answer["text"], (body[:80], answer)
        assert "Basic" not in sent.get("WWW-Authenticate", "")
    assert index(node) == before
    assert post(node, '{"sql": "select 1"}', good, "/v1/sql")[0] == 401


def test_the_service_overrides_the_path(node):
    body = json.dumps({"command": "config-get", "service": ["dhcp6", "dhcp4"], "arguments": {}})
    answers = post(node, body, JSON | {"Authorization": f"Bearer {node.tokens['read']}"}, "/kea/4/")[2]
    assert [list(answer["arguments"]) for answer in answers] == [["Dhcp6"], ["Dhcp4"]]


def start_as_init_says(lab):
    """The nodes get the settings, the certificates and the HTTPS that `leasehold init` writes. Returns the CA and a
    cluster token."""
    pki, etc = os.path.join(lab.folder, "init"), os.path.join(lab.folder, "etc")
    lab.run_in(lab.switch, LEASEHOLD, "init", "--interface", "lan0", "--subnet", "192.168.77.0/24", "--router", "none", "--dns",
               "none",
               "--nodes", ",".join(n.address for n in lab.nodes.values()), "--pool", "192.168.77.4-192.168.77.99", "--web", "yes",
               "--service-address", SERVICE, "--folder", pki, "--config", f"{etc}/node.yaml")
    for node in lab.nodes.values():
        with open(f"{pki}/node-{node.number}/node.yaml") as f:
            section = f.read().split("  https:\n")[1]
        node.api = ", https: {%s}" % ", ".join(section.replace(etc, f"{pki}/node-{node.number}").strip().split("\n"))
    with open(f"{pki}/node-1/network.yaml") as f:
        lab.start(f.read())
    return pki, lab.nodes[1].ctl("token", "add", "netbox", "--role", "operate").strip()


def addresses_in(certificate):
    names = subprocess.check_output(["openssl", "x509", "-in", certificate, "-noout", "-ext", "subjectAltName"], text=True)
    return re.findall(r"IP Address:([\d.]+)", names)


def test_one_url_outlives_the_node_that_took_a_reservation():
    with offline_ca_lab() as lab:
        pki, token = start_as_init_says(lab)
        lab.run_in(lab.switch, LEASEHOLD, "pki", "renew", "1", "--folder", pki)
        lab.run_in(lab.switch, LEASEHOLD, "init", "--join", "192.168.77.4", "--folder", pki,
                   "--config", f"{lab.nodes[1].folder}/node.yaml")
        assert [addresses_in(f"{pki}/node-{n}.pem") for n in (1, 4)] == [[f"192.168.77.{n}", SERVICE] for n in (1, 4)]
        desk = lab.add_client("desk", "02:00:00:00:aa:01")
        lab.ip(desk, "address", "add", "192.168.77.240/24", "dev", "eth0")

        def shell(command, arguments=None, address=SERVICE):
            return (kea_shell(desk, signed_in(address, f"{pki}/ca.pem", token), command, arguments) or [{}])[0]

        def pid():
            return shell("status-get").get("arguments", {}).get("pid")

        def answering():
            return {n.process.pid: n for n in lab.nodes.values() if n.is_running()}[wait_for(pid)]

        holder = answering()
        [subnet] = shell("subnet4-list")["arguments"]["subnets"]
        host = {"subnet-id": subnet["id"], "hw-address": "02:00:00:00:03:01", "ip-address": "192.168.77.201"}
        assert shell("reservation-add", {"reservation": host}, holder.address)["result"] == 0
        holder.kill()

        real = lab.add_client("real", host["hw-address"])
        lab.spawn(real, *client_words("udhcpc", lab, real))
        assert wait_for(lambda: " 192.168.77.201/" in lab.ip(real, "address", "show", "dev", "eth0"))
        assert wait_for(lambda: shell("lease4-get", {"ip-address": "192.168.77.201"}).get("result") == 0)
        last = answering()
        [other] = set(lab.nodes.values()) - {holder, last}

        other.kill()
        assert wait_for(lambda: not last.is_ready())
        assert shell("lease4-get-all", address=last.address)["result"] == 0
        refused = shell("lease4-del", {"ip-address": "192.168.77.201"}, last.address)
        assert refused["result"] == 1 and "no quorum" in refused["text"], refused
        no_crash(lab, killed=(holder.number, other.number))
