"""Random changes by every route and through any node are undone: the former state is back, or a later change has refused that.

The routes are read from api.def, and Kea's commands from commands.def. A new one fails here until it has a function in
`Requests`, or stands in `NOT_OF_CLIENTS`.
"""
import collections
import concurrent.futures
import contextlib
import dataclasses
import json
import pathlib
import re
import threading
import time
import urllib.parse

import pytest
from browser import Browser
from chance import chance
from commands import ctl
from conftest import ROOT, ask_for_text, serving
from https import JSON, add_tokens, ask
from lab import PATIENCE_S, wait_for
from openapi import check
from receiver_servers import WebServer

ADMIN = pathlib.Path(ROOT, "server/manage/admin")
ROUTES = {name: (method, path) for method, path, name
          in re.findall(r'^ROUTE\((PUT|POST|DELETE), "([^"]+)", (\w+),', (ADMIN / "http/api.def").read_text(), re.M)}
KEA_CHANGES = set(re.findall(r'^COMMAND\("[^"]+", (\w+), OPERATE,', (ADMIN / "kea/commands.def").read_text(), re.M))

# These change nothing, or only the nodes and the access to them. A revert is taken back by another revert.
NOT_OF_CLIENTS = set("""
    enter_setup run_setup_step add_invitation sign_in sign_out sign_out_all add_account change_account remove_account
    change_password add_token remove_token start_sign_in finish_sign_in check_sign_in put_provider remove_provider try_provider
    set_prefix add_node remove_node rejoin_node drain_node resume_node declare_node_off locate_node transfer_leadership
    add_join_token withdraw_join_token recover finish_upgrade put_receiver remove_receiver try_receiver test_notify
    check_settings renumber_settings put_address_key add_dns_keys remove_dns_key sql verify set_backup_passphrase
    serve_anyway remove_backup_passphrase dismiss_missing_secrets revert_to_snapshot revert_to_backup
    probe_machine wake_machine
    """.split())

NETWORKS = {"physics": 1, "biology": 2}
SETTINGS = """\
networks:
  - {name: lan, subnets: [{subnet: 192.168.77.0/24}]}
""" + "".join(f"""\
  - name: {name}
    names: {{zone: {name}.example}}
    ipv6: {{subnets: [{{subnet: "2001:db8:{n}::/64"}}]}}
    subnets:
      - subnet: 10.{n}.0.0/24
        kea-id: {n}
        pools: [{{range: 10.{n}.0.100-10.{n}.0.200}}]
        options: {{routers: [10.{n}.0.1]}}
        reservations:
          - {{hw-address: "02:00:00:00:0{n}:0a", address: 10.{n}.0.10}}  # the printer
""" for name, n in NETWORKS.items()) + """\
classes:
  - {name: stolen, block: yes, match: {hw-address-prefix: ["02:66", "02:67"]}}
"""
CSV = {"Content-Type": "text/csv"}
lab = serving(SETTINGS)


@dataclasses.dataclass
class Request:
    values: tuple = ()  # of the path's placeholders
    body: object = None
    query: dict = dataclasses.field(default_factory=dict)
    headers: dict = dataclasses.field(default_factory=dict)


def path_of(route, request):
    values = iter(request.values)
    path = re.sub(r"\{\w+\}", lambda _: next(values), ROUTES[route][1])
    return path + "?" * bool(request.query) + urllib.parse.urlencode(request.query)


def encoded(body):
    return body.encode() if isinstance(body, str) else body and json.dumps(body).encode()


def send(node, route, request, token=None):
    """The status and the answer, which agree with openapi.json."""
    method, path, body, given = ROUTES[route][0], path_of(route, request), encoded(request.body), JSON | request.headers
    if token:
        status, headers, text = ask(node, method, path, token, body, headers=given)
    else:
        status, headers, text = ask_for_text(node, method, path, body, given)
    assert status < 500, (path, text)
    check(method, path, status, headers, text)
    return status, json.loads(text)


def get(node, path):
    return json.loads(ask_for_text(node, "GET", path)[2])


def kea_id(node, family, start):
    [answer] = send(node, f"kea{family}", Request(body={"command": f"subnet{family}-list"}))[1]
    return next(s["id"] for s in answer["arguments"]["subnets"] if s["subnet"].startswith(start))


def edit_of(text, **query):
    return Request(body=text, query=query, headers={"If-Match": "*"})


def state_of(node):
    """Everything that an Undo puts back. The reservations and blocks of the settings are in their text."""
    rows = get(node, "/v1/reservations:export")["reservations"]
    of_the_writing = ("author", "put_at", "put_at_ms", "version")
    return {("settings",): get(node, "/v1/settings")["source"],
            **{("reservation", r["id"]): r["reservation"] for r in rows if r["id"]},
            **{("block", b["kind"], b["value"]): {k: v for k, v in b.items() if k not in of_the_writing}
               for b in get(node, "/v1/blocks")["blocks"] if b["origin"] == "command"},
            **{("label", kind, value): text for kind, value, text in node.sql("select kind, value, label from labels")}}


class Requests:
    """Draws a request for each route. There are few hosts, so that changes often meet."""

    def __init__(self, node):
        self.node = node

    def draw(self, name):
        self.network, self.n = chance.choice(sorted(NETWORKS.items()))
        host = chance.randrange(10, 16)
        self.mac, self.address = f"02:00:00:00:0{self.n}:{host:02x}", f"10.{self.n}.0.{host}"
        self.leased, self.holder = f"10.{self.n}.0.{100 + host}", f"02:00:00:01:0{self.n}:{host:02x}"
        self.text = chance.choice(["stolen", "Склад", 'say "no"', f"ticket {chance.randrange(100)}"])
        return getattr(self, name)()

    def words(self):
        place = chance.choice([{"address": self.address}] * 4 + [
            {"address": self.address, "address6": [f"2001:db8:{self.n}::{self.mac[-2:]}"]}, {"subnet": f"10.{self.n}.0.0/24"},
            {"address6": [f"2001:db8:{self.n}::1:{self.mac[-2:]}"]}, {"hostname": f"roamer{self.mac[-2:]}"}])
        more = {"comment": self.text, "tags": ["lab"], "hw-address": [self.mac, f"06{self.mac[2:]}"],
                "options": {"host-name": "x"}}
        return {"hw-address": self.mac, **place, **dict(chance.sample(sorted(more.items()), chance.randrange(3)))}

    def subject(self):
        return chance.choice([("hw-address", self.mac), ("hw-address", self.holder), ("address", self.address),
                              ("address", f"2001:db8:{self.n}::99"), ("hw-prefix", "02:66"), ("client-id", "01:02"),
                              ("duid", "00:03:00:01:02:00:00:00:00:01")])

    def stored(self, name, columns):
        rows = [tuple(row[c] for c in columns) for row in get(self.node, f"/v1/{name}")[name]]
        return chance.choice(sorted(rows)) if rows else None

    def edit(self):
        return {"edit-settings": chance.choice(["yes", "yes", "no"])}

    def add_reservation(self):
        return Request(body=self.words(), query=self.edit())

    def put_reservation(self):
        return Request((self.address,), self.words(), self.edit())

    def delete_reservation(self):
        return Request(self.stored("reservations", ["id"]) or (self.address,), query=self.edit())

    def import_reservations(self):
        if chance.random() < 0.3:
            return Request(body={"reservations": [self.words()]})
        hosts = chance.sample(range(10, 16), 3)
        rows = "".join(f"10.{self.n}.0.{a},02:00:00:00:0{self.n}:{b:02x},c{chance.randrange(3)}\n"
                       for a, b in zip(hosts, chance.choice([hosts, hosts[::-1]])))
        how = chance.choice([{"update": "yes", "partial": "yes"}] * 2 + [{"prune": "yes", "network": self.network}])
        return Request(body=f"ip,mac,comment\n{rows}", query=how | self.edit() | {"accept": "file-outdated"}, headers=CSV)

    def make_static(self):
        return Request((self.leased,), query=self.edit())

    def make_all_static(self):
        other = f"10.{3 - self.n}.0.{chance.randrange(110, 116)}"
        return Request(body={"addresses": [self.leased, other][:chance.randint(1, 2)]})

    def put_block(self):
        return Request(self.subject(), chance.choice([None, {"comment": self.text}]))

    def delete_block(self):
        kind, value = self.stored("blocks", ["kind", "value"]) or self.subject()
        return Request((kind.removesuffix("6"), value), query=self.edit())

    def block_holder(self):
        return Request((self.leased,), chance.choice([None, {"comment": self.text}]))

    def put_label(self):
        return Request(("hw-address", self.holder), {"label": chance.choice(["", self.text, self.text])})

    def label_holder(self):
        return Request((self.leased,), {"label": self.text})

    def block_machine(self):
        return Request((chance.choice([self.mac, self.holder]),), chance.choice([None, {"comment": self.text}]))

    def unblock_machine(self):
        return Request((chance.choice([self.mac, self.holder]),), query=self.edit())

    def label_machine(self):
        return Request((chance.choice([self.mac, self.holder]),), {"label": chance.choice(["", self.text, self.text])})

    def put_settings(self):
        return edit_of(f"{get(self.node, '/v1/settings')['source']}# {self.text}\n")

    def put_network(self):
        n = chance.randrange(200, 204)
        return Request((f"spare{n}",), {"boot-file": self.text, "subnets": [{"subnet": f"10.{n}.0.0/24"}]})

    def delete_network(self):
        spare = re.findall(r"name: (spare\d+)", get(self.node, "/v1/settings")["source"])
        return Request((chance.choice(spare or ["spare"]),))

    def import_leases(self):
        leases = [{"address": f"10.{self.n}.0.{100 + host}", "hw_address": f"{self.holder[:-2]}{host:02x}",
                   "hostname": f"h{host}", "expires_at_ms": int(time.time() + 3600) * 1000} for host in range(10, 16)]
        return Request(body={"leases": leases}, query={"partial": "yes"})

    def release_lease(self):
        return Request((self.leased,), {"force": True})

    revoke_lease = release_lease

    def selection(self, *more):
        return Request(query=chance.choice([{"network": self.network}, {"hw-address": f"02:*:{self.mac[-2:]}"}, *more]))

    def remove_reservations(self):
        return self.selection({"address": self.address, **self.edit()})

    def remove_blocks(self):
        return self.selection({"kind": "hw-address"})

    def release_leases(self):
        return dataclasses.replace(self.selection(), body={"force": True})

    revoke_leases = release_machines = revoke_machines = release_leases
    unreserve_machines = unblock_machines = selection

    def take_name(self):
        return Request((f"pc{chance.randrange(2)}",), {"address": self.leased})

    def sync_names(self):
        return Request()

    def kea4(self):
        host = {"subnet-id": self.n, "hw-address": self.mac, "ip-address": self.address, "hostname": f"k{chance.randrange(9)}"}
        return self.kea({"reservation_add": {"reservation": host}, "reservation_update": {"reservation": host},
                         "reservation_del": {"subnet-id": self.n, "ip-address": self.address},
                         "lease_del": {"ip-address": self.leased}}, "4")

    def kea6(self):
        subnet, address = kea_id(self.node, 6, f"2001:db8:{self.n}:"), f"2001:db8:{self.n}::2:{self.mac[-2:]}"
        host = {"subnet-id": subnet, "duid": f"00:03:00:01:{self.mac}", "ip-addresses": [address],
                "hostname": f"k{chance.randrange(9)}"}
        return self.kea({"reservation_add": {"reservation": host}, "reservation_update": {"reservation": host},
                         "reservation_del": {"subnet-id": subnet, "ip-address": address},
                         "lease_del": {"ip-address": address}}, "6")

    def kea(self, commands, family):
        assert set(commands) == KEA_CHANGES
        name = chance.choice(sorted(commands))
        return Request(body={"command": name.replace("lease", f"lease{family}").replace("_", "-"), "arguments": commands[name]})


DRAWN = sorted(set(ROUTES) - NOT_OF_CLIENTS - {"undo"})
WITHOUT_UNDO = {"kea4", "kea6"}  # Kea's answers have no place for it
OF_LEASES = {"import_leases", "release_lease", "revoke_lease", "release_leases", "revoke_leases", "release_machines",
             "revoke_machines", "take_name", "sync_names"}


@dataclasses.dataclass
class Change:
    number: int
    route: str
    answer: dict
    before: dict  # the things that it has changed; None: there was none
    after: dict


class History:
    """Notes what each request has changed, as the lists show it."""

    def __init__(self, lab):
        self.nodes = list(lab.nodes.values())
        self.state = state_of(self.nodes[0])
        self.changes, self.last_of = [], {}

    def send(self, route, request):
        node = chance.choice(self.nodes)
        status, answer = send(node, route, request)
        before, self.state = self.state, state_of(node)
        keys = [key for key in {*before, *self.state} if before.get(key) != self.state.get(key)]
        assert status == 200 or not keys, (route, request, answer)
        assert route in WITHOUT_UNDO or ("undo" in answer) == bool(keys), (route, request, answer, keys)
        if keys:
            self.last_of |= dict.fromkeys(keys, len(self.changes))
            parts = ({key: state.get(key) for key in keys} for state in (before, self.state))
            self.changes.append(Change(len(self.changes), route, answer, *parts))
        return status, answer

    def undo(self, change):
        """Returns the status. What was removed, and is absent again, counts as unchanged."""
        is_overtaken = any(self.last_of[key] != change.number and (value is not None or key in self.state)
                           for key, value in change.after.items())
        is_last = change is self.changes[-1]
        former = {key: value for key, value in (self.state | change.before).items() if value is not None}
        status, answer = self.send("undo", Request(body=change.answer))
        assert (status == 412) == is_overtaken, (change, answer)
        assert self.state == former if status == 200 else not is_last, (change, answer)
        return status


@pytest.fixture
def emptied(lab):
    """A reservation that a test has left could be in the way of the former settings."""
    yield
    for kind, *name in state_of(lab.nodes[1]):
        if kind == "reservation":
            assert send(lab.nodes[1], "delete_reservation", Request(name))[0] == 200


def test_every_route_is_tried_or_set_aside():
    assert [name for name in DRAWN if not hasattr(Requests, name)] == [] and NOT_OF_CLIENTS <= set(ROUTES)


def test_an_undo_brings_back_the_former_state_unless_a_later_change_is_in_the_way(lab, emptied):
    history, requests = History(lab), Requests(lab.nodes[1])
    undone, statuses = collections.Counter(), collections.Counter()
    for _ in range(4):
        history.send("import_leases", requests.draw("import_leases"))
    for turn in range(60):
        missing = {*DRAWN, "undo"} - WITHOUT_UNDO - OF_LEASES - set(undone)
        if turn >= 8 and not missing and statuses[412]:
            return
        for route in chance.sample(DRAWN, len(DRAWN)) + ["import_leases"] * 2:
            answer = history.send(route, requests.draw(route))[1]
            undoable = [change for change in history.changes[-8:] if change.route not in WITHOUT_UNDO]
            is_wanted = "undo" in answer and not undone[route]
            if is_wanted or undoable and chance.random() < 0.5:
                change = undoable[-1] if is_wanted or chance.random() < 0.4 else chance.choice(undoable)
                status = history.undo(change)
                statuses[status] += 1
                undone.update([change.route] * (status == 200))
    pytest.fail(f"never undone: {missing}; {statuses}")


def beyond(node, network):
    """All rows that are not of this network alone."""
    return {view: sorted(node.sql(query), key=str) for view, query in {
        "reservations": f"select * from reservations where network is not '{network}'",
        "blocks": f"select * from blocks where address_network is not '{network}'",
        "leases": f"select address, state, hw_address, expires_at_ms from leases where network is not '{network}' "
                  "and hw_address like '02:00:00:01:%' and state = 'bound'",
        "names": f"select name, address from names where zone != '{network}.example' and address not null",
        "labels": "select * from labels", "settings": "select version from settings"}.items()}


def test_a_limited_token_changes_no_row_of_another_network(lab, emptied):
    """It also sends the Undo of what an admin has changed."""
    node = lab.nodes[1]
    token, requests = node.ctl("token", "add", "physics", "--role", "operate", "--networks", "physics").strip(), Requests(node)
    statuses = collections.Counter()
    for route in chance.sample(DRAWN * 5, len(DRAWN) * 5):
        other = chance.choice(["import_leases", *sorted(set(DRAWN) - OF_LEASES)])
        done = send(node, other, requests.draw(other))[1]
        before = beyond(node, "physics")
        for name, request in (route, requests.draw(route)), *[("undo", Request(body=done))] * ("undo" in done):
            status, answer = send(node, name, request, token)
            statuses[name == "undo", status] += 1
            assert beyond(node, "physics") == before, (name, request, answer)
    assert all(statuses[is_undo, status] for is_undo in (False, True) for status in (200, 403)), statuses


@pytest.mark.parametrize("route, values, body, key", [
    ("put_block", ("hw-address", "02:00:00:02:00:01"), {}, "comment"),
    ("put_label", ("hw-address", "02:00:00:02:00:01"), {}, "label"),
    ("put_reservation", ("00000000000000aa",), {"hw-address": "02:00:00:02:00:01", "address": "10.1.0.50"}, "comment")])
def test_an_undo_never_overwrites_a_change_that_another_node_makes_at_the_same_moment(lab, route, values, body, key):
    def put(node, text):
        return send(node, route, Request(values, {**body, key: text}))

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        for turn in range(15):
            one, other = chance.sample(list(lab.nodes.values()), 2)
            done = put(one, f"mine {turn}")[1]
            theirs = pool.submit(put, other, f"theirs {turn}")
            status = send(one, "undo", Request(body=done))[0]
            # A reservation's PUT is refused if it loses such a race.
            assert status in (200, 412) and (theirs.result()[0] == 200 or route == "put_reservation" and status == 200)
            assert theirs.result()[0] != 200 or f"theirs {turn}" in json.dumps(list(state_of(other).values()))


def test_a_second_block_keeps_the_reason_and_has_nothing_to_undo(lab):
    node, subject = lab.nodes[1], ("hw-address", "02:00:00:03:00:01")
    send(node, "put_block", Request(subject, {"comment": "stolen"}))
    before = state_of(node)
    again = send(lab.nodes[2], "put_block", Request(subject))[1]
    assert again["unchanged"] and "undo" not in again and state_of(node) == before


def test_a_mac_address_that_lacks_octets_is_neither_blocked_nor_labelled(lab):
    for route, body in ("put_block", None), ("put_label", {"label": "x"}):
        status, answer = send(lab.nodes[1], route, Request(("hw-address", "3c:22:fb:00:08"), body))
        assert status == 400 and "has 6 octets" in answer["detail"]


def test_the_undo_of_a_renumbering_moves_the_reservations_back(lab):
    node = lab.nodes[1]
    source = get(node, "/v1/settings")["source"]
    small = source.replace("networks:\n", "networks:\n  - {name: b, subnets: [{subnet: 10.8.0.0/24}]}\n")
    send(node, "put_settings", edit_of(small))
    added = send(node, "add_reservation", Request(body={"hw-address": "02:00:00:04:00:01", "address": "10.8.0.5"}))[1]
    before = state_of(node)
    done = send(node, "put_settings", edit_of(small.replace("10.8.", "10.9."), renumber="yes"))[1]
    assert state_of(node)["reservation", added["id"]]["address"] == "10.9.0.5"
    assert send(lab.nodes[2], "undo", Request(body=done))[0] == 200 and state_of(node) == before
    send(node, "delete_reservation", Request((added["id"],)))


def test_a_harmful_undo_of_the_settings_needs_force(lab):
    node = lab.nodes[1]
    source = get(node, "/v1/settings")["source"]
    done = send(node, "put_settings", edit_of(source + "options: {domain-name-servers: [10.1.0.2]}\n"))[1]
    status, answer = send(node, "undo", Request(body=done))
    assert status == 409 and answer["harms"][0]["kind"] == "option-lost"
    assert send(node, "undo", Request(body=done, query={"force": "yes"}))[0] == 200
    assert get(node, "/v1/settings")["source"] == source


@pytest.mark.parametrize("address, options, words", [
    ("10.1.0.1", {}, "10.1.0.1 is the gateway"), ("192.168.77.1", {}, "192.168.77.1 is the address of node 1"),
    ("10.1.0.60", {"routers": "10.7.0.1"}, "the gateway 10.7.0.1 is not a host of the subnet"),
    ("10.1.0.60", {"domain-name-servers": "127.0.0.1"}, "is a loopback address")])
def test_a_warning_or_harm_of_a_reservation_comes_on_every_path(lab, tmp_path, address, options, words):
    node, mac = lab.nodes[1], "02:00:00:05:00:01"
    host = {"hw-address": mac, "address": address, "options": options}
    kea = {"subnet-id": kea_id(node, 4, address[:5]), "hw-address": mac, "ip-address": address,
           "option-data": [{"name": k, "data": v} for k, v in options.items()]}
    flags = [f"--option={k}={v}" for k, v in options.items()]
    (tmp_path / "hosts.rsc").write_text(f"/ip dhcp-server lease\nadd address={address} mac-address={mac}\n")
    table = f"ip;mac;options\n{address};{mac};{json.dumps(options) if options else ''}\n"
    for path in (lambda: send(node, "add_reservation", Request(body=host)),
                 lambda: send(node, "put_reservation", Request(("00000000000000bb",), host)),
                 lambda: send(node, "import_reservations", Request(body={"reservations": [host]})),
                 lambda: send(node, "import_reservations", Request(body=table, headers=CSV)),
                 lambda: send(node, "kea4", Request(body={"command": "reservation-add", "arguments": {"reservation": kea}})),
                 lambda: ctl(node, "reservation", "add", address, "--hw-address", mac, *flags),
                 *[lambda: ctl(node, "lease", "import", "rsc", str(tmp_path / "hosts.rsc"))] * (not options)):
        said = str(path())
        assert words in said and ("nothing is changed" in said if options else said.count(words) == 1), said
        assert send(node, "delete_reservation", Request((address,)))[0] == (404 if options else 200)
    if options:
        assert str(ctl(node, "reservation", "add", address, "--hw-address", mac, *flags, "--force")).count(words) == 1
        assert ctl(node, "reservation", "set", address, "--comment", "accepted")[0] == 0
        assert send(node, "delete_reservation", Request((address,)))[0] == 200
    subnet = {"subnet": f"{address.rpartition('.')[0]}.0/24", "options": {"routers": ["10.1.0.1"]}, "reservations": [host]}
    text = json.dumps({"networks": [{"name": "lan", "subnets": [subnet]}]})
    assert words in str(send(node, "check_settings", Request(body=text)))


def test_the_command_takes_back_what_another_has_printed(lab, tmp_path):
    node, done = lab.nodes[1], tmp_path / "done.json"
    (tmp_path / "hosts.csv").write_text("ip,mac\n10.1.0.70,02:00:00:06:00:01\n")
    (tmp_path / "hosts.rsc").write_text("/ip dhcp-server lease\nadd address=10.1.0.70 mac-address=02:00:00:06:00:01\n")
    (tmp_path / "network.yaml").write_text(get(node, "/v1/settings")["source"] + "lease-time: 3h\n")
    before = state_of(node)
    for words in (("reservation", "import", tmp_path / "hosts.csv"), ("lease", "import", "rsc", tmp_path / "hosts.rsc"),
                  ("settings", "apply", tmp_path / "network.yaml", "--force"), ("block", "add", "--address", "10.1.0.70")):
        done.write_text(node.ctl(*map(str, words), "--json"))
        assert state_of(node) != before
        assert ctl(lab.nodes[2], "undo", str(done))[0] == 0 and state_of(node) == before
        code, _, err = ctl(node, "undo", str(done))
        assert code == 1 and "somebody has changed" in err


@pytest.fixture(scope="module")
def page(lab):
    add_tokens(lab.nodes[1])
    with Browser(lab.nodes[1].namespace, lab.folder) as browser:
        browser.enter(lab.nodes[1], "admin")
        yield browser


def test_the_page_shows_the_warning_of_the_node_and_its_refusal_of_an_undo(lab, page):
    page.go("machines")
    page.click("Reserve an address")
    page.type("Address", "10.2.0.1")
    page.type("MAC", "02:00:00:07:00:01\n")
    page.sees("10.2.0.1 is reserved. 10.2.0.1 is the gateway of its subnet")
    page.looks_right("undo-warning")
    lab.nodes[2].ctl("reservation", "set", "10.2.0.1", "--comment", "router")
    page.click("Undo")
    page.sees("This cannot be undone: Somebody has changed the reservation since.")
    page.looks_right("undo-refused")
    lab.nodes[2].ctl("reservation", "remove", "10.2.0.1")

    lab.nodes[2].ctl("block", "add", "--hw-address", "02:00:00:07:00:02", "--comment", "stolen")
    page.go("machines?show=blocked")
    page.click("Add a block")
    page.type("Which", "02:00:00:07:00\n")
    page.sees("An Ethernet address has 6 octets, this one 5")
    page.looks_right("undo-short-mac")
    page.type("Which", "02:00:00:07:00:02\n")
    page.sees("02:00:00:07:00:02 was blocked already.")
    assert not page.named("Undo")


def test_cancel_during_the_test_of_a_receiver_saves_nothing(lab, page):
    may_answer = threading.Event()
    with contextlib.closing(WebServer(lab.nodes[1].namespace, 8080)) as server:
        server.answers["/"] = lambda _: may_answer.wait(PATIENCE_S) and (200, {}, "ok")
        page.go("receivers")
        page.click("Add a receiver")
        page.type("Topic URL", "http://127.0.0.1:8080/dhcp")
        page.named("Test and save")[0].click()  # page.click() would wait for the end of the test
        assert wait_for(lambda: server.requests)
        page.driver.find_element("xpath", "//dialog[@open]//button[.='Cancel']").click()
        may_answer.set()
        page.settle()
    assert get(lab.nodes[1], "/v1/receivers")["receivers"] == []
