"""The jobs of tests/bench/scale.

A GET route needs no entry here: it is asked with the values of CAPTURES. A route that changes something is timed through the
command that sends it, or by an entry of REQUESTS. In a job's words or path, {serial} and {digit} are numbers that have not been
used yet, and so `host-*{digit}` is a tenth of the clients that no job has changed."""
import collections
import re
import urllib.parse

from programs import SOURCE
from scale_files import WRITERS
from scale_site import Site, mac, net, reserved_mac

Job = collections.namedtuple("Job", "name run before", defaults=(None,))

ADDRESS, MAC, FIXED = f"{net(7)}.60", mac(710), f"{net(7)}.30"
CAPTURES = {"address": ADDRESS, "machine": MAC, "network": "vlan-7", "name": FIXED, "client_id": f"01:{MAC}", "version": "2",
            "file": "acts.js"}
QUERIES = {"/v1/search": ["text=host-777"], "/v1/history": [f"address={ADDRESS}"], "/v1/names/forward": ["resolver=unbound"],
           "/v1/names/check": ["zone=campus.example"],
           "/v1/leases": ["", "family=all&sort=hostname", "search=host-777", "network=vlan-7"],
           "/v1/machines": ["", "sort=name", "network=vlan-7", "search=host-777"], "/v1/names": ["", "search=host-777"],
           "/v1/machines:export": ["", "sort=address"], "/v1/events": ["", "network=vlan-7"],
           "/v1/networks": ["", "sort=fullest"], "/v1/reservations": ["", "seen=yes"]}
MANUAL = (SOURCE / "docs/SQL.md").read_text()
VIEWS = [view for name in ("views.sql", "views6.sql")
         for view in re.findall(r"^CREATE VIEW (\w+)", (SOURCE / "storage/db/schema" / name).read_text(), re.M)
         if re.search(rf"^### .*\b{view}\b", MANUAL.partition("## Views")[2], re.M)]
SERVERS = ("kea", "dhcpd", "dnsmasq")
UPDATE = "--update --accept file-outdated"
RESERVE_ALL, UNRESERVE_ALL = f"reservation import hosts.csv {UPDATE}", "reservation remove --where origin=command --yes"

# The words of a job; after a `<`, those of the commands that prepare it. `> FILE` keeps the output.
COMMANDS = [
    "status", "status --json", "verify", "events", "events --since 0 --limit 10000", "events --where network=vlan-7",
    "node list", "node invitations", "upgrade finish", "client list", "client list --json", "client list --where static=yes",
    "lease list", "lease list --json", "lease list --where network=vlan-7", f"lease show {ADDRESS}",
    "prefix list", "prefix list --where network=vlan-7", "lease export --where network=vlan-7 --format csv",
    *(f"lease export --format {name}{family}" for name in ("kea", "isc", "rsc", "csv", "json") for family in ("", " --ipv6")),
    *(f"lease import {reads} leases --dry-run < lease export --format {writes} > leases"
      for reads, writes in (("json", "json"), ("kea", "kea"), ("dhcpd", "isc"))),
    f"lease label {ADDRESS} label-{{serial}}", f"lease release {net(8)}.{{serial}} --force", f"lease revoke {net(9)}.{{serial}}",
    f"lease make-static {net(6)}.{{serial}}", f"lease block {net(5)}.{{serial}}",
    f"who {ADDRESS}", f"who {MAC}", "who host-777", "who nobody",
    "reservation list", "reservation list --json", "reservation export --format csv", "reservation export --format rsc",
    "reservation list --where network=vlan-7", "reservation export --where network=vlan-7 --format csv",
    f"reservation import hosts.csv < {UNRESERVE_ALL}", "?reservation import other.csv --update --dry-run",
    f"{RESERVE_ALL} < reservation import other.csv {UPDATE}",
    "reservation import --where origin=command hosts.csv --update --prune --dry-run",
    f"{UNRESERVE_ALL} < {RESERVE_ALL}", f"undo done < {RESERVE_ALL} < {UNRESERVE_ALL} --json > done",
    f"reservation add {net(4)}.250 --hw-address {reserved_mac(-1, 0)} < ?reservation remove {net(4)}.250",
    f"reservation remove {net(4)}.250 < ?reservation add {net(4)}.250 --hw-address {reserved_mac(-1, 0)}",
    f"reservation set {FIXED} --comment note-{{serial}}",
    "block list", "block list --where network=vlan-7",
    f"block add --address {net(3)}.251 < ?block remove --address {net(3)}.251",
    f"block remove --address {net(3)}.251 < ?block add --address {net(3)}.251",
    "lists", "names list", "names hosts", "?names sync", f"names take name-{{serial}} {ADDRESS}", "names forward unbound",
    "names list --json", "names list --where network=vlan-7", "?names server bind", "names key list",
    "settings check network.yaml", "settings apply other.yaml --dry-run",
    "settings edit --force < settings apply network.yaml --force",
    "settings apply network.yaml --force < settings apply other.yaml --force", "settings show", "settings history",
    "?settings diff network.yaml", "?settings radvd vlan-7", "settings address-key",
    "settings rollback 2 --force < settings apply other.yaml --force",
    "network show vlan-7", "network apply vlan-7 one.yaml < network show vlan-7 > one.yaml", "?network remove vlan-7 --dry-run",
    *(f"?settings export {server}" for server in SERVERS),
    *(f"?import {server} theirs < ?settings export {server} > theirs" for server in SERVERS),
    "?import compare kea leases network.yaml < lease export --format kea > leases",
    "snapshot save backup --force", "snapshot inspect backup < snapshot save backup --force",
    "snapshot revert backup --dry-run < snapshot save backup --force",
    f"snapshot revert backup --force < snapshot save backup --force < {UNRESERVE_ALL}",
    "account list", "token list", "notify list", "?sign-in show",
    *(f"sql select+*+from+{view} --format csv" for view in VIEWS),
    "lease revoke --where address=10.* --dry-run", "lease release --where address=10.* --dry-run",
]
# The method, the path, the body or the name of its file, and the function or command that prepares it.
REQUESTS = [
    ("POST", "/kea/4", {"command": command, "arguments": arguments})
    for command, arguments in (("config-get", {}), ("lease4-get-all", {}), ("subnet4-list", {}), ("stat-lease4-get", {}),
                               ("lease4-get-by-hw-address", {"hw-address": MAC}), ("reservation-get-all", {"subnet-id": 1}),
                               ("lease4-get-by-hostname", {"hostname": "host-777"}),
                               ("lease4-get-page", {"from": "start", "limit": 1000}), ("statistic-get-all", {}),
                               ("reservation-get-by-hostname", {"hostname": "fixed-7-7"}))
] + [("POST", "/kea/6", {"command": "lease6-get-all"}), ("PUT", f"/v1/labels/hw-address/{MAC}", {"label": "the printer"}),
     ("POST", "/v1/leases:make-static", {"addresses": [f"{net(2)}.{i}" for i in range(50, 66)]},
      "?reservation remove --where origin=command --where network=vlan-2 --yes"),
     ("POST", "/v1/settings:renumber", "network.yaml"), ("POST", "/v1/settings:check", "network.yaml"),
     ("POST", f"/v1/machines/{net(10)}.{{serial}}:label", {"label": "the printer"}),
     ("POST", f"/v1/machines/{ADDRESS}:block", None, f"?block remove --hw-address {MAC}"),
     ("POST", f"/v1/machines/{ADDRESS}:unblock", None, f"?block add --hw-address {MAC}"),
     ("POST", "/v1/machines:unblock?blocked=yes", None, Site.add_blocks),
     ("POST", "/v1/machines:unreserve?hostname=fixed-*9", None, RESERVE_ALL),
     ("POST", "/v1/machines:revoke?hostname=host-*{digit}"),
     ("POST", "/v1/machines:release?hostname=host-*{digit}", {"force": True})]
# These come last, because they end leases that other jobs need.
ENDING = ["lease revoke --where hostname=host-*{digit} --yes", "lease release --where hostname=host-*{digit} --force --yes"]

# What is not timed: it does not read the campus, or one node cannot do it.
WITHOUT_JOB = re.compile(r"""
    (setup|init|join|serve|dashboard|trust|platform|probe|completion|help|pki|settings[ ]schema)\b
  | \w+[ ]/v1/(setup|access|trust)
  | (account|token|sign-in|notify|names[ ]key|snapshot[ ](passphrase|missing))\b
  | \w+[ ]/v1/(invitations|sessions?|accounts|password|tokens|sign-in|receivers|notify|names/keys|snapshot/)
  | (node|recover|snapshot[ ]restore)\b | \w+[ ]/v1/(nodes/|join-tokens|recovery|backups/)  # need other nodes, or stop this one
  | client[ ]wake  # finds its client as `who` does, and sends packets
  | names[ ]check  # waits between its queries on purpose
  | GET[ ]/v1/networks/.*/routers  # waits for their answers
  | (prefix[ ]set|snapshot[ ]rotate) | PUT[ ]/v1/(prefixes/|settings/address-key)  # another job does their work
""", re.X)


def filled(site, text):
    return text.format(serial="{serial}" in text and next(site.serials), digit="{digit}" in text and next(site.digits))


def run_words(site, text):
    """Runs the commands between the `<`. After a `?`, one may also say no."""
    for command in filled(site, text).split(" < "):
        words, _, output = command.partition(" > ")
        site.command(*(word.replace("+", " ") for word in words.removeprefix("?").split()), output=output or "output",
                     exits=(0, 1) if words.startswith("?") else (0,))


def step(what):
    return (lambda site: run_words(site, what)) if what and isinstance(what, str) else what


def command_job(text, before=None):
    words, _, others = text.partition(" < ")
    return Job(words.removeprefix("?").replace("+", " "), step(words), step(before or others))


def import_job(server):
    return command_job(f"import {server} theirs", lambda site: site.write("theirs", WRITERS[server](site.networks)))


def request_job(method, path, body=None, before=None):
    def run(site):
        site.ask(method, filled(site, path), site.read(body) if isinstance(body, str) else body)

    return Job(f"{method} {path} {body['command'] if path.startswith('/kea') else ''}".strip(), run, step(before))


def rename_hosts(site):
    """Gives them names that they have not had yet, so that the file is not outdated."""
    run_words(site, "?reservation import hosts.csv")
    site.write("edited.csv", site.read("hosts.csv").replace("fixed-", filled(site, "host{serial}-")))


def shell_job(statement):
    return Job(statement, lambda site: site.run("sqlite3", "-readonly", "-csv", site.node.database, statement))


def of_both_families(columns):
    return f"select {columns} from active_leases union all select {columns} from active_leases6"


RENAME = command_job("reservation import edited.csv --update", rename_hosts)
# By the name of a job, the least that its work can cost.
FLOORS = {
    "sql select * from history --format csv": shell_job("select * from history"),
    "lease list": shell_job(of_both_families("address, hw_address, hostname, state, expires_at")),
    "client list": shell_job(of_both_families("hw_address, address, network, renewed_at, hostname") +
                             " union all select hw_address, address, network, null, hostname from reservations"),
    "names list": shell_job("select name, zone, address, target, machine, since, in_dns from names order by zone, name"),
    "snapshot save backup --force": Job("zstd", lambda site: site.run("zstd", "-1", "--single-thread", "-c", site.node.database)),
    # with the node's settings of SQLite
    "verify": shell_job("pragma cache_size = -65536; pragma cell_size_check = on; pragma integrity_check;"
                        "select * from binding where id < 0; select * from dns_record; select * from reservation;"
                        "select distinct reason from binding where id > 0"),
    RENAME.name: command_job(f"reservation import hosts.csv < {UNRESERVE_ALL}"),
}


def sent_routes():
    """The names of the routes that some command sends."""
    sources = [path for ending in ("c", "def") for path in (SOURCE / "server/manage/ctl").rglob(f"*.{ending}")]
    return {name for path in sources for name in re.findall(r"REQUEST\((\w+)\)", path.read_text())}


def commands_of(site):
    """Those that the program lists, and once more with --where those that take it."""
    def help_on(*words):
        site.command("help", *words)
        return site.read("output")

    names = re.findall(r"^  ([a-z-]+(?: [a-z-]+)*)(?:  |$)", help_on("all"), re.M)
    names = [name for name in names if not WITHOUT_JOB.match(name)]
    return names + [f"{name} --where" for name in names if "-w, --where" in help_on(*name.split())]


def of(site):
    """The jobs, and the commands and routes that have none and no reason for that."""
    routes = re.findall(r'^ROUTE\((\w+), "([^"]+)", (\w+)', (SOURCE / "server/manage/admin/http/api.def").read_text(), re.M)
    routes = [route for route in routes if not WITHOUT_JOB.match(f"{route[0]} {route[1]}")]
    captures = {key: urllib.parse.quote(value) for key, value in CAPTURES.items()}
    jobs = [request_job(method, f"{path.format(**captures)}?{query}".removesuffix("?"))
            for method, path, _ in routes if method == "GET" for query in QUERIES.get(path, [""])]
    jobs += [*map(import_job, WRITERS), *map(command_job, COMMANDS), RENAME]
    jobs += [command_job("block remove --where origin=command --yes", Site.add_blocks)]
    jobs += [request_job(*request) for request in REQUESTS] + [*map(command_job, ENDING)]
    asked, sent = {(method, route) for method, path, *_ in REQUESTS for _, route, _ in routes
                   if re.fullmatch(re.sub(r"{\w+}", "[^/]+", route), path.partition("?")[0])}, sent_routes()
    forgotten = [f"{method} {path}" for method, path, name in routes
                 if method != "GET" and (method, path) not in asked and name not in sent]
    return jobs, forgotten + [name for name in commands_of(site) if not any(job.name.startswith(name) for job in jobs)]
