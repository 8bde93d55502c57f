"""A token or an account that is limited to some networks changes no row of another one, by any path."""
import json
import time

import pytest
from browser import Browser
from commands import leasehold
from conftest import apply_settings, ask_for_text, equal_rows, no_crash, offline_ca_lab
from https import JSON, ask, offer
from identity_providers import CLIENT, SECRET, OwnProvider
from lab import run, wait_for
from office import Page
from openapi import check
from sign_in import Visitor, session
from versions import OLDER

SETTINGS = """\
names: {zone: campus.example, records: {www: 10.2.0.80}}
networks:
  - {name: lan, subnets: [{subnet: 192.168.77.0/24}]}
  - name: physics
    subnets: [{subnet: 10.1.0.0/24, pools: [{range: 10.1.0.100-10.1.0.200}],
               reservations: [{hw-address: "02:00:00:00:01:02", address: 10.1.0.2}]}]
    ipv6: {subnets: [{subnet: "2001:db8:1::/64"}], delegation: [{prefix: "2001:db8:1000::/40", length: 56}]}
  - {name: lab, subnets: [{subnet: 10.3.0.0/24}]}
  - name: chemistry
    subnets: [{subnet: 10.2.0.0/24, pools: [{range: 10.2.0.100-10.2.0.200}]}]
    ipv6: {subnets: [{subnet: "2001:db8:2::/64"}]}
"""
PASSWORD = "a long enough phrase"
DUID = "000300010200000000"  # without its last octet
CSV = {"Content-Type": "text/csv"}
STATE = ("select address, state, hostname from leases", "select * from reservations", "select * from blocks",
         "select * from labels", "select name, address from names", "select version from settings")


def lease(address, **more):
    client = {"duid": DUID + address[-2:], "iaid": 1} if ":" in address else {"hw_address": mac(address)}
    return {"address": address, "expires_at_ms": int(time.time() + 3600) * 1000, **client, **more}


def mac(address):
    return "02:00:" + bytes(map(int, address.split("."))).hex(":")


def host(address, **more):
    return {"hw-address": mac(address), "address": address, **more}


def send(node, headers, method, path, body=None, more=None):
    text = body if body is None or isinstance(body, str) else json.dumps(body)
    status, answered, said = ask(node, method, path, body=text, headers={**JSON, **headers, **(more or {})})
    check(method, path, status, answered, said)
    return status, json.loads(said)


def bearer(node, *words):
    return {"Authorization": "Bearer " + node.ctl("token", "add", *words).strip()}


def state(node):
    return [sorted(node.sql(query), key=str) for query in STATE]


@pytest.fixture(scope="module")
def lab():
    with offline_ca_lab() as lab:
        for node in lab.nodes.values():
            offer(node)
        lab.start(SETTINGS)
        node = lab.nodes[1]
        lab.physics = bearer(node, "physics", "--role", "operate", "--networks", "physics, lab")
        lab.admin = bearer(node, "boss", "--role", "admin")
        leases = [lease("10.1.0.110", hostname="scope"), lease("10.2.0.110", hostname="flask"), lease("2001:db8:2::110")]
        for method, path, body in (("POST", "/v1/leases:import", {"leases": leases}),
                                   ("POST", "/v1/reservations", host("10.1.0.10")),
                                   ("POST", "/v1/reservations", host("10.2.0.10", hostname="printer")),
                                   ("PUT", "/v1/blocks/address/10.2.0.150", None),
                                   ("PUT", "/v1/blocks/hw-address/02:00:00:00:66:66", None)):
            assert send(node, lab.admin, method, path, body)[0] == 200
        yield lab
        no_crash(lab)


CHEMISTRY, EVERYWHERE = "is in the network chemistry", "every network"
REFUSED = [
    ("POST", "/v1/leases/10.2.0.110:revoke", None, CHEMISTRY),
    ("POST", "/v1/leases/10.2.0.110:release", {"force": True}, CHEMISTRY),
    ("POST", "/v1/leases/2001:db8:2::110:revoke", None, CHEMISTRY),
    ("POST", "/v1/leases/10.2.0.110:make-static", None, CHEMISTRY),
    ("POST", "/v1/leases/10.1.0.110:block", None, EVERYWHERE),
    ("POST", "/v1/machines/10.1.0.110:block", None, EVERYWHERE),
    ("POST", "/v1/machines/02:00:00:00:66:66:unblock", None, EVERYWHERE),
    ("POST", "/v1/machines/10.1.0.110:label", {"label": "Ours"}, EVERYWHERE),
    ("POST", "/v1/leases/10.1.0.110:label", {"label": "Ours"}, EVERYWHERE),
    ("POST", "/v1/leases:import", {"leases": [lease("10.1.0.120"), lease("10.2.0.120")]}, CHEMISTRY),
    ("POST", "/v1/leases:import?dry-run=yes", {"leases": [lease("2001:db8:2::120")]}, CHEMISTRY),
    ("POST", "/v1/reservations", host("10.2.0.11"), CHEMISTRY),
    ("POST", "/v1/reservations", {"hw-address": mac("10.2.0.11"), "subnet": "10.2.0.0/24", "hostname": "x"}, CHEMISTRY),
    ("POST", "/v1/reservations", {"hw-address": mac("10.2.0.11"), "address6": "2001:db8:2::11"}, CHEMISTRY),
    ("POST", "/v1/reservations", {"hw-address": mac("10.1.0.11"), "hostname": "x"}, EVERYWHERE),
    ("POST", "/v1/reservations", host("10.1.0.11", prefixes=["2001:db8:9900::/48"]), "none of your pools"),
    ("POST", "/v1/reservations", host("10.1.0.11", hostname="Flask"), "flask.campus.example " + CHEMISTRY),
    ("POST", "/v1/reservations", host("10.1.0.11", hostname="printer"), "printer.campus.example " + CHEMISTRY),
    ("POST", "/v1/reservations", host("10.1.0.11", hostname="www"), "belongs to a record"),
    ("POST", "/v1/reservations", host("10.1.0.11", hostname="wpad"), "barred"),
    ("PUT", "/v1/reservations/10.1.0.10", host("10.2.0.11"), CHEMISTRY),  # out of its networks
    ("PUT", "/v1/reservations/10.2.0.10", host("10.1.0.11"), CHEMISTRY),  # and into them
    ("DELETE", "/v1/reservations/10.2.0.10", None, CHEMISTRY),
    ("DELETE", "/v1/reservations/10.1.0.2?edit-settings=yes", None, "needs the role admin"),
    ("POST", "/v1/reservations:import", {"reservations": [host("10.1.0.12"), host("10.2.0.12")]}, CHEMISTRY),
    ("POST", "/v1/reservations:import?dry-run=yes", {"reservations": [host("10.2.0.12")]}, CHEMISTRY),
    ("POST", "/v1/reservations:import?update=yes",
     f"hw-address,address,comment\n{mac('10.1.0.10')},10.1.0.10,new\n{mac('10.2.0.10')},10.2.0.10,new\n", CHEMISTRY),
    ("POST", "/v1/reservations:import?prune=yes&origin=command",
     f"hw-address,address\n{mac('10.1.0.10')},10.1.0.10\n", CHEMISTRY),
    ("PUT", "/v1/blocks/address/10.2.0.151", None, CHEMISTRY),
    ("PUT", "/v1/blocks/address/2001:db8:2::151", None, CHEMISTRY),
    ("PUT", "/v1/blocks/hw-prefix/02:00:0a", None, EVERYWHERE),
    ("DELETE", "/v1/blocks/address/10.2.0.150", None, CHEMISTRY),
    ("DELETE", "/v1/blocks/hw-address/02:00:00:00:66:66", None, EVERYWHERE),
    ("POST", "/v1/leases:revoke?address=10.*", None, CHEMISTRY),
    ("POST", "/v1/machines:release?network=chemistry&dry-run=yes", None, CHEMISTRY),
    ("POST", "/v1/reservations:remove?origin=command", None, CHEMISTRY),
    ("POST", "/v1/blocks:remove?network=chemistry", None, CHEMISTRY),
    ("POST", "/v1/undo", {"undo": [{"reservation": "00000000000000aa", "before": host("10.2.0.13")}]}, CHEMISTRY),
    ("POST", "/v1/undo", {"undo": [{"reservation": "00000000000000aa", "before": host("10.1.0.13")},
                                   {"block": "address", "value": "10.2.0.13", "before": {"comment": ""}}]}, CHEMISTRY),
    ("POST", "/v1/names/beaker:take", {"address": "10.2.0.110"}, CHEMISTRY),
    ("POST", "/v1/names/flask:take", {"address": "10.1.0.110"}, "flask.campus.example " + CHEMISTRY),
]


@pytest.mark.parametrize("method, path, body, words", REFUSED)
def test_what_reaches_beyond_its_networks_is_refused_whole(lab, method, path, body, words):
    node = lab.nodes[2]
    before = state(node)
    status, said = send(node, lab.physics, method, path, body, CSV if isinstance(body, str) else None)
    assert status == 403 and words in said["detail"], said
    assert state(node) == before


def test_it_changes_all_that_is_in_its_networks(lab):
    for method, path, body in (
            ("POST", "/v1/leases:import", {"leases": [lease("10.1.0.130"), lease("10.1.0.131"), lease("2001:db8:1::130")]}),
            ("POST", "/v1/names/scope:take", {"address": "10.1.0.130"}),
            ("POST", "/v1/leases/10.1.0.130:make-static", None),
            ("POST", "/v1/leases/10.1.0.131:release", {"force": True}),
            ("POST", "/v1/leases/2001:db8:1::130:revoke", None),
            ("POST", "/v1/reservations", host("10.1.0.20", hostname="laser", prefixes=["2001:db8:1000:100::/56"])),
            ("POST", "/v1/reservations", host("10.3.0.20", hostname="laser")),  # one host in two of them
            ("PUT", "/v1/reservations/10.1.0.20", host("10.3.0.21", **{"hw-address": mac("10.1.0.20")})),
            ("DELETE", "/v1/reservations/10.3.0.21", None),
            ("POST", "/v1/reservations:import", {"reservations": [host("10.1.0.22"), host("10.3.0.22")]}),
            ("PUT", "/v1/blocks/address/10.1.0.150", None),
            ("DELETE", "/v1/blocks/address/10.1.0.150", None),
            ("GET", "/v1/reservations/10.2.0.10", None)):
        status, said = send(lab.nodes[3], lab.physics, method, path, body)
        assert status == 200 and not said.get("unchanged"), (path, said)
    assert send(lab.nodes[3], lab.physics, "GET", "/v1/access")[1]["networks"] == "physics,lab"
    assert "with the role operate in physics,lab." in json.dumps(send(lab.nodes[3], lab.physics, "GET", "/v1/activity")[1])


def test_a_change_of_many_rows_is_refused_for_its_last_one(lab):
    """The import is so large that its command is compressed, and the removal takes several batches."""
    node = lab.nodes[2]
    rows = [f"02:01:00:00:{n >> 8:02x}:{n & 255:02x},10.3.0.0/24,{'x' * 200},many\n" for n in range(6000)]
    own = "hw-address,subnet,comment,tags\n" + "".join(rows)
    with_foreign = own + "02:01:00:00:ff:ff,10.2.0.0/24,,many\n"
    status, said = send(node, lab.physics, "POST", "/v1/reservations:import", with_foreign, CSV)
    assert status == 403 and CHEMISTRY in said["detail"], said
    assert send(node, lab.admin, "POST", "/v1/reservations:import", with_foreign, CSV)[0] == 200
    assert send(node, lab.physics, "POST", "/v1/reservations:remove?tag=many")[0] == 403
    removed = send(node, lab.physics, "POST", "/v1/reservations:remove?tag=many&network=lab")[1]
    assert removed["changed"] == len(rows)
    assert send(node, lab.physics, "POST", "/v1/undo", {"undo": removed["undo"]})[0] == 200
    assert send(node, lab.admin, "POST", "/v1/reservations:remove?tag=many")[1]["changed"] == len(rows) + 1


def test_the_api_of_kea_has_the_same_limit(lab):
    node = lab.nodes[2]

    def kea(command, **arguments):
        return send(node, lab.physics, "POST", "/kea/4", {"command": command, "arguments": arguments})[1][0]

    ids = {s["subnet"][:5]: s["id"] for s in kea("subnet4-list")["arguments"]["subnets"]}

    def add(address):
        reservation = {"subnet-id": ids[address[:5]], "hw-address": mac(address), "ip-address": address}
        return kea("reservation-add", reservation=reservation)

    before = state(node)
    for said in (add("10.2.0.30"), kea("reservation-del", **{"subnet-id": ids["10.2."], "ip-address": "10.2.0.10"}),
                 kea("lease4-del", **{"ip-address": "10.2.0.110"})):
        assert said["result"] == 1 and CHEMISTRY in said["text"], said
    assert state(node) == before
    assert add("10.1.0.30")["result"] == 0


def is_limited(node, headers):
    """Whether it may block an address of physics, and none of chemistry."""
    return [send(node, headers, "PUT", f"/v1/blocks/address/10.{n}.0.160", {})[0] for n in (1, 2)] == [200, 403]


def test_sessions_keep_the_limit_and_an_account_changes_its_own_password(lab):
    node = lab.nodes[2]
    assert is_limited(node, session(node, token=lab.physics["Authorization"].split()[1]))
    account = {"name": "marie", "role": "operate", "networks": "physics", "password": "the first long phrase"}
    assert send(node, lab.admin, "POST", "/v1/accounts", account)[0] == 200
    hers = session(node, name="marie", password=account["password"])
    assert is_limited(node, hers)
    assert send(node, hers, "PUT", "/v1/password", {"current": account["password"], "password": PASSWORD})[0] == 200
    hers = session(node, name="marie", password=PASSWORD)
    assert is_limited(node, hers)
    node.ctl("account", "role", "marie", "operate", "--networks", "lab")
    assert send(node, hers, "GET", "/v1/access")[0] == 401
    assert [(a["role"], a["networks"]) for a in json.loads(node.ctl("account", "list", "--json"))] == [("operate", "lab")]
    node.ctl("account", "role", "marie", "operate", "--networks", "physics")


def test_the_dashboard_gives_a_limit_and_offers_only_what_it_permits(lab, tmp_path):
    node = lab.nodes[1]
    with Browser(node.namespace, str(tmp_path)) as browser:
        browser.enter(node, "admin", "tokens")
        browser.click("Add a token")
        browser.type("Name", "chemists")
        browser.type("Only in these networks", "chemistry, workshop")
        browser.click("Add the token")
        browser.sees("The settings have no network workshop")
        browser.looks_right("limit-token")
        browser.type("Only in these networks", "chemistry")
        browser.click("Add the token")
        browser.sees("Only in chemistry", "Only in physics, lab")
        browser.looks_right("limited-tokens")
        token = browser.text_of("#secret")

        browser.forget_session()
        browser.open(node, "machine/10.2.0.110")
        browser.sign_in("chemists", token)
        browser.sees("operate in chemistry", "Make static")
        browser.click("Leases and more")
        browser.sees("Stop renewing")
        assert not browser.named("Block") and not browser.named("Rename")
        browser.looks_right("limited-own")
        browser.click("Make static")
        browser.click("Undo")
        browser.sees("Make static")
        browser.go("machine/10.1.0.10")
        browser.sees("Your role cannot change this reservation.")
        browser.looks_right("limited-foreign")
        browser.go("address/10.1.0.99")
        browser.sees("Outside the range")
        assert not browser.named("Reserve")
        browser.go("address/10.2.0.99")
        browser.click("Block the address")
        assert wait_for(lambda: node.sql("select author from blocks where value = '10.2.0.99'") == [("token chemists",)])


def test_a_group_of_the_provider_is_limited_as_the_guide_says():
    with offline_ca_lab(nodes=1) as lab:
        node, provider = lab.nodes[1], OwnProvider(lab)
        offer(node)
        lab.start(SETTINGS)
        provider.start()
        try:
            admin = bearer(node, "boss", "--role", "admin")
            keys = {"issuer": provider.issuer, "client-id": CLIENT, "secret": SECRET, "ca": provider.pem.read_text(),
                    "roles": {"read": "x"}}
            assert send(node, admin, "PUT", "/v1/sign-in/provider", keys)[0] == 200
            assert send(node, admin, "POST", "/v1/accounts", {"name": "marie", "role": "read", "password": PASSWORD})[0] == 200
            for line in Page("guides/ACCESS.md").block("--networks").splitlines():
                node.ctl(*line.split()[1:])
            odd = "CN=Lab.Staff,OU=Физика-file"
            node.ctl("sign-in", "set", f"roles.operate-in.{odd}=physics")
            for group, networks in (("physics-it", "physics,lab"), (odd, "physics")):
                provider.twist = {"claims": {"groups": [group]}, "info": {"groups": [group]}}
                visitor = Visitor(node).sign_in(provider)
                assert (visitor.said["role"], visitor.said["networks"]) == ("operate", networks)
                assert is_limited(node, visitor.headers)
            said = send(node, admin, "POST", "/v1/settings:check", SETTINGS.replace("name: lab,", "name: workshop,"))[1]
            assert "token physics-scripts, account marie, a group of the provider;" in said["warnings"][0]["text"]
        finally:
            provider.stop()


def test_a_limit_that_cannot_be_meant_is_refused(lab):
    node = lab.nodes[1]
    for role, networks, words in (("admin", "physics", "only the role operate"), ("operate", "", "expected names of networks"),
                                  ("operate", ",", "expected names"), ("operate", "phisics", "no network phisics"),
                                  ("operate", ",".join(f"vlan{n}" for n in range(200)), "at most 1000 characters")):
        done = leasehold("token", "add", "x", "--role", role, "--networks", networks, socket_path=node.socket)
        assert done.returncode != 0 and words in done.stderr, done
    done = leasehold("token", "add", "x", "--role", "operate", "--networks", "physics", "--tokens", node.tokens_file)
    assert "leave out --tokens or --networks" in done.stderr
    assert not node.sql("select 1 from tokens where name = 'x'")


def test_a_renaming_is_harmful_and_takes_the_network_from_its_roles(lab):
    node, renamed = lab.nodes[1], SETTINGS.replace("name: physics", "name: optics")
    status, _, text = ask_for_text(node, "PUT", "/v1/settings", renamed.encode(), {"If-Match": "*"})
    harm, = json.loads(text)["harms"]
    assert (status, harm["kind"]) == (409, "role-without-network") and "token physics, account marie" in harm["text"]
    apply_settings(lab, renamed)
    status, said = send(node, lab.physics, "PUT", "/v1/blocks/address/10.1.0.170")
    assert status == 403 and "is in the network optics" in said["detail"]
    apply_settings(lab, SETTINGS)
    assert is_limited(node, lab.physics)


def test_a_restart_and_a_restore_keep_the_limit(lab, tmp_path):
    first, backup, phrase = lab.nodes[1], tmp_path / "backup", tmp_path / "phrase"
    first.stop()
    first.start()
    assert wait_for(first.is_ready) and equal_rows(lab) and is_limited(first, lab.physics)
    phrase.write_text(PASSWORD)
    assert send(first, lab.admin, "PUT", "/v1/snapshot/passphrase", {"passphrase": PASSWORD})[0] == 200
    first.ctl("snapshot", "save", str(backup))
    with offline_ca_lab(nodes=1) as other:
        node = other.nodes[1]
        offer(node)
        node.configure([1], "")
        said = run(node.program, "snapshot", "restore", str(backup), "--config", f"{node.folder}/node.yaml",
                   "--passphrase-file", str(phrase))
        assert "token physics, with the role operate in physics,lab\n" in said
        assert "marie, with the role operate in physics\n" in said
        node.start()
        assert wait_for(node.is_ready)
        assert is_limited(node, lab.physics) and is_limited(node, session(node, name="marie", password=PASSWORD))


def test_no_role_is_limited_while_an_older_node_may_be_a_member():
    with offline_ca_lab(nodes=1) as lab:
        node = lab.nodes[1]
        offer(node)
        node.program, node.environment["OLDER_LEVEL"] = OLDER, "10"
        lab.start(SETTINGS)
        admin = bearer(node, "boss", "--role", "admin")
        limited = {"name": "physics", "role": "operate", "networks": "physics"}
        provider = {"issuer": "https://id.example", "client-id": "c", "secret": "s", "roles": {"operate-in": {"it": ["physics"]}}}
        for request in (("POST", "/v1/tokens", limited), ("POST", "/v1/accounts", {**limited, "password": PASSWORD}),
                        ("PUT", "/v1/sign-in/provider", provider), ("POST", "/v1/sign-in/provider:check", provider)):
            status, said = send(node, admin, *request)
            assert status == 409 and "needs feature level 11" in said["detail"], said
