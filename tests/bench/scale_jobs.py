"""The jobs of tests/bench/scale.

A GET route needs no entry here: it is asked with the values of CAPTURES. A route that changes something is timed through the
command that sends it, or by an entry of REQUESTS. In the words of a command, {serial} is a number that has not been used yet."""
import collections
import re
import subprocess
import urllib.parse

from programs import SOURCE
from scale_site import mac, net, reserved_mac

Job = collections.namedtuple("Job", "name run before", defaults=(None,))

ADDRESS, MAC, FIXED = f"{net(7)}.60", mac(710), f"{net(7)}.30"
CAPTURES = {"address": ADDRESS, "machine": MAC, "network": "vlan-7", "name": FIXED, "client_id": f"01:{MAC}", "version": "2",
            "file": "acts.js"}
QUERIES = {"/v1/search": ["text=host-777"], "/v1/history": [f"address={ADDRESS}"], "/v1/names/forward": ["resolver=unbound"],
           "/v1/names/check": ["zone=campus.example"],
           "/v1/leases": ["", "family=all&sort=hostname", "search=host-777", "network=vlan-7"],
           "/v1/machines": ["", "sort=name", "network=vlan-7", "search=host-777"], "/v1/names": ["", "search=host-777"],
           "/v1/networks": ["", "sort=fullest"], "/v1/reservations": ["", "seen=yes"]}
MANUAL = (SOURCE / "docs/SQL.md").read_text()
VIEWS = [view for name in ("views.sql", "views6.sql")
         for view in re.findall(r"^CREATE VIEW (\w+)", (SOURCE / "storage/db/schema" / name).read_text(), re.M)
         if re.search(rf"^### .*\b{view}\b", MANUAL.partition("## Views")[2], re.M)]
SERVERS = ("kea", "dhcpd", "dnsmasq")

# The words of a job; after a `<`, those of the command that prepares it. `> FILE` keeps the output.
COMMANDS = [
    "status", "status --json", "verify", "events", "events --since 0 --limit 10000", "node list", "node invitations",
    "upgrade finish",
    "lease list", "lease list --json", "lease list --where network=vlan-7", f"lease show {ADDRESS}", "prefix list",
    *(f"lease export --format {name}{family}" for name in ("kea", "isc", "rsc", "csv", "json") for family in ("", " --ipv6")),
    *(f"lease import {reads} leases --dry-run < lease export --format {writes} > leases"
      for reads, writes in (("json", "json"), ("kea", "kea"), ("dhcpd", "isc"))),
    f"lease label {ADDRESS} label-{{serial}}", f"lease release {net(8)}.{{serial}} --force", f"lease revoke {net(9)}.{{serial}}",
    f"lease make-static {net(6)}.{{serial}}", f"lease block {net(5)}.{{serial}}",
    f"who {ADDRESS}", f"who {MAC}", "who host-777", "who nobody",
    "reservation list", "reservation list --json", "reservation export --format csv", "reservation export --format rsc",
    "reservation import hosts.csv", "reservation import hosts.csv --update --dry-run",
    f"reservation add {net(4)}.250 --hw-address {reserved_mac(-1, 0)} < ?reservation remove {net(4)}.250",
    f"reservation remove {net(4)}.250 < ?reservation add {net(4)}.250 --hw-address {reserved_mac(-1, 0)}",
    f"reservation set {FIXED} --comment note-{{serial}}",
    "block list", f"block add --address {net(3)}.251 < ?block remove --address {net(3)}.251",
    f"block remove --address {net(3)}.251 < ?block add --address {net(3)}.251",
    "names list", "names hosts", "?names sync", f"names take name-{{serial}} {ADDRESS}", "names forward unbound",
    "?names server bind", "names key list",
    "settings check network.yaml", "settings apply network.yaml --dry-run", "settings apply network.yaml --force",
    "settings show", "settings history",
    "?settings diff network.yaml", "?settings radvd vlan-7", "settings address-key", "settings rollback 2 --force",
    *(f"?settings export {server}" for server in SERVERS),
    *(f"?import {server} theirs < ?settings export {server} > theirs" for server in SERVERS),
    "?import compare kea leases network.yaml < lease export --format kea > leases",
    "snapshot save backup --force", "snapshot inspect backup < snapshot save backup --force",
    "snapshot revert backup --dry-run < snapshot save backup --force",
    "snapshot revert backup --force < snapshot save backup --force",
    "account list", "token list", "notify list", "?sign-in show",
    *(f"sql select+*+from+{view} --format csv" for view in VIEWS),
]
REQUESTS = [
    ("POST", "/kea/4", {"command": command, "arguments": arguments})
    for command, arguments in (("config-get", {}), ("lease4-get-all", {}), ("subnet4-list", {}), ("stat-lease4-get", {}),
                               ("lease4-get-by-hw-address", {"hw-address": MAC}), ("reservation-get-all", {"subnet-id": 1}))
] + [("POST", "/kea/6", {"command": "lease6-get-all"}), ("PUT", f"/v1/labels/hw-address/{MAC}", {"label": "the printer"}),
     ("POST", "/v1/leases:make-static", {"addresses": [f"{net(2)}.{i}" for i in range(50, 100)]})]

# What is not timed: it does not read the campus, or one node cannot do it.
WITHOUT_JOB = re.compile(r"""
    (setup|init|join|serve|dashboard|trust|platform|probe|completion|help|pki|settings[ ]schema)\b
  | \w+[ ]/v1/(setup|access|trust)
  | (account|token|sign-in|notify|names[ ]key|snapshot[ ](passphrase|missing))\b
  | \w+[ ]/v1/(invitations|sessions?|accounts|password|tokens|sign-in|receivers|notify|names/keys|snapshot/)
  | (node|recover|snapshot[ ]restore)\b | \w+[ ]/v1/(nodes/|join-tokens|recovery|backups/)  # need other nodes, or stop this one
  | names[ ]check  # waits between its queries on purpose
  | GET[ ]/v1/networks/.*/routers  # waits for their answers
  | import[ ](rsc|windows|openwrt|pfsense|opnsense)  # nothing here writes their files
  | (prefix[ ]set|settings[ ]edit|snapshot[ ]rotate) | PUT[ ]/v1/(prefixes/|settings/address-key)  # another job does their work
""", re.X)


def run_words(site, text):
    """After a `?`, the command may also say no."""
    site.serial += 1
    text, _, output = text.format(serial=50 + site.serial % 100).partition(" > ")
    site.command(*(word.replace("+", " ") for word in text.removeprefix("?").split()), output=output or "output",
                 exits=(0, 1) if text.startswith("?") else (0,))


def command_job(text):
    words, _, before = text.partition(" < ")
    name = words.removeprefix("?").replace("+", " ")
    return Job(name, lambda site: run_words(site, words), before and (lambda site: run_words(site, before)))


def request_job(method, path, body=None):
    return Job(f"{method} {path} {(body or {}).get('command', '')}".strip(), lambda site: site.ask(method, path, body))


def sent_routes():
    """The names of the routes that some command sends."""
    sources = [path for ending in ("c", "def") for path in (SOURCE / "server/manage/ctl").rglob(f"*.{ending}")]
    return {name for path in sources for name in re.findall(r"REQUEST\((\w+)\)", path.read_text())}


def of(program):
    """The jobs, and the commands and routes that have none and no reason for that."""
    routes = re.findall(r'^ROUTE\((\w+), "([^"]+)", (\w+)', (SOURCE / "server/manage/admin/http/api.def").read_text(), re.M)
    routes = [route for route in routes if not WITHOUT_JOB.match(f"{route[0]} {route[1]}")]
    captures = {key: urllib.parse.quote(value) for key, value in CAPTURES.items()}
    jobs = [request_job(method, f"{path.format(**captures)}?{query}".removesuffix("?"))
            for method, path, _ in routes if method == "GET" for query in QUERIES.get(path, [""])]
    jobs += [request_job(*request) for request in REQUESTS] + [command_job(text) for text in COMMANDS]
    listed = subprocess.run([program, "help", "all"], capture_output=True, text=True, check=True).stdout
    commands = re.findall(r"^  ([a-z-]+(?: [a-z-]+)*)(?:  |$)", listed, re.M)
    asked, sent = {(method, route) for method, path, _ in REQUESTS for _, route, _ in routes
                   if re.fullmatch(re.sub(r"{\w+}", "[^/]+", route), path.partition("?")[0])}, sent_routes()
    forgotten = [f"{method} {path}" for method, path, name in routes
                 if method != "GET" and (method, path) not in asked and name not in sent]
    forgotten += [name for name in commands if not WITHOUT_JOB.match(name) and not any(job.name.startswith(name) for job in jobs)]
    return jobs, forgotten
