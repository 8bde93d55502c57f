"""How people come to names: the recipes of docs/guides/NAMES.md as they are printed, the import, and the warnings."""
import os
import re
import subprocess

import pytest
from conftest import LEASEHOLD
from dns_servers import Bind, Dnsmasq, Unbound, add_host, empty_zone
from joining import NODE_YAML, assert_cluster, three_nodes
from lab import PATIENCE_S, wait_for
from names import NamedClient
from office import Office, Page
from updated import KINDS, start_server

SETTINGS = "draft.yaml"
SECRET = "c2FtcGxlLW9mLWEta2V5IQ=="
DHCPD = f"""\
ddns-update-style standard;
ddns-domainname "office.example";
key updater {{ algorithm hmac-sha256; secret "{SECRET}"; }}
key unused {{ algorithm hmac-sha256; secret "dW51c2Vk"; }}
key broken algorithm hmac-sha256 secret "{SECRET}";
zone office.example. {{ primary 192.168.1.54; key updater; }}
subnet 192.168.1.0 netmask 255.255.255.0 {{ range 192.168.1.100 192.168.1.199; }}
"""
KEA = """{"Dhcp4": {"dhcp-ddns": {"enable-updates": true}, "ddns-qualifying-suffix": "office.example",
                    "subnet4": [{"subnet": "192.168.1.0/24"}]}}"""
D2 = """{"DhcpDdns": {"tsig-keys": [{"name": "updater", "algorithm": "HMAC-SHA256", "secret": "%s"}],
  "forward-ddns": {"ddns-domains": [
    {"name": "office.example.", "key-name": "updater", "dns-servers": [{"ip-address": "192.168.1.54"}]}]}}}""" % SECRET
TWO_ZONES = """\
names: {zone: office.example}
networks:
  - {name: lan, subnets: [{subnet: 192.168.2.0/23}]}
  - {name: more, subnets: [{subnet: 10.1.0.0/26}, {subnet: 10.1.0.64/26}]}
  - {name: guests, names: no, subnets: [{subnet: 10.2.0.0/24}]}
  - {name: lab, names: {zone: lab.example, server: 10.3.0.53}, subnets: [{subnet: 10.3.0.0/24}]}
"""


def run(folder, *words, status=0):
    """Runs a command where no node answers."""
    done = subprocess.run([LEASEHOLD, *words], cwd=folder, capture_output=True, text=True,
                          env={**os.environ, "LEASEHOLD_SOCKET": str(folder / "no.sock")})
    assert done.returncode == status, done.stderr
    return done


@pytest.mark.parametrize("kind, texts", [("dhcpd", [DHCPD]), ("kea", [KEA, D2])])
def test_the_secret_of_an_import_is_in_one_file_and_nowhere_else(tmp_path, kind, texts):
    files = [f"old-{i}" for i in range(len(texts))]
    for name, text in zip(files, texts):
        (tmp_path / name).write_text(text)
    done = run(tmp_path, "import", kind, *files, "--json")
    assert SECRET not in done.stdout + done.stderr and sorted(os.listdir(tmp_path)) == files
    done = run(tmp_path, "import", kind, *files, "--output", "network.yaml")
    keys, settings = tmp_path / "network.keys", (tmp_path / "network.yaml").read_text()
    assert "names key add network.keys" in done.stderr and SECRET not in done.stdout + done.stderr + settings
    assert keys.read_text() == f'key "updater" {{ algorithm hmac-sha256; secret "{SECRET}"; }};\n'
    assert keys.stat().st_mode & 0o777 == 0o600 and "server: 192.168.1.54" in settings

    keys.write_text("of somebody")
    (tmp_path / "network.yaml").unlink()
    assert "network.keys exists" in run(tmp_path, "import", kind, *files, "--output", "network.yaml").stderr
    assert keys.read_text() == "of somebody"
    done = run(tmp_path, "import", kind, *files, "--names", "no", "--output", "old.yaml")
    assert "left out: the names" in done.stderr and "names" not in (tmp_path / "old.yaml").read_text()
    assert not (tmp_path / "old.keys").exists()


@pytest.mark.parametrize("resolver", "dnsmasq pihole adguard unbound bind coredns windows routeros".split())
def test_a_resolver_is_told_of_the_zones_that_the_nodes_answer_and_no_others(tmp_path, resolver):
    (tmp_path / "n.yaml").write_text(TWO_ZONES)
    lines = run(tmp_path, "names", "forward", resolver, "n.yaml", "--nodes", "10.0.0.1,10.0.0.2").stdout
    assert set(re.findall(r"[\d.]+(?=\.in-addr)", lines)) == {"2.168.192", "3.168.192", "0.1.10"}
    assert "office.example" in lines and "lab.example" not in lines and "10.0.0.2" in lines
    has_ports = resolver not in ("windows", "routeros")
    done = run(tmp_path, "names", "forward", resolver, "n.yaml", "--nodes", "10.0.0.1:5353", status=0 if has_ports else 2)
    assert "5353" in done.stdout if has_ports else "only at port 53" in done.stderr


def test_adguard_home_gets_private_reverse_zones_in_their_own_field(tmp_path):
    (tmp_path / "n.yaml").write_text("""\
names: {zone: home.arpa}
networks:
  - {name: a, subnets: [{subnet: 172.31.0.0/24}], ipv6: {subnets: [{subnet: "fd00:1::/64"}]}}
  - {name: b, subnets: [{subnet: 100.64.0.0/24}], ipv6: {subnets: [{subnet: "3fff::/64"}]}}
""")
    lines = run(tmp_path, "names", "forward", "adguard", "n.yaml", "--nodes", "10.0.0.1:5300").stdout
    upstream, private = (re.findall(r"^\[/(?:[0.]*\.)?(.*)/\]10.0.0.1:5300$", part, re.M)
                         for part in lines.split("Private reverse DNS servers"))
    assert sorted(upstream) == ["64.100.in-addr.arpa", "f.f.f.3.ip6.arpa", "home.arpa"]
    assert sorted(private) == ["1.0.0.0.0.0.d.f.ip6.arpa", "31.172.in-addr.arpa"]


@pytest.mark.parametrize("resolver", "dnsmasq pihole adguard unbound bind coredns windows routeros".split())
def test_an_alias_that_leaves_the_zones_is_told_where_the_resolver_does_not_follow_it(tmp_path, resolver):
    (tmp_path / "n.yaml").write_text("""\
names: {zone: home.arpa, records: {nas: 10.0.0.6, files: nas, far: x.lab.example, out: x.example.org, near: x.myhome.arpa}}
networks:
  - {name: a, subnets: [{subnet: 10.0.0.0/24}]}
  - {name: b, names: {zone: lab.example, records: {upd: x.ad.example}}, subnets: [{subnet: 10.1.0.0/24}]}
  - {name: c, names: {zone: ad.example, server: 10.2.0.53}, subnets: [{subnet: 10.2.0.0/24}]}
""")
    done = run(tmp_path, "names", "forward", resolver, "n.yaml", "--nodes", "10.0.0.1")
    told = set() if resolver in ("unbound", "bind", "windows") else {"out.home.arpa", "near.home.arpa", "upd.lab.example"}
    assert set(re.findall(r"warning: (\S+) is an alias", done.stderr)) == told


def test_each_key_is_new_and_replaces_no_file(tmp_path):
    (tmp_path / "n.yaml").write_text(TWO_ZONES)
    lines = run(tmp_path, "names", "server", "knot", "n.yaml", "--output", "k").stdout
    secret = re.search(r'secret "(.{44})"', (tmp_path / "k").read_text())[1]
    assert secret in lines and "lab.example" in lines and "office.example" not in lines
    assert (tmp_path / "k").stat().st_mode & 0o777 == 0o600
    assert secret not in run(tmp_path, "names", "server", "knot", "n.yaml").stdout
    assert not run(tmp_path, "names", "server", "knot", "n.yaml", "--output", "k", status=1).stdout


@pytest.mark.parametrize("server", ["kea", "dhcpd"])
def test_the_way_back_keeps_the_domain_and_tells_of_the_names(tmp_path, server):
    (tmp_path / "n.yaml").write_text(TWO_ZONES)
    done = run(tmp_path, "settings", "export", server, "n.yaml")
    assert done.stdout.count('"office.example"') == 2 and done.stdout.count('"lab.example"') == 1
    assert "names in office.example: they end" in done.stderr and "names in lab.example: set up" in done.stderr


@pytest.fixture(scope="module")
def page():
    return Page("guides/NAMES.md")


@pytest.fixture(scope="module")
def office():
    """Three nodes from `setup` and `join`, and a laptop that got its lease before there were names."""
    with Office() as office:
        office.node = node = three_nodes(office, "--router none --dns 192.168.1.53")
        office.first_settings = node.sh("leasehold settings show")
        office.dns_host = add_host(office.lab, "server", "192.168.1.54")
        assert "names" not in office.first_settings
        office.resolver = add_host(office.lab, "resolver", "192.168.1.53")
        office.laptop = NamedClient(office.lab, office.lab.add_client("raw", "02:00:00:00:aa:aa"), "Laptop")
        assert wait_for(lambda: node.try_("leasehold status --check") == 0), node.log()
        office.laptop.get()
        yield office
        office.laptop.close()


def write_settings(office, lines):
    office.node.write(SETTINGS, lines + office.first_settings)
    office.node.edits(lines + office.first_settings)


def has_laptop(office, server, zone):
    address = office.laptop.address
    return wait_for(lambda: server.values(f"laptop.{zone}") == [address] and
                    server.values("-x", address) == [f"laptop.{zone}"])


def test_dnsmasq_and_unbound_find_the_names_with_all_their_guards_on(office, page):
    node = office.node
    write_settings(office, page.block("names: {zone: home.arpa}").lstrip())
    lines = node.sh(page.block("names forward dnsmasq"))
    guards = "bogus-priv\nstop-dns-rebind\ndomain-needed\n"
    with Dnsmasq(office.lab, office.resolver, "192.168.1.53", guards + lines[lines.index("#"):]) as dnsmasq:
        assert has_laptop(office, dnsmasq, "home.arpa"), dnsmasq.text()
        assert "laptop" in node.sh(page.block("--ask 192.168.1.53"))
    # No answer can be validated by this anchor, as none can below a parent that is signed.
    guards = f'    private-address: 192.168.0.0/16\n    trust-anchor: ". DS 1 8 2 {"ab" * 32}"\n'
    with Unbound(office.lab, office.resolver, "192.168.1.53", guards + node.sh(page.block("forward unbound"))) as unbound:
        assert has_laptop(office, unbound, "home.arpa"), unbound.text()


def test_pihole_finds_the_names_of_a_zone_that_it_keeps_local(office):
    """Since dnsmasq 2.92, local= hides server= for the same zone. Taking these lines out does that in any version."""
    lines = office.node.sh("leasehold names forward pihole").replace("server=/home.arpa/", "#")
    with Dnsmasq(office.lab, office.resolver, "192.168.1.53", f"local=/home.arpa/\nlocal=//\nbogus-priv\n{lines}") as dnsmasq:
        assert has_laptop(office, dnsmasq, "home.arpa"), dnsmasq.text()


def test_unbound_and_bind_follow_an_alias_out_of_the_zone(office):
    node = office.node
    write_settings(office, "names: {zone: home.arpa, records: {files: nas.corp.example}}\n")
    node.sh("leasehold settings edit")
    zones = {"corp.example": empty_zone("corp.example", "nas A 192.0.2.7\n")}
    bind = Bind(office.lab, office.resolver, "192.168.1.53", node.sh("leasehold names forward bind") +
                'zone "corp.example" { type primary; file "corp.example.zone"; };', zones)
    bind.options = "recursion yes;"
    unbound = Unbound(office.lab, office.resolver, "192.168.1.53", node.sh("leasehold names forward unbound") +
                      'auth-zone:\n    name: corp.example\n    zonefile: corp.example.zone\n', zones)
    for resolver in (bind, unbound):
        with resolver:
            assert has_laptop(office, resolver, "home.arpa"), resolver.text()
            assert wait_for(lambda r=resolver: "192.0.2.7" in r.values("files.home.arpa")), resolver.text()


def test_a_zone_that_the_resolver_has_and_a_server_that_is_a_node_are_told(office):
    node = office.node
    check = f"leasehold settings check {SETTINGS}"
    lines = node.sh("leasehold names forward dnsmasq")
    config = f"log-queries\nlocal=/example/\nhost-record=corp.example,192.168.1.9\n{lines}"
    with Dnsmasq(office.lab, office.resolver, "192.168.1.53", config) as dnsmasq:
        write_settings(office, "names: {zone: corp.example}\n")
        assert "warning" not in node.sh(f"{check} 2>&1") and "query[" not in dnsmasq.text()
        for zone, is_told in (("corp.example", True), ("free.example", False), ("home.arpa", False)):
            write_settings(office, f"names: {{zone: {zone}}}\n")
            assert (f"knows {zone}" in node.sh(f"{check} --ask 192.168.1.53 2>&1")) == is_told, zone
    write_settings(office, "names: {zone: corp.example, server: 192.168.1.2}\n")
    assert "the DNS server of corp.example is node 1" in node.sh(f"{check} 2>&1")


def test_the_nodes_move_to_another_port(office, page):
    for number, node in office.machines.items():
        node.sh(f"cp {NODE_YAML} usual-{number}.yaml")
        node.sh(page.block("names: {listen:").replace("192.168.1.2", f"192.168.1.{number + 1}"))
        assert_cluster(office.machines)
    node = office.node
    assert wait_for(lambda: node.try_("leasehold names check") == 0), node.log()
    lines = node.sh("leasehold names forward dnsmasq")
    assert "server=/home.arpa/192.168.1.4#5300\n" in lines
    with Dnsmasq(office.lab, office.resolver, "192.168.1.53", lines) as dnsmasq:
        assert has_laptop(office, dnsmasq, "home.arpa"), dnsmasq.text()
    for number, node in office.machines.items():
        node.sh(f"cat usual-{number}.yaml >{NODE_YAML}; systemctl restart leasehold")
        assert_cluster(office.machines)


@pytest.mark.parametrize("kind, down", list(zip(KINDS, (None, 1, 3))))
def test_a_dns_server_is_kept_up_to_date_also_with_a_node_down(office, page, kind, down):
    """Each run replaces the key of the one before, and its server is empty."""
    node = office.machines[2]
    if down:
        office.machines[down].sh("systemctl stop leasehold")
        assert_cluster({n: m for n, m in office.machines.items() if n != down}, [down])
    settings = page.block("server: 192.168.1.54").lstrip() + office.first_settings
    node.write("draft.yaml", settings)
    node.edits(settings)
    lines = node.sh("rm -f dns.keys\n" + page.block("names server bind").replace("bind", kind))
    new_zone = "".join(re.findall(r"^#   (@ .*\n)", lines, re.M))
    zones = {"office.example": empty_zone("office.example"), "1.168.192.in-addr.arpa": new_zone}
    server = start_server(kind, (office.lab, office.dns_host, "192.168.1.54"), lines, zones)
    try:
        node.sh(page.block("names key add dns.keys") + "leasehold names sync")
        assert wait_for(lambda: node.try_(page.block("leasehold names check\n")) == 0, 3 * PATIENCE_S), node.log()
        assert has_laptop(office, server, "office.example"), server.text()
    finally:
        server.kill()
    if down:
        office.machines[down].sh("systemctl start leasehold")
        assert_cluster(office.machines)


def test_the_recipe_for_windows_applies(office, page):
    write_settings(office, re.sub(r"^   ", "", page.block("dhcp.corp.example"), flags=re.M))
    office.node.sh("leasehold settings edit")
    lines = office.node.sh(page.block("forward windows"))
    assert '-Name "corp.example" -ChildZoneName "dhcp"' in lines
    assert "-MasterServers 192.168.1.2,192.168.1.3,192.168.1.4 " in lines
    page.all_used("--account dhcp@", "account: dhcp@")  # test_domain.py has a controller for these
