"""Every spelling of a value means the same at every entry point, and a doubtful one gets a message."""
import json
import os
import subprocess
from typing import Any, Callable
from urllib.parse import quote

import pytest
from conftest import LEASEHOLD, ask_for_text, serving_with_offline_ca
from lab import wait_for

NBSP = "\u00a0"
MAC, CLIENT_ID, DUID = "02:00:00:00:0a:03", "01:02:00:00:00:0b:03", "00:03:00:01:02:00:00:00:0c:03"
ADDRESS, ADDRESS6, PREFIX = "192.168.77.150", "2001:db8:77::a00:1", "2001:db8:8000:a00::/56"
SUBNET, ZONE = "192.168.77.0/24", "office.internal"
NET6, SPARE, SPARE6 = "2001:db8:77::/64", "192.168.77.9", "2001:db8:77::9"


def settings(subnet: str = SUBNET, zone: str = ZONE, reserved: Any = None, reserved6: Any = None, **more: Any) -> str:
    """JSON is YAML, and leaves every blank where it is."""
    return json.dumps({"names": {"zone": zone, **more.pop("names", {})}, **more, "networks": [{
        "name": "lan", "options": {"routers": ["192.168.77.254"], "domain-name-servers": ["192.168.77.254"]},
        "subnets": [{"subnet": subnet, "pools": [{"range": "192.168.77.100-192.168.77.199"}], "reservations": reserved or []}],
        "ipv6": {"subnets": [{"subnet": "2001:db8:77::/64"}], "delegation": [{"prefix": "2001:db8:8000::/36", "length": 56}],
                 "reservations": reserved6 or []}}]}, ensure_ascii=False)


lab = serving_with_offline_ca(settings(), nodes=1, families="46")


def around(text: str) -> list[str]:
    return [text, text.upper(), f" {text}\t", NBSP + text + NBSP]


def of_octets(text: str) -> list[str]:
    digits = text.replace(":", "")
    return [*around(text), digits, "0x" + digits, text.replace(":", "-").upper(), text.replace(":", " "),
            ":".join(f"{int(octet, 16):x}" for octet in text.split(":")),
            ".".join(digits[i:i + 4] for i in range(0, len(digits), 4))]


def as_in_dhcpd(text: str) -> str:
    return '"' + "".join(f"\\{int(octet, 16):03o}" for octet in text.split(":")) + '"'


DUIDS = [*of_octets(DUID), "DUID-LL:0001020000000c03", as_in_dhcpd(DUID)]
SPELLINGS = {
    "mac": of_octets(MAC),
    "client id": [*of_octets(CLIENT_ID), as_in_dhcpd(CLIENT_ID)],
    "duid": DUIDS,
    "relay id": DUIDS,
    "agent id": ["p1", "0x7031", "0x70:31 "],
    "address": [*around(ADDRESS), ADDRESS + "/32", ADDRESS + "(Preferred)"],
    "address6": [*around(ADDRESS6), ADDRESS6 + "/128", f"[{ADDRESS6}]", "2001:db8:77::10.0.0.1",
                 "2001:0db8:0077:0:0:0:0a00:0001"],
    "prefix": [*around(PREFIX), "[2001:db8:8000:a00::]/56", "2001:db8:8000:0a00:0::/56"],
    "subnet": [*around(SUBNET), "192.168.77.0 / 24", "192.168.77.0/255.255.255.0", "192.168.77.0 255.255.255.0"],
    "host name": [*around("desk"), "Desk."],
    "dns name": [*around("desk." + ZONE), "Desk.Office.Internal."],
    "domain": [*around(ZONE), ZONE + "."],
    "endpoint": around("[fd00::1]:6767"),
}

LEASES = {
    "v4": {"address": ADDRESS, "hw_address": MAC, "client_id": CLIENT_ID, "hostname": "Desk"},
    "other": {"address": "192.168.77.151", "hw_address": "02:00:00:00:0d:03", "hostname": "other"},
    "v6": {"address": ADDRESS6, "duid": DUID, "iaid": 1},
    "prefix": {"address": PREFIX, "duid": "00:03:00:01:02:00:00:00:0e:03", "iaid": 2},
}


class Node:
    """The one node, with the leases above. Each method is an entry point, and returns what it has made of a value."""

    def __init__(self, made: Any) -> None:
        self.node, self.folder = made.nodes[1], made.folder
        self.api("POST", "leases:import", {"leases": [{**one, "expires_at_ms": None} for one in LEASES.values()]})
        assert wait_for(lambda: self.api("GET", f"leases/{ADDRESS}")["dns_name"])

    def api(self, method: str, path: str, body: Any = None, status: int = 0) -> Any:
        text = body if body is None or isinstance(body, str) else json.dumps(body)
        code, _, answer = ask_for_text(self.node, method, "/v1/" + path, text and text.encode(),
                                       {"Content-Type": "application/json"})
        assert code == status if status else code < 300, answer
        return json.loads(answer)

    def run(self, *words: str) -> subprocess.CompletedProcess:
        socket = [] if words[0] == "import" else ["--socket", self.node.socket]
        return subprocess.run([LEASEHOLD, *words, *socket], capture_output=True, text=True, check=False)

    def cli(self, *words: str) -> Any:
        done = self.run(*words, "--json")
        assert done.returncode == 0, done.stderr
        return json.loads(done.stdout)

    def file(self, text: str) -> str:
        path = os.path.join(self.folder, "spelled")
        with open(path, "w", encoding="utf-8") as f:
            f.write(text)
        return path

    def converted(self, *words: str) -> str:
        done = self.run(*words)
        assert done.returncode == 0 and "problem: " not in done.stderr, done.stderr
        return done.stdout

    def in_settings(self, **parts: Any) -> str:
        """The settings as the export for Kea has them, which is made of the parsed values."""
        path = self.file(settings(**parts))
        family = ["--ipv6"] if "reserved6" in parts else []
        return self.converted("settings", "export", "kea", path, *family).lower()

    def in_force(self, **parts: Any) -> Any:
        self.api("PUT", "settings", settings(**parts))
        (row,) = self.api("GET", "reservations")["reservations"]
        self.api("PUT", "settings", settings())
        return {key: row[key] for key in COLUMNS}

    def take_back(self, made: Any) -> Any:
        row = self.api("GET", f"reservations/{made['id']}")
        self.api("DELETE", f"reservations/{made['id']}")
        return {key: row[key] for key in COLUMNS}

    def take_back_block(self) -> str:
        (block,) = self.api("GET", "blocks")["blocks"]
        self.api("DELETE", f"blocks/{block['kind']}/{block['value']}")
        return block["value"]

    def from_kea(self, family: int, subnet: str, **host: Any) -> str:
        """The settings that the import makes, as its export for Kea has them."""
        config = {f"Dhcp{family}": {f"subnet{family}": [{"id": 1, "subnet": subnet, "reservations": [host]}]}}
        made = self.converted("import", "kea", self.file(json.dumps(config)))
        return self.converted("settings", "export", "kea", self.file(made), *(["--ipv6"] if family == 6 else [])).lower()

    def from_routeros(self, mac: str = MAC, address: str = SPARE, subnet: str = SUBNET) -> str:
        script = (f'/ip dhcp-server add interface=lan name=lan\n/ip dhcp-server network add address="{subnet}"\n'
                  f'/ip dhcp-server lease add address="{address}" mac-address="{mac}" server=lan\n')
        made = self.converted("import", "rsc", self.file(script))
        return self.converted("settings", "export", "kea", self.file(made))


COLUMNS = ("address", "address6", "prefixes", "subnet", "hw_address", "client_id", "duid", "relay_id", "circuit_id", "hostname")
Door = Callable[[Node, str], Any]


def reserving(key: str, flag: str = "", is_ipv6: bool = False, **others: str) -> dict[str, Door]:
    """The dashboard's form sends the same request as the API's entry here."""
    others = {name.replace("_", "-"): value for name, value in others.items()}

    def words(given: dict[str, str]) -> list[str]:
        flags = {"address": [], key: [flag]} if flag else {"address": []}
        return [word for name, value in given.items() for word in (*flags.get(name, [f"--{name}"]), value)]

    return {
        "settings": lambda n, v: n.in_force(**{"reserved6" if is_ipv6 else "reserved": [{key: v, **others}]}),
        "POST /v1/reservations": lambda n, v: n.take_back(n.api("POST", "reservations", {key: v, **others})),
        "reservation add": lambda n, v: n.take_back(n.cli("reservation", "add", *words({key: v, **others}))),
    }


def blocking(kind: str) -> dict[str, Door]:
    return {
        "PUT /v1/blocks": lambda n, v: n.api("PUT", f"blocks/{kind}/{quote(v, safe='')}") and n.take_back_block(),
        "block add": lambda n, v: n.cli("block", "add", f"--{kind}", v) and n.take_back_block(),
    }


def addresses(rows: list[Any]) -> list[str]:
    return [row["address"] for row in rows]


def listing(*keys: str) -> dict[str, Door]:
    return {f"lease list {key}": lambda n, v, key=key: addresses(n.cli("lease", "list", "--where", f"{key}={v}")) for key in keys}


def finding(key: str) -> dict[str, Door]:
    return {
        **listing(key),
        "who": lambda n, v: addresses(n.cli("who", v)),
        "/v1/leases?search": lambda n, v: addresses(n.api("GET", f"leases?family=all&search={quote(v)}")["leases"]),
        "/v1/search": lambda n, v: [m["id"] for m in n.api("GET", f"search?text={quote(v)}")["machines"]],
    }


def naming(key: str) -> dict[str, Door]:
    doors = {
        "/v1/machines": lambda n, v: n.api("GET", f"machines/{quote(v, safe='')}")["id"],
        "/v1/history": lambda n, v: addresses(n.api("GET", f"history?{key}={quote(v)}")["history"]),
    }
    if key == "address":
        doors["lease show"] = lambda n, v: n.cli("lease", "show", v)["address"]
        doors["/v1/leases/{address}"] = lambda n, v: n.api("GET", f"leases/{quote(v, safe='')}")["address"]
    return doors


def importing(name: str, key: str) -> dict[str, Door]:
    """A lease that is there already is the same only if all its values are read alike."""
    def lease(value: str) -> Any:
        return {**LEASES[name], key: value, "expires_at_ms": None}

    def json_file(value: str) -> str:
        return json.dumps([{**lease(value), "started_at_ms": 0, "hw_type": 1, "prefix_length": 128}])

    def kea_file(value: str) -> str:
        one = {**LEASES[name], key: value.strip('"')}
        if name == "v6":
            return f"address,duid,expire,lease_type,iaid,prefix_len\n{one['address']},{one['duid']},4000000000,0,1,128\n"
        return f"address,hwaddr,client_id,expire\n{one['address']},{one['hw_address']},{one['client_id']},4000000000\n"

    doors: dict[str, Door] = {
        "/v1/leases:import": lambda n, v: n.api("POST", "leases:import?dry-run=yes", {"leases": [lease(v)]})}
    if name != "prefix":
        doors["lease import kea"] = lambda n, v: n.cli("lease", "import", "kea", n.file(kea_file(v)), "--dry-run")
        doors["lease import json"] = lambda n, v: n.cli("lease", "import", "json", n.file(json_file(v)), "--dry-run")
    return doors


def node_yaml(n: Node, endpoint: str, *others: Any) -> Any:
    cluster = {"name": "office", "listen": endpoint, "tls": "none", "insecure": "yes",
               "members": [{"id": 1, "address": endpoint}, *others]}
    return n.cli("settings", "check", n.file(f"node: 1\ndata: /d\ncluster: {json.dumps(cluster)}\nlinks: auto\n"))


DOORS: dict[str, dict[str, Door]] = {
    "mac": {**reserving("hw-address", address=SPARE), **blocking("hw-address"), **finding("hw-address"), **naming("hw-address"),
            **importing("v4", "hw_address"), "import rsc": lambda n, v: n.from_routeros(mac=v),
            "import kea": lambda n, v: n.from_kea(4, SUBNET, **{"hw-address": v, "ip-address": SPARE})},
    "client id": {**reserving("client-id", address=SPARE), **blocking("client-id"), **finding("client-id"), **naming("client-id"),
                  **importing("v4", "client_id"),
                  "/v1/events": lambda n, v: n.api("GET", f"events?client-id={quote(v)}")["events"] or "none",
                  "import kea": lambda n, v: n.from_kea(4, SUBNET, **{"client-id": v, "ip-address": SPARE})},
    "duid": {**reserving("duid", is_ipv6=True, address6=SPARE6), **blocking("duid"), **finding("duid"), **naming("duid"),
             **importing("v6", "duid"),
             "server-duid": lambda n, v: n.in_settings(reserved6=[], **{"server-duid": v}),
             "class": lambda n, v: n.in_settings(reserved6=[], classes=[{"name": "a", "match": {"duid": v}}]),
             "import kea": lambda n, v: n.from_kea(6, NET6, **{"duid": v, "ip-addresses": [SPARE6]})},
    # In a settings file, a relay id without a colon or 0x is a text: see the test of notes.
    "relay id": {name: door for name, door in reserving("relay-id", is_ipv6=True, address6=SPARE6).items() if name != "settings"},
    "agent id": reserving("circuit-id", address=SPARE),
    "address": {**reserving("address", hw_address=MAC), **blocking("address"), **finding("address"), **naming("address"),
                **importing("v4", "address"), "import rsc": lambda n, v: n.from_routeros(address=v),
                "option": lambda n, v: n.in_settings(options={"ntp-servers": [v]}),
                "import kea": lambda n, v: n.from_kea(4, SUBNET, **{"hw-address": MAC, "ip-address": v})},
    "address6": {**reserving("address6", is_ipv6=True, duid=DUID), **blocking("address"), **finding("address"),
                 **naming("address"), **importing("v6", "address"),
                 "reservation add ADDRESS": lambda n, v: n.take_back(n.cli("reservation", "add", v, "--duid", DUID)),
                 "option": lambda n, v: n.in_settings(reserved6=[], options={"domain-name-servers": [v]}),
                 "import kea": lambda n, v: n.from_kea(6, NET6, **{"duid": DUID, "ip-addresses": [v]})},
    "prefix": {**reserving("prefixes", "--prefix", is_ipv6=True, duid=LEASES["prefix"]["duid"]), **finding("address"),
               **naming("address"), **importing("prefix", "address"),
               "import kea": lambda n, v: n.from_kea(6, NET6, **{"duid": DUID, "prefixes": [v]})},
    "subnet": {**reserving("subnet", hw_address=MAC, hostname="a"), **listing("subnet"),
               "import rsc": lambda n, v: n.from_routeros(subnet=v),
               "settings": lambda n, v: n.in_settings(subnet=v),
               "/v1/search": lambda n, v: n.api("GET", f"search?text={quote(v)}")["networks"],
               "import kea": lambda n, v: n.from_kea(4, v, **{"hw-address": MAC, "ip-address": SPARE})},
    "host name": {**finding("hostname"),
                  "settings": lambda n, v: n.in_settings(reserved=[{"hw-address": MAC, "address": SPARE, "hostname": v}]),
                  "reservation add": lambda n, v: n.take_back(
                      n.cli("reservation", "add", SPARE, "--hw-address", MAC, "--hostname", v.lower())),
                  "names take": lambda n, v: n.cli("names", "take", v, ADDRESS) and "taken"},
    "dns name": {**finding("dns-name"), **listing("hostname")},
    "domain": {"zone": lambda n, v: n.in_settings(zone=v),
               "domain-name": lambda n, v: n.in_settings(options={"domain-name": v}),
               "domain-search": lambda n, v: n.in_settings(options={"domain-search": [v.lower(), "lab." + ZONE]})},
    "endpoint": {"node.yaml": node_yaml,
                 "names: server": lambda n, v: n.cli("settings", "check", n.file(settings(names={"server": v, "key": "none"})))},
}


@pytest.fixture(scope="module")
def node(lab: Any) -> Node:
    return Node(lab)


@pytest.mark.parametrize("kind,door", [(kind, door) for kind in DOORS for door in DOORS[kind]])
def test_every_spelling_means_the_same(node: Node, kind: str, door: str) -> None:
    plain, *others = SPELLINGS[kind]
    meant = DOORS[kind][door](node, plain)
    assert meant, "the plain spelling finds nothing"
    for spelling in others:
        assert DOORS[kind][door](node, spelling) == meant, repr(spelling)


def test_a_whole_name_in_dns_finds_its_own_machine_alone(node: Node) -> None:
    for text, found in ("desk." + ZONE, [ADDRESS]), ("desk.off", [ADDRESS]), ("desk.example", []), ("des." + ZONE, []):
        assert addresses(node.api("GET", f"search?text={text}")["machines"]) == found, text
    for where in "hostname=DE*", "dns-name=DESK.*.", "hw-address=02-00-*-0A-*", "client-id=01:02:*:0B:03":
        assert addresses(node.cli("lease", "list", "--where", where)) == [ADDRESS], where


PLAIN_DUID = DUID.replace(":", "")


@pytest.mark.parametrize("parts,words", [
    ({"reserved6": [{"relay-id": PLAIN_DUID, "address6": "::9"}]}, "write the DUID as " + DUID),
    ({"reserved6": [{"duid": DUID[6:], "address6": "::9"}]}, "lacks its type"),
    ({"reserved": [{"remote-id": MAC, "address": SPARE}]}, "0x020000000a03 for the octets"),
    ({"reserved": [{"client-id": MAC, "address": SPARE}]}, "01:" + MAC),
    ({"classes": [{"name": "a", "match": {"relay-id": PLAIN_DUID}}]}, "matches no relay"),
    ({"classes": [{"name": "a", "match": {"relay-agent-information": {"circuit-id": "00:04:01"}}}]}, "could be hex"),
    ({"server-duid": MAC}, "looks like a MAC address"),
    ({"names": {"records": {"a": "l92.168.77.6"}}}, "typo"),
    ({"names": {"records": {"a": "192-168-77-6"}}}, "typo"),
    ({"names": {"records": {"a": "nas. "}}}, "final dot"),
    ({"options": {"sip-servers": ["10.0.0.o"]}}, "typo"),
    ({"options": {"tftp-server-name": "10.0.0.l"}}, "typo"),
    ({"names": {"records": {"a": "10.0.example.com", "b": "pc1234", "c": "www.example."}},
      "classes": [{"name": "a", "match": {"duid": {"starts-with": "00:03"}, "vendor-class": "0a0b0c"}}]}, None),
])
def test_a_doubtful_value_keeps_its_meaning_and_gets_a_note(node: Node, parts: Any, words: str | None) -> None:
    notes = node.cli("settings", "check", node.file(settings(**parts)))["notes"]
    assert [words in note["text"] and note["column"] > 1 for note in notes] == [True] * (words is not None), notes


def test_a_typo_in_the_address_of_a_member_gets_a_note(node: Node) -> None:
    (note,) = node_yaml(node, "10.0.0.1:6767", {"id": 2, "address": "10.0.0.o2:6767"})["notes"]
    assert "typo" in note["text"]


def test_a_relay_id_of_a_released_file_is_still_a_text(node: Node) -> None:
    assert node.in_force(reserved6=[{"relay-id": PLAIN_DUID, "address6": "::9"}])["relay_id"] == PLAIN_DUID
    assert node.in_force(reserved6=[{"relay-id": DUID, "address6": "::9"}])["relay_id"] == "0x" + PLAIN_DUID


@pytest.mark.parametrize("words,said", [
    (["reservation", "add", SPARE6, "--relay-id", "0a-0b-0c"], "could be hex or a text"),
    (["reservation", "add", "192.168.77.09", "--hw-address", MAC], "octal"),
    (["reservation", "add", "192.168.77.9/24", "--hw-address", MAC], "the address is 192.168.77.9, its network " + SUBNET),
    (["reservation", "add", SPARE, "--hw-address", MAC[:-1] + "o"], '"o" is no hex digit'),
    (["block", "add", "--hw-prefix", "00:5"], "either half"),
    (["block", "add", "--address", "fe80::1%eth0"], "zone"),
    (["lease", "show", "192.168.77.o6"], "a letter stands for a digit"),
    (["lease", "show", "192.168.077.6"], "octal"),
    (["lease", "list", "--where", "address=192.168.077.6"], "octal"),
])
def test_a_refusal_names_its_cause(node: Node, words: list[str], said: str) -> None:
    done = node.run(*words)
    assert done.returncode != 0 and said in done.stderr


def test_a_command_warns_of_a_duid_without_its_type(node: Node) -> None:
    for words, undo in (("reservation", "add", SPARE6), ("reservation", "remove", SPARE6)), \
            (("block", "add"), ("block", "remove", "--duid", DUID[6:])):
        done = node.run(*words, "--duid", DUID[6:])
        assert done.returncode == 0 and "lacks its type" in done.stderr
        node.cli(*undo)


@pytest.mark.parametrize("method,path", [("POST", "leases:import"), ("POST", "reservations:import"), ("POST", "sql"),
                                         ("PUT", f"blocks/hw-address/{MAC}"), ("POST", f"leases/{ADDRESS}:label")])
def test_a_mistake_in_json_is_named_by_its_place(node: Node, method: str, path: str) -> None:
    assert "line 2, column 11" in node.api(method, path, '{"a": 1,\n "b": [1, ]}', status=400)["detail"]


def test_a_wrong_member_in_json_is_named(node: Node) -> None:
    assert '"coment"' in node.api("PUT", f"blocks/hw-address/{MAC}", {"coment": "x"}, status=400)["detail"]
    for more, said in ({"host": "a"}, '"host" is unknown'), ({"hw_address": "02:zz"}, 'hw_address: "02:zz"'):
        body = {"leases": [{**LEASES["v4"], "expires_at_ms": None, **more}]}
        assert said in node.api("POST", "leases:import", body, status=400)["detail"]


@pytest.mark.parametrize("text", ["names: {zone: a.internal, server: [fd00::1]:53}", "names:\n  server: [fd00::1]:53",
                                  "names: {zone: a.internal, server: [[fd00::1]:53]}",
                                  "networks:\n- ipv6:\n    subnets:\n    - subnet: [2001:db8::]/64",
                                  "networks:\n- ipv6:\n    subnets:\n    - subnet: [2001:db8::/64]"])
def test_an_address_in_brackets_gets_the_advice_to_quote_it(node: Node, text: str) -> None:
    assert "brackets needs quotes" in node.run("settings", "check", node.file(text)).stderr
