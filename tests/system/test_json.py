"""A program can run every command: with --json its answer is one value of JSON, in ASCII."""
import json
import os
import re
import subprocess

import pytest
from conftest import LEASEHOLD, ROOT, network, serving_with_offline_ca
from rawclient import RawClient

WITHOUT = {
    "setup": "runs several commands",
    "join": "prints one sentence; status has the rest",
    "serve": "answers nothing",
    "settings schema": "prints JSON alone",
    "completion": "prints a script for bash",
    "reservation export": "prints a table, or a script for RouterOS",
    "names hosts": "prints a hosts file",
    "names forward": "prints lines for a resolver",
    "help": "is for people",
    "names server": "prints lines for a DNS server",
    "settings radvd": "prints lines for a router",
}

MAC = "02:00:00:00:aa:01"

# What is typed, in this order, and what the answer must have: members of an object, or of the last of a
# list. REFUSED: there is nothing to answer, and nothing is printed.
REFUSED = "refused"
COMMANDS = [
    ("status", {"cluster", "members", "networks", "pools"}),
    ("dashboard", REFUSED),  # these nodes have no HTTPS
    ("dashboard --sign-out", {"ended"}),
    ("sign-in check", REFUSED),  # nor an identity provider
    ("lease list", {"address", "hw_address"}),
    ("client list", {"hw_address", "address"}),
    ("client wake {held}", {"id", "packets"}),
    ("prefix list", set()),  # these nodes have no IPv6
    ("prefix set isp 2001:db8::/56", REFUSED),
    ("lease export", {"address", "expires_at_ms"}),
    ("lease show {held}", {"address", "hostname"}),
    ("lease make-static {held} --comment Küche", {"index", "id"}),
    ("reservation list", {"address", "comment"}),
    ("reservation set {held} --comment Bad", {"index"}),
    ("reservation remove {held}", {"index"}),
    ("reservation add 192.168.77.20 --hw-address " + MAC, {"index"}),
    ("reservation import {folder}/hosts.csv", {"imported", "unchanged", "refused", "notes", "results"}),
    ("lease label {held} Copier", {"index"}),
    ("lease block {held}", {"index"}),
    ("lease revoke {held}", {"free_at"}),
    ("lease release {held} --force", {"index"}),
    ("lease import json {leases}", {"imported"}),
    ("block add --hw-prefix 02:01", {"index"}),
    ("block list", {"kind", "value"}),
    ("block remove --hw-prefix 02:01", {"index"}),
    ("undo {folder}/hosts.csv", REFUSED),  # no command has printed that
    ("platform check {folder}", {"ok", "checks"}),
    ("probe", REFUSED),  # it asks from the network of a node
    ("node list", {"node", "role", "lag"}),
    ("node invite", REFUSED),  # these nodes have a CA
    ("node invitations", set()),
    ("trust", {"nodes"}),
    ("node uninvite 0123abcd", REFUSED),
    ("node add 4 127.0.0.1:9 --standby", {"index"}),
    ("node remove 4", {"index"}),
    ("node rejoin 2", REFUSED),
    ("recover --yes", REFUSED),  # these nodes have quorum
    ("node drain 3", {"index"}),
    ("node resume 3", {"index"}),
    ("node off 3", REFUSED),
    ("node serve-anyway", REFUSED),  # no node waits for that
    ("node transfer 1", {"leader"}),
    ("upgrade finish", {"version"}),
    ("lists", {"lists"}),
    ("names check", {"names", "differences"}),
    ("names sync", {"index"}),
    ("names key add {folder}/dns.keys", {"index"}),
    ("names key list", {"name", "algorithm", "author"}),
    ("names key remove updater", {"index"}),
    ("events", {"sequence", "kind"}),
    ("who {held}", {"address", "started_at"}),
    ("sql select+1+as+one", {"one"}),
    ("verify", {"sound"}),
    ("notify test", REFUSED),  # these nodes have no receivers
    ("notify add phone ntfy=http://127.0.0.1:9/dhcp", {"index"}),
    ("notify list", {"name", "kind", "keys"}),
    ("notify remove phone", {"index"}),
    ("sign-in set issuer=https://127.0.0.1:9 client-id=x secret-file={folder}/hosts.csv roles.read=staff", {"index"}),
    ("sign-in show", {"provider", "overridden"}),
    ("sign-in remove", {"index"}),
    ("snapshot passphrase set", {"index"}),
    ("snapshot passphrase remove", {"index"}),
    ("snapshot missing dismiss", REFUSED),  # nothing is missing
    ("snapshot save {folder}/backup", {"cluster", "index", "digest", "bytes"}),
    ("snapshot rotate {folder} --config {config}", {"file", "bytes", "deleted"}),
    ("snapshot revert {folder}/backup --yes", {"saved_at", "counts", "changes", "review"}),
    ("snapshot inspect {folder}/backup", {"cluster_id", "feature_level", "term"}),
    ("snapshot restore {folder}/backup --config {folder}/node.yaml", {"folder", "cluster_id", "members", "saved_at", "age_s"}),
    ("settings check {folder}/other.yaml", {"problems", "count", "notes"}),
    ("settings apply {folder}/other.yaml", {"version"}),
    ("names list", {"name", "zone", "address"}),
    ("names take desk {held}", REFUSED),  # its lease has ended
    ("settings show", {"source", "version"}),
    ("settings history", {"version", "author"}),
    ("settings diff", {"from", "to", "same", "diff"}),
    ("settings edit", {"version", "unchanged"}),
    ("settings rollback 1", {"version"}),
    ("network apply lab {folder}/lab.yaml", {"version", "undo"}),
    ("network show lab", {"version", "network", "source"}),
    ("network remove lab", {"version", "undo"}),
    ("settings address-key", REFUSED),  # these networks have no IPv6
    ("settings export kea", {"configuration", "notes"}),
    ("token add x --role read --tokens {folder}/tokens", {"token"}),
    ("token list --tokens {folder}/tokens", {"name", "role"}),
    ("token remove x --tokens {folder}/tokens", {"removed"}),
    ("token add x --role read --for 1d", {"token", "expires_at"}),
    ("token list", {"name", "role", "expires_at"}),
    ("token remove x", {"index", "lagging"}),
    ("account add x --role read", {"index", "lagging"}),
    ("account list", {"name", "role", "author", "put_at"}),
    ("account password x", {"index"}),
    ("account role x admin", {"index"}),
    ("account remove x", {"index"}),
    ("init --interface eth0 --subnet 10.0.0.0/24 --nodes 10.0.0.1 --folder {folder}/init", {"cluster", "next"}),
    ("pki init office --folder {folder}/pki", {"ca", "key", "crl", "until"}),
    ("pki issue 1 --folder {folder}/pki", {"certificate", "key", "node"}),
    ("pki renew 1 --folder {folder}/pki", {"certificate", "until"}),
    ("pki revoke 1 --folder {folder}/pki", {"revoked", "crl"}),
    ("import rsc {samples}/export.rsc --charset windows-1251", {"settings", "notes", "problems"}),
    ("import kea {samples}/kea.json", {"settings", "notes", "problems"}),
    ("import dhcpd {samples}/dhcpd.conf", {"settings", "notes", "problems"}),
    ("import dnsmasq {samples}/dnsmasq.conf", {"settings", "notes", "problems"}),
    ("import windows {samples}/windows.xml", {"settings", "notes", "problems"}),
    ("import openwrt {samples}/openwrt.dhcp {samples}/openwrt.network", {"settings", "notes", "problems"}),
    ("import pfsense {samples}/pfsense.xml", {"settings", "notes", "problems"}),
    ("import opnsense {samples}/pfsense.xml", {"settings", "notes", "problems"}),
    ("import compare kea {samples}/kea.json {samples}/kea.json.yaml", {"same", "differences", "notes"}),
]
cluster = serving_with_offline_ca(network())


def run(*words, socket=""):
    typed = "a password\n" if words[0] == "account" or "passphrase" in words else ""
    return subprocess.run([LEASEHOLD, *words], input=typed, capture_output=True, text=True,
                          env={**os.environ, "LEASEHOLD_SOCKET": socket, "VISUAL": "true"})


def commands():
    listed = run("--help").stdout.split("commands:\n")[1].split("\n\n")[0]
    return [re.match(r"  ([a-z-]+(?: [a-z-]+){0,2})", line).group(1) for line in listed.splitlines()]


@pytest.fixture(scope="module")
def places(cluster, tmp_path_factory):
    """What stands for the names in braces."""
    folder = tmp_path_factory.mktemp("json")
    client = RawClient(cluster, cluster.add_client("raw", MAC))
    held = client.obtain().yiaddr
    client.close()
    (folder / "hosts.csv").write_text("ip,mac\n192.168.77.21,02:00:00:00:aa:02\n")
    (folder / "lab.yaml").write_text("subnets: [{subnet: 10.40.0.0/24}]")
    (folder / "leases").write_text("[]")
    (folder / "dns.keys").write_text("key updater { algorithm hmac-sha256; secret YQ==; };")
    (folder / "other.yaml").write_text(network(lease="20m") + "names: {zone: lab.example}\n")
    with open(os.path.join(cluster.nodes[1].folder, "node.yaml")) as f:
        (folder / "node.yaml").write_text(re.sub(r"(?m)^data: .*", f"data: {folder}/data", f.read()))
    return {"held": held, "leases": folder / "leases", "folder": folder, "samples": os.path.join(ROOT, "tests/samples"),
            "config": os.path.join(cluster.nodes[1].folder, "node.yaml")}


def test_every_command_answers_a_program(cluster, places):
    for line, expected in COMMANDS:
        words = [w.replace("+", " ") for w in line.format(**places).split()]
        done = run(*words, "--json", socket=cluster.nodes[2].socket)
        if expected == REFUSED:
            assert (done.returncode, done.stdout) == (1, ""), (words, done)
            continue
        assert done.returncode == 0 and done.stdout.isascii(), (words, done)
        answer = json.loads(done.stdout)
        one = (answer or [{}])[-1] if isinstance(answer, list) else answer
        assert expected <= set(one), (words, answer)


def test_a_new_command_has_its_place_here():
    known = commands()
    for command in known:
        has_option = "--json" in run(*command.split(), "--help").stdout
        assert has_option != (command in WITHOUT), command
        assert has_option == any(f"{line} ".startswith(f"{command} ") for line, _ in COMMANDS), command
    assert set(WITHOUT) <= set(known)


def test_the_schema_has_links_as_a_word_or_a_list():
    words, links = json.loads(run("settings", "schema", "node").stdout)["properties"]["links"]["anyOf"]
    assert words == {"enum": ["auto", "none"]} and {"interface", "network", "answer"} <= set(links["items"]["properties"])
